#!/usr/bin/env python3
"""JSON bids from Kafka to a window, on Weir and on Apache Flink's Kafka connector: what a bid costs on one core.

Both read the same topics of one broker, in turns, and take a checkpoint every second. They share the last core, and the broker has the
first. A round reads a large and a small topic: the difference is free of start-up. Flink stays in one process, which two runs warm up.
"""
import argparse
import json
import os
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from pathlib import Path

from peers import JAR, JAVA, ROOT, Failure, build_flink, call

JOB = ROOT / "build/bin/auction_bids"
CORES = sorted(os.sched_getaffinity(0))
PARTITIONS = 4


def on_core(index, command):
    return ["taskset", "--cpu-list", str(CORES[index]), *map(str, command)]


def start(stack, command, **options):
    process = stack.enter_context(subprocess.Popen(command, text=True, **options))
    stack.callback(process.kill)
    return process


def start_broker(stack, work):
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        ports = [one.getsockname()[1], other.getsockname()[1]]
    command = ["bash", ROOT / "tests/kafka/broker.sh", work, *ports, "auto.create.topics.enable=true", f"num.partitions={PARTITIONS}"]
    start(stack, on_core(0, command), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return f"127.0.0.1:{ports[0]}"


def create(brokers, topic):
    until = time.monotonic() + 180
    while "partition 0" not in subprocess.run(["kcat", "-b", brokers, "-L", "-t", topic], text=True, capture_output=True).stdout:
        if time.monotonic() > until:
            raise Failure("the broker does not start")


def fill(brokers, topic, bids, producer):
    """By Weir's sink; with settings of a producer, kcat writes the same messages to the same partitions once more."""
    first = topic + "-first" if producer else topic
    for name in {first, topic}:
        create(brokers, name)
    call([JOB, "--brokers", brokers, "--topic", first, "--generate", str(bids)])
    for partition in range(PARTITIONS if producer else 0):
        kcat = ["kcat", "-b", brokers, "-p", str(partition), "-K", "\t", "-q"]
        with subprocess.Popen([*kcat, "-C", "-e", "-t", first, "-X", "queued.min.messages=10000000"], stdout=subprocess.PIPE) as reader:
            call([*kcat, "-P", "-t", topic, *(f"-X{setting}" for setting in producer)], stdin=reader.stdout)


def weir(brokers, work):
    def run(topic):
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        call(on_core(-1, [JOB, "--brokers", brokers, "--topic", topic, "--until-now", "--parallelism", 1, "--threads", 1, "--start-over",
                          "--state-dir", work / "weir", "--checkpoint-interval", "1s", "--stats", work / "stats"]))
        cpu_seconds = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
        figures = json.loads((work / "stats").read_text())
        return {"rows": figures["records_written"], "seconds": figures["seconds"], "cpu_seconds": cpu_seconds}
    return run


def flink(stack, brokers, work):
    process = start(stack, on_core(-1, [*JAVA.split(), JAR, "--brokers", brokers, "--state-dir", work / "flink"]),
                    stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=stack.enter_context(open(work / "flink.log", "w")))

    def run(topic):
        print(topic, file=process.stdin, flush=True)
        said = process.stdout.readline()
        if not said:
            raise Failure(f"Flink failed: {(work / 'flink.log').read_text()[-2000:]}")
        return json.loads(said)
    for _ in range(2):
        run("large")
    return run


def report(rounds, bids):
    for figure, title in (("cpu_seconds", "processor time"), ("seconds", "elapsed time")):
        medians = {}
        for name, runs in rounds.items():
            costs = [(large[figure] - small[figure]) / bids * 1e9 for large, small in runs]
            medians[name] = statistics.median(costs)
            print(f"{title} per bid, {name}: {medians[name]:.0f} ns ({min(costs):.0f} to {max(costs):.0f})")
        print(f"{title}, Flink to Weir: {medians['Flink'] / medians['Weir']:.1f}")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bids", type=int, default=5_000_000, help="in the large topic; the small one has a tenth")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--producer", nargs="+", metavar="NAME=VALUE", help="librdkafka's settings for writing the topics")
    options = parser.parse_args()
    call([ROOT / "deploy/build", "auction_bids"])
    build_flink()
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        brokers = start_broker(stack, work)
        fill(brokers, "large", options.bids, options.producer)
        fill(brokers, "small", options.bids // 10, options.producer)
        engines = {"Weir": weir(brokers, work), "Flink": flink(stack, brokers, work)}
        rounds = {name: [] for name in engines}
        for _ in range(options.rounds):
            for name, run in engines.items():
                rounds[name].append((run("large"), run("small")))
                print(name, json.dumps(rounds[name][-1]), flush=True)
    if len({(large["rows"], small["rows"]) for runs in rounds.values() for large, small in runs}) != 1:
        raise Failure("the runs gave different numbers of rows")
    report(rounds, options.bids - options.bids // 10)


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"kafka.py: {failure}")
