#!/usr/bin/env python3
"""A trial leaves its sources and the checkpoints of the real job as they were. trial_long.py has the servers that start slowly."""

import socket
import unittest

from harness import printed_by
from nodes import ClusterTest
from run import SECONDS
from servers import has_module
from trials import TrialTest, files_below

IDS = "CREATE TABLE t (id INT) WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv'{});"
COPY = "CREATE TABLE `result` (id INT) WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'csv'); INSERT INTO `result` TABLE t;"
BOUNDED = IDS.format("") + COPY
UNBOUNDED = IDS.format(", 'source.monitor-interval' = '20 ms'") + COPY


class Checkpoints(TrialTest):
    def setUp(self):
        super().setUp()
        (self.folder / "in").mkdir()
        (self.folder / "in/first").write_text("1\n2\n")

    def real_ids(self):
        return sorted(int(line) for file in self.folder.glob("out/part-*") for line in file.read_text().split())

    def test_the_real_job_does_not_continue_a_trial(self):
        script = f"SET 'execution.checkpointing.dir' = 'file://{self.folder}/kept';" + UNBOUNDED
        trial = self.start_trial(script)
        self.expect_ids(trial, 1, 2)
        self.stop(trial)
        self.assertFalse((self.folder / "kept").exists())
        (self.folder / "in/second").write_text("3\n")
        self.expect_ids(self.start(*trial.args[1:], "--resume"), 1, 2, 3)
        job = self.start("sql", "-e", script, "--resume", "--checkpoint-interval=50ms")
        self.wait_for(job, lambda: self.real_ids() == [1, 2, 3], "all rows")

    def test_a_trial_neither_continues_nor_discards_the_real_checkpoints(self):
        for name, option in {"local": "--state-dir=local", "remote": f"--checkpoint-dir=file://{self.folder}/remote"}.items():
            self.sql(BOUNDED, option)
            before = files_below(self.folder / name)
            for mode in ("--resume", "--start-over"):
                self.tried = self.folder / (name + mode)
                self.sql(BOUNDED, option, mode, "--rows-to", self.tried)
                self.assertEqual(self.tried_ids(), [1, 2])
                self.assertTrue(before.items() <= files_below(self.folder / name).items())

    def test_the_real_job_rejects_the_state_of_a_trial(self):
        self.sql(BOUNDED, "--rows-to=tried", "--state-dir=state", "--savepoint=saved")
        for words in (["--state-dir=state/trial", "--resume"], ["--state-dir=new", "--from-savepoint=saved"]):
            self.assertIn("the checkpoint is from a trial run", self.sql(BOUNDED, *words, status=1))
        self.assertFalse((self.folder / "out").exists())

    def test_a_trial_starts_from_a_savepoint_of_the_real_job(self):
        self.weir("sql", "-e", BOUNDED, "--state-dir=state", "--savepoint=saved")
        before = files_below(self.folder / "out")
        (self.folder / "in/second").write_text("3\n")
        self.expect_ids(self.start_trial(BOUNDED, "--state-dir=state", "--from-savepoint=saved"), 3)
        self.assertEqual(files_below(self.folder / "out"), before)

    def test_an_empty_directory_name_does_not_start_the_real_job(self):
        self.assertIn("--rows-to", self.sql(BOUNDED, "--rows-to", "", status=2))
        self.assertFalse((self.folder / "out").exists())


class Sources(TrialTest):
    def test_files_and_lake_tables_stay_as_they_are(self):
        place = self.folder / "tables"
        tables = [f"'connector' = 'filesystem', 'path' = '{place}/json', 'format' = 'json', 'source.monitor-interval' = '20 ms'"]
        if has_module("parquet"):
            tables += [
                f"'connector' = 'filesystem', 'path' = '{place}/parquet', 'format' = 'parquet'",
                f"'connector' = 'delta', 'table-path' = '{place}/delta'",
                f"'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{place}/iceberg'",
            ]
        for options in tables:
            with self.subTest(options):
                self.sql(f"CREATE TABLE t (id INT) WITH ({options}); INSERT INTO t VALUES (1), (2)")
                self.check_contract(options, lambda: files_below(place))

    @unittest.skipUnless(has_module("http"), "weir was built without its module http")
    def test_a_socket_receives_nothing(self):
        server = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(SECONDS)
        options = f"'connector' = 'socket', 'hostname' = '127.0.0.1', 'port' = '{server.getsockname()[1]}', 'format' = 'csv'"
        trial = self.start_trial(f"CREATE TABLE t (id INT) WITH ({options}); SELECT id FROM t")
        with server.accept()[0] as connection:
            connection.sendall(b"1\n2\n")
            self.expect_ids(trial, 1, 2)
            self.stop(trial)
            self.assertEqual(connection.recv(1), b"")

    def test_posted_rows_are_not_accepted(self):
        script = "CREATE TABLE t (id INT) WITH ('connector' = 'http-ingest', 'format' = 'json'); TABLE t"
        self.assertIn("would consume the rows that are posted to 't'", self.sql(script, "--rows-to=tried", status=2))


class OnCluster(ClusterTest):
    def test_a_shadow_run_writes_nothing(self):
        def has_ended():
            self.sell()
            return upgrade.poll() is not None

        self.start_nodes(1)
        self.weir("submit", self.script("shop.sql", "INSERT INTO totals SELECT shop, qty, 1 FROM sales WHERE qty > 0"))
        self.wait_until(lambda: self.job("shop")["status"] == "running", "the job")
        upgrade = self.start(
            "upgrade", "shop", self.script("edited.sql", "INSERT INTO totals SELECT shop, qty, 2 FROM sales"), "--shadow=1s"
        )
        self.wait_until(has_ended, "the end of the shadow run")
        self.assertIn("the shadow run differs", printed_by(upgrade))
        self.wait_until(lambda: sum(self.written().values()) == self.sales.total(), "all rows")
        self.assertTrue(all('"sales":1' in row for row in self.written()))


if __name__ == "__main__":
    unittest.main()
