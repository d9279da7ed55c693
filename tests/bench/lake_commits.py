#!/usr/bin/env python3
"""The cost of a commit to a lake table after 100 commits and after 10,000. A job receives one row for each commit.

Commits follow each other without a pause, so Iceberg's retention by age is set to zero. The table then keeps its minimum of 100 snapshots,
as it does by default at a checkpoint interval of 10 s. `--snapshots` shows the cost of a longer history.
"""

import argparse
import contextlib
import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import uuid
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WINDOW = 100  # commits over which costs are averaged
READS, WRITES = ("read", "pread64", "recvfrom"), ("write", "pwrite64", "sendto")
SCRIPT = """
CREATE TABLE ids (id BIGINT) WITH ('connector' = 'socket', 'hostname' = '127.0.0.1', 'port' = '{port}', 'format' = 'csv');
CREATE TABLE t (id BIGINT, name STRING, price DOUBLE) WITH ({options});
INSERT INTO t SELECT id, CONCAT('item ', CAST(id AS STRING)), id / 7e0 FROM ids;
"""


class Job:
    def __init__(self, process, connection, version_file):
        self.process, self.connection, self.version_file, self.commits = process, connection, version_file, 0

    def commit(self, count):
        for _ in range(count):
            self.commits += 1
            self.connection.sendall(b"%d\n" % self.commits)
            while not self.version_file(self.commits):
                if self.process.poll() is not None:
                    sys.exit("the job has failed")
                time.sleep(0.003)

    def cpu_ms(self):
        files = Path(f"/proc/{self.process.pid}").glob("task/*/schedstat")
        return {file.parent.name: int(file.read_text().split()[0]) / 1e6 for file in files}

    def traced_calls(self, database):
        """The system calls on the table's files and on sockets during a window, for each thread that accesses the table."""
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
            if re.search(rf"^openat.*/{database}/", text, re.MULTILINE)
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


def existing(path):
    return path if path.exists() else None


def table_of(kind, folder, snapshots, stack):
    """Returns the table's options, and a function that finds the metadata file of a commit. The folder's name is that of the database."""
    if kind == "delta":
        return f"'connector' = 'delta', 'table-path' = '{folder}'", lambda commit: existing(folder / f"_delta_log/{commit:020}.json")
    retention = f"'history.expire.max-snapshot-age-ms' = '0', 'history.expire.min-snapshots-to-keep' = '{snapshots}'"
    if kind == "hadoop":
        options = (
            f"'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{folder.parent}', 'catalog-database' = '{folder.name}'"
        )
        options += f", {retention}, 'table-properties.weir.metadata.max-age-ms' = '1'"
        return options, lambda commit: existing(folder / f"t/metadata/v{commit + 1}.metadata.json")
    from rest_catalog import RestCatalog

    stack.callback(unittest.doModuleCleanups)
    catalog = RestCatalog()
    stack.callback(catalog.ask, f"namespaces/{folder.name}/tables/t?purgeRequested=true", method="DELETE")
    location = []

    def version_file(commit):
        with contextlib.suppress(OSError):  # until the job has created the table
            location[:] = location or [Path(catalog.load(folder.name, "t")["metadata-location"].removeprefix("file:")).parent]
            return next((location[0] / name for name in os.listdir(location[0]) if name.startswith(f"{commit:05}-")), None)

    return f"{catalog.options(folder.name)}, {retention}", version_file


def run(kind, given):
    with contextlib.ExitStack() as stack:
        folder, database = Path(stack.enter_context(tempfile.TemporaryDirectory())), f"d{uuid.uuid4().hex[:8]}"
        server = stack.enter_context(socket.create_server(("127.0.0.1", 0)))
        server.settimeout(60)
        options, version_file = table_of(kind, folder / database, given.snapshots, stack)
        (folder / "job.sql").write_text(SCRIPT.format(port=server.getsockname()[1], options=options))
        settings = ["--state-dir", folder / "state", "--checkpoint-interval", "10ms", "--parallelism", "1", "--quiet"]
        process = stack.enter_context(subprocess.Popen([given.weir, "sql", folder / "job.sql", *settings]))
        stack.callback(process.kill)
        job = Job(process, stack.enter_context(server.accept()[0]), version_file)
        for commits in (100, given.commits):
            job.commit(commits - job.commits)
            print(json.dumps({"table": kind, "after": job.commits, **job.measure(database)}), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--weir", default=ROOT / "build/bin/weir")
    parser.add_argument("--tables", nargs="+", choices=["hadoop", "rest", "delta"], default=["hadoop", "rest", "delta"])
    parser.add_argument("--commits", type=int, default=10_000)
    parser.add_argument("--snapshots", type=int, default=100, help="that an Iceberg table retains")
    given = parser.parse_args()
    os.environ["WEIR"] = str(given.weir)
    sys.path.insert(0, str(ROOT / "tests/sql"))
    for kind in given.tables:
        run(kind, given)


if __name__ == "__main__":
    main()
