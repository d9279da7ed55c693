#!/usr/bin/env python3
"""A cluster of the previous release, whose binary is in WEIR_PREVIOUS, is upgraded node by node while jobs run."""

import json
import os
import sqlite3
import subprocess
import unittest
from pathlib import Path
from unittest import mock

import harness
from backfills import BackfillTest
from run import SECONDS
from servers import PASSWORD, Database
from shop import TOTALS

PREVIOUS = os.environ.get("WEIR_PREVIOUS", "")
CURRENT = harness.WEIR
SUMS = "CREATE MATERIALIZED VIEW sums AS SELECT k, SUM(x) AS total FROM t GROUP BY k;"
BY_KEY = "(SELECT k, SUM(x) AS total FROM t GROUP BY k)"
# A new job of 0.22 would split their chains, merge their joins, share their indexes, or combine rows before their shuffles.
REPLANNED = [
    "SELECT k, SUM(a * b) FROM (SELECT k, RANK() OVER (PARTITION BY k ORDER BY x) a, MAX(x) OVER (PARTITION BY k) b FROM t) GROUP BY k",
    f"SELECT t.k, SUM(a.total - b.total) FROM t LEFT JOIN {BY_KEY} a ON t.k = a.k LEFT JOIN {BY_KEY} b ON t.x = b.k GROUP BY t.k",
    f"SELECT t.x, COUNT(*) FROM t JOIN {BY_KEY} a ON t.x = a.k WHERE a.total > 50 GROUP BY t.x",
    "SELECT a.k, COUNT(*) FROM t a JOIN t b ON a.k = b.k AND a.x < b.x GROUP BY a.k",
    "SELECT x, COUNT(DISTINCT k) FROM t GROUP BY x",
]


def previous_release():
    return mock.patch.object(harness, "WEIR", PREVIOUS)


@unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
class UpgradeTest(BackfillTest):
    work = ("--worker-threads", "1", "--checkpoint-interval", "500ms")

    def stop_node(self, number):
        self.nodes[number].terminate()
        self.assertEqual(self.nodes[number].wait(SECONDS), 0)

    def start_node(self, number, binary=CURRENT):
        with mock.patch.object(harness, "WEIR", binary):
            self.nodes[number] = self.start(*self.nodes[number].args[1:])
        self.wait_for(self.nodes[number], lambda: self.nodes_up() == len(self.nodes), "the node")

    def upgrade_node(self, number):
        self.stop_node(number)
        self.start_node(number)

    def await_job(self, condition, what):
        self.wait_until(lambda: "status" in (job := self.api("jobs/1")) and condition(job), what)

    def await_status(self, status):
        self.await_job(lambda job: job["status"] == status, f"the status {status}")

    def tearDown(self):
        for process in self.started:
            self.assertNotRegex(harness.printed_by(process), "invalid message|a message was dropped")


class Bundles(UpgradeTest):
    def test_a_bundle_is_named_beforehand_and_continues_when_it_is_rebuilt(self):
        old, new = (Path(binary).resolve().parents[1] / "lib/jobs/monitoring.so" for binary in (PREVIOUS, CURRENT))
        if not old.exists():
            self.skipTest("the previous release was built without monitoring_bundle")
        output = self.folder / "windows.csv"

        def windows():
            return output.read_text().splitlines() if output.exists() else []

        def await_more_windows():
            before = windows()
            self.wait_until(lambda: len(windows()) > len(before) + 2, "more windows")
            self.assertEqual(windows()[: len(before)], before)

        with previous_release():
            self.start_nodes(2)
            self.weir("submit", old, *(f"--set={option}" for option in (f"output={output}", "interval=20ms", "cpu-window=100ms")))
        await_more_windows()
        self.assertIn("monitoring", self.weir("node", "--data", "n0", "--check-bundles", status=1))
        (self.folder / "weir.toml").write_text(f'data = "{self.folder}/n0"\n')
        environment = {"PATH": f"{Path(PREVIOUS).parent}:/usr/bin:/bin", "WEIR_NODE_CONFIG": self.folder / "weir.toml"}
        command = [Path(__file__).resolve().parents[2] / "deploy/debian/preinst", "upgrade", "", self.weir("version").split()[1]]
        refused = subprocess.run(command, env=environment, capture_output=True, text=True, check=False)
        self.assertEqual((refused.returncode, refused.stderr.count("monitoring, built for")), (1, 1), refused.stderr)

        self.upgrade_node(1)
        await_more_windows()
        self.weir("upgrade", "monitoring", new, "--node", self.environment["WEIR_NODE"].split(",")[1])
        self.upgrade_node(0)
        await_more_windows()
        self.weir("stop", "monitoring")
        self.assertCountEqual(written := windows(), set(written))


class Jobs(UpgradeTest):
    def test_a_script_runs_on_both_releases_at_once_and_is_changed_through_both(self):
        with previous_release():
            self.start_nodes(3, "--slots", "3")
            self.weir("submit", self.script("totals.sql", TOTALS), "--parallelism", "5")
        self.sell()
        self.wait_for_totals()
        for number in (1, 0, 2):
            self.sell()
            self.upgrade_node(number)
            first, second, last = self.environment["WEIR_NODE"].split(",")
            self.weir("upgrade", "totals", "totals.sql", "--node", last)
            self.weir("rescale", "totals", str(4 + number), "--node", first)
            with previous_release():
                self.weir("upgrade", "totals", "totals.sql", "--node", second)
            self.sell()
            self.wait_for_totals()
        self.assertEqual(self.job("totals")["restarts"], 0)
        self.assertEqual({change["status"] for change in json.loads(self.weir("changes", "totals", "--json"))["changes"]}, {"done"})

    def test_a_job_keeps_the_plan_of_the_previous_release(self):
        def add_rows_and_compare():
            rows = [(self.chance.randrange(40), self.chance.randrange(40)) for _ in range(200)]
            self.append("t/1.csv", rows)
            reference.executemany("INSERT INTO t VALUES (?, ?)", rows)
            for number, query in enumerate(REPLANNED):
                self.expect_view(f"v{number}", reference.execute(query).fetchall())

        reference = sqlite3.connect(":memory:")
        self.addCleanup(reference.close)
        reference.execute("CREATE TABLE t (k, x)")
        self.tables = f"CREATE TABLE t (k INT, x INT) WITH ({self.followed('t')});"
        self.append("t/1.csv", [])
        views = "".join(f"CREATE MATERIALIZED VIEW v{number} AS {query};" for number, query in enumerate(REPLANNED))
        with previous_release():
            self.start_nodes(3, "--slots", "2")
            self.submit(views, "--parallelism", "4")
        add_rows_and_compare()
        for number in (1, 0, 2):
            self.upgrade_node(number)
            add_rows_and_compare()
        self.weir("rescale", "job", "3")
        add_rows_and_compare()
        self.assertEqual(self.job("job")["restarts"], 0)

    def test_a_backfill_of_the_previous_release_is_finished(self):
        self.tables = f"CREATE TABLE t (k INT, x INT) WITH ({self.followed('t')});"
        self.append("t/1.csv", [(x % 2, x) for x in range(900)])
        with previous_release():
            self.start_nodes(2, "--slots", "2", each=[(), ("--coordinator", "false")])
            self.submit(SUMS, "--parallelism", "2")
            self.expect_view("sums", [(k, sum(range(k, 900, 2))) for k in (0, 1)])
            self.upgrade(SUMS.replace("FROM t", "FROM t WHERE x >= 100"), "--backfill-rate", "20", "--detach")
        self.wait_for_progress()
        for number in (0, 1):
            self.kill(self.nodes[number])
            self.start_node(number)
            self.await_status("running")
        self.expect_done()
        self.expect_view("sums", [(k, sum(range(100 + k, 900, 2))) for k in (0, 1)])


class KeyedSinks(UpgradeTest):
    def setUp(self):
        super().setUp()
        self.environment["SHOP_PASSWORD"] = PASSWORD
        self.database.run("DROP TABLE IF EXISTS sums; CREATE TABLE sums (k int PRIMARY KEY, total int)")
        self.tables = f"CREATE TABLE sums (k INT PRIMARY KEY NOT ENFORCED, total INT) WITH ({self.database.options('sums')});"

    @classmethod
    def setUpClass(cls):
        cls.database = Database()

    def sums(self):
        return dict(map(int, row.split("|")) for row in self.database.run("TABLE sums"))

    def test_a_stream_of_updates_and_deletions_loses_no_row(self):
        def add_rows():
            rows = [(self.chance.randrange(200), self.chance.randrange(10)) for _ in range(300)]
            self.append("t/1.csv", rows)
            for k, x in rows:
                self.qty[k] += x

        def await_sums():
            self.wait_until(lambda: self.sums() == {k: total for k, total in self.qty.items() if total % 3 > 0}, "the sums")

        self.tables += f"CREATE TABLE t (k INT, x INT) WITH ({self.followed('t')});"
        with previous_release():
            self.start_nodes(3, "--slots", "3")
            self.submit("INSERT INTO sums SELECT k, SUM(x) FROM t GROUP BY k HAVING MOD(SUM(x), 3) > 0;", "--parallelism", "3")
        add_rows()
        await_sums()
        for number in (1, 0, 2):
            with self.repeating(add_rows, 0.1):
                self.upgrade_node(number)
            add_rows()
            await_sums()

    def await_held_changes(self):
        self.await_job(lambda job: job["status"] == "running" and job["records_read"] > 20, "rows")
        newest = self.job("job")["newest_checkpoint"]["id"]
        self.await_job(lambda job: job["newest_checkpoint"]["id"] > newest + 2, "checkpoints")

    def hold_changes_on_upgraded_node(self):
        """The query is bounded, so its checkpoints hold all changes. Only n0 can lead, and it has too few slots for the job."""
        self.tables += f"CREATE TABLE t (k INT, x INT) WITH ({self.files_of('t')});"
        self.append("t/1.csv", [(x // 2, x) for x in range(40_000)])
        worker = ("--slots", "2", "--coordinator", "false")
        with previous_release():
            self.start_nodes(3, each=[("--slots", "1"), worker, worker])
            self.submit(
                "SET 'weir.source.rows-per-second' = '50'; INSERT INTO sums SELECT k, SUM(x) FROM t GROUP BY k;", "--parallelism", "2"
            )
        self.wait_until(self.sums, "the first rows")
        self.upgrade_node(1)
        self.stop_node(2)  # which moves the job to n1
        self.wait_until(lambda: self.job("job")["status"] == "running", "the job")
        self.start_node(2, PREVIOUS)
        self.await_held_changes()

    def finish_at_full_speed(self):
        self.upgrade("INSERT INTO sums SELECT k, SUM(x) FROM t GROUP BY k;", "--detach")
        self.await_status("finished")
        self.assertEqual(self.sums(), {k: 4 * k + 1 for k in range(20_000)})

    def test_held_changes_wait_for_an_upgraded_node_under_a_leader_of_either_release(self):
        self.hold_changes_on_upgraded_node()
        written = self.sums()
        for leader, reason in ((None, "only nodes of Weir"), (PREVIOUS, "only nodes of Weir"), (CURRENT, "cannot restore its checkpoint")):
            if leader:
                self.kill(self.nodes[0])
                self.start_node(0, leader)
                self.await_held_changes()
            self.kill(self.nodes[1])
            self.await_status("waiting")
            self.assertIn(reason, self.weir("job", "job"))
            self.start_node(1)
            self.await_held_changes()
        self.upgrade_node(2)
        self.assertEqual(self.sums(), written)
        self.finish_at_full_speed()

    def test_held_changes_survive_a_failure_on_the_previous_release(self):
        self.hold_changes_on_upgraded_node()
        self.kill(self.nodes[0])
        self.kill(self.nodes[1])
        with previous_release():
            self.nodes[0] = self.start(*self.nodes[0].args[1:])
        self.await_status("failed")
        self.assertIn("held changes", self.job("job")["message"])
        self.start_node(1)
        for number in (0, 2):
            self.upgrade_node(number)
        self.weir("start", "job")
        self.finish_at_full_speed()


if __name__ == "__main__":
    unittest.main()
