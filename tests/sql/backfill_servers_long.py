#!/usr/bin/env python3
"""Backfills from a real Kafka and a real PostgreSQL, and into their keyed sinks."""

import unittest
from collections import Counter

import backfills
import servers


class Kafka(backfills.BackfillTest):
    def test_a_topic_is_replayed_while_it_grows(self):
        broker, sent = servers.Broker(), []
        broker.create("sales", "totals")

        def send():
            rows = [{"k": i % 7, "x": i} for i in range(len(sent), len(sent) + 50)]
            broker.send("sales", rows, "-X", "transactional.id=writer", partition=len(sent) % 3)
            sent.extend(rows)

        def written():
            newest = dict(line.split(" ") for line in broker.read("totals", "%k %s"))
            return Counter(tuple(map(int, value.split(","))) for value in newest.values() if value != "NULL")

        def counts(keep):
            return list(Counter(row["k"] for row in sent if keep(row)).items())

        self.tables = f"""
            CREATE TABLE t (k INT, x INT) WITH ({broker.options("sales")}, 'format' = 'json', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE recent WITH ('scan.startup.mode' = 'latest-offset') LIKE t;
            CREATE TABLE totals (k INT PRIMARY KEY NOT ENFORCED, n BIGINT)
            WITH ({broker.options("totals", "upsert-kafka")}, 'key.format' = 'csv', 'value.format' = 'csv');
        """
        script = "INSERT INTO totals SELECT k, COUNT(*) FROM t WHERE {} GROUP BY k; CREATE MATERIALIZED VIEW v AS SELECT {} FROM recent;"
        send()
        self.start_nodes(1)
        self.submit(script.format("TRUE", "MAX(x)"), "--parallelism", "2")
        self.expect(written, counts(lambda _: True))
        with self.repeating(send, 0.2):
            self.upgrade(script.format("k > 1 AND x > 20", "MAX(x)"), "--backfill-rate", "20", "--detach")
            self.wait_for_status("backfilling")
            self.kill_workers(self.nodes[0])
            self.expect_done()
        self.expect(written, counts(lambda row: row["k"] > 1 and row["x"] > 20))
        edited = script.format("k > 1 AND x > 20", "COUNT(*)")
        self.assertIn("table 'recent' starts at 'latest-offset'", self.upgrade(edited, status=2))
        self.upgrade(edited, "--backfill", "retained")
        self.expect_view("v", [(len(sent),)])


class Postgres(backfills.BackfillTest):
    def setUp(self):
        super().setUp()
        self.environment["SHOP_PASSWORD"] = servers.PASSWORD
        self.database = servers.Database()
        self.start_nodes(1)

    def selected(self, query):
        return Counter(tuple(map(int, line.split("|"))) for line in self.database.run(query))

    def test_a_captured_table_gets_a_new_snapshot(self):
        self.database.run("""
            CREATE TABLE t (id int PRIMARY KEY, k int, x int); ALTER TABLE t REPLICA IDENTITY FULL;
            INSERT INTO t SELECT i, i % 7, i FROM generate_series(1, 3000) i; CREATE TABLE totals (k int PRIMARY KEY, n bigint)""")
        self.tables = f"""
            CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, k INT, x INT) WITH ({self.database.capture_options("t")});
            CREATE TABLE totals (k INT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ({self.database.options("totals")});
        """
        script = "CREATE MATERIALIZED VIEW v AS {}; INSERT INTO totals SELECT * FROM v;"
        old, new = "SELECT k, COUNT(*) FROM t GROUP BY k", "SELECT k, SUM(x) FROM t WHERE k > 0 GROUP BY k"
        self.submit(script.format(old), "--parallelism", "2")
        self.expect_view("v", self.selected(old))
        self.assertIn("give it another 'slot.name'", self.upgrade(script.format(new), status=2))
        self.tables = self.tables.replace("'slot.name' = 't'", "'slot.name' = 'second'")
        with self.repeating(lambda: self.database.run("UPDATE t SET x = x + 1, k = (k + 1) % 7 WHERE id % 500 = 0"), 0.2):
            self.assertIn("a new snapshot of table 't'", self.upgrade(script.format(new), "--backfill-rate", "1500", "--detach"))
            self.wait_until(lambda: " rows" in self.change()["message"] and " 0 rows" not in self.change()["message"], "some progress")
            self.kill_workers(self.nodes[0])
            self.expect_done()
        self.database.run("DELETE FROM t WHERE id < 100")
        self.expect_view("v", self.selected(new))
        self.expect(lambda: self.selected("SELECT * FROM totals"), self.selected(new))

    def test_a_table_loses_the_rows_that_an_edit_filters_out_and_gains_a_column(self):
        self.database.run("CREATE TABLE copied (k int PRIMARY KEY, x int, y int DEFAULT 0)")
        self.tables = f"""
            CREATE TABLE t (k INT, x INT) WITH ({self.followed("t")});
            CREATE TABLE copied (k INT PRIMARY KEY NOT ENFORCED, x INT) WITH ({self.database.options("copied")});
        """
        self.append("t/1.csv", [(i, i) for i in range(100)])
        self.submit("INSERT INTO copied SELECT * FROM t;", "--parallelism", "2")
        self.expect(lambda: self.selected("SELECT COUNT(*) FROM copied"), [(100,)])
        untouched = self.selected("SELECT k, xmin FROM copied WHERE k >= 10")
        self.upgrade("INSERT INTO copied SELECT * FROM t WHERE k >= 10;", "--backfill=on")
        self.expect(lambda: self.selected("SELECT k, xmin FROM copied"), untouched)
        self.tables = self.tables.replace("ENFORCED, x INT", "ENFORCED, x INT, y INT")
        said = self.upgrade("INSERT INTO copied SELECT k, x, -x FROM t WHERE k < 50;", "--backfill=on")
        self.assertIn("receives every row again", said)
        self.expect(lambda: self.selected("SELECT * FROM copied"), [(i, i, -i) for i in range(50)])


if __name__ == "__main__":
    unittest.main()
