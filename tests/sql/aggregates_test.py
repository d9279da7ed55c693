"""Aggregates and windows of more rows than a case has, against loops in Python: with a hot key, large sets of values, kills in between, and
queries that are edited."""

import json
import re
import tempfile
import unittest
from collections import Counter, defaultdict, namedtuple
from datetime import datetime, timedelta

import written_rows
from effort import long_only
from harness import WEIR
from nodes import ClusterTest
from run import Run

Row = namedtuple("Row", "id k v second")
ROWS = 8000  # five a second of event time
COLUMNS = "id INT, k INT, v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '5' MINUTE"
AGGREGATES = {
    "COUNT(*)": len,
    "SUM(v)": lambda rows: sum(row.v for row in rows),
    "AVG(v)": lambda rows: sum(row.v for row in rows) // len(rows),
    "MIN(v)": lambda rows: min(row.v for row in rows),
    "MAX(id)": lambda rows: max(row.id for row in rows),
    "COUNT(DISTINCT v)": lambda rows: len({row.v for row in rows}),
    "COUNT(DISTINCT v) FILTER (WHERE MOD(id, 3) = 0)": lambda rows: len({row.v for row in rows if row.id % 3 == 0}),
    "SUM(DISTINCT v)": lambda rows: sum({row.v for row in rows}),
    "CAST(MAX(CAST(v AS STRING)) AS INT)": lambda rows: int(max(str(row.v) for row in rows)),
    "CARDINALITY(ARRAY_AGG(v))": len,
}
CELLS, ALL = list(AGGREGATES)[:5], list(AGGREGATES)
START = "TIMESTAMPDIFF(SECOND, TIMESTAMP '2025-05-06 00:00:00', window_start)"
END = START.replace("start", "end")


def random_rows(chance):
    """Key 0 is hot. No row is late."""

    def key():
        return chance.choices([0, None, chance.randint(1, 60)], [12, 1, 7])[0]

    return [Row(i, key(), chance.randint(1, 3000), i // 5 + chance.randint(0, 20)) for i in range(ROWS)]


def time_of(row):
    return str(datetime(2025, 5, 6) + timedelta(seconds=row.second))


def results(rows, groups_of, calls):
    groups = defaultdict(list)
    for row in rows:
        for group in groups_of(row):
            groups[group].append(row)
    return [[*group, *(AGGREGATES[call](members) for call in calls)] for group, members in groups.items()]


def sessions(rows, gap):
    """The bounds of each row's session, by its id."""
    bounds, open_sessions = {}, {}
    for row in sorted(rows, key=lambda row: row.second):
        if row.k not in open_sessions or open_sessions[row.k][1] < row.second:
            open_sessions[row.k] = [row.second, None]
        open_sessions[row.k][1] = row.second + gap
        bounds[row.id] = open_sessions[row.k]
    return bounds


class Aggregates(ClusterTest):
    def setUp(self):
        super().setUp()
        (self.folder / "in").mkdir()
        self.rows = random_rows(self.chance)
        self.format = "csv"

    def write_rows(self, rows, name="1"):
        (self.folder / "in" / name).write_text("".join(f"{r.id},{'' if r.k is None else r.k},{r.v},{time_of(r)}\n" for r in rows))

    def write_changes(self):
        """Every other row is later deleted or gets another value."""

        def record(row):
            return row and {"id": row.id, "k": row.k, "v": row.v, "ts": time_of(row)}

        changes, left = [], {}
        for row in self.rows[: ROWS // 2]:
            changes.append((None, row, "c"))
            left[row.id] = row
            if old := left.pop(row.id - self.chance.randint(0, 100), None):
                new = self.chance.choice([None, old._replace(v=self.chance.randint(1, 3000))])
                changes.append((old, new, "u" if new else "d"))
                left.update({old.id: new} if new else {})
        lines = (json.dumps({"before": record(old), "after": record(new), "op": op}) + "\n" for old, new, op in changes)
        (self.folder / "in/1").write_text("".join(lines))
        self.rows, self.format = list(left.values()), "debezium-json"

    def queries(self, queries, name, prelude="", options=""):
        """Each query is its list and what follows FROM. It writes each row as an array."""
        options += ", 'csv.null-literal' = ''" if self.format == "csv" else ""
        text = (
            f"{prelude}CREATE TABLE t ({COLUMNS}, seen AS PROCTIME()) WITH ("
            f"'connector' = 'filesystem', 'path' = '{self.folder / 'in'}', 'format' = '{self.format}'{options});\n"
        )
        for number, (items, rest) in enumerate(queries):
            text += (
                f"CREATE TABLE q{number} (a ARRAY<BIGINT>) WITH ('connector' = 'filesystem', 'path' = '{self.folder}/out/q{number}', "
                f"'format' = 'debezium-json');\nINSERT INTO q{number} SELECT ARRAY[{', '.join(items)}] FROM {rest};\n"
            )
        (self.folder / "aggregates.sql").write_text(text)
        return Run(self.folder / "aggregates.sql", self.folder / name)

    def run_to_end(self, run, parallelism, *options):
        status, said = run.weir(WEIR, parallelism, *options)
        self.assertEqual(status, 0, said)
        return said

    def killed_and_resumed(self, run):
        status, said = run.killed_at_length(WEIR, self.chance, 3000, (0.4, 0.8))
        self.assertEqual(status, 0, said)

    def take_output(self):
        """How often each (query, row) has been written since the last call."""
        written = written_rows.rows_in(self.folder / "out")
        (self.folder / "out").rename(tempfile.mkdtemp(dir=self.folder))
        return Counter({(int(heading.split()[0][1:]), tuple(json.loads(row)["a"])): n for (heading, row), n in written.items() if n})

    def check(self, *questions):
        """Each is the keys, the calls, what follows FROM, and a function that gives a row's groups."""
        queries = [(keys + calls, rest) for keys, calls, rest, _ in questions]
        wanted = Counter(
            (number, tuple(row))
            for number, (_, calls, _, groups_of) in enumerate(questions)
            for row in results(self.rows, groups_of, calls)
        )
        self.run_to_end(self.queries(queries, "straight"), 3)
        self.assertEqual(self.take_output(), wanted)
        self.killed_and_resumed(self.queries(queries, "killed"))
        self.assertEqual(self.take_output(), wanted)

    def check_windows(self, calls, *more):
        def question(function, windows_of):
            return (
                ["k", START, END],
                calls,
                f"{function} GROUP BY k, window_start, window_end",
                lambda row: [(row.k, *window) for window in windows_of(row)],
            )

        self.check(
            question(
                "TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '10' MINUTE)", lambda r: [(r.second // 600 * 600, r.second // 600 * 600 + 600)]
            ),
            question(
                "HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '2' MINUTE, INTERVAL '5' MINUTE)",
                lambda r: [(start, start + 300) for start in range(r.second // 120 * 120, r.second - 300, -120)],
            ),
            question(
                "CUMULATE(TABLE t, DESCRIPTOR(ts), INTERVAL '3' MINUTE, INTERVAL '15' MINUTE)",
                lambda r: [(r.second // 900 * 900, end) for end in range(r.second // 900 * 900 + 900, r.second, -180)],
            ),
            *(question(*one) for one in more),
        )

    def test_groups_of_rows_that_append(self):
        self.write_rows(self.rows)
        self.check(
            (["k"], ALL, "t GROUP BY k", lambda row: [(row.k,)]),
            (["MOD(k, 3)"], CELLS, "t GROUP BY MOD(k, 3)", lambda row: [(row.k and row.k % 3,)]),
            ([], CELLS, "t", lambda row: [()]),
        )

    def test_groups_of_rows_that_change(self):
        self.write_changes()
        self.check((["k"], ALL, "t GROUP BY k", lambda row: [(row.k,)]), (["v"], ALL, "t GROUP BY v", lambda row: [(row.v,)]))

    def test_windows_of_merged_batches(self):
        self.write_rows(self.rows)
        self.check_windows(
            CELLS,
            (
                "HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '4' MINUTE)",
                lambda row: [(start, start + 240) for start in range(row.second // 10 * 10, row.second - 240, -10)],
            ),
        )

    def check_long_hops(self):
        hop = "HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '4' MINUTE) GROUP BY k, window_start, window_end"

        def windows_of(row):
            return [(row.k, start) for start in range(row.second // 10 * 10, row.second - 240, -10)]

        self.check((["k", START], ALL[:8], hop, windows_of), (["k", START], ALL[5:], hop, windows_of))

    def test_distinct_values_slide_through_long_hops(self):
        self.write_rows(self.rows)
        self.check_long_hops()

    @long_only
    def test_distinct_values_that_change_slide_through_long_hops(self):
        self.write_changes()
        self.check_long_hops()

    def test_windows_that_keep_values(self):
        self.write_rows(self.rows)
        bounds = sessions(self.rows, 12)
        self.check_windows(ALL, ("SESSION(TABLE t PARTITION BY k, DESCRIPTOR(ts), INTERVAL '12' SECOND)", lambda row: [bounds[row.id]]))

    def test_windows_of_rows_that_change(self):
        self.write_changes()
        self.check_windows(ALL)

    @long_only
    def test_values_and_windows_follow_a_running_job_through_its_changes(self):
        self.write_rows(self.rows)
        bounds = sessions(self.rows, 12)
        windows = " GROUP BY k, window_start, window_end"
        questions = [
            (["k"], "t GROUP BY k", lambda row: [(row.k,)]),
            (
                ["k", END],
                "SESSION(TABLE t PARTITION BY k, DESCRIPTOR(ts), INTERVAL '12' SECOND)" + windows,
                lambda row: [(row.k, bounds[row.id][1])],
            ),
            (
                ["k", END],
                "HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '1' MINUTE, INTERVAL '2' MINUTE)" + windows,
                lambda row: [(row.k, row.second // 60 * 60 + later) for later in (60, 120)],
            ),
        ]

        def script(name, first, rate, options=""):
            queries = [([first, *keys, *ALL], rest) for keys, rest, _ in questions]
            return str(self.queries(queries, name, f"SET 'weir.source.rows-per-second' = '{rate}'; ", options).script)

        def checkpoints():
            return self.job("aggregates").get("newest_checkpoint", {"id": 0})["id"]

        self.start_nodes(1)
        endless = ", 'source.monitor-interval' = '1 s'"  # so that the job outlasts the changes, however long they take
        self.weir("submit", script("slow", "0 * COUNT(DISTINCT id)", 150, endless))
        for parallelism in "2", "1", "2":
            wanted = checkpoints() + 3
            self.wait_until(lambda wanted=wanted: checkpoints() >= wanted, "three checkpoints")
            self.assertIn("done", self.weir("rescale", "aggregates", parallelism))
        edited = script("fast", "0", 1000000)
        states = re.findall("pass --accept '(.*)'", self.weir("upgrade", "aggregates", edited, "--dry-run"))
        self.weir("upgrade", "aggregates", edited, *(f"--accept={state}" for state in states))
        self.wait_until(lambda: self.job("aggregates")["status"] == "finished", "the end of the job")
        self.assertEqual(
            self.take_output(),
            Counter(
                (number, (0, *row)) for number, (_, _, groups_of) in enumerate(questions) for row in results(self.rows, groups_of, ALL)
            ),
        )

    def test_windows_by_the_clock_count_each_row_in_each_of_its_windows(self):
        self.write_rows(self.rows)
        functions = [
            "TUMBLE(TABLE t, DESCRIPTOR(seen), INTERVAL '0.1' SECOND)",
            "SESSION(TABLE t PARTITION BY k, DESCRIPTOR(seen), INTERVAL '0.02' SECOND)",
            "HOP(TABLE t, DESCRIPTOR(seen), INTERVAL '0.1' SECOND, INTERVAL '0.3' SECOND)",
        ]
        queries = [(["k", "COUNT(*)"], f"{function} GROUP BY k, window_start, window_end") for function in functions]
        self.killed_and_resumed(self.queries(queries, "killed"))
        counted = Counter()
        for (number, (key, count)), times in self.take_output().items():
            counted[number, key] += count * times
        self.assertEqual(counted, Counter((number, row.k) for row in self.rows for number in (0, 1, 2, 2, 2)))

    def test_what_has_no_result_fails_the_job_and_says_where(self):
        self.write_rows(self.rows)
        for prelude, call, message in [
            (
                "",
                "CHAR_LENGTH(JSON_OBJECTAGG('same' VALUE v))",
                "JSON_OBJECTAGG needs unique keys, but a group has this duplicate key: same",
            ),
            ("SET 'overflow' = 'fail'; ", "SUM(CAST(v AS SMALLINT))", "the sum overflows SMALLINT"),
        ]:
            status, said = self.queries([([call], "t")], call[:3], prelude).weir(WEIR, 2)
            self.assertEqual(status, 1, said)
            self.assertRegex(said, r"aggregates\.sql:3:\d+: " + message)

    def test_a_retracted_infinity_leaves_no_trace(self):
        stays = {0: [], 1: ["Infinity"], 2: ["-Infinity"], 3: ["Infinity", "-Infinity"], 4: ["NaN"]}
        passing = ["Infinity", "NaN", "-Infinity", "Infinity"]
        changes = [("c", k, x) for k, more in stays.items() for x in ["1", *passing, *more, "3"]]
        changes += [("d", k, x) for k in stays for x in passing]
        records = [{"op": op, "before" if op == "d" else "after": {"k": k, "x": x}} for op, k, x in changes]
        (self.folder / "reals.jsonl").write_text("".join(json.dumps(record) + "\n" for record in records))
        script = """CREATE TABLE t (k INT, x STRING) WITH ('connector' = 'filesystem', 'path' = 'reals.jsonl', 'format' = 'debezium-json');
            SELECT k, SUM(d), AVG(d), SUM(CAST(d AS FLOAT)), VAR_POP(d)
            FROM (SELECT k, CAST(x AS DOUBLE) AS d FROM t) GROUP BY k ORDER BY k"""
        self.assertEqual(
            self.weir("sql", "-e", script, "--quiet", "--parallelism", "1").splitlines(),
            [
                "+I[0, 4.0, 2.0, 4.0, 1.0]",
                "+I[1, Infinity, Infinity, Infinity, NaN]",
                "+I[2, -Infinity, -Infinity, -Infinity, NaN]",
                "+I[3, NaN, NaN, NaN, NaN]",
                "+I[4, NaN, NaN, NaN, NaN]",
            ],
        )

    def continued(self, before, after, prelude="", options=()):
        """Runs a query on the first rows, and another from its savepoint on the others. Returns what the second adds, and what it says."""
        self.write_rows(self.rows[: ROWS // 2])
        self.run_to_end(self.queries([before], "before", prelude), 2, "--state-dir", "state", "--savepoint", "../saved")
        self.take_output()
        self.write_rows(self.rows[ROWS // 2 :], "2")
        said = self.run_to_end(self.queries([after], "after", prelude), 3, "--state-dir", "state", "--from-savepoint", "../saved", *options)
        return sorted((list(row) for _, row in self.take_output().elements()), key=str), said

    def test_an_edited_query_keeps_the_aggregates_that_stay(self):
        kept = ["COUNT(DISTINCT v) FILTER (WHERE MOD(id, 3) = 0)", "CAST(MAX(CAST(v AS STRING)) AS INT)", "SUM(v)"]
        added = ["COUNT(*)", "SUM(DISTINCT v)"]
        rows, said = self.continued(
            (["k", "MIN(v)", "COUNT(DISTINCT v)", *reversed(kept)], "t GROUP BY k, MOD(id, 1)"),
            (["k", *kept, *added], "t AS other GROUP BY MOD(id, 1), k"),
            options=["--accept", "q0/group by t.id % 1, t.k"],
        )
        since = {row[0]: row[1:] for row in results(self.rows[ROWS // 2 :], lambda row: [(row.k,)], added)}
        self.assertEqual(rows, sorted((row + since[row[0]] for row in results(self.rows, lambda row: [(row.k,)], kept)), key=str))
        self.assertIn("the restored state has no SUM(DISTINCT t.v); it counts only future rows", said)

    def test_a_group_is_forgotten_after_its_time_to_live(self):
        self.rows = [Row(i, i % (ROWS // 2), 1, 0) for i in range(ROWS)]
        query = (["k", "COUNT(*)"], "t GROUP BY k")
        rows, _ = self.continued(query, query, "SET 'table.exec.state.ttl' = '1 ms'; ")
        self.assertEqual(rows, sorted(([key, 1] for key in range(ROWS // 2)), key=str))

    def test_a_group_lives_for_its_time_to_live(self):
        query = (["k", "COUNT(*)"], "t GROUP BY k")
        rows, _ = self.continued(query, query, "SET 'table.exec.state.ttl' = '1 d'; ")
        self.assertEqual(rows, sorted(results(self.rows, lambda row: [(row.k,)], ["COUNT(*)"]), key=str))

    def test_a_window_that_was_sent_stays_closed_after_a_restore(self):
        self.rows = [Row(i, i % 50, 1, 60 * (i == ROWS - 1)) for i in range(ROWS)]
        query = (["k", START, "COUNT(*)"], "TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' MINUTE) GROUP BY k, window_start, window_end")
        self.assertEqual(self.continued(query, query)[0], [[49, 60, 1]])


if __name__ == "__main__":
    unittest.main()
