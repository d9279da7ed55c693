#!/usr/bin/env python3
"""Keyed state larger than memory, in Weir with --state disk and in Flink with RocksDB. `deploy/build accounts` makes Weir's program.

Each account has a count and a history that does not compress. A run makes all accounts, and then updates them in phases of equal length:
uniform keys, Zipf keys (0.99) twice, uniform keys again, and from there on a hundredth of the keys. Weir is then killed and resumed, and
its rows are compared with plain code. One task, a checkpoint every ten seconds.

With the defaults, the state has 20 GB and needs 70 GB of disk, and the page cache is not limited. --leave-mib or --cgroup limits it. With
about as many uniform updates as keys, a run includes a compaction of the whole store. Flink's results are not checked.
"""

import argparse
import contextlib
import os
import re
import resource
import shutil
import statistics
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

import balloon

HERE = Path(__file__).resolve().parent
sys.path.append(str(HERE.parent))
import samples  # noqa: E402
import sql_peers  # noqa: E402

PHASES = {"uniform": [1, 4], "Zipf": [3], "a hundredth of the keys": [6, 7]}  # those that count: others fill the caches
MEASURED_PHASES = 7
FETCHED_FLINK = sql_peers.JAR.with_name("lib")
MASK = (1 << 64) - 1


def mixed(number):
    number = (number + 0x9E3779B97F4A7C15) & MASK
    number = ((number ^ number >> 30) * 0xBF58476D1CE4E5B9) & MASK
    number = ((number ^ number >> 27) * 0x94D049BB133111EB) & MASK
    return number ^ number >> 31


def rank_of(number, line):
    chance, phase = (mixed(number) >> 11) * 2.0**-53, 1 + (number - line.keys) // line.updates
    if phase in (1, 4):
        return int(chance * line.keys)
    return int(((line.keys**0.01 - 1) * chance + 1) ** 100 - 1 if phase in (2, 3) else chance * line.keys / 100)


def reference(line, count):
    visits, rows = Counter(), []
    for number in range(count):
        rank = number if number < line.keys else rank_of(number, line)
        if (mixed(rank) >> 1) % 1024 == 0:
            visits[rank] += 1
            rows.append(f"{number},{visits[rank]}")
    return rows


def start(command, line, data_bytes=resource.RLIM_INFINITY):
    def limit():
        if line.cgroup:
            (line.cgroup / "cgroup.procs").write_text(str(os.getpid()))
        resource.setrlimit(resource.RLIMIT_DATA, (data_bytes, data_bytes))

    return subprocess.Popen([str(word) for word in command], stdout=subprocess.PIPE, text=True, preexec_fn=limit)


def marks_of(process, last):
    """{record: (clock, processor time, bytes read from the device)} until that record."""
    marks, read_bytes = {}, 0
    for words in map(str.split, process.stdout):
        if words[:1] == ["mark"]:
            with contextlib.suppress(OSError):  # the process may end after its last mark
                read_bytes = int(re.search(r"\bread_bytes: (\d+)", Path(f"/proc/{process.pid}/io").read_text())[1])
            marks[int(words[1])] = float(words[2]), float(words[3]), read_bytes
            if int(words[1]) >= last:
                return marks
    sys.exit(f"the job ended with status {process.wait()}")


def report(name, marks, line):
    print(f"{name}: made in {marks[line.keys][1]:.0f} s of processor time")
    samples.record("creating the accounts", name, ns=marks[line.keys][1] / line.keys * 1e9)
    step = line.updates // 10
    for title, phases in PHASES.items():
        firsts = [line.keys + (phase - 1) * line.updates + tenth * step for phase in phases for tenth in range(10)]
        clock, processor, read = ([marks[first + step][i] - marks[first][i] for first in firsts] for i in range(3))
        updates = step * len(firsts)
        samples.record(title, name, ns=sum(processor) / updates * 1e9, elapsed_ns=sum(clock) / updates * 1e9)
        samples.record(title, name, read_kb=sum(read) / updates / 1000)
        rates = statistics.quantiles([step / max(seconds, 1e-3) for seconds in processor], n=4)
        print(
            f"  {title}: {step * len(firsts) / sum(processor):,.0f} updates a second of processor time (quartiles of tenths "
            f"{rates[0]:,.0f} to {rates[2]:,.0f}), {step * len(firsts) / sum(clock):,.0f} by the clock, "
            f"{sum(read) / updates:,.0f} bytes an update from the device",
            flush=True,
        )


def run_weir(line, measured):
    count = measured + line.kills * line.updates + 1
    job = [line.weir, "--keys", line.keys, "--updates", line.updates, "--count", count, "--bytes", line.bytes]
    job += [
        "--output",
        line.directory / "visits.csv",
        "--parallelism",
        1,
        "--state-dir",
        line.directory / "state",
        "--retain",
        1,
        "--resume",
    ]
    job += [] if line.in_memory else ["--state", "disk", "--state-memory", f"{line.state_mib}MiB"]
    data_bytes = resource.RLIM_INFINITY if line.in_memory else line.memory_mib << 20
    process = start(job, line, data_bytes)
    report("Weir", marks_of(process, measured), line)
    for kill in range(1, line.kills + 1):
        peak = next(row for row in Path(f"/proc/{process.pid}/status").read_text().splitlines() if row.startswith("VmHWM"))
        process.kill()
        process.wait()
        began = time.time()
        process = start(job, line, data_bytes)
        first = min(marks_of(process, 0).values())[0]
        print(f"  killed with {peak.split()[1]} KiB resident at the most; back at work {first - began:.1f} s later", flush=True)
        marks_of(process, measured + kill * line.updates - line.updates // 10)
    process.communicate()
    rows = (line.directory / "visits.csv").read_text().splitlines()[1:]
    if process.returncode != 0 or sorted(rows) != sorted(reference(line, count)):
        sys.exit("the rows differ from the reference")
    print(f"  {len(rows):,} rows equal the reference")


def run_flink(line, measured):
    if line.flink == FETCHED_FLINK:
        sql_peers.build_flink_sql()
    jars = ":".join(map(str, line.flink.glob("*.jar")))
    subprocess.run(["javac", "-proc:none", "-cp", jars, "-d", line.directory, HERE / "Accounts.java"], check=True)
    java = ["java", "--add-opens=java.base/java.util=ALL-UNNAMED", "-XX:+UseParallelGC", "-Xmx384m", "-cp", f"{line.directory}:{jars}"]
    java += ["-Dorg.slf4j.simpleLogger.defaultLogLevel=error", f"-Djava.io.tmpdir={line.directory}"]  # a killed Flink leaves its files
    process = start([*java, "Accounts", line.keys, line.updates, measured + 1, line.bytes, line.directory, line.state_mib], line)
    report("Flink", marks_of(process, measured), line)
    process.kill()
    process.wait()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("directory", type=lambda path: Path(path).resolve(), help="a new one, with room for four times the state")
    parser.add_argument("--weir", default=HERE.parents[2] / "build/bin/accounts", metavar="PROGRAM")
    parser.add_argument(
        "--flink", type=Path, nargs="?", const=FETCHED_FLINK, metavar="LIB", help="run Flink instead, from Maven or from this lib folder"
    )
    parser.add_argument("--in-memory", action="store_true", help="run Weir without --state disk, and without a limit")
    parser.add_argument("--keys", type=int, default=20_000_000)
    parser.add_argument("--bytes", type=int, default=1000, help="of a history; a multiple of 8")
    parser.add_argument("--updates", type=int, default=1_000_000, help="of a phase; a multiple of 10")
    parser.add_argument("--kills", type=int, default=2)
    parser.add_argument("--memory-mib", type=int, default=2048, help="that Weir's process may allocate")
    parser.add_argument("--state-mib", type=int, default=1280, help="Weir's --state-memory, and Flink's managed memory")
    parser.add_argument("--cgroup", type=Path, metavar="DIR", help="a control group to run in, whose limit bounds the page cache too")
    parser.add_argument("--leave-mib", type=int, help="occupy all of the machine's memory but this much, which bounds the page cache")
    line = parser.parse_args()
    line.directory.mkdir()
    try:
        with balloon.leaving(line.leave_mib) if line.leave_mib else contextlib.nullcontext() as available_mib:
            if available_mib:
                samples.record("all", "Flink" if line.flink else "Weir", available_mib=available_mib, state_mb=line.keys * line.bytes / 1e6)
            (run_flink if line.flink else run_weir)(line, line.keys + MEASURED_PHASES * line.updates)
    finally:
        shutil.rmtree(line.directory)


if __name__ == "__main__":
    main()
