#!/usr/bin/env python3
"""A cluster of the previous release, whose binary is in WEIR_PREVIOUS, is upgraded node by node while jobs run."""

import csv
import datetime
import json
import os
import re
import sqlite3
import subprocess
import sys
import unittest
from collections import Counter, defaultdict
from pathlib import Path
from unittest import mock

import harness
from backfills import BackfillTest
from run import SECONDS
from servers import PASSWORD, Database
from shop import TOTALS
from wheels import python_environment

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
RUNNING_TOTALS = """
import weir
from steps import step

@weir.row(x=int, total=int)
class Total:
    total = weir.Value(int, 0)

    def process(self, row, context):
        self.total += step(row.x)
        yield row.x, self.total

numbers = weir.source("numbers", weir.JsonFile("numbers", k=int, x=int).with_options({"source.monitor-interval": "100 ms"}))
totals = weir.JsonFile("totals").with_options({"sink.rolling-policy.rollover-interval": "50 ms"})
weir.main(numbers.key_by("k").process("total", Total).sink("totals", totals))
"""


def previous_release():
    return mock.patch.object(harness, "WEIR", PREVIOUS)


def bundle_of(binary, name):
    return Path(binary).resolve().parents[1] / f"lib/jobs/{name}.so"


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
        old, new = bundle_of(PREVIOUS, "monitoring"), bundle_of(CURRENT, "monitoring")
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


class WholeCluster(UpgradeTest):
    """Follows the steps of operations/upgrading.md. The previous binary must be in a build directory of its source tree."""

    BY_KEY = "SELECT k, SUM(x) AS total FROM t GROUP BY k"
    BY_REST = "SELECT MOD(k, 3) AS rest, SUM(total) AS total FROM by_key GROUP BY MOD(k, 3)"

    def setUp(self):
        super().setUp()
        self.environment["SHOP_PASSWORD"] = PASSWORD
        self.database = Database()
        self.database.run("CREATE TABLE t (id int PRIMARY KEY, k int, x int); ALTER TABLE t REPLICA IDENTITY FULL")
        self.numbers = 0
        for name in ("numbers", "totals"):
            (self.folder / name).mkdir()

    def use_python_package_of(self, source_tree, binary):
        """For the nodes and commands that start from now on."""
        variables = python_environment(binary)
        libraries = variables["PYTHONPATH"].partition(os.pathsep)[2]
        self.environment.update(variables, WEIR_PYTHON=sys.executable, PYTHONPATH=f"{source_tree}/runtime/python{os.pathsep}{libraries}")

    def add_input(self):
        """Most rows are never changed again, so a later change does not make up for a lost one."""
        added = range(self.numbers, self.numbers + 50)
        changed, deleted = (self.chance.randrange(added.stop) for _ in range(2))
        self.database.run(f"""INSERT INTO t SELECT id, id % 17, id + 1 FROM generate_series({added[0]}, {added[-1]}) AS id;
                              UPDATE t SET k = k + 1, x = x + 1 WHERE id = {changed}; DELETE FROM t WHERE id = {deleted}""")
        self.append("numbers/1.json", [{"k": x % 17, "x": x} for x in added])
        self.numbers = added.stop

    def captured_table(self, slot):
        options = self.database.capture_options("t").replace("'slot.name' = 't'", f"'slot.name' = '{slot}'")
        return f"CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, k INT, x INT) WITH ({options});"

    def submit_cdc_job(self):
        copy, sums = "copied (id INT PRIMARY KEY{}, k INT, x INT)", "sums (k INT PRIMARY KEY{}, total INT)"
        self.tables = self.captured_table("job")
        for table in (copy, sums):
            self.database.run(f"CREATE TABLE {table.format('')}")
            self.tables += f"CREATE TABLE {table.format(' NOT ENFORCED')} WITH ({self.database.options(table.split()[0])});"
        inserts = f"INSERT INTO copied SELECT * FROM t; INSERT INTO sums {self.BY_KEY};"
        self.submit(f"EXECUTE STATEMENT SET BEGIN {inserts} END;", "--parallelism", "2")

    def store_views(self):
        self.weir("query", self.captured_table("views"))
        self.weir("query", f"CREATE MATERIALIZED VIEW by_key AS {self.BY_KEY}")
        self.weir("query", f"CREATE MATERIALIZED VIEW by_rest AS {self.BY_REST}")

    def submit_python_job(self):
        (self.folder / "project").mkdir()
        (self.folder / "project/totals.py").write_text(RUNNING_TOTALS)
        (self.folder / "project/steps.py").write_text("def step(x): return 2 * x")
        self.weir("submit", "project/totals.py", "--parallelism", "2")

    def submit_bundle(self):
        """Returns the expected report. At this rate, the flights last for half an hour."""
        flights, delays = [], defaultdict(list)
        for n in range(180_000):
            at, airport, delay = datetime.datetime(2001, 1, 1) + datetime.timedelta(minutes=15 * n), f"A{n % 7}", self.chance.randrange(99)
            flights.append((f"{at.isoformat()}Z", airport, "B", delay, 1))
            delays[str(at.date() + datetime.timedelta(days=1)), airport].append(delay)
        self.append("flights.csv", [("departure", "origin", "destination", "delay_minutes", "distance_miles"), *flights])
        self.append("airports.csv", [("iata", "name", "city", "state"), *((f"A{n}", f"Airport A{n}", "C", "S") for n in range(7))])
        files = {"input": "flights.csv", "airports": "airports.csv", "output": "report.csv"}
        options = [f"--set={option}={self.folder / file}" for option, file in files.items()]
        self.weir("submit", bundle_of(PREVIOUS, "flights"), *options, "--set=rate=100", "--parallelism", "2")
        return [(day, f"Airport {airport}", sum(each) / len(each), len(each)) for (day, airport), each in delays.items()]

    def report(self):
        file = self.folder / "report.csv"
        rows = csv.DictReader(file.read_text().split("\n")[:-1] if file.exists() else [])
        return Counter((row["day_end"][:10], row["name"], float(row["mean_delay"]), int(row["departures"])) for row in rows)

    def totals(self):
        return Counter((row["k"], row["x"], row["total"]) for row in map(json.loads, self.lines_of("totals")))

    def selected(self, query):
        return Counter(tuple(map(int, row.split("|"))) for row in self.database.run(query))

    def await_progress(self):
        def total_of(view):
            rows = self.view(view)
            return sum(total for _, total in rows) if isinstance(rows, Counter) else 0

        def await_growth(measure, what):
            self.wait_until(measure, what)
            before = measure()
            self.wait_until(lambda: measure() > before, what)

        await_growth(lambda: self.selected("TABLE copied").total(), "more rows of the CDC job")
        await_growth(lambda: total_of("by_rest"), "more rows of the views")
        await_growth(lambda: self.totals().total(), "more rows of the Python job")
        await_growth(lambda: self.report().total(), "more rows of the bundle")

    def test_a_cdc_job_stored_views_a_python_job_and_a_bundle_lose_no_row(self):
        self.add_input()
        with self.repeating(self.add_input, 0.1):
            self.use_python_package_of(Path(PREVIOUS).resolve().parents[2], PREVIOUS)
            with previous_release():
                old_version = self.weir("version").split()[1]
                self.start_nodes(3, "--slots", "8")
                self.submit_cdc_job()
                self.store_views()
                self.submit_python_job()
                report = self.submit_bundle()
            self.await_progress()

            version, rebuilt = self.weir("version").split()[1], bundle_of(CURRENT, "flights")
            to_rebuild = "".join(self.weir("node", "--data", f"n{number}", "--check-bundles", status=None) for number in range(3))
            self.assertEqual("flights" in to_rebuild, version != old_version, to_rebuild)
            for number in (1, 0, 2):
                if number == 2:
                    self.weir("upgrade", "flights", rebuilt, "--node", self.environment["WEIR_NODE"].split(",")[1])
                    self.await_progress()
                self.upgrade_node(number)
                self.assertRegex(self.weir("nodes"), rf"\bn{number} +up .* {re.escape(version)}\b")
                self.await_progress()

            # pip installs the Python package, so the nodes have kept the previous one so far.
            self.use_python_package_of(Path(__file__).resolve().parents[2], CURRENT)
            for number in range(3):
                self.upgrade_node(number)
            self.await_progress()

        self.expect(lambda: self.selected("TABLE copied"), self.selected("TABLE t"))
        self.expect(lambda: self.selected("TABLE sums"), self.selected(self.BY_KEY))
        self.expect_view("by_key", self.selected(self.BY_KEY))
        self.expect_view("by_rest", self.selected(f"WITH by_key AS ({self.BY_KEY}) {self.BY_REST}"))
        self.expect(self.totals, [(x % 17, x, 2 * sum(range(x % 17, x + 1, 17))) for x in range(self.numbers)])
        self.weir("upgrade", "flights", rebuilt, "--set=rate=0", "--detach")
        self.wait_until(lambda: self.job("flights")["status"] == "finished", "the end of the flights")
        self.assertEqual(self.report(), Counter(report))


if __name__ == "__main__":
    unittest.main()
