#!/usr/bin/env python3
"""Reads that the tasks of a view answer themselves, and the views of jobs that share a name, have failed, or are down."""

import json
import os
import signal
import unittest
from collections import Counter

from effort import effort
from views_test import VIEWS, ViewTest, query_processes

KINDS = """
CREATE TABLE things (id BIGINT, small SMALLINT, name STRING, price DECIMAL(9, 2), wide DECIMAL(30, 1), part DOUBLE, tags ARRAY<INT>,
  born DATE, seen TIMESTAMP(3), fine TIMESTAMP(6), open_now BOOLEAN, instant AS CAST(seen AS TIMESTAMP_LTZ(3)))
WITH ('connector' = 'filesystem', 'path' = '{folder}/things', 'format' = 'json', 'source.monitor-interval' = '1 s');
CREATE MATERIALIZED VIEW every_row AS SELECT * FROM things;
CREATE MATERIALIZED VIEW by_key AS SELECT id, name, MAX(small) AS small FROM things GROUP BY name, id;
"""
TIMES = ["2025-01-01 00:00:00", "2025-01-01 00:00:00.5", "1969-12-31 23:59:59.999"]
STORED = {
    "id": [*range(-20, 200), 2**63 - 1, -(2**63)],
    "small": [-32768, -1, 0, 1, 300],
    "name": ["", "a", "a ", "it's", "größe", "1", "z" * 200, "z" * 9, "a_b", "a\nb", "a%", "a\\b"],
    "price": [-0.5, 0, 1, 12.55, 12.56],
    "wide": [-(10**25), 0, 1, 10**25],
    "part": [-0.0, 0.0, 0.1, 1.0, 12.55, "NaN"],
    "tags": [[], [1, 2]],
    "born": ["1969-12-31", "2025-01-01"],
    "seen": TIMES,
    "fine": [*TIMES, "2025-01-01 00:00:00.000001"],
    "open_now": [True, False],
}
NUMBERS = ["0", "1", "-1", "7", "150", "0.1", "1.0", "-0.5", "12.55", "12.555", "70000", str(2**63 - 1), str(10**25), "1.2.3"]
MOMENTS = [*STORED["fine"], "2025-01-01", "2025-01-01 00:00:00.5004", "2025-02-30", "1969-12-31", "2025-01-01T00:00:00+01:00"]
MOMENTS += ["2025-01-01 01:00:00.5+01", "2025-01-01 +00", "2025-01-01 00:00:00.0000006Z"]
PATTERNS = ["b", "%", "a%", "%ö%e", "_", "a\\_b", "%\\%", "a\\\\b", "z%zz"]
NUMBER_FORMS = ["{}", "{}", "{}", "'{}'", "CAST({} AS BIGINT)", "'{}'::smallint", "'{}'::numeric", "CAST({} AS DECIMAL(4, 1))"]
ASKED = {  # the values and the forms in which a column is compared
    **dict.fromkeys(["id", "small", "price", "wide", "part"], (NUMBERS, NUMBER_FORMS)),
    **dict.fromkeys(
        ["born", "seen", "fine", "instant"],
        (MOMENTS, ["'{}'", "DATE '{}'", "TIMESTAMP '{}'", "CAST('{}' AS TIMESTAMP)", "'{}'::timestamptz"]),
    ),
    "name": (
        [name.replace("'", "''") for name in STORED["name"]] + PATTERNS,
        ["'{}'", "CAST('{}' AS STRING)", "CAST('{}' AS CHAR(2))", "'{}'::varchar(2)"],
    ),
    "open_now": (["true", "false"], ["{}", "'{}'"]),
}
TESTS = ["# = ?", "# = ?", "# <> ?", "# < ?", "? < #", "# <= ?", "# >= ?", "# IN (?, ?)", "# BETWEEN ? AND ?", "# IS NULL", "# IS NOT NULL"]
TESTS += ["# NOT IN (?, ?)", "# = ANY (ARRAY[?, ?])", """# = ANY ('{{"{}","{}"}}')""", "# <> ALL (ARRAY[?])", "NOT # = ?"]
TESTS += ["(#, id) > (?, 50)", "(#, small) <= (?, 0)", "(small, #) IN ((1, ?), (0, ?))", "(# = ? OR # = ? AND small > 0)"]
TESTS += ["# NOT BETWEEN ? AND ?", "NOT (# < ? OR small = 1)", "(small, #) NOT IN ((1, ?), (0, ?))", "(small, #, id) >= (0, ?, 9)"]
TESTS += ["NOT # <> ALL (ARRAY[?, ?])", "(? = ? OR # IS NULL)", "(# > ? AND open_now IS FALSE)"]
LIKES = ["# LIKE ?", "# NOT LIKE ?", "CAST(# AS STRING) LIKE ?"]
ITEMS = ["*", "name, v.id AS n", "id / -2 AS small, UPPER(name) || '!'", "name AS id, id AS name", "1, CAST(small AS STRING)"]
SHARES = "CREATE MATERIALIZED VIEW shares AS SELECT SUM(100 / (qty + 1)) AS total FROM sales;"


def random_queries(chance):
    """Returns queries of one shape, each with a reference whose conditions cannot be pushed down."""
    view, columns = chance.choice([("every_row", list(ASKED))] * 3 + [("by_key", ["id", "name"])])
    items = chance.choice([*ITEMS, "COUNT(*)", "COUNT(name)", "MAX(id)"])
    tested = [
        (column, chance.choice(ASKED[column][1]), chance.choice(LIKES if column == "name" and chance.random() < 0.4 else TESTS))
        for column in chance.sample(columns, chance.choice([1, 1, 2]))
    ]
    keys = (key + chance.choice(["", " DESC", " NULLS FIRST", " DESC NULLS FIRST"]) for key in chance.sample([*columns, "2", "v.id"], 2))
    order = "ORDER BY " + ", ".join(keys)
    ending = chance.choice(["", order, order + " LIMIT {}", order + " LIMIT {} OFFSET {}", "LIMIT {} OFFSET {}"]) if items in ITEMS else ""
    connective = chance.choice([" AND ", " OR "])
    for _ in range(4):
        where = connective.join(
            test.replace("#", column).replace("?", form).format(*chance.choices(ASKED[column][0], k=2)) for column, form, test in tested
        )
        rest = ending.format(*chance.choices([0, 1, 7, 400], k=2))
        yield (
            f"SELECT {items} FROM {view} v WHERE {where} {rest}",
            f"SELECT {items} FROM {view} v WHERE CAST(({where}) AS STRING) IN ('TRUE', 'true') {rest}",
        )


class ThingsTest(ViewTest):
    def submit_things(self):
        things = [{column: self.chance.choice([*values, None]) for column, values in STORED.items()} for _ in range(1700)]
        self.things = things + things[:50]
        (self.folder / "things").mkdir()
        (self.folder / "things/1.json").write_text("".join(json.dumps(thing) + "\n" for thing in self.things))
        self.weir("submit", self.script("things.sql", KINDS.format(folder=self.folder)), "--parallelism", "3")
        self.wait_until(lambda: self.rows("SELECT COUNT(*) FROM every_row") == [["1750"]], "the rows")

    def uncached(self, query):
        return f"/* x{self.chance.getrandbits(64)} */ {query}"

    def end_query_processes(self):
        for process in query_processes(self.nodes[0]):
            os.kill(process, signal.SIGKILL)
        return set(query_processes(self.nodes[0]))


class DirectReads(ThingsTest):
    def answer(self, sql):
        status, answer = self.post({"sql": sql})
        return (answer["columns"], answer["rows"]) if status == 200 else status

    def test_tasks_and_the_query_engine_give_the_same_answers(self):
        self.start_nodes(2)
        self.submit_things()
        for _ in range(effort(60, 1000)):
            for query, reference in random_queries(self.chance):
                wanted = self.answer(reference)
                if wanted == 400:  # an invalid cast fails only if a row reaches it
                    wanted = self.answer(self.uncached(query))
                self.assertEqual(self.answer(query), wanted, query)

        lookup = "SELECT id, name FROM by_key /* 'a comment' 1 */ WHERE name = 'a' AND id = {} LIMIT {}"
        others = [
            "SELECT 1",
            "SELECT COUNT(1) FROM every_row WHERE NOT open_now",
            "SELECT id FROM every_row LIMIT 700",
            "SELECT name FROM public.every_row WHERE name LIKE 'a%' OR id NOT IN (1, 2) ORDER BY price DESC, 1 LIMIT 5 OFFSET 2",
            "SELECT * FROM by_key WHERE (id, name) IN ((1, 'a'), (2, '1'))",
            "SELECT id FROM every_row WHERE 1 = 1 AND NOT (id BETWEEN 0 AND 190 OR CAST(small AS BIGINT) = 1) AND open_now IS TRUE",
            "SELECT a AS b, b AS a FROM by_key AS v (a, b, c) WHERE 5 > a ORDER BY a, b",
            lookup.format(1, 0),
        ]
        first = [self.answer(sql) for sql in others]
        ended = self.end_query_processes()
        self.assertEqual([self.answer(sql) for sql in others], first)
        for key in range(-20, 60):
            exists = any((thing["id"], thing["name"]) == (key, "a") for thing in self.things)
            self.assertEqual(self.answer(lookup.format(key, 5))[1], [[str(key), "a"]] * exists)
        self.assertEqual(set(query_processes(self.nodes[0])), ended, "a lookup has started a process")
        self.assertEqual(self.answer("SELECT 2")[1], [["2"]])

        for _ in range(effort(60, 2000)):  # a mutated text gets the answer that it gets without a cached plan
            text = lookup.format(self.chance.randrange(60), 5)
            at = self.chance.randrange(len(text))
            text = (
                text[:at]
                + self.chance.choice(["'", "''", "-", "--", "1", ".", "$1", "`", "\0", "e", ""])
                + text[at + self.chance.randrange(2) :]
            )
            self.assertEqual(self.answer(text), self.answer(self.uncached(text)), text)

    def test_ranges_and_first_rows_stay_exact_while_the_rows_change(self):
        self.start_nodes(1)
        view = "CREATE MATERIALIZED VIEW v AS SELECT shop, NULLIF(SUM(qty), 0) AS qty FROM sales GROUP BY shop;"
        self.weir("submit", self.script("v.sql", view), "--parallelism", "1")
        draw, model = self.chance.randrange, Counter()
        for turn, count in enumerate([30_000, 300, 300, 9000, *effort([], [300, 2000] * 5)]):
            sales = [(f"shop {draw(40_000)}", draw(-99, 99) * 1000) for _ in range(count)] + [("turn", 1)]
            (self.folder / "sales/.new").write_text("".join(f'{{"shop": "{shop}", "qty": {qty}}}\n' for shop, qty in sales))
            (self.folder / "sales/.new").rename(self.folder / f"sales/{turn}.json")
            for shop, qty in sales:
                model[shop] += qty
            self.wait_until(lambda: self.rows("SELECT qty FROM v WHERE shop = 'turn'") == [[str(model["turn"])]], "the rows")
            by_name = sorted(model)
            by_qty = sorted(by_name, key=lambda shop: (model[shop] == 0, -model[shop]))
            for _ in range(4):
                low, name, limit = draw(-99, 99) * 1000, self.chance.choice(by_name), draw(300)
                for rest, wanted in [
                    (
                        f"WHERE qty BETWEEN {low} AND {low + 2000} ORDER BY shop",
                        [s for s in by_name if model[s] and 0 <= model[s] - low <= 2000],
                    ),
                    (f"WHERE shop > '{name}' ORDER BY shop LIMIT {limit}", [s for s in by_name if s > name][:limit]),
                    (
                        f"WHERE shop <= '{name}' ORDER BY qty DESC, shop LIMIT 9 OFFSET {limit}",
                        [s for s in by_qty if s <= name][limit:][:9],
                    ),
                    (f"ORDER BY qty, shop DESC LIMIT {limit}", by_qty[::-1][:limit]),
                ]:
                    self.assertEqual(self.answer(f"SELECT shop FROM v {rest}")[1], [[shop] for shop in wanted], rest)

    def test_a_cached_plan_follows_the_view_to_other_columns(self):
        self.start_nodes(1)
        self.sell()
        for job, items, row in (1, "shop, qty", ["shop 3", "3"]), (2, "qty, 'new' AS more, shop", ["3", "new", "shop 3"]):
            self.weir("submit", self.script("sold.sql", f"CREATE MATERIALIZED VIEW sold AS SELECT {items} FROM sales;"))
            query = "SELECT * FROM sold WHERE shop = 'shop 3' AND qty = 3"
            self.wait_until(lambda query=query: self.rows(query), "the view")
            self.assertEqual(self.rows(query), [row])
            self.weir("cancel", str(job), "--wait", status=None)
            self.assertIn("there is no table or view", self.weir("query", query, status=2))


class JobsThatAreDown(ViewTest):
    def test_a_restarted_job_shows_the_checkpoint_that_it_has_restored(self):
        self.start_nodes(1)
        self.sell()
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "2", "--checkpoint-interval", "1h")
        self.wait_until(lambda: self.rows("SET 'read' = 'live'; SELECT * FROM by_shop"), "the rows")
        query = {"sql": "SELECT * FROM by_shop ORDER BY shop"}
        before = self.post(query)[1]
        self.sell()
        self.kill(self.nodes[0])
        self.start(*self.nodes[0].args[1:])
        self.wait_until(self.nodes_up, "the node")
        self.assertEqual(self.post(query)[1]["rows"], before["rows"])

    def test_the_views_of_a_failed_job_show_its_last_checkpoint(self):
        self.start_nodes(2)
        self.weir("submit", self.script("shops.sql", VIEWS + SHARES), "--parallelism", "2")
        self.sell()
        self.wait_for_shops()
        self.weir("rescale", "shops", "3")
        self.sell()
        wanted = self.wait_for_shops()
        (self.folder / "sales/.bad").write_text('{"shop": "shop 1", "qty": -1}\n')
        (self.folder / "sales/.bad").rename(self.folder / "sales/bad.json")
        self.wait_until(lambda: self.job("shops")["status"] == "failed", "the failure")
        for live in False, True, True:
            _, answer = self.post({"sql": "SELECT * FROM by_shop", "live": live})
            self.assertEqual(sorted(answer["rows"]), wanted)
            self.assertIn("job 1 (shops) has failed", answer["notices"][0])

        for node in self.nodes:
            self.kill(node)
        self.nodes = [self.start(*node.args[1:]) for node in self.nodes]
        self.wait_for_shops()
        self.assertEqual(self.rows("SELECT COUNT(*) FROM sold"), [[str(self.sales.total())]])

        self.weir("submit", self.script("mended.sql", VIEWS), "--parallelism", "1")
        self.sell()
        self.wait_for_shops()
        self.assertEqual(self.rows("SELECT * FROM shops.by_shop ORDER BY shop"), wanted)
        self.weir("forget", "shops")
        self.assertEqual(self.rows("SHOW VIEWS"), [["by_shop", "2"], ["sold", "2"]])

    def test_a_restarted_node_names_the_job_that_cannot_run(self):
        self.start_nodes(1)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "2")
        self.sell()
        self.wait_for_shops()
        self.kill(self.nodes[0])
        words = self.nodes[0].args[1:]
        words[words.index("--slots") + 1] = "1"
        self.start(*words)
        self.wait_until(self.nodes_up, "the node")
        status, answer = self.post({"sql": "SELECT * FROM by_shop"})
        self.assertEqual(status, 503, answer)
        self.assertRegex(answer["error"], r"job 1 \(shops\) is \w+")


if __name__ == "__main__":
    unittest.main()
