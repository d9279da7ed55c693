"""What must hold for uploaded checkpoints in every store. A test class sets `self.url` and `self.access`, and implements set_outage()."""

import json
import shutil
import signal
from collections import Counter

from harness import printed_by
from nodes import free_port
from run import SECONDS

COUNTING = """
CREATE TABLE clicks (id INT, pt AS PROCTIME())
  WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
CREATE TABLE counts (id INT, n BIGINT) WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'csv',
  'sink.rolling-policy.rollover-interval' = '10ms');
INSERT INTO counts SELECT id, COUNT(*) OVER (PARTITION BY id ORDER BY pt) FROM clicks;"""
LOCAL = ("--state-dir", "state")


class CountingJob:
    """A job that numbers the clicks of each id, so that lost or stale state shows in its output."""

    def setUp(self):
        super().setUp()
        self.clicks = Counter()
        (self.folder / "in").mkdir()

    def settings(self):
        values = {**self.access, "execution.checkpointing.dir": self.url, "execution.checkpointing.interval": self.checkpoint_interval}
        return "".join(f"SET '{key}' = '{value}';" for key, value in values.items())

    def launch(self, *words, script=COUNTING):
        (self.folder / "job.sql").write_text(self.settings() + script)
        self.environment.update(WEIR_NODE=f"127.0.0.1:{free_port()}", TMPDIR=str(self.folder))
        options = ["--admin", self.environment["WEIR_NODE"], "--parallelism", str(self.chance.randint(1, 3))]
        if "--checkpoint-dir" not in words and ("--state-dir" in words or self.url.startswith("file:")):
            options += ["--checkpoint-dir", self.url]
        return self.start("sql", "job.sql", *options, *words)

    def click(self, count=200):
        ids = [self.chance.randrange(300) for _ in range(count)]
        self.clicks.update(ids)
        (self.folder / "new").write_text("".join(f"{each}\n" for each in ids))
        (self.folder / "new").rename(self.folder / f"in/{self.clicks.total():06}")

    def output(self):
        return sorted(line for file in self.folder.glob("out/part*") for line in file.read_text().splitlines())

    def expect_counts(self, job, *, repeats=False):
        expected = sorted(f"{each},{n + 1}" for each, count in self.clicks.items() for n in range(count))
        self.wait_for(job, lambda: set(self.output()) >= set(expected), "the counts")
        self.assertEqual(sorted(set(self.output())) if repeats else self.output(), expected)

    def count_more(self, job, **how):
        self.click()
        self.expect_counts(job, **how)
        return job

    def status(self):
        said = self.weir("job", "1", "--json", status=None)
        return json.loads(said) if said.startswith("{") else {}

    def await_upload(self, job):
        self.wait_for(job, lambda: self.status().get("newest_checkpoint"), "a checkpoint")
        newest = self.status()["newest_checkpoint"]["id"]
        self.wait_for(job, lambda: (self.status()["upload"].get("checkpoint") or 0) > newest, "the upload")

    def await_text(self, job, text):
        self.wait_for(job, lambda: text in printed_by(job), text)

    def ends(self, job, status, text=""):
        self.assertEqual(job.wait(SECONDS), status, printed_by(job))
        self.assertIn(text, printed_by(job))

    def stop(self, job, text=""):
        job.terminate()
        self.ends(job, 0, text)


class Checkpoints(CountingJob):
    def test_a_job_without_local_state_is_exactly_once_through_kills(self):
        for backend in ("memory", "disk", "disk", "memory"):
            job = self.count_more(self.launch("--resume", "--state", backend))
            self.click()
            self.kill(job)
        self.ends(self.launch(), 1, "--resume continues from it")
        self.stop(self.count_more(self.launch("--resume")), "downloading checkpoint")

    def test_the_newer_of_the_local_and_the_uploaded_state_is_resumed(self):
        self.stop(self.count_more(self.launch(*LOCAL)))
        self.stop(self.count_more(self.launch("--state-dir", "other", "--resume")), "downloading")
        self.stop(self.count_more(self.launch(*LOCAL, "--resume")), "is outdated")
        job = self.count_more(self.launch(*LOCAL, "--resume"))
        self.set_outage(True)
        self.kill(self.count_more(job))
        self.set_outage(False)
        self.assertNotIn("downloading", printed_by(self.count_more(self.launch(*LOCAL, "--resume"))))

    def test_an_outage_is_reported_and_the_final_checkpoint_is_awaited(self):
        job = self.count_more(self.launch(*LOCAL))
        self.set_outage(True)
        self.await_text(job, "cannot upload checkpoints")
        self.assertTrue(self.status()["upload"]["error"])
        self.count_more(job).terminate()
        self.await_text(job, "waiting until the final checkpoint is uploaded")
        self.set_outage(False)
        self.ends(job, 0)
        shutil.rmtree(self.folder / "state")
        self.count_more(self.launch(*LOCAL, "--resume"))

    def test_losing_the_disk_during_an_outage_loses_no_row(self):
        job = self.count_more(self.launch(*LOCAL))
        self.await_upload(job)
        self.set_outage(True)
        self.kill(self.count_more(job))
        shutil.rmtree(self.folder / "state")
        self.set_outage(False)
        self.count_more(self.launch(*LOCAL, "--resume"), repeats=True)

    def test_sinks_can_wait_for_the_upload(self):
        job = self.count_more(self.launch(*LOCAL, "--publish-after", "upload"))
        self.weir("rescale", "1", "4")
        self.count_more(job)
        before = self.output()
        self.set_outage(True)
        self.click()
        self.await_text(job, "cannot upload checkpoints")
        self.wait_for(job, lambda: list(self.folder.glob("out/.*part*")), "the pending rows")
        self.assertEqual(self.output(), before)
        self.set_outage(False)
        self.expect_counts(job)

    def test_a_second_run_fences_the_first(self):
        script = "CREATE TABLE ticks (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '5'); SELECT COUNT(*) FROM ticks;"
        first = self.launch(*LOCAL, script=script)
        self.await_upload(first)
        first.send_signal(signal.SIGSTOP)
        second = self.launch("--resume", script=script)
        self.await_upload(second)
        first.send_signal(signal.SIGCONT)
        self.ends(first, 1, f"taken over the checkpoint directory: process {second.pid}")
        self.stop(second)

    def test_the_finished_jobs_of_a_script_are_not_run_again(self):
        script = "SET 'pipeline.name' = '_odd: näme/%'; SELECT 1; SELECT 2;"
        for words, rows in [([], 2), (["--resume"], 0), (["--start-over"], 2)]:
            self.ends(job := self.launch(*words, script=script), 0)
            self.assertEqual(printed_by(job).count("+I["), rows)

    def test_an_edit_is_checked_against_the_uploaded_state(self):
        self.stop(self.count_more(self.launch()))
        self.ends(
            self.launch("--resume", script=COUNTING.replace("FROM clicks", "FROM clicks WHERE id > 5")),
            2,
            "not compatible with the stored state",
        )
        self.count_more(self.launch("--checkpoint-dir", self.url + "/copy", "--from-savepoint", self.url + "/job"))
