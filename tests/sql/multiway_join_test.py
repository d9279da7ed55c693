#!/usr/bin/env python3
"""Multi-way joins: their rows against loops in Python and against separate joins, and that a job keeps the joins that it began with.

usage: multiway_join_test.py --make      once, with the binary of version 0.15 in the variable WEIR
"""

import gzip
import itertools
import json
import shutil
import sys
import time
import unittest
from collections import Counter, defaultdict, namedtuple
from pathlib import Path

import written_rows
from effort import effort, long_only
from harness import WEIR, WeirTest
from nodes import ClusterTest
from run import ON_DISK, Run

KEPT = Path(__file__).resolve().parents[1] / "compat/sql-joins-0.15/one-key.mdb.gz"
SEPARATELY = "SET 'table.optimizer.join-reorder-enabled' = 'false';\n"
CHAIN = "a JOIN b ON a.k = b.k JOIN c ON c.k = a.k"
IDS = "SELECT a.id, b.id, c.id FROM "
Row = namedtuple("Row", "id k v s")


def tables(folder=Path(), names="abcd"):
    """The key is a BIGINT in b, and an INT in the others."""
    return "".join(
        f"CREATE TABLE {name} (id INT, k {'BIGINT' if name == 'b' else 'INT'}, v INT, s STRING) "
        f"WITH ('connector' = 'filesystem', 'path' = '{folder / name}', 'format' = 'json');\n"
        for name in names
    )


def sink(name, path):
    options = f"'connector' = 'filesystem', 'path' = '{path}', 'format' = 'json', 'sink.rolling-policy.rollover-interval' = '50 ms'"
    return f"CREATE TABLE {name} (x INT, y INT, z INT) WITH ({options});\n"


def write_rows(folder, table, rows, part=0):
    (folder / table).mkdir(exist_ok=True)
    (folder / table / f"{part}.json").write_text("".join(json.dumps(row._asdict()) + "\n" for row in rows))


def combinations(inputs, key=lambda row: (row.k,)):
    groups = defaultdict(lambda: [[] for _ in inputs])
    for number, rows in enumerate(inputs):
        for row in rows:
            if None not in key(row):
                groups[key(row)][number].append(row)
    return [rows for group in groups.values() for rows in itertools.product(*group)]


def ids(combined):
    return [tuple(row.id for row in rows[:3]) for rows in combined]


class Choice(WeirTest):
    def test_joins_are_merged_only_where_that_saves_state(self):
        merged = {
            CHAIN: 3,
            "a, b, c WHERE a.k = b.k AND b.k = c.k AND a.v < c.v AND b.v > 2": 3,
            f"{CHAIN} JOIN d ON d.k = b.k": 4,
            f"{CHAIN} JOIN d ON d.v = b.v": 3,
            f"{CHAIN} AND a.v < c.v JOIN d ON d.k = b.k": 3,
            "a JOIN b ON a.k = b.k JOIN c ON c.k = a.v": 0,
            "a JOIN b ON a.k = b.k AND a.v = b.v JOIN c ON c.k = a.k": 0,
            "a JOIN b ON a.k = b.k AND a.v < b.v JOIN c ON c.k = a.k": 0,
            "a JOIN b ON a.k = b.k LEFT JOIN c ON c.k = a.k": 0,
            "a JOIN b ON a.k IS NOT DISTINCT FROM b.k JOIN c ON c.k = a.k": 0,
            "a JOIN b ON a.k = b.k JOIN (SELECT k, MAX(id) AS id FROM c GROUP BY k) c ON c.k = a.k": 0,
            "a JOIN (SELECT k, k AS id FROM (SELECT DISTINCT k FROM b)) b ON a.k = b.k JOIN c ON c.k = a.k": 0,
            f"{CHAIN} AND RAND() < a.v + c.v": 0,
        }
        plans = self.weir("sql", stdin=tables() + "".join(f"EXPLAIN {IDS}{joins};" for joins in merged)).split("deterministic:")
        self.assertEqual({joins: plan.count("each row of input") for joins, plan in zip(merged, plans, strict=False)}, merged)
        for settings in SEPARATELY, "SET 'table.exec.state.ttl' = '1 h';":
            self.assertNotIn("multi-way", self.weir("sql", stdin=f"{settings}{tables()} EXPLAIN {IDS}{CHAIN};"))


class Results(WeirTest):
    def check(self, queries, modes):
        """Each query gives three numbers, and comes with those that it must give."""
        text, wanted = tables(self.folder), Counter()
        for number, (query, rows) in enumerate(queries):
            text += sink(f"q{number}", f"${{OUT}}/q{number}") + f"INSERT INTO q{number} {query};\n"
            wanted.update((f"q{number} (json)", f'{{"x":{x},"y":{y},"z":{z}}}') for x, y, z in rows)
        self.assertEqual(self.weir("sql", "--explain", stdin=text.replace("${OUT}", "out")).count("multi-way join on"), len(queries))
        for mode in modes:
            (self.folder / "joins.sql").write_text(SEPARATELY + text if mode == "separately" else text)
            run = Run(self.folder / "joins.sql", self.folder / mode)
            if mode == "killed":
                status, said = run.killed_at_length(WEIR, self.chance, 400, (0.2, 0.4))
            else:
                status, said = run.in_mode(WEIR, "1" if mode == "separately" else mode, 0)
            self.assertEqual(status, 0, said)
            self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)), mode)

    def random_table(self, name, count, hot):
        """Key 0 has at least `hot` rows. Some rows occur twice."""
        keys = [0] * hot + [self.chance.choice([None, *range(1, 120)]) for _ in range(count)]
        rows = [Row(i, k, self.chance.randint(1, 3), "s" * self.chance.randint(0, 40)) for i, k in enumerate(keys)]
        rows += self.chance.sample(rows, count // 10)
        self.chance.shuffle(rows)
        for part in range(3):
            write_rows(self.folder, name, rows[part::3], part)
        return rows

    def test_random_rows(self):
        a, b, c, d = (self.random_table(name, 300, hot) for name, hot in zip("abcd", (60, 20, 2, 0), strict=True))
        two_columns = "b JOIN a ON a.k = b.k AND b.v = a.v JOIN c ON c.v = a.v AND b.k = c.k"
        bushy = (
            "(SELECT c.k, c.id AS x, a.id AS y FROM a JOIN c ON a.k = c.k) l JOIN (SELECT d.id, d.k FROM b JOIN d USING (k)) r USING (k)"
        )
        computed = "a JOIN d ON a.k + a.v = d.k + d.v JOIN c ON c.k + c.v = d.k + d.v"
        queries = [
            (IDS + CHAIN, ids(combinations([a, b, c]))),
            (IDS + two_columns, ids(combinations([a, b, c], lambda row: (row.k, row.v)))),
            (f"SELECT x, y, id FROM {bushy}", [(z.id, x.id, w.id) for x, _, z, w in combinations([a, b, c, d])]),
            (
                f"SELECT a.id, d.id, CHAR_LENGTH(c.s) FROM {computed} AND CHAR_LENGTH(a.s) < d.id - c.id",
                [
                    (x.id, y.id, len(z.s))
                    for x, y, z in combinations([a, d, c], lambda row: (row.k if row.k is None else row.k + row.v,))
                    if len(x.s) < y.id - z.id
                ],
            ),
            (
                "SELECT x.id, y.id, 0 FROM d x, d y, d z WHERE x.k = y.k AND y.k = z.k",
                [(x.id, y.id, 0) for x, y, _ in combinations([d, d, d])],
            ),
        ]
        self.check(queries, effort(("separately", "3", "disk", "killed"), ("separately", "1", "3", "disk", "killed")))

    @long_only
    def test_keys_that_are_read_from_disk_in_pieces(self):
        inputs = [[Row(i, 0, 0, chr(65 + i % 26) * 30_000) for i in range(count)] for count in (90, 80, 75)]
        for name, rows in zip("abc", inputs, strict=True):
            write_rows(self.folder, name, rows)
        query = f"SELECT a.id, b.id, CHAR_LENGTH(LEAST(a.s, b.s, c.s)) + c.id FROM {CHAIN} AND MOD(a.id + b.id + c.id, 97) = 0"
        wanted = [(x, y, z + 30_000) for x, y, z in ids(combinations(inputs)) if (x + y + z) % 97 == 0]
        self.check([(query, wanted)], ["disk"])


def write_batch_of(folder, table, part):
    """Adds a file with one row for each of five keys."""
    write_rows(folder, table, [Row(part, k, part, "") for k in range(5)], part)


def triples_in(folder):
    return Counter(tuple(json.loads(line).values()) for part in folder.glob("part*") for line in part.read_text().splitlines())


def five_times(*triples):
    return Counter(triples * 5)


class Restore(WeirTest):
    """The first run reads a and b, so the second has results only if it finds their rows in its state."""

    def setUp(self):
        super().setUp()
        for table in "abc":
            (self.folder / table).mkdir()

    def run_script(self, text, *options, status=0):
        shutil.rmtree(self.folder / "state", ignore_errors=True)
        (self.folder / "job.sql").write_text(text)
        return self.weir("sql", "job.sql", "--state-dir=state", *options, status=status)

    def script(self, joins=CHAIN):
        return f"{tables()}{sink('result', 'out')}INSERT INTO result {IDS}{joins};"

    def first_run(self, text, *options):
        for table in "ab":
            write_batch_of(self.folder, table, 1)
        self.run_script(text, "--savepoint=saved", "--parallelism=1", *options)

    def second_run(self, text, *options):
        write_batch_of(self.folder, "c", 2)
        shutil.rmtree(self.folder / "out", ignore_errors=True)
        self.run_script(text, "--from-savepoint=saved", "--parallelism=2", *options)
        return triples_in(self.folder / "out")

    def test_edits_that_would_prevent_the_merge_keep_the_state(self):
        written = "a JOIN b ON a.k = b.k AND a.v = b.v JOIN c ON c.k = a.k AND c.v - 1 = b.v"
        self.first_run(self.script(written), *ON_DISK)
        for text in (
            self.script("a JOIN b ON b.v = a.v AND a.k = b.k AND a.id <= b.id JOIN c ON c.v - 1 = b.v AND c.k = a.k"),
            "SET 'table.exec.state.ttl' = '1 h';" + self.script(written),
            SEPARATELY + "SET 'execution.runtime-mode' = 'batch';" + self.script(written),
        ):
            self.assertEqual(self.second_run(text), five_times((1, 1, 2)), text)

    def test_a_later_time_to_live_expires_the_rows(self):
        self.first_run(self.script())
        written = time.time()
        self.wait_until(lambda: time.time() > written + 0.01, "the end of the time to live")
        for options in [], ON_DISK:
            self.assertFalse(self.second_run("SET 'table.exec.state.ttl' = '1 ms';" + self.script(), *options))

    def test_an_edited_filter_is_reported(self):
        self.first_run(self.script())
        self.assertIn("--accept", self.run_script(self.script(CHAIN + " WHERE b.v > 0"), "--from-savepoint=saved", status=2))

    def test_separate_joins_stay_separate(self):
        self.first_run(SEPARATELY + self.script())
        self.assertEqual(self.second_run(self.script()), five_times((1, 1, 2)))

    def test_the_state_of_version_0_15_is_restored(self):
        (self.folder / "saved").mkdir()
        (self.folder / "saved/data.mdb").write_bytes(gzip.decompress(KEPT.read_bytes()))
        self.assertEqual(self.second_run(self.script()), five_times((1, 1, 2)))


class Cluster(ClusterTest):
    def script_file(self, settings):
        watching = tables(self.folder, "abc").replace("'json'", "'json', 'source.monitor-interval' = '50 ms'")
        text = f"SET 'execution.checkpointing.interval' = '100 ms';{settings}{watching}{sink('result', self.folder / 'out')}"
        (self.folder / "job.sql").write_text(f"{text}INSERT INTO result {IDS}{CHAIN};")
        return "job.sql"

    def test_an_upgrade_keeps_the_merged_joins(self):
        for table in "abc":
            write_batch_of(self.folder, table, 1)
        self.start_nodes(1)
        self.weir("submit", self.script_file(""), "--parallelism=2")
        self.assertRegex(self.job("job")["options"]["stored-plan"], r"^streaming;m\d+=merged$")
        self.wait_until(lambda: triples_in(self.folder / "out") == five_times((1, 1, 1)), "the first rows")
        self.weir("upgrade", "job", self.script_file("SET 'table.exec.state.ttl' = '1 h';"), "--probation=0s")
        write_batch_of(self.folder, "c", 2)
        self.wait_until(lambda: triples_in(self.folder / "out") == five_times((1, 1, 1), (1, 1, 2)), "the later rows")


def make():
    maker = Restore()
    maker.setUp()
    maker.first_run(maker.script())
    KEPT.write_bytes(gzip.compress((maker.folder / "saved/data.mdb").read_bytes(), mtime=0))
    maker.doCleanups()


if __name__ == "__main__":
    if sys.argv[1:] == ["--make"]:
        make()
    else:
        unittest.main()
