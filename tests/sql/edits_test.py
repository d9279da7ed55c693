#!/usr/bin/env python3
"""Edits of a script that has state: each is kept, asked for or refused, and every refusal names a way on that works."""

import contextlib
import json
import re
import subprocess
import unittest
import urllib.error
import urllib.request

import written_rows
from every_state import script_text
from harness import WeirTest
from nodes import ClusterTest
from shop import FILTERED, STATE, TOTALS

TABLES = """
CREATE TABLE t (id INT, k INT, v INT, w INT, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts - INTERVAL '1' HOUR)
WITH ('connector' = 'filesystem', 'path' = 't', 'format' = 'json');
CREATE TABLE c (id INT PRIMARY KEY NOT ENFORCED, k INT, v INT, w INT)
WITH ('connector' = 'filesystem', 'path' = 'c', 'format' = 'debezium-json');
CREATE TABLE u (id INT PRIMARY KEY NOT ENFORCED, w INT) WITH ('connector' = 'filesystem', 'path' = 't', 'format' = 'json');
CREATE VIEW counts AS SELECT k, COUNT(*) AS n FROM t GROUP BY k;
CREATE VIEW pairs AS SELECT a.id, a.k, a.v, b.w FROM t a JOIN t b ON a.k = b.k;
"""
SUMS = "SELECT k, SUM(v) AS total FROM t GROUP BY k"
TOP = "SELECT k, id FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY id DESC) AS n FROM t) WHERE n <= 2"
MATCH = "SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES x.v AS since PATTERN (x y) DEFINE y AS y.v > 2)"
INTERVAL = "SELECT a.id FROM t a JOIN t b ON a.k = b.k AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '1' SECOND"


def into(query, sink="result"):
    return f"CREATE TABLE `{sink}` WITH ('connector' = 'filesystem', 'path' = 'out/{sink}', 'format' = 'debezium-json') AS {query};\n"


def row(number):
    return {"id": number, "k": number % 3, "v": number, "w": 10 * number, "ms": 1000 * number}


class Edits(WeirTest):
    def setUp(self):
        super().setUp()
        self.runs = 0

    def add_rows(self, numbers):
        """New rows of t, and in c an update of row 0 by each."""
        changes = [{"before": row(n - 1) | {"id": 0} if n else None, "after": row(n) | {"id": 0}, "op": "u" if n else "c"} for n in numbers]
        for table, rows in ("t", map(row, numbers)), ("c", changes):
            (self.folder / table).mkdir(exist_ok=True)
            (self.folder / table / f"{numbers[0]}.json").write_text("".join(json.dumps(one) + "\n" for one in rows))

    def run_script(self, script, *options, status=0):
        self.runs += 1
        return self.weir("sql", "--parallelism=1", "--quiet", f"--state-dir=state{self.runs}", *options, stdin=script, status=status)

    def save(self, script):
        """Runs it on the first rows, in a folder of its own."""
        self.folder = self.folder.with_name(f"{self.runs}") if self.runs else self.folder / "first"
        self.folder.mkdir()
        self.add_rows(range(6))
        self.run_script(script, "--savepoint=saved")
        self.add_rows(range(6, 9))

    def go_on(self, script, *options, status=0):
        return self.run_script(script, "--from-savepoint=saved", *options, status=status)

    def rows(self, sink="result"):
        written = written_rows.rows_in(self.folder / "out" / sink)
        self.assertEqual(-written, {})
        return sorted(tuple(json.loads(text).values()) for _, text in written.elements())

    def edited(self, query, old, new):
        """Saves the query's state, and returns its script with another text in the place of one."""
        script = TABLES + into(query)
        self.assertIn(old, script)
        self.save(script)
        return script.replace(old, new)

    def test_what_changes_no_state_is_not_asked_for(self):
        zone = "SET 'table.local-time-zone' = 'Asia/Tokyo'; CREATE TABLE t"
        for query, old, new in [
            (SUMS, "v INT, w INT, ms", "extra STRING, w INT, v BIGINT, ms"),
            (SUMS, "CREATE TABLE t", zone),
            (SUMS, "(ms, 3)", "(ms, 0)"),
            (SUMS, "'json'", "'json', 'json.ignore-parse-errors' = 'true'"),
            (SUMS + " HAVING SUM(v) > 0", "> 0", "> -1"),
            (MATCH, "x.v AS since", "y.v AS since"),
            (INTERVAL, "'1' HOUR", "'2' HOUR"),
            (INTERVAL, "CREATE TABLE t", zone),
            ("SELECT SUM(v) AS total FROM pairs WHERE v < w AND id <> w", "v < w AND id <> w", "id <> w AND v < w"),
        ]:
            with self.subTest(new):
                notes = self.go_on(self.edited(query, old, new)).splitlines()[1:]
                is_reported = any(part in new for part in ("v BIGINT", "> -1", "AS since", "HOUR"))
                wanted = ["  sink 'result': the edit applies only to rows from now on"] if is_reported else []
                self.assertEqual([note.partition(" (columns")[0] for note in notes], wanted)

    def test_what_mixes_old_and_new_rows_is_asked_for(self):
        zone = ("CREATE TABLE t", "SET 'table.local-time-zone' = 'Asia/Tokyo'; CREATE TABLE t")
        halves = "SELECT k FROM t WHERE v > 1 {} SELECT k FROM t WHERE v > 2"
        swap = ("v > 1 {0} SELECT k FROM t WHERE v > 2", "v > 2 {0} SELECT k FROM t WHERE v > 1")
        for query, (old, new), what in [
            ("SELECT k, MAX(ts) AS last_time FROM t GROUP BY k", ("(ms, 3)", "(ms, 0)"), "definition of t.ts"),
            ("SELECT HOUR(ts) AS h, COUNT(*) AS n FROM t GROUP BY HOUR(ts)", zone, "time zone in .* from UTC to Asia/Tokyo"),
            ("SELECT MAX(FROM_UNIXTIME(v)) AS latest FROM t", zone, "time zone in FROM_UNIXTIME"),
            (SUMS, ("v INT, w INT, ms", "v DOUBLE, w INT, ms"), r"form of SUM\(t.v\)"),
            ("SELECT SUM(v) AS total FROM (SELECT v FROM t UNION ALL SELECT w FROM t)", ("SELECT w", "SELECT -w"), "UNION ALL"),
            (halves.format("EXCEPT"), [text.format("EXCEPT") for text in swap], "left input"),
            ("SELECT SUM(v) AS total FROM pairs WHERE v < w", ("v < w", "v > w"), "condition of .* from t.v < t.w to t.v > t.w"),
            (INTERVAL, ("'1' SECOND", "'9' SECOND"), "interval from 0 ms to 1000 ms to 0 ms to 9000 ms"),
            ("SELECT t.v, u.w FROM t JOIN u ON t.id = u.id", ("u (id INT PRIMARY KEY NOT ENFORCED", "u (id INT"), "keeping of left rows"),
            (MATCH, ("y.v > 2", "y.v > 3"), "rules from .*t.v of y > 2"),
        ]:
            with self.subTest(what):
                script = self.edited(query, old, new)
                said = self.go_on(script, status=2)
                self.assertRegex(said, f"changes its {what}.* pass --accept")
                self.go_on(script, *(f"--accept={state}" for state in re.findall("pass --accept '(.*)'", said)))

    def test_aggregates_never_lose_rows_that_they_have_not_counted(self):
        total = "SELECT SUM(v) AS total FROM c"
        for query, old, new in [
            (total, "SUM(v)", "SUM(v) + SUM(w)"),
            (total, "FROM c;", "FROM c WHERE v > 6;"),
            (total, "k INT, v INT, w INT)", "k INT, v DOUBLE, w INT)"),
            (total, "FROM c;", "FROM c GROUP BY k;"),
            ("SELECT MAX(n) AS most FROM counts", "MAX(n)", "MAX(n) + SUM(n)"),
            ("SELECT * FROM counts", "SELECT * FROM counts", "SELECT SUM(n) AS total FROM counts"),
        ]:
            with self.subTest(new):
                script = self.edited(query, old, new)
                said = self.go_on(script, "--accept=result/group", "--drop-state=result/group", status=2)
                self.assertRegex(said, "would retract rows that 'result/group.*' has not counted; that is refused")

    def test_repeated_changes_are_dropped_from_the_start_or_never(self):
        setting = "SET 'table.exec.source.cdc-events-duplicate' = 'true';"
        for query in ("SELECT SUM(v) AS total FROM c", "SELECT t.id, c.v FROM t JOIN c ON t.k = c.k"):
            self.save(TABLES + into(query))
            self.assertIn("that is refused", self.go_on(setting + TABLES + into(query), status=2))

    def test_a_join_never_takes_back_pairs_that_it_has_not_made(self):
        join = "SELECT t.id, c.v FROM t JOIN c ON t.k = c.k"
        for old, new in [("t.id, c.v", "t.id, c.v, c.w"), ("= c.k", "= c.k WHERE c.v > 6"), ("t JOIN c", "c JOIN t")]:
            with self.subTest(new):
                self.assertRegex(self.go_on(self.edited(join, old, new), status=2), "(never saw|not counted); that is refused")
        self.go_on(self.edited(join, "= c.k", "= c.k WHERE t.v <> 8"), "--accept=result/join t.k = c.k")
        self.assertEqual(self.rows(), [(2, 8), (5, 8)])

    def test_rows_in_flight_are_not_read_as_other_columns(self):
        script = (
            "CREATE TABLE t (k INT, v INT, w INT) WITH ('connector' = 'datagen', 'rows-per-second' = '2000000', 'fields.k.min' = '0',"
            "'fields.k.max' = '9'); CREATE TABLE o (k INT, x INT) WITH ('connector' = 'blackhole');"
            "INSERT INTO o SELECT k, CHAR_LENGTH(SHA256(REPEAT(CAST(v AS STRING), 100))) FROM "
            "(SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY PROCTIME() DESC) AS n FROM t) WHERE n = 1"
        )
        resume = ["--state-dir=state", "--resume", "--parallelism=2"]

        def is_refused():
            process = self.start("sql", "-e", script, *resume, "--checkpoint-interval=50ms", "--alignment-limit=0ms")
            with contextlib.suppress(subprocess.TimeoutExpired):
                process.wait(self.chance.uniform(0.3, 0.8))
            self.kill(process)
            return "in-flight rows" in self.weir("sql", "-e", script.replace("CAST(v", "CAST(w"), *resume, "--explain", status=None)

        self.wait_until(is_refused, "an unaligned checkpoint")
        self.assertNotIn("differs", self.weir("sql", "-e", script, *resume, "--explain"))

    def test_a_sink_that_keeps_rows_asks_for_other_values(self):
        script = TABLES + into("TABLE counts").replace("'debezium-json'", "'json', 'changes' = 'final'")
        self.save(script)
        self.assertIn("pass --accept 'result/final rows", self.go_on(script.replace("COUNT(*)", "2 * COUNT(*)"), status=2))

    def test_the_conditions_of_a_join_may_change_places(self):
        keys = ["a.k = b.k", "MOD(a.v, 2) = MOD(b.w / 10, 2)"]
        long_keys = [f"CONCAT(CAST(a.k AS STRING), '{n * 40}') = CONCAT(CAST(b.k AS STRING), '{n * 40}')" for n in "xyz"]
        pairs = [(a, b) for a in range(9) for b in range(9) if a % 6 == b % 6]
        for query, conditions, rows in [
            ("SELECT a.id, b.w / 10 AS x FROM t a JOIN t b ON {}", keys, pairs),
            ("SELECT a.id, b.w / 10 AS x FROM t a JOIN t b ON {}", keys + long_keys, pairs),
            (
                "SELECT a.id, b.w / 10 AS x FROM t a LEFT JOIN t b ON {}",
                [*keys, "a.v <= b.w", "a.w + b.v >= 0"],
                [pair for pair in pairs if pair != (6, 0)],
            ),
            (
                "SELECT a.k, COUNT(*) AS n FROM t a JOIN t b ON {} GROUP BY a.k, a.v",
                ["a.k = b.k", "a.v = b.v"],
                [(n % 3, 1) for n in range(9)],
            ),
        ]:
            for stored in conditions, conditions[::-1]:
                with self.subTest(query=query, stored=stored):
                    script = self.edited(query.format(" AND ".join(stored)), " AND ".join(stored), " AND ".join(stored[::-1]))
                    self.assertEqual(self.go_on(script, "--savepoint=again"), "")
                    self.assertEqual(self.rows(), sorted(rows))
                    self.assertEqual(self.run_script(script, "--from-savepoint=again"), "")

    def test_the_keys_of_a_group_may_change_places(self):
        self.assertEqual(self.go_on(self.edited("SELECT k, COUNT(*) AS n FROM t GROUP BY k, v / 9", "k, v / 9", "v / 9, k")), "")
        self.assertEqual(self.rows(), [(0, 3), (1, 3), (2, 3)])

    def test_a_time_to_live_may_come_and_go(self):
        life = "SET 'table.exec.state.ttl' = '1 d';"
        for before, after in ("", life), (life, ""):
            script = TABLES + into("SELECT id FROM pairs") + into(TOP, "top") + into(SUMS, "sums")
            self.save(before + script)
            self.go_on(after + script)
            self.assertEqual(self.rows(), sorted([(n,) for n in range(9)] * 3))
            self.assertEqual(self.rows("top"), sorted((n, n % 3) for n in range(3, 9)))
            self.assertEqual(self.rows("sums"), [(0, 9), (1, 12), (2, 15)])

    def test_an_aggregate_over_changes_may_be_removed(self):
        self.go_on(self.edited("SELECT SUM(v) + 0 * SUM(w) AS total FROM c", " + 0 * SUM(w)", ""), "--accept=result/group")
        self.assertEqual(self.rows(), [(8,)])

    def test_under_other_names_a_refused_query_begins_anew_beside_the_others(self):
        others = TABLES + into(SUMS, "sums")
        self.save(others + into("SELECT SUM(v) AS total FROM c"))
        script = others.replace("TABLE c ", "TABLE c2 ") + into("SELECT SUM(v) + SUM(w) AS total FROM c2", "result2")
        self.go_on(script, *self.drops_for(script))
        self.assertEqual(self.rows("result2"), [(88,)])
        self.assertEqual(self.rows("sums"), [(0, 9), (1, 12), (2, 15)])

    def test_whole_rows_are_never_read_as_other_columns(self):
        for query, old, new in [
            ("SELECT id, v + CAST(RAND() AS INT) AS x FROM c", "v + CAST", "CAST(v AS STRING) AS s, v + CAST"),
            ("SELECT v FROM t INTERSECT SELECT w FROM t", "v INT, w INT, ms", "v DOUBLE, w DOUBLE, ms"),
        ]:
            with self.subTest(new):
                self.assertRegex(self.go_on(self.edited(query, old, new), status=2), "changes its columns from .* that is refused")

    def drops_for(self, script):
        """Does as the refusals say until there is none."""
        drops = []
        while found := re.findall("error: .*--drop-state '(.*)'", self.go_on(script, *drops, "--rows-to=nowhere", status=None)):
            self.assertNotIn(f"--drop-state={found[0]}", drops)
            drops.append(f"--drop-state={found[0]}")
        return drops

    def test_the_notes_name_all_that_is_to_be_dropped(self):
        for query, old, new in [
            (TOP, "SELECT k, id FROM", "SELECT k, id, v FROM"),
            (TOP.replace("n <= 2", "n = 1"), "SELECT k, id FROM", "SELECT k, id, v FROM"),
            (TOP.replace("FROM t", "FROM c"), "SELECT k, id FROM", "SELECT k, id, v FROM"),
            (TOP, "n <= 2", "n <= 3"),
            ("SELECT id FROM pairs", "SELECT id FROM", "SELECT id, v, w FROM"),
            ("SELECT a.id FROM t a JOIN t b ON a.v = b.w", "t a JOIN t b", "t b JOIN t a"),
            ("SELECT SUM(v) OVER (PARTITION BY k ORDER BY id) AS x FROM t", "SUM(v)", "SUM(w)"),
        ]:
            with self.subTest(query + new):
                script = self.edited(query, old, new)
                self.assertIn("--drop-state", self.go_on(script, status=1))
                states = re.findall("without --drop-state '(.*)'", self.go_on(script, "--explain"))
                self.go_on(script, *(f"--drop-state={state}" for state in states))

    def test_state_that_has_got_another_name_is_kept_as_the_note_says(self):
        sums = [(0, 9), (1, 12), (2, 15)]
        ids = "SELECT id FROM pairs"
        for query, old, new, sink, rows in [
            (SUMS, "`result` WITH", "renamed WITH", "result", sums),
            (SUMS, "CREATE TABLE `result`", into(SUMS, "earlier") + "CREATE TABLE `result`", "result", sums),
            (ids, ids, ids + " WHERE k >= 0", "result", sorted([(n,) for n in range(9)] * 3)),
        ]:
            with self.subTest(new):
                script = self.edited(query, old, new)
                script = re.search("begin the script with (.*)", self.go_on(script, "--explain"))[1] + script
                accepts = [f"--accept={state}" for state in re.findall("--accept '(.*)'", self.go_on(script, "--explain", status=None))]
                self.go_on(script, *accepts, *(["--drop-state=result"] if "renamed" in new else []))
                self.assertEqual(self.rows(sink), rows)

    def test_two_states_cannot_have_one_name(self):
        script = "SET 'state-name.result/group by t.k' = 'counts/group by t.k';" + TABLES + into(SUMS) + into("TABLE counts", "other")
        self.assertIn("give two states the name 'counts/group by t.k'", self.run_script(script, status=2))
        self.assertIn("with two state names", self.run_script("SET 'state-name.a' = 'b';", status=2))

    def test_every_process_comes_to_the_same_plan(self):
        """Each worker plans for itself, and has its relations at other addresses."""
        plans = set()
        for tunables in "", "glibc.malloc.tcache_count=0", "glibc.malloc.tcache_count=0:glibc.malloc.mxfast=0":
            self.environment["GLIBC_TUNABLES"] = tunables
            plans.add(self.weir("sql", "--explain", stdin=script_text(self.folder)))
        self.assertEqual(len(plans), 1)


class Nodes(ClusterTest):
    def post(self, path, body):
        """Returns the status and the answer."""
        is_json = isinstance(body, dict)
        request = urllib.request.Request(
            f"http://{self.environment['WEIR_NODE']}/api/v1/{path}",
            json.dumps(body).encode() if is_json else body,
            {"Content-Type": "application/json" if is_json else "application/octet-stream"},
        )
        try:
            answer = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request)
        except urllib.error.HTTPError as refusal:
            answer = refusal
        with answer:
            return answer.status, json.load(answer)

    def bundle(self, statements):
        text = (self.folder / self.script("any.sql", statements)).read_text()
        head = "-- weir script 1\n-- job: totals\n-- file: any.sql\n-- time zone: UTC\n-- number: 0\n\n"
        return self.post("bundles", (head + text).encode())[1]["bundle"]

    def assert_asked_for(self, path, request):
        status, answer = self.post(path, request)
        self.assertEqual(status, 400 if path == "jobs" else 409)
        self.assertIn(f"pass --accept '{STATE}'", answer["error"])
        self.assertLess(self.post(path, request | {"accept": [STATE]})[0], 300)

    def wait_for_change(self):
        self.wait_until(lambda: json.loads(self.weir("changes", "totals", "--json"))["changes"][0]["status"] == "done", "the change")

    def test_a_node_asks_whoever_its_client_is(self):
        self.start_nodes(1)
        self.weir("submit", self.script("totals.sql", TOTALS.replace("> 0", "> ${LEAST}")), "--set", "LEAST=0")
        self.sell()
        self.wait_for_totals()
        self.assertIn(f"pass --accept '{STATE}'", self.weir("upgrade", "totals", "--set", "LEAST=3", status=1))
        self.weir("upgrade", "totals", "--set", "LEAST=3", "--accept", STATE)
        self.sell(above=3)
        self.wait_for_totals()

        change = {"bundle": self.bundle(FILTERED), "unset": ["LEAST"], "options": {"weir.backfill": "off"}}
        self.assert_asked_for(f"jobs/{self.job('totals')['id']}/changes", change)
        self.wait_for_change()
        self.sell(above=5)
        self.wait_for_totals()

        self.weir("savepoint", "totals", str(self.folder / "saved"), "--wait")
        self.assert_asked_for("jobs", {"bundle": self.bundle(TOTALS), "from_savepoint": str(self.folder / "saved")})
        self.sell()
        self.wait_for_totals()
        self.weir("cancel", "totals")

    def test_a_join_keeps_its_state_when_its_keys_change_places(self):
        def script(condition):
            ones = "(SELECT DISTINCT shop, qty FROM sales)"
            joined = f"(SELECT s.* FROM sales s JOIN {ones} o ON {condition})"
            return self.script("totals.sql", TOTALS.replace("FROM sales", f"FROM {joined}"))

        self.start_nodes(1)
        self.weir("submit", script("s.shop = o.shop AND s.qty = o.qty"))
        self.sell()
        self.wait_for_totals()
        swapped = script("s.qty = o.qty AND s.shop = o.shop")
        self.weir("upgrade", "totals", swapped)
        self.sell()
        self.wait_for_totals()
        self.weir("savepoint", "totals", str(self.folder / "saved"), "--wait")
        self.weir("submit", swapped, "--from-savepoint", str(self.folder / "saved"))
        self.sell()
        self.wait_for_totals()
        self.weir("cancel", "totals")

    def test_a_node_that_cannot_compare_says_so(self):
        self.start_nodes(1)
        self.weir("submit", self.script("totals.sql", TOTALS))
        self.sell()
        self.wait_for_totals()
        next((self.folder / "n0").rglob(self.job("totals")["bundle"] + "*")).unlink()
        edited = self.script("edited.sql", FILTERED)
        self.assertRegex(self.weir("upgrade", "totals", edited, status=2), "does not have the job's bundle.* pass --accept 'unknown'")
        self.weir("upgrade", "totals", edited, "--accept", "unknown")
        self.sell(above=5)
        self.wait_for_totals()
        self.weir("cancel", "totals")


if __name__ == "__main__":
    unittest.main()
