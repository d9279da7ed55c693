#!/usr/bin/env python3
"""The states of a mirror's tables, their identity in the target, and verification. mirror_tables_long.py has the other directions."""

import unittest

from effort import long_only
from harness import is_sanitized, printed_by, with_shifted_clock
from mirrors import Bank, MirrorTest, Session, all_tables
from nodes import free_addresses


class Tables(MirrorTest):
    direction = ("mysql", "postgres")

    def setUp(self):
        super().setUp()
        self.between(*self.direction)
        for table in "ab":
            self.source.run(f"CREATE TABLE {table} (id int PRIMARY KEY, x int, y varchar(9)); INSERT INTO {table} VALUES (1, 2, '3')")
        self.source.run("CREATE TABLE pairs (name varchar(10), id int, n int, PRIMARY KEY (name, id))")

    def begin(self, options=""):
        self.options = options
        self.mirror_with_admin(options)
        self.expect_equal()

    def kill_and_resume(self):
        self.kill(self.process)
        self.mirror_with_admin(self.options, "--resume")

    def test_a_table_is_paused_skipped_and_copied_while_the_others_continue(self):
        self.begin(self.EVOLVE)
        self.ask("mirror", "pause", "a")
        self.ask("mirror", "skip", "b")
        self.expect_state("a", "paused")
        self.expect_state("b", "skipped")
        self.source.run("UPDATE a SET x = 4; ALTER TABLE a ADD z int DEFAULT 5; INSERT INTO a VALUES (2, 0, '', 6); UPDATE b SET x = 4")
        self.catch_up()
        self.kill_and_resume()
        self.catch_up()
        self.assertEqual(self.target.run("SELECT * FROM a, b"), ["1|2|3|1|2|3"])
        self.expect_health("held_tables")
        self.assertGreater(self.tables()["a"]["backlog_bytes"], 0)
        self.ask("mirror", "resume", "a", "b")
        self.expect_equal()
        self.target.run("DELETE FROM a")
        self.ask("mirror", "copy", "a")
        self.expect_equal()
        self.expect(lambda: {table["state"] for table in self.tables().values()}, {"following"})
        self.expect_health(None)
        self.assertIn("has no table 'c'", self.weir("mirror", "1", "copy", "c", status=1))

    @long_only
    def test_the_rename_of_a_skipped_table_is_reported(self):
        self.begin()
        self.ask("mirror", "skip", "a")
        self.expect_state("a", "skipped")
        self.source.run("ALTER TABLE a RENAME TO c")
        self.wait_for(self.process, lambda: "any copy in the target keeps the old name" in printed_by(self.process), "the warning")
        self.ask("mirror", "resume", "c")
        self.expect_rows("SELECT a.x, c.x FROM a, c", "2|2")

    @long_only
    def test_the_drop_of_a_skipped_table_is_reported_and_a_successor_takes_its_place(self):
        self.begin(self.EVOLVE)
        self.ask("mirror", "skip", "a")
        self.expect_state("a", "skipped")
        self.source.run("DROP TABLE a")
        self.wait_for(self.process, lambda: "a' was dropped while the mirror did not follow it" in printed_by(self.process), "the warning")
        self.assertEqual(self.target.run("SELECT x FROM a"), ["2"])
        self.source.run("CREATE TABLE a (id int PRIMARY KEY, z int); INSERT INTO a VALUES (7, 8)")
        self.expect_equal()

    @long_only
    def test_a_table_that_the_target_refuses_is_held_until_the_cause_is_gone(self):
        self.begin()
        self.target.run("CREATE TABLE c (mine int); INSERT INTO c VALUES (7)")
        self.source.run("CREATE TABLE c (id int PRIMARY KEY); INSERT INTO c VALUES (1)")
        self.expect_state("c", "held", "already has rows")
        self.source.run("INSERT INTO c VALUES (2)")
        self.catch_up()
        self.kill_and_resume()
        self.catch_up()
        self.assertEqual(self.target.run("SELECT * FROM c"), ["7"])
        self.target.run("DROP TABLE c")
        self.ask("mirror", "resume", "c")
        self.expect_equal()

    @long_only
    def test_a_locked_table_is_held_until_its_lock_is_released(self):
        self.begin()
        other = Session(self.target.product, self.target.name)
        for lock, change in ("FOR UPDATE", "UPDATE a SET x = 4"), ("", "ALTER TABLE a ADD z int"):
            other.run(f"BEGIN; SELECT * FROM a {lock}")
            self.source.run(f"{change}; UPDATE b SET x = x + 1")
            self.catch_up()
            self.expect_state("a", "held", "imeout")
            self.assertEqual(self.tables()["b"]["state"], "following")
            self.ask("mirror", "resume", "a")
            self.catch_up()
            other.run("COMMIT")
            self.expect_equal()
            self.expect_state("a", "following")
        other.run("BEGIN; LOCK TABLE a" if other.is_postgres else "LOCK TABLES a WRITE")
        self.kill_and_resume()
        self.catch_up()
        other.close()

    def test_a_refused_row_is_a_dead_letter_until_it_is_corrected(self):
        self.begin()
        self.target.run("ALTER TABLE a ADD CHECK (x < 9)")
        self.source.run("BEGIN; INSERT INTO a VALUES (2, 2, ''), (3, 99, ''), (4, 4, ''); UPDATE a SET x = 99 WHERE id = 1; COMMIT")
        self.expect_rows("SELECT id, x FROM a ORDER BY id", "1|2", "2|2", "4|4")
        self.expect(lambda: self.tables()["a"].get("dead_letters"), 2)
        self.expect_health("differing_rows")
        self.source.run("UPDATE a SET x = 5 WHERE id = 3; DELETE FROM a WHERE id = 1")
        self.expect_equal()
        self.assertEqual(self.target.run("SELECT * FROM weir_mirror_dead_letters"), [])
        self.expect_health(None)

    @long_only
    def test_views_and_indexes_survive_swaps_and_changes_of_types(self):
        for options in (self.EVOLVE, ""):
            self.setUp()
            self.mirror_with_admin(options, "--start-over")
            self.expect_equal()
            self.target.run("CREATE VIEW v AS SELECT id, x, y FROM a; CREATE VIEW w AS SELECT * FROM v; CREATE INDEX mine ON a (x)")
            swap = "RENAME TABLE a TO _a_del, _a_gho TO a"
            if self.source.is_postgres:
                swap = "BEGIN; ALTER TABLE a RENAME TO _a_del; ALTER TABLE _a_gho RENAME TO a; COMMIT"
            copy = "CREATE TABLE _a_gho (id int PRIMARY KEY, x bigint, y varchar(9), z int); INSERT INTO _a_gho SELECT *, 0 FROM a"
            for number, change in enumerate(
                [
                    self.source.retype("a", "y", "varchar(20)"),
                    copy.replace("*", "a.*"),
                    swap,
                    "DROP TABLE _a_del",
                    self.source.retype("a", "y", "int"),
                    "DROP TABLE a; CREATE TABLE a (id int PRIMARY KEY, y int, x int); INSERT INTO a VALUES (1, 3, 0)",
                ]
            ):
                self.source.run(f"{change}; UPDATE a SET x = {number}")
                self.expect_rows("SELECT * FROM w", f"1|{number}|3")
            self.catch_up()
            self.target.run("DROP INDEX mine" + ("" if self.target.is_postgres else " ON a"))
            self.kill(self.process)

    @long_only
    @unittest.skipIf(is_sanitized(), "libfaketime does not work under a sanitizer")
    def test_a_dropped_table_keeps_its_index_for_a_successor(self):
        self.begin(self.EVOLVE)
        self.target.run("CREATE INDEX mine ON a (x); CREATE INDEX other ON b (x)")
        self.source.run("DROP TABLE a; DROP TABLE b")
        self.catch_up()
        self.assertEqual(self.target.run("SELECT id FROM a UNION SELECT id FROM b"), [])
        self.source.run("CREATE TABLE a (id int PRIMARY KEY, x int); INSERT INTO a VALUES (5, 6)")
        self.expect_rows("SELECT * FROM a", "5|6")
        self.kill(self.process)
        self.environment = {**with_shifted_clock(self.environment), "FAKETIME": "+11m"}
        self.mirror(self.EVOLVE, "--resume")
        self.expect_equal()
        self.target.run("DROP INDEX mine" + ("" if self.target.is_postgres else " ON a"))

    def test_verify_finds_and_repairs_differences_during_writes(self):
        self.source.run("DROP TABLE pairs")
        bank = Bank(self.source)
        self.source.run(self.source.keyless("twice", "n int") + "; INSERT INTO twice VALUES (1), (1), (2), (NULL)")
        self.source.run("CREATE TABLE words (word varchar(9) PRIMARY KEY, n int); INSERT INTO words VALUES ('a', 1), ('B', 2), ('ü', 3)")
        with bank.busy(self.target):
            self.mirror_with_admin()
            self.catch_up()
            self.assertEqual(self.verify(), {})
            self.target.run("""UPDATE a SET y = NULL; DELETE FROM b; INSERT INTO b VALUES (2, 2, ''); INSERT INTO twice VALUES (1);
                DELETE FROM twice WHERE n IS NULL; UPDATE words SET n = 0 WHERE n > 1""")
            self.assertEqual(self.verify("a", "b"), {"a": (1, 0), "b": (2, 0)})
            self.assertEqual(self.verification["findings"][0]["keys"], ['["1"]'])
            self.expect_health("differing_rows")
            self.assertEqual(self.verify("--repair"), {"a": (1, 1), "b": (2, 2), "twice": (2, 2), "words": (2, 2)})
        self.expect_consistent(bank)
        self.expect_health(None)

    @long_only
    def test_a_copy_keeps_the_values_of_a_column_that_the_user_has_added(self):
        self.begin()
        self.target.run("ALTER TABLE a ADD mine int; UPDATE a SET mine = 7")
        self.source.run("UPDATE a SET x = 5")
        self.expect_rows("SELECT x, mine FROM a", "5|7")
        self.target.run("UPDATE a SET x = 0")
        self.ask("mirror", "copy", "a")
        self.expect_rows("SELECT x, mine FROM a", "5|7")

    @long_only
    def test_a_repair_leaves_the_rows_that_the_policy_keeps(self):
        self.begin("'sink.truncated-rows' = 'keep'")
        self.source.run("TRUNCATE a; INSERT INTO a VALUES (2, 2, '')")
        self.catch_up()
        self.target.run("UPDATE a SET x = 0 WHERE id = 2")
        self.assertEqual(self.verify("--repair"), {"a": (2, 1)})
        self.assertEqual(self.target.run("SELECT id, x FROM a ORDER BY id"), ["1|2", "2|2"])


class Sources(MirrorTest):
    def test_one_check_reports_all_problems_and_a_later_table_is_held(self):
        self.between("postgres", "postgres")
        self.source.run(
            "CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE keyless (n int); CREATE UNLOGGED TABLE scratch (LIKE a INCLUDING ALL)"
        )
        self.mirror()
        self.expect_failure("for 2 reasons")
        self.source.run("DROP TABLE keyless, scratch")
        self.mirror_with_admin("", "--start-over")
        self.expect_equal()
        self.source.run("CREATE TABLE saved AS SELECT 1 AS id; INSERT INTO a VALUES (1)")
        self.expect_rows("TABLE a", "1")
        self.expect_state("saved", "held", "REPLICA IDENTITY")
        self.source.run("UPDATE saved SET id = 2; ALTER TABLE saved ADD PRIMARY KEY (id)")
        self.expect_equal()

    def test_a_table_that_is_dropped_while_the_catalog_is_read_is_dropped_in_the_target(self):
        self.between("postgres", "postgres")
        self.source.run("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (LIKE a INCLUDING ALL); INSERT INTO a VALUES (1)")
        self.mirror(self.EVOLVE, tables=all_tables(self.source))
        self.expect_equal()
        # The job lists the tables, and reads this view only if one has changed. The lock stops it between the two queries.
        blocker = Session("postgres", self.source.name)
        blocker.run("BEGIN; ALTER VIEW pg_publication_tables SET (security_barrier = false)")
        self.source.run("ALTER TABLE a RENAME TO gone; INSERT INTO b VALUES (2)")
        waiting = "SELECT count(*) FROM pg_locks WHERE relation = 'pg_publication_tables'::regclass AND NOT granted"
        self.expect(lambda: self.source.run(waiting), ["1"])
        self.source.run("DROP TABLE gone")
        blocker.run("ROLLBACK")
        self.expect_equal()
        self.assertNotIn("is held", printed_by(self.process))

    @long_only
    def test_the_log_continues_while_a_copy_waits_for_a_transaction(self):
        self.between("postgres", "postgres")
        self.source.run("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b (LIKE a INCLUDING ALL)")
        self.mirror()
        self.expect_equal()
        writer = Session("postgres", self.source.name)
        writer.run("BEGIN; INSERT INTO b VALUES (1)")
        self.source.run("CREATE TABLE c (LIKE a INCLUDING ALL); INSERT INTO c VALUES (2); INSERT INTO a VALUES (3)")
        self.expect_rows("SELECT * FROM a, c", "3|2")
        writer.run("COMMIT")
        self.expect_equal()


class Partitions(MirrorTest):
    target_product = "postgres"

    def check(self, column, bounds, values, options=""):
        """Each value belongs to the partition in its place. The partitions are removed one by one."""
        self.between("postgres", self.target_product)
        method = "LIST" if bounds[0].startswith("IN") else "RANGE"
        self.source.run(f"""CREATE SCHEMA parts; CREATE TABLE t (id int, k {column}, PRIMARY KEY (id, k)) PARTITION BY {method} (k);
            {"".join(f"CREATE TABLE parts.p{i} PARTITION OF t FOR VALUES {bound};" for i, bound in enumerate(bounds))}
            CREATE TABLE parts.rest PARTITION OF t DEFAULT;
            INSERT INTO t VALUES {", ".join(f"({i}, '{value}')" for i, value in enumerate(values))}""")
        self.mirror(options, "--start-over", tables="ALL TABLES EXCLUDING TABLE 'parts\\..*'")
        for i in range(len(bounds) + 1):
            self.expect_rows("SELECT id FROM t ORDER BY id", *map(str, range(i, len(values))))
            if i < len(bounds):
                self.source.run(f"ALTER TABLE t DETACH PARTITION parts.p{i}" if i % 2 else f"DROP TABLE parts.p{i}")
        self.assertEqual([len(rows) for rows in self.archives().values()], [] if options else [len(bounds)])
        self.assertNotIn("is copied again", printed_by(self.process))

    def test_the_rows_of_a_dropped_partition_are_deleted_without_a_copy(self):
        bounds = [
            "FROM ('2024-01-01') TO ('2024-02-01 12:00+02')",
            "FROM (MINVALUE) TO ('2024-01-01')",
            "FROM ('2025-01-01') TO (MAXVALUE)",
        ]
        self.check("timestamptz", bounds, ["2024-01-01", "2023-12-31 23:59:59.9", "2025-01-01", "2024-02-01 10:00"])

    @long_only
    def test_lists_and_negative_numbers(self):
        self.check("bigint", ["IN (-1, 7)", "IN (5000000000)"], [-1, 5000000000, 0], self.EVOLVE)

    @long_only
    def test_a_partition_whose_range_has_rows_again_is_copied(self):
        self.check("date", ["FROM ('2024-01-01') TO ('2024-02-01')"], ["2024-01-31", "2024-02-01"], self.EVOLVE)
        create = "CREATE TABLE parts.p PARTITION OF t FOR VALUES FROM ('2025-01-01') TO ('2026-01-01')"
        self.source.run(f"{create}; INSERT INTO t VALUES (2, '2025-01-01')")
        self.expect_rows("SELECT id FROM t ORDER BY id", "1", "2")
        self.source.run("BEGIN; DROP TABLE parts.p; INSERT INTO t VALUES (3, '2025-01-01'); COMMIT")
        self.expect_rows("SELECT id FROM t ORDER BY id", "1", "3")


class OnCluster(MirrorTest):
    def test_commands_reach_a_worker_and_the_cascades_of_a_skipped_table_are_repaired(self):
        self.between("mysql", "postgres")
        self.source.run("""CREATE TABLE `p.x` (id int PRIMARY KEY); INSERT INTO `p.x` VALUES (1), (2);
            CREATE TABLE c (id int PRIMARY KEY, FOREIGN KEY (id) REFERENCES `p.x` (id) ON DELETE CASCADE); INSERT INTO c VALUES (1), (2)""")
        self.start_nodes(2)
        self.process = self.nodes[0]
        self.weir("submit", self.script("mirror.sql", self.statement()))
        self.expect_state("c", "following")
        self.weir("mirror", "1", "skip", "p.x")
        self.expect_state('"p.x"', "skipped")
        self.source.run("DELETE FROM `p.x` WHERE id = 1")
        self.expect(lambda: self.target.run("TABLE c"), ["2"])
        self.weir("mirror", "1", "resume", "p.x")
        self.expect_state('"p.x"', "following")
        self.expect(self.verify, {})


class DeclaredTables(MirrorTest):
    def test_the_readers_of_a_view_are_told_of_a_missed_truncation(self):
        self.between("postgres", "postgres")
        self.source.run(self.source.keyless("t", "id int PRIMARY KEY") + "; INSERT INTO t VALUES (1)")
        self.start_nodes(1)
        script = f"""CREATE TABLE t (id INT) WITH ('connector' = 'postgres-cdc', 'schema-name' = 'public', 'hostname' = '127.0.0.1',
            {self.source.server.login()}, 'port' = '{self.source.server.port}', 'database-name' = '{self.source.name}', 'table-name' = 't',
            'scan.unlogged-changes' = 'warn'); CREATE MATERIALIZED VIEW v AS TABLE t;"""
        self.weir("submit", self.script("view.sql", script))
        self.wait_until(lambda: '[["1"]]' in self.weir("query", "TABLE v", "--json", status=None), "the snapshot")
        self.source.run("TRUNCATE t")
        self.wait_until(lambda: "may have rows that its source has lost" in self.weir("query", "TABLE v"), "the notice")
        self.weir("rebuild", "view", "v")
        self.wait_until(lambda: "may have rows" not in self.weir("query", "TABLE v"), "the end of the notice")
        self.weir("cancel", "view")

    def test_a_truncation_fails_the_job_or_shows_in_its_health(self):
        for product, connector in ("mysql", "'mysql-cdc'"), ("postgres", "'postgres-cdc', 'schema-name' = 'public'"):
            self.between(product, product)
            self.source.run(self.source.keyless("t", "id int PRIMARY KEY") + "; INSERT INTO t VALUES (1)")
            script = f"""CREATE TABLE t (id INT) WITH ('connector' = {connector}, 'hostname' = '127.0.0.1', {self.source.server.login()},
                'port' = '{self.source.server.port}', 'database-name' = '{self.source.name}', 'table-name' = 't',
                'scan.unlogged-changes' = 'POLICY'); SELECT * FROM t;"""
            for policy in "fail", "warn":
                self.environment["WEIR_NODE"] = address = free_addresses(1)[0]
                self.process = self.run_on(script.replace("POLICY", policy), 1, "--max-failures", "1", "--start-over", "--admin", address)
                self.wait_for(self.process, lambda: "+I[1]" in printed_by(self.process), "the snapshot")
                self.source.run("INSERT INTO t VALUES (2)")
                self.wait_for(self.process, lambda: "+I[2]" in printed_by(self.process), "the change")
                self.source.run("TRUNCATE t; INSERT INTO t VALUES (1)")
                if policy == "fail":
                    self.expect_failure("was truncated")
            self.expect_health("differing_rows")
            self.kill(self.process)


if __name__ == "__main__":
    unittest.main()
