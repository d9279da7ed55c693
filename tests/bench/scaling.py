#!/usr/bin/env python3
"""How the cost of SQL jobs grows: with the parallelism of two shuffles, and with the number of rows, joins and groups in state.

Run by deploy/test --bench scaling. All nodes share this machine's cores, so the figures say nothing about contention among many cores. The
times of the queries include the start of the process, and their results are checked. With AVG in OVER, each mini-batch of up to 65,536 rows
changes the average in every row, so the output of a much larger partition grows faster than its input.
"""

import argparse
import contextlib
import os
import signal
import statistics
import subprocess
import tempfile
from functools import partial
from pathlib import Path

import samples
from peers import WORK, Failure
from sql_peers import MINI_BATCH, Flink, usage_of
from view_reads import ROOT, call, free_address, processor_seconds, start, wait_until

NUMBERS = """CREATE TABLE t (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000000', 'fields.n.kind' = 'sequence',
'fields.n.start' = '1', 'fields.n.end' = '{rows}');
"""
SHUFFLES = """CREATE TABLE t (k BIGINT, v BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000000',
'number-of-rows' = '{rows}', 'fields.k.min' = '1', 'fields.k.max' = '50000', 'fields.v.min' = '1', 'fields.v.max' = '5000');
CREATE TABLE o WITH ('connector' = 'blackhole') AS SELECT v, COUNT(*) AS n FROM (SELECT k, LAST_VALUE(v) AS v FROM t GROUP BY k) GROUP BY v;
"""
TENS = "(SELECT n AS m FROM t WHERE MOD(n, 10) = 0)"
SAME_PARITY = "MOD(n, 2) = MOD(m, 2)"
RATES = "(SELECT MOD(n / 100, 10) AS k, MAX(n) AS rate FROM t WHERE MOD(n, 100) = 0 GROUP BY MOD(n / 100, 10))"
LATEST = "(SELECT MOD(n, {rows} / 2) AS k, MAX(n) AS v FROM t GROUP BY MOD(n, {rows} / 2))"
# Each query with its result for a number of rows.
QUERIES = {
    "range join": (f"COUNT(*) FROM t JOIN {TENS} ON n BETWEEN m - 9 AND m", lambda rows: rows),
    "distance join": (f"COUNT(*) FROM t JOIN {TENS} ON ABS(n - m) <= 1", lambda rows: rows // 10 * 3 - 1),
    "OR join": (f"COUNT(*) FROM t JOIN {TENS} ON n = m OR n = m - 1", lambda rows: rows // 5),
    "varying distance": (f"COUNT(*) FROM t JOIN {TENS} ON ABS(n - m) < MOD(m, 20) / 10", lambda rows: rows // 20),
    "OR of ranges": (f"COUNT(*) FROM t JOIN {TENS} ON n = m - 5 OR ({SAME_PARITY} AND n BETWEEN m - 1 AND m)", lambda rows: rows // 5),
    "changing bound": ("COUNT(*) FROM t WHERE n > (SELECT AVG(n) FROM t)", lambda rows: rows // 2),
    "changing rates": (f"SUM(rate) FROM t JOIN {RATES} ON MOD(n, 10) = k", lambda rows: rows * (rows - 450)),
    "NOT EXISTS": ("COUNT(*) FROM t a WHERE NOT EXISTS (SELECT 1 FROM t b WHERE MOD(a.n, 20) = MOD(b.n, 20) AND b.n > a.n)", lambda _: 20),
    "percentile": ("CAST(PERCENTILE(MOD(n * 7919, {rows}) + 1, 0.5) AS BIGINT) FROM t", lambda rows: rows // 2),
    "partition MAX": ("SUM(m) FROM (SELECT MAX(MOD(n, 1000)) OVER () AS m FROM t)", lambda rows: 999 * rows),
    "updating MAX": (f"SUM(m) FROM (SELECT MAX(MOD(v, 1000)) OVER () AS m FROM {LATEST})", lambda rows: 999 * rows // 2),
    "ARRAY_AGG": (f"SUM(CARDINALITY(a)) FROM (SELECT ARRAY_AGG(v) AS a FROM {LATEST} GROUP BY MOD(k, 20))", lambda rows: rows // 2),
    "partition AVG": (f"COUNT(*) FROM (SELECT v, AVG(v) OVER () AS a FROM {LATEST}) WHERE v > a", lambda rows: rows // 4),
    "sliding MAX": (f"MAX(m) FROM (SELECT MAX(v) OVER (ORDER BY k ROWS 100 PRECEDING) AS m FROM {LATEST})", lambda rows: rows),
}
STATES = {"memory": ["memory"], "disk": ["disk"], "spilled": ["disk", "--state-memory", "1MiB"]}
LABELS = """CREATE TABLE codes WITH ('fields.n.end' = '{codes}') LIKE t;
CREATE VIEW labels AS SELECT n - 1 AS code, LPAD(CAST(MAX(n) AS STRING), 50, '.') AS label FROM codes GROUP BY n;
CREATE TABLE o (x BIGINT, y BIGINT) WITH ('connector' = 'print', 'changes' = 'final');
"""
TIMED = "CREATE TABLE e (ts AS TO_TIMESTAMP_LTZ(n, 3), WATERMARK FOR ts AS ts) LIKE t;"
WINDOW_GROUPS = "GROUP BY n, window_start, window_end"
SMALL_GROUPS = {
    "COUNT and SUM": "COUNT(*) + SUM(n + 1) AS a FROM e GROUP BY n",
    "MAX of a string": "MAX(CAST(n + 1 AS STRING)) AS a FROM e GROUP BY n",
    "COUNT(DISTINCT)": "COUNT(DISTINCT n + 1) AS a FROM e GROUP BY n",
    "OVER": "SUM(n + 1) OVER w + MAX(n + 1) OVER w AS a FROM e WINDOW w AS (PARTITION BY n ORDER BY ts ROWS 5 PRECEDING)",
    "TUMBLE": f"COUNT(DISTINCT n + 1) AS a FROM TUMBLE(TABLE e, DESCRIPTOR(ts), INTERVAL '1' HOUR) {WINDOW_GROUPS}",
    "SESSION": f"COUNT(DISTINCT n + 1) AS a FROM SESSION(TABLE e PARTITION BY n, DESCRIPTOR(ts), INTERVAL '1' HOUR) {WINDOW_GROUPS}",
}
FLINK_SECONDS = 60
FLINK_PARALLELISM = 128  # at 512, Flink needs over 2 GB of network buffers


def spread(values):
    return f"{statistics.median(values):.2f} ({min(values):.2f} to {max(values):.2f})"


def query_seconds(options, name, rows, state):
    query, result = QUERIES[name]
    script = f"{NUMBERS} CREATE TABLE o (x BIGINT) WITH ('connector' = 'print', 'changes' = 'final'); INSERT INTO o SELECT {query};"
    command = [options.weir, "sql", "--quiet", "--parallelism", "1", "--checkpoint-interval", "10s", "--state", *STATES[state]]
    before = sum(os.times()[2:4])
    done = subprocess.run(command, input=script.format(rows=rows), capture_output=True, text=True, check=False)
    assert done.stdout == f"+I[{result(rows)}]\n", done
    return sum(os.times()[2:4]) - before


def measure_rows(options):
    print(f"| Query | State | Seconds for {options.rows:,} rows | For ten times as many | Ratio |\n|---|---|---|---|---|")
    for name in QUERIES:
        for state in options.states:
            runs = [
                [query_seconds(options, name, rows, state) for rows in (options.rows, 10 * options.rows)] for _ in range(options.rounds)
            ]
            few, many = zip(*runs, strict=True)
            print(f"| {name} | {state} | {spread(few)} | {spread(many)} | {spread([b / a for a, b in runs])} |", flush=True)


def join_megabytes(options, rows, codes, statements):
    """A statement is a list of numbers, and joins the labels by another key for each of them."""
    script = (NUMBERS + LABELS).format(rows=rows, codes=codes)
    for numbers in statements:
        labels = ", ".join(f"d{i}.label" for i in numbers)
        joins = " ".join(f"LEFT JOIN labels d{i} ON MOD(n / {i}, {codes}) = d{i}.code" for i in numbers)
        script += f"INSERT INTO o SELECT COUNT(n), SUM(CHAR_LENGTH(CONCAT({labels}))) FROM t {joins};"
    (WORK / "joins.sql").write_text(script)
    usage, words = usage_of([options.weir, "sql", WORK / "joins.sql", "--quiet", "--parallelism=1", "--checkpoint-interval=10s"])
    assert "".join(words) == "".join(f"+I[{rows},{50 * rows * len(numbers)}]" for numbers in statements), words
    return usage["memory_mb"]


def measure_joins(options):
    print("| Joins | Peak MB | Peak MB of one join | Ratio |\n|---|---|---|---|")
    cases = {
        "a star with eight small tables": (300_000, 1000, [range(1, 9)]),
        "ten statements with one large table": (1000, 300_000, [[i] for i in range(1, 11)]),
    }
    for name, (rows, codes, statements) in cases.items():
        runs = [[join_megabytes(options, rows, codes, joins) for joins in (statements, [[1]])] for _ in range(options.rounds)]
        many, one = zip(*runs, strict=True)
        print(f"| {name} | {spread(many)} | {spread(one)} | {spread([a / b for a, b in runs])} |", flush=True)


def measure_groups(options):
    def megabytes(query):
        script = f"{NUMBERS.format(rows=groups)} {TIMED} CREATE TABLE o WITH ('connector' = 'blackhole') AS SELECT {query};"
        (WORK / "groups.sql").write_text(script)
        usage, _ = usage_of([options.weir, "sql", WORK / "groups.sql", "--quiet", "--parallelism=1", "--checkpoint-interval=10s"])
        return usage["memory_mb"]

    groups = 1_000_000
    print("| A million groups of one row | Peak MB beyond a scan |\n|---|---|")
    scan = megabytes("n FROM e")
    for name, query in SMALL_GROUPS.items():
        print(f"| {name} | {spread([megabytes(query) - scan for _ in range(options.rounds)])} |", flush=True)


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


def flink_microseconds(options, flink, parallelism):
    """Flink gets mini-batches, and up to 2 GB of network buffers."""
    settings = {f"table.exec.mini-batch.{key}": value for key, value in MINI_BATCH.items()} | {"parallelism.default": parallelism}
    settings |= {f"taskmanager.memory.network.{bound}": f"{min(2048, 16 * parallelism)}mb" for bound in ("min", "max")}
    seconds = []
    for rows in 1000, options.records:
        (WORK / "job.sql").write_text(
            "".join(f"SET '{key}' = '{value}';\n" for key, value in settings.items()) + SHUFFLES.format(rows=rows)
        )
        seconds.append(flink.run(f"within {FLINK_SECONDS} {WORK / 'job.sql'}")["cpu_s"])
        if seconds[-1] >= FLINK_SECONDS:
            raise Failure(f"{rows:,} records take over {FLINK_SECONDS} s")
    return (seconds[1] - seconds[0]) / options.records * 1e6


def measure_parallelism(options):
    """Weir's clusters and Flink take turns."""
    with contextlib.ExitStack() as stack:
        engines = {f"Weir, {count} node{'s' * (count > 1)}": partial(record_microseconds, options, count) for count in options.nodes}
        if not options.without_flink:
            flink = Flink(options.weir)
            stack.callback(flink.stop)
            engines["Flink"] = partial(flink_microseconds, options, flink)
            for tasks in 2, 8, 8:  # warms up the JVM
                engines["Flink"](tasks)
        print("| Parallelism | Engine | µs per record |\n|---|---|---|")
        for tasks in options.parallelism:
            costs = {name: [] for name in engines if name != "Flink" or tasks <= FLINK_PARALLELISM}
            for number in range(options.rounds):
                for name in reversed(costs) if number % 2 else costs:
                    costs[name].append(engines[name](tasks))
                    samples.record(str(tasks), name, ns=costs[name][-1] * 1000)
            for name, rounds in costs.items():
                print(f"| {tasks} | {name} | {spread(rounds)} |", flush=True)


PARTS = {"parallelism": measure_parallelism, "rows": measure_rows, "joins": measure_joins, "groups": measure_groups}


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--weir", help="default: build/bin/weir, which is built first")
    parser.add_argument("--only", nargs="+", choices=PARTS, default=list(PARTS))
    parser.add_argument("--states", nargs="+", choices=STATES, default=list(STATES))
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--rows", type=int, default=20_000, help="a multiple of 1,000")
    parser.add_argument("--records", type=int, default=5_000_000, help="of the shuffles")
    parser.add_argument("--nodes", type=int, nargs="+", default=[1, 3])
    parser.add_argument("--parallelism", type=int, nargs="+", default=[8, 32, 128, 512])
    parser.add_argument("--without-flink", action="store_true")
    options = parser.parse_args()
    options.weir = options.weir or built_weir()
    WORK.mkdir(parents=True, exist_ok=True)
    for part in options.only:
        PARTS[part](options)


def built_weir():
    subprocess.run([ROOT / "deploy/build", "weir"], check=True)
    return str(ROOT / "build/bin/weir")


if __name__ == "__main__":
    main()
