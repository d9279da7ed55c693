#!/usr/bin/env python3
"""Runs each program in python_programs/ in Weir and in Bytewax or Pathway, checks that the results are equal, and compares the lengths.

usage: WEIR=path/to/weir python_lengths.py [NAME...]

All programs are formatted by ruff with the repository's settings, and annotate their functions. Comments, docstrings and blank lines do not
count; imports do. It fails if a program is longer in Weir.
"""

import contextlib
import io
import os
import re
import sqlite3
import subprocess
import sys
import tempfile
import tokenize
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parent / "sql"), str(HERE.parent / "python")]
from shop_services import clients, services, write_inputs  # noqa: E402
from wheels import installed, python_environment  # noqa: E402

# Pathway cannot be imported with the latest OpenTelemetry.
PACKAGES = {"bytewax": ["bytewax==0.21.1"], "pathway": ["pathway==0.33.0", "opentelemetry-exporter-otlp-proto-grpc==1.39.1"]}


def length_of(program):
    """Lines and tokens. From Python 3.12 on, the expressions in an f-string count as tokens too."""
    text = re.sub(r'(?s)\A""".*?"""', "", program.read_text())
    tokens = [
        each for each in tokenize.generate_tokens(io.StringIO(text).readline) if each.string.strip() and each.type != tokenize.COMMENT
    ]
    return len({each.start[0] for each in tokens}), len(tokens)


def results_of(program):
    """What the program has printed, stored in SQLite, and sent to the server."""
    engine = program.stem.rpartition("_")[2]
    environment = os.environ | python_environment(os.path.abspath(os.environ["WEIR"]))
    if engine != "weir":
        environment["PYTHONPATH"] = str(installed(PACKAGES[engine][0].replace("==", "-"), PACKAGES[engine]))
    environment["PYTHONPATH"] += f":{clients()}:{program.parent}"
    # Pathway's dashboard would mix with the results.
    quietly = "import functools, pathway as pw; pw.run = functools.partial(pw.run, monitoring_level=pw.MonitoringLevel.NONE); import "
    words = {
        "weir": [program, "--parallelism", "1"],
        "bytewax": ["-m", "bytewax.run", program.stem],
        "pathway": ["-c", quietly + program.stem],
    }
    with tempfile.TemporaryDirectory() as folder, services() as api, contextlib.closing(sqlite3.connect(f"{folder}/shop.db")) as database:
        write_inputs(Path(folder))
        database.execute("CREATE TABLE orders (id INTEGER PRIMARY KEY, amount INTEGER)")
        environment |= {"API": api.url, "FEED": api.feed}
        run = subprocess.run([sys.executable, *words[engine]], cwd=folder, env=environment, capture_output=True, text=True, timeout=300)
        assert run.returncode == 0, f"{program.name} failed:\n{run.stderr}"
        return sorted(map(str, [*run.stdout.splitlines(), *database.execute("SELECT * FROM orders"), *api.alerts, *api.values.items()]))


def main():
    print("| Program | Compared with | Lines: Weir, other | Tokens: Weir, other | Equal results |\n|---|---|---|---|---|")
    longer = []
    for other in sorted((HERE / "python_programs").glob("*.py")):
        name, _, engine = other.stem.rpartition("_")
        if engine == "weir" or name not in (sys.argv[1:] or [name]):
            continue
        ours = other.with_stem(f"{name}_weir")
        results, expected = results_of(ours), results_of(other)
        assert results and results == expected, f"the results of {name} differ:\n{results}\n{expected}"
        (lines, tokens), (other_lines, other_tokens) = length_of(ours), length_of(other)
        print(f"| `{name}` | {engine.title()} | {lines}, {other_lines} | {tokens}, {other_tokens} | {len(results)} |", flush=True)
        if lines > other_lines or tokens > other_tokens:
            longer.append(name)
    sys.exit(f"longer in Weir: {', '.join(longer)}" if longer else 0)


if __name__ == "__main__":
    main()
