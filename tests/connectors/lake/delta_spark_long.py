#!/usr/bin/env python3
"""Weir and Spark take turns on Delta tables with the features that delta-rs does not write."""

import os
import unittest
from datetime import datetime
from decimal import Decimal

from delta_tables import DeltaTest
from parquet_rows import files
from run import SECONDS
from spark_session import spark


class WithSpark(DeltaTest):
    def spark(self, *statements):
        """The table is `$t`."""
        return [tuple(row.values()) for row in spark().sql(*(text.replace("$t", f"delta.`{self.place}`") for text in statements))]

    def create(self, definition, properties):
        listed = ", ".join(f"'delta.{key}' = '{value}'" for key, value in properties.items())
        self.spark(f"CREATE TABLE $t {definition} TBLPROPERTIES ({listed})")

    def test_a_table_with_current_features(self):
        flags = dict.fromkeys(["enableDeletionVectors", "enableRowTracking", "enableInCommitTimestamps", "enableChangeDataFeed"], "true")
        self.create("(id BIGINT, v VARIANT) USING delta CLUSTER BY (id)", {"checkpointPolicy": "v2", "checkpointInterval": 2, **flags})
        self.spark("INSERT INTO $t SELECT id, NULL FROM range(6)", "DELETE FROM $t WHERE id IN (1, 3)")
        self.assertTrue(any(self.log.glob("*2.checkpoint.*.json")))
        self.commit_file(1).unlink()
        self.assertEqual(self.ids(), [0, 2, 4, 5])
        self.sql(self.inserts(6, 7))
        self.assertIn("delta.clustering", [domain["domain"] for domain in self.checkpointed("domainMetadata")])
        for file in self.log.rglob("*"):
            os.utime(file, (1, 1))
        self.sql(self.inserts(8, 9))
        self.assertEqual((self.versions(), list(self.log.glob("_sidecars/*"))), ([4, 5, 6], []))
        self.assertEqual(self.spark("SELECT id, _metadata.row_id FROM $t ORDER BY id"), [(id_, id_) for id_ in (0, 2, 4, 5, 6, 7, 8, 9)])
        self.spark("UPDATE $t SET id = id + 10 WHERE id IN (2, 7)")
        self.assertEqual(self.ids(), [0, 4, 5, 6, 8, 9, 12, 17])
        self.assertIn("it has row IDs", self.sql(self.inserts(20, options={"auto-compaction": "true"})))

    def test_renamed_and_widened_columns(self):
        properties = {"columnMapping.mode": "id", "enableTypeWidening": "true", "checkpoint.writeStatsAsJson": "false"}
        definition = "(old INT, f FLOAT, n INT, d DATE, r STRUCT<a: INT>, p STRING) USING delta PARTITIONED BY (p)"
        self.create(definition, {**properties, "checkpointInterval": 5, "feature.timestampNtz": "supported"})
        changes = ["ALTER f TYPE DOUBLE", "ALTER n TYPE DECIMAL(12, 2)", "ALTER d TYPE TIMESTAMP_NTZ", "RENAME COLUMN old TO id"]
        self.spark("INSERT INTO $t VALUES (1, 0.1, 2, '2020-01-02', struct(3), 'x y')", *(f"ALTER TABLE $t {text}" for text in changes))
        self.columns = "id BIGINT, f DOUBLE, n DECIMAL(12, 2), d TIMESTAMP(6), r ROW<a INT, b INT>, p STRING"
        rows = [f"{2**40 + number}, 0, 1.25, NULL, ROW(4, 5), 'z'" for number in range(4)]
        self.sql(self.inserts(*rows, options={"sink.schema-evolution": "true"}))
        self.assertEqual(self.ids("f > 0.1 AND n = 2 AND d = TIMESTAMP '2020-01-02 00:00:00' AND r.a = 3 AND p = 'x y'"), [1])
        self.assertEqual([add["stats_parsed"]["numRecords"] for add in self.checkpointed("add") if "weir" in add["path"]], [1] * 4)
        self.drop_history()
        self.assertEqual(self.spark(f"SELECT id, r.b, p FROM $t WHERE id <= {2**40} ORDER BY id"), [(1, None, "x y"), (2**40, 5, "z")])

    def test_spark_prunes_and_changes_a_table_of_weir(self):
        self.columns = "id BIGINT, `a b` TIMESTAMP(6), z TIMESTAMP_LTZ(6), p TIMESTAMP(6), q TIMESTAMP_LTZ(6), n DECIMAL(4, 2)"
        moments = [datetime(2020, 1, day, 3, 4, 5, 6007) for day in (1, 2)]
        rows = [f"{id_}, " + f"TIMESTAMP '{moments[id_ // 2]}', " * 2 + f"TIMESTAMP '{moments[0]}', " * 2 + "-0.5" for id_ in range(3)]
        options = {"delta.columnMapping.mode": "name", "delta.enableDeletionVectors": "true", "delta.checkpointInterval": 3}
        compacting = {"auto-compaction": "true", "compaction.min-files": 2}
        self.sql(self.inserts(*rows, options=options | compacting, parts="p, q, n"))
        last = self.place / self.actions("add")[-1]["path"]
        hidden = last.rename(self.folder / "hidden")
        found = self.spark(f"SELECT p, q, n FROM $t WHERE `a b` = '{moments[0]}' OR z = '{moments[0]}'")
        self.assertEqual(found, [(moments[0], moments[0], Decimal("-0.5"))] * 2)
        hidden.rename(last)
        self.spark("DELETE FROM $t WHERE id = 0")
        self.sql(self.inserts(rows[2], options=compacting))
        self.assertTrue(any("deletionVector" in remove for remove in self.actions("remove", self.versions()[-1])))
        self.assertEqual(self.spark("ALTER TABLE $t SET TBLPROPERTIES ('a' = 'b')", "SELECT id FROM $t ORDER BY id"), [(1,), (2,), (2,)])

    def test_spark_deletes_and_optimizes_while_a_job_appends(self):
        self.sql(self.inserts(1, 2, 3, options={"delta.checkpointInterval": 4, "delta.isolationLevel": "WriteSerializable"}))
        self.write("given", {"id": range(4, 10_000)})
        script = files("given", "id BIGINT") + self.table() + "INSERT INTO t SELECT * FROM given;"
        self.checkpoint_interval = "1s"
        job = self.run_on("SET 'weir.source.rows-per-second' = '10';" + script, 2)
        self.wait_for(job, lambda: 4 in self.versions(), "a commit")
        self.spark("DELETE FROM $t WHERE id = 1", "OPTIMIZE $t")
        self.kill(job)
        self.spark("ALTER TABLE $t SET TBLPROPERTIES ('a' = 'b')")
        self.assertEqual(self.run_on(script, 1, "--resume").wait(SECONDS), 0)
        self.assert_ids(range(2, 10_000))

    def test_lengths_and_defaults_are_enforced(self):
        definition = "(id BIGINT DEFAULT 1, s VARCHAR(3), r STRUCT<string: STRING, c: ARRAY<VARCHAR(2)>>) USING delta"
        self.create(definition, {"feature.allowColumnDefaults": "supported"})
        self.columns = "id BIGINT, s STRING, r ROW<`string` STRING, c ARRAY<STRING>>"
        self.sql(self.inserts("1, 'äöü', ROW('unlimited', ARRAY['ab'])"))
        self.fails(self.inserts("2, 'abcd', NULL"), "at most 3 characters")
        self.fails(self.inserts("2, 'a', ROW('', ARRAY['abc'])"), "at most 2 characters")
        self.columns = "s STRING"
        self.fails(self.inserts("'a'"), "'id' has a default value")


if __name__ == "__main__":
    unittest.main()
