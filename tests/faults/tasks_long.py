"""Tasks on a node whose wall clock steps, and tasks with a slow function in a live change."""

import signal
import unittest

import hosts
from harness import WEIR, is_sanitized
from wheels import python_environment

SLOW_FUNCTION = """
import time
from pathlib import Path
from pyflink.table import DataTypes
from pyflink.table.udf import ScalarFunction, udf

class Slow(ScalarFunction):
    def open(self, context):
        with Path({opened!r}).open("a") as file:
            file.write("opened\\n")

    def eval(self, number):
        time.sleep(0.1)
        return number

slow = udf(Slow(), result_type=DataTypes.BIGINT())
"""


@unittest.skipIf(is_sanitized(), "libfaketime does not work under a sanitizer")
class ClockSteps(hosts.HostsTest):
    steps_clocks = True

    def setUp(self):
        super().setUp()
        (self.host,) = self.start_nodes(1)
        (self.folder / "in").mkdir()
        self.files = 0

    def submit_query(self, name, query):
        script = f"""
            CREATE TABLE ids (id BIGINT, seen AS PROCTIME()) WITH ('connector' = 'filesystem', 'format' = 'debezium-json',
              'path' = '{self.folder}/in', 'source.monitor-interval' = '200 ms');
            CREATE TABLE counts (n BIGINT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '{self.folder}/out/{name}');
            INSERT INTO counts {query};"""
        return self.submit(name, script)

    def feed(self, job):
        """Adds a file with one row, and waits until the job has read it."""
        before = self.job(job)["records_read"]
        self.files += 1
        (self.folder / "draft").write_text(f'{{"op": "c", "after": {{"id": {self.files}}}}}\n')
        (self.folder / "draft").rename(self.folder / f"in/{self.files}.json")
        self.wait_until(lambda: self.job(job)["records_read"] > before, "the new row")

    def step(self, job, offset_seconds, words):
        self.host.set_clock(offset_seconds)
        self.wait_until(lambda: f"the wall clock was set {words}" in self.weir("logs", str(job)), "the warning")

    def test_a_generator_keeps_its_rate(self):
        job = self.submit_counter(parallelism=1)
        self.await_progress(job)
        for offset_seconds, words in (-3600, "back by 1h"), (82800, "forward by 1d"):
            self.step(job, offset_seconds, words)
            wanted = self.job(job)["records_read"] + 200
            self.wait_until(lambda wanted=wanted: self.job(job)["records_read"] > wanted, "more rows")
        self.assert_counted(job)
        self.assertLess(len(self.published_lines("counter")), 50 * 1000, "the generator has made up for the skipped day")

    def test_processing_time_windows_lose_no_row_even_across_a_restart(self):
        job = self.submit_query("windows", "SELECT COUNT(*) FROM ids GROUP BY TUMBLE(seen, INTERVAL '1' SECOND)")

        def is_counted():
            return sum(map(int, self.published_lines("windows"))) == self.files

        self.await_progress(job)
        self.step(job, 3600, "forward by 1h")  # so that the node's new certificate is still valid after the step back
        self.feed(job)
        self.wait_until(is_counted, "the first window")
        self.step(job, 0, "back by 1h")
        self.feed(job)
        self.weir("stop", str(job), "--wait")
        self.weir("start", str(job))
        self.await_progress(job)
        self.feed(job)
        self.step(job, 7200, "forward by 2h")
        self.wait_until(is_counted, "all windows")

    def test_the_diagnosis_forgets_events_from_the_future(self):
        job = self.submit_counter(parallelism=1)
        self.await_progress(job)
        for _ in range(2):
            self.host.signal(signal.SIGKILL, self.host.workers())
            self.await_progress(job)
        self.wait_until(lambda: "restarted" in str(self.job(job)["health"]), "the diagnosis of the restarts")
        self.step(job, -3600, "back by 1h")
        self.wait_until(lambda: "restarted" not in str(self.job(job)["health"]), "a new diagnosis")


class SlowFunctions(hosts.HostsTest):
    def test_a_rescale_opens_functions_early_and_keeps_queues_short(self):
        self.environment.update(PYTHON_ENVIRONMENT)
        self.start_nodes(1)
        opened = self.folder / "opened"
        (self.folder / "waiting.py").write_text(SLOW_FUNCTION.format(opened=str(opened)))
        script = """
            SET 'python.files' = 'waiting.py';
            CREATE FUNCTION slow AS 'waiting.slow' LANGUAGE PYTHON;
            CREATE TABLE keys (k BIGINT, seen AS PROCTIME()) WITH ('connector' = 'datagen', 'rows-per-second' = '1000',
              'scan.parallelism' = '1', 'fields.k.min' = '7', 'fields.k.max' = '7');
            CREATE TABLE ranks (n BIGINT) WITH ('connector' = 'blackhole');
            INSERT INTO ranks SELECT slow(n) FROM (SELECT COUNT(*) OVER (PARTITION BY k ORDER BY seen) AS n FROM keys);"""
        job = self.submit("slow", script)

        def total(metric):
            return sum(task[metric] for task in self.answer(f"jobs/{job}/tasks")["tasks"])

        self.wait_until(lambda: total("records_written") > 30, "the first rows")
        self.weir("rescale", str(job), "3")
        self.assertEqual(len(opened.read_text().split()), 1 + 3)  # two of the new tasks never receive a row
        self.await_progress(job)
        self.assertLess(total("records_read") - total("records_written"), 50)


if __name__ == "__main__":
    PYTHON_ENVIRONMENT = python_environment(WEIR)  # may download packages, which the private network cannot
    hosts.main()
