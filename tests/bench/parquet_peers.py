#!/usr/bin/env python3
"""Scans of one Parquet file, on Weir in batch mode and on DuckDB. Run by deploy/test --bench peers --parquet.

The file has seven columns and 23 days of events in the order of their time. Both pyarrow and DuckDB write it, with their default settings.
The engines are measured as in tpc_peers.py, so Weir's figure includes the start of its process. The last query shows how long that takes.
"""

import argparse
import subprocess
import sys
import tempfile
from pathlib import Path

from peers import ROOT
from peers_report import markdown
from tpc.suites import Suite
from tpc_peers import measure
from wheels import made_once, wheel

COLUMNS = {
    "id": ("BIGINT", "i"),
    "ts": ("TIMESTAMP(3)", "TIMESTAMP '2025-05-01' + to_milliseconds(i * 23 * 86400000 // {rows})"),
    "customer": ("BIGINT", "(hash(i, 1) % 1000000)::BIGINT"),
    "city": ("VARCHAR", "'city ' || hash(i, 2) % 50"),
    "price": ("DECIMAL(9, 2)", "(hash(i, 3) % 100000 / 100)::DECIMAL(9, 2)"),
    "score": ("DOUBLE", "CASE WHEN hash(i, 4) % 20 > 0 THEN hash(i, 5) % 1000000007 / 1000000007 END"),
    "note": ("VARCHAR", "'order ' || left(md5(i::VARCHAR), 12)"),
}
# DuckDB can answer MIN, MAX and COUNT of a whole column from the footer, so the first query has a filter that every row passes.
QUERIES = {
    "All columns": "SELECT MAX(id), COUNT(ts), MIN(customer), MAX(city), SUM(price), SUM(score), MAX(note) FROM events "
    "WHERE MOD(id, 7) < 7",
    "Sum by one of 50 strings": "SELECT city, SUM(price) FROM events GROUP BY city",
    "One hour": "SELECT COUNT(*), SUM(price), MAX(note) FROM events "
    "WHERE ts >= TIMESTAMP '2025-05-12 08:00:00' AND ts < TIMESTAMP '2025-05-12 09:00:00'",
    "No row": "SELECT COUNT(*) FROM events WHERE id < 0",
}


def generate(folder, rows):
    values = ", ".join(f"{value.format(rows=rows)} AS {name}" for name, (_, value) in COLUMNS.items())
    events = wheel("duckdb").sql(f"SELECT {values} FROM range({rows}) numbers (i)")
    for writer in ("pyarrow", "DuckDB"):
        (folder / writer).mkdir(parents=True)
    events.write_parquet(str(folder / "DuckDB/events.parquet"))
    parquet = wheel("pyarrow.parquet")
    parquet.write_table(parquet.read_table(folder / "DuckDB/events.parquet"), folder / "pyarrow/events.parquet")


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --parquet", description=__doc__)
    parser.add_argument("--rows", type=int, default=4_000_000)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--weir", type=Path, help="the binary to measure; by default build/bin/weir is built")
    parser.add_argument("--weir-options", default="", help="more options for weir sql")
    options = parser.parse_args()
    if options.weir is None:
        subprocess.run(["bash", ROOT / "deploy/build", "weir"], check=True)
        options.weir = ROOT / "build/bin/weir"

    folder = made_once(f"parquet-events-{options.rows}", lambda folder: generate(folder, options.rows))
    tables = {"events": [(name, kind) for name, (kind, _) in COLUMNS.items()]}
    lines = []
    with tempfile.TemporaryDirectory() as work:
        options.work = Path(work)
        for title, query in QUERIES.items():
            for writer in ("pyarrow", "DuckDB"):
                lines.append([title, writer, *measure(Suite(folder / writer, tables, {}), query, options)[1]])
                print(*lines[-1], sep="  ", file=sys.stderr)
    print(markdown(["Query", "Written by", "Weir, s", "DuckDB, s", "Weir to DuckDB", "Weir, MiB"], lines))


if __name__ == "__main__":
    main()
