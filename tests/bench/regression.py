#!/usr/bin/env python3
"""The processor time of two builds of weir, in turns, for Nexmark in SQL, TPC-H in batch mode and the feeds in SQL.

    tests/bench/regression.py OTHER/build/bin/weir build/bin/weir

A ratio is the second build's time divided by the first's, for one pair of runs. The other benchmarks of these workloads check their rows.
"""

import argparse
import resource
from functools import partial
from pathlib import Path
from statistics import median

import feed_peers
import sql_peers
import tpc_peers
from feeds.catalog import FEEDS
from feeds.engines import Run, weir_sql
from peers import WORK, call, into_page_cache
from peers_report import geometric_mean
from scaling import spread
from tpc import suites


def nexmark_cases(options):
    def run(script, weir):
        call([weir, "sql", sql_peers.script_of(script, events, sql_peers.checkpoints()), "--parallelism=1", "--quiet"])

    events = sql_peers.events_file(options.after, options.events)
    sql_peers.write_side_input()
    into_page_cache(events)
    for script in sorted(sql_peers.SCRIPTS.glob("q*.sql")):
        yield script.stem, partial(run, script)


def tpch_cases(options):
    def run(query, weir):
        tpc_peers.run_weir(suite, query, argparse.Namespace(weir=weir, work=WORK, weir_options=""))

    suite = suites.load("tpch", options.scale)
    into_page_cache(*suite.folder.glob("*.parquet"))
    for number, query in suite.queries.items():
        yield number, partial(run, query)


def feed_cases(options):
    def run(name, file, weir):
        feed = Run(name, file, weir.parent)
        feed.clear()
        weir_sql(feed)

    feed_peers.WORK.mkdir(parents=True, exist_ok=True)
    for name in FEEDS:
        _, large, _ = feed_peers.write_files(name, argparse.Namespace(input=None, seed=1, megabytes=options.megabytes))
        yield name, partial(run, name, large)
        large.unlink()


WORKLOADS = {"nexmark": nexmark_cases, "tpch": tpch_cases, "feeds": feed_cases}


def seconds_of(run, weir):
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    run(weir)
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def compare(workload, options):
    print(f"| {workload} | Seconds before | Ratio |\n|---|---|---|")
    builds, ratios = [options.before, options.after], []
    for name, run in WORKLOADS[workload](options):
        turns = [{weir: seconds_of(run, weir) for weir in builds[:: (-1) ** (number + len(ratios))]} for number in range(options.rounds)]
        ratios.append([turn[options.after] / turn[options.before] for turn in turns])
        print(f"| {name} | {median(turn[options.before] for turn in turns):.2f} | {spread(ratios[-1])} |", flush=True)
    print(f"| geometric mean of each round | | {spread([geometric_mean(each) for each in zip(*ratios, strict=True)])} |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("before", type=Path)
    parser.add_argument("after", type=Path)
    parser.add_argument("--only", nargs="+", choices=WORKLOADS, default=list(WORKLOADS))
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--events", type=int, default=1_000_000, help="of Nexmark")
    parser.add_argument("--scale", type=float, default=1, help="of TPC-H")
    parser.add_argument("--megabytes", type=int, default=450, help="of each feed")
    options = parser.parse_args()
    WORK.mkdir(parents=True, exist_ok=True)
    for workload in options.only:
        compare(workload, options)


if __name__ == "__main__":
    main()
