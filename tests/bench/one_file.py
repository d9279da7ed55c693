#!/usr/bin/env python3
"""One large file at parallelism 2, by the clock, beside the same job on one core. Run by deploy/test --bench peers --one-file.

Two cores of a virtual machine may share more than they seem to. So two copies of the job also run at once, each on a core of its own: no
engine can gain more than these do.
"""

import argparse
import os
import subprocess
import sys
import time
from pathlib import Path
from statistics import median

from feed_peers import write_files
from feeds.catalog import FEEDS
from feeds.engines import WORK, Run
from peers import ROOT, Failure, call
from peers_report import geometric_mean, markdown

CORES = sorted(os.sched_getaffinity(0))[:2]


def seconds(run, parallelism, core_sets):
    """Until a job on each set of cores has ended."""
    run.clear()
    began, jobs = time.monotonic(), []
    for number, cores in enumerate(core_sets):
        place = run.output.parent / str(number)
        command = ["taskset", "--cpu-list", ",".join(map(str, cores)), run.programs / "feeds", "--feed", run.name, "--input", run.input]
        command += ["--parallelism", str(parallelism), "--threads", str(len(cores)), "--state-dir", place, "--checkpoint-interval", "1s"]
        jobs.append(subprocess.Popen([*command, "--quiet"]))
    if sum(job.wait() != 0 for job in jobs) > 0:
        raise Failure(f"the job {run.name} failed")
    return time.monotonic() - began


def measure(name, options):
    """Returns for each round how many times the rate of one core parallelism 2 has, and two copies have."""
    small, large, _ = write_files(name, options)

    def more_seconds(*how):
        return seconds(Run(name, large, options.programs), *how) - seconds(Run(name, small, options.programs), *how)

    rounds = [[more_seconds(*how) for how in ((1, [CORES[:1]]), (2, [CORES]), (1, [CORES[:1], CORES[1:]]))] for _ in range(options.rounds)]
    return [one / shared for one, shared, _ in rounds], [2 * one / copies for one, _, copies in rounds]


def main():
    summed = [name for name, feed in FEEDS.items() if not feed.written_as]
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --one-file", description=__doc__)
    parser.add_argument("--only", nargs="+", choices=summed, default=summed)
    parser.add_argument("--megabytes", type=int, default=900)
    parser.add_argument("--rounds", type=int, choices=range(1, 100), metavar="N", default=5)
    parser.add_argument("--programs", type=Path, help="a folder with feeds; otherwise that is built")
    parser.set_defaults(input=None, seed=1)
    options = parser.parse_args()
    if len(CORES) < 2:
        raise Failure("it needs two cores")
    if not options.programs:
        call([ROOT / "deploy/build", "feeds"])
        options.programs = ROOT / "build/bin"
    WORK.mkdir(parents=True, exist_ok=True)
    results = {name: measure(name, options) for name in options.only}
    lines = [[name, *(f"{median(gains):.2f} ({min(gains):.2f} to {max(gains):.2f})" for gains in both)] for name, both in results.items()]
    means = [f"{geometric_mean([median(both[column]) for both in results.values()]):.2f}" for column in (0, 1)]
    print(markdown(["Rate to that of one core", "parallelism 2", "two copies of the job"], [*lines, ["geometric mean", *means]]))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --one-file: {failure}")
