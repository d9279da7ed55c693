#!/usr/bin/env python3
"""The connector mqtt against a real Mosquitto."""

import re
import signal
import unittest

from catalogs import CatalogTest
from changelogs import check_versions
from harness import printed_by
from nodes import free_addresses
from queue_servers import Mosquitto, QueueTest
from run import SECONDS
from servers import PASSWORD, has_module, rows_printed_by
from trials import TrialTest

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

    def test_a_rescale_waits_until_the_broker_has_processed_the_acknowledgements(self):
        """Only the checkpoints of a rescale cause acknowledgements here, so the broker gets thousands just before the source reconnects."""
        broker.subscribe("weir-rescaled", "rescaled")
        table = broker.table("rescaled", "n INT", "'topic' = 'rescaled', 'client-id' = 'weir-rescaled', 'format' = 'csv'")
        self.checkpoint_interval = "1h"
        [self.environment["WEIR_NODE"]] = free_addresses(1)
        job = self.run_on(table + "TABLE rescaled;", 1, "--admin", self.environment["WEIR_NODE"])
        for step, parallelism in enumerate("2313"):
            broker.send("rescaled", range(5000 * step, 5000 * (step + 1)))
            self.wait_for(job, lambda last=5000 * step + 4999: f"+I[{last}]" in printed_by(job), "the rows")
            self.weir("rescale", "1", parallelism)
        broker.send("rescaled", [-1])
        self.wait_for(job, lambda: "+I[-1]" in printed_by(job), "the last row")
        self.assertEqual(printed_by(job).count("+I["), 20_001)

    def test_a_stop_warns_if_the_broker_does_not_confirm_the_acknowledgements(self):
        broker.subscribe("weir-unconfirmed", "unconfirmed")
        broker.send("unconfirmed", [1])
        table = broker.table("unconfirmed", "n INT", "'topic' = 'unconfirmed', 'client-id' = 'weir-unconfirmed', 'format' = 'csv'")
        job = self.run_on(table + "TABLE unconfirmed;", 1)
        self.wait_for(job, lambda: rows_printed_by(job), "the row")
        broker.process.send_signal(signal.SIGSTOP)
        self.addCleanup(broker.process.send_signal, signal.SIGCONT)
        job.terminate()
        self.assertEqual(job.wait(SECONDS), 0)
        self.assertEqual(printed_by(job).count("has not confirmed the last acknowledgements"), 1)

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


class Sessions(TrialTest):
    def table(self, session, topic, more=""):
        return broker.table("t", "id INT", f"'topic' = '{topic}', 'client-id' = '{session}', 'format' = 'csv'{more}")

    def take(self, count, *table):
        return [int(row[3:-1]) for row in self.rows(self.table(*table) + f"SELECT * FROM t LIMIT {count}")]

    def test_the_messages_after_a_limit_stay(self):
        broker.subscribe("limited", "limited")
        broker.send("limited", range(500))
        self.assertEqual(self.take(3, "limited", "limited"), [0, 1, 2])
        self.wait_until(lambda: broker.acknowledged_by("limited") >= 3, "the acknowledgements in the broker's log")
        self.assertEqual(broker.acknowledged_by("limited"), 3)
        self.assertEqual(self.take(497, "limited", "limited"), list(range(3, 500)))

    def test_nothing_is_acknowledged_before_the_sinks_have_published(self):
        broker.subscribe("failing", "failing")
        broker.send("failing", range(10))
        sink = broker.table("u", "id INT", "'topic' = 'forbidden', 'format' = 'csv'")
        for words in ([], ["--checkpoint-interval=20ms"]):
            output = self.sql(self.table("failing", "failing") + sink + "INSERT INTO u TABLE t", *words, status=1)
            self.assertIn("refuses a message", output)
        self.assertEqual(self.take(10, "failing", "failing"), list(range(10)))

    def test_acknowledged_rows_are_published_whatever_the_sink(self):
        files = "'connector' = 'filesystem', 'sink.rolling-policy.rollover-interval' = '1 h', 'path' = '{}', "
        sinks = [("", files + "'format' = 'json'"), ("", files + "'format' = 'csv', 'auto-compaction' = 'true'")]
        if has_module("parquet"):
            keyed = "'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{}', 'write.upsert.enabled' = 'true'"
            sinks += [("", files + "'format' = 'parquet'"), ("", "'connector' = 'delta', 'table-path' = '{}'")]
            sinks += [("PRIMARY KEY NOT ENFORCED", keyed)]
        for number, (key, options) in enumerate(sinks):
            with self.subTest(options):
                name = f"sink{number}"
                broker.subscribe(name, name)
                broker.send(name, range(20))
                sink = f"CREATE TABLE u (id INT {key}) WITH ({options.format(self.folder / name)});"
                script = self.table(name, name) + sink + "INSERT INTO u TABLE t"
                job = self.start("sql", "-e", script, "--parallelism=2", "--checkpoint-interval=300ms")
                self.wait_for(job, lambda name=name: broker.acknowledged_by(name) == 20, "the acknowledgements")
                self.kill(job)
                self.assertEqual(len(self.rows(sink + "TABLE u")), 20)

    def test_a_failed_job_leaves_no_hidden_file(self):
        broker.subscribe("filed", "filed")
        files = "CREATE TABLE u (id INT) WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'csv'); INSERT INTO u TABLE t"
        broker.send("filed", [1, 2])
        job = self.follow("SET 'execution.checkpointing.interval' = '1 h';" + self.table("filed", "filed") + files)
        self.wait_for(job, lambda: any(self.folder.glob("out/.part-*.inprogress")), "a hidden file")
        broker.send("filed", ["bad"])
        self.wait_for(job, lambda: job.poll() == 1, "the failure")
        self.assertEqual(list(self.folder.glob("out/*part-*")), [])
        self.assertEqual(self.take(2, "filed", "filed"), [1, 2])

    def test_messages_in_temporary_state_stay(self):
        broker.subscribe("held", "held")
        broker.send("held", range(50))
        timed = "id INT, at_ms AS TO_TIMESTAMP_LTZ(id, 0), WATERMARK FOR at_ms AS at_ms"
        table = self.table("held", "held").replace("id INT", timed)
        queries = {
            "SELECT COUNT(*) FROM TUMBLE(TABLE t, DESCRIPTOR(at_ms), INTERVAL '40' SECOND) GROUP BY window_start, window_end": "[40]",
            "SELECT a.id FROM t a JOIN t b ON a.id = b.id + 49": "[49]",
            "SELECT COUNT(*) FROM t": "[50]",
            "SELECT id FROM t ORDER BY id DESC LIMIT 1": "[49]",
        }
        for query, row in queries.items():
            with self.subTest(query):
                job = self.start("sql", "-e", table + query, "--parallelism=3", "--checkpoint-interval=20ms")
                self.wait_for(job, lambda job=job, row=row: row in printed_by(job), "the result")
                job.terminate()
                self.assertEqual(job.wait(SECONDS), 0)
                self.assertIn("it acknowledges nothing", printed_by(job))
                self.assertNotIn("SELECT consumes", printed_by(job))
                self.assertEqual(broker.acknowledged_by("held"), 0)
        for query in "SELECT * FROM t LIMIT 0", "EXPLAIN SELECT * FROM t":
            self.assertNotIn("SELECT consumes", self.sql(table + query))
        job = self.follow(table + "SELECT * FROM t")
        self.wait_for(job, lambda: broker.acknowledged_by("held") == 50, "the acknowledgements of a copy")
        self.assertIn("SELECT consumes", printed_by(job))

    def test_messages_in_stored_state_are_acknowledged(self):
        broker.subscribe("stored", "stored")
        broker.send("stored", range(50))
        job = self.run_on(self.table("stored", "stored") + "SELECT COUNT(*) FROM t", 1)
        self.wait_for(job, lambda: broker.acknowledged_by("stored") == 50, "the acknowledgements")

    def test_temporary_state_counts_no_message_twice(self):
        broker.subscribe("twice", "twice")
        broker.send("twice", range(5))
        job = self.follow(self.table("twice", "twice") + "SELECT COUNT(*) FROM t")
        self.wait_for(job, lambda: "[5]" in printed_by(job), "the count")
        broker.subscribe("twice", "twice")  # disconnects the job
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("would deliver every message again", printed_by(job))

    def test_an_option_limits_the_array_of_a_message(self):
        broker.subscribe("array", "array")
        broker.send("array", ['[{"id": 1}, {"id": 2}, {"id": 3}]'])
        script = (
            self.table("array", "array", ", 'json.decode.max-array-values' = '{}'").replace("'csv'", "'json'") + "SELECT * FROM t LIMIT 3"
        )
        self.assertIn("raise the format's 'decode.max-array-values'", self.sql(script.format(2), status=1))
        self.assertEqual(len(self.rows(script.format(3))), 3)

    def test_a_narrowed_topic_has_its_own_messages_once(self):
        broker.subscribe("plant", "plant/#")
        broker.send("plant/a", [0])
        self.assertEqual(self.take(1, "plant", "plant/#"), [0])
        broker.send("plant/a", [1, 1])
        self.assertEqual(self.take(1, "plant", "plant/a"), [1])
        broker.send("plant/a", [1, 2, 2, 3])
        self.assertEqual(self.take(5, "plant", "plant/a"), [1, 1, 2, 2, 3])
        broker.send("plant/b", [4, 5])
        broker.send("plant/a", [6, 7])
        output = self.sql(self.table("plant", "plant/a") + "TABLE t", status=1)
        self.assertIn("earlier subscription to 'plant/#', which delivers the topic 'plant/b'", output)
        self.assertEqual(self.take(1, "plant", "plant/a", ", 'other-topics' = 'read'"), [4])
        self.assertEqual(self.take(2, "plant", "plant/a", ", 'other-topics' = 'discard'"), [6, 7])

    def test_a_subscription_without_an_identifier_is_told_apart(self):
        for session, earlier in {"wider": "wider/#", "same": "same/a"}.items():
            broker.subscribe(session, earlier)
            broker.send(f"{session}/a", [0, 1])
            self.assertEqual(self.take(1, session, f"{session}/a"), [0])
            broker.send(f"{session}/a", [1, 2, 3])
            self.assertEqual(self.take(4, session, f"{session}/a"), [1, 1, 2, 3])

    def test_a_trial_leaves_the_session_and_the_shared_subscription_alone(self):
        shared = "$share/group/tried/#"
        broker.subscribe("real", shared)
        for number in "12":
            broker.tool("mosquitto_pub", "-t", f"tried/{number}", "-m", number, "--retain")
        options = f"{broker.options()}, 'topic' = '{shared}', 'client-id' = 'real', 'format' = 'csv'"
        self.check_contract(options, lambda: re.findall(r" as real |, c0, ", broker.log.read_text()))  # c0: a session that is kept
        self.assertEqual(self.take(2, "real", shared), [1, 2])


class OnACluster(CatalogTest):
    def test_no_message_counts_twice_after_a_rescale_an_upgrade_or_a_stop(self):
        self.count_through_changes("counted", "")

    def test_no_message_counts_twice_if_it_is_acknowledged_on_receipt(self):
        self.count_through_changes("received", ", 'acknowledge' = 'on-receipt'")

    def count_through_changes(self, topic, options):
        def send_and_count(numbers):
            broker.send(topic, numbers)
            self.await_rows("SET 'read' = 'live'; SELECT n FROM seen", [[numbers.stop]])
            self.assertEqual(self.sql("SET 'read' = 'live'; SELECT total FROM seen"), [[str(numbers.stop)]])

        self.environment["SHOP_PASSWORD"] = PASSWORD
        self.start_cluster()
        broker.subscribe(f"weir-{topic}", topic)
        script = broker.table("t", "n INT", f"'topic' = '{topic}', 'client-id' = 'weir-{topic}', 'format' = 'csv'{options}")
        script += "CREATE MATERIALIZED VIEW seen AS SELECT COUNT(*) AS total, COUNT(DISTINCT n) AS n FROM t;"
        (self.folder / "job.sql").write_text(script)
        (self.folder / "edited.sql").write_text("-- Another bundle needs another worker.\n" + script)
        self.weir("submit", "job.sql", "--parallelism", "1", "--checkpoint-interval", "1h")
        for step, change in enumerate([("rescale", "1", "2"), ("upgrade", "1", "edited.sql"), ("stop", "1", "--wait")]):
            send_and_count(range(3000 * step, 3000 * (step + 1)))
            self.weir(*change)
        self.weir("start", "1")
        send_and_count(range(9000, 9001))


if __name__ == "__main__":
    unittest.main()
