"""Steps that the engine computes, on plain lists."""

import datetime
import decimal
import itertools
import json
import math
import pathlib

import pandas
import polars
import pytest

import weir

START = datetime.datetime(2025, 5, 6)
READINGS = [{"host": "ab"[i % 2], "cpu": i / 10, "at": START + datetime.timedelta(minutes=i)} for i in range(20)]


def in_order(rows):
    return sorted(tuple(row.values()) for row in rows)


def test_windows_aggregate_by_key_also_when_the_time_is_not_selected():
    readings = weir.from_rows(READINGS).event_time("at").select("host", "cpu")
    load = readings.key_by("host").window(weir.tumbling("10min")).aggregate("load", n=weir.count(), top=weir.max("cpu"))
    assert in_order(load.select("host", "n", "top").collect(parallelism=2)) == [("a", 5, 0.8), ("a", 5, 1.8), ("b", 5, 0.9), ("b", 5, 1.9)]
    assert [row["n"] for row in load.window(weir.tumbling("1h")).aggregate(n=weir.sum("n")).collect()] == [20]


def test_sliding_and_session_windows():
    keyed = weir.from_rows(READINGS).event_time("at").key_by("host")
    assert sum(row["n"] for row in keyed.window(weir.sliding("10min", "5min")).aggregate(n=weir.count()).collect()) == 40
    assert [row["n"] for row in keyed.window(weir.session("3min")).aggregate(n=weir.count()).collect()] == [10, 10]


def test_rows_that_change_are_collected_as_they_end():
    totals = weir.from_rows(READINGS).filter(weir.col.cpu > 1.5).key_by("host").aggregate(n=weir.count())
    names = weir.from_rows([("a", "alder")], "names", host=str, name=str)
    assert in_order(totals.join(names, "host", how="left").collect()) == [("a", 2, "alder"), ("b", 2, None)]


def test_sql_mixes_with_steps():
    rows = weir.from_rows(READINGS)
    both = weir.sql("SELECT host, COUNT(*) AS n FROM r GROUP BY host;", r=rows.union(weir.from_rows(READINGS)))
    assert in_order(both.with_columns(n=weir.col.n / 8).collect()) == [("a", 2.5), ("b", 2.5)]


def test_event_time_is_computed_from_other_columns():
    clicks = weir.from_rows([{"ms": 1_746_518_400_000 + 400 * i} for i in range(5)])
    timed = clicks.event_time("at", value=weir.call("TO_TIMESTAMP_LTZ", weir.col.ms, 3))
    assert [row["n"] for row in timed.window(weir.tumbling("1s")).aggregate(n=weir.count()).collect()] == [3, 2]
    assert len(clicks.union(timed.drop("at")).collect()) == 10


def test_results_come_while_an_endless_job_runs_and_leaving_the_loop_stops_it():
    options = {"connector": "datagen", "rows-per-second": 10**9, "fields.x.kind": "sequence", "fields.x.start": 0, "fields.x.end": 10**15}
    endless = weir.source("endless", weir.Table(options, x=int))
    assert len({row["x"] for row in itertools.islice(endless.rows(parallelism=2), 50_000)}) == 50_000
    children = [file.read_bytes() for file in pathlib.Path("/proc/self/task").glob("*/children") if file.exists()]
    assert len(b" ".join(children).split()) == 1  # the planner


def test_an_option_of_zero_is_not_ignored():
    with pytest.raises(weir.PipelineError, match="parallelism"):
        weir.from_rows(READINGS).collect(parallelism=0)


@pytest.mark.parametrize("text", ["it's", "a`b", "${HOME}", "$${x}", "x'); DROP TABLE t; --", "ü\n\\"])
def test_names_and_texts_stay_text(text):
    rows = weir.from_rows([{text: text}, {text: "other"}], text)
    assert rows.filter(weir.col[text] == text).collect() == [{text: text}]


def test_a_wrong_column_raises_at_its_step():
    with pytest.raises(weir.PipelineError, match="cpo"):
        weir.from_rows(READINGS).filter(weir.col.cpo > 1)


def test_every_type_comes_back_through_a_function():
    types = {"b": bool, "i": int, "n": weir.Int32, "f": float, "s": str, "y": bytes, "d": datetime.date, "t": datetime.datetime}
    types |= {"z": weir.Instant, "c": weir.Decimal(7, 2), "l": list[list[int]], "m": dict[str, float]}
    values = (True, -(2**63), 7, 0.5, "ü" * 20, b"\0", START.date(), START.replace(year=1950, microsecond=1))
    values += (START.replace(tzinfo=datetime.UTC), decimal.Decimal("-4.90"), [[1, None], None, []], {"a": 1.0})
    rows = [dict(zip(types, values, strict=True)), dict.fromkeys(types)]
    assert weir.from_rows(rows, **types).map(lambda row: row, **types).collect() == rows


def test_data_frames_go_in_and_come_out():
    frame = pandas.DataFrame({"a": [1, 2], "b": ["x", None]})
    assert weir.from_rows(frame).to_polars().rows() == [(1, "x"), (2, None)]
    assert weir.from_rows(polars.DataFrame({"b": ["x"]})).to_pandas()["b"].tolist() == ["x"]
    assert weir.from_rows([], a=int).collect() == []


def test_files_have_times_in_any_usual_form(tmp_path):
    times = ["2025-05-06 08:00:00", "2025-05-06T08:00:00Z", "2025-05-06T10:00:00+02:00", "2025-05-06T08:00", "2025-05-06 03:00:00.0-0500"]
    (tmp_path / "in.csv").write_text("at\n" + "\n".join(times * 20) + "\n")
    (tmp_path / "in.json").write_text("".join(json.dumps({"at": time}) + "\n" for time in times * 20))
    both = weir.source("a", weir.Csv(tmp_path / "in.csv", at=weir.Time)).union(
        weir.source("b", weir.JsonFile(tmp_path / "in.json", at=weir.Time))
    )
    weir.run(both.sink("out", weir.JsonFile(tmp_path / "out")))
    lines = [line for file in (tmp_path / "out").glob("[!.]*") for line in file.read_text().splitlines()]
    assert lines == ['{"at":"2025-05-06T08:00:00"}'] * 200


def test_an_int_has_64_bits_in_arithmetic():
    rows = weir.from_rows([{"ms": 1_704_110_400_000, "small": 7}], ms=int, small=weir.Int32)
    assert in_order(rows.select(a=weir.col.ms % 86_400_000 * 1000, b=10**9 * weir.col.small).collect()) == [(43_200_000_000, 7 * 10**9)]


def test_a_named_index_of_pandas_is_a_column():
    assert weir.from_rows(pandas.DataFrame({"at": [START], "v": [1]}).set_index("at")).collect() == [{"at": START, "v": 1}]


def test_another_format_replaces_the_options_of_the_first(tmp_path):
    rows = [{"id": "1", "paid": "0"}, {"id": "2", "paid": "0"}]
    messages = [{"type": "INSERT", "data": rows}, {"type": "UPDATE", "data": [{"id": "1", "paid": "1"}], "old": [{"paid": "0"}]}]
    (tmp_path / "in.json").write_text("\n".join(map(json.dumps, messages)))
    changes = weir.JsonFile(tmp_path / "in.json", id=int, paid=bool).with_options({"format": "canal-json"})
    assert sorted(in_order(weir.source("in", changes).collect())) == [(1, True), (2, False)]
    avro = weir.Kafka("localhost:9092", "orders").with_options({"value.format": "avro"})
    assert [key for key in avro.options if "format" in key or "json" in key] == ["value.format"]


def test_values_in_files_are_what_they_mean(tmp_path):
    pandas.DataFrame({"b": [1, 0], "c": [True, False], "i": [10, None], "f": [-math.inf, 1]}).to_csv(tmp_path / "in.csv")
    (tmp_path / "in.json").write_text('{"b": 1, "c": "yes", "i": 1e1, "f": "-inf"}\n{"b": 0, "c": false, "f": 1}\n')
    for table in weir.Csv, weir.JsonFile:
        file = tmp_path / ("in.csv" if table is weir.Csv else "in.json")
        rows = weir.source("in", table(file, b=bool, c=bool, i=int, f=float))
        assert in_order(rows.collect()) == [(False, False, None, 1.0), (True, True, 10, -math.inf)]


@pytest.mark.parametrize(
    ("table", "text", "type_", "message"),
    [
        (weir.Csv, "a\nbanana", bool, "'banana' is not a valid BOOLEAN"),
        (weir.Csv, "a\n1.50", int, "'1.50' is not a valid BIGINT"),
        (weir.Csv, "a\n2025-02-30", datetime.date, "is not a valid DATE"),
        (weir.Csv, "a\n1000", weir.Decimal(3, 1), "is not a valid DECIMAL"),
        (weir.JsonFile, '{"a": 1.7}', int, "'1.7' is not a valid BIGINT"),
        (weir.JsonFile, '{"a":1}\n' * 50 + '{"a":1}{"a":2}' + '\n{"a":1}' * 50, int, "in:51:8"),
    ],
    ids=range(6),
)
def test_a_value_that_would_be_changed_is_refused(tmp_path, table, text, type_, message):
    (tmp_path / "in").write_text(text + "\n")
    with pytest.raises(weir.JobFailed, match=message):
        weir.source("in", table(tmp_path / "in", a=type_)).collect()


def test_changelogs_conflicts_and_overwrites(tmp_path):
    (tmp_path / "in.csv").write_text("id,code,qty\n1,put,1\n2,put,2\n1,put,3\n2,del,\n")
    coded = weir.source("coded", weir.Csv(tmp_path / "in.csv", id=int, code=str, qty=int))
    table = coded.from_changelog("id", op="code", op_mapping={"put": "UPDATE_AFTER", "del": "DELETE"})
    assert table.collect() == [{"id": 1, "qty": 3}]
    changes = [(row["op"], row["qty"]) for row in table.to_changelog().collect(parallelism=1)]
    assert changes == [("INSERT", 1), ("INSERT", 2), ("UPDATE_BEFORE", 1), ("UPDATE_AFTER", 3), ("DELETE", 2)]
    firsts = weir.JsonFile(tmp_path / "out", id=int, qty=int)
    for _ in range(2):
        weir.run(coded.sink("firsts", firsts.with_overwrite().with_key("id", on_conflict="nothing")))
    assert sorted(row["qty"] for row in weir.source("firsts", firsts).collect()) == [1, 2]


def test_a_long_chain_of_dependent_steps():
    stream = weir.from_rows({"n": [0, 1]})
    for step in range(60):
        stream = stream.filter(weir.col.n > -step).with_columns(n=weir.col.n - 1)
    assert stream.collect() == [{"n": -59}]


def test_event_time_passes_through_a_join_and_then_sql():
    joined = weir.from_rows(READINGS).event_time("at").join(weir.from_rows([{"host": "a", "rack": 1}]), "host")
    counts = weir.sql("SELECT rack FROM j", j=joined).window(weir.tumbling("10min")).aggregate(n=weir.count())
    assert [row["n"] for row in counts.collect()] == [5, 5]
