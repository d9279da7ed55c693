#!/usr/bin/env python3
"""The queries of TPC-H, maintained under inserts, updates and deletes by Weir, Flink and DBSP. Run by deploy/test --bench peers --views.

Weir and Flink read the same changelogs, at parallelism 1 with a checkpoint every ten seconds, and write the changes of the result. Its
final rows must equal DuckDB's. Flink has mini-batches, and Weir its defaults. DBSP runs hand-written circuits, without checkpoints.

A figure is the processor time of a whole process. Flink stays in one process, and its time for the same query on empty tables is
subtracted. These are not audited results of the TPC's benchmark.
"""

import argparse
import contextlib
import json
import re
import shlex
import shutil
import sys
from collections import Counter, defaultdict
from statistics import median

import dbsp_peer
import samples
from peers import WORK, Failure, into_page_cache
from peers_report import geometric_mean, markdown
from scaling import built_weir, spread
from sql_peers import MINI_BATCH, OUT, Flink, checkpoints, usage_of, written_rows
from tpc import changelogs, suites
from tpc_peers import LONGEST_SECONDS, check, run_duckdb

FLINK_SETTINGS = {f"table.exec.mini-batch.{key}": value for key, value in MINI_BATCH.items()}


def script_of(suite, query, settings, file=None):
    for folder in OUT, WORK / "state":
        shutil.rmtree(folder, ignore_errors=True)
    lines = [f"SET '{key}' = '{value}';" for key, value in (checkpoints() | {"execution.checkpointing.interval": "10s"} | settings).items()]
    options = "'connector' = 'filesystem', 'format' = 'debezium-json', 'path' = '{}'".format
    for name in suite.tables_of(query):
        columns = ", ".join(f"{column} {'STRING' if kind == 'VARCHAR' else kind} NOT NULL" for column, kind in suite.tables[name])
        key = f"PRIMARY KEY ({', '.join(changelogs.key_of(suite, name))}) NOT ENFORCED"
        lines.append(f"CREATE TABLE {name} ({columns}, {key}) WITH ({options(file or suite.folder / f'{name}.json')});")
    view = query if "LIMIT" in query else re.sub(r"(?s)ORDER BY.*", "", query)
    view = re.sub(r"GROUP BY\s+supplier_no", "GROUP BY l_suppkey", view)  # Flink does not group by an alias
    (WORK / "query.sql").write_text("\n".join([*lines, f"CREATE TABLE answer WITH ({options(OUT)}) AS", view.replace('"', "`") + ";\n"]))
    return WORK / "query.sql"


def check_written(engine, expected):
    counts = written_rows.rows_in(OUT, order=list)
    if -counts:
        raise Failure(f"{engine} has retracted a row that it never inserted")
    rows = [["" if value is None else str(value) for value in written_rows.parse(row).values()] for _, row in counts.elements()]
    try:
        check(rows, expected)
    except Failure as failure:
        raise Failure(f"{engine}: {failure}") from None


def weir_seconds(suite, query, options):
    command = [options.weir, "sql", script_of(suite, query, {}), "--quiet", "--parallelism=1", *shlex.split(options.weir_options)]
    return usage_of([shutil.which("prlimit"), f"--cpu={LONGEST_SECONDS}", *command])[0]["cpu_seconds"]


def flink_seconds(suite, query, flink):
    (WORK / "empty.json").touch()
    empty, full = (
        flink.run(f"within {LONGEST_SECONDS} {script_of(suite, query, FLINK_SETTINGS, file)}")["cpu_s"]
        for file in (WORK / "empty.json", None)
    )
    return full - empty


def dbsp_seconds(suite, number, expected):
    output = WORK / "dbsp-rows.jsonl"
    usage, _ = usage_of([dbsp_peer.TARGET / "release/tpch-dbsp", str(number), suite.folder, str(dbsp_peer.BATCH_EVENTS), output])
    rows = Counter()
    for row, weight in map(json.loads, output.read_text().splitlines()):
        rows[tuple(map(str, row))] += weight
    check(list(rows.elements()), expected)
    return usage["cpu_seconds"]


def measure(suite, number, options, flink):
    """Returns the times of each engine."""
    query = suite.queries[number]
    into_page_cache(*(suite.folder / f"{name}.json" for name in suite.tables_of(query)))
    expected = run_duckdb(suite, query).rows
    times = defaultdict(list)
    for _ in range(options.rounds):
        times["Weir"].append(weir_seconds(suite, query, options))
        check_written("Weir", expected)
        if flink:
            times["Flink"].append(flink_seconds(suite, query, flink))
            check_written("Flink", expected)
        if options.dbsp and number in dbsp_peer.TPCH_QUERIES:
            times["DBSP"].append(dbsp_seconds(suite, number, expected))
    for engine, rounds in times.items():
        for seconds in rounds:
            samples.record(str(number), engine, seconds=seconds)
    return times


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --views", description=__doc__)
    parser.add_argument("--scale", type=float, default=0.1)
    parser.add_argument("--only", nargs="+", type=int, metavar="NUMBER", help="the queries to run")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--weir", help="default: build/bin/weir, which is built first")
    parser.add_argument("--weir-options", default="", help="more options for weir sql, such as '--state disk'")
    parser.add_argument("--without-flink", action="store_true")
    parser.add_argument("--dbsp", action="store_true", help="also run the five queries that have a circuit")
    options = parser.parse_args()
    if options.dbsp:
        dbsp_peer.build("tpch-dbsp")
    options.weir = options.weir or built_weir()
    suite = changelogs.of(suites.load("tpch", options.scale))
    WORK.mkdir(parents=True, exist_ok=True)
    lines, ratios, status = [], {"Flink": [], "DBSP": []}, 0
    with contextlib.ExitStack() as stack:
        flink = None if options.without_flink else Flink(options.weir)
        if flink:
            stack.callback(flink.stop)
            for number in 1, 2, 3:  # warms up the JVM
                flink_seconds(suite, suite.queries[number], flink)
        for number in options.only or suite.queries:
            try:
                times = measure(suite, number, options, flink)
                lines.append([str(number), spread(times["Weir"])])
                for peer, found in ratios.items():
                    found.extend([median(times[peer]) / median(times["Weir"])] if times[peer] else [])
                    lines[-1] += [spread(times[peer]), f"{found[-1]:.1f}"] if times[peer] else ["", ""]
            except Failure as failure:
                lines.append([str(number), " ".join(str(failure).split()), "", "", "", ""])
                status = 1
            print(*lines[-1], sep="  ", file=sys.stderr)
    print(markdown(["Query", "Weir, s", "Flink, s", "Flink to Weir", "DBSP, s", "DBSP to Weir"], lines))
    for peer, found in ratios.items():
        if found and min(found) > 0:
            summary = f"geometric mean {geometric_mean(found):.1f}, from {min(found):.1f} to {max(found):.1f}"
            print(f"\n{peer} to Weir on {len(found)} queries: {summary}.")
    return status


if __name__ == "__main__":
    sys.exit(main())
