#!/usr/bin/env python3
"""Jobs in Python at parallelism 1, in processor time of all their processes, in turns. Run it by a Python that has the package weir.

usage: python_jobs.py [ROUNDS [PATTERN]]

PATTERN is a regular expression that selects jobs, such as 'forest|River'. Those jobs need scikit-learn and river.

With bytewax installed, the keyed function runs there too; and in PyFlink, if PYFLINK names a Python that has apache-flink. Each job also
runs on a hundredth of its rows, and the difference gives the cost of a row without that of the start.

PyFlink runs its DataStream API in process mode, with bundles of 100,000 records and all keys in its state cache. Both River jobs take a
checkpoint every two seconds. Weir's checkpoints keep a model's attributes inline on Python 3.11, an advantage that a restored model lacks.
"""

import contextlib
import ctypes
import importlib.util
import os
import pickle
import re
import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

import numpy as np
import pyarrow as pa
import pyarrow.csv
import pyarrow.parquet

from weir._engine import binary

ROOT = Path(__file__).resolve().parents[2]
FLIGHTS, NUMBERS, READINGS = 10_000_000, 100_000_000, 500_000
SAMPLES, POINTS = 1_000_000, 80_000  # River runs for several checkpoints
SHORT = 100  # times fewer rows
PR_SET_CHILD_SUBREAPER = 36

NUMPY = """
import numpy as np, sys, weir
@weir.batch(risk=float)
def score(batch):
    return {"risk": 1 / (1 + np.exp(3 - 4 * batch["cpu"]))}
options = {"connector": "datagen", "number-of-rows": open("numbers").read(), "rows-per-second": 10**12, "fields.cpu.max": 1}
rows = weir.source("rows", weir.Table(options, cpu=float))
weir.run((rows if sys.argv[1:] else rows.map(score)).sink("out", weir.Table({"connector": "blackhole"})), parallelism=1, quiet=True)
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
PYFLINK = """
import os, sys
from pyflink.common import Configuration, Types, WatermarkStrategy
from pyflink.datastream import KeyedProcessFunction, StreamExecutionEnvironment
from pyflink.datastream.state import ValueStateDescriptor
from pyflink.datastream.connectors.file_system import FileSource, StreamFormat
class Jumps(KeyedProcessFunction):
    def open(self, runtime):
        self.last = runtime.get_state(ValueStateDescriptor("last", Types.DOUBLE()))
    def process_element(self, line, context):
        if line != "host,cpu":
            cpu, last = float(line.partition(",")[2]), self.last.value()
            self.last.update(cpu)
            if last is not None and cpu - last > 0.9:
                yield cpu - last
settings = Configuration()
settings.set_string("python.state.cache-size", "10000")
settings.set_string("python.fn-execution.bundle.size", "100000")
flink = StreamExecutionEnvironment.get_execution_environment(settings).set_parallelism(1)
flink.set_python_executable(sys.executable)
source = FileSource.for_record_stream_format(StreamFormat.text_line_format(), os.path.abspath("readings.csv")).build()
lines = flink.from_source(source, WatermarkStrategy.no_watermarks(), "rows", Types.STRING())
lines.key_by(lambda line: line.partition(",")[0], Types.STRING()).process(Jumps(), Types.DOUBLE()).print()
flink.execute()
"""
FOREST = """
import numpy as np, pickle, pyarrow.parquet, sys, weir
forest = pickle.load(open("forest.pickle", "rb"))
@weir.batch(risk=float)
def score(batch):
    return forest.predict_proba(np.column_stack([batch[name] for name in "abcdefgh"]))[:, 1]
if sys.argv[1:]:
    for batch in pyarrow.parquet.read_table("samples.parquet").to_batches(65536):
        score(batch)
else:
    rows = weir.source("rows", weir.Parquet("samples.parquet"))
    weir.run(rows.map(score).sink("out", weir.Table({"connector": "blackhole"})), parallelism=1, quiet=True)
"""
RIVER = """
import tempfile, weir
from river import anomaly
class Detect:
    model = weir.Pickled(lambda: anomaly.HalfSpaceTrees(seed=1))
    def process(self, row, context):
        point = {"cpu": row.cpu}
        score = self.model.score_one(point)
        self.model.learn_one(point)
        return score
scores = weir.source("rows", weir.Csv("points.csv", host=str, cpu=float)).key_by("host").process(Detect, score=float)
weir.run(scores.sink("out", weir.Console()), parallelism=1, quiet=True, state_dir=tempfile.mkdtemp(dir="."), checkpoint_interval="2s")
"""
RIVER_BYTEWAX = """
import datetime, tempfile
import bytewax.operators as op
from bytewax.connectors.files import CSVSource
from bytewax.connectors.stdio import StdOutSink
from bytewax.dataflow import Dataflow
from bytewax.recovery import RecoveryConfig, init_db_dir
from bytewax.testing import run_main
from river import anomaly
def detect(model, row):
    model, point = model or anomaly.HalfSpaceTrees(seed=1), {"cpu": float(row["cpu"])}
    score = model.score_one(point)
    model.learn_one(point)
    return model, score
flow = Dataflow("detect")
rows = op.key_on("key", op.input("rows", flow, CSVSource("points.csv")), lambda row: row["host"])
op.output("out", op.stateful_map("detect", rows, detect), StdOutSink())
init_db_dir(folder := tempfile.mkdtemp(dir="."), 1)
run_main(flow, epoch_interval=datetime.timedelta(seconds=2), recovery_config=RecoveryConfig(folder))
"""


def write_forest(folder, fewer):
    from sklearn.ensemble import RandomForestClassifier

    samples = np.random.default_rng(1).random((SAMPLES // fewer, 8))
    pyarrow.parquet.write_table(pa.table(list(samples.T), list("abcdefgh")), folder / "samples.parquet")
    forest = RandomForestClassifier(300, random_state=1).fit(samples[:1000], samples[:1000].sum(axis=1) > 4)
    (folder / "forest.pickle").write_bytes(pickle.dumps(forest))


def write_data(folder, fewer):
    folder.mkdir()
    (folder / "numbers").write_text(str(NUMBERS // fewer))
    chance = np.random.default_rng(1)
    plain = pyarrow.csv.WriteOptions(quoting_style="none", quoting_header="none")
    hosts = pa.array([f"host{i}" for i in range(1000)]).take(chance.integers(0, 1000, READINGS // fewer))
    pyarrow.csv.write_csv(pa.table({"host": hosts, "cpu": chance.random(len(hosts)).round(4)}), folder / "readings.csv", plain)
    (folder / "points.csv").write_text("host,cpu\n" + "".join(f"host{i % 4},{chance.random():.4f}\n" for i in range(POINTS // fewer)))


def write_flights(folder, fewer):
    (folder / "airports.csv").write_bytes((ROOT / "examples/data/airports.csv").read_bytes())
    head, _, year = (ROOT / "examples/data/flights.csv").read_text().partition("\n")
    hours = {}
    for line in year.splitlines(keepends=True):
        hours.setdefault(line[:13], []).append(line)
    with open(folder / "flights.csv", "w") as file:
        file.write(head + "\n")
        file.writelines("".join(lines) * (FLIGHTS // fewer // year.count("\n")) for lines in hours.values())


def seconds_and_lines(words, folder):
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    environment = os.environ | {"TZ": "UTC", "PATH": f"{Path(words[0]).parent}{os.pathsep}{os.environ['PATH']}"}
    printed = subprocess.run(words, cwd=folder, check=True, stdout=subprocess.PIPE, env=environment).stdout
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, printed.count(b"\n")


def spread(values, digits):
    return f"{statistics.median(values):.{digits}f} ({min(values):.{digits}f} to {max(values):.{digits}f})"


def jobs_matching(pattern):
    one_task = ["--parallelism", "1", "--quiet"]
    jobs = {
        "flights, SQL": (FLIGHTS, [binary(), "sql", ROOT / "examples/flights.sql", "--DATA", ".", "--OUT", "a", *one_task]),
        "flights, Python": (FLIGHTS, [sys.executable, ROOT / "examples/python/flights.py", "--data", ".", "--out", "b", *one_task]),
        "NumPy": (NUMBERS, [sys.executable, "-c", NUMPY]),
        "NumPy's source alone": (NUMBERS, [sys.executable, "-c", NUMPY, "alone"]),
        "keyed, Weir": (READINGS, [sys.executable, "-c", KEYED]),
    }
    if importlib.util.find_spec("bytewax"):
        jobs["keyed, Bytewax"] = READINGS, [sys.executable, "-c", BYTEWAX]
    if python := os.environ.get("PYFLINK"):
        jobs["keyed, PyFlink"] = READINGS, [python, "-c", PYFLINK]
    if importlib.util.find_spec("sklearn"):
        jobs["forest, Weir"] = SAMPLES, [sys.executable, "-c", FOREST]
        jobs["forest alone"] = SAMPLES, [sys.executable, "-c", FOREST, "alone"]
    if importlib.util.find_spec("river"):
        jobs["River, Weir"] = POINTS, [sys.executable, "-c", RIVER]
        if importlib.util.find_spec("bytewax"):
            jobs["River, Bytewax"] = POINTS, [sys.executable, "-c", RIVER_BYTEWAX]
    return {name: job for name, job in jobs.items() if re.search(pattern, name)}


def main():
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # PyFlink's JVM outlives its Python, and its time must count
    jobs = jobs_matching("".join(sys.argv[2:3]))
    with tempfile.TemporaryDirectory() as scratch:
        sizes = {Path(scratch, "long"): 1, Path(scratch, "short"): SHORT}
        for folder, fewer in sizes.items():
            write_data(folder, fewer)
            for prefix, write in ("flights", write_flights), ("forest", write_forest):
                if any(name.startswith(prefix) for name in jobs):
                    write(folder, fewer)
        rounds = [
            {name: [seconds_and_lines(words, folder) for folder in sizes] for name, (_, words) in jobs.items()}
            for _ in range(int((*sys.argv, 3)[1]))
        ]
    for name, (rows, _) in jobs.items():
        runs = [each[name] for each in rounds]
        each_ns = [(long - short) / (rows - rows // SHORT) * 1e9 for (long, _), (short, _) in runs]
        print(f"{name:22} {spread([run[0][0] for run in runs], 2)} s, {spread(each_ns, 0)} ns a row, {runs[0][0][1]} lines")


if __name__ == "__main__":
    main()
