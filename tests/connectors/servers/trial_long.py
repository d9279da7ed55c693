#!/usr/bin/env python3
"""A trial leaves real servers as they were. PostgreSQL and the message queues have such tests beside their others."""

import re
import unittest

from harness import printed_by
from mysql_server import MySql
from objects_long import S3, Hdfs, ask
from servers import Broker, rows_printed_by
from trials import TrialTest, files_below
from web_store import WebStore

KEYED = "id INT PRIMARY KEY NOT ENFORCED"


class Servers(TrialTest):
    def test_kafka_gets_no_offset_and_no_topic(self):
        def topics():
            return set(re.findall(rb'topic "([^_].*)"', broker.kcat("-L")))

        broker = Broker()
        broker.create("ids")
        broker.send("ids", [("1", "1"), ("2", "2")])
        group = ", 'properties.group.id' = 'real', 'properties.auto.offset.reset' = 'earliest', 'properties.enable.auto.commit' = 'true'"
        plain = broker.options("ids") + group + ", 'format' = 'csv'"
        self.check_contract(plain, topics)
        self.check_contract(broker.options("ids", "upsert-kafka") + group + ", 'key.format' = 'csv', 'value.format' = 'csv'", topics, KEYED)
        script = f"""SET 'execution.checkpointing.interval' = '1 s';
            CREATE TABLE t (id INT) WITH ({plain}, 'scan.bounded.mode' = 'latest-offset'); TABLE t"""
        self.sql(script.replace("'ids'", "'absent'"), "--rows-to=tried", status=1)
        self.assertEqual(topics(), {b"ids"})
        self.assertEqual(self.rows(script), ["+I[1]", "+I[2]"])
        self.assertEqual(self.rows(script), [])  # the real job does commit

    def test_mysql_keeps_its_log_and_the_reader_with_the_same_server_id(self):
        def readers():
            return server.run("SELECT id FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%'")

        server = MySql()
        server.run("CREATE TABLE ids (id INT PRIMARY KEY); INSERT INTO ids VALUES (1), (2)")
        captured = server.capture_options("ids") + ", 'server-id' = '5400'"
        script = f"CREATE TABLE t ({KEYED}) WITH ({captured}); TABLE t"
        job = self.follow(script)
        self.wait_for(job, lambda: len(rows_printed_by(job)) == 2 and readers(), "the snapshot")
        (reader,) = readers()
        for options in (server.options("ids"), captured):
            self.check_contract(options, lambda: server.run("SHOW BINARY LOGS; SHOW TABLES"), KEYED)
        trial = self.start_trial(script)
        self.expect_ids(trial, 1, 2)
        server.run("DELETE FROM ids WHERE id = 1")
        self.expect_ids(trial, 1, 2, -1)
        self.wait_for(job, lambda: "-D[1]" in printed_by(job), "the deletion")
        self.assertIn(reader, readers())

    def test_a_bucket_keeps_its_objects(self):
        store = S3()
        options = f"'connector' = 'filesystem', 'format' = 'json', {store.options('ids')}"
        self.sql(f"CREATE TABLE t (id INT) WITH ({options}); INSERT INTO t VALUES (1), (2)")
        self.check_contract(options, lambda: ask("GET", store.url + "/shop"))

    def test_hdfs_keeps_its_files(self):
        store = Hdfs()
        options = f"'connector' = 'filesystem', 'format' = 'json', {store.options('ids')}"
        self.sql(f"CREATE TABLE t (id INT) WITH ({options}); INSERT INTO t VALUES (1), (2)")
        self.assertTrue(store.has("ids"))
        requests = ["?op=GETCONTENTSUMMARY", "ids?op=LISTSTATUS"]
        self.check_contract(options, lambda: [ask("GET", f"{store.url}/webhdfs/v1/{each}&user.name=weir") for each in requests])

    def test_a_web_service_is_only_read(self):
        store = WebStore()
        (store.folder / "ids").write_text('{"id": 1}\n{"id": 2}\n')
        self.check_contract(store.options("ids?limit=10") + ", 'format' = 'json'", lambda: files_below(store.folder))


if __name__ == "__main__":
    unittest.main()
