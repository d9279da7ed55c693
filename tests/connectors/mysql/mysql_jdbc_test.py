#!/usr/bin/env python3
"""The connector jdbc against MariaDB, or against MySQL if WEIR_MYSQL is set."""

import unittest

from harness import printed_by
from mysql_server import MySql
from nodes import free_port
from servers import PASSWORD, ScriptTest, make_certificate, rows_among
from shop import TABLES, TOTALS

SKIP = ", 'sink.errors' = 'skip'"

# The type on the server, a value, the type in Weir, and how Weir prints the value.
TYPES = [
    ("tinyint(1)", "1", "BOOLEAN", "true"),
    ("bit(1)", "1", "BOOLEAN", "true"),
    ("bit(12)", "258", "INT", "258"),
    ("bit(12)", "258", "BYTES", "[1, 2]"),
    ("tinyint", "-128", "TINYINT", "-128"),
    ("smallint unsigned", "65535", "INT", "65535"),
    ("mediumint(6) zerofill", "42", "INT", "42"),
    ("int unsigned", "4294967295", "BIGINT", "4294967295"),
    ("bigint", "-9223372036854775808", "BIGINT", "-9223372036854775808"),
    ("bigint unsigned", "18446744073709551615", "DECIMAL(20, 0)", "18446744073709551615"),
    ("decimal(38, 2)", "-" + "9" * 36 + ".01", "DECIMAL(38, 2)", "-" + "9" * 36 + ".01"),
    ("decimal(65, 0)", "9" * 65, "STRING", "9" * 65),
    ("float", "1.2345678", "FLOAT", "1.2345678"),
    ("float", "3.4028234e38", "FLOAT", "3.4028235E38"),
    ("double", "0.30000000000000004", "DOUBLE", "0.30000000000000004"),
    ("year", "2024", "INT", "2024"),
    ("year", "2024", "DATE", "2024-01-01"),
    ("date", "'1000-01-01'", "DATE", "1000-01-01"),
    ("time(3)", "'23:59:59.125'", "TIME(3)", "23:59:59.125"),
    ("time(6)", "'-838:59:58.000001'", "STRING", "-838:59:58.000001"),
    ("datetime(6)", "'9999-12-31 23:59:59.999999'", "TIMESTAMP(6)", "9999-12-31T23:59:59.999999"),
    ("timestamp(3) NULL", "'2024-02-29 13:00:01.25'", "TIMESTAMP_LTZ(3)", "2024-02-29T13:00:01.250Z"),
    ("char(5)", "'a'", "STRING", "a"),
    ("varchar(20)", r"'it''s \\ 😀 '", "STRING", "it's \\ 😀 "),
    ("varchar(5) CHARACTER SET latin1", "'é€'", "STRING", "é€"),
    ("enum('x', 'y')", "'y'", "STRING", "y"),
    ("set('x', 'y')", "'x,y'", "STRING", "x,y"),
    ("binary(3)", "X'ff27'", "BYTES", "[-1, 39, 0]"),
    ("varbinary(9)", "X'00e05c27'", "BYTES", "[0, -32, 92, 39]"),
]
UNINDEXED_TYPES = [
    ("longtext", "''", "STRING", ""),
    ("blob", "'null'", "BYTES", "[110, 117, 108, 108]"),
    ("json", """'{"a": 1}'""", "STRING", '{"a": 1}'),
    ("json", "'[1,2]'", "ARRAY<INT>", "[1, 2]"),
    ("point", "POINT(0, 0)", "BYTES", str([0, 0, 0, 0, 1, 1] + [0] * 19)),
]


def setUpModule():
    global server
    server = MySql("--max-allowed-packet=256K", "--default-time-zone=+05:30", "--sql-mode=", tls=True)


def table(name, columns, more="", *, parameters="", on=None):
    options = server.options(on or name, f"shop?{parameters}")
    return f"CREATE TABLE {name} ({columns}) WITH ({options}{more});\n"


def lookup(keys, name, column):
    return f"""CREATE OR REPLACE VIEW asked AS SELECT k, PROCTIME() AS at FROM ({keys}) AS v (k);
        SELECT a.k, t.v FROM asked a LEFT JOIN {name} FOR SYSTEM_TIME AS OF a.at AS t ON t.{column} = a.k;"""


class Types(ScriptTest):
    def test_every_type_is_read_and_written(self):
        native, values, declared, printed = zip(*TYPES, *UNINDEXED_TYPES, strict=True)

        def columns(types):
            return ", ".join(f"c{i} {kind}" for i, kind in enumerate(types))

        server.run(f"""CREATE TABLE everything ({columns(native)}); CREATE TABLE copied LIKE everything;
                       INSERT INTO everything VALUES ({", ".join(values)}); INSERT INTO everything VALUES ()""")
        tables = table("everything", columns(declared)) + table("copied", columns(declared))
        rows = self.rows(tables + "INSERT INTO copied SELECT * FROM everything; SELECT * FROM copied;")
        self.assertEqual(rows, [f"+I[{', '.join(printed)}]", f"+I[{', '.join(['null'] * len(printed))}]"])
        equal = " AND ".join(f"a.c{i} <=> b.c{i}" for i in range(len(native)))
        self.assertEqual(server.run(f"SELECT COUNT(*) FROM everything a, copied b WHERE {equal}"), ["2"])

    def test_every_type_is_a_key_of_upserts_lookups_and_deletes(self):
        tables = upserts = lookups = deletes = statements = ""
        for i, (native, value, declared, _) in enumerate(TYPES):
            statements += f"CREATE TABLE k{i} (k {native} UNIQUE, v int, u int UNIQUE); INSERT INTO k{i} VALUES ({value}, 1, NULL);"
            tables += table(f"k{i}", f"k {declared} PRIMARY KEY NOT ENFORCED, v BIGINT", parameters="useSSL=false")
            upserts += f"INSERT INTO k{i} SELECT k, 2 FROM k{i};"
            lookups += lookup(f"SELECT k FROM k{i}", f"k{i}", "k")
            files = f"'connector' = 'filesystem', 'path' = 'gone-{i}', 'format'"
            deletes += f"""CREATE TABLE e{i} (op STRING, `before` ROW<k {declared}>) WITH ({files} = 'json');
                CREATE TABLE d{i} WITH ({files} = 'debezium-json') LIKE k{i} (EXCLUDING OPTIONS);
                INSERT INTO e{i} SELECT 'd', ROW(k) FROM k{i}; INSERT INTO k{i} SELECT * FROM d{i};"""
        server.run(statements)
        self.assertEqual(self.rows(tables + upserts + lookups), [f"+I[{printed}, 2]" for *_, printed in TYPES])
        self.sql(tables + deletes)
        self.assertEqual(server.run(" UNION ".join(f"SELECT {i} FROM k{i}" for i in range(len(TYPES)))), [])

    def test_a_conversion_in_another_zone_than_the_server_has_is_reported(self):
        server.run("CREATE TABLE visits (id int PRIMARY KEY, seen timestamp NULL, due datetime)")
        for statement in ("INSERT INTO visits VALUES (1, TIMESTAMP '2026-05-01 23:00:00');", "TABLE visits;"):
            self.assertIn("add serverTimezone", self.sql(table("visits", "id INT, seen TIMESTAMP(0)") + statement))
        self.assertNotIn("serverTimezone", self.sql(table("visits", "seen TIMESTAMP_LTZ(0), due TIMESTAMP(0)") + "TABLE visits;"))

        def capture(columns, more=""):
            options = f"{server.capture_options('visits')}, 'scan.startup.mode' = 'snapshot' {more}"
            return f"CREATE TABLE t ({columns}) WITH ({options}); TABLE t;"

        for column in ("seen TIMESTAMP(0)", "seen STRING", "seen DATE", "due TIMESTAMP_LTZ(0)"):
            self.assertRegex(self.sql(capture(column), status=1), r"'\+05:30'.*set 'server-time-zone'")
        self.assertEqual(self.rows(capture("seen TIMESTAMP_LTZ(0), due TIMESTAMP(0)")), ["+I[2026-05-01T23:00:00Z, null]"])
        local = ["+I[2026-05-02 04:30:00]"]
        self.assertEqual(self.rows(capture("seen STRING", ", 'server-time-zone' = '+05:30'")), local)
        self.assertEqual(self.rows("SET 'table.local-time-zone' = 'Asia/Kolkata';" + capture("seen STRING")), local)

    def test_time_zones(self):
        server.run("""CREATE TABLE times (a datetime, b timestamp NULL, c datetime, d timestamp NULL,
                      made datetime DEFAULT NOW(), utc timestamp DEFAULT NOW())""")
        columns = "a TIMESTAMP(3), b TIMESTAMP(3), c TIMESTAMP_LTZ(3), d TIMESTAMP_LTZ(3)"
        noon = ", ".join(["TIMESTAMP '2024-07-01 12:00:01.900'"] * 4)
        rows = self.rows(
            table("times", columns, parameters="serverTimezone=Europe/Berlin") + f"INSERT INTO times VALUES ({noon}); SELECT * FROM times;"
        )
        self.assertEqual(rows, ["+I[2024-07-01T12:00:01, 2024-07-01T12:00:01, 2024-07-01T12:00:01Z, 2024-07-01T12:00:01Z]"])
        self.assertEqual(server.run("SELECT HOUR(a), HOUR(b), HOUR(c), HOUR(d), TIMEDIFF(made, utc) FROM times"), ["12|10|14|12|05:30:00"])
        local = "SET 'table.local-time-zone' = 'Asia/Shanghai';" + table("times", columns)
        self.assertEqual(self.rows(local + "SELECT HOUR(a), HOUR(b) FROM times;"), ["+I[12, 18]"])

    def test_values_that_do_not_fit_are_errors(self):
        server.run("CREATE TABLE odd (d date, n int unsigned, t time); INSERT INTO odd VALUES (0, 4000000000, '25:00')")
        for column, message in (("d DATE", "zeroDateTimeBehavior"), ("n INT", "'4000000000'"), ("t TIME", "'25:00:00'"), ("x INT", "'x'")):
            self.assertIn(message, self.sql(table("odd", column) + "SELECT * FROM odd;", status=1))
        for mode, row in (("convertToNull", "+I[null]"), ("ROUND", "+I[0001-01-01]")):
            self.assertEqual(self.rows(table("odd", "d DATE", parameters=f"zeroDateTimeBehavior={mode}") + "SELECT * FROM odd;"), [row])


class Reading(ScriptTest):
    def test_partitions_subqueries_and_many_lookups(self):
        server.run(
            "CREATE TABLE `a.b``c` (id int PRIMARY KEY, v int); INSERT INTO `a.b``c` VALUES "
            + ",".join(f"({n}, {-n})" for n in range(1000))
        )
        bounds = {"column": "id", "num": 7, "lower-bound": 0, "upper-bound": 899}
        tables = table("t", "ID INT, v INT", "".join(f", 'scan.partition.{k}' = '{v}'" for k, v in bounds.items()), on="shop.`a.b``c`")
        rows = rows_among(
            self.weir("sql", "--quiet", "--parallelism", "3", stdin=tables + lookup("SELECT 2 * ID FROM t", "t", "ID")).replace("> ", "\n")
        )
        self.assertCountEqual(rows, [f"+I[{n}, {-n if n < 1000 else 'null'}]" for n in range(0, 1800, 2)])
        query = table("q", "n INT", on="(SELECT id + 1 AS n FROM `a.b``c` WHERE id < 5) t")
        self.assertEqual(self.rows(query + "SELECT * FROM q WHERE n IN (5, 6);"), ["+I[5]"])

    def test_lookups_follow_the_collation_and_never_coerce(self):
        server.run("""CREATE TABLE names (name varchar(9) CHARACTER SET latin1, n int, v int, KEY (name));
                      INSERT INTO names VALUES ('Ann', 0, 1), ('ann', 1, 2), ('?', 2, 3)""")
        tables = table("names", "name STRING, n STRING, v INT") + table("numbers", "name INT, v INT", on="names")
        keys = "SELECT * FROM UNNEST(ARRAY[CAST('ANN' AS STRING), 'ann', '😀', '\\'' OR 1 -- ', '2', CAST(NULL AS STRING)])"
        rows = self.rows(tables + lookup(keys, "names", "name") + lookup(keys, "names", "n") + lookup("VALUES (0)", "numbers", "name"))
        self.assertCountEqual(
            [row for row in rows if "null]" not in row], ["+I[ANN, 1]", "+I[ANN, 2]", "+I[ann, 1]", "+I[ann, 2]", "+I[2, 3]"]
        )
        self.assertEqual(len(rows), 15)


class Writing(ScriptTest):
    def test_rejected_rows_fail_the_job_or_are_skipped(self):
        server.run(
            "CREATE TABLE picky (id int, n tinyint NOT NULL CHECK (n >= 0), s varchar(3) CHARACTER SET latin1, t longtext, g int AS (id))"
        )
        values = [
            "1, 'ok', 200000",
            "1, 'long', 0",
            "1.5, '', 0",
            "300, '', 0",
            "-1, '', 0",
            "NULL, '', 0",
            "1, '😀', 0",
            "1, '', 300000",
            "2, '', 200000",
        ]
        listed = ", ".join(f"({i}, {row})" for i, row in enumerate(values)).replace("NULL", "CAST(NULL AS DOUBLE)")
        insert = f"INSERT INTO picky SELECT id, n, s, REPEAT('x', size), 0 FROM (VALUES {listed}) v (id, n, s, size);"
        columns = "id INT, n DOUBLE, s STRING, t STRING, g INT"
        said = self.sql(table("picky", columns) + insert, "--state-dir=state", "--checkpoint-interval=1h", status=1)  # one transaction
        self.assertRegex(said, "too long for column 's'.*'sink.errors' = 'skip'")
        self.assertEqual(server.run("SELECT id FROM picky"), [])
        self.sql(table("picky", columns, SKIP) + insert)
        self.assertEqual(server.run("SELECT g, LENGTH(t) FROM picky"), ["0|200000", "8|200000"])

    def test_an_upsert_never_overwrites_a_row_with_another_key(self):
        server.run(
            "CREATE TABLE users (id int PRIMARY KEY, mail char(1) UNIQUE, kept int); INSERT INTO users VALUES (1, 'a', 7), (2, 'b', 8)"
        )
        users = table("users", "id INT PRIMARY KEY NOT ENFORCED, mail STRING")
        self.assertIn("same value in the unique index 'mail'", self.sql(users + "INSERT INTO users VALUES (3, 'a');", status=1))
        self.sql(users + "INSERT INTO users VALUES (1, 'x'), (2, 'a'), (1, 'b');")
        self.assertEqual(server.run("SELECT * FROM users ORDER BY id"), ["1|b|7", "2|a|8"])

    def test_case_insensitive_keys(self):
        server.run("CREATE TABLE words (w varchar(9) PRIMARY KEY, n int); INSERT INTO words VALUES ('a', 0), ('B', 0), ('c', 0)")
        words = table("words", "w STRING PRIMARY KEY NOT ENFORCED, n INT")
        self.assertEqual(self.sql(words + "INSERT INTO words VALUES ('a', 1);"), "")
        self.assertIn("differs only in case", self.sql(words + "INSERT INTO words VALUES ('A', 2);"))
        (self.folder / "gone").write_text("".join(f'{{"op": "d", "before": {{"w": "{w}", "n": 0}}}}\n' for w in "bc"))
        self.sql(f"""{words} CREATE TABLE gone WITH ('connector' = 'filesystem', 'path' = 'gone', 'format' = 'debezium-json')
                     LIKE words (EXCLUDING OPTIONS); INSERT INTO words SELECT * FROM gone;""")
        self.assertEqual(server.run("SELECT * FROM words"), ["A|2", "B|0"])

    def test_unsuitable_tables_fail_at_the_start(self):
        server.run("""CREATE TABLE plain (n int); CREATE TABLE old (n int PRIMARY KEY) ENGINE = MyISAM; CREATE TABLE other (m int);
                      CREATE VIEW seen AS SELECT * FROM plain""")
        messages = {
            "plain": "ADD UNIQUE (`n`)",
            "old": "ENGINE = InnoDB",
            "other": "no column 'n'",
            "seen": "is a view",
            "none": "doesn't exist",
        }
        for name, message in messages.items():
            self.assertIn(message, self.sql(table("t", "n INT PRIMARY KEY NOT ENFORCED", on=name) + "INSERT INTO t VALUES (1);", status=1))

    def test_upserts_survive_kills_rescaling_and_a_server_crash(self):
        server.run("CREATE TABLE totals (shop varchar(9) PRIMARY KEY, qty int, sales bigint)")
        sink = table("totals", "shop STRING PRIMARY KEY NOT ENFORCED, qty INT, sales BIGINT")
        script = TABLES.format(folder=self.folder) + "DROP TABLE totals;" + sink + TOTALS

        def sell_and_wait(job):
            self.sell()
            wanted = {f"{shop}|{self.qty[shop]}|{count}" for shop, count in self.sales.items()}
            self.wait_for(job, lambda: set(server.run("SELECT * FROM totals")) == wanted, "the totals")

        for parallelism in (3, 1, 2):
            job = self.run_on(script, parallelism, "--resume")
            sell_and_wait(job)
            if parallelism == 2:
                server.restart()
                sell_and_wait(job)
            self.sell()
            self.kill(job)
            self.assertNotIn("has lost rows", printed_by(job))


class Connecting(ScriptTest):
    def cipher(self, parameters, host="127.0.0.1", status=0):
        schema = "information_schema" if server.is_mariadb else "performance_schema"
        script = table("t", "variable_name STRING, variable_value STRING", parameters=parameters, on=f"{schema}.session_status")
        query = "SELECT variable_value FROM t WHERE UPPER(variable_name) = 'SSL_VERSION';"
        return self.sql(script.replace("127.0.0.1", host) + query, status=status).strip()

    def test_tls_modes(self):
        trusted, unknown = f"sslCa={server.certificate}", f"sslCa={make_certificate(self.folder)}"
        self.assertEqual(self.cipher("useSSL=false&characterEncoding=gbk&amp;allowPublicKeyRetrieval=true&charset=utf8"), "+I[]")
        for parameters in ("", "sslMode=REQUIRED", f"sslMode=VERIFY_IDENTITY&{trusted}"):
            self.assertEqual(self.cipher(parameters), "+I[TLSv1.3]")
        self.assertEqual(self.cipher(f"sslMode=verify-ca&{trusted}&enabledTLSProtocols=TLSv1.2", "localhost"), "+I[TLSv1.2]")
        for parameters in (f"sslMode=VERIFY_IDENTITY&{trusted}", "sslMode=VERIFY_CA", unknown, "useSSL=true&verifyServerCertificate=true"):
            self.assertIn("certificate", self.cipher(parameters, "localhost", status=1))
        self.assertIn("PEM", self.cipher("trustCertificateKeyStoreUrl=file:trust.jks", status=2))

    def test_client_certificates_and_passwords(self):
        server.run(f"CREATE USER signed IDENTIFIED BY '{PASSWORD}' REQUIRE X509; GRANT SELECT ON *.* TO signed")
        self.assertIn("Access denied", self.cipher("user=signed", status=1))
        self.assertEqual(self.cipher(f"user=signed&sslCert={server.certificate}&sslKey={server.key}"), "+I[TLSv1.3]")
        self.assertNotIn("hunter2", self.cipher("password=hunter2", status=1) + self.cipher("password=hunter2&sslMode=x", status=2))

    def test_a_sink_skips_hosts_that_are_down_read_only_or_without_tls(self):
        replica = MySql("--read-only", "--skip-ssl", version="mariadb")
        self.addCleanup(replica.kill)
        server.run("CREATE TABLE moved (n int)")
        hosts = f"mariadb:sequential://127.0.0.1:{free_port()},127.0.0.1:{replica.port},"
        self.sql(table("moved", "n INT").replace("mysql://", hosts) + "INSERT INTO moved VALUES (1);")
        self.assertEqual(server.run("SELECT * FROM moved"), ["1"])
        plain = f"CREATE TABLE t (n INT) WITH ({replica.options('t', 'shop?sslMode=REQUIRED')}); SELECT * FROM t;"
        self.assertIn("does not offer TLS", self.sql(plain, status=1))


if __name__ == "__main__":
    unittest.main()
