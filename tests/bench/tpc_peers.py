#!/usr/bin/env python3
"""TPC-H and TPC-DS from Parquet files, on Weir in batch mode and on DuckDB. Run by deploy/test --bench peers --tpc.

The engines run each query in turns, on one thread, and must give equal rows. A figure is processor time. Weir's is that of its whole
process, and DuckDB's excludes the start of Python. These are not audited results of the TPC's benchmarks.
"""

import argparse
import csv
import math
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from pathlib import Path
from statistics import median

import samples
from peers import ROOT, Failure, into_page_cache
from peers_report import geometric_mean, markdown
from tpc import suites
from wheels import wheel

LONGEST_SECONDS = 60  # of processor time


@dataclass
class Outcome:
    rows: list
    seconds: float
    megabytes: float = 0


def weir_script(suite, query, output):
    lines = ["SET 'execution.runtime-mode' = 'batch';"]
    for name in suite.tables_of(query):
        columns = ", ".join(f"{column} {'STRING' if kind == 'VARCHAR' else kind}" for column, kind in suite.tables[name])
        options = f"'connector' = 'filesystem', 'path' = '{suite.folder}/{name}.parquet', 'format' = 'parquet'"
        lines.append(f"CREATE TABLE {name} ({columns}) WITH ({options});")
    options = f"'connector' = 'filesystem', 'path' = '{output}', 'format' = 'csv'"
    return "\n".join([*lines, f"CREATE TABLE answer WITH ({options}) AS", query.replace('"', "`") + ";\n"])


def run_weir(suite, query, options):
    script, output, log = (options.work / name for name in ("query.sql", "answer", "weir.log"))
    shutil.rmtree(output, ignore_errors=True)
    script.write_text(weir_script(suite, query, output))
    command = [options.weir, "sql", script, "--quiet", "--parallelism=1", "--threads=1", *shlex.split(options.weir_options)]
    with log.open("w") as said:
        # GNU time reports the peak memory of Weir alone. That of a child of this process would begin at this process's size.
        timed = ["time", "--format=%M", f"--output={options.work}/peak", "prlimit", f"--cpu={LONGEST_SECONDS}", *command]
        _, status, usage = os.wait4(subprocess.Popen(timed, stdout=said, stderr=said).pid, 0)
    if status != 0:
        raise Failure(log.read_text().strip().partition("\n")[0] or "Weir was killed, or took too long")
    rows = [row or [""] for part in sorted(output.glob("part*")) for row in csv.reader(part.read_text().splitlines())]
    return Outcome(rows, usage.ru_utime + usage.ru_stime, int((options.work / "peak").read_text()) / 1024)


def run_duckdb(suite, query):
    duckdb = wheel("duckdb")
    before = time.process_time()
    with duckdb.connect(config={"threads": 1, "default_null_order": "nulls_first_on_asc_last_on_desc"}) as database:
        database.execute("SET integer_division = true; SET enable_progress_bar = false")
        for name in suite.tables_of(query):
            database.execute(f"CREATE VIEW {name} AS FROM '{suite.folder}/{name}.parquet'")
        rows = database.execute(query).fetchall()
    return Outcome([["" if value is None else str(value) for value in row] for row in rows], time.process_time() - before)


def is_equal(value, expected):
    """DuckDB divides decimals as doubles, and Flink's SQL rounds the quotient to six or more digits after the point."""
    try:
        return value == expected or math.isclose(float(value), float(expected), rel_tol=1e-6, abs_tol=1e-5)
    except ValueError:
        return False


def check(rows, expected):
    def order(row):
        return [value if not value.lstrip("-")[:1].isdigit() or "." not in value else "" for value in row]

    if len(rows) != len(expected):
        raise Failure(f"{len(rows)} rows instead of {len(expected)}")
    rest = sorted(expected, key=order)
    for row in sorted(rows, key=order):
        match = next((other for other in rest if len(row) == len(other) and all(map(is_equal, row, other))), None)
        if match is None:
            raise Failure(f"DuckDB lacks the row {row}; its next one is {rest[0]}")
        rest.remove(match)


def measure(suite, number, options):
    """Returns the ratio of the median times, and the cells of the query's line."""
    query = suite.queries[number]
    into_page_cache(*(suite.folder / f"{name}.parquet" for name in suite.tables_of(query)))
    turns = [(run_weir(suite, query, options), run_duckdb(suite, query)) for _ in range(options.rounds)]
    for weir, duckdb in turns:
        check(weir.rows, duckdb.rows)
        samples.record(f"{options.suite}/{number}", "Weir", seconds=weir.seconds, memory_mb=weir.megabytes)
        samples.record(f"{options.suite}/{number}", "DuckDB", seconds=duckdb.seconds)
    times = [[outcome.seconds for outcome in engine] for engine in zip(*turns, strict=True)]
    ratio = median(times[0]) / median(times[1])
    cells = [f"{median(seconds):.2f} ({min(seconds):.2f} to {max(seconds):.2f})" for seconds in times]
    return ratio, [*cells, f"{ratio:.2f}", f"{max(weir.megabytes for weir, _ in turns):.0f}"]


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --tpc", description=__doc__)
    parser.add_argument("--suite", choices=["tpch", "tpcds"], default="tpch")
    parser.add_argument("--scale", type=float, default=1)
    parser.add_argument("--only", nargs="+", type=int, metavar="NUMBER", help="the queries to run")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--weir", type=Path, help="the binary to measure; by default build/bin/weir is built")
    parser.add_argument("--weir-options", default="", help="more options for weir sql, such as '--worker-memory 256MiB'")
    parser.add_argument("--script", action="store_true", help="print Weir's scripts and exit")
    options = parser.parse_args()
    suite = suites.load(options.suite, options.scale)
    numbers = options.only or list(suite.queries)
    if options.script:
        return print(*(weir_script(suite, suite.queries[number], "${OUT}") for number in numbers))
    if options.weir is None:
        subprocess.run(["bash", ROOT / "deploy/build", "weir"], check=True)
        options.weir = ROOT / "build/bin/weir"

    lines, ratios = [], []
    with tempfile.TemporaryDirectory() as work:
        options.work = Path(work)
        for number in numbers:
            try:
                ratio, cells = measure(suite, number, options)
                ratios.append(ratio)
            except Failure as failure:
                cells = [str(failure), "", "", ""]
            lines.append([str(number), *cells])
            print(*lines[-1], sep="  ", file=sys.stderr)
    print(markdown(["Query", "Weir, s", "DuckDB, s", "Weir to DuckDB", "Weir, MiB"], lines))
    if ratios:
        summary = f"geometric mean {geometric_mean(ratios):.2f}, from {min(ratios):.2f} to {max(ratios):.2f}"
        print(f"\n{len(ratios)} of {len(lines)} answers are equal. Weir to DuckDB {wheel('duckdb').__version__}: {summary}.")
    return 0 if len(ratios) == len(lines) else 1


if __name__ == "__main__":
    sys.exit(main())
