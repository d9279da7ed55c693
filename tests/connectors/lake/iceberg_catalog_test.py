#!/usr/bin/env python3
"""CREATE CATALOG and DDL in a Hadoop catalog. iceberg_catalog_long.py repeats the statements in a REST catalog, in S3 and in HDFS."""

import gzip
import json
import re
import unittest
import uuid
from pathlib import Path

from effort import effort
from harness import printed_by
from nodes import free_addresses
from run import SECONDS
from servers import ScriptTest, require, rows_among
from tokens import TokensTest


def setUpModule():
    require("parquet")


class CatalogTest(ScriptTest):
    def options(self):
        return f"'catalog-type' = 'hadoop', 'warehouse' = '{self.folder}/lake'"

    def setUp(self):
        super().setUp()
        self.database = f"d{uuid.uuid4().hex}"
        (self.folder / "given").mkdir()

    def catalog(self):
        return f"CREATE CATALOG lake WITH ('type' = 'iceberg', {self.options()});"

    def within(self, statements):
        return f"{self.catalog()} CREATE DATABASE IF NOT EXISTS lake.{self.database}; USE lake.{self.database};\n{statements}"

    def lake(self, statements):
        return sorted(self.rows(self.within(statements)))

    def names(self, statements):
        return re.findall(r"^\| +(\S.*?) +\|$", self.sql(self.within(statements)), re.MULTILINE)[1:]

    def copying(self, ddl="CREATE TABLE t (id INT);", columns="id"):
        """A script that copies the numbers which `give` hands to it."""
        given = f"'connector' = 'filesystem', 'path' = '{self.folder}/given', 'format' = 'csv', 'source.monitor-interval' = '20ms'"
        return self.within(f"CREATE TEMPORARY TABLE given (id INT) WITH ({given}); {ddl} INSERT INTO t SELECT {columns} FROM given;")

    def give(self, number):
        (self.folder / "next").write_text(f"{number}\n")
        (self.folder / "next").rename(self.folder / f"given/{number}")

    def await_rows(self, job, *rows):
        def read():
            return sorted(rows_among(self.sql(f"{self.catalog()} TABLE lake.{self.database}.t;", status=None)))

        self.wait_for(job, lambda: read() == sorted(f"+I[{row}]" for row in rows), f"the rows {rows}")


class Statements:
    def test_a_table_outlives_its_script_and_is_what_planning_predicted(self):
        create = """CREATE TABLE t (id TINYINT PRIMARY KEY NOT ENFORCED, name VARCHAR(3) COMMENT 'it''s', ts TIMESTAMP(3), `a b` DATE,
            tags MAP<STRING, ARRAY<ROW<x DECIMAL(9, 2), `y``z` BYTES>>>, seen TIMESTAMP_LTZ, t TIME) COMMENT 'all'
            PARTITIONED BY (days(ts), `a b`, bucket(16, id)) WITH ('write.upsert.enabled' = 'true', 'team' = 'ü');"""
        self.assertEqual(self.sql(self.within(create + "DESCRIBE t;")), self.sql(self.within("DESCRIBE t;")))
        shown = self.sql(self.within("CREATE TABLE u LIKE t;")) + self.sql(self.within("SHOW CREATE TABLE u;"))
        for part in ["id INT NOT NULL", "'it''s'", "PRIMARY KEY (id)", "days(ts), `a b`, bucket(16, id)", "'team' = 'ü'"]:
            self.assertIn(part, shown)
        self.assertEqual(self.sql(self.within(f"DROP TABLE u; {shown};")) + self.sql(self.within("SHOW CREATE TABLE u;")), shown)
        self.lake("INSERT INTO t (id, name, ts) VALUES (1, 'old', TIMESTAMP '2024-01-01 00:00:00');")
        self.assertEqual(self.lake("INSERT INTO t (id, name) VALUES (1, 'new'); SELECT id, name FROM t;"), ["+I[1, new]"])

    def test_statements_take_effect_in_their_order(self):
        rows = self.lake("""CREATE TABLE t (id INT NOT NULL, a FLOAT, b STRING, r ROW<x INT>, p INT) PARTITIONED BY (p) WITH ('k' = 'v');
            INSERT INTO t VALUES (1, 1.5, 'gone', ROW(7), 0);
            ALTER TABLE t MODIFY (id BIGINT NOT NULL, a DOUBLE COMMENT 'wide', r ROW<x BIGINT, y STRING>);
            ALTER TABLE t ADD z INT; ALTER TABLE t DROP z; ALTER TABLE t DROP b; ALTER TABLE t ADD b STRING FIRST;
            ALTER TABLE t RENAME p TO q; ALTER TABLE t ADD PRIMARY KEY (id) NOT ENFORCED;
            ALTER TABLE t SET ('l' = 'w'); ALTER TABLE t RESET ('k');
            INSERT INTO t VALUES ('new', 5000000000, 2.5, ROW(8, 'y'), 1);
            CREATE TABLE copied AS SELECT b, id, a, r.x, r.y, q FROM t;
            TABLE copied; DROP TABLE copied;""")
        self.assertEqual(rows, ["+I[new, 5000000000, 2.5, 8, y, 1]", "+I[null, 1, 1.5, 7, null, 0]"])
        shown = self.sql(self.within("SHOW CREATE TABLE t;"))
        self.assertRegex(shown, r"(?s)b STRING.*id BIGINT.*'wide'.*PRIMARY KEY \(id\).*PARTITIONED BY \(q\).*'l' = 'w'")
        self.assertNotIn("'k'", shown)
        self.assertEqual(self.names("SHOW TABLES;"), ["t"])

    def test_databases_are_nested_listed_and_dropped(self):
        inner, show = f"{self.database}.ü x", f"SHOW DATABASES LIKE '{self.database}%';"
        self.lake(f"CREATE DATABASE `{inner}`; CREATE TABLE `{inner}`.t AS SELECT 1 AS n;")
        self.assertEqual(self.names(show), [self.database, inner])
        based = f"CREATE CATALOG based WITH ('type' = 'iceberg', {self.options()}, 'base-namespace' = '{self.database}');"
        self.assertEqual(self.rows(based + "USE based.`ü x`; TABLE t;"), ["+I[1]"])
        self.refused(self.within(f"DROP DATABASE `{inner}`;"), "write CASCADE")
        self.lake(f"DROP DATABASE `{inner}` CASCADE; DROP DATABASE IF EXISTS `{inner}`; DROP TABLE IF EXISTS `{inner}`.t;")
        self.assertEqual(self.names(show), [self.database])

    def test_a_job_fails_when_its_table_is_replaced(self):
        job = self.run_on(self.copying(), 1, "--max-failures", "1")
        self.give(1)
        self.await_rows(job, 1)
        self.lake("DROP TABLE t; CREATE TABLE t AS SELECT 9 AS id;")
        self.give(2)
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("removed or replaced", printed_by(job))
        self.assertEqual(self.lake("TABLE t;"), ["+I[9]"])


class Hadoop(Statements, CatalogTest):
    def metadata(self):
        return self.folder / f"lake/{self.database}/t/metadata"

    def test_invalid_statements_are_refused_before_anything_runs(self):
        for statement, message in [
            ("CREATE TABLE t (a INT)", "IF NOT EXISTS"),
            ("CREATE TABLE nowhere.t (a INT)", "no database 'nowhere'"),
            ("CREATE TABLE `../u` (a INT)", "cannot be empty, begin with a dot"),
            ("CREATE TABLE u (a INT) WITH ('connector' = 'datagen')", "CREATE TEMPORARY TABLE"),
            ("CREATE TABLE u (a INT, b AS a)", "computed columns"),
            ("CREATE TABLE u (a INT) WITH ('s3.secret-key' = 'x')", "set credentials in CREATE CATALOG"),
            ("CREATE TABLE u (a INT) PARTITIONED BY (days(a))", "cannot be applied to 'a'"),
            ("CREATE TABLE u (a INT) WITH ('write.format.default' = 'orc')", "orc"),
            ("SELECT * FROM t$snapshots", "does not support metadata tables"),
            ("ALTER TABLE t ADD c INT NOT NULL", "cannot be NOT NULL"),
            ("ALTER TABLE t MODIFY a INT", "from long to int"),
            ("ALTER TABLE t DROP p", "partitioned by it"),
            ("ALTER TABLE t RENAME TO u", "cannot rename tables"),
            ("SELECT * FROM t /*+ OPTIONS('streaming' = 'true') */; DROP TABLE t", "never ends"),
        ]:
            with self.subTest(statement):
                self.refused(self.within(f"CREATE TABLE t (a BIGINT, p INT) PARTITIONED BY (p);\n{statement};"), message)
        self.assertFalse((self.folder / "lake").exists())

    def test_options_without_their_intended_effect_cause_a_notice(self):
        def printed(statement):
            return self.sql(self.within(f"CREATE TABLE t (a INT); {statement};"), "--explain")

        other = "CREATE TEMPORARY TABLE u (a INT) WITH ({}); INSERT INTO u VALUES (1)".format
        for statement, message in [
            ("CREATE TABLE u (a INT) WITH ('write.upsert.enable' = 'true')", "did you mean 'write.upsert.enabled'"),
            ("ALTER TABLE t SET ('auto-compation' = 'true')", "did you mean 'auto-compaction'"),
            ("ALTER TABLE t SET ('snapshot-id' = '1')", "OPTIONS hint"),
            ("ALTER TABLE t SET ('table-properties.gc.enabled' = 'false')", "omit 'table-properties.'"),
            ("INSERT INTO t /*+ OPTIONS('write.upsert-enabled' = 'true') */ VALUES (1)", "did you mean 'write.upsert.enabled'"),
            ("INSERT INTO t /*+ OPTIONS('uid-suffix' = 'a') */ VALUES (1)", "only tunes Flink"),
            (other("'connector' = 'delta', 'table-path' = 's3:/bucket/u'"), "begins with 's3://'"),
            (other("'connector' = 'filesystem', 'format' = 'csv', 'path' = 'hdfs//host/u'"), "begins with 'hdfs://'"),
            ("SET 'execution.checkpointing.dir' = 's3a:/bucket'", "on the local disk"),
        ]:
            with self.subTest(statement):
                self.assertIn(message, printed(statement))
        valid = ", ".join(f"'{key}' = 'true'" for key in ["write.wap.enabled", "gc.enabled", "auto-compaction", "owner", "comment"])
        self.assertNotIn("notice", printed(f"CREATE TABLE u (a INT) WITH ({valid}); ALTER TABLE u RESET ('auto-compation')"))

    def test_other_catalogs_are_refused_with_advice(self):
        for options, message in [
            ("'catalog-type' = 'hive', 'uri' = 'thrift://127.0.0.1:1', 'clients' = '5'", "Hive Metastore"),
            ("'catalog-impl' = 'org.apache.iceberg.aws.glue.GlueCatalog'", "'rest.signing-name' = 'glue'"),
            ("'catalog-impl' = 'org.apache.iceberg.jdbc.JdbcCatalog', 'jdbc.user' = 'x'", "REST server in front of it"),
            ("'catalog-type' = 'rest'", "'uri' is missing"),
        ]:
            self.refused(f"CREATE CATALOG c WITH ('type' = 'iceberg', {options});", message)

    def test_secrets_are_not_shown(self):
        secrets = ", ".join(f"'{key}' = 'hunter2'" for key in ["credential", "token", "header.X-Key", "s3.secret-access-key"])
        said = self.sql(
            f"CREATE CATALOG c WITH ('type' = 'iceberg', {secrets}, 'uri' = 'http://{free_addresses(1)[0]}'); TABLE c.d.t;", status=2
        )
        self.assertIn("cannot reach", said)
        said += self.sql(f"CREATE TABLE t (a INT) WITH ('connector' = 'iceberg', {secrets}); SHOW CREATE TABLE t;")
        self.assertNotIn("hunter2", said)

    def test_checks_change_nothing(self):
        self.lake("CREATE TABLE t AS SELECT 1 AS id;")
        script = self.within("DROP TABLE t; CREATE TABLE u AS SELECT 2 AS id;")
        for words in (["--check"], ["--explain"], ["--rows-to", "rows"]):
            self.weir("sql", *words, "-e", script)
        self.assertEqual(self.names("EXPLAIN CREATE TABLE u AS TABLE t; SHOW TABLES;"), ["t"])

    def test_a_refused_run_changes_nothing(self):
        self.lake("CREATE TABLE t AS SELECT 1 AS id;")
        script = self.within("DROP TABLE t; CREATE TABLE t AS SELECT 2 AS id;")
        (self.folder / "file").touch()
        for words in (["--state-dir", "state", "--savepoint", "lake"], ["--checkpoint-dir", f"file://{self.folder}/file", "--start-over"]):
            self.sql(script, *words, status=1)
            self.assertEqual(self.lake("TABLE t;"), ["+I[1]"])

    def test_a_job_that_continues_repeats_no_statement(self):
        ddl, savepoint = "DROP TABLE IF EXISTS t; CREATE TABLE t (id INT);", str(self.folder / "saved")
        altered = self.copying(ddl + "ALTER TABLE t ADD n INT;", "id, 7")
        self.give(1)
        job = self.run_on(self.copying(ddl), 1)
        self.await_rows(job, 1)
        self.kill(job)
        self.assertNotEqual(self.run_on(self.copying(ddl), 1).wait(SECONDS), 0)  # it lacks --resume
        self.give(2)
        job = self.run_on(altered, 2, "--resume", "--savepoint", savepoint)
        self.await_rows(job, "1, null", "2, 7")
        job.terminate()
        job.wait(SECONDS)
        self.give(3)
        job = self.run_on(altered, 1, "--start-over", "--from-savepoint", savepoint)
        self.await_rows(job, "1, null", "2, 7", "3, 7")
        self.assertIn("the statement is skipped", printed_by(job))

    def test_old_versions_are_emptied_and_later_deleted(self):
        def versions():
            return {int(file.name[1:-14]): file.stat().st_size > 0 for file in self.metadata().glob("v*.json")}

        changes = "".join(f"ALTER TABLE t SET ('n' = '{n}');" for n in range(3))
        self.lake("CREATE TABLE t (id INT) WITH ('write.metadata.previous-versions-max' = '1');" + changes)
        self.assertEqual(versions(), {1: False, 2: False, 3: True, 4: True})
        checksum = self.metadata() / ".version-hint.text.crc"
        checksum.touch()
        self.lake("ALTER TABLE t SET ('weir.metadata.max-age-ms' = '1');")
        self.assertEqual(versions(), {4: True, 5: True})
        self.assertFalse(checksum.exists())

    def test_metadata_may_be_compressed_and_damage_is_reported(self):
        self.lake("CREATE TABLE t WITH ('write.metadata.compression-codec' = 'gzip') AS SELECT 1 AS id;")
        self.assertEqual(self.lake("TABLE t;"), ["+I[1]"])
        file = self.metadata() / "v2.gz.metadata.json"
        whole = file.read_bytes()
        for damaged in (whole[:-9], b"", b'{"a":' * 100_000):
            file.write_bytes(damaged)
            self.refused(self.within("TABLE t;"), "corrupt")
        metadata = json.loads(gzip.decompress(whole))
        for _ in range(effort(5, 300)):
            change = {self.chance.choice(sorted(metadata)): self.chance.choice([None, -1, 2**63 - 1, "x", [], {}, [{}], [[]]])}
            file.write_text(json.dumps(metadata | change))
            self.assertIn(self.completed("sql", "-e", self.within("ALTER TABLE t ADD n INT;")).returncode, (0, 1, 2), change)
            for newer in self.metadata().glob("v3.*"):
                newer.unlink()

    def test_the_example_can_run_twice(self):
        example = Path(__file__).resolve().parents[3] / "examples/iceberg_upserts.sql"
        for _ in range(2):
            rows = rows_among(self.weir("sql", example, "--WAREHOUSE", "lake", "--parallelism", "1"))
            self.assertEqual(sum(json.loads(row[2:])[1] for row in rows), 1000)


class OnCluster(CatalogTest, TokensTest):
    def test_only_the_submission_runs_the_statements(self):
        self.start_cluster()
        ddl = "DROP TABLE IF EXISTS t; CREATE TABLE t (id INT);"
        self.assertIn("permission denied", str(self.api("alice", "POST", "sql/check", {"script": self.copying(ddl)})["errors"]))
        (self.folder / "job.sql").write_text(self.copying(ddl))
        self.weir("submit", "job.sql", "--parallelism", "1")
        self.give(1)
        self.await_rows(self.nodes[0], 1)
        self.assertIn("written twice", self.weir("submit", "job.sql", status=1))
        self.weir("rescale", "1", "2")
        (self.folder / "job.sql").write_text(self.copying(ddl + "ALTER TABLE t ADD n INT;", "id, 7"))
        self.weir("upgrade", "1", "job.sql", "--dry-run")
        self.assertEqual(self.lake("TABLE t;"), ["+I[1]"])
        self.weir("upgrade", "1", "job.sql")
        self.give(2)
        self.await_rows(self.nodes[0], "1, null", "2, 7")

    def test_a_refused_submission_changes_nothing(self):
        self.start_cluster()
        self.lake("CREATE TABLE t AS SELECT 1 AS id;")
        for rest, words, message in [
            ("", ["--parallelism", "200"], "key groups"),
            ("", ["--name", "n" * 201], "200 bytes"),
            ("SET 'table.dml-sync' = 'true'; SELECT 1; SET 'parallelism.default' = '200'; TABLE t;", [], "key groups"),
        ]:
            (self.folder / "job.sql").write_text(self.within("DROP TABLE t; CREATE TABLE t AS SELECT 2 AS id;" + rest))
            self.assertIn(message, self.weir("submit", "job.sql", *words, status=None))
            self.assertEqual(self.lake("TABLE t;"), ["+I[1]"])
        request = {"bundle": self.pack("admin", "SELECT 1;"), "token": "once"}
        self.assertEqual(self.status("admin", "POST", "submissions/check", request), 204)
        self.assertEqual(self.api("admin", "POST", "jobs", request)["id"], 1)
        self.api("admin", "POST", "submissions/check", {**request, "name": "other"}, status=409)  # only the leader knows the token

    def bundles(self, name, script, **fields):
        return self.api(name, "POST", "sql/bundles", {"script": script, **fields})

    def test_the_http_api_runs_the_statements_only_on_request(self):
        self.start_cluster()
        ddl = "DROP TABLE IF EXISTS t; CREATE TABLE t (id INT);"
        script = self.copying(ddl)
        self.assertIn('add "ddl": "run"', str(self.bundles("admin", script)["errors"]))
        self.assertIn(f"DROP TABLE lake.{self.database}.t", self.bundles("admin", script, ddl="plan")["ddl"][1])
        for route in ("sql/check", "sql/previews"):
            self.assertEqual(self.api("admin", "POST", route, {"script": script, "ddl": "run"})["errors"], [])
        self.api("admin", "POST", "sql/bundles", {"script": script, "ddl": "yes"}, status=400)
        for rest, message in [("TABLE nothing;", "no table"), ("INSERT INTO t VALUES (1); DROP TABLE t;", "split the script")]:
            self.assertIn(message, str(self.bundles("admin", self.within(ddl + rest), ddl="run")["errors"]))
        self.assertFalse((self.folder / "lake").exists())

        self.api("admin", "POST", "jobs", {"bundle": self.pack("admin", script, ddl="run"), "parallelism": 1})
        self.give(1)
        self.await_rows(self.nodes[0], 1)
        altered = self.pack("admin", self.copying(ddl + "ALTER TABLE t ADD n INT;", "id, 7"), ddl="run", continues=True)
        self.api("admin", "POST", "jobs/1/changes", {"bundle": altered})
        self.wait_until(lambda: self.api("admin", "GET", "jobs/1/changes")["changes"][-1]["status"] == "done", "the upgrade")
        self.give(2)
        self.await_rows(self.nodes[0], "1, null", "2, 7")
        self.assertIn("'connector' = 'iceberg'", self.weir("query", self.catalog(), status=None))

    def test_the_statements_of_a_developer_are_confined_and_audited(self):
        def script(warehouse, statements):
            return f"CREATE CATALOG c WITH ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{warehouse}');{statements}"

        self.start_cluster()
        create, drop, read = "USE CATALOG c; CREATE TABLE t AS SELECT 1 AS n;", "USE CATALOG c; DROP TABLE t;", "USE CATALOG c; TABLE t;"
        own, read_only = self.home / "lake", self.folder / "sales/lake"
        self.sql(script(read_only, create))
        self.api("alice", "POST", "jobs", {"bundle": self.pack("alice", script(own, create), ddl="run")})
        self.await_job(1, "finished")
        self.api("chart", "POST", "sql/bundles", {"script": script(own, drop), "ddl": "run"}, status=403)
        for name, warehouse in [("bob", own), ("alice", read_only)]:
            self.assertIn("permission denied", str(self.bundles(name, script(warehouse, drop), ddl="run")["errors"]).lower())
            self.assertEqual(self.rows(script(warehouse, read)), ["+I[1]"])
        self.assertEqual(self.bundles("alice", script(own, drop), ddl="run")["errors"], [])
        self.refused(script(own, read), "no table")
        [audit] = self.folder.glob("*/logs/audit.log")
        statements = re.findall(r'"alice".*: (\w+ TABLE [^"]*)', audit.read_text())
        self.assertEqual(statements, ["CREATE TABLE c.default.t", "DROP TABLE c.default.t: failed", "DROP TABLE c.default.t"])


if __name__ == "__main__":
    unittest.main()
