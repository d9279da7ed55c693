#!/usr/bin/env python3
"""The connector mysql-cdc on Weir and on Flink CDC. Run by deploy/test --bench peers --mysql.

Both engines read a narrow table and one with every column type from MySQL 8.0, as a snapshot and from the binary log. They must first
print equal rows. Then they run the same scripts in turns into a blackhole, at parallelism 1 with a checkpoint every second. They share
the last core, and the server has the first. A round reads a large and a small input, so that the difference in processor time excludes
startup and planning. Flink stays in one process, which two runs warm up for each case.

A log has no end, so its last row makes the query fail. Flink CDC 3.5 cannot read MySQL 8.4.

It needs a JDK, Maven and micromamba.
"""

import argparse
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from contextlib import ExitStack
from itertools import islice
from pathlib import Path

import kafka
from connector_peers import Flink, Weir, compare
from peers import ROOT, Failure, call

PASSWORD = "benchmark"
CHECKED_ROWS = 1000
TRANSACTION_ROWS = 100
MOMENT = "TIMESTAMP '2024-01-01 00:00:00' + INTERVAL i * 1234567 MICROSECOND"
SHAPES = [
    "LINESTRING(0 0, 1.5 2)",
    "POLYGON((0 0, 4 0, 4 4, 0 0))",
    "MULTIPOINT(1 1, 2 2)",
    "MULTILINESTRING((0 0, 1 1), (2 2, 3 3))",
    "MULTIPOLYGON(((0 0, 4 0, 4 4, 0 0)), ((5 5, 6 5, 6 6, 5 5)))",
    "GEOMETRYCOLLECTION(POINT(1 1), LINESTRING(0 0, 1 1))",
]
# The type in MySQL, the type in the script, and the value in row i. Each table also has the key `id`.
NARROW = [
    ("INT", "INT", "i * 7919 % 100000"),
    ("VARCHAR(40)", "STRING", "CONCAT('Product ', i % 5000)"),
    ("DECIMAL(12, 2)", "DECIMAL(12, 2)", "i % 99991 / 100 - 20"),
    ("DATETIME(3)", "TIMESTAMP(3)", MOMENT),
]
WIDE = [
    *NARROW,
    ("BOOLEAN", "BOOLEAN", "i % 2"),
    ("TINYINT", "TINYINT", "i % 256 - 128"),
    ("TINYINT UNSIGNED", "SMALLINT", "i % 256"),
    ("SMALLINT", "SMALLINT", "i * 97 % 65536 - 32768"),
    ("SMALLINT UNSIGNED", "INT", "i * 97 % 65536"),
    ("MEDIUMINT", "INT", "NULLIF(i % 7, 0) * -1000000"),
    ("MEDIUMINT UNSIGNED", "INT", "16777215 - i % 1000"),
    ("INT UNSIGNED", "BIGINT", "4294967295 - i"),
    ("BIGINT UNSIGNED", "DECIMAL(20, 0)", "18446744073709551615 - i"),
    ("FLOAT", "FLOAT", "i % 9973 / 10"),  # Flink's snapshot has only six digits
    ("DOUBLE", "DOUBLE", "i / 7e0"),
    ("DECIMAL(38, 10)", "DECIMAL(38, 10)", "i * 123456789012.0123456789"),
    ("DECIMAL(65, 5)", "STRING", "i * -1234567890123456789012345678901234567890.12345"),
    ("BIT(1)", "BOOLEAN", "i % 2"),
    ("BIT(12)", "BYTES", "i % 4096"),
    ("YEAR", "INT", "1901 + i % 255"),
    ("DATE", "DATE", "DATE '1960-01-01' + INTERVAL i * 31 % 30000 DAY"),
    ("TIME(3)", "TIME(3)", "SEC_TO_TIME(i * 61.125 % 86400)"),
    ("DATETIME(6)", "TIMESTAMP(6)", MOMENT),
    ("TIMESTAMP(3)", "TIMESTAMP_LTZ(3)", MOMENT),
    ("CHAR(8)", "STRING", "HEX(i)"),
    ("VARCHAR(40) CHARSET latin1", "STRING", "CONCAT('Größe ', i)"),
    ("TEXT", "STRING", "CONCAT('東京 🥐 ', MD5(i))"),
    ("BINARY(4)", "BYTES", "LEFT(MD5(i), i % 5)"),
    ("VARBINARY(16)", "BYTES", "UNHEX(MD5(i))"),
    ("BLOB", "BYTES", "UNHEX(SHA1(i))"),
    ("ENUM('placed', 'paid', 'shipped')", "STRING", "i % 3 + 1"),
    ("SET('a', 'b', 'c')", "ARRAY<STRING>", "i % 7 + 1"),
    ("JSON", "STRING", "JSON_OBJECT('n', i, 'tags', JSON_ARRAY('x', TRUE, 1.5e0))"),
    ("POINT", "STRING", "IF(i % 100 = 0, POINT(i, 0.5), NULL)"),  # spatial values are rare, so that they do not dominate Flink's time
    ("GEOMETRY", "STRING", f"ST_GeomFromText(ELT(i % 600, {', '.join(map(repr, SHAPES))}))"),
]
TABLES = {"narrow": (NARROW, 1), "wide": (WIDE, 5)}  # with the divisor of the number of rows


class Server:
    def __init__(self, stack, work):
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        settings = ["--default-time-zone=+00:00", "--innodb-buffer-pool-size=1G", "--innodb-redo-log-capacity=512M"]
        command = kafka.on_core(0, ["bash", ROOT / "tests/connectors/mysql/server.sh", work, self.port, *settings])
        process = kafka.start(stack, command, env=os.environ | {"MYSQL_PWD": PASSWORD, "WEIR_MYSQL": "8.0"}, stderr=subprocess.DEVNULL)
        login = f"-h127.0.0.1 -P{self.port} -uweir -p{PASSWORD}"
        self.client = f"mariadb --no-defaults -NB --skip-ssl --default-character-set=utf8mb4 {login} shop".split()
        while subprocess.run(self.client, input=b"", capture_output=True, check=False).returncode != 0:
            if process.poll() is not None:
                raise Failure("MySQL does not start")
            time.sleep(0.5)
        self.run(f"CREATE TABLE steps (step BIGINT); INSERT INTO steps VALUES {', '.join(f'({n + 1})' for n in range(TRANSACTION_ROWS))}")

    def run(self, statements):
        return call(self.client, input=statements)


class Input:
    """A table and its part of the log. Of the inserted rows, a half is updated and a tenth is deleted."""

    def __init__(self, server, kind, inserts):
        self.server, self.kind, self.name, self.columns = server, kind, f"{kind}_{inserts}", TABLES[kind][0]
        server.run(f"CREATE TABLE {self.name} ({self.declared(0)}, PRIMARY KEY (id)) CHARSET utf8mb4; FLUSH BINARY LOGS")
        self.file, self.offset = server.run("SHOW MASTER STATUS").split()[:2]
        values = ", ".join(value for _, _, value in self.columns)
        firsts = range(0, inserts, TRANSACTION_ROWS)
        server.run(
            "".join(
                f"""INSERT INTO {self.name} SELECT i, {values} FROM (SELECT step + {first} AS i FROM steps) numbers;
                UPDATE {self.name} SET c0 = c0 + 1 WHERE id > {first} AND id % 2 = 0;
                DELETE FROM {self.name} WHERE id > {first} AND id % 10 = 1;"""
                for first in firsts
            )
        )
        server.run(f"INSERT INTO {self.name} (id) VALUES (0); DELETE FROM {self.name} WHERE id = 0")
        self.units = {"snapshot": inserts * 9 // 10, "log": inserts * 16 // 10}  # rows, and changes

    def declared(self, side):
        return ", ".join(["id BIGINT", *(f"c{number} {column[side]}" for number, column in enumerate(self.columns))])

    def script(self, work, phase, sink="blackhole", key="IF(id = 0, CAST(CONCAT('last row ', CAST(id AS STRING)) AS BIGINT), id)"):
        shutil.rmtree(work / "state", ignore_errors=True)
        offset = (
            f"'specific-offset', 'scan.startup.specific-offset.file' = '{self.file}', 'scan.startup.specific-offset.pos' = '{self.offset}'"
        )
        (work / "cdc.sql").write_text(f"""
            SET 'parallelism.default' = '1'; SET 'table.local-time-zone' = 'UTC';
            SET 'execution.checkpointing.interval' = '1s'; SET 'execution.checkpointing.dir' = '{(work / "state").as_uri()}';
            CREATE TABLE captured ({self.declared(1)}, PRIMARY KEY (id) NOT ENFORCED) WITH (
              'connector' = 'mysql-cdc', 'hostname' = '127.0.0.1', 'port' = '{self.server.port}',
              'username' = 'weir', 'password' = '{PASSWORD}',
              'database-name' = 'shop', 'table-name' = '{self.name}', 'server-time-zone' = 'UTC', 'use.legacy.json.format' = 'false',
              'jdbc.properties.useSSL' = 'false', 'scan.startup.mode' = {offset if phase == "log" else "'snapshot'"});
            CREATE TABLE written ({self.declared(1)}) WITH ('connector' = '{sink}');
            INSERT INTO written SELECT {key}, {", ".join(f"c{number}" for number in range(len(self.columns)))} FROM captured;""")
        return work / "cdc.sql"


def changes_among(lines):
    return (line.rstrip("\n") for line in lines if line[:3] in ("+I[", "-U[", "+U[", "-D["))


def first_changes(weir, script, count):
    with ExitStack() as stack:
        process = kafka.start(stack, [*weir.command, script], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        return list(islice(changes_among(process.stdout), count))


def check(table, phase, engines, work):
    count = table.units[phase] + (CHECKED_ROWS // 2 if phase == "log" else 0)  # an update has two rows
    if flink := engines.get("Flink"):
        flink.seconds(table.script(work, phase, "print"))
        theirs = list(changes_among(flink.lines))
    else:
        theirs = first_changes(engines["the other build"], table.script(work, phase, "print", key="id"), count)
    ours = first_changes(engines["Weir"], table.script(work, phase, "print", key="id"), count)
    if phase == "snapshot":
        ours, theirs = sorted(ours), sorted(theirs)
    if ours != theirs or len(ours) != count:
        pair = next(((a, b) for a, b in zip(ours, theirs, strict=False) if a != b), (len(ours), len(theirs)))
        raise Failure(f"{table.name}, {phase}: the rows differ\nWeir:  {pair[0]}\nOther: {pair[1]}")
    return count


def measure(large, small, phase, engines, work, rounds):
    def seconds_per_unit(engine):
        seconds = engine.seconds(large.script(work, phase)) - engine.seconds(small.script(work, phase))
        return seconds / (large.units[phase] - small.units[phase])

    for _ in range(2 if "Flink" in engines else 0):
        engines["Flink"].seconds(large.script(work, phase))
    return compare(f"{large.kind}/{phase}", engines, rounds, seconds_per_unit)


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --mysql", description=__doc__.splitlines()[0])
    parser.add_argument("--tables", nargs="+", choices=TABLES, default=list(TABLES))
    parser.add_argument("--rows", type=int, default=500_000, help="inserted into the large narrow table; the wide one gets a fifth")
    parser.add_argument("--rounds", type=int, default=3, help="with 0, the rows are only compared")
    parser.add_argument("--weir", type=Path, metavar="PROGRAM", help="default: build/bin/weir, which is built first")
    parser.add_argument("--against", type=Path, metavar="PROGRAM", help="another build of Weir to compare with, instead of Flink")
    options = parser.parse_args()
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        engines = {"Weir": Weir(options.weir)}
        engines |= {"the other build": Weir(options.against)} if options.against else {"Flink": Flink(stack, "cdc")}
        server = Server(stack, work)
        for kind in options.tables:
            # The small input comes last, because Weir searches the rest of the log for schema changes when it starts.
            large = options.rounds and Input(server, kind, options.rows // TABLES[kind][1])
            small = Input(server, kind, CHECKED_ROWS)
            for phase, unit in {"snapshot": "row", "log": "change"}.items():
                print(f"{kind}, {phase}: {check(small, phase, engines, work)} equal rows", flush=True)
                if large:
                    print(f"{kind}, {phase}, per {unit}: {measure(large, small, phase, engines, work, options.rounds)}", flush=True)


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --mysql: {failure}")
