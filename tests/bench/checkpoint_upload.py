#!/usr/bin/env python3
"""What uploading checkpoints costs. WEIR names the binary, and SeaweedFS on loopback is the store.

Each Nexmark script runs in pairs, without and with --checkpoint-dir, at parallelism 1. The table has the least CPU time of each kind, for
the whole process. A second table shows the bytes that are uploaded when a part of a large state changes.
"""

import argparse
import json
import re
import shutil
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/sql"))
from checkpoint_storage import LOCAL, CountingJob  # noqa: E402
from objects_long import S3  # noqa: E402
from servers import ScriptTest  # noqa: E402

SCRIPTS = ROOT / "examples/nexmark/sql"
KEYS = 500_000
UPDATES = """CREATE TABLE updates (id INT, n INT)
  WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
SELECT id, MAX(n), MAX(SHA256(CAST(id AS STRING))) FROM updates GROUP BY id HAVING MAX(n) < 0;"""


class Uploads(CountingJob, ScriptTest):
    url = "s3://shop/bench"
    checkpoint_interval = "1s"

    def use_new_store(self):
        """SeaweedFS keeps the space of deleted objects for a while."""
        unittest.case.doModuleCleanups()
        self.access = {"s3.endpoint": S3().url, "s3.access-key": "weir", "s3.secret-key": "sesame"}

    def events(self):
        script = (SCRIPTS / "events.sql").read_text().replace("${EVENTS}", str(options.events))
        if options.source == "generator":
            return script
        files = "'connector' = 'filesystem', 'path' = 'events', 'format' = 'json'"
        rolling = "'sink.rolling-policy.file-size' = '100GB'"
        self.sql(f"{script} CREATE TABLE copy WITH ({files}, {rolling}) AS SELECT event_type, person, auction, bid FROM events;")
        return re.sub(r"'connector' = 'nexmark'[^)]*", files, script)

    def measure(self, script, *words):
        for name in ("state", "out"):
            shutil.rmtree(self.folder / name, ignore_errors=True)
        self.sql(self.settings() + script, *LOCAL, "--start-over", "--checkpoint-interval", options.interval, "--stats", "stats", *words)
        return json.loads((self.folder / "stats").read_text())

    def test_cpu_time(self):
        events = self.events()
        (self.folder / "side.csv").write_text("".join(f"{key},{key}\n" for key in range(10_000)))
        print("\n| Query | CPU s | With uploads | Overhead | Uploaded MB |\n|---|---|---|---|---|")
        rows, stored_mb = [], float("inf")
        for query in options.queries.split(","):
            script = events + (SCRIPTS / f"{query}.sql").read_text().replace("${OUT}", "out").replace("${SIDE}", "side.csv")
            pairs = []
            for _ in range(options.pairs):
                if stored_mb > 1000:
                    self.use_new_store()
                    stored_mb = 0
                pairs.append((self.measure(script), self.measure(script, "--checkpoint-dir", self.url)))
                stored_mb += (megabytes := pairs[-1][1]["uploaded_bytes"] / 1e6)
            rows.append([*(min(run["cpu_seconds"] for run in runs) for runs in zip(*pairs, strict=True)), megabytes])
            print_row(query, *rows[-1])
        print_row("All", *map(sum, zip(*rows, strict=True)))

    def test_uploaded_bytes(self):
        self.use_new_store()
        job = self.launch(*LOCAL, script=UPDATES)
        print(f"\n| Changed keys of {KEYS:,} | Uploaded kB |\n|---|---|")
        before = 0
        for number, keys in enumerate([KEYS, 0, KEYS // 1000, KEYS // 100, KEYS // 10], 1):
            lines = [f"{key},{number}\n" for key in self.chance.sample(range(KEYS), keys)]
            (self.folder / "new").write_text("".join(lines) + f"{-number},-1\n")
            (self.folder / "new").rename(self.folder / f"in/{number}")
            self.await_text(job, f"+I[{-number},")
            for _ in range(3 if keys == KEYS else 1):  # a full checkpoint follows the load
                self.await_upload(job)
            uploaded = self.status()["upload"]["bytes"]
            print(f"| {keys:,} | {(uploaded - before) / 1000:,.0f} |")
            before = uploaded


def print_row(name, local, uploading, megabytes):
    print(f"| {name} | {local:.2f} | {uploading:.2f} | {uploading / local - 1:.1%} | {megabytes:.0f} |", flush=True)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--queries", default=",".join(f"q{number}" for number in range(24)))
    parser.add_argument("--events", type=int, default=3_000_000)
    parser.add_argument("--source", choices=["json", "generator"], default="json", help="json, as in sql_peers.py, by default")
    parser.add_argument("--interval", default="1s")
    parser.add_argument("--pairs", type=int, default=2)
    options, tests = parser.parse_known_args()
    unittest.main(argv=[sys.argv[0], *tests], verbosity=0)
