#!/usr/bin/env python3
"""Stored materialized views that share a job: their dialect, their changes, and their failures."""

import json
import shutil
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime, timedelta

from catalogs import BY_REST, BY_SHOP, CatalogTest
from effort import long_only
from mysql_server import MySql
from run import SECONDS
from servers import PASSWORD, Broker, Database
from tokens import ADMIN_TOKEN

needs_psql = unittest.skipUnless(shutil.which("psql"), "needs psql")


class DataflowTest(CatalogTest):
    def setUp(self):
        super().setUp()
        self.environment["SHOP_PASSWORD"] = PASSWORD
        self.start_cluster()
        self.written = 0

    def create_table(self, name, columns, format_name="json"):
        (self.folder / name).mkdir()
        options = f"'connector' = 'filesystem', 'path' = '{self.folder}/{name}', 'source.monitor-interval' = '50 ms'"
        self.sql(f"CREATE TABLE {name} ({columns}) WITH ({options}, 'format' = '{format_name}')")

    def write(self, table, *records):
        self.written += 1
        (self.folder / "next").write_text("".join(json.dumps(record) + "\n" for record in records))
        (self.folder / "next").rename(self.folder / table / f"{self.written}.json")

    def psql(self, script):
        command = ["psql", "-XAtq", f"postgresql://admin:{ADMIN_TOKEN}@{self.postgres}/weir"]
        done = subprocess.run(command, input=script, capture_output=True, text=True, timeout=SECONDS, check=True)
        return done.stdout.splitlines(), done.stderr

    def views_by_job(self):
        """Also checks that there are no other jobs."""
        jobs = {str(job["id"]): [] for job in self.api("admin", "GET", "jobs")["jobs"]}
        for name, job, *_ in self.sql("SHOW MATERIALIZED VIEWS"):
            jobs[job].append(name)
        return sorted(jobs.values())


class Sharing(DataflowTest):
    def test_connected_views_have_one_job_and_one_time(self):
        self.sql("""CREATE TABLE feed (id BIGINT, cents TINYINT) WITH ('connector' = 'datagen', 'rows-per-second' = '200');
            CREATE MATERIALIZED VIEW orders AS SELECT id, cents FROM feed;
            CREATE MATERIALIZED VIEW paid AS SELECT id, COUNT(*) AS n FROM orders GROUP BY id;
            CREATE VIEW joined AS SELECT o.id, p.n FROM orders o LEFT JOIN paid p ON o.id = p.id;
            CREATE MATERIALIZED VIEW unpaid AS SELECT id FROM joined WHERE n IS NULL""")
        self.assertEqual(self.views_by_job(), [["orders", "paid", "unpaid"]])
        self.assertIn(["joined", "view", "materialized view 'unpaid'"], self.sql("SHOW DEPENDENCIES"))
        self.refused("DROP MATERIALIZED VIEW paid", "is used by")
        self.refused("ALTER MATERIALIZED VIEW orders AS SELECT id, n AS cents FROM paid", "defined in terms of itself")
        self.sql("ALTER VIEW joined AS SELECT o.id, p.n FROM orders o LEFT JOIN paid p ON p.id = o.id")

        # The table cannot be read again, and no view has this column.
        notices = self.attempt("CREATE MATERIALIZED VIEW later AS SELECT id, PROCTIME() > NOW() AS x FROM feed")["notices"]
        self.assertRegex(" ".join(notices), "has a separate job.*there is no backfill")
        self.assertIn("shares job 1 with 2 other views", self.weir("rescale", "paid", "2"))
        self.assertEqual(self.sql("SELECT COUNT(*), (SELECT COUNT(*) FROM orders) - (SELECT SUM(n) FROM paid) FROM unpaid"), [["0", "0"]])
        self.assertIn("keeps its other views", self.weir("cancel", "unpaid"))
        self.sql("DROP MATERIALIZED VIEW paid CASCADE")
        self.assertEqual(self.views_by_job(), [["later"], ["orders"]])
        self.sql("DROP TABLE feed CASCADE")
        self.assertEqual(self.views_by_job(), [])

    def test_a_view_keeps_its_watermark_and_merges_the_jobs_that_it_reads(self):
        self.create_table("clicks", "page INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts")
        self.create_table("pages", "id INT, title STRING")
        self.write("clicks", *({"page": 1, "ts": f"2026-03-01 10:0{minute}:30"} for minute in (0, 0, 1)))
        self.write("pages", {"id": 1, "title": "home"})
        self.sql("""CREATE MATERIALIZED VIEW events AS SELECT * FROM clicks; CREATE MATERIALIZED VIEW titles AS TABLE pages;
            CREATE MATERIALIZED VIEW per_minute AS SELECT page, COUNT(*) AS n
              FROM TABLE(TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '1' MINUTE)) GROUP BY page, window_start, window_end""")
        self.assertEqual(self.views_by_job(), [["events", "per_minute"], ["titles"]])
        self.sql("CREATE MATERIALIZED VIEW named AS SELECT title, n FROM per_minute JOIN titles ON page = id")
        self.assertEqual(self.views_by_job(), [["events", "named", "per_minute", "titles"]])
        self.write("clicks", {"page": 1, "ts": "2026-03-01 10:05:00"})
        self.await_rows("TABLE named", [["home", 2], ["home", 1]])

    def test_a_job_whose_files_were_removed_is_not_merged(self):
        for table in "tu":
            self.create_table(table, "k INT")
            self.write(table, {"k": 1})
        self.sql("""CREATE MATERIALIZED VIEW a AS TABLE t; CREATE MATERIALIZED VIEW b AS TABLE a;
            CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) AS n FROM u""")
        self.await_rows("TABLE counted", [[1]])
        (self.folder / "u" / "2.json").unlink()
        self.write("u", {"k": 2})
        self.await_rows("TABLE counted", [[2]])
        view = "joined WITH ('execution.checkpointing.interval' = '1 h') AS SELECT k, n FROM b, counted"
        notices = " ".join(self.attempt(f"CREATE MATERIALIZED VIEW {view}")["notices"])
        self.assertRegex(notices, "keeps its checkpoint interval.*job 2 cannot be computed again.*were removed")
        self.assertEqual(self.views_by_job(), [["a", "b", "joined"], ["counted"]])
        self.write("u", {"k": 3})
        self.await_rows("TABLE joined", [[1, 3]])

    @long_only
    def test_a_job_whose_topic_cannot_be_read_again_is_not_merged(self):
        broker = Broker()
        broker.create("u")
        self.create_table("t", "k INT")
        self.write("t", {"k": 1})
        self.sql(f"""CREATE TABLE u (k INT) WITH ({broker.options("u")}, 'format' = 'json', 'scan.startup.mode' = 'latest-offset');
            CREATE MATERIALIZED VIEW a AS TABLE t; CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) AS n FROM u""")
        broker.send("u", [{"k": 1}])
        self.await_rows("TABLE counted", [[1]])
        self.assertIn("cannot be computed again", str(self.attempt("CREATE MATERIALIZED VIEW joined AS SELECT k, n FROM a, counted")))
        self.await_rows("TABLE joined", [[1, 1]])

    @long_only
    def test_a_view_that_is_dropped_during_a_merge_does_not_return(self):
        for table in "tu":
            self.create_table(table, "k INT")
            self.write(table, {"k": 1})
        self.sql("CREATE MATERIALIZED VIEW a AS TABLE t; CREATE MATERIALIZED VIEW b AS TABLE a")
        for reads in range(0, 60, 6):  # each delays the DROP
            self.sql("CREATE MATERIALIZED VIEW other AS TABLE u")
            with ThreadPoolExecutor(1) as pool:
                creation = pool.submit(self.attempt, "CREATE MATERIALIZED VIEW joined AS SELECT k FROM a JOIN other USING (k)")
                for _ in range(reads):
                    self.attempt("TABLE a")
                dropped = self.attempt("DROP MATERIALIZED VIEW other")
            self.assertNotIn("there is no job", str(creation.result()))
            self.assertEqual("other" in self.names("MATERIALIZED VIEWS"), "error" in dropped, (dropped, creation.result()))
            self.sql("DROP MATERIALIZED VIEW IF EXISTS other CASCADE")

    def test_a_name_means_its_view_rather_than_the_job_of_an_earlier_view(self):
        for table in "tu":
            self.create_table(table, "k INT")
        self.sql("""CREATE MATERIALIZED VIEW a AS TABLE t; CREATE MATERIALIZED VIEW b AS TABLE t; CREATE MATERIALIZED VIEW c AS TABLE u;
            DROP MATERIALIZED VIEW a; CREATE MATERIALIZED VIEW a AS TABLE u; DROP MATERIALIZED VIEW c""")
        self.weir("cancel", "a")
        self.assertEqual([name for name, *_ in self.sql("SHOW MATERIALIZED VIEWS")], ["b"])

    def test_ending_a_job_by_its_name_does_not_drop_a_view_of_that_name(self):
        self.create_table("t", "k INT")
        self.sql("CREATE MATERIALIZED VIEW copied AS TABLE t; CREATE MATERIALIZED VIEW report AS SELECT COUNT(*) FROM copied")
        script = self.folder / "report.sql"
        script.write_text("""CREATE TEMPORARY TABLE feed (k INT) WITH ('connector' = 'datagen', 'rows-per-second' = '1');
            CREATE TEMPORARY TABLE nowhere (k INT) WITH ('connector' = 'blackhole');
            INSERT INTO nowhere SELECT k FROM feed""")
        self.weir("submit", script, "--detach")
        self.assertIn("job 2 report will be cancelled", self.weir("cancel", "report"))
        self.await_job(2, "cancelled")
        self.assertIn("job 2 report was deleted", self.weir("forget", "report"))
        self.assertEqual(self.views_by_job(), [["copied", "report"]])

    def test_a_view_is_filled_from_the_right_column_of_nested_aggregates(self):
        self.create_table("t", "k INT")
        self.write("t", {"k": 7}, {"k": 7}, {"k": 9})
        self.sql("""CREATE MATERIALIZED VIEW counts AS SELECT k, COUNT(*) * 10 AS n FROM t GROUP BY k;
            CREATE MATERIALIZED VIEW histogram AS SELECT n, COUNT(*) * 10 AS size FROM counts GROUP BY n;
            CREATE MATERIALIZED VIEW total AS SELECT SUM(size) FROM histogram""")
        self.await_rows("TABLE total", [[20]])

    def test_concurrent_first_views_share_a_job_and_later_ones_avoid_a_stopped_job(self):
        for table in "t", "u":
            self.create_table(table, "k INT")
            self.write(table, {"k": 1})
        with ThreadPoolExecutor(3) as pool:
            list(pool.map(self.sql, [f"CREATE MATERIALIZED VIEW v{i} AS SELECT k + {i} AS k FROM t" for i in range(3)]))
        self.assertEqual(self.views_by_job(), [["v0", "v1", "v2"]])
        self.weir("stop", "v0", "--wait")
        self.sql("CREATE MATERIALIZED VIEW other AS TABLE u")
        for view in "counted AS SELECT COUNT(*) FROM t", "joined AS SELECT k FROM u JOIN v0 USING (k)":
            self.assertIn("which is not running", " ".join(self.attempt(f"CREATE MATERIALIZED VIEW {view}")["notices"]))
        self.weir("start", "v0")
        self.sql("ALTER MATERIALIZED VIEW counted SET ('dataflow' = 'shared')")
        self.assertEqual(self.views_by_job(), [["counted", "joined", "v0", "v1", "v2"], ["other"]])
        self.await_rows("SELECT * FROM counted, joined", [[1, 1]])

    def test_a_view_needs_the_permission_to_read_its_table(self):
        self.create_table("t", "k INT")
        refusal = self.api("bob", "POST", "query", {"sql": "CREATE MATERIALIZED VIEW v AS TABLE t"}, status=403)
        self.assertIn("permission denied", str(refusal))

    def test_separate_views_move_into_one_job(self):
        self.create_sales()
        self.sell()
        own = "WITH ('dataflow' = 'own')"
        self.sql(f"CREATE MATERIALIZED VIEW by_shop {own} AS {BY_SHOP}; CREATE MATERIALIZED VIEW by_rest AS {BY_REST}")
        self.await_by_rest()
        self.weir("rescale", "by_rest", "2")
        self.weir("stop", "by_shop", "--wait")
        self.wait_until(lambda: "whose job 1 is stopped" in str(self.attempt("TABLE by_rest")), "the notice")
        script = self.script("same.sql", f"CREATE MATERIALIZED VIEW by_rest AS {BY_REST};")
        self.assertIn("will belong to the new script", self.weir("upgrade", "by_rest", script, "--dry-run"))
        self.sql("ALTER MATERIALIZED VIEW by_shop SET ('dataflow' = 'shared')")
        self.assertEqual(self.views_by_job(), [["by_rest", "by_shop"]])
        self.assertEqual(self.api("admin", "GET", "jobs/1")["parallelism"], 2)
        self.refused(f"ALTER MATERIALIZED VIEW by_rest SET {own[5:]}", "shares job 1")
        self.sell()
        self.await_by_rest()

    @long_only
    def test_concurrent_statements_all_take_effect(self):
        self.create_sales()
        self.sell()
        self.sql(f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP}")
        statements = [f"CREATE MATERIALIZED VIEW v{i} AS SELECT SUM(qty) + {i} FROM by_shop" for i in range(6)]
        with ThreadPoolExecutor(6) as pool:
            list(pool.map(self.sql, statements))
            list(pool.map(self.sql, [f"ALTER MATERIALIZED VIEW v{i} AS SELECT SUM(qty) - {i} FROM by_shop" for i in range(6)]))
        self.assertEqual(len(self.views_by_job()), 1)
        self.await_rows("SELECT * FROM v0, v1, v2, v3, v4, v5", [[self.qty.total() - i for i in range(6)]])
        with ThreadPoolExecutor(6) as pool:
            list(pool.map(self.sql, [f"DROP MATERIALIZED VIEW v{i}" for i in range(6)]))
        self.assertEqual(self.views_by_job(), [["by_shop"]])

    @needs_psql
    def test_a_transaction_changes_several_views_at_once(self):
        self.create_table("t", "k INT, x INT")
        self.write("t", {"k": 1, "x": 4}, {"k": 1, "x": 5})
        self.sql("CREATE MATERIALIZED VIEW a AS SELECT k, MAX(x) AS x FROM t GROUP BY k; CREATE MATERIALIZED VIEW b AS SELECT x FROM a")
        rename = "ALTER MATERIALIZED VIEW a AS SELECT k, sum(x) AS total FROM t GROUP BY k;"
        follow = "ALTER MATERIALIZED VIEW b AS SELECT total FROM a;"
        rows, errors = self.psql(f"""{rename}
            BEGIN; {rename} COMMIT; TABLE b;
            BEGIN; {rename} {follow} ROLLBACK; TABLE b;
            SET weir.transactional_ddl = on;
            BEGIN; {rename} {follow} SAVEPOINT s; CREATE MATERIALIZED VIEW c AS TABLE b; ROLLBACK TO s; TABLE b; COMMIT; TABLE b;""")
        self.assertEqual(rows, ["5", "5", "5", "9"], errors)
        self.assertRegex(errors, "(?s)^ERROR.*in one transaction.*waits for COMMIT.*ERROR.*column 'x'")
        self.assertEqual(errors.count("ERROR"), 2, errors)
        self.assertNotIn("not rolled back", errors)
        self.assertEqual(self.views_by_job(), [["a", "b"]])

    @needs_psql
    def test_a_transaction_drops_views_at_its_commit(self):
        self.create_table("t", "k INT, x INT")
        self.write("t", {"k": 1, "x": 4})
        self.sql("""CREATE MATERIALIZED VIEW a AS SELECT k, x FROM t; CREATE MATERIALIZED VIEW b AS SELECT x FROM a;
            CREATE MATERIALIZED VIEW c AS SELECT k FROM a""")
        rows, errors = self.psql("""SET weir.transactional_ddl = on;
            BEGIN; DROP MATERIALIZED VIEW a CASCADE; ROLLBACK; TABLE b;
            BEGIN; DROP MATERIALIZED VIEW b; CREATE MATERIALIZED VIEW d AS TABLE b; ROLLBACK;
            BEGIN; CREATE MATERIALIZED VIEW d AS TABLE b; DROP MATERIALIZED VIEW b; ROLLBACK;
            BEGIN; DROP MATERIALIZED VIEW b, c; ALTER MATERIALIZED VIEW a AS SELECT k FROM t;
              CREATE MATERIALIZED VIEW c AS SELECT k + 1 FROM a; TABLE b; COMMIT; TABLE c;
            BEGIN; CREATE MATERIALIZED VIEW d AS TABLE a; DROP MATERIALIZED VIEW c, d; COMMIT;""")
        self.assertEqual(rows, ["4", "4", "2"], errors)
        self.assertRegex(errors, "(?s)ERROR.*there is no materialized view 'b'.*ERROR.*'b' is used by")
        self.assertEqual(errors.count("ERROR"), 2, errors)
        self.assertNotIn("not rolled back", errors)
        self.assertEqual(self.views_by_job(), [["a"]])


class Failures(DataflowTest):
    def check_faults_of_tables(self, server, prepare=""):
        """The tables share one source."""

        def stale_views():
            return [view for view in views if self.attempt(f"TABLE {view}").get("notices", ["unavailable"])]

        views = {"sums": "SELECT SUM(x) FROM a", "ids": "SELECT COUNT(*) FROM a", "others": "SELECT SUM(x) FROM b", "rest": "TABLE c"}
        for table in "abc":
            server.run(f"CREATE TABLE {table} (id int PRIMARY KEY, x int); {prepare.format(table)} INSERT INTO {table} VALUES (1, 2)")
            options = server.capture_options(table).replace(f"'slot.name' = '{table}', ", "")
            self.sql(f"CREATE TABLE {table} (id INT PRIMARY KEY NOT ENFORCED, x INT{' NOT NULL' * (table == 'b')}) WITH ({options})")
        for view, query in views.items():
            self.sql(f"CREATE MATERIALIZED VIEW {view} AS {query}")
        self.assertEqual(len(self.views_by_job()), 1)
        self.assertEqual(self.sql("TABLE rest"), [["1", "2"]])  # unlike CREATE, a query waits for the snapshot of a new table
        server.run("ALTER TABLE a DROP x; INSERT INTO a VALUES (2)")
        self.await_rows("TABLE ids", [[2]])
        self.wait_until(lambda: stale_views() == ["sums"], "the suspension of one view")
        server.run("INSERT INTO b VALUES (2, NULL); INSERT INTO a VALUES (3)")
        self.await_rows("TABLE ids", [[3]])
        self.wait_until(lambda: stale_views() == ["sums", "others"], "the suspension of another view")
        self.assertEqual(self.sql("SELECT * FROM sums, others"), [["2", "2"]])
        self.sql("CREATE MATERIALIZED VIEW more AS TABLE rest; DROP MATERIALIZED VIEW more")
        server.run("ALTER TABLE a ADD x int DEFAULT 5; UPDATE b SET x = 7")
        self.sql("ALTER MATERIALIZED VIEW sums REFRESH; ALTER MATERIALIZED VIEW others REFRESH")
        server.run("UPDATE c SET x = 9")
        self.await_rows("SELECT * FROM sums, others, rest", [[15, 14, 1, 9]])
        self.wait_until(lambda: not stale_views(), "the end of the notices")

    def test_a_failed_source_suspends_only_its_readers(self):
        for table in "ab":
            self.create_table(table, "x INT")
            self.write(table, {"x": 1})
        self.sql("CREATE MATERIALIZED VIEW one AS SELECT SUM(x) FROM a; CREATE MATERIALIZED VIEW two AS SELECT COUNT(*) FROM one, b")
        self.write("b", "not an object")
        self.wait_until(lambda: "has failed" in str(self.attempt("TABLE two").get("notices")), "the suspension")
        self.write("a", {"x": 2})
        self.await_rows("TABLE one", [[3]])
        (self.folder / "b" / "3.json").write_text('{"x": 2}\n')
        self.sql("ALTER MATERIALIZED VIEW two REFRESH")
        self.await_rows("TABLE two", [[2]])

    @long_only
    def test_a_source_that_cannot_be_opened_suspends_only_its_readers(self):
        for table in "ab":
            self.create_table(table, "x INT")
            self.write(table, {"x": 1})
        self.sql("CREATE MATERIALIZED VIEW one AS SELECT SUM(x) FROM a; CREATE MATERIALIZED VIEW two AS SELECT COUNT(*) FROM one, b")
        self.kill(self.nodes[0])
        (self.folder / "b").rename(self.folder / "away")
        (self.folder / "b").write_text("")
        self.restart(0)
        self.write("a", {"x": 2})
        self.await_rows("TABLE one", [[3]])

    def test_a_fault_of_a_postgres_table_suspends_only_its_readers(self):
        self.check_faults_of_tables(Database(), "ALTER TABLE {} REPLICA IDENTITY FULL;")

    def test_a_view_that_is_suspended_inside_a_snapshot_cannot_be_read_and_can_be_dropped(self):
        server = Database()
        for table in "ab":
            server.run(f"CREATE TABLE {table} (id int PRIMARY KEY, x int); ALTER TABLE {table} REPLICA IDENTITY FULL")
            options = server.capture_options(table).replace(f"'slot.name' = '{table}', ", "")
            self.sql(f"CREATE TABLE {table} (id INT PRIMARY KEY NOT ENFORCED, x INT) WITH ({options})")
        server.run("INSERT INTO a SELECT i, 1 FROM generate_series(1, 60000) i")
        self.sql("CREATE MATERIALIZED VIEW sums AS SELECT SUM(x) FROM a; CREATE MATERIALIZED VIEW rest AS TABLE b")
        server.run("ALTER TABLE a ALTER x TYPE bigint; INSERT INTO a VALUES (99999, 9000000000); INSERT INTO b VALUES (1, 2)")
        self.await_rows("TABLE rest", [[1, 2]])
        self.wait_until(lambda: "is stale" in str(self.attempt("TABLE sums")), "the suspension")
        result = self.attempt("TABLE sums")  # it depends on whether a checkpoint has fallen into the snapshot
        self.assertTrue(result.get("rows") == [["60000"]] or "only a part" in result.get("error", ""), result)
        self.sql("DROP MATERIALIZED VIEW sums")
        self.assertEqual(self.views_by_job(), [["rest"]])

    @long_only
    def test_a_fault_of_a_mysql_table_suspends_only_its_readers(self):
        self.check_faults_of_tables(MySql())

    def test_a_failing_view_is_suspended_with_its_dependents(self):
        self.create_table("t", "k INT, x INT")
        self.write("t", {"k": 1, "x": 5})
        self.sql("""CREATE MATERIALIZED VIEW shares WITH ('parallelism.default' = '2') AS SELECT k, SUM(100 / x) AS s FROM t GROUP BY k;
            CREATE MATERIALIZED VIEW best AS SELECT MAX(s) FROM shares; CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) FROM t;
            CREATE MATERIALIZED VIEW size AS SELECT COUNT(*) FROM shares""")
        self.write("t", {"k": 1, "x": 0}, {"k": 2, "x": 2})
        self.await_rows("TABLE counted", [[3]])
        self.wait_until(lambda: not self.attempt("TABLE counted")["notices"] and self.attempt("TABLE best")["notices"], "the notices")
        for view, rows in ("shares", [["1", "20"]]), ("best", [["20"]]), ("size", [["1"]]):
            result = self.attempt(f"TABLE {view}")
            self.assertEqual(result["rows"], rows)
            self.assertRegex(result["notices"][0], f"'{view}' is stale, because the query of 'shares' has failed")
        self.assertIn("by zero", self.attempt("SHOW CREATE MATERIALIZED VIEW shares")["notices"][0])
        self.refused("CREATE MATERIALIZED VIEW more AS TABLE best", "has failed")
        self.refused("ALTER MATERIALIZED VIEW shares REFRESH", "by zero")
        self.sql("CREATE MATERIALIZED VIEW summed AS SELECT SUM(x) FROM t")
        self.restart(0)
        self.await_rows("SELECT * FROM best, summed", [[20, 7]])
        self.sql("ALTER MATERIALIZED VIEW shares AS SELECT k, SUM(100 / NULLIF(x, 0)) AS s FROM t GROUP BY k")
        self.await_rows("TABLE best", [[50]])
        self.wait_until(lambda: not self.attempt("TABLE best")["notices"], "the end of the notice")

    @long_only
    def test_a_suspended_view_remains_stale_when_its_job_fails(self):
        self.create_table("t", "x INT, y INT")
        self.write("t", {"x": 5, "y": 5})
        self.sql("""CREATE MATERIALIZED VIEW by_x AS SELECT 10 / x AS n FROM t; CREATE MATERIALIZED VIEW by_y AS SELECT 10 / y AS n FROM t;
            CREATE MATERIALIZED VIEW above_y AS SELECT SUM(n) FROM by_y""")
        self.write("t", {"x": 0, "y": 2})
        self.await_rows("TABLE by_y", [[2], [5]])
        self.write("t", {"x": 1, "y": 0})
        self.wait_until(lambda: "show its last checkpoint" in str(self.attempt("TABLE by_y")), "the failure")
        self.assertIn("'by_x' is stale, because the query of 'by_x' has failed", str(self.attempt("TABLE by_x")))
        self.assertNotIn("is stale", str(self.attempt("TABLE above_y")))

    def test_views_that_fail_on_the_same_row_are_all_suspended(self):
        self.create_table("t", "k INT, x INT")
        self.write("t", {"k": 1, "x": 5})
        failing = [f"v{i}" for i in range(3)]
        self.sql("CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) FROM t")
        for i, view in enumerate(failing):
            self.sql(f"CREATE MATERIALIZED VIEW {view} AS SELECT k, {i} / x AS share FROM t")
        self.write("t", {"k": 2, "x": 0})
        self.wait_until(lambda: all("has failed;" in str(self.attempt(f"TABLE {view}")) for view in failing), "the suspensions")
        self.write("t", {"k": 3, "x": 1})
        self.await_rows("TABLE counted", [[3]])

    def test_a_view_that_has_failed_by_itself_does_not_block_the_repair_of_its_input(self):
        self.create_table("t", "x INT")
        self.write("t", {"x": 5})
        self.sql("""CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) FROM t;
            CREATE MATERIALIZED VIEW a AS SELECT x, 10 / x AS y FROM t; CREATE MATERIALIZED VIEW b AS SELECT y / (x - 1) FROM a""")
        for x, view in (1, "b"), (0, "a"):
            self.write("t", {"x": x})
            self.wait_until(lambda view=view: f"'{view}' has failed;" in str(self.attempt(f"TABLE {view}")), "the suspension")
        self.sql("ALTER MATERIALIZED VIEW a AS SELECT x, 10 / NULLIF(x, 0) AS y FROM t")
        self.sql("ALTER MATERIALIZED VIEW b AS SELECT SUM(y) FROM a")
        self.await_rows("TABLE b", [[12]])


class Meaning(DataflowTest):
    def test_the_input_of_an_aggregate_cannot_follow_the_clock(self):
        self.create_table("t", "k INT, ts TIMESTAMP(3)")
        recent = "ts > NOW() - INTERVAL '1' HOUR"
        for query in (
            f"SELECT COUNT(*) FILTER (WHERE {recent}) FROM t",
            f"SELECT k, SUM(CASE WHEN {recent} THEN 1 END) FROM t GROUP BY k",
            f"SELECT {recent}, COUNT(*) FROM t GROUP BY {recent}",
            f"SELECT COUNT(CASE WHEN {recent} THEN 1 END) OVER (PARTITION BY k) FROM t",
        ):
            self.refused(f"CREATE MATERIALIZED VIEW v AS {query}", "only as a conjunct")

    def test_the_operand_of_a_subquery_cannot_follow_the_clock(self):
        self.create_table("t", "k INT, d DATE")
        for condition in "CURRENT_DATE IN (SELECT d FROM t)", "CURRENT_DATE < ALL (SELECT d FROM t)":
            self.refused(f"CREATE MATERIALIZED VIEW v AS SELECT k FROM t WHERE {condition}", "only as a conjunct")

    def test_the_row_of_a_global_aggregate_does_not_expire(self):
        self.create_table("t", "k INT")
        self.sql("CREATE MATERIALIZED VIEW counted WITH ('table.exec.state.ttl' = '1 h') AS SELECT COUNT(*) FROM t")
        self.await_rows("TABLE counted", [[0]])
        self.weir("rescale", "counted", "2")
        self.write("t", {"k": 1})
        self.await_rows("TABLE counted", [[1]])

    @needs_psql
    def test_a_view_has_the_rows_of_its_query(self):
        self.create_table("t", "k STRING, x INT, big INT, price DOUBLE, d DATE, wrapped AS big + big")
        self.write("t", *({"k": "a;", "x": x, "big": 2 * 10**9, "price": price, "d": "2026-03-01"} for x, price in ((4, 1.25), (5, 1.5))))
        queries = [
            "SELECT avg(x), sum(big), sum(x), round(sum(price)::numeric, 2), max(extract(dow from d)), min(wrapped) FROM base",
            "SELECT count(*) FROM base /* none */ WHERE x > 9 OR k = $$b;$$",
            "SELECT DISTINCT ON (k) k, x::text, d + interval '1 day', d - d, to_jsonb(x), interval '2 days' FROM base ORDER BY k, x DESC",
        ]
        _, errors = self.psql(
            "CREATE MATERIALIZED VIEW base AS TABLE t;"
            + "".join(f"CREATE MATERIALIZED VIEW v{i} AS {query};" for i, query in enumerate(queries))
        )
        self.assertEqual(errors, "")
        stored, _ = self.psql("TABLE v0; TABLE v1; TABLE v2;")
        self.assertEqual(stored, self.psql(";".join(queries))[0])
        self.assertRegex(stored[0], r"^4\.50*\|4000000000\|9\|2\.75\|0\|-294967296$")
        self.assertIn("/* none */", self.sql("SHOW CREATE MATERIALIZED VIEW v1")[0][0])

        rows, errors = self.psql("""CREATE MATERIALIZED VIEW flink WITH ('dialect' = 'flink') AS SELECT avg(x) FROM base; TABLE flink;
            CREATE MATERIALIZED VIEW padded AS SELECT DISTINCT CAST(k AS CHAR(3)) || '.' FROM base; TABLE padded;
            CREATE MATERIALIZED VIEW v AS SELECT current_setting('TimeZone') FROM base;
            CREATE MATERIALIZED VIEW v AS SELECT x FROM base WHERE d > current_date OR x = 4;""")
        self.assertEqual(rows, ["4", "a; ."], errors)
        self.assertRegex(errors, "(?s)follows Flink's rules.*the settings of a session.*only as a conjunct")

    @needs_psql
    def test_rows_enter_and_leave_as_time_passes(self):
        self.create_table("t", "id INT, ts TIMESTAMP(3)")
        now = datetime.now(UTC).replace(tzinfo=None)
        _, errors = self.psql("""CREATE MATERIALIZED VIEW recent AS SELECT id FROM t WHERE ts > now() - interval '1 hour';
            CREATE MATERIALIZED VIEW due AS SELECT count(*) FROM t WHERE extract(epoch FROM ts) <= extract(epoch FROM now());""")
        self.assertEqual(errors, "")
        offsets = [timedelta(hours=-2), timedelta(minutes=-1), timedelta(days=1)]
        self.write("t", *({"id": i, "ts": str(now + offset)[:19]} for i, offset in enumerate(offsets)))
        self.await_rows("SELECT id, count FROM recent, due", [[1, 2], [2, 2]])
        soon = datetime.now(UTC).replace(tzinfo=None) + timedelta(seconds=3)
        self.write("t", *[{"id": 3, "ts": str(soon - timedelta(hours=1))[:19]}] * 2, {"id": 4, "ts": str(soon)[:19]})
        self.restart(0)
        self.await_rows("SELECT id, count FROM recent, due", [[1, 5], [2, 5], [4, 5]])


if __name__ == "__main__":
    unittest.main()
