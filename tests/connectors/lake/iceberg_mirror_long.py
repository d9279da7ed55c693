#!/usr/bin/env python3
"""Databases are copied into Iceberg through faults, while Spark maintains the tables. Spark, DuckDB and PyIceberg check the results."""

import collections
import contextlib
import functools
import random
import subprocess
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, date, datetime
from decimal import Decimal

from catalog_gateway import Gateway
from harness import printed_by
from iceberg_mirrors import IcebergMirrorTest
from mirrors import Bank, Session, numbers
from rest_catalog import RestCatalog, rows_by_duckdb
from run import SECONDS, SEED
from spark_session import spark

rest = functools.cache(RestCatalog)


def lines(rows):
    return sorted("|".join("NULL" if value is None else str(value) for value in row) for row in rows)


class BesideSpark(IcebergMirrorTest):
    """MySQL to Iceberg with upserts, through ten kills, a rescale and an added column, while Spark compacts and expires the table."""

    checkpoint_interval = "2s"

    def setUp(self):
        super().setUp()
        self.start_source("8.4", rest())
        self.spark_catalog, self.maintained = spark().catalog(type="rest", uri=rest().url), collections.Counter()
        rows = ", ".join(f"({i}, {i % 3}, {i}.25, 'row {i}')" for i in range(0, 10_000, 2))
        self.source.run(
            f"CREATE TABLE orders (id int PRIMARY KEY, shop int, total decimal(9, 2), note text); INSERT INTO orders VALUES {rows}"
        )

    def write(self, stopped):
        """For each data file, Spark reads all newer delete files whose keys overlap. The keys move on, so that this is not quadratic."""
        session, chance = Session(self.source.product, self.source.name), random.Random(SEED)
        first = 0
        while not stopped.wait(0.05):
            first += 1
            a, b, c, d, e = chance.sample(range(first, first + 20), 5)
            session.run(f"""BEGIN; REPLACE INTO orders (id, shop, note) VALUES ({a}, 0, 'ü{b}'), ({b}, 1, NULL);
                DELETE FROM orders WHERE id = {c}; UPDATE orders SET id = {c} WHERE id = {d};
                UPDATE orders SET shop = {a % 3}, total = total + 1 WHERE id BETWEEN {e} AND {e + 9};
                COMMIT""")

    def call(self, procedure, arguments):
        [result] = spark().sql(f"CALL {self.spark_catalog}.system.{procedure}(table => '{self.database}.orders', {arguments})")
        return result

    def compact(self):
        return self.call("rewrite_data_files", "options => map('rewrite-all', 'true')")

    def maintain(self, stopped):
        while not stopped.wait(2):
            self.maintained.update(self.compact())
            self.maintained.update(self.call("expire_snapshots", f"older_than => TIMESTAMP '{datetime.now(UTC)}', retain_last => 3"))
            self.maintained["rounds"] += 1

    @contextlib.contextmanager
    def meanwhile(self, work):
        with ThreadPoolExecutor() as pool:
            running = pool.submit(work, stopped := threading.Event())
            try:
                yield running
            finally:
                stopped.set()
                running.result()

    def catch_up(self):
        number = -next(numbers)
        self.source.run(f"INSERT INTO orders (id) VALUES ({number})")
        self.expect_rows(f"SELECT id FROM orders WHERE id = {number}", str(number))

    def survive(self, script, script_with_column):
        """Kills come just before a commit reaches the catalog, just after it is applied, or at another moment."""
        gateway, kills = Gateway(self, rest()), []

        def answer(request):
            if not request.is_commit() or not kills:
                return gateway.forward(request)
            if kills.pop() == "after":
                gateway.forward(request)
            return self.process.kill()

        def start(turn):
            text = (script if turn < 5 else script_with_column).replace(rest().url, gateway.url)
            self.process = self.run_on(text, 2 if turn < 3 else 3, "--resume", "--max-failures", "1")
            self.catch_up()

        gateway.answer = answer
        with self.meanwhile(self.write):
            start(0)
            with self.meanwhile(self.maintain) as maintenance:
                for turn in range(1, 11):
                    self.wait_for(
                        self.process, lambda turn=turn: maintenance.done() or self.maintained["rounds"] >= turn // 3, "Spark's maintenance"
                    )
                    if turn == 5:
                        self.source.run("ALTER TABLE orders ADD coupon int")
                    if turn > 5:
                        self.source.run(f"UPDATE orders SET coupon = {turn} WHERE id = {self.source.run('SELECT MIN(id) FROM orders')[0]}")
                    if turn % 3 == 0:
                        self.process.kill()
                    else:
                        kills.append("before" if turn % 3 == 1 else "after")
                    self.assertEqual(self.process.wait(SECONDS), -9, printed_by(self.process))
                    start(turn)
        self.catch_up()
        self.kill(self.process)
        self.check_readers()

    def check_readers(self):
        self.assertGreater(self.maintained["rewritten_data_files_count"], 0)
        self.assertGreater(self.maintained["deleted_data_files_count"], 0)
        wanted = sorted(self.source.run("SELECT * FROM orders"))
        self.assertEqual(lines(row.values() for row in spark().sql(f"TABLE {self.spark_catalog}.{self.database}.orders")), wanted)
        self.assertEqual(lines(rows_by_duckdb(rest().load(self.database, "orders")["metadata-location"])), wanted)
        self.assertEqual(self.query("TABLE orders"), wanted)
        print(f"{len(wanted)} rows; Spark: {dict(self.maintained)}", flush=True)

    def test_a_mirror(self):
        self.survive(self.statement(), self.statement())

    def test_an_insert_with_parallel_writers_and_rows_that_change_their_partition(self):
        def script(column, alter):
            columns = "id INT PRIMARY KEY NOT ENFORCED, shop INT, total DECIMAL(9, 2), note STRING"
            return f"""CREATE TABLE changes ({columns} {column}) WITH ({self.source.server.capture_options("orders", self.source.name)});
                {self.catalog} CREATE DATABASE lake.{self.database}; CREATE TABLE {table} ({columns}) PARTITIONED BY (shop); {alter}
                INSERT INTO {table} SELECT * FROM changes;"""

        table = f"lake.{self.database}.orders"
        self.survive(script("", ""), script(", coupon INT", f"ALTER TABLE {table} ADD coupon INT;"))


class SparkLosesARace(IcebergMirrorTest):
    def compact_during(self, before, during):
        """Each change is one commit. Those of `during` come between Spark's first attempt to commit and its second."""

        def apply(changes):
            while changes:
                self.source.run(changes.pop(0))
                self.expect_rows("TABLE t", *self.source.run("SELECT * FROM t"))

        def answer(request):
            if request.is_commit():
                apply(during)
            return gateway.forward(request)

        self.start_source("mysql", rest())
        self.mirror("'table-properties.commit.manifest.min-count-to-merge' = '3'")
        apply(["CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0), (2, 0)", *before])
        gateway = Gateway(self, rest())
        gateway.answer = answer
        catalog = spark().catalog(type="rest", uri=gateway.url)
        spark().sql(f"CALL {catalog}.system.rewrite_data_files(table => '{self.database}.t', options => map('rewrite-all', 'true'))")
        self.assertEqual(during, [])
        apply(["INSERT INTO t VALUES (8, 0), (9, 0)", "DELETE FROM t WHERE id = 9"])
        wanted = self.source.run("SELECT * FROM t")
        self.assertEqual(lines(row.values() for row in spark().sql(f"TABLE {catalog}.{self.database}.t")), wanted)
        self.assertEqual(lines(rows_by_duckdb(rest().load(self.database, "t")["metadata-location"])), wanted)

    def test_the_job_merges_delete_manifests(self):
        self.compact_during(["UPDATE t SET n = n + 1"] * 2, ["UPDATE t SET n = n + 1"] * 3)

    def test_a_commit_only_deletes(self):
        self.compact_during([], ["DELETE FROM t WHERE id = 1", "INSERT INTO t VALUES (3, 0)"])


class Faults(IcebergMirrorTest):
    def test_twenty_busy_tables_end_equal_on_a_cluster(self):
        self.start_source("postgres")
        bank = Bank(self.source)
        with bank.busy():
            self.submit("SET 'execution.checkpointing.interval' = '1 s';" + self.statement(f"{self.EVOLVE}, 'auto-compaction' = 'true'"))
            self.catch_up()
            changes = bank.schema_changes(0)
            for i, fault in enumerate([self.kill_worker, lambda: self.weir("rescale", "1", "2"), self.kill_worker]):
                self.source.run(";\n".join(changes[i::3]))
                fault()
                self.catch_up()
        self.expect_equal()

    def test_the_job_is_killed_after_every_change_of_the_catalog(self):
        self.start_source("mysql", rest())
        gateway = Gateway(self, rest())
        self.catalog = self.catalog.replace(rest().url, gateway.url)
        self.source.run("""CREATE TABLE a (id int PRIMARY KEY, p decimal(5, 1)); INSERT INTO a VALUES (1, 1), (2, 2), (3, 3);
            CREATE TABLE b (a int, FOREIGN KEY (a) REFERENCES a (id) ON DELETE CASCADE); INSERT INTO b VALUES (1), (2), (2);
            CREATE TABLE x (id int PRIMARY KEY, y int); CREATE TABLE y (id int PRIMARY KEY, x int);
            INSERT INTO x VALUES (1, NULL), (2, 1); INSERT INTO y VALUES (1, 1), (2, 2);
            ALTER TABLE x ADD FOREIGN KEY (y) REFERENCES y (id) ON DELETE CASCADE;
            ALTER TABLE y ADD FOREIGN KEY (x) REFERENCES x (id) ON DELETE CASCADE;
            CREATE TABLE c (n int); INSERT INTO c VALUES (1)""")
        self.mirror(self.EVOLVE)
        self.expect_equal()

        def answer(request):
            response = gateway.forward(request)
            return response if request.method == "GET" else self.process.kill()

        def is_done():
            while self.process.poll() == -9:
                self.mirror(self.EVOLVE, "--resume")
                with contextlib.suppress(subprocess.TimeoutExpired):
                    self.process.wait(2)
            self.assertIsNone(self.process.poll(), printed_by(self.process))
            return self.query("TABLE c", None) == ["last"]

        gateway.answer = answer
        self.source.run("""INSERT INTO b VALUES (3); DELETE FROM a WHERE id = 1; ALTER TABLE a MODIFY p decimal(9, 3);
            INSERT INTO c VALUES (1); ALTER TABLE c ADD m int DEFAULT 5; INSERT INTO c VALUES (2, 2); RENAME TABLE c TO d;
            DELETE FROM x WHERE id = 1; CREATE TABLE c (k int); INSERT INTO c VALUES (7);
            DROP TABLE c; CREATE TABLE c (t text); INSERT INTO c VALUES ('x'); TRUNCATE c; INSERT INTO c VALUES ('last')""")
        self.wait_until(is_done, "the last row")
        gateway.answer = gateway.forward
        self.kill(self.process)
        self.mirror(self.EVOLVE, "--resume")
        self.expect_equal()
        self.assertGreater(len(self.started), 20)


class Copies(IcebergMirrorTest):
    def test_a_copy_that_exceeds_the_buffer_needs_no_deletes(self):
        self.start_source("postgres")
        self.source.run("CREATE TABLE t (id int PRIMARY KEY, s text)")
        self.source.run("INSERT INTO t SELECT i, repeat(md5(i::text), 100) FROM generate_series(1, 50000) i")
        self.mirror()
        self.expect_rows("SELECT id FROM t WHERE id = 50000", "50000")
        self.assertEqual(self.query("SET 'execution.runtime-mode' = 'batch'; SELECT COUNT(*), COUNT(DISTINCT id) FROM t"), ["50000|50000"])
        self.assertEqual(list(self.folder.glob("lake/*/t/data/*deletes*")), [])

    def test_deletes_reach_files_that_another_engine_has_repartitioned(self):
        self.start_source("postgres", rest())
        self.source.run("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2)")
        self.lake("CREATE TABLE t (id INT, n INT) PARTITIONED BY (id)")
        self.mirror()
        self.expect_rows("TABLE t", "1|1", "2|2")
        table = self.rest.pyiceberg().load_table(f"{self.database}.t")
        table.update_spec().add_identity("n").commit()
        table.overwrite(table.scan().to_arrow())
        self.source.run("UPDATE t SET n = 3 WHERE id = 1")
        self.expect_rows("TABLE t", "1|3", "2|2")

    def test_an_older_savepoint_converges(self):
        self.start_source("mysql")
        self.source.run("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2)")
        self.mirror(self.EVOLVE, "--savepoint", "saved")
        self.expect_rows("TABLE t", "1|1", "2|2")
        self.process.terminate()
        self.process.wait(SECONDS)
        self.source.run("""UPDATE t SET n = 5 WHERE id = 1; ALTER TABLE t ADD m int DEFAULT 3; ALTER TABLE t CHANGE n k bigint;
            INSERT INTO t VALUES (3, 9000000000, 4)""")
        for _ in range(2):
            self.mirror(self.EVOLVE, "--start-over", "--from-savepoint", "saved")
            self.expect_equal()
            self.kill(self.process)


class Types(IcebergMirrorTest):
    def check(self, product, cases):
        """One row comes from the snapshot, and one from the log."""
        self.start_source(product, rest())
        insert = f"INSERT INTO t VALUES ({', '.join(literal for _, literal, _ in cases)})"
        self.source.run(self.source.keyless("t", ", ".join(f'"c {i}" {case[0]}' for i, case in enumerate(cases))) + ";" + insert)
        self.mirror("'table-properties.team' = 'data'")
        self.expect_rows("SELECT 1 FROM t", "1")
        self.source.run(insert)
        self.expect_rows("SELECT 1 FROM t", "1", "1")
        table = rest().pyiceberg().load_table(f"{self.database}.t")
        self.assertEqual([list(row.values()) for row in table.scan().to_arrow().to_pylist()], [[case[2] for case in cases]] * 2)
        self.assertEqual(table.properties["team"], "data")
        self.source.run("DELETE FROM t")
        self.expect(lambda: self.query("SELECT 1 FROM t"), [])

    def test_mysql(self):
        cases = [
            ("tinyint(1)", "-7", -7),
            ("int unsigned", "4294967295", 2**32 - 1),
            ("bigint unsigned", "18446744073709551615", Decimal(2**64 - 1)),
            ("decimal(65, 3)", "-100.5", "-100.5"),
            ("float", "0.1", 0.10000000149011612),
            ("double", "1e300", 1e300),
            ("char(4)", "'ü'", "ü"),
            ("enum('a', 'b')", "'b'", "b"),
            ("blob", "x'00ff'", b"\0\xff"),
            ("bit(3)", "5", "101"),
            ("year", "2024", 2024),
            ("time(3)", "'-838:00:00'", "-838:00:00"),
            ("datetime(6)", "'1000-01-01 00:00:00.000001'", datetime(1000, 1, 1, microsecond=1)),
            ("timestamp NULL", "'2024-02-29 13:00:00'", datetime(2024, 2, 29, 13, tzinfo=UTC)),
        ]
        self.check("mysql", cases)

    def test_postgres(self):
        cases = [
            ("boolean", "true", True),
            ("numeric", "'NaN'", "NaN"),
            ("numeric(38, 2)", "-1.5", Decimal("-1.50")),
            ("float8", "'-Infinity'", float("-inf")),
            ("float8", "5e-324", 5e-324),
            ("bytea", "'\\x00ff'", b"\0\xff"),
            ("date", "'0001-01-01'", date(1, 1, 1)),
            ("time", "'24:00'", "24:00:00"),
            ("timestamptz", "'1969-12-31 23:00:00.5+01'", datetime(1969, 12, 31, 22, microsecond=500_000, tzinfo=UTC)),
            ("jsonb", "'[1]'", "[1]"),
            ("int[]", "'{1,2}'", "{1,2}"),
            ("text", "NULL", None),
        ]
        self.check("postgres", cases)


if __name__ == "__main__":
    unittest.main()
