#!/usr/bin/env python3
"""The details of an error reach the client from where it arises, and do not depend on the names and values that its message quotes."""

import errno
import resource
import shutil
import subprocess
import unittest

from catalogs import CatalogTest
from run import SECONDS
from tokens import ADMIN_TOKEN, TICKS


class Details(CatalogTest):
    def setUp(self):
        super().setUp()
        self.start_cluster()

    def failed_job(self, script, **request):
        job = self.api("admin", "POST", "jobs", {"bundle": self.pack("admin", script), "name": "of_admin", **request})["id"]
        self.await_job(job, "failed")
        self.wait_until(lambda: self.api("admin", "GET", f"jobs/{job}")["health"]["level"] == "failed", "the diagnosis")
        return self.api("admin", "GET", f"jobs/{job}")

    def test_a_mistake_has_one_sqlstate_in_every_statement(self):
        for query, state in {
            "SELECT a, COUNT(*) FROM (VALUES (1, 2)) t (a, b) GROUP BY b": "42803",
            "SELECT expected, COUNT(*) FROM (VALUES (1, 2)) t (expected, b) GROUP BY b": "42803",
            "SELECT `x' permission denied` FROM (VALUES (1)) t (a)": "42703",
            "SELECT concurrently(1)": "42883",
            "SELECT * FROM absent": "42P01",
            "SELECT 1 +": "42601",
        }.items():
            for prefix in ("", "CREATE VIEW v AS ", "CREATE MATERIALIZED VIEW v AS "):
                with self.subTest(prefix + query):
                    self.assertEqual(self.attempt(prefix + query)["details"]["sqlstate"], state)

    def test_the_catalog_and_the_leader_give_sqlstates(self):
        self.sql(TICKS + "CREATE VIEW a AS TABLE ticks; CREATE VIEW b AS TABLE a; CREATE FUNCTION f(x INT) AS x; CREATE SECRET s AS 'x'")
        for statement, state in {
            TICKS: "42P07",
            "CREATE FUNCTION f(x INT) AS x": "42723",
            "CREATE SECRET s AS 'y'": "42710",
            "DROP FUNCTION g": "42883",
            "DROP SECRET t": "42704",
            "DROP VIEW c": "42P01",
            "DROP VIEW ticks": "42809",
            "DROP TABLE ticks": "2BP01",
            "ALTER TABLE ticks RENAME TO t": "2BP01",
            "ALTER VIEW a AS SELECT n FROM b": "42P17",
            "SHOW CREATE SECRET s": "42501",
        }.items():
            with self.subTest(statement):
                self.assertEqual(self.attempt(statement)["details"]["sqlstate"], state)

    @unittest.skipUnless(shutil.which("psql"), "needs psql")
    def test_each_client_shows_the_hint(self):
        hint = "define it with CREATE FUNCTION"
        for statement in ("SELECT geo_hash(1)", "CREATE VIEW v AS SELECT geo_hash(1)"):
            result = self.attempt(statement)
            self.assertIn(hint, result["details"]["hint"])
            self.assertNotIn(hint, result["error"])
            self.assertIn(f"help: {hint}", self.completed("query", statement).stderr)
            command = ["psql", "-X", f"postgresql://admin:{ADMIN_TOKEN}@{self.postgres}/weir", "-c", statement]
            self.assertIn(f"HINT:  {hint}", subprocess.run(command, capture_output=True, text=True, timeout=SECONDS, check=False).stderr)

    def test_a_query_names_the_stopped_job_of_its_view(self):
        self.sql(TICKS + "CREATE MATERIALIZED VIEW seen AS SELECT COUNT(*) AS n FROM ticks")
        self.weir("stop", "1")
        self.wait_until(lambda: "'weir start 1' resumes it" in self.attempt("TABLE Seen").get("error", ""), "the advice")
        self.assertNotIn("weir start", self.attempt("TABLE `view 'seen'`")["error"])

    def test_a_value_does_not_decide_the_diagnosis(self):
        for value in ("File too large", "std::bad_alloc", " has not returned for "):
            job = self.failed_job(TICKS + f"CREATE MATERIALIZED VIEW v AS SELECT CAST('{value}' || CAST(n AS STRING) AS INT) FROM ticks")
            self.assertIn(value, job["message"])
            self.assertEqual(job["health"]["message_in"], "sentence")
            self.assertEqual((job["health"]["cause"], job["details"]["code"], job["details"]["sqlstate"][:2]), ("failed", "", "22"))
            self.assertIn(f"operator '{job['details']['operator_name']}' failed", job["message"])

    def test_a_file_that_cannot_grow_is_a_full_disk(self):
        resource.prlimit(self.nodes[0].pid, resource.RLIMIT_FSIZE, (16 << 20, 16 << 20))  # its workers inherit the limit
        script = f"""
            CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'number-of-rows' = '200');
            CREATE TABLE files (s STRING) WITH ('connector' = 'filesystem', 'path' = '{self.folder}/out', 'format' = 'csv');
            INSERT INTO files SELECT REPEAT('x', 100000) FROM numbers"""
        job = self.failed_job(script, checkpoint_interval_ms=3_600_000)  # a checkpoint would begin a new file
        self.assertEqual((job["health"]["cause"], job["details"]["code"]), ("full_disk", "disk_full"))
        self.assertTrue(job["details"]["path"].startswith(f"{self.folder}/out/"))
        self.assertEqual(job["details"]["error_number"], errno.EFBIG)
        self.assertTrue(job["message"].endswith("(3 times)"), job["message"])  # although each attempt writes another file

    def test_only_the_owner_sees_the_values_of_a_change_in_the_history(self):
        job = self.submit("alice", TICKS + "CREATE MATERIALIZED VIEW v AS SELECT COUNT(*) FROM ticks")
        self.await_job(job, "running")
        self.api("alice", "POST", f"jobs/{job}/changes", {"checkpoint_interval_ms": 321})

        def changes(user):
            return [event["text"] for event in self.api(user, "GET", f"jobs/{job}/history")["events"] if event["kind"] == "change"]

        self.wait_until(lambda: changes("alice"), "the event")
        self.assertEqual(changes("alice"), ["checkpoint-interval=321ms"])
        self.assertEqual(changes("chart"), ["checkpoint-interval=…"])

    def test_a_log_line_has_its_level_and_its_job_whatever_the_names(self):
        (self.folder / "in.csv").write_text("1\nx\n")
        job = self.submit(
            "admin",
            f"""CREATE TABLE warnings (n INT) WITH (
                  'connector' = 'filesystem', 'path' = '{self.folder}/in.csv', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
                SELECT SUM(n) FROM warnings""",
        )

        def levels(words):
            return {line["level"] for line in self.api("admin", "GET", f"logs?job={job}")["lines"] if words in line["text"]}

        self.wait_until(lambda: levels("read as NULL"), "the warning")
        self.assertEqual((levels("read as NULL"), levels("starting a worker")), ({"warning"}, {"info"}))
        self.assertNotIn("weir:warning", self.weir("logs", str(job)))


class Slots(CatalogTest):
    work = ("--slots", "1", "--worker-threads", "1", "--checkpoint-interval", "200ms")

    def test_a_view_whose_job_has_no_slots_is_idle(self):
        self.start_cluster()
        self.sql(TICKS + "CREATE MATERIALIZED VIEW seen AS SELECT COUNT(*) AS n FROM ticks")
        self.weir("stop", "1")
        self.sql("CREATE MATERIALIZED VIEW other AS SELECT COUNT(*) AS n FROM ticks")
        self.weir("start", "1", "--detach")
        self.await_job(1, "waiting")
        result = self.attempt("TABLE seen")
        self.assertIn("is waiting for slots", result["error"])
        self.assertEqual(result["details"]["code"], "job_idle")


if __name__ == "__main__":
    unittest.main()
