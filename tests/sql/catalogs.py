"""The base of tests that send statements to a cluster's catalog."""

import json
from collections import Counter

from tokens import TokensTest

BY_SHOP = "SELECT shop, SUM(qty) AS qty, COUNT(*) AS sales FROM sales WHERE qty > 0 GROUP BY shop"
BY_REST = "SELECT MOD(qty, 5) AS rest, COUNT(*) AS shops, SUM(qty) AS qty, MIN(shop) AS shop FROM by_shop GROUP BY MOD(qty, 5)"


class CatalogTest(TokensTest):
    def attempt(self, statement, user="admin", node=0):
        """Returns the result, or a record with the error."""
        with self.open(user, "POST", "query", {"sql": statement}, node) as response:
            return json.load(response)

    def sql(self, statement, **sender):
        result = self.attempt(statement, **sender)
        self.assertNotIn("error", result, statement)
        return result["rows"]

    def refused(self, statement, why, **sender):
        self.assertIn(why, self.attempt(statement, **sender).get("error", "it succeeded"), statement)

    def names(self, what="TABLES", **sender):
        return [row[0] for row in self.sql(f"SHOW {what}", **sender)]

    def create_sales(self, **sender):
        options = f"'connector' = 'filesystem', 'path' = '{self.folder}/sales', 'format' = 'json', 'source.monitor-interval' = '50 ms'"
        self.sql(f"CREATE TABLE sales (shop STRING, qty INT, note STRING) WITH ({options})", **sender)

    def await_rows(self, query, rows, **sender):
        wanted, seen = sorted([str(value) for value in row] for row in rows), {}

        def has_them():
            seen.clear()
            seen.update(self.attempt(query, **sender))
            return "rows" in seen and sorted(seen["rows"], key=str) == sorted(wanted, key=str)

        try:
            self.wait_until(has_them, query)
        except AssertionError as error:
            self.fail(f"wanted {wanted}, got {seen}\n{self.weir('jobs', status=None)}\n{error}")

    def await_by_rest(self, **sender):
        shops = Counter(qty % 5 for qty in self.qty.values())
        groups = {rest: {shop: qty for shop, qty in self.qty.items() if qty % 5 == rest} for rest in shops}
        rows = [(rest, len(group), sum(group.values()), min(group)) for rest, group in groups.items()]
        self.await_rows("SELECT rest, shops, qty, shop FROM by_rest", rows, **sender)

    def leader(self):
        return next(int(node["name"][1:]) for node in json.loads(self.weir("nodes", "--json"))["nodes"] if node["leader"])

    def restart(self, *numbers):
        for number in numbers:
            self.kill(self.nodes[number])
        for number in numbers:
            self.nodes[number] = self.start(*self.nodes[number].args[1:])
        for number in numbers:
            address = self.environment["WEIR_NODE"].split(",")[number]
            self.wait_for(self.nodes[number], lambda node=address: self.completed("jobs", "--node", node).returncode == 0, "the node")
        self.wait_until(lambda: self.nodes_up() == len(self.nodes), "all nodes")
