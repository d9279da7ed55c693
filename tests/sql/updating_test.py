"""Queries over changelogs whose keys have enough rows to be indexed, against SQLite on the final tables."""

import json
import sqlite3
import statistics
import unittest
from collections import Counter

import written_rows
from effort import effort
from harness import WEIR, WeirTest
from run import Run

COLUMNS = "id INT, k INT, x INT, y INT, d DOUBLE, s VARCHAR(40)"
CONDITIONS = [
    "a.x BETWEEN b.x AND b.y",
    "a.k = b.k AND a.x > b.x - 3 AND a.x < b.x + 3",
    "a.x <= b.y AND b.x < a.y",
    "a.x = b.x OR a.x = b.y OR a.s = b.s",
    "a.x IN (b.x, b.y)",
    "a.d >= b.d AND a.d < b.d + 0.75 AND a.id <> b.id",
    "a.s >= b.s AND a.s <= b.s || '5'",
    "a.x > b.x + 950",
    "b.k <> 0 AND a.x > 990 + b.x / b.k",
    "a.x = b.y",
]
BOUNDS = [
    "SELECT id, k FROM a WHERE x > (SELECT AVG(d) FROM b)",
    "SELECT id, k FROM a WHERE x <= (SELECT MAX(x) - 700 FROM b WHERE b.k = a.k)",
    "SELECT id, k FROM a WHERE d BETWEEN (SELECT MIN(d) FROM b WHERE id < 3) AND (SELECT MAX(d) FROM b WHERE id < 3)",
    "SELECT id, k FROM a WHERE NOT EXISTS (SELECT 1 FROM b WHERE b.id < 2 AND b.x > a.x)",
    "SELECT a.id, b.id FROM a LEFT JOIN b ON b.id < 3 AND a.x > b.x AND a.k <> b.k",
]
WINDOWS = [
    "SELECT id, MAX(x) OVER (PARTITION BY k) FROM a",
    "SELECT id, COUNT(DISTINCT k) OVER () FROM a",
    "SELECT id, RANK() OVER (PARTITION BY k ORDER BY x / 20) FROM a",
    "SELECT id, ROW_NUMBER() OVER (ORDER BY x DESC, id) FROM a",
]
MINI_BATCHES = "SET 'table.exec.mini-batch.enabled' = 'true'; SET 'table.exec.mini-batch.allow-latency' = '1 h';\n"


def joins_on(condition):
    yield from (f"SELECT a.id, b.id FROM a {kind} JOIN b ON {condition}" for kind in ("INNER", "LEFT", "FULL"))
    yield from (f"SELECT id, y FROM a WHERE {test} (SELECT 1 FROM b WHERE {condition})" for test in ("EXISTS", "NOT EXISTS"))


class Updating(WeirTest):
    def setUp(self):
        super().setUp()
        self.reference = sqlite3.connect(":memory:")
        self.addCleanup(self.reference.close)
        self.tables = ""

    def random_row(self, key):
        x = self.chance.randint(-500, 500)
        row = {"k": self.chance.randint(0, 1), "x": x, "y": x + self.chance.randint(-1, 6), "d": x / 4, "s": f"a long prefix {x}"}
        return {"id": key} | {name: None if self.chance.random() < 0.03 else value for name, value in row.items()}

    def add_table(self, name, events, form="debezium-json"):
        (self.folder / name).write_text("".join(json.dumps(event) + "\n" for event in events))
        self.tables += (
            f"CREATE TABLE {name} ({COLUMNS}) WITH ('connector' = 'filesystem', 'path' = '{self.folder / name}', 'format' = '{form}');\n"
        )

    def add_random_table(self, name, changes):
        """A few rows change all the time. Without changes, the table is append-only."""
        rows = {key: self.random_row(key) for key in range(400)}
        events = [{"op": "c", "after": row} for row in rows.values()]
        for _ in range(changes):
            key = self.chance.randrange(self.chance.choice([3, 400]))
            before = rows.pop(key, None)
            if not before or key < 3 or self.chance.random() < 0.9:
                rows[key] = self.random_row(key) | ({"k": before["k"]} if before and self.chance.random() < 0.8 else {})
            events.append({"op": "d" if key not in rows else "u" if before else "c", "before": before, "after": rows.get(key)})
        self.add_table(name, *((events,) if changes else (rows.values(), "json")))
        self.reference.execute(f"CREATE TABLE {name} ({COLUMNS})")
        self.reference.executemany(f"INSERT INTO {name} VALUES (:id, :k, :x, :y, :d, :s)", rows.values())

    def check(self, queries, prelude="", results=None, rate=1500):
        text, wanted = prelude + self.tables, Counter()
        for number, query in enumerate(queries):
            text += (
                f"CREATE TABLE q{number} (x BIGINT, y BIGINT) WITH ('connector' = 'filesystem', 'path' = '${{OUT}}/q{number}', "
                f"'format' = 'debezium-json');\nINSERT INTO q{number} {query};\n"
            )
            rows = (results or {}).get(query) or self.reference.execute(query)
            wanted.update((f"q{number} (debezium-json)", f'{{"x":{x},"y":{y}}}'.replace("None", "null")) for x, y in rows)
        (self.folder / "updating.sql").write_text(text)
        modes = {
            "straight": lambda run: run.weir(WEIR, 4),
            "unspilled": lambda run: run.weir(WEIR, 1, "--state", "disk", "--state-scratch", "scratch"),
            "killed": lambda run: run.killed_at_length(WEIR, self.chance, rate, (0.4, 0.8)),
        }
        for mode, start in modes.items():
            run = Run(self.folder / "updating.sql", self.folder / mode)
            status, said = start(run)
            self.assertEqual(status, 0, said)
            self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)), (mode, queries))

    def check_joins(self, left_changes, right_changes, prelude=""):
        self.add_random_table("a", left_changes)
        self.add_random_table("b", right_changes)
        self.check(
            [query for condition in CONDITIONS for query in self.chance.sample(list(joins_on(condition)), effort(1, 5))] + BOUNDS, prelude
        )

    def test_range_joins_of_changelogs(self):
        self.check_joins(400, 400)

    def test_range_joins_of_append_only_tables(self):
        self.check_joins(0, 0)

    def test_range_joins_without_mini_batches(self):
        self.check_joins(0, 300, "SET 'table.exec.mini-batch.enabled' = 'false';\n")

    def test_windows_and_percentiles(self):
        self.add_random_table("a", 400)
        rows = self.reference.execute("SELECT id, k, x FROM a").fetchall()
        median = "SELECT k, CAST(2 * PERCENTILE(x, 0.5) AS BIGINT) FROM a WHERE k >= 0 GROUP BY k"
        medians = [(key, int(2 * statistics.median(x for _, k, x in rows if k == key and x is not None))) for key in (0, 1)]
        self.check([*WINDOWS, median], results={median: medians, WINDOWS[1]: [(row[0], 2) for row in rows]})

    def test_percentiles_of_windows_with_many_slices(self):
        rows = [{"id": i // 10 + self.chance.randrange(3), "x": self.chance.randrange(500)} for i in range(1000)]
        self.add_table("a", rows, "json")
        time = "t AS TO_TIMESTAMP_LTZ(id * 1000, 3), WATERMARK FOR t AS t - INTERVAL '5' SECOND"
        self.tables = self.tables.replace(COLUMNS, f"{COLUMNS}, {time}")
        windows = list(filter(None, ([row["x"] for row in rows if end - 30 <= row["id"] < end] for end in range(200))))
        others = {"SUM(x)": sum, "COUNT(DISTINCT x)": lambda xs: len(set(xs))}
        others["CARDINALITY(ARRAY_AGG(x)) + COUNT(DISTINCT x)"] = lambda xs: len(xs) + len(set(xs))
        hop = "TABLE(HOP(TABLE a, DESCRIPTOR(t), INTERVAL '1' SECOND, INTERVAL '30' SECOND)) GROUP BY window_start, window_end"
        results = {
            f"SELECT CAST(2 * PERCENTILE(x, 0.5) AS BIGINT), {call} FROM {hop}": [
                (int(2 * statistics.median(xs)), of(xs)) for xs in windows
            ]
            for call, of in others.items()
        }
        self.check(list(results), results=results)

    def test_small_groups_keep_their_values_after_a_long_pause(self):
        rows = [{"id": i, "k": i % 70_000, "x": self.chance.randrange(3)} for i in range(120_000)]
        self.add_table("a", [{"op": "c", "after": row} for row in rows] + [{"op": "d", "before": row} for row in rows[40_000:60_000]])
        self.reference.execute("CREATE TABLE a (k, x)")
        self.reference.executemany("INSERT INTO a VALUES (:k, :x)", rows[:40_000] + rows[60_000:])
        self.check(["SELECT SUM(n), SUM(m) FROM (SELECT COUNT(DISTINCT x) AS n, MAX(x) AS m FROM a GROUP BY k)"], rate=100_000)

    def changes_of(self, query, prelude=""):
        script = f"{prelude}{self.tables} CREATE TABLE o WITH ('connector' = 'print') AS {query};"
        return [line for line in self.weir("sql", "--quiet", "--parallelism", "1", stdin=script).splitlines() if line[0] in "+-"]

    def add_counter(self, *, is_inserted=True):
        updates = [{"op": "u", "before": {"id": 1, "x": x}, "after": {"id": 1, "x": x + 1}} for x in range(500)]
        self.add_table("a", [{"op": "c", "after": {"id": 1, "x": 0}}] * is_inserted + updates)

    def test_updates_within_the_allowed_latency_become_one(self):
        self.add_counter()
        changes = self.changes_of("SELECT a.x, b.x AS y FROM a JOIN a AS b USING (id)", MINI_BATCHES)
        # The end of the first input ends a mini-batch, of which the second input may have sent only a part.
        self.assertIn((len(changes), changes[-1]), [(1, "+I[500, 500]"), (3, "+U[500, 500]")])

    def test_an_update_of_a_row_that_was_never_inserted_has_a_result(self):
        self.add_counter(is_inserted=False)
        self.add_table("b", [{"id": 1, "x": -1}], "json")
        self.assertRegex(self.changes_of("SELECT a.id FROM a JOIN b ON a.id = b.id AND a.x > b.x", MINI_BATCHES)[-1], r"\+.\[1\]")


if __name__ == "__main__":
    unittest.main()
