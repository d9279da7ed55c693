#!/usr/bin/env python3
"""One large file at parallelism 2, by the clock, beside the same job on one core. Run by deploy/test --bench peers --one-file.

Two cores of a virtual machine may share more than they seem to. So two copies of the job also run at once, each on a core of its own: no
engine can gain more than these do. And the job reads two files, one in each task: that is what the exchange by key leaves of two cores
when no thread parses for another.

The speedup grows with the share of time that is spent parsing. Plain lines are read by one thread, because a second one gains nothing.
"""

import argparse
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path
from statistics import median

from feed_peers import write_files
from feeds.catalog import FEEDS
from feeds.engines import WORK, Run
from peers import ROOT, Failure, call, into_page_cache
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


def twice(file):
    """A pattern for two names of the file, which fall to different tasks."""
    folder = WORK / f"twice-{file.stem.rpartition('-')[2]}"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    for number in range(2):
        os.link(file, folder / f"{number}{file.suffix}")
    return folder / "*"


def measure(name, options):
    """Returns for each round how many times the rate of one core these have: one file at parallelism 2, two files, two copies."""
    small, large, _ = write_files(name, options)
    os.sync()  # or the first round shares its cores with the writing
    once, both = (large, small), (twice(large), twice(small))

    def more_seconds(files, *how):
        into_page_cache(large, small)
        of_large, of_small = (seconds(Run(name, file, options.programs), *how) for file in files)
        return of_large - of_small

    ways = (once, 1, [CORES[:1]]), (once, 2, [CORES]), (both, 2, [CORES]), (once, 1, [CORES[:1], CORES[1:]])
    rounds = [[more_seconds(*way) for way in ways] for _ in range(options.rounds)]
    return [[files * times[0] / times[way] for times in rounds] for way, files in ((1, 1), (2, 2), (3, 2))]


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
    lines = [[name, *(f"{median(gains):.2f} ({min(gains):.2f} to {max(gains):.2f})" for gains in ways)] for name, ways in results.items()]
    means = [f"{geometric_mean([median(ways[column]) for ways in results.values()]):.2f}" for column in range(3)]
    header = ["Rate to that of one core", "one file", "two files", "two copies of the job"]
    print(markdown(header, [*lines, ["geometric mean", *means]]))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --one-file: {failure}")
