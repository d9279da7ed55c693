"""A folder of sales that grows, a script that sums them by shop, and what that must write: for tests of jobs that run on."""

import json
from collections import Counter

import written_rows
from harness import WeirTest

TABLES = """
CREATE TABLE sales (shop STRING, qty INT)
WITH ('connector' = 'filesystem', 'path' = '{folder}/sales', 'format' = 'json', 'source.monitor-interval' = '50 ms');
CREATE TABLE totals (shop STRING, qty INT, sales BIGINT)
WITH ('connector' = 'filesystem', 'path' = '{folder}/totals', 'format' = 'debezium-json',
  'sink.rolling-policy.rollover-interval' = '50 ms');
"""
TOTALS = "INSERT INTO totals SELECT shop, SUM(qty), COUNT(*) FROM sales WHERE qty > 0 AND shop <> 'none' GROUP BY shop;"
RENAMED = (
    "INSERT INTO totals SELECT s.shop AS place, SUM(s.qty), COUNT(*) AS n FROM sales s WHERE shop <> 'none' AND qty > 0 GROUP BY s.shop;"
)
FILTERED = TOTALS.replace("qty > 0", "qty > 5")
STATE = "totals/group by sales.shop"


class ShopTest(WeirTest):
    def setUp(self):
        super().setUp()
        (self.folder / "sales").mkdir()
        self.qty, self.sales, self.files = Counter(), Counter(), 0

    def script(self, name, statements):
        (self.folder / name).write_text(TABLES.format(folder=self.folder) + statements)
        return name

    def sell(self, above=0):
        """Adds a file of sales, of which the job is to count those above that quantity."""
        self.files += 1
        rows = [{"shop": f"shop {i % 23}", "qty": (i * self.files) % 11} for i in range(200)]
        hidden = self.folder / "sales/.next"
        hidden.write_text("".join(json.dumps(row) + "\n" for row in rows))
        hidden.rename(self.folder / f"sales/{self.files}.json")
        for row in rows:
            if row["qty"] > above:
                self.qty[row["shop"]] += row["qty"]
                self.sales[row["shop"]] += 1

    def written(self):
        rows = written_rows.rows_in(self.folder / "totals")
        return {row: count for (_, row), count in rows.items() if count != 0}

    def wait_for_totals(self):
        wanted = {f'{{"qty":{self.qty[shop]},"sales":{count},"shop":"{shop}"}}': 1 for shop, count in self.sales.items()}
        self.wait_until(lambda: self.written() == wanted, "the totals")
