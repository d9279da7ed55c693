#!/usr/bin/env python3
"""The pause of a job during upgrades with a backfill, as `weir changes` reports it, while the job reads 10,000 rows per second."""

import argparse
import json
import os
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

import samples
from view_reads import ROOT, call, free_address, wait_until

SCRIPT = """
CREATE TABLE t (k BIGINT, x BIGINT)
WITH ('connector' = 'filesystem', 'path' = '{folder}', 'format' = 'csv', 'source.monitor-interval' = '100 ms');
CREATE MATERIALIZED VIEW v AS SELECT k, SUM(x) + {state} AS total FROM t WHERE x > -{files} GROUP BY k;
"""


def measure(weir, folder, keys, rounds):
    """Returns the changes by where their rows came from."""
    edits, script = {"state": 1, "files": 1}, folder / "job.sql"
    (folder / "t/1.csv").write_text("".join(f"{key},1\n" for key in range(keys)))
    script.write_text(SCRIPT.format(folder=folder / "t", **edits))
    wait_until(lambda: weir("submit", script, "--parallelism", 2))
    wait_until(lambda: str(keys) in weir("query", "SELECT COUNT(*) FROM v"))
    weir("limit", "job", "t", 10_000)
    for number in range(2, 12):
        os.link(folder / "t/1.csv", folder / f"t/{number}.csv")
    changes = {origin: [] for origin in edits}
    for origin in rounds * list(edits):
        edits[origin] += 1
        script.write_text(SCRIPT.format(folder=folder / "t", **edits))
        time.sleep(1)  # the previous workers free their memory
        weir("upgrade", "job", script, "--backfill", "on")
        changes[origin].append(json.loads(weir("changes", "job", "--json"))["changes"][0])
    return changes


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--weir", default=ROOT / "build/bin/weir")
    parser.add_argument("--keys", type=int, default=2_000_000, help="groups, and rows of the view")
    parser.add_argument("--rounds", type=int, default=3)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        folder, http = Path(temporary), free_address()
        (folder / "t").mkdir()
        command = [given.weir, "node", "--data", folder / "data", "--slots", "2", "--listen", free_address(), "--http", http]
        with subprocess.Popen([*command, "--checkpoint-interval", "1s"], stderr=subprocess.DEVNULL) as node:
            try:
                changes = measure(lambda *words: call(given.weir, *words, "--node", http), folder, given.keys, given.rounds)
            finally:
                node.kill()
    for origin, each in changes.items():
        for change in each:
            samples.record(origin, "Weir", pause_ms=change["pause_ms"], took_s=(change["ended_ms"] - change["asked_ms"]) / 1000)
        seconds = statistics.median(change["ended_ms"] - change["asked_ms"] for change in each) / 1000
        pauses = sorted(change["pause_ms"] for change in each)
        print(f"from {origin}: {each[0]['moved_bytes'] >> 20} MiB of state in {seconds:.1f} s; pauses in ms: {pauses}")


if __name__ == "__main__":
    main()
