"""Seeded random edits of a running script, which are compared with the edited script run from the start."""

import json
import random
import re
from collections import Counter

from backfills import BackfillTest

WINDOWS = "TABLE({window}) WHERE k >= 0 AND {filter} GROUP BY k, window_start, window_end"
SECOND = "TIMESTAMPDIFF(SECOND, TIMESTAMP '1970-01-01 00:00:00', window_end)"
WINDOWED = f"SELECT k, {SECOND} AS a, {{total}} AS b FROM {WINDOWS}"
# Every query has the columns k, a and b, and its rows for a value of k depend only on the input with that k.
UNIQUE_BY_K = [
    "SELECT k, {total} AS a, COUNT(*) AS b FROM {table} WHERE {filter} GROUP BY k",
    "SELECT k, MAX(t) AS a, COUNT(*) AS b FROM (SELECT k, {total} t FROM {table} WHERE {filter} GROUP BY k, {key}) GROUP BY k",
    "SELECT k, z AS a, t AS b FROM shops {join} (SELECT k, {total} t FROM {table} WHERE {filter} GROUP BY k) USING (k)",
    "SELECT k, x a, {value} b FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY x, y) n FROM {table} WHERE {filter}) WHERE n = 1",
]
CHOICES = {
    "unique": UNIQUE_BY_K,
    "query": [
        *UNIQUE_BY_K,
        "SELECT k, x AS a, {value} AS b FROM {table} WHERE {filter}",
        "SELECT k, {key} AS a, {total} AS b FROM {table} WHERE {filter} GROUP BY k, {key}",
        "SELECT k, {key} AS a, {total} AS b FROM {table} GROUP BY k, {key} HAVING MOD(COUNT(*), 3) > 0",
        "SELECT DISTINCT k, {key} AS a, {value} AS b FROM {table} WHERE {filter}",
        "SELECT k, {value} AS a, z AS b FROM {table} s {join} shops USING (k) WHERE {filter}",
        "SELECT s.k, x AS a, z AS b FROM {table} s LEFT JOIN shops ON s.k = shops.k AND {key} = z AND {filter}",
        "SELECT k, z AS a, {total} AS b FROM {table} s {join} shops USING (k) WHERE {filter} GROUP BY k, z",
        "SELECT k, z AS a, x + w AS b FROM {table} s JOIN shops USING (k) {join} (SELECT k, y, x w FROM stock) USING (k, y)",
        "SELECT * FROM (SELECT k, x a, {rank}() OVER (PARTITION BY k, {key} ORDER BY x DESC) b FROM {table} WHERE {filter}) WHERE b < 3",
        "SELECT k, x AS a, y AS b FROM {table} s WHERE {filter} AND {exists} (SELECT * FROM shops WHERE z > 2 AND k = s.k)",
        "SELECT k, x AS a, {key} AS b FROM {table} WHERE {filter} {set} SELECT k, x, y FROM stock",
        WINDOWED,
        f"SELECT k, MOD(a, 7) AS a, SUM(b) AS b FROM ({WINDOWED}) GROUP BY k, MOD(a, 7)",
        "SELECT k, s a, {total} OVER (PARTITION BY k ORDER BY ts ROWS 2 PRECEDING) b FROM ticks WHERE k >= 0 AND {filter}",
        "SELECT k, s a, {value} b FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k, {key} ORDER BY ts DESC) n FROM ticks WHERE k >= 0) "
        "WHERE n = 1",
        "SELECT l.k, l.s a, r.x b FROM (SELECT * FROM ticks WHERE k >= 0 AND {filter}) l LEFT JOIN ticks r "
        "ON l.k = r.k AND r.ts BETWEEN l.ts + INTERVAL '1' SECOND AND l.ts + INTERVAL '9' SECOND",
    ],
    "table": ["sales", "stock", "(SELECT k, a AS x, b AS y FROM v0)", "(SELECT k, b AS x, a AS y FROM v0)"],
    "input": ["sales", "stock"],
    "filter": ["TRUE", "x > 2", "x > 2 AND y < 7", "MOD(y, 2) = 0"],
    "value": ["y", "x + y", "x * 2"],
    "key": ["y", "MOD(y, 3)", "MOD(x + y, 2)"],
    "total": ["SUM(x)", "SUM(x + y)", "MAX(y)", "MIN(x)", "COUNT(DISTINCT y)"],
    "join": ["JOIN", "LEFT JOIN", "FULL JOIN"],
    "rank": ["ROW_NUMBER", "RANK"],
    "exists": ["EXISTS", "NOT EXISTS"],
    "set": ["UNION ALL", "UNION", "EXCEPT ALL", "INTERSECT"],
    "window": [
        "TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '10' SECOND)",
        "HOP(TABLE events, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '20' SECOND)",
        "CUMULATE(TABLE events, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '20' SECOND)",
        "SESSION(TABLE events PARTITION BY k, DESCRIPTOR(ts), INTERVAL '5' SECOND)",
    ],
    "more": ["", ", a + b AS c", ", a - k AS c, b * 2 AS d"],
}
# `keyed` has a primary key, `changes` is a changelog without one, and `log` and `archive` are append-only. An edit adds `archive`.
FIXED = {
    "keyed": {"more": ""},
    "changes": {"query": "SELECT k, a, SUM(b) AS b FROM ({inner}) GROUP BY k, a", "more": ""},
    "log": {"query": WINDOWED, "window": CHOICES["window"][0], "filter": "TRUE", "more": ""},
    "archive": {"query": "SELECT k, x AS a, {value} AS b FROM sales", "more": ""},
}
EDITED = 3 * ["v0", "v1", "v2", "keyed"] + 2 * ["changes"] + ["log", "archive"]
FROZEN_KEYS = 4  # the rows of lower keys are all written at the start, so a reader knows what it must see


class RandomEdits(BackfillTest):
    work = (*BackfillTest.work[:-1], "700ms")

    def write_input(self, count=4, least_key=FROZEN_KEYS):
        """One event in five is out of order, and many of those are late. Ticks are in order."""
        draw = self.data.randrange

        def row():
            return draw(least_key, 12), draw(9), draw(9) or ""

        times = range(self.clock, self.clock + count)
        self.append(f"sales/{draw(3 + self.clock // 500)}.csv", [row() for _ in times])
        self.append("events/0.csv", [(*row(), time - (draw(25) if draw(5) == 0 else 0)) for time in times])
        self.append("ticks/0.csv", [(*row(), time) for time in times])
        self.clock += count
        for k, x, y in (row() for _ in range(count // 4)):
            self.change_row("shops", {"k": k}, {"z": draw(6)})
            self.change_row("stock", {"id": 10 * k + draw(10)}, {"k": k, "x": x, "y": y or None})

    def change_row(self, table, key, values):
        before = self.current.get(str(key))
        after = self.current[str(key)] = None if before and self.data.randrange(4) == 0 else key | values
        self.append(f"{table}/0.json", [{"before": before, "after": after, "op": "u" if before and after else "d" if before else "c"}])

    def query_of(self, name):
        drawn = self.queries[name]
        parts = drawn | FIXED.get(name, {}) | {"v0": {"table": drawn["input"]}, "keyed": {"query": drawn["unique"]}}.get(name, {})
        return f"SELECT k, a, b{parts['more']} FROM ({parts['query'].format(inner=drawn['query'].format(**parts), **parts)})"

    def sources(self, options):
        timed = """(k BIGINT, x BIGINT, y BIGINT, s BIGINT, ts AS CAST(TO_TIMESTAMP_LTZ(s, 0) AS TIMESTAMP(3)),
            WATERMARK FOR ts AS ts - INTERVAL '3' SECOND)"""
        return f"""SET 'parallelism.default' = '2'; SET 'table.exec.source.cdc-events-duplicate' = '{self.upserts}';
            CREATE TABLE sales (k BIGINT, x BIGINT, y BIGINT) WITH ({options("sales")});
            CREATE TABLE shops (k BIGINT PRIMARY KEY NOT ENFORCED, z BIGINT) WITH ({options("shops", "debezium-json")});
            CREATE TABLE stock (id BIGINT PRIMARY KEY NOT ENFORCED, k BIGINT, x BIGINT, y BIGINT)
            WITH ({options("stock", "debezium-json")});
            CREATE TABLE events {timed} WITH ({options("events")});
            CREATE TABLE ticks {timed} WITH ({options("ticks")});
        """

    def statements(self):
        heads = {name: f"CREATE MATERIALIZED VIEW {name} AS" if name[0] == "v" else f"INSERT INTO `{name}`" for name in self.queries}
        return "".join(f"{head} {self.query_of(name)};\n" for name, head in heads.items())

    def from_the_start(self):
        """Runs the queries over the files as they are now."""
        script = self.sources(self.files_of) + "CREATE TABLE p (n STRING, r STRING) WITH ('connector' = 'print');"
        for name in self.queries:
            columns = "kabcd"[: 3 + {**self.queries[name], **FIXED.get(name, {})}["more"].count(" AS ")]
            script += f"CREATE VIEW `{name}` AS {self.query_of(name)};"
            script += f"INSERT INTO p SELECT '{name}', JSON_ARRAY({', '.join(columns)} NULL ON NULL) FROM `{name}`;"
        done = self.completed("sql", "--quiet", "--parallelism", "1", stdin=script)
        self.assertEqual(done.returncode, 0, done.stderr)
        results = {name: Counter() for name in self.queries}
        for line in done.stdout.splitlines():
            name, _, row = line[3:-1].partition(", ")
            results[name][tuple(json.loads(row))] += 1 if line[0] == "+" else -1
        return {name: +rows for name, rows in results.items()}

    def result_of(self, name):
        if name in ("log", "archive"):
            return Counter(tuple(map(int, line.split(",")[:2])) for line in self.lines_of(name))
        return self.view(name) if name[0] == "v" else self.net_rows(name, "kab")

    def compare(self):
        """An append-only sink must have every row exactly once, whichever version of the query has computed its last column."""
        for table in "events", "ticks":
            self.append(f"{table}/0.csv", [(-1, 0, 0, self.clock + 30)])  # closes all windows
        self.clock += 31
        wanted = self.from_the_start()
        for name, rows in wanted.items():
            compared = [row[:2] for row in rows.elements()] if name in ("log", "archive") else rows
            self.expect(lambda name=name: self.result_of(name), compared, name)
        return wanted

    def draw_query(self):
        return {part: self.chance.choice(choices) for part, choices in CHOICES.items()}

    def edit(self):
        """Returns the edited view or sink, and the options that the edit needs."""
        before = self.statements()
        name = self.chance.choice(EDITED)
        self.queries.setdefault(name, self.draw_query())
        while self.statements() == before:
            part = self.chance.choice([*CHOICES, "query", "query"])
            self.queries[name][part] = self.chance.choice(CHOICES[part])
        if name != "v2" and self.chance.random() < 0.2 and self.queries.pop("v2", None):
            return name, ["--drop-state", "view/v2"]
        return name, []

    def edit_under_load(self, before):
        name, words = self.edit()
        read = name if name[0] == "v" and name in before else "v1"
        answers, kill_at = [], self.chance.choice([None, "backfilling", "backfilling", "copying"])
        with (
            self.repeating(self.write_input, 0.03),
            self.repeating(lambda: answers.append(self.view(f"{read} WHERE k < {FROZEN_KEYS}")), 0.1),
        ):
            said = self.upgrade(self.statements(), "--backfill", "on", "--backfill-rate", str(4 * self.clock), "--detach", *words)
            if kill_at and "with a backfill" in said:
                self.wait_until(lambda: {"backfilling", "undone"} & set(self.change()["states"]), "the backfill")
                if self.wait_for_status(kill_at, "preparing", "switching", "settling")["status"] != "done":
                    self.counts["kills"] += self.kill_workers(self.nodes[self.clock // 4 % len(self.nodes)]) > 0
            self.expect_done()
        after = self.compare()
        whole = [Counter({row: count for row, count in rows[read].items() if row[0] < FROZEN_KEYS}) for rows in (before, after)]
        for answer in answers:
            self.assertIn(answer, whole)
        self.counts.update(edits=1, reads=len(answers))
        self.counts.update(set(re.findall("with a backfill|the stored [a-z]+|the rows of view|the files|is new|the difference", said)))
        return after

    def run_edits(self, seed, count, nodes):
        self.chance, self.data = random.Random(seed), random.Random(seed)
        self.clock, self.current, self.counts, self.upserts = 100, {}, Counter(), self.chance.choice(["true", "false"])
        self.tables = f"""{self.sources(self.followed)}
            CREATE TABLE keyed (k BIGINT PRIMARY KEY NOT ENFORCED, a BIGINT, b BIGINT) WITH ({self.rolled("keyed", "debezium-json")});
            CREATE TABLE changes (k BIGINT, a BIGINT, b BIGINT) WITH ({self.rolled("changes", "debezium-json")});
            CREATE TABLE `log` (k BIGINT, a BIGINT, b BIGINT) WITH ({self.rolled("log", "csv")});
            CREATE TABLE archive (k BIGINT, a BIGINT, b BIGINT) WITH ({self.rolled("archive", "csv")});
        """
        self.queries = {name: self.draw_query() for name in ["v0", "v1", "keyed", "changes", "log"]}
        self.write_input(200, least_key=0)
        self.start_nodes(nodes)
        self.submit(self.statements(), "--restart-delay", "10ms", "--max-failures", "100")
        results = self.compare()
        for number in range(count):
            old = self.statements()
            try:
                results = self.edit_under_load(results)
            except AssertionError as error:
                error.add_note(f"seed {seed}, edit {number}, from\n{old}to\n{self.statements()}{self.change()}")
                raise
            if self.chance.random() < 0.2:
                self.weir("rescale", "job", str(self.chance.randint(1, 3)))
