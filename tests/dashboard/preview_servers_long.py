#!/usr/bin/env python3
"""A preview leaves real servers as they were, and takes no more than its memory."""

import unittest

from cluster import Cluster
from scripts_test import SEQUENCE, changes, preview
from servers import PASSWORD, Broker, Database


class Traces(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(1))

    def test_kafka_gets_no_offset_no_message_and_no_topic(self):
        broker = Broker()
        broker.create("steps")
        broker.send("steps", ["1", "2", "3"])
        steps = f"""CREATE TABLE steps (n INT) WITH ({broker.options("steps")}, 'format' = 'csv', 'scan.bounded.mode' = 'latest-offset',
          'properties.group.id' = 'one', 'properties.auto.offset.reset' = 'earliest', 'properties.enable.auto.commit' = 'true');"""
        copy = f"CREATE TABLE copies (n INT) WITH ({broker.options('copies')}, 'format' = 'csv'); INSERT INTO copies SELECT n FROM steps;"
        answer = preview(self.cluster, steps + copy)
        self.assertEqual((answer["status"], changes(answer, "copies")), ("finished", [["+I", "1"], ["+I", "2"], ["+I", "3"]]), answer)
        self.assertNotIn(b'"copies"', broker.kcat("-L"))
        job = ("sql", "-e", steps + "SELECT n FROM steps", "--quiet", "--parallelism", "1")
        self.assertIn("+I[1]\n+I[2]\n+I[3]\n", self.cluster.weir(*job, "--state-dir", "state"))
        self.assertEqual(preview(self.cluster, steps + "SELECT n FROM steps")["rows"], [])  # a job does commit

    def test_a_preview_fails_at_its_limit_of_memory(self):
        growing = "SELECT COUNT(DISTINCT REPEAT('x', 2000000) || CAST(n AS STRING)) FROM numbers"
        answer = preview(self.cluster, SEQUENCE.format(end=10**9) + growing, rows=10_000)
        self.assertEqual(answer["status"], "failed")
        self.assertIn("memory limit of 1 GiB", answer["message"])

    def test_postgresql_gets_no_row_and_no_slot(self):
        database = Database()
        database.run("CREATE TABLE shops (id int PRIMARY KEY); INSERT INTO shops VALUES (1); CREATE TABLE copies (id int PRIMARY KEY)")

        def table(name, options):
            options = options.replace("'password.from-environment' = 'SHOP_PASSWORD'", f"'password' = '{PASSWORD}'")
            return f"CREATE TABLE {name} (id INT PRIMARY KEY NOT ENFORCED) WITH ({options});"

        copy = table("copies", database.options("copies")) + "INSERT INTO copies SELECT id FROM shops;"
        answer = preview(self.cluster, table("shops", database.options("shops")) + copy)
        self.assertEqual((answer["status"], changes(answer, "copies")), ("finished", [["+I", "1"]]), answer)
        database.run("ALTER TABLE shops REPLICA IDENTITY FULL")
        refused = preview(self.cluster, table("shops", database.capture_options("shops")) + copy)
        self.assertIn("a trial creates no publication", refused["message"])
        wrong = preview(self.cluster, (table("shops", database.options("shops")) + copy).replace(PASSWORD, PASSWORD + "!"))
        self.assertEqual(wrong["status"], "failed")
        self.assertNotIn(PASSWORD, str([answer, refused, wrong]))
        self.assertEqual(database.run("SELECT count(*) FROM copies UNION ALL SELECT count(*) FROM pg_replication_slots"), ["0", "0"])


if __name__ == "__main__":
    unittest.main()
