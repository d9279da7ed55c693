#!/usr/bin/env python3
"""Nexmark's scripts on Weir and on Flink SQL, beside Weir's C++ queries. Run by deploy/test --bench peers --sql.

Both engines first write their rows for the same events, which must be equal. Then all run in turns from JSON lines at parallelism 1, with
a checkpoint every second, each on a large and on a small number of events: the difference is free of start-up and planning. Flink stays
in one process, and runs each script once to warm up. Where a script aggregates, the better of Flink's figures with and without
mini-batches counts. Each run's figures are kept in build/peers/sql-runs.jsonl at once.
"""

import argparse
import json
import os
import re
import shutil
import subprocess
import sys
from collections import Counter
from statistics import median

import peers
from peers import ROOT, WORK, Failure, call
from peers_report import geometric_mean, markdown, nanoseconds

sys.path.append(str(ROOT / "tests/sql"))
import written_rows  # noqa: E402

SCRIPTS = ROOT / "examples/nexmark/sql"
FLINK_SOURCES = ROOT / "tests/bench/flink-sql"
JAR = WORK / "flink-sql/flink-sql.jar"
OUT = WORK / "sql-out"
SIDE = WORK / "side.csv"
QUERIES = [f"q{number}" for number in range(24)]
NOT_ON_FLINK = {"q6"}
BY_THE_CLOCK = {"q12"}  # no two runs give the same rows
OTHER_IN_CPP = {"q6"}
WINDOWED = {"q5", "q7", "q8", "q11"}  # their rows are compared over two windows; those of the others over a tenth of that
MINI_BATCH = {"enabled": "true", "allow-latency": "2s", "size": "50000"}
FLINK = ["Flink", "Flink with mini-batches"]


def with_events(connector):
    return re.sub(r"'connector' = 'nexmark'.*?\}'", connector, (SCRIPTS / "events.sql").read_text())


def events_file(weir, events):
    """The generator's events as JSON lines, with times as Flink reads them."""
    file = WORK / "events" / f"sql-{events}.jsonl"
    if not file.exists():
        shutil.rmtree(OUT, ignore_errors=True)
        sink = f"'connector' = 'filesystem', 'path' = '{OUT}', 'format' = 'json', 'sink.rolling-policy.file-size' = '100GB'"
        copy = f"CREATE TABLE copy WITH ({sink}) AS SELECT event_type, person, auction, bid FROM events;"
        call([weir, "sql", "--EVENTS", str(events), "--parallelism", "1"], input=(SCRIPTS / "events.sql").read_text() + copy)
        file.parent.mkdir(exist_ok=True)
        (part,) = OUT.glob("part*")
        part.rename(file)
    return file


def script_of(query, file, settings, sink="'blackhole'"):
    shutil.rmtree(OUT, ignore_errors=True)
    shutil.rmtree(WORK / "state", ignore_errors=True)
    text = "".join(f"SET '{key}' = '{value}';\n" for key, value in settings.items())
    text += with_events(f"'connector' = 'filesystem', 'path' = '{file}', 'format' = 'json'") + (SCRIPTS / f"{query}.sql").read_text()
    (WORK / "query.sql").write_text(text.replace("'blackhole'", sink).replace("${OUT}", str(OUT)).replace("${SIDE}", str(SIDE)))
    return WORK / "query.sql"


def checkpoints():
    return {"execution.checkpointing.interval": "1s", "execution.checkpointing.dir": (WORK / "state").as_uri()}


def usage_of(command):
    """Of a whole process."""
    with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
        said = process.stderr.read()
        _, status, usage = os.wait4(process.pid, 0)
    if status != 0:
        raise Failure(f"{command[0]} failed: {said}")
    return {"cpu_seconds": usage.ru_utime + usage.ru_stime, "memory_mb": usage.ru_maxrss / 1024}


class Flink:
    """One process that is told which script to run."""

    def __init__(self):
        if not JAR.exists() or any(JAR.stat().st_mtime < file.stat().st_mtime for file in FLINK_SOURCES.rglob("*.*")):
            call(["mvn", "--quiet", "--file", FLINK_SOURCES / "pom.xml", f"-Dbuild={JAR.parent}", "package"])
        self.collections = WORK / "flink-sql/gc.log"
        java = [*peers.JAVA.split()[:-1], f"-Xlog:gc:file={self.collections}::filecount=0", "-jar", JAR]
        self.process = subprocess.Popen(
            [*java, "-", "--set", "pipeline.object-reuse=true"],
            text=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
        )

    def run(self, script):
        print(script, file=self.process.stdin, flush=True)
        said = ""
        while "wall_s=" not in said and (line := self.process.stdout.readline()):
            said += line
        if not (done := re.search(r": ok .* cpu_s=(\S+)", said)):
            raise Failure(f"Flink failed: {said}")
        return {"cpu_seconds": float(done[1])}


def rows_written(query):
    if query != "q9":
        return written_rows.rows_in(OUT)
    # Flink does not take back the rows that its top 1 replaces, so the newest of each auction counts.
    changes = (change for file in sorted(OUT.glob("part*")) for change in written_rows.changes_in(file.read_text()))
    return Counter(("q9", written_rows.text_of(row)) for row in {row["id"]: row for _, row, sign in changes if sign > 0}.values())


def check(query, options, flink):
    file = events_file(options.weir, peers.CHECKED_EVENTS // (1 if query in WINDOWED else 10))
    sink = f"'filesystem', 'path' = '{OUT}', 'format' = 'debezium-json'"
    flink.run(script_of(query, file, {}, sink))
    wanted = rows_written(query)
    call([options.weir, "sql", script_of(query, file, {}, sink), "--parallelism", "1"])
    if fault := written_rows.difference(+wanted, rows_written(query)):
        raise Failure(f"the rows differ from Flink's: {fault}")
    return wanted.total()


def run_once(engine, query, events, options, flink):
    if engine == "C++":
        shutil.rmtree(WORK / "state", ignore_errors=True)
        shutil.rmtree(OUT, ignore_errors=True)
        output = ["--output", OUT] if query == "q10" else ["--format", "none"]
        source = ["--input", peers.json_files(events, 1)[0], "--state-dir", WORK / "state", "--checkpoint-interval", "1s"]
        return usage_of([options.cpp, "--query", query, *source, *output, "--parallelism", "1", "--quiet"])
    settings = checkpoints() | ({f"table.exec.mini-batch.{key}": value for key, value in MINI_BATCH.items()} if "mini" in engine else {})
    script = script_of(query, events_file(options.weir, events), settings)
    return flink.run(script) if engine in FLINK else usage_of([options.weir, "sql", script, "--parallelism", "1", "--quiet"])


def measure(query, options, flink):
    """Yields the runs of each round."""
    small, large = options.sizes
    engines = ["Weir"] + ([] if query in OTHER_IN_CPP else ["C++"])
    if flink and query not in NOT_ON_FLINK:
        engines += FLINK if query in ("q4", "q9", "q15", "q16", "q17", "q18", "q19") else FLINK[:1]
    for engine in set(engines) & set(FLINK):
        run_once(engine, query, large, options, flink)
    for number in range(options.rounds):
        for engine in engines if number % 2 == 0 else reversed(engines):
            runs = {size: run_once(engine, query, events, options, flink) for size, events in (("large", large), ("small", small))}
            yield {"query": query, "engine": engine, "round": number, "events": {"large": large, "small": small}, **runs}


def table_of(runs):
    rows, times = [], {"Flink": [], "C++": []}
    for query in (query for query in QUERIES if any(run["query"] == query for run in runs)):
        mine = [run for run in runs if run["query"] == query]
        costs = {engine: sorted(nanoseconds(run) for run in mine if run["engine"] == engine) for engine in ("Weir", "C++", *FLINK)}
        costs["Flink"] = min((costs[engine] for engine in FLINK if costs[engine]), key=median, default=[])
        cells = {engine: f"{median(cost):.0f} ({cost[0]:.0f} to {cost[-1]:.0f})" if cost else "" for engine, cost in costs.items()}
        row = [query, cells["Weir"], f"{max(run['large']['memory_mb'] for run in mine if run['engine'] == 'Weir'):.0f}"]
        for engine, power in (("Flink", 1), ("C++", -1)):
            times[engine] += [(median(costs[engine]) / median(costs["Weir"])) ** power] if costs[engine] else []
            row += [cells[engine], f"{times[engine][-1]:.1f}" if costs[engine] else ""]
        rows.append(row)
    rows.append(
        ["geometric mean", "", "", *(cell for all_ in times.values() for cell in ("", f"{geometric_mean(all_):.1f}" if all_ else ""))]
    )
    return markdown(["From JSON lines", "Weir SQL, ns", "its memory, MB", "Flink SQL, ns", "Flink to Weir", "C++, ns", "SQL to C++"], rows)


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --sql", description=__doc__.splitlines()[0])
    parser.add_argument(
        "--queries", type=lambda text: text.split(","), default=QUERIES, help="with commas between them; default: q0 to q23"
    )
    parser.add_argument("--rounds", type=int, default=3, help="0: only compare the rows")
    parser.add_argument("--sizes", type=lambda text: sorted(map(int, text.split(","))), default=peers.SIZES["json"], metavar="SMALL,LARGE")
    parser.add_argument("--without-flink", action="store_true")
    parser.add_argument("--unchecked", action="store_true", help="do not compare the rows")
    parser.add_argument("--add", action="store_true", help="keep the runs of earlier calls, and add to them")
    parser.set_defaults(weir=ROOT / "build/bin/weir", cpp=peers.NEXMARK)
    options = parser.parse_args()
    call([ROOT / "deploy/build", "weir", "nexmark"])
    WORK.mkdir(parents=True, exist_ok=True)
    SIDE.write_text("".join(f"{key},{key}\n" for key in range(10_000)))
    flink = None if options.without_flink else Flink()
    failures = 0
    with open(WORK / "sql-runs.jsonl", "a+" if options.add else "w+") as runs:
        for query in options.queries:
            try:
                if flink and query not in NOT_ON_FLINK | BY_THE_CLOCK and not options.unchecked:
                    print(f"{query}: {check(query, options, flink)} equal rows", flush=True)
                for run in measure(query, options, flink) if options.rounds > 0 else []:
                    print(json.dumps(run), file=runs, flush=True)
                    print(f"  {query} on {run['engine']}, round {run['round']}: {nanoseconds(run):.0f} ns an event", flush=True)
            except Failure as failure:  # what the others give is not lost
                print(f"{query}: {failure}", flush=True)
                failures += 1
        runs.seek(0)
        print("\n" + table_of([json.loads(line) for line in runs]))
    if failures > 0:
        raise Failure(f"{failures} of the above failed")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --sql: {failure}")
