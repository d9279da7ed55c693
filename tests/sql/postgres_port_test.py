#!/usr/bin/env python3
"""`weir node --postgres`, as psql, psycopg and the JDBC driver use it."""

import shutil
import subprocess
import unittest
from pathlib import Path

import shop
from nodes import free_addresses
from run import SECONDS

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

PSYCOPG = """
import sys, psycopg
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


@unittest.skipUnless(shutil.which("psql"), "needs postgresql-client")
class PostgresPort(shop.ShopTest):
    def start_node(self, *options):
        listen, http, self.address = free_addresses(3)
        (self.folder / "token").write_text(TOKEN)
        (self.folder / "token").chmod(0o600)
        self.environment.update(WEIR_NODE=http, WEIR_TOKEN=TOKEN)
        self.url = f"postgresql://me@{self.address}/weir"
        self.start(
            "node",
            "--data",
            "n",
            "--listen",
            listen,
            "--http",
            http,
            "--postgres",
            self.address,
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
        for command in r"\d", r"\dv", r"\dt":
            self.assertEqual(self.psql(command), "public|by_shop|view|job 1\npublic|kinds|view|job 1\n")
        self.assertEqual(self.psql(r"\dv k*"), "public|kinds|view|job 1\n")
        self.assertEqual(self.psql(r"\d by_shop"), "shop|text|||\nqty|integer|||\nsales|bigint||not null|\n")
        self.assertEqual(
            self.psql("BEGIN; SELECT qty, ';' FROM by_shop WHERE shop = 'shop 3'; COMMIT"), f"BEGIN\n{self.qty['shop 3']}|;\nCOMMIT\n"
        )
        self.assertIn("did you mean 'by_shop'", self.psql("SELECT * FROM by_shp"))
        self.assertIn("only reads materialized views", self.psql("DROP VIEW by_shop"))
        self.assertIn("does not support this SET", self.psql("SET TIME ZONE 'Asia/Tokyo'"))
        self.assertIn("does not support this query of pg_catalog", self.psql(r"\df"))
        self.assertIn("not the node's token", self.psql("SELECT 1", PGPASSWORD=TOKEN[:-1]))

    def test_a_node_with_certificates_speaks_only_tls(self):
        self.weir("cert", "ca", "--out", "ca")
        self.weir("cert", "node", "--ca", "ca", "--name", "n", "--host", "127.0.0.1", "--out", "tls")
        self.environment["WEIR_CA"] = "tls/ca.pem"
        self.start_node("--tls-certificate", "tls/n.pem", "--tls-key", "tls/n.key", "--tls-ca", "tls/ca.pem")
        self.assertEqual(self.psql("SELECT COUNT(*) FROM by_shop", PGSSLMODE="verify-full", PGSSLROOTCERT="tls/ca.pem"), "23\n")
        self.assertIn("only TLS", self.psql("SELECT 1", PGSSLMODE="disable"))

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
            ["public", "by_shop", "kinds", "shop text", "qty int4", "sales int8", "[-12345.000 2.5 2025-05-06 08:00:26.5]", "23"],
        )


if __name__ == "__main__":
    unittest.main()
