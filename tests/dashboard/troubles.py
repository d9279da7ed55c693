#!/usr/bin/env python3
"""Stages troubles on real nodes, each in a job of its own, beside healthy jobs. The C++ jobs are in tests/jobs/troubles.cpp.

As a command it leaves the cluster running until Ctrl-C, and prints each job's diagnosis when its cause changes.
"""

import argparse
import contextlib
import json
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Callable
from typing import NamedTuple

from cluster import Cluster, bundle
from harness import worker_memory
from mounts import enter_mount_namespace

NODE_OPTIONS = worker_memory("256MiB")
RARE_CHECKPOINTS = ("--checkpoint-interval", "10min")  # large state would keep the disk from the nodes


def now_ms():
    return time.time_ns() // 1_000_000


def event_line(number):
    return json.dumps({"id": number, "user": f"user {number % 50}", "text": "", "at": now_ms()}) + "\n"


class Stage(Cluster):
    """A cluster, and the world around its jobs: disks, a server, files that grow."""

    def __init__(self, count=3, *options, **how):
        super().__init__(count, *NODE_OPTIONS, *options, checkpoint_interval="3s", **how)

    def repeat(self, step, seconds):
        """Calls `step` at this interval until the cluster ends."""
        ended = threading.Event()

        def run():
            while not ended.wait(seconds):
                step()

        thread = threading.Thread(target=run)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(ended.set)

    def small_disk(self, name):
        folder = self.folder / name
        folder.mkdir(parents=True, exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=16m", "none", folder], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", folder], check=True)
        return folder

    def fill(self, disk):
        """Another program takes all the room, also what becomes free later."""
        ballast = self.enterContext((disk / ".ballast").open("wb", buffering=0))

        def take():
            with contextlib.suppress(OSError):
                while ballast.write(bytes(1 << 20)):
                    pass

        self.repeat(take, 0.05)

    def slow_server(self):
        """The port of a server that reads 30 KB a second from each client."""
        server = self.enterContext(socket.socket())
        server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)  # these two keep the kernel from buffering minutes of rows
        server.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1000)
        server.bind(("127.0.0.1", 0))
        server.listen()
        server.setblocking(False)
        clients = []
        self.addCleanup(lambda: [client.close() for client in clients])

        def read():
            with contextlib.suppress(BlockingIOError):
                clients.append(server.accept()[0])
            for client in clients:
                with contextlib.suppress(OSError):
                    client.recv(3000, socket.MSG_DONTWAIT)

        self.repeat(read, 0.1)
        return server.getsockname()[1]

    def partitions(self, name, *, growing):
        """A folder of three files with an event in each; the first `growing` of them get five more a second."""
        folder = self.folder / name
        folder.mkdir()
        files = [self.enterContext((folder / f"partition-{number}.json").open("w", buffering=1)) for number in range(3)]
        for file in files:
            file.write(event_line(0))
        self.repeat(lambda: [file.write(event_line(now_ms())) for file in files[:growing]], 0.2)
        return folder

    def program(self, name, *words, **settings):
        return self.submit(bundle("troubles"), "--name", name, *words, job=name, since=now_ms(), **settings)

    def await_checkpoint(self, job):
        self.wait_until(lambda: "newest_checkpoint" in self.api(f"/jobs/{job}"), f"a checkpoint of job {job}")


def datagen(columns, options="", rate=20):
    return f"CREATE TABLE bids ({columns}) WITH ('connector' = 'datagen', 'rows-per-second' = '{rate}' {options});"


def followed(folder, table="bids"):
    return f"""
        CREATE TABLE {table} (id BIGINT, `at` BIGINT, t AS TO_TIMESTAMP_LTZ(`at`, 3), WATERMARK FOR t AS t - INTERVAL '5' SECOND)
        WITH ('connector' = 'filesystem', 'path' = '{folder}', 'format' = 'json', 'source.monitor-interval' = '500 ms');"""


def discarded(query):
    return f"CREATE TABLE results WITH ('connector' = 'blackhole') AS {query};"


TIMED = "id INT, t TIMESTAMP_LTZ(3), WATERMARK FOR t AS t - INTERVAL '5' SECOND"
WINDOWS = discarded(
    "SELECT window_start, COUNT(*) AS n FROM TABLE(TUMBLE(TABLE bids, DESCRIPTOR(t), INTERVAL '2' SECOND)) "
    "GROUP BY window_start, window_end"
)
FEW_LATE = datagen(
    "id INT, made TIMESTAMP_LTZ(3), t AS CASE WHEN id % 100 = 0 THEN made - INTERVAL '1' MINUTE ELSE made END, "
    "WATERMARK FOR t AS t - INTERVAL '5' SECOND",
    rate=5000,
) + discarded(
    "SELECT id > 0 AS k, COUNT(*) AS n FROM TABLE(TUMBLE(TABLE bids, DESCRIPTOR(t), INTERVAL '2' SECOND)) "
    "GROUP BY id > 0, window_start, window_end"
)
LARGE_GROUPS = discarded("SELECT id, MAX(REPEAT(CAST(id AS STRING), 3000)) AS m FROM bids GROUP BY id")
ONE_KEY = ", 'fields.k.min' = '0', 'fields.k.max' = '0', 'number-of-rows' = '3000'"
SELF_JOIN = discarded("SELECT a.id, b.id AS other FROM bids a JOIN bids b ON a.k = b.k")


def lose_node(stage, name):
    """Kills the last node, on which the job has a task."""
    job = stage.program(name, "--parallelism", "4")
    stage.await_checkpoint(job)
    stage.assertIn(f"n{stage.count - 1}", {task["node"] for task in stage.api(f"/jobs/{job}/tasks")["tasks"]})
    stage.kill(stage.nodes[-1])
    return job


def fill_checkpoint_disks(stage, name):
    """Of all nodes, since checkpoints go on while one has room. No job of this cluster gets another checkpoint."""
    disks = [stage.small_disk(f"n{node}/jobs") for node in range(stage.count)]
    job = stage.program(name, "--parallelism", "3")
    stage.await_checkpoint(job)
    for disk in disks:
        stage.fill(disk)
    return job


def fill_output_disk(stage, name):
    disk = stage.small_disk(name)
    sink = f"CREATE TABLE archive WITH ('connector' = 'filesystem', 'path' = '{disk}/bids', 'format' = 'csv') AS SELECT * FROM bids;"
    job = stage.submit_sql(name, datagen("id INT") + sink)
    stage.await_checkpoint(job)
    stage.fill(disk)
    return job


def silence_one_table(stage, name):
    """A quiet folder holds its watermark, and so that of a union with it."""
    web, shops = stage.partitions(f"{name}-web", growing=3), stage.partitions(f"{name}-shops", growing=0)
    union = "CREATE VIEW bids AS SELECT * FROM web UNION ALL SELECT * FROM shops;"
    return stage.submit_sql(name, followed(web, "web") + followed(shops, "shops") + union + WINDOWS)


def limit_rate(stage, name):
    """The job is to read less than comes."""
    job = stage.program(name, input=stage.partitions(name, growing=3))
    stage.weir("limit", str(job), "clicks", "10")
    return job


def program(parallelism=1, *words):
    return lambda stage, name: stage.program(name, "--parallelism", str(parallelism), *words)


def script(statements, *words):
    return lambda stage, name: stage.submit_sql(name, statements, *words)


def script_reading(growing):
    return lambda stage, name: stage.submit_sql(name, followed(stage.partitions(name, growing=growing)) + WINDOWS)


class Case(NamedTuple):
    name: str  # of its job
    start: Callable  # (stage, name) -> the job's id
    cause: str | None = None  # None: it is healthy
    operator: str | None = None  # the diagnosis names one that has this in its name
    words: tuple = ()  # in the sentence
    mounts: bool = False


# Each of these troubles all jobs of its cluster.
LOST_NODE = Case("lost-node", lose_node, "lost_node")
FULL_DISK = Case("full-disk", fill_checkpoint_disks, "full_disk", words=("disk", "full"), mounts=True)

# Those that get worse and end within minutes are last.
SIDE_BY_SIDE = [
    Case("silent-partition", program(2), "silent_partition", "bids", ("partition 3 of 'bids'",)),
    Case("sql-silent-partition", silence_one_table, "silent_partition", "shops", ("shops",)),
    Case("idle", lambda stage, name: stage.program(name, input=stage.partitions(name, growing=0))),
    Case("sql-idle", script_reading(0)),
    Case("windowed", program(2)),
    Case("sql-windowed", script_reading(3)),
    Case("busy", program(2)),
    Case("rate-limited", limit_rate),
    Case("exploding-join", program(), "exploding_join", "match"),
    Case("slow-sink", lambda stage, name: stage.program(name, port=stage.slow_server()), "slow_sink", "archive"),
    Case("slow-calls", program(), "slow_calls", "enrich"),
    Case("hot-key", program(3), "hot_key", "sessions", ("guest",)),
    Case("blocking-code", program(), "blocking_code", "locate"),
    Case("late-data", program(2), "late_data", "per user"),
    Case("sql-late-data", script(datagen(TIMED, ", 'fields.t.max-past' = '40 s'") + WINDOWS), "late_data", "tumble"),
    Case("sql-few-late", script(FEW_LATE, "--parallelism", "2"), "late_data", "tumble", ("drops 1 %", "allows 5 s")),
    Case("sql-full-disk", fill_output_disk, "full_disk", words=("disk", "full"), mounts=True),
    Case("memory-limit", program(1, *RARE_CHECKPOINTS), "memory_limit", "seen"),
    Case("sql-memory-limit", script(datagen("id BIGINT") + LARGE_GROUPS, *RARE_CHECKPOINTS), "memory_limit", "group by"),
    Case("sql-exploding-join", script(datagen("id INT, k INT", ONE_KEY, rate=10) + SELF_JOIN), "exploding_join", "join"),
]


def report(stage):
    """Prints the diagnoses whose causes change."""
    told = {}
    began = time.monotonic()
    while True:
        response = stage.request("GET", "/api/v1/jobs")
        for job in response.json().get("jobs", []):
            health = job.get("health", {})
            if told.get(job["id"]) != (state := (health.get("level"), health.get("cause"))):
                told[job["id"]] = state
                print(f"{time.monotonic() - began:4.0f} s  {job['name']}: {state[0]}, {state[1]}: {health.get('sentence')}", flush=True)
        time.sleep(1)


def main():
    cases = {case.name: case for case in [LOST_NODE, *SIDE_BY_SIDE, FULL_DISK]}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"of {', '.join(cases)}; none: all but {FULL_DISK.name}")
    parser.add_argument("--token", help="that the nodes ask for")
    arguments = parser.parse_args()
    if unknown := set(arguments.names) - set(cases):
        parser.error(f"there is no case {', '.join(unknown)}")
    chosen = [case for name, case in cases.items() if (name in arguments.names if arguments.names else case is not FULL_DISK)]
    may_mount = any(case.mounts for case in chosen) and enter_mount_namespace()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    # The node to be lost is a fourth, and is lost before the other jobs start.
    with contextlib.suppress(KeyboardInterrupt), Stage(3 + (LOST_NODE in chosen), token=arguments.token) as stage:
        print(f"{stage.url()}\nexport WEIR_NODE={','.join(stage.addresses[:3])}", flush=True)
        for case in chosen:
            if case.mounts and not may_mount:
                print(f"{case.name} is left out: this user may not mount a small disk")
                continue
            case.start(stage, case.name)
            if case is LOST_NODE:
                stage.wait_until(lambda: '"away"' in stage.weir("nodes", "--json", status=None), "the loss of the node")
        report(stage)


if __name__ == "__main__":
    main()
