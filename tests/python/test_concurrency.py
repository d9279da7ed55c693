"""Async functions, and blocking functions on threads."""

import asyncio
import collections
import dataclasses
import datetime
import os
import random
import sys
import threading

import pytest
from effort import effort
from running_jobs import log, logged, started, wait_until

import weir


def numbers(count):
    return weir.from_rows({"x": range(count)}, "numbers")


async def jitter(seed):
    await asyncio.sleep(random.Random(seed).random() / 200)


def test_results_of_every_kind_of_function_keep_their_order():
    async def is_even(row):
        await jitter(row.x)
        return row.x % 2 == 0

    async def copies(row):
        for copy in range(row.x % 3):
            await jitter(row.x)
            yield copy

    @weir.concurrent(5, batch_size=7)
    @weir.batch(double=int)
    async def double(batch):
        assert batch.size <= 7
        await jitter(int(batch["x"][0]))
        return 2 * batch["x"]

    @weir.batch(y=int)
    async def twice(batch):
        return (batch["double"] + batch["copy"]).repeat(2)

    steps = numbers(1500).filter(is_even).flat_map(copies, copy=int).map(double).flat_map(twice)
    rows = steps.map(weir.concurrent(3)(lambda row: -row.y), z=int).collect(parallelism=1)
    assert [row["z"] for row in rows] == [-2 * x - copy for x in range(0, 1500, 2) for copy in range(x % 3) for _ in range(2)]


def test_calls_overlap_up_to_the_limit_although_rows_arrive_one_by_one(tmp_path):
    def thin():
        for x in range(10):
            yield x
            wait_until(lambda x=x: len(logged(tmp_path / "begun")) > x)
        yield list(range(10, 100))

    @weir.concurrent(10, timeout="10min")
    class Meet:
        async def open(self):
            self.barrier, self.calls = asyncio.Barrier(10), 0

        async def __call__(self, row):
            self.calls = calls = self.calls + 1
            log(tmp_path / "begun", row.x)
            await self.barrier.wait()
            self.calls -= 1
            return calls

    assert max(row["calls"] for row in weir.source("thin", thin, x=int).map(Meet(), calls=int).collect(parallelism=1)) == 10


def test_retries_timeouts_and_fallbacks():
    attempts = collections.Counter()

    @weir.concurrent(4, retries=2, backoff="1ms", retry_on=OSError, on_error=lambda row, error: -attempts[row.x])
    async def flaky(row):
        attempts[row.x] += 1
        if attempts[row.x] <= row.x:
            raise OSError() if row.x < 4 else ValueError()
        return attempts[row.x]

    hanging = weir.concurrent(2, timeout="10ms", on_error=lambda row, error: isinstance(error, TimeoutError))
    steps = numbers(5).map(flaky, attempts=int).filter(hanging(lambda row: threading.Event().wait()))
    assert [row["attempts"] for row in steps.collect(parallelism=1)] == [1, 2, 3, -3, -1]


def test_a_call_that_keeps_failing_fails_the_job():
    @weir.concurrent(2, timeout="10ms", retries=1, backoff="1ms")
    async def hangs(row):
        return await asyncio.sleep(3600) if row.x == 3 else 1

    with pytest.raises(weir.JobFailed, match=r"(?s)timeout of 10 ms.*2 times.*Row\(x=3\)"):
        numbers(5).map(hangs, y=int).collect(parallelism=1)


def test_watermarks_follow_the_results():
    async def seconds():
        for x in range(501):
            yield x, datetime.datetime(2026, 1, 1) + datetime.timedelta(seconds=x)
        await asyncio.Event().wait()

    async def slow(row):
        await jitter(row.x)
        return 1

    timed = weir.source("seconds", seconds, x=int, at=weir.Time).event_time("at").map(slow, one=int)
    windows = timed.window(weir.tumbling("10s")).aggregate(n=weir.sum("one")).rows(parallelism=2)
    assert [next(windows)["n"] for _ in range(50)] == [10] * 50


@pytest.mark.parametrize(("count", "savepoint"), effort([(3000, True)], [(30, False), (30, True), (3000, False), (3000, True)]))
def test_calls_that_never_return_are_stored_and_repeated(tmp_path, count, savepoint):
    @weir.concurrent(5)
    async def gated(row):
        if row.x >= 20 and not (tmp_path / "open").exists():
            await asyncio.Event().wait()
        return row.x

    job = numbers(count).map("gated", gated, y=int).sink("out", lambda row: log(tmp_path / "out", row.y))
    with started(job, state_dir=tmp_path / "state", savepoint=savepoint and tmp_path / "saved"):
        wait_until(lambda: len(logged(tmp_path / "out")) == 20)
    (tmp_path / "open").touch()
    weir.run(job, state_dir=tmp_path / "state", resume=True, parallelism=1)
    assert logged(tmp_path / "out") == list(map(str, range(count)))


@pytest.mark.parametrize(("before", "after", "limit"), effort([(1, 2, 2), (2, 3, 100)], [(1, 2, 2), (2, 3, 100), (3, 2, 2), (3, 1, 100)]))
def test_stored_rows_move_with_their_partition(tmp_path, before, after, limit):
    class Ledgers:
        def partitions(self):
            return range(4)

        def read(self, partition, position=0):
            for number in range(position, 40):
                if number == 30 and not (tmp_path / "open").exists():
                    threading.Event().wait()
                yield {"account": partition, "number": number}, number + 1

    @weir.concurrent(limit)
    async def gated(row):
        log(tmp_path / "called", row.account)
        if not (tmp_path / "open").exists():
            await asyncio.Event().wait()
        return os.getpid()

    rows = weir.source("ledgers", Ledgers, account=int, number=int).map("gated", gated, task=int)
    job = rows.sink("out", lambda row: log(tmp_path / f"out{row.account}", f"{row.task} {row.number}"))
    with started(job, state_dir=tmp_path / "state", parallelism=before):
        wait_until(lambda: len(logged(tmp_path / "called")) >= min(limit * before, 120))
    (tmp_path / "open").touch()
    weir.run(job, state_dir=tmp_path / "state", resume=True, parallelism=after)
    for account in range(4):
        tasks, order = zip(*map(str.split, logged(tmp_path / f"out{account}")), strict=True)
        assert (len(set(tasks)), order) == (1, tuple(map(str, range(40))))


@pytest.mark.parametrize("options", [{"limit": 0}, {"limit": print}, {"timeout": 5}, {"retry_on": [OSError]}, {"batch_size": 5}])
def test_invalid_options_are_refused_at_once(options):
    with pytest.raises(weir.PipelineError):
        numbers(1).map(weir.concurrent(**{"limit": 1} | options)(lambda row: 1), y=int)


@dataclasses.dataclass(frozen=True)
class Rejected(Exception):
    status: int


@pytest.mark.parametrize(("kind", "message"), [(Rejected, "Rejected: 3"), (sys.exit, "SystemExit: 3")])
def test_an_unusual_exception_in_a_subtask_fails_the_job(kind, message):
    async def subtask():
        raise kind(3)

    async def call(row):
        await asyncio.gather(subtask())

    with pytest.raises(weir.JobFailed, match=rf"{message}\nInput row: Row\(x=0\)"):
        numbers(1).map(call, y=int).collect(parallelism=1)
