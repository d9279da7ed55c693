"""Builds and runs the circuits in tests/bench/dbsp, for sql_peers.py and tpc_views.py."""

import os
import sys
from collections import Counter
from pathlib import Path

from peers import ROOT, WORK, call

sys.path.append(str(ROOT / "tests/sql"))
import written_rows

TARGET = Path(os.environ.get("CARGO_TARGET_DIR", WORK / "dbsp")).absolute()
MISSING_QUERIES = {"q10"}
TPCH_QUERIES = {1, 3, 4, 5, 18}
BATCH_EVENTS = 40_000  # as in Feldera's own Nexmark benchmark
CHECKED_BATCH_EVENTS = 1000  # so that a small input takes many transactions


def build(program="nexmark-dbsp"):
    manifest = ROOT / "tests/bench/dbsp/Cargo.toml"
    call(["cargo", "build", "--release", "--locked", "--bin", program, "--manifest-path", manifest, "--target-dir", TARGET])


def command_of(query, file, side, batch_events):
    return [TARGET / "release/nexmark-dbsp", "--query", query, "--input", file, "--side", side, "--batch-events", str(batch_events)]


def rows_of(query, file, side, batch_events):
    """The result after all changes, in the form of written_rows.rows_in."""
    output = WORK / "dbsp-rows.jsonl"
    call([*command_of(query, file, side, batch_events), "--output", output])
    rows = Counter()
    with open(output) as lines:
        for row, weight in map(written_rows.parse, lines):
            rows[". (debezium-json)", written_rows.text_of(row)] += int(weight)
    return rows
