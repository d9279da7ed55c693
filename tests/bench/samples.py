"""Machine-readable output of the benchmark scripts: a line of JSON for each measurement, in the file that WEIR_BENCH_SAMPLES names.

    {"case": "q5", "engine": "Weir", "figures": {"ns": 352.4, "memory_mb": 44.0}}

A script records one line for each round. Without the variable, nothing is written.
"""

import json
import os
from collections import defaultdict
from pathlib import Path

VARIABLE = "WEIR_BENCH_SAMPLES"

Samples = dict[str, dict[str, dict[str, list[float]]]]  # the values of all rounds, by figure, case and engine


def record(case: str, engine: str, **figures: float) -> None:
    if path := os.environ.get(VARIABLE):
        with open(path, "a") as file:
            print(json.dumps({"case": case, "engine": engine, "figures": figures}), file=file)


def read(file: Path) -> Samples:
    found: Samples = defaultdict(lambda: defaultdict(lambda: defaultdict(list)))
    for line in map(json.loads, file.read_text().splitlines()):
        for figure, value in line["figures"].items():
            found[figure][line["case"]][line["engine"]].append(float(f"{value:.5g}"))
    return found
