#!/usr/bin/env python3
"""Scripts over HTTP: checking, previewing and submitting them."""

import contextlib
import os
import signal
import unittest
from pathlib import Path

from cluster import Cluster, printed_by
from effort import long_only

SEQUENCE = """CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '100000',
  'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '{end}');
"""
SLOW = "CREATE TABLE slow (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '10', 'fields.n.min' = '0', 'fields.n.max' = '9');\n"
COUNTS = SLOW + "CREATE MATERIALIZED VIEW counts AS SELECT n, COUNT(*) AS c FROM slow WHERE n >= ${LEAST} GROUP BY n;"
PASSWORD = "opensesame4711"


def preview(cluster, script, **more):
    """Follows it to its end, and returns the last answer with all rows."""
    last = cluster.api("/sql/previews", {"script": script, **more})
    rows = []

    def has_ended():
        nonlocal last
        if last["status"] == "running":
            last = cluster.api(f"/sql/previews/{last['id']}", {"from": last["next"]})
            rows.extend(last["rows"])
        return last["status"] != "running"

    cluster.until(has_ended, "the end of the preview")
    return {**last, "rows": rows}


def changes(answer, name):
    output = next(output["id"] for output in answer["outputs"] if output["name"] == name)
    return [[row["kind"], *row["values"]] for row in answer["rows"] if row["output"] == output]


def script_processes(node):
    found = []
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            name, _, rest = stat.read_text().partition(") ")
            if name.endswith("(weir script") and int(rest.split()[1]) == node.pid:
                found.append(int(stat.parent.name))
    return found


class Scripts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(1))

    def check(self, script, route="check", **more):
        return self.cluster.api(f"/sql/{route}", {"script": script, **more})

    def preview(self, script, **more):
        return preview(self.cluster, script, **more)

    def test_errors_have_their_places_in_code_points(self):
        answer = self.check(SLOW + "SELECT '😀ü', größe FROM slow;\nSELECT * FROM slwo;")
        self.assertEqual([(e["line"], e["column"], e["length"]) for e in answer["errors"]], [(2, 14, 5), (3, 15, 4)])
        self.assertIn("did you mean 'slow'?", answer["errors"][1]["message"])
        self.assertEqual(answer["jobs"], [])
        self.assertEqual([(e["line"], e["column"]) for e in self.check("SELECT\n 1 + ;")["errors"]], [(2, 6)])

    def test_a_plan_is_a_graph_with_its_states(self):
        missing = self.check(COUNTS)
        self.assertEqual((missing["placeholders"], missing["errors"][0]["line"], missing["errors"][0]["length"]), (["LEAST"], 2, 8))
        (job,) = self.check("SET 'parallelism.default' = '3';" + COUNTS, options={"LEAST": "1"}, name="tally")["jobs"]
        self.assertEqual((job["name"], job["parallelism"]), ("tally", 3))
        (edge,) = job["plan"]["edges"]
        self.assertEqual((edge["routing"], job["plan"]["vertices"][edge["to"]]["parallelism"]), ("key", 3))
        self.assertEqual([(state["vertex"], state["line"], "until" in state) for state in job["states"]], [(edge["to"], 2, False)] * 2)
        for state in job["states"]:
            self.assertIn(f"state: {state['grows_by']}, kept forever", job["explain"])
        self.assertIn("never expires", job["endless_state"])
        self.assertIn("slow", self.check(SLOW + "SHOW TABLES")["printed"])
        wide = self.check("SET 'parallelism.default' = '30000';" + SLOW + "SELECT n FROM slow")
        self.assertEqual((wide["jobs"][0]["parallelism"], wide["notices"]), (30000, [{"message": "the plan is shown at parallelism 1024"}]))

    def test_wrong_requests_are_refused_by_their_field(self):
        for field, value in {"rows": 10_001, "parallelism": 1025, "time_zone": "../Mars", "name": "n" * 201, "sql": ""}.items():
            answer = self.cluster.request("POST", "/api/v1/sql/previews", {"script": "SELECT 1", field: value})
            self.assertEqual(answer.status, 400, field)
            self.assertIn(field, answer.json()["error"])
        self.assertIn("nested", self.check("SELECT " + "(" * 100_000 + "1" + ")" * 100_000)["errors"][0]["message"])

    def test_a_preview_keeps_types_nulls_and_changelog_kinds(self):
        answer = self.preview("SELECT '<b>' AS t, CAST(NULL AS INT) AS nothing, x'00ff' AS b, REPEAT('ü', 3000) AS long_one")
        self.assertEqual([column["name"] for column in answer["outputs"][0]["columns"]], ["t", "nothing", "b", "long_one"])
        self.assertEqual(answer["outputs"][0]["columns"][1]["type"], "INT")
        self.assertEqual((answer["status"], changes(answer, "result")), ("finished", [["+I", "<b>", None, "\\x00ff", "ü" * 2048 + "…"]]))
        kinds, table = set(), {}
        for kind, key, count in changes(self.preview(SLOW + "SELECT MOD(n, 2), COUNT(*) FROM slow GROUP BY MOD(n, 2)", rows=8), "result"):
            kinds.add(kind)
            self.assertEqual(table.pop(key, None), count if kind == "-U" else None)
            if kind != "-U":
                table[key] = count
        self.assertEqual(kinds, {"+I", "-U", "+U"})

    def test_inserts_and_views_are_shown_and_nothing_is_written(self):
        out = self.cluster.folder / "out"
        sink = f"CREATE TABLE copies (copy INT) WITH ('connector' = 'filesystem', 'path' = '{out}', 'format' = 'csv');"
        answer = self.preview(COUNTS + sink + "INSERT INTO copies SELECT n FROM slow; EXPLAIN SELECT 1;", options={"LEAST": "0"}, rows=3)
        columns = {output["name"]: [column["name"] for column in output["columns"]] for output in answer["outputs"]}
        self.assertEqual(columns, {"counts": ["n", "c"], "copies": ["copy"]})
        self.assertEqual((answer["status"], len(changes(answer, "copies")), changes(answer, "counts")[0][0]), ("limit", 3, "+I"))
        self.assertEqual(self.preview(sink + "INSERT INTO copies VALUES (1)")["status"], "finished")
        self.assertFalse(out.exists())

    def test_a_preview_says_which_limit_has_ended_it(self):
        all_of_them = self.preview(SEQUENCE.format(end=5000) + "SELECT n FROM numbers", rows=5000)
        self.assertEqual((all_of_them["status"], changes(all_of_them, "result")), ("finished", [["+I", str(n)] for n in range(1, 5001)]))
        endless = SEQUENCE.format(end=10**15)
        self.assertIn("first 1000 rows", self.preview(endless + "SELECT n FROM numbers")["message"])
        self.assertIn("8 MiB", self.preview(endless + "SELECT n, REPEAT('x', 4000) FROM numbers", rows=10_000)["message"])

    def test_each_job_of_a_script_gets_its_turn(self):
        answer = self.preview(SEQUENCE.format(end=10**15) + "SELECT n FROM numbers; SELECT 'last';", rows=2)
        self.assertEqual([row["values"] for row in answer["rows"]], [["1"], ["2"], ["last"]])
        self.assertIn("writes nothing", answer["notices"][0]["message"])

    def test_a_failure_is_told(self):
        answer = self.preview(SEQUENCE.format(end=3) + "SELECT 1 / (n - 2) FROM numbers")
        self.assertEqual(answer["status"], "failed")
        self.assertIn("by zero", answer["message"])
        self.assertIn("no SELECT", self.preview(SLOW)["errors"][0]["message"])

    def test_what_reading_would_consume_is_refused_by_name(self):
        os.mkfifo(self.cluster.folder / "pipe")
        tables = {
            "a pipe or a device": f"'connector' = 'filesystem', 'path' = '{self.cluster.folder}/pipe', 'format' = 'csv'",
            "the rows that are posted to 't'": "'connector' = 'http-ingest', 'format' = 'csv'",
        }
        for consumed, options in tables.items():
            with self.subTest(consumed):
                script = f"CREATE TABLE t (n INT)\nWITH ({options}); SELECT * FROM t"
                errors = self.check(script)["errors"]
                if errors and "is not installed" in errors[0]["message"]:
                    self.skipTest(errors[0]["message"])
                answer = self.preview(script)
                self.assertEqual((errors, answer["status"], "id" in answer, answer["errors"][0]["line"]), ([], "failed", False, 2))
                self.assertRegex(answer["errors"][0]["message"], f"^t: cannot be previewed.*{consumed}")

    @long_only
    def test_previews_are_few_and_end_when_they_are_left(self):
        node = self.cluster.nodes[0]
        self.cluster.until(lambda: not script_processes(node), "the end of other tests' previews")
        paths = [f"/sql/previews/{self.check(SLOW + 'SELECT n FROM slow', 'previews')['id']}" for _ in range(4)]
        self.assertEqual(self.cluster.request("POST", "/api/v1/sql/previews", {"script": "SELECT 1"}).status, 503)
        self.assertEqual(self.cluster.request("DELETE", "/api/v1" + paths[0]).status, 204)
        self.assertEqual(len(script_processes(node)), 3)
        self.cluster.until(lambda: self.cluster.api(paths[1], {}) and len(script_processes(node)) == 1, "the end of those nobody reads")
        for path in paths[0], paths[2], paths[3]:
            self.assertEqual(self.cluster.request("POST", "/api/v1" + path, {}).status, 404)
        os.kill(script_processes(node)[0], signal.SIGKILL)
        self.cluster.until(lambda: self.cluster.api(paths[1], {})["status"] == "failed", "the news of its end")

    def test_passwords_are_in_no_answer_no_log_and_no_bundle(self):
        table = f"CREATE TABLE t (n INT) WITH ('connector' = 'redis', 'host' = 'h', 'stream' = 's', 'password' = '{PASSWORD}');\n"
        refused = self.check(table + "SHOW CREATE TABLE t; SELECT 1", "bundles")
        self.assertEqual((refused["jobs"], refused["errors"][0]["line"]), ([], 1))
        self.assertIn("password.from-environment", refused["errors"][0]["message"])
        broken = (table.replace("'password' =", "'password'"), table.replace(f"{PASSWORD}'", PASSWORD), table.replace("redis", "nowhere"))
        answers = [self.check(script + "SELECT * FROM t", route) for script in broken for route in ("check", "previews")]
        self.assertTrue(all(answer["errors"] for answer in answers))
        cut_off = self.cluster.request("POST", "/api/v1/sql/check", f'{{"script": "{table}'.encode(), {"Content-Type": "application/json"})
        self.assertEqual(cut_off.status, 400)
        self.assertNotIn(PASSWORD, str([refused, answers, cut_off.body, printed_by(self.cluster.nodes[0])]))

    def test_a_stored_script_comes_back_without_its_passwords(self):
        (commented,) = self.check(f"-- the password is {PASSWORD}\nSELECT 1", "bundles")["jobs"]
        head = "-- weir script 1\n-- job: j\n-- file: j.sql\n-- time zone: UTC\n-- number: 0\n\n"
        by_hand = (head + f"CREATE TABLE t (n INT) WITH ('password' = '{PASSWORD}');\nSELECT 1").encode()
        uploaded = self.cluster.request("POST", "/api/v1/bundles", by_hand, {"Content-Type": "application/octet-stream"}).json()
        for stored in commented, uploaded:
            description = self.cluster.api(f"/bundles/{stored['bundle']}/description")
            self.assertNotIn(PASSWORD, str(description))
            self.assertEqual((description["masked"], description["script"].splitlines()[1]), (True, "SELECT 1"))

    def test_a_script_is_submitted_and_upgraded_by_its_bundle(self):
        options = {"LEAST": "0"}
        (packed,) = self.check(COUNTS, "bundles", name="tally", options=options)["jobs"]
        job = self.cluster.api("/jobs", {"bundle": packed["bundle"], "options": options})
        path = f"/jobs/{job['id']}"
        self.addCleanup(self.cluster.api, path + "/cancel", {})
        self.assertEqual(job["name"], "tally")
        self.cluster.until(lambda: "newest_checkpoint" in self.cluster.api(path), "a checkpoint")
        description = self.cluster.api(f"/bundles/{job['bundle']}/description")
        self.assertEqual((description["script"], [option["name"] for option in description["options"]]), (COUNTS, ["LEAST"]))
        self.assertNotIn("default_value", description["options"][0])
        self.assertNotIn("masked", description)

        (edited,) = self.check(COUNTS.replace(">=", ">"), "bundles", name="tally", options=options)["jobs"]
        tried = self.cluster.api(path + "/changes", {"bundle": edited["bundle"], "dry_run": True})
        self.assertIn("--accept", " ".join(tried["notes"]))
        self.assertEqual(self.cluster.api(path)["bundle"], packed["bundle"])
        more = COUNTS + "CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) AS c FROM slow;"
        (grown,) = self.check(more, "bundles", name="tally", options=options)["jobs"]
        refused = self.cluster.request("POST", f"/api/v1{path}/changes", {"bundle": grown["bundle"]})
        self.assertEqual(refused.json()["details"]["code"], "consent_required")  # generated rows cannot be backfilled
        self.cluster.api(path + "/changes", {"bundle": grown["bundle"], "accept": ["view/total"]})
        self.cluster.until(lambda: self.cluster.api(path)["bundle"] == grown["bundle"], "the upgrade")


class Nodes(unittest.TestCase):
    def test_nodes_without_the_bundle_give_its_script_submit_it_and_compare_its_state(self):
        with Cluster(3) as cluster:
            script = {"script": COUNTS, "options": {"LEAST": "0"}}
            bundle = cluster.api("/sql/bundles", script)["jobs"][0]["bundle"]
            self.assertEqual(cluster.request("GET", f"/api/v1/bundles/{bundle}", node=1).status, 404)
            self.assertEqual(cluster.api(f"/bundles/{bundle}/description", node=1)["script"], COUNTS)
            self.assertEqual(cluster.request("GET", f"/api/v1/bundles/{'0' * 64}/description", node=1).status, 404)
            cluster.api("/jobs", {"bundle": bundle, "options": script["options"]}, node=2)
            cluster.until(lambda: "newest_checkpoint" in cluster.api("/jobs/1"), "a checkpoint")
            (cluster.folder / "n2/bundles" / f"{bundle}.so").unlink()
            edited = cluster.api("/sql/bundles", {**script, "script": COUNTS.replace(">=", ">")})["jobs"][0]["bundle"]
            notes = [cluster.api("/jobs/1/changes", {"bundle": edited, "dry_run": True}, node=node)["notes"] for node in (0, 2)]
            self.assertEqual(notes[0], notes[1])
            self.assertIn("--accept", " ".join(notes[0]))


if __name__ == "__main__":
    unittest.main()
