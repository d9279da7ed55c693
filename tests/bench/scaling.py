#!/usr/bin/env python3
"""How the processor time of SQL jobs grows: with the parallelism of two shuffles, and with the rows of queries whose state grows."""

import argparse
import contextlib
import os
import signal
import statistics
import subprocess
import tempfile
from pathlib import Path

from view_reads import ROOT, call, free_address, processor_seconds, start, wait_until

NUMBERS = """CREATE TABLE t (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000000', 'fields.n.kind' = 'sequence',
'fields.n.start' = '1', 'fields.n.end' = '{rows}');
"""
SHUFFLES = """CREATE TABLE t (k BIGINT, v BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000000',
'number-of-rows' = '{rows}', 'fields.k.min' = '1', 'fields.k.max' = '50000', 'fields.v.min' = '1', 'fields.v.max' = '5000');
CREATE TABLE o WITH ('connector' = 'blackhole') AS SELECT v, COUNT(*) AS n FROM (SELECT k, LAST_VALUE(v) AS v FROM t GROUP BY k) GROUP BY v;
"""
TENS = "(SELECT n AS m FROM t WHERE MOD(n, 10) = 0)"
RATES = "(SELECT MOD(n / 100, 10) AS k, MAX(n) AS rate FROM t WHERE MOD(n, 100) = 0 GROUP BY MOD(n / 100, 10))"
LATEST = "(SELECT MOD(n, {rows} / 2) AS k, MAX(n) AS v FROM t GROUP BY MOD(n, {rows} / 2))"
# Each query with its result for a number of rows.
QUERIES = {
    "range join": (f"COUNT(*) FROM t JOIN {TENS} ON n BETWEEN m - 9 AND m", lambda rows: rows),
    "OR join": (f"COUNT(*) FROM t JOIN {TENS} ON n = m OR n = m - 1", lambda rows: rows // 5),
    "changing bound": ("COUNT(*) FROM t WHERE n > (SELECT AVG(n) FROM t)", lambda rows: rows // 2),
    "changing rates": (f"SUM(rate) FROM t JOIN {RATES} ON MOD(n, 10) = k", lambda rows: rows * (rows - 450)),
    "NOT EXISTS": ("COUNT(*) FROM t a WHERE NOT EXISTS (SELECT 1 FROM t b WHERE MOD(a.n, 20) = MOD(b.n, 20) AND b.n > a.n)", lambda _: 20),
    "percentile": ("CAST(PERCENTILE(MOD(n * 7919, {rows}) + 1, 0.5) AS BIGINT) FROM t", lambda rows: rows // 2),
    "partition MAX": ("SUM(m) FROM (SELECT MAX(MOD(n, 1000)) OVER () AS m FROM t)", lambda rows: 999 * rows),
    "ARRAY_AGG": (f"SUM(CARDINALITY(a)) FROM (SELECT ARRAY_AGG(v) AS a FROM {LATEST} GROUP BY MOD(k, 20))", lambda rows: rows // 2),
    "sliding MAX": (f"MAX(m) FROM (SELECT MAX(v) OVER (ORDER BY k ROWS 100 PRECEDING) AS m FROM {LATEST})", lambda rows: rows),
}


def spread(values):
    return f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


def query_seconds(options, name, rows, state):
    query, result = QUERIES[name]
    script = f"{NUMBERS} CREATE TABLE o (x BIGINT) WITH ('connector' = 'print', 'changes' = 'final'); INSERT INTO o SELECT {query};"
    command = [options.weir, "sql", "--quiet", "--parallelism", "1", "--checkpoint-interval", "10s", "--state", state]
    before = sum(os.times()[2:4])
    done = subprocess.run(command, input=script.format(rows=rows), capture_output=True, text=True, check=False)
    assert done.stdout == f"+I[{result(rows)}]\n", done
    return sum(os.times()[2:4]) - before


def measure_rows(options):
    print(f"| Query | State | Seconds for {options.rows:,} rows | For ten times as many | Ratio |\n|---|---|---|---|---|")
    for name in QUERIES:
        for state in "memory", "disk":
            runs = [
                [query_seconds(options, name, rows, state) for rows in (options.rows, 10 * options.rows)] for _ in range(options.rounds)
            ]
            few, many = zip(*runs, strict=True)
            print(f"| {name} | {state} | {spread(few)} | {spread(many)} | {spread([b / a for a, b in runs])} |", flush=True)


def start_nodes(stack, weir, folder, count, *words):
    """Returns the first node's HTTP address, and the processes."""
    addresses = [(free_address(), free_address()) for _ in range(count)]
    nodes = []
    for i, (listen, http) in enumerate(addresses):
        join = ["--join", addresses[0][0]] if i else []
        nodes.append(
            start(stack, signal.SIGKILL, weir, "node", "--data", folder / f"node{i}", "--listen", listen, "--http", http, *join, *words)
        )
    wait_until(lambda: call(weir, "nodes", "--node", addresses[0][1]).count(" up ") == count)
    return addresses[0][1], nodes


def record_microseconds(options, count, parallelism):
    """Includes the nodes. A run with few records gives the cost of starting and ending, which is subtracted."""
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        http, nodes = start_nodes(stack, options.weir, folder, count, "--slots", -(-parallelism // count))
        seconds = []
        for rows in 1000, options.records:
            (folder / "job.sql").write_text(SHUFFLES.format(rows=rows))
            before = processor_seconds(nodes)
            call(
                options.weir,
                "submit",
                folder / "job.sql",
                "--node",
                http,
                "--wait",
                "--parallelism",
                parallelism,
                "--key-groups",
                max(128, parallelism),
            )
            seconds.append(processor_seconds(nodes) - before)
    return (seconds[1] - seconds[0]) / options.records * 1e6


def measure_parallelism(options):
    print("| Nodes | Parallelism | µs per record | Ratio to the first |\n|---|---|---|---|")
    for count in options.nodes:
        runs = [[record_microseconds(options, count, tasks) for tasks in options.parallelism] for _ in range(options.rounds)]
        for i, tasks in enumerate(options.parallelism):
            print(f"| {count} | {tasks} | {spread([run[i] for run in runs])} | {spread([run[i] / run[0] for run in runs])} |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--weir", help="default: build/bin/weir, which is built first")
    parser.add_argument("--only", choices=["parallelism", "rows"])
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--rows", type=int, default=20_000, help="a multiple of 1,000")
    parser.add_argument("--records", type=int, default=5_000_000, help="of the shuffles")
    parser.add_argument("--nodes", type=int, nargs="+", default=[1, 3])
    parser.add_argument("--parallelism", type=int, nargs="+", default=[8, 32, 128, 512])
    options = parser.parse_args()
    options.weir = options.weir or built_weir()
    if options.only != "rows":
        measure_parallelism(options)
    if options.only != "parallelism":
        measure_rows(options)


def built_weir():
    subprocess.run([ROOT / "deploy/build", "weir"], check=True)
    return str(ROOT / "build/bin/weir")


if __name__ == "__main__":
    main()
