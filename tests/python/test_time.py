"""Event time, windows and joins."""

import collections
import datetime
import json
import subprocess
import sys

import pytest
import timed_steps
from effort import effort
from timed_steps import START

import weir
from weir import col

MINUTE = weir.tumbling("1min")


def events(count=120):
    return weir.from_rows([{"key": i % 2, "x": i, "at": START + datetime.timedelta(seconds=i)} for i in range(count)])


def counts(stream, window=MINUTE):
    return [row["n"] for row in stream.window(window).aggregate(n=weir.count()).collect(parallelism=2)]


def followed(folder, rows):
    (folder / "rows.json").write_text("".join(json.dumps(row, default=str) + "\n" for row in rows))
    return weir.source("in", weir.JsonFile(folder).with_options({"source.monitor-interval": "1 s"}))


def final_rows(folder):
    rows = collections.Counter()
    for file in folder.glob("[!._]*"):
        for row in map(json.loads, file.read_text().splitlines()):
            sign = 1 if row.pop("op") in ("INSERT", "UPDATE_AFTER") else -1
            rows[str(list(row.values()))] += sign
    return rows


@pytest.mark.parametrize(("parallelisms", "state"), effort([((2, 1), "memory")], [((1,), "memory"), ((1, 2, 3), "disk")]))
def test_windows_and_joins_give_the_rows_of_a_plain_model_through_kills(tmp_path, parallelisms, state):
    left = timed_steps.write_events(tmp_path / "left", len(parallelisms), [None, 0, 1, 2, 3])
    right = timed_steps.write_events(tmp_path / "right", 99, [None, 1, 2, 3, 4])

    def run(rows_before_kill, **options):
        words = [sys.executable, timed_steps.__file__, tmp_path, str(rows_before_kill), json.dumps(options | {"state": state})]
        return subprocess.run(words, timeout=600).returncode

    for parallelism in parallelisms[:-1]:
        assert run(50, parallelism=parallelism, checkpoint_interval="300ms", settings={"weir.source.rows-per-second": 20}) == -9
    assert run(10**9, parallelism=parallelisms[-1]) == 0
    for name, rows in timed_steps.model(left, right).items():
        assert final_rows(tmp_path / name) == collections.Counter(map(str, rows)), name


class Passes:
    def process(self, row, context):
        return START + datetime.timedelta(seconds=row.x)


@pytest.mark.parametrize("keyed", [False, True])
def test_a_computed_time_closes_windows_while_the_job_runs(tmp_path, keyed):
    rows = followed(tmp_path, [{"key": 0, "x": x} for x in range(130)])
    parsed = rows.key_by("key").process(Passes, at=weir.Time) if keyed else rows.map(lambda row: Passes().process(row, None), at=weir.Time)
    windows = parsed.event_time("at", idle="200ms" if keyed else None).window(MINUTE).aggregate(n=weir.count())
    assert [row["n"] for row in windows.head(2, parallelism=2)] == [60, 60]


def test_rows_behind_a_later_watermark_are_late_as_at_the_source():
    rows = weir.from_rows([{"at": START + datetime.timedelta(seconds=second)} for second in (1, 62, 2, 70, 3)])
    assert counts(rows.select("at").event_time("at", "5s")) == counts(rows.event_time("at", "5s")) == [2, 2]


def test_event_time_outlasts_sql_and_joins():
    timed, names = events().event_time("at"), weir.from_rows([{"key": 0, "name": "even"}])
    assert counts(weir.sql("SELECT x + 1 AS y FROM t WHERE x >= 10", t=timed).filter(col.y > 20)) == [40, 60]
    assert counts(timed.join(names, "key", how="left").filter(lambda row: row.name is None).drop("at")) == [30, 30]
    assert counts(names.join(timed, "key").event_time("at")) == [30, 30]
    later = timed.select("x", at=col.at + datetime.timedelta(seconds=30)).event_time("at")
    assert counts(timed.drop("at").join(later, "x", within="1min")) == [60, 60]
    assert counts(timed.join(later, "x", how="right", within="1min")) == [30, 60, 30]
    assert counts(later.join_asof(timed, "x")) == [30, 60, 30]


def test_the_step_that_lost_the_time_is_named():
    timed = events().event_time("at")
    for stream, step in [
        (weir.sql("SELECT DISTINCT key FROM t", t=timed), r"weir.sql\(\)"),
        (timed.join(timed, "x", how="full").select("x"), r"join\(\)"),
        (timed.join(timed, "x", how="full", within="1s"), "a full join"),
        (timed.union(events()), "union"),
    ]:
        with pytest.raises(weir.PipelineError, match=f"needs event time, which {step}"):
            stream.window(MINUTE)


@pytest.mark.parametrize(
    "window", [weir.tumbling("50ms", clock=True), weir.session("50ms", clock=True), weir.count_window(4, timeout="50ms")], ids=range(3)
)
def test_the_clock_closes_windows_while_no_rows_come(tmp_path, window):
    lists = followed(tmp_path, [{"x": x} for x in range(10)]).window(window).map(lambda rows: [row.x for row in rows], xs=list[int])
    seen = []
    for row in lists.rows(parallelism=1):
        if len(seen := seen + row["xs"]) >= 10:
            break
    assert seen == list(range(10))


def test_windows_without_event_time():
    assert sum(counts(events(), weir.sliding("2s", "1s", clock=True))) == 240
    spreads = events(8).window(weir.count_window(3)).aggregate(spread=weir.max("x") - weir.min(abs(col.x)), total=weir.sum("x"))
    assert spreads.collect() == [{"spread": 2, "total": 3}, {"spread": 2, "total": 12}]
    assert events(8).window(weir.count_window(5, timeout="1h")).map(len, n=int).collect() == [{"n": 5}, {"n": 3}]


def test_count_windows_around_the_epoch_keep_all_rows_and_their_time():
    timed = weir.from_rows({"ms": range(-4, 4)}).event_time("at", value=weir.call("TO_TIMESTAMP_LTZ", col.ms, 3))
    pairs = timed.window(weir.count_window(2)).aggregate(n=weir.count())
    assert [row["sizes"] for row in pairs.window(MINUTE).aggregate(sizes=weir.values("n")).collect()] == [[2, 2], [2, 2]]


def test_a_fold_breaks_ties_finishes_and_keeps_event_time():
    def path(pages: list[str]) -> str:
        return "".join(pages)

    rows = weir.from_rows([{"at": START, "page": page} for page in "cab"]).event_time("at")
    paths = rows.window(MINUTE).fold("paths", list, lambda pages, row: [*pages, row.page], finish=path, ties=["page"], reads=["page"])
    assert paths.window(weir.tumbling("1h")).aggregate(paths=weir.values("path")).collect()[0]["paths"] == ["abc"]
