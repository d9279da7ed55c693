#!/usr/bin/env python3
"""A developer's confined jobs work with real servers, file formats and models, with TLS and stored secrets."""

import json
import shutil
import unittest

from model_libraries import LIBRARIES, SITE, library, times
from mysql_server import MySql
from objects_long import S3
from queue_servers import Redis
from remote_models_test import embeddings_for
from servers import PASSWORD, Broker, Database
from tokens import TokensTest
from web_service import serve

FILL = "INSERT INTO t VALUES (1), (2), (4);"


def table(options, name="t", columns="n INT"):
    options = options.replace("from-environment' = 'SHOP_PASSWORD", "from-secret' = 'shop")
    return f"CREATE TABLE {name} ({columns}) WITH ({options});"


class ConfinedConnectors(TokensTest):
    def setUp(self):
        """The node's user has client files of its own, and ONNX Runtime from `pip install --user`."""
        super().setUp()
        home = self.folder / "home"
        for name in (".postgresql/root.crt", ".postgresql/postgresql.crt", ".pgpass", ".aws/config", ".aws/credentials", ".my.cnf"):
            (home / name).parent.mkdir(parents=True, exist_ok=True)
            (home / name).touch(0o600)
        (home / ".local/lib/python3").mkdir(parents=True)
        (home / ".local/lib/python3/site-packages").symlink_to(SITE)
        self.environment.update(HOME=str(home), WEIR_XGBOOST_LIBRARY=LIBRARIES["WEIR_XGBOOST_LIBRARY"])
        self.start_cluster()
        self.api("alice", "POST", "query", {"sql": f"CREATE SECRET shop AS '{PASSWORD}'"})

    def run_job(self, script):
        job = self.await_job(self.submit("alice", script), "finished", "failed", "restarting")
        self.assertEqual(job["status"], "finished", job["message"])

    def expect_sum(self, script, total=7, source="t", column="n", *, checkpointed=False):
        job = self.submit("alice", f"{script} SELECT CAST(SUM({column}) AS INT) AS n FROM {source};")

        def has_sum():
            state = self.api("alice", "GET", f"jobs/{job}")
            self.assertNotIn(state["status"], ("failed", "restarting"), state["message"])
            return f"[{total}]" in self.weir("logs", str(job), status=None)

        self.wait_until(has_sum, "the sum")
        if checkpointed:
            self.wait_until(lambda: self.api("alice", "GET", f"jobs/{job}").get("newest_checkpoint"), "a checkpoint")
        self.weir("cancel", str(job), "--wait", status=None)

    def write_and_read(self, script):
        self.run_job(script + FILL)
        self.expect_sum(script)

    def test_postgresql(self):
        server = Database()
        certificate = shutil.copy(server.offer_tls(), self.home)
        server.run("CREATE TABLE t (n int PRIMARY KEY); ALTER TABLE t REPLICA IDENTITY FULL")
        self.run_job(table(server.options("t")) + FILL)
        for parameters in (f"sslmode=verify-full&sslrootcert={certificate}", "sslmode=require"):
            self.expect_sum(table(server.options("t").replace("/postgres'", f"/postgres?{parameters}'")))
        self.expect_sum(table(server.capture_options("t"), columns="n INT PRIMARY KEY NOT ENFORCED"), checkpointed=True)
        self.assertIn("pg_drop_replication_slot('t')", self.weir("forget", "4"))

    def test_mysql(self):
        """Its default authentication needs a plugin of the client library."""
        server = MySql(version="8.4", tls=True)
        server.run(f"CREATE TABLE t (n int PRIMARY KEY); CREATE USER alice IDENTIFIED BY '{PASSWORD}'; GRANT ALL ON *.* TO alice")
        self.write_and_read(table(server.options("t").replace("'weir'", "'alice'")))
        self.expect_sum(table(server.capture_options("t"), columns="n INT PRIMARY KEY NOT ENFORCED"))

    def test_kafka(self):
        broker = Broker(guarded=True)
        broker.create("t")
        login = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="weir" password="a=b c";'
        self.api("alice", "POST", "query", {"sql": f"CREATE SECRET login AS '{login}'"})
        options = f"""'connector' = 'kafka', 'topic' = 't', 'format' = 'avro', 'scan.startup.mode' = 'earliest-offset',
            'sink.delivery-guarantee' = 'exactly-once', 'sink.transactional-id-prefix' = 't',
            'properties.bootstrap.servers' = '{broker.addresses["SASL_SSL"]}', 'properties.security.protocol' = 'SASL_SSL',
            'properties.sasl.mechanism' = 'PLAIN', 'properties.sasl.jaas.config.from-secret' = 'login',
            'properties.ssl.truststore.type' = 'PEM',
            'properties.ssl.truststore.location' = '{shutil.copy(broker.keys / "certificate.pem", self.home)}'"""
        self.write_and_read(table(options))

    def test_s3(self):
        store = S3()
        self.api("alice", "POST", "query", {"sql": "CREATE SECRET sesame AS 'sesame'"})
        for form in ("json", "parquet"):
            options = store.options(form).replace("secret-key", "secret-key.from-secret")
            self.write_and_read(table(f"'connector' = 'filesystem', 'format' = '{form}', {options}"))

    def test_redis(self):
        server = Redis()
        server.certificate = shutil.copy(server.certificate, self.home)
        self.write_and_read(table(server.options(tls=True) + ", 'stream' = 't', 'format' = 'json'"))

    def test_files(self):
        self.write_and_read(table(f"'connector' = 'filesystem', 'format' = 'parquet', 'path' = '{self.home}/parquet'"))
        for options in (
            f"'delta', 'table-path' = '{self.home}/delta'",
            f"'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{self.home}/iceberg', 'catalog-database' = 'shop'",
        ):
            self.write_and_read(table("'connector' = " + options))
        commit = self.home / f"delta/_delta_log/{1:020}.json"
        for file in list(self.home.glob("delta/*.parquet")):
            commit.write_text(commit.read_text().replace(file.name, f"file://{shutil.move(file, self.folder)}"))
        outside = self.submit("alice", table(f"'connector' = 'delta', 'table-path' = '{self.home}/delta'") + "SELECT * FROM t;")
        self.assertIn("permission denied", self.await_job(outside, "finished", "failed", "restarting")["message"])
        self.run_job(
            table(f"'connector' = 'filesystem', 'format' = 'csv', 'path' = '{self.home}/csv'")
            + "SET 'execution.runtime-mode' = 'batch'; SET 'table.local-time-zone' = 'Asia/Tokyo';"
            + FILL.replace("INTO", "OVERWRITE")
        )

    def test_models(self):
        (self.home / "onnx").write_bytes(times(3))
        xgboost = library("xgboost")
        xgboost.train({}, xgboost.DMatrix([[1], [2]], label=[5, 5]), 1).save_model(self.home / "trees.json")
        rows = "CREATE VIEW t AS SELECT CAST(n AS DOUBLE) AS x, REPEAT('a', n) AS body FROM (VALUES (1), (2), (4)) AS v (n);"
        for file, total in (("onnx", 21), ("trees.json", 15)):
            model = f"CREATE MODEL m OUTPUT (y DOUBLE) WITH ('path' = '{self.home / file}');"
            self.expect_sum(rows + model, total, "ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR(x))", "y")
        url = self.enterContext(serve(lambda request: embeddings_for(json.loads(request.body))))
        model = f"""CREATE MODEL m INPUT (x STRING) OUTPUT (y ARRAY<FLOAT>)
                    WITH ('provider' = 'openai', 'endpoint' = '{url}/embeddings', 'api-key.from-secret' = 'shop', 'model' = 'small');"""
        self.expect_sum(rows + model, 7, "ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR(body))", "y[1]")


if __name__ == "__main__":
    unittest.main()
