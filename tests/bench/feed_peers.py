#!/usr/bin/env python3
"""Feeds in the shapes of real ones, on Weir, DuckDB, ClickHouse and a plain loop. Run by deploy/test --bench peers --feeds.

All engines must give equal answers on a small file. Then they run in turns on that and on a large one, which repeats its rows. A figure
is the difference in processor time, so start-up does not count. Weir takes a checkpoint every second; the others have one thread.

The inputs need 3 GB in build/peers, and stay in the page cache. Each job reads three fields, or the whole line, and sums by a string key;
two more convert a file to another format. Weir's C++ jobs use plain structs with std::string, and write to a blackhole when timed. DuckDB
and ClickHouse take no checkpoints. The simdjson loop does not fully validate the parts that it skips, and the loop for log lines calls the
job's own function. `--only events --input FILE` measures a file of your own, such as github_events.json of simdjson-data with an object per
line.
"""

import argparse
import csv
import io
import json
import math
import resource
import sys
from pathlib import Path
from statistics import median

from feeds.catalog import FEEDS
from feeds.engines import ENGINES, WORK, Run
from feeds.generators import Rows
from peers import ROOT, Failure, call, into_page_cache
from peers_report import geometric_mean, markdown

SMALL_BYTES = 4_000_000  # too many rows for a processor to learn their branches


def generated(feed, seed):
    rows, text = Rows(seed), io.StringIO()
    table = csv.writer(text, lineterminator="\n")
    if feed.format == "csv":
        table.writerow(feed.make_row(rows))
    while text.tell() < SMALL_BYTES:
        row = feed.make_row(rows)
        if feed.format == "csv":
            table.writerow(row.values())
        else:
            print(row if feed.format == "raw" else json.dumps(row, ensure_ascii=False, separators=(",", ":")), file=text)
    return text.getvalue().encode()


def write_files(name, options):
    """Returns the small file, the large one, and how many more rows that has."""
    feed = FEEDS[name]
    text = options.input.read_bytes() if options.input else generated(feed, options.seed)
    body = text.partition(b"\n")[2] if feed.format == "csv" else text
    rows = len(list(csv.reader(io.StringIO(body.decode())))) if feed.format == "csv" else body.count(b"\n")
    repeats = math.ceil(options.megabytes * 1e6 / (3 if feed.written_as else 1) / len(body))
    small, large = (WORK / f"{name}-{size}.{feed.format}" for size in ("small", "large"))
    small.write_bytes(text)
    with large.open("wb") as file:
        file.writelines([text, *[body] * repeats])
    return small, large, repeats * rows


def is_equal(value, other):
    try:
        return value == other or math.isclose(float(value), float(other), rel_tol=1e-12)
    except ValueError:
        return False


def check(run, engines):
    expected = None
    for engine in engines:
        run.clear()
        ENGINES[engine](run)
        rows = run.result() if run.feed.written_as else sorted(dict(run.result()).items())  # a key's last sum counts
        values = [value for row in rows for value in row]
        expected = expected or values
        if not values or len(values) != len(expected) or not all(map(is_equal, values, expected)):
            raise Failure(f"{run.name}: the answer of {engine} differs from that of {engines[0]}; see {run.output}")


def processor_seconds(engine, run):
    def used():
        return sum(sum(resource.getrusage(who)[:2]) for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))

    if run.feed.written_as:  # once untimed: a virtual machine pays its host for memory that it has not used of late
        run.clear()
        ENGINES[engine](run)
    run.clear()
    into_page_cache(run.input)
    before = used()
    ENGINES[engine](run)
    return used() - before


def measure(name, options):
    """Returns the bytes of a row, and each engine's nanoseconds for it in each round."""
    small, large, rows = write_files(name, options)
    has_loop = FEEDS[name].format != "csv" and not FEEDS[name].written_as
    engines = [engine for engine in ENGINES if engine != "a loop" or has_loop]
    check(Run(name, small, options.programs, is_timed=False), engines)
    costs = {engine: [] for engine in engines}
    for number in range(options.rounds):
        for engine in engines[:: -1 if number % 2 else 1]:
            of_small, of_large = (processor_seconds(engine, Run(name, file, options.programs)) for file in (small, large))
            costs[engine].append((of_large - of_small) / rows * 1e9)
    return (large.stat().st_size - small.stat().st_size) / rows, costs


def report(results):
    lines, to_databases, to_loop = [], [], []
    for name, (row_bytes, costs) in results.items():
        cells = {engine: f"{median(times):.0f} ({min(times):.0f} to {max(times):.0f})" for engine, times in costs.items()}
        ratios = {engine: median(times) / median(costs["Weir"]) for engine, times in costs.items()}
        to_databases.append(min(ratios["DuckDB"], ratios["ClickHouse"]))
        to_loop += [ratios["a loop"]] if "a loop" in ratios and FEEDS[name].format == "json" else []
        loop = f"{ratios['a loop']:.2f}" if "a loop" in ratios else ""
        lines.append([name, f"{row_bytes:.0f}", *(cells.get(engine, "") for engine in ENGINES), f"{to_databases[-1]:.2f}", loop])
    means = [f"{geometric_mean(to_databases):.2f}", f"{geometric_mean(to_loop):.2f} on JSON" if to_loop else ""]
    header = ["ns a row", "bytes", *ENGINES, "the better database to Weir", "the loop to Weir"]
    return markdown(header, [*lines, ["geometric mean", "", *[""] * len(ENGINES), *means]])


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --feeds", description=__doc__)
    parser.add_argument("--only", nargs="+", choices=FEEDS, default=list(FEEDS))
    parser.add_argument("--input", type=Path, help="a file of your own, with the columns of the one feed that --only names")
    parser.add_argument("--megabytes", type=int, default=450, help="of the large file; a third of it where rows are written")
    parser.add_argument("--rounds", type=int, choices=range(1, 100), metavar="N", default=5)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--programs", type=Path, help="a folder with weir, feeds and the two loops; otherwise they are built")
    options = parser.parse_args()
    if options.input and len(options.only) != 1:
        parser.error("--input needs --only with one feed")
    if not options.programs:
        call([ROOT / "deploy/build", "weir", "feeds", "simdjson_loop", "log_loop"])
        options.programs = ROOT / "build/bin"
    WORK.mkdir(parents=True, exist_ok=True)
    results = {}
    for name in options.only:
        print(name, file=sys.stderr, flush=True)
        results[name] = measure(name, options)
    print(report(results))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --feeds: {failure}")
