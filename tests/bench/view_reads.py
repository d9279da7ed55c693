#!/usr/bin/env python3
"""Reads of a materialized view against reads of a PostgreSQL table with the same rows, in processor time of all server processes.

pgbench sends the queries over one TCP connection. PostgreSQL has B-tree indexes on id and on name. Both servers must give the same answers.

A query with an aggregate other than COUNT is planned at each execution and computed outside the tasks, so selective ones favor PostgreSQL.
"""

import argparse
import contextlib
import ctypes
import os
import signal
import socket
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ENVIRONMENT = os.environ | {"PGPASSWORD": "benchmark"}
COLUMNS = "(id BIGINT, grp INT, name VARCHAR(40), price DECIMAL(10, 2))"
SCRIPT = """
CREATE TABLE t {columns} WITH ('connector' = 'filesystem', 'path' = '{folder}', 'format' = 'csv', 'source.monitor-interval' = '1 h');
CREATE MATERIALIZED VIEW v AS SELECT id, MAX(grp) AS grp, MAX(name) AS name, MAX(price) AS price FROM t GROUP BY id;
"""
# The query, pgbench's protocol, and the number of executions in a round.
CASES = [
    ("SELECT * FROM v WHERE id = :id", "simple", 5000),
    ("SELECT * FROM v WHERE id = :id", "extended", 5000),
    ("SELECT * FROM v WHERE id = :id", "prepared", 5000),
    ("SELECT * FROM v WHERE name = 'name :id'", "simple", 5000),
    ("SELECT * FROM v WHERE id BETWEEN :id AND :near", "prepared", 3000),
    ("SELECT 1", "simple", 5000),
    ("SELECT count(*) FROM v", "simple", 30),
    ("SELECT count(*) FROM v WHERE price > 500", "simple", 10),
    ("SELECT grp, sum(price) FROM v GROUP BY grp", "simple", 5),
    ("SELECT count(*) FROM v WHERE name LIKE '%777%'", "simple", 5),
    ("SELECT price * 2, upper(name) FROM v WHERE id = :id", "prepared", 1000),
    ("SELECT * FROM v WHERE id BETWEEN :id AND :far", "prepared", 30),
    ("SELECT * FROM v ORDER BY id DESC LIMIT 10", "simple", 300),
    ("SELECT * FROM v WHERE name > 'name :id' ORDER BY name LIMIT 20", "simple", 100),
    ("SELECT * FROM public.v WHERE v.id = ANY('{:id,:near}'::int8[])", "simple", 3000),
    ("SELECT sum(price) FROM v WHERE id BETWEEN :id AND :near", "prepared", 300),
]


def call(*words):
    return subprocess.run([str(word) for word in words], env=ENVIRONMENT, check=True, text=True, capture_output=True).stdout


def psql(url, statement):
    return sorted(call("psql", "-XAtq", url, "-c", statement).splitlines())


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as free:
        return f"127.0.0.1:{free.getsockname()[1]}"


def wait_until(condition):
    for _ in range(600):
        with contextlib.suppress(subprocess.CalledProcessError):
            if condition():
                return
        time.sleep(0.2)
    raise SystemExit("a server does not become ready")


def start(stack, ending, *words):
    process = stack.enter_context(subprocess.Popen([str(word) for word in words], env=ENVIRONMENT, stderr=subprocess.DEVNULL))
    stack.callback(process.send_signal, ending)
    return process.pid


def processor_seconds(processes):
    """Includes all descendants. Those that have ended are known only to a clock tick."""
    stats = {}
    for file in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            stats[int(file.parent.name)] = file.read_text().rpartition(") ")[2].split()
    seconds, clock, left = 0, ctypes.c_int(), list(processes)
    while left:
        process = left.pop()
        left += [child for child, fields in stats.items() if int(fields[1]) == process]
        seconds += (int(stats[process][13]) + int(stats[process][14])) / os.sysconf("SC_CLK_TCK")
        if ctypes.CDLL(None).clock_getcpuclockid(process, ctypes.byref(clock)) == 0:
            seconds += time.clock_gettime(clock.value)
    return seconds


def start_weir(stack, folder, options):
    addresses = [(free_address(), free_address(), free_address()) for _ in range(options.nodes)]
    first, http, port = addresses[0]
    nodes = []
    for i, (listen, own_http, own_port) in enumerate(addresses):
        words = ["--data", folder / f"node{i}", "--listen", listen, "--http", own_http, "--postgres", own_port]
        words += ["--slots", -(-options.parallelism // options.nodes), *(["--join", first] if i else [])]
        nodes.append(start(stack, signal.SIGKILL, options.weir, "node", *words))
    wait_until(lambda: call(options.weir, "nodes", "--node", http).count(" up ") == options.nodes)
    (folder / "view.sql").write_text(SCRIPT.format(columns=COLUMNS, folder=folder / "rows"))
    call(options.weir, "submit", folder / "view.sql", "--node", http, "--parallelism", options.parallelism)
    url = f"postgresql://weir@{port}/weir"
    wait_until(lambda: psql(url, "SELECT count(*) FROM v") == [str(options.rows)])
    return url, nodes


def start_postgres(stack, folder):
    address, data = free_address(), stack.enter_context(tempfile.TemporaryDirectory())
    script = ROOT / "tests/connectors/postgres/server.sh"
    server = start(stack, signal.SIGQUIT, "bash", script, data, address.split(":")[1], "-c", "shared_buffers=512MB")
    url = f"postgresql://weir@{address}/postgres"
    wait_until(lambda: psql(url, "SELECT 1"))
    loading = f"CREATE UNLOGGED TABLE v {COLUMNS}", f"\\copy v FROM '{folder}/rows/1.csv' CSV"
    for statement in *loading, "ALTER TABLE v ADD PRIMARY KEY (id)", "CREATE INDEX ON v (name)", "VACUUM ANALYZE v":
        psql(url, statement)
    return url, [server]


def milliseconds_per_query(server, script, protocol, count):
    """A round that is too short to measure is repeated with more queries."""
    url, processes = server
    before = processor_seconds(processes)
    call("pgbench", "--no-vacuum", "--file", script, "--protocol", protocol, "--transactions", count, url)
    time.sleep(0.1)  # the session's process ends
    seconds = processor_seconds(processes) - before
    return 1000 * seconds / count if seconds > 0.15 else milliseconds_per_query(server, script, protocol, 4 * count)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--weir", default=os.environ.get("WEIR", ROOT / "build/bin/weir"))
    parser.add_argument("--only", default="", help="a part of the queries to run")
    for name, default in ("rows", 1_000_000), ("rounds", 3), ("nodes", 1), ("parallelism", 2):
        parser.add_argument(f"--{name}", type=int, default=default)
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        (folder / "rows").mkdir()
        (folder / "rows/1.csv").write_text("".join(f"{i},{i % 1000},name {i},{i * 7919 % 997}.25\n" for i in range(options.rows)))
        servers = start_weir(stack, folder, options), start_postgres(stack, folder)
        print("| Query | Protocol | Weir, ms | PostgreSQL, ms |\n|---|---|---|---|")
        for query, protocol, count in (case for case in CASES if options.only in case[0]):
            sample = query.replace(":id", "77").replace(":near", "87").replace(":far", "5077")
            if len({tuple(psql(url, sample)) for url, _ in 3 * servers}) != 1:
                raise SystemExit(f"the answers differ: {sample}")
            script = folder / "query.sql"
            script.write_text(f"\\set id random(0, {options.rows - 1})\n\\set near :id + 10\n\\set far :id + 5000\n{query};\n")
            rounds = [[milliseconds_per_query(server, script, protocol, count) for server in servers] for _ in range(options.rounds)]
            cells = (f"{statistics.median(times):.3g} ({min(times):.3g} to {max(times):.3g})" for times in zip(*rounds, strict=True))
            print(f"| `{query}` | {protocol} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
