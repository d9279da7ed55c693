"""Sinks that are written in Python."""

import asyncio
import datetime
import threading

import pytest
from running_jobs import log, logged, wait_until

import weir


def numbers(count):
    return weir.from_rows({"x": range(count)}, "numbers")


def test_functions_and_objects_get_all_rows(tmp_path):
    @weir.batch()
    def of_batches(batch):
        log(tmp_path / "batches", "\n".join(map(str, batch["x"])))

    async def in_order(row):
        await asyncio.sleep(0.001 * (row.x % 3))
        log(tmp_path / "async", row.x)

    class Buffered:
        async def open(self):
            self.lines = []

        async def write(self, rows):
            self.lines += [str(row.x) for row in rows]

        async def close(self):
            log(tmp_path / "object", "\n".join(self.lines))

    @weir.concurrent(20)
    class Overlapping:
        def open(self):
            self.barrier = threading.Barrier(20)

        def __call__(self, row):
            self.barrier.wait(60)
            log(tmp_path / "threads", row.x)

    rows = numbers(100)
    sinks = {"batches": of_batches, "async": in_order, "object": Buffered, "threads": Overlapping}
    weir.run(*(rows.sink(name, sink) for name, sink in sinks.items()), parallelism=1)
    for name in sinks:
        assert (sorted if name == "threads" else list)(map(int, logged(tmp_path / name))) == list(range(100))


def test_a_transaction_whose_commit_failed_is_committed_after_a_rescale(tmp_path):
    class TwoPhase:
        def open(self):
            self.rows = []

        def write(self, rows):
            self.rows += [row.x for row in rows]

        def on_checkpoint(self):
            prepared, self.rows = self.rows, []
            return prepared or None

        def commit(self, prepared):
            (tmp_path / "up").stat()
            log(tmp_path / "log", prepared)

        def abort(self, task):
            if task.inherits(0) and task.inherits(1):
                log(tmp_path / "log", "abort")

    class Two:
        def partitions(self):
            return [0, 1]

        def read(self, partition):
            yield partition

    job = weir.source("two", Two, x=int).sink("out", TwoPhase)
    with pytest.raises(weir.JobFailed, match="FileNotFoundError"):
        weir.run(job, state_dir=tmp_path / "state", parallelism=2, max_failures=1, checkpoint_interval="1h")
    (tmp_path / "up").touch()
    weir.run(job, state_dir=tmp_path / "state", parallelism=1, resume=True)
    assert logged(tmp_path / "log") in (["[0]", "[1]", "abort"], ["[1]", "[0]", "abort"])


def test_a_restart_does_not_keep_the_buffer_of_the_failed_attempt(tmp_path):
    class Buffered:
        def __init__(self):
            self.rows = []

        def write(self, rows):
            self.rows.extend(row.x for row in rows)
            if not logged(tmp_path / "log"):
                log(tmp_path / "log", "failed")
                raise OSError

        def commit(self):
            log(tmp_path / "log", self.rows)

    weir.run(numbers(3).sink("out", Buffered), parallelism=1, state_dir=tmp_path / "state", checkpoint_interval="1h")
    assert logged(tmp_path / "log") == ["failed", "[0, 1, 2]"]


def test_an_updating_stream_arrives_as_a_changelog(tmp_path):
    def twice():
        yield 7
        wait_until(lambda: logged(tmp_path / "log"))
        yield 7

    counts = weir.source("twice", twice, x=int).key_by("x").aggregate(n=weir.count())
    weir.run(counts.sink("out", lambda row: log(tmp_path / "log", f"{row.op} {row.n}")), parallelism=1)
    assert logged(tmp_path / "log") == ["INSERT 1", "UPDATE_BEFORE 1", "UPDATE_AFTER 2"]


def test_a_failed_async_write_fails_an_idle_job():
    def idle():
        yield 0
        threading.Event().wait()

    async def write(row):
        await asyncio.sleep(0.05)
        return 1 / row.x

    with pytest.raises(weir.JobFailed, match=r"(?s)ZeroDivisionError.*Row\(x=0\)"):
        weir.run(weir.source("idle", idle, x=int).sink("out", write), parallelism=1, max_failures=1)


def test_an_invalid_sink_is_refused_at_once():
    class Unprepared:
        def write(self, rows): ...
        def commit(self, transaction): ...

    class Mistaken(Unprepared):
        def on_checkpoint(self, number): ...

    for sink, message in ("out.csv", "a table"), ([].append, "another process"), (Unprepared, "needs an on_"), (Mistaken, "callable as"):
        with pytest.raises(weir.PipelineError, match=message):
            numbers(1).sink("out", sink)


def test_flush_and_static_methods_are_hooks(tmp_path):
    class Buffers:
        def open(self):
            self.rows = []

        def write(self, rows):
            self.rows += rows

        def flush(self):
            while self.rows:
                log(tmp_path / "log", self.rows.pop(0).x)

        @staticmethod
        def close():
            log(tmp_path / "log", "closed")

    weir.run(numbers(2).sink("out", Buffers), parallelism=1, state_dir=tmp_path / "state", checkpoint_interval=datetime.timedelta(hours=1))
    assert logged(tmp_path / "log") == ["0", "1", "closed"]
