"""`weir verify` with real servers. The tests write the sinks and commit the offsets themselves, as another job would have."""

import json
import sys
import unittest

from flink_savepoints import write_savepoint
from groups import GroupBroker
from harness import WEIR
from lake_writers import DeltaPeer, IcebergPeer
from mysql_server import MySql
from servers import Database
from verifying import VerifyTest
from wheels import python_environment

QUICKLY = ("--max-lag", "200ms")
DATASTREAM = """
from pyflink.common import SimpleStringSchema, Types, WatermarkStrategy
from pyflink.datastream import StreamExecutionEnvironment
from pyflink.datastream.connectors.kafka import KafkaRecordSerializationSchema, KafkaSink, KafkaSource

env = StreamExecutionEnvironment.get_execution_environment()
source = KafkaSource.builder().set_bootstrap_servers("{address}").set_topics("{source}").set_group_id("flink")
words = env.from_source(source.set_value_only_deserializer(SimpleStringSchema()).build(), WatermarkStrategy.no_watermarks(), "words")
counts = words.map(lambda word: (word, 1)).key_by(lambda pair: pair[0]).reduce(lambda a, b: (a[0], a[1] + b[1]))
texts = counts.map(lambda pair: pair[0] + str(pair[1]), Types.STRING())
records = KafkaRecordSerializationSchema.builder().set_topic("{sink}").set_value_serialization_schema(SimpleStringSchema()).build()
texts.sink_to(KafkaSink.builder().set_bootstrap_servers("{address}").set_record_serializer(records).build())
counts.map(print)
env.execute()
"""


class Kafka(VerifyTest):
    @classmethod
    def setUpClass(cls):
        cls.broker = GroupBroker()

    def setUp(self):
        super().setUp()
        self.source, self.sink = (f"{self._testMethodName}-{side}" for side in ("in", "out"))
        self.broker.create(self.source, self.sink)

    def commit(self, *offsets):
        self.wait_until(lambda: self.broker.commit("flink", self.source, *offsets), "the commit")

    def tables(self, source, sink, connector="kafka", options="'format' = 'json'", more=""):
        read = f"{self.broker.options(self.source)}, 'format' = 'json', 'properties.group.id' = 'flink'{more}"
        written = f"{self.broker.options(self.sink, connector)}, 'properties.group.id' = 'reader', {options}"
        return f"CREATE TABLE t ({source}) WITH ({read}); CREATE TABLE u ({sink}) WITH ({written});"

    def test_one_wrong_message_among_a_million_is_found_and_the_broker_is_unchanged(self):
        for partition in range(2):
            numbers = range(partition, 1_000_000, 2)
            self.broker.send(self.source, [f'{{"n":{n}}}' for n in numbers], partition=partition)
            self.broker.send(self.sink, [f'{{"n":{n},"twice":{2 * n + (n == 654_321)}}}' for n in numbers], partition=2)
        self.commit(500_000, 500_000)
        before = self.broker.contents()
        report = self.verify(self.tables("n INT", "n INT, twice INT") + "INSERT INTO u SELECT n, 2 * n FROM t", *QUICKLY, status=1)
        self.expect(report, 1_000_000, differing=1)
        self.assertIn("n=654321, twice=1308643: only the sink has this row", self.examples(report))
        self.assertEqual(self.broker.contents(), before)

    def test_a_message_without_its_key_is_compared(self):
        self.broker.send(self.source, ['{"n":1}'], partition=0)
        self.broker.send(self.sink, [('{"n":1}', '{"n":1}')], partition=0)
        self.broker.send(self.sink, ['{"n":2}'], partition=0)
        self.commit(1)
        tables = self.tables("n INT", "n INT", options="'format' = 'json', 'key.format' = 'json', 'key.fields' = 'n'")
        report = self.verify(tables + "INSERT INTO u SELECT n FROM t", "--stopped", status=1)
        self.assertEqual(self.examples(report), ["n=2, (message key)=NULL: only the sink has this row"])

    def test_a_key_is_compared_although_the_value_has_its_columns(self):
        self.broker.send(self.source, [{"n": 1}, {"n": 2}])
        self.broker.send(self.sink, [("1", "1"), ("7", "2")])
        self.commit(2)
        formats, insert = "'key.format' = 'csv', 'value.format' = 'csv'", "INSERT INTO u SELECT n FROM t"
        report = self.verify(self.tables("n INT", "n INT", options=f"{formats}, 'key.fields' = 'n'") + insert, "--stopped", status=1)
        self.expect(report, 2, differing=1)
        self.assertIn("n=2, (message key)='7': only the sink has this row", self.examples(report))
        upserts = self.tables("n INT", "n INT PRIMARY KEY NOT ENFORCED", "upsert-kafka", formats) + insert
        self.assertIn("(message key)='7', n=2: only the sink has this row", self.examples(self.verify(upserts, "--stopped", status=1)))
        self.broker.send(self.sink, [("7", None), ("2", "2")])
        self.expect(self.verify(upserts, "--stopped"), 2)

    def test_a_running_job_may_be_anywhere_between_its_commit_and_the_end(self):
        script = self.tables("n INT", "n INT") + "INSERT INTO u SELECT n FROM t"
        self.broker.send(self.source, [{"n": n} for n in range(10)])
        self.broker.send(self.sink, [{"n": n} for n in range(7)])
        self.commit(5)
        self.assertFalse(self.verify(script, *QUICKLY)["exact"])
        self.expect(self.verify(script, "--stopped", status=1), 7, differing=2)
        self.commit(7)
        self.expect(self.verify(script, "--stopped"), 7)
        self.commit(8)
        self.assertEqual(self.examples(self.verify(script, *QUICKLY, status=1)), ["n=7: only Weir has this row"])

    def test_a_savepoint_is_exact_although_the_last_commit_was_lost(self):
        script = self.tables("n INT", "n INT") + "INSERT INTO u SELECT n FROM t"
        self.broker.send(self.source, [{"n": n} for n in range(10)])
        self.broker.send(self.source, [{"n": 10}], partition=1)
        self.broker.send(self.sink, [{"n": n} for n in range(7)])
        self.commit(5)
        for offset, action, status in ((7, "SUSPEND", 0), (6, "SUSPEND", 1), (6, "NONE", 0), (8, "NONE", 1)):
            savepoint = write_savepoint(self.folder / "savepoint", [(self.source, [offset, -2, -3])], action=action)
            self.verify(script, "--savepoint", f"file:{savepoint}", *QUICKLY, status=status)
        other = write_savepoint(self.folder / "savepoint", [("other", [1])])
        self.assertIn("no offsets for t", self.weir("verify", "job.sql", "--savepoint", other, status=1))
        self.weir("verify", "job.sql", "--savepoint", "missing", status=2)

    def test_a_datastream_program_is_verified_unchanged(self):
        self.environment.update(python_environment(WEIR), WEIR_PYTHON=sys.executable)
        self.broker.send(self.source, list("abab"))
        self.broker.send(self.sink, ["a1", "b1", "a2"])
        self.commit(3)
        program = DATASTREAM.format(address=self.broker.address, source=self.source, sink=self.sink)
        self.expect(self.verify(program, "--stopped", name="job.py"), 3)
        self.broker.send(self.sink, ["b3"])
        self.expect(self.verify(program, *QUICKLY, name="job.py", status=1), 4, differing=1)

    def test_keys_that_change_are_skipped_unless_the_job_is_stopped(self):
        formats = "'key.format' = 'json', 'value.format' = 'csv', 'value.fields-include' = 'EXCEPT_KEY'"
        script = self.tables("k STRING", "k STRING PRIMARY KEY NOT ENFORCED, n BIGINT", "upsert-kafka", formats)
        script += "INSERT INTO u SELECT k, COUNT(*) FROM t GROUP BY k"
        self.broker.send(self.source, [{"k": k} for k in "abcaacd"])
        self.commit(3)
        self.broker.send(self.sink, [({"k": k}, n) for k, n in zip("abcaxx", ["1", "1", "1", "2", "1", None], strict=True)])
        self.expect(self.verify(script, *QUICKLY), 2, skipped=1)
        self.expect(self.verify(script, "--stopped", status=1), 3, differing=1)
        self.broker.send(self.sink, [({"k": "b"}, "2")])
        self.expect(self.verify(script, *QUICKLY, status=1), 2, differing=1, skipped=1)

    def windows(self, more=""):
        columns = "s BIGINT, ts AS TO_TIMESTAMP_LTZ(s, 0), WATERMARK FOR ts AS ts - INTERVAL '1' SECOND"
        return f"""{self.tables(columns, "first_s BIGINT, n BIGINT", more=more)} INSERT INTO u
            SELECT MIN(s), COUNT(*) FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '10' SECOND) GROUP BY window_start, window_end"""

    def test_a_partition_that_halts_early_keeps_the_later_windows_open(self):
        for partition in range(3):
            self.broker.send(self.source, [{"s": s} for s in range(100)], partition=partition)
        self.commit(25, 100, 60)
        self.broker.send(self.sink, [{"first_s": 0, "n": 30}, {"first_s": 10, "n": 30}])
        for more in ("", ", 'scan.watermark.alignment.max-drift' = '5 s'"):
            for parallelism in (1, 4):
                self.expect(self.verify(self.windows(more), "--stopped", "--parallelism", parallelism), 2)

    def test_empty_partitions_become_idle(self):
        self.broker.send(self.source, [{"s": s} for s in range(25)])
        self.broker.send(self.sink, [{"first_s": 0, "n": 10}, {"first_s": 10, "n": 10}])
        self.commit(25)
        self.expect(self.verify(self.windows(", 'scan.watermark.idle-timeout' = '200 ms'"), "--stopped"), 2)

    def test_a_halt_between_transactions_is_exact(self):
        for first in range(0, 12, 2):  # each takes two offsets and one for its marker
            self.broker.send(self.source, [{"n": first}, {"n": first + 1}], "-X", "transactional.id=test")
        self.broker.send(self.sink, [{"n": n} for n in range(6)])
        for offset in (8, 9):
            self.commit(offset)
            self.expect(self.verify(self.tables("n INT", "n INT") + "INSERT INTO u SELECT n FROM t", "--stopped"), 6)

    def test_rows_of_expired_input_are_skipped(self):
        for topic in (self.source, self.sink):
            self.broker.send(topic, [{"n": n} for n in range(10)])
        self.broker.expire(self.source, 4)
        self.commit(10)
        self.expect(self.verify(self.tables("n INT", "n INT") + "INSERT INTO u SELECT n FROM t", "--stopped"), 6, skipped=4)

    def test_a_missing_topic_is_not_created(self):
        self.sink = "missing"
        before = self.broker.contents()
        report = self.verify(self.tables("n INT", "n INT") + "INSERT INTO u SELECT n FROM t", "--stopped", status=3)
        self.assertIn("missing", self.problems(report)["u"])
        self.assertEqual(self.broker.contents(), before)

    def test_changelog_formats_are_folded_across_partitions(self):
        self.broker.send(self.source, [{"k": "a"}] * 2)
        self.broker.send(self.sink, [{"data": [{"k": "a", "n": 1}], "type": "DELETE"}])
        self.broker.send(self.sink, [{"data": [{"k": "a", "n": n}], "type": "INSERT"} for n in (1, 2)], partition=1)
        script = self.tables("k STRING", "k STRING, n BIGINT", options="'format' = 'canal-json'")
        self.expect(self.verify(script + "INSERT INTO u SELECT k, COUNT(*) FROM t GROUP BY k", "--stopped"), 1)


class Databases(VerifyTest):
    def check_rounding(self, database, time_type):
        values = "1, 1.005, 0.123456789, '2025-05-06 08:00:00.678', 'ab', 2.555"
        stored = f"id INT PRIMARY KEY, d DECIMAL(8, 2), f FLOAT(24), ts {time_type}(0), c CHAR(5), r DECIMAL(8, 2)"
        database.run(f"CREATE TABLE narrow ({stored}); INSERT INTO narrow VALUES ({values})")
        columns = "id INT PRIMARY KEY NOT ENFORCED, d DECIMAL(8, 3), f DOUBLE, ts TIMESTAMP(3), c STRING, r DOUBLE"
        typed = values.replace("'2025", "TIMESTAMP '2025")
        script = f"CREATE TABLE u ({columns}) WITH ({database.options('narrow')}); INSERT INTO u VALUES ({typed})"
        self.expect(self.verify(script), 1)
        for right, wrong in (("1.005", "1.004"), ("0.1234", "0.1235"), ("00.678", "02.678"), ("'ab'", "' ab'"), ("2.555", "2.545")):
            self.expect(self.verify(script.replace(right, wrong), status=1), 1, differing=1)

    def test_mysql_rounds(self):
        self.check_rounding(MySql(), "DATETIME")

    def test_postgres_rounds_and_keeps_its_slots_and_tables(self):
        database = Database()
        self.check_rounding(database, "TIMESTAMP")
        database.run("""CREATE TABLE orders (id INT PRIMARY KEY, shop INT); ALTER TABLE orders REPLICA IDENTITY FULL;
            CREATE PUBLICATION dbz_publication FOR ALL TABLES; SELECT pg_create_logical_replication_slot('orders', 'pgoutput');
            INSERT INTO orders SELECT n, n % 10 FROM generate_series(1, 5000) n;
            CREATE TABLE counts (shop INT PRIMARY KEY, n BIGINT); INSERT INTO counts SELECT shop, COUNT(*) FROM orders GROUP BY shop""")
        script = f"""CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, shop INT)
            WITH ({database.capture_options("orders")}, 'debezium.publication.name' = 'dbz_publication');
            CREATE TABLE u (shop INT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ({database.options("counts")});
            INSERT INTO u SELECT shop, COUNT(*) FROM t GROUP BY shop"""
        state = """SELECT slot_name, confirmed_flush_lsn FROM pg_replication_slots; SELECT pubname FROM pg_publication;
                   SELECT COUNT(*) FROM pg_class; SELECT * FROM counts ORDER BY shop"""
        before = database.run(state)
        self.expect(self.verify(script, *QUICKLY), 10)
        self.wait_until(lambda: database.run(state) == before, "the earlier state")
        database.run("UPDATE counts SET n = 0 WHERE shop = 3")
        self.expect(self.verify(script, "--stopped", status=1), 10, differing=1)

        values = "INSERT INTO u VALUES " + ", ".join(f"({shop}, {n})" for n in (0, 500) for shop in range(10))
        self.expect(self.verify(script[: script.index("INSERT INTO u")] + values, "--parallelism", 1), 9, skipped=1)

        database.run("""ALTER TABLE counts RENAME TO resting;
            CREATE VIEW counts AS SELECT shop, CASE shop WHEN 3 THEN pg_backend_pid() ELSE n END AS n FROM resting""")
        self.expect(self.verify(script, *QUICKLY), 9, skipped=1)  # a difference that does not persist is an intermediate result

    def test_lookups_that_are_pending_at_the_stop_are_completed(self):
        database = Database()
        database.run("CREATE VIEW slow AS SELECT n AS id, n * 2 AS twice FROM generate_series(0, 9) n, (SELECT pg_sleep(0.1)) pause")
        script = self.table("t", "n INT, p AS PROCTIME()", [{"n": n} for n in range(10)], more=", 'source.monitor-interval' = '1 s'")
        script += self.table("u", "n INT, twice INT", [{"n": n, "twice": n * 2} for n in range(10)])
        script += f"""CREATE TABLE slow (id INT, twice INT) WITH ({database.options("slow")});
                      INSERT INTO u SELECT n, twice FROM t JOIN slow FOR SYSTEM_TIME AS OF t.p ON n = id"""
        self.assertIn("lookup join", self.excluded(self.verify(script, "--stopped"))["twice"])
        self.expect(self.verify(script, "--stopped", "--include", "u.twice"), 10)


class Lakes(VerifyTest):
    def test_delta_and_iceberg_tables_of_other_writers_are_read(self):
        source = self.table("t", "n BIGINT", [json.dumps({"n": n}) for n in range(3)])
        for peer in (DeltaPeer(self.folder / "delta"), IcebergPeer(self.folder / "warehouse/db/t")):
            script = f"{source} CREATE TABLE u (n BIGINT) WITH ({peer.options}{peer.streaming}); INSERT INTO u SELECT n FROM t"
            peer.append({"n": [0, 1]})
            self.assertEqual(self.examples(self.verify(script, status=1)), ["n=2: only Weir has this row"])
            peer.append({"n": [2]})
            self.expect(self.verify(script), 3)
            copy = self.table("v", "n BIGINT", [{"n": n} for n in range(3)]) + "INSERT INTO v SELECT n FROM u"
            self.expect(self.verify(script[: script.index("INSERT")] + copy, "--stopped"), 3)


if __name__ == "__main__":
    unittest.main()
