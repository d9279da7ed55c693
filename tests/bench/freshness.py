#!/usr/bin/env python3
"""The time from an event to its result with default settings on one node, and the cost of the job with and without input.

Events are PostgreSQL commits of one row, or Kafka messages. Processor time is that of the worker, and of the node apart. The case
"flink" runs the at-least-once job on Flink, whose only process counts as the node. The case "view" queries the new rows every 10 ms.

Run by deploy/test --bench freshness. The servers and clients share the engine's cores.
"""

import argparse
import contextlib
import http.client
import importlib
import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import unittest
from pathlib import Path
from typing import NamedTuple

import samples
from peers import JAVA
from scaling import built_weir, start_nodes
from sql_peers import JAR, build_flink_sql
from view_reads import ENVIRONMENT, ROOT, call, processor_seconds, wait_until

QUERY_PAUSE = 0.01  # seconds
JSON = {"Content-Type": "application/json"}
MESSAGE_BYTES = 1024  # kcat reads its input in blocks of this size
COLUMNS = "id BIGINT, sent BIGINT"


def now_ms():
    return time.time_ns() // 1_000_000


def spawn(stack, *words, **how):
    process = stack.enter_context(subprocess.Popen([str(word) for word in words], text=True, bufsize=1, **how))
    stack.callback(process.terminate)
    return process


def follow(lines):
    """Returns a function for the pairs of each time in the lines and its arrival."""
    seen = []

    def read():
        with contextlib.suppress(OSError, ValueError, http.client.HTTPException):
            for line in lines:
                seen.extend((int(sent), now_ms()) for sent in re.findall(r"\b\d{13}\b", str(line)))

    threading.Thread(target=read, daemon=True).start()
    return lambda: seen


class FromPostgres:
    def __init__(self, stack, servers, name):
        self.name, self.database = name, servers.Database("-c", "track_commit_timestamp=on")
        self.database.run(f"CREATE TABLE events ({COLUMNS}, PRIMARY KEY (id)); ALTER TABLE events REPLICA IDENTITY FULL")
        self.database.run(f"CREATE TABLE results ({COLUMNS}, PRIMARY KEY (id))")
        keyed = f"({COLUMNS}, PRIMARY KEY (id) NOT ENFORCED)"
        self.script = f"CREATE TABLE events {keyed} WITH ({self.database.capture_options('events')});"
        if name == "jdbc":
            self.script += (
                f"CREATE TABLE results {keyed} WITH ({self.database.options('results')}); INSERT INTO results SELECT * FROM events;"
            )
        else:
            self.script += "CREATE MATERIALIZED VIEW results AS SELECT * FROM events;"
        url = f"postgresql://weir:{servers.PASSWORD}@127.0.0.1:{self.database.port}/postgres"
        self.client = spawn(stack, "psql", "-Xq", url, stdin=subprocess.PIPE)
        self.sent = 0

    def send(self, number):
        print(f"INSERT INTO events VALUES ({number}, extract(epoch FROM clock_timestamp()) * 1000);", file=self.client.stdin)
        self.sent = number + 1

    def queried_rows(self, connection):
        count = 0
        while self.client.poll() is None:
            time.sleep(QUERY_PAUSE)
            if count < self.sent:
                connection.request("POST", "/api/v1/query", json.dumps({"sql": f"SELECT sent FROM results WHERE id >= {count}"}), JSON)
                rows = json.load(connection.getresponse())["rows"]
                count += len(rows)
                yield rows

    def observe(self, node):
        if self.name == "jdbc":
            query = "SELECT sent, (extract(epoch FROM pg_xact_commit_timestamp(xmin)) * 1000)::bigint FROM results"
            return lambda: [tuple(map(int, row.split("|"))) for row in self.database.run(query)]
        wait_until(lambda: call(os.environ["WEIR"], "query", "--node", node, "SELECT * FROM results"))
        connection = http.client.HTTPConnection(node)
        if self.name == "view":
            return follow(self.queried_rows(connection))
        connection.request("POST", "/api/v1/subscribe", json.dumps({"view": "results"}), JSON)
        return follow(connection.getresponse())


class FromKafka:
    def __init__(self, stack, servers, name):
        guarantee = "at-least-once" if name == "flink" else name
        broker = servers.Broker()
        broker.create("events", "results")
        self.script = f"""
            CREATE TABLE events ({COLUMNS}) WITH ({broker.options("events")}, 'format' = 'json', 'scan.startup.mode' = 'earliest-offset');
            CREATE TABLE results ({COLUMNS}) WITH ({broker.options("results")}, 'format' = 'json',
              'sink.delivery-guarantee' = '{guarantee}');
            INSERT INTO results SELECT * FROM events;"""
        kcat = ["kcat", "-b", broker.address, "-X", "socket.nagle.disable=true"]
        self.client = spawn(stack, *kcat, "-P", "-t", "events", "-X", "linger.ms=0", stdin=subprocess.PIPE)
        self.consumer = spawn(stack, *kcat, "-C", "-t", "results", "-u", "-q", stdout=subprocess.PIPE)

    def send(self, number):
        print(json.dumps({"id": number, "sent": now_ms()}).ljust(MESSAGE_BYTES - 1), file=self.client.stdin)

    def observe(self, _node):
        return follow(self.consumer.stdout)


CASES = dict.fromkeys(["view", "subscriber", "jdbc"], FromPostgres) | dict.fromkeys(["exactly-once", "at-least-once", "flink"], FromKafka)


class Cost(NamedTuple):
    worker_percent: float
    node_percent: float
    written_kb_s: float

    def __str__(self):
        return f"{self.worker_percent:.2f} + {self.node_percent:.2f} %, {self.written_kb_s:.0f} kB/s"


def cost_of(node, act):
    """The shares of a core that the worker and the node use during the call, and the bytes that they write."""
    workers = [int(child) for file in Path(f"/proc/{node}/task").glob("*/children") for child in file.read_text().split()]

    def totals():
        written = sum(int(re.search(r"\bwrite_bytes: (\d+)", Path(f"/proc/{one}/io").read_text())[1]) for one in [node, *workers])
        return time.monotonic(), processor_seconds(workers), processor_seconds([node]), written

    before = totals()
    act()
    seconds, worker, both, written = (after - first for first, after in zip(before, totals(), strict=True))
    return Cost(100 * worker / seconds, 100 * (both - worker) / seconds, written / seconds / 1000)


def start_job(stack, options, script, name):
    """Returns the node's address and its process."""
    if name == "flink":
        build_flink_sql()
        return None, spawn(
            stack, *JAVA.split(), JAR, script, "--set", "execution.checkpointing.interval=10s", stderr=subprocess.DEVNULL
        ).pid
    address, (node,) = start_nodes(stack, options.weir, script.parent, 1)
    if name == options.cases[0] and not options.without_idle:
        print(f"| no job | | | | {cost_of(node, lambda: time.sleep(options.seconds))} |")
    call(options.weir, "submit", script, "--node", address)
    return address, node


def measure(stack, options, servers, name):
    stack.callback(unittest.doModuleCleanups)  # which stop the servers
    folder = Path(stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
    case = CASES[name](stack, servers, name)
    (folder / "job.sql").write_text(case.script)
    address, node = start_job(stack, options, folder / "job.sql", name)
    results = case.observe(address)

    def send(first, seconds):
        began = time.monotonic()
        for i in range(seconds * options.rate):
            time.sleep(max(0, began + i / options.rate - time.monotonic()))
            case.send(first + i)

    skipped = options.warm_up * options.rate
    send(0, options.warm_up)
    busy = cost_of(node, lambda: send(skipped, options.seconds))
    wait_until(lambda: len(results()) >= skipped + options.seconds * options.rate)
    time.sleep(options.settle)
    idle = "" if options.without_idle else cost_of(node, lambda: time.sleep(options.seconds))
    delays = [seen - sent for sent, seen in sorted(results())[skipped:]]
    assert len(delays) == options.seconds * options.rate, f"{len(delays)} results"
    p50, p99 = statistics.median(delays), statistics.quantiles(delays, n=100)[98]
    print(f"| {name} | {p50:.0f} | {p99:.0f} | {busy} | {idle} |", flush=True)
    path, engine = ("at-least-once", "Flink") if name == "flink" else (name, "Weir")
    samples.record(path, engine, p50_ms=p50, p99_ms=p99, core_percent=busy.worker_percent + busy.node_percent)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--weir", help="default: build/bin/weir, which is built first")
    parser.add_argument("--cases", nargs="+", choices=CASES, default=list(CASES))
    parser.add_argument("--rate", type=int, default=1000, help="events a second")
    parser.add_argument("--seconds", type=int, default=20)
    parser.add_argument("--warm-up", type=int, default=70, help="seconds whose events do not count; a new JVM is slow")
    parser.add_argument("--settle", type=int, default=12, help="seconds between the last event and the measurement without input")
    parser.add_argument("--without-idle", action="store_true", help="skip the measurements without input")
    options = parser.parse_args()
    os.environ["WEIR"] = options.weir = options.weir or built_weir()
    sys.path.append(str(ROOT / "tests/sql"))
    servers = importlib.import_module("servers")  # which reads WEIR
    ENVIRONMENT["SHOP_PASSWORD"] = servers.PASSWORD
    print("| Result | Median, ms | p99, ms | Worker + node, and writes | Without input |\n|---|---|---|---|---|")
    for name in options.cases:
        with contextlib.ExitStack() as stack:
            measure(stack, options, servers, name)


if __name__ == "__main__":
    main()
