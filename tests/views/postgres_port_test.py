#!/usr/bin/env python3
"""`weir node --postgres` with the legacy dialect, as psql, psycopg and the JDBC driver use it."""

import contextlib
import shutil
import socket
import struct
import subprocess
import unittest
from pathlib import Path

import shop
from nodes import free_addresses
from run import SECONDS
from views_test import query_processes, wait_for_queries

TOKEN = "aTokenOfEnoughLetters"
JDBC = Path("/usr/share/java/postgresql.jar")
PYTHON = "/usr/bin/python3"  # the one that Debian's psycopg is for
VIEWS = """
CREATE MATERIALIZED VIEW by_shop AS SELECT shop, SUM(qty) AS qty, COUNT(*) AS sales FROM sales WHERE qty > 0 GROUP BY shop;
CREATE MATERIALIZED VIEW kinds AS SELECT DISTINCT qty > 0 AS yes, CAST(qty * -1234.5 AS DECIMAL(9, 3)) AS price,
  CAST(qty AS DOUBLE) / 4 AS part,
  DATE '1999-12-31' AS `day`, TIMESTAMP '2025-05-06 08:00:26.5' AS moment, TO_TIMESTAMP_LTZ(qty, 0) AS instant, x'00ff' AS raw,
  ARRAY[qty, 2] AS list, NULLIF(qty, 10) AS nothing FROM sales WHERE qty = 10;
"""
ENDLESS = "SELECT MAX(" + " + ".join(f"{name}.qty" for name in "abcdefgh") + ") FROM " + ", ".join(f"by_shop {name}" for name in "abcdefgh")

PSYCOPG = """
import sys, psycopg
from datetime import date, datetime, time, timedelta, timezone
from decimal import Decimal
with psycopg.connect(sys.argv[1]) as connection:
    for binary in False, True:
        print(*connection.execute("SELECT * FROM kinds", binary=binary).fetchone(), sep="|")
    try:
        connection.execute("SELECT nothing FROM by_shop WHERE qty > %s", [1])
    except psycopg.ProgrammingError as error:
        print(str(error).split(":")[0])
        connection.rollback()
    for least in range(8):  # from the sixth on it is prepared
        found = connection.execute("SELECT qty FROM by_shop WHERE shop IN (%s, %s) AND qty > %s", ["shop 3", "it's $1;", -least]).fetchall()
    print(found)
    print(connection.execute("SELECT table_name FROM information_schema.tables WHERE table_schema = 'public' ORDER BY 1").fetchall())
    instant = datetime(2025, 5, 6, 8, 0, 26, 123456, timezone(timedelta(hours=-7, minutes=-30)))
    numbers = [Decimal(text) for text in ("0", "-0.00012", "10000", "12345678901234567890.5")]
    texts = ["it's", "${a} $${b} $1 \\\\ \\x1b[2J größe", ""]
    times = [date(1, 1, 1), time(8, 0, 1, 500000), instant.replace(tzinfo=None), instant]
    for value in [None, True, -(2**63), 0.1, *numbers, *texts, b"\\x00'", *times]:
        for mark in "%t", "%b":
            with connection.transaction():
                back = connection.execute(f"SELECT EXPR$0 FROM (SELECT {mark}) LIMIT %s", [value, 1], binary=mark == "%b").fetchone()[0]
            assert back == value, (mark, value, back)
"""

JAVA = """
import java.sql.*;
public class Client {
  public static void main(String[] words) throws Exception {
    try (Connection connection = DriverManager.getConnection(words[0], "me", words[1])) {
      DatabaseMetaData about = connection.getMetaData();
      for (ResultSet r = about.getSchemas(); r.next();) System.out.println(r.getString("TABLE_SCHEM"));
      for (ResultSet r = about.getTables(null, "public", "%", new String[] {"TABLE", "VIEW"}); r.next();)
        System.out.println(r.getString("TABLE_NAME"));
      for (ResultSet r = about.getColumns(null, null, "by\\\\_shop", "%"); r.next();)
        System.out.println(r.getString("COLUMN_NAME") + " " + r.getString("TYPE_NAME"));
      PreparedStatement kinds = connection.prepareStatement("SELECT price, part, moment FROM kinds WHERE part > ?");
      java.util.Set<String> seen = new java.util.TreeSet<>();
      for (int i = 0; i < 8; ++i) {  // from the sixth on the values are binary
        kinds.setInt(1, -i);
        for (ResultSet r = kinds.executeQuery(); r.next();) seen.add(r.getBigDecimal(1) + " " + r.getDouble(2) + " " + r.getTimestamp(3));
      }
      System.out.println(seen);
      PreparedStatement typed = connection.prepareStatement("SELECT COUNT(*) FROM kinds WHERE price = ? AND moment = ? AND `day` = ?");
      typed.setBigDecimal(1, new java.math.BigDecimal("-12345.0"));
      typed.setTimestamp(2, Timestamp.valueOf("2025-05-06 08:00:26.5"));
      typed.setDate(3, Date.valueOf("1999-12-31"));
      for (ResultSet r = typed.executeQuery(); r.next();) System.out.println(r.getInt(1));
      for (ResultSet r = about.getCatalogs(); r.next();) System.out.println(r.getString("TABLE_CAT"));
      System.out.println(about.getPrimaryKeys(null, "public", "kinds").next() || about.getImportedKeys(null, "public", "kinds").next()
          || about.getIndexInfo(null, "public", "kinds", false, true).next() || about.getSQLKeywords() == null);
      connection.setAutoCommit(false);
      Statement all = connection.createStatement();
      all.setFetchSize(5);
      int shops = 0;
      for (ResultSet r = all.executeQuery("SELECT * FROM \\"public\\".\\"by_shop\\""); r.next();) ++shops;
      System.out.println(shops);
    }
  }
}
"""


def message(kind, *fields):
    body = b"".join(fields)
    return kind + struct.pack("!i", len(body) + 4) + body


class Session:
    """A client that says just what a test wants."""

    def __init__(self, address, password=TOKEN):
        host, port = address.split(":")
        self.socket = socket.create_connection((host, int(port)), SECONDS)
        self.stream = self.socket.makefile("rb")
        if password is not None:
            self.socket.sendall(message(b"", struct.pack("!i", 3 << 16), b"user\0me\0\0") + message(b"p", password.encode(), b"\0"))
            self.greeting = self.answers()

    def answers(self):
        """By their kinds, up to the one that says that the server is ready, or to the end."""
        found = {}
        with contextlib.suppress(ConnectionError):
            while b"Z" not in found and (head := self.stream.read(5)):
                found[head[:1]] = self.stream.read(struct.unpack("!i", head[1:])[0] - 4)
        return found

    def ask(self, sql):
        self.socket.sendall(message(b"Q", sql.encode(), b"\0"))

    def close(self):
        self.stream.close()
        self.socket.close()


@unittest.skipUnless(shutil.which("psql"), "needs postgresql-client")
class PostgresPort(shop.ShopTest):
    def start_node(self, *options):
        listen, http, self.address = free_addresses(3)
        (self.folder / "token").write_text(TOKEN)
        (self.folder / "token").chmod(0o600)
        self.environment.update(WEIR_NODE=http, WEIR_TOKEN=TOKEN)
        self.url = f"postgresql://me@{self.address}/weir"
        self.node = self.start(
            "node",
            "--data",
            "n",
            "--listen",
            listen,
            "--http",
            http,
            "--postgres",
            self.address,
            "--postgres-dialect=legacy",
            "--token-file",
            "token",
            "--slots",
            "2",
            "--worker-threads",
            "1",
            "--checkpoint-interval",
            "300ms",
            *options,
        )
        self.wait_until(lambda: " up " in self.weir("nodes", status=None), "the node")
        self.sell()
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "2")
        total = str(sum(self.sales.values()))
        self.wait_until(lambda: total in self.weir("query", "SELECT SUM(sales) FROM by_shop", status=None).split(), "the views")

    def client(self, *words, **variables):
        return subprocess.run(
            words,
            cwd=self.folder,
            env={**self.environment, "PGPASSWORD": TOKEN, **variables},
            timeout=SECONDS,
            check=False,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
        ).stdout

    def psql(self, command, **variables):
        return self.client("psql", "-XAtw", self.url, "-c", command, **variables)

    def test_psql_lists_describes_and_reads_views(self):
        self.start_node()
        for command in r"\d", r"\dv", r"\dt", r"\dm":
            self.assertEqual(self.psql(command), "public|by_shop|view|job 1\npublic|kinds|view|job 1\n")
        self.assertEqual(self.psql(r"\dv k*"), "public|kinds|view|job 1\n")
        self.assertEqual(self.psql(r"\d by_shop"), "shop|text|||\nqty|integer|||\nsales|bigint||not null|\n")
        self.assertEqual(
            self.psql("BEGIN; SELECT qty, ';' FROM by_shop WHERE shop = 'shop 3'; COMMIT"), f"BEGIN\n{self.qty['shop 3']}|;\nCOMMIT\n"
        )
        self.assertIn("did you mean 'by_shop'", self.psql("SELECT * FROM by_shp"))
        self.assertIn("is a materialized view, not a view", self.psql("DROP VIEW by_shop"))
        self.assertIn("does not support DELETE", self.psql("DELETE FROM by_shop"))
        self.assertIn("does not support this SET", self.psql("SET DateStyle TO German, ISO"))
        self.assertIn("must be the node's token", self.psql("SELECT 1", PGPASSWORD=TOKEN[:-1]))
        self.assertIn("no password supplied", self.psql("SELECT 1", PGPASSWORD=""))
        self.assertRegex(self.psql(r"\l") + self.psql(r"\dn"), r"^weir\|weir\|UTF8.*\npublic\|weir\n$")
        self.assertIn("shop|text||||extended|", self.psql(r"\d+ by_shop"))
        self.assertEqual(self.psql(r'\d "by\shop"'), 'Did not find any relation named ""by\\shop"".\n')
        self.assertEqual(self.psql(r"SELECT COUNT(*)::text, E'\';' FROM weir.public.by_shop"), "23|';\n")
        self.assertEqual(self.psql("SET 'read' = 'live'; SELECT COUNT(*) FROM by_shop; RESET read"), "SET\n23\nRESET\n")
        self.assertIn("'checkpoint' or 'live'", self.psql("SELECT 1", PGOPTIONS="-c read=soon"))

    def test_queries_in_the_manner_of_grafana(self):
        self.start_node()
        path = "string_to_array(current_setting('search_path'), ',')"
        in_path = f"""quote_ident(table_schema) IN (SELECT CASE WHEN trim(s[i]) = '"$user"' THEN user ELSE trim(s[i]) END
            FROM generate_series(array_lower({path}, 1), array_upper({path}, 1)) AS i, {path} s) ORDER BY 1"""
        for sql, rows in [
            ("SELECT current_setting('server_version_num')::int/100 as version", "1500"),
            ("SELECT extversion FROM pg_extension WHERE extname = 'timescaledb'", ""),
            (f"SELECT quote_ident(table_name) FROM information_schema.tables WHERE {in_path}", "by_shop kinds"),
            (
                f"SELECT quote_ident(column_name) FROM information_schema.columns WHERE quote_ident(table_name) = 'by_shop' AND {in_path}",
                "qty sales shop",
            ),
            (
                'SELECT floor(extract(epoch from moment)/300)*300 AS "time", avg(part)::float8 FROM kinds '
                "WHERE moment BETWEEN '2025-05-06T08:00:26.5Z' AND '2025-05-06T10:00:26.500+02:00' GROUP BY 1 ORDER BY 1",
                "1746518400|2.5",
            ),
            ("SELECT yes FROM kinds WHERE instant > '1970-01-01T00:00:10Z' OR instant < '1970-01-01T01:00:10+01'", ""),
            ("SELECT yes FROM kinds WHERE moment < now() - interval '120 minutes'", "t"),
        ]:
            self.assertEqual(self.psql(sql).split(), rows.split(), sql)

    def session(self, password=TOKEN):
        return self.enterContext(contextlib.closing(Session(self.address, password)))

    def test_a_query_ends_by_its_key_its_timeout_or_its_clients_end(self):
        self.start_node()
        session = self.session()
        session.ask("SET statement_timeout = '2500 ms';" + ENDLESS)
        wait_for_queries(self, self.node, 1)
        self.session(None).socket.sendall(message(b"", struct.pack("!i", 80877102), session.greeting[b"K"][:4], bytes(4)))
        self.assertIn(b"57014\0Mthe query exceeded its timeout of 2500 ms", session.answers()[b"E"])
        session.ask("RESET ALL;" + ENDLESS)
        wait_for_queries(self, self.node, 1)
        self.session(None).socket.sendall(message(b"", struct.pack("!i", 80877102), session.greeting[b"K"]))
        self.assertIn(b"57014\0Mthe query was cancelled", session.answers()[b"E"])
        session.ask("SELECT COUNT(*) FROM by_shop")
        self.assertTrue(session.answers()[b"D"].endswith(b"23"))
        session.ask(ENDLESS)
        [busy] = wait_for_queries(self, self.node, 1)
        session.close()
        self.wait_until(lambda: busy not in query_processes(self.node), "the query's end")

    def test_sessions_and_what_they_hold_are_limited(self):
        self.start_node()
        self.assertIn(b"28P01", self.session("").greeting[b"E"])
        sessions = [self.session() for _ in range(65)]
        self.assertIn(b"64 sessions", sessions.pop().greeting[b"E"])
        parse = [message(b"P", b"%d\0SELECT 1\0\0\0" % number) for number in range(513)]
        large = [message(b"P", b"%d\0SELECT '%s'\0\0\0" % (number, b"x" * 100_000)) for number in range(23)]
        bind = [message(b"B", b"%d\0" % number, b"0\0", bytes(6)) for number in range(33)]
        for session, (messages, refusal) in zip(
            sessions,
            [
                (parse, b"at most 512 prepared"),
                (large, b"2 MiB in total"),
                (parse[:1] + bind, b"at most 32 open portals"),
                ([message(b"P", b"\0SELECT $65536\0\0\0")], b"at most 65535 parameters"),
                ([message(b"Q", b"SELECT $65535;" * 1000, b"\0")], b"at most 65535 parameters"),
                ([b"Q" + struct.pack("!i", 1 << 30)], b"a protocol message exceeds the limit"),
            ],
            strict=False,
        ):
            session.socket.sendall(b"".join(messages) + message(b"S"))
            self.assertIn(refusal, session.answers()[b"E"])

    def test_damaged_messages_are_answered_with_errors(self):
        self.start_node()
        values = {16: b"\1", 17: b"ab", 20: bytes(8), 25: b"a'b", 701: bytes(8), 1082: bytes(4), 1083: bytes(8), 1184: bytes(8)}
        values[1700] = struct.pack("!6h", 2, 0, 0, 3, 12, 3450)
        values |= {26: bytes(4), 700: bytes(4), 1186: bytes(16), 2950: bytes(16), 3802: b'\1{"a": [1e2]}'}
        for array, element in (1009, 25), (1016, 20), (1187, 1186), (1231, 1700):
            values[array] = struct.pack("!7i", 1, 1, element, 2, 1, -1, len(values[element])) + values[element]
        statements = [
            b"SELECT $1::text, E'\\'' /* ; */ FROM kinds",
            b"SET statement_timeout TO '1 s' -- $1",
            b"SELECT $1, interval '1 day'",
            b"COPY (SELECT $1) TO STDOUT (FORMAT csv, QUOTE '$', FORCE_QUOTE *)",
        ]
        for _ in range(400):
            oid, value = self.chance.choice(list(values.items()))
            bodies = [
                (b"P", b"s\0" + self.chance.choice(statements) + b"\0" + struct.pack("!hi", 1, oid)),
                (b"B", b"p\0s\0" + struct.pack("!hhhi", 1, 1, 1, len(value)) + value + struct.pack("!hh", 1, 1)),
                (b"D", self.chance.choice([b"Ss\0", b"Pp\0"])),
                (b"E", b"p\0" + struct.pack("!i", 1)),
                (b"C", b"Ss\0"),
            ]
            at = self.chance.choice([0, 0, 1, 1, 1, 2, 3, 4])
            damaged = bytearray(bodies[at][1])
            for _ in range(self.chance.randint(1, 3)):
                place = self.chance.randrange(len(damaged) + 1)
                size = self.chance.choice([0, 1, 1, 1, 1, 9])
                damaged[place : place + size] = [self.chance.choice(b"\0\1\x7f\x80\xff'$;-")] * min(size, 1)
            bodies[at] = (bodies[at][0], bytes(damaged))
            with contextlib.closing(Session(self.address)) as session:
                session.socket.sendall(b"".join(message(*body) for body in bodies) + message(b"S"))
                answers = session.answers()
            self.assertTrue(b"Z" in answers or b"FATAL" in answers[b"E"], (bodies, answers))
            self.assertNotRegex(answers.get(b"E", b""), rb"std::|\.[ch]pp|process ended", bodies)
        self.assertEqual(self.psql("SELECT COUNT(*) FROM by_shop"), "23\n")

    def test_a_malformed_binary_array_fails_only_its_statement(self):
        self.start_node()
        session = self.session()
        for fields, state in ((1, 0), b"22P03"), ((1, 0, 23, 2, 1, 4, 7), b"22P03"), ((1, 0, 700, 1, 1, 4, 7), b"42804"):
            array = struct.pack(f"!{1 + len(fields)}i", 4 * len(fields), *fields)
            parse = message(b"P", b"\0SELECT $1\0", struct.pack("!hi", 1, 1007))
            session.socket.sendall(parse + message(b"B", struct.pack("!4h", 0, 1, 1, 1), array, bytes(2)) + message(b"S"))
            self.assertIn(b"ERROR\0C" + state, session.answers()[b"E"])

    def test_a_node_with_certificates_speaks_only_tls(self):
        self.weir("cert", "ca", "--out", "ca")
        self.weir("cert", "node", "--ca", "ca", "--name", "n", "--host", "127.0.0.1", "--out", "tls")
        self.environment["WEIR_CA"] = "tls/ca.pem"
        self.start_node("--tls-certificate", "tls/n.pem", "--tls-key", "tls/n.key", "--tls-ca", "tls/ca.pem")
        self.assertEqual(self.psql("SELECT COUNT(*) FROM by_shop", PGSSLMODE="verify-full", PGSSLROOTCERT="tls/ca.pem"), "23\n")
        self.assertIn("requires TLS", self.psql("SELECT 1", PGSSLMODE="disable"))
        self.assertIn("must be the node's token", self.psql("SELECT 1", PGSSLMODE="require", PGPASSWORD="another"))
        self.weir("cert", "ca", "--out", "other")
        self.assertIn("certificate verify failed", self.psql("SELECT 1", PGSSLMODE="verify-full", PGSSLROOTCERT="other/ca.pem"))

    def test_without_a_token_it_wants_a_certificate_of_the_cluster(self):
        for authority in "ca", "other":
            self.weir("cert", "ca", "--out", authority)
            self.weir("cert", "node", "--ca", authority, "--name", "n", "--host", "127.0.0.1", "--out", f"{authority}-tls")
        listen, http, address = free_addresses(3)
        self.url = f"postgresql://me@{address}/weir?sslmode=verify-full&sslrootcert=ca-tls/ca.pem"
        files = ["--tls-certificate", "ca-tls/n.pem", "--tls-key", "ca-tls/n.key", "--tls-ca", "ca-tls/ca.pem"]
        self.start("node", "--data", "n", "--listen", listen, "--http", http, "--postgres", address, *files)
        self.wait_until(lambda: self.psql("SELECT 6 * 7", PGSSLCERT="ca-tls/n.pem", PGSSLKEY="ca-tls/n.key") == "42\n", "the answer")
        self.assertIn("psql: error", self.psql("SELECT 6 * 7"))
        self.assertIn("psql: error", self.psql("SELECT 6 * 7", PGSSLCERT="other-tls/n.pem", PGSSLKEY="other-tls/n.key"))

    def test_the_port_is_not_opened_to_other_machines_without_certificates(self):
        self.assertIn("needs certificates", self.weir("node", "--check-config", "--postgres", "0.0.0.0:5432", status=2))

    def test_psycopg_reads_text_and_binary_with_parameters(self):
        if not Path(PYTHON).exists() or self.client(PYTHON, "-c", "import psycopg"):
            self.skipTest("needs python3-psycopg")
        self.start_node()
        kinds = r"True|-12345.000|2.5|1999-12-31|2025-05-06 08:00:26.500000|1970-01-01 00:00:10+00:00|b'\x00\xff'|[10, 2]|None"
        self.assertEqual(
            self.client(PYTHON, "-c", PSYCOPG, self.url).splitlines(),
            [kinds, kinds, "query", f"[({self.qty['shop 3']},)]", "[('by_shop',), ('kinds',)]"],
        )

    @unittest.skipUnless(JDBC.exists() and shutil.which("javac"), "needs libpostgresql-jdbc-java and a JDK")
    def test_the_jdbc_driver_lists_and_reads_views(self):
        self.start_node()
        (self.folder / "Client.java").write_text(JAVA)
        said = self.client(
            "java", "-XX:TieredStopAtLevel=1", "-cp", str(JDBC), "Client.java", f"jdbc:postgresql://{self.address}/weir", TOKEN
        )
        self.assertEqual(
            said.splitlines(),
            ["public", "by_shop", "kinds", "shop text", "qty int4", "sales int8", "[-12345.000 2.5 2025-05-06 08:00:26.5]"]
            + ["1", "weir", "false", "23"],
        )


if __name__ == "__main__":
    unittest.main()
