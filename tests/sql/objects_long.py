#!/usr/bin/env python3
"""Tables of files in a real S3 server and a real HDFS."""

import itertools
import json
import subprocess
import unittest
import urllib.request

from changelog_files_test import changelog_files, check_order_through_kills
from harness import printed_by
from nodes import free_ports
from run import SECONDS
from servers import SERVER_SCRIPTS, ScriptTest, Server, has_module, require, skip


def ask(method, url, body=None, headers=None):
    """None unless the server says yes."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
            urllib.request.Request(url, body, headers or {}, method=method), timeout=SECONDS
        ) as answer:
            return answer.read().decode()
    except OSError:
        return None


def output_of(script):
    return subprocess.run(["bash", SERVER_SCRIPTS / script], capture_output=True, encoding="utf-8", check=True).stdout.strip()


class S3(Server):
    def __init__(self, *settings):
        program = output_of("s3/seaweedfs.sh") or skip("there is no micromamba, which fetches the S3 server SeaweedFS")
        names = [
            "s3.port",
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc",
            "s3.port.grpc",
        ]
        self.ports = dict(zip(names, free_ports(len(names)), strict=True))
        self.url = f"http://127.0.0.1:{self.ports['s3.port']}"
        folder = self.make_folder()
        (folder / "users.json").write_text(
            json.dumps(
                {
                    "identities": [
                        {"name": "anonymous", "actions": ["Admin"]},
                        {"name": "catalog", "actions": ["Admin"], "credentials": [{"accessKey": "catalog", "secretKey": "sesame"}]},
                        {
                            "name": "weir",
                            "actions": ["Read", "Write", "List"],
                            "credentials": [{"accessKey": "weir", "secretKey": "sesame"}],
                        },
                    ]
                }
            )
        )
        # Telemetry must stay off: it reports to the makers of SeaweedFS.
        self.launch(
            [
                program,
                "-logtostderr",
                "server",
                "-master.telemetry=false",
                "-dir=.",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-volume.max=50",
                "-master.volumeSizeLimitMB=100",
                "-master.electionTimeout=300ms",
                "-master.heartbeatInterval=100ms",
                "-filer.localSocket=filer.socket",
                "-s3",
                "-s3.config=users.json",
                "-s3.localSocket=s3.socket",
                "-s3.port.iceberg=0",
                *settings,
                *(f"-{name}={port}" for name, port in self.ports.items()),
            ],
            folder,
            environment={"WEED_MASTER_VOLUME_GROWTH_COPY_1": "1"},
        )

    def answers(self):
        return ask("GET", f"http://127.0.0.1:{self.ports['master.port']}/dir/assign") and ask("PUT", self.url + "/shop", b"") is not None

    def has(self, name):
        return ask("HEAD", f"{self.url}/shop/{name}") is not None

    def options(self, name):
        return f"'path' = 's3://shop/{name}', 's3.endpoint' = '{self.url}', 's3.access-key' = 'weir', 's3.secret-key' = 'sesame'"


class Hdfs(Server):
    def __init__(self):
        require("objects", "java", "mvn")
        addresses = [f"127.0.0.1:{port}" for port in free_ports(5)]
        self.name_node, self.url = addresses[0], "http://" + addresses[1]
        self.data_node_port = int(addresses[3].rpartition(":")[2])  # to which the NameNode redirects reads and writes
        folder = self.make_folder()
        settings = {
            "fs.defaultFS": "hdfs://" + addresses[0],
            "hadoop.tmp.dir": folder / "data",
            "dfs.namenode.http-address": addresses[1],
            "dfs.datanode.address": addresses[2],
            "dfs.datanode.http.address": addresses[3],
            "dfs.datanode.ipc.address": addresses[4],
            "dfs.datanode.hostname": "127.0.0.1",
            "dfs.replication": 1,
            "dfs.namenode.safemode.extension": 0,
            "dfs.namenode.edits.noeditlogchannelflush": "true",
            "dfs.client.block.write.locateFollowingBlock.initial.delay.ms": 20,  # closing a file otherwise often sleeps for 400 ms
            "dfs.client.block.write.locateFollowingBlock.retries": 12,
        }
        xml = "".join(f"<property><name>{name}</name><value>{value}</value></property>" for name, value in settings.items())
        for name in ("core-site.xml", "hdfs-site.xml"):
            (folder / name).write_text(f"<configuration>{xml}</configuration>")
        java = [
            "env",
            "HADOOP_USER_NAME=weir",
            "java",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            f"-Djava.io.tmpdir={folder}",
            "-cp",
            f"{folder}:{output_of('hdfs/server_jars.sh')}/*",
        ]
        subprocess.run([*java, "org.apache.hadoop.hdfs.server.namenode.NameNode", "-format"], capture_output=True, check=True)
        for server, self.sign in [("namenode.NameNode", '"LiveNodes"'), ("datanode.DataNode", '"NumLiveDataNodes" : 1')]:
            self.launch([*java, "org.apache.hadoop.hdfs.server." + server], folder)

    def answers(self):
        return self.sign in (ask("GET", self.url + "/jmx") or "")

    def has(self, name):
        return ask("GET", f"{self.url}/webhdfs/v1/{name}?op=GETFILESTATUS&user.name=weir") is not None

    def options(self, name):
        return f"'path' = 'hdfs://{self.name_node}/{name}', 'hdfs.web-url' = '{self.url}', 'hdfs.user' = 'weir'"


class Tables:
    checkpoint_interval = "500ms"  # each checkpoint ends a file of CSV, which takes HDFS a dozen requests

    def table(self, name, columns, more="'format' = 'json'", parts=""):
        return f"CREATE TABLE {name} ({columns}) {parts} WITH ('connector' = 'filesystem', {self.store.options(name)}, {more});"

    def test_partitions_are_written_and_read(self):
        sales = self.table("sales", "n INT, dt STRING, name STRING METADATA FROM 'file.name' VIRTUAL", parts="PARTITIONED BY (dt)")
        self.sql(
            sales
            + self.table("sales2", "n INT, dt STRING", parts="PARTITIONED BY (dt)")
            + "INSERT INTO sales VALUES (1, 'a'), (2, 'b:c'), (3, 'a'), (4, CAST(NULL AS STRING)); INSERT INTO sales2 VALUES (5, 'a');"
        )
        self.assertCountEqual(self.rows(sales + "SELECT n, dt FROM sales;"), ["+I[1, a]", "+I[2, b:c]", "+I[3, a]", "+I[4, null]"])
        self.assertEqual(self.rows(sales + "SELECT n, name LIKE 'part-%.json' FROM sales WHERE dt = 'b:c';"), ["+I[2, true]"])

    def test_a_partition_column_may_begin_with_an_underscore(self):
        days = self.table("days", "n INT, _day STRING", parts="PARTITIONED BY (_day)")
        self.sql(days + "INSERT INTO days VALUES (1, 'mon');")
        self.assertEqual(self.rows(days + "SELECT * FROM days;"), ["+I[1, mon]"])

    def test_a_success_file_follows_the_rows_of_its_partition_through_a_kill(self):
        commit = {"policy.kind": "success-file", "trigger": "partition-time", "delay": "1 d"}
        options = "'format' = 'json'" + "".join(f", 'sink.partition-commit.{key}' = '{value}'" for key, value in commit.items())
        marked = self.table("marked", "ts TIMESTAMP(3), d STRING", options, "PARTITIONED BY (d)")
        script = f"""{marked} CREATE TABLE times (ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'filesystem', 'path' = 'times', 'format' = 'csv', 'source.monitor-interval' = '20ms');
            INSERT INTO marked SELECT ts, DATE_FORMAT(ts, 'yyyy-MM-dd') FROM times;"""
        (self.folder / "times").mkdir()
        for day in (1, 2):
            (self.folder / f"times/{day}").write_text(f"2025-05-0{day} 09:00:00\n2025-05-0{day + 1} 08:00:00\n")
            job = self.run_on(script, day + 1, "--resume")
            self.wait_for(job, lambda day=day: self.store.has(f"marked/d=2025-05-0{day}/_SUCCESS"), "the success file")
            self.kill(job)
            self.assertEqual(len(self.rows(marked + f"SELECT ts FROM marked WHERE d = '2025-05-0{day}';")), day)
            self.assertFalse(self.store.has(f"marked/d=2025-05-0{day + 1}/_SUCCESS"))

    def test_partitions_of_every_format_are_committed_while_the_job_runs(self):
        forms = ["csv", "json", "raw", "debezium-json", *filter(has_module, ["avro", "parquet"])]
        (self.folder / "days").mkdir()
        (self.folder / "days/1").write_text("2025-05-01 09:00:00\n2025-05-01 10:00:00\n2025-05-02 08:00:00\n")
        triggers = {"partition-time": "1 d", "process-time": "0 s"}
        tables = {}
        for form, (trigger, delay) in itertools.product(forms, triggers.items()):
            commit = {"policy.kind": "success-file", "trigger": trigger, "delay": delay}
            options = f"'format' = '{form}'" + "".join(f", 'sink.partition-commit.{key}' = '{value}'" for key, value in commit.items())
            name = f"{trigger}_{form}".replace("-", "_")
            tables[name] = self.table(name, "s STRING, d STRING", options, "PARTITIONED BY (d)")
        script = """CREATE TABLE days (ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'filesystem', 'path' = 'days', 'format' = 'csv', 'source.monitor-interval' = '20ms');"""
        inserts = "".join(f"INSERT INTO {name} SELECT 'x', DATE_FORMAT(ts, 'yyyy-MM-dd') FROM days;" for name in tables)
        job = self.run_on(script + "".join(tables.values()) + inserts, 2)
        for name, table in tables.items():
            self.wait_for(job, lambda name=name: self.store.has(f"{name}/d=2025-05-01/_SUCCESS"), f"the success file of {name}")
            self.assertEqual(self.rows(table + f"SELECT s FROM {name} WHERE d = '2025-05-01';"), ["+I[x]"] * 2, name)
            self.assertFalse(name.startswith("partition") and self.store.has(f"{name}/d=2025-05-02/_SUCCESS"), name)

    def test_partitions_are_overwritten_through_a_kill(self):
        for form in ["csv", *(["parquet"] if has_module("parquet") else [])]:
            options = f"'format' = '{form}', 'sink.partition-commit.policy.kind' = 'success-file'"
            table = self.table("t", "n INT, d STRING", options, "PARTITIONED BY (d)").replace("/t'", f"/replaced/{form}'")
            self.sql(table + "INSERT INTO t VALUES (-1, 'kept'), " + ", ".join(f"({n}, 'a:b +c')" for n in range(500)))
            self.assertTrue(self.store.has(f"replaced/{form}/d=kept/_SUCCESS"))
            total = f"SET 'execution.runtime-mode' = 'batch'; {table} SELECT COUNT(*), MIN(n), MAX(n) FROM t;"
            script = f"""{table} CREATE TABLE seen (n INT) WITH ('connector' = 'filesystem', 'path' = '{form}', 'format' = 'csv');
                EXECUTE STATEMENT SET BEGIN
                INSERT OVERWRITE t SELECT n + 1000, d FROM t WHERE n >= 0; INSERT INTO seen SELECT n FROM t; END;"""
            job = self.run_on("SET 'weir.source.rows-per-second' = '10';" + script, 3, "--start-over")
            self.wait_for(job, lambda form=form: len(list(self.folder.glob(f"{form}/part-*"))) > 2, "checkpoints")
            self.kill(job)
            self.assertEqual(self.rows(total), ["+I[501, -1, 499]"])
            job = self.run_on(script, 2, "--resume")
            self.assertEqual(job.wait(SECONDS), 0, printed_by(job))
            self.assertEqual(self.rows(total), ["+I[501, -1, 1499]"])

    def test_each_file_has_the_header_of_its_format(self):
        for form, more in [("csv", ", 'csv.header' = 'true'"), *([("avro", "")] if has_module("avro") else [])]:
            table = self.table(form, "n INT", f"'format' = '{form}'{more}")
            rows = self.rows(table + f"INSERT INTO {form} VALUES (1), (5); INSERT INTO {form} VALUES (3); SELECT n FROM {form};")
            self.assertCountEqual(rows, ["+I[1]", "+I[3]", "+I[5]"])

    def test_rows_are_copied_once_through_kills(self):
        numbers = self.table("numbers", "n INT", "'format' = 'json', 'sink.compression' = 'gzip'")
        self.copy_through_kills(numbers, self.table("copied", "n INT", "'format' = 'csv'"))

    @unittest.skipUnless(has_module("parquet"), "weir was built without Parquet")
    def test_parquet_is_copied_once_through_kills(self):
        tables = [
            self.table(name, "n INT", "'format' = 'parquet'").replace(f"/{name}", f"/parquet/{name}") for name in ("numbers", "copied")
        ]
        self.copy_through_kills(*tables)

    @unittest.skipUnless(has_module("parquet"), "weir was built without Parquet")
    def test_large_parquet_is_read_by_ranges(self):
        wide = self.table("wide", "n INT, s STRING, m INT", "'format' = 'parquet', 'parquet.block.size' = '6mb'")
        self.sql(
            wide
            + """CREATE TABLE made (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000',
              'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '200000');
            INSERT INTO wide SELECT n, SHA256(CAST(n AS STRING)), -n FROM made;"""
        )
        for wrong in ("m <> -n", "s <> SHA256(CAST(n AS STRING))"):
            self.assertEqual(self.rows(wide + f"SELECT n FROM wide WHERE {wrong} OR n = 200000;"), ["+I[200000]"])

    def copy_through_kills(self, numbers, copied):
        self.sql(
            numbers
            + copied
            + """CREATE TABLE made (n INT)
            WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '3000');
            INSERT INTO numbers SELECT n FROM made; INSERT INTO copied VALUES (0);"""
        )
        script = "SET 'weir.source.rows-per-second' = '600';" + numbers + copied + "INSERT INTO copied SELECT n FROM numbers;"
        for parallelism, least, words in [(2, 300, []), (3, 1200, ["--resume"])]:
            job = self.run_on(script, parallelism, *words)
            self.wait_for(job, lambda least=least: len(self.rows(copied + "SELECT n FROM copied;")) >= least, "the rows")
            self.kill(job)
        self.assertEqual(self.run_on(script, 1, "--resume").wait(SECONDS), 0)
        self.assertEqual(sorted(int(row[3:-1]) for row in self.rows(copied + "SELECT n FROM copied;")), list(range(3001)))


class InS3(Tables, ScriptTest):
    @classmethod
    def setUpClass(cls):
        require("objects")
        cls.store = S3()

    def test_a_changelog_is_read_in_the_order_of_its_objects_through_kills(self):
        files, rows = changelog_files(self.chance)
        for name, text in reversed(files.items()):
            self.assertIsNotNone(ask("PUT", f"{self.store.url}/shop/changes/{name}", text.encode(), {"Content-Type": "application/json"}))
        check_order_through_kills(self, self.store.options("changes"), rows)


class InHdfs(Tables, ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.store = Hdfs()


if __name__ == "__main__":
    unittest.main()
