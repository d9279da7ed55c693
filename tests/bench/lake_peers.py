#!/usr/bin/env python3
"""Appends and upserts to an Iceberg table, on Weir and on Flink. Run by deploy/test --bench peers --lake.

The engines take turns on one core. They copy a CSV file to a new table of a Hadoop catalog, with Snappy and a checkpoint every second.
Each key has four rows in random places. A round copies a large and a small file, so that the difference in processor time excludes
startup and planning. The case `blackhole` shows the share of reading. Weir reads both tables back and compares all rows.
"""

import argparse
import random
import shutil
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

from connector_peers import Flink, Weir, compare
from peers import Failure, call

SMALL_ROWS = 1000
COLUMNS = "id BIGINT, n BIGINT, city STRING, note STRING, price DECIMAL(9, 2)"
ICEBERG = "'connector' = 'iceberg', 'catalog-name' = 'lake', 'catalog-type' = 'hadoop', 'warehouse' = '{warehouse}'{codec}"
SINKS = {
    "blackhole": f"({COLUMNS}) WITH ('connector' = 'blackhole')",
    "append": f"({COLUMNS}) WITH ({ICEBERG})",
    "partitioned": f"({COLUMNS}) PARTITIONED BY (city) WITH ({ICEBERG})",
    "upsert": f"({COLUMNS}, PRIMARY KEY (id) NOT ENFORCED) WITH ({ICEBERG}, 'write.upsert.enabled' = 'true')",
}


def generate(file, rows):
    """Returns the sorted rows that each case must store."""
    keys = [n // 4 for n in range(rows)]
    random.Random(1).shuffle(keys)
    lines = [f"{key},{n},city {key % 10},order {n * 2654435761 % 2**40:x},{n % 9973}.25" for n, key in enumerate(keys)]
    file.write_text("\n".join(lines) + "\n")
    return dict.fromkeys(["append", "partitioned"], sorted(lines)) | {"upsert": sorted(dict(zip(keys, lines, strict=True)).values())}


def copy(engine, case, file):
    out, script = file.with_name("out"), file.with_name("copy.sql")
    shutil.rmtree(out, ignore_errors=True)
    codec = ", 'write.parquet.compression-codec' = 'snappy'" if isinstance(engine, Flink) else ""
    script.write_text(f"""SET 'parallelism.default' = '1'; SET 'execution.checkpointing.interval' = '1s';
        SET 'execution.checkpointing.dir' = '{out.as_uri()}/state';
        CREATE TABLE given ({COLUMNS}) WITH ('connector' = 'filesystem', 'path' = '{file}', 'format' = 'csv');
        CREATE TABLE copied {SINKS[case].format(warehouse=out, codec=codec)};
        INSERT INTO copied SELECT * FROM given;""")
    return engine.seconds(script)


def stored_rows(weir, work):
    table = f"CREATE TABLE copied {SINKS['append'].format(warehouse=work / 'out', codec='')};"
    printed = call(weir.command, input=f"{table} TABLE copied;")
    return sorted(line.partition("+I[")[2][:-1].replace(", ", ",") for line in printed.splitlines())


def measure(engines, case, work, expected, options):
    def seconds_per_row(engine):
        return (copy(engine, case, work / "large") - copy(engine, case, work / "small")) / (options.rows - SMALL_ROWS)

    for name, engine in engines.items():
        for _ in range(2 if isinstance(engine, Flink) else 1):  # warms Flink up
            copy(engine, case, work / "large")
        if expected and (found := stored_rows(engines["Weir"], work)) != expected:
            different = sorted({*found} ^ {*expected})[:3]
            raise Failure(f"{case}: {name} wrote {len(found)} rows for {len(expected)}; missing or wrong: {different}")
    return compare(case, engines, options.rounds, seconds_per_row) + (f"; {len(expected)} equal rows" if expected else "")


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --lake", description=__doc__.splitlines()[0])
    parser.add_argument("--cases", nargs="+", choices=SINKS, default=list(SINKS))
    parser.add_argument("--rows", type=int, default=2_000_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--weir", type=Path, metavar="PROGRAM", help="default: build/bin/weir, which is built first")
    parser.add_argument("--against", type=Path, metavar="PROGRAM", help="another build of Weir to compare with, instead of Flink")
    options = parser.parse_args()
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        engines = {"Weir": Weir(options.weir)}
        engines |= {"the other build": Weir(options.against)} if options.against else {"Flink": Flink(stack, "iceberg")}
        generate(work / "small", SMALL_ROWS)
        expected = generate(work / "large", options.rows)
        for case in options.cases:
            print(f"{case}, per row: {measure(engines, case, work, expected.get(case), options)}", flush=True)


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --lake: {failure}")
