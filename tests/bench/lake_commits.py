#!/usr/bin/env python3
"""The cost of a commit to a lake table after 100 commits and after 10,000. A job receives one row for each commit.

Commits follow each other without a pause. An Iceberg table keeps all snapshots by default, and a `bounded` table keeps
100. Costs are those of the committer's thread. `floor_ms` is the processor time of a
loop that only moves as many bytes as the metadata file has: to a file for a Hadoop catalog, and from a socket for a REST catalog.

The REST server's own cost grows with the snapshots. The history of its default tables is therefore written through a Hadoop catalog, and
then registered. A default table needs about 1 GB, and its commits write 30 GB, so set TMPDIR=/dev/shm to spare the disk.

The figures exclude the REST server's work. Bytes and calls come from strace over 100 commits, which can miss rare work, such as a log
checkpoint of a Delta table. CPU time is averaged over a tenth of the history, or at least 100 commits. A log checkpoint lists all live
files, so its share of a commit grows again beyond 20,000 files unless the table is compacted.
"""

import argparse
import contextlib
import functools
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import uuid
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WINDOW = 100  # commits over which costs are averaged
BOUNDED = ", 'history.expire.max-snapshot-age-ms' = '0', 'history.expire.min-snapshots-to-keep' = '100'"
CASES = ["hadoop", "hadoop-bounded", "hadoop-bounded-upsert", "rest", "rest-bounded", "delta"]
READS, WRITES = ("read", "pread64", "recvfrom"), ("write", "pwrite64", "sendto")
SCRIPT = """
CREATE TABLE ids (id BIGINT) WITH ('connector' = 'socket', 'hostname' = '127.0.0.1', 'port' = '{port}', 'format' = 'csv');
CREATE TABLE t (id BIGINT, name STRING, price DOUBLE {key}) WITH ({options});
INSERT INTO t SELECT id, CONCAT('item ', CAST(id AS STRING)), id / 7e0 FROM ids;
"""


class Job:
    def __init__(self, process, connection, version_file):
        """`version_file` finds the metadata file of the job's n-th commit."""
        self.process, self.connection, self.version_file, self.commits = process, connection, version_file, 0

    def commit(self, count):
        for _ in range(count):
            self.commits += 1
            self.connection.sendall(b"%d\n" % self.commits)
            while not self.version_file(self.commits):
                if self.process.poll() is not None:
                    sys.exit("the job has failed")
                time.sleep(0.002)

    def cpu_ms(self):
        files = Path(f"/proc/{self.process.pid}").glob("task/*/schedstat")
        return {file.parent.name: int(file.read_text().split()[0]) / 1e6 for file in files}

    def traced_calls(self, database):
        """The system calls on the table's files and on sockets during a window, for each thread that accesses its metadata."""
        with tempfile.TemporaryDirectory() as traces:
            command = ["strace", "-ff", "-y", "-s", "100", "-e", f"trace=%file,{','.join(READS + WRITES)}", "-o", f"{traces}/thread"]
            with subprocess.Popen([*command, "-p", str(self.process.pid)], stderr=subprocess.PIPE, text=True) as tracer:
                if "attached" not in (message := tracer.stderr.readline()):
                    sys.exit(message)
                self.commit(WINDOW)
                tracer.terminate()
            texts = {file.suffix[1:]: file.read_text() for file in Path(traces).iterdir()}
        return {
            thread: re.findall(rf"^(\w+)\((.*(?:/{database}/|<socket:).*) = (-?\d+)", text, re.MULTILINE)
            for thread, text in texts.items()
            if re.search(rf"^openat.*/{database}/t/(metadata|_delta_log)/", text, re.MULTILINE)
        }

    def measure(self, database):
        """Time is averaged over a window that grows with the table, so that it includes a fair share of rare, larger work."""
        window, before = max(WINDOW, self.commits // 10), self.cpu_ms()
        self.commit(window)
        after, threads = self.cpu_ms(), self.traced_calls(database)
        calls = [call for traced in threads.values() for call in traced]
        costs = {
            "cpu_ms": sum(after[thread] - before[thread] for thread in threads) / window,
            "read_kb": sum(max(int(size), 0) for name, _, size in calls if name in READS) / 1e3 / WINDOW,
            "written_kb": sum(max(int(size), 0) for name, _, size in calls if name in WRITES) / 1e3 / WINDOW,
            "file_calls": sum(name not in READS + WRITES for name, _, _ in calls) / WINDOW,
            "http_requests": sum(name in WRITES and "HTTP/1" in arguments for name, arguments, _ in calls) / WINDOW,
        }
        return {name: round(cost, 2) for name, cost in costs.items()}


@contextlib.contextmanager
def running(weir, case, options, version_file):
    upserts = "upsert" in case
    options += BOUNDED * ("bounded" in case) + ", 'write.upsert.enabled' = 'true'" * upserts
    with tempfile.TemporaryDirectory() as state, socket.create_server(("127.0.0.1", 0)) as server:
        server.settimeout(60)
        script = SCRIPT.format(port=server.getsockname()[1], options=options, key=", PRIMARY KEY (id) NOT ENFORCED" * upserts)
        settings = ["--state-dir", state, "--checkpoint-interval", "5ms", "--parallelism", "1", "--quiet"]
        with subprocess.Popen([weir, "sql", "-e", script, *settings]) as process:
            try:
                yield Job(process, server.accept()[0], version_file)
            finally:
                process.kill()


def writing_ms(content):
    with tempfile.TemporaryDirectory() as folder:
        before = time.thread_time()
        for number in range(WINDOW):
            with Path(folder, str(number)).open("wb", buffering=0) as file:
                file.write(content)
                os.fsync(file)
    return (time.thread_time() - before) * 1e3 / WINDOW


def receiving_ms(content):
    with (
        socket.create_server(("127.0.0.1", 0)) as server,
        socket.create_connection(server.getsockname()) as receiver,
        server.accept()[0] as sender,
    ):
        threading.Thread(target=lambda: [sender.sendall(content) for _ in range(WINDOW)]).start()
        buffer, before = bytearray(content), time.thread_time()
        for _ in range(WINDOW):
            receiver.recv_into(buffer, len(buffer), socket.MSG_WAITALL)
        return (time.thread_time() - before) * 1e3 / WINDOW


def iceberg_costs(job, database, floor_ms):
    """Adds the average size of the metadata file. The newest one may still be incomplete."""
    before = job.version_file(job.commits - 1).stat().st_size
    costs = job.measure(database)
    size = (before + job.version_file(job.commits - 1).stat().st_size) // 2
    return costs | {"metadata_kb": round(size / 1e3), "floor_ms": round(floor_ms(b"x" * size), 2)}


@functools.cache
def rest_catalog():
    from rest_catalog import RestCatalog

    return RestCatalog()


def register(database, file):
    """Moves a table to the REST catalog, which numbers its further versions from 0."""
    for other in set(file.parent.glob("v*")) - {file}:
        other.unlink()
    rest_catalog().ask("namespaces", {"namespace": [database]})
    rest_catalog().ask(f"namespaces/{database}/register", {"name": "t", "metadata-location": str(file)})


def existing(path):
    return path if path.exists() else None


def run(weir, case, commits, warehouse):
    database = f"d{uuid.uuid4().hex[:8]}"
    table = warehouse / database / "t"
    if case == "delta":
        options = f"'connector' = 'delta', 'table-path' = '{table}'"
        with running(weir, case, options, lambda n: existing(table / f"_delta_log/{n:020}.json")) as job:
            job.commit(commits)
            return job.measure(database)
    options = f"'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{warehouse}', 'catalog-database' = '{database}'"
    options += ", 'write.metadata.delete-after-commit.enabled' = 'true'" * ("rest" in case)  # as Weir does in a REST catalog
    with running(weir, case, options, lambda n: existing(table / f"metadata/v{n + 1}.metadata.json")) as job:
        if "hadoop" in case:
            job.commit(commits)
            return iceberg_costs(job, database, writing_ms)
        job.commit(registered := 1 if "bounded" in case else commits - 10)
    register(database, job.version_file(registered))

    def version_file(n):
        names = (name for name in os.listdir(table / "metadata") if name.startswith(f"{n - 1:05}-"))
        return next((table / "metadata" / name for name in names), None)

    with running(weir, case, rest_catalog().options(database), version_file) as job:
        job.commit(commits - registered)
        return iceberg_costs(job, database, receiving_ms)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--weir", default=ROOT / "build/bin/weir")
    parser.add_argument("--tables", nargs="+", choices=[*CASES, "hadoop-upsert", "rest-upsert", "rest-bounded-upsert"], default=CASES)
    parser.add_argument("--commits", nargs="+", type=int, default=[100, 10_000])
    given = parser.parse_args()
    os.environ["WEIR"] = str(given.weir)
    sys.path.insert(0, str(ROOT / "tests/sql"))
    try:
        for case in given.tables:
            for commits in given.commits:
                with tempfile.TemporaryDirectory() as warehouse:
                    print(json.dumps({"table": case, "after": commits, **run(given.weir, case, commits, Path(warehouse))}), flush=True)
    finally:
        unittest.doModuleCleanups()  # stops the REST server


if __name__ == "__main__":
    main()
