#!/usr/bin/env python3
"""From Kafka through a windowed join to PostgreSQL, as a script on three nodes: exact rows after kills, a rescale and an edited query."""

import unittest

from nodes import ClusterTest
from servers import PASSWORD, Broker, Database

ORDERS = 60  # in each window, of which two in three are paid
QUERY = """
INSERT INTO paid
SELECT o.id, o.window_start, {amount}
FROM (SELECT * FROM TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '10' SECOND)) o
JOIN (SELECT * FROM TUMBLE(TABLE payments, DESCRIPTOR(ts), INTERVAL '10' SECOND)) p
  ON o.id = p.id AND o.window_start = p.window_start AND o.window_end = p.window_end;"""


class Pipeline(ClusterTest):
    def write_script(self, name, amount):
        sources = "".join(
            f"""
            CREATE TABLE {topic} (id INT, cents INT, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts)
            WITH ({self.broker.options(topic)}, 'format' = 'json', 'scan.startup.mode' = 'earliest-offset');"""
            for topic in ("orders", "payments")
        )
        sink = f"CREATE TABLE paid (id INT, since TIMESTAMP(3), cents INT) WITH ({self.database.options('paid')});"
        (self.folder / name).write_text("SET 'parallelism.default' = '3';" + sources + sink + QUERY.format(amount=amount))
        return name

    def send(self, topic, ids):
        for partition in range(3):
            self.broker.send(
                topic, [{"id": id, "cents": id, "ms": id // ORDERS * 10_000 + id % ORDERS} for id in ids[partition::3]], partition=partition
            )

    def send_window(self, factor=1):
        """The payments of a window, and the orders of the next, which wait in the join's state through the next change."""
        paid = [id for id in range(self.windows * ORDERS, (self.windows + 1) * ORDERS) if id % 3 > 0]
        self.windows += 1
        self.send("payments", paid)
        self.send("orders", range(self.windows * ORDERS, (self.windows + 1) * ORDERS))
        self.wanted += [f"{id}|{id // ORDERS * 10}|{factor * id}" for id in paid]

    def step(self, factor=1):
        self.send_window(factor)
        self.wait_until(lambda: len(self.rows()) >= len(self.wanted), "the rows")
        self.assertEqual(self.rows(), self.wanted)

    def rows(self):
        return self.database.run("SELECT id, extract(epoch FROM since)::int, cents FROM paid ORDER BY id")

    def test_rows_stay_exact_through_every_change(self):
        self.broker, self.database = Broker(), Database()
        self.broker.create("orders", "payments")
        self.database.run("CREATE TABLE paid (id int, since timestamp, cents int)")
        self.environment["SHOP_PASSWORD"] = PASSWORD
        self.windows, self.wanted = 0, []
        self.send("orders", range(ORDERS))
        self.start_nodes(3)
        self.weir("submit", self.write_script("paid.sql", "p.cents"))
        self.send_window()
        self.step()

        self.send_window()
        self.weir("rescale", "paid", "4")
        self.step()

        for node in (1, 2):
            self.send_window()
            words = self.nodes[node].args[1:]
            self.kill(self.nodes[node])
            self.step()
            self.nodes[node] = self.start(*words)
            self.step()

        self.weir("upgrade", "paid", self.write_script("edited.sql", "p.cents * 2"))
        self.step(factor=2)
        self.weir("cancel", "paid")


if __name__ == "__main__":
    unittest.main()
