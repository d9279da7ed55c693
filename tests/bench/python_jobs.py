#!/usr/bin/env python3
"""Jobs in Python at parallelism 1, in processor time of all their processes, in turns. Run it by a Python that has the package weir.

usage: python_jobs.py [ROUNDS]

With bytewax installed, the keyed function runs there too.
"""

import importlib.util
import os
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.csv

from weir._engine import binary

ROOT = Path(__file__).resolve().parents[2]
FLIGHTS, NUMBERS, READINGS = 20_000_000, 40_000_000, 2_000_000

NUMPY = """
import numpy as np, weir
@weir.batch(risk=float)
def score(batch):
    return {"risk": 1 / (1 + np.exp(3 - 4 * batch["cpu"]))}
options = {"connector": "datagen", "number-of-rows": %d, "rows-per-second": 10**12, "fields.cpu.max": 1}
rows = weir.source("rows", weir.Table(options, cpu=float))
weir.run(rows.map(score).sink("out", weir.Table({"connector": "blackhole"})), parallelism=1, quiet=True)
"""
KEYED = """
import weir
@weir.row(jump=float)
class Jumps:
    last = weir.Value(float)
    def process(self, row, context):
        last, self.last = self.last, row.cpu
        if last is not None and row.cpu - last > 0.9:
            return row.cpu - last
rows = weir.source("rows", weir.Csv("readings.csv", host=str, cpu=float))
weir.run(rows.key_by("host").process(Jumps).sink("out", weir.Console()), parallelism=1, quiet=True)
"""
BYTEWAX = """
import bytewax.operators as op
from bytewax.connectors.files import CSVSource
from bytewax.connectors.stdio import StdOutSink
from bytewax.dataflow import Dataflow
from bytewax.testing import run_main
def jumps(last, row):
    cpu = float(row["cpu"])
    return cpu, (cpu - last,) if last is not None and cpu - last > 0.9 else ()
flow = Dataflow("jumps")
rows = op.key_on("key", op.input("rows", flow, CSVSource("readings.csv")), lambda row: row["host"])
op.output("out", op.stateful_flat_map("jumps", rows, jumps), StdOutSink())
run_main(flow)
"""


def write_data(folder):
    chance = np.random.default_rng(1)
    plain = pyarrow.csv.WriteOptions(quoting_style="none")
    hosts = pa.array([f"host{i}" for i in range(1000)]).take(chance.integers(0, 1000, READINGS))
    pyarrow.csv.write_csv(pa.table({"host": hosts, "cpu": chance.random(READINGS).round(4)}), folder / "readings.csv", plain)
    (folder / "airports.csv").write_bytes((ROOT / "examples/data/airports.csv").read_bytes())
    head, _, year = (ROOT / "examples/data/flights.csv").read_text().partition("\n")
    days = {}
    for line in year.splitlines(keepends=True):
        days.setdefault(line[:13], []).append(line)
    with open(folder / "flights.csv", "w") as file:
        file.write(head + "\n")
        file.writelines("".join(lines) * (FLIGHTS // year.count("\n")) for lines in days.values())


def seconds_and_lines(words, folder):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    printed = subprocess.run(words, cwd=folder, check=True, stdout=subprocess.PIPE, env=os.environ | {"TZ": "UTC"}).stdout
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, printed.count(b"\n")


def main():
    one_task = ["--parallelism", "1", "--quiet"]
    jobs = {
        "flights, SQL": [binary(), "sql", ROOT / "examples/flights.sql", "--DATA", ".", "--OUT", "a", *one_task],
        "flights, Python": [sys.executable, ROOT / "examples/python/flights.py", "--data", ".", "--out", "b", *one_task],
        "NumPy": [sys.executable, "-c", NUMPY % NUMBERS],
        "keyed, Weir": [sys.executable, "-c", KEYED],
    }
    if importlib.util.find_spec("bytewax"):
        jobs["keyed, Bytewax"] = [sys.executable, "-c", BYTEWAX]
    with tempfile.TemporaryDirectory() as folder:
        write_data(Path(folder))
        rounds = [{name: seconds_and_lines(words, folder) for name, words in jobs.items()} for _ in range(int((*sys.argv, 3)[1]))]
    for name in jobs:
        times = [each[name][0] for each in rounds]
        print(f"{name:16} {statistics.median(times):6.2f} s ({min(times):.2f} to {max(times):.2f}), {rounds[0][name][1]} lines")


if __name__ == "__main__":
    main()
