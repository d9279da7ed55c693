#!/usr/bin/env python3
"""Stored views that fail after their tables have lost earlier rows, so that only their own state has their results."""

import os
import random
import re
import shutil
import unittest
from collections import Counter

from dataflow_test import DataflowTest
from effort import long_only
from harness import printed_by
from servers import Broker, Database


def shares(divisor):
    return f"SELECT k, SUM(100 / {divisor}) AS s FROM t GROUP BY k"


class PausedTest(DataflowTest):
    def is_stale(self, view):
        return any("is stale" in notice for notice in self.attempt(f"TABLE {view}").get("notices", ["it is stale"]))

    def await_suspension(self, *views):
        def are_suspended():
            return all("is suspended" in str(self.attempt(f"SHOW CREATE MATERIALIZED VIEW {view}")) for view in views)

        self.wait_until(are_suspended, f"the suspension of {views}")

    def await_current(self, *views):
        self.wait_until(lambda: not any(map(self.is_stale, views)), f"the end of the notices of {views}")

    def correction(self, view, query, state="{}/group by t.k"):
        return f"ALTER MATERIALIZED VIEW {view} WITH ('weir.accept.{state.format(view)}' = 'true') AS {query}"


class Files(PausedTest):
    def begin(self, *views):
        """The file with the row (1, 5) is removed once the views have it."""
        self.create_table("t", "k INT, x INT")
        self.write("t", {"k": 1, "x": 5})
        removed = self.folder / "t" / f"{self.written}.json"
        for view in ("counted WITH ('parallelism.default' = '2') AS SELECT COUNT(*) FROM t", *views):
            self.sql(f"CREATE MATERIALIZED VIEW {view}")
        self.await_rows("TABLE counted", [[1]])
        self.assertEqual(len(self.views_by_job()), 1)
        removed.unlink()
        for count in 2, 3:
            self.write("t", {"k": 9, "x": 100})
            self.await_rows("TABLE counted", [[count]])

    def test_the_others_continue_and_the_corrected_view_has_all_rows(self):
        self.begin(f"shares AS {shares('x')}", "best AS SELECT MAX(s) FROM shares")
        self.write("t", {"k": 1, "x": 0}, {"k": 2, "x": 2})
        self.await_suspension("shares", "best")
        self.write("t", {"k": 1, "x": 1})
        self.await_rows("SELECT * FROM counted, best", [[6, 20]])
        self.assertEqual([self.is_stale(view) for view in ("counted", "shares", "best")], [False, True, True])
        self.wait_until(lambda: "warning (suspended_view)" in self.weir("job", "1"), "the diagnosis")
        self.refused("CREATE MATERIALIZED VIEW more AS TABLE best", "has failed")
        self.refused("ALTER MATERIALIZED VIEW shares REFRESH", "by zero")
        self.await_suspension("shares", "best")
        self.sql("CREATE MATERIALIZED VIEW copied AS TABLE counted")
        self.weir("rescale", "counted", "3")
        self.restart(0)
        self.write("t", {"k": 2, "x": 4})
        self.await_rows("SELECT * FROM copied, best", [[7, 20]])

        self.refused(f"ALTER MATERIALIZED VIEW shares AS {shares('NULLIF(x, 0)')}", "weir.accept")
        self.sql(self.correction("shares", shares("NULLIF(x, 0)")))
        self.assertEqual(sorted(self.sql("TABLE shares")), [["1", "120"], ["2", "75"], ["9", "2"]])
        self.await_current("shares", "best")

    def test_a_view_without_a_backfill_keeps_its_notice_when_its_job_fails(self):
        def notices():
            return self.attempt("TABLE later").get("notices", [])

        self.create_table("t", "k INT, x INT")
        self.write("t", {"k": 1, "x": 5})
        self.sql("CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) FROM t")
        self.await_rows("TABLE counted", [[1]])
        self.sql(f"CREATE MATERIALIZED VIEW later WITH ('weir.backfill' = 'off') AS {shares('x')}; DROP MATERIALIZED VIEW counted")
        self.wait_until(notices, "the notice of the missing rows")
        incomplete = notices()[0]
        self.write("t", {"k": 1, "x": 0})
        self.wait_until(lambda: "show its last checkpoint" in str(notices()), "the failure of the job")
        self.assertIn(incomplete, notices())

    def test_a_new_view_is_not_filled_from_the_rows_of_a_suspended_one(self):
        self.begin("shares AS SELECT k, x, 100 / x AS s FROM t")
        self.write("t", {"k": 2, "x": 0})
        self.await_suspension("shares")
        self.write("t", {"k": 3, "x": 1})
        self.await_rows("TABLE counted", [[5]])
        self.sql("CREATE MATERIALIZED VIEW keys WITH ('weir.backfill' = 'retained') AS SELECT DISTINCT k FROM t")
        self.await_rows("TABLE keys", [[2], [3], [9]])
        self.sql("ALTER MATERIALIZED VIEW shares AS SELECT k, x, 100 / NULLIF(x, 0) AS s FROM t")
        self.await_rows("SELECT COUNT(*), SUM(s) FROM shares", [[5, 122]])
        self.await_current("shares")

    @long_only
    def test_views_that_fail_on_one_row_resume_when_the_last_is_corrected_or_dropped(self):
        self.begin(*(f"v{i} AS SELECT k, SUM({i + 1}00 / x) AS s FROM t WHERE k <> {20 + i} GROUP BY k" for i in range(2)))
        self.write("t", {"k": 1, "x": 0}, {"k": 1, "x": 1})
        self.await_suspension("v0", "v1")
        result = self.attempt(self.correction("v0", "SELECT k, SUM(100 / NULLIF(x, 0)) AS s FROM t WHERE k <> 20 GROUP BY k"))
        self.assertIn("stays suspended until 'v1' is altered", str(result))
        self.assertTrue(self.is_stale("v0"))
        self.sql("DROP MATERIALIZED VIEW v1")
        self.await_rows("TABLE v0", [[1, 120], [9, 2]])
        self.await_current("v0")

    @long_only
    def test_the_file_with_the_bad_row_can_be_removed(self):
        self.begin(f"shares AS {shares('x')}")
        self.write("t", {"k": 1, "x": 0})
        self.await_rows("TABLE counted", [[4]])
        (self.folder / "t" / f"{self.written}.json").unlink()
        self.wait_for(self.nodes[0], lambda: "the view will lack its unread rows" in self.weir("logs", "1"), "the warning")
        self.restart(0)
        self.write("t", {"k": 1, "x": 1})
        self.await_rows("TABLE counted", [[5]])
        self.assertIn("lacks the unread rows of files", str(self.attempt("ALTER MATERIALIZED VIEW shares REFRESH")["notices"]))
        self.await_rows("TABLE shares", [[1, 120], [9, 2]])
        self.await_current("shares")
        self.assertEqual(["incomplete" in str(self.attempt(f"TABLE {view}")["notices"]) for view in ("shares", "counted")], [True, False])

    def fail_with_all_files(self):
        """Only the failing view reads the table t."""
        self.create_table("t", "k INT, x INT")
        self.create_table("u", "k INT")
        self.write("t", {"k": 1, "x": 5})
        first = self.folder / "t" / f"{self.written}.json"
        self.write("u", {"k": 1})
        self.sql("CREATE MATERIALIZED VIEW keys AS TABLE u")
        self.sql("CREATE MATERIALIZED VIEW shares AS SELECT k, SUM(100 / x) AS s FROM t JOIN keys USING (k) GROUP BY k")
        self.await_rows("TABLE shares", [[1, 20]])
        self.write("t", {"k": 1, "x": 0})
        self.await_suspension("shares")
        return first, self.folder / "t" / f"{self.written}.json"

    def test_files_that_the_view_has_read_may_be_removed_while_it_is_suspended(self):
        read, bad = self.fail_with_all_files()
        read.unlink()
        self.refused("ALTER MATERIALIZED VIEW shares REFRESH", "by zero")
        self.await_suspension("shares")
        bad.write_text('{"k": 1, "x": 50}\n')
        self.restart(0)
        self.sql("ALTER MATERIALIZED VIEW shares REFRESH")
        self.await_rows("TABLE shares", [[1, 22]])
        self.wait_until(lambda: not self.attempt("TABLE shares")["notices"], "the end of the notices")

    @long_only
    def test_a_file_may_be_removed_after_the_last_listing_of_a_suspension(self):
        read, bad = self.fail_with_all_files()
        self.weir("stop", "keys", "--wait")
        read.unlink()
        bad.unlink()
        self.assertIn("lacks the unread rows of files", str(self.attempt("ALTER MATERIALIZED VIEW shares REFRESH")))
        self.write("t", {"k": 1, "x": 1})
        self.await_rows("TABLE shares", [[1, 120]])

    @long_only
    def test_the_directory_of_a_suspended_view_may_be_unavailable(self):
        read, _ = self.fail_with_all_files()
        self.kill(self.nodes[0])
        (self.folder / "t").rename(self.folder / "away")
        (self.folder / "t").write_text("")
        for key in 2, 3:
            self.restart(0)
            self.write("u", {"k": key})
            self.await_rows("SELECT MAX(k) FROM keys", [[key]])
        (self.folder / "t").unlink()
        (self.folder / "away").rename(self.folder / "t")
        read.unlink()
        self.restart(0)
        self.sql(self.correction("shares", "SELECT k, SUM(100 / NULLIF(x, 0)) AS s FROM t JOIN keys USING (k) GROUP BY k"))
        self.write("t", {"k": 1, "x": 1})
        self.await_rows("TABLE shares", [[1, 120]])

    @long_only
    def test_a_view_with_all_files_resumes_before_those_that_failed_with_it(self):
        self.create_table("t", "k INT, x INT")
        self.write("t", {"k": 1, "x": 5})
        self.sql("CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) FROM t")
        for i in range(2):
            self.sql(f"CREATE MATERIALIZED VIEW v{i} AS SELECT k, SUM({i + 1}00 / x) AS s FROM t WHERE k <> {20 + i} GROUP BY k")
        self.sql("CREATE MATERIALIZED VIEW best AS SELECT MAX(s) FROM v0")
        self.write("t", {"k": 1, "x": 0}, {"k": 1, "x": 1})
        self.await_suspension("v0", "v1", "best")
        self.sql(f"ALTER MATERIALIZED VIEW v0 AS {shares('NULLIF(x, 0)')}")
        self.await_rows("SELECT * FROM v0, best, v1", [[1, 120, 120, 1, 40]])
        self.assertEqual([self.is_stale(view) for view in ("v0", "best", "v1")], [False, False, True])

    @long_only
    def test_the_others_continue_if_a_view_fails_under_backpressure(self):
        slow = "SELECT SUM(CHAR_LENGTH(MD5(REPEAT(CAST(k AS STRING), 20000 + x)))) FROM (SELECT DISTINCT k, x FROM t)"
        self.begin(f"shares AS {shares('x')}", f"slow AS {slow}")
        rows = 200_000
        self.wait_seconds *= 5  # the slow view needs a minute of processor time
        self.write("t", *({"k": k, "x": 1} for k in range(10, 10 + rows)), {"k": 1, "x": 0})
        self.await_suspension("shares")
        self.await_rows("TABLE counted", [[rows + 4]])
        self.sql(self.correction("shares", shares("NULLIF(x, 0)")))
        self.await_rows("SELECT SUM(s) FROM shares", [[100 * rows + 22]])

    @long_only
    def test_a_view_does_not_take_over_the_state_of_an_equal_one_with_less_history(self):
        self.begin(f"shares AS {shares('x')}")
        self.write("t", {"k": 1, "x": 0}, {"k": 1, "x": 1})
        self.await_suspension("shares")
        self.sql(f"CREATE MATERIALIZED VIEW stopgap WITH ('weir.backfill' = 'retained') AS {shares('NULLIF(x, 0)')}")
        self.assertIn("drop one of these views", str(self.attempt(self.correction("shares", shares("NULLIF(x, 0)")))))
        self.refused("CREATE MATERIALIZED VIEW more AS TABLE shares", "until it has caught up")
        self.write("t", {"k": 1, "x": 2})
        self.await_rows("SELECT a.s, b.s FROM shares a JOIN stopgap b USING (k) WHERE k = 1", [[170, 150]])
        self.sql("DROP MATERIALIZED VIEW stopgap")
        self.await_current("shares")
        self.await_rows("TABLE shares", [[1, 170], [9, 2]])

    @long_only
    def test_the_last_view_of_a_table_keeps_its_position(self):
        self.create_table("u", "k INT")
        self.begin(f"shares AS {shares('x')}", "joined AS SELECT k FROM t JOIN u USING (k)", "other AS SELECT COUNT(*) FROM u")
        self.write("t", {"k": 1, "x": 0}, {"k": 1, "x": 1})
        self.await_suspension("shares")
        self.sql("DROP MATERIALIZED VIEW counted, joined")
        self.sql(self.correction("shares", shares("NULLIF(x, 0)")))
        self.write("t", {"k": 1, "x": 2})
        self.await_rows("TABLE shares", [[1, 170], [9, 2]])
        self.await_current("shares")

    def join_captured_table(self, *views):
        server = Database()
        server.run("CREATE TABLE u (id int PRIMARY KEY, n int); ALTER TABLE u REPLICA IDENTITY FULL; INSERT INTO u VALUES (1, 100)")
        options = server.capture_options("u").replace("'slot.name' = 'u', ", "")
        self.sql(f"CREATE TABLE u (id INT PRIMARY KEY NOT ENFORCED, n INT) WITH ({options})")
        self.begin("shares AS SELECT t.k, x, 100 / n AS s FROM t JOIN u ON t.k = u.id", *views)
        self.await_rows("TABLE shares", [[1, 5, 1]])
        server.run("UPDATE u SET n = 0")
        return server

    @long_only
    def test_a_source_that_only_the_failed_view_reads_is_paused(self):
        server = self.join_captured_table()
        self.await_suspension("shares")
        self.write("t", {"k": 1, "x": 6})
        self.await_rows("SELECT * FROM counted, shares", [[4, 1, 5, 1]])
        self.sql("DROP MATERIALIZED VIEW shares")
        self.assertEqual(server.run("SELECT count(*) FROM pg_replication_slots"), ["0"])

    @long_only
    def test_the_job_stays_failed_if_a_shared_source_cannot_be_read_twice(self):
        self.join_captured_table("captured AS TABLE u")
        self.wait_for(self.nodes[0], lambda: "table 'u' cannot be read from two positions" in printed_by(self.nodes[0]), "the reason")
        self.sql("DROP MATERIALIZED VIEW shares")
        self.await_rows("TABLE captured", [[1, 0]])


@long_only
class Combinations(PausedTest):
    """A changelog with non-ASCII names and keys. Its first file is removed, so no backfill is possible."""

    def start_cluster(self):
        self.work = ("--slots", "128", *self.work[2:], "--checkpoint-dir", f"file://{self.folder}/backup")
        (self.folder / "backup").mkdir()
        super().start_cluster()
        self.chance, self.rows = random.Random(5), []

    def change(self):
        events = []
        for _ in range(2000):
            before = self.rows.pop(self.chance.randrange(len(self.rows))) if self.rows and self.chance.random() < 0.4 else None
            self.rows.append({"k": self.chance.choice("äß日😀'") + str(self.chance.randrange(40)), "x": self.chance.randrange(1, 50)})
            events.append({"before": before, "after": self.rows[-1], "op": "u" if before else "c"})
        self.write("änderung", *events)
        self.await_rows("TABLE counted", [[sum(row["x"] for row in self.rows)]])

    def check(self, interrupt, prepare=lambda: None):
        self.create_table("änderung", "k STRING, x INT", "debezium-json")
        query = "SELECT k, SUM(100 / {}) AS s FROM änderung GROUP BY k"
        self.sql("CREATE MATERIALIZED VIEW counted WITH ('parallelism.default' = '3') AS SELECT SUM(x) FROM änderung")
        prepare()
        self.sql(f"CREATE MATERIALIZED VIEW größe AS {query.format('x')}")
        self.assertEqual(len(self.views_by_job()), 1)
        self.change()
        (self.folder / "änderung" / f"{self.written}.json").unlink()
        self.write("änderung", {"before": None, "after": {"k": "ä", "x": 0}, "op": "c"})
        bad = self.folder / "änderung" / f"{self.written}.json"
        self.await_suspension("größe")
        interrupt()
        self.change()
        self.refused(self.correction("größe", query.format("NULLIF(x, 0)"), "{}/group by änderung.k"), "would retract rows")
        bad.unlink()
        self.sql("ALTER MATERIALIZED VIEW größe REFRESH")
        self.change()
        sums = Counter()
        for row in self.rows:
            sums[row["k"]] += 100 // row["x"]
        self.await_rows("TABLE größe", sums.items())
        self.await_current("größe")

    def test_with_state_on_disk(self):
        self.check(lambda: self.restart(0), prepare=lambda: self.weir("upgrade", "counted", "--set", "state.backend=disk"))
        self.assertEqual(self.api("admin", "GET", "jobs/1")["options"]["state.backend"], "disk")

    def test_with_parallelism_64(self):
        self.check(lambda: self.weir("rescale", "counted", "64"))

    def test_with_a_cluster_that_is_restored_from_its_backup(self):
        def lose_cluster():
            self.change()
            newest = self.api("admin", "GET", "jobs/1")["newest_checkpoint"]["id"]
            self.wait_until(lambda: self.api("admin", "GET", "jobs/1")["upload"].get("checkpoint", 0) >= newest, "the upload")
            self.kill(self.nodes[0])
            shutil.rmtree(self.folder / "n0")
            self.restart(0)
            self.weir("restore", "--force")

        self.check(lose_cluster)


@long_only
class Retention(PausedTest):
    def setUp(self):
        super().setUp()
        self.broker = Broker()
        self.broker.create("t")
        options = f"{self.broker.options('t')}, 'format' = 'json', 'scan.startup.mode' = 'earliest-offset'"
        self.sql(f"""CREATE TABLE t (k INT, x INT) WITH ({options}); CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) FROM t;
            CREATE MATERIALIZED VIEW shares AS {shares("x")}""")
        self.broker.send("t", [{"k": 1, "x": 1}])
        self.await_rows("TABLE shares", [[1, 100]])
        self.broker.send("t", [{"k": 1, "x": 0}, {"k": 1, "x": 2}])
        self.await_rows("TABLE counted", [[3]])

    def test_a_whole_topic_allows_any_edit(self):
        self.sql("ALTER MATERIALIZED VIEW shares AS SELECT x, SUM(10 / NULLIF(x, 0)) AS s FROM t WHERE x > 0 GROUP BY x")
        self.assertEqual(sorted(self.sql("TABLE shares")), [["1", "10"], ["2", "5"]])
        self.wait_until(lambda: not self.attempt("TABLE shares")["notices"], "the end of the notices")

    def test_the_messages_that_the_view_has_read_may_expire_while_it_is_suspended(self):
        self.broker.expire("t", before=1)
        self.sql(self.correction("shares", shares("NULLIF(x, 0)")))
        self.assertEqual(self.sql("TABLE shares"), [["1", "150"]])

    def test_the_others_continue_if_unread_messages_have_expired(self):
        self.broker.expire("t", before=3)
        self.attempt(self.correction("shares", shares("NULLIF(x, 0)")))
        self.wait_until(lambda: "cannot continue" in str(self.attempt("SHOW CREATE MATERIALIZED VIEW shares")), "the second suspension")
        self.broker.send("t", [{"k": 1, "x": 4}])
        self.await_rows("SELECT * FROM counted, shares", [[4, 1, 100]])


@long_only
class Kafka(PausedTest):
    """The table starts at the end of its topic, so no backfill knows its history."""

    def setUp(self):
        super().setUp()
        self.broker = Broker()
        self.broker.create("t")
        options = f"{self.broker.options('t')}, 'format' = 'json', 'scan.startup.mode' = 'latest-offset', 'properties.group.id' = 'g'"
        self.sql(f"CREATE TABLE t (k INT, x INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts) WITH ({options})")
        self.sql("CREATE MATERIALIZED VIEW counted WITH ('parallelism.default' = '2') AS SELECT COUNT(*) AS n FROM t")
        self.sent = []

    def add_view(self, view):
        name, query = view.split(" AS ", 1)
        self.sql(f"CREATE MATERIALIZED VIEW {name} WITH ('weir.backfill' = 'retained') AS {query}")
        self.assertEqual(len(self.views_by_job()), 1)

    def send(self, rows, minute=0):
        """Each partition gets all rows."""
        for partition in range(3):
            self.broker.send("t", [{"k": k, "x": x, "ts": f"2026-03-01 10:{minute:02}:30"} for k, x in rows], partition=partition)
            self.sent += rows
        self.await_rows("TABLE counted", [[len(self.sent)]])

    def test_a_window_closes_with_the_rows_from_before_and_during_its_suspension(self):
        window = "SELECT SUM(100 / {}) FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '5' MINUTE)) GROUP BY window_start, window_end"
        self.add_view(f"sums AS {window.format('x')}")
        self.send([(1, 1)], minute=1)
        self.send([(1, 0)], minute=2)
        self.await_suspension("sums")
        for minute in 3, 6, 7:
            self.send([(1, 10)], minute)
        refusal = self.attempt(f"ALTER MATERIALIZED VIEW sums AS {window.format('NULLIF(x, 0)')}")["error"]
        self.sql(self.correction("sums", window.format("NULLIF(x, 0)"), re.search("'weir.accept.(sums.*?)' =", refusal)[1]))
        self.await_current("sums")
        self.send([(1, 50)], minute=11)
        self.await_rows("TABLE sums", [[330], [60]])

    def test_the_state_of_a_suspended_reader_does_not_grow_with_restarts(self):
        self.add_view(f"shares AS {shares('x')}")
        self.send([(1, 1)])
        self.send([(1, 0)])
        self.await_suspension("shares")
        sizes = []
        for _ in range(6):
            self.refused("ALTER MATERIALIZED VIEW shares REFRESH", "by zero")
            self.await_suspension("shares")
            self.send([(1, 1)])
            sizes.append(self.api("admin", "GET", "jobs/1")["newest_checkpoint"]["bytes"])
        self.assertLess(sizes[-1], 1.5 * sizes[0], sizes)

    def test_a_topic_that_only_the_failed_view_reads_continues_at_its_offsets(self):
        self.create_table("u", "k INT")
        self.write("u", {"k": 1})
        self.sql("CREATE MATERIALIZED VIEW keys AS TABLE u")
        self.add_view("shares AS SELECT k, SUM(100 / x) AS s FROM t JOIN keys USING (k) GROUP BY k")
        self.send([(1, 1)])
        self.sql("DROP MATERIALIZED VIEW counted")
        self.broker.send("t", [{"k": 1, "x": x, "ts": "2026-03-01 10:00:30"} for x in (0, 2)])
        self.await_suspension("shares")
        self.write("u", {"k": 2})
        self.await_rows("TABLE keys", [[1], [2]])
        self.sql(self.correction("shares", "SELECT k, SUM(100 / NULLIF(x, 0)) AS s FROM t JOIN keys USING (k) GROUP BY k"))
        self.await_rows("TABLE shares", [[1, 350]])

    def test_random_failures_and_corrections_lose_no_row(self):
        seed = int(os.environ.get("WEIR_SEED", random.randrange(10**6)))
        print(f"WEIR_SEED={seed}")
        chance = random.Random(seed)
        poisons = {f"v{i}": [-i - 1, -i - 11] for i in range(3)}  # a view fails on each of these values, until it is corrected
        guarded = dict.fromkeys(poisons, 0)

        def query(view):
            divisor = "(CASE WHEN x IN (0, {}) THEN NULL WHEN x IN ({}) THEN x - x ELSE x END)"
            harmless, harmful = poisons[view][: guarded[view]], poisons[view][guarded[view] :]
            return shares(divisor.format(", ".join(map(str, [0, *harmless])), ", ".join(map(str, [0, *harmful]))))

        def failing():
            return [view for view in poisons if any(x in poisons[view][guarded[view] :] for _, x in self.sent)]

        def correct(view):
            self.await_suspension(view)
            guarded[view] += 1  # the view may meet its other value while it catches up
            if "error" in self.attempt(self.correction(view, query(view))) or view in failing():
                guarded[view] = len(poisons[view])
                self.wait_until(lambda: "error" not in self.attempt(self.correction(view, query(view))), f"the correction of {view}")

        for view in poisons:
            self.add_view(f"{view} AS {query(view)}")
        for _ in range(25):
            step = chance.choice(["rows", "rows", "poison", "correct", "rescale", "restart"])
            rows = [(chance.randrange(20), chance.randrange(1, 50)) for _ in range(chance.randrange(1, 3000))]
            if step == "poison":
                rows.insert(chance.randrange(len(rows)), (0, chance.choice(chance.choice(list(poisons.values())))))
            if step == "correct" and failing():
                correct(chance.choice(failing()))
            if step == "rescale":
                self.weir("rescale", "counted", str(chance.randrange(1, 6)), status=None)
            if step == "restart":
                self.restart(0)
            self.send(rows)
        while failing():
            correct(failing()[0])
        for view in poisons:
            sums = Counter()
            for k, x in self.sent:
                sums[k] += 0 if x in poisons[view] else int(100 / x)
            self.await_rows(f"TABLE {view}", sums.items())
        self.await_current(*poisons)


if __name__ == "__main__":
    unittest.main()
