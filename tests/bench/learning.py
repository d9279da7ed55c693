#!/usr/bin/env python3
"""The processor time that a learner takes to predict a row and learn it, beside River's: learning.py [WEIR].

Weir's figure is a whole script, which reads CSV, less the same script on twenty rows. River gets its rows ready-made.

Each learner has its default options, and the distribution of the rows changes halfway through. River's regressions and k-means run in a
pipeline after its scaler.
"""

import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "sql"))
import river_pairs as pairs

ROWS, ROUNDS = 100_000, 3


def script_seconds(weir, table, pair):
    script = f"{table} CREATE TABLE away WITH ('connector' = 'blackhole') AS {pair.query()};"
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    subprocess.run([weir, "sql", "--quiet", "--parallelism", "1", "-e", script], check=True)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def river_seconds(rows, pair):
    learner = pair.river()
    before = time.process_time()
    for row in rows:
        learner(row)
    return time.process_time() - before


def main(weir, folder):
    stream = pairs.Stream(pairs.drifting, 1, ROWS)
    table, few = stream.table(folder / "rows.csv"), pairs.Stream(pairs.drifting, 1, 20).table(folder / "few.csv")
    ratios = []
    for learner in pairs.LEARNERS:
        pair, ours, theirs = learner(stream), [], []
        for _ in range(ROUNDS):
            ours.append(script_seconds(weir, table, pair) - script_seconds(weir, few, pair))
            theirs.append(river_seconds(stream.rows, pair))
        ratios.append(statistics.median(theirs) / statistics.median(ours))
        cells = ["{:.0f} ({:.0f} to {:.0f})".format(*(f(s) / ROWS * 1e9 for f in (statistics.median, min, max))) for s in (ours, theirs)]
        print(f"| `{pair.function}` | {cells[0]} | {cells[1]} | {ratios[-1]:.1f} |", flush=True)
    print(f"| geometric mean | | | {statistics.geometric_mean(ratios):.1f} |")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        main(sys.argv[1] if len(sys.argv) > 1 else "build/bin/weir", Path(scratch))
