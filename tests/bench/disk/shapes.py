#!/usr/bin/env python3
"""SQL whose state is about ten times the state memory, with few or many rows a key, in Weir with --state disk and in Flink with RocksDB.

Each shape reads one CSV file whose rows have a compressible text of 80 bytes, and discards its result. One task, a checkpoint every ten
seconds. The engines run in turns. A figure is the processor time of all threads, less that of the same script on an empty file. With
--check, Weir's result on disk is also compared with its result in memory.
"""

import argparse
import resource
import shutil
import statistics
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
SPREAD = 1_000_003  # a prime, so that consecutive rows have distant keys

TABLES = """
CREATE TABLE events (side INT, id BIGINT, k BIGINT, s STRING, ts AS TO_TIMESTAMP_LTZ(id, 3), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = '{path}', 'format' = 'csv');
CREATE VIEW t AS SELECT * FROM events WHERE side = 0;
CREATE VIEW d AS SELECT * FROM events WHERE side = 1;
"""
DISCARDED = "CREATE TABLE o (n BIGINT, s STRING) WITH ('connector' = 'blackhole'); INSERT INTO o {query};"
SUMMED = """CREATE TABLE o (n BIGINT, total BIGINT) WITH ('connector' = 'print', 'changes' = 'final');
INSERT INTO o SELECT COUNT(*), SUM(n + HASH_CODE(s)) FROM ({query});"""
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
    # The first bound keeps all rows of t in the state; the second makes the range of each search.
    "interval": Shape(JOIN + " AND t.ts BETWEEN d.ts - INTERVAL '1' HOUR AND d.ts - INTERVAL '{narrow}' SECOND(4)", 200, probes_a_key=1),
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


def processor_seconds(command, line):
    """Returns None if the command exceeds the limit."""

    def limit():
        resource.setrlimit(resource.RLIMIT_CPU, (line.limit, line.limit))

    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, check=False, preexec_fn=limit)
    seconds = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before
    shutil.rmtree(line.directory / "state", ignore_errors=True)
    if done.returncode != 0 and seconds < line.limit - 1:
        sys.exit(done.stdout + done.stderr)
    return seconds if done.returncode == 0 else None


def weir_command(program, script, line):
    state = ["--state-dir", line.directory / "state", "--checkpoint-interval", "10s", "--state", "disk"]
    return [program, "sql", script, "--quiet", "--parallelism", 1, *state, "--state-memory", f"{line.state_mib}MiB"]


def flink_command(script, line):
    options = {
        "state.backend.type": "rocksdb",
        "state.backend.rocksdb.localdir": line.directory / "state/rocksdb",
        "state.backend.rocksdb.use-bloom-filter": "true",
        "taskmanager.memory.managed.size": f"{line.state_mib}m",
        "execution.checkpointing.interval": "10s",
        "execution.checkpointing.incremental": "true",
        "execution.checkpointing.dir": f"file://{line.directory}/state/checkpoints",
        "pipeline.object-reuse": "true",
    }
    opened = [f"--add-opens=java.base/java.{package}=ALL-UNNAMED" for package in ("lang", "util", "time")]
    java = ["java", *opened, "-XX:+UseParallelGC", "-Xmx1g", "-cp", f"{line.directory}:{line.flink}/*", "scripts.FlinkSql"]
    return [*java, *(word for name, value in options.items() for word in ("--set", f"{name}={value}")), script]


def write_script(name, data, statements, line):
    script = line.directory / f"{name}.sql"
    script.write_text(TABLES.format(path=line.directory / data) + statements)
    return script


def check(query, line):
    script = write_script("check", "events.csv", SUMMED.format(query=query), line)
    commands = weir_command(line.weir[0], script, line), [line.weir[0], "sql", script, "--quiet", "--parallelism", 1]
    on_disk, in_memory = (subprocess.check_output([str(word) for word in command], text=True) for command in commands)
    shutil.rmtree(line.directory / "state")
    if on_disk != in_memory:
        sys.exit(f"the results differ: {on_disk} on disk, {in_memory} in memory")


def measure(name, line):
    query = SHAPES[name].query.replace("{narrow}", str(line.rows // 4000))
    write_input(line.directory / "events.csv", SHAPES[name], line.rows)
    scripts = [write_script(data, f"{data}.csv", DISCARDED.format(query=query), line) for data in ("empty", "events")]
    engines = {str(program): [weir_command(program, script, line) for script in scripts] for program in line.weir}
    if line.flink:
        engines["Flink"] = [flink_command(script, line) for script in scripts]
    idle = {engine: processor_seconds(commands[0], line) for engine, commands in engines.items()}
    rounds = [{engine: processor_seconds(commands[1], line) for engine, commands in engines.items()} for _ in range(line.rounds)]
    for engine in engines:
        runs = [one[engine] for one in rounds]
        figure = f"over {line.limit - idle[engine]:.0f}" if None in runs else f"{statistics.median(runs) - idle[engine]:.1f}"
        print(f"{name}: {engine}: {figure} s", flush=True)
    if line.check:
        check(query, line)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("directory", type=lambda path: Path(path).resolve(), help="a new one")
    parser.add_argument("--shapes", nargs="+", choices=SHAPES, default=list(SHAPES))
    parser.add_argument("--weir", nargs="+", default=[HERE.parents[2] / "build/bin/weir"], metavar="PROGRAM")
    parser.add_argument("--flink", type=Path, metavar="LIB", help="also run Flink, from the lib folder of its distribution")
    parser.add_argument("--rows", type=int, default=2_000_000, help="in the state; each has about 90 bytes")
    parser.add_argument("--state-mib", type=int, default=16, help="Weir's --state-memory, and Flink's managed memory")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--limit", type=int, default=300, metavar="SECONDS", help="of processor time, after which a run is ended")
    parser.add_argument("--check", action="store_true")
    line = parser.parse_args()
    line.directory.mkdir()
    try:
        (line.directory / "empty.csv").touch()
        if line.flink:
            sources = (HERE.parent / "flink-sql/src/main/java").rglob("*.java")
            subprocess.run(["javac", "-cp", f"{line.flink}/*", "-d", line.directory, *sources], check=True)
        for name in line.shapes:
            measure(name, line)
    finally:
        shutil.rmtree(line.directory)


if __name__ == "__main__":
    main()
