#!/usr/bin/env python3
"""Nexmark's scripts on Weir and on Flink SQL, beside Weir's C++ queries and circuits for DBSP. Run by deploy/test --bench peers --sql.

Each query is checked, tried and measured, from JSON lines at parallelism 1 with a checkpoint every second. DBSP takes none.

check    Weir and Flink write their rows for the same events, which must be equal. q6 and q12 have references in sql_references.py.
         DBSP's rows must equal Weir's.
trial    Both run on a million events. This warms Flink up, tells how many events it needs for --seconds, and gives the memory:
         of Weir the greatest resident size; of Flink what the JVM held after its first script (live heap, classes and compiled code)
         plus the greatest growth of its live heap, by full collections in this run. That is less than Flink could run in.
round    All run in turns, each on a small and on a large number of events: the difference is free of start-up and planning. Flink stays
         in one process. Where a script aggregates or ranks, the first round finds out whether Flink is better with mini-batches.

Four C++ queries carry fewer columns than the scripts. For these, narrow-sql has scripts with the same columns, which are measured too.
All queries have their first round before any has its second. Figures are kept in build/peers/sql-runs.jsonl at once.

`--engines C++ --unchecked` compares SQL with C++ alone. The C++ versions of q9, q19, q20 and q23 keep fewer columns. Those of q4, q9 and
q20 also assume unique auction IDs and discard a bid once it has matched, whereas the scripts keep and checkpoint every bid, as Flink does.
dbsp_peer.py describes the comparison with DBSP.
"""

import argparse
import contextlib
import json
import math
import os
import re
import shutil
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path
from statistics import median

import dbsp_peer
import peers
import samples
from peers import ROOT, WORK, Failure, call
from peers_report import geometric_mean, markdown, more_events, nanoseconds
from sql_references import REFERENCES

sys.path.append(str(ROOT / "tests/sql"))
import written_rows  # noqa: E402

SCRIPTS = ROOT / "examples/nexmark/sql"
NARROW_SCRIPTS = ROOT / "tests/bench/narrow-sql"
FLINK_SOURCES = ROOT / "tests/bench/flink-sql"
JAR = WORK / "flink-sql/flink-sql.jar"
OUT = WORK / "sql-out"
SIDE = WORK / "side.csv"
QUERIES = [f"q{number}" for number in range(24)]
PEERS = ["Flink", "C++", "dbsp"]
NOT_ON_FLINK = {"q6"}
OTHER_IN_CPP = {"q6"}
WINDOWED = {"q5", "q7", "q8", "q11"}  # their rows are compared over two windows; those of the others over a tenth of that
EXPIRING_IN_DBSP = {"q4", "q6", "q9"}  # compared over two windows too, so that the waterline discards state
MINI_BATCH = {"enabled": "true", "allow-latency": "2s", "size": "50000"}
MINI_BATCHED = {"q4", "q9", "q15", "q16", "q17", "q18", "q19"}
FLINK = ["Flink", "Flink with mini-batches"]
NARROW = "Weir with the columns of C++"
TRIAL_EVENTS = 1_000_000
SMALL_EVENTS = 200_000
LARGE_EVENTS = [500_000, 1_000_000, 2_000_000, 3_000_000, 4_000_000]  # few, since each is two files; the last has 1.3 GB
FLINK_STATE_MB = 1500  # with more of its heap of 4 GB in use, collections would count against Flink
FLINK_START_SECONDS = 2  # of planning and starting a job
JAVA = peers.JAVA.replace("java", "java -XX:-UseDynamicNumberOfCompilerThreads", 1)  # the time of a thread that ends would be lost
# Linux counts the memory of the process that starts a program as the program's. So a small process starts it.
STARTER = """import os, sys
_, status, usage = os.wait4(os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ), 0)
print("\\n", usage.ru_utime + usage.ru_stime, usage.ru_maxrss)
sys.exit(status != 0)"""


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


def script_of(source, file, settings, sink="'blackhole'"):
    shutil.rmtree(OUT, ignore_errors=True)
    shutil.rmtree(WORK / "state", ignore_errors=True)
    text = "".join(f"SET '{key}' = '{value}';\n" for key, value in settings.items())
    text += with_events(f"'connector' = 'filesystem', 'path' = '{file}', 'format' = 'json'") + source.read_text()
    (WORK / "query.sql").write_text(text.replace("'blackhole'", sink).replace("${OUT}", str(OUT)).replace("${SIDE}", str(SIDE)))
    return WORK / "query.sql"


def write_side_input():
    SIDE.write_text("".join(f"{key},{key}\n" for key in range(10_000)))


def checkpoints():
    return {"execution.checkpointing.interval": "1s", "execution.checkpointing.dir": (WORK / "state").as_uri()}


def usage_of(command):
    """The CPU time and the memory of a whole process, and the words that it printed."""
    *printed, seconds, kilobytes = call([sys.executable, "-S", "-c", STARTER, *command]).split()
    return {"cpu_seconds": float(seconds), "memory_mb": int(kilobytes) / 1024}, printed


def build_flink_sql():
    if not JAR.exists() or any(JAR.stat().st_mtime < file.stat().st_mtime for file in FLINK_SOURCES.rglob("*.*")):
        call(["mvn", "--quiet", "--file", FLINK_SOURCES / "pom.xml", f"-Dbuild={JAR.parent}", "package"])


class Flink:
    """One process that is told which script to run."""

    def __init__(self, weir):
        build_flink_sql()
        self.first_events = events_file(weir, peers.CHECKED_EVENTS // 10)
        self.start()

    def start(self):
        self.process = subprocess.Popen(
            [*JAVA.split(), JAR, "-", "--set", "pipeline.object-reuse=true"],
            text=True,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL,
        )
        self.run(script_of(SCRIPTS / "q0.sql", self.first_events, checkpoints()))
        self.idle_mb = self.run(f"weigh {script_of(SCRIPTS / 'q0.sql', self.first_events, checkpoints())}")["before_mb"]

    def run(self, script):
        """The figures that it tells, by name."""
        print(script, file=self.process.stdin, flush=True)
        said = ""
        while "wall_s=" not in said and (line := self.process.stdout.readline()):
            said += line
        if not (done := re.search(r": ok (.*)", said)):
            raise Failure(f"Flink failed: {said or 'it has ended'}")
        return {name: float(value) for name, value in re.findall(r"(\w+)=(\S+)", done[1])}

    def compiling_seconds(self):
        ticks = 0
        for thread in Path(f"/proc/{self.process.pid}/task").iterdir():
            with contextlib.suppress(OSError):  # the thread has ended
                name, _, fields = (thread / "stat").read_text().rpartition(")")
                ticks += sum(map(int, fields.split()[11:13])) if "CompilerThre" in name else 0
        return ticks / os.sysconf("SC_CLK_TCK")

    def stop(self):
        self.process.kill()
        self.process.wait()


def rows_written(query):
    if query != "q9":
        return written_rows.rows_in(OUT)
    # Flink does not take back the rows that its top 1 replaces, so the newest of each auction counts.
    changes = (change for file in sorted(OUT.glob("part*")) for change in written_rows.changes_in(file.read_text()))
    return Counter(("q9", written_rows.text_of(row)) for row in {row["id"]: row for _, row, sign in changes if sign > 0}.values())


def compare_with_reference(query, file, rows):
    wanted, written = REFERENCES[query](file, [(json.loads(row), count) for (_, row), count in rows.items()])
    return require_equal(wanted, written, "the reference")


def require_equal(wanted, written, name):
    if fault := written_rows.difference(+wanted, written):
        raise Failure(f"the rows differ from {name}: {fault}")
    return wanted.total()


def compare_with_dbsp(query, file, options):
    written = written_rows.rows_in(OUT)
    for batch_events in (dbsp_peer.CHECKED_BATCH_EVENTS, options.dbsp_batch):
        rows = dbsp_peer.rows_of(query, file, SIDE, batch_events)
        if query == "q12":  # its windows depend on the clock
            count = compare_with_reference(query, file, rows)
        else:
            count = require_equal(rows, written, f"those of dbsp with batches of {batch_events}")
    return count


def check(query, options, flink):
    """Yields the name of each result that Weir's rows were compared with, and the number of equal rows."""
    on_dbsp = runs_on_dbsp(query, options)
    if not (flink or on_dbsp or query in REFERENCES):
        return
    is_long = query in WINDOWED or (on_dbsp and query in EXPIRING_IN_DBSP)
    file = events_file(options.weir, peers.CHECKED_EVENTS // (1 if is_long else 10))
    source, sink = SCRIPTS / f"{query}.sql", f"'filesystem', 'path' = '{OUT}', 'format' = 'debezium-json'"
    call([options.weir, "sql", script_of(source, file, {}, sink), "--parallelism", "1"])
    if on_dbsp:
        yield "dbsp", compare_with_dbsp(query, file, options)
    if query in REFERENCES:
        yield "the reference", compare_with_reference(query, file, rows_written(query))
    elif flink:
        written = rows_written(query)
        flink.run(script_of(source, file, {}, sink))
        yield "Flink", require_equal(rows_written(query), written, "those of Flink")


def runs_on_dbsp(query, options):
    return "dbsp" in options.engines and query not in dbsp_peer.MISSING_QUERIES


def run_once(engine, query, events, options, flink):
    if engine == "C++":
        shutil.rmtree(WORK / "state", ignore_errors=True)
        shutil.rmtree(OUT, ignore_errors=True)
        output = ["--output", OUT] if query == "q10" else ["--format", "none"]
        source = ["--input", peers.json_files(events, 1)[0], "--state-dir", WORK / "state", "--checkpoint-interval", "1s"]
        return usage_of([options.cpp, "--query", query, *source, *output, "--parallelism", "1", "--quiet"])[0]
    if engine == "dbsp":
        usage, printed = usage_of(dbsp_peer.command_of(query, events_file(options.weir, events), SIDE, options.dbsp_batch))
        return usage | {"reading_seconds": float(printed[-1])}
    settings = checkpoints() | ({f"table.exec.mini-batch.{key}": value for key, value in MINI_BATCH.items()} if "mini" in engine else {})
    script = script_of((NARROW_SCRIPTS if engine == NARROW else SCRIPTS) / f"{query}.sql", events_file(options.weir, events), settings)
    if engine not in FLINK:
        return usage_of([options.weir, "sql", script, "--parallelism", "1", "--quiet"])[0]
    before = flink.compiling_seconds()
    said = flink.run(script)
    return {"cpu_seconds": said["cpu_s"], "seconds": said["wall_s"], "compiling_seconds": flink.compiling_seconds() - before}


def trial_of(query, options, flink):
    """The memory that the engines need, and the number of events for a large run."""
    events = options.trial_events
    trial = {"query": query, "trial": events, "large": TRIAL_EVENTS}
    trial["memory_mb"] = {"Weir": run_once("Weir", query, events, options, flink)["memory_mb"]}
    if flink and query not in NOT_ON_FLINK:
        said = flink.run(f"weigh {script_of(SCRIPTS / f'{query}.sql', events_file(options.weir, events), checkpoints())}")
        trial["memory_mb"]["Flink"] = flink.idle_mb + said["growth_mb"]
        wanted = events * options.seconds / max(said["wall_s"] - said["collecting_s"] - FLINK_START_SECONDS, 1)
        fitting = [large for large in LARGE_EVENTS if said["growth_mb"] * large / events <= FLINK_STATE_MB] or LARGE_EVENTS[:1]
        trial["large"] = min(fitting, key=lambda large: abs(math.log(large / wanted)))
    return trial


def costs_of(runs, query, engine):
    return sorted(nanoseconds(run) for run in runs if (run["query"], run.get("engine")) == (query, engine))


def best_flink(runs, query):
    return min(FLINK, key=lambda engine: median(costs_of(runs, query, engine) or [math.inf]))


def engines_of(query, runs, options, flink):
    engines = ["Weir"] + (["dbsp"] if runs_on_dbsp(query, options) else [])
    if "C++" in options.engines and query not in OTHER_IN_CPP:
        engines += ([NARROW] if (NARROW_SCRIPTS / f"{query}.sql").exists() else []) + ["C++"]
    if not flink or query in NOT_ON_FLINK:
        return engines
    is_open = query in MINI_BATCHED and not all(costs_of(runs, query, engine) for engine in FLINK)
    return engines + (FLINK if is_open else [best_flink(runs, query)])


def round_of(query, number, runs, options, flink):
    """Yields what is to be kept: the query's trial, unless `runs` has one, and a run of each engine."""
    trial = next((run for run in reversed(runs) if run["query"] == query and "trial" in run), None)
    if trial is None or (flink and query not in NOT_ON_FLINK and "Flink" not in trial["memory_mb"]):
        trial = trial_of(query, options, flink)
        print(f"  {query}: " + ", ".join(f"{engine} {size:.0f} MB" for engine, size in trial["memory_mb"].items()), flush=True)
        yield trial
    events = dict(zip(("small", "large"), options.sizes or (SMALL_EVENTS, trial["large"]), strict=True))
    engines = engines_of(query, runs, options, flink)
    peers.into_page_cache(*(events_file(options.weir, count) for count in events.values()))
    for engine in engines if number % 2 == 0 else reversed(engines):
        run = {"query": query, "engine": engine, "round": number, "events": events}
        run |= {size: run_once(engine, query, count, options, flink) for size, count in events.items()}
        print(f"  {query} on {engine}, round {number}: {nanoseconds(run):.0f} ns an event, of {events['large']}", flush=True)
        yield run


def spread(costs):
    return "" if not costs else f"{median(costs):.0f}" + (f" ({costs[0]:.0f} to {costs[-1]:.0f})" if len(costs) > 1 else "")


def table_of(runs):
    ratios = {"Flink": [], "C++": [], NARROW: []}

    def ratio(name, above, below):
        if not (above and below) or min(median(above), median(below)) <= 0:  # a short run may be lost in the noise
            return ""
        ratios[name].append(median(above) / median(below))
        return f"{ratios[name][-1]:.1f}"

    rows = []
    for query in (query for query in QUERIES if costs_of(runs, query, "Weir")):
        weir, flink, cpp, narrow = (costs_of(runs, query, engine) for engine in ("Weir", best_flink(runs, query), "C++", NARROW))
        mine = [run for run in runs if run["query"] == query]
        seconds = [run["large"]["seconds"] for run in mine if run.get("engine") == best_flink(runs, query)]
        memory = [run["memory_mb"] for run in mine if "trial" in run][-1]
        row = [query, spread(weir), spread(flink), f"{median(seconds):.0f}" if seconds else "", ratio("Flink", flink, weir)]
        row += [spread(cpp), ratio("C++", weir, cpp), ratio(NARROW, narrow, cpp)]
        rows.append(row + [f"{memory[engine]:.0f}" if engine in memory else "" for engine in ("Weir", "Flink")])
    means = {name: f"{geometric_mean(all_):.1f}" if all_ else "" for name, all_ in ratios.items()}
    rows.append(["geometric mean", "", "", "", means["Flink"], "", means["C++"], "", "", ""])
    heads = ["From JSON lines", "Weir SQL, ns", "Flink SQL, ns", "its large run, s", "Flink to Weir", "C++, ns", "SQL to C++"]
    return markdown([*heads, "with C++'s columns", "Weir, MB", "Flink, MB at least"], rows)


def dbsp_table_of(runs):
    def reading_ns(run):
        return (run["large"]["reading_seconds"] - run["small"]["reading_seconds"]) / more_events(run) * 1e9

    def memory_mb(runs):
        return f"{median(run['large']['memory_mb'] for run in runs):.0f}"

    rows, ratios = [], []
    for query in QUERIES:
        weir, dbsp = (costs_of(runs, query, engine) for engine in ("Weir", "dbsp"))
        if not (weir and dbsp) or min(median(weir), median(dbsp)) <= 0:  # a short run may be lost in the noise
            continue
        on_weir, on_dbsp = ([run for run in runs if (run["query"], run.get("engine")) == (query, name)] for name in ("Weir", "dbsp"))
        ratios.append(median(dbsp) / median(weir))
        reading = f"{median(map(reading_ns, on_dbsp)):.0f}"
        rows.append([query, spread(weir), spread(dbsp), reading, f"{ratios[-1]:.2f}", memory_mb(on_weir), memory_mb(on_dbsp)])
    rows.append(["geometric mean", "", "", "", f"{geometric_mean(ratios):.2f}" if ratios else "", "", ""])
    return markdown(["From JSON lines", "Weir SQL, ns", "dbsp, ns", "of which reading, ns", "dbsp to Weir", "Weir, MB", "dbsp, MB"], rows)


def record_samples(runs):
    """Of Flink's two configurations, only the better one for each query counts."""
    for run in runs:
        query, engine = run["query"], run.get("engine")
        if "trial" in run:
            for name, megabytes in run["memory_mb"].items():
                samples.record(query, name, memory_mb=megabytes)
        elif engine not in FLINK:
            samples.record(query, engine, ns=nanoseconds(run), ns_without_jit=nanoseconds(run))
        elif engine == best_flink(runs, query):
            compiling = run["large"].get("compiling_seconds", 0) - run["small"].get("compiling_seconds", 0)
            without_jit = nanoseconds(run) - compiling / more_events(run) * 1e9
            samples.record(query, "Flink", ns=nanoseconds(run), ns_without_jit=without_jit, run_s=run["large"]["seconds"])


def peers_in(text):
    names = text.split(",")
    if not set(names) <= {"Weir", *PEERS}:
        raise argparse.ArgumentTypeError(f"'{text}' is not a list of {', '.join(PEERS)}")
    return names


def read_options():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --sql", description=__doc__.splitlines()[0])
    parser.add_argument(
        "--queries", type=lambda text: text.split(","), default=QUERIES, help="with commas between them; default: q0 to q23"
    )
    parser.add_argument("--rounds", type=int, default=3, help="0: only compare the rows")
    parser.add_argument("--minutes", type=float, default=math.inf, help="begin nothing after so many; what is begun takes about one more")
    parser.add_argument("--seconds", type=float, default=20, help="how long Flink's large run should last; default: 20")
    parser.add_argument(
        "--sizes", type=lambda text: sorted(map(int, text.split(","))), metavar="SMALL,LARGE", help="events, in place of --seconds"
    )
    parser.add_argument("--trial-events", type=int, default=TRIAL_EVENTS, help="of the run that gives the memory")
    parser.add_argument(
        "--engines", type=peers_in, default=["Flink", "C++"], help=f"to run beside Weir SQL: any of {','.join(PEERS)}; default: Flink,C++"
    )
    parser.add_argument("--without-flink", action="store_true")
    parser.add_argument("--dbsp-batch", type=int, default=dbsp_peer.BATCH_EVENTS, help="events in a transaction; default: %(default)s")
    parser.add_argument("--weir", type=Path, help="the weir program to measure; default: that of this tree, which is built first")
    parser.add_argument("--unchecked", action="store_true", help="do not compare the rows")
    parser.add_argument("--add", action="store_true", help="keep the trials and runs of earlier calls, and add to them")
    parser.set_defaults(cpp=peers.NEXMARK)
    return parser.parse_args()


def measure(runs, file, options, flink):
    """Adds to the runs, and to their file. Returns the queries that failed."""
    failed = []
    for number, query in ((number, query) for number in range(max(options.rounds, 1)) for query in options.queries):
        if time.monotonic() > options.deadline:
            print(f"the time is over before round {number} of {query}", flush=True)
            break
        try:
            for name, count in check(query, options, flink) if number == 0 and not options.unchecked else []:
                print(f"{query}: {count} {'counts' if query == 'q12' else 'rows'} equal to those of {name}", flush=True)
            for run in round_of(query, number, runs, options, flink) if options.rounds > 0 and query not in failed else []:
                runs.append(run)
                print(json.dumps(run), file=file, flush=True)
        except Failure as failure:  # what the others give is not lost
            print(f"{query}: {failure}", flush=True)
            failed.append(query)
            if flink:  # it may have run out of memory
                flink.stop()
                flink.start()
    return failed


def main():
    options = read_options()
    options.deadline = time.monotonic() + 60 * options.minutes
    if programs := ([] if options.weir else ["weir"]) + (["nexmark"] if "C++" in options.engines else []):
        call([ROOT / "deploy/build", *programs])
    options.weir = (options.weir or ROOT / "build/bin/weir").absolute()
    if "dbsp" in options.engines:
        dbsp_peer.build()
    WORK.mkdir(parents=True, exist_ok=True)
    write_side_input()
    flink = Flink(options.weir) if "Flink" in options.engines and not options.without_flink else None
    with open(WORK / "sql-runs.jsonl", "a+" if options.add else "w+") as file:
        file.seek(0)
        runs = [json.loads(line) for line in file]
        try:
            failed = measure(runs, file, options, flink)
        finally:  # also after Ctrl-C
            if options.engines != ["dbsp"]:
                print("\n" + table_of(runs))
            if "dbsp" in options.engines:
                print("\n" + dbsp_table_of(runs))
            if flink:
                flink.stop()
    record_samples(runs)
    if failed:
        raise Failure(f"these failed: {', '.join(failed)}")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --sql: {failure}")
