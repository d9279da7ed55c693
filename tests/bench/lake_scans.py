#!/usr/bin/env python3
"""Scans of a Delta and an Iceberg table of 20 commits, on Weir and on the libraries that wrote them, delta-rs and PyIceberg.

The figures are the least processor seconds of several rounds. Weir's include the start of its process; the libraries are already loaded.
"""

import argparse
import os
import resource
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

from peers import ROOT
from peers_report import markdown

COMMITS = 20


def processor_seconds():
    return sum(usage.ru_utime + usage.ru_stime for usage in map(resource.getrusage, (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)))


def measure(run, rounds):
    seconds = []
    for _ in range(rounds):
        before = processor_seconds()
        rows = run()
        seconds.append(processor_seconds() - before)
    return sorted(rows), f"{min(seconds):.3f}"


def query(condition):
    return f"SELECT city, SUM(cents) AS cents_sum FROM t WHERE {condition} GROUP BY city"


def on_weir(weir, peer, condition):
    table = f"CREATE TABLE t (id BIGINT, city STRING, cents BIGINT) WITH ({peer.options});"
    script = f"SET 'execution.runtime-mode' = 'batch'; {table} {query(condition)};"
    return subprocess.check_output([weir, "sql", "--quiet", "--parallelism", "1"], input=script, text=True).splitlines()


def printed(sums):
    return [f"+I[{city}, {cents}]" for city, cents in zip(sums["city"].to_pylist(), sums["cents_sum"].to_pylist(), strict=True)]


def on_delta_rs(peer, condition):
    return printed(peer.library.QueryBuilder().register("t", peer.table).execute(query(condition)).read_all())


def on_pyiceberg(peer, condition):
    return printed(peer.table.scan(condition, ("city", "cents")).to_arrow().group_by("city").aggregate([("cents", "sum")]))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rows", type=int, default=10_000_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--weir", type=Path, default=ROOT / "build/bin/weir")
    options = parser.parse_args()
    os.environ["WEIR"] = str(options.weir)
    sys.path.append(str(ROOT / "tests/sql"))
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
                found, ours = measure(partial(on_weir, options.weir, peer, condition), options.rounds)
                wanted, theirs = measure(partial(on_library, peer, condition), options.rounds)
                if found != wanted:
                    sys.exit(f"{title}: the rows differ from those of {name}")
                lines.append([title, name, ours, theirs])
    print(markdown(["Query", "Library", "Weir, s", "Library, s"], lines))


if __name__ == "__main__":
    main()
