"""A source, a stateful function, an async function and a transactional sink, all in Python, on three real nodes."""

import json
import os
import sys

from effort import effort, long_only
from test_cluster import ClusterTest, children_of

JOB = """
import asyncio, json, pathlib, time, uuid
import weir

folder = pathlib.Path.cwd()

class Counters:
    discovery_interval = "100ms"

    def partitions(self):
        return range(5 if (folder / "more").exists() else 4)

    def read(self, partition, position=0):
        while not (folder / "enough").exists():
            yield [(partition, x) for x in range(position, position + 7)], (position := position + 7)
            time.sleep(0.15)
        (folder / f"end-{partition}-{position}").touch()

@weir.row(x=int, total=int)
class Total:
    total = weir.Value(int, 0)

    def process(self, row, context):
        self.total += row.x
        yield row.x, self.total

async def slowly(row):
    await asyncio.sleep(0.2)
    return -row.x

class Files:
    def open(self, task):
        self.task, self.name = task, None

    def write(self, rows):
        self.name = self.name or f"{self.task.index}-{uuid.uuid4()}"
        with open(folder / "staged" / self.name, "a") as file:
            file.writelines(json.dumps(row) + "\\n" for row in rows)

    def on_checkpoint(self):
        name, self.name = self.name, None
        return name

    def commit(self, name):
        try:
            (folder / "staged" / name).rename(folder / "out" / name)
        except FileNotFoundError:
            assert (folder / "out" / name).exists()

    def abort(self, task):
        for file in (folder / "staged").iterdir():
            if task.inherits(int(file.name.partition("-")[0])):
                file.unlink()

totals = weir.source("counters", Counters, key=int, x=int).key_by("key").process("totals", Total)
weir.main(totals.map(slowly, negated=int).sink("out", Files))
"""
STUCK = """
import asyncio, pathlib, threading
import weir

folder, version = pathlib.Path.cwd(), weir.option("version", 1)

def idle(position=0):
    yield list(range(position, 3000)), 3000
    threading.Event().wait()

async def stuck(row):
    (folder / "called").touch()
    return await asyncio.Event().wait() if version == 1 else row.x

def write(row):
    with open(folder / "out/rows", "a") as file:
        print(row.y, file=file)

weir.main(weir.source("idle", idle, x=int).map(stuck, y=int).sink("out", write))
"""


class TestGuaranteesOnNodes(ClusterTest):
    def results(self):
        return sorted(json.loads(line) for file in (self.folder / "out").iterdir() for line in file.read_text().splitlines())

    def await_progress(self):
        for _ in range(2):  # the first rows may be those of a restored transaction
            before = len(self.results())
            self.wait_until(lambda before=before: len(self.results()) > before + 50, "more rows")

    def workers(self):
        return [worker for node in self.nodes for worker in children_of(node.pid)]

    def test_each_row_counts_once_through_kills_and_rescales(self):
        for name in "staged", "out":
            (self.folder / name).mkdir()
        (self.folder / "counters.py").write_text(JOB)
        self.environment["WEIR_PYTHON"] = sys.executable
        self.start_nodes(3)
        self.weir("submit", "counters.py", "--parallelism", "3")
        self.await_progress()
        os.kill(self.workers()[0], 9)
        self.await_progress()
        (self.folder / "more").touch()
        for parallelism in effort([2], [5, 1, 4]):
            self.weir("rescale", "counters", str(parallelism))
            self.await_progress()
        if effort(False, True):
            os.kill(next(python for worker in self.workers() for python in children_of(worker)), 9)
            self.await_progress()
        self.kill(next(node for node in reversed(self.nodes) if any(map(children_of, children_of(node.pid)))))
        self.await_progress()
        (self.folder / "enough").touch()
        self.wait_until(lambda: len(list(self.folder.glob("end-*"))) == 5, "the ends of the partitions")
        ends = sorted(tuple(map(int, file.name.split("-")[1:])) for file in self.folder.glob("end-*"))
        wanted = [[key, x, x * (x + 1) // 2, -x] for key, end in ends for x in range(end)]
        self.wait_until(lambda: len(self.results()) >= len(wanted), "all rows")
        assert self.results() == wanted
        assert not list((self.folder / "staged").iterdir())

    @long_only
    def test_an_idle_source_and_stuck_calls_block_no_change(self):
        (self.folder / "out").mkdir()
        (self.folder / "stuck.py").write_text(STUCK)
        self.environment["WEIR_PYTHON"] = sys.executable
        self.start_nodes(2)
        self.weir("submit", "stuck.py", "--parallelism", "1")
        self.wait_until((self.folder / "called").exists, "a call")
        self.weir("rescale", "stuck", "2")
        self.weir("upgrade", "stuck", "stuck.py", "--set", "version=2")
        self.wait_until(lambda: len(self.results()) >= 3000, "all rows")
        self.weir("cancel", "stuck")
        assert self.results() == list(range(3000))
