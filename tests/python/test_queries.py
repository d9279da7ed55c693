"""Expressions, SQL statements, settings and changelogs."""

import collections
import contextlib
import functools
import itertools
import random

import pandas
import pytest

import weir
from weir import col


def totals():
    return weir.from_rows([{"key": x % 3} for x in range(3001)]).key_by("key").aggregate(n=weir.count())


def test_operators_are_those_of_python():
    rows = [{"a": a, "b": b, "x": a % 100 / 4 - 9, "s": "p", "l": [a, b]} for a in (-7, 0, 6, 2**60 + 1) for b in (-2, 3)]
    forms = ["a // b", "x // b", "7 // b", "s + '+' + s", "'(' + (s + s)", "l[0]", "l[-1] + 1", "round(x / 7, 2)"]
    computed = weir.from_rows(rows).select(**{form: eval(form, {name: col[name] for name in rows[0]}) for form in forms})
    assert computed.collect() == [{form: eval(form, dict(row)) for form in forms} for row in rows]
    maps = weir.from_rows([({"k": 1}, {0: 2})], m=dict[str, int], n=dict[int, int])
    assert maps.select(a=col.m["k"], b=col.n.get(0), c=weir.lit("m")).collect() == [{"a": 1, "b": 2, "c": "m"}]
    with pytest.raises(weir.PipelineError, match="(?i)array"):
        maps.select(a=col.n[0])


def test_many_steps_give_the_result_of_each_in_turn():
    chance, row = random.Random(1), {"a": 1, "b": 2}
    stream = weir.from_rows([row])
    for step in range(120):
        source, target = (chance.choice(list(row)), chance.choice(list(row))) if step < 20 else ("a", f"c{step}")
        stream, row = stream.with_columns(**{target: col[source] + step}), row | {target: row[source] + step}
    assert stream.select(a="b", b="a", c="c99").collect() == [{"a": row["b"], "b": row["a"], "c": row["c99"]}]


def test_statements_precede_a_query_and_settings_override_them():
    script = """
        SET 'table.local-time-zone' = 'Asia/Tokyo';  -- it's; a comment
        CREATE TABLE one (n INT) WITH ('connector' = 'datagen', 'number-of-rows' = '1');
        CREATE VIEW v AS SELECT CAST(TO_TIMESTAMP_LTZ(ms, 3) AS STRING) || ';''' AS t FROM f, one -- another
        ; SELECT * FROM v;
    """
    times = weir.sql(script, f=pandas.DataFrame({"ms": [0]}))
    assert times.collect() == [{"t": "1970-01-01 09:00:00.000;'"}]
    assert times.collect(settings={"table.local-time-zone": "UTC"}) == [{"t": "1970-01-01 00:00:00.000;'"}]
    with pytest.raises(weir.PipelineError, match="set to two values"):
        weir.sql("SET 'table.local-time-zone' = 'UTC'; SELECT * FROM t", t=times)
    with pytest.raises(weir.PipelineError, match="soon"):
        times.collect(settings={"table.exec.state.ttl": "soon"})


def test_damaged_sql_is_planned_or_refused():
    chance, rows = random.Random(1), weir.from_rows([{"a": 1}])
    for _ in range(300):
        text = list("SET 'overflow' = 'fail'; CREATE VIEW v AS (SELECT `a` /* ; */ FROM t); SELECT a FROM v LIMIT 3")
        start = chance.randrange(len(text))
        text[start : start + chance.randrange(20)] = chance.choice(["", *"();'`²", "--", "$$"])
        with contextlib.suppress(weir.PipelineError):
            assert weir.sql("".join(text), t=rows).columns


def test_a_look_at_an_endless_stream_ends():
    endless = weir.source("endless", weir.Table({"connector": "datagen", "rows-per-second": 1000}, x=int))
    assert [len(endless.head(count)) for count in (0, 3)] == [0, 3]
    assert len(weir.sql("SELECT * FROM e LIMIT 3", e=endless).to_pandas()) == 3


@pytest.mark.parametrize("kept", [("key", "n"), ("n",)])
def test_each_retraction_repeats_what_a_function_returned(kept):
    class Numbers:
        def open(self):
            self.numbers = itertools.count()

        def __call__(self, row):
            return next(self.numbers)

    current = collections.Counter()
    for row in totals().select(*kept).map(Numbers, number=int).filter(lambda row: row.n <= 1000).rows(parallelism=2):
        current[row["n"], row["number"]] += 1 if row["op"] in ("INSERT", "UPDATE_AFTER") else -1
        assert current[row["n"], row["number"]] >= 0
    assert [n for n, _ in current.elements()] == [1000, 1000]


def test_a_flat_map_over_changes_must_be_deterministic():
    @functools.cache
    def digits(n):
        return [*digits(n // 10), n % 10] if n else []

    with pytest.raises(weir.PipelineError, match="to_changelog.*deterministic=True"):
        totals().flat_map(lambda row: digits(row.n), digit=int)
    assert sum(row["digit"] for row in totals().flat_map(lambda row: digits(row.n), digit=int, deterministic=True).collect()) == 4
