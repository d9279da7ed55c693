#!/usr/bin/env python3
"""Materialized views on real nodes, read by `weir query` and over HTTP while their job is fed, rescaled and killed."""

import json
import unittest
import urllib.request

import cluster_test

VIEWS = """
CREATE MATERIALIZED VIEW by_shop AS SELECT shop, SUM(qty) AS qty, COUNT(*) AS sales FROM sales WHERE qty > 0 GROUP BY shop;
CREATE MATERIALIZED VIEW sold AS SELECT shop, qty FROM sales WHERE qty > 0;
"""
COUNTED = """
CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '3000', 'fields.n.min' = '0', 'fields.n.max' = '999999');
CREATE MATERIALIZED VIEW each_one AS SELECT n FROM numbers;
CREATE MATERIALIZED VIEW by_rest AS SELECT MOD(n, 97) AS rest, COUNT(*) AS c, SUM(n) AS s FROM numbers GROUP BY MOD(n, 97);
"""


class ViewTest(cluster_test.ClusterTest):
    def rows(self, sql):
        """None while the query fails."""
        said = self.weir("query", sql, "--json", status=None)
        return json.loads(said)["rows"] if said.startswith("{") else None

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
        self.assertIn("wants --accept 'view/sold'", self.weir("upgrade", "shops", filtered, status=2))
        self.assertIn(
            "--drop-state",
            self.weir("upgrade", "shops", self.script("other.sql", VIEWS.replace("shop, qty", "shop, -qty AS qty")), status=None),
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
            rows = self.rows("SELECT * FROM (SELECT COUNT(*), SUM(n) FROM each_one) a, (SELECT SUM(c), SUM(s) FROM by_rest) b")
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
        self.assertIn("more than 100,000 rows", self.weir("query", "SELECT qty FROM sold", status=2))
        self.assertRegex(self.weir("query", "SELECT MAX(a.qty + b.qty) FROM sold a, sold b", status=2), "longer than the 10 s")

    def test_a_query_reads_views_and_nothing_else(self):
        self.start_nodes(1)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "1")
        self.step()
        self.assertEqual(self.rows("SHOW VIEWS"), [["by_shop", "1"], ["sold", "1"]])
        self.assertEqual(self.rows("DESCRIBE sold"), [["shop", "STRING"], ["qty", "INT"]])
        self.assertEqual(self.rows("SELECT NULLIF(qty, qty), qty FROM sold ORDER BY qty DESC LIMIT 2"), [[None, "10"]] * 2)
        self.assertEqual(self.weir("query", "SELECT DISTINCT qty FROM sold WHERE qty > 8 ORDER BY qty").split(), ["qty", "9", "10"])
        for sql, refusal in [
            ("SELECT * FROM sales", "query:1:15"),
            ("SELECT qtty FROM sold", "did you mean 'qty'"),
            ("CREATE TABLE t (a INT) WITH ('connector' = 'datagen')", "only reads materialized views"),
            ("SELECT * FROM sold /*+ OPTIONS('connector' = 'filesystem', 'path' = 'sales', 'format' = 'json') */", "filesystem"),
            ("SELECT 1; SELECT 2", "one statement"),
            ("SELECT CAST(shop AS INT) FROM sold", "shop "),
        ]:
            self.assertIn(refusal, self.weir("query", sql, status=2))

        request = urllib.request.Request(
            f"http://{self.environment['WEIR_NODE']}/api/v1/query",
            b'{"sql": "SELECT MAX(qty) AS most FROM sold"}',
            {"Content-Type": "application/json"},
        )
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as response:
            answer = json.load(response)
        self.assertEqual((answer["columns"], answer["rows"], answer["cuts"][0]["job"]), ([{"name": "most", "type": "INT"}], [["10"]], 1))

        self.weir("submit", self.script("again.sql", VIEWS), "--parallelism", "1")
        self.wait_until(lambda: self.rows("SELECT MAX(qty) FROM job_2.sold") == [["10"]], "the second job")
        self.assertIn("write job_1.sold or job_2.sold", self.weir("query", "SELECT * FROM sold", status=2))


if __name__ == "__main__":
    unittest.main()
