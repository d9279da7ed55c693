#!/usr/bin/env python3
"""Weir reads the tables that delta-rs and PyIceberg write, update and evolve."""

import json
import shutil
import struct
import subprocess
import unittest
import zlib
from datetime import date, datetime, timedelta
from decimal import Decimal
from pathlib import Path

from effort import effort
from harness import WEIR, printed_by
from lake_writers import DeltaPeer, IcebergPeer, LakeReadingTest, ids_among
from parquet_rows import files, pa, pq
from run import SECONDS
from servers import rows_printed_by
from wheels import wheel

EPOCH = datetime(1970, 1, 1)


class Reading:
    def setUp(self):
        super().setUp()
        self.peer = self.Peer(self.place, group_rows=100)
        self.options = self.peer.options

    def append(self, *ids):
        return self.peer.append({"id": ids})

    def stream(self, more=""):
        return self.table(more=self.peer.streaming + more) + "SELECT id FROM t;"

    def assert_prints(self, job, ids):
        self.wait_for(job, lambda: f"+I[{ids[-1]}]" in rows_printed_by(job), "the last row")
        self.wait_for(job, lambda: len(rows_printed_by(job)) >= len(ids), "all rows")
        self.assertEqual(ids_among(rows_printed_by(job)), ids)

    def assert_streams(self, more, ids):
        job = self.follow(self.stream(more))
        self.assert_prints(job, ids)
        self.kill(job)

    def assert_fails(self, job, message):
        self.assertEqual(job.wait(SECONDS), 1, printed_by(job))
        self.assertIn(message, printed_by(job))

    def stop_after(self, ids):
        job = self.run_on(self.stream(), 1)
        self.assert_prints(job, ids)
        job.terminate()
        job.wait(SECONDS)

    def test_all_types_are_read(self):
        given, columns = self.write_all_types(300, self.lacks)
        self.peer.append(given)
        self.assert_same(self.copied(columns, ", 'split-size' = '4kb'"), given)

    def test_earlier_versions_are_read(self):
        first = self.append(1, 2)
        self.peer.table.delete("id = 1")
        self.peer.append({"id": [3], "s": ["x"]})
        table = self.table("id BIGINT, s STRING")
        self.assertCountEqual(self.rows(table + "SELECT * FROM t;"), ["+I[2, null]", "+I[3, x]"])
        hint = f"/*+ OPTIONS('{self.peer.version_option}' = '{first}') */"
        self.assertEqual(self.rows(table + f"SELECT * FROM t {hint};"), ["+I[1, null]", "+I[2, null]"])
        then = f"t FOR SYSTEM_TIME AS OF TIMESTAMP '{EPOCH + timedelta(hours=9, milliseconds=self.peer.time_ms(first))}'"
        zone = "SET 'table.local-time-zone' = 'Asia/Tokyo';"
        self.assertEqual(self.ids(query=f"{zone} SELECT id FROM {then};"), [1, 2])
        self.assertEqual(self.ids(query=f"{zone} SELECT t.id FROM t JOIN {then} AS b ON t.id = b.id;"), [2])
        self.fails(table + f"SELECT * FROM {then} - INTERVAL '1' DAY;", "cannot read the table")
        self.refused(table + "SELECT * FROM t FOR SYSTEM_TIME AS OF NOW();", "needs a constant timestamp")
        self.refused(self.table(more=self.peer.streaming) + f"SELECT * FROM t {hint};", self.peer.version_option)

    def test_a_query_for_one_id_opens_one_file(self):
        for first in range(0, 50, 10):
            self.append(*range(first, first + 10))
        self.assertEqual(self.files_opened_and_pruned(self.table() + "SELECT * FROM t WHERE id = 23;"), (1, 4))
        limited = self.table(more=", 'scan.parallelism' = '1'") + "SELECT id + 1 FROM t LIMIT 12 OFFSET 3;"
        self.assertEqual((len(self.rows(limited)), self.files_opened_and_pruned(limited)), (12, (2, 0)))
        self.assertEqual(len(self.ids(query="SELECT id FROM t WHERE MOD(id, 10) = 9 LIMIT 4;")), 4)
        join = "SET 'execution.runtime-mode' = 'batch'; SELECT t.id FROM (VALUES (CAST(23 AS BIGINT))) v (id) JOIN t ON t.id = v.id;"
        self.assertEqual((self.ids(query=join), self.files_opened_and_pruned(self.table() + join)), ([23], (1, 4)))

    def test_pruning_keeps_all_matching_rows(self):
        times = [EPOCH + timedelta(microseconds=n) for n in (-1001, -1, 0, 999, 1500, 10**11)]
        values = {
            "p": ["a", "b/é", "c"],
            "dt": [date(1969, 12, 31), date(2024, 2, 29)],
            "n": [-5, 0, 1, 7, 2**40],
            "x": [-1.5, -0.0, 0.0, 0.1, float("inf"), float("nan")],
            "d": [Decimal("-1.25"), Decimal("0.10"), Decimal("12345678901234567.89")],
            "s": ["", "a", "z" * 70, "z" * 70 + "a", "é漢"],
            "ts": times,
            "ms": times,
            "r": [{"a": None}, {"a": 1}, {"a": 5}],
        }
        schema = pa.schema({"id": pa.int64(), **{name: pa.array(some).type for name, some in values.items()}})
        peer = self.Peer(self.place, ["p", "dt"])
        for commit in range(effort(4, 12)):
            rows = {name: self.chance.choices(self.chance.sample([None, *some], 2), k=8) for name, some in values.items()}
            peer.append(pa.table({"id": range(8 * commit, 8 * commit + 8), **rows}, schema))
        prefixes = {"p": "", "s": "", "dt": "DATE", "ts": "TIMESTAMP", "ms": "TIMESTAMP"}
        constants = {name: [f"{prefix} '{value}'" for value in values[name]] for name, prefix in prefixes.items()}
        constants |= {"n": [*values["n"], 0.5], "d": values["d"], "x": ["-1.5", "-0e0", "0e0", "1e-1"], "r.a": [1, 3, 5]}
        constants |= {"UPPER(p)": ["'A'", "'C'"], "YEAR(dt)": [1969, 2024], "COALESCE(n, 7)": [0, 7]}
        columns = (
            "id INT, p STRING, dt DATE, n BIGINT, x DOUBLE, d DECIMAL(22, 3), s STRING, ts TIMESTAMP(6), ms TIMESTAMP(3), r ROW<a INT>"
        )
        self.assert_pruning_keeps_rows(columns, constants, effort(40, 300))

    def test_each_statement_reads_the_latest_version(self):
        self.assertEqual(self.ids(query="".join(f"INSERT INTO t VALUES ({n}); SELECT * FROM t;" for n in (1, 2))), [1, 1, 2])

    def test_errors_name_their_cause(self):
        self.fails(self.table() + "SELECT * FROM t;", "does not exist")
        self.append(1)
        self.fails(self.table("di BIGINT") + "SELECT * FROM t;", "it has no column 'di'")
        self.fails(self.table("id STRING") + "SELECT * FROM t;", "declare it as BIGINT")
        next(self.place.rglob("*.parquet")).unlink()
        self.fails(self.table() + "SELECT * FROM t;", "is missing; if VACUUM or the expiry of snapshots")

    def copied_ids(self):
        return sorted(n for file in self.folder.glob("copied/part-*") for n in pq.ParquetFile(file).read()["id"].to_pylist())

    def copy_with_rescales(self, more, change):
        """Kills a slow copy several times, and calls `change` after each kill. Returns a job that continues at full speed."""
        script = self.table(more=more + ", 'split-size' = '1kb'") + files("copied", "id BIGINT") + "INSERT INTO copied SELECT * FROM t;"
        for kill in range(effort(2, 10)):
            before = len(self.copied_ids())
            job = self.run_on("SET 'weir.source.rows-per-second' = '300';" + script, self.chance.randint(1, 4), *["--resume"][:kill])
            self.wait_for(job, lambda before=before: len(self.copied_ids()) > before + 50, "more rows")
            self.kill(job)
            change(kill)
        return self.run_on(script, 2, "--resume")

    def test_a_snapshot_stays_the_same_through_kills_and_rescales(self):
        for first in range(3):
            self.append(*range(first, 30_000, 3))
        job = self.copy_with_rescales("", lambda kill: self.peer.table.delete(f"id = {29_000 + kill}"))
        self.assertEqual(job.wait(SECONDS), 0, printed_by(job))
        self.assertEqual(self.copied_ids(), list(range(30_000)))

    def test_the_scans_of_a_job_read_one_version(self):
        """The probe side starts to read only when the build side has ended, which is after the job is resumed."""
        self.append(*range(3000))
        script = "SET 'execution.runtime-mode' = 'batch';" + self.table() + files("copied", "id BIGINT")
        script += """CREATE TABLE shown (id BIGINT) WITH ('connector' = 'print');
            EXECUTE STATEMENT SET BEGIN INSERT INTO shown SELECT * FROM t;
            INSERT INTO copied SELECT a.id FROM t AS a JOIN t /*+ OPTIONS('split-size' = '1mb') */ AS b ON a.id = b.id; END;"""
        job = self.run_on("SET 'weir.source.rows-per-second' = '10';" + script, 2)
        self.wait_for(job, lambda: printed_by(job).count("+I[") > 2, "some rows")
        job.terminate()
        job.wait(SECONDS)
        self.peer.table.delete("id < 10")
        job = self.run_on(script, 3, "--resume")
        self.assertEqual(job.wait(SECONDS), 0, printed_by(job))
        self.assertEqual(len(self.copied_ids()), 3000)

    def test_a_stream_has_each_row_once_through_kills_and_rescales(self):
        ids = []

        def append(_):
            for count in (20, 350):
                ids.extend(range(len(ids), len(ids) + count))
                self.append(*ids[-count:])

        append(0)
        job = self.copy_with_rescales(self.peer.streaming, append)
        self.wait_for(job, lambda: set(self.copied_ids()) == set(ids), "all rows")
        self.assertEqual(self.copied_ids(), ids)

    def test_a_stream_fails_at_deleted_rows_unless_it_may_skip_them(self):
        self.append(1)
        self.append(2, 3)
        self.stop_after([1, 2, 3])
        self.peer.table.delete("id = 1")
        self.peer.table.delete("id = 2")
        self.peer.append({"id": [4], "added": ["x"]})
        more = ""
        for option in (self.peer.skips_deletes, self.peer.skips_updates):
            self.assert_fails(self.run_on(self.stream(more), 1, "--resume"), f"set '{option}' = 'true'")
            more += f", '{option}' = 'true'"
        self.assert_prints(self.run_on(self.stream(more), 1, "--resume"), [4])

    def test_a_replaced_table_is_reported(self):
        self.append(1)
        self.stop_after([1])
        shutil.rmtree(self.place)
        self.Peer(self.place).append({"id": [2]})
        self.assert_fails(self.run_on(self.stream(), 1, "--resume"), "replaced by another table")

    def test_no_row_is_late_within_its_commit(self):
        def append(*hours):
            self.peer.append({"ts": [EPOCH + timedelta(hours=hour) for hour in hours for _ in range(500)]})

        columns = "ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '1' SECOND"
        query = (
            "SELECT HOUR(window_start), COUNT(*) FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end;"
        )
        windows = [f"+I[{hour}, 500]" for hour in (0, 1, 3, 4, 5, 9)]
        append(3, 1)
        append(0)
        job = self.run_on(self.table(columns, self.peer.streaming) + query, 3)
        self.wait_for(job, lambda: printed_by(job).count("+I[") == 2, "the windows of the snapshot")
        append(9, 5, 4)
        self.wait_for(job, lambda: all(window in printed_by(job) for window in windows[:-1]), "the windows of the commit")
        self.assertEqual(self.rows(self.table(columns) + query), windows)


class Delta(Reading, LakeReadingTest):
    Peer, lacks = DeltaPeer, ["TIME(3)"]

    def test_streams_start_where_they_are_told(self):
        self.append(1)
        self.append(2)
        self.peer.table.optimize.compact()
        last = self.append(3)
        self.assert_streams(", 'startingVersion' = '1'", [2, 3])
        self.assert_streams(", 'startingVersion' = 'latest'", [3])
        self.assert_streams(f", 'startingTimestamp' = '{EPOCH + timedelta(milliseconds=self.peer.time_ms(last))}'", [3])
        self.peer.table.update({"id": "4"}, predicate="id = 2")
        self.assert_streams(", 'startingVersion' = '3', 'ignoreChanges' = 'true'", [1, 3, 4])

    def test_records_are_read(self):
        given = self.copy_records()
        words = [Path(WEIR).with_name("parquet_copy"), "--delta", "--input", "out/delta", "--output", "again"]
        subprocess.run(words, cwd=self.folder, capture_output=True, timeout=SECONDS, check=True)
        self.assert_same(pq.read_table(self.folder / "again/files"), given)

    def test_deletion_vectors_are_applied_or_refused(self):
        rows = 330_000
        self.Peer(self.place).append({"id": range(rows)})
        actions = map(json.loads, next(self.place.glob("_delta_log/*.json")).read_text().splitlines())
        file = next(action["add"] for action in actions if "add" in action)
        features = ["deletionVectors"]
        protocol = {"minReaderVersion": 3, "minWriterVersion": 7, "readerFeatures": features, "writerFeatures": features}
        script = "SET 'execution.runtime-mode' = 'batch';" + self.table() + "SELECT COUNT(*), SUM(id) FROM t;"

        def store(vector, cardinality):
            (self.place / "vector").write_bytes(struct.pack(">BI", 1, len(vector)) + vector + struct.pack(">I", zlib.crc32(vector)))
            place = {"storageType": "p", "pathOrInlineDv": f"file://{self.place}/vector", "offset": 1, "sizeInBytes": len(vector)}
            commit = [{"protocol": protocol}, {"remove": file}, {"add": file | {"deletionVector": place | {"cardinality": cardinality}}}]
            (self.place / f"_delta_log/{1:020}.json").write_text("\n".join(map(json.dumps, commit)))

        wheel("pyiceberg")
        from pyroaring import BitMap

        sparse, dense, run = self.chance.sample(range(rows), 50), range(0, 20_000, 2), range(65_000, 70_000)
        for deleted in map(BitMap, [range(0, 8192, 2), [*sparse, *dense], [*sparse, *dense, *run], run]):
            vector = struct.pack("<IQI", 1681511377, 1, 0) + deleted.serialize()
            store(vector, len(deleted))
            self.assertEqual(self.rows(script), [f"+I[{rows - len(deleted)}, {sum(range(rows)) - sum(deleted)}]"])
        for _ in range(effort(8, 100)):
            damaged = bytearray(vector)
            damaged[self.chance.randrange(len(vector))] = self.chance.randrange(256)
            store(damaged, len(run))
            self.assertRegex(self.sql(script, status=None), rf"\+I\[{rows - len(run)},|its deletion vector is corrupt")


class Iceberg(Reading, LakeReadingTest):
    Peer, lacks = IcebergPeer, ["TIME(3)", "MAP<STRING, ROW<a INT>>"]  # PyIceberg writes a NULL map of structs as an empty one

    def test_streams_start_where_they_are_told(self):
        first, second, _ = self.append(1), self.append(2), self.append(3)
        self.peer.table.manage_snapshots().create_tag(second, "two").create_branch(first, "side").commit()
        self.peer.table.append(pa.table({"id": [9]}), branch="side")
        strategy = ", 'starting-strategy' = 'INCREMENTAL_FROM_{}'".format
        self.assert_streams(strategy("LATEST_SNAPSHOT"), [3])
        self.assert_streams(strategy("EARLIEST_SNAPSHOT") + ", 'branch' = 'side'", [1, 9])
        self.assert_streams(strategy("SNAPSHOT_ID") + f", 'start-snapshot-id' = '{second}'", [2, 3])
        self.assert_streams(strategy("SNAPSHOT_TIMESTAMP") + f", 'start-snapshot-timestamp' = '{self.peer.time_ms(second)}'", [2, 3])
        self.assert_streams(", 'start-tag' = 'two'", [3])
        self.assertEqual(self.ids(f", 'start-snapshot-id' = '{first}', 'end-tag' = 'two'"), [2])
        self.assertEqual(self.ids(", 'tag' = 'two'"), [1, 2])

    def test_columns_are_found_by_id_and_by_name_mapping(self):
        old = {"id": pa.array([1], pa.int32()), "a": ["a"], "b": ["b"], "r": [{"x": 1, "y": 2}], "l": [[{"x": 3}]]}
        first = self.peer.append(old)
        self.write("imported", old)
        self.peer.table.add_files([str(self.folder / "imported")])
        types, update = wheel("pyiceberg.types"), self.peer.table.update_schema
        update().delete_column("r.x").rename_column("a", "c").rename_column("l.element.x", "z").update_column(
            "id", types.LongType()
        ).commit()
        update().rename_column("r.y", "w").add_column(("r", "v"), types.LongType()).commit()
        table = self.table("id BIGINT, c STRING, r ROW<v BIGINT, w BIGINT>, l ARRAY<ROW<z BIGINT>>")
        row = "+I[1, a, +I[null, 2], [+I[3]]]"
        self.assertEqual(self.rows(table + "SELECT * FROM t WHERE id = 1 AND c = 'a' AND r.w = 2 AND r.v IS NULL;"), [row, row])
        self.assertEqual(self.rows(table + f"SELECT * FROM t /*+ OPTIONS('snapshot-id' = '{first}') */;"), [row])

    def test_equality_deletes_apply_to_earlier_rows(self):
        table = self.table(
            "id BIGINT, k STRING, n INT, PRIMARY KEY (id, k) NOT ENFORCED", ", 'write.upsert.enabled' = 'true', 'partitioning' = 'k'"
        )
        script, wanted = table, {}
        for commit in range(6):
            rows = {(self.chance.randrange(20), self.chance.choice("ab")): 100 * commit + n for n in range(15)}
            script += f"INSERT INTO t VALUES {', '.join(str((*key, n)) for key, n in rows.items())};"
            wanted |= rows
        self.assertEqual(ids_among(self.rows(script + "SELECT n FROM t;")), sorted(wanted.values()))
        self.assert_pruning_keeps_rows(
            "id BIGINT, k STRING, n INT", {"id": range(20), "k": ["'a'", "'b'"], "n": range(600)}, effort(15, 100)
        )

    def test_equality_deletes_are_found_by_their_key_range(self):
        script, wanted = self.table("k INT, id BIGINT, n INT, PRIMARY KEY (k, id) NOT ENFORCED", ", 'write.upsert.enabled' = 'true'"), {}
        for commit in range(effort(60, 300)):
            first = self.chance.randrange(-40, 40)
            rows = {first: 2 * commit, first + self.chance.choice([0, 0, 1, 9]): 2 * commit + 1}
            script += f"INSERT INTO t VALUES {', '.join(f'(0, {key}, {n})' for key, n in rows.items())};"
            wanted |= rows
        self.assertEqual(ids_among(self.rows(script + "SELECT n FROM t;")), sorted(wanted.values()))

    def test_the_last_snapshot_that_was_read_may_expire(self):
        read = [self.append(1), self.append(2)]
        self.stop_after([1, 2])
        self.append(3)
        self.peer.table.maintenance.expire_snapshots().by_ids(read).commit()
        self.assert_prints(self.run_on(self.stream(), 1, "--resume"), [3])

    def test_expired_first_snapshots_are_reported(self):
        first, _, last = self.append(1), self.append(2), self.append(3)
        self.peer.table.maintenance.expire_snapshots().by_ids([first]).commit()
        self.fails(self.table(more=", 'start-snapshot-timestamp' = '1'") + "SELECT * FROM t;", "may have expired")
        self.assertEqual(self.ids(f", 'end-snapshot-id' = '{last}'"), [2, 3])

    def test_another_connector_can_be_like_a_table_with_transforms(self):
        script = f"CREATE TABLE t (id BIGINT) PARTITIONED BY (bucket(2, id)) WITH ({self.options});"
        script += "CREATE TABLE printed WITH ('connector' = 'print') LIKE t (EXCLUDING OPTIONS); INSERT INTO printed VALUES (1);"
        self.assertEqual(self.rows(script), ["+I[1]"])

    def test_lost_history_and_columns_are_reported(self):
        first, second = self.append(1), self.append(2)
        self.stop_after([1, 2])
        third, fourth = self.append(3), self.append(4)
        self.peer.table.manage_snapshots().rollback_to_snapshot(first).commit()
        self.assert_fails(self.run_on(self.stream(), 1, "--resume"), "rolled back")
        self.peer.table.manage_snapshots().set_current_snapshot(fourth).commit()
        self.peer.table.maintenance.expire_snapshots().by_ids([first, second, third]).commit()
        self.assert_fails(self.run_on(self.stream(), 1, "--resume"), "expired")
        job = self.follow(self.stream())
        self.assert_prints(job, [1, 2, 3, 4])
        self.peer.table.update_schema().rename_column("id", "key").commit()
        self.assert_fails(job, "it has no column 'id'; if the column was renamed")


if __name__ == "__main__":
    unittest.main()
