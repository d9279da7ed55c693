#!/usr/bin/env python3
"""State expires by the time to live of the running script, counted from when it was written, whatever restores lie in between."""

import itertools
import json
import time
import unittest

import written_rows
from harness import WeirTest
from nodes import ClusterTest
from run import ON_DISK

KEYS = range(40)
TABLES = """
CREATE TABLE t (k INT, run INT) WITH ('connector' = 'filesystem', 'path' = 't', 'format' = 'json');
CREATE TABLE c (k INT, run INT) WITH ('connector' = 'filesystem', 'path' = 'c', 'format' = 'debezium-json');
CREATE TABLE versions (k INT PRIMARY KEY NOT ENFORCED, run INT, ts AS TO_TIMESTAMP_LTZ(run, 0), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = 'versions', 'format' = 'debezium-json');
CREATE TABLE probes (k INT, run INT, ts AS TO_TIMESTAMP_LTZ(run, 0), WATERMARK FOR ts AS ts)
WITH ('connector' = 'filesystem', 'path' = 'probes', 'format' = 'json');
CREATE VIEW earlier AS SELECT k FROM t WHERE run = 1;
CREATE VIEW later AS SELECT k FROM t WHERE run = 2;
"""
# Each has a row for the keys whose state of the first run has lived until the second.
QUERIES = {
    "logged": "SELECT k FROM earlier JOIN later USING (k)",
    "counted": "SELECT k FROM c JOIN later USING (k)",
    "intersected": "SELECT k FROM earlier INTERSECT SELECT k FROM later",
    "grouped": "SELECT k FROM t GROUP BY k HAVING COUNT(*) = 2",
    "ranked": "SELECT k FROM (SELECT k, ROW_NUMBER() OVER (PARTITION BY k ORDER BY run) AS n FROM t) WHERE n = 2",
    "versioned": "SELECT p.k FROM probes p JOIN versions FOR SYSTEM_TIME AS OF p.ts AS v ON p.k = v.k",
}
NUMBERED = "SELECT k FROM (SELECT k, ROW_NUMBER() OVER (PARTITION BY k ORDER BY {}) AS n FROM {}) WHERE n <= {}"
PARTITIONED = {
    "best": NUMBERED.format("run", "t", 1),
    "top": NUMBERED.format("run", "t", 2),
    "first": NUMBERED.format("now", "(SELECT k, PROCTIME() AS now FROM t)", 2),
    "over": "SELECT k, SUM(run) OVER (PARTITION BY k ORDER BY run) AS total FROM t",
}
BACKENDS = {"memory": [], "disk": ON_DISK}


class TimeToLive(WeirTest):
    def write(self, table, name, rows):
        (self.folder / table).mkdir(exist_ok=True)
        (self.folder / table / f"{name}.json").write_text("".join(json.dumps(row) + "\n" for row in rows))

    def write_first_input(self):
        rows = [{"k": k, "run": 1} for k in KEYS]
        self.write("t", 1, rows)
        self.write("probes", 1, [])
        for table in "c", "versions":
            self.write(table, 1, [{"op": "c", "after": row} for row in rows])

    def run_script(self, name, life, *options, queries=QUERIES):
        """Leaves the savepoint `name`. Returns the queries that have a row for each key; the others have none."""
        script = f"SET 'table.exec.state.ttl' = '{life}';" + TABLES
        for sink, query in queries.items():
            script += (
                f"CREATE TABLE {sink} WITH ('connector' = 'filesystem', 'path' = 'out/{sink}', 'format' = 'debezium-json') AS {query};"
            )
        self.weir("sql", "--quiet", f"--state-dir=state/{name}", f"--savepoint={name}", *options, stdin=script)
        counts = {sink: (+written_rows.rows_in(self.folder / "out" / sink)).total() for sink in queries}
        self.assertLessEqual(set(counts.values()), {0, len(KEYS)}, counts)
        (self.folder / "out").rename(self.folder / f"out of {name}")
        return {sink for sink, count in counts.items() if count}

    def test_state_follows_the_time_to_live_of_the_restored_script(self):
        self.write_first_input()
        for backend, options in BACKENDS.items():
            self.run_script(f"endless-{backend}", "0", "--parallelism=2", *options)
            self.run_script(f"long-{backend}", "1 d", f"--from-savepoint=endless-{backend}", "--parallelism=3", *options)
        # The short time to live must outlast the runs that store it, however slow the machine is.
        seconds, took = 0.75, None
        while took is None or took >= seconds:
            seconds *= 2
            began = time.time()
            for backend, options in BACKENDS.items():
                self.run_script(f"{seconds}-{backend}", f"{int(seconds * 1000)} ms", "--parallelism=2", *options)
            took = time.time() - began
        short = f"{int(seconds * 1000)} ms"
        self.wait_until(lambda: time.time() > began + took + seconds, "the end of the short time to live")

        # A run without new rows stores the state under yet another time to live.
        self.run_script("raised-disk", "2 d", f"--from-savepoint={seconds}-memory", "--parallelism=3", *ON_DISK)
        rows = [{"k": k, "run": 2} for k in KEYS]
        self.write("t", 2, rows)
        self.write("probes", 2, rows)
        every = set(QUERIES)
        cases = [
            (f"{stored}-{backend}", life, options, kept)
            for backend, options in zip(BACKENDS, reversed(BACKENDS.values()), strict=True)
            for stored, life, kept in [
                (seconds, short, set()),
                (seconds, "1 d", every),
                (seconds, "0", every),
                ("long", short, set()),
                ("endless", "1 d", every),
                ("endless", short, set()),
            ]
        ]
        cases += [("raised-disk", short, ON_DISK, set()), ("raised-disk", "1 h", [], every)]
        for number, (stored, life, options, kept) in enumerate(cases):
            with self.subTest(stored=stored, life=life):
                parallelism = f"--parallelism={1 + number % 3}"
                found = self.run_script(f"run{number}", life, f"--from-savepoint={stored}", parallelism, *options)
                if stored.startswith("endless") and life == short:
                    found.discard("versioned")  # their time to live begins with this run, so the machine's speed decides
                self.assertEqual(found, kept)

    def test_restored_partitions_expire_without_input(self):
        numbers = itertools.count()

        def save(query, life, *options):
            name = f"saved{next(numbers)}"
            self.run_script(name, life, "--parallelism=1", *options, queries={"o": f"SELECT * FROM ({query}) WHERE RAND() > 1"})
            return name, sum(file.stat().st_size for file in (self.folder / name).iterdir())

        def check(query):
            name, size = save(query, "1 d")
            # A run without input can end before its first timer fires.
            self.wait_until(lambda: save(query, "1 ms", f"--from-savepoint={name}")[1] < size - 50_000, "a savepoint without the rows")

        self.write("t", 1, [{"k": k, "run": 1} for k in range(4000)])
        for name, query in PARTITIONED.items():
            with self.subTest(name):
                check(query)

    def test_a_longer_time_to_live_does_not_revive_a_deleted_row_of_a_large_key(self):
        query = "SELECT k FROM c JOIN t USING (k) WHERE c.run BETWEEN t.run AND t.run"
        ends = []

        def run(life, op="c", values=()):
            step = len(ends)
            self.write("c", step, [{"op": op, "after" if op == "c" else "before": {"k": 0, "run": value}} for value in values])
            restore = [f"--from-savepoint=saved{step - 1}"] if step else []
            found = self.run_script(f"saved{step}", life, "--parallelism=1", *ON_DISK, *restore, queries={"o": query})
            ends.append(time.time())
            return found

        def age_of(step):
            return f"{int((time.time() - ends[step]) * 1000)} ms"

        # The sweep that erases the first rows schedules the next sweep halfway between the deadlines of 100 and 101, so 100 is deleted
        # while it is expired but still stored. On a slow machine it is erased earlier, with the same result.
        self.write("t", 0, [])
        for values in range(40), [100], [101]:
            self.wait_until(lambda: not ends or time.time() > ends[-1] + 0.5, "a later time")
            run("1 d", "c", values)
        run(age_of(0), "c", [102])
        run(age_of(1), "d", [100])
        self.write("t", 1, [{"k": 0, "run": 100} for _ in KEYS])
        self.assertFalse(run("1 d"))

    def test_deleted_keys_leave_the_state_of_a_temporal_join(self):
        def saved_bytes(name, keys, options):
            rows = [{"k": k, "run": k} for k in range(keys)]
            self.write("versions", 1, [change for row in rows for change in ({"op": "c", "after": row}, {"op": "d", "before": row})])
            self.run_script(name, "0", "--parallelism=1", *options, queries={"versioned": QUERIES["versioned"]})
            return sum(file.stat().st_size for file in (self.folder / name).iterdir())

        self.write_first_input()
        for backend, options in BACKENDS.items():
            self.assertLess(saved_bytes(f"many-{backend}", 4000, options), saved_bytes(f"few-{backend}", 10, options) + 20_000)


class Cluster(ClusterTest):
    def test_state_expires_without_input_after_a_live_rescale(self):
        def saved_state():
            saved = self.folder / f"saved{next(numbers)}"
            self.weir("savepoint", "job", str(saved), "--keep-running", "--wait")
            return b"".join(file.read_bytes() for file in saved.iterdir())

        numbers = itertools.count()
        (self.folder / "t").mkdir()
        (self.folder / "t/rows").write_text("".join(f"expiring key {k},1\n" for k in KEYS))
        script = f"""SET 'table.exec.state.ttl' = '3 s';
            CREATE TABLE t (k STRING, run INT)
            WITH ('connector' = 'filesystem', 'path' = '{self.folder}/t', 'format' = 'csv', 'source.monitor-interval' = '1 h');"""
        others = [QUERIES["grouped"], "SELECT k FROM t JOIN t u USING (k)", "SELECT k FROM t EXCEPT SELECT UPPER(k) FROM t"]
        for number, query in enumerate([*PARTITIONED.values(), *others]):
            script += f"CREATE TABLE o{number} WITH ('connector' = 'blackhole') AS {query};"
        self.start_nodes(1)
        (self.folder / "job.sql").write_text(script)
        self.weir("submit", "job.sql", "--parallelism=1")
        submitted = time.time()
        self.wait_until(lambda: b"expiring key" in saved_state() or time.time() > submitted + 3, "the rows")  # a slow machine may miss them
        written = time.time()
        self.assertIn("done", self.weir("rescale", "job", "2"))
        self.wait_until(lambda: time.time() > written + 3, "the end of the time to live")
        self.wait_until(lambda: b"expiring key" not in saved_state(), "a savepoint without the rows")


if __name__ == "__main__":
    unittest.main()
