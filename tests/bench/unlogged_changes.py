#!/usr/bin/env python3
"""Compares a SUM over mysql-cdc on Weir and on Flink CDC after changes that the log does not list, and measures the cost of following them.

The server and Flink are those of mysql_peers.py. The row with the ID 0 ends a job by making its query fail.

Both engines have their default settings. The costs include Weir's startup.
"""

import argparse
import os
import re
import subprocess
import tempfile
import threading
import time
from contextlib import ExitStack
from pathlib import Path

import kafka
from connector_peers import Flink, Weir, compare
from mysql_peers import PASSWORD, TRANSACTION_ROWS, Server, changes_among

CHANGES = {
    "TRUNCATE and reload": "TRUNCATE t; INSERT INTO t VALUES (1, 1, 70)",
    "cascade": "DELETE FROM p WHERE id = 2",
    "table swap": "CREATE TABLE g LIKE t; INSERT INTO g SELECT id, p, n + 1 FROM t; RENAME TABLE t TO o, g TO t; DROP TABLE o",
}
VALUE = "IF(id = 0, CAST(CONCAT('last row ', CAST(id AS STRING)) AS INT), n)"
LAST_ROW = "INSERT INTO t VALUES (0, 1, 0)"
SETTLING_S = 8  # in which an engine takes several checkpoints


def prepare(server, work, query, options="", foreign_key=""):
    server.run(f"""DROP TABLE IF EXISTS t, p; CREATE TABLE p (id INT PRIMARY KEY); INSERT INTO p VALUES (1), (2);
        CREATE TABLE t (id INT PRIMARY KEY, p INT, n INT {foreign_key}); INSERT INTO t VALUES (1, 1, 30), (2, 2, 60)""")
    (work / "job.sql").write_text(f"""SET 'parallelism.default' = '1'; SET 'execution.checkpointing.interval' = '1s';
        SET 'restart-strategy.type' = 'none'; SET 'execution.checkpointing.dir' = '{Path(tempfile.mkdtemp(dir=work)).as_uri()}';
        CREATE TABLE t (id INT, p INT, n INT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'mysql-cdc', 'hostname' = '127.0.0.1',
          'port' = '{server.port}', 'username' = 'weir', 'password' = '{PASSWORD}', 'database-name' = 'shop', 'table-name' = 't',
          'server-time-zone' = 'UTC', 'jdbc.properties.useSSL' = 'false' {options});
        CREATE TABLE printed (n INT) WITH ('connector' = 'print'); INSERT INTO printed {query};""")
    return work / "job.sql"


def sum_after(change, engine, server, work):
    """Returns the engine's sum and the database's."""
    script = prepare(server, work, f"SELECT SUM({VALUE}) FROM t", foreign_key=", FOREIGN KEY (p) REFERENCES p (id) ON DELETE CASCADE")
    with ExitStack() as stack:
        engine.lines = []
        if isinstance(engine, Flink):
            reader = threading.Thread(target=engine.seconds, args=[script])
        else:
            process = kafka.start(stack, [*engine.command, script], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
            reader = threading.Thread(target=lambda: engine.lines.extend(process.stdout))
        reader.start()
        while reader.is_alive() and not any("[90]" in line for line in engine.lines):
            time.sleep(0.5)
        time.sleep(SETTLING_S)
        server.run(change)
        time.sleep(SETTLING_S)
        sums = re.sub(r"\D", "", list(changes_among(engine.lines))[-1]), server.run("SELECT SUM(n) FROM t").strip()
        server.run(LAST_ROW)
        reader.join()
    return sums


def seconds_per_change(policy, weir, server, work, inserts):
    """Of the inserted rows, a half is updated and a tenth is deleted."""
    script = prepare(server, work, f"SELECT {VALUE} FROM t WHERE id + p < 3", f", 'scan.unlogged-changes' = '{policy}'")
    with subprocess.Popen([*weir.command, script], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        next(changes_among(process.stdout))
        steps = """INSERT INTO t SELECT step + {0}, 1, step FROM steps; UPDATE t SET n = n + 1 WHERE id > {0} AND id % 2 = 0;
            DELETE FROM t WHERE id > {0} AND id % 10 = 1;"""
        server.run("".join(steps.format(first) for first in range(10, inserts + 10, TRANSACTION_ROWS)) + LAST_ROW)
        usage = os.wait4(process.pid, 0)[2]
    return (usage.ru_utime + usage.ru_stime) / (inserts * 1.6)


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--rows", type=int, default=300_000, help="inserted while the cost is measured")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--weir", type=Path, metavar="PROGRAM", help="default: build/bin/weir, which is built first")
    options = parser.parse_args()
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        weir, server = Weir(options.weir), Server(stack, work)
        policies = {policy: policy for policy in ("warn", "follow")}
        cost = compare("sum", policies, options.rounds, lambda policy: seconds_per_change(policy, weir, server, work, options.rows))
        print(f"per change: {cost}", flush=True)
        flink = Flink(stack, "cdc")
        for name, change in CHANGES.items():
            (ours, wanted), (theirs, _) = (sum_after(change, engine, server, work) for engine in (weir, flink))
            print(f"{name}: the database {wanted}, Weir {ours}, Flink CDC {theirs}", flush=True)


if __name__ == "__main__":
    main()
