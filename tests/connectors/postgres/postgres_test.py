#!/usr/bin/env python3
"""The connectors jdbc and postgres-cdc against a real PostgreSQL."""

import shutil
import subprocess
import unittest

from harness import WEIR, printed_by
from run import SECONDS
from servers import PASSWORD, Database, ScriptTest, make_certificate, rows_printed_by

database = None


def setUpModule():
    global database
    database = Database()


class Jdbc(ScriptTest):
    def test_every_type_is_written_and_read(self):
        database.run("""CREATE TABLE kinds (id int, b boolean, s smallint, l bigint, r real, d double precision, n numeric(30, 4), t text,
                        y bytea, dt date, tm time, ms timestamp(3), us timestamp, tz timestamptz, a text[], usedname int)""")
        table = f"""CREATE TABLE kinds (id INT, b BOOLEAN, s SMALLINT, l BIGINT, r FLOAT, d DOUBLE, n DECIMAL(30, 4), t STRING, y BYTES,
                    dt DATE, tm TIME, ms TIMESTAMP(3), us TIMESTAMP(6), tz TIMESTAMP_LTZ(3), a ARRAY<STRING>, usedName INT)
                    WITH ({database.options("Kinds")});"""
        self.sql(
            table
            + r"""INSERT INTO kinds VALUES (1, TRUE, CAST(-7 AS SMALLINT), 9000000000, 1.5, 0.1, 12345678901234567890.5, 'ä\''', x'00ff',
                 DATE '2025-05-06', TIME '08:00:26', TIMESTAMP '2025-05-06 08:00:26.5', TIMESTAMP '1969-05-06 08:00:26.123456',
                 TO_TIMESTAMP_LTZ(1500, 3), ARRAY['a,"', CAST(NULL AS STRING)], 3);
                 INSERT INTO kinds (id) VALUES (2);"""
        )
        self.assertEqual(
            database.run("SELECT * FROM kinds ORDER BY id"),
            [
                r"""1|t|-7|9000000000|1.5|0.1|12345678901234567890.5000|ä\'|\x00ff|2025-05-06|08:00:26|2025-05-06 08:00:26.5|"""
                r"""1969-05-06 08:00:26.123456|1970-01-01 00:00:01.5+00|{"a,\"",NULL}|3""",
                "2" + "|" * 15,
            ],
        )
        self.assertEqual(
            sorted(self.rows(table + "SELECT * FROM kinds;")),
            [
                r"""+I[1, true, -7, 9000000000, 1.5, 0.1, 12345678901234567890.5000, ä\', [0, -1], 2025-05-06, 08:00:26, """
                r"""2025-05-06T08:00:26.500, 1969-05-06T08:00:26.123456, 1970-01-01T00:00:01.500Z, [a,", null], 3]""",
                "+I[2" + ", null" * 15 + "]",
            ],
        )

    def test_a_scan_reads_its_ranges_and_rounds(self):
        database.run("CREATE TABLE numbers AS SELECT n, n / 8.0 AS part FROM generate_series(1, 20) n")

        def table(name, more=""):
            return f"CREATE TABLE numbers (n INT, part DECIMAL(5, 2)) WITH ({database.options(name)}{more});"

        ranges = (
            ", 'scan.partition.column' = 'n', 'scan.partition.num' = '4', "
            "'scan.partition.lower-bound' = '3', 'scan.partition.upper-bound' = '12'"
        )
        self.assertCountEqual(self.rows(table("numbers", ranges) + "SELECT n FROM numbers;"), [f"+I[{n}]" for n in range(3, 13)])
        self.assertEqual(self.rows(table("public.numbers") + "SELECT part FROM numbers WHERE n IN (1, 3);"), ["+I[0.13]", "+I[0.38]"])
        self.assertEqual(self.rows(table("(SELECT * FROM numbers WHERE n > 18) t") + "SELECT 7 FROM numbers;"), ["+I[7]"] * 2)

    def test_lookups_find_all_rows_of_a_key(self):
        database.run(
            "CREATE TABLE prices (item int, shop text, price int); INSERT INTO prices VALUES (1, 'a', 10), (1, 'b', 11), (2, 'a', 20)"
        )
        for cache in ("", ", 'lookup.cache' = 'PARTIAL', 'lookup.partial-cache.max-rows' = '1'", ", 'lookup.cache.max-rows' = '100'"):
            tables = f"""CREATE TABLE prices (item INT, shop STRING, price INT) WITH ({database.options("prices")}{cache});
                         CREATE VIEW asked AS SELECT *, PROCTIME() AS pt
                         FROM (VALUES (1, 'a'), (3, 'a'), (CAST(NULL AS INT), 'a'), (2, 'b'), (1, 'b')) AS t (item, shop);
                         SELECT a.item, p.price FROM asked a LEFT JOIN prices FOR SYSTEM_TIME AS OF a.pt AS p ON """
            self.assertCountEqual(
                self.rows(tables + "a.item = p.item;"), ["+I[1, 10]", "+I[1, 11]"] * 2 + ["+I[3, null]", "+I[null, null]", "+I[2, 20]"]
            )
            self.assertEqual(
                self.rows(tables + "a.item = p.item AND a.shop = p.shop;"),
                ["+I[1, 10]", "+I[3, null]", "+I[null, null]", "+I[2, null]", "+I[1, 11]"],
            )

    def test_the_blanks_of_char_do_not_hide_rows(self):
        database.run("""CREATE DOMAIN code AS char(4); CREATE TABLE padded (c char(4), d code, v varchar(4), n int);
                        INSERT INTO padded VALUES ('ab', 'ab', 'ab ', 1), ('abcd', 'x''y', 'ab', 2), (NULL, NULL, NULL, 3)""")
        table = f"CREATE TABLE t (c STRING, d CHAR(4), v STRING, n INT) WITH ({database.options('padded')});"
        for condition, numbers in {
            "c = 'ab'": [1],
            "c = 'ab  '": [1],
            "c IN ('ab', 'abcd ', 'x')": [1, 2],
            "d = 'x''y'": [2],
            "v = 'ab'": [2],
        }.items():
            self.assertEqual(self.sql(table + f"SELECT n FROM t WHERE {condition};").split(), [f"+I[{n}]" for n in numbers], condition)
        self.assertIn("column 'c' is char(n)", self.sql(table + "SELECT n FROM t WHERE c <> 'ab';"))
        lookup = """SELECT t.c, n FROM (SELECT k, PROCTIME() AS pt FROM (VALUES ('ab')) AS x (k)) AS s
                    LEFT JOIN t FOR SYSTEM_TIME AS OF s.pt ON """
        for condition, row in {
            "k = c": "ab  , 1",
            "d = k AND c = 'ab '": "ab  , 1",
            "k = v": "abcd, 2",
            "k = c AND k = v": "null, null",
        }.items():
            self.assertEqual(self.rows(table + lookup + condition), [f"+I[{row}]"], condition)

    def test_lookups_and_arrays_are_rounded(self):
        database.run("CREATE TABLE thirds AS SELECT 1 AS id, 20 / 3.0 AS n, ARRAY[-0.125] AS a")
        table = f"CREATE TABLE t (id INT, n DECIMAL(5, 2), a ARRAY<DECIMAL(5, 2)>) WITH ({database.options('thirds')});"
        for source in ("t", "(SELECT 1 AS k, PROCTIME() AS pt) AS s JOIN t FOR SYSTEM_TIME AS OF s.pt ON k = id"):
            self.assertEqual(self.rows(table + f"SELECT n, a FROM {source};"), ["+I[6.67, [-0.13]]"])

    def test_missing_rights_on_the_markers_are_explained(self):
        database.run(f"""CREATE ROLE app LOGIN PASSWORD '{PASSWORD}'; CREATE SCHEMA closed; CREATE TABLE closed.t (n int);
                         GRANT USAGE ON SCHEMA closed TO app; GRANT ALL ON closed.t TO app""")
        owner = f"CREATE TABLE t (n INT) WITH ({database.options('closed.t')}); INSERT INTO t VALUES (1);"
        app = owner.replace("'weir'", "'app'")
        for advice in ("Let the user create it", "Grant SELECT, INSERT, UPDATE and DELETE on it"):
            self.assertIn(f"'closed.weir_markers'. {advice}, or name another table with 'sink.markers-table'", self.sql(app, status=1))
            self.sql(owner)
        database.run("GRANT SELECT, INSERT, UPDATE ON closed.weir_markers TO app")
        self.sql(app)
        self.assertEqual(database.run("SELECT count(*) FROM closed.t"), ["3"])

    def test_a_lookup_that_misses_asks_again_as_often_as_its_hint_says(self):
        database.run("""CREATE SEQUENCE questions;
                        CREATE FUNCTION third() RETURNS boolean AS $$ SELECT nextval('questions') >= 3 $$ LANGUAGE sql;
                        CREATE VIEW slow AS SELECT 1 AS item WHERE (SELECT third())""")

        def found(key, delay, attempts):
            database.run("ALTER SEQUENCE questions RESTART")
            return self.rows(f"""CREATE TABLE slow (item INT) WITH ({database.options("slow")});
                CREATE VIEW asked AS SELECT *, PROCTIME() AS pt FROM (VALUES (CAST({key} AS INT))) AS t (item);
                SELECT /*+ LOOKUP('table' = 's', 'retry-predicate' = 'lookup_miss', 'retry-strategy' = 'fixed_delay',
                  'fixed-delay' = '{delay}', 'max-attempts' = '{attempts}') */ s.item
                FROM asked a LEFT JOIN slow FOR SYSTEM_TIME AS OF a.pt AS s ON a.item = s.item;""")

        self.assertEqual(found(1, "10ms", 1), ["+I[null]"])
        asked = []
        for attempts in 2, 9:
            self.assertEqual(found(1, "10ms", attempts), ["+I[1]"])
            asked += database.run("SELECT last_value FROM questions")
        self.assertEqual(asked[0], asked[1], "a key that was found was asked for again")
        self.assertEqual(found("NULL", "1 h", 1), ["+I[null]"])

    def test_rows_are_appended_and_upserted_once_through_kills(self):
        database.run("""CREATE TABLE stock AS SELECT generate_series(1, 3000) AS n; CREATE TABLE copied (n int);
                        CREATE TABLE sums (k int PRIMARY KEY, total int)""")
        script = f"""SET 'weir.source.rows-per-second' = '1000';
            CREATE TABLE stock (n INT) WITH ({database.options("stock")});
            CREATE TABLE copied (n INT) WITH ({database.options("copied")});
            CREATE TABLE sums (k INT PRIMARY KEY NOT ENFORCED, total INT) WITH ({database.options("sums")});
            EXECUTE STATEMENT SET BEGIN
              INSERT INTO copied SELECT n FROM stock;
              INSERT INTO sums SELECT n % 7, SUM(n) FROM stock GROUP BY n % 7 HAVING COUNT(*) <> 429;
            END;"""
        for parallelism, least, words in [(2, 300, []), (3, 1200, ["--resume"])]:
            job = self.run_on(script, parallelism, *words)
            self.wait_for(job, lambda least=least: int(database.run("SELECT count(*) FROM copied")[0]) >= least, "the rows")
            self.kill(job)
        self.assertEqual(self.run_on(script, 1, "--resume").wait(SECONDS), 0)
        self.assertEqual(database.run("SELECT count(*), count(DISTINCT n) FROM copied"), ["3000|3000"])
        self.assertEqual(
            database.run("SELECT * FROM sums ORDER BY k"),
            database.run("SELECT n % 7, sum(n) FROM stock GROUP BY 1 HAVING count(*) <> 429 ORDER BY 1"),
        )

    def test_a_refused_row_in_a_checkpoint_can_be_skipped(self):
        database.run("CREATE TABLE codes (code varchar(2))")
        script = f"CREATE TABLE codes (code STRING) WITH ({database.options('codes')}); INSERT INTO codes VALUES ('a'), ('long'), ('b');"
        self.assertIn("give the sink 'sink.errors' = 'skip' and resume", self.sql(script, "--state-dir", "state", status=1))
        skipping = script.replace("WITH (", "WITH ('sink.errors' = 'skip', ")
        self.assertIn("value too long", self.sql(skipping, "--state-dir", "state", "--resume"))
        self.assertCountEqual(database.run("SELECT * FROM codes"), ["a", "b"])

    def test_refused_rows_go_to_a_dead_letter_table(self):
        database.run('CREATE TABLE tags (tag varchar(2)); CREATE TABLE letters (place text, "column" text, message text, text text)')
        letters = ", ".join("'sink.dead-letter." + option[1:] for option in database.options("letters").split(", "))
        script = f"CREATE TABLE tags (tag STRING) WITH ({database.options('tags')}, {letters}); INSERT INTO tags VALUES ('a'), ('long');"
        self.sql(script)
        self.sql(script, "--state-dir", "state")
        self.sql("SET 'weir.whole-transactions' = 'true';" + script)
        self.assertEqual(database.run("SELECT * FROM tags"), 3 * ["a"])
        self.assertEqual(database.run("SELECT text, message LIKE '%too long%' FROM letters"), 3 * ['{"tag":"long"}|t'])
        self.refused(script.replace("dead-letter.url", "dead-letter.uri"), "its dead-letter table is invalid")

    def test_the_url_may_have_user_password_and_schema(self):
        database.run("CREATE SCHEMA shop; CREATE TABLE shop.notes (n int)")
        url = f"jdbc:postgresql://127.0.0.1:{database.port}/postgres?user=weir&password={PASSWORD.replace(' ', '%20')}&currentSchema=shop"
        table = f"CREATE TABLE notes (n INT) WITH ('connector' = 'jdbc', 'url' = '{url}', 'table-name' = 'notes');"
        self.sql(table + "INSERT INTO notes VALUES (4);")
        self.assertEqual(database.run("SELECT n FROM shop.notes; SELECT count(*) > 0 FROM shop.weir_markers"), ["4", "t"])
        self.assertNotIn("sesame", self.sql(table + "SHOW CREATE TABLE notes; EXPLAIN SELECT * FROM notes;"))

    def test_the_url_says_how_tls_is_used(self):
        def script(parameters, host="127.0.0.1"):
            url = f"jdbc:postgresql://{host}:{database.port}/postgres?{parameters}"
            return f"""CREATE TABLE s (ssl BOOLEAN) WITH ('connector' = 'jdbc', 'url' = '{url}', {database.login()},
                       'table-name' = '(SELECT ssl FROM pg_stat_ssl WHERE pid = pg_backend_pid()) t'); SELECT * FROM s;"""

        self.assertIn("does not support SSL", self.sql(script("sslmode=require"), status=1))
        trusted = f"sslrootcert={database.offer_tls()}"
        self.wait_until(lambda: database.run("SHOW ssl") == ["on"], "TLS")
        for parameters in (
            "sslmode=require&targetServerType=master",
            "ssl=true&sslfactory=org.postgresql.ssl.NonValidatingFactory",
            f"ssl=true&{trusted}",
        ):
            self.assertEqual(self.rows(script(parameters)), ["+I[true]"])
        self.assertEqual(self.rows(script("sslmode=disable")), ["+I[false]"])
        self.assertIn("does not match host name", self.sql(script(f"sslmode=verify-full&{trusted}", "localhost"), status=1))
        self.check_locked_client_key(script)
        self.check_locked_client_key_of_capture()
        self.refused(script("sslmode=always"), "has a value of 'sslmode' that is not supported: 'always'")

    def check_locked_client_key(self, script):
        certificate = make_certificate(self.folder)
        lock = "openssl pkey -in key.pem -aes256 -passout pass:sesame -out locked.pem"
        subprocess.run(lock.split(), cwd=self.folder, check=True)
        client = f"sslmode=require&sslcert={certificate}&sslkey={self.folder}/locked.pem&sslpassword="
        self.assertEqual(self.rows(script(client + "sesame")), ["+I[true]"])
        self.environment["KEY_PASSWORD"] = "sesame"
        database.run("CREATE TABLE locked (n int)")
        options = database.options("locked").replace("/postgres'", f"/postgres?{client.removesuffix('&sslpassword=')}'")
        self.sql(f"""CREATE TABLE t (n INT) WITH ({options}, 'sslpassword.from-environment' = 'KEY_PASSWORD');
                     INSERT INTO t VALUES (7);""")
        self.assertEqual(database.run("SELECT n FROM locked"), ["7"])
        said = self.sql(script(client + "hunter2"), status=1)
        self.assertIn("could not load private key file", said)
        self.assertNotIn("hunter2", said)

    def check_locked_client_key_of_capture(self):
        database.run("ALTER TABLE locked ADD PRIMARY KEY (n), REPLICA IDENTITY FULL")
        script = f"""CREATE TABLE t (n INT PRIMARY KEY NOT ENFORCED) WITH ({database.capture_options("locked")},
            'debezium.database.sslmode' = 'require', 'debezium.database.sslcert' = '{self.folder}/certificate.pem',
            'debezium.database.sslkey' = '{self.folder}/locked.pem', 'debezium.database.sslpassword.from-environment' = 'KEY_PASSWORD');
            SELECT * FROM t;"""
        job = self.follow(script)
        self.wait_for(job, lambda: rows_printed_by(job), "the snapshot")
        database.run("INSERT INTO locked VALUES (8)")
        self.assertEqual(self.first_rows(job, 2), ["+I[7]", "+I[8]"])
        self.environment["KEY_PASSWORD"] = "hunter2"
        said = self.sql(script, status=1)
        self.assertIn("could not load private key file", said)
        self.assertNotIn("hunter2", said)

    def test_what_cannot_run_is_named(self):
        def table(options):
            return f"CREATE TABLE t (n INT) WITH ({options});"

        self.refused(
            table("'connector' = 'jdbc', 'url' = 'jdbc:db2://127.0.0.1/shop', 'table-name' = 't'") + "SELECT * FROM t;",
            "names the database 'db2', which is not supported",
        )
        self.refused(table(database.options("t")) + "INSERT INTO t SELECT CAST(COUNT(*) AS INT) FROM t;", "PRIMARY KEY")
        self.refused(
            table(database.options("t") + ", 'scan.partition.num' = '2'") + "SELECT * FROM t;", "'scan.partition.column' is missing"
        )
        self.refused(table(database.options("other.public.t")) + "SELECT * FROM t;", "names another database than 'url'")
        self.assertIn("nowhere", self.sql(table(database.options("nowhere")) + "SELECT * FROM t;", status=1))
        self.environment["SHOP_PASSWORD"] = "wrong"
        self.assertIn("password authentication failed", self.sql(table(database.options("t")) + "SELECT * FROM t;", status=1))

    def test_a_missing_module_is_reported_with_its_package(self):
        (self.folder / "bin").mkdir()
        alone = shutil.copy(WEIR, self.folder / "bin")
        done = subprocess.run(
            [alone, "sql", "-e", f"CREATE TABLE t (n INT) WITH ({database.options('t')}); SELECT * FROM t"],
            capture_output=True,
            encoding="utf-8",
            check=False,
        )
        self.assertEqual(done.returncode, 2)
        self.assertIn("the connector 'jdbc' for this database is not installed; install the package weir-sql-postgres", done.stderr)


class Capture(ScriptTest):
    def follow_table(self, name, identity, more):
        database.run(f"""CREATE TABLE {name} (id int PRIMARY KEY, shop text, qty int); ALTER TABLE {name} REPLICA IDENTITY {identity};
                         INSERT INTO {name} SELECT n, 'shop ' || n % 5, n FROM generate_series(1, 2000) n;
                         CREATE TABLE {name}_sums (shop text PRIMARY KEY, qty int);
                         CREATE TABLE {name}_copy (id int PRIMARY KEY, qty int)""")
        script = f"""CREATE TABLE orders (id INT PRIMARY KEY NOT ENFORCED, shop STRING, qty INT)
            WITH ({database.capture_options(name)}{more});
            CREATE TABLE sums (shop STRING PRIMARY KEY NOT ENFORCED, qty INT) WITH ({database.options(name + "_sums")});
            CREATE TABLE copied (id INT PRIMARY KEY NOT ENFORCED, qty INT) WITH ({database.options(name + "_copy")});
            EXECUTE STATEMENT SET BEGIN
              INSERT INTO sums SELECT shop, SUM(qty) FROM orders GROUP BY shop;
              INSERT INTO copied SELECT id, qty FROM orders;
            END;"""

        def is_equal():
            return database.run(f"SELECT * FROM {name}_sums ORDER BY 1; SELECT * FROM {name}_copy ORDER BY 1") == database.run(
                f"SELECT shop, sum(qty) FROM {name} GROUP BY 1 ORDER BY 1; SELECT id, qty FROM {name} ORDER BY 1"
            )

        for step, parallelism in enumerate([1, 3, 2]):
            job = self.run_on(script, parallelism, *(["--resume"] if step > 0 else []))
            self.wait_for(job, is_equal, "equal tables")
            database.run(f"""UPDATE {name} SET qty = qty + 1, shop = 'shop ' || id % 7 WHERE id % 3 = {step};
                             DELETE FROM {name} WHERE shop = 'shop {step}'; UPDATE {name} SET id = id + 10000 WHERE id % 100 = {step}""")
            if step == 2:
                self.wait_for(job, is_equal, "equal tables")
            self.kill(job)

    def test_changes_are_followed_through_kills(self):
        self.follow_table("orders", "FULL", "")

    def test_upserts_need_no_old_rows(self):
        self.follow_table("keyed", "DEFAULT", ", 'changelog-mode' = 'upsert'")

    def test_a_table_is_read_once_for_all_its_uses(self):
        database.run("""CREATE TABLE staff (id int PRIMARY KEY, boss int, name text, since timestamp(3));
                        ALTER TABLE staff REPLICA IDENTITY FULL; INSERT INTO staff VALUES (1, NULL, 'a', now()), (2, 1, 'b', now());
                        CREATE TABLE pairs (id int PRIMARY KEY, boss text); CREATE TABLE names (id int PRIMARY KEY, name text)""")
        tables = f"""
            CREATE TABLE staff (id INT PRIMARY KEY NOT ENFORCED, boss INT, name STRING, since TIMESTAMP(3), WATERMARK FOR since AS since)
            WITH ({database.capture_options("staff")});
            CREATE TABLE pairs (id INT PRIMARY KEY NOT ENFORCED, boss STRING) WITH ({database.options("pairs")});
            CREATE TABLE names (id INT PRIMARY KEY NOT ENFORCED, name STRING) WITH ({database.options("names")});
            INSERT INTO names SELECT id, name FROM staff WHERE id > 1;"""
        job = self.run_on(tables + "INSERT INTO pairs SELECT s.id, b.name FROM staff s JOIN staff b ON s.boss = b.id;", 2)
        both = "SELECT * FROM pairs ORDER BY 1; SELECT * FROM names ORDER BY 1"
        self.wait_for(job, lambda: database.run(both) == ["2|a", "2|b"], "the snapshot")
        database.run("UPDATE staff SET name = upper(name); INSERT INTO staff VALUES (3, 2, 'c', now())")
        self.wait_for(job, lambda: database.run(both) == ["2|A", "3|B", "2|B", "3|c"], "the changes")
        versioned = "INSERT INTO pairs SELECT s.id, b.name FROM staff s JOIN staff FOR SYSTEM_TIME AS OF s.since AS b ON s.boss = b.id;"
        self.assertIn("postgres-cdc/staff -> staff -> staff-2", self.sql(tables + versioned, "--explain"))

    def test_a_table_without_old_rows_is_told_of_upserts(self):
        database.run("CREATE TABLE bare (id int PRIMARY KEY)")
        script = f"CREATE TABLE bare (id INT PRIMARY KEY NOT ENFORCED) WITH ({database.capture_options('bare')}); SELECT * FROM bare;"
        self.assertIn("read upserts by 'changelog-mode' = 'upsert'", self.sql(script, status=1))

    def test_a_table_may_lack_a_key_and_a_column(self):
        database.run("""CREATE TABLE loose (id int, n numeric); ALTER TABLE loose REPLICA IDENTITY FULL;
                        INSERT INTO loose VALUES (1, 10 / 3.0), (1, 10 / 3.0)""")
        job = self.follow(
            f"CREATE TABLE t (id INT, n DECIMAL(5, 2), note STRING) WITH ({database.capture_options('loose')}); SELECT * FROM t;"
        )
        self.wait_for(job, lambda: len(rows_printed_by(job)) == 2, "the snapshot")
        self.assertIn("it has no column 'note', which is NULL until it is added", printed_by(job))
        database.run("""DELETE FROM loose WHERE ctid = '(0,1)'; UPDATE loose SET n = 20 / 3.0;
                        ALTER TABLE loose ADD note text; INSERT INTO loose VALUES (NULL, 0.005, 'new')""")
        self.assertEqual(
            [row[0] + row[2:] for row in self.first_rows(job, 6)],
            ["+[1, 3.33, null]"] * 2 + ["-[1, 3.33, null]"] * 2 + ["+[1, 6.67, null]", "+[null, 0.01, new]"],
        )
        database.run("SELECT pg_terminate_backend(active_pid, 10000) FROM pg_replication_slots WHERE slot_name = 'loose'")
        database.run("SELECT pg_drop_replication_slot('loose')")

    def test_a_column_may_come_later_but_not_go(self):
        database.run("""CREATE TABLE later (id int PRIMARY KEY, body text, n int); ALTER TABLE later ALTER body SET STORAGE EXTERNAL;
                        INSERT INTO later VALUES (1, repeat('x', 9000), 0); CREATE TABLE later_copy (id int PRIMARY KEY, line text)""")
        script = f"""CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, note STRING, body STRING, n INT)
            WITH ({database.capture_options("later")}, 'changelog-mode' = 'upsert');
            CREATE TABLE copied (id INT PRIMARY KEY NOT ENFORCED, line STRING) WITH ({database.options("later_copy")});
            INSERT INTO copied SELECT id, CONCAT_WS(' ', note, CAST(CHAR_LENGTH(body) AS STRING), CAST(n AS STRING)) FROM t;"""
        job = self.run_on(script, 1)
        for line, change in [
            ("9000 0", "UPDATE later SET n = 1"),
            ("9000 1", "ALTER TABLE later ADD note text; UPDATE later SET note = 'new'"),
            ("new 9000 1", "UPDATE later SET n = 2"),
        ]:
            self.wait_for(job, lambda line=line: database.run("SELECT line FROM later_copy") == [line], line)
            database.run(change)
        self.kill(job)
        job = self.run_on(script, 1, "--resume")
        self.wait_for(job, lambda: database.run("SELECT line FROM later_copy") == ["new 9000 2"], "the last change")
        database.run("UPDATE later SET n = 3")
        self.wait_for(job, lambda: database.run("SELECT line FROM later_copy") == ["new 9000 3"], "a change behind the catalog's check")
        database.run("ALTER TABLE later DROP note; UPDATE later SET n = 4")
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("column 'note' of 'public.later' is gone", printed_by(job))

    def test_a_table_without_a_key_resumes_only_behind_its_snapshot(self):
        database.run("""CREATE TABLE heap AS SELECT n % 10 AS n FROM generate_series(1, 2000) n; ALTER TABLE heap REPLICA IDENTITY FULL;
                        CREATE TABLE heap_count (k int PRIMARY KEY, n bigint)""")
        script = f"""CREATE TABLE heap (n INT) WITH ({database.capture_options("heap")});
            CREATE TABLE counted (k INT PRIMARY KEY NOT ENFORCED, n BIGINT) WITH ({database.options("heap_count")});
            INSERT INTO counted SELECT 0, COUNT(n) FROM heap;"""
        job = self.run_on("SET 'weir.source.rows-per-second' = '20'; SET 'weir.whole-transactions' = 'false';" + script, 1)
        self.wait_for(job, lambda: database.run("SELECT n FROM heap_count WHERE n > 0"), "a part of the snapshot")
        self.kill(job)
        job = self.run_on(script, 1, "--resume")
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("its snapshot was interrupted", printed_by(job))
        for start, count in [("--start-over", "2000"), (None, "1800"), ("--resume", "1600")]:
            job = self.run_on(script, 1, start) if start else job
            self.wait_for(job, lambda count=count: database.run("SELECT n FROM heap_count") == [count], "the count")
            if not start:
                self.kill(job)
            database.run("DELETE FROM heap WHERE n = (SELECT min(n) FROM heap)")

    def test_metadata_says_where_and_when(self):
        database.run("""CREATE TABLE items (id int PRIMARY KEY); ALTER TABLE items REPLICA IDENTITY FULL; INSERT INTO items VALUES (1);
                        CREATE TABLE seen (id int PRIMARY KEY, place text, kind text, is_new boolean)""")
        job = self.run_on(
            f"""
            CREATE TABLE items (id INT PRIMARY KEY NOT ENFORCED, s STRING METADATA FROM 'schema_name' VIRTUAL,
              table_name STRING METADATA VIRTUAL, row_kind STRING METADATA VIRTUAL, op_ts TIMESTAMP_LTZ(3) METADATA VIRTUAL)
            WITH ({database.capture_options("items")});
            CREATE TABLE seen (id INT PRIMARY KEY NOT ENFORCED, place STRING, kind STRING, is_new BOOLEAN)
            WITH ({database.options("seen")});
            INSERT INTO seen SELECT id, s || '.' || table_name, row_kind, YEAR(op_ts) > 2000 FROM items;""",
            1,
        )
        self.wait_for(job, lambda: database.run("SELECT * FROM seen") == ["1|public.items|+I|f"], "the snapshot")
        database.run("INSERT INTO items VALUES (2); DELETE FROM items WHERE id = 1")
        self.wait_for(job, lambda: database.run("SELECT * FROM seen") == ["2|public.items|+I|t"], "the changes")


if __name__ == "__main__":
    unittest.main()
