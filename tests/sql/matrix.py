#!/usr/bin/env python3
"""Sends one seeded changelog through combinations of features, and compares the rows in the sink with a reference model.

A combination is written TRANSPORT/FORMAT/KEY/QUERY/SINK/PARALLELISM/STATE, such as kafka/debezium-json/primary/copy/jdbc/3/disk.
KEY is "primary" for a table with a PRIMARY KEY and "none" for one without. An append-only format carries every version of each row,
which the query reads as they are ("none") or through a view of the newest ones ("deduplicated").

A keyed target is already in use: it has rows that the job must not touch, and rows that it may update but must not delete.

WEIR names the binary. WEIR_SEED chooses the changelog and the pairwise cover.
"""

import argparse
import contextlib
import fnmatch
import itertools
import os
import random
import subprocess
import sys
import tempfile
import time
import unittest
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple

from harness import WEIR
from matrix_changelog import COLUMNS, KEY, Table, make_changelog
from matrix_formats import FORMATS
from matrix_queries import QUERIES
from matrix_sinks import SINKS
from matrix_sources import SOURCES
from run import ON_DISK, SECONDS, SEED
from servers import PASSWORD, require

KEYS = ["none", "primary", "deduplicated"]
PARALLELISMS = ["1", "3"]
STATES = {"memory": [], "disk": ON_DISK}
THREADS = 4  # a combination mostly waits for servers and checkpoints
MOST_FAILURES = 10  # a wrong result of an unbounded job takes the whole timeout to show


class Combination(NamedTuple):
    transport: str
    format: str
    key: str
    query: str
    sink: str
    parallelism: str
    state: str

    def __str__(self):
        return "/".join(self)

    reader = property(lambda self: SOURCES[self.transport])
    encoding = property(lambda self: FORMATS[self.format])
    writer = property(lambda self: SINKS[self.sink])
    servers = property(lambda self: {*self.reader.servers, *self.encoding.servers, *self.writer.servers})
    has_all_versions = property(lambda self: self.reader.appends(self.encoding) and self.key == "none")
    needs_final_rows = property(lambda self: self.writer.takes == "appends" and not QUERIES[self.query].appends(self))

    def is_valid(self):
        return (
            self.key in self.reader.keys
            and self.key != ("primary" if self.reader.appends(self.encoding) else "deduplicated")
            and QUERIES[self.query].suits(self)
            and (self.reader.bounded or not self.needs_final_rows)
        )


def combinations(*patterns):
    """The valid combinations that match one of the shell patterns."""
    inputs = [(transport, form) for transport, reader in SOURCES.items() for form in reader.formats]
    everything = (Combination(*first, *rest) for first, *rest in itertools.product(inputs, KEYS, QUERIES, SINKS, PARALLELISMS, STATES))
    return [each for each in everything if each.is_valid() and any(fnmatch.fnmatchcase(str(each), pattern) for pattern in patterns)]


def pairwise_cover(candidates, required=()):
    """The required combinations, and enough candidates that any two values that occur together in a candidate occur together here."""

    def pairs_of(combination):
        return itertools.combinations(enumerate(combination), 2)

    chance, having = random.Random(SEED), defaultdict(list)
    for candidate in candidates:
        for pair in pairs_of(candidate):
            having[pair].append(candidate)
    cover = list(required)
    covered = {pair for combination in cover for pair in pairs_of(combination)}
    for pair in sorted(having, key=lambda pair: len(having[pair])):
        if pair not in covered:
            cover.append(max(chance.choices(having[pair], k=100), key=lambda candidate: len(set(pairs_of(candidate)) - covered)))
            covered.update(pairs_of(cover[-1]))
    return cover


def script_of(combination, source, query, sink):
    def create(name, columns, clauses, options):
        parts = [f"{column} {kind}" for column, kind in columns.items()] + list(filter(None, clauses))
        return f"CREATE TABLE {name} ({', '.join(parts)})\nWITH ({options});"

    def primary_key(names):
        return f"PRIMARY KEY ({', '.join(names)}) NOT ENFORCED"

    columns = COLUMNS | {name: f"{kind} METADATA FROM '{key}' VIRTUAL" for name, (kind, key) in source.metadata_columns().items()}
    if combination.key == "deduplicated":
        ranked = f"SELECT *, ROW_NUMBER() OVER (PARTITION BY {', '.join(KEY)} ORDER BY version DESC) AS age FROM versions"
        sales = create("versions", columns, [], source.options())
        sales += f"\nCREATE VIEW sales AS SELECT {', '.join(columns)} FROM ({ranked}) WHERE age = 1 AND NOT deleted;"
    else:
        sales = create("sales", columns, [combination.key == "primary" and primary_key(KEY), query.watermark], source.options())
    final = ", 'changes' = 'final'" if combination.needs_final_rows else ""
    results = create(sink.name, query.columns, [sink.takes == "upserts" and primary_key(query.key)], sink.options() + final)
    return "\n".join([sales, query.tables, results, f"INSERT INTO {sink.name} {query.sql};\n"])


def used_keys(combination, query, source):
    """Returns the keys that the job must never delete, and those that it must not write at all, judging by the messages so far."""

    def keys_after(count):
        rows = query.expected(Table(source.messages[:count], combination.has_all_versions))
        return {tuple(dict(zip(query.columns, row, strict=True))[name] for name in query.key) for row in rows}

    final = keys_after(len(source.messages))
    if query.appends(combination):
        return final, set()
    states = [keys_after(count) for count in range(len(source.messages) + 1)]
    vanished = {key for earlier, later in itertools.pairwise(states) for key in earlier - later}
    if source.bounded:
        return final, set() if source.upserts else vanished - final
    return set() if query.mixes_regions else final - vanished, set()


def difference(wanted, got, most=3):
    """What is wrong with the rows; empty when nothing is."""
    faults = {"missing": wanted - +got, "unexpected": +got - wanted, "retracted but never written": -got}
    counts = [f"{rows.total()} {what}" for what, rows in faults.items() if rows]
    examples = [f"{what}: {row!s:.500}" for what, rows in faults.items() for row in sorted(rows, key=repr)[:most]]
    return "\n".join([f"{wanted.total()} rows expected, {', '.join(counts)}", *examples]) if counts else ""


class Job:
    """A running script."""

    def __init__(self, script, options):
        self.log = script.with_suffix(".log")
        with self.log.open("w") as log:
            command = [WEIR, "sql", script.name, "--quiet", "--max-failures", "1", *options]
            self.process = subprocess.Popen(command, cwd=script.parent, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def printed(self):
        return self.log.read_text("utf-8", "replace")

    def fault_while_running(self, sink, wanted, seconds):
        """Waits until the sink has the wanted rows."""
        deadline, pause = time.monotonic() + seconds, 0.03
        while self.process.poll() is None:
            time.sleep(pause := min(pause * 1.5, 1))
            fault = difference(wanted, sink.rows(self.printed()))
            if not fault or time.monotonic() > deadline:
                return fault
        return self.fault_at_end(sink, wanted, seconds) or "the job ended, although its input is unbounded"

    def fault_at_end(self, sink, wanted, seconds):
        try:
            status = self.process.wait(seconds)
        except subprocess.TimeoutExpired:
            return f"the job did not end within {seconds} s"
        return f"exit status {status}: {self.printed()[-800:]}" if status != 0 else difference(wanted, sink.rows(self.printed()))

    def kill(self):
        self.process.kill()
        self.process.wait()


class Matrix:
    """Starts the servers that the combinations need, and fills the sources that they share."""

    def __init__(self, chosen, folder, seconds):
        self.folder, self.seconds, self.changelog = folder, seconds, make_changelog(SEED)
        self.servers = {kind: kind() for kind in {kind for each in chosen for kind in each.servers}}
        self.formats = {name: FORMATS[name](self.servers) for name in {each.format for each in chosen}}
        self.shared, self.known_keys = {}, {}
        for each in chosen:
            if not each.reader.live and (each.transport, each.format) not in self.shared:
                self.shared[each.transport, each.format] = self.make_source(each, f"shared_{len(self.shared)}", self.changelog)

    def make_source(self, combination, name, changes):
        source = combination.reader(name, self.formats[combination.format], self.servers, self.folder)
        source.add(changes)
        return source

    def used_keys(self, combination, query, source):
        """They are costly to compute, and depend only on the query and the form of the changelog."""
        form = combination.has_all_versions, source.appends(source.format), source.upserts, source.bounded, len(source.messages)
        if (combination.query, form) not in self.known_keys:
            self.known_keys[combination.query, form] = used_keys(combination, query, source)
        return self.known_keys[combination.query, form]

    def fault_of(self, combination, number):
        """Empty if the sink gets the rows of the model."""
        with contextlib.ExitStack() as cleanup:
            half = len(self.changelog) // 2
            if combination.reader.live:
                source = self.make_source(combination, f"sales_{number}", self.changelog[:half])
                cleanup.callback(source.drop)
            else:
                source = self.shared[combination.transport, combination.format]
            metadata = {name: kind for name, (kind, _) in source.metadata_columns().items()}
            query = QUERIES[combination.query](["version"] if combination.has_all_versions else KEY, metadata)
            folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(dir=self.folder)))
            sink = combination.writer(f"results_{number}", query, self.servers, folder)
            if sink.takes == "upserts":
                sink.occupy(*self.used_keys(combination, query, source))

            script = folder / f"job_{number}.sql"
            script.write_text(script_of(combination, source, query, sink), "utf-8")
            options = ["--parallelism", combination.parallelism, *STATES[combination.state], "--state-dir", "state"]
            options.append("--start-over")  # so the connectors first check their servers, which must change nothing
            job = Job(script, [*options, *source.job_options, "--checkpoint-interval", "30ms"])
            cleanup.callback(job.kill)
            source.on_start(job, "versions" if combination.key == "deduplicated" else "sales")

            def wanted():
                return Counter(query.expected(Table(source.messages, combination.has_all_versions)))

            fault = "" if source.bounded else job.fault_while_running(sink, wanted(), self.seconds)
            if source.live and not fault:
                source.add(self.changelog[half:])
                fault = job.fault_while_running(sink, wanted(), self.seconds)
            if not source.bounded:
                job.process.terminate()  # it stops with a checkpoint, after which the sink must still have these rows
            fault = fault or job.fault_at_end(sink, wanted(), self.seconds)
            if sink.takes == "upserts" and not fault:
                fault = sink.damage(self.used_keys(combination, query, source)[0])
            if fault:
                return f"{fault}\n{script.read_text('utf-8')}"
            sink.drop()
            return ""


def run(chosen, seconds=SECONDS, most_failures=MOST_FAILURES):
    """Returns the exit status."""
    for module in ("kafka", "postgres", "mysql", "queues", "parquet", "avro", "protobuf", "registry"):
        require(module)
    os.environ.update(TZ="UTC", SHOP_PASSWORD=PASSWORD)
    passed, failed = [], []

    def check(combination, number):
        if len(failed) >= most_failures:
            return
        try:
            fault = matrix.fault_of(combination, number)
        except Exception as error:  # such as a sink whose contents cannot be parsed
            fault = f"{error!r} {getattr(error, 'stderr', '')}"
        (failed if fault else passed).append(combination)
        if fault:
            replay = f"WEIR={WEIR} WEIR_SEED={SEED} {Path(__file__).resolve()} {combination}"
            print(f"FAILED {combination} with seed {SEED}: {fault.strip()}\nreplay: {replay}".replace("\n", "\n    "), flush=True)

    with contextlib.ExitStack() as cleanup:
        folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        cleanup.callback(unittest.case.doModuleCleanups)  # stops the servers
        matrix = Matrix(chosen, folder, seconds)
        with ThreadPoolExecutor(THREADS) as threads:
            list(threads.map(check, chosen, itertools.count()))
    print(f"Of {len(chosen)} combinations, {len(passed)} passed and {len(failed)} failed with seed {SEED}")
    return 1 if failed else 0


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("patterns", nargs="+", metavar="PATTERN", help="a combination, or a shell pattern such as 'mqtt/*/top-n/*'")
    parser.add_argument("--pairwise", action="store_true", help="run only a pairwise cover of the matching combinations")
    parser.add_argument("--timeout", type=float, default=SECONDS, metavar="SECONDS", help="how long to wait for the rows of a job")
    parser.add_argument("--most-failures", type=int, default=MOST_FAILURES, metavar="N", help="stop after so many; default: %(default)s")
    line = parser.parse_args()
    chosen = combinations(*line.patterns)
    if not chosen:
        parser.error("no valid combination matches")
    return run(pairwise_cover(chosen) if line.pairwise else chosen, line.timeout, line.most_failures)


if __name__ == "__main__":
    sys.exit(main())
