#!/usr/bin/env python3
"""Weir reads tables that Spark has written, updated and evolved, tables in S3 and HDFS, and a busy table on a cluster."""

import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from harness import printed_by
from lake_writers import DeltaPeer, IcebergPeer, LakeReadingTest, delta_options, iceberg_options, ids_among
from nodes import ClusterTest
from objects_long import S3, Hdfs, ask
from parquet_rows import files, pq
from relay import Relay
from run import SECONDS
from servers import require, rows_printed_by
from spark_session import spark


class FromSpark(LakeReadingTest):
    @classmethod
    def setUpClass(cls):
        require("parquet", "java", "mvn")

    def check_history(self, name, definition, *changes):
        def insert(first, more=""):
            values = "id, IF(id % 7 = 0, NULL, id % 2), 's' || id, timestamp_micros(id * 500000001 - 86400000000), id / 4, id / 8"
            return f"INSERT INTO {name} SELECT {values}, (id, 'b'), map('k', struct(id)){more} FROM range({first}, {first + 300})"

        columns = "id INT, k INT, s STRING, ts TIMESTAMP, d DECIMAL(8, 2), f FLOAT, r STRUCT<a INT, b STRING>, m MAP<STRING, STRUCT<x INT>>"
        evolution = ["RENAME COLUMN s TO label", "RENAME COLUMN r.a TO c", "RENAME COLUMN m.value.x TO y", "DROP COLUMN r.b"]
        evolution += ["ADD COLUMNS (r.b STRING, s STRING)", "ALTER COLUMN id TYPE BIGINT", "ALTER COLUMN f TYPE DOUBLE"]
        wanted = spark().sql(
            f"CREATE TABLE {name} ({columns}) {definition}",
            insert(0),
            f"DELETE FROM {name} WHERE id % 5 = 0",
            *(f"ALTER TABLE {name} {change}" for change in [*evolution, "ALTER COLUMN d TYPE DECIMAL(20, 2)", *changes]),
            insert(300, ", 'new'"),
            f"UPDATE {name} SET label = 'updated' WHERE id BETWEEN 250 AND 350",
            f"SELECT * FROM {name} ORDER BY id",
        )
        columns = "id BIGINT, k INT, label STRING, ts TIMESTAMP(6), d DECIMAL(20, 2), f DOUBLE, r ROW<c INT, b STRING>, "
        columns += "m MAP<STRING, ROW<y INT>>, s STRING"
        found = self.copied(columns).sort_by("id").to_pylist(maps_as_pydicts="strict")
        for ours, theirs in zip(found, wanted, strict=True):
            self.assertEqual(ours, theirs)
        self.assertEqual(self.files_opened_and_pruned(self.table(columns) + "SELECT * FROM t WHERE id = 599;")[0], 1)
        constants = {"id": range(600), "k": [0, 1], "r.c": range(600), "r.b": ["'b'"], "s": ["'new'", "'s1'"]}
        for column, literal in {"label": "'{}'", "ts": "TIMESTAMP '{}'", "d": "{}", "f": "{}"}.items():
            constants[column] = [literal.format(row[column]) for row in wanted]
        self.assert_pruning_keeps_rows(columns, constants, 100)
        is_delta = name.startswith("delta.")
        if is_delta:  # restores rows by replacing a deletion vector with a smaller one
            version = max(int(file.stem) for file in self.place.glob("_delta_log/*.json"))
            spark().sql(
                f"DELETE FROM {name} WHERE id % 3 = 0", f"RESTORE {name} VERSION AS OF {version}", f"DELETE FROM {name} WHERE id = 1"
            )
            columns = columns.removesuffix(", s STRING")  # was another column in the first commits
        self.assert_changelog_adds_up(columns, DeltaPeer if is_delta else IcebergPeer)

    def check_iceberg(self, version, mode, partitioning, *changes):
        self.options, catalog = iceberg_options(self.place), spark().catalog(type="hadoop", warehouse=self.place.parent.parent)
        properties = f"'format-version' = '{version}', 'write.delete.mode' = '{mode}', 'write.update.mode' = '{mode}'"
        self.check_history(f"{catalog}.db.t", f"PARTITIONED BY ({partitioning}) TBLPROPERTIES ({properties})", *changes)

    def check_delta(self, mapping):
        self.options = delta_options(self.place)
        properties = f"'delta.columnMapping.mode' = '{mapping}', 'delta.enableDeletionVectors' = true, 'delta.enableTypeWidening' = true"
        self.check_history(f"delta.`{self.place}`", f"USING delta PARTITIONED BY (k) TBLPROPERTIES ({properties})")

    def test_iceberg_1_with_rewritten_files(self):
        self.check_iceberg(1, "copy-on-write", "k, truncate(100, id)", "DROP PARTITION FIELD k")

    def test_iceberg_2_with_position_deletes(self):
        self.check_iceberg(2, "merge-on-read", "days(ts), bucket(3, id)", "ADD PARTITION FIELD k")

    def test_iceberg_3_with_deletion_vectors(self):
        self.check_iceberg(3, "merge-on-read", "bucket(2, ts), bucket(2, d)", "ADD PARTITION FIELD bucket(2, label)")

    def test_delta_with_deletion_vectors_and_physical_names(self):
        self.check_delta("name")

    def test_delta_with_deletion_vectors_and_field_ids(self):
        self.check_delta("id")


class InStores(LakeReadingTest):
    def check(self, store):
        """The large file has 10 MB, because a file of up to 4 MiB is fetched with one request."""
        self.write("given", {"id": range(40_000), "b": [self.chance.randbytes(250) for _ in range(40_000)]})
        columns = "id BIGINT, b BYTES"
        for options in ("'connector' = 'delta', 'table-path'", "'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse'"):
            self.options = options + store.options("lake").partition(" ")[2]
            inserts = "".join(f"INSERT INTO t SELECT * FROM given WHERE id {test};" for test in ("< 10", ">= 10"))
            self.sql(files("given", columns) + self.table(columns, ", 'parquet.block.size' = '300000'") + inserts)
            self.assert_same(self.copied(columns, ", 'split-size' = '1mb'"), pq.read_table(self.folder / "given"))
            self.assertEqual(self.files_opened_and_pruned(self.table() + "SELECT * FROM t WHERE id = 3;"), (1, 1))

    def check_outage(self, store):
        """The store goes down in the middle of a file."""
        relay = Relay(self, store.ports["s3.port"])
        table = self.table().replace(store.url, relay.url)
        job = self.follow(f"SET 'weir.source.rows-per-second' = '5000'; {table} SELECT * FROM t;")
        self.wait_for(job, lambda: len(rows_printed_by(job)) > 100, "some rows")
        relay.is_down = True
        self.wait_for(job, lambda: "nothing is lost" in printed_by(job), "the warning")
        relay.is_down = False
        self.assertEqual(job.wait(SECONDS), 0)
        self.assertEqual(ids_among(rows_printed_by(job)), list(range(40_000)))

    def test_s3(self):
        store = S3()
        ask("PUT", f"{store.url}/shop/ready", b"\n", {"If-None-Match": "*"})  # the server's first conditional write is slow
        self.check(store)
        self.check_outage(store)

    def test_hdfs(self):
        self.check(Hdfs())


class OnCluster(LakeReadingTest, ClusterTest):
    def submit(self, name, more="", query="SELECT * FROM t"):
        sink = f"CREATE TABLE copied (id BIGINT) WITH ({delta_options(self.folder / name)});"
        (self.folder / f"{name}.sql").write_text(f"{self.table(more=more)} {sink} INSERT INTO copied {query};")
        self.weir("submit", f"{name}.sql", "--parallelism", "3")

    def ids_in(self, name):
        if not any(self.folder.glob(f"{name}/_delta_log/*.json")):
            return []
        return ids_among(self.rows(f"CREATE TABLE t (id BIGINT) WITH ({delta_options(self.folder / name)}); SELECT * FROM t;"))

    def test_all_tasks_and_scans_read_one_version_of_a_busy_table(self):
        peer, done = DeltaPeer(self.place, ["k"]), threading.Event()
        self.options = peer.options
        peer.append({"id": [0] * 12, "k": range(12)})
        self.start_nodes(3)

        def update():
            while not done.wait(0.02):
                peer.table.update({"id": "id + 1"})

        with ThreadPoolExecutor() as pool:
            writer = pool.submit(update)
            try:
                for name in "abc":
                    self.submit(name, query="SELECT * FROM t UNION ALL SELECT * FROM t /*+ OPTIONS('split-size' = '1mb') */")
                    self.wait_until(lambda name=name: self.job(name)["status"] == "finished", "the end of the job")
                    ids = self.ids_in(name)
                    self.assertEqual(ids, [ids[0]] * 24)
            finally:
                done.set()
            writer.result()

    def test_a_stream_has_each_row_once_through_changes(self):
        peer = DeltaPeer(self.place, ["k"])
        self.options = peer.options
        self.start_nodes(3)
        steps = [
            lambda: self.submit("copy", peer.streaming),
            lambda: self.weir("rescale", "copy", "2"),
            lambda: self.weir("upgrade", "copy", "copy.sql"),
            lambda: self.weir("rescale", "copy", "3"),
            self.nodes[1].kill,
            lambda: peer.table.optimize.compact(),
        ]
        for n, step in enumerate(steps):
            peer.append({"id": range(8 * n, 8 * n + 8), "k": range(8)})
            step()
            self.wait_until(lambda n=n: self.ids_in("copy") == list(range(8 * n + 8)), f"the rows of step {n}")


if __name__ == "__main__":
    unittest.main()
