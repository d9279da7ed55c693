#!/usr/bin/env python3
"""The order of joins: how it is chosen, and that a job keeps it when the sizes of its tables change or its state is from version 0.15.

usage: join_order_test.py --make      once, with the binary of version 0.15 in the variable WEIR
"""

import gzip
import json
import re
import sys
import unittest
from pathlib import Path

from harness import WeirTest, printed_by
from nodes import ClusterTest
from run import SECONDS

KEPT = Path(__file__).resolve().parents[1] / "compat/sql-joins-0.15"
BATCH = "SET 'execution.runtime-mode' = 'batch';\n"
SLOWLY = "SET 'weir.source.rows-per-second' = '20';\n"
VERY_SLOWLY = "SET 'weir.source.rows-per-second' = '1';\n"  # the job outlasts its upgrades on a slow machine
AS_WRITTEN = "SET 'table.optimizer.join-reorder-enabled' = 'false';\n"

SIZES = {"pupils": 400, "courses": 300, "enrolments": 500}
GROWN = {"pupils": 900, "courses": 2000, "enrolments": 500}
JOINS = """SELECT COUNT(*), SUM(p.id + c.id) FROM pupils p, courses c, enrolments e
           WHERE p.id = e.id AND c.id = e.id + 1 AND (p.id < 100 AND c.id > 2 OR p.id > 150 AND c.id < 450)"""
GROUPS = "SELECT COUNT(*), SUM(n) FROM (SELECT COUNT(*) AS n FROM pupils GROUP BY MOD(id, 7))"
KEPT_SCRIPTS = {"streaming": ("", JOINS), "batch": (BATCH, JOINS), "groups": (BATCH, GROUPS)}


def wanted_row(query, sizes):
    if query == GROUPS:
        return f"7,{sizes['pupils']}\n"
    ids = [n for n in range(1, min(sizes["pupils"], sizes["enrolments"], sizes["courses"] - 1) + 1) if 1 < n < 100 or 150 < n < 449]
    return f"{len(ids)},{sum(2 * n + 1 for n in ids)}\n"


def script_of(settings, query, sizes, out="out"):
    text = settings
    for name, size in sizes.items():
        numbers = f"'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '{size}'"
        text += f"CREATE TABLE {name} (id INT) WITH ('connector' = 'datagen', {numbers});\n"
    return f"""{text}
        CREATE TABLE progress (id INT) WITH ('connector' = 'print');
        CREATE TABLE result (n BIGINT, total BIGINT)
        WITH ('connector' = 'filesystem', 'path' = '{out}', 'format' = 'csv', 'changes' = 'final');
        INSERT INTO progress SELECT id FROM pupils;
        INSERT INTO result {query};"""


def result_in(folder):
    return "".join(part.read_text() for part in (folder / "out").glob("part*"))


def joins_in(plan):
    """The condition of each join and what it stores, from the top."""
    return re.findall(r"<- (?:\[\d+\] )?(.*join.*?)(?:   .*?state: (each \w+ row).*)?$", plan, re.MULTILINE)


class Choice(WeirTest):
    def explain(self, settings, query, **rows):
        text = settings
        for name, count in rows.items():
            (self.folder / name).write_text("".join(f"{n},{n % 10},{'x' * 20 * (name == 'wide')}\n" for n in range(count)))
            text += f"CREATE TABLE {name} (id INT, k INT, s STRING) WITH ('connector' = 'filesystem', 'path' = '{name}', 'format' = 'csv');"
        return self.weir("sql", stdin=f"{text} EXPLAIN {query};")

    def test_every_kind_of_join_builds_its_smaller_side(self):
        queries = [f"SELECT a.id, b.id FROM a {kind} JOIN b ON a.id = b.id" for kind in ("INNER", "LEFT", "RIGHT", "FULL")]
        queries += [f"SELECT id FROM a WHERE {test} (SELECT * FROM b WHERE a.id = b.id)" for test in ("EXISTS", "NOT EXISTS")]
        queries += ["SELECT EXISTS (SELECT * FROM b WHERE a.id = b.id) FROM a", "SELECT (SELECT k FROM b WHERE a.id = b.id) FROM a"]
        for sizes, side in ({"a": 10, "b": 1000}, "left"), ({"a": 1000, "b": 10}, "right"):
            plans = self.explain(BATCH, "; EXPLAIN ".join(queries), **sizes)
            self.assertEqual([stored for _, stored in joins_in(plans)], [f"each {side} row"] * len(queries), plans)

    def test_rows_are_estimated_from_the_length_of_lines(self):
        plan = self.explain(BATCH, "SELECT * FROM wide, narrow WHERE wide.id = narrow.id", wide=500, narrow=900)
        self.assertRegex(plan, r"scan wide .* about 500 rows")
        self.assertEqual(joins_in(plan), [("hash join on wide.id = narrow.id", "each left row")])

    def test_a_small_table_is_joined_first_unless_the_script_forbids_it(self):
        query, rows = "SELECT a.s FROM a, b, c WHERE a.id = b.id AND b.k = c.k AND c.s = 'y'", {"a": 3000, "b": 2000, "c": 20}
        self.assertEqual(joins_in(self.explain(BATCH, query, **rows))[-1][0], "hash join on b.k = c.k")
        self.assertEqual(joins_in(self.explain(BATCH + AS_WRITTEN, query, **rows))[-1][0], "hash join on a.id = b.id")

    def test_a_long_chain_has_no_cross_product(self):
        for count in 12, 40:
            order = self.chance.sample(range(count), count)
            chain = " AND ".join(f"t{n}.id = t{n + 1}.k" for n in range(count - 1))
            query = f"SELECT COUNT(*) FROM {', '.join(f'a t{n}' for n in order)} WHERE {chain}"
            for settings in "", BATCH:
                self.assertNotIn("cross", self.explain(settings, query, a=10))

    def test_a_call_that_can_fail_sees_only_the_rows_that_the_written_joins_keep(self):
        text = """CREATE VIEW kinds (kind) AS VALUES 1, 3, 4, 5, 6, 7;
                  CREATE VIEW texts (kind, s) AS VALUES (1, '10'), (2, 'ten'), (2, 'zehn');
                  CREATE VIEW numbers (n) AS VALUES 10;
                  SELECT n FROM kinds k, texts t, numbers WHERE k.kind = t.kind AND CAST(s AS INT) = n;"""
        self.assertEqual(self.weir("sql", "--quiet", "--parallelism=1", stdin=BATCH + text), "+I[10]\n")


class Restore(WeirTest):
    def stop_midway(self, settings, query, *options):
        (self.folder / "job.sql").write_text(script_of(SLOWLY + settings, query, SIZES))
        process = self.start("sql", "job.sql", "--parallelism=1", *options)
        self.wait_for(process, lambda: printed_by(process).count("+I") >= 5, "the first rows")
        process.terminate()
        self.assertEqual(process.wait(SECONDS), 0, printed_by(process))
        self.assertNotRegex(printed_by(process), "differs|warning")

    def finish(self, settings, query, *options):
        (self.folder / "job.sql").write_text(script_of(settings, query, GROWN))
        self.assertNotRegex(self.weir("sql", "job.sql", "--parallelism=2", *options), "differs|warning")
        self.assertEqual(result_in(self.folder), wanted_row(query, GROWN))

    def test_a_batch_job_keeps_its_order_when_its_tables_grow(self):
        plans = [joins_in(self.weir("sql", "--explain", stdin=script_of(BATCH, JOINS, sizes))) for sizes in (SIZES, GROWN)]
        self.assertNotEqual(*plans)
        self.stop_midway(BATCH, JOINS, "--state-dir=state")
        self.finish(BATCH, JOINS, "--state-dir=state", "--resume")

    def test_a_streaming_job_keeps_its_order_in_batch_mode_and_under_another_setting(self):
        self.stop_midway("", JOINS, "--state-dir=state", "--savepoint=saved")
        self.finish(BATCH + AS_WRITTEN, JOINS, "--state-dir=next", "--from-savepoint=saved")

    def test_the_state_of_version_0_15_keeps_its_plan_in_later_checkpoints(self):
        top = self.folder
        for name, (settings, query) in KEPT_SCRIPTS.items():
            with self.subTest(name):
                self.folder = top / name
                (self.folder / "saved").mkdir(parents=True)
                (self.folder / "saved/data.mdb").write_bytes(gzip.decompress((KEPT / f"{name}.mdb.gz").read_bytes()))
                self.stop_midway(settings, query, "--state-dir=state", "--from-savepoint=saved")
                self.finish(settings, query, "--state-dir=state", "--resume")


class Cluster(ClusterTest):
    def script_file(self, settings, sizes):
        (self.folder / "job.sql").write_text(script_of(settings, JOINS, sizes, self.folder / "out"))
        return "job.sql"

    def stored_plan(self):
        return self.job("job")["options"].get("stored-plan")

    def wait_for_checkpoint(self):
        self.wait_until(lambda: self.job("job")["status"] == "running", "the job")
        self.weir("savepoint", "job", str(self.folder / "saved"), "--wait")

    def wait_for_result(self):
        self.wait_until(lambda: result_in(self.folder) == wanted_row(JOINS, GROWN), "the result")

    def test_upgrades_and_savepoints_keep_the_order(self):
        self.start_nodes(2)
        self.weir("submit", self.script_file(VERY_SLOWLY + BATCH, SIZES), "--parallelism=3")
        chosen = self.stored_plan()
        self.assertRegex(chosen, r"^batch;\d+=")
        self.wait_until(lambda: self.job("job")["status"] == "running", "the job")
        self.weir("upgrade", "job", self.script_file(VERY_SLOWLY + BATCH, GROWN), "--probation=0s")
        self.assertEqual(self.stored_plan(), chosen)
        self.wait_for_checkpoint()
        job = json.loads(self.weir("submit", self.script_file(BATCH, GROWN), "--from-savepoint", str(self.folder / "saved"), "--json"))
        self.assertEqual(job["options"]["stored-plan"], chosen)
        self.wait_for_result()

    def test_a_job_of_version_0_15_is_upgraded_with_its_plan(self):
        (self.folder / "saved").mkdir()
        (self.folder / "saved/data.mdb").write_bytes(gzip.decompress((KEPT / "batch.mdb.gz").read_bytes()))
        self.start_nodes(1)
        self.weir("submit", self.script_file(VERY_SLOWLY + BATCH, SIZES), "--from-savepoint", str(self.folder / "saved"))
        self.assertIsNone(self.stored_plan())  # as for a job that the cluster ran before its nodes were upgraded
        self.wait_until(lambda: self.job("job")["status"] == "running", "the job")
        self.weir("upgrade", "job", self.script_file(BATCH, GROWN), "--detach")
        self.wait_for_result()


def make():
    KEPT.mkdir(exist_ok=True)
    for name, (settings, query) in KEPT_SCRIPTS.items():
        maker = Restore()
        maker.setUp()
        maker.stop_midway(settings, query, "--state-dir=state", "--savepoint=saved")
        (KEPT / f"{name}.mdb.gz").write_bytes(gzip.compress((maker.folder / "saved/data.mdb").read_bytes(), mtime=0))
        maker.doCleanups()


if __name__ == "__main__":
    if sys.argv[1:] == ["--make"]:
        make()
    else:
        unittest.main()
