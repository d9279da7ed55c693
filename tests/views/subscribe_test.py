#!/usr/bin/env python3
"""Subscriptions over HTTP while their job is rescaled, upgraded and killed, against a model of the view."""

import http.client
import json
import socket
import unittest
from collections import Counter

from effort import effort, long_only
from run import SECONDS
from views_test import VIEWS, ViewTest

GROUPS = 37
# At each checkpoint, the view is a function of the number of rows that the source has emitted. The sales make it unbounded.
SEQUENCE = f"""
CREATE TABLE numbers (n BIGINT)
WITH ('connector' = 'datagen', 'rows-per-second' = '60', 'fields.n.kind' = 'sequence', 'fields.n.start' = '0', 'fields.n.end' = '9999999',
  'scan.parallelism' = '1');
CREATE MATERIALIZED VIEW rests AS SELECT MOD(n, {GROUPS}) AS rest, COUNT(*) AS c, SUM(n) AS total
FROM (SELECT n FROM numbers UNION ALL SELECT qty FROM sales WHERE qty < 0) GROUP BY MOD(n, {GROUPS});
"""


def rests_after(count):
    groups = [range(rest, count, GROUPS) for rest in range(min(count, GROUPS))]
    return Counter((str(group[0]), str(len(group)), str(sum(group))) for group in groups)


class Subscriber:
    """Applies the changes of whole checkpoints to a copy of the view."""

    def __init__(self, test, view, **options):
        self.test, self.request = test, {"view": view, **options}
        self.rows, self.resets, self.response = Counter(), 0, None
        test.addCleanup(self.close)

    def connect(self, node=0, status=200):
        self.close()
        connection = http.client.HTTPConnection(self.test.environment["WEIR_NODE"].split(",")[node], timeout=SECONDS)
        connection.request("POST", "/api/v1/subscribe", json.dumps(self.request), {"Content-Type": "application/json"})
        connection.sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
        self.response = connection.getresponse()
        self.first = json.loads(self.response.readline())
        connection.close()
        self.test.assertIn(status, (self.response.status, None), self.first)
        return self

    def close(self):
        if self.response:
            self.response.close()

    def advance(self):
        """Reads one checkpoint. Returns the error that ends the stream instead, if any."""
        changes = []
        while (event := json.loads(self.response.readline()))["op"] != "progress":
            if event["op"] == "error":
                self.test.assertEqual(self.response.read(), b"")
                return event["error"]
            if event["op"] == "reset":
                self.rows, self.resets, changes = Counter(), self.resets + 1, []
            elif "row" in event:
                self.test.assertEqual(event["op"], "insert" if event["diff"] > 0 else "delete")
                changes.append((tuple(event["row"]), event["diff"]))
        self.test.assertEqual(len(dict(changes)), len(changes), "a row comes twice in a checkpoint")
        self.test.assertTrue(changes == sorted(changes, key=lambda change: change[1] > 0), "a deletion follows an insertion")
        self.rows.update(dict(changes))
        self.test.assertEqual(-self.rows, Counter())
        self.rows, self.request["after"] = +self.rows, event["position"]
        return None

    def follow_to(self, rows):
        self.test.wait_until(lambda: self.test.assertIsNone(self.advance()) or self.rows == rows, "the rows")

    def error(self):
        errors = []
        self.test.wait_until(lambda: errors.append(self.advance()) or errors[-1], "the error")
        return errors[-1]


class Subscribing(ViewTest):
    def shops(self):
        return Counter((shop, str(self.qty[shop]), str(self.sales[shop])) for shop in self.sales)

    def catch_up(self, subscriber):
        self.wait_until(lambda: self.rows("SELECT 1 FROM rests"), "the view")
        count, wanted = 0, int(self.rows("SELECT SUM(c) FROM rests")[0][0])
        while count <= wanted:
            self.assertIsNone(subscriber.advance())
            count = sum(int(row[1]) for row in subscriber.rows)
            self.assertEqual(subscriber.rows, rests_after(count))

    def test_subscribers_see_only_checkpoints_and_continue_through_every_change(self):
        self.start_nodes(3)
        self.weir("submit", self.script("rests.sql", SEQUENCE + VIEWS), "--parallelism", "3")
        self.sell()
        self.wait_for_shops()
        steady, returning, absent, idle = (Subscriber(self, view).connect() for view in ("rests", "rests", "rests", "by_shop"))
        for subscriber in steady, returning, absent:
            self.catch_up(subscriber)
        idle.follow_to(self.shops())
        absent.close()
        idle.close()
        for turn, change in enumerate(
            ["rescale", "kill", "upgrade", *self.chance.choices(["rescale", "kill", "upgrade"], k=effort(0, 12))]
        ):
            returning.close()
            if change == "rescale":
                self.weir("rescale", "rests", str(self.job("rests")["parallelism"] % 4 + 1))
            elif change == "upgrade":
                self.weir("upgrade", "rests", self.script("edited.sql", SEQUENCE.replace("AS total", f"AS total{turn}") + VIEWS))
            else:
                victim = self.chance.choice([1, 2])
                self.kill(self.nodes[victim])
                self.nodes[victim] = self.start(*self.nodes[victim].args[1:])
                self.wait_until(lambda: self.nodes_up() == 3, "the node")
            self.sell()
            self.catch_up(steady)
            self.catch_up(returning.connect(self.chance.randrange(3)))
        self.catch_up(absent.connect(1))
        idle.connect(2).follow_to(self.shops())
        self.assertEqual([subscriber.resets for subscriber in (steady, returning, absent, idle)], [1] * 4)

    def test_subscribers_of_a_quiet_view_return_after_restarts_and_many_checkpoints(self):
        self.start_nodes(1)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "2")
        self.sell()
        self.wait_for_shops()
        early, late = (Subscriber(self, "by_shop").connect() for _ in range(2))
        for subscriber in early, late:
            subscriber.follow_to(self.shops())
            subscriber.close()
        for turn in range(3):
            self.weir("upgrade", "shops", self.script("shops.sql", VIEWS.replace("shop, qty FROM", f"shop, qty AS qty{turn} FROM")))
            for _ in range(4):
                self.sell()
                self.wait_for_shops()
            if turn == 1:
                early.connect().follow_to(self.shops())
                early.close()
        for subscriber in early, late:
            subscriber.connect().follow_to(self.shops())
        self.assertEqual((early.resets, late.resets), (1, 1))

    def test_a_subscriber_is_told_when_it_cannot_continue(self):
        self.start_nodes(1)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "1")
        self.sell()
        self.wait_for_shops()
        strict, lenient = Subscriber(self, "by_shop").connect(), Subscriber(self, "by_shop", reset=True).connect()
        sold, changes = Subscriber(self, "sold", reset=True).connect(), Subscriber(self, "sold", schema="shops", snapshot=False).connect()
        self.assertEqual(sold.first["columns"], [{"name": "shop", "type": "STRING"}, {"name": "qty", "type": "INT"}])
        strict.follow_to(self.shops())
        changes.follow_to(Counter())
        self.assertIn("there is no table or view", Subscriber(self, "sales").connect(status=400).first["error"])
        self.assertIn("position is invalid", Subscriber(self, "sold", after="17").connect(status=400).first["error"])
        for position in strict.request["after"], "99999-1":
            self.assertIn("no longer available", Subscriber(self, "sold", after=position).connect(status=409).first["error"])

        others = VIEWS.replace("SUM(qty)", "-SUM(qty)").replace("shop, qty FROM", "shop FROM")
        self.weir("submit", self.script("others.sql", others), "--parallelism", "1")
        self.wait_until(lambda: self.rows("SELECT * FROM others.by_shop"), "the second job")
        self.weir("cancel", "shops")
        self.assertIn("cannot continue", strict.error())
        self.assertIn("the columns of sold have changed", sold.error())
        self.assertIn("its job has ended", changes.error())
        lenient.follow_to(Counter((shop, f"-{qty}", sales) for shop, qty, sales in self.shops()))

        many = [Subscriber(self, "sold").connect(status=None) for _ in range(33)]
        self.assertIn("32 subscriptions", many[-1].first["error"])
        self.assertEqual(self.rows("SELECT 1"), [["1"]])
        many[0].close()
        self.wait_until(lambda: many[-1].connect(status=None).response.status == 200, "a free place")

    def test_other_columns_of_the_same_types_end_a_subscription(self):
        def script(columns):
            return self.script("shops.sql", f"{VIEWS} CREATE MATERIALIZED VIEW ends AS SELECT shop, {columns} FROM sales GROUP BY shop;")

        self.start_nodes(1)
        self.weir("submit", script("MIN(qty) AS low, MAX(qty) AS high"), "--parallelism", "1")
        self.sell()
        self.wait_for_shops()
        for columns in "MAX(qty) AS high, MIN(qty) AS low", "MAX(qty) AS high, SUM(qty) AS total":
            subscriber = Subscriber(self, "ends", reset=True).connect()
            self.assertIsNone(subscriber.advance())
            self.weir("upgrade", "shops", script(columns), "--backfill=on")
            self.assertIn("the columns of ends have changed", subscriber.error())
            self.assertEqual(subscriber.resets, 1)

    @long_only
    def test_a_subscriber_that_does_not_read_delays_nothing_and_its_backlog_is_bounded(self):
        self.start_nodes(1)
        wide = "CREATE MATERIALIZED VIEW wide AS SELECT shop, sales, REPEAT('x', 300000) AS padding FROM by_shop;"
        self.weir("submit", self.script("shops.sql", VIEWS + wide), "--parallelism", "1")
        self.sell()
        self.wait_for_shops()
        stalled, resetting, reading = (Subscriber(self, "wide", reset=reset).connect() for reset in (False, True, False))
        for _ in range(12):  # 14 MB of changes each
            self.sell()
            rows = Counter((shop, sales, "x" * 300000) for shop, _, sales in self.shops())
            reading.follow_to(rows)
        self.assertIn("fell too far behind", stalled.error())
        resetting.follow_to(rows)
        self.assertEqual((resetting.resets, reading.resets), (2, 1))


if __name__ == "__main__":
    unittest.main()
