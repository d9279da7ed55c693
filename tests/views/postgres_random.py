"""Seeded random queries in PostgreSQL's dialect over the view `orders` of postgres_reference.py."""

import re

# For each type: its leaves, and its calls, in which <type> stands for an expression. Both are separated by semicolons.
GRAMMAR = {
    "int": (
        "qty; id::int; 0; 2; -3; 11",
        "<int> + <int>; <int> - <int>; <int> * <int>; <int> / nullif(<int>, 0); <int> % 4; abs(<int>); <int> & <int>; length(<text>);"
        "strpos(<text>, <text>); <date> - <date>; <numeric>::int; <bool>::int; cardinality(<array>); array_length(<array>, 1);"
        "array_position(<array>, <text>); extract(<unit> FROM <timestamp>)::int; date_part('<unit>', <timestamptz>)::int;"
        "gcd(<int>, <int>); ~ <int>; width_bucket(<numeric>, -1.5, 20, 7); <float8>::int; ascii(<text>); num_nonnulls(<any>, <text>);"
        "extract(timezone_minute FROM <timestamptz>)::int; extract(isodow FROM <date>)::int; regexp_count(<text>, '[a-z]')",
    ),
    "numeric": (
        "price; 1.5; -0.125; 100.0",
        "<numeric> + <int>; <numeric> - <numeric>; <numeric> * <numeric>; round(<numeric> / 7, 3); round(<numeric>, 1); floor(<numeric>);"
        "trunc(<numeric>, 1); <numeric> % 3; -<numeric>; extract(epoch FROM <interval>); extract(hour FROM <interval>);"
        "extract(second FROM <timestamp>); extract(epoch FROM <time>); ceil(<numeric>); abs(<numeric>); sign(<numeric>); div(<numeric>, 2);"
        "round(<numeric>, -1); <numeric>::numeric(14, 1); nullif(<int>, 0.0); coalesce(<int>, <numeric>); round(<float8>::numeric, 2)",
    ),
    "float8": ("part; 0.5::float8", "<float8> * <int>; <float8> + <numeric>; sqrt(abs(<float8>)); round(<float8>); <float8> ^ 2"),
    "text": (
        "shop; tags[1]; 'a'::text; ''::text; ' o,r '::text",
        "<text> || <text>; <text> || <int>; upper(<text>); trim(<text>); left(<text>, <int>); substr(<text>, <int>, 2); md5(<text>);"
        "replace(<text>, <text>, <text>); split_part(<text>, <text>, 2); concat(<text>, <bool>, <date>); concat_ws(<text>, <int>, <text>);"
        "array_to_string(<array>, <text>); <array>[<int>]; <array>::text; <interval>::text; <timestamptz>::text; quote_literal(<text>);"
        "quote_ident(<text>); format('%s %L', <int>, <text>); to_char(<timestamptz>, 'IYYY-IW Dy FMDD Mon HH12:MI am OF');"
        "to_char(<numeric>, 'FM9,990.09'); to_char(<numeric>, '999.9'); to_json(<array>) ->> 0; rtrim(<text>, <text>); repeat(<text>, qty);"
        "to_char(<numeric>, '<digits>'); to_char(<int>, '<digits>'); to_char(<timestamp>, '<field> <field>'); <jsonb> ->> 'a';"
        "to_char(<time>, 'HH HH24:MI:SS'); initcap(<text>); lpad(<text>, <int> % 9, <text>); translate(<text>, <text>, <text>);"
        "right(<text>, <int>); substring(<text> FROM '[a-z](.*?)[a-z]'); regexp_replace(<text>, '\\m\\w', '#', 'g'); <jsonb>::text",
    ),
    "bool": (
        "paid; true; false",
        "<bool> AND <bool>; <bool> OR <bool>; NOT <bool>; <bool> IS NOT TRUE; <any> = <any>; <any> < <any>; <any> IS NULL;"
        "<any> IS DISTINCT FROM <any>; <any> BETWEEN <any> AND <any>; <any> NOT IN (<any>, <any>); <int> >= <numeric>;"
        "<date> <= <timestamptz>; <text> ILIKE '%R_'; <text> ~ '^[a-z]'; <text> = ANY(<array>); <text> > ALL(<array>); <array> @> <array>;"
        "<array> && <array>; starts_with(<text>, <text>); <jsonb> @> <jsonb>; <jsonb> ? <text>; <jsonb> ?& <array>; <jsonb> < <jsonb>;"
        "(<date>, <date>) OVERLAPS (<date>, <date>); (<int>, <text>) >= (<int>, <text>); (<int>, <bool>) = (<int>, <bool>);"
        "<array> < <array>; <text> LIKE '%r%'; <any> = ANY(ARRAY[<any>, <any>]); <float8> = <numeric>;"
        "<timestamp> IN (<date>, <timestamp>)",
    ),
    "date": (
        "d; date '2024-02-29'",
        "<date> + <int> % 400; <timestamp>::date; date(<timestamptz>); <timestamptz>::text::date;"
        "to_char(<date>, 'Mon DD, YYYY')::date; to_date(to_char(<date>, 'IYYY-IW-ID'), 'IYYY-IW-ID')",
    ),
    "time": ("t; time '23:30:00.5'", "<time> + interval '90 min'; date_trunc('second', <timestamptz>)::time; <time>::time(0)"),
    "jsonb": (
        """to_jsonb(tags); '{"a": [1, -2.5], "Cork": null}'::jsonb; '"a"'::jsonb; '[5, "a", {}]'::jsonb""",
        "to_jsonb(<int>); to_jsonb(<text>); <jsonb> || <jsonb>; <jsonb> -> 'a'; <jsonb> -> <int>; jsonb_build_object('a', <jsonb>);"
        "jsonb_build_array(<jsonb>, <bool>, <text>) - <text>; jsonb_build_array(<int>, <date>) - <int>; <jsonb> #> '{a,1}'",
    ),
    "timestamp": (
        "ts; timestamp '2026-03-29 02:30:00.000017'",
        "<timestamp> + <interval>; <date> - <interval>; date_trunc('<unit>', <timestamp>); <timestamptz> AT TIME ZONE 'America/St_Johns';"
        "<timestamp>::timestamp(0); <date> + <time>; <timestamptz>::timestamp; to_char(<timestamp>, 'DD-Mon-YYYY HH:MI PM')::timestamp",
    ),
    "timestamptz": (
        "sent; timestamptz '2026-03-28 02:30+01'",
        "<timestamptz> - <interval>; date_trunc('<unit>', <timestamptz>); <timestamp> AT TIME ZONE 'Europe/Berlin'; <date>::timestamptz;"
        "date_bin('90 min', <timestamptz>, '1800-01-01 00:00:00.5Z'); to_timestamp(<int>); <timestamptz>::text::timestamptz;"
        "coalesce(<timestamp>, <timestamptz>); CASE <int> WHEN 5 THEN <date> ELSE <timestamptz> END",
    ),
    "interval": (
        "interval '1 day'; interval '25 hours'; interval '1 mon -2 days 03:04:05.6'; interval '-1.5 weeks'; t::interval",
        "<interval> + <interval>; -<interval>; <interval> * 1.5; <interval> / 7; <timestamp> - <timestamp>; <timestamptz> - <timestamptz>;"
        "age(<timestamp>, <timestamp>); justify_hours(<interval>); justify_days(<interval>); justify_interval(<interval>);"
        "<interval>::interval(0); <interval>::text::interval; <time> - <time>; age(<timestamptz>, <timestamptz>)",
    ),
    "array": (
        "tags; '{a,NULL}'::text[]",
        "ARRAY[<text>, <text>]; <array> || <array>; <array> || <text>; <text> || <array>; <array>[<int>:2]; array_remove(<array>, <text>);"
        "string_to_array(<text>, <text>); array_replace(<array>, <text>, <text>); <array>::text::text[]",
    ),
}
SCALARS = [name for name in GRAMMAR if name not in ("array", "jsonb")]
CHOICES = ["CASE WHEN <bool> THEN <any> ELSE <any> END", "coalesce(<any>, <any>)", "nullif(<any>, <any>)", "greatest(<any>, <any>)"]
WORDS = {
    "unit": "minute;hour;day;week;month;quarter;year;century",
    "digits": "9;0999;FM999.99;S9G999D0;990.999S;FM9999MI;99.9PR;SG9 999;FM0.09;FMS999;9,909;FM.99;99.",
    "field": "YYYY;Y;Month;FMmonth;DDth;DDD;Day;WW;W;Q;J;SSSS;FF2;a.m.;FMHH;IY",
    "join": "JOIN;LEFT JOIN;RIGHT JOIN;FULL JOIN",
    "set": "UNION;INTERSECT;EXCEPT;INTERSECT ALL;EXCEPT ALL",
    "frame": "UNBOUNDED PRECEDING;2 PRECEDING;BETWEEN 1 FOLLOWING AND 3 FOLLOWING;BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING",
}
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
    "SELECT id, <jsonb> FROM orders ORDER BY 2, 1",
    "SELECT <int>, <bool> FROM orders <set> SELECT <int>, <bool> FROM orders ORDER BY 1, 2",
    # Without the WITH, PostgreSQL 15 does not sort by a constant key that ROLLUP makes NULL.
    "WITH r AS MATERIALIZED (SELECT <text>, <bool>, count(DISTINCT <float8>), min(<date>) FROM orders WHERE <bool> "
    "GROUP BY ROLLUP (1, 2)) SELECT * FROM r ORDER BY 1, 2, 3, 4",
    "SELECT count(*) FROM (SELECT <any> FROM orders GROUP BY 1) o",
    "SELECT id, n FROM (SELECT id, <any> AS k FROM orders) a <join> (SELECT id AS n, <any> AS k FROM orders) b USING (k) ORDER BY 1, 2",
    "SELECT id, <any> NOT IN (SELECT <any> FROM orders WHERE <bool>) FROM orders ORDER BY 1",
    "SELECT id, lag(<any>) OVER w, last_value(<any>) OVER w, max(<int>) OVER w FROM orders "
    "WINDOW w AS (ORDER BY id ROWS <frame>) ORDER BY 1",
    "SELECT id, sum(<numeric>) OVER (ORDER BY <int> DESC RANGE <frame>), count(*) OVER (PARTITION BY <any>) FROM orders ORDER BY 1",
    "SELECT id, count(*) OVER (ORDER BY date_trunc('day', <timestamptz>) RANGE '27 days' PRECEDING) FROM orders ORDER BY 1",
]


def filled(chance, template, depth, any_type):
    return re.sub(r"<(\w+)>", lambda slot: expression(chance, any_type if slot[1] == "any" else slot[1], depth), template)


def expression(chance, kind, depth):
    if kind in WORDS:
        return chance.choice(WORDS[kind].split(";"))
    leaves, calls = ([part.strip() for part in text.split(";")] for text in GRAMMAR[kind])
    if depth == 0 or (depth < 3 and chance.random() < 0.25):
        return f"({chance.choice([leaves[0], *leaves])})"
    if chance.random() < 0.15:
        return f"({filled(chance, chance.choice(CHOICES), depth - 1, kind)})"
    return f"({filled(chance, chance.choice(calls), depth - 1, chance.choice(SCALARS))})"


def random_session(chance):
    zone = chance.choice(["UTC", "Europe/Berlin", "Asia/Kathmandu"])
    return [f"SET TIME ZONE '{zone}'", filled(chance, chance.choice(QUERIES), 3, chance.choice(SCALARS))]
