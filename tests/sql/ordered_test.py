"""Ranks, OVER and patterns of more rows than a case has, against loops in Python: with a hot key, many ties, and kills in between."""

import json
import re
import unittest
from collections import Counter, defaultdict, namedtuple
from datetime import datetime, timedelta

import written_rows
from effort import effort
from harness import WEIR, WeirTest
from run import Run

Row = namedtuple("Row", "id k v second")
ROWS = 4000  # five a second of event time
MODES = effort(["straight", "killed"], ["straight", "disk", "killed"])  # some of the killed runs have their state on disk


def partitions(rows, order, key=lambda row: row.k):
    """Rows that `order` does not tell apart stay as they came."""
    by_key = defaultdict(list)
    for row in sorted(rows, key=order):
        by_key[key(row)].append(row)
    return by_key.values()


def ranks(groups, first, last):
    return [(row.id, n) for rows in groups for n, row in enumerate(rows, 1) if first <= n <= last]


def each(groups, value):
    return [(row.id, value(rows, i)) for rows in groups for i, row in enumerate(rows)]


def running(groups, value, start):
    for rows in groups:
        so_far = start()
        for row in rows:
            yield row.id, value(so_far, row)


def shared_ranks(groups, order, last, *, dense=False):
    for rows in groups:
        values = sorted({order(row) for row in rows} if dense else map(order, rows))[:last]
        yield from ((row.id, values.index(order(row)) + 1) for row in rows if order(row) in values)


def top(columns, over, where, source="t", function="ROW_NUMBER"):
    return f"{columns} FROM (SELECT *, {function}() OVER ({over}) AS n FROM {source}) WHERE {where}"


class Ordered(WeirTest):
    def setUp(self):
        super().setUp()
        self.rows = [self.random_row(i) for i in range(ROWS)]
        self.published = Counter()

    def random_row(self, i):
        """Key 0 is hot. No row is late."""
        key = self.chance.choices([0, None, self.chance.randint(1, 100)], [10, 1, 9])[0]
        return Row(i, key, self.chance.randint(1, 9), i // 5 + self.chance.randint(0, 20))

    def appending(self):
        start = datetime(2025, 5, 6)
        lines = (f"{row.id},{'' if row.k is None else row.k},{row.v},{start + timedelta(seconds=row.second)}\n" for row in self.rows)
        (self.folder / "t").write_text("".join(lines))
        return (
            "CREATE TABLE t (id INT, k INT, v INT, ts TIMESTAMP(3), pt AS PROCTIME(), WATERMARK FOR ts AS ts - INTERVAL '30' SECOND) "
            f"WITH ('connector' = 'filesystem', 'path' = '{self.folder / 't'}', 'format' = 'csv', 'csv.null-literal' = '');\n"
        )

    def changing(self):
        """Leaves in self.rows those that remain, in the order of their last changes."""
        remaining, lines = {}, []
        for _ in range(ROWS):
            new = self.random_row(self.chance.randrange(ROWS // 2))
            old = remaining.pop(new.id, None)
            if not old or self.chance.random() < 0.6:
                remaining[new.id] = new
            sides = {"before": old and old._asdict(), "after": remaining.get(new.id) and new._asdict()}
            lines.append(json.dumps({**sides, "op": "d" if not sides["after"] else "u" if old else "c"}) + "\n")
        (self.folder / "t").write_text("".join(lines))
        self.rows = list(remaining.values())
        return (
            "CREATE TABLE t (id INT, k INT, v INT, `second` INT) "
            f"WITH ('connector' = 'filesystem', 'path' = '{self.folder / 't'}', 'format' = 'debezium-json');\n"
        )

    def script(self, text, queries, form, options=""):
        for number, query in enumerate(queries):
            text += (
                f"CREATE TABLE q{number} (x BIGINT, y BIGINT) WITH ('connector' = 'filesystem', 'path' = '${{OUT}}/q{number}', "
                f"'format' = '{form}'{options});\nINSERT INTO q{number} SELECT {query};\n"
            )
        (self.folder / "ordered.sql").write_text(text)
        return self.folder / "ordered.sql"

    def check(self, table, form, queries, modes=MODES):
        """Each query gives two numbers, and comes with those that it must give."""
        script = self.script(table, [query for query, _ in queries], form)
        wanted = Counter(
            (f"q{number} ({form})", f'{{"x":{x},"y":{y}}}'.replace("None", "null"))
            for number, (_, rows) in enumerate(queries)
            for x, y in rows
        )
        for mode in modes:
            run = Run(script, self.folder / mode)
            if mode == "killed":
                status, said = run.killed_at_length(WEIR, self.chance, 2500, (0.3, 0.6))
            else:
                status, said = run.in_mode(WEIR, 3 if mode == "straight" else mode, None)
            self.assertEqual(status, 0, said)
            self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)), mode)

    def check_ranks(self, table):
        by_value = partitions(self.rows, lambda row: -row.v)
        over = "PARTITION BY k ORDER BY v DESC"
        self.check(
            table,
            "debezium-json",
            [
                (top("id, n", over, "n <= 20"), ranks(by_value, 1, 20)),
                (top("id, n", over, "n = 1"), ranks(by_value, 1, 1)),
                (
                    top("id, n", over + ", MOD(id, 50)", "n <= 25", function="RANK"),
                    list(shared_ranks(by_value, lambda row: (-row.v, row.id % 50), 25)),
                ),
                (
                    top("id, n", over + ", MOD(id, 70)", "n < 8", function="DENSE_RANK"),
                    list(shared_ranks(by_value, lambda row: (-row.v, row.id % 70), 7, dense=True)),
                ),
                (top("id, n", over, "n BETWEEN 600 AND 605"), ranks(by_value, 600, 605)),
                (top("id, 0", over, "n > 2 AND n <= 700"), [(x, 0) for x, _ in ranks(by_value, 3, 700)]),
                (
                    "id, v FROM t ORDER BY v, id DESC LIMIT 300 OFFSET 200",
                    [(row.id, row.v) for row in sorted(self.rows, key=lambda row: (row.v, -row.id))[200:500]],
                ),
            ],
        )

    def test_ranks_of_rows_that_append(self):
        self.check_ranks(self.appending())

    def test_ranks_of_rows_that_change(self):
        self.check_ranks(self.changing())

    def test_ranks_that_append_come_once(self):
        windows = "TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '10' MINUTE)"
        by_window = partitions(self.rows, lambda row: row.v, lambda row: row.second // 600)
        self.check(
            self.appending(),
            "json",
            [
                (
                    top("id, n", "PARTITION BY window_start, window_end ORDER BY v", "n BETWEEN 2 AND 2500", windows),
                    ranks(by_window, 2, 2500),
                ),
                (top("id, n", "PARTITION BY k ORDER BY ts", "n = 1"), ranks(partitions(self.rows, lambda row: row.second), 1, 1)),
                (top("id, n", "PARTITION BY k ORDER BY pt", "n <= 30"), ranks(partitions(self.rows, lambda row: 0), 1, 30)),
                ("id, v FROM t ORDER BY v", [(row.id, row.v) for row in self.rows]),
            ],
        )

    def test_frames_in_order_of_time(self):
        def distinct(seen, row):
            seen.add(row.id % 1500)
            return len(seen)

        def within_ten_seconds(rows, i):
            return sum(row.v for row in rows[max(0, i - 200) : i + 200] if 0 <= rows[i].second - row.second <= 10)

        by_time = partitions(self.rows, lambda row: row.second)
        over = "OVER (PARTITION BY k ORDER BY ts"
        self.check(
            self.appending(),
            "json",
            [
                (f"id, MIN(id) {over} ROWS 100 PRECEDING) FROM t", each(by_time, lambda rows, i: min(rows[max(0, i - 100) : i + 1]).id)),
                (f"id, SUM(v) {over} RANGE INTERVAL '10' SECOND PRECEDING) FROM t", each(by_time, within_ten_seconds)),
                (f"id, COUNT(DISTINCT MOD(id, 1500)) {over} ROWS UNBOUNDED PRECEDING) FROM t", list(running(by_time, distinct, set))),
                (
                    "id, LAG(id, 70) OVER (PARTITION BY k ORDER BY pt) FROM t",
                    each(partitions(self.rows, lambda row: 0), lambda rows, i: rows[i - 70].id if i >= 70 else None),
                ),
            ],
        )

    def test_batch_mode_computes_each_result_at_the_end(self):
        table = "SET 'execution.runtime-mode' = 'batch';" + self.appending()
        by_value = partitions(self.rows, lambda row: (row.v, row.id))
        sums = [(row.id, total) for rows in by_value for total in [sum(row.v for row in rows)] for row in rows]
        counts = Counter(row.k for row in self.rows)
        self.check(
            table,
            "json",
            [
                ("id, SUM(v) OVER (PARTITION BY k) FROM t", sums),
                ("id, RANK() OVER (PARTITION BY k ORDER BY v, id) FROM t", each(by_value, lambda _, i: i + 1)),
                ("k, SUM(COUNT(*)) OVER () - COUNT(*) FROM t GROUP BY k", [(k, ROWS - n) for k, n in counts.items()]),
            ],
        )

    def test_frames_of_rows_that_change(self):
        def total(so_far, row):
            so_far[0] += row.v
            return so_far[0]

        table = self.changing()
        by_time = partitions(self.rows, lambda row: row.second)
        over = "OVER (PARTITION BY k ORDER BY `second`"
        self.check(
            table,
            "debezium-json",
            [
                (
                    f"id, SUM(v) {over} ROWS BETWEEN 3 PRECEDING AND 1 FOLLOWING) FROM t",
                    each(by_time, lambda rows, i: sum(row.v for row in rows[max(0, i - 3) : i + 2])),
                ),
                (
                    f"id, MAX(id) {over} DESC RANGE BETWEEN 4 PRECEDING AND 1 PRECEDING) FROM t",
                    each(
                        by_time,
                        lambda rows, i: max((row.id for row in rows[i : i + 99] if 1 <= row.second - rows[i].second <= 4), default=None),
                    ),
                ),
                (
                    f"id, LAG(id, NULLIF(MOD(id, 7) - 3, 2), -1) {over}) FROM t",
                    each(
                        by_time,
                        lambda rows, i: None if (n := rows[i].id % 7 - 3) == 2 else rows[i - n].id if 0 <= i - n < len(rows) else -1,
                    ),
                ),
                (
                    "id, COUNT(*) OVER (PARTITION BY k ORDER BY `second` / 4e0 DESC "
                    "RANGE BETWEEN 0.75 PRECEDING AND 2.5e-1 FOLLOWING) FROM t",
                    each(by_time, lambda rows, i: sum(-1 <= row.second - rows[i].second <= 3 for row in rows[max(0, i - 99) : i + 99])),
                ),
                (f"id, LEAD(id, 2) {over}) FROM t", each(by_time, lambda rows, i: rows[i + 2].id if i + 2 < len(rows) else None)),
                (
                    f"x, y FROM (SELECT id AS x, SUM(v) {over} ROWS UNBOUNDED PRECEDING) AS y FROM t) WHERE MOD(x, 50) = 0",
                    [(x, y) for x, y in running(by_time, total, lambda: [0]) if x % 50 == 0],
                ),
                (
                    "id, DENSE_RANK() OVER (PARTITION BY k ORDER BY v) FROM t",
                    [(row.id, sum(v <= row.v for v in values)) for rows in by_time for values in [{row.v for row in rows}] for row in rows],
                ),
            ],
        )

    def test_patterns_find_what_a_regular_expression_finds(self):
        def found(expression):
            return [
                (rows[match.start()].id, rows[match.end() - 1].id)
                for rows in partitions(self.rows, lambda row: row.second)
                for match in re.finditer(expression, "".join(str(row.v) for row in rows))
                if match.lastgroup != "open"
            ]

        def pattern(variables, conditions):
            return (
                "x, y FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES FIRST(id) AS x, LAST(id) AS y "
                f"AFTER MATCH SKIP PAST LAST ROW PATTERN ({variables}) DEFINE {conditions})"
            )

        self.check(
            self.appending(),
            "json",
            [
                (pattern("A B+ C", "A AS v < 3, B AS v > 4, C AS v < 5"), found("[12][5-9]+[1-4]")),
                (pattern("A+? B{3}", "B AS v > 7"), found(".+?[89]{3}")),
                (pattern("A B{1,4}? C", "C AS C.v = A.v"), found(r"(.)(?:.{1,4}?\1|(?P<open>.{0,4}$))")),  # holds later ones back
                (pattern("A B", "A AS A.v = PREV(A.v, 2)"), found(r"(?<=(.).)\1.")),
            ],
        )

    def test_a_long_run_keeps_few_matches(self):
        self.rows = [Row(i, 0, 1 + i // 12000, i // 5) for i in range(12001)]
        query = (
            "x, y FROM t MATCH_RECOGNIZE (ORDER BY ts MEASURES FIRST(A.id) AS x, B.id AS y AFTER MATCH SKIP PAST LAST ROW "
            "PATTERN (A+ B) DEFINE A AS v = 1)"
        )
        self.check(self.appending(), "json", [(query, [(0, 12000)])], ["straight"])

    def followed(self, queries, prelude=""):
        """A script that reads the files of a folder as they come, and its command."""
        (self.folder / "t").mkdir(exist_ok=True)
        table = (
            f"{prelude}CREATE TABLE t (id INT, k INT, v INT, pt AS PROCTIME()) WITH ('connector' = 'filesystem', "
            f"'path' = '{self.folder / 't'}', 'format' = 'csv', 'source.monitor-interval' = '10 ms');\n"
        )
        script = self.script(table, queries, "debezium-json", ", 'sink.rolling-policy.rollover-interval' = '1 ms'")
        script.write_text(script.read_text().replace("${OUT}", str(self.folder / "out")))
        return ["sql", script, "--quiet", "--state-dir", "state", "--checkpoint-interval", "10ms", "--resume"]

    def feed(self, command, *steps):
        """Each step is a file's text and the (query, x, y) that it adds; the next one waits until those are published."""

        def fault():
            return written_rows.difference(self.published, written_rows.rows_in(self.folder / "out"))

        job = self.start(*command)
        for text, rows in steps:
            (self.folder / "rows").write_text(text)
            (self.folder / "rows").rename(self.folder / "t" / f"{self.published.total()}.csv")
            self.published.update((f"q{query} (debezium-json)", f'{{"x":{x},"y":{y}}}') for query, x, y in rows)
            self.wait_for(job, lambda: not fault(), f"the rows {rows}")
        self.assertIsNone(job.poll())
        self.kill(job)

    def test_a_key_is_forgotten_when_its_time_to_live_is_over(self):
        queries = [
            top("id, n", "PARTITION BY k ORDER BY pt", "n = 1"),
            top("id, n", "PARTITION BY k ORDER BY id", "n = 1"),
            top("id, n", "PARTITION BY k ORDER BY id", "n <= 2"),
            "id, COUNT(*) OVER (PARTITION BY k ORDER BY pt) FROM t",
            "id, COUNT(*) OVER (PARTITION BY k ORDER BY id) FROM t",
        ]
        self.feed(
            self.followed(queries, "SET 'table.exec.state.ttl' = '1 ms'; "),
            *[(f"{x},7,0\n", [(query, x, 1) for query in range(len(queries))]) for x in (1, 2)],
        )

    def test_rows_beyond_the_limit_of_a_rank_come_with_the_next_change_once_it_is_raised(self):
        def limited(where):
            return self.followed([top("id, n", "PARTITION BY k ORDER BY v", where, function="DENSE_RANK")])

        self.feed(limited("n <= 1"), ("1,7,1\n2,7,2\n3,7,3\n4,7,4\n", [(0, 1, 1)]))
        self.feed(limited("n <= 2"), ("5,7,5\n", [(0, 2, 2)]))
        self.feed(limited("TRUE"), ("6,7,6\n", [(0, n, n) for n in range(3, 7)]))

    def test_an_edit_keeps_the_counts_of_keys_but_not_rows_that_lack_a_column(self):
        def edited(first, best):
            return self.followed([top(first, "PARTITION BY k ORDER BY pt", "n = 1"), top(best, "PARTITION BY k ORDER BY id", "n = 1")])

        self.feed(edited("id, k", "id, k"), ("1,7,0\n", [(0, 1, 7), (1, 1, 7)]))
        self.feed(edited("id, v", "id, k"), ("2,7,0\n3,8,5\n", [(0, 3, 5), (1, 3, 8)]))
        refused = self.completed(*edited("id, v", "id, v"))
        self.assertNotEqual(refused.returncode, 0)
        self.assertRegex(refused.stderr, r"(?s)row 1 by t\.k in order of t\.id.*--drop-state")


if __name__ == "__main__":
    unittest.main()
