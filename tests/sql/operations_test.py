#!/usr/bin/env python3
"""What operators are told, and what is kept from others: repeated submissions, bad fields, votes, file modes and the token."""

import json
import os
import re
import shutil
import subprocess
import unittest

from harness import printed_by
from nodes import ClusterTest, free_addresses
from run import SECONDS
from shop import TOTALS

TOKEN = "aTokenOfEnoughLetters"


def is_private(path):
    return path.stat().st_mode & 0o077 == 0


class Operations(ClusterTest):
    def test_an_identical_job_runs_only_on_request(self):
        self.start_nodes(1)
        script = self.script("twice.sql", "CREATE MATERIALIZED VIEW sold AS TABLE sales;")
        self.assertNotIn("warning", self.weir("submit", script))
        self.assertIn("job 1 already has the name 'twice'", self.weir("submit", script, status=1))
        insisted = self.weir("submit", script, "--allow-duplicate")
        self.assertRegex(insisted, "weir: warning: job 1 has the name 'twice' too .*\nsubmitted job 2 twice\n$")
        self.assertIn("applies only to the newest, job 2", self.weir("cancel", "twice", "--wait"))
        self.assertNotIn("warning", self.weir("cancel", "twice", "--wait"))
        self.assertNotIn("warning", self.weir("submit", script))
        for end in ("cancel", "stop"):
            self.weir(end, "twice")
            self.weir("submit", script)
        edited = self.script("twice.sql", "CREATE MATERIALIZED VIEW other AS TABLE sales;")
        self.assertIn("has the name 'twice' too", self.weir("submit", edited))

    def test_one_of_several_concurrent_submissions_of_a_name_remains(self):
        self.start_nodes(1)
        script = self.script("twice.sql", "CREATE MATERIALIZED VIEW sold AS TABLE sales;")
        commands = [self.start("submit", script) for _ in range(4)]
        self.assertEqual(sorted(command.wait(SECONDS) for command in commands), [0, 1, 1, 1])

        def active():
            return [job["id"] for job in json.loads(self.weir("jobs", "--json"))["jobs"] if "ended_ms" not in job]

        self.wait_until(lambda: active() == [1], "the end of the other jobs")

    def test_a_stopped_or_cancelled_job_starts_again_and_counts_each_row_once(self):
        self.start_nodes(2)
        script = self.script("totals.sql", TOTALS)
        self.weir("submit", script, "--parallelism", "3")
        self.sell()
        self.wait_for_totals()
        self.assertIn("has not ended", self.weir("start", "totals", status=2))
        for end, begin in ((["stop"], ["start"]), (["cancel"], ["start"]), (["savepoint", f"{self.folder}/saved"], ["upgrade", script])):
            self.sell()
            self.weir(end[0], "totals", *end[1:], "--wait")
            self.sell()
            self.assertIn("'weir start'", self.weir("resume", "totals", status=None))
            self.weir(begin[0], "totals", *begin[1:])
            self.wait_for_totals()
        self.assertEqual([self.job("totals")[field] for field in ("id", "status", "restarts")], [1, "running", 0])
        self.weir("submit", self.script("once.sql", "SELECT 1;"), "--wait")
        self.assertIn("job 2 has ended", self.weir("start", "once", status=1))

    def test_bad_fields_are_counted_by_column(self):
        """Among rows that are good, that cannot be parsed at all after their bad field, and whose field is only empty."""
        self.start_nodes(1)
        lines = {
            "json": ['{"qty": "10 EUR", "amount": 1}', '{"qty": 1, "amount": 2}', '{"amount": "x", "qty": ', '{"qty": "", "amount": [1]}'],
            "csv": ["10 EUR,1", "1,2", "1,x,y", ",z"],
        }
        lines["debezium-json"] = [f'{{"op": "c", "after": {line}}}' for line in lines["json"]]
        script, expected = "", {}
        for number, (name, kinds) in enumerate(lines.items()):
            chosen = self.chance.choices(kinds, [8, 1, 1, 1], k=500)
            (self.folder / name).mkdir()
            (self.folder / name / "1").write_text("".join(line + "\n" for line in chosen))
            counts = {"bad_fields_in_qty": chosen.count(kinds[0]), "bad_fields_in_amount": chosen.count(kinds[3])}
            expected[f"t{number}"] = {**counts, "bad_fields": sum(counts.values()), "bad_rows": chosen.count(kinds[2])}
            script += f"""
                CREATE TABLE t{number} (qty INT, amount INT) WITH ('connector' = 'filesystem', 'path' = '{self.folder / name}',
                  'format' = '{name}', '{name}.ignore-parse-errors' = 'true', 'source.monitor-interval' = '1 s');
                CREATE MATERIALIZED VIEW v{number} AS SELECT SUM(qty) AS qty, SUM(amount) AS amount FROM t{number};"""
        self.weir("submit", self.script("bad.sql", script))
        self.wait_until(lambda: self.job("bad").get("health", {}).get("cause") == "bad_rows", "the warning")
        self.assertRegex(self.job("bad")["health"]["sentence"], r"source 't\d' reads column 'qty' as NULL in \d+ % of its recent rows")

        def metrics():
            operators = [one for one in self.job("bad")["operators"] if one["name"] in expected]
            return {one["name"]: {metric["name"]: int(metric["count"]) for metric in one["metrics"]} for one in operators}

        self.wait_until(lambda: metrics().keys() == expected.keys(), "the metrics")
        self.assertEqual(metrics(), expected)

    def test_a_forgotten_node_gives_its_vote_to_one_that_waits(self):
        def nodes():
            said = self.weir("nodes", "--json", status=None)
            return {node["name"]: node for node in json.loads(said)["nodes"]} if said.startswith("{") else {}

        def voters():
            return {name for name, node in nodes().items() if node["votes"]}

        self.start_nodes(4, "--node-timeout", "2s")
        # On a busy machine, a node may briefly be away and an election may leave a request unanswered, so no single answer is final.
        roles = ["eligible", "leader", "voter", "voter"]
        self.wait_until(lambda: sorted(re.findall(r" up +(\w+)", self.weir("nodes", status=None))) == roles, "three voters")
        lost = next(name for name, node in nodes().items() if node["votes"] and not node["leader"])
        self.kill(self.nodes[int(lost[1])])
        self.wait_until(lambda: nodes().get(lost, {}).get("status") == "away" and lost in voters(), "the loss")
        self.weir("nodes", "--forget", lost)
        answers, others = [], {"n0", "n1", "n2", "n3"} - {lost}

        def has_moved():
            answers.append(voters())
            return answers[-1] == others or len(answers) == 200

        # These polls outlast several retries of the admission, but not the minute after which the vote would move in any case.
        self.wait_until(has_moved, "the new voter")
        self.assertEqual(answers[-1], others)

    def test_state_is_for_the_owner_and_output_follows_the_umask(self):
        self.addCleanup(os.umask, os.umask(0o022))
        self.start_nodes(1)
        script = self.script("totals.sql", TOTALS)
        self.weir("submit", script)
        self.sell()
        self.wait_for_totals()
        self.weir("savepoint", "totals", str(self.folder / "saved"), "--wait")
        data = self.folder / "n0"
        stores = list(data.rglob("data.mdb"))
        self.assertGreaterEqual(len(stores), 2)
        for path in [data, data / "jobs", data / "bundles", *stores, *data.glob("bundles/*"), *data.glob("logs/*")]:
            self.assertTrue(is_private(path), path)
        for path in [self.folder / "totals", *self.folder.glob("totals/part*"), self.folder / "saved", self.folder / "saved/data.mdb"]:
            self.assertFalse(is_private(path), path)

        script, state = self.script("one.sql", "SELECT 1;"), self.folder / "state"
        for _ in ("new", "with the modes of an earlier release"):
            self.weir("sql", script, "--state-dir", "state", "--start-over")
            self.assertTrue(is_private(state) and is_private(state / "data.mdb"))
            state.chmod(0o755)
            (state / "data.mdb").chmod(0o644)

    @unittest.skipUnless(shutil.which("psql"), "needs postgresql-client")
    def test_the_token_is_read_again_and_refusals_are_logged(self):
        def logs_in(password):
            words = ["psql", "-Xw", f"postgresql://me:{password}@{address}/weir", "-c", "SELECT 1"]
            return subprocess.run(words, capture_output=True, timeout=SECONDS, check=False).returncode == 0

        [address] = free_addresses(1)
        file = self.folder / "token"
        file.write_text(TOKEN)
        self.environment["WEIR_TOKEN"] = TOKEN
        self.start_nodes(1, "--token-file", "token", "--postgres", address)
        self.assertNotIn("refused", printed_by(self.nodes[0]))

        file.write_text(TOKEN + "2\n")
        self.assertFalse(logs_in(TOKEN))
        self.assertIn("refused a PostgreSQL login with a wrong password from 127.0.0.1", printed_by(self.nodes[0]))
        for _ in range(10):
            self.assertIn("rejected the token", self.weir("jobs", status=1))
        self.assertLess(printed_by(self.nodes[0]).count("refused"), 10)
        self.assertNotIn(TOKEN, printed_by(self.nodes[0]))

        self.environment["WEIR_TOKEN"] = TOKEN + "2"
        for text in (TOKEN + "2", "", "short"):
            file.write_text(text)
            self.weir("jobs")
            self.assertTrue(logs_in(TOKEN + "2"))
        self.assertEqual(printed_by(self.nodes[0]).count("the previous token remains valid"), 1)


if __name__ == "__main__":
    unittest.main()
