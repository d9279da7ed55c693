#!/usr/bin/env python3
"""Delta and Iceberg tables in a real S3 server, and written by a cluster."""

import os
import shutil
import signal
import unittest
from pathlib import Path
from unittest import mock

from harness import WEIR, printed_by
from lake_tables import KEYED, Changelog, OfDelta, OfIceberg
from nodes import ClusterTest
from objects_long import S3, ask
from parquet_rows import ParquetTest, files
from relay import Relay
from run import SECONDS
from spark_session import spark
from wheels import wheel

PREVIOUS = os.environ.get("WEIR_PREVIOUS")


class InS3(ParquetTest):
    checkpoint_interval = "200ms"

    @classmethod
    def setUpClass(cls):
        os.environ["AWS_EC2_METADATA_DISABLED"] = "true"  # the readers must ask no other server
        cls.store = S3()
        # SeaweedFS may take 20 s for its first conditional write, and fails others meanwhile.
        ask("PUT", f"{cls.store.url}/shop/ready", b"\n", {"If-None-Match": "*"})

    def copy(self, name, options, log):
        sink = f"CREATE TABLE copied (id BIGINT, k INT) PARTITIONED BY (k) WITH ({options}{self.store.options(name).partition(' ')[2]});"
        return self.copy_through_kills(sink, lambda: (ask("GET", f"{self.store.url}/shop?list-type=2&prefix={log}") or "").count("<Key>"))

    def test_delta_has_each_row_once_after_ten_kills(self):
        ids = self.copy("delta", "'connector' = 'delta', 'table-path'", "delta/_delta_log/")
        access = {
            "endpoint": self.store.url,
            "access_key_id": "weir",
            "secret_access_key": "sesame",
            "region": "us-east-1",
            "allow_http": "true",
        }
        table = wheel("deltalake").DeltaTable("s3://shop/delta", storage_options={f"aws_{key}": value for key, value in access.items()})
        self.assertEqual(sorted(table.to_pyarrow_table()["id"].to_pylist()), ids)

    def test_iceberg_has_each_row_once_after_ten_kills(self):
        place = "ice/default_database/copied"
        ids = self.copy("ice", "'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse'", place + "/data/")
        access = {"s3.endpoint": self.store.url, "s3.access-key-id": "weir", "s3.secret-access-key": "sesame", "s3.region": "us-east-1"}
        table = wheel("pyiceberg.table").StaticTable.from_metadata(f"s3://shop/{place}", access)
        self.assertEqual(sorted(table.scan().to_arrow()["id"].to_pylist()), ids)

    def test_the_checkpoints_of_an_outage_are_committed_once_and_in_order(self):
        """A successor takes over the pending uploads and commits, and then the first job wakes up with the same ones."""
        relay, changelog = Relay(self, self.store.ports["s3.port"]), Changelog(self.folder / "changes", self.chance)
        place = self.store.options("outage").replace("'path'", "'warehouse'")
        table = f"CREATE TABLE copied ({KEYED}) PARTITIONED BY (k) WITH ('connector' = 'iceberg', 'catalog-type' = 'hadoop', {place});"
        script = (
            changelog.table(more=", 'source.monitor-interval' = '20ms'")
            + table
            + """
            CREATE TABLE shown WITH ('connector' = 'filesystem', 'path' = 'shown', 'format' = 'debezium-json',
              'sink.rolling-policy.file-size' = '1b') LIKE copied (EXCLUDING ALL);
            INSERT INTO copied SELECT * FROM changes; INSERT INTO shown SELECT * FROM changes;"""
        )
        hint = f"{self.store.url}/shop/outage/default_database/copied/metadata/version-hint.text"

        def checkpoint_changes():
            changelog.add(100)
            newest = max((row[2] for row in changelog.rows()), key=lambda text: int(text.split()[1]))
            self.wait_for(first, lambda: any(newest in file.read_text() for file in self.folder.glob("shown/part-*")), "a checkpoint")

        first = self.run_on(script.replace(self.store.url, relay.url), 3)
        checkpoint_changes()
        relay.is_down = True
        for _ in range(4):
            checkpoint_changes()
        first.send_signal(signal.SIGSTOP)
        shutil.copytree(self.folder / "state", self.folder / "twin")
        shutil.copytree(self.folder / "shown", self.folder / "shown again")
        (self.folder / "job.sql").write_text(script.replace("'shown'", "'shown again'"))
        moved = f"{self.folder}/shown={self.folder}/shown again"
        second = self.start("sql", "job.sql", "--state-dir", "twin", "--resume", "--parallelism", "2", "--moved", moved)
        wanted = sorted(f"+I[{key}, {text}]" for key, _, text in changelog.rows())
        self.wait_for(second, lambda: sorted(self.rows(table + "SELECT id, s FROM copied;")) == wanted, "the model's rows")
        second.terminate()
        second.wait(SECONDS)
        version, relay.is_down = ask("GET", hint), False
        first.send_signal(signal.SIGCONT)
        first.terminate()
        self.assertEqual((first.wait(SECONDS), ask("GET", hint)), (second.returncode, version), printed_by(first))


class InCluster(ParquetTest, ClusterTest):
    def ids(self):
        if not (self.folder / "ice/default_database/b/metadata/version-hint.text").exists() or not any(self.folder.glob("a/_*/*.json")):
            return None
        delta = wheel("deltalake").DeltaTable(self.folder / "a").to_pyarrow_table()
        iceberg = wheel("pyiceberg.table").StaticTable.from_metadata(f"{self.folder}/ice/default_database/b").scan().to_arrow()
        return [sorted(rows["id"].to_pylist()) for rows in (delta, iceberg)]

    def write_script(self):
        self.write("given/0", {"id": [0]})
        given = files("given", "id INT", ", 'source.monitor-interval' = '50ms'").replace("'given'", f"'{self.folder}/given'")
        (self.folder / "copy.sql").write_text(f"""SET 'execution.checkpointing.interval' = '200ms'; {given}
            CREATE TABLE a (id INT) WITH ('connector' = 'delta', 'table-path' = '{self.folder}/a');
            CREATE TABLE b (id INT) WITH ('connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{self.folder}/ice');
            EXECUTE STATEMENT SET BEGIN INSERT INTO a SELECT id FROM given; INSERT INTO b SELECT id FROM given; END;""")

    def test_each_row_is_there_once_through_changes(self):
        self.start_nodes(3)
        self.write_script()
        saved = str(self.folder / "saved")
        steps = [
            lambda: self.weir("submit", "copy.sql"),
            lambda: self.weir("rescale", "copy", "4"),
            lambda: self.weir("upgrade", "copy", "copy.sql"),
            self.nodes[1].kill,
            lambda: self.weir("savepoint", "copy", saved, "--wait"),
            lambda: self.weir("submit", "copy.sql", "--from-savepoint", saved),
        ]
        for number, step in enumerate(steps, 1):
            self.write(f"given/{number}", {"id": [number]})
            step()
            if number != len(steps) - 1:  # the savepoint stops the job
                self.wait_until(lambda number=number: self.ids() == [list(range(number + 1))] * 2, f"row {number}")

    @unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
    def test_each_row_is_there_once_through_a_rolling_upgrade(self):
        self.write_script()
        with mock.patch("harness.WEIR", PREVIOUS):
            self.start_nodes(3)
            self.weir("submit", "copy.sql", "--parallelism", "3")
        self.wait_until(lambda: self.ids() == [[0]] * 2, "the first row")
        for number, node in enumerate(self.nodes, 1):
            self.write(f"given/{number}", {"id": [number]})
            node.terminate()
            node.wait(SECONDS)
            self.wait_for(self.start(*node.args[1:]), lambda: self.nodes_up() == 3, "the node")
            self.wait_until(lambda number=number: self.ids() == [list(range(number + 1))] * 2, f"row {number}")
        self.write("given/4", {"id": [4]})
        self.wait_until(lambda: self.ids() == [list(range(5))] * 2, "the last row")

    def test_a_bundle_loads_arrow(self):
        given = self.copy_records()
        self.start_nodes(1)
        bundle = Path(WEIR).parents[1] / "lib/jobs/parquet_copy.so"
        self.weir("submit", bundle, "--wait", "--set", f"input={self.folder}/given", "--set", f"output={self.folder}/again")
        self.assert_same(wheel("deltalake").DeltaTable(self.folder / "again/delta").to_pyarrow_table(), given)


class UpsertsInCluster(OfIceberg, ClusterTest):
    def test_the_table_equals_the_model_after_live_changes(self):
        self.start_nodes(3)
        changelog, saved = Changelog(self.folder / "changes", self.chance), str(self.folder / "saved")
        table = self.table(KEYED, "k").replace("'out'", f"'{self.folder}/out'")
        self.create_empty(table)
        (
            self.folder / "copy.sql"
        ).write_text(f"""SET 'execution.checkpointing.interval' = '300ms'; SET 'weir.source.rows-per-second' = '200';
            {changelog.table(more=", 'source.monitor-interval' = '50ms'")} {table} INSERT INTO copied SELECT * FROM changes;""")
        steps = [
            lambda: self.weir("submit", "copy.sql"),
            lambda: self.weir("rescale", "copy", "5"),
            lambda: self.weir("rescale", "copy", "2"),
            lambda: self.weir("upgrade", "copy", "copy.sql"),
            lambda: self.weir("savepoint", "copy", saved, "--wait") + self.weir("submit", "copy.sql", "--from-savepoint", saved),
            self.nodes[1].kill,
        ]
        for step in steps:
            changelog.add(200)
            step()
            changelog.add(100)
            version = self.version()
            self.wait_until(lambda version=version: self.version() > version, "a commit")
        self.wait_until(lambda: self.live_rows() == changelog.rows(), "the model's rows")
        name = spark().catalog(type="hadoop", warehouse=str(self.folder / "out")) + ".lake.copied"
        self.assertEqual(
            [(row["id"], row.get("k"), row["s"]) for row in spark().sql(f"SELECT * FROM {name} ORDER BY id")], changelog.rows()
        )


class BesideSpark(OfIceberg):
    def test_statistics_let_spark_delete_a_row_while_the_job_appends(self):
        self.sql(self.insert(-1))
        self.write("given", {"id": range(400)})  # the job ends, because a slow Spark can lose every race for a commit
        self.checkpoint_interval = "500ms"
        script = files("given", "id INT") + self.table() + "INSERT INTO copied SELECT id, 0 FROM given;"
        job = self.run_on("SET 'weir.source.rows-per-second' = '20';" + script, 1)
        self.wait_for(job, lambda: 4 in self.ids(), "commits")
        catalog = spark().catalog(type="hadoop", warehouse=str(self.folder / "out"), **{"cache-enabled": "true"})  # Spark's default
        spark().sql(f"DELETE FROM {catalog}.lake.copied WHERE id = 3")
        job.terminate()
        job.wait(SECONDS)
        ids = self.ids()
        self.assertEqual(ids, [number for number in range(-1, ids[-1] + 1) if number != 3])
        self.assertEqual(len(self.open().scan("id = 4").plan_files()), 1)
        self.assertTrue(self.open().inspect.entries())


class FromPreviousRelease:
    def test_pending_files_are_committed_once(self):
        table = self.table
        self.table = lambda: table(parts="k")
        with mock.patch("harness.WEIR", PREVIOUS):
            script, committed = self.stop_before_a_commit()
        shutil.copytree(self.folder / "state", self.folder / "twin")
        (self.folder / "job.sql").write_text(script.replace("'20'", "'1000000'"))
        for runs, state in enumerate(["state", "twin"], 1):
            self.weir("sql", "job.sql", "--state-dir", state, "--resume", "--parallelism", "3")
            self.assertEqual(self.ids(), sorted(committed + runs * list(range(committed[-1] + 1, 10_000))))

    def test_a_savepoint_is_restored(self):
        self.write("given", {"id": range(1, 10_000)})
        columns = "id BIGINT PRIMARY KEY NOT ENFORCED, k INT"
        script = files("given", "id INT") + self.table(columns) + "INSERT INTO copied SELECT id, 0 FROM given;"
        with mock.patch("harness.WEIR", PREVIOUS):
            self.sql(self.insert(0, columns=columns))
            job = self.run_on("SET 'weir.source.rows-per-second' = '200';" + script, 2, "--savepoint", "saved")
        self.wait_for(job, lambda: self.version() > 3, "commits")
        job.send_signal(signal.SIGTERM)
        job.wait(SECONDS)
        self.assertTrue((self.folder / "saved").exists(), printed_by(job))
        (self.folder / "job.sql").write_text(script)
        self.weir("sql", "job.sql", "--from-savepoint", "saved")
        self.assertEqual(self.ids(), list(range(10_000)))


@unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
class DeltaFromPreviousRelease(FromPreviousRelease, OfDelta):
    pass


@unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
class IcebergFromPreviousRelease(FromPreviousRelease, OfIceberg):
    pass


if __name__ == "__main__":
    unittest.main()
