"""The scripts that restore_paths.py edits. {a|b} is a choice. Each case has its own copy of the names t, d and m."""

from typing import NamedTuple

COLUMNS = "k INT, v INT, w INT, s STRING, xs ARRAY<INT>, ys ARRAY<INT>, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts"


class Case(NamedTuple):
    relation: str  # the subclass of Relation for which it exists
    query: str = "SELECT k, v + CHAR_LENGTH(s) AS x FROM t"  # gives the columns k and x
    columns: str = COLUMNS
    options: str = ""
    sink_options: str = ""
    definitions: str = ""
    key: str = ""  # of the sink
    statement: str = "SELECT k, SUM(x), COUNT(*) FROM (QUERY) GROUP BY k"
    can_backfill: bool = True


FAST = [
    Case("Calc", "SELECT k, {v|w|v + 1} AS x FROM t {|AS other} WHERE {v > 2 AND w > 1|w > 1 AND v > 2|v > 4}"),
    Case("Values", "SELECT k, v * f AS x FROM t JOIN (VALUES (0, {2|10}), ({1|2}, 3)) AS {c|e}(i, f) ON k = i"),
    Case("Unnest", "SELECT k, 1 AS x FROM t {|LEFT} JOIN UNNEST({xs|ys|SPLIT(s, '-')|SPLIT(s, '+')}) AS u(e) ON TRUE"),
    Case("Unnest", "SELECT k, v AS x FROM t {|CROSS JOIN UNNEST(xs) AS u(e)}"),
    Case("WindowTable", "SELECT k, v AS x FROM TABLE(HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '{1|2}' SECOND, INTERVAL '{2|4}' SECOND))"),
    Case(
        "GroupBy",
        "SELECT k, {MAX|MIN}(v) AS x FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '{4|6}' SECOND)) "
        "GROUP BY k, window_start, window_end",
    ),
    Case("UnionAll", "SELECT k, v AS x FROM t UNION ALL SELECT k, {w|-w} FROM t {|UNION ALL SELECT k, v FROM t}"),
    Case("GroupBy", "SELECT k, {SUM|MAX}({v|w}) AS x FROM t GROUP BY {k, s|s, k|k} HAVING COUNT(*) > {0|1}"),
    Case("SetCopies", "SELECT k, SUM(v) AS x FROM t GROUP BY GROUPING SETS ((k, w), (k){|, (k)|, (w)})"),
    Case("Join", "SELECT a.k, b.{v|w} AS x FROM t a {|LEFT} JOIN t b ON {a.k = b.k|b.k = a.k} AND a.v {<|>} b.w"),
    Case("MultiwayJoin", "SELECT a.k, c.v AS x FROM t a JOIN t b ON a.k = b.k JOIN t c ON b.k = c.k WHERE a.v + b.v {<|>} c.w"),
    Case(
        "StarJoin",
        "SELECT /*+ BROADCAST(b, c) */ a.k, {b|c}.v AS x FROM t a LEFT JOIN t b ON a.v = b.w {|LEFT} JOIN t c ON a.{w|k} = c.v",
    ),
    Case(
        "SharedIndex",
        "SELECT a.k, b.{w|k} AS x FROM t a LEFT JOIN t b ON a.w = b.v UNION ALL SELECT a.k, b.w FROM t a {|LEFT} JOIN t b ON a.k = b.v",
    ),
    Case("Join", "SELECT a.k, b.v AS x FROM t a JOIN t b ON a.k = b.k AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '{2|5}' SECOND"),
    Case("Join", "SELECT k, v AS x FROM t WHERE v {|NOT} IN (SELECT {w|k} FROM t)"),
    Case("SetRelation", "SELECT k, v AS x FROM t {INTERSECT|EXCEPT} {|ALL} SELECT k, {w|w + 1} FROM t"),
    Case(
        "RankedRows",
        "SELECT k, v AS x FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY v {ASC|DESC}) AS n FROM t) WHERE n <= {1|2}",
    ),
    Case("OverWindow", "SELECT k, SUM({v|w}) OVER (PARTITION BY k ORDER BY ts ROWS BETWEEN {1|2} PRECEDING AND CURRENT ROW) AS x FROM t"),
    Case(
        "PatternMatch",
        "SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES {a|b}.v AS x PATTERN (a b) DEFINE b AS b.v > {2|5})",
    ),
    Case("GroupBy", "SELECT k, SUM({v|w}) AS x FROM t GROUP BY k, SESSION(ts, INTERVAL '{2|4}' SECOND)"),
    Case(
        "RankedRows",
        "SELECT k, v AS x FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k {|, s} ORDER BY ts {ASC|DESC}) AS n FROM t) WHERE n = 1",
    ),
    Case(
        "TemporalRelation",
        "SELECT k, v AS x FROM t WHERE TO_TIMESTAMP_LTZ({v|w} * 10000000000, 0) {<|>} NOW() + INTERVAL '999' YEAR(3)",
        definitions="SET 'weir.temporal-filters' = 'true';",
    ),
    Case("ToChangelog", "SELECT k, x FROM TO_CHANGELOG(input => TABLE (SELECT k, {v|w} AS x FROM t WHERE v > {1|4}))"),
    Case(
        "WithPrimaryKey",
        # Versions from a deduplication would depend on the order in which the files are read.
        "WITH r AS (SELECT * FROM WITH_PRIMARY_KEY(TABLE (SELECT k, w, ts FROM t WHERE k IS NOT NULL) PARTITION BY (k))) "
        "SELECT a.k, b.w {+|-} a.v AS x FROM t a {|LEFT} JOIN r FOR SYSTEM_TIME AS OF a.ts b ON a.{k|v} = b.k",
    ),
    Case("Scan", columns=COLUMNS.replace("v INT, w INT", "{v INT, w INT|w INT, v INT}")),
    Case("Scan", options=", 'csv.null-literal' = '{none|a}', 'csv.ignore-parse-errors' = '{true|false}'"),
    Case("Scan", options=", 'csv.quote-character' = '{\"|_}'"),
    Case("Scan", options=", 'source.path.regex-pattern' = '{.*|.*[13].csv}'"),
]

LOOKED_UP = "(SELECT *, PROCTIME() AS seen FROM t) a {|LEFT} JOIN d FOR SYSTEM_TIME AS OF a.seen b"
WINDOWS = "SELECT k, MAX(v) AS x FROM t GROUP BY k, TUMBLE(ts, INTERVAL '4' SECOND)"
FURTHER = [
    Case(
        "Join",
        "SELECT k, b.{p|q} AS x FROM " + LOOKED_UP + " ON a.{k|v} = b.i {|AND b.p > 10}",
        definitions="CREATE TABLE d (i INT, {p INT, q INT|q INT, p INT}) WITH (FIXED_FILE);",
        can_backfill=False,
    ),
    Case(
        "Join",
        "SELECT k, b.p AS x FROM " + LOOKED_UP + " ON a.{k|v} = b.i",
        definitions="CREATE TABLE d (i INT, p INT) WITH ('connector' = 'http', 'format' = 'json', 'url' = 'SERVER/{short|longer}');",
        can_backfill=False,
    ),
    Case(
        "Join",
        "SELECT a.k, b.w AS x FROM (SELECT k, MIN(v) AS v FROM t GROUP BY k) a JOIN t b ON a.k = b.k "
        "WHERE {a.v IN (SELECT w FROM t WHERE k = 1)|TRUE} {|AND b.w IN (SELECT k FROM t)}",
    ),
    Case("Join", "SELECT k, CASE WHEN v {|NOT} IN (SELECT {w|k} FROM t) THEN 1 ELSE 2 END AS x FROM t"),
    Case(
        "Unnest",
        "SELECT k, e AS x FROM t {|LEFT} JOIN LATERAL TABLE({below|twice}({v|w|v + 1})) AS {u|other}(e) ON TRUE",
        definitions="CREATE FUNCTION below AS 'code_of_edits.below' LANGUAGE PYTHON USING ARTIFACT 'code_of_edits.py';"
        "CREATE FUNCTION twice AS 'code_of_edits.twice' LANGUAGE PYTHON USING ARTIFACT 'code_of_edits.py';",
    ),
    Case(
        "Unnest",
        "SELECT k, e AS x FROM t, LATERAL TABLE(m(v)) AS u(e)",
        definitions="CREATE FUNCTION m AS 'code_of_edits.{below|twice}' LANGUAGE PYTHON USING ARTIFACT 'code_of_edits.py';",
    ),
    Case(
        "Calc",
        "SELECT k, m(v) AS x FROM t",
        definitions="CREATE FUNCTION m AS 'code_of_edits.{square|negative}' LANGUAGE PYTHON USING ARTIFACT 'code_of_edits.py';",
    ),
    Case(
        "OverWindow",
        "SELECT k, m(v) OVER (PARTITION BY k ORDER BY ts) AS x FROM t",
        definitions="CREATE FUNCTION m AS 'code_of_edits.{least|greatest}' LANGUAGE PYTHON USING ARTIFACT 'code_of_edits.py';",
    ),
    # Each key is within one file, since the order of files is not defined.
    Case(
        "Apply",
        "SELECT k, CAST(100 * prediction AS INT) AS x FROM LINEAR_REGRESSION(TABLE (SELECT k, v, w, ms / 120000 AS f FROM t) "
        "PARTITION BY f, features => DESCRIPTOR({v|k}), label => DESCRIPTOR(w), rate => {0.01|0.02})",
    ),
    Case(
        "OnConflict",
        "SELECT CAST(ms / 2000 AS INT) AS k, {v|w} AS x FROM t",
        key=", PRIMARY KEY (k) NOT ENFORCED",
        statement="SELECT k, x, 1 FROM (QUERY) ON CONFLICT DO NOTHING",
        can_backfill=False,  # the sink is append-only
    ),
    Case(
        "ServerCallRelation",
        "SELECT k, CAST(y[1] AS INT) AS x FROM ML_PREDICT(TABLE (SELECT k, s, REPEAT(s, 2) AS z FROM t), MODEL m, DESCRIPTOR({s|z}))",
        definitions="CREATE MODEL m INPUT (s STRING) OUTPUT (y ARRAY<FLOAT>) WITH ('provider' = 'openai', "
        "'endpoint' = 'SERVER/v1/embeddings', 'api-key.from-environment' = 'MODEL_KEY', 'model' = '{short|longer}');",
        can_backfill=False,
    ),
    Case(
        "FromChangelog",
        "SELECT k, v AS x FROM FROM_CHANGELOG(TABLE (SELECT k, {v|w} AS v, s AS op FROM t), "
        "op_mapping => MAP['{a|a-b}', 'INSERT', 'never', 'DELETE'], error_handling => 'SKIP')",
    ),
    Case(
        "SortedByTime",
        "SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts, ms {ASC|DESC} MEASURES a.v AS x PATTERN (a b) DEFINE b AS b.v >= 0)",
        columns=COLUMNS.replace("(ms, 3)", "(ms / 6000 * 6000, 3)") + " - INTERVAL '1' SECOND",
    ),
    Case(
        "WithWatermark",
        "SELECT k, MAX(v) AS x FROM WITH_WATERMARK(TABLE (SELECT k, v, TO_TIMESTAMP_LTZ(ms + {0|2000}, 3) AS e FROM t "
        "WHERE ms < 240000), "  # one file, since the order of files would decide which rows are late
        "on_time => DESCRIPTOR(e), delay_ms => {0|1000}) GROUP BY k, TUMBLE(e, INTERVAL '4' SECOND)",
    ),
    Case(
        "WindowTable",
        "SELECT k, SECOND(window_end) AS x FROM TABLE(SESSION(TABLE t PARTITION BY {k|s}, DESCRIPTOR(ts), INTERVAL '{2|4}' SECOND))",
    ),
    Case("RankedRows", "SELECT k, v AS x FROM t ORDER BY {v|w} DESC, ms LIMIT {3|5} OFFSET {0|1}"),
    Case("GroupBy", "SELECT k, COUNT({|DISTINCT} v) {|FILTER (WHERE w > 3)} AS x FROM t GROUP BY k"),
    Case("Scan", WINDOWS, columns=COLUMNS.replace("(ms, 3)", "(ms {|+ 2000}, 3)") + " {|- INTERVAL '1' SECOND}"),
    Case(
        "Scan",
        WINDOWS,
        options=", 'scan.watermark.lateness' = '{per-split|combined}', 'scan.watermark.idle-timeout' = '{1|2} h'",
        can_backfill=False,
    ),
    Case("Scan", columns=COLUMNS.replace("v INT", "u {INT|BIGINT}, v AS u {+|*} 2")),
    Case("Scan", "SELECT k, ASCII(f) AS x FROM t", columns=COLUMNS + ", f STRING METADATA FROM 'file.{name|path}' VIRTUAL"),
    Case("Scan", "SELECT k, CHAR_LENGTH(s) AS x FROM t /*+ OPTIONS('csv.escape-character' = '{+|-}') */"),
    Case("Scan", options="{|, 'csv.field-delimiter' = ','} {|, 'scan.parallelism' = '1'}"),
    Case("Sink", sink_options="{|, 'sink.rolling-policy.file-size' = '1MB'} {|, 'debezium-json.encode.ignore-null-fields' = 'true'}"),
]
FUNCTIONS = """
from collections.abc import Iterator
from pyflink.table import AggregateFunction
from pyflink.table.udf import udaf

class Extreme(AggregateFunction):
    def __init__(self, choose): self.choose = choose
    def create_accumulator(self): return []
    def accumulate(self, values, n): values.append(n)
    def get_value(self, values): return self.choose(values, default=None)

least, greatest = (udaf(Extreme(choose), result_type="INT", accumulator_type="ARRAY<INT>") for choose in (min, max))

def square(n: int) -> int:
    return n * n

def negative(n: int) -> int:
    return -n

def below(n: int) -> Iterator[int]:
    yield from range(n)

def twice(n: int) -> Iterator[int]:
    yield from (n, n)
"""

BATCH = [
    Case("HashGroupBy", "SELECT k, {SUM|MAX}({v|w}) AS x FROM t {|AS other} GROUP BY k {|, s}"),
    Case("HashGroupBy", "SELECT k, COUNT({|DISTINCT} v) AS x FROM t GROUP BY {ROLLUP|CUBE} (k, w)"),
    Case("FinalRelation", "SELECT k, v AS x FROM t ORDER BY {v|w} DESC, ms LIMIT {3|5}"),
    Case("Join", "SELECT a.k, b.{v|w} AS x FROM t a {|LEFT|FULL} JOIN t b ON {a.k = b.k|b.k = a.k} AND a.v {<|>} b.w"),
    Case("Join", "SELECT k, v AS x FROM t a WHERE {|NOT} EXISTS (SELECT 1 FROM t b WHERE a.k = b.k AND a.v {<|>} b.w)"),
    Case("SetRelation", "SELECT k, v AS x FROM t {INTERSECT|EXCEPT} {|ALL} SELECT k, w FROM t"),
    Case("OverWindow", "SELECT k, {LEAD|LAG}(v, {1|2}, {0|7}) OVER (PARTITION BY k ORDER BY ms {ASC|DESC}) AS x FROM t"),
]
