#!/usr/bin/env python3
"""Spark reads and maintains the Iceberg tables that Weir writes, in a Hadoop catalog and in a REST catalog."""

import functools
import json
import os
import signal
import unittest
import uuid
from unittest import mock

from harness import printed_by
from iceberg_format_test import AGE, COUNT, FormatTest
from rest_catalog import RestCatalog
from run import SECONDS
from spark_session import spark

PREVIOUS = os.environ.get("WEIR_PREVIOUS")
rest_catalog = functools.cache(RestCatalog)


class WithSpark:
    def spark(self, *statements):
        """{t} is the table, and {call} begins the call of a procedure."""
        names = {"t": f"{self.catalog}.{self.database}.copied", "call": f"CALL {self.catalog}.system"}
        return [tuple(row.values()) for row in spark().sql(*(statement.format(**names) for statement in statements))]

    def cache_tables(self):
        """Spark does so by default, and its DELETE fails beside any other writer without the cache."""
        self.catalog = spark().catalog(**self.address, **{"cache-enabled": "true", "cache.expiration-interval-ms": -1})

    def assert_ids(self, ids):
        self.assertEqual(self.spark("REFRESH TABLE {t}", "SELECT id FROM {t} ORDER BY id"), [(number,) for number in ids])
        self.assertEqual(self.selected(), ids)

    def test_spark_maintains_the_table_beside_a_job(self):
        self.append(1, 2, 3)
        self.cache_tables()
        self.checkpoint_interval = "100ms"
        source = """CREATE TABLE g (id INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20', 'fields.id.kind' = 'sequence',
            'fields.id.start' = '4', 'fields.id.end' = '1000000');"""
        job = self.run_on(source + self.table("id INT, k INT") + "INSERT INTO copied SELECT id, 0 FROM g;", 1)
        self.wait_for(job, lambda: self.metadata()["last-sequence-number"] > 5, "commits")
        self.assertGreater(self.spark("{call}.rewrite_data_files('{t}')")[0][0], 5)
        self.spark("INSERT INTO {t} VALUES (0, 0)")
        self.spark("DELETE FROM {t} WHERE id = 3")
        self.spark("{call}.expire_snapshots('{t}', TIMESTAMP '2999-01-01', 1)")
        job.send_signal(signal.SIGSTOP)  # Spark does not retry this statement
        self.spark("REFRESH TABLE {t}", "ALTER TABLE {t} ADD PARTITION FIELD bucket(2, id)")
        job.send_signal(signal.SIGCONT)
        sequence = self.metadata()["last-sequence-number"]
        self.wait_for(job, lambda: self.metadata()["last-sequence-number"] > sequence + 2, "more commits")
        job.terminate()
        job.wait(SECONDS)
        self.assertNotRegex(printed_by(job), "restart|warning|error")
        self.assert_ids([0, 1, 2, *range(4, self.selected()[-1] + 1)])

    def test_spark_compacts_beside_upserts_at_a_short_interval(self):
        self.checkpoint_interval = "50ms"
        table = self.table("id INT PRIMARY KEY NOT ENFORCED, k INT", more=", 'write.upsert.enabled' = 'true'")
        self.sql(table + "INSERT INTO copied VALUES (0, 0);")
        self.spark("TABLE {t}")
        source = """CREATE TABLE g (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '50', 'fields.n.kind' = 'sequence',
            'fields.n.start' = '1', 'fields.n.end' = '1000000');"""
        job = self.run_on(source + table + "INSERT INTO copied SELECT n / 4, n FROM g;", 1)
        self.wait_for(job, lambda: self.metadata()["last-sequence-number"] > 10, "commits")
        self.assertGreater(self.spark("{call}.rewrite_data_files('{t}')")[0][0], 10)
        job.terminate()
        job.wait(SECONDS)
        found = self.selected("SELECT k FROM copied")
        self.assertEqual(found, [*range(3, found[-1], 4), found[-1]])

    def test_row_ids_and_deletion_vectors_survive_commits(self):
        properties = "'format-version' = '3', 'write.delete.mode' = 'merge-on-read', 'commit.manifest.min-count-to-merge' = '2'"
        self.sql(self.table(parts="k", more=f", {properties}") + "INSERT INTO copied VALUES (1, 1), (2, 0), (3, 1), (4, 0);")
        self.append(6)
        lineage = "SELECT id, _row_id, _last_updated_sequence_number FROM {t} WHERE k = 0 ORDER BY id"
        before = self.spark("DELETE FROM {t} WHERE id < 3", lineage)
        self.configure({AGE: "0", COUNT: "1"})
        self.sql(self.table(parts="k") + "INSERT OVERWRITE copied VALUES (7, 1);")  # drops one of the two vectors in a Puffin file
        self.append(8, 9, 10, 11)
        self.assertEqual(self.spark(lineage)[:2], before)
        self.assertEqual(self.spark("INSERT INTO {t} VALUES (12, 0)", "SELECT COUNT(DISTINCT _row_id) FROM {t}"), [(8,)])
        self.assert_ids([4, *range(6, 13)])

    def test_version_1_is_written_and_upgraded(self):
        self.append(1, 2, 3, parts="k", more=", 'format-version' = '1', 'commit.manifest.min-count-to-merge' = '2'")
        self.spark("ALTER TABLE {t} DROP PARTITION FIELD k")  # leaves a void transform
        self.append(4)
        self.assert_ids([1, 2, 3, 4])
        self.configure({"format-version": "2", "write.upsert.enabled": "true"})
        self.append(1, 4, 5, columns="id BIGINT PRIMARY KEY NOT ENFORCED, k INT")
        self.assert_ids([1, 2, 3, 4, 5])

    def test_compaction_drops_the_deletes_that_it_has_applied(self):
        keyed = {"columns": "id BIGINT PRIMARY KEY NOT ENFORCED, k INT"}
        more = f", 'write.upsert.enabled' = 'true', 'write.delete.mode' = 'merge-on-read', '{AGE}' = '0'"
        self.sql(self.table(**keyed, more=more) + "INSERT INTO copied VALUES (1, 0), (2, 0), (3, 0);")
        self.spark("DELETE FROM {t} WHERE id = 2")
        self.append(1, 3, **keyed)
        self.append(4, **keyed, more=", 'auto-compaction' = 'true', 'compaction.min-files' = '2'")
        self.assertEqual(self.spark("SELECT content, record_count FROM {t}.files"), [(0, 3)])
        self.assert_ids([1, 3, 4])

    def configure(self, properties):
        self.spark("ALTER TABLE {t} SET TBLPROPERTIES (" + ", ".join(f"'{key}' = '{value}'" for key, value in properties.items()) + ")")


class Hadoop(WithSpark, FormatTest):
    database = "lake"

    def setUp(self):
        super().setUp()
        self.address = {"type": "hadoop", "warehouse": self.place.parents[1]}
        self.catalog = spark().catalog(**self.address)

    def metadata(self):
        return json.loads(self.metadata_file().read_text())

    def test_a_statement_outlasts_many_commits(self):
        self.append(*range(5))
        self.cache_tables()
        self.spark("SELECT * FROM {t}")  # the cache makes the next statement start from this version
        self.append(*range(5, 135))
        self.assertEqual(self.spark("{call}.rewrite_data_files('{t}')")[0][0], 5)
        self.assert_ids(list(range(135)))

    def test_the_version_hint_has_no_stale_checksum(self):
        self.spark("CREATE TABLE {t} (id BIGINT, k INT)")
        self.append(1)
        self.assertFalse((self.place / "metadata/.version-hint.text.crc").exists())

    def test_spark_finds_rows_by_each_type_of_partition(self):
        values = {"BOOLEAN": "TRUE", "FLOAT": "1.5", "DECIMAL(38, 2)": "-1.25", "DECIMAL(7, 2)": "99999.99", "BYTES": "x'ff00'"}
        values |= {"TIMESTAMP_LTZ(3)": "TIMESTAMP '1969-12-31 23:59:59.999'", "STRING": "'é'", "DATE": "DATE '1900-01-01'"}
        names = {f"`c {number}`": kind for number, kind in enumerate(values)}
        table = self.table("id INT, " + ", ".join(f"{name} {kind}" for name, kind in names.items()), ", ".join(names))
        self.sql(table + f"INSERT INTO copied VALUES (1, {', '.join(values.values())});")
        self.assertEqual(
            self.spark("SELECT id FROM {t} WHERE " + " AND ".join(f"{n} = {values[kind]}" for n, kind in names.items())), [(1,)]
        )

    @unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
    def test_the_previous_release_takes_turns(self):
        for first in (0, 24):
            with mock.patch("harness.WEIR", PREVIOUS):
                self.append(*range(first, first + 12), parts="k")
            self.append(*range(first + 12, first + 24), parts="k")
        self.assertLess(len(self.manifests()), 20)
        self.assert_ids(list(range(48)))


class Rest(WithSpark, FormatTest):
    def setUp(self):
        super().setUp()
        self.database = f"d{uuid.uuid4().hex}"
        self.options = rest_catalog().options(self.database)
        self.address = {"type": "rest", "uri": rest_catalog().url}
        self.catalog = spark().catalog(**self.address)

    def metadata(self):
        return rest_catalog().load(self.database, "copied")["metadata"]


if __name__ == "__main__":
    unittest.main()
