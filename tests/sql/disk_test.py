#!/usr/bin/env python3
"""State on disk as users meet it: in one process and on a cluster, killed, rescaled, moved between the backends, and refused."""

import contextlib
import json
import os
import shutil
import signal
import subprocess
import unittest
from collections import Counter
from datetime import datetime, timedelta

import every_state
import written_rows
from effort import effort, long_only
from harness import WeirTest, is_sanitized, printed_by, worker_memory, workers_of
from mounts import enter_mount_namespace
from nodes import ClusterTest, free_addresses
from run import ON_DISK
from shop import FILTERED, STATE, TOTALS, ShopTest

RESUMED = ["--state-dir", "state", "--checkpoint-interval", "50ms", "--resume"]


class OneProcess(ShopTest):
    def run_a_step(self, *options):
        job = self.start("sql", self.script("totals.sql", TOTALS), *options)
        self.sell()
        self.wait_for_totals()
        return job

    def copies(self):
        return list((self.folder / "state/scratch").glob("*.copy"))

    def test_totals_stay_exact_when_the_store_is_found_again_lost_or_damaged(self):
        def damage():
            for file in (self.folder / "state/scratch").glob("*/MANIFEST*"):
                file.write_bytes(b"x" * 100)

        for parallelism, mishap in [
            (2, None),
            (2, None),
            (2, damage),
            (3, None),
            (3, lambda: shutil.rmtree(self.folder / "state/scratch")),
        ]:
            job = self.run_a_step(*RESUMED, *ON_DISK, "--parallelism", str(parallelism))
            self.wait_for(job, self.copies, "a copy of the store")
            self.sell()
            self.kill(job)
            if mishap:
                mishap()
        self.run_a_step(*RESUMED, *ON_DISK, "--parallelism", "1")

    def test_savepoints_pass_between_the_backends(self):
        before = []
        for number, backend in enumerate([[], ON_DISK, []]):
            job = self.run_a_step(
                "--state-dir", f"state{number}", "--checkpoint-interval", "50ms", "--savepoint", f"saved{number}", *before, *backend
            )
            job.send_signal(signal.SIGTERM)
            self.assertEqual(job.wait(), 0, printed_by(job))
            before = ["--from-savepoint", f"saved{number}"]

    def test_a_join_that_changes_its_backend_is_not_taken_for_an_edited_one(self):
        joined = TOTALS.replace("FROM sales", "FROM sales JOIN (SELECT DISTINCT shop AS known FROM sales) ON shop = known")
        for backend in ON_DISK, [], ON_DISK:
            job = self.start("sql", self.script("joined.sql", joined), *RESUMED, *backend)
            self.sell()
            self.wait_for_totals()
            self.kill(job)
            self.assertNotIn("state '", printed_by(job))

    def test_rows_that_expire_leave_the_disk_of_a_job_that_rests(self):
        def disk_bytes():
            with contextlib.suppress(FileNotFoundError):
                return sum(file.stat().st_size for file in (self.folder / "state/scratch").glob("*/*.rows"))
            return 500_000

        rows = [{"shop": self.chance.randbytes(500).hex(), "qty": 1} for _ in range(3000)]
        (self.folder / "sales/1.json").write_text("".join(json.dumps(row) + "\n" for row in rows))
        script = self.script("totals.sql", "SET 'table.exec.state.ttl' = '3 s';" + TOTALS)
        job = self.start("sql", script, *RESUMED, "--state", "disk", "--state-memory", "256KiB")
        self.wait_for(job, lambda: disk_bytes() > 2_000_000, "the rows on disk")
        self.wait_for(job, lambda: disk_bytes() < 10_000, "the end of their lives")

    def test_an_operator_can_be_named(self):
        job = self.run_a_step(*RESUMED, "--state", f"disk:{STATE}", "--state-memory", "640")
        self.wait_for(job, self.copies, "a copy of the store")

    def test_a_name_may_be_that_of_an_insert_or_have_commas(self):
        script = self.script("pairs.sql", "INSERT INTO totals SELECT shop, qty, COUNT(*) FROM sales GROUP BY shop, qty")
        self.sell()
        for names in "totals", "sales,totals/group by sales.qty, sales.shop":
            job = self.start("sql", script, *RESUMED, "--state", f"disk:{names}", "--state-memory", "640")
            self.wait_for(job, self.copies, "a copy of the store")
            self.kill(job)
            shutil.rmtree(self.folder / "state/scratch")

    def test_options_that_make_no_sense_are_refused(self):
        (self.folder / "file").touch()
        for options, message in [
            (["--state", "rocksdb"], "--state must be memory, disk or disk:OPERATOR,..., not 'rocksdb'"),
            (["--state", "disk:"], "--state must be memory"),
            (["--state", "disk"], "--state disk needs --state-dir or --state-scratch"),
            (["--state-memory", "1GiB"], "--state-memory needs --state disk"),
            (["--state", "disk", "--state-memory", "0", *RESUMED], "--state-memory must be more than 0"),
            (["--state-scratch", "here"], "--state-scratch needs --state disk"),
            (["--state", "disk:sums", *RESUMED], "--state names an operator 'sums' that the job lacks; its operators are "),
            (["--state", "disk", "--state-scratch", "file"], "cannot store state on disk in "),
        ]:
            done = self.completed("sql", self.script("totals.sql", TOTALS), *options)
            self.assertNotEqual(done.returncode, 0, options)
            self.assertIn(message, done.stderr)


class ManyKeys(WeirTest):
    def write_input(self, count):
        def event(kind, number):
            values = {name: self.chance.randrange(count // 10) for name in ("k", "v", "w", "s")}
            time = datetime(2025, 5, 6) + timedelta(milliseconds=50 * (number ^ 5))
            return {"kind": kind, "id": number, **values, "v": values["v"] % 8, "s": str(values["s"]), "price": number, "ts": str(time)}

        changes = [{"after": {"id": number, "k": number % 300, "v": number * 7 % 500}, "op": "c"} for number in range(count // 2)]
        changes += [{"before": change["after"], "op": "d"} for change in changes[::3]]
        tables = {"events": [event(kind, number) for number in range(count) for kind in "ab"], "c": changes, "names": []}
        for name, rows in tables.items():
            (self.folder / "in" / name).mkdir(parents=True)
            (self.folder / "in" / name / "rows.json").write_text("".join(json.dumps(row) + "\n" for row in rows))

    def rows_of_all_queries(self, out, prelude, *options):
        script = prelude + every_state.script_text(self.folder, out, follow="", queries=every_state.QUERIES)
        self.weir("sql", "--parallelism", "1", *options, stdin=script)
        return +written_rows.rows_in(self.folder / out)

    def test_every_kind_of_state_gives_the_rows_that_it_gives_in_memory(self):
        self.write_input(effort(1000, 3000))
        wanted = self.rows_of_all_queries("memory", "")
        for memory, prelude in ("64KiB", ""), ("2MiB", ""), ("256KiB", "SET 'table.exec.state.ttl' = '1 d';"):
            got = self.rows_of_all_queries(memory, prelude, "--state", "disk", "--state-memory", memory, "--state-scratch", "scratch")
            self.assertFalse(written_rows.difference(wanted, got, most=20), memory)

    def test_state_that_exceeds_the_memory_of_the_process_needs_only_that_limit_and_a_disk(self):
        script = """
            CREATE TABLE t (id BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000',
              'fields.id.kind' = 'sequence', 'fields.id.start' = '100000', 'fields.id.end' = '159999');
            CREATE TABLE sizes (n BIGINT, bytes BIGINT) WITH ('connector' = 'filesystem', 'path' = 'sizes', 'format' = 'debezium-json');
            INSERT INTO sizes SELECT COUNT(*), SUM(CAST(CHAR_LENGTH(text) AS BIGINT))
            FROM (SELECT MAX(REPEAT(CAST(id AS STRING), 1000)) AS text FROM t GROUP BY id)"""
        limited = ["sql", "--parallelism", "2", *worker_memory("256MiB"), "--max-failures", "1"]
        self.weir(*limited, "--state", "disk", "--state-scratch", "scratch", stdin=script)
        self.assertEqual([row for _, row in +written_rows.rows_in(self.folder / "sizes")], ['{"bytes":360000000,"n":60000}'])
        if not is_sanitized():
            self.assertIn("memory", self.weir(*limited, stdin=script.replace("'sizes'", "'other'"), status=1))

    @long_only
    def test_many_large_partitions_leave_memory_too(self):
        script = """SET 'execution.runtime-mode' = 'batch';
            CREATE TABLE t (id BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000',
              'fields.id.kind' = 'sequence', 'fields.id.start' = '10000', 'fields.id.end' = '14999');
            SELECT COUNT(*), SUM(CHAR_LENGTH(later)) FROM (SELECT LEAD(text) OVER (PARTITION BY k ORDER BY id) AS later
              FROM (SELECT id, MOD(id, 1500) AS k, REPEAT(CAST(id AS STRING), 10000) AS text FROM t))"""
        limited = ["--parallelism", "2", *worker_memory("256MiB"), "--max-failures", "1"]
        self.assertIn("5000, 175000000", self.weir("sql", *limited, "--state", "disk", "--state-scratch", "scratch", stdin=script))

    @long_only
    def test_a_few_large_keys_in_constant_use_stay_in_memory_and_the_job_says_so(self):
        script = """
            CREATE TABLE t (id BIGINT, ts AS TO_TIMESTAMP_LTZ(id, 3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'datagen', 'rows-per-second' = '100000000',
              'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '3000000');
            CREATE TABLE counts (n BIGINT) WITH ('connector' = 'filesystem', 'path' = 'counts', 'format' = 'debezium-json');
            INSERT INTO counts SELECT SUM(n) FROM (SELECT COUNT(DISTINCT id) AS n FROM t
              GROUP BY MOD(id, 10), TUMBLE(ts, INTERVAL '1' DAY))"""
        on_disk = ["--state", "disk", "--state-memory", "16MiB", "--state-scratch", "scratch"]
        (self.folder / "counts.sql").write_text(script)
        done = self.completed("sql", "counts.sql", "--parallelism", "1", *on_disk)
        self.assertEqual([row for _, row in +written_rows.rows_in(self.folder / "counts")], ['{"n":3000000}'])
        self.assertIn("a key's state is always loaded as a whole", done.stderr)


class Options(WeirTest):
    def test_the_dashboards_threads_do_not_count_against_the_memory_limit(self):
        self.assertIn("+I[1]", self.weir("sql", "--dashboard", *free_addresses(1), *worker_memory("128MiB"), stdin="SELECT 1"))

    def test_flinks_setting_of_the_backend_names_the_option(self):
        self.assertIn("pass --state disk", self.weir("sql", stdin="SET 'state.backend.type' = 'rocksdb'; SELECT 1"))


class SmallDisk(ShopTest):
    may_mount = False

    def test_a_store_is_rebuilt_in_the_space_of_the_copies_that_it_cannot_use(self):
        if not self.may_mount:
            self.skipTest("nothing may be mounted here")
        disk = self.folder / "disk"
        disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "none", disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", disk], check=True)
        (self.folder / "texts").mkdir()
        script = """
            CREATE TABLE t (k INT, text STRING)
            WITH ('connector' = 'filesystem', 'path' = 'texts', 'format' = 'csv', 'source.monitor-interval' = '50 ms');
            CREATE TABLE sizes (bytes BIGINT)
            WITH ('connector' = 'filesystem', 'path' = 'sizes', 'format' = 'debezium-json',
              'sink.rolling-policy.rollover-interval' = '50 ms');
            INSERT INTO sizes SELECT SUM(CAST(CHAR_LENGTH(text) AS BIGINT)) FROM (SELECT MAX(text) AS text FROM t GROUP BY k)"""
        on_disk = ["--state", "disk", "--state-memory", "256KiB", "--state-scratch", disk]
        for tasks, keys in (1, 5000), (2, 5010):
            (self.folder / f"texts/{keys}").write_text("".join(f"{k},{'x' * 1000}\n" for k in range(keys)))
            job = self.start("sql", self.script("sizes.sql", script), *RESUMED, *on_disk, "--parallelism", str(tasks))
            wanted = [f'{{"bytes":{1000 * keys}}}']
            self.wait_for(job, lambda rows=wanted: [row for _, row in +written_rows.rows_in(self.folder / "sizes")] == rows, "the sum")
            self.kill(job)
            (disk / "7.copy").mkdir()
            (disk / "7.copy/1.rows").write_bytes(bytes(shutil.disk_usage(disk).free - 100_000))


class Cluster(ClusterTest):
    def step(self, above=0):
        self.sell(above)
        self.wait_for_totals()

    def test_totals_stay_exact_through_every_change(self):
        self.start_nodes(3)
        self.weir("submit", self.script("totals.sql", TOTALS), "--parallelism", "3", *ON_DISK)
        self.step()
        self.wait_until(lambda: list(self.folder.glob("n*/jobs/1/scratch/*.copy")), "a copy of a store")

        self.sell()
        os.kill(workers_of(*self.nodes)[0], signal.SIGKILL)
        self.step()

        for tasks in "4", "2":
            self.sell()
            self.assertIn("done", self.weir("rescale", "totals", tasks))
            self.step()

        self.sell()
        self.nodes[1].kill()
        self.step()

        self.weir("upgrade", "totals", self.script("edited.sql", FILTERED), "--accept", STATE)
        self.step(above=5)
        self.assertEqual(self.job("totals")["options"]["state.backend"], "disk")

        saved = str(self.folder / "saved")
        self.weir("savepoint", "totals", saved, "--wait")
        self.wait_until(lambda: not any((self.folder / node / "jobs/1/scratch").exists() for node in ("n0", "n2")), "the end of the stores")
        self.weir("submit", "edited.sql", "--from-savepoint", saved, "--parallelism", "3", *ON_DISK)
        self.step(above=5)
        self.weir("cancel", "edited")

    def checkpoints(self, job="totals"):
        return json.loads(self.weir("checkpoints", job, "--json"))

    def times_said(self, words):
        return sum(printed_by(process).count(words) for process in self.started)

    def add_rows(self, name, rows):
        (self.folder / "rows").write_text("".join(f"{k},{text}\n" for k, text in rows))
        (self.folder / "rows").rename(self.folder / "texts" / name)
        for k, text in rows:
            self.greatest[k] = max(text, self.greatest.get(k, ""))
        wanted = Counter(text[0] for text in self.greatest.values())
        lines = sorted(f'{{"first":"{first}","n":{n}}}' for first, n in wanted.items())
        self.wait_until(lambda: sorted(row for _, row in +written_rows.rows_in(self.folder / "firsts")) == lines, "the counts")

    def new_bytes(self):
        recent = self.checkpoints("texts").get("recent") or []
        return {run["id"]: run["new_bytes"] for run in recent if run["status"] == "complete"}

    def submit_texts(self):
        """The state is too large for the first checkpoint after a restore to rewrite all of it."""
        self.greatest = {}
        self.start_nodes(3)
        (self.folder / "texts").mkdir()
        script = f"""
            CREATE TABLE t (k INT, text STRING)
            WITH ('connector' = 'filesystem', 'path' = '{self.folder}/texts', 'format' = 'csv', 'source.monitor-interval' = '50 ms');
            CREATE TABLE firsts (`first` STRING, n BIGINT)
            WITH ('connector' = 'filesystem', 'path' = '{self.folder}/firsts', 'format' = 'debezium-json',
              'sink.rolling-policy.rollover-interval' = '50 ms');
            INSERT INTO firsts SELECT LEFT(text, 1), COUNT(*) FROM (SELECT MAX(text) AS text FROM t GROUP BY k) GROUP BY LEFT(text, 1)"""
        self.weir("submit", self.script("texts.sql", script), "--parallelism", "3", "--state", "disk", "--state-memory", "256KiB")
        for name in "ab":
            self.add_rows(name, [(k, self.chance.randbytes(250).hex()) for k in range(8000)])

    @long_only
    def test_a_lost_node_costs_copies_of_its_parts_and_no_whole_checkpoint(self):
        self.submit_texts()
        self.kill(self.nodes[2])
        self.wait_until(lambda: self.times_said("are fully replicated again") == 1, "the copies")

        # Now the first node alone must have all of it.
        self.kill(self.nodes[1])
        shutil.rmtree(self.folder / "n1/jobs")
        self.nodes[1] = self.start(*self.nodes[1].args[1:])
        self.wait_until(lambda: self.times_said("are fully replicated again") == 2, "the copies")
        self.add_rows("all", [(k, "c") for k in range(8000)])
        self.assertEqual(self.times_said("cannot be copied"), 0)

    def test_a_savepoint_of_a_job_that_runs_on_has_all_state(self):
        self.start_nodes(1)
        self.weir("submit", self.script("totals.sql", TOTALS), "--parallelism", "2", *ON_DISK)
        for _ in range(3):
            self.step()
        saved = str(self.folder / "saved")
        self.weir("savepoint", "totals", saved, "--keep-running", "--wait")
        self.weir("cancel", "totals", "--wait", status=None)
        self.weir("submit", "totals.sql", "--from-savepoint", saved, "--parallelism", "1")
        self.step()

    @long_only
    def test_no_checkpoint_is_whole_after_a_savepoint_a_new_leader_or_a_rescale(self):
        self.submit_texts()
        for name, trouble in {
            "saved": lambda: self.weir("savepoint", "texts", str(self.folder / "saved"), "--keep-running", "--wait"),
            "led": lambda: self.kill(self.nodes[0]),
            "rescaled": lambda: self.weir("rescale", "texts", "2"),
        }.items():
            before = max(self.new_bytes()) + 2
            self.wait_until(lambda at=before: max(self.new_bytes()) >= at, "quiet checkpoints")
            trouble()
            self.add_rows(name, [(k, name) for k in self.chance.sample(range(8000), 50)])
            self.assertLess(max(size for number, size in self.new_bytes().items() if number >= before), 1_000_000, name)
        self.add_rows("all", [(k, "c") for k in range(8000)])

    @long_only
    def test_upserts_that_expire_on_disk_leave_the_checkpoints(self):
        self.start_nodes(1)
        (self.folder / "changes").mkdir()
        script = f"""SET 'table.exec.state.ttl' = '3 s';
            CREATE TABLE t (k INT, text STRING) WITH ('connector' = 'filesystem', 'path' = '{self.folder}/changes',
              'format' = 'debezium-json', 'source.monitor-interval' = '50 ms');
            CREATE TABLE newest (k INT PRIMARY KEY NOT ENFORCED, text STRING) WITH ('connector' = 'print');
            INSERT INTO newest SELECT * FROM t"""
        self.weir("submit", self.script("newest.sql", script), "--parallelism", "1", *ON_DISK)
        rows = [{"op": "c", "after": {"k": k, "text": self.chance.randbytes(500).hex()}} for k in range(2000)]
        (self.folder / "rows").write_text("".join(json.dumps(row) + "\n" for row in rows))
        (self.folder / "rows").rename(self.folder / "changes/rows")

        def newest_bytes():
            return next((checkpoint["bytes"] for checkpoint in self.checkpoints("newest")["checkpoints"]), 0)

        self.wait_until(lambda: newest_bytes() > 1_000_000, "the rows in a checkpoint")
        self.wait_until(lambda: newest_bytes() < 200_000, "the end of their lives")

    def test_rows_deleted_on_disk_leave_the_checkpoints_of_an_idle_job(self):
        self.start_nodes(1)
        (self.folder / "changes").mkdir()
        script = f"""CREATE TABLE t (k INT, text STRING) WITH ('connector' = 'filesystem', 'path' = '{self.folder}/changes',
              'format' = 'debezium-json', 'source.monitor-interval' = '50 ms');
            CREATE TABLE newest (k INT PRIMARY KEY NOT ENFORCED, text STRING) WITH ('connector' = 'print');
            INSERT INTO newest SELECT * FROM t"""
        self.weir("submit", self.script("newest.sql", script), "--parallelism", "1", *ON_DISK)
        rows = [{"k": k, "text": self.chance.randbytes(500).hex()} for k in range(4000)]

        def add_file(name, inserted, deleted):
            changes = [{"op": "c", "after": row} for row in inserted] + [{"op": "d", "before": row} for row in deleted]
            (self.folder / name).write_text("".join(json.dumps(change) + "\n" for change in changes))
            (self.folder / name).rename(self.folder / "changes" / name)

        def newest_bytes():
            return next((checkpoint["bytes"] for checkpoint in self.checkpoints("newest")["checkpoints"]), 0)

        add_file("1", rows[:2000], [])
        self.wait_until(lambda: newest_bytes() > 1_000_000, "the rows in a checkpoint")
        add_file("2", rows[2000:], rows[20:])  # the last round of the sweep then contains both inserts and their deletes
        self.wait_until(lambda: 10_000 < newest_bytes() < 200_000, "a checkpoint with only the remaining rows")


if __name__ == "__main__":
    SmallDisk.may_mount = enter_mount_namespace()
    unittest.main()
