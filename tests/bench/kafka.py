#!/usr/bin/env python3
"""JSON bids from Kafka, on Weir and on Apache Flink's Kafka connector: what a bid costs on one core, and how long it takes.

  window    counts the bids per auction and ten seconds
  copy      writes each bid to another topic with its price converted, exactly once; the engines' messages must be equal
  latency   the same copy of a steady feed: from a bid's append to its topic until a reader with read_committed has the copy

Both read the same topics of one broker, in turns, and take a checkpoint every second. They share the last core, and the broker has the
first. A round reads a large and a small topic: the difference is free of start-up. Flink stays in one process, which two runs warm up.

With --against, another build of Weir takes the place of Flink, to show whether a change has made the window or the copy job slower.

`--producer batch.size=16384` writes the input in small, uncompressed batches instead of those of Weir's sink. Both engines read only
committed messages and verify checksums. Flink reads and writes Jackson tokens without data binding, and its producer has batches of 1 MB
and linger.ms=5. Weir's copy also requests a checkpoint whenever half of its sink's buffer_bytes is in use.
"""
import argparse
import hashlib
import itertools
import json
import os
import resource
import socket
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path

import samples
from peers import BUILD, JAR, JAVA, ROOT, Failure, build_flink, build_programs, call

JOB = BUILD / "bin/auction_bids"
CORES = sorted(os.sched_getaffinity(0))
PARTITIONS = 4
JOBS = ["window", "copy", "latency"]
SETTLING_SECONDS = 3  # of a feed, whose bids do not count
NUMBERS = itertools.count()  # of topics


def on_core(index, command):
    return ["taskset", "--cpu-list", str(CORES[index]), *map(str, command)]


def start(stack, command, **options):
    process = stack.enter_context(subprocess.Popen(command, text=True, **options))
    stack.callback(process.kill)
    return process


def start_broker(stack, work):
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
        ports = [one.getsockname()[1], other.getsockname()[1]]
    command = ["bash", ROOT / "tests/connectors/kafka/broker.sh", work, *ports, "auto.create.topics.enable=true", f"num.partitions={PARTITIONS}"]
    command.append("log.message.timestamp.type=LogAppendTime")
    start(stack, on_core(0, command), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    return f"127.0.0.1:{ports[0]}"


def create(brokers, topic):
    until = time.monotonic() + 180
    while "partition 0" not in subprocess.run(["kcat", "-b", brokers, "-L", "-t", topic], text=True, capture_output=True).stdout:
        if time.monotonic() > until:
            raise Failure("the broker does not start")
    return topic


def new_topic(brokers):
    return create(brokers, f"topic-{next(NUMBERS)}")


def reader(brokers, topic, *options):
    """kcat reads committed messages only."""
    return on_core(0, ["kcat", "-b", brokers, "-C", "-q", "-t", topic, "-X", "queued.min.messages=10000000", *options])


def fill(brokers, topic, bids, producer):
    """By Weir's sink; with settings of a producer, kcat writes the same messages to the same partitions once more."""
    first = topic + "-first" if producer else topic
    for name in {first, topic}:
        create(brokers, name)
    call([JOB, "--brokers", brokers, "--topic", first, "--generate", str(bids)])
    for partition in range(PARTITIONS if producer else 0):
        kcat = ["kcat", "-b", brokers, "-p", str(partition), "-K", "\t", "-q"]
        with subprocess.Popen([*kcat, "-C", "-e", "-t", first, "-X", "queued.min.messages=10000000"], stdout=subprocess.PIPE) as read:
            call([*kcat, "-P", "-t", topic, *(f"-X{setting}" for setting in producer)], stdin=read.stdout)


class Weir:
    def __init__(self, brokers, work, job=JOB):
        self.stats = work / "stats"
        self.command = on_core(-1, [job, "--brokers", brokers, "--parallelism", 1, "--threads", 1])
        self.command += ["--start-over", "--state-dir", work / "weir"]

    def window(self, topic, *more):
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        call([*self.command, "--topic", topic, "--until-now", "--checkpoint-interval", "1s", "--stats", self.stats, *more])
        cpu_seconds = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
        figures = json.loads(self.stats.read_text())
        return {"rows": figures["records_written"], "seconds": figures["seconds"], "cpu_seconds": cpu_seconds}

    def copy(self, topic, to):
        return self.window(topic, "--in-euros", to)

    @contextmanager
    def following(self, topic, to, interval_ms):
        with ExitStack() as stack:
            command = [*self.command, "--topic", topic, "--in-euros", to, "--checkpoint-interval", f"{interval_ms}ms"]
            yield start(stack, command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


class Flink:
    def __init__(self, stack, brokers, work):
        self.log = work / "flink.log"
        command = on_core(-1, [*JAVA.split(), JAR, "--brokers", brokers, "--state-dir", work / "flink"])
        self.process = start(stack, command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=stack.enter_context(self.log.open("w")))

    def ask(self, *words):
        print(*words, file=self.process.stdin, flush=True)
        said = self.process.stdout.readline()
        if not said:
            raise Failure(f"Flink failed: {self.log.read_text()[-2000:]}")
        return json.loads(said)

    def window(self, topic):
        return self.ask("count", topic)

    def copy(self, topic, to):
        return self.ask("copy", topic, to)

    @contextmanager
    def following(self, topic, to, interval_ms):
        print("follow", topic, to, interval_ms, file=self.process.stdin, flush=True)
        yield
        self.ask("stop")


def content(brokers, topic):
    """The number of messages, and a digest of their keys and values in each partition's order."""
    digest, count = hashlib.sha1(), 0
    for partition in range(PARTITIONS):
        command = reader(brokers, topic, "-e", "-p", partition, "-K", " ", "-X", "fetch.wait.max.ms=10")
        with subprocess.Popen(command, stdout=subprocess.PIPE) as read:
            while block := read.stdout.read(1 << 20):
                digest.update(block)
                count += block.count(b"\n")
        digest.update(b"end")
    return count, digest.hexdigest()


def run(job, engine, brokers, topic):
    if job == "window":
        return engine.window(topic)
    to = new_topic(brokers)
    return engine.copy(topic, to) | {"to": to}


def compare_builds(job, builds, brokers, topic, rounds):
    """The median ratio within pairs of runs is robust against a machine whose speed drifts. The builds take turns to run first."""
    run(job, builds[0], brokers, topic)  # fills the page cache
    ratios = []
    for number in range(rounds):
        runs = {build: run(job, build, brokers, topic) for build in (builds[::-1] if number % 2 else builds)}
        this, other = (runs[build] for build in builds)
        if this["rows"] != other["rows"]:
            raise Failure("the builds gave different numbers of rows")
        ratios.append(this["cpu_seconds"] / other["cpu_seconds"])
    spread = f"{min(ratios):.2f} to {max(ratios):.2f}"
    print(f"{job}: processor time, this build to the other: {statistics.median(ratios):.3f} ({spread})", flush=True)


def measure(job, engines, brokers, options):
    for _ in range(2):
        run(job, engines["Flink"], brokers, "large")
    rounds = {name: [] for name in engines}
    for _ in range(options.rounds):
        for name, engine in engines.items():
            rounds[name].append((run(job, engine, brokers, "large"), run(job, engine, brokers, "small")))
            print(job, name, json.dumps(rounds[name][-1]), flush=True)
    if job == "window" and len({(large["rows"], small["rows"]) for runs in rounds.values() for large, small in runs}) != 1:
        raise Failure("the runs gave different numbers of rows")
    if job == "copy":
        copies = {name: content(brokers, runs[-1][0]["to"]) for name, runs in rounds.items()}
        if copies["Weir"] != copies["Flink"] or copies["Weir"][0] != options.bids:
            raise Failure(f"the copies of {options.bids} bids differ: {copies}")
    report(job, rounds, options.bids - options.bids // 10)


def report(job, rounds, bids):
    for figure, title in (("cpu_seconds", "processor time"), ("seconds", "elapsed time")):
        medians = {}
        for name, runs in rounds.items():
            costs = [(large[figure] - small[figure]) / bids * 1e9 for large, small in runs]
            for cost in costs:
                samples.record(f"api/{job}", name, **{"ns" if figure == "cpu_seconds" else "elapsed_ns": cost})
            medians[name] = statistics.median(costs)
            print(f"{job}: {title} per bid, {name}: {medians[name]:.0f} ns ({min(costs):.0f} to {max(costs):.0f})")
        print(f"{job}: {title}, Flink to Weir: {medians['Flink'] / medians['Weir']:.1f}", flush=True)


def feed(writer, numbers, rate):
    """Bids of the usual size, whose key and auction are their number."""
    bid = {"bidder": 1, "price": 1000, "channel": "Apple", "url": "u" * 60, "date_time": 0, "extra": "e" * 70}
    rest, began = json.dumps(bid, separators=(",", ":"))[1:], time.monotonic()
    step = max(1, rate // 500)
    for at in range(0, len(numbers), step):
        time.sleep(max(0, began + at / rate - time.monotonic()))
        writer.stdin.write("".join(f'{number} {{"auction":{number},{rest}\n' for number in numbers[at : at + step]))
        writer.stdin.flush()


def latencies(engine, brokers, interval_ms, options):
    """Milliseconds for each bid. The broker stamps the append, and this process the copy's arrival, by the same clock."""
    topic, to = new_topic(brokers), new_topic(brokers)
    numbers = range(1, 1 + options.rate * (SETTLING_SECONDS + options.seconds))
    arrivals = []

    def note(lines):
        for line in lines:
            arrivals.append((int(line), time.time() * 1000))

    def await_copies(count):
        until = time.monotonic() + 60
        while len(arrivals) < count:
            if time.monotonic() > until:
                raise Failure(f"only {len(arrivals)} of {count} bids were copied")
            time.sleep(0.05)

    with ExitStack() as stack, engine.following(topic, to, interval_ms):
        copies = start(stack, reader(brokers, to, "-u", "-f", "%k\n", "-X", "fetch.wait.max.ms=10"), stdout=subprocess.PIPE)
        threading.Thread(target=note, args=[copies.stdout], daemon=True).start()
        command = on_core(0, ["kcat", "-b", brokers, "-P", "-t", topic, "-K", " ", "-X", "linger.ms=1", "-X", "socket.nagle.disable=true"])
        for some, rate, count in (([0], 1, 1), (numbers, options.rate, 1 + len(numbers))):  # the first bid shows that the job runs
            writer = start(stack, command, stdin=subprocess.PIPE)
            feed(writer, some, rate)
            writer.stdin.close()
            await_copies(count)
    if sorted(number for number, _ in arrivals) != [0, *numbers]:
        raise Failure("not every bid was copied once")
    appended = dict(map(int, line.split()) for line in call(reader(brokers, topic, "-e", "-f", "%k %T\n")).splitlines())
    return [at - appended[number] for number, at in arrivals if number > options.rate * SETTLING_SECONDS]


def measure_latency(engines, brokers, options):
    if "copy" not in options.jobs:
        engines["Flink"].copy("large", new_topic(brokers))
    os.sched_setaffinity(0, CORES[:1])  # the feed keeps off the engines' core
    for interval_ms, (name, engine) in itertools.product(options.intervals, engines.items()):
        cuts = statistics.quantiles(latencies(engine, brokers, interval_ms, options), n=100)
        print(f"latency with checkpoints every {interval_ms} ms, {name}: p50 {cuts[49]:.0f} ms, p99 {cuts[98]:.0f} ms", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--jobs", nargs="+", choices=JOBS, default=JOBS)
    parser.add_argument("--bids", type=int, default=5_000_000, help="in the large topic; the small one has a tenth")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--producer", nargs="+", metavar="NAME=VALUE", help="librdkafka's settings for writing the topics")
    parser.add_argument("--against", type=Path, metavar="PROGRAM", help="compare with this auction_bids of another build, not with Flink")
    parser.add_argument("--rate", type=int, default=10_000, help="for latency: bids a second")
    parser.add_argument("--seconds", type=int, default=10, help="for latency: that count")
    parser.add_argument("--intervals", type=int, nargs="+", default=[1000, 100], metavar="MS", help="for latency: between checkpoints")
    options = parser.parse_args()
    build_programs("auction_bids")
    if not options.against:
        build_flink()
    throughput_jobs = [job for job in ("window", "copy") if job in options.jobs]
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        brokers = start_broker(stack, work)
        fill(brokers, "large", options.bids, options.producer)
        if options.against:
            for job in throughput_jobs:
                compare_builds(job, [Weir(brokers, work), Weir(brokers, work, options.against)], brokers, "large", options.rounds)
            return
        fill(brokers, "small", options.bids // 10, options.producer)
        engines = {"Weir": Weir(brokers, work), "Flink": Flink(stack, brokers, work)}
        for job in throughput_jobs:
            measure(job, engines, brokers, options)
        if "latency" in options.jobs:
            measure_latency(engines, brokers, options)


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"kafka.py: {failure}")
