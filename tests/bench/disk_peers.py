#!/usr/bin/env python3
"""SQL with state of ten times the state memory, on Weir and on Flink with RocksDB. Run by deploy/test --bench peers --disk.

Each shape reads one CSV file whose rows have a compressible text of 80 bytes, with one task and a checkpoint every ten seconds.

check    Both engines write their result for a small input, on which Weir spills too. The rows must be equal. This also warms Flink up.
round    The engines run in turns and discard the result. A figure is the CPU time of all threads, less that of the same script on an
         empty file. Flink stays in one process, and the time of its JIT compiler is not counted. Its run is stopped at a multiple of
         Weir's time, and then gives a lower bound.

All shapes have their first round before any has its second. Figures are kept in build/peers/disk-runs.jsonl at once.

The files of both stores stay in the page cache; disk/disk.py measures state that does not fit it. Flink has Bloom filters, incremental
checkpoints and four times Weir's memory, which is 16 MiB by default because Weir's write buffers get at least 8 MiB.
"""

import argparse
import json
import math
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path
from statistics import median

import samples
import sql_peers
from peers import ROOT, WORK, Failure, call
from peers_report import geometric_mean, markdown
from sql_peers import written_rows

FOLDER = WORK / "disk"
STATE = FOLDER / "state"
OUT = FOLDER / "out"
CHECKED_ROWS = 40_000
CHECKED_STATE_KIB = 400
SPREAD = 1_000_003  # a prime, so that consecutive rows have distant keys

TABLES = """
CREATE TABLE events (side INT, id BIGINT, k BIGINT, s STRING, ts AS TO_TIMESTAMP_LTZ(id, 3), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = '{path}', 'format' = 'csv');
CREATE VIEW t AS SELECT * FROM events WHERE side = 0;
CREATE VIEW d AS SELECT * FROM events WHERE side = 1;
"""
SINK = "CREATE TABLE o (n BIGINT, s STRING) WITH ('connector' = {connector});\nINSERT INTO o {query};\n"
JOIN = "SELECT t.id + d.id AS n, t.s FROM t JOIN d ON t.k = d.k"
LATEST = "SELECT id, k, s FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY s ORDER BY id DESC) AS r FROM t) WHERE r = 1"


@dataclass(frozen=True)
class Shape:
    query: str
    rows_a_key: int
    probes_a_key: int = 0  # rows of d, spread over the second half of the input
    repeats: bool = False  # the input has half as many rows again, which repeat earlier texts


SHAPES = {
    "values": Shape("SELECT COUNT(*) AS n, s FROM t GROUP BY s", 1, repeats=True),
    "join-2": Shape(JOIN, 2, probes_a_key=1),
    "join-200": Shape(JOIN, 200, probes_a_key=1),
    "join-million": Shape(JOIN, 1_000_000, probes_a_key=1),
    "join-retracting": Shape(JOIN.replace("FROM t", f"FROM ({LATEST}) t"), 200, probes_a_key=1, repeats=True),
    "distinct": Shape("SELECT COUNT(DISTINCT s) AS n, CAST(k AS STRING) AS s FROM t GROUP BY k", 500, repeats=True),
    "top": Shape(
        f"SELECT id AS n, s FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY MOD(id * 7919, 1000003)) AS r FROM ({LATEST})) "
        "WHERE r <= 3",
        200,
        repeats=True,
    ),
    # The interval keeps all rows of t in the state, and each search finds only the older part of its key's rows.
    "interval": Shape(JOIN + " AND t.ts BETWEEN d.ts - INTERVAL '1' HOUR AND d.ts - INTERVAL '{narrow}' SECOND(3)", 200, probes_a_key=1),
}


def write_input(path, shape, rows):
    keys = max(1, rows // shape.rows_a_key)
    count = rows * 3 // 2 if shape.repeats else rows
    probes = keys * shape.probes_a_key
    written = 0
    with path.open("w") as file:
        for number in range(count):
            text = number if number < rows else number * SPREAD % rows
            file.write(f"0,{number},{text * SPREAD % keys},{text:080}\n")
            while written * count < probes * (2 * (number + 1) - count):
                file.write(f"1,{number},{written * 7919 % keys},\n")
                written += 1


def script_of(name, rows, connector="'blackhole'"):
    """Writes the input too."""
    write_input(FOLDER / f"{rows}.csv", SHAPES[name], rows)
    query = SHAPES[name].query.replace("{narrow}", str(rows // 4000))
    script = FOLDER / f"{rows}.sql"
    script.write_text(TABLES.format(path=FOLDER / f"{rows}.csv") + SINK.format(connector=connector, query=query))
    return script


def weir_seconds(weir, script, state_kib):
    shutil.rmtree(STATE, ignore_errors=True)
    state = ["--state-dir", STATE, "--checkpoint-interval", "10s", "--state", "disk", "--state-memory", f"{state_kib}KiB"]
    return sql_peers.usage_of([weir, "sql", script, "--quiet", "--parallelism", "1", *state])[0]["cpu_seconds"]


class FlinkOnRocksDb(sql_peers.Flink):
    def __init__(self, managed_mib):
        sql_peers.build_flink_sql()
        self.settings = {
            "state.backend.type": "rocksdb",
            "state.backend.rocksdb.localdir": FOLDER / "rocksdb",
            "state.backend.rocksdb.use-bloom-filter": "true",
            # A memtable allocates an eighth of its size at once. At the default size, a few nearly empty ones would fill the memory.
            "state.backend.rocksdb.writebuffer.size": f"{managed_mib // 4}m",
            "taskmanager.memory.managed.size": f"{managed_mib}m",
            "execution.checkpointing.interval": "10s",
            "execution.checkpointing.incremental": "true",
            "execution.checkpointing.dir": STATE.as_uri(),
            "pipeline.object-reuse": "true",
        }
        self.start()

    def start(self):
        settings = [word for name, value in self.settings.items() for word in ("--set", f"{name}={value}")]
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
        self.process = subprocess.Popen([*sql_peers.JAVA.split(), sql_peers.JAR, "-", *settings], text=True, **pipes)

    def seconds(self, script, limit=math.inf):
        """Returns the CPU time without that of the JIT compiler, and whether the run was cancelled at the limit, which includes it."""
        shutil.rmtree(STATE, ignore_errors=True)
        before = self.compiling_seconds()
        seconds = self.run(script if limit == math.inf else f"within {limit} {script}")["cpu_s"]
        return seconds - (self.compiling_seconds() - before), seconds >= limit


def check(name, options, flink):
    """Returns the number of equal rows."""
    script = script_of(name, CHECKED_ROWS, f"'filesystem', 'path' = '{OUT}', 'format' = 'debezium-json'")
    results = []
    for run in (lambda: flink.seconds(script), lambda: weir_seconds(options.weir, script, CHECKED_STATE_KIB)):
        shutil.rmtree(OUT, ignore_errors=True)
        run()
        results.append(written_rows.rows_in(OUT))
    return sql_peers.require_equal(*results, f"those of Flink for {name}")


def round_of(name, options, flink):
    """Weir runs first, because its time determines Flink's limit."""
    empty, full = script_of(name, 0), script_of(name, options.rows)
    weir_idle, weir_full = (weir_seconds(options.weir, script, options.state_mib * 1024) for script in (empty, full))
    run = {"shape": name, "Weir": weir_full - weir_idle}
    samples.record(name, "Weir", seconds=run["Weir"])
    if flink:
        idle, _ = flink.seconds(empty)
        seconds, is_stopped = flink.seconds(full, idle + options.stop_at * run["Weir"])
        run |= {"Flink": seconds - idle, "stopped": is_stopped}
        samples.record(name, "Flink", seconds=run["Flink"], stopped=is_stopped)
    return run


def spread(seconds):
    return f"{median(seconds):.1f}" + (f" ({min(seconds):.1f} to {max(seconds):.1f})" if len(seconds) > 1 else "")


def table_of(runs):
    """A figure that includes a stopped run is a lower bound."""

    def bound(runs):
        return "over " if any(run.get("stopped") for run in runs) else ""

    rows, ratios = [], []
    for name in SHAPES:
        if not (mine := [run for run in runs if run["shape"] == name]):
            continue
        weir, flink = ([run[engine] for run in mine if engine in run] for engine in ("Weir", "Flink"))
        rows.append([f"`{name}`", spread(weir), "", ""])
        if flink:
            ratios.append(median(flink) / median(weir))
            rows[-1][2:] = bound(mine) + spread(flink), f"{bound(mine)}{ratios[-1]:.1f}"
    if ratios:
        rows.append(["geometric mean", "", "", f"{bound(runs)}{geometric_mean(ratios):.1f}"])
    return markdown(["Shape", "Weir, s", "Flink on RocksDB, s", "Flink to Weir"], rows)


def read_options():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --disk", description=__doc__.splitlines()[0])
    parser.add_argument("--shapes", nargs="+", choices=SHAPES, default=list(SHAPES))
    parser.add_argument("--rows", type=int, default=1_000_000, help="in the state, of about 100 bytes each; default: %(default)s")
    parser.add_argument("--state-mib", type=int, default=10, help="Weir's --state-memory; default: %(default)s")
    parser.add_argument("--managed-mib", type=int, default=64, help="Flink's managed memory; default: %(default)s")
    parser.add_argument("--rounds", type=int, default=3, help="0: only compare the rows")
    parser.add_argument("--stop-at", type=float, default=6, metavar="TIMES", help="Flink's limit, in Weir's times; default: %(default)s")
    parser.add_argument("--without-flink", action="store_true")
    parser.add_argument("--weir", type=Path, help="the weir program to measure; default: that of this tree, which is built first")
    parser.add_argument("--add", action="store_true", help="keep the runs of earlier calls, and add to them")
    return parser.parse_args()


def measure(runs, file, options, flink):
    for name in options.shapes if flink else []:
        print(f"{name}: {check(name, options, flink)} rows equal to those of Flink", flush=True)
    for name in options.shapes * options.rounds:
        runs.append(round_of(name, options, flink))
        print(json.dumps(runs[-1]), file=file, flush=True)
        print(" ", table_of(runs[-1:]).splitlines()[2], flush=True)


def main():
    options = read_options()
    if options.weir is None:
        call([ROOT / "deploy/build", "weir"])
    options.weir = (options.weir or ROOT / "build/bin/weir").absolute()
    FOLDER.mkdir(parents=True, exist_ok=True)
    flink = None if options.without_flink else FlinkOnRocksDb(options.managed_mib)
    with open(WORK / "disk-runs.jsonl", "a+" if options.add else "w+") as file:
        file.seek(0)
        runs = [json.loads(line) for line in file]
        try:
            measure(runs, file, options, flink)
        finally:  # also after Ctrl-C
            print("\n" + table_of(runs))
            if flink:
                flink.stop()
            shutil.rmtree(FOLDER)


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --disk: {failure}")
