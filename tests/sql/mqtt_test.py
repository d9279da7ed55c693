#!/usr/bin/env python3
"""The connector mqtt against a real Mosquitto."""

import unittest

from changelogs import check_versions
from queue_servers import Mosquitto, QueueTest
from servers import rows_printed_by

broker = None


def setUpModule():
    global broker
    broker = Mosquitto()


class Topics(QueueTest):
    def test_messages_are_read_and_written_with_their_topics(self):
        broker.subscribe("weir-sensors", "sensors/#")
        broker.subscribe("listener", "copy/#")
        broker.send("sensors/a", ['{"degrees": 1.5}', "{broken"])
        broker.send("sensors/b", ['{"degrees": -2}'])
        columns = "degrees DOUBLE, topic STRING METADATA"
        reading = "'topic' = 'sensors/+', 'client-id' = 'weir-sensors', 'format' = 'json', 'json.ignore-parse-errors' = 'true'"
        self.follow(
            broker.table("sensors", columns, reading, tls=True)
            + broker.table("copied", columns, "'topic' = 'copy/rest', 'format' = 'csv', 'retain' = 'true'", tls=True)
            + "INSERT INTO copied SELECT degrees, IF(degrees > 0, 'copy/' || topic, CAST(NULL AS STRING)) FROM sensors;"
        )
        self.assertEqual(broker.receive("listener", "copy/#", 2), ["copy/sensors/a 1.5", "copy/rest -2.0"])
        self.assertEqual(broker.receive("late", "copy/rest", 1), ["copy/rest -2.0"])

    def test_debezium_versions_keep_their_topics(self):
        def send(messages):
            for part in range(3):
                broker.send(f"versions/{part}", messages[40 * part : 40 * part + 40])

        broker.subscribe("weir-versions", "versions/#")
        options = "'topic' = 'versions/#', 'client-id' = 'weir-versions', 'format' = 'debezium-json', 'acknowledge' = 'on-receipt'"
        check_versions(
            self,
            lambda columns: broker.table("versions", columns, options),
            send,
            "STRING METADATA FROM 'topic'",
            lambda number: f"versions/{number // 40}",
        )

    def test_no_message_is_lost_through_kills(self):
        broker.subscribe("weir-numbers", "numbers")
        broker.subscribe("weir-copied", "copied")
        broker.send("numbers", range(1, 2001))
        tables = "".join(
            broker.table(name, "n INT", f"'topic' = '{name}', 'client-id' = 'weir-{name}', 'format' = 'csv'")
            for name in ("numbers", "copied")
        )
        reader = self.follow(tables + "SELECT * FROM copied;")
        job = self.through_kills(tables + "INSERT INTO copied SELECT n FROM numbers;", lambda: len(set(rows_printed_by(reader))))
        self.wait_for(job, lambda: set(rows_printed_by(reader)) == {f"+I[{n}]" for n in range(1, 2001)}, "all rows")

    def test_messages_that_are_acknowledged_on_receipt_need_no_checkpoint(self):
        broker.subscribe("weir-eager", "eager")
        broker.send("eager", range(2000))
        eager = broker.table(
            "eager", "n INT", "'topic' = 'eager', 'client-id' = 'weir-eager', 'format' = 'csv', 'acknowledge' = 'on-receipt'"
        )
        self.checkpoint_interval = "1h"
        job = self.run_on(eager + "SELECT * FROM eager;", 1)
        self.wait_for(job, lambda: broker.acknowledged_by("weir-eager") == 2000, "the acknowledgements")
        self.assertEqual(self.first_rows(job, 2000), [f"+I[{n}]" for n in range(2000)])
        broker.send("eager", [-1])
        self.assertEqual(self.first_rows(self.follow(eager + "SELECT * FROM eager;"), 1), ["+I[-1]"])

    def test_a_refused_message_fails_the_job_or_is_skipped(self):
        def script(errors):
            table = broker.table("t", "n INT, topic STRING METADATA", f"'format' = 'csv', 'sink.errors' = '{errors}'")
            return table + f"INSERT INTO t VALUES (1, '{errors}'), (2, 'forbidden'), (3, '{errors}');"

        broker.subscribe("skipping", "skip")
        self.assertIn("'sink.errors' = 'skip'", self.sql(script("fail"), status=1))
        self.assertIn("refuses a message", self.sql(script("skip")))
        self.assertEqual(broker.receive("skipping", "skip", 2), ["skip 1", "skip 3"])

    def test_what_cannot_run_is_named(self):
        def table(name, more="", columns="n INT"):
            return broker.table(name, columns, f"'topic' = 'a/#', 'format' = 'json'{more}")

        self.refused(table("t") + "SELECT * FROM t;", "option 'client-id' is missing")
        self.refused(table("t") + "INSERT INTO t VALUES (1);", "must be text without + and #")
        self.refused(table("t").replace("127.0.0.1", "tcp://127.0.0.1") + "SELECT * FROM t;", "without a scheme, a user or a port")
        both = table("t", ", 'client-id' = 'one'") + table("u", ", 'client-id' = 'one'")
        self.refused(both + "SELECT * FROM t UNION ALL SELECT * FROM u;", "can have only one reader")
        named = table("t", columns="n INT, topic STRING METADATA")
        self.assertIn("not 'b/+'", self.sql(named + "INSERT INTO t VALUES (1, 'b/+');", status=1))


if __name__ == "__main__":
    unittest.main()
