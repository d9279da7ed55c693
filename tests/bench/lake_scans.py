#!/usr/bin/env python3
"""Scans of a Delta and an Iceberg table of 20 commits, on Weir and on the libraries that wrote them, delta-rs and PyIceberg.

The figures are processor milliseconds: the median of several rounds, and their range. Weir's time for a query is what one more statement
adds to a script, including planning and reading the metadata. Its startup is a process that loads the connector and explains a
query. The libraries are already loaded.

A second table shows how the time to read an upsert table grows with its number of commits, each of which adds a delete file.
"""

import argparse
import json
import os
import random
import resource
import statistics
import subprocess
import sys
import tempfile
from functools import partial
from itertools import pairwise
from pathlib import Path

from peers import ROOT
from peers_report import markdown

COMMITS = 20
REPEATS = 4  # of a query, to separate its time from the startup
UPSERT_ROWS = 20  # in each commit


def processor_seconds():
    return sum(usage.ru_utime + usage.ru_stime for usage in map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)))


def measure(run):
    before = processor_seconds()
    run()
    return processor_seconds() - before


def summary(seconds):
    return f"{1000 * statistics.median(seconds):.0f} ({1000 * min(seconds):.0f} to {1000 * max(seconds):.0f})"


def run_script(weir, script):
    return subprocess.check_output([weir, "sql", "--quiet", "--parallelism", "1"], input=script, text=True).splitlines()


def query(condition):
    return f"SELECT city, SUM(cents) AS cents_sum FROM t WHERE {condition} GROUP BY city"


def on_weir(weir, peer, condition, times=1):
    table = f"CREATE TABLE t (id BIGINT, city STRING, cents BIGINT) WITH ({peer.options});"
    return run_script(
        weir, f"SET 'execution.runtime-mode' = 'batch'; {table}" + (f"{query(condition)};" * times or "EXPLAIN SELECT id FROM t;")
    )


def printed(sums):
    return [f"+I[{city}, {cents}]" for city, cents in zip(sums["city"].to_pylist(), sums["cents_sum"].to_pylist(), strict=True)]


def on_delta_rs(peer, condition):
    return printed(peer.library.QueryBuilder().register("t", peer.table).execute(query(condition)).read_all())


def on_pyiceberg(peer, condition):
    return printed(peer.table.scan(condition, ("city", "cents")).to_arrow().group_by("city").aggregate([("cents", "sum")]))


def compare(ours, theirs, rounds):
    """Returns the times of Weir's startup, Weir's query and the library's query."""
    if sorted(ours()) != sorted(theirs()):
        sys.exit("the rows differ from those of the library")
    times = []
    for _ in range(rounds):
        once = measure(ours)
        each = (measure(partial(ours, times=1 + REPEATS)) - once) / REPEATS
        times.append((measure(partial(ours, times=0)), each, measure(theirs)))
    return map(summary, zip(*times, strict=True))


def scans(options):
    from lake_writers import DeltaPeer, IcebergPeer
    from wheels import wheel

    lines, step = [], options.rows // COMMITS
    values = "i AS id, 'city ' || hash(i, 1) % 50 AS city, (hash(i, 2) % 100000)::BIGINT AS cents"
    for name, kind, on_library in [("delta-rs", DeltaPeer, on_delta_rs), ("PyIceberg", IcebergPeer, on_pyiceberg)]:
        with tempfile.TemporaryDirectory() as folder:
            peer = kind(Path(folder) / "db/t")
            for first in range(0, options.rows, step):
                peer.append(wheel("duckdb").sql(f"SELECT {values} FROM range({first}, {first + step}) numbers (i)"))
            for title, condition in {"Sum by one of 50 strings": "true", "One id": f"id = {options.rows // 3}"}.items():
                ours, theirs = partial(on_weir, options.weir, peer, condition), partial(on_library, peer, condition)
                lines.append([title, name, *compare(ours, theirs, options.rounds)])
    return markdown(["Query", "Library", "Weir's startup, ms", "Weir's query, ms", "Library, ms"], lines)


def upserts(options):
    """The keys are random, so statistics exclude almost no file. The times include the startup."""
    from lake_writers import iceberg_options

    lines, chance, keys = [], random.Random(1), set()
    with tempfile.TemporaryDirectory() as folder:
        place = Path(folder) / "db/t"
        settings = (
            "'write.upsert.enabled' = 'true', 'history.expire.max-snapshot-age-ms' = '1', 'history.expire.min-snapshots-to-keep' = '2'"
        )
        settings += ", 'write.metadata.delete-after-commit.enabled' = 'true'"
        table = f"CREATE TABLE t (id BIGINT PRIMARY KEY NOT ENFORCED, n INT) WITH ({iceberg_options(place)}, {settings});"
        for done, commits in pairwise([0, *options.upserts]):
            batches = [chance.sample(range(UPSERT_ROWS * options.upserts[-1]), UPSERT_ROWS) for _ in range(done, commits)]
            keys.update(*batches)
            rows = (", ".join(f"({key}, {n})" for key in batch) for n, batch in enumerate(batches, done))
            run_script(options.weir, table + "".join(f"INSERT INTO t VALUES {values};" for values in rows))
            snapshot = partial(run_script, options.weir, f"SET 'execution.runtime-mode' = 'batch'; {table} SELECT COUNT(n) FROM t;")
            if snapshot() != [f"+I[{len(keys)}]"]:
                sys.exit("the upsert table has a wrong number of rows")
            version = (place / "metadata/version-hint.text").read_text().strip()
            parent = json.loads((place / f"metadata/v{version}.metadata.json").read_text())["snapshots"][-1]["parent-snapshot-id"]
            hint = f"OPTIONS('scan.changelog' = 'true', 'start-snapshot-id' = '{parent}')"
            changes = partial(run_script, options.weir, f"{table} SELECT * FROM t /*+ {hint} */;")
            lines.append([str(commits), *(summary([measure(run) for _ in range(options.rounds)]) for run in (snapshot, changes))])
    return markdown(["Commits", "Snapshot, ms", "Changelog of the last commit, ms"], lines)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--upserts", type=int, nargs="*", default=[125, 500, 2000], help="ascending numbers of commits")
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--weir", type=Path, default=ROOT / "build/bin/weir")
    options = parser.parse_args()
    os.environ["WEIR"] = str(options.weir)
    sys.path.append(str(ROOT / "tests/sql"))
    print(scans(options), upserts(options), sep="\n")


if __name__ == "__main__":
    main()
