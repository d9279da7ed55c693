"""Seeded random queries in PostgreSQL's dialect over the view `orders` of postgres_reference.py."""

import re

# For each type: its leaves, and its calls, in which <type> stands for an expression. Both are separated by semicolons.
GRAMMAR = {
    "int": (
        "qty; id::int; 0; 2; -3; 11",
        "<int> + <int>; <int> - <int>; <int> * <int>; <int> / nullif(<int>, 0); <int> % 4; abs(<int>); <int> & <int>; length(<text>);"
        "strpos(<text>, <text>); <date> - <date>; <numeric>::int; <bool>::int; cardinality(<array>); array_length(<array>, 1);"
        "array_position(<array>, <text>); extract(<unit> FROM <timestamp>)::int; date_part('<unit>', <timestamptz>)::int",
    ),
    "numeric": (
        "price; 1.5; -0.125; 100.0",
        "<numeric> + <int>; <numeric> - <numeric>; <numeric> * <numeric>; round(<numeric> / 7, 3); round(<numeric>, 1); floor(<numeric>);"
        "trunc(<numeric>, 1); <numeric> % 3; -<numeric>; extract(epoch FROM <interval>); extract(hour FROM <interval>)",
    ),
    "float8": ("part; 0.5::float8", "<float8> * <int>; <float8> + <numeric>; sqrt(abs(<float8>)); round(<float8>); <float8> ^ 2"),
    "text": (
        "shop; tags[1]; 'a'::text; ''::text; ' o,r '::text",
        "<text> || <text>; <text> || <int>; upper(<text>); trim(<text>); left(<text>, <int>); substr(<text>, <int>, 2); md5(<text>);"
        "replace(<text>, <text>, <text>); split_part(<text>, <text>, 2); concat(<text>, <bool>, <date>); concat_ws(<text>, <int>, <text>);"
        "array_to_string(<array>, <text>); <array>[<int>]; <array>::text; <interval>::text; <timestamptz>::text; quote_literal(<text>);"
        "quote_ident(<text>); format('%s %L', <int>, <text>); to_char(<timestamptz>, 'IYYY-IW Dy FMDD Mon HH12:MI am OF');"
        "to_char(<numeric>, 'FM9,990.09'); to_char(<numeric>, '999.9'); to_json(<array>) ->> 0; rtrim(<text>, <text>); repeat(<text>, qty)",
    ),
    "bool": (
        "paid; true; false",
        "<bool> AND <bool>; <bool> OR <bool>; NOT <bool>; <bool> IS NOT TRUE; <any> = <any>; <any> < <any>; <any> IS NULL;"
        "<any> IS DISTINCT FROM <any>; <any> BETWEEN <any> AND <any>; <any> NOT IN (<any>, <any>); <int> >= <numeric>;"
        "<date> <= <timestamptz>; <text> ILIKE '%R_'; <text> ~ '^[a-z]'; <text> = ANY(<array>); <text> > ALL(<array>); <array> @> <array>;"
        "<array> && <array>; starts_with(<text>, <text>)",
    ),
    "date": ("d; date '2024-02-29'", "<date> + <int> % 400; <timestamp>::date; date(<timestamptz>)"),
    "timestamp": (
        "ts; timestamp '2026-03-29 02:30:00.000017'",
        "<timestamp> + <interval>; <date> - <interval>; date_trunc('<unit>', <timestamp>); <timestamptz> AT TIME ZONE 'America/St_Johns'",
    ),
    "timestamptz": (
        "sent; timestamptz '2026-03-28 02:30+01'",
        "<timestamptz> - <interval>; date_trunc('<unit>', <timestamptz>); <timestamp> AT TIME ZONE 'Europe/Berlin'; <date>::timestamptz;"
        "date_bin('90 min', <timestamptz>, '1800-01-01 00:00:00.5Z'); to_timestamp(<int>)",
    ),
    "interval": (
        "interval '1 day'; interval '25 hours'; interval '1 mon -2 days 03:04:05.6'; interval '-1.5 weeks'; t::interval",
        "<interval> + <interval>; -<interval>; <interval> * 1.5; <interval> / 7; <timestamp> - <timestamp>; <timestamptz> - <timestamptz>;"
        "age(<timestamp>, <timestamp>); justify_hours(<interval>)",
    ),
    "array": (
        "tags; '{a,NULL}'::text[]",
        "ARRAY[<text>, <text>]; <array> || <array>; <array> || <text>; <text> || <array>; <array>[<int>:2]; array_remove(<array>, <text>);"
        "string_to_array(<text>, <text>)",
    ),
}
SCALARS = [name for name in GRAMMAR if name != "array"]
CHOICES = ["CASE WHEN <bool> THEN <any> ELSE <any> END", "coalesce(<any>, <any>)", "nullif(<any>, <any>)"]
UNITS = ["minute", "hour", "day", "week", "month", "quarter", "year", "century"]
QUERIES = [
    *["SELECT id, <any>, <text>, <bool> FROM orders ORDER BY id"] * 3,
    "SELECT id, <array> FROM orders WHERE <bool> ORDER BY <any> DESC, 1 LIMIT 4 OFFSET 1",
    "SELECT <bool>, count(<any>), sum(<int>), avg(<numeric>), max(<timestamp>), bool_or(<bool>) FROM orders GROUP BY 1 ORDER BY 1",
    "SELECT string_agg(<text>, ',' ORDER BY <any>, id), avg(<interval>), array_agg(DISTINCT <int>) FILTER (WHERE <bool>) FROM orders",
    "SELECT DISTINCT ON (1) <int>, id FROM orders ORDER BY 1, <any>, 2",
    "SELECT id, rank() OVER (ORDER BY <any>), sum(<int>) OVER (PARTITION BY <bool> ORDER BY id) FROM orders ORDER BY id",
    "SELECT id, <int> IN (SELECT <int> FROM orders), (SELECT min(<text>) FROM orders WHERE <int> < o.qty) FROM orders o ORDER BY 1",
    "SELECT id, k FROM orders LEFT JOIN (SELECT <int> AS k FROM orders) r ON k = <int> ORDER BY 1, 2",
    "SELECT <text> FROM orders UNION SELECT unnest(<array>) FROM orders ORDER BY 1",
]


def filled(chance, template, depth, any_type):
    return re.sub(r"<(\w+)>", lambda slot: expression(chance, any_type if slot[1] == "any" else slot[1], depth), template)


def expression(chance, kind, depth):
    if kind == "unit":
        return chance.choice(UNITS)
    leaves, calls = ([part.strip() for part in text.split(";")] for text in GRAMMAR[kind])
    if depth == 0 or (depth < 3 and chance.random() < 0.25):
        return f"({chance.choice([leaves[0], *leaves])})"
    if chance.random() < 0.15:
        return f"({filled(chance, chance.choice(CHOICES), depth - 1, kind)})"
    return f"({filled(chance, chance.choice(calls), depth - 1, chance.choice(SCALARS))})"


def random_session(chance):
    zone = chance.choice(["UTC", "Europe/Berlin", "Asia/Kathmandu"])
    return [f"SET TIME ZONE '{zone}'", filled(chance, chance.choice(QUERIES), 3, chance.choice(SCALARS))]
