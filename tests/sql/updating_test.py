"""Queries over changelogs whose keys have enough rows to be indexed, against SQLite on the final tables."""

import statistics
import unittest

from effort import effort
from random_changelogs import COLUMNS, ChangelogTest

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
    "ABS(a.x - b.y) <= 2",
    "0.6 > ABS(b.d - a.x)",
    "a.x * 0.25 - b.x BETWEEN -3.5 AND -2",
    "a.x > b.x AND a.x - b.x < 3",
    "a.x >= b.x AND (a.x < b.y OR b.y IS NULL)",
    "a.s = b.s OR b.id = 7 OR a.id = 9",
    "SUBSTR(a.s, 15) LIKE REPLACE(SUBSTR(b.s, 15), '7', '_') || '%'",
    "ABS(a.x - b.y) < b.k + 2",
    "a.d - b.x BETWEEN a.k - 2.5 AND b.k * 0.5",
    "b.k <> 0 AND ABS(a.x - b.x) <= (b.y - b.x) / b.k",
    "a.x IS NOT DISTINCT FROM b.y OR a.s = b.s",
    "(a.k IS NOT DISTINCT FROM b.k AND a.x = b.y) OR a.s = b.s",
    "(a.k = b.k AND a.x BETWEEN b.x AND b.y) OR a.s = b.s",
    "(a.k = b.k AND a.s > b.s AND a.d < b.d - 240) OR (a.k = b.k + 1 AND a.x >= b.x AND (a.x < b.y OR b.y IS NULL))",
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
    "SELECT id, COUNT(*) OVER () + SUM(id) OVER () + COUNT(x) FILTER (WHERE id > 300) OVER () FROM a",
    "SELECT id, SUM(x) OVER (PARTITION BY k RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING) FROM a",
    "SELECT id, MIN(y) OVER (ORDER BY x ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING) FROM a",
    "SELECT id, ROW_NUMBER() OVER (ORDER BY x DESC, id) FROM a",
    "SELECT id, MAX(x) OVER w - MIN(y) OVER w + COUNT(d) OVER w FROM a WINDOW w AS (PARTITION BY k ORDER BY id ROWS 20 PRECEDING)",
    "SELECT id, CAST(4 * MIN(d) OVER (ORDER BY id RANGE BETWEEN 2 FOLLOWING AND 3 FOLLOWING) AS BIGINT) FROM a",
    "SELECT id, CAST(SUBSTR(MAX(s) OVER (ORDER BY id ROWS BETWEEN 9 PRECEDING AND 4 PRECEDING), 15) AS BIGINT) FROM a",
]
MINI_BATCHES = "SET 'table.exec.mini-batch.enabled' = 'true'; SET 'table.exec.mini-batch.allow-latency' = '1 h';\n"
RARE_CHECKPOINTS = "SET 'execution.checkpointing.interval' = '1 h';\n"  # a checkpoint ends a mini-batch


def sequence_table(count):
    options = f"'rows-per-second' = '1000000000', 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '{count}'"
    return f"CREATE TABLE t (n BIGINT) WITH ('connector' = 'datagen', {options});\n"


def joins_on(condition):
    yield from (f"SELECT a.id, b.id FROM a {kind} JOIN b ON {condition}" for kind in ("INNER", "LEFT", "FULL"))
    yield from (f"SELECT id, y FROM a WHERE {test} (SELECT 1 FROM b WHERE {condition})" for test in ("EXISTS", "NOT EXISTS"))


class Updating(ChangelogTest):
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

    def test_range_joins_in_batch_mode(self):
        self.check_joins(0, 0, "SET 'execution.runtime-mode' = 'batch';\n")

    def test_the_index_finds_differences_that_are_truncated_or_wrap_around(self):
        def wrapped(number):
            return (number + 2**31) % 2**32 - 2**31

        numbers = [wrapped(self.chance.choice([0, 1_800_000_000, 2**31]) + self.chance.randint(-3000, 3000)) for _ in range(600)]
        self.add_table("a", [{"id": i, "x": x} for i, x in enumerate(numbers)], "json")
        times = "TO_TIMESTAMP_LTZ(b.x, 0), TO_TIMESTAMP_LTZ(a.x, 0)"
        tests = {
            "ABS(CAST(a.x AS INT) - CAST(b.x AS INT)) < 60": lambda difference: wrapped(abs(wrapped(difference))) < 60,
            f"TIMESTAMPDIFF(SECOND, {times}) BETWEEN 1 AND 90": lambda difference: 1 <= wrapped(difference) <= 90,
            f"TIMESTAMPDIFF(MINUTE, {times}) = 0": lambda difference: abs(difference) < 60,
        }
        pairs = [((i, k), x - y) for i, x in enumerate(numbers) for k, y in enumerate(numbers)]
        results = {f"SELECT a.id, b.id FROM a, a b WHERE {on}": [ids for ids, gap in pairs if holds(gap)] for on, holds in tests.items()}
        self.check(list(results), results=results)

    def test_the_index_finds_differences_of_floats_that_overflow(self):
        self.add_table("a", [{"id": i, "d": -3e38, "x": 1} for i in range(200)], "json")
        overflowing = "SELECT COUNT(*), 0 FROM a, a b WHERE CAST(a.d AS FLOAT) - CAST(-b.d AS FLOAT) < {}"
        results = {overflowing.format(bound): [(200 * 200, 0)] for bound in ("-1e39", "b.x * -1e39")}
        self.check(list(results), "SET 'execution.runtime-mode' = 'batch';\n", results)

    def test_windows_and_percentiles(self):
        self.add_random_table("a", 400)
        rows = self.reference.execute("SELECT id, k, x FROM a").fetchall()
        median = "SELECT k, CAST(2 * PERCENTILE(x, 0.5) AS BIGINT) FROM a WHERE k >= 0 GROUP BY k"
        values = {key: [x for _, k, x in rows if k == key and x is not None] for key in (0, 1)}
        medians = {key: int(2 * statistics.median(xs)) for key, xs in values.items()}
        both = "SELECT id, CAST(2 * PERCENTILE(x, 0.5) OVER w AS BIGINT) + AVG(x) OVER w FROM a WHERE k >= 0 WINDOW w AS (PARTITION BY k)"
        results = {median: list(medians.items()), WINDOWS[1]: [(row[0], 2) for row in rows]}
        results[both] = [(i, medians[k] + int(statistics.mean(values[k]))) for i, k, _ in rows if k is not None]
        self.check([*WINDOWS, median, both], results=results)

    def test_percentiles_of_windows_with_many_slices(self):
        rows = [{"id": i // 10 + self.chance.randrange(3), "x": self.chance.randrange(500)} for i in range(1000)]
        self.add_table("a", rows, "json")
        time = "t AS TO_TIMESTAMP_LTZ(id * 1000, 3), WATERMARK FOR t AS t - INTERVAL '5' SECOND"
        self.tables = self.tables.replace(COLUMNS, f"{COLUMNS}, {time}")
        windows = list(filter(None, ([row["x"] for row in rows if end - 30 <= row["id"] < end] for end in range(200))))
        others = {"SUM(x)": sum, "COUNT(DISTINCT x)": lambda xs: len(set(xs))}
        others["CARDINALITY(ARRAY_AGG(x)) + COUNT(DISTINCT x)"] = lambda xs: len(xs) + len(set(xs))
        others["CAST(MAX(CAST(x AS STRING)) AS BIGINT)"] = lambda xs: int(max(map(str, xs)))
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

    def test_small_windows_and_partitions_keep_their_values_after_a_long_pause(self):
        rows = [{"id": i, "k": i % 70_000, "x": self.chance.randrange(3)} for i in range(1, 120_000)]
        self.add_table("a", rows, "json")
        self.tables = self.tables.replace(COLUMNS, f"{COLUMNS}, t AS TO_TIMESTAMP_LTZ(id, 3), WATERMARK FOR t AS t")
        self.reference.execute("CREATE TABLE a (t, k, x)")
        self.reference.executemany("INSERT INTO a VALUES (:id, :k, :x)", rows)
        frames = [f"OVER (PARTITION BY k ORDER BY t ROWS {reach} PRECEDING)" for reach in (1, "UNBOUNDED")]
        queries = [f"SELECT SUM(n), SUM(m) FROM (SELECT SUM(x) {frame} AS n, MAX(x) {frame} AS m FROM a)" for frame in frames]
        groups = "SELECT SUM(n), COUNT(*) FROM (SELECT COUNT(DISTINCT x) AS n FROM {})"
        windows = groups.format("TUMBLE(TABLE a, DESCRIPTOR(t), INTERVAL '100' SECOND(3)) GROUP BY k, window_start, window_end")
        wanted = self.reference.execute(groups.format("a GROUP BY k, t / 100000")).fetchall()
        self.check([*queries, windows], results={windows: wanted}, rate=100_000)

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

    def test_long_lists_are_not_built_again_for_every_batch(self):
        self.tables = sequence_table(400_000)
        changes = self.changes_of("SELECT CARDINALITY(ARRAY_AGG(n)) AS n FROM t GROUP BY MOD(n, 20)", RARE_CHECKPOINTS + MINI_BATCHES)
        lengths = [int(change[3:-1]) for change in changes if change[0] == "+"]
        self.assertEqual(lengths.count(20_000), 20)
        self.assertLess(sum(lengths), 25 * 400_000)

    def test_windows_and_lists_get_mini_batches_behind_an_operator_with_their_key(self):
        self.add_random_table("a", 400)
        lists = "SELECT k, CARDINALITY(ARRAY_AGG(id)) FROM (SELECT id, k, RANK() OVER (PARTITION BY k ORDER BY x) AS r FROM a) WHERE r > 0"
        lists += " GROUP BY k"
        ranks = [f"SELECT RANK() OVER ({by} ORDER BY x), RANK() OVER ({by} ORDER BY y) FROM a" for by in ("", "PARTITION BY k")]
        plan = self.check([*ranks, lists], results={lists: self.reference.execute("SELECT k, COUNT(*) FROM a GROUP BY k").fetchall()})
        self.assertNotRegex(plan, r"-> q\d/(sorted over|group)")

    def test_an_invalid_mini_batch_setting_has_a_notice(self):
        settings = [("enabled", "maybe"), ("allow-latency", "5 secnds"), ("size", "5k"), ("allow-latency", "-1 ms"), ("size", "-1")]
        said = self.weir("sql", stdin="".join(f"SET 'table.exec.mini-batch.{key}' = '{value}';" for key, value in settings))
        self.assertEqual(said.count("the setting is ignored"), 3, said)

    def test_an_update_of_a_row_that_was_never_inserted_has_a_result(self):
        self.add_counter(is_inserted=False)
        self.add_table("b", [{"id": 1, "x": -1}], "json")
        self.assertRegex(self.changes_of("SELECT a.id FROM a JOIN b ON a.id = b.id AND a.x > b.x", MINI_BATCHES)[-1], r"\+.\[1\]")


if __name__ == "__main__":
    unittest.main()
