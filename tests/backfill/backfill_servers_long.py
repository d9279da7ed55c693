#!/usr/bin/env python3
"""Backfills from real Kafka, PostgreSQL and MariaDB servers, and into their keyed sinks."""

import itertools
import unittest
from collections import Counter

import backfills
import servers
from mysql_server import MySql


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

    def test_expired_messages_are_reported(self):
        broker = servers.Broker(
            "log.retention.bytes=2000", "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=0", "log.roll.ms=1"
        )
        broker.create("sales")
        self.tables = f"CREATE TABLE t (x INT) WITH ({broker.options('sales')}, 'format' = 'csv', 'scan.startup.mode' = 'earliest-offset');"
        script = "CREATE MATERIALIZED VIEW v AS SELECT {}(x) FROM t;"
        broker.send("sales", ["1", "2"])
        self.start_nodes(1)
        self.submit(script.format("COUNT"))
        self.expect_view("v", [(2,)])
        broker.send("sales", [(3000 * "k", "40")])
        self.expect_view("v", [(3,)])
        self.wait_until(lambda: broker.read("sales") == ["40"], "the expiry")
        self.assertRegex(
            self.upgrade(script.format("SUM"), "--dry-run"), "no backfill, because .* begins at offset 2; .*--backfill retained"
        )
        self.upgrade(script.format("SUM"), "--backfill", "retained")
        broker.send("sales", ["5"])
        self.expect_view("v", [(45,)])


class Captured(backfills.BackfillTest):
    SCRIPT = "CREATE MATERIALIZED VIEW v AS {}; INSERT INTO totals SELECT * FROM v;"
    OLD, NEW = "SELECT k, COUNT(*) FROM t GROUP BY k", "SELECT k, SUM(x) FROM t WHERE k > 0 GROUP BY k"

    def setUp(self):
        super().setUp()
        self.environment["SHOP_PASSWORD"] = servers.PASSWORD
        self.database = self.server()
        self.start_nodes(1)
        self.database.run(f"""
            CREATE TABLE t (id int PRIMARY KEY, k int, x int); CREATE TABLE totals (k int PRIMARY KEY, n bigint);
            INSERT INTO t VALUES {", ".join(str((i, i % 7, i)) for i in range(30_000))}""")
        self.tables = f"""
            CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, k INT, x INT) WITH ({self.database.capture_options("t")});
            CREATE TABLE totals (k INT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ({self.database.options("totals")});
        """

    def selected(self, query):
        return Counter(tuple(map(int, line.split("|"))) for line in self.database.run(query))

    def update(self):
        self.database.run("UPDATE t SET x = x + 1, k = (k + 1) % 7 WHERE id IN (1, 2, 15000, 29999)")

    def expect_to_follow(self, query):
        self.update()
        self.expect_view("v", self.selected(query))
        self.expect(lambda: self.selected("SELECT * FROM totals"), self.selected(query))

    def begin_snapshot(self, rate):
        self.assertIn("a new snapshot of table 't'", self.upgrade(self.SCRIPT.format(self.NEW), "--backfill-rate", str(rate), "--detach"))
        self.wait_for_progress()

    def check_new_snapshots(self, expect_no_trace=lambda: None):
        self.submit(self.SCRIPT.format(self.OLD), "--parallelism", "2")
        self.expect_to_follow(self.OLD)
        self.begin_snapshot(rate=100)
        self.expect_to_follow(self.OLD)
        self.weir("withdraw", "job")
        self.expect_to_follow(self.OLD)
        expect_no_trace()
        with self.repeating(self.update, 0.2):
            self.begin_snapshot(rate=8000)
            self.kill_workers(self.nodes[0])
            self.expect_done()
        self.expect_to_follow(self.NEW)
        self.upgrade(self.SCRIPT.format(self.OLD))
        self.kill_workers(self.nodes[0])
        self.expect_to_follow(self.OLD)
        expect_no_trace()

    def check_edited_filter(self):
        def query(condition):
            return f"SELECT id, x FROM t WHERE {condition}"

        def script(condition):
            return f"INSERT INTO totals {query(condition)};"

        def expect(condition):
            self.expect(lambda: self.selected("SELECT * FROM totals"), self.selected(query(condition)) + Counter([(-1, 0)]))

        def change_keys():
            key = next(keys)
            self.database.run(f"UPDATE t SET k = (k + 1) % 7 WHERE id % 20 = 0; UPDATE t SET id = id + 10000 WHERE id = {key}")

        keys, old, new = itertools.count(), "k < 4", "x > 1000"
        self.database.run("DELETE FROM t WHERE id >= 2000; INSERT INTO totals VALUES (-1, 0)")  # the row of another writer
        self.submit(script(old), "--parallelism", "2")
        expect(old)
        self.assertIn("pass --backfill on", self.upgrade(script(new), status=2))
        with self.repeating(change_keys, 0.2):
            self.upgrade(script(new), "--backfill=on", "--backfill-rate=1000", "--detach")
            self.wait_for_progress()
            self.kill_workers(self.nodes[0])
            self.expect_done()
        expect(new)
        self.upgrade(script(old), "--backfill=off")
        for condition in new, old:  # on an idle server, this deletes the keys that the missed backfill has left
            self.upgrade(script(condition), "--backfill=on")
            expect(condition)
        self.weir("pause", "job")
        self.database.run("UPDATE t SET x = -x WHERE id % 20 = 1")
        self.assertIn("pass --backfill retained", self.upgrade(script(new), "--backfill=on", status=1))
        self.upgrade(script(new), "--backfill=retained")
        expect(new)


class MariaDb(Captured):
    server = MySql

    def test_a_captured_table_gets_a_new_snapshot(self):
        self.check_new_snapshots()

    def test_an_edited_filter_deletes_only_the_keys_of_the_old_query(self):
        self.check_edited_filter()


class Postgres(Captured):
    server = servers.Database

    def setUp(self):
        super().setUp()
        self.database.run("ALTER TABLE t REPLICA IDENTITY FULL")

    def expect_one_advancing_slot(self):
        [now] = self.database.run("SELECT pg_current_wal_lsn()")
        self.update()
        slots = f"SELECT active AND confirmed_flush_lsn >= '{now}' FROM pg_replication_slots, pg_publication"
        self.expect(lambda: Counter(self.database.run(slots)), ["t"])

    def test_a_new_snapshot_continues_in_the_slot_of_the_job(self):
        self.check_new_snapshots(self.expect_one_advancing_slot)

    def test_a_new_snapshot_continues_in_a_slot_with_a_generated_name(self):
        self.tables = self.tables.replace("'slot.name' = 't', ", "")
        self.check_new_snapshots(self.expect_one_advancing_slot)

    def test_an_edit_joins_another_table_of_the_slot(self):
        self.database.run(
            "CREATE TABLE u (k int PRIMARY KEY, z int); ALTER TABLE u REPLICA IDENTITY FULL; INSERT INTO u VALUES (1, 5), (2, 6)"
        )
        self.tables += "CREATE TABLE u (k INT, z INT) WITH (" + self.database.capture_options("t").replace("'t'", "'u'", 1) + ");"
        self.submit(self.SCRIPT.format(self.OLD))
        self.expect_to_follow(self.OLD)
        joined = "SELECT z, SUM(x) FROM t JOIN u USING (k) GROUP BY z"
        with self.repeating(self.update, 0.2):
            self.upgrade(self.SCRIPT.format(joined))
        self.database.run("INSERT INTO u VALUES (3, 7)")
        self.expect_to_follow(joined)
        self.expect_one_advancing_slot()

    def test_a_keyed_sink_needs_consent_for_an_edit_and_is_rebuilt(self):
        def expect(table, query):
            self.expect(lambda: self.selected(f"TABLE {table}"), self.selected(query))

        old, new = (f"SELECT id, {value} FROM t WHERE id < 50" for value in ("x", "100 * x"))
        self.submit(f"INSERT INTO totals {old};")
        expect("totals", old)
        self.assertIn("pass --accept 'totals'", self.upgrade(f"INSERT INTO totals {new};", status=2))
        self.upgrade(f"INSERT INTO totals {new};", "--accept=totals")
        self.assertIn("receives every row again", self.weir("rebuild", "job", "totals"))
        expect("totals", new)
        self.database.run("CREATE TABLE moved (k int PRIMARY KEY, n bigint)")
        self.tables = self.tables.replace("'totals'", "'moved'")
        self.upgrade(f"INSERT INTO totals {new};", "--backfill=on")
        expect("moved", new)

    def test_an_edited_filter_deletes_only_the_keys_of_the_old_query(self):
        self.check_edited_filter()

    def test_other_partition_bounds_are_reported(self):
        def run(lowest, *words):
            bounds = f"'scan.partition.lower-bound' = '{lowest}', 'scan.partition.upper-bound' = '9'"
            script = f"""CREATE TABLE part (id INT) WITH ({self.database.options("t")}, {bounds},
                'scan.partition.column' = 'id', 'scan.partition.num' = '1'); SELECT COUNT(*) FROM part;"""
            return self.weir("sql", self.write_script(script), *words)

        run(0, "--state-dir=state", "--savepoint=saved")
        self.assertIn("only to rows from now on", run(5, "--from-savepoint=saved", "--explain"))

    def test_a_rebuild_follows_a_truncated_table(self):
        self.submit(self.SCRIPT.format(self.OLD))
        self.expect_to_follow(self.OLD)
        self.database.run("TRUNCATE t; INSERT INTO t VALUES (1, 1, 1)")
        self.weir("rebuild", "job", "v", "totals")
        self.expect_to_follow(self.OLD)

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
