"""Functions of one's own, with and without state."""

import collections
import dataclasses
import datetime
import heapq
import os
import random
import time
import typing

import numpy
import pandas
import pytest
from effort import effort, long_only

import weir

START = datetime.datetime(2025, 5, 6)


def numbers(count):
    return weir.from_rows([{"key": i % 7, "x": i, "at": START + datetime.timedelta(seconds=i)} for i in range(count)])


@pytest.mark.parametrize("form", ["numpy", "arrow", "pandas", "polars"])
def test_a_batch_comes_in_each_form(form):
    copy = weir.batch(form, y=float)(lambda batch: batch["x"])
    assert [row["y"] for row in numbers(3000).map(copy).collect()] == list(range(3000))


def test_rows_are_filtered_and_multiplied():
    words = weir.from_rows([("a b",), ("",), ("c",), ("no",)], line=str).filter(lambda row: row["line"] != "no")
    assert words.flat_map(lambda row: row.line.split(), word=str).select("word").collect() == [{"word": each} for each in "abc"]
    odd = weir.batch("pandas", x=int)(lambda frame: frame[frame.x % 2 == 1])
    assert numbers(5).flat_map(odd).collect() == [{"x": 1}, {"x": 3}]


def test_a_function_knows_columns_by_their_aliases():
    counts = numbers(14).select(a="key", b="key").key_by("a", "b").aggregate(n=weir.count())
    added = counts.map(lambda row: row.a + row.b + row.n, y=int, deterministic=True)
    assert sorted(row["y"] for row in added.collect()) == [2 * key + 2 for key in range(7)]


def test_an_exception_shows_the_traceback_and_the_row():
    fails = numbers(9).map(lambda row: 1 / (row.x - 5), y=float)
    with pytest.raises(weir.JobFailed, match=r"(?s)at rows-\d+:6.*1 / \(row.x - 5\).*ZeroDivisionError.*x=5"):
        weir.run(fails.sink("out", weir.Table({"connector": "blackhole"})))
    with pytest.raises(weir.JobFailed, match=r"(?s)at rows-.*x=5.*shortly after"):
        fails.collect()


@pytest.mark.parametrize(
    ("function", "message"),
    [
        (lambda row: 1.5, "'y' is BIGINT"),
        (lambda row: "5", "a string is not a number"),
        (lambda row: {"z": 1}, "must have the columns y"),
        (weir.batch()(lambda batch: []), r"must have \d values, but has 0"),
        (lambda row: os._exit(1), "Python process ended"),
    ],
)
def test_a_result_that_does_not_fit_fails_the_job(function, message):
    with pytest.raises(weir.JobFailed, match=message):
        numbers(3).map(function, y=int).collect()


@weir.row(count=int, recent=int, kinds=int, odd=int)
class Remembers:
    count = weir.Value(int, 0)
    recent = weir.List(int)
    kinds = weir.Map(int, bool)
    counter = weir.Pickled()

    def process(self, row, context):
        self.count += 1
        self.recent = [*self.recent[-2:], row.x]
        self.kinds[row.x % 5] = True
        self.counter = (self.counter or collections.Counter()) + collections.Counter([row.x % 2])
        yield self.count, sum(self.recent), len(self.kinds), self.counter[1]


def test_state_is_kept_by_key_across_batches():
    last = {row.pop("key"): row for row in numbers(7000).drop("at").key_by("key").process(Remembers).collect(parallelism=3)}
    assert last == {key: {"count": 1000, "recent": 3 * (6986 + key), "kinds": 5, "odd": 500} for key in range(7)}


def test_an_attribute_that_is_no_state_is_refused():
    class Forgets:
        def process(self, row, context):
            self.seen = row.x

    with pytest.raises(weir.JobFailed, match="self.seen would be lost"):
        numbers(3).key_by("key").process(Forgets, y=int).collect()


@long_only
def test_timers_fire_unless_they_are_cancelled_and_the_job_ends():
    class Silence:
        due = weir.Value(weir.Time)

        def process(self, row, context):
            if self.due:
                context.cancel_timer(self.due)
            self.due = context.time + datetime.timedelta(minutes=1)
            context.timer_at(self.due)

        def on_timer(self, time, context):
            context.timer_after("1d")
            return time == self.due

    fired = numbers(7000).event_time("at").key_by("key").process(Silence, is_due=bool).collect()
    assert sorted(fired, key=lambda row: row["at"]) == [
        {"key": key, "at": START + datetime.timedelta(seconds=7053 + key), "is_due": True} for key in range(7)
    ]


class Alarms:
    """A row sets a timer or cancels one, and a timer may set the next."""

    calls = weir.Value(int, 0)

    def process(self, row, context):
        self.calls += 1
        (context.cancel_timer if row.cancels else context.timer_at)(context.time + datetime.timedelta(seconds=row.ahead))
        return "row", self.calls

    def on_timer(self, time, context):
        self.calls += 1
        if self.calls % 3 == 0:
            context.timer_after("2s")
        return "timer", self.calls


def alarms_of(rows):
    """What Alarms gives for the rows of one key, before the time of the last."""
    timers, results = [], []
    for row in rows:
        while timers and timers[0] < row["at"]:
            time = heapq.heappop(timers)
            results.append((time, "timer"))
            if len(results) % 3 == 0 and time + datetime.timedelta(seconds=2) not in timers:
                heapq.heappush(timers, time + datetime.timedelta(seconds=2))
        results.append((row["at"], "row"))
        time = row["at"] + datetime.timedelta(seconds=row["ahead"])
        timers = sorted(set(timers) - {time} if row["cancels"] else {*timers, time})
    return results


@pytest.mark.parametrize(("keys", "spread", "parallelism"), effort([(40, 300, 2)], [(1, 9000, 1), (40, 300, 3), (3000, 4, 1)]))
def test_timers_fire_between_rows_that_are_in_order(keys, spread, parallelism):
    chance = random.Random(keys)
    times = sorted(START + datetime.timedelta(seconds=chance.randrange(spread)) for _ in range(effort(3000, 12_000)))
    rows = [
        {"id": i, "key": chance.randrange(keys), "at": at, "ahead": chance.randrange(4), "cancels": chance.random() < 0.3}
        for i, at in enumerate(times)
    ]
    alarms = weir.from_rows(rows).event_time("at", "3s").key_by("key").process(Alarms, in_order=["id"], kind=str, calls=int)
    given, got = collections.defaultdict(list), collections.defaultdict(list)
    for row in rows:
        given[row["key"]].append(row)
    for row in alarms.collect(parallelism=parallelism):
        got[row["key"]].append((row["at"], row["kind"]))
    for key, own in given.items():
        wanted = alarms_of(own)
        assert got[key][: len(wanted)] == wanted


@long_only
def test_a_timer_may_tick_very_often_between_two_rows():
    class Ticks:
        ticks = weir.Value(int, 0)

        def process(self, row, context):
            context.timer_after("1ms")
            return self.ticks

        def on_timer(self, time, context):
            self.ticks += 1
            context.timer_after("1ms")

    ticked = numbers(15).event_time("at").filter(weir.col.key == 0).key_by("key").process(Ticks, in_order=True, ticks=int)
    assert [row["ticks"] for row in ticked.collect()] == [0, 6999, 13_999]


def test_a_timer_of_the_clock_fires_while_no_rows_come(tmp_path):
    class Reminds:
        def process(self, row, context):
            context.clock_timer_at(context.now + datetime.timedelta(milliseconds=row.x))
            context.clock_timer_at(context.now + datetime.timedelta(milliseconds=1))
            context.cancel_clock_timer(context.now + datetime.timedelta(milliseconds=1))

        def on_timer(self, time, context):
            return context.by_clock and context.now >= time

    (tmp_path / "a.json").write_text('{"x": 20}\n{"x": 30}\n')
    followed = weir.source("in", weir.JsonFile(tmp_path, x=int).with_options({"source.monitor-interval": "1 s"}))
    rows = followed.key_by("x").process(Reminds, is_due=bool).rows(parallelism=1)
    assert [next(rows), next(rows)] == [{"x": 20, "is_due": True}, {"x": 30, "is_due": True}]
    rows.close()


@long_only
def test_gathered_batches_keep_their_order_and_are_not_late(tmp_path):
    dense = weir.from_rows({"x": numpy.arange(500_000)})
    sized = dense.map(weir.batch(size=int)(lambda batch: [batch.size] * batch.size)).to_arrow(parallelism=1)
    assert sized["x"].to_pylist() == list(range(500_000))
    assert max(sized["size"].to_pylist()) > 1024
    doubled = numbers(60_000).event_time("at").map(weir.batch(y=int)(lambda batch: 2 * batch["x"]))
    sums = (
        doubled.window(weir.tumbling("10s"))
        .aggregate(y=weir.sum("y"))
        .collect(parallelism=2, state_dir=tmp_path, checkpoint_interval="10ms")
    )
    assert sorted(row["y"] for row in sums) == [2 * sum(range(first, first + 10)) for first in range(0, 60_000, 10)]


def test_a_result_is_what_it_was_when_it_was_given():
    class Pairs:
        held = weir.List(int)

        def process(self, row, context):
            self.held.append(row.x)
            if len(self.held) == 2:
                yield self.held
                self.held.clear()

    def counts(row):
        result = {}
        for result["y"] in range(2):
            yield result

    pairs = numbers(70).filter(weir.col.key == 0).key_by("key").process(Pairs, pair=list[int])
    assert [row["pair"] for row in pairs.collect()] == [[x, x + 7] for x in range(0, 70, 14)]
    assert [row["y"] for row in numbers(9).flat_map(counts, y=int).collect()] == [0, 1] * 9


@pytest.mark.parametrize("given", ["ab", {"y": "ab"}, ["ab"]])
def test_a_text_or_a_dict_is_one_result_of_a_flat_map(given):
    assert numbers(1).flat_map(lambda row: given, y=str).select("y").collect() == [{"y": "ab"}]


@pytest.mark.parametrize(
    "function",
    [lambda frame: frame.sort_values("x", ascending=False).x, lambda frame: frame.groupby("key").x.rolling(1).mean()],
)
def test_values_of_pandas_go_to_their_rows_by_the_index(function):
    assert [row["y"] for row in numbers(500).map(weir.batch("pandas", y=int)(function)).collect()] == list(range(500))


@pytest.mark.parametrize("form", ["numpy", "pandas"])
@pytest.mark.parametrize("value", [1, 2**53 + 1, 0.5])
def test_a_null_comes_back_from_arrays_of_numbers(form, value):
    copy = weir.batch(form, y=type(value))(lambda batch: batch["x"])
    assert [row["y"] for row in weir.from_rows([{"x": value}, {"x": None}] * 20).map(copy).collect()] == [value, None] * 20


def test_a_time_in_state_keeps_its_microseconds():
    class Changes:
        last = weir.Value(weir.Time)

        def process(self, row, context):
            if row.at != self.last:
                yield 1
            self.last = row.at

    rows = weir.from_rows([{"key": 1, "at": START.replace(microsecond=123_456)}] * 5000)
    assert len(rows.key_by("key").process(Changes, one=int).collect()) == 1


def test_what_would_be_taken_for_something_else_is_refused():
    class Later:
        async def process(self, row, context):
            return False

    with pytest.raises(weir.PipelineError, match="async"):
        numbers(1).key_by("key").process(Later, y=bool)
    with pytest.raises(weir.JobFailed, match="a string is not a list"):
        numbers(1).map(lambda row: "abc", y=list[str]).collect()


def test_state_comes_back_as_what_it_was():
    class Span(typing.NamedTuple):
        first: int
        last: int

    @dataclasses.dataclass(frozen=True)
    class Seen:
        count: int
        spans: list[Span]

    class Keeps:
        seen = weir.Value(Seen, Seen(0, [Span(0, 0)]))
        sums = weir.List(float)

        def process(self, row, context):
            self.seen = Seen(self.seen.count + 1, [self.seen.spans[0]._replace(last=row.x)])
            self.sums = numpy.add(self.sums if len(self.sums) else [0, 0], [1, 0.5])
            return self.seen, self.sums

    last = numbers(7000).drop("at").key_by("key").process(Keeps, seen=Seen, sums=list[float]).collect(parallelism=1)[-1]
    assert last == {"key": 6, "seen": {"count": 1000, "spans": [{"first": 0, "last": 6999}]}, "sums": [1000, 500]}


@pytest.mark.parametrize(
    ("type_", "value", "message"),
    [
        (list[int], [1.5], "1.5 is not an integer"),
        (dict[str, int], {"a": 1.5}, "1.5 is not an integer"),
        (list[typing.TypedDict("Point", {"x": int})], [{"y": 1}], "there is no field 'y'"),
    ],
)
def test_a_nested_value_that_does_not_fit_fails_the_job(type_, value, message):
    with pytest.raises(weir.JobFailed, match=message):
        numbers(1).map(lambda row: value, y=type_).collect()


@pytest.mark.parametrize(
    ("type_", "function", "wanted"),
    [
        (int, lambda row: pandas.NA, None),
        (weir.Time, lambda row: pandas.NaT, None),
        (weir.Time, lambda row: numpy.datetime64("2025-05-06"), START),
        (int, lambda row: pandas.Series({"y": 3}), 3),
        (int, weir.batch()(lambda batch: batch["x"].reshape(-1, 1)), 0),
    ],
)
def test_values_of_numpy_and_pandas_are_results(type_, function, wanted):
    assert numbers(1).map(function, y=type_).select("y").collect() == [{"y": wanted}]


@pytest.mark.parametrize("keyed", effort([False], [False, True]))
def test_a_function_whose_calls_have_a_fixed_cost_gets_large_batches(keyed):
    @weir.batch(size=int)
    def remote(batch):
        time.sleep(0.02)
        return [batch.size] * batch.size

    class Passes:
        def process(self, row, context):
            return row.x

    rows = numbers(20_000).key_by("x").process(Passes, y=int) if keyed else numbers(20_000)
    sizes = rows.map(remote).to_arrow(parallelism=2 if keyed else 1)["size"].to_numpy()
    assert (1 / sizes).sum() < 1000  # the number of calls


def test_a_planning_error_has_a_sqlstate_and_a_hint():
    with pytest.raises(weir.PipelineError, match="help: define it with CREATE FUNCTION") as raised:
        weir.sql("SELECT geo_hash(1)")
    assert raised.value.sqlstate == "42883"
