#!/usr/bin/env python3
"""The processor time of a row in ML_PREDICT, beside the library's own call from Python: models.py [WEIR].

Weir's figure is a script's time with the model less that without it, and less the time to load the model.

It includes the noise of reading the input, which is as large as the cost of the linear model. Weir also transposes columns into the rows of
a tensor, whereas the call from Python receives a prepared tensor.
"""

import os
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "sql"))
from model_libraries import LIBRARIES, library

ROWS, BATCH, FEATURES, ROUNDS = 400 * 1024, 1024, 10, 5
NAMES = ", ".join(f"x{i}" for i in range(FEATURES))


def script_seconds(weir, rows, model=None):
    table = f"ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR({NAMES}))" if model else "t"
    script = f"""
        CREATE TABLE t ({NAMES.replace(",", " FLOAT,")} FLOAT) WITH ('connector' = 'filesystem', 'path' = '{rows}', 'format' = 'csv');
        CREATE MODEL m OUTPUT (y FLOAT) WITH ('path' = '{model}');
        CREATE TABLE away WITH ('connector' = 'blackhole') AS SELECT * FROM {table};"""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run([weir, "sql", "--quiet", "--parallelism", "1", "-e", script], env={**os.environ, **LIBRARIES}, check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def call_seconds(predict, x):
    before = time.process_time()
    for first in range(0, ROWS, BATCH):
        predict(x[first : first + BATCH])
    return time.process_time() - before


def onnx_call(model, example, path):
    path.write_bytes(library("skl2onnx").to_onnx(model, example).SerializeToString())
    runtime = library("onnxruntime")
    options = runtime.SessionOptions()
    options.intra_op_num_threads = options.inter_op_num_threads = 1
    session = runtime.InferenceSession(path, options)
    return path, lambda batch: session.run(None, {"X": batch})


def trained(x, folder):
    """Each model's file, and its library's call."""
    y = x[:, 0] * x[:, 1] + x[:, 2:].sum(axis=1)
    booster = library("xgboost").XGBRegressor(n_estimators=100, max_depth=6, n_jobs=1).fit(x, y).get_booster()
    booster.save_model(folder / "trees.ubj")
    forest = library("sklearn.ensemble").RandomForestRegressor(100, max_depth=6, random_state=1).fit(x, y)
    return {
        "XGBoost, 100 trees": (folder / "trees.ubj", booster.inplace_predict),
        "ONNX, 100 trees": onnx_call(forest, x, folder / "forest.onnx"),
        "ONNX, linear": onnx_call(library("sklearn.linear_model").Ridge().fit(x, y), x, folder / "linear.onnx"),
    }


def main(weir, folder):
    np = library("numpy")
    x = np.random.default_rng(1).normal(size=(ROWS, FEATURES)).round(3).astype(np.float32)
    rows, one = folder / "rows.csv", folder / "one.csv"
    np.savetxt(rows, x, "%.3f", ",")
    np.savetxt(one, x[:1], "%.3f", ",")
    for name, (model, predict) in trained(x[:4000], folder).items():
        ours, theirs = [], []
        for _ in range(ROUNDS):
            loading = script_seconds(weir, one, model) - script_seconds(weir, one)
            ours.append(script_seconds(weir, rows, model) - script_seconds(weir, rows) - loading)
            theirs.append(call_seconds(predict, x))
        cells = ["{:.0f} ({:.0f} to {:.0f})".format(*(f(s) / ROWS * 1e9 for f in (statistics.median, min, max))) for s in (ours, theirs)]
        print(f"| {name} | {cells[0]} | {cells[1]} |", flush=True)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        main(sys.argv[1] if len(sys.argv) > 1 else "build/bin/weir", Path(scratch))
