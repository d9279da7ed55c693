#!/usr/bin/env python3
"""How long an overloaded job takes to be rescaled twice and to stop, and how long a pipeline beside it waits meanwhile.

   tests/bench/cluster/overload_bench.py [--build DIR] [--rounds N] [--only TEXT] [--worker-threads N] [--cost-us N]

Three nodes on loopback run overloaded.cpp, whose slow step sleeps 10 ms for each record. Every key's rows are checked for their order and
for gaps. Prints the greatest figures of all rounds.

Build the targets weir and overloaded_bundle first. The job gets 2,000 records a second and goes from 2 tasks to 4 and at once to 6. Its
slow step follows a keyed exchange, or is chained to the operator before it.
"""

import argparse
import csv
import statistics
import sys
import tempfile
import time
from pathlib import Path

from cluster_bench import Cluster, await_true

SHAPES = [(behind, joined) for behind in ("count", "flat_map", "window") for joined in ("keyed", "fused")]
SETTLE = 5  # seconds in which the job falls behind


def rows_of(file):
    with file.open() as lines:
        return [(int(first), int(second)) for first, second in list(csv.reader(lines))[1:]]


def check_order(file):
    counts = {}
    for key, count in rows_of(file):
        if count != counts.get(key, 0) + 1:
            sys.exit(f"key {key}: row {count} follows row {counts.get(key, 0)}")
        counts[key] = count
    if not counts:
        sys.exit("no rows were written")


def measure(cluster, output, behind, joined, cost_us):
    output.mkdir()
    settings = {"output": output, "behind": behind, "joined": joined, "cost-us": cost_us, "start": int(time.time() * 1000)}
    job = cluster.submit(
        "overloaded", *[word for name, value in settings.items() for word in ("--set", f"{name}={value}")], "--parallelism", "2"
    )
    await_true("the job runs", lambda: (cluster.job(job) or {}).get("status") == "running")
    time.sleep(SETTLE)
    changed_from, took, pauses = time.time(), [], []
    for parallelism in ("4", "6"):
        begin = time.monotonic()
        change = cluster.must("rescale", job, parallelism)
        took.append(time.monotonic() - begin)
        pauses.append(change["pause_ms"])
    changed_until = time.time()
    time.sleep(SETTLE)
    begin = time.monotonic()
    cluster.must("stop", job, "--wait")
    stop = time.monotonic() - begin
    check_order(output / "rows.csv")
    waits = [(due / 1e6, waited / 1e3) for due, waited in rows_of(output / "waits.csv")]
    return {
        "took": max(took),
        "pause": max(pauses),
        "stop": stop,
        "meanwhile": max(waited for due, waited in waits if changed_from <= due <= changed_until),
        "afterwards": statistics.median(waited for due, waited in waits if due > changed_until),
    }


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", type=Path, default=Path(__file__).resolve().parents[3] / "build")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", default="", help="the shapes whose names contain this")
    parser.add_argument("--worker-threads", default="2", help="of each node; two have as many slow tasks as threads in the end")
    parser.add_argument("--cost-us", type=int, default=10_000, help="of a record in the slow step; 0 shows the same job without load")
    options = parser.parse_args()
    print("| Behind | a rescale took | pause | beside it, longest wait | median wait afterwards | stop |\n|---|---|---|---|---|---|")
    node_options = ["--slots", "4", "--worker-threads", options.worker_threads]
    with tempfile.TemporaryDirectory() as place, Cluster(options.build, Path(place), 3, node_options) as cluster:
        for behind, joined in SHAPES:
            if options.only not in f"{behind}, {joined}":
                continue
            rounds = [
                measure(cluster, Path(place) / f"{behind}-{joined}-{number}", behind, joined, options.cost_us)
                for number in range(options.rounds)
            ]
            most = {name: max(one[name] for one in rounds) for name in rounds[0]}
            print(
                f"| {behind}, {joined} | {most['took']:.1f} s | {most['pause']} ms | {most['meanwhile']:.0f} ms "
                f"| {most['afterwards']:.1f} ms "
                f"| {most['stop']:.1f} s |",
                flush=True,
            )


if __name__ == "__main__":
    main()
