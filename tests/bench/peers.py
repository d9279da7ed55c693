#!/usr/bin/env python3
"""Nexmark on Weir and on its peers: what an event costs, and how many a second go through. Run by deploy/test --bench peers.

All engines first write their rows for the same events, which must be equal. Then they run in turns on this machine, each on a large and
on a small number of events: the difference is free of start-up. Weir and Flink take a checkpoint every second; timely and Renoir take
none. A peer stays in one process for all runs of a query, and two runs warm up Flink's. A run's figures are kept in
build/peers/runs.jsonl at once.

Flink needs a JDK 17 or later and Maven, and timely and Renoir need cargo. From memory, Weir's events are in huge pages, where mimalloc also
puts those of the Rust engines. q7 keeps the highest bids of each window; q7-join joins all bids with the highest prices, as the public
benchmark's SQL does. A busy machine slows the other engines more than Weir, which raises the ratios. To profile a query:

    perf record build/bin/nexmark --query q0 --format none --parallelism 1 (--input FILE | --events 3000000 --in-memory)
"""
import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
from contextlib import ExitStack, closing
from pathlib import Path

import peers_report
import samples

ROOT = Path(__file__).resolve().parents[2]
WORK = ROOT / "build/peers"
BUILD = Path(os.environ.get("WEIR_BENCH_BUILD", ROOT / "build"))  # another build is used as it is
NEXMARK = BUILD / "bin/nexmark"
JAR = WORK / "flink/nexmark.jar"
JAVA = "java -Xms4g -Xmx4g -XX:+UseParallelGC -jar"
RUST = WORK / "rust/release/nexmark-rust"
QUERIES = "q0 q1 q2 q3 q4 q5 q7 q8".split()
MORE_QUERIES = "q6 q7-join q9 q11 q17 q18".split()
SOURCES = ["memory", "json", "generated"]
CHECKED_EVENTS = 200_000  # two windows of ten seconds
SIZES = {"memory": [500_000, 2_500_000], "json": [250_000, 1_250_000], "generated": [500_000, 2_000_000]}  # small and large runs


class Failure(Exception):
    """Said in one line."""


def call(command, **options):
    done = subprocess.run(command, text=True, capture_output=True, **options)
    if done.returncode != 0:
        raise Failure(f"{shlex.join(map(str, command))} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def build_programs(*targets):
    if "WEIR_BENCH_BUILD" not in os.environ:
        call([ROOT / "deploy/build", *targets])


def into_page_cache(*files):
    """Before each timed run, since a virtual machine's host may take back pages that were not used of late."""
    subprocess.run(["cat", *files], stdout=subprocess.DEVNULL, check=True)


def build_flink():
    """Flink is fetched and the queries are compiled when they have changed."""
    sources = ROOT / "tests/bench/flink"
    if JAR.exists() and all(JAR.stat().st_mtime > file.stat().st_mtime for file in sources.rglob("*.*")):
        return
    call(["mvn", "--quiet", "--file", sources / "pom.xml", f"-Dbuild={JAR.parent}", "package"])


def has_flink_tools():
    version = shutil.which("javac") and re.search(r"\d+", call(["javac", "-version"]))
    return version and int(version[0]) >= 17 and shutil.which("mvn")


def build_rust():
    call(["cargo", "build", "--release", "--locked", "--manifest-path", ROOT / "tests/bench/rust/Cargo.toml", "--target-dir", WORK / "rust"])


def json_files(events, parallelism):
    """Events as JSON lines, dealt out to as many files as there are tasks to read them."""
    directory = WORK / "events" / f"{events}-{parallelism}"
    files = [directory / f"{i}.jsonl" for i in range(parallelism)]
    if not directory.exists():
        making = directory.with_suffix(".new")
        shutil.rmtree(making, ignore_errors=True)
        making.mkdir(parents=True)
        whole = making / "0.jsonl" if parallelism == 1 else making / "all"
        call([NEXMARK, "--events", str(events), "--dump", whole, "--quiet"])
        if parallelism > 1:
            parts = [open(making / file.name, "wb") for file in files]
            with open(whole, "rb") as lines:
                for number, line in enumerate(lines):
                    parts[number % parallelism].write(line)
            for part in parts:
                part.close()
            whole.unlink()
        making.rename(directory)
    return files


def state_options(engine, checkpoints):
    if not checkpoints:
        return []
    directory = WORK / "state" / engine
    shutil.rmtree(directory, ignore_errors=True)
    return ["--state-dir", directory]


class Weir:
    """A program for each run."""

    name = "Weir"
    queries = QUERIES + MORE_QUERIES
    warm_up_runs = 0

    @staticmethod
    def build():
        build_programs("nexmark", "plain_nexmark")

    def __init__(self, query, source, parallelism, output=None):
        self.source, self.parallelism, self.checkpoints = source, parallelism, not output
        self.command = [NEXMARK, "--query", query, "--parallelism", str(parallelism), "--quiet"]
        self.command += ["--output", output, "--final"] if output else ["--format", "none", "--checkpoint-interval", "1s"]

    def run(self, events):
        stats = WORK / "stats.json"
        what = {"generated": ["--events", str(events)], "memory": ["--events", str(events), "--in-memory"]}.get(self.source)
        if what is None:
            what = ["--input", json_files(events, self.parallelism)[0].parent / "*.jsonl"]
        call([*self.command, *what, *state_options(self.name, self.checkpoints), "--stats", stats])
        figures = json.loads(stats.read_text())
        return {"rows": figures["records_written"], "seconds": figures["seconds"], "cpu_seconds": figures["job_cpu_seconds"]}

    def close(self):
        pass


class WeirOnOneCore(Weir):
    """What parallelism 2 is held against: at parallelism 1 a query of several tasks takes more than one core if it may."""

    name = peers_report.ONE_CORE

    def __init__(self, query, source, _parallelism):
        super().__init__(query, source, 1)
        self.command = ["taskset", "--cpu-list", str(max(os.sched_getaffinity(0))), *self.command, "--threads", "1"]


class PlainWeir(Weir):
    """The queries as the README teaches to write them."""

    name = peers_report.PLAIN
    queries = ("q0", "q2", "q5")

    def __init__(self, query, source, parallelism, output=None):
        super().__init__(query, source, parallelism, output)
        self.command = [NEXMARK.with_name("plain_nexmark"), "--query", query, "--parallelism", str(parallelism), "--quiet"]
        self.command += ["--output", output] if output else ["--checkpoint-interval", "1s"]


class Peer:
    """One process that is told what to run."""

    def __init__(self, query, source, parallelism, output=None):
        self.source, self.parallelism = source, parallelism
        command = [*self.program, "--query", query, "--events", source, "--parallelism", str(parallelism)]
        command += ["--output", output] if output else state_options(self.name, self.takes_checkpoints)
        self.log = open(WORK / f"{self.name}.log", "w+")
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.log, text=True)

    def run(self, events):
        told = ",".join(map(str, json_files(events, self.parallelism))) if self.source == "json" else events
        try:
            print(told, file=self.process.stdin, flush=True)
        except BrokenPipeError:
            pass  # the log says why
        said = self.process.stdout.readline()
        if not said:
            raise Failure(f"{self.name} failed: {Path(self.log.name).read_text()[-2000:]}")
        return json.loads(said)

    def close(self):
        self.process.communicate()
        self.log.close()


class Flink(Peer):
    name = "Flink"
    queries = Weir.queries
    program = [*JAVA.split(), JAR]
    takes_checkpoints = True
    warm_up_runs = 2
    build = staticmethod(build_flink)


class Timely(Peer):
    name = "timely"
    queries = QUERIES
    program = [RUST, "--engine", "timely"]
    takes_checkpoints = False
    warm_up_runs = 0
    build = staticmethod(build_rust)


class Renoir(Peer):
    name = "Renoir"
    queries = [query for query in QUERIES if query != "q5"]
    program = [RUST, "--engine", "renoir"]
    takes_checkpoints = False
    warm_up_runs = 0
    build = staticmethod(build_rust)


def measured_with(engines):
    """The versions and the machine, as a sentence."""
    def version(file, pattern):
        return re.search(pattern, (ROOT / "tests/bench" / file).read_text())[1]

    def first_line(*command):
        return call(command).splitlines()[0]

    processor = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    system = re.search(r'PRETTY_NAME="(.*)"', Path("/etc/os-release").read_text())
    parts = [f"Weir built by {first_line('c++', '--version')}"]
    if Flink in engines:
        parts.append(f"Flink {version('flink/pom.xml', '<flink.version>(.*)</')} on {first_line('java', '--version')}")
    if Timely in engines or Renoir in engines:
        rust = first_line("rustc", "--version")
        parts.append(f"timely {version('rust/Cargo.toml', 'timely = .*?=([0-9.]+)')} and "
                     f"Renoir {version('rust/Cargo.toml', 'renoir = .*?=([0-9.]+)')} built by {rust}")
    machine = f"{os.cpu_count()} cores of {processor[1] if processor else os.uname().machine}, {system[1] if system else os.uname().sysname}"
    return f"Measured with {', '.join(parts)}; {machine}."


ENGINES = {engine.name: engine for engine in (Weir, Flink, Timely, Renoir)}


def check(query, source, engines):
    """All engines must give the same rows."""
    expected = None
    for engine in engines:
        output = WORK / f"{engine.name}.csv"
        output.unlink(missing_ok=True)
        with closing(engine(query, source, 1, output)) as running:
            running.run(CHECKED_EVENTS)
        header, *lines = output.read_text().splitlines()
        rows = [header, *sorted(lines)]
        expected = expected or rows
        if rows != expected:
            only = [sorted(set(a) - set(b))[:3] for a, b in ((expected, rows), (rows, expected))]
            raise Failure(f"the rows differ; only Weir's: {only[0]}, only {engine.name}'s: {only[1]}")
    return len(expected) - 1


def measure(query, source, parallelism, engines, options):
    """Yields the runs of each round."""
    small, large = options.sizes or SIZES[source]
    if parallelism == 2:
        engines = [WeirOnOneCore, *engines]
    with ExitStack() as stack:
        running = [stack.enter_context(closing(engine(query, source, parallelism))) for engine in engines]
        for engine in running:
            for _ in range(engine.warm_up_runs):
                engine.run(large)
        for number in range(options.rounds):
            for engine in running if number % 2 == 0 else reversed(running):
                if source == "json":
                    into_page_cache(*json_files(large, parallelism), *json_files(small, parallelism))
                runs = {size: engine.run(events) for size, events in (("large", large), ("small", small))}
                yield {"query": query, "source": source, "parallelism": parallelism, "engine": engine.name, "round": number,
                       "events": {"large": large, "small": small}, **runs}


def options_of(arguments):
    def some_of(choices, kind=str):
        def read(text):
            found = [kind(part) for part in text.split(",")]
            if not set(found) <= set(choices):
                raise argparse.ArgumentTypeError(f"'{text}' is not some of {','.join(map(str, choices))}")
            return found
        return read

    parser = argparse.ArgumentParser(prog="deploy/test --bench peers", description=__doc__.splitlines()[0])
    parser.add_argument("--queries", type=some_of(Weir.queries), default=QUERIES,
                        help=f"with commas between them: {','.join(QUERIES)}; or also {','.join(MORE_QUERIES)}")
    parser.add_argument("--engines", type=some_of(ENGINES), help=f"{','.join(ENGINES)}; otherwise those for which the tools are here")
    parser.add_argument("--events", type=some_of(SOURCES), default=SOURCES, help="where they come from: " + ",".join(SOURCES))
    parser.add_argument("--parallelism", type=some_of([1, 2], int), help="1,2; otherwise 2 for generated events only")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--sizes", type=lambda text: sorted(map(int, text.split(","))), help="the small and the large number of events")
    parser.add_argument("--add", action="store_true", help="keep the runs of earlier calls, and add to them")
    return parser.parse_args(arguments)


def engines_of(names):
    """Weir and the peers, built."""
    if not names:
        tools = {"Flink": has_flink_tools(), "timely": shutil.which("cargo"), "Renoir": shutil.which("cargo")}
        for name in (name for name, found in tools.items() if not found):
            print(f"without {name}: needs {'a JDK of version 17 or newer, and Maven' if name == 'Flink' else 'cargo'}", flush=True)
        names = ["Weir", *(name for name, found in tools.items() if found)]
    engines = [engine for name, engine in ENGINES.items() if name in names or name == "Weir"]
    for engine in engines:
        engine.build()
    return engines


def main():
    options = options_of(sys.argv[1:])
    WORK.mkdir(parents=True, exist_ok=True)
    all_engines = engines_of(options.engines)
    runs = WORK / "runs.jsonl"
    if not options.add:
        runs.unlink(missing_ok=True)
    failures = 0
    for query in options.queries:
        checked = set()
        for source in options.events:
            engines = [engine for engine in all_engines + [PlainWeir] * (source == "json") if query in engine.queries]
            made = "json" if source == "json" else "generated"  # those in memory are the generated ones
            try:
                if made not in checked:
                    rows = check(query, made, engines)
                    checked.add(made)
                    print(f"{query}, {made} events: {rows} equal rows of the first {CHECKED_EVENTS}", flush=True)
                print(f"{query} from {source}", flush=True)
                for parallelism in options.parallelism or ([1, 2] if source == "generated" else [1]):
                    for run in measure(query, source, parallelism, engines, options):
                        with open(runs, "a") as file:
                            print(json.dumps(run), file=file)
                        print("  " + peers_report.line(run), flush=True)
                        case = f"{source}/{query}" + ("" if parallelism == 1 else f"/{parallelism}")
                        samples.record(case, run["engine"], ns=peers_report.nanoseconds(run))
            except Failure as failure:  # what the others give is not lost
                print(f"{query} from {source}: {failure}", flush=True)
                failures += 1
    if not runs.exists():
        raise Failure("nothing was measured")
    peers_report.write(runs, WORK, measured_with(all_engines))
    if failures > 0:
        raise Failure(f"{failures} of the above failed")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers: {failure}")
