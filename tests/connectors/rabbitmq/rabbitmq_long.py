#!/usr/bin/env python3
"""The connector rabbitmq against a real broker, and the format avro-confluent in queues."""

import signal
import unittest

from changelogs import check_versions
from harness import printed_by
from queue_servers import QueueTest, Rabbit, Redis
from servers import Registry, rows_printed_by

rabbit = None


def setUpModule():
    global rabbit
    stream = {"x-queue-type": "stream"}
    streams = dict.fromkeys(["log", "stream_in", "stream_out", "queue_out", "users", "versions"], stream)
    streams["segmented"] = stream | {"x-stream-max-segment-size-bytes": 10_000}
    short = streams["segmented"] | {"x-max-length-bytes": 20_000}
    rabbit = Rabbit({"sales": {}, "routed": {}, "queue_in": {"x-queue-type": "quorum"}, "short": short, **streams})


class Queues(QueueTest):
    def test_an_exchange_routes_by_the_rows_keys(self):
        columns = "qty INT, shop STRING METADATA FROM 'routing-key'"
        options = "'exchange' = 'shop', 'routing-key' = 'sales.any', 'queue' = 'sales', 'format' = 'json'"
        sales = rabbit.table("sales", columns, options, tls=True)
        self.sql(sales + "INSERT INTO sales VALUES (1, 'sales.oslo'), (2, CAST(NULL AS STRING));")
        self.assertEqual(self.first_rows(self.follow(sales + "SELECT * FROM sales;"), 2), ["+I[1, sales.oslo]", "+I[2, sales.any]"])
        self.assertIn("for the routing key 'returns'", self.sql(sales + "INSERT INTO sales VALUES (3, 'returns');", status=1))

    def test_a_message_that_no_queue_takes_can_be_skipped(self):
        table = rabbit.table(
            "t", "n INT, place STRING METADATA FROM 'routing-key'", "'queue' = 'routed', 'format' = 'csv', 'sink.errors' = 'skip'"
        )
        self.assertIn("'nowhere'", self.sql(table + "INSERT INTO t VALUES (1, 'routed'), (2, 'nowhere'), (3, 'routed');"))
        self.assertEqual(self.first_rows(self.follow(table + "SELECT n FROM t;"), 2), ["+I[1]", "+I[3]"])

    def test_a_stream_has_offsets(self):
        log = rabbit.table("log", "line BYTES, `offset` BIGINT METADATA VIRTUAL", "'stream' = 'log', 'format' = 'raw'")
        self.sql(log + "INSERT INTO log VALUES (x'ff00'), (x'01');")
        self.assertEqual(self.first_rows(self.follow(log + "SELECT * FROM log;"), 2), ["+I[[-1, 0], 0]", "+I[[1], 1]"])
        as_queue = rabbit.table("log", "line BYTES", "'queue' = 'sales', 'format' = 'raw'")
        self.refused(as_queue + "CREATE TABLE u LIKE log; SELECT * FROM log UNION ALL SELECT * FROM u;", "can have only one reader")

    def test_debezium_versions_keep_their_offsets(self):
        def send(messages):
            lines = rabbit.table("lines", "line STRING", "'stream' = 'versions', 'format' = 'raw'")
            self.sql(lines + "INSERT INTO lines VALUES " + ", ".join(f"('{text}')" for text in messages))

        check_versions(
            self,
            lambda columns: rabbit.table("versions", columns, "'stream' = 'versions', 'format' = 'debezium-json'"),
            send,
            "BIGINT METADATA FROM 'offset' VIRTUAL",
            str,
        )

    def copy_through_kills(self, kind):
        """Returns the distinct rows that were written: each number, with how often the job had read it then."""
        tables = rabbit.table("numbers", "n INT", f"'{kind}' = '{kind}_in', 'format' = 'csv'") + rabbit.table(
            "copied", "n INT, times BIGINT", f"'stream' = '{kind}_out', 'format' = 'csv'"
        )
        self.sql(self.NUMBERS + tables + "INSERT INTO numbers SELECT n FROM made;")
        reader = self.follow(tables + "SELECT * FROM copied;")
        job = self.through_kills(
            tables
            + """INSERT INTO copied SELECT n, COUNT(*) OVER (PARTITION BY n ORDER BY pt) FROM (SELECT n, PROCTIME() AS pt FROM numbers);""",
            lambda: len(set(rows_printed_by(reader))),
        )
        self.wait_for(job, lambda: set(rows_printed_by(reader)) >= {f"+I[{n}, 1]" for n in range(1, 2001)}, "all rows")
        return set(rows_printed_by(reader))

    def test_a_stream_is_read_once_through_kills(self):
        self.assertEqual(len(self.copy_through_kills("stream")), 2000)

    def test_a_queue_loses_nothing_through_kills(self):
        self.assertLess(len(self.copy_through_kills("queue")), 3000)  # what a checkpoint covers is acknowledged

    def test_a_stream_that_drops_unread_messages_fails_the_job(self):
        short = rabbit.table("short", "n INT", "'stream' = 'short', 'format' = 'csv'")
        self.sql(short + "INSERT INTO short VALUES (0);")
        job = self.follow(short + "SELECT * FROM short;")
        self.wait_for(job, lambda: rows_printed_by(job), "the first row")
        job.send_signal(signal.SIGSTOP)
        self.sql(self.NUMBERS.replace("2000", "16000") + short + "INSERT INTO short SELECT n FROM made;")  # far more than it prefetches
        job.send_signal(signal.SIGCONT)

        def has_ended():
            self.sql(short + "INSERT INTO short VALUES (-1);")  # the stream may have dropped all that it had
            return job.poll() is not None

        self.wait_until(has_ended, "the failure")
        self.assertEqual(job.poll(), 1)
        self.assertIn("the stream no longer has that message", printed_by(job)[-2000:])

    def test_a_stream_continues_after_the_broker_has_missed_a_segment(self):
        table = rabbit.table("segmented", "n STRING", "'stream' = 'segmented', 'format' = 'csv'")
        for letter in "abc":  # each fills a segment
            self.sql(table + f"INSERT INTO segmented VALUES (REPEAT('{letter}', 20000));")
        segment = next(file for file in rabbit.folder.rglob("*.segment") if b"b" * 20000 in file.read_bytes())
        hidden = segment.rename(self.folder / "segment")
        job = self.follow(table + "SELECT LEFT(n, 1) FROM segmented;")
        self.wait_for(job, lambda: rows_printed_by(job), "the first row")
        hidden.rename(segment)
        self.assertEqual(self.first_rows(job, 3), ["+I[a]", "+I[b]", "+I[c]"])

    def test_a_missing_queue_is_named(self):
        table = rabbit.table("t", "n INT", "'queue' = 'nowhere', 'format' = 'json'")
        for statement in ("SELECT * FROM t;", "INSERT INTO t VALUES (1);"):
            self.assertIn("no queue 'nowhere'", self.sql(table + statement, status=1))


class Avro(QueueTest):
    def test_messages_and_keys_are_written_and_read_by_a_registry(self):
        registry, redis = Registry(), Redis()
        avro = f"'format' = 'avro-confluent', 'avro-confluent.url' = '{registry.url}'"
        tables = rabbit.table(
            "users", "id INT, name STRING, `offset` BIGINT METADATA VIRTUAL, pt AS PROCTIME()", f"'stream' = 'users', {avro}"
        )
        tables += redis.table("ages", "id INT PRIMARY KEY NOT ENFORCED, age INT", f"'prefix' = 'age', {avro}")
        self.sql(tables + "INSERT INTO users VALUES (1, 'Ada'), (2, 'Bo'); INSERT INTO ages VALUES (2, 42);")
        self.assertCountEqual(registry.ask("/subjects"), ["users-value", "age-value"])
        job = self.follow(tables + "SELECT name, `offset`, age FROM users u LEFT JOIN ages FOR SYSTEM_TIME AS OF u.pt AS a ON u.id = a.id;")
        self.assertEqual(self.first_rows(job, 2), ["+I[Ada, 0, null]", "+I[Bo, 1, 42]"])


if __name__ == "__main__":
    unittest.main()
