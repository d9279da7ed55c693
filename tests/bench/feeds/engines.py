"""How each engine runs a feed. A function leaves the result at `run.output`; a timed run of Weir drops its running sums."""

import csv
import json
import re
import shutil
import sys
from dataclasses import dataclass
from pathlib import Path

from feeds.catalog import FEEDS
from peers import ROOT, call

sys.path.append(str(ROOT / "tests/sql"))

from wheels import wheel

WORK = ROOT / "build/peers/feeds"


@dataclass
class Run:
    name: str
    input: Path
    programs: Path
    is_timed: bool = True
    output: Path = WORK / "run/output"

    @property
    def feed(self):
        return FEEDS[self.name]

    def query(self, engine, table):
        if self.feed.written_as:
            return f"SELECT * FROM {table}"
        key = self.feed.dialects.get(engine, self.feed.key)
        return f"SELECT {key} AS k, SUM({self.feed.value}) AS v FROM {table} AS t GROUP BY {key}"

    def clear(self):
        shutil.rmtree(self.output.parent, ignore_errors=True)
        self.output.parent.mkdir(parents=True)

    def checkpointed(self):
        return ["--parallelism", "1", "--state-dir", self.output.parent / "state", "--checkpoint-interval", "1s", "--quiet"]

    def result(self):
        """The rows as lists of values, without a header."""
        files = sorted(self.output.glob("[!.]*")) if self.output.is_dir() else [self.output]
        lines = [line for file in files for line in file.read_text().splitlines(keepends=True)]
        if lines[0].startswith("{"):
            rows = (row.get("after", row) for row in map(json.loads, lines))
            return [list(row.values()) for row in rows if row]
        return list(csv.reader(lines))[0 if self.output.is_dir() else 1 :]


def weir(run):
    output = ["--output", run.output] if run.feed.written_as or not run.is_timed else []
    call([run.programs / "feeds", "--feed", run.name, "--input", run.input, *output, *run.checkpointed()])


def weir_sql(run):
    columns = ", ".join(f"`{name}` {kind}" for name, kind in run.feed.columns.items())
    header = ", 'csv.header' = 'true'" if run.feed.format == "csv" else ""
    files = f"'filesystem', 'path' = '{run.output}', 'format' = '{run.feed.written_as or 'debezium-json'}'"
    sink = files if run.feed.written_as or not run.is_timed else "'blackhole'"
    script = run.output.with_name("feed.sql")
    script.write_text(
        f"CREATE TABLE feed ({columns}) WITH ('connector' = 'filesystem', 'path' = '{run.input}', 'format' = '{run.feed.format}'{header});"
        f"CREATE TABLE results WITH ('connector' = {sink}) AS {run.query('Weir', 'feed')};"
    )
    call([run.programs / "weir", "sql", script, *run.checkpointed()])


def duckdb(run):
    table = {
        "json": f"read_json('{run.input}', format = 'newline_delimited', columns = {run.feed.columns})",
        "csv": f"read_csv('{run.input}', header = true, types = {run.feed.columns}, sample_size = 2048)",
        "raw": f"read_csv('{run.input}', header = false, auto_detect = false, delim = '\x01', quote = '', columns = {run.feed.columns})",
    }[run.feed.format]
    with wheel("duckdb").connect(config={"threads": 1}) as database:
        database.execute("SET enable_progress_bar = false")
        database.execute(f"COPY ({run.query('DuckDB', table)}) TO '{run.output}' (FORMAT {run.feed.written_as or 'csv'})")


def clickhouse(run):
    formats = {"json": "JSONEachRow", "csv": "CSVWithNames", "raw": "LineAsString"}
    columns = ", ".join(f"{name} {kind}" for name, kind in run.feed.columns.items())
    columns = re.sub("STRING|ROW", lambda word: {"STRING": "String", "ROW": "Tuple"}[word[0]], columns)
    query = run.query("ClickHouse", f"file('{run.input}', {formats[run.feed.format]}, '{columns}')")
    settings = "max_threads = 1, input_format_parallel_parsing = 0, output_format_parallel_formatting = 0"
    wheel("chdb").query(f"INSERT INTO FUNCTION file('{run.output}', {formats[run.feed.written_as or 'csv']}) {query} SETTINGS {settings}")


def loop(run):
    program = [run.programs / "log_loop"] if run.feed.format == "raw" else [run.programs / "simdjson_loop", run.name]
    run.output.write_text(call([*program, run.input]))


ENGINES = {"Weir": weir, "Weir SQL": weir_sql, "DuckDB": duckdb, "ClickHouse": clickhouse, "a loop": loop}
