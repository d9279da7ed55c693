#!/usr/bin/env python3
"""What uploading checkpoints costs. WEIR names the binary, and SeaweedFS on loopback is the store.

Each Nexmark script runs twice at the same time, without and with --checkpoint-dir, so that both jobs see the same noise. They read JSON
files that arrive at a steady rate, at parallelism 1, and are measured when a checkpoint of all the input is uploaded. README.md explains
the columns. A second table shows the bytes that are uploaded when a part of a large state changes.
"""

import argparse
import collections
import contextlib
import itertools
import json
import math
import re
import shutil
import socket
import subprocess
import sys
import time
import unittest
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/sql"))
from checkpoint_storage import LOCAL, CountingJob  # noqa: E402
from harness import printed_by  # noqa: E402
from nodes import free_port  # noqa: E402
from objects_long import S3  # noqa: E402
from servers import ScriptTest  # noqa: E402

SCRIPTS = ROOT / "examples/nexmark/sql"
FILES = 30
KEYS = 500_000
UPDATES = """CREATE TABLE updates (id INT, n INT)
  WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
SELECT id, MAX(n), MAX(SHA256(CAST(id AS STRING))) FROM updates GROUP BY id HAVING MAX(n) < 0;"""
Result = collections.namedtuple("Result", "seconds upload_seconds uploaded_bytes")


class Job:
    """A running script, whose CPU time is read from outside."""

    def __init__(self, test, *words):
        self.address = f"127.0.0.1:{free_port()}"
        self.process = test.start("sql", *words, "--quiet", "--parallelism", "1", "--max-failures", "1", "--admin", self.address)
        test.wait_for(self.process, lambda: self.status().get("status") == "running", "the start")
        self.at_start = self.cpu_seconds()
        self.read_all_ms = math.inf
        self.result = None

    def status(self):
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{self.address}/api/v1/jobs/1") as answer:
                return json.load(answer)
        except OSError:
            return {}

    def cpu_seconds(self):
        """Of the process and of its uploads. Each request has a short-lived thread, so all threads that have ended count as uploads."""
        others = 0
        for thread in Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if (thread / "comm").read_text() != "weir.upload\n":
                    others += int((thread / "schedstat").read_text().split()[0]) / 1e9
        total = time.clock_gettime(~self.process.pid << 3 | 2)  # as clock_getcpuclockid(3)
        return total, total - others

    def poll(self):
        """Measures and ends the job once a checkpoint that began after the last event is complete and uploaded."""
        status = self.status()
        assert status, printed_by(self.process)
        if status["records_read"] >= options.events:
            self.read_all_ms = min(self.read_all_ms, status["now_ms"])
        newest, upload = status.get("newest_checkpoint"), status.get("upload") or {}
        if not newest or newest["completed_ms"] - newest["duration_ms"] < self.read_all_ms:
            return
        if not upload or upload.get("checkpoint") == newest["id"]:
            total, uploads = self.cpu_seconds()
            self.result = Result(total - self.at_start[0], uploads - self.at_start[1], upload.get("bytes", 0))
            self.process.kill()


def loopback_seconds(size):
    """The sender's CPU time for so many bytes from an 8 MiB buffer over TCP, without checksums or HTTP."""
    pack = memoryview(b"x" * (8 << 20))
    with (
        socket.create_server(("127.0.0.1", 0)) as server,
        socket.create_connection(server.getsockname()) as sender,
        server.accept()[0] as receiver,
        subprocess.Popen("cat", stdin=receiver, stdout=subprocess.DEVNULL),
    ):
        began = time.thread_time()
        for sent in range(0, size, len(pack)):
            sender.sendall(pack[: size - sent])
        sender.shutdown(socket.SHUT_WR)
        return time.thread_time() - began


class Uploads(CountingJob, ScriptTest):
    url = "s3://shop/bench"
    checkpoint_interval = "1s"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        store = S3("-volume.max=200")  # of 100 MB; SeaweedFS keeps the space of deleted objects for a while
        cls.access = {"s3.endpoint": store.url, "s3.access-key": "weir", "s3.secret-key": "sesame"}

    def write_events(self):
        """Returns the definitions of the tables that read them."""
        script = (SCRIPTS / "events.sql").read_text().replace("${EVENTS}", str(options.events))
        files = "'connector' = 'filesystem', 'format' = 'json'"
        sink = f"{files}, 'path' = 'events', 'sink.rolling-policy.file-size' = '100GB'"
        self.sql(f"{script} CREATE TABLE copy WITH ({sink}) AS SELECT event_type, person, auction, bid FROM events;")
        (whole,) = self.folder.glob("events/part*")
        with whole.open("rb") as lines:
            for number in range(FILES):
                whole.with_name(str(number)).write_bytes(b"".join(itertools.islice(lines, math.ceil(options.events / FILES))))
        whole.unlink()
        (self.folder / "side.csv").write_text("".join(f"{key},{key}\n" for key in range(10_000)))
        return re.sub(r"'connector' = 'nexmark'[^)]*", f"{files}, 'path' = 'run/in', 'source.monitor-interval' = '500ms'", script)

    def start_query(self, tables, query, *words):
        name = f"run/{len(self.started)}"
        script = (SCRIPTS / f"{query}.sql").read_text().replace("${OUT}", f"{name}.out").replace("${SIDE}", "side.csv")
        (self.folder / f"{name}.sql").write_text(self.settings() + tables + script)
        return Job(self, f"{name}.sql", "--state-dir", name, "--checkpoint-interval", f"{options.interval}s", *words)

    def run_together(self, tables, queries):
        """Returns the measured jobs of each query, without and with uploads."""
        (self.folder / "run/in").mkdir(parents=True)
        end = time.monotonic() + options.seconds
        pairs = {
            query: [self.start_query(tables, query, *words) for words in ([], ["--checkpoint-dir", f"{self.url}/{query}"])]
            for query in queries
        }
        for number in range(FILES):
            time.sleep(max(0, end - time.monotonic()) / (FILES - number))
            (self.folder / f"run/in/{number:03}").hardlink_to(self.folder / f"events/{number}")
        while running := [job for pair in pairs.values() for job in pair if not job.result]:
            self.assertLess(time.monotonic(), end + 120, "the jobs do not catch up")
            time.sleep(1)  # each request costs the job CPU time
            for job in running:
                job.poll()
        for process in self.started:
            process.wait()
        shutil.rmtree(self.folder / "run")
        return pairs

    def test_cpu_time(self):
        tables, queries, rows = self.write_events(), options.queries.split(","), []
        print("\n| Query | CPU s | With uploads | Difference | Upload threads | Loopback | Uploaded MB | Startup ms |\n" + "|---" * 8 + "|")
        groups = math.ceil(len(queries) / options.together)
        for group in range(groups):
            for query, (local, uploading) in self.run_together(tables, queries[group::groups]).items():
                startup = uploading.at_start[0] - local.at_start[0]
                rows.append([local.result.seconds, *uploading.result, loopback_seconds(uploading.result.uploaded_bytes), startup])
                print_row(query, rows[-1])
        print_row("All", map(sum, zip(*rows, strict=True)))

    def test_uploaded_bytes(self):
        job = self.launch(*LOCAL, script=UPDATES)
        print(f"\n| Changed keys of {KEYS:,} | Uploaded kB |\n|---|---|")
        before = 0
        for number, keys in enumerate([KEYS, 0, KEYS // 1000, KEYS // 100, KEYS // 10], 1):
            lines = [f"{key},{number}\n" for key in self.chance.sample(range(KEYS), keys)]
            (self.folder / "new").write_text("".join(lines) + f"{-number},-1\n")
            (self.folder / "new").rename(self.folder / f"in/{number}")
            self.await_text(job, f"+I[{-number},")
            for _ in range(3 if keys == KEYS else 1):  # a full checkpoint follows the load
                self.await_upload(job)
            uploaded = self.status()["upload"]["bytes"]
            print(f"| {keys:,} | {(uploaded - before) / 1000:,.0f} |")
            before = uploaded


def print_row(name, row):
    local, total, uploads, size, loopback, startup = row
    shares = f"{total / local - 1:.1%} | {uploads / (total - uploads):.1%} | {loopback / (total - uploads):.1%}"
    print(f"| {name} | {local:.2f} | {total:.2f} | {shares} | {size / 1e6:.0f} | {startup * 1000:.0f} |", flush=True)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--queries", default=",".join(f"q{number}" for number in range(24)))
    parser.add_argument("--events", type=int, default=2_000_000)
    parser.add_argument("--seconds", type=float, default=26, help="over which the events arrive")
    parser.add_argument("--interval", type=int, default=10, help="seconds between checkpoints")
    parser.add_argument("--together", type=int, default=5, help="queries that run at the same time")
    options, tests = parser.parse_known_args()
    unittest.main(argv=[sys.argv[0], *tests], verbosity=0)
