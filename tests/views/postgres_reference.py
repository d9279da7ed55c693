"""A node and a PostgreSQL server that hold the same materialized views, for differential tests of the PostgreSQL port."""

import functools
import json
import signal
import subprocess
from pathlib import Path
from urllib.parse import quote

from nodes import ClusterTest, free_addresses, free_port
from run import SECONDS
from servers import PASSWORD, Database

CLIENTS = Path(__file__).resolve().parent / "postgres_clients"
DEBIAN_PYTHON = "/usr/bin/python3"  # the one that Debian's psycopg is for
COLUMNS = {  # Weir's type and PostgreSQL's
    "id": ("BIGINT", "bigint"),
    "shop": ("STRING", "text"),
    "qty": ("INT", "int"),
    "price": ("DECIMAL(8, 2)", "numeric(8, 2)"),
    "part": ("DOUBLE", "float8"),
    "paid": ("BOOLEAN", "bool"),
    "ts": ("TIMESTAMP(3)", "timestamp(3)"),
    "d": ("DATE", "date"),
    "t": ("TIME(3)", "time(3)"),
    "sent": ("TIMESTAMP_LTZ(3)", "timestamptz(3)"),
    "tags": ("ARRAY<STRING>", "text[]"),
}
ROWS = [
    (1, "Cork", 4, 12.56, 2.5, True, "2026-03-01 02:00:00", "2026-03-01", "02:00:00", "2026-03-01 02:00:00Z", ["a", "b c"]),
    (2, 'a "b", \\c', 5, 0.25, -3.5, False, "2026-03-01 20:00:00.25", "2026-03-02", "20:00:00", "2026-03-01 20:00:00Z", []),
    (3, "NULL", 7, -2.5, 0.506, True, "2024-02-29 00:00:00", "2026-01-31", "00:00:01", "2026-07-01 23:30:00Z", ["NULL", None, "", '{"\\']),
    (4, *[None] * 10),
    (5, "ärB_x% 😀\n\t|", -7, 0, 1e-7, False, "1969-07-01 10:20:30.5", "1969-07-01", "23:59:59", "2026-03-28 12:00:00Z", ["a"]),
    (6, "", 0, 1234.5, 0, True, "2026-10-25 02:30:00", "2027-01-01", "12:00:10", "2026-10-25 00:30:00Z", ["Cork", "a", "a"]),
    (7, "Cork", 5, 12.56, 100, None, "2000-12-31 23:59:59.999", "2026-03-01", None, "2026-10-25 01:30:00Z", ["b c"]),
]
RECORDS = [dict(zip(COLUMNS, row, strict=True)) for row in ROWS]
BY_SHOP = "CREATE MATERIALIZED VIEW by_shop AS SELECT shop, MAX(qty) AS qty FROM orders GROUP BY shop;"
PSQL_COMMANDS = [
    *(rf"\{command}" for command in ("d", "dt", "dv", "dm", "dm by*", "di", "ds", "df", "dT", "dp", "dn", "d orders", "d+ nothing")),
    r"\copy (SELECT * FROM orders ORDER BY id) TO STDOUT CSV HEADER",
]


class ReferenceServer(Database):
    def __init__(self):  # it needs no connector
        self.port = free_port()
        self.start("postgres/server.sh", self.port, ends_by=signal.SIGQUIT, environment={"PGPASSWORD": PASSWORD})


@functools.cache
def reference_address():
    server = ReferenceServer()
    columns = ", ".join(f"{name} {types[1]}" for name, types in COLUMNS.items())
    server.run(f"""CREATE DATABASE weir TEMPLATE template0 LOCALE 'C.utf8'; ALTER DATABASE weir SET timezone = 'UTC';
        \\connect weir
        ALTER SCHEMA public OWNER TO weir;
        CREATE MATERIALIZED VIEW orders AS SELECT * FROM json_to_recordset($${json.dumps(RECORDS)}$$) AS r ({columns}); {BY_SHOP}""")
    return f"127.0.0.1:{server.port}"


def url_of(address):
    return f"postgresql://weir:{quote(PASSWORD)}@{address}/weir"


class ComparedTest(ClusterTest):
    maxDiff = None

    def setUp(self):
        super().setUp()
        [self.address] = free_addresses(1)
        self.start_nodes(1, "--postgres", self.address)
        (self.folder / "orders").mkdir()
        (self.folder / "orders/1.json").write_text("".join(json.dumps(record) + "\n" for record in RECORDS))
        columns = ", ".join(f"{name} {types[0]}" for name, types in COLUMNS.items())
        source = f"'connector' = 'filesystem', 'path' = '{self.folder}/orders', 'format' = 'json', 'source.monitor-interval' = '200 ms'"
        script = f"CREATE TABLE src ({columns}) WITH ({source}); CREATE MATERIALIZED VIEW orders AS TABLE src; {BY_SHOP}"
        self.weir("submit", self.script("orders.sql", script), "--parallelism", "2")
        self.wait_for_orders(len(ROWS))

    def wait_for_orders(self, count):
        self.wait_until(lambda: f'[["{count}"]]' in self.weir("query", "--json", "SELECT COUNT(*) FROM orders", status=None), "the view")

    def output_of(self, words, text="", **variables):
        environment = {**self.environment, "TZ": "Asia/Tokyo", **variables}
        done = subprocess.run(words, input=text, env=environment, capture_output=True, encoding="utf-8", timeout=SECONDS, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout + done.stderr

    def compare(self, command, text="", **variables):
        """`command` returns a client's command line for the address of a server."""
        found, expected = (self.output_of(command(address), text, **variables) for address in (self.address, reference_address()))
        self.assertGreater(len(expected), 100)
        self.assertEqual(found, expected)

    def compare_psql(self, psql):
        self.compare(lambda address: [psql, "-X", url_of(address)], "\n".join(PSQL_COMMANDS))
        commands = [r"\l", r"\l+", r"\d+", r"\d+ orders", r"\dn+", r"\du", r"\dx", r"\df+", r"\copy by_shop (shop) TO STDOUT"]
        output = self.output_of([psql, "-XAt", "-v", "ON_ERROR_STOP=1", url_of(self.address)], "\n".join(commands))
        self.assertRegex(output, r"(?s)^weir\|weir\|UTF8.*price\|numeric\(8,2\).*\nCork\n")

    def compare_jdbc(self, jar):
        java = ["java", "-XX:TieredStopAtLevel=1", "-cp", jar, CLIENTS / "JdbcClient.java"]
        self.compare(lambda address: [*java, f"jdbc:postgresql://{address}/weir", "weir", PASSWORD])
