#!/usr/bin/env python3
"""Checks the manual's table "What sinks repeat after a restore" against real servers, and that no source loses input in a restore.

Input keeps arriving while the outage begins, so the restored checkpoint has unfinished files and uncommitted transactions."""

import functools
import re
import sys
import unittest
from collections import Counter

from disasters import DisasterTest
from harness import WEIR
from mirrors import Session, server
from objects_long import S3, Hdfs
from queue_servers import Mosquitto, Rabbit, Redis
from servers import PASSWORD, SERVER_SCRIPTS, Broker, rows_among, rows_printed_by
from web_store import WebStore
from wheels import python_environment

sys.path.append(str(SERVER_SCRIPTS / "elasticsearch"))
from search_server import Search

# What a sink has after the restore. REPEATED is once, and twice for the rows that were published but not uploaded.
ONCE, REPEATED, AT_LEAST_ONCE, UPSERTS = "once", "repeated", "at least once", "upserts"
# Keys are inserted and updated, and every other one is deleted.
COUNTS = "SELECT id / 25, COUNT(*) FROM ids GROUP BY id / 25 HAVING COUNT(*) < 25 OR MOD(id / 25, 2) = 0"
JSON = "'format' = 'json'"
PYTHON_JOB = """import pathlib, uuid, weir
folder = pathlib.Path("python").resolve()
class Files:
    def open(self):
        self.ids = []
    def write(self, rows):
        self.ids += [row.qty for row in rows]
    def on_checkpoint(self):
        ids, self.ids = self.ids, []
        return uuid.uuid4().hex, ids
    def commit(self, transaction):
        (folder / transaction[0]).write_text("".join(f"{id} 1\\n" for id in transaction[1]))
options = {"connector": "filesystem", "path": str(folder.with_name("sales")), "format": "json", "source.monitor-interval": "50 ms"}
sales = weir.source("sales", weir.Table(options, qty=int))
weir.main(sales.sink("files", Files), sales.sink("shown", weir.Table({"connector": "print"})))"""


@functools.cache
def shared(kind):
    return Rabbit({f"{mode}{use}": {} for mode in ("checkpoint", "upload") for use in ("", "_in")}) if kind is Rabbit else kind()


def table(name, options, kind=None):
    return f"CREATE TABLE {name} (id INT {'PRIMARY KEY NOT ENFORCED' * (kind == UPSERTS)}, n BIGINT) WITH ({options});"


def rows_in(lines):
    return Counter(row for line in lines if (row := tuple(map(int, re.findall(r"\d+", str(line))))))


class PublishAfterCheckpoint(DisasterTest):
    mode = "checkpoint"
    # An unaligned checkpoint may hold a row that only some sinks have received, and those would repeat other rows than the rest.
    work = ("--worker-threads", "1", "--checkpoint-interval", "1s", "--checkpoint-alignment-limit", "1h")

    def setUp(self):
        super().setUp()
        self.environment.update(python_environment(WEIR), WEIR_PYTHON=sys.executable, SHOP_PASSWORD=PASSWORD, S3_KEY="sesame")
        self.new_cluster(2, "--checkpoint-publish-after", self.mode)
        self.sent = 0

    def restore_after_outage(self, slots=12):
        super().restore_after_outage("--checkpoint-publish-after", self.mode, slots=slots)

    def standalone(self, script, status=0):
        return rows_among(self.weir("sql", "--quiet", "--parallelism", "1", "--max-failures", "1", stdin=script, status=status))

    def expect(self, read, wanted, what):
        try:
            self.wait_until(lambda: read() == wanted, what)
        except AssertionError:
            self.assertEqual(read(), wanted, what + "\n" + self.weir("jobs"))

    # ---- sinks: each is its kind, its options, and a function that reads its rows as lines ----

    def scanned(self, kind, options):
        return kind, options, lambda: self.standalone(table("t", options) + "TABLE t;", status=None)

    def followed(self, kind, options):
        job = self.start("sql", self.script(f"{len(self.started)}.sql", table("t", options) + "TABLE t;"), "--quiet", "--parallelism", "1")
        return kind, options, lambda: rows_printed_by(job)

    def file_sinks(self):
        for form in ("json", "parquet"):
            files = f"'connector' = 'filesystem', 'format' = '{form}', 'sink.rolling-policy.rollover-interval' = '2 s', "
            s3 = shared(S3).options(self.mode + form).replace("key' = 'sesame'", "key.from-environment' = 'S3_KEY'")
            yield f"local_{form}", self.scanned(ONCE, files + f"'path' = '{self.folder}/{form}'")
            yield f"s3_{form}", self.scanned(REPEATED, files + s3)
            yield f"hdfs_{form}", self.scanned(REPEATED, files + shared(Hdfs).options(self.mode + form))
        iceberg = f"'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{self.folder}/lake', 'auto-compaction' = 'true'"
        yield "iceberg", self.scanned(REPEATED, iceberg + ", 'catalog-table' = 'appended'")
        yield "iceberg_keys", self.scanned(UPSERTS, iceberg + ", 'catalog-table' = 'upserted'")
        yield "delta", self.scanned(REPEATED, f"'connector' = 'delta', 'table-path' = '{self.folder}/delta', 'auto-compaction' = 'true'")

    def database_sinks(self):
        search = shared(Search)
        for kind, key in ((REPEATED, ""), (UPSERTS, "PRIMARY KEY")):
            name = f"{self.mode}_{kind}"
            for product in ("postgres", "mysql"):
                server(product).run(f"CREATE TABLE {name} (id int {key}, n bigint)")
                yield f"{product}_{kind}", self.scanned(kind, server(product).options(name))
            yield f"search_{kind}", (kind, search.options(name), lambda name=name: search.documents(name).values())

    def message_sinks(self):
        kafka, redis, mqtt, web, name = shared(Broker), shared(Redis), shared(Mosquitto), shared(WebStore), self.mode
        kafka.create(name, f"{name}_plain", f"{name}_keys")
        once = f"'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = '{name}'"
        keyed = kafka.options(f"{name}_keys", "upsert-kafka") + ", 'key.format' = 'json', 'value.format' = 'json'"
        yield "kafka", (REPEATED, f"{kafka.options(name)}, {JSON}, {once}", lambda: kafka.read(name))
        yield "kafka_plain", (AT_LEAST_ONCE, f"{kafka.options(name + '_plain')}, {JSON}", lambda: kafka.read(f"{name}_plain"))
        yield "kafka_keys", (UPSERTS, keyed, lambda: dict(map(str.split, kafka.read(f"{name}_keys", "%k %s"))).values())
        strings = f"{redis.options()}, 'prefix' = '{name}:', {JSON}"
        yield "redis_keys", (UPSERTS, strings, lambda: redis.ask("MGET none " + " ".join(redis.ask(f"KEYS {name}:*"))))
        yield "redis_stream", self.followed(REPEATED, f"{redis.options()}, 'stream' = '{name}'")
        yield "redis_channel", self.followed(REPEATED, f"{redis.options()}, 'channel' = '{name}', {JSON}")
        self.wait_until(lambda: "1" in redis.ask("PUBSUB NUMPAT", f"PUBSUB NUMSUB {name}"), "the subscriber")
        mqtt.subscribe(name, name)
        yield "mqtt", self.followed(AT_LEAST_ONCE, f"{mqtt.options()}, 'topic' = '{name}', 'client-id' = '{name}', {JSON}")
        yield "rabbit", self.followed(AT_LEAST_ONCE, f"{shared(Rabbit).options()}, 'queue' = '{name}', {JSON}")
        yield "http", (REPEATED, f"{web.options(name)}, {JSON}", lambda: web.posted_rows(name))

    def send_ids(self):
        (self.folder / "next").write_text("".join(f'{{"qty":{self.sent + i}}}\n' for i in range(7)))
        (self.folder / "next").rename(self.folder / f"sales/{self.sent:06}.json")
        self.sent += 7

    def send_until(self, condition, what):
        self.wait_until(lambda: self.send_ids() or condition(), what)

    def expect_sinks(self, sinks, repeats):
        ids = Counter((number, 1) for number in range(self.sent))
        counts = Counter((key, n) for key, n in Counter(number // 25 for number in range(self.sent)).items() if n < 25 or key % 2 == 0)
        for name, (kind, _, read) in sinks.items():
            wanted = {ONCE: ids, REPEATED: ids + repeats, AT_LEAST_ONCE: ids, UPSERTS: counts}[kind]
            collect = set if kind == AT_LEAST_ONCE else list
            with self.subTest(name):
                self.expect(lambda read=read, collect=collect: rows_in(collect(read())), wanted, name)

    def check_sinks(self, sinks):
        """Job 1 writes to the sinks, and prints its input. It is restored with a lower parallelism."""
        self.send_until(lambda: self.upload_of(1).get("checkpoint", 0) >= 4, "the uploads")
        self.set_outage(True)
        self.send_until(lambda: "error" in self.upload_of(1), "the error")
        for _ in range(8):
            self.send_ids()
        self.wait_until(lambda: len(self.printed()) == self.sent, "the input")
        published = self.printed() if self.mode == "checkpoint" else Counter()
        if published:
            self.expect_sinks(sinks, Counter())
        self.restore_after_outage(slots=2)
        for _ in range(8):
            self.send_ids()
        self.wait_until(lambda: all((self.sent - 1 - i, 1) in self.printed() for i in range(56)), "the input")
        self.await_upload(1)
        self.assertIn(len(self.printed()), range(2 * 56, self.sent))
        self.expect_sinks(sinks, published & self.printed())
        self.assertEqual(self.state_of(1)["restarts"], 1)
        self.weir("stop", "1", "--wait")
        self.expect_sinks(sinks, published & self.printed())

    def printed(self):
        """The rows that the job has read in the present cluster."""
        logs = "".join(file.read_text() for file in self.disk_of(0).parent.glob("*/logs/*"))
        return Counter((int(number), 1) for number in re.findall(r"\+I\[(\d+)\]", logs))

    def test_sql_sinks(self):
        sinks = dict([*self.file_sinks(), *self.database_sinks(), *self.message_sinks()])
        script = "CREATE VIEW ids AS SELECT qty AS id FROM sales; CREATE TABLE shown (id INT) WITH ('connector' = 'print');"
        script += "".join(table(name, options, kind) for name, (kind, options, _) in sinks.items())
        for name, (kind, _, _) in sinks.items():
            script += f"INSERT INTO {name} {COUNTS if kind == UPSERTS else 'SELECT id, 1 FROM ids'};"
        self.weir("submit", self.script("sinks.sql", script + "INSERT INTO shown TABLE ids;"), "--parallelism", "3")
        self.check_sinks(sinks)

    def test_a_python_sink(self):
        def read():
            return [line for file in self.folder.glob("python/*") for line in file.read_text().splitlines()]

        (self.folder / "python").mkdir()
        (self.folder / "job.py").write_text(PYTHON_JOB)
        self.weir("submit", "job.py", "--parallelism", "3")
        self.check_sinks({"python": (REPEATED, "", read)})

    def test_mirrors(self):
        def expect_copies(*log):
            for query in ("SELECT * FROM kept", "SELECT * FROM added", "SELECT * FROM log"):
                wanted = rows_in(log if "log" in query else source.run(query))
                for target in targets:
                    self.expect(lambda query=query, target=target: rows_in(target.attempt(query) or []), wanted, target.product)
                script = lake + query.replace("FROM ", "FROM lake.copy.")
                self.expect(lambda script=script: rows_in(self.standalone(script, status=None)), wanted, "Iceberg")

        source, targets = Session("mysql").create(), [Session("postgres"), Session("mysql")]
        source.run("""CREATE TABLE kept (id int PRIMARY KEY, a int, b int); INSERT INTO kept VALUES (1, 1, 1), (2, 2, 2), (3, 3, 3);
                      CREATE TABLE log (id int); INSERT INTO log VALUES (1)""")
        lake = f"CREATE CATALOG lake WITH ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{self.folder}/lake');"
        for catalog, name in [(lake, "lake.copy"), *((target.catalog("dst"), f"dst.{target.name}") for target in targets)]:
            mirror = f"CREATE DATABASE {name} WITH ('schema.change.behavior' = 'evolve') AS DATABASE src.{source.name} INCLUDING ALL TABLES"
            job = self.submit("admin", source.catalog("src") + catalog + mirror)
            self.wait_until(lambda job=job: self.state_of(job)["records_written"] >= 4, "the copy")
        self.begin_outage(1, 2, 3)
        source.run("""UPDATE kept SET a = 10 WHERE id = 1; DELETE FROM kept WHERE id = 2; INSERT INTO log VALUES (2);
                      ALTER TABLE kept ADD c int DEFAULT 7; INSERT INTO kept VALUES (4, 4, 4, 4);
                      ALTER TABLE kept RENAME COLUMN a TO d; ALTER TABLE kept DROP b; ALTER TABLE kept MODIFY d bigint;
                      ALTER TABLE kept ADD a int DEFAULT 8; INSERT INTO kept VALUES (5, 5000000000, 5, 5);
                      CREATE TABLE added (id int PRIMARY KEY); INSERT INTO added VALUES (1); ALTER TABLE added ADD n int DEFAULT 9""")
        if self.mode == "checkpoint":
            expect_copies(1, 2)
        self.restore_after_outage()
        source.run("INSERT INTO kept VALUES (6, 6, 6, 6); INSERT INTO added VALUES (2, 2); INSERT INTO log VALUES (3)")
        expect_copies(1, 2, 3, *[2] * (self.mode == "checkpoint"))

    def sources(self):
        """Yields the options with which each source is written, and those with which it is read."""
        name = f"{self.mode}_in"
        for database in map(server, ("postgres", "mysql")):
            database.run(f"CREATE TABLE {name} (id int PRIMARY KEY, n bigint)")
            yield database.options(name), database.capture_options(name)
        server("postgres").run(f"ALTER TABLE {name} REPLICA IDENTITY FULL")
        shared(Broker).create(name)
        shared(Mosquitto).subscribe(name, name)
        for options in (
            f"{shared(Broker).options(name)}, 'properties.group.id' = '{name}', 'properties.auto.offset.reset' = 'earliest'",
            f"{shared(Redis).options()}, 'stream' = '{name}'",
            f"{shared(Rabbit).options()}, 'queue' = '{name}'",
            f"{shared(Mosquitto).options()}, 'topic' = '{name}', 'client-id' = '{name}'",
        ):
            yield f"{options}, {JSON}", f"{options}, {JSON}"

    def test_sources_and_views(self):
        def send(number):
            tables = "".join(table(f"t{job}", options) for job, (options, _) in sources.items())
            self.standalone(tables + "".join(f"INSERT INTO t{job} VALUES ({number}, 1);" for job in sources))

        def expect_sums(total):
            for job in sources:
                self.await_rows(f"TABLE sum{job}", [[total]])

        sources = dict(enumerate(self.sources(), 1))
        for job, (_, options) in sources.items():
            source = table("t", options, UPSERTS if "-cdc" in options else None)
            self.submit("admin", source + f"CREATE MATERIALIZED VIEW sum{job} AS SELECT SUM(id) FROM t;")
        send(1)
        expect_sums(1)
        self.begin_outage(*sources)
        send(10)
        self.wait_until(lambda: all(self.state_of(job)["records_read"] >= 2 for job in sources), "the input")
        expect_sums(11 if self.mode == "checkpoint" else 1)
        self.restore_after_outage()
        send(100)
        expect_sums(111)


class PublishAfterUpload(PublishAfterCheckpoint):
    mode = "upload"


if __name__ == "__main__":
    unittest.main()
