#!/usr/bin/env python3
"""An edited or new query of a running job gives the rows that it would have given had it always run."""

import json
import sys
import unittest
from collections import Counter

import backfills
import random_edits
from effort import long_only
from harness import WEIR
from run import SEED
from wheels import python_environment

SUMS = "CREATE MATERIALIZED VIEW sums AS SELECT k, SUM(x) AS total FROM t GROUP BY k;"
LARGE = SUMS.replace("FROM t", "FROM t WHERE y > 1")
ROWS = [(i % 5, i, i % 4) for i in range(600)]
FUNCTIONS = """
from pyflink.table.udf import AggregateFunction, udaf, udf, udtf
class Total(AggregateFunction):
    def create_accumulator(self): return [0]
    def accumulate(self, total, x): total[0] += FACTOR * x
    def get_value(self, total): return total[0]
scaled = udf(lambda x: FACTOR * x, result_type="INT")
copies = udtf(lambda x: (x for _ in range(FACTOR)), result_types=["INT"])
summed = udaf(Total(), result_type="INT", accumulator_type="ARRAY<INT>")
"""


def sums(rows, least=0):
    return [(key, sum(x for k, x, y in rows if k == key and y >= least)) for key in {k for k, _, y in rows if y >= least}]


class Edits(backfills.BackfillTest):
    def begin(self, statements=SUMS, *words, nodes=1, rows=ROWS):
        self.tables = f"""
            CREATE TABLE t (k INT, x INT, y INT) WITH ({self.followed("t")});
            CREATE TABLE u (k INT PRIMARY KEY NOT ENFORCED, z INT) WITH ({self.followed("u", "debezium-json")});
            CREATE TABLE changes (k INT PRIMARY KEY NOT ENFORCED, total INT) WITH ({self.rolled("changes", "debezium-json")});
            CREATE TABLE archive (x INT) WITH ({self.rolled("archive", "csv")});
        """
        self.append("t/1.csv", rows[:300])
        self.append("t/2.csv", rows[300:])
        self.start_nodes(nodes)
        self.submit(statements, "--parallelism", "2", *words)
        self.expect_view("sums", sums(rows))

    def remove_first_file(self, statements=""):
        (self.folder / "t/1.csv").unlink()
        self.wait_until(lambda: "were removed or replaced" in self.upgrade(LARGE + statements, "--dry-run"), "the loss")

    def begin_slow_backfill(self, statements, rate=20):
        self.upgrade(statements, "--backfill-rate", str(rate), "--detach")
        self.wait_for_progress()

    def test_new_columns_and_views_are_filled_from_state_when_the_files_are_gone(self):
        plain = "CREATE MATERIALIZED VIEW plain AS SELECT k, y FROM t WHERE x > 9;"
        self.begin(SUMS + plain)
        self.remove_first_file(plain)
        edited = SUMS.replace("AS total", "AS total, 2 * SUM(x) AS twice") + plain
        edited += "CREATE MATERIALIZED VIEW counts AS SELECT y, COUNT(*) FROM plain WHERE k > 0 GROUP BY y;"
        said = self.upgrade(edited)
        self.assertIn("view 'sums' is backfilled from the stored groups of GROUP BY t.k (columns kept: k, total; added: twice)", said)
        self.assertIn("view 'plain' is kept", said)
        self.assertIn("view 'counts' is new, and is backfilled from the rows of view 'plain'", said)
        self.assertEqual(self.view("sums"), Counter((k, total, 2 * total) for k, total in sums(ROWS)))
        self.assertEqual(self.view("counts"), Counter(list(Counter(y for k, x, y in ROWS if x > 9 and k > 0).items())))
        self.assertEqual(self.job("job")["restarts"], 0)

    def test_a_join_is_filled_from_its_inputs_and_a_view_from_an_upsert_table(self):
        join = "SET 'table.exec.source.cdc-events-duplicate' = 'true';"
        join += "CREATE MATERIALIZED VIEW j AS SELECT y, z FROM t JOIN u ON t.k = u.k AND y < z;"
        self.begin(SUMS + join)
        self.append("u/1.json", [{"op": "c", "after": {"k": k, "z": k}} for k in range(4)])
        self.expect_view("j", [(y, k) for k, _, y in ROWS if y < k < 4])
        said = self.upgrade(SUMS + join.replace("<", ">") + "CREATE MATERIALIZED VIEW zs AS SELECT SUM(z) FROM u;")
        self.assertIn("view 'j' is backfilled from the stored join input (t.k, t.y) and the stored rows of table 'u'", said)
        self.assertEqual(self.view("j"), Counter((y, k) for k, _, y in ROWS if y > k))
        self.assertEqual(self.view("zs"), Counter([(6,)]))

    def test_a_star_join_is_rescaled_and_filled_from_its_inputs(self):
        star = """CREATE MATERIALIZED VIEW j AS SELECT /*+ BROADCAST(a, b) */ x, a.z + b.z FROM t
            LEFT JOIN u a ON t.k = a.k JOIN u b ON t.y = b.k;"""
        self.begin(SUMS + star, nodes=2)
        self.append("u/1.json", [{"op": "c", "after": {"k": k, "z": 10 * k}} for k in range(5)])
        self.expect_view("j", [(x, 10 * (k + y)) for k, x, y in ROWS])
        self.weir("rescale", "job", "3")
        (self.folder / "t/1.csv").unlink()
        self.assertIn("view 'j' is backfilled from the stored join input", self.upgrade(SUMS + star.replace("z + ", "z - ")))
        self.append("t/3.csv", ROWS)
        self.expect_view("j", [(x, 10 * (k - y)) for k, x, y in ROWS * 2])

    def test_the_readers_of_a_shared_index_are_edited_and_removed_one_by_one(self):
        first = "CREATE MATERIALIZED VIEW i AS SELECT x + z FROM t JOIN u ON t.k = u.k;"
        second = "CREATE MATERIALIZED VIEW j AS SELECT x FROM t JOIN u ON t.y = u.k;"
        self.begin(SUMS + first + second, nodes=2)
        self.assertIn("shared/index of u.k, u.z by u.k", str(self.api(f"jobs/{self.job_id}/plan")))
        self.append("u/1.json", [{"op": "c", "after": {"k": k, "z": k}} for k in range(3)])
        self.expect_view("i", [(x + k,) for k, x, _ in ROWS if k < 3])
        self.weir("rescale", "job", "3")
        self.remove_first_file(first + second)
        self.assertIn("view 'j' is kept", self.upgrade(SUMS + first.replace("+", "-") + second))
        self.expect_view("i", [(x - k,) for k, x, _ in ROWS if k < 3])
        self.assertIn("view 'j' is kept", self.upgrade(SUMS + second, "--drop-state", "view/i"))
        self.append("t/3.csv", ROWS)
        self.append("u/2.json", [{"op": "d", "before": {"k": 2, "z": 2}}])
        self.expect_view("j", [(x,) for _, x, y in ROWS * 2 if y < 2])

    def test_the_indexes_of_filtered_tables_outlive_their_first_reader(self):
        views = [
            f"CREATE MATERIALIZED VIEW {key}{parity} AS SELECT {value} FROM t JOIN u ON t.{key} = u.k WHERE MOD(z, 2) = {parity};"
            for key, value in (("k", "x + z"), ("y", "x"))
            for parity in (0, 1)
        ]
        self.begin(SUMS + "".join(views))
        self.assertIn("shared/index of u.k, u.z by u.k where", str(self.api(f"jobs/{self.job_id}/plan")))
        self.append("u/1.json", [{"op": "c", "after": {"k": k, "z": k}} for k in range(4)])
        self.expect_view("y0", [(x,) for _, x, y in ROWS if y % 2 == 0])
        self.assertNotIn("backfilled", self.upgrade(SUMS + "".join(views[1:]), "--drop-state", "view/k0"))
        self.append("t/3.csv", ROWS)
        self.expect_view("y0", [(x,) for _, x, y in ROWS * 2 if y % 2 == 0])

    def test_an_operator_that_is_added_to_a_rescaled_chain_keeps_its_keys_together(self):
        pairs = "CREATE MATERIALIZED VIEW j AS SELECT a.x FROM t a JOIN t b ON a.x = b.x;"
        self.begin(SUMS + pairs)
        self.expect_view("j", [(x,) for _, x, _ in ROWS])
        self.weir("rescale", "job", "j/join t.x = t.x", "3")
        self.upgrade(SUMS + pairs + "CREATE MATERIALIZED VIEW n AS SELECT x, COUNT(*) FROM j GROUP BY x;", "--backfill=off")
        for count in range(1, 4):
            self.append(f"t/{count + 2}.csv", [(0, x, 0) for x in range(1000, 1020)])
            self.expect_view("n", [(x, count**2) for x in range(1000, 1020)])

    def test_missing_history_is_reported_and_the_other_options_remain(self):
        self.begin()
        self.remove_first_file()
        self.assertRegex(
            self.upgrade(LARGE, status=2), "(?s)there is no backfill, because files of table 't'.*--accept 'sums/group by t.k'"
        )
        self.assertIn("there is no backfill", self.upgrade(LARGE, "--backfill", "on", status=2))
        self.assertIn("will lack the results", self.upgrade(SUMS + "CREATE MATERIALIZED VIEW ys AS SELECT y FROM t;", "--dry-run"))
        self.assertIn("the remaining files of table 't'", self.upgrade(LARGE, "--backfill", "retained"))
        self.assertEqual(self.view("sums"), Counter(sums(ROWS[300:], 2)))
        said = self.upgrade(LARGE.replace("SUM", "-SUM"), "--drop-state", "view/sums")
        self.assertIn("the rows of view 'sums' are dropped", said)
        self.assertNotIn("dealt by", said)
        self.assertEqual(self.view("sums"), Counter())

    def test_results_that_cannot_be_repeated_are_not_backfilled(self):
        self.begin()
        for statements, reason in [
            (SUMS.replace("FROM t", "FROM t WHERE RAND() < 0.5"), "RAND is not deterministic"),
            (SUMS.replace("FROM t", "FROM t WHERE x < HOUR(NOW())"), "depends on processing time"),
            ("SET 'table.exec.state.ttl' = '1 h';" + LARGE, "the TTL of .* starts again"),
        ]:
            self.assertRegex(self.upgrade(statements, "--dry-run"), f"there is no backfill, because .*{reason}")
        self.assertIn("depends on the order in which rows arrive", self.upgrade(SUMS.replace("SUM(", "LAST_VALUE("), "--dry-run"))
        self.assertIn("--drop-state 'view/sums'", self.upgrade(LARGE.replace("sums", "other"), status=2))
        said = self.upgrade("CREATE MATERIALIZED VIEW ys AS SELECT y FROM t;", "--backfill=off", "--dry-run")
        self.assertIn("view 'sums' was removed", said)
        self.assertNotIn("group by", said)
        self.assertIn("above 0", self.upgrade(LARGE, "--backfill-rate", "0", status=None))
        self.assertIn("cannot be set", self.upgrade(LARGE, "--set", "weir.backfill-script=job.sql", status=None))

    def test_a_keyed_sink_gets_the_difference_and_a_new_sink_every_row_once(self):
        self.begin(SUMS + "INSERT INTO changes SELECT * FROM sums;")
        self.expect(lambda: self.net_rows("changes", ["k", "total"]), sums(ROWS))
        before = Counter(self.lines_of("changes"))
        edited = SUMS.replace("FROM t", "FROM t WHERE k > 0 AND x <> 6") + "INSERT INTO changes SELECT * FROM sums;"
        self.assertRegex(self.upgrade(edited, "--dry-run"), "sink 'changes' is backfilled .* receives the difference")
        for statements, sink in [
            (SUMS + "INSERT INTO changes SELECT k, -total FROM sums;", "changes"),
            (edited + "INSERT INTO archive SELECT x FROM t;", "archive"),
        ]:
            self.assertIn(f"earlier rows to sink '{sink}'; to allow that, pass --backfill on", self.upgrade(statements, "--dry-run"))
        self.upgrade(edited + "INSERT INTO archive SELECT x FROM t;", "--backfill", "on")
        self.expect(lambda: self.net_rows("changes", ["k", "total"]), sums([row for row in ROWS if row[0] > 0 and row[1] != 6]))
        added = [json.loads(line) for line in Counter(self.lines_of("changes")) - before]
        self.assertEqual({(change["before"] or change["after"])["k"] for change in added}, {0, 1})
        self.upgrade(edited + "INSERT INTO archive SELECT DISTINCT x FROM t;", "--backfill", "on")
        self.append("t/3.csv", [(1, 599, 0), (1, 600, 0)])
        self.expect(lambda: Counter(map(int, self.lines_of("archive"))), range(601))
        self.weir("savepoint", "job", str(self.folder / "saved"), "--wait")
        self.weir("submit", "job.sql", "--from-savepoint", str(self.folder / "saved"))
        self.append("t/4.csv", [(1, 601, 0)])
        self.expect(lambda: Counter(map(int, self.lines_of("archive"))), range(602))

    def test_a_backfill_that_is_withdrawn_or_fails_leaves_no_trace(self):
        self.begin()
        plan, job = self.api(f"jobs/{self.job_id}/plan"), self.job("job")
        self.begin_slow_backfill(LARGE + "INSERT INTO archive SELECT x FROM t;")
        self.append("t/3.csv", [(9, 9, 0)])
        self.expect_view("sums", [*sums(ROWS), (9, 9)])
        self.assertIn("undone: it was withdrawn", self.weir("withdraw", "job"))
        self.assertEqual(self.api(f"jobs/{self.job_id}/plan"), plan)
        for field in "bundle", "options", "restarts":
            self.assertEqual(self.job("job")[field], job[field])
        self.assertIn("by zero", self.upgrade(SUMS.replace("(x)", "(x / y)"), status=1))
        self.append("t/3.csv", [(9, 1, 0)])
        self.expect_view("sums", [*sums(ROWS), (9, 10)])
        self.assertEqual(self.lines_of("archive"), [])

    def test_a_savepoint_during_a_backfill_restores_the_old_script(self):
        self.begin()
        self.begin_slow_backfill(LARGE)
        self.weir("savepoint", "job", str(self.folder / "saved"), "--wait")
        self.submit(SUMS, "--from-savepoint", str(self.folder / "saved"), "--parallelism", "3")
        self.expect_view("sums", sums(ROWS))

    def test_state_with_a_ttl_is_backfilled_on_request(self):
        rest = "INSERT INTO changes SELECT * FROM sums;"
        self.begin("SET 'table.exec.state.ttl' = '1 h';" + SUMS + rest)
        self.assertIn(
            "starts again for all earlier rows", self.upgrade("SET 'table.exec.state.ttl' = '1 h';" + LARGE + rest, "--backfill=on")
        )
        self.assertEqual(self.view("sums"), Counter(sums(ROWS, 2)))
        self.expect(lambda: self.net_rows("changes", ["k", "total"]), sums(ROWS, 2))

    @long_only
    def test_new_code_of_functions_is_backfilled_on_request(self):
        self.environment.update(python_environment(WEIR), WEIR_PYTHON=sys.executable)
        code = self.folder / "factors.py"
        queries = {"scaled": "SUM(scaled(x)) FROM t", "summed": "summed(x) FROM t"}
        queries["copies"] = "SUM(c) FROM t, LATERAL TABLE(copies(x)) AS l(c)"
        script = "".join(f"CREATE FUNCTION {name} AS 'factors.{name}' LANGUAGE PYTHON USING ARTIFACT '{code}';" for name in queries)
        script += "".join(f"CREATE MATERIALIZED VIEW of_{name} AS SELECT k, {query} GROUP BY k;" for name, query in queries.items())
        script += SUMS + "INSERT INTO changes SELECT k, scaled(total) FROM sums;"
        code.write_text(FUNCTIONS + "FACTOR = 2")
        self.begin(script)
        self.assertNotIn("is backfilled", self.upgrade(script + "-- a comment", "--backfill=on", "--dry-run"))
        code.write_text(FUNCTIONS + "FACTOR = 3")
        self.assertIn("to recompute earlier results, pass --backfill on", self.upgrade(script, "--dry-run"))
        self.assertIn("view 'sums' is kept", self.upgrade(script, "--backfill=on"))
        self.append("t/3.csv", ROWS[:7])
        tripled = [(k, 3 * total) for k, total in sums(ROWS + ROWS[:7])]
        for name in queries:
            self.expect_view(f"of_{name}", tripled)
        self.expect(lambda: self.net_rows("changes", ["k", "total"]), tripled)

    @long_only
    def test_a_rescale_waits_for_a_backfill(self):
        self.begin()
        self.begin_slow_backfill(LARGE, rate=150)
        self.weir("rescale", "job", "3")
        self.assertEqual(self.job("job")["parallelism"], 3)
        self.assertEqual(self.view("sums"), Counter(sums(ROWS, 2)))

    @long_only
    def test_a_stop_undoes_a_backfill_and_a_stopped_job_is_backfilled(self):
        self.begin()
        self.begin_slow_backfill(LARGE)
        self.weir("stop", "job", "--wait")
        self.assertEqual(self.change()["status"], "undone")
        self.append("t/3.csv", [(9, 9, 3), (9, 1, 2)])
        self.upgrade(LARGE.replace("y > 1", "y > 2"))
        self.expect_view("sums", [*sums(ROWS, 3), (9, 9)])

    @long_only
    def test_a_paused_or_throttled_source_is_backfilled(self):
        self.begin()
        self.weir("pause", "job")
        self.upgrade(LARGE)
        self.assertEqual(self.view("sums"), Counter(sums(ROWS, 2)))
        self.weir("limit", "job", "t", "10")
        self.append("t/3.csv", 10 * ROWS)
        self.weir("resume", "job")
        self.upgrade(SUMS)
        self.weir("limit", "job", "t", "none")
        self.expect_view("sums", sums(11 * ROWS))

    def fail_by_division(self):
        self.begin(SUMS.replace("(x)", "(x / y)"), rows=[(k, x, 1) for k, x, _ in ROWS])
        self.append("t/3.csv", [(1, 1, 0), (9, 6, 3)])
        self.wait_until(lambda: self.job("job")["status"] == "failed", "the failure")
        return SUMS.replace("(x)", "(x / NULLIF(y, 0))")

    def test_a_failed_job_is_corrected_by_a_backfill(self):
        self.assertIn("from the files of table 't'", self.upgrade(self.fail_by_division()))
        self.expect_view("sums", [*sums(ROWS), (9, 2)])

    def test_an_accepted_aggregate_keeps_its_value_when_its_argument_is_corrected(self):
        corrected = self.fail_by_division()
        (self.folder / "t/1.csv").unlink()
        self.upgrade(corrected, "--accept", "sums/group by t.k")
        self.expect_view("sums", [*sums(ROWS), (9, 2)])

    @long_only
    def test_the_view_of_another_job_is_read_again(self):
        self.begin()
        (self.folder / "top.sql").write_text("CREATE MATERIALIZED VIEW n AS SELECT COUNT(*) AS c FROM sums WHERE k > ${LEAST};")
        self.weir("submit", "top.sql", "--set", "LEAST=2", "--parallelism", "1")
        self.expect_view("n", [(2,)])
        self.assertIn("a new snapshot of table 'sums'", self.weir("upgrade", "top", "--set", "LEAST=0"))
        self.assertEqual(self.view("n"), Counter([(4,)]))

    @long_only
    def test_a_backfill_survives_the_loss_of_the_leader(self):
        self.begin(nodes=3)
        self.begin_slow_backfill(LARGE, rate=100)
        self.nodes[0].kill()
        self.expect_done()
        self.expect_view("sums", sums(ROWS, 2))

    @long_only
    def test_state_on_disk_is_backfilled_and_restored(self):
        many = "CREATE MATERIALIZED VIEW n AS SELECT COUNT(*), SUM(c) FROM (SELECT x, COUNT(*) c FROM t WHERE y > 0 GROUP BY x);"
        rows = [(i % 50, i, i % 4) for i in range(200_000)]
        self.begin(SUMS + many, "--state", "disk", "--state-memory", "1MiB", rows=rows)
        self.upgrade(SUMS + many.replace("y > 0", "y > 1"))
        self.kill_workers(self.nodes[0])
        self.append("t/3.csv", rows)
        self.expect_view("n", [(100_000, 200_000)])


class FewEdits(random_edits.RandomEdits):
    def test_random_edits_end_as_the_edited_script_does(self):
        self.run_edits(SEED, 4, nodes=2)


if __name__ == "__main__":
    unittest.main()
