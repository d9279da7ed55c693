#!/usr/bin/env python3
"""What uploading checkpoints costs. WEIR names the binary, and SeaweedFS on loopback is the store.

Each Nexmark script runs twice at the same time, without and with --checkpoint-dir, so that both jobs see the same noise. They read JSON
files that arrive at a steady rate, with one task per node, and are measured when a checkpoint of all the input is uploaded.
A second table shows the bytes that are uploaded when a part of a large state changes.

Those bytes exclude the indexes and the periodic full checkpoints. The columns of the first table are:

  Difference      The additional CPU time of the job that uploads. It includes effects on the other threads, and is noisy.
  Upload threads  The CPU time of the threads named weir.upload, relative to the other threads of the same job.
  Loopback        The same ratio for merely sending as many bytes over loopback, with sendfile or TLS, and without checksums.
  Startup ms      The cost of loading the S3 client and claiming the directory, once per process. The other columns exclude it.
"""

import argparse
import collections
import contextlib
import itertools
import json
import math
import os
import re
import shutil
import socket
import ssl
import statistics
import sys
import tempfile
import threading
import time
import unittest
import urllib.request
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/sql"))
from checkpoint_storage import LOCAL, CountingJob  # noqa: E402
from harness import printed_by  # noqa: E402
from nodes import ClusterTest, free_port  # noqa: E402
from objects_long import S3, ask  # noqa: E402
from servers import ScriptTest, make_certificate  # noqa: E402

SCRIPTS = ROOT / "examples/nexmark/sql"
FILES = 30
KEYS = 500_000
UPDATES = """CREATE TABLE updates (id INT, n INT)
  WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
SELECT id, MAX(n), MAX(SHA256(CAST(id AS STRING))) FROM updates GROUP BY id HAVING MAX(n) < 0;"""
Result = collections.namedtuple("Result", "seconds upload_seconds uploaded_bytes")
Row = collections.namedtuple("Row", "local total uploads size loopback startup")


class Job:
    """A running script, whose CPU time is read from outside."""

    def __init__(self, test, processes, address):
        self.processes, self.address = processes, address
        test.wait_for(processes[0], lambda: self.status().get("status") == "running", "the start")
        self.at_start = self.cpu_seconds()
        self.read_all_ms = self.final_checkpoint = math.inf
        self.is_done, self.result = False, None

    def status(self):
        try:
            with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"http://{self.address}/api/v1/jobs/1") as answer:
                return json.load(answer)
        except OSError:
            return {}

    def cpu_seconds(self):
        """Of the processes and of their uploads. Each request has a short-lived thread, so threads that have ended count as uploads."""
        total = others = 0
        for process in self.processes:
            workers = []
            for thread in Path(f"/proc/{process.pid}/task").iterdir():
                with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                    workers += map(int, (thread / "children").read_text().split())
                    if (thread / "comm").read_text() != "weir.upload\n":
                        others += int((thread / "schedstat").read_text().split()[0]) / 1e9
            total += process_seconds(process.pid)
            for seconds in map(process_seconds, workers):
                total += seconds
                others += seconds
        return total, total - others

    def poll(self):
        """The job is done once a checkpoint that began after the last event is complete and uploaded."""
        status = self.status()
        assert status, printed_by(self.processes[0])
        assert not status.get("restarts"), status
        if status["records_read"] >= options.events:
            self.read_all_ms = min(self.read_all_ms, status["now_ms"])
        newest, upload = status.get("newest_checkpoint"), status.get("upload") or {}
        if not newest or newest["completed_ms"] - newest["duration_ms"] < self.read_all_ms:
            return
        self.final_checkpoint = min(self.final_checkpoint, newest["id"])
        self.is_done = not upload or (upload.get("checkpoint") or 0) >= self.final_checkpoint

    def finish(self):
        total, uploads = self.cpu_seconds()
        self.result = Result(total - self.at_start[0], uploads - self.at_start[1], (self.status().get("upload") or {}).get("bytes", 0))
        for process in self.processes:
            process.kill()


def process_seconds(pid):
    return time.clock_gettime(~pid << 3 | 2)  # as clock_getcpuclockid(3)


def discard_input(server):
    with server.accept()[0] as receiver:
        buffer = bytearray(1 << 20)
        while receiver.recv_into(buffer):
            pass


def loopback_seconds(size, certificate):
    """The sender's CPU time for so many bytes over TCP, without checksums or HTTP: with sendfile, or with TLS from memory."""
    pack = memoryview(b"x" * (8 << 20))
    server, sender = socket.create_server(("127.0.0.1", 0)), socket.socket()
    if certificate:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate, certificate.with_name("key.pem"))
        server = context.wrap_socket(server, server_side=True)
        sender = ssl.create_default_context(cafile=certificate).wrap_socket(sender, server_hostname="127.0.0.1")
    with server, sender, tempfile.TemporaryFile(buffering=0) as file:
        file.write(pack)
        receiver = threading.Thread(target=discard_input, args=[server])
        receiver.start()
        sender.connect(server.getsockname())
        began = time.thread_time()
        while size > 0:
            size -= sender.send(pack[:size]) if certificate else os.sendfile(sender.fileno(), file.fileno(), 0, min(size, len(pack)))
        seconds = time.thread_time() - began
        sender.shutdown(socket.SHUT_WR)
        receiver.join()
    return seconds


class Uploads(CountingJob, ScriptTest, ClusterTest):
    work = ("--slots", "1")
    url = "s3://shop/bench"
    checkpoint_interval = "1s"

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.certificate, port, tls = None, free_port(), []
        if options.tls:
            keys = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
            cls.certificate = make_certificate(keys)
            os.environ["AWS_CA_BUNDLE"] = str(cls.certificate)
            tls = [f"-s3.port.https={port}", f"-s3.cert.file={cls.certificate}", f"-s3.key.file={keys}/key.pem"]
        cls.store = S3("-volume.max=200", *tls)  # of 100 MB; SeaweedFS keeps the space of deleted objects for a while
        endpoint = f"https://127.0.0.1:{port}" if tls else cls.store.url
        os.environ.update(WEIR_STORAGE_OPTIONS=f"s3.endpoint={endpoint}", AWS_ACCESS_KEY_ID="weir", AWS_SECRET_ACCESS_KEY="sesame")
        cls.access = {}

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
        source = f"{files}, 'path' = '{self.folder}/run/in', 'source.monitor-interval' = '500ms'"
        return re.sub(r"'connector' = 'nexmark'[^)]*", source, script)

    def prepare(self, tables, query, *storage):
        """Starts the job's own cluster, if it needs one. Returns a function that starts the job."""
        name = tempfile.mkdtemp(dir=self.folder / "run")
        script = (SCRIPTS / f"{query}.sql").read_text().replace("${OUT}", f"{name}.out").replace("${SIDE}", f"{self.folder}/side.csv")
        Path(f"{name}.sql").write_text(tables + script)
        words = [f"{name}.sql", "--max-failures=1", f"--checkpoint-interval={options.interval}s", f"--parallelism={options.nodes or 1}"]
        if not options.nodes:
            address = f"127.0.0.1:{free_port()}"
            return lambda: Job(self, [self.start("sql", *words, *storage, "--quiet", "--state-dir", name, "--admin", address)], address)
        self.start_nodes(options.nodes, *storage, data=f"{name}/")
        nodes, address = self.nodes, self.environment["WEIR_NODE"].partition(",")[0]

        def submit():
            self.weir("submit", *words, "--node", address)
            return Job(self, nodes, address)

        return submit

    def run_together(self, tables, queries):
        """Returns the measured jobs of each query, without and with uploads."""
        (self.folder / "run/in").mkdir(parents=True)
        bucket = f"bench{len(self.started)}"
        ask("PUT", f"{self.store.url}/{bucket}", b"")
        starts = {
            query: [self.prepare(tables, query), self.prepare(tables, query, "--checkpoint-dir", f"s3://{bucket}/{query}")]
            for query in queries
        }
        end = time.monotonic() + options.seconds
        pairs = {query: [start() for start in pair] for query, pair in starts.items()}
        for number in range(FILES):
            time.sleep(max(0, end - time.monotonic()) / (FILES - number))
            (self.folder / f"run/in/{number:03}").hardlink_to(self.folder / f"events/{number}")
        while running := [pair for pair in pairs.values() if not pair[0].result]:
            if time.monotonic() > end + 120:
                fields = ("records_read", "newest_checkpoint", "upload")
                self.fail(f"the jobs do not catch up: {[list(map(job.status().get, fields)) for pair in running for job in pair]}")
            time.sleep(1)  # each request costs the job CPU time
            for local, uploading in running:
                local.poll()
                uploading.poll()
                if local.is_done and uploading.is_done:  # together, because an idle job takes checkpoints too
                    local.finish()
                    uploading.finish()
        for process in self.started:
            process.wait()
        shutil.rmtree(self.folder / "run", ignore_errors=True)  # the workers of a killed node may still write
        ask("DELETE", f"{self.store.url}/{bucket}")
        return pairs

    def test_cpu_time(self):
        tables, queries = self.write_events(), options.queries.split(",")
        rows = {name: [] for name in [*queries, "All"]}
        groups = math.ceil(len(queries) / options.together)
        for _ in range(options.rounds):
            for group in range(groups):
                for query, (local, uploading) in self.run_together(tables, queries[group::groups]).items():
                    loopback = loopback_seconds(uploading.result.uploaded_bytes, self.certificate)
                    rows[query].append(Row(local.result.seconds, *uploading.result, loopback, uploading.at_start[0] - local.at_start[0]))
            rows["All"].append(Row(*map(sum, zip(*(rows[query][-1] for query in queries), strict=True))))
        print("\n| Query | CPU s | Difference % | Upload threads % | Loopback % | Upload ms | Uploaded MB | Startup ms |")
        print("|---" * 8 + "|")
        for name, rounds in rows.items():
            print_row(name, rounds)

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


def median_and_range(shares):
    percent = [100 * share for share in shares]
    return f"{statistics.median(percent):.1f}" + (f" ({min(percent):.1f} to {max(percent):.1f})" if len(percent) > 1 else "")


def print_row(name, rounds):
    median = Row(*map(statistics.median, zip(*rounds, strict=True)))
    shares = [
        median_and_range(row.total / row.local - 1 for row in rounds),
        median_and_range(row.uploads / (row.total - row.uploads) for row in rounds),
        median_and_range(row.loopback / (row.total - row.uploads) for row in rounds),
    ]
    amounts = f"{median.uploads * 1000:.0f} | {median.size / 1e6:.0f} | {median.startup * 1000:.0f}"
    print(f"| {name} | {median.local:.2f} | {' | '.join(shares)} | {amounts} |", flush=True)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--queries", default=",".join(f"q{number}" for number in range(24)))
    parser.add_argument("--events", type=int, default=2_000_000)
    parser.add_argument("--seconds", type=float, default=26, help="over which the events arrive")
    parser.add_argument("--interval", type=int, default=10, help="seconds between checkpoints")
    parser.add_argument("--together", type=int, default=5, help="queries that run at the same time")
    parser.add_argument("--rounds", type=int, default=1, help="the table shows their median and range")
    parser.add_argument("--tls", action="store_true", help="upload over HTTPS")
    parser.add_argument("--nodes", type=int, default=0, help="run each job on a cluster of its own with so many nodes")
    parser.add_argument("--unpaced", action="store_true", help="full speed: changes the defaults to --seconds 0 --interval 1 --together 1")
    if parser.parse_known_args()[0].unpaced:
        parser.set_defaults(seconds=0, interval=1, together=1)
    options, tests = parser.parse_known_args()
    unittest.main(argv=[sys.argv[0], *tests], verbosity=0)
