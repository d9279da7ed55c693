#!/usr/bin/env python3
"""The same statements, parameters and session settings over the same rows, on PostgreSQL and in both dialects of the port."""

import json
import os
import re
import subprocess
import unittest

from nodes import ClusterTest, free_addresses
from postgres_reference import ReferenceServer
from run import SECONDS
from servers import PASSWORD, skip

PYTHON = "/usr/bin/python3"  # the one that Debian's psycopg is for
COLUMNS = "id BIGINT, shop STRING, qty INT, cents INT, price DECIMAL(8, 2), part DOUBLE, paid BOOLEAN, ts TIMESTAMP(3), d DATE, t TIME(3), "
ROWS = [
    (1, "Cork", 4, 2_000_000_000, 12.56, 2.5, True, "2026-03-01 02:00:00", "2026-03-01", "02:00:00", "2026-03-01 02:00:00Z"),
    (2, 'a "b", \\c', 5, 2_000_000_000, 0.25, -3.5, False, "2026-03-01 20:00:00.25", "2026-03-02", "20:00:00", "2026-03-01 20:00:00Z"),
    (2**62, "NULL", 7, -1, -2.5, 0.506, True, "2026-07-01 00:00:00", "2026-07-01", "00:00:01", "2026-07-01 23:30:00Z"),
    (2**62 + 1, None, None, None, None, None, None, None, None, None, None),
]
EDGES = [
    (3, "ärB_x% 😀\n.", -7, 0, 0, "NaN", False, "1969-07-01 10:20:30.5", "1969-07-01", "23:59:59.5", "2026-03-28 12:00:00Z"),
    (4, "", 0, 1, 1, 1e-7, True, "2026-10-25 02:30:00", "2026-10-25", "00:00:10", "2026-10-25 00:30:00Z"),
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
            print(json.dumps([[None if value is None else value.decode() for value in row] for row in rows]))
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
    where("sha256('a'), (d, d + 1) OVERLAPS (date '2026-03-02', date '2026-03-03'), regexp_substr('ab', 'a.*?')"),
    where("to_date('2026-03-01', 'YYYY-MM-DD'), extract(hour FROM interval '36 hours'), ts + interval '1 month' * 1.5"),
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
# Functions and operators that Flink defines differently. They run over ROWS and EDGES.
FUNCTIONS = [
    *(
        where(f"shop {test} %s", repr([pattern]))
        for test in ("LIKE", "ILIKE")
        for pattern in (r"%\_x\%%", r"%\\_", r"\C%k", "Ä%😀_.", "%_")
    ),
    *(where("shop SIMILAR TO %s", repr([pattern])) for pattern in ("C.rk", r"%\_x%😀_.", "(C|N)[[:alpha:]]+", r"\w{4}")),
    where(r"shop LIKE '_ \"b\", \c' ESCAPE '', shop LIKE 'C_r!k' ESCAPE '!'"),
    *(where(f"substr(shop, {n}), substring(shop FROM {n} FOR 3), left(shop, {n}), right(shop, {n})") for n in ("0", "-1", "2", "qty")),
    where("lpad(shop, 12, '*😀'), rpad(shop, qty, 'ab'), lpad(shop, 7, ''), replace(shop, '', 'x'), replace(shop, '', NULL)"),
    where("overlay(shop PLACING '😀' FROM 3), overlay(shop PLACING 'x' FROM 9 FOR 0), translate(shop, 'o', NULL), initcap(shop)"),
    where("ascii(shop), chr(8364 + qty), concat(shop, NULL, qty, paid, part, ts), upper(shop), position('' IN shop), reverse(shop)"),
    where(r"regexp_replace(shop, '[a-z]', 'X'), regexp_replace(shop, '(O)|(\w)$', '<\1\2\&\\\x>', 'gi')"),
    where(r"regexp_count(shop, '.'), regexp_count(shop, 'o*'), regexp_instr(shop, '\.'), regexp_substr(shop, '[[:upper:]&]\D|\yb')"),
    where("greatest(qty, 1), least(qty, NULL, 2), greatest(ts, '2026-03-02'), least(shop, 'D'), greatest(part, 1), least(NULL, NULL)"),
    where("round(part), floor(qty) / 2, sign(qty) / 2, round(qty, -1) / 4, log(abs(part)), sqrt(abs(qty)), 1 / part, power(qty, 2)"),
    where(
        "part > 1, part = part, part < 'NaN', part IN ('NaN', 2.5), part = 2.5, part::real = part, part::real * 3, part BETWEEN 0 AND NULL"
    ),
    where("least(d, ts), coalesce(d, sent), greatest(ts, sent), nullif(part::real, 0.506), coalesce(qty, price), least(qty, part)"),
    where("(qty, price) <> (4, NULL), (part * 1234567)::real::text, (cents + 0.5)::real::numeric"),
    where("array_position(ARRAY[qty, 5], 4), array_position(ARRAY[1, qty], NULL), (array_append(ARRAY['a'], 'bc'))[2]"),
    where("first_value(qty) OVER (ORDER BY id DESC), last_value(shop) OVER (ORDER BY id), lag(qty, 1, 0.5) OVER (ORDER BY id)"),
    where("last_value(qty) OVER (ORDER BY id ROWS 1 PRECEDING), first_value(shop) OVER (ORDER BY id DESC ROWS 1 PRECEDING)"),
    *(
        session(f"SELECT {first} FROM orders {operation} SELECT {second} FROM orders ORDER BY 1", options="-c timezone=Europe/Berlin")
        for operation, first, second in (
            *((operation, "part::real", "part") for operation in ("UNION", "UNION ALL", "INTERSECT", "EXCEPT")),
            ("UNION", "price", "part::real"),
            ("UNION", "ts", "sent"),
        )
    ),
    session("SELECT x FROM (VALUES (0.506::real), (0.123456789012::float8)) AS v (x) ORDER BY x"),
    where("lag(part::real, 1, part) OVER (ORDER BY id), (array_append(ARRAY[part::real], part / 3))[2], (ARRAY[part::real, part / 3])[2]"),
    session("SELECT qty, rank() OVER (ORDER BY qty DESC), stddev(price) OVER () FROM orders ORDER BY qty"),
    *(
        where(items, options=f"-c timezone={zone}")
        for zone in ("Europe/Berlin", "Asia/Tokyo")
        for items in (
            *(
                ", ".join(f"extract({unit} FROM {column})" for unit in units.split())
                for column in ("ts", "sent")
                for units in ("epoch hour minute second millisecond microsecond", "day dow isodow doy week quarter year decade century")
            ),
            "extract(epoch FROM d), extract(second FROM t), extract(hour FROM ts) / 4",
            "d + interval '12 hours', d - interval '1 minute', interval '1 month' + d, ts::timestamptz, ts = sent",
            "sent + interval '1 day', sent + interval '24 hours', sent - interval '1 month', sent - qty * interval '1 week'",
            "ts::text || '|', sent::text || '|', t::text || '|', part::text || '|'",
        )
    ),
]
# Weir rejects these with a message that has the given words, although PostgreSQL answers.
UNSUPPORTED = {
    "SELECT shop::char(6) = 'Cork' FROM orders": "padding",
    "SELECT json_object('{a,b}', '{1,2}')": "json_object of arrays",
    "SELECT json_object(ARRAY['a'], ARRAY[shop]) FROM orders": "json_object of arrays",
    "SELECT (qty, shop) IS NULL FROM orders": "fields of a row",
    "SELECT regexp_substr('ab', 'a|ab')": "longest match",
    "SELECT regexp_substr('ab', 'a+.*?')": "non-greedy",
    r"SELECT regexp_count('a b', '\b')": r"support \b",
}
REFUSED = [
    *map(select, ("sqrt(-qty)", "ln(qty - 4)", "part / 0", "substr(shop, 1, -1)", "chr(0)", "regexp_count(shop, '(')")),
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
    return value if value.endswith("|") else re.sub(r"(:\d\d)(?:\.0+|(\.\d*[1-9])0*)\b", r"\1\2", value)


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
        self.start_nodes(1, "--postgres", address, "--postgres-dialect", "legacy")
        self.submit_orders("first", ROWS)

    def test_weir_answers_as_postgresql_does(self):
        database = ReferenceServer()
        columns = COLUMNS.replace("STRING", 'text COLLATE "C.utf8"').replace("DOUBLE", "float8")
        database.run(f"CREATE TABLE orders ({columns} sent timestamptz(3))")
        self.insert_and_compare(database, ROWS, [*LISTS, *UNTYPED, *TIMES, *ZONES, *VALUES, *REFUSED])
        self.submit_orders("second", ROWS + EDGES)
        self.insert_and_compare(database, EDGES, [(f"{options} -c search_path=job_2,public", *rest) for options, *rest in FUNCTIONS])
        for found, words in zip(
            answers(self.url, [session(query, options="-c search_path=job_2") for query in UNSUPPORTED]), UNSUPPORTED.values(), strict=True
        ):
            self.assertIn(words, found)

    def insert_and_compare(self, database, rows, cases):
        values = ", ".join("(" + ", ".join("NULL" if value is None else f"'{value}'" for value in row) + ")" for row in rows)
        database.run(f"INSERT INTO orders VALUES {values}")
        reference = answers(f"postgresql://weir:{PASSWORD}@127.0.0.1:{database.port}/postgres", cases)
        in_both = cases + [(f"{options} -c weir.dialect=postgres", *rest) for options, *rest in cases]
        for case, sent, found, expected in zip(cases * 2, in_both, answers(self.url, in_both), reference * 2, strict=True):
            with self.subTest(sent):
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
        found = answers(self.url, cases)
        self.assertEqual(found, [[[text]] for text in ("4", "1", "1", "job_1, public", "job_2", "4")])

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
