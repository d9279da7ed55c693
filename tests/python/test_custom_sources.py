"""Sources that are written in Python."""

import asyncio
import collections
import dataclasses
import datetime
import decimal
import itertools
import threading
import time
import typing
from collections.abc import AsyncIterator, Iterator

import pytest
from effort import long_only
from running_jobs import log, logged, started, wait_until

import weir


@dataclasses.dataclass
class Point:
    x: int
    tags: list[str]


def test_generators_yield_rows_in_any_form():
    def plain() -> Iterator[Point]:
        import pyarrow

        tags = ["a"]
        yield Point(0, tags)
        tags.append("b")
        yield [(1, tags), {"x": 2, "other": "ignored"}]
        yield None
        yield pyarrow.table({"x": [3]})

    async def later(position=4) -> AsyncIterator[tuple[list[Point], int]]:
        yield [Point(position, [])], position + 1

    rows = weir.source("plain", plain).union(weir.source("later", later)).collect(parallelism=1)
    assert {row["x"]: row["tags"] for row in rows} == {0: ["a"], 1: ["a", "b"], 2: None, 3: None, 4: []}


def test_the_final_rows_of_an_aggregate_can_be_collected():
    numbers = weir.source("numbers", lambda: ((x % 2, x) for x in range(50_000)), key=int, x=int)
    totals = numbers.key_by("key").aggregate(total=weir.sum("x")).collect(parallelism=2)
    assert {row["key"]: row["total"] for row in totals} == {key: sum(range(key, 50_000, 2)) for key in (0, 1)}


def test_idle_sources_pass_single_rows_and_do_not_block_a_stop(tmp_path):
    def blocked():
        yield 1
        threading.Event().wait()

    async def waiting():
        try:
            yield 2
            await asyncio.Event().wait()
        finally:
            log(tmp_path / "log", "cancelled")

    both = weir.source("blocked", blocked, x=int).union(weir.source("waiting", waiting, x=int))
    with started(both.sink("out", lambda row: log(tmp_path / "log", row.x)), state_dir=tmp_path / "state"):
        wait_until(lambda: len(logged(tmp_path / "log")) == 2)
    assert sorted(logged(tmp_path / "log")) == ["1", "2", "cancelled"]


def test_a_resumed_job_continues_within_a_page_and_the_source_is_backpressured(tmp_path):
    def pages(position=None):
        position = position or {"next": 0}  # mutable on purpose
        while position["next"] < 30_000:
            position["next"] += 1000
            log(tmp_path / "pages", position["next"])
            yield list(range(position["next"] - 1000, position["next"])), position

    @dataclasses.dataclass
    class Slow:
        seconds: float

        def write(self, rows):
            time.sleep(self.seconds * len(rows))
            log(tmp_path / "out", "\n".join(str(row.x) for row in rows))

    numbers = weir.source("pages", pages, x=int)
    with started(numbers.sink("out", Slow(0.02)), state_dir=tmp_path / "state"):
        wait_until(lambda: logged(tmp_path / "out"))
    assert len(logged(tmp_path / "pages")) < 20
    weir.run(numbers.sink("out", Slow(0)), state_dir=tmp_path / "state", resume=True, parallelism=1)
    assert logged(tmp_path / "out") == list(map(str, range(30_000)))


def test_partitions_come_and_go_and_their_positions_are_committed(tmp_path):
    class Logs:
        discovery_interval = "20ms"

        def partitions(self):
            return list(map(int, logged(tmp_path / "listed")))

        async def read(self, partition, position=0):
            yield 10 * partition + position, position + 1
            await asyncio.Event().wait()

        def commit(self, partition, position):
            log(tmp_path / "commits", f"{partition}:{position}")

    job = weir.source("logs", Logs, x=int).sink("out", lambda row: log(tmp_path / "out", row.x))
    with started(job, state_dir=tmp_path / "state", checkpoint_interval="50ms"):
        for partition in 1, 2:
            log(tmp_path / "listed", partition)
            wait_until(lambda wanted=f"{partition}:1": wanted in logged(tmp_path / "commits"))
    (tmp_path / "listed").write_text("2\n3\n")
    with started(job, state_dir=tmp_path / "state", resume=True, parallelism=2):
        wait_until(lambda: len(logged(tmp_path / "out")) >= 5)
    assert sorted(logged(tmp_path / "out")) == ["10", "11", "20", "21", "30"]
    assert set(logged(tmp_path / "commits")) == {"1:1", "2:1", "1:2", "2:2", "3:1"}


def test_a_trial_commits_nothing(tmp_path):
    class Queue:
        def read(self, position=0):
            yield [1, 2], 2

        def commit(self, position):
            log(tmp_path / "commits", position)

    job = weir.source("queue", Queue, x=int).sink("out", lambda row: log(tmp_path / "out", row.x))
    weir.run(job, state_dir=tmp_path / "state", rows_to=tmp_path / "tried", parallelism=1)
    assert [line for file in tmp_path.glob("tried/out/part-*") for line in logged(file)] == ['{"x":1}', '{"x":2}']
    assert (logged(tmp_path / "commits"), logged(tmp_path / "out")) == ([], [])
    weir.run(job, state_dir=tmp_path / "state", parallelism=1)
    assert (logged(tmp_path / "commits"), logged(tmp_path / "out")) == (["2"], ["1", "2"])


def test_a_partition_that_lags_holds_the_watermark(tmp_path):
    class Two:
        def partitions(self):
            return ["ahead", "behind"]

        def read(self, partition):
            wait_until(lambda: partition == "ahead" or len(logged(tmp_path / "seen")) == 4)
            yield from (f"2026-01-01T0{hour}:00:00" for hour in range(4))
            threading.Event().wait()

    timed = weir.source("two", Two, at=datetime.datetime).event_time("at")
    counts = timed.window(weir.tumbling("1h")).aggregate(n=weir.count())
    with started(timed.sink("seen", lambda row: log(tmp_path / "seen", 1)), counts.sink("out", lambda row: log(tmp_path / "out", row.n))):
        wait_until(lambda: len(logged(tmp_path / "out")) == 3)
    assert logged(tmp_path / "out") == ["2"] * 3


def test_from_rows_reads_an_endless_generator_more_than_once(monkeypatch):
    monkeypatch.setattr("weir._calling.iterators._EAGER_SECONDS", 0)
    endless = weir.from_rows({"n": n} for n in itertools.count())
    for _ in range(2):
        assert [row["n"] for row in itertools.islice(endless.rows(parallelism=1), 3000)] == list(range(3000))


@long_only
@pytest.mark.parametrize(
    ("generator", "message"),
    [
        (lambda: (1 // x for x in (1, 0)), "ZeroDivisionError"),
        (lambda: [{"y": 1}], "must have the columns x"),
        (lambda: ["text"], "the column 'x' is BIGINT"),
        (lambda: None, "must yield its rows"),
        (lambda position: [1], r"must yield \(rows, position\)"),
    ],
)
def test_a_faulty_generator_fails_the_job(generator, message):
    with pytest.raises(weir.JobFailed, match=message):
        weir.source("faulty", generator, x=int).collect(parallelism=1)


@pytest.mark.parametrize(
    ("source", "message"),
    [
        (iter([1]), "without calling it"),
        ("in.csv", "must be a table"),
        (lambda offset: [], "only `position`"),
        (lambda: [], "needs columns"),
    ],
)
def test_an_invalid_source_is_refused_at_once(source, message):
    with pytest.raises(weir.PipelineError, match=message):
        weir.source("invalid", source)


def test_parsed_json_needs_no_conversion():
    class Trade(typing.TypedDict):
        day: datetime.date
        price: weir.Decimal(5, 2)

    def messages():
        yield collections.deque([{"name": "é", "trades": [{"day": "2025-05-06", "price": "1.25", "other": 1}, {"price": 0.1}]}])
        yield {1: {"trades": []}}.values()

    trades = [{"day": datetime.date(2025, 5, 6), "price": decimal.Decimal("1.25")}, {"day": None, "price": decimal.Decimal("0.1")}]
    rows = weir.source("messages", messages, name=str, trades=list[Trade]).collect(parallelism=1)
    assert rows == [{"name": "é", "trades": trades}, {"name": None, "trades": []}]


def test_from_rows_warns_while_its_generator_is_silent(monkeypatch, capsys):
    def silent():
        wait_until(lambda: "still waiting" in capsys.readouterr().err)
        yield {"x": 1}

    monkeypatch.setattr("weir._calling.iterators._EAGER_SECONDS", 0.01)
    assert weir.from_rows(silent()).collect() == [{"x": 1}]
