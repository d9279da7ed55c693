"""Builds and runs the circuits in tests/bench/dbsp, for sql_peers.py and tpc_views.py.

    deploy/test --bench peers --sql --engines dbsp --sizes 200000,1000000
    deploy/test --bench peers --views --dbsp

DBSP is the engine of Feldera. It needs Rust 1.93 or later, and its first build takes about 20 minutes of CPU time, in build/peers/dbsp or
in CARGO_TARGET_DIR. The circuits are hand-written. They are not the output of Feldera's SQL compiler and run without its connectors, so the
figures compare Weir SQL with the engine and not with the product. q10, which measures a file connector, has no circuit.

Both engines read the same JSON lines and discard their results. DBSP's time includes its background merge threads, and "of which reading"
is its main thread's time for reading and parsing. Beforehand, all columns must be equal after applying the retractions, with batches of
1,000 events and with those of the measurement.

DBSP has one worker, state in memory, no checkpoints, mimalloc, and 40,000 events per transaction, as in Feldera's own Nexmark benchmark.
serde_json skips the strings that a query does not use. Values cannot be NULL, and days and decimals are integers. A waterline 4 seconds
behind discards closed windows and both sides of the joins in q4, q6 and q9. That assumes that no row is late, which Weir assumes only after
SET 'late-rows' = 'none'; the scripts do not set it.

A circuit takes the cheaper plan even if an SQL compiler might not find it. MIN, MAX, top-n and sessions are chain aggregates that do not
store their input. q5 counts per slide before it assigns windows, the distinct counts of q15 and q16 share one index, q21 uses no regular
expression, and q23 joins persons with auctions first. A Z-set has no order, so each bid carries its line number to break ties as Weir does.
"""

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
