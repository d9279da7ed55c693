#!/usr/bin/env python3
"""Materialized views on real nodes, read by `weir query` and over HTTP while their job is fed, rescaled and killed."""

import contextlib
import http.client
import json
import resource
import unittest
from pathlib import Path

import cluster_test
from effort import long_only
from harness import is_sanitized
from run import SECONDS

VIEWS = """
CREATE MATERIALIZED VIEW by_shop AS SELECT shop, SUM(qty) AS qty, COUNT(*) AS sales FROM sales WHERE qty > 0 GROUP BY shop;
CREATE MATERIALIZED VIEW sold AS SELECT shop, qty FROM sales WHERE qty > 0;
"""
COUNTED = """
CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '3000', 'fields.n.min' = '0', 'fields.n.max' = '999999');
CREATE MATERIALIZED VIEW each_one AS SELECT n FROM numbers;
CREATE MATERIALIZED VIEW by_rest AS SELECT MOD(n, 97) AS rest, COUNT(*) AS c, SUM(n) AS s FROM numbers GROUP BY MOD(n, 97);
"""
ENDLESS = "SELECT MAX(a.qty + b.qty + c.qty + d.qty + e.qty) FROM sold a, sold b, sold c, sold d, sold e"
SAME_TWICE = "SELECT * FROM (SELECT COUNT(*), SUM(n) FROM each_one) a, (SELECT SUM(c), SUM(s) FROM by_rest) b"


def query_processes(node):
    """The clock ticks that each has run for, by its number."""
    found = {}
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            name, _, rest = stat.read_text().partition(") ")
            fields = rest.split()
            if name.endswith("(weir query") and int(fields[1]) == node.pid:
                found[int(stat.parent.name)] = int(fields[11]) + int(fields[12])
    return found


def wait_for_queries(test, node, count):
    """Returns the processes of so many queries that compute. One that has just answered runs on, but for less than four ticks."""
    before = query_processes(node)

    def computing():
        return {process for process, ticks in query_processes(node).items() if ticks >= before.get(process, 0) + 4}

    test.wait_until(lambda: len(computing()) == count, f"{count} queries")
    return computing()


class ViewTest(cluster_test.ClusterTest):
    def rows(self, sql):
        """None while the query fails."""
        said = self.weir("query", sql, "--json", status=None)
        return json.loads(said)["rows"] if said.startswith("{") else None

    def send(self, body, **headers):
        """Returns the connection, without waiting for the answer."""
        connection = http.client.HTTPConnection(self.environment["WEIR_NODE"].split(",")[0], timeout=SECONDS)
        self.addCleanup(connection.close)
        connection.request("POST", "/api/v1/query", json.dumps(body), {"Content-Type": "application/json", **headers})
        return connection

    def post(self, body, **headers):
        with contextlib.closing(self.send(body, **headers)) as connection:
            response = connection.getresponse()
            self.assertIsNone(response.getheader("Access-Control-Allow-Origin"))
            return response.status, json.load(response)

    def wait_for_shops(self):
        wanted = [[shop, str(self.qty[shop]), str(self.sales[shop])] for shop in sorted(self.sales)]
        self.wait_until(lambda: self.rows("SELECT * FROM by_shop ORDER BY shop") == wanted, "the view")
        return wanted


class Reading(ViewTest):
    def step(self):
        self.sell()
        wanted = self.wait_for_shops()
        self.wait_until(lambda: self.rows("SELECT shop, SUM(qty), COUNT(*) FROM sold GROUP BY shop ORDER BY shop") == wanted, "the rows")

    def test_views_stay_exact_through_every_change(self):
        self.start_nodes(3)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "3")
        self.step()
        self.sell()
        self.assertIn("done", self.weir("rescale", "shops", "4"))
        self.step()
        self.sell()
        self.nodes[1].kill()
        self.step()
        self.weir("upgrade", "shops", self.script("renamed.sql", VIEWS.replace("AS sales", "AS n")))
        self.step()
        filtered = self.script("filtered.sql", VIEWS.replace("qty > 0;", "qty > 3;"))
        self.assertIn("pass --accept 'view/sold'", self.weir("upgrade", "shops", filtered, "--backfill=off", status=2))
        self.assertIn(
            "--drop-state",
            self.weir(
                "upgrade", "shops", self.script("other.sql", VIEWS.replace("shop, qty", "shop, -qty AS qty")), "--backfill=off", status=None
            ),
        )
        self.step()
        saved = str(self.folder / "saved")
        self.weir("savepoint", "shops", saved, "--wait")
        self.wait_until(lambda: self.rows("SHOW VIEWS") == [], "the end of the views")
        self.weir("submit", "shops.sql", "--from-savepoint", saved, "--parallelism", "2")
        self.step()

    def test_all_views_of_a_job_show_the_same_cut(self):
        self.start_nodes(2)
        self.weir("submit", self.script("counted.sql", COUNTED), "--parallelism", "3")
        seen = set()

        def look():
            rows = self.rows(SAME_TWICE)
            if rows and rows[0][0] != "0":
                self.assertEqual(rows[0][:2], rows[0][2:])
                seen.add(rows[0][0])
            return len(seen) >= 12

        self.wait_until(look, "twelve cuts")

    def test_a_view_of_many_pages_is_read_whole(self):
        self.start_nodes(1)
        (self.folder / "sales/many.json").write_text("".join(f'{{"shop": "{i}", "qty": {i}}}\n' for i in range(1, 120_001)))
        self.weir("submit", self.script("many.sql", "CREATE MATERIALIZED VIEW sold AS SELECT * FROM sales;"), "--parallelism", "1")
        self.wait_until(lambda: self.rows("SELECT COUNT(*), MAX(qty) FROM sold") == [["120000", "120000"]], "all rows")
        self.assertIn("exceeds 100,000 rows", self.weir("query", "SELECT qty FROM sold", status=2))
        self.assertEqual(len(self.rows("SELECT a.qty FROM sold a, sold b LIMIT 3 OFFSET 1")), 3)
        self.assertEqual(self.rows("SELECT qty FROM sold ORDER BY qty DESC LIMIT 1"), [["120000"]])
        self.assertEqual(self.rows("SET 'read' = 'live'; SELECT COUNT(*) FROM sold"), [["120000"]])

    @long_only
    def test_rows_are_found_by_their_values_while_they_change(self):
        self.start_nodes(1)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "1")
        for turn in range(1, 4):
            shops = [str(shop) for shop in self.chance.sample(range(50_000 * turn), 40_000)]
            (self.folder / "sales/.next").write_text("".join(f'{{"shop": "{shop}", "qty": {turn}}}\n' for shop in shops))
            (self.folder / "sales/.next").rename(self.folder / f"sales/{turn}.json")
            self.qty.update(dict.fromkeys(shops, turn))
            total = [[str(self.qty.total())]]
            self.wait_until(lambda total=total: self.rows("SELECT SUM(qty) FROM by_shop") == total, "the sales")
            asked = sorted(str(shop) for shop in self.chance.sample(range(60_000), 300))
            found = self.rows(f"SELECT shop, qty FROM by_shop WHERE shop IN {tuple(asked)} ORDER BY shop")
            self.assertEqual(found, [[shop, str(self.qty[shop])] for shop in asked if shop in self.qty])
            for qty in 1, 6:  # many rows, and few
                count = sum(sold == qty for sold in self.qty.values())
                self.assertEqual(self.rows(f"SELECT COUNT(*) FROM by_shop WHERE qty = {qty}"), [[str(count)]])
            self.assertEqual(self.rows(f"SELECT qty FROM sold WHERE qty = {turn} AND shop = '{shops[0]}'"), [[str(turn)]])
            self.assertEqual(self.rows("SELECT * FROM by_shop WHERE shop = CAST(NULL AS STRING)"), [])

    def test_live_rows_need_no_checkpoint(self):
        self.start_nodes(1)
        said = self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "2", "--checkpoint-interval", "1h")
        self.assertIn("SET 'table.exec.state.ttl' to make it expire; the TTL does not apply to materialized views", said)
        self.wait_until(lambda: self.rows("SELECT COUNT(*) FROM sold") == [["0"]], "the checkpoint that a query asks for")
        self.sell()
        count = {"sql": "SELECT COUNT(*) FROM sold"}
        self.wait_until(lambda: self.post({**count, "live": True})[1]["rows"] == [[str(self.sales.total())]], "the live rows")
        self.assertEqual(self.weir("query", "--live", count["sql"]).split()[1], str(self.sales.total()))
        self.assertEqual(self.post({**count, "live": True})[1]["cuts"], [])
        self.assertIn("'checkpoint' or 'live'", self.weir("query", "SET 'read' = 'now'; SELECT 1", status=2))
        self.assertNotIn("ttl", self.weir("submit", self.script("kept.sql", "CREATE MATERIALIZED VIEW kept AS SELECT * FROM sales;")))

    def test_a_query_reads_views_and_nothing_else(self):
        self.start_nodes(1)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "1")
        self.step()
        self.assertEqual(self.rows("SHOW VIEWS"), [["by_shop", "1"], ["sold", "1"]])
        self.assertEqual(self.rows("DESCRIBE sold"), [["shop", "STRING"], ["qty", "INT"]])
        self.assertEqual(self.rows("SELECT NULLIF(qty, qty), qty FROM sold ORDER BY qty DESC LIMIT 2"), [[None, "10"]] * 2)
        self.assertEqual(self.weir("query", "SELECT DISTINCT qty FROM sold WHERE qty > 8 ORDER BY qty").split(), ["qty", "9", "10"])
        self.assertEqual(self.weir("query", "SELECT NULLIF(1, 1) AS a, U&'\\001b[2J' AS b").split(), ["a", "b", "NULL", "?[2J"])
        for sql, refusal in [
            ("SELECT * FROM sales", "query:1:15"),
            ("SELECT qtty FROM sold", "did you mean 'qty'"),
            ("USE other", "only read materialized views"),
            ("SELECT * FROM sold /*+ OPTIONS('connector' = 'filesystem', 'path' = 'sales', 'format' = 'json') */", "filesystem"),
            ("SELECT 1; SELECT 2", "a single statement"),
            ("SELECT CAST(shop AS INT) FROM sold", "shop "),
        ]:
            self.assertIn(refusal, self.weir("query", sql, status=2))

        _, answer = self.post({"sql": "SELECT MAX(qty) AS most FROM sold"})
        self.assertEqual((answer["columns"], answer["rows"], answer["cuts"][0]["job"]), ([{"name": "most", "type": "INT"}], [["10"]], 1))

        self.weir("submit", self.script("again.sql", VIEWS), "--parallelism", "1")
        self.wait_until(lambda: self.rows("SELECT MAX(qty) FROM job_2.sold") == [["10"]], "the second job")
        for name, job in 2 * [("sold", 1), ("again.sold", 2), ("shops.sold", 1)]:
            _, answer = self.post({"sql": f"SELECT COUNT(*) FROM {name}"})
            self.assertEqual(answer["cuts"][0]["job"], job)
            self.assertEqual(["job_2.sold" in notice for notice in answer["notices"]], [True] * (name == "sold"))


class Limits(ViewTest):
    def start_job(self, *options):
        self.start_nodes(1, *options)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "1")
        self.sell()
        self.wait_for_shops()

    def test_a_query_that_is_too_large_ends_alone(self):
        self.start_job()
        for sql, refusal in [
            ("SELECT 1" + " " * 65_536, "exceeds the limit of 64 KiB"),
            ("SELECT " + "(" * 30_000, "query:1:"),
            ("SELECT REPEAT(shop, 100000) FROM sold", "64 MiB"),
        ]:
            status, answer = self.post({"sql": sql})
            self.assertEqual(status, 400)
            self.assertIn(refusal, answer["error"])
        self.wait_for_shops()

    @unittest.skipIf(is_sanitized(), "a sanitizer aborts where an allocation would throw")
    def test_a_query_that_exceeds_its_memory_ends_alone(self):
        """A busy machine can take longer than a query's timeout to fill 1 GiB, so the test lowers the limit of the idle processes."""
        self.start_job()
        self.wait_until(lambda: self.rows("SELECT MAX(qty) FROM sold") and query_processes(self.nodes[0]), "a query process")
        for process in query_processes(self.nodes[0]):
            used = int(Path(f"/proc/{process}/statm").read_text().split()[5]) * resource.getpagesize()
            limit, _ = resource.prlimit(process, resource.RLIMIT_DATA, (used + (96 << 20),) * 2)  # the planner needs 64 MiB
            self.assertTrue(1 << 30 <= limit <= used + (1 << 30), limit)
        status, answer = self.post({"sql": "SELECT MAX(REPEAT(REPEAT(shop, 1000), 1001)), MIN(REPEAT(REPEAT(shop, 1000), 1002)) FROM sold"})
        self.assertEqual(status, 400)
        self.assertIn("memory limit of 1 GiB", answer["error"])
        self.wait_for_shops()

    @long_only
    def test_queries_end_when_their_clients_go_and_others_are_told_to_wait(self):
        self.start_job()
        clients = [self.send({"sql": ENDLESS}) for _ in range(4)]
        busy = wait_for_queries(self, self.nodes[0], 4)
        status, answer = self.post({"sql": "SELECT 1"})
        self.assertEqual((status, answer["error"]), (503, "this node is already running its limit of 4 concurrent queries; try again"))
        for client in clients[1:]:
            client.close()
        self.wait_until(lambda: len(busy & set(query_processes(self.nodes[0]))) == 1, "the end of three queries")
        self.assertEqual(self.rows("SELECT 1"), [["1"]])
        self.assertIn("timeout of 10 s", json.load(clients[0].getresponse())["error"])

    def test_a_query_wants_the_token(self):
        (self.folder / "token").write_text("aTokenOfEnoughLetters")
        (self.folder / "token").chmod(0o600)
        self.environment["WEIR_TOKEN"] = "aTokenOfEnoughLetters"
        self.start_nodes(1, "--token-file", "token")
        query = {"sql": "SELECT 1"}
        self.assertEqual(self.post(query)[0], 401)
        self.assertEqual(self.post(query, Authorization="Bearer aTokenOfEnoughLetter")[0], 401)
        self.assertEqual(self.post(query, Authorization="Bearer aTokenOfEnoughLetters")[1]["rows"], [["1"]])

    def test_a_page_of_another_origin_reads_nothing(self):
        self.start_nodes(1)
        query = {"sql": "SELECT 1"}
        for headers in {"Origin": "http://other.example"}, {"Origin": "null"}, {"Origin": "http://other.example", "Host": "other.example"}:
            self.assertEqual(self.post(query, **headers)[0], 403)
        self.assertEqual(self.post(query, Origin="http://" + self.environment["WEIR_NODE"])[0], 200)


if __name__ == "__main__":
    unittest.main()
