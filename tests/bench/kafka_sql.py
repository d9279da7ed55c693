#!/usr/bin/env python3
"""Two SQL pipelines from Kafka, on Weir and on Flink SQL. Run by deploy/test --bench peers --kafka.

  copy   Kafka -> SQL -> Kafka: converts the price of JSON bids. Both engines must write the same messages to the same partitions.
  join   Debezium -> join -> PostgreSQL: joins the changes of orders and customers. Both tables must equal a join computed here.

The engines run the same scripts (kafka-sql/) in turns, at parallelism 1 with a checkpoint every second. They share the last core, and
the servers have the first. A round reads a large and a small input: the difference in the engine's processor time is free of start-up
and planning. Flink stays in one process, which two runs warm up.

On a shared machine, rounds differ by more than two builds do. With --together, both builds run at the same time, so that the machine's
speed affects them equally. Each has half a core and half as frequent checkpoints, and only their ratio is meaningful.

Flink has object reuse, producer batches of 1 MB, JDBC batches of 10,000 rows, and no upsert materializer.
"""

import argparse
import hashlib
import itertools
import os
import random
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from statistics import median

import kafka
import peers
import samples
import sql_peers
from peers import ROOT, Failure, call

SCRIPTS = ROOT / "tests/bench/kafka-sql"
PIPELINES = ["copy", "join"]
PASSWORD = "benchmark"
TARGETS = itertools.count()
CITIES = ["Lisbon", "Oslo", "Zürich", "Kraków", "Dublin", "Valencia", "Turin", "Ghent"]
STATUSES = ["placed", "paid", "shipped", "delivered"]
ORDER = '{"id":%d,"customer_id":%d,"product":"%s","quantity":%d,"amount":%s,"status":"%s","ordered_at":"%s"}'
CUSTOMER = '{"id":%d,"name":"%s","email":"%s","city":"%s"}'
ENVELOPE = (
    '{"before":%s,"after":%s,"source":{"version":"3.0.0.Final","connector":"postgresql","name":"shop","ts_ms":%d,"snapshot":"false",'
    '"db":"shop","sequence":"[\\"%d\\",\\"%d\\"]","schema":"public","table":"%s","txId":%d,"lsn":%d,"xmin":null},'
    '"transaction":null,"op":"%s","ts_ms":%d}'
)


class CapturedTable:
    """The rows of a table, and the lines from which kcat makes Debezium's messages about their changes."""

    def __init__(self, name, layout):
        self.name, self.layout, self.rows, self.lines = name, layout, {}, []

    def change(self, key, row):
        """A row of None deletes the key, and a tombstone follows."""
        before = self.rows.pop(key, None)
        if row:
            self.rows[key] = row
        number = len(self.lines)
        ms, lsn = 1_750_000_000_000 + number, 24_000_000 + 184 * number
        sides = [self.layout % side if side else "null" for side in (before, row)]
        operation = "c" if not before else "u" if row else "d"
        value = ENVELOPE % (*sides, ms, lsn - 184, lsn, self.name, 700 + number, lsn, operation, ms + 3)
        self.lines.append(f'{{"id":{key}}}\t{value}\n' + ("" if row else f'{{"id":{key}}}\t\n'))


def shop(changes):
    """A tenth of the changes are to customers, of which a fifth move. Of those to orders, 60% insert, 35% update and 5% delete."""
    draw = random.Random(changes)
    customers, orders = CapturedTable("customers", CUSTOMER), CapturedTable("orders", ORDER)
    for number in range(changes // 10):
        key = draw.randrange(len(customers.rows)) if number % 5 == 4 else len(customers.rows)
        customers.change(key, (key, f"Customer {key}", f"customer{key}@example.com", draw.choice(CITIES)))
    for number in range(changes - changes // 10):
        kind, old = draw.random(), orders.rows.get(draw.randrange(number + 1))
        if old and kind < 0.85:
            orders.change(old[0], (*old[:5], draw.choice(STATUSES), old[6]) if kind < 0.745 else None)
            continue
        amount = f"{draw.randrange(1000)}.{draw.randrange(100):02}"
        at = time.strftime("%Y-%m-%d %H:%M:%S", time.gmtime(1_750_000_000 + number // 100)) + f".{number % 100:02}1"
        product = f"Product {draw.randrange(5000)}"
        orders.change(number, (number, draw.randrange(len(customers.rows)), product, draw.randrange(1, 10), amount, STATUSES[0], at))
    return customers, orders


def digest_of(lines):
    """The number of lines, and a digest that does not depend on their order."""
    lines = sorted(lines)
    return len(lines), hashlib.sha1("\n".join(lines).encode()).hexdigest()


class Copy:
    def __init__(self, _stack, brokers, options):
        self.brokers, self.weir = brokers, options.weir
        self.values = {"GUARANTEE": options.guarantee, "COMPRESSION": options.compression}

    def fill(self, size):
        """Returns what a run must write: the number of messages, and no digest."""
        kafka.create(self.brokers, f"bids-{size}")
        sink = f"'connector' = 'kafka', 'topic' = 'bids-{size}', 'properties.bootstrap.servers' = '{self.brokers}', 'format' = 'json'"
        script = (sql_peers.SCRIPTS / "events.sql").read_text() + f"CREATE TABLE topic WITH ({sink}) AS SELECT * FROM bids LIMIT {size};"
        call([self.weir, "sql", "--EVENTS", str(size + size // 10 + 50), "--parallelism", "1"], input=script)
        return size, None

    def new_target(self):
        return kafka.new_topic(self.brokers)

    def written(self, topic):
        """The order of messages from different partitions of the input is not defined."""
        return digest_of(call(kafka.reader(self.brokers, topic, "-e", "-f", "%p %k %s\n", "-X", "fetch.wait.max.ms=10")).splitlines())


class Join:
    def __init__(self, stack, brokers, _options):
        self.brokers = brokers
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        self.values = {"DATABASE": f"jdbc:postgresql://127.0.0.1:{port}/postgres", "PASSWORD": PASSWORD}
        self.address = f"postgresql://weir:{PASSWORD}@127.0.0.1:{port}/postgres"
        command = ["bash", ROOT / "tests/connectors/postgres/server.sh", stack.enter_context(tempfile.TemporaryDirectory()), port]
        server = subprocess.Popen(kafka.on_core(0, command), env=os.environ | {"PGPASSWORD": PASSWORD}, stderr=subprocess.DEVNULL)
        stack.enter_context(server)
        stack.callback(server.send_signal, signal.SIGQUIT)
        while subprocess.run(["pg_isready", "--quiet", "--dbname", self.address]).returncode != 0:
            if server.poll() is not None:
                raise Failure("PostgreSQL does not start")
            time.sleep(0.2)

    def ask(self, statement):
        return call(["psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command", statement, self.address])

    def fill(self, size):
        """Returns what a run must write."""
        customers, orders = shop(size)
        for table in (customers, orders):
            topic = kafka.create(self.brokers, f"{table.name}-{size}")
            call(["kcat", "-b", self.brokers, "-P", "-t", topic, "-K", "\t", "-Z", "-z", "lz4"], input="".join(table.lines))
        joined = ((order[0], *order[2:], *customers.rows[order[1]][1::2]) for order in orders.rows.values())
        return digest_of("|".join(map(str, row)) for row in joined)

    def new_target(self):
        table = f"enriched_{next(TARGETS)}"
        columns = "product text, quantity int, amount numeric(12, 2), status text, ordered_at timestamp(3), name text, city text"
        self.ask(f"CREATE TABLE {table} (id bigint PRIMARY KEY, {columns}) WITH (autovacuum_enabled = false)")
        return table

    def written(self, table):
        return digest_of(self.ask(f"SELECT * FROM {table}").splitlines())


class Flink(sql_peers.Flink):
    def __init__(self, stack):
        sql_peers.build_flink_sql()
        command = kafka.on_core(-1, [*peers.JAVA.split(), sql_peers.JAR, "-", "--set", "pipeline.object-reuse=true"])
        self.process = kafka.start(stack, command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)

    def __call__(self, script):
        return self.run(script)["cpu_s"]


def weir_at(program):
    def run(script):
        command = kafka.on_core(-1, [program, "sql", script, "--quiet"])
        with subprocess.Popen(command, stderr=subprocess.PIPE, text=True) as process:
            errors = process.stderr.read()
            _, status, usage = os.wait4(process.pid, 0)
        if status != 0:
            raise Failure(f"{program} failed: {errors}")
        return usage.ru_utime + usage.ru_stime

    return run


def write_script(name, work, values, interval_s):
    work.mkdir(exist_ok=True)
    shutil.rmtree(work / "state", ignore_errors=True)
    settings = {
        "parallelism.default": 1,
        "execution.checkpointing.interval": f"{interval_s}s",
        "execution.checkpointing.dir": (work / "state").as_uri(),
    }
    text = "".join(f"SET '{key}' = '{value}';\n" for key, value in settings.items()) + (SCRIPTS / f"{name}.sql").read_text()
    for key, value in values.items():
        text = text.replace(f"${{{key}}}", str(value))
    (work / "pipeline.sql").write_text(text)
    return work / "pipeline.sql"


def measure(name, pipeline, engines, work, options):
    large, small = options.messages, options.messages // 10
    wanted = pipeline.fill(large)
    pipeline.fill(small)
    targets, costs = {}, {engine: [] for engine in engines}
    concurrency = len(engines) if options.together else 1

    def run(engine, size):
        target = targets[engine, size] = pipeline.new_target()
        values = pipeline.values | {"BROKERS": pipeline.brokers, "SIZE": size, "TARGET": target}
        return engines[engine](write_script(name, work / engine.replace(" ", "-"), values, concurrency))

    for size in (small, large) if "Flink" in engines else ():
        run("Flink", size)
    for number in range(options.rounds):
        order = list(reversed(engines) if number % 2 else engines)
        with ThreadPoolExecutor(concurrency) as pool:
            seconds = [list(pool.map(run, order, itertools.repeat(size))) for size in (large, small)]
        for engine, of_large, of_small in zip(order, *seconds, strict=True):
            costs[engine].append((of_large - of_small) / (large - small) * 1e9)
            samples.record(f"sql/{name}", engine, ns=costs[engine][-1])
            print(f"  {name} on {engine}, round {number}: {costs[engine][-1]:.0f} ns a message", flush=True)
    written = {engine: pipeline.written(targets[engine, large]) for engine in engines}
    if set(written.values()) != {(wanted[0], wanted[1] or written["Weir"][1])}:
        raise Failure(f"{name}: the results differ: wanted {wanted}, found {written}")
    print(f"{name}: {wanted[0]} equal rows")
    for engine, all_ in costs.items():
        ratio = "" if engine == "Weir" else f", {median(all_) / median(costs['Weir']):.1f} times that of Weir"
        print(
            f"{name}: processor time per message, {engine}: {median(all_):.0f} ns ({min(all_):.0f} to {max(all_):.0f}){ratio}", flush=True
        )
    if options.against:
        changes = [own / other - 1 for own, other in zip(costs["Weir"], costs["the other build"], strict=True)]
        print(f"{name}: against the other build, by round: {median(changes):+.1%} ({min(changes):+.1%} to {max(changes):+.1%})")


def read_options():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --kafka", description=__doc__.splitlines()[0])
    parser.add_argument("--pipelines", nargs="+", choices=PIPELINES, default=PIPELINES)
    parser.add_argument("--messages", type=int, default=2_000_000, help="in the large input; the small one has a tenth")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--guarantee", choices=["at-least-once", "exactly-once"], default="at-least-once", help="of the copy")
    parser.add_argument("--compression", choices=["none", "lz4", "zstd"], default="lz4", help="of the copy's output")
    parser.add_argument("--against", type=Path, metavar="PROGRAM", help="also run this weir of another build")
    parser.add_argument("--together", action="store_true", help="run both builds at once instead of in turns, without Flink")
    parser.add_argument("--without-flink", action="store_true")
    parser.add_argument("--weir", type=Path, metavar="PROGRAM", help="default: build/bin/weir, which is built first")
    return parser.parse_args()


def main():
    options = read_options()
    if not options.weir:
        call([ROOT / "deploy/build", "weir"])
        options.weir = ROOT / "build/bin/weir"
    with ExitStack() as stack:
        work = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        engines = {"Weir": weir_at(options.weir)}
        if options.against:
            engines["the other build"] = weir_at(options.against)
        if not options.without_flink and not options.together:
            engines["Flink"] = Flink(stack)
        brokers = kafka.start_broker(stack, work)
        for name in options.pipelines:
            measure(name, {"copy": Copy, "join": Join}[name](stack, brokers, options), engines, work, options)


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --kafka: {failure}")
