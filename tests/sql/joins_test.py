"""Joins of more rows than a case has, against loops in Python: with a hot key, rows out of order, buckets that go, and kills in between."""

import bisect
import unittest
from collections import Counter, defaultdict, namedtuple
from datetime import datetime, timedelta

import written_rows
from effort import long_only
from harness import WEIR, WeirTest
from run import Run

Row = namedtuple("Row", "id k v second")
ROWS = 5000  # of each side, five a second of event time
WINDOWS = "a.window_start = b.window_start AND a.window_end = b.window_end"


def random_rows(chance):
    """Key 0 is hot. No row is late."""

    def key():
        return chance.choices([0, None, chance.randint(1, 400)], [2, 1, 17])[0]

    return [Row(i, key(), chance.randint(1, 9), i // 5 + chance.randint(0, 20)) for i in range(ROWS)]


def pairs(left, right, matches, kind):
    """The ids of a join's rows, where kind is inner, left, full, semi or anti."""
    by_key, found, partnered = defaultdict(list), [], set()
    for b in right:
        by_key[b.k].append(b)
    for a in left:
        partners = [b.id for b in by_key[a.k] if a.k is not None and matches(a, b)]
        partnered.update(partners)
        if kind not in ("semi", "anti"):
            found += [(a.id, b) for b in partners]
        if kind == "semi" if partners else kind in ("left", "full", "anti"):
            found.append((a.id, None))
    return found + [(None, b.id) for b in right if kind == "full" and b.id not in partnered]


def versions(left, right):
    history = defaultdict(list)
    for b in sorted(right, key=lambda b: b.second):
        history[b.k].append(b)
    for a in left:
        older = bisect.bisect_right([b.second for b in history[a.k]], a.second) if a.k is not None else 0
        yield a.id, history[a.k][older - 1].id if older else None


class Joins(WeirTest):
    def setUp(self):
        super().setUp()
        self.left, self.right = random_rows(self.chance), random_rows(self.chance)

    def table(self, name, rows, more=""):
        start = datetime(2025, 5, 6)
        lines = (f"{row.id},{'' if row.k is None else row.k},{row.v},{start + timedelta(seconds=row.second)}\n" for row in rows)
        (self.folder / name).write_text("".join(lines))
        return (
            f"CREATE TABLE {name} (id INT, k INT, v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts - INTERVAL '30' SECOND{more}) WITH ("
            f"'connector' = 'filesystem', 'path' = '{self.folder / name}', 'format' = 'csv', 'csv.null-literal' = '');\n"
        )

    def check(self, queries, form="json", prelude="", right_has=""):
        """Each query gives two ids, and comes with those that it must give."""
        text = prelude + self.table("l", self.left) + self.table("r", self.right, right_has)
        for view, table in ("a", "l"), ("b", "r"):
            text += f"CREATE VIEW {view} AS SELECT * FROM TUMBLE(TABLE {table}, DESCRIPTOR(ts), INTERVAL '1' MINUTE);\n"
        wanted = Counter()
        for number, (query, rows) in enumerate(queries):
            text += (
                f"CREATE TABLE q{number} (x INT, y INT) WITH ('connector' = 'filesystem', 'path' = '${{OUT}}/q{number}', "
                f"'format' = '{form}');\nINSERT INTO q{number} SELECT {query};\n"
            )
            wanted.update((f"q{number} ({form})", f'{{"x":{x},"y":{y}}}'.replace("None", "null")) for x, y in rows)
        (self.folder / "joins.sql").write_text(text)
        for mode in "straight", "killed":
            run = Run(self.folder / "joins.sql", self.folder / mode)
            status, said = run.weir(WEIR, 3) if mode == "straight" else run.killed_at_length(WEIR, self.chance, 2500, (0.3, 0.6))
            self.assertEqual(status, 0, said)
            self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)), mode)

    def joined(self, matches, kind):
        return pairs(self.left, self.right, matches, kind)

    def test_interval_joins_tell_of_each_lone_row_once(self):
        near = "l.k = r.k AND r.ts BETWEEN l.ts - INTERVAL '5' SECOND AND l.ts + INTERVAL '40' SECOND"
        self.check(
            [
                (
                    f"l.id, r.id FROM l FULL JOIN r ON {near} AND l.v > r.v",
                    self.joined(lambda a, b: -5 <= b.second - a.second <= 40 and a.v > b.v, "full"),
                )
            ]
        )

    def test_window_joins_of_every_kind(self):
        def together(a, b):
            return a.second // 60 == b.second // 60

        self.check(
            [
                (
                    f"a.id, b.id FROM a FULL JOIN b ON a.k = b.k AND a.v = b.v AND {WINDOWS}",
                    self.joined(lambda a, b: together(a, b) and a.v == b.v, "full"),
                ),
                (f"id, CAST(NULL AS INT) FROM a WHERE k IN (SELECT k FROM b WHERE {WINDOWS})", self.joined(together, "semi")),
                (
                    f"id, CAST(NULL AS INT) FROM a WHERE NOT EXISTS (SELECT * FROM b WHERE a.k = b.k AND a.v < b.v AND {WINDOWS})",
                    self.joined(lambda a, b: together(a, b) and a.v < b.v, "anti"),
                ),
            ]
        )

    def test_regular_joins_take_lone_rows_back(self):
        self.check(
            [
                (
                    "l.id, r.id FROM l FULL JOIN r ON l.k = r.k AND l.id BETWEEN r.id - 50 AND r.id + 50",
                    self.joined(lambda a, b: abs(a.id - b.id) <= 50, "full"),
                ),
                (
                    "id, CAST(NULL AS INT) FROM l WHERE NOT EXISTS (SELECT * FROM r WHERE l.k = r.k AND l.v > r.v + 4)",
                    self.joined(lambda a, b: a.v > b.v + 4, "anti"),
                ),
            ],
            "debezium-json",
        )

    def test_subqueries_find_partners_among_the_rows_of_a_hot_key(self):
        newest = "(SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY MOD(id, 3000) ORDER BY id DESC) AS n FROM {}) WHERE n = 1)"
        conditions = {
            "y.ts > x.ts AND y.ts < x.ts + INTERVAL '3' SECOND": lambda a, b: 0 < b.second - a.second < 3,
            "y.id - 4 <= x.id AND x.id + 2 <= y.id AND x.v <> y.v": lambda a, b: 2 <= b.id - a.id <= 4 and a.v != b.v,
            "y.id > x.id AND y.v = x.v + 1": lambda a, b: b.id > a.id and b.v == a.v + 1,
            "MOD(x.id + y.id, 701) = 0": lambda a, b: (a.id + b.id) % 701 == 0,
            "x.id + 2147483000 < y.id": lambda a, b: a.id > 647,  # wraps around
        }
        queries = []
        for number, (condition, matches) in enumerate(conditions.items()):
            word, kind = [("NOT EXISTS", "anti"), ("EXISTS", "semi")][number % 2]
            query = f"id, CAST(NULL AS INT) FROM {{}} x WHERE {word} (SELECT * FROM {{}} y WHERE x.k = y.k AND {condition})"
            queries.append((query.format("l", "r"), self.joined(matches, kind)))
            if number < 2:
                changing = query.format(newest.format("l"), newest.format("r"))
                queries.append((changing, pairs(self.left[-3000:], self.right[-3000:], matches, kind)))
        self.check(queries, "debezium-json")

    def test_a_temporal_join_takes_back_what_a_deduplication_has_replaced(self):
        self.right = [row for row in self.right if row.k is not None]
        newest = {row.id % 700: row for row in sorted(self.left, key=lambda row: row.second)}.values()
        last = "(SELECT * FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY MOD(id, 700) ORDER BY ts DESC) AS n FROM l) WHERE n = 1)"
        query = f"x.id, r.id FROM {last} x {{}} JOIN r FOR SYSTEM_TIME AS OF x.ts ON x.k = r.k"
        found = list(versions(newest, self.right))
        self.check(
            [(query.format("LEFT"), found), (query.format("INNER"), [(x, y) for x, y in found if y is not None])],
            "debezium-json",
            right_has=", PRIMARY KEY (k) NOT ENFORCED",
        )

    def test_a_temporal_join_takes_the_version_of_the_time(self):
        self.right = [row for row in self.right if row.k is not None]
        self.check(
            [("l.id, r.id FROM l LEFT JOIN r FOR SYSTEM_TIME AS OF l.ts ON l.k = r.k", versions(self.left, self.right))],
            right_has=", PRIMARY KEY (k) NOT ENFORCED",
        )

    def test_a_lookup_sees_the_whole_table_even_if_the_stream_reads_it_too(self):
        self.right = self.right[:1500]
        lookup = "s.id, r.id FROM (SELECT *, PROCTIME() AS seen FROM {}) s {} JOIN r FOR SYSTEM_TIME AS OF s.seen ON s.k = r.k AND {}"
        self.check(
            [
                (lookup.format("l", "LEFT", "r.v = 1 AND s.id > r.id"), self.joined(lambda a, b: b.v == 1 and a.id > b.id, "left")),
                (lookup.format("r", "", "s.v = r.v"), pairs(self.right, self.right, lambda a, b: a.v == b.v, "inner")),
            ]
        )

    def test_a_second_row_of_a_scalar_subquery_fails_the_job(self):
        (self.folder / "scalar.sql").write_text(
            self.table("l", self.left) + self.table("r", self.right) + "SELECT (SELECT v FROM r WHERE r.k = l.k) FROM l;"
        )
        status, said = Run(self.folder / "scalar.sql", self.folder / "run").weir(WEIR, 2)
        self.assertEqual(status, 1)
        self.assertIn("scalar.sql:3:8: a scalar subquery has more than one row", said)

    @long_only
    def test_wide_rows_come_back_whole_from_state_of_many_chunks(self):
        """Each row has 8 KB, so a side of the join lies on huge pages, and the rank's entries fill chunks of their checkpoints."""
        wide = "(SELECT id, k, REPEAT(CAST(id AS STRING), 2000) AS pad FROM l)"
        ranked = f"(SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY id DESC) AS place FROM {wide})"
        by_key = defaultdict(list)
        for row in reversed(self.left):
            by_key[row.k].append(row.id)
        self.check(
            [
                (
                    f"w.id, r.id FROM {wide} w JOIN r ON w.id = r.id - 1000 AND pad = REPEAT(CAST(w.id + 0 * r.id AS STRING), 2000)",
                    [(number, number + 1000) for number in range(ROWS - 1000)],
                ),
                (
                    f"id, CAST(place AS INT) FROM {ranked} WHERE place <= 3 AND pad = REPEAT(CAST(id + 0 * place AS STRING), 2000)",
                    [(number, place) for numbers in by_key.values() for place, number in enumerate(numbers[:3], 1)],
                ),
            ],
            form="debezium-json",
        )

    def test_rules_that_save_state_change_no_row(self):
        self.right = list({row.k: row for row in self.right[::-1] if row.k is not None}.values())[::-1]
        self.right.sort(key=lambda row: row.id)
        self.check(
            [
                ("l.id, r.id FROM l JOIN r ON l.k = r.k WHERE r.v < 5", self.joined(lambda a, b: b.v < 5, "inner")),
                (
                    "l.id, r.id FROM l JOIN r ON l.k = r.k AND l.ts <= r.ts + INTERVAL '1' MINUTE",
                    self.joined(lambda a, b: a.second <= b.second + 60, "inner"),
                ),
            ],
            prelude="SET 'late-rows' = 'none';\n",
            right_has=", PRIMARY KEY (k) NOT ENFORCED",
        )


if __name__ == "__main__":
    unittest.main()
