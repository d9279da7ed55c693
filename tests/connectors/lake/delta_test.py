#!/usr/bin/env python3
"""Delta's log protocol, against delta-rs. delta_spark_long.py has the features that only Spark writes."""

import json
import os
import string
import struct
import time
import unittest
import uuid
import zlib
from datetime import UTC, date, datetime
from decimal import Decimal

from delta_tables import DeltaTest
from effort import effort
from parquet_rows import files, pa, pq
from wheels import wheel


def z85(data):
    digits = string.digits + string.ascii_letters + ".-:+=^!/*?&<>()[]{}@%$#"
    words = struct.iter_unpack(">I", data + bytes(-len(data) % 4))
    return "".join(digits[word // 85**place % 85] for (word,) in words for place in range(4, -1, -1))


def with_vector(table, add, storage, rows):
    """The actions that give a file a deletion vector."""
    bitmap = struct.pack(f"<IQIIIHHI{len(rows)}H", 1681511377, 1, 0, 12346, 1, 0, len(rows) - 1, 16, *rows)
    vector = {"storageType": storage, "pathOrInlineDv": z85(bitmap), "sizeInBytes": len(bitmap), "cardinality": len(rows)}
    if storage != "i":
        name = uuid.uuid4()
        file = table / f"ab/deletion_vector_{name}.bin"
        file.parent.mkdir(exist_ok=True)
        file.write_bytes(struct.pack(">BI", 1, len(bitmap)) + bitmap + struct.pack(">I", zlib.crc32(bitmap)))
        vector |= {"offset": 1, "pathOrInlineDv": "ab" + z85(name.bytes) if storage == "u" else file.as_uri()}
    return {"add": {**add, "deletionVector": vector}}, {"remove": {**add, "deletionTimestamp": int(time.time() * 1000)}}


class Writing(DeltaTest):
    def test_statistics_bound_the_values(self):
        self.columns = "id BIGINT, n DECIMAL(38, 2), ts TIMESTAMP(6), d DOUBLE, r ROW<s STRING, e DATE>"
        number = "123456789012345678901234567890.12"
        row = f"""1, {number}, TIMESTAMP '1969-01-02 03:04:05.006007', CAST('NaN' AS DOUBLE), ROW('a"é', CAST(NULL AS DATE))"""
        self.sql(self.inserts(row))
        found = json.loads(self.actions("add")[0]["stats"], parse_float=str)
        exact = {"id": 1, "n": number, "r": {"s": 'a"é'}}
        self.assertEqual(found["minValues"], {**exact, "ts": "1969-01-02T03:04:05.006"})
        self.assertEqual(found["maxValues"], {**exact, "ts": "1969-01-02T03:04:05.007"})
        self.assertEqual(found["nullCount"], {"id": 0, "n": 0, "ts": 0, "d": 0, "r": {"s": 0, "e": 1}})
        self.assert_ids([1], "ts = TIMESTAMP '1969-01-02 03:04:05.006007'")

    def test_columns_without_bounds_hide_no_row(self):
        self.columns = "id BIGINT, b BOOLEAN, d DOUBLE"
        self.sql(self.inserts("1, TRUE, 1", "2, FALSE, CAST('Infinity' AS DOUBLE)", "3, TRUE, CAST('NaN' AS DOUBLE)), (4, NULL, 1"))
        self.assert_ids([1, 3], "b")
        self.assert_ids([1, 4], "d = 1")
        dataset, field = self.open().to_pyarrow_dataset(), wheel("pyarrow.dataset").field
        for condition, wanted in [(field("b") == pa.scalar(True), [1, 3]), (field("d") == 1, [1, 4]), (field("d") > 1, [2])]:
            self.assertCountEqual(dataset.to_table(filter=condition)["id"].to_pylist(), wanted, condition)

    def test_a_query_for_one_id_opens_one_file(self):
        self.sql(self.inserts(1, 2, 3, options={"delta.checkpointInterval": 2}))
        for add in self.actions("add", 1, 3):
            (self.place / add["path"]).unlink()
        self.assert_ids([2], "id = 2")

    def test_checkpoints_drop_only_expired_tombstones(self):
        self.sql(self.inserts(1, 2, 3, options={"delta.checkpointInterval": 1}))
        old, recent, _ = self.actions("add")
        days_ago = [int((time.time() - days * 86400) * 1000) for days in range(9)]
        self.commit({"remove": {**old, "deletionTimestamp": days_ago[8]}}, {"remove": {**recent, "deletionTimestamp": days_ago[6]}})
        self.sql(self.inserts(4, 5))
        self.assertEqual([remove["path"] for remove in self.checkpointed("remove")], [recent["path"]])
        self.open().alter.set_table_properties({"delta.deletedFileRetentionDuration": "interval 5 days"})
        self.sql(self.inserts(6))
        self.assertEqual(self.checkpointed("remove"), [])
        self.assert_ids([3, 4, 5, 6])

    def test_cleanup_keeps_all_versions_within_the_retention(self):
        self.sql(self.inserts(*range(1, 8), options={"delta.checkpointInterval": 2, "delta.logRetentionDuration": "1 day 2 hours"}))
        for version in range(6):
            os.utime(self.commit_file(version), (time.time() - 27 * 3600,) * 2)
        self.sql(self.inserts(8))
        self.assertEqual(min(self.log.glob("0*")).name, f"{4:020}.checkpoint.parquet")
        self.assertEqual(self.versions(), [4, 5, 6, 7, 8])
        self.assert_ids(range(1, 9))
        self.assertEqual(self.ids(versionAsOf=5), [1, 2, 3, 4, 5])
        self.assertEqual(self.stream(5, startingVersion=4), [4, 5, 6, 7, 8])
        self.fails(self.query(versionAsOf=3), "its log has the versions 4 to 8")
        self.fails(self.query(mode="streaming", startingVersion=2), "its log has the versions 4 to 8")

    def test_cleanup_can_be_disabled(self):
        options = {"delta.checkpointInterval": 1, "delta.logRetentionDuration": "0 days", "delta.enableExpiredLogCleanup": "false"}
        self.sql(self.inserts(1, 2, options=options))
        self.assertEqual(self.versions(), [0, 1, 2])

    def test_checkpoints_can_hold_statistics_as_structs(self):
        self.columns = "id BIGINT, d DATE"
        options = {"delta.checkpointInterval": 1, "delta.checkpoint.writeStatsAsStruct": True, "delta.checkpoint.writeStatsAsJson": False}
        self.sql(self.inserts("1, DATE '2020-01-02'", "2, NULL", options=options, parts="d"))
        adds = self.checkpointed("add")
        found = {add["stats_parsed"]["maxValues"]["id"]: add["partitionValues_parsed"]["d"] for add in adds}
        self.assertEqual(found, {1: date(2020, 1, 2), 2: None})
        self.assertNotIn("stats", adds[0])
        self.assert_ids([1, 2])
        (self.place / self.actions("add")[0]["path"]).unlink()
        self.assertEqual(self.ids("id = 2"), [2])

    def test_unusual_names_need_column_mapping(self):
        self.columns = "id BIGINT, `order id` INT"
        self.fails(self.inserts("1, 7"), "'delta.columnMapping.mode' = 'name'")
        self.sql(self.inserts("1, 7", options={"delta.columnMapping.mode": "name"}, parts="`order id`"))
        self.columns = "ID BIGINT, `order id` INT, ts TIMESTAMP(3)"
        self.sql(self.inserts("2, 8, NULL", options={"sink.schema-evolution": "true"}))
        self.assertEqual(self.by_delta_rs("SELECT * FROM t ORDER BY id").to_pydict(), {"id": [1, 2], "order id": [7, 8], "ts": [None] * 2})
        self.assertCountEqual(self.open().protocol().reader_features, ["columnMapping", "timestampNtz"])

    def test_invalid_properties_create_no_table(self):
        self.fails(self.inserts(1, options={"delta.logRetentionDuration": "1 month"}), "must be an interval")
        self.fails(self.inserts(1, options={"delta.apendOnly": "true"}), "delta.apendOnly; check its spelling")
        self.assertEqual(self.versions(), [])

    def test_the_rules_of_a_table_are_respected(self):
        self.columns = "id INT, ts TIMESTAMP_LTZ(3)"
        self.sql(self.inserts("1, NULL", options={"delta.appendOnly": "true"}))
        self.fails(self.table() + "INSERT OVERWRITE t VALUES (2, NULL);", "delta.appendOnly")
        self.fails(self.inserts("1, NULL").replace("_LTZ", ""), "declare it as TIMESTAMP_LTZ")
        self.columns = "id BIGINT"
        self.fails(self.inserts(2, options={"sink.schema-evolution": "true"}), "delta.enableTypeWidening")
        protocol = {"minReaderVersion": 3, "minWriterVersion": 7, "readerFeatures": [], "writerFeatures": ["catalogManaged"]}
        self.commit({"protocol": protocol})
        self.fails(self.inserts(2), "the table feature catalogManaged")
        self.assertEqual(self.ids(), [1])
        self.commit({"protocol": {**protocol, "readerFeatures": ["catalogManaged"]}})
        self.fails(self.query(), "the table feature catalogManaged")

    def test_overwrite_replaces_the_partitions_of_other_writers(self):
        self.columns = "id BIGINT, s STRING"
        self.append({"id": [1, 2, 3], "s": ["a b%", None, "c"]}, partition_by="s")
        self.sql(self.table(parts="s") + "INSERT OVERWRITE t VALUES (4, 'a b%'), (5, '');")
        self.assert_ids([3, 4, 5])

    def test_a_binary_partition_value_must_be_utf8(self):
        self.columns = "id BIGINT, y BYTES"
        self.append({"id": [1], "y": [b"a"]}, partition_by=["y"])
        self.fails(self.inserts("2, x'ff'"), "a value of 'y' is not valid UTF-8")
        self.sql(self.inserts("3, x'62'"))
        self.assertEqual(self.ids(), [1, 3])


class Reading(DeltaTest):
    def test_statistics_of_all_types_never_hide_a_row(self):
        given, self.columns = self.write_all_types(effort(3, 12), ["TIME(3)", "TIMESTAMP(3)"])
        for row in range(len(given)):
            self.append(given.slice(row, 1))
        self.sql(self.table() + files("given", self.columns) + "INSERT INTO t SELECT * FROM given;")
        self.open().create_checkpoint()
        kinds = {"c4": "FLOAT", "c5": "DOUBLE", "c7": "DECIMAL(38, 9)", "c8": "STRING", "c10": "DATE", "c13": "TIMESTAMP(6)"}
        cases = [(row["id"], name, row[name]) for row in given.to_pylist() for name in kinds]
        tests = [(id_, f"{name} IS NULL" if value is None else f"{name} = CAST('{value}' AS {kinds[name]})") for id_, name, value in cases]
        script = "".join(f"SELECT {number} FROM t WHERE id = {id_} AND {test};" for number, (id_, test) in enumerate(tests))
        found = self.rows(self.table() + script)
        self.assertEqual([test for number, test in enumerate(tests) if found.count(f"+I[{number}]") != 2], [])

    def test_truncated_and_malformed_statistics_hide_no_row(self):
        self.columns = "id BIGINT, s STRING"
        self.append({"id": [1], "s": ["abc😀"]})
        for stats in ('{"maxValues":{"s":"abc"}}', '{"maxValues":{"s":"abc\\ufffd"}}', '{"maxValues":{"s":null}}', '{"maxValues":{"s":"a'):
            self.commit({"add": {**self.actions("add")[0], "stats": stats}})
            self.assertEqual(self.ids("s = 'abc😀'"), [1], stats)

    def test_partition_values_of_all_types(self):
        moment = datetime(1969, 1, 2, 3, 4, 5, 6007)
        values = {"s": "a/b=é %+", "d": moment.date(), "b": True, "n": Decimal("1.50"), "f": 0.1, "y": b"\1a"}
        values |= {"ntz": moment, "ltz": moment.replace(tzinfo=UTC)}
        given = pa.table({"id": [1, 2], **{name: [value, None] for name, value in values.items()}})
        self.append(given, partition_by=list(values))
        self.columns = "id BIGINT, s STRING, d DATE, b BOOLEAN, n DECIMAL(3, 2), f DOUBLE, y BYTES, ntz TIMESTAMP(6), ltz TIMESTAMP_LTZ(6)"
        self.sql(self.table() + files("copied", self.columns) + "INSERT INTO copied SELECT * FROM t;")
        self.assert_same(pq.read_table(self.folder / "copied"), given)
        self.assertEqual(self.ids("n IS NULL"), [2])

    def test_time_travel_uses_file_times(self):
        self.sql(self.inserts(1, 2, 3))
        for version, day in enumerate([2, 4, 3, 6]):  # a writer's clock may be behind
            os.utime(self.commit_file(version), (datetime(2020, 1, day, tzinfo=UTC).timestamp(),) * 2)
        for day, wanted in [(3, []), (4, [1]), (5, [1, 2]), (7, [1, 2, 3])]:
            self.assertEqual(self.ids(timestampAsOf=f"2020-01-0{day}"), wanted)
        self.fails(self.query(timestampAsOf="2020-01-01"), "the oldest commit in its log is from 2020-01-02")
        self.assertEqual(self.stream(1, startingTimestamp="2020-01-06"), [3])

    def test_time_travel_prefers_in_commit_timestamps(self):
        self.sql(self.inserts(1, 2, 3, options={"delta.enableInCommitTimestamps": "true"}))
        for version in self.versions():
            os.utime(self.commit_file(version), (1, 1))
        moment = datetime.fromtimestamp(self.actions("commitInfo", 2)[0]["inCommitTimestamp"] / 1000, UTC)
        self.assertEqual(self.ids(timestampAsOf=moment.isoformat(timespec="milliseconds")), [1, 2])

    def test_only_complete_multi_part_checkpoints_count(self):
        self.sql(self.inserts(1, 2, 3, options={"delta.checkpointInterval": 2}))
        self.drop_history()
        rows = pq.read_table(self.checkpoint())
        self.checkpoint().unlink()
        for version, part in [(2, 1), (2, 2), (3, 1)]:
            pq.write_table(rows[part - 1 :: 2], self.log / f"{version:020}.checkpoint.{part:010}.{2:010}.parquet")
        self.assertEqual(self.ids(), [1, 2, 3])
        self.sql(self.inserts(4))
        self.assert_ids([1, 2, 3, 4])

    def test_a_gap_in_the_log_is_an_error(self):
        self.sql(self.inserts(1, 2, 3))
        self.commit_file(2).unlink()
        for script in (self.query(), self.inserts(4)):
            self.fails(script, "002.json is missing")

    def test_deletion_vectors_apply_and_survive_checkpoints(self):
        self.append({"id": range(5)}, configuration={"delta.enableDeletionVectors": "true", "delta.checkpointInterval": "1"})
        add = self.actions("add")[0]
        for count, storage in enumerate("iup", 1):
            added, removed = with_vector(self.place, add, storage, range(count))
            self.commit(added, removed)
            add = added["add"]
            self.assertEqual(self.ids(), list(range(count, 4 + count)))
            self.sql(self.inserts(4 + count))
            self.assert_ids(range(count, 5 + count))
        self.assertEqual(len(self.checkpointed("remove")), 3)
        self.assertEqual(self.stream(8, startingVersion=0, ignoreDeletes="true"), list(range(8)))
        self.sql(self.table() + "INSERT OVERWRITE t VALUES (9);")
        self.assert_ids([9])

    def test_a_stream_skips_changes_only_on_request(self):
        self.sql(self.inserts(1, 2, 3))
        self.open().delete("id = 1")
        self.open().optimize.compact()
        self.open().update({"id": "4"}, predicate="id = 3")
        self.append({"id": [5]})
        self.fails(self.query(mode="streaming", startingVersion=0), "version 4 (DELETE)")
        self.fails(self.query(mode="streaming", startingVersion=0, ignoreDeletes="true"), "version 6 (UPDATE)")
        self.assertEqual(self.stream(4, startingVersion=0, skipChangeCommits="true"), [1, 2, 3, 5])
        self.assertEqual(self.stream(6, startingVersion=0, ignoreChanges="true"), [1, 2, 2, 3, 4, 5])


class Mutations(DeltaTest):
    columns = "id BIGINT, n DECIMAL(9, 2), m MAP<STRING, ARRAY<ROW<a INT>>>, d DATE"

    def mutated(self, value):
        """Changes one part of a JSON value, also within the strings that contain JSON."""
        if isinstance(value, dict | list) and value and self.chance.random() < 0.95:
            key = self.chance.choice(list(value) if isinstance(value, dict) else range(len(value)))
            value[key] = self.mutated(value[key])
            return value
        if isinstance(value, str) and value.startswith("{") and self.chance.random() < 0.8:
            return json.dumps(self.mutated(json.loads(value)))
        if isinstance(value, str) and value and self.chance.random() < 0.6:
            cut = self.chance.randrange(len(value))
            return value[:cut] + self.chance.choice('0#%\\"(\0é') + self.chance.choice(["", value[cut + 1 :]])
        return self.chance.choice([None, True, 0, -1, 2**31, 2**63 - 1, 1e300, "", "decimal(99,-1)", "map", [], {}, "[" * 100_000])

    def test_a_damaged_log_is_read_or_refused(self):
        flags = ("enableDeletionVectors", "enableRowTracking", "enableInCommitTimestamps", "checkpoint.writeStatsAsStruct")
        options = {"delta.columnMapping.mode": "id", "delta.checkpointInterval": 2, **{f"delta.{flag}": "true" for flag in flags}}
        row = "1, 1.5, NULL, DATE '2020-01-02'"
        self.sql(self.inserts(row, row, options=options, parts="d"))
        actions = [{kind: self.actions(kind)[-1]} for kind in ("commitInfo", "protocol", "metaData", "txn", "domainMetadata")]
        for add, storage in zip(self.actions("add"), "iu", strict=True):
            actions += with_vector(self.place, add, storage, [0])
        self.commit(*actions)
        intact = {file: file.read_bytes() for file in self.log.iterdir()}
        for attempt in range(effort(20, 600)):
            if attempt % 5 == 0:
                file = self.chance.choice([self.checkpoint(), self.commit_file(3), self.log / "_last_checkpoint"])
                damaged = bytearray(intact[file])
                damaged[self.chance.randrange(len(damaged))] = self.chance.randrange(256)
                file.write_bytes(damaged)
            else:
                lines = [json.dumps(action) for action in actions]
                line = self.chance.choice([*range(len(lines)), 2, 2, 2, 5, 7])
                lines[line] = json.dumps(self.mutated(json.loads(lines[line])))
                self.commit_file(3).write_text("\n".join(lines))
            script = self.inserts(row) if attempt % 2 else self.query("n > 0 AND d IS NOT NULL")
            done = self.completed("sql", "--parallelism", "1", "--max-failures", "1", stdin=script)
            self.assertTrue(done.returncode == 0 or (done.returncode == 1 and f"the table {self.place}" in done.stderr), (attempt, done))
            for file in set(self.log.iterdir()) - set(intact):
                file.unlink()
            for file, content in intact.items():
                file.write_bytes(content)


if __name__ == "__main__":
    unittest.main()
