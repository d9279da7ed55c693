#!/usr/bin/env python3
"""CREATE DATABASE ... AS DATABASE between real servers. mirror_long.py has the other directions, Kafka, Python and C++."""

import unittest

from mirrors import MirrorTest, Session
from nodes import free_addresses


class Statement(MirrorTest):
    def test_it_is_planned_and_checked_without_a_server(self):
        url = f"jdbc:postgresql://{free_addresses(1)[0]}"
        catalog = f"CREATE CATALOG c WITH ('type' = 'jdbc', 'base-url' = '{url}', 'default-database' = 'a', 'username' = 'weir');"
        plan = self.sql(catalog + "USE CATALOG c; EXPLAIN CREATE DATABASE b AS DATABASE a INCLUDING TABLE 'x.*' EXCLUDING TABLE 'xy'")
        self.assertIn("Changes of c.a, tables 'x.*' except 'xy'", plan)
        whole = "AS DATABASE c.a INCLUDING ALL TABLES"
        for statement, message in [
            (f"c.a {whole}", "into itself"),
            (f"b {whole}", "the target must be a database of a JDBC or Iceberg catalog"),
            ("c.b AS DATABASE a INCLUDING ALL TABLES", "the source must be a database of a JDBC catalog"),
            ("c.b AS DATABASE c.a", "INCLUDING"),
            ("c.b AS DATABASE c.a INCLUDING TABLE '*'", "not a valid regular expression"),
            (f"c.b WITH ('schema.change.behavior' = 'ignore') {whole}", "use 'lenient'"),
            (f"c.b WITH ('schema.change.behaviour' = 'evolve') {whole}", "'schema.change.behavior'"),
            (f"b WITH ('connector' = 'print') {whole}", "must be 'kafka'"),
            (f"c.b {whole} /*+ OPTIONS('table-name' = 'x') */", "table-name"),
            (f"c.b {whole}; CREATE DATABASE c.b {whole}", "already mirrors"),
        ]:
            with self.subTest(statement):
                self.refused(f"{catalog} CREATE DATABASE {statement};", message)


class FilteredCopy(MirrorTest):
    def test_an_update_does_not_delete_the_row_of_its_key(self):
        update = '{"op": "u", "before": {"id": %d, "n": 1}, "after": {"id": %d, "n": %d}}\n'
        (self.folder / "updates").write_text(update % (1, 1, -1) + update % (2, 2, 2))
        for product in ("mysql", "postgres"):
            with self.subTest(product):
                target = Session(product).create()
                target.run("CREATE TABLE t (id int PRIMARY KEY, n int CHECK (n > 0), kept int); INSERT INTO t VALUES (1, 1, 7), (2, 1, 8)")
                self.sql(f"""CREATE TABLE updates (id INT PRIMARY KEY NOT ENFORCED, n INT)
                    WITH ('connector' = 'filesystem', 'path' = 'updates', 'format' = 'debezium-json');
                    CREATE TABLE t WITH ('connector' = 'jdbc', 'url' = '{target.server.url(target.name)}', 'table-name' = 't',
                        {target.server.login()}, 'sink.errors' = 'skip') LIKE updates (EXCLUDING OPTIONS);
                    INSERT INTO t SELECT * FROM updates WHERE n < 9;""")
                self.assertEqual(target.run("SELECT * FROM t ORDER BY id"), ["1|1|7", "2|2|8"])


class Casts(MirrorTest):
    def test_a_catalog_table_rejects_values_that_do_not_fit(self):
        for product in ("mysql", "postgres"):
            target = Session(product).create()
            target.run("CREATE TABLE t (id varchar(5) PRIMARY KEY, d decimal(4, 2), c char(2))")
            insert = target.catalog("c") + f"INSERT INTO c.{target.name}.t VALUES "
            for rows, value in [
                ("('order-1', 1.5, 'a'), ('order-2', 1.5, 'a')", "'order-1'"),
                ("('a', 12345.6, 'a')", "12345.6"),
                ("('a', 99.999, 'a')", "99.999"),
                ("('a', 1e3, 'a')", "1000"),
                ("('a', 1, 'äöü')", "'äöü'"),
                ("('a', 1, 123)", "123"),
            ]:
                with self.subTest(product, rows=rows):
                    self.assertRegex(self.sql(insert + rows, status=1), f"the value {value}.* does not fit")
            self.sql(insert + "(CAST('order-1' AS VARCHAR(5)), 1.505, 'äö  ')")
            self.sql("SET 'table.exec.sink.type-length-enforcer' = 'TRIM_PAD';" + insert + "('trimmed', NULL, 'abc')")
            self.assertEqual(target.run("SELECT * FROM t ORDER BY id"), ["order|1.51|äö", "trimm|NULL|ab"])

    def test_elements_are_checked_and_a_declared_table_fails_only_for_its_key(self):
        target = Session("postgres").create()
        target.run("CREATE TABLE lists (a varchar(2)[], b numeric(2)[]); CREATE TABLE t (id text PRIMARY KEY, s text)")
        insert = target.catalog("c") + f"INSERT INTO c.{target.name}.lists SELECT "
        for row in ("ARRAY['abc'], ARRAY[1]", "ARRAY['a'], ARRAY[1, 100]"):
            self.assertIn("does not fit", self.sql(insert + row, status=1))
        self.sql(insert + "ARRAY['ab ', NULL], ARRAY[NULL, 99]")
        insert = f"""CREATE TABLE t (id VARCHAR(2) PRIMARY KEY NOT ENFORCED, s VARCHAR(2)) WITH ('connector' = 'jdbc',
            'url' = '{target.server.url(target.name)}', 'table-name' = 't', {target.server.login()}); INSERT INTO t VALUES """
        self.assertIn("does not fit", self.sql(insert + "('abc', 'a')", status=1))
        self.assertIn("is truncated", self.sql(insert + "('a', 'abc')"))
        self.assertEqual(target.run("TABLE t"), ["a|ab"])


class Faults(MirrorTest):
    def test_twenty_busy_tables_end_equal_and_are_always_consistent(self):
        self.mirror_bank("mysql", "postgres", turns=1)


class Policies(MirrorTest):
    direction = ("postgres", "mysql")

    def setUp(self):
        super().setUp()
        self.between(*self.direction)
        for table in "abc":
            self.source.run(f"CREATE TABLE {table} (id int PRIMARY KEY, x int, y varchar(9)); INSERT INTO {table} VALUES (1, 2, '3')")

    def test_by_default_the_target_keeps_what_the_source_discards(self):
        self.mirror()
        self.expect_equal()
        self.source.run("ALTER TABLE a DROP x; UPDATE a SET y = '4'; TRUNCATE b; DROP TABLE c; INSERT INTO b VALUES (2, 0, '')")
        self.expect_rows("SELECT id FROM b ORDER BY id", "2")
        self.expect_rows("SELECT * FROM a, c", "1|2|4|1|2|3")
        self.source.run(f"{self.source.retype('a', 'y', 'int')}; CREATE TABLE c (k int PRIMARY KEY); INSERT INTO c VALUES (5)")
        self.expect_rows("SELECT * FROM a, c", "1|4|5")
        self.assertEqual(self.archives(), {"a": ["1|2|4"], "b": ["1|2|3"], "c": ["1|2|3"]})

    def test_a_held_drop_is_approved_without_a_restart(self):
        self.mirror_with_admin("'schema.change.behavior' = 'exception'")
        self.expect_equal()
        self.source.run("ALTER TABLE a ADD z text DEFAULT ('new')")
        self.expect_equal()
        self.expect_history("a: add column z")
        before = self.target.contents()
        self.source.run("ALTER TABLE a DROP x; UPDATE a SET y = 'later'; DROP TABLE b")
        self.expect_history("schema change held")
        self.assertEqual(self.target.contents(), before)
        self.weir("set", "1", "schema-change-behavior=evolve")
        self.expect_equal()
        self.expect_history("schema change: drop table")

    def test_a_table_that_only_has_the_name_is_not_emptied_or_dropped(self):
        self.mirror(self.EVOLVE + ", 'table-errors' = 'fail'")
        self.expect_equal()
        self.target.run("""ALTER TABLE a RENAME TO moved; CREATE TABLE a (id int PRIMARY KEY, x int, y varchar(9));
                           INSERT INTO a VALUES (7, 7, 'mine'); ALTER TABLE b ADD own int DEFAULT 8""")
        self.source.run("DROP TABLE b")
        self.expect(lambda: [rows for table, (_, rows) in self.target.contents().items() if "b_old_" in table], [["1|8|2|3"]])
        self.source.run("TRUNCATE a")
        self.expect_failure("has replaced the table that the mirror wrote")
        self.assertEqual(self.target.run("SELECT y FROM a"), ["mine"])
        self.mirror(self.EVOLVE + ", 'sink.existing-rows' = 'replace'", "--resume")
        self.expect_rows("SELECT COUNT(*) FROM a", "0")

    def test_existing_rows_are_replaced_only_on_request(self):
        self.target.create().run("CREATE TABLE a (id int PRIMARY KEY, x smallint UNIQUE); INSERT INTO a VALUES (7, 7)")
        self.mirror(tables="TABLE 'a|b' EXCLUDING TABLE 'b'")
        self.expect_failure("already has rows")
        self.mirror("'sink.existing-rows' = 'replace'", "--resume", tables="TABLE 'a|b' EXCLUDING TABLE 'b'")
        self.source.run("INSERT INTO a VALUES (2, 99999, '')")
        self.expect_rows("SELECT * FROM a ORDER BY id", "1|2|3", "2|99999|")
        self.source.run("UPDATE a SET x = 100001 - x")
        self.expect_rows("SELECT * FROM a ORDER BY id", "1|99999|3", "2|2|")
        self.assertEqual(list(self.target.columns()), ["a"])


if __name__ == "__main__":
    unittest.main()
