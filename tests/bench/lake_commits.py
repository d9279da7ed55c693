#!/usr/bin/env python3
"""The cost of a commit to a lake table after 100 commits and after 10,000. A job receives one row for each commit.

Commits follow each other without a pause, so Iceberg's retention by age is set to zero. The table then keeps its minimum of 100 snapshots,
as it does by default at a checkpoint interval of 10 s. `--snapshots` shows the cost of a longer history.
"""

import argparse
import contextlib
import json
import os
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

    def counters(self):
        process = Path(f"/proc/{self.process.pid}")
        io = dict(line.split(": ") for line in (process / "io").read_text().splitlines())
        cpu_ns = sum(int(file.read_text().split()[0]) for file in process.glob("task/*/schedstat"))
        return {
            "elapsed_ms": time.monotonic() * 1e3,
            "cpu_ms": cpu_ns / 1e6,
            "read_kb": int(io["rchar"]) / 1e3,
            "written_kb": int(io["wchar"]) / 1e3,
        }

    def requests(self, database):
        """Counts the system calls that name a file of the table, and the requests to its catalog."""
        with tempfile.NamedTemporaryFile("r") as trace:
            command = ["strace", "-f", "-s", "200", "-e", "trace=%file,sendto", "-o", trace.name, "-p", str(self.process.pid)]
            with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as tracer:
                if "attached" not in (message := tracer.stderr.readline()):
                    sys.exit(message)
                self.commit(WINDOW)
                tracer.terminate()
            calls = [line for line in trace if database in line]
        return {"file_calls": sum("sendto(" not in call for call in calls), "http_requests": sum("HTTP/1" in call for call in calls)}

    def measure(self, database):
        """The window grows with the table, so that it includes a fair share of large merges and log checkpoints."""
        window = max(WINDOW, self.commits // 10)
        before = self.counters()
        self.commit(window)
        costs = {name: round((value - before[name]) / window, 1) for name, value in self.counters().items()}
        costs |= {name: round(total / WINDOW, 1) for name, total in self.requests(database).items()}
        return {**costs, "version_kb": round(self.version_file(self.commits - 1).stat().st_size / 1e3, 1)}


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
        options += f", {retention}, 'table-properties.weir.metadata.min-age-ms' = '1'"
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
