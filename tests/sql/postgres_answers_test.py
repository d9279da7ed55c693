#!/usr/bin/env python3
"""The same statements, parameters and session settings over the same rows, on a PostgreSQL server and on `weir node --postgres`."""

import json
import os
import re
import subprocess
import unittest

from nodes import ClusterTest, free_addresses
from run import SECONDS
from servers import PASSWORD, Database, skip

PYTHON = "/usr/bin/python3"  # the one that Debian's psycopg is for
COLUMNS = "id BIGINT, shop STRING, qty INT, cents INT, price DECIMAL(8, 2), part DOUBLE, paid BOOLEAN, ts TIMESTAMP(3), d DATE, t TIME(3), "
ROWS = [
    (1, "Cork", 4, 2_000_000_000, 12.56, 2.5, True, "2026-03-01 02:00:00", "2026-03-01", "02:00:00", "2026-03-01 02:00:00Z"),
    (2, 'a "b", \\c', 5, 2_000_000_000, 0.25, -3.5, False, "2026-03-01 20:00:00.25", "2026-03-02", "20:00:00", "2026-03-01 20:00:00Z"),
    (2**62, "NULL", 7, -1, -2.5, 0.506, True, "2026-07-01 00:00:00", "2026-07-01", "00:00:01", "2026-07-01 23:30:00Z"),
    (2**62 + 1, None, None, None, None, None, None, None, None, None, None),
]

# Reads cases from its input, runs each in a session of its own, and prints the text of their last results.
CLIENT = """
import json, sys, psycopg
from datetime import date, datetime, timedelta, timezone
from decimal import Decimal
for options, statements, parameters in json.load(sys.stdin):
    try:
        with psycopg.connect(sys.argv[1], options="-c timezone=UTC " + options, autocommit=True) as connection:
            for statement in statements:
                result = connection.execute(statement, eval(parameters) if "%" in statement else None).pgresult
            rows = [[result.get_value(row, i) for i in range(result.nfields)] for row in range(result.ntuples)]
            print(json.dumps([[value and value.decode() for value in row] for row in rows]))
    except psycopg.Error as error:
        print(json.dumps(str(error)))
"""


def where(condition, parameters="[]", options=""):
    """psycopg sends a str, and a list of them, without a type, as node-postgres sends everything."""
    return (options, [f"SELECT id, {condition} FROM orders ORDER BY id"], parameters)


def select(items, parameters="[]"):
    return ("", [f"SELECT {items} FROM orders"], parameters)


def session(*statements, options=""):
    return (options, statements, "[]")


LISTS = [
    *(
        where(f"shop {test}(%s)", repr([values]))
        for test in ("= ANY", "<> ALL", "= ALL", "> SOME")
        for values in (["Cork", "Graz"], ['a "b", \\c', "NULL"], ["Cork", None], [], None)
    ),
    *(where(f"qty = ANY({mark})", values) for mark in ("%t", "%b") for values in ("[[4, 7, None]]", "[[2**40, 5]]")),
    where("price = ANY(%b)", "[[Decimal('12.555'), Decimal('0.25')]]"),
    where("d = ANY(%s)", "[[date(2026, 3, 2)]]"),
    where("qty = ANY(%s)", "['{4, 5 }']"),
    where("qty < ALL(%s::int[])", "['{5,6}']"),
    where("shop = ANY(CAST(%s AS text[]))", "['{}']"),
    where("shop = ANY((COALESCE(%s::text[], '{Cork}'::text[])))", "[None]"),
    where("shop = ANY(ARRAY['Cork', 'NULL'])"),
    where("5 = ANY(ARRAY[qty, cents])"),
    where("shop = ANY('{ Cork , null }')"),
]
UNTYPED = [
    *(where(f"price {test} %s", "['12.555']") for test in ("=", "<>", "<", ">=", "IS DISTINCT FROM")),
    where("price IN (%s, %s)", "['12.555', '0.25']"),
    where("price BETWEEN %s AND %s", "['0.251', '1e3']"),
    *(where(f"(qty, price) {order} (%s, %s)", "['4', '12.555']") for order in ("<", "<=", ">", ">=")),
    where("(price, qty, shop) < (12.555, NULL, 'Cork')"),
    where("CASE price WHEN %s THEN 1 ELSE 0 END", "['12.555']"),
    where("NULLIF(price, %s), COALESCE(price, %s), price * %s", "['12.555', '0.001', '1.5']"),
    where("%s IN (SELECT price FROM orders WHERE price IS NOT NULL)", "['12.555']"),
    where("paid = %s", "['true']"),
    where("qty / %s", "[Decimal(2)]"),
    where("cents * %s", "[2**31]"),
    session("SELECT sum(price) = 12.555, sum(price) <> '12.555', sum(price) IN (12.555, 1) FROM orders WHERE id = 1"),
    session("SELECT '\\x00ff'::bytea"),
]
TIMES = [
    *(
        where(f"{column} > %s, {column} = %s", repr([text, text]), options)
        for column in ("ts", "sent", "d")
        for options in ("", "-c timezone=Asia/Tokyo")
        for text in ("2026-03-01 00:00:00-05", "2026-03-01T20:00:00.250+09:00", "2026-03-02 +01", "2026-03-01 20:00:00.2504")
    ),
    where("t = %s", "['02:00:00+02']"),
    where("ts = '2026-03-01T02:00:00-05:00'::timestamp, ts = '2026-02-28T21:00:00-05:00'::timestamptz"),
    *(
        where(f"ts = {mark}, sent = {mark}", "[datetime(2026, 3, 1, 2, tzinfo=timezone(timedelta(hours=9)))] * 2", "-c timezone=Asia/Tokyo")
        for mark in ("%t", "%b")
    ),
]
LOCAL_TIMES = "SELECT sent, sent::date, sent::timestamp, extract(hour FROM sent) FROM orders ORDER BY id"
ZONES = [
    *(session(LOCAL_TIMES, options=option) for option in ("-c TimeZone=America/St_Johns", "--timezone=GMT-03:00", "-ctimezone=utc+5")),
    *(session(f"SET TIME ZONE {zone}", LOCAL_TIMES) for zone in ("'Europe/Berlin'", "'asia/tokyo'", "-7", "'5.5'", "'+03:00'", "LOCAL")),
    session("SET timezone TO 'Asia/Tokyo'", "SHOW TIME ZONE"),
    session("SET timezone TO 'Asia/Tokyo'", "RESET timezone", LOCAL_TIMES, options="-c timezone=Europe/Berlin"),
    *(
        session("BEGIN", f"SET {scope} timezone = 'Asia/Tokyo'", *end, LOCAL_TIMES)
        for scope in ("LOCAL", "SESSION")
        for end in ([], ["COMMIT"], ["ROLLBACK"])
    ),
]
VALUES = [
    session("SELECT 'pay $${sum} ${sum} $$${sum}'"),
    select("round(avg(price)::numeric, 2), round(avg(part)::numeric, 3), round(CAST(avg(qty) AS decimal), 4)"),
    where("price::int, part::int, CAST(part AS bigint), (-part)::int2, price::numeric, part::numeric, part::real::numeric"),
    where("(cents + 1)::float, CAST(cents + 1 AS float8), (cents + 1)::float4, paid::text, ts::time"),
    where("qty::numeric / 3000000, price / 7"),
    select("sum(cents), sum(id), avg(qty), avg(id), avg(price), stddev(qty), var_pop(cents), sum(DISTINCT qty)"),
    select("sum(qty)::numeric / count(*), avg(qty) * 100, sum(qty) / count(qty)"),
    where("sum(cents) OVER (ORDER BY id), avg(qty) OVER (ORDER BY id ROWS 1 PRECEDING)"),
    session("SELECT paid, sum(cents), avg(qty) FROM orders WHERE qty > 0 GROUP BY paid ORDER BY paid"),
    ("", ["SELECT id FROM orders ORDER BY id LIMIT %s"], "[psycopg.types.numeric.Int8(2)]"),
]
REFUSED = [
    select("cents + cents"),
    select("id::int"),
    select("'4.5'::int"),
    where("shop = ANY(%s)", "['{a,\"b}']"),
    where("ts > %s", "['2026-02-30 00:00:00']"),
    session("SET TIME ZONE 'Mars/Olympus'"),
    session("SET nothing TO public"),
    session("SET search_path TO job_9", "SELECT * FROM orders"),
]


def comparable(value):
    """Weir's decimals have a fixed scale, and its timestamps all the digits of their type."""
    if not isinstance(value, str):
        return value and [comparable(part) for part in value]
    if re.fullmatch(r"-?\d+(\.0*)?", value):
        return int(value.partition(".")[0])
    if re.fullmatch(r"-?\d+(\.\d+)?(e[+-]\d+)?", value):
        return float(value)
    return re.sub(r"(:\d\d)(?:\.0+|(\.\d*[1-9])0*)\b", r"\1\2", value)


def agree(found, expected):
    if isinstance(found, list) and isinstance(expected, list):
        return len(found) == len(expected) and all(map(agree, found, expected))
    if float in (type(found), type(expected)) and None not in (found, expected):
        return abs(found - expected) <= 1e-15 + 1e-12 * abs(expected)
    return found == expected


def answers(url, cases):
    done = subprocess.run(
        [PYTHON, "-c", CLIENT, url], input=json.dumps(cases), capture_output=True, text=True, timeout=SECONDS, check=False
    )
    assert done.returncode == 0, done.stderr
    return [json.loads(line) for line in done.stdout.splitlines()]


class PostgresAnswers(ClusterTest):
    def submit_orders(self, name, rows):
        names = [*re.findall(r"(\w+) [A-Z]", COLUMNS), "sent"]
        (self.folder / name).mkdir()
        (self.folder / name / "1.json").write_text("".join(json.dumps(dict(zip(names, row, strict=True))) + "\n" for row in rows))
        source = f"'connector' = 'filesystem', 'path' = '{self.folder / name}', 'format' = 'json', 'source.monitor-interval' = '1 s'"
        script = f"CREATE TABLE src ({COLUMNS} sent TIMESTAMP_LTZ(3)) WITH ({source}); CREATE MATERIALIZED VIEW orders AS TABLE src;"
        job = json.loads(self.completed("submit", self.script(f"{name}.sql", script), "--json").stdout)["id"]
        query = f"SELECT COUNT(*) FROM job_{job}.orders"
        self.wait_until(lambda: f'[["{len(rows)}"]]' in self.weir("query", "--json", query, status=None), "the view")

    def setUp(self):
        super().setUp()
        [address] = free_addresses(1)
        self.url = f"postgresql://me@{address}/weir"
        self.start_nodes(1, "--postgres", address)
        self.submit_orders("first", ROWS)

    def test_weir_answers_as_postgresql_does(self):
        database = Database()
        values = ", ".join("(" + ", ".join("NULL" if value is None else f"'{value}'" for value in row) + ")" for row in ROWS)
        columns = COLUMNS.replace("STRING", "text").replace("DOUBLE", "float8")
        database.run(f"CREATE TABLE orders ({columns} sent timestamptz(3)); INSERT INTO orders VALUES {values}")
        cases = [*LISTS, *UNTYPED, *TIMES, *ZONES, *VALUES, *REFUSED]
        reference = answers(f"postgresql://weir:{PASSWORD}@127.0.0.1:{database.port}/postgres", cases)
        for case, found, expected in zip(cases, answers(self.url, cases), reference, strict=True):
            with self.subTest(case):
                self.assertEqual([isinstance(found, str), isinstance(expected, str)], [case in REFUSED] * 2, (found, expected))
                self.assertTrue(case in REFUSED or agree(comparable(found), comparable(expected)), (found, expected))

    def test_a_fraction_is_compared_with_an_integer_exactly(self):
        cases = [select("count(*) FILTER (WHERE qty >= %s), count(*) FILTER (WHERE qty IN (%s, %s))", "['4.5', '4.5', '5.0']")]
        self.assertEqual(answers(self.url, cases), [[["2", "1"]]])

    def test_the_search_path_chooses_among_jobs(self):
        self.submit_orders("second", ROWS[:1])
        count = "SELECT count(*) FROM orders"
        cases = [
            session("SET search_path TO job_1, public", count),
            session("SET search_path = \"$user\", 'job_2', job_1", count),
            session(count, options="-c search_path=job_9,job_2"),
            session("SET search_path TO job_1, public", "SHOW search_path"),
            session("SET SCHEMA 'job_2'", "SELECT current_schema()"),
            session("SET search_path TO job_1", "RESET ALL", count),
        ]
        *found, ambiguous = answers(self.url, cases)
        self.assertEqual(found, [[[text]] for text in ("4", "1", "1", "job_1, public", "job_2")])
        self.assertIn("several jobs have a view", ambiguous)

    def test_connections_set_their_time_zone_and_are_warned_of_other_settings(self):
        def psql(**variables):
            words = ["psql", "-XAt", self.url, "-c", "SELECT sent::date FROM orders WHERE id = 2"]
            done = subprocess.run(words, env={**os.environ, **variables}, capture_output=True, text=True, timeout=SECONDS, check=True)
            return done.stderr + done.stdout

        self.assertEqual(psql(PGTZ="Asia/Tokyo"), "2026-03-02\n")
        self.assertRegex(psql(PGTZ="Mars/Olympus"), "WARNING: .* timezone is ignored: there is no time zone .*\n2026-03-01\n")
        self.assertRegex(psql(PGDATESTYLE="German"), "WARNING: .* datestyle is ignored")

    def test_a_query_over_http_widens_sums_and_keeps_flinks_cast(self):
        items = "SUM(cents), AVG(qty), ROUND(AVG(price)::numeric, 2), MAX(price)::int, CAST(MAX(price) AS INT), '$${a}'"
        rows = json.loads(self.weir("query", "--json", f"SELECT {items} FROM orders WHERE id = ANY('{{1,2}}')"))["rows"]
        self.assertEqual(rows, [["4000000000", "4.5000000000000000", "6.41", "13", "12", "$${a}"]])
        self.assertIn("overflows BIGINT", self.weir("query", "SELECT SUM(id) FROM orders", status=2))
        self.assertIn("which has no fraction", self.weir("sql", self.script("cast.sql", "SELECT 6.41::numeric;")))


if __name__ == "__main__":
    if not os.path.exists(PYTHON) or subprocess.run([PYTHON, "-c", "import psycopg"], check=False).returncode != 0:
        skip("there is no python3-psycopg")
    unittest.main()
