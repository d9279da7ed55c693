#!/usr/bin/env python3
"""The states of a mirror's tables in all directions, changes that the log does not show, many tables, and random changes."""

import hashlib
import os
import re
import unittest

import mirror_tables_test
from harness import printed_by
from mirrors import MirrorTest, Session, all_tables, random_schema_change
from servers import PASSWORD


class MySqlToMySql(mirror_tables_test.Tables):
    direction = ("mysql", "mysql")

    def test_a_repair_keeps_a_new_row_whose_key_differs_from_a_surplus_one_by_an_accent(self):
        self.source.run("CREATE TABLE words (word varchar(9) COLLATE utf8mb4_general_ci PRIMARY KEY)")
        self.begin()
        self.target.run("INSERT INTO words VALUES " + ", ".join(f"('é{i}')" for i in range(9000)))
        self.ask("verify", "words", "--repair", "--detach")
        inserted = 0
        while self.ask("mirror")["mirrors"][0]["verification"]["status"] == "running":
            for _ in range(20):
                self.source.run(f"INSERT INTO words VALUES ('e{inserted}')")
                inserted += 1
        self.expect_equal()


class PostgresToMySql(mirror_tables_test.Tables):
    direction = ("postgres", "mysql")

    def replace_and_truncate(self, table, definition):
        self.catch_up()
        is_old = "SELECT MAX(create_time) < NOW() - INTERVAL 1 SECOND FROM information_schema.tables WHERE table_schema = DATABASE()"
        self.expect_rows(is_old, "1")  # creation times have whole seconds
        self.target.run(f"""CREATE TABLE fresh {definition}; INSERT INTO fresh (id) VALUES (7);
            RENAME TABLE {table} TO gone, fresh TO {table}; DROP TABLE gone""")
        self.source.run(f"TRUNCATE {table}")

    def test_a_like_copy_causes_a_warning_and_a_table_without_the_comment_is_held(self):
        def warnings():
            return printed_by(self.process).count("has a new creation time")

        self.target.create().run("CREATE TABLE b (id int PRIMARY KEY)")  # which the mirror adopts
        self.begin(self.EVOLVE)
        for number, table in enumerate("ab", 1):
            self.replace_and_truncate(table, f"LIKE {table}")
            self.expect_equal()
            self.expect(warnings, number)
        for change in (self.source.retype("a", "x", "bigint"), "ALTER TABLE a ADD z int"):  # the mirror's own DDL causes no warning
            self.source.run(f"{change}; DELETE FROM a; INSERT INTO a (id) VALUES (1)")
            self.catch_up()
        self.replace_and_truncate("a", "(id int PRIMARY KEY)")
        self.expect_state("a", "held", "has replaced the table")
        self.assertEqual((self.target.run("SELECT id FROM a"), warnings()), (["7"], 2))

    def test_a_strict_mirror_holds_a_like_copy(self):
        self.begin(self.EVOLVE + ", 'sink.existing-rows' = 'strict'")
        self.replace_and_truncate("a", "LIKE a")
        self.expect_state("a", "held", "has a new creation time")
        self.assertEqual(self.target.run("SELECT id FROM a"), ["7"])
        self.target.run("DELETE FROM a")
        self.ask("mirror", "resume", "a")
        self.source.run("INSERT INTO a (id) VALUES (8)")
        self.expect_equal()

    def test_a_change_of_a_refused_row_leaves_its_accepted_twin(self):
        self.source.run(self.source.keyless("twins", "x int"))
        self.begin()
        self.target.run("CREATE UNIQUE INDEX mine ON twins (x)")
        self.source.run("INSERT INTO twins VALUES (1), (1), (1)")
        self.expect(lambda: self.tables()["twins"].get("dead_letters"), 2)
        one = "WHERE ctid = (SELECT ctid FROM twins WHERE x = 1 LIMIT 1)"
        self.source.run(f"BEGIN; DELETE FROM twins {one}; UPDATE twins SET x = 2 {one}; COMMIT")
        self.catch_up()
        self.assertEqual(self.target.run("SELECT x FROM twins ORDER BY x"), ["1", "2"])
        self.assertEqual(self.target.run("SELECT * FROM weir_mirror_dead_letters"), [])
        self.source.run(f"DELETE FROM twins {one}")
        self.expect_equal()

    def test_identical_refused_rows_are_counted(self):
        self.source.run("CREATE TABLE twins (x float8); ALTER TABLE twins REPLICA IDENTITY FULL")
        self.begin()
        self.source.run("INSERT INTO twins VALUES ('NaN'), ('NaN'), ('NaN')")
        self.expect(lambda: self.tables()["twins"].get("dead_letters"), 3)
        self.ask("verify", "twins", "--repair")
        self.source.run("DELETE FROM twins WHERE ctid = (SELECT ctid FROM twins LIMIT 1)")
        self.expect(lambda: self.tables()["twins"].get("dead_letters"), 2)
        self.source.run("UPDATE twins SET x = 1")
        self.expect_rows("SELECT x FROM twins", "1", "1")
        self.assertEqual(self.target.run("SELECT * FROM weir_mirror_dead_letters"), [])


class PostgresToPostgres(mirror_tables_test.Tables):
    direction = ("postgres", "postgres")


class PartitionsToMySql(mirror_tables_test.Partitions):
    target_product = "mysql"


class UnloggedChanges(MirrorTest):
    def follow(self, source, before, *changes):
        self.between(source, "postgres")
        self.source.run(before)
        self.mirror_with_admin(self.EVOLVE, tables=all_tables(self.source))
        self.expect_equal()
        for change in changes:
            self.source.run(change)
            self.expect_equal()
        self.assertEqual(self.verify(), {})

    def test_a_cascade_follows_the_engine_the_collation_and_the_case_of_names(self):
        self.follow(
            "mysql",
            """CREATE TABLE users (ID varchar(9) PRIMARY KEY); INSERT INTO users VALUES ('a'), ('b'), ('c');
            CREATE TABLE posts (id int PRIMARY KEY, owner varchar(9), FOREIGN KEY (owner) REFERENCES users (id) ON DELETE CASCADE);
            CREATE TABLE notes (id int PRIMARY KEY, owner varchar(9)) ENGINE = MyISAM;
            INSERT INTO posts VALUES (1, 'a'), (2, 'B'), (3, 'c'); INSERT INTO notes SELECT * FROM posts""",
            "ALTER TABLE notes ADD FOREIGN KEY (owner) REFERENCES users (id) ON DELETE CASCADE; DELETE FROM users WHERE id = 'a'",
            "DELETE FROM users WHERE id = 'b'",
        )

    def test_auto_increment_renumbers_a_zero(self):
        self.follow(
            "mysql", "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0), (5)", "ALTER TABLE t MODIFY id int AUTO_INCREMENT"
        )

    def test_a_unique_index_may_have_a_period(self):
        self.follow(
            "mariadb",
            """CREATE TABLE t (room int, since date, till date, PERIOD FOR stay (since, till), UNIQUE (room, stay WITHOUT OVERLAPS));
            INSERT INTO t VALUES (1, '2020-01-01', '2020-02-01'), (1, '2020-03-01', '2020-04-01')""",
            "DELETE FROM t WHERE since = '2020-01-01'",
        )

    def test_a_unique_prefix_does_not_limit_the_length_of_values(self):
        digests = [hashlib.sha256(bytes([number])).hexdigest() for number in range(150)]  # which the target cannot compress
        self.follow(
            "mysql",
            f"""CREATE TABLE t (n int, s text, UNIQUE (n, s(20))); INSERT INTO t VALUES (1, '{"".join(digests)}');
            CREATE TABLE u (s varchar(9600), UNIQUE (s(20))); INSERT INTO u SELECT s FROM t""",
            "UPDATE t SET n = 2; DELETE FROM u",
        )

    def test_a_unique_index_may_have_many_texts(self):
        self.between("postgres", "mysql")
        self.source.run(f"""CREATE TABLE t ({" text, ".join("abcdefgh")} text, UNIQUE ({", ".join("abcdefgh")}));
            ALTER TABLE t REPLICA IDENTITY FULL; INSERT INTO t (a, h) VALUES ('a', '1'), ('a', '2')""")
        self.mirror()
        self.expect_equal()
        self.source.run("DELETE FROM t WHERE h = '2'")
        self.expect_equal()

    def test_partial_updates_of_json(self):
        functions = [
            """JSON_SET(j, '$.a[1]', 'x', '$."b c"', 1)""",
            "JSON_REMOVE(j, '$.a[0]', '$.long')",
            """JSON_REPLACE(j, '$.d.e', CAST('{"f": [true]}' AS JSON))""",
            "JSON_SET(j, '$.a[9]', 2, '$.aa', NULL)",
        ]
        self.follow(
            "8.4",
            """CREATE TABLE t (id int PRIMARY KEY, n int, j json); SET binlog_row_value_options = PARTIAL_JSON;
            INSERT INTO t VALUES (1, 0, JSON_OBJECT('a', JSON_ARRAY('one', 'two'), 'b c', 0, 'd', JSON_OBJECT('e', REPEAT('e', 99)),
                'long', 1, 'pad', REPEAT('x', 999))), (2, 0, NULL)""",
            "UPDATE t SET n = 1",
            *(f"UPDATE t SET j = {function}" for function in functions),
        )

    def test_a_load_while_a_table_is_unlogged(self):
        self.follow(
            "postgres",
            "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES (0)",
            "BEGIN; ALTER TABLE t SET UNLOGGED; INSERT INTO t SELECT generate_series(1, 99); ALTER TABLE t SET LOGGED; COMMIT",
            """BEGIN; TRUNCATE t; ALTER TABLE t SET UNLOGGED; INSERT INTO t SELECT generate_series(1, 9); ALTER TABLE t SET LOGGED;
            INSERT INTO t VALUES (10); COMMIT""",
        )

    def test_changes_of_enums_and_composite_types(self):
        self.follow(
            "postgres",
            """CREATE TYPE plan AS ENUM ('basic'); CREATE TYPE place AS (street text, n int);
            CREATE TABLE t (id int PRIMARY KEY, p plan, a place); INSERT INTO t VALUES (1, 'basic', ('mill', 7))""",
            "BEGIN; ALTER TYPE plan RENAME VALUE 'basic' TO 'legacy'; ALTER TYPE plan ADD VALUE 'basic'; COMMIT",
            "ALTER TYPE place DROP ATTRIBUTE street",
        )

    def test_a_partition_without_the_identity_of_its_table_keeps_large_values(self):
        self.follow(
            "postgres",
            """CREATE TABLE t (id int PRIMARY KEY, large text) PARTITION BY RANGE (id); ALTER TABLE t REPLICA IDENTITY FULL;
            CREATE SCHEMA parts; CREATE TABLE parts.p PARTITION OF t DEFAULT;
            INSERT INTO t SELECT 1, string_agg(md5(i::text), '') FROM generate_series(1, 300) i""",
            "UPDATE t SET id = 2",
        )

    def test_a_schedule_repairs_what_was_written_without_the_log(self):
        self.between("mysql", "postgres")
        self.source.run("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1), (2, 2)")
        self.mirror("'verify.interval' = '1 s', 'verify.repair' = 'true'")
        self.expect_equal()
        self.source.run("SET sql_log_bin = 0; UPDATE t SET id = 3 WHERE id = 2")
        self.expect_equal()

    def test_a_zero_byte_in_a_key_is_a_dead_letter(self):
        self.between("mysql", "postgres")
        self.source.run(r"CREATE TABLE t (k varchar(9) PRIMARY KEY); INSERT INTO t VALUES ('a'), ('b\0c')")
        self.mirror_with_admin()
        self.expect_rows("TABLE t", "a")
        self.assertEqual(self.verify("--repair"), {"t": (1, 0)})
        self.source.run("UPDATE t SET k = 'bc' WHERE k <> 'a'")
        self.expect_equal()
        self.assertEqual(self.target.run("TABLE weir_mirror_dead_letters"), [])


class Cascades(MirrorTest):
    CHILD = "CREATE TABLE child (id int PRIMARY KEY, p int, FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE)"

    def begin(self, statements=""):
        self.between("mysql", "postgres")
        self.source.run(f"""CREATE TABLE pairs (name varchar(10), id int, n int, PRIMARY KEY (name, id));
            CREATE TABLE parent (id int PRIMARY KEY, n int); INSERT INTO parent VALUES (1, 1), (2, 2); {statements or "DO 0"}""")
        self.mirror_with_admin()
        self.expect_equal()

    def pause_parent(self):
        self.ask("mirror", "pause", "parent")
        self.expect_state("parent", "paused")

    def test_a_child_that_is_created_while_its_parent_is_paused_waits_for_it(self):
        self.begin("CREATE TABLE other (id int PRIMARY KEY)")
        self.pause_parent()
        self.source.run(f"DELETE FROM parent; INSERT INTO parent VALUES (1, 3); {self.CHILD}; INSERT INTO child VALUES (1, 1)")
        self.catch_up()
        self.ask("mirror", "resume", "other")  # which also retries the tables that are held by a link
        self.catch_up()
        self.ask("mirror", "resume", "parent")
        self.expect_equal()

    def test_a_copy_of_a_paused_parent_does_not_lose_its_cascades(self):
        self.begin(f"{self.CHILD}; INSERT INTO child VALUES (1, 1), (2, 2)")
        self.pause_parent()
        self.source.run("DELETE FROM parent WHERE id = 1")
        self.catch_up()
        self.ask("mirror", "copy", "parent")
        self.expect_equal()

    def test_a_refused_update_of_a_key_still_cascades(self):
        self.begin(f"{self.CHILD}; INSERT INTO child VALUES (1, 1), (2, 2)")
        self.target.run("ALTER TABLE parent ADD CHECK (n < 9); ALTER TABLE child ADD CHECK (p < 9)")
        self.source.run("UPDATE parent SET id = 3, n = 99 WHERE id = 1; UPDATE parent SET n = 3 WHERE id = 3")
        self.expect_equal()
        self.source.run("UPDATE parent SET id = 99 WHERE id = 2")
        self.expect(lambda: self.tables()["parent"].get("dead_letters"), 1)


class TargetObjects(MirrorTest):
    def test_a_materialized_view_has_its_rows_after_a_change_of_type(self):
        self.between("postgres", "postgres")
        self.source.run("CREATE TABLE t (id int PRIMARY KEY, j json); INSERT INTO t VALUES (1, '[1,2]')")
        self.mirror()
        self.expect_equal()
        self.target.run("CREATE MATERIALIZED VIEW m AS SELECT id, j::text FROM t; CREATE MATERIALIZED VIEW n AS TABLE m")
        self.source.run("ALTER TABLE t ALTER j TYPE jsonb")
        self.expect_rows("TABLE n", "1|[1, 2]")

    def test_tables_of_one_name_move_into_another_schema(self):
        self.between("postgres", "postgres")
        create = "CREATE TABLE t (id int PRIMARY KEY); INSERT INTO t VALUES ({})".format
        self.source.run(f"CREATE SCHEMA archive; {create(1)}")
        self.mirror(self.EVOLVE)
        for year in 1, 2, 3:
            self.expect_rows("TABLE t", str(year))
            self.source.run(
                f"ALTER TABLE t RENAME TO t{year}; ALTER INDEX t_pkey RENAME TO k{year}; ALTER TABLE t{year} SET SCHEMA archive"
            )
            self.expect_rows(f"TABLE archive.t{year}", str(year))
            self.source.run(create(year + 1))

    def test_a_table_that_stays_for_its_view_takes_the_rows_of_a_renamed_table(self):
        self.between("mysql", "postgres")
        self.source.run("CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b LIKE a; INSERT INTO a VALUES (1); INSERT INTO b VALUES (2)")
        self.mirror(self.EVOLVE)
        self.expect_equal()
        self.target.run("CREATE VIEW v AS TABLE a")
        self.source.run("RENAME TABLE b TO c, a TO b")
        self.expect_rows("SELECT * FROM b, c", "1|2")
        self.source.run("RENAME TABLE c TO a")
        self.expect_rows("TABLE v", "2")

    def test_a_deferred_foreign_key_holds_only_the_table_that_would_violate_it(self):
        self.between("postgres", "postgres")
        self.target.create().run(f"""CREATE ROLE {self.target.name} LOGIN PASSWORD '{PASSWORD}';
            ALTER DATABASE {self.target.name} OWNER TO {self.target.name}""")
        self.source.run("""CREATE TABLE pairs (name varchar(10), id int, n int, PRIMARY KEY (name, id));
            CREATE TABLE parent (id int PRIMARY KEY); CREATE TABLE child (LIKE parent INCLUDING ALL);
            INSERT INTO parent VALUES (1); INSERT INTO child VALUES (1)""")
        catalog = self.target.catalog
        self.target.catalog = lambda name: catalog(name).replace("'weir'", f"'{self.target.name}'")
        self.mirror_with_admin()
        self.expect_equal()
        self.target.run("ALTER TABLE child ADD FOREIGN KEY (id) REFERENCES parent DEFERRABLE")
        for paused, other, change in ("parent", "child", "INSERT INTO {} VALUES (2)"), ("child", "parent", "DELETE FROM {} WHERE id = 1"):
            self.ask("mirror", "pause", paused)
            self.expect_state(paused, "paused")
            self.source.run(f"{change.format(paused)}; {change.format(other)}")
            self.catch_up()
            self.expect_state(other, "held", "foreign key")
            self.ask("mirror", "resume", paused)
            self.expect_equal()


class Grants(MirrorTest):
    def test_one_check_lists_all_problems_and_a_later_grant_starts_a_copy(self):
        self.between("mysql", "postgres")
        name = self.source.name
        self.source.run(f"""CREATE TABLE a (id int PRIMARY KEY); CREATE TABLE b LIKE a; INSERT INTO b VALUES (1);
            CREATE USER {name} IDENTIFIED BY '{PASSWORD}'; GRANT SELECT ON a TO {name}; GRANT INSERT ON b TO {name}""")
        catalog = self.source.catalog
        self.source.catalog = lambda alias: re.sub(r"('username' = )'\w+'", rf"\1'{name}'", catalog(alias)).replace("'shop'", f"'{name}'")
        self.mirror()
        self.expect_failure("for 2 reasons")
        self.source.run(f"GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO {name}")
        self.mirror_with_admin("'table-errors' = 'hold'", "--start-over")
        self.source.run("INSERT INTO b VALUES (2); INSERT INTO a VALUES (3)")
        self.expect_rows("TABLE a", "3")
        self.expect_state("b", "held")
        self.source.run(f"GRANT SELECT ON b TO {name}")
        self.expect_equal()


class Scale(MirrorTest):
    def many_tables(self, source):
        self.between(source, "postgres")
        count = int(os.environ.get("WEIR_TABLES", "4000"))
        for number in range(count):
            self.source.run(f"CREATE TABLE t{number} (id int PRIMARY KEY, note text); INSERT INTO t{number} VALUES ({number}, 'a')")
        self.mirror_with_admin()
        self.expect_rows("SELECT count(*) FROM pg_tables WHERE tablename ~ '^t[0-9]+$'", str(count))
        self.assertIn("max_locks_per_transaction", printed_by(self.process))
        for number in range(count):
            self.source.run(f"UPDATE t{number} SET note = 'b'")
        self.expect_equal()

    def test_4000_tables_of_mysql(self):
        self.many_tables("mysql")

    def test_4000_tables_of_postgres(self):
        self.many_tables("postgres")

    def test_many_differences_in_a_table_without_ranges(self):
        self.between("postgres", "postgres")
        self.source.run("CREATE TABLE t (k text PRIMARY KEY, n int); INSERT INTO t SELECT 'k' || i, i FROM generate_series(1, 300000) i")
        self.mirror_with_admin()
        self.expect_rows("SELECT count(*) FROM t", "300000")
        self.target.run("UPDATE t SET n = 0 WHERE n % 200 = 0")
        self.assertEqual(self.verify("--repair", "--rate", "10000000"), {"t": (1500, 1500)})

    def test_ten_differences_in_five_million_rows(self):
        self.between("postgres", "postgres")
        rows = int(os.environ.get("WEIR_ROWS", "5000000"))
        self.source.run(f"""CREATE TABLE t (id int PRIMARY KEY, n int, note text);
            INSERT INTO t SELECT i, 0, md5(i::text) FROM generate_series(1, {rows}) i""")
        self.mirror_with_admin()
        self.expect_rows("SELECT id FROM t WHERE id = 1", "1")
        planted = self.chance.sample(range(1, rows, 2), 10)
        self.target.run(f"UPDATE t SET note = '' WHERE id IN {tuple(planted[:5])}; DELETE FROM t WHERE id IN {tuple(planted[5:])}")
        writer = Session("postgres", self.source.name)
        self.ask("verify", "--repair", "--rate", "1000000", "--detach")
        writes = 0
        while (verification := self.ask("mirror")["mirrors"][0]["verification"])["status"] == "running":
            for _ in range(100):
                writer.run(f"UPDATE t SET n = n + 1 WHERE id = {self.chance.randrange(2, rows, 2)}")
            writes += 100
        (finding,) = verification["findings"]
        self.assertEqual((finding["differing_rows"], finding["repaired_rows"]), (10, 10))
        self.assertEqual(sorted(finding["keys"]), sorted(f'["{key}"]' for key in planted))
        size = int(self.source.run("SELECT pg_relation_size('t')")[0])
        took = verification["ended_ms"] - verification["started_ms"]
        print(f"{verification['transferred_bytes']} of {size} bytes, beside {writes} writes, in {took} ms")
        self.assertLess(verification["transferred_bytes"], size / 100)
        checksum = "SELECT count(*), sum(hashtext(t::text)) FROM t"
        self.expect_rows(checksum, *self.source.run(checksum))


class RandomChanges(MirrorTest):
    """Each table has a view in the target. The job is killed and commanded between the changes, without time to catch up."""

    TABLES = ("a", "b", "c")

    def check(self, source, target, options, idle_tables=0):
        self.between(source, target)
        for number in range(idle_tables):
            self.source.run(f"CREATE TABLE t{number} (id int PRIMARY KEY); INSERT INTO t{number} VALUES ({number})")
        for table in self.TABLES:
            self.source.run(f"CREATE TABLE {table} (id int PRIMARY KEY, n int); INSERT INTO {table} VALUES (0, 0)")
        self.source.run("CREATE TABLE pairs (name varchar(10), id int, n int, PRIMARY KEY (name, id))")
        selection = all_tables(self.source)
        self.mirror_with_admin(options, tables=selection)
        self.catch_up()
        self.expect_equal()
        for table in self.TABLES:
            self.target.run(f"CREATE VIEW view_{table} AS SELECT id, n FROM {table}")
        for step in range(1, 61):
            table = self.chance.choice(self.TABLES)
            statement = (
                f"{random_schema_change(self.source, self.chance, table, step)}; INSERT INTO {table} (id, n) VALUES ({step}, {step})"
            )
            event = self.chance.choice(["", "", "", "catch up", "catch up", "catch up", "kill", "copy", "pause", "resume"])
            print(statement, "--", event, flush=True)
            self.source.run(statement)
            if event == "catch up":
                self.catch_up()
            elif event == "kill":
                self.kill(self.process)
                self.mirror_with_admin(options, "--resume", tables=selection)
            elif event:
                self.ask("mirror", event, table)
        self.catch_up()
        self.ask("mirror", "resume", *self.tables())
        self.expect(lambda: [table for table in self.tables().values() if table["state"] != "following"], [])
        if not self.source.is_postgres:  # only a verification finds the changes without the log
            self.verify("--repair")
        for table in self.TABLES:
            self.expect_rows(f"SELECT * FROM view_{table} ORDER BY id", *self.source.run(f"SELECT id, n FROM {table} ORDER BY id"))
        self.assertEqual(self.verify(), {})

    def test_mysql_to_postgres(self):
        self.check("mysql", "postgres", self.EVOLVE)

    def test_mysql_to_postgres_leniently(self):
        self.check("mysql", "postgres", "")

    def test_mysql_to_mysql(self):
        self.check("mysql", "mysql", self.EVOLVE)

    def test_postgres_to_postgres(self):
        self.check("postgres", "postgres", self.EVOLVE)

    def test_among_4000_tables_of_mysql(self):
        self.check("mysql", "postgres", self.EVOLVE, idle_tables=4000)

    def test_among_4000_tables_of_postgres(self):
        self.check("postgres", "postgres", self.EVOLVE, idle_tables=4000)

    def test_postgres_to_mysql_leniently(self):
        self.check("postgres", "mysql", "")


if __name__ == "__main__":
    unittest.main()
