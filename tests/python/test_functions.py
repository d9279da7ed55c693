"""Functions of one's own, with and without state."""

import collections
import datetime
import os

import pytest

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
    with pytest.raises(weir.JobFailed, match=r"(?s)at or after rows-.*x=5"):
        fails.collect()


@pytest.mark.parametrize(
    ("function", "message"),
    [
        (lambda row: 1.5, "'y' is BIGINT"),
        (lambda row: "5", "a text is no number"),
        (lambda row: {"z": 1}, "must have the columns y"),
        (weir.batch()(lambda batch: []), r"must have \d values, but has 0"),
        (lambda row: os._exit(1), "Python process has ended"),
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
