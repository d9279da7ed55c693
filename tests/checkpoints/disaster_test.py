#!/usr/bin/env python3
"""A cluster's backup in a checkpoint directory, and `weir restore`."""

import re
import shutil
import time
import unittest

from catalogs import BY_REST, BY_SHOP
from disasters import DisasterTest
from harness import is_sanitized, printed_by, with_shifted_clock
from servers import require
from shop import FILTERED, STATE, TOTALS
from tokens import TICKS


class Disasters(DisasterTest):
    def start_totals(self, *options):
        self.weir("submit", self.script("totals.sql", TOTALS), *options)
        self.sell()
        self.wait_for_totals()

    def test_a_smaller_cluster_continues_after_all_nodes_and_disks_are_lost(self):
        self.lose_three_nodes_under(4 << 20, "--state", "disk", "--state-memory", "1MiB")

    def test_the_catalog_returns_with_its_secrets_and_tokens_and_a_view_may_be_behind_its_reader(self):
        self.new_cluster(1, "--checkpoint-key-file", "key")
        self.tokens["bob"] = self.api("admin", "POST", "tokens", {"name": "bob", "role": "developer"})["token"]
        self.create_sales()
        self.sql("CREATE SECRET entry AS 'open sesame'; CREATE FUNCTION twice(x INT) AS x * 2")
        self.sql(f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP}; CREATE MATERIALIZED VIEW by_rest WITH ('dataflow' = 'own') AS {BY_REST}")
        with self.rewinding(1):
            self.sell()
            self.await_by_rest()
            self.await_upload(2)
            self.destroy_cluster()
        self.assertNotRegex(b"".join(self.stored().values()), b"sesame|monitor-interval")

        self.new_cluster(1)
        self.assertIn("the backup is encrypted", self.weir("restore", status=1))
        self.destroy_cluster()
        before = self.stored()
        self.new_cluster(1, "--checkpoint-key-file", "key")
        self.assertRegex(self.weir("restore", "--dry-run"), "(?s)would restore.*by_shop +running.*by_rest.*table 'sales'")
        self.assertEqual((self.stored(), self.names()), (before, []))
        self.assertNotIn("no value", str(self.restore()["warnings"]))
        self.assertEqual(self.restore()["outcome"], "unchanged")
        self.assertEqual(self.status("bob", "POST", "restore", {}), 403)
        self.assertIn("POST /api/v1/restore: backup", (self.disk_of(0) / "logs/audit.log").read_text())
        self.sell()
        self.await_by_rest()
        self.assertEqual((self.names("SECRETS"), self.sql("SELECT twice(2)")), (["entry"], [["4"]]))

    def test_a_slow_copy_of_a_running_backup_is_restored_and_a_job_that_it_lacks_has_failed(self):
        self.new_cluster(1)
        self.start_totals()
        self.await_upload(self.submit("admin", TICKS + "SELECT COUNT(*) FROM ticks;"))
        self.await_upload(1)
        listed = [
            file for files in ("clusters/*/*/0*", "code/*/*", "jobs/*/1/index/0*", "jobs/*/1/data/0*") for file in self.bucket.glob(files)
        ]
        self.weir("rescale", "1", "2")
        self.await_upload(1)
        self.destroy_cluster()
        for file in listed:
            copy = self.folder / "copy" / file.relative_to(self.bucket)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(file, copy)
        self.new_cluster(1, url=(self.folder / "copy").as_uri())
        self.assertEqual([(job["status"], "checkpoint" in job) for job in self.restore()["jobs"]], [("running", True), ("failed", False)])
        self.sell()
        self.wait_for_totals()

    def test_a_restore_that_cannot_write_everywhere_claims_nothing(self):
        self.new_cluster(1)
        self.await_upload(self.submit("admin", TICKS + "TABLE ticks;"))
        self.destroy_cluster()
        before = self.stored()
        (self.folder / "unmounted").symlink_to("nowhere")
        self.new_cluster(1, url=(self.folder / "unmounted").as_uri())
        self.assertIn("cannot write to", self.weir("restore", self.url, "--force", status=1))
        self.assertEqual(self.stored(), before)

    def test_ended_jobs_stay_ended_and_secrets_need_a_key(self):
        self.new_cluster(1)
        self.sql("CREATE SECRET entry AS 'open sesame'")
        self.start_totals()
        self.weir("stop", "1", "--wait")
        for script in ("SELECT 1;", "SELECT 2;"):
            self.await_job(self.submit("admin", script), "finished")
        self.weir("forget", "3")
        self.wait_until(lambda: not list(self.bucket.glob("jobs/*/3/*/*")), "the deletion")
        self.await_upload(self.submit("admin", TICKS + "TABLE ticks;"))
        self.weir("cancel", "4", "--wait")
        self.destroy_cluster()
        self.assertNotIn(b"sesame", b"".join(self.stored().values()))

        self.new_cluster(1, url="")
        self.assertIn("secret 'entry' has no value", str(self.restore(self.url + "/")["warnings"]))
        self.await_job(2, "finished")
        self.assertEqual([self.state_of(job).get("status") for job in (1, 3, 4)], ["stopped", None, "cancelled"])
        self.weir("start", "1")
        self.sell()
        self.wait_for_totals()
        self.await_upload(1)

    def test_an_outage_is_reported_and_a_checkpoint_is_restored_with_its_own_code(self):
        self.new_cluster(1)
        self.start_totals()
        self.weir("rescale", "1", "2")
        bundle = self.state_of(1)["bundle"]
        self.begin_outage(1)
        self.sell()
        self.wait_for_totals()
        self.wait_until(lambda: self.state_of(1)["health"].get("cause") == "failing_uploads", "the diagnosis")
        self.assertIn("cannot upload checkpoints", self.weir("jobs"))
        with self.open("admin", "GET", "/metrics") as metrics:
            self.assertRegex(metrics.read().decode(), r"(?s)weir_job_upload_failing\S+ 1\n.*weir_backup_failing 1")
        self.weir("upgrade", "1", self.script("totals.sql", FILTERED), "--accept", STATE)
        self.destroy_cluster()
        self.set_outage(False)
        self.new_cluster(1)
        self.restore()
        self.sell()
        self.wait_for_totals()
        self.assertEqual((self.state_of(1)["bundle"], self.state_of(1)["parallelism"]), (bundle, 2))

    def test_the_files_that_several_workers_wrote_during_an_outage_are_replaced(self):
        self.new_cluster(2, slots=1)
        self.start_totals("--parallelism", "2")
        self.begin_outage(1)
        self.sell()
        self.wait_for_totals()
        self.restore_after_outage()
        self.sell()
        self.wait_for_totals()

    def test_sinks_wait_for_the_upload_also_after_a_restart(self):
        self.new_cluster(1)
        self.start_totals("--publish-after", "upload")
        self.weir("rescale", "1", "2")
        before = self.written()
        self.weir("tune", "1", "checkpoint-interval=1h")
        self.wait_until(lambda: "behind_since_ms" not in self.upload_of(1), "the upload")
        read = self.state_of(1)["records_read"]
        self.set_outage(True)
        self.sell()
        self.wait_until(lambda: self.state_of(1)["records_read"] > read, "the input")
        self.weir("tune", "1", "checkpoint-interval=200ms")
        self.wait_until(lambda: "behind_since_ms" in self.upload_of(1), "a checkpoint")
        self.kill(self.nodes[0])
        self.environment = with_shifted_clock(self.environment) | {"FAKETIME": "+1h"}
        restarted_ms = 1000 * (time.time() + (0 if is_sanitized() else 3600))
        self.start_again(0)
        self.wait_until(lambda: "waiting for the upload" in self.weir("job", "1", status=None), "the restart")
        self.assertGreater(self.upload_of(1)["behind_since_ms"], restarted_ms, "the lag includes the difference between the clocks")
        self.assertEqual(self.written(), before)
        self.set_outage(False)
        self.wait_for_totals()

    def test_a_cluster_that_has_lost_its_parts_goes_back_to_the_uploaded_checkpoint(self):
        self.new_cluster(1)
        self.start_totals()
        self.begin_outage(1)
        self.sell()
        self.wait_for_totals()
        self.kill(self.nodes[0])
        (self.disk_of(0) / "jobs").rename(self.folder / "lost")
        self.set_outage(False)
        self.start_again(0)
        self.sell()
        self.wait_for_totals()
        self.assertIn("are lost; going back to checkpoint", self.logged())

    def test_a_script_that_an_earlier_release_packed_ignores_its_directory_until_it_is_upgraded(self):
        self.new_cluster(1, url="")
        script = "SET 'execution.checkpointing.dir' = 'webhdfs://127.0.0.1:1/jobs';" + TICKS + "TABLE ticks;"
        head = "-- weir script 1\n-- job: ticks\n-- time zone: UTC\n-- number: 0\n\n"
        self.api("admin", "POST", "jobs", {"bundle": self.api("admin", "POST", "bundles", (head + script).encode())["bundle"]})
        self.wait_until(lambda: "newest_checkpoint" in self.state_of(1), "a checkpoint")
        self.assertEqual(self.upload_of(1), {})
        (self.folder / "ticks.sql").write_text(script)
        self.weir("upgrade", "1", "ticks.sql")
        self.wait_until(lambda: self.upload_of(1).get("directory", "").startswith("webhdfs:"), "the directory")

    def test_other_clusters_leave_a_backup_alone_and_a_restore_fences_its_owner(self):
        self.new_cluster(1)
        self.await_upload(self.submit("admin", TICKS + "SELECT COUNT(*) FROM ticks;"))
        [backup] = (folder.name for folder in self.bucket.glob("clusters/*"))
        self.new_cluster(1)
        self.await_job(self.submit("admin", "SELECT 1;"), "finished")
        self.assertIn("restore into a new cluster", self.weir("restore", "--backup", backup, "--force", status=1))
        self.new_cluster(1)
        self.assertRegex(self.weir("restore", status=1), f"several clusters.*{backup}")
        self.assertIn("still running", self.api("admin", "POST", "restore", {"backup": backup}, status=409)["error"])
        self.assertNotIn("cannot upload", self.logged())
        self.restore("--backup", backup)
        self.wait_until(lambda: "failed: another cluster has restored this job" in self.logged(), "the fencing")
        self.await_upload(1)
        self.assertEqual([job["status"] for job in self.restore("--dry-run")["jobs"]], ["running"])

    def test_a_cluster_continues_its_jobs_and_its_backup_after_weir_recover(self):
        self.new_cluster(1)
        self.await_upload(self.submit("admin", TICKS + "SELECT COUNT(*) FROM ticks;"))
        recover = ("recover", "--data", str(self.disk_of(0)))
        self.assertIn("is in use by process", self.weir(*recover, "--force", status=1))
        self.assertIn("has no cluster log", self.weir("recover", "--data", "nowhere", status=1))
        self.kill(self.nodes[0])
        log = self.disk_of(0) / "log/data.mdb"
        before = log.read_bytes()
        self.assertRegex(self.weir(*recover), "(?s)active.*Nothing was changed")
        self.assertIn("Nothing was changed", self.weir(*recover, "--rejoin", "1f"))
        self.assertEqual(log.read_bytes(), before)
        cluster = re.search(r"--rejoin (\w+)", self.weir(*recover, "--force"))[1]
        self.assertEqual([copy.read_bytes() for copy in log.parent.glob("data.mdb.*")], [before])
        self.assertIn("already belongs", self.weir(*recover, "--rejoin", cluster, "--force"))
        self.start_again(0)
        self.wait_until(lambda: "running" in self.weir("jobs", status=None), "the job")
        self.wait_until(lambda: self.upload_of(1).get("checkpoint", 0) > 100_000_000, "an upload with a new number")

    def test_lake_tables_fence_a_cluster_that_is_cut_off_from_its_backup(self):
        def rows_of(table):
            return self.weir("sql", "-e", table + "TABLE t;").count("+I[")

        require("parquet")
        formats = ["'delta', 'table-path'", "'iceberg', 'catalog-type' = 'hadoop', 'warehouse'"]
        tables = [f"CREATE TABLE t (n INT) WITH ('connector' = {form} = '{self.folder}/lake{n}');" for n, form in enumerate(formats)]
        self.new_cluster(1)
        jobs = [self.submit("admin", TICKS + table + "INSERT INTO t SELECT 1 FROM ticks;") for table in tables]
        self.begin_outage(*jobs)
        [old] = self.nodes
        self.new_cluster(1, url=self.bucket.as_uri())
        self.restore()
        self.wait_until(lambda: len(set(re.findall(r"(lake\d).*was restored elsewhere", printed_by(old)))) == 2, "the fencing")
        for table in tables:
            before = rows_of(table)
            self.wait_until(lambda table=table, before=before: rows_of(table) > before, "a commit of the restored job")


if __name__ == "__main__":
    unittest.main()
