#!/usr/bin/env python3
"""Checkpoints and savepoints in a real S3 server and a real HDFS."""

import json
import shutil
import signal
import subprocess
import sys
import unittest
from pathlib import Path
from urllib.parse import urlsplit

from checkpoint_storage import COUNTING, LOCAL, Checkpoints
from harness import WEIR, printed_by, worker_memory
from nodes import ClusterTest
from objects_long import S3, Hdfs
from queue_servers import Mosquitto
from relay import Relay
from run import SECONDS
from servers import Database, ScriptTest, require

LARGE_STATE = """
CREATE TABLE made (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '1000000',
  'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '30000');
CREATE TABLE asked (n INT) WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
SELECT n, MD5(MAX(s)) = MD5(REPEAT(SHA256(CAST(n AS STRING)), 32))
FROM (SELECT n, REPEAT(SHA256(CAST(n AS STRING)), 32) AS s FROM made UNION ALL SELECT n, '' FROM asked) GROUP BY n HAVING COUNT(*) > 1;"""


class InStore(Checkpoints):
    def setUp(self):
        super().setUp()
        self.relay = self.data_relay = Relay(self, urlsplit(self.store.url).port)
        self.url, self.access = self.locate(self.relay.url, self.id().rpartition(".")[2])

    def set_outage(self, is_down):
        self.relay.is_down = is_down

    def test_a_script_that_has_finished_runs_again(self):
        for _ in range(2):
            self.ends(self.launch(script="SELECT 1;"), 0, "+I[1]")

    def test_savepoints_are_written_and_restored(self):
        job = self.count_more(self.launch(script=f"SET 'state.savepoints.dir' = '{self.url}/live';" + COUNTING))
        for number in (1, 2):
            job.send_signal(signal.SIGUSR1)
            self.await_text(job, f"savepoint written to {self.url}/live/savepoint-job-{number}")
        self.kill(job)
        last = f"{self.url}/last"
        self.stop(self.count_more(self.launch("--start-over", "--from-savepoint", f"{self.url}/live/savepoint-job-2", "--savepoint", last)))
        self.ends(self.launch("--resume", "--savepoint", last), 1, "it already exists")
        self.ends(self.launch("--start-over", "--from-savepoint", last + "x"), 2, "there is no savepoint")
        self.count_more(self.launch("--start-over", script=f"SET 'execution.state-recovery.path' = '{last}';" + COUNTING))

    def start_cluster(self):
        self.environment.update(AWS_ACCESS_KEY_ID="weir", AWS_SECRET_ACCESS_KEY="sesame")
        options = ",".join(f"{key}={value}" for key, value in self.access.items() if not key.endswith("key"))
        self.start_nodes(2, "--checkpoint-storage-options", options)

    def test_workers_download_only_their_parts_of_a_savepoint(self):
        def await_job(job, field, value):
            self.wait_until(lambda: self.job(str(job))[field] == value, field)

        self.start_cluster()
        for job, rows in ((1, 2000), (3, 10_000)):  # the larger state is restored in pieces
            (self.folder / "job.sql").write_text(LARGE_STATE.replace("30000", str(rows)).replace("'in'", f"'{self.folder}/in'"))
            self.weir("submit", "job.sql", "--parallelism", "4")
            await_job(job, "records_read", rows)
            self.weir("savepoint", str(job), f"{self.url}/{job}", "--wait")
            self.data_relay.downloads.clear()
            self.weir("submit", "job.sql", "--parallelism", "4", "--from-savepoint", f"{self.url}/{job}")
            await_job(job + 1, "status", "running")
            with self.subTest(rows):
                self.assertAlmostEqual(sum(self.data_relay.downloads) / self.job(str(job))["newest_checkpoint"]["bytes"], 1, delta=0.2)
            self.weir("cancel", str(job + 1), "--wait")

    def test_a_cluster_writes_and_restores_savepoints(self):
        self.start_cluster()
        (self.folder / "job.sql").write_text(COUNTING.replace("'path' = '", f"'path' = '{self.folder}/"))
        self.weir("submit", "job.sql", "--parallelism", "3")
        self.count_more(self.nodes[0])
        self.weir("savepoint", "1", f"{self.url}/live", "--keep-running", "--wait")
        self.assertIn("it already exists", self.weir("savepoint", "1", f"{self.url}/live", status=None))
        self.count_more(self.nodes[0])
        self.weir("savepoint", "1", f"{self.url}/last", "--wait")
        (self.folder / "edited.sql").write_text((self.folder / "job.sql").read_text().replace("FROM clicks", "FROM clicks WHERE id > 5"))
        self.assertIn("--accept", self.weir("submit", "edited.sql", "--from-savepoint", f"{self.url}/last", status=None))
        self.weir("submit", "job.sql", "--parallelism", "4", "--from-savepoint", f"{self.url}/last")
        self.count_more(self.nodes[0])
        self.weir("stop", "2", "--wait")
        self.weir("savepoint", "2", f"{self.url}/ended")
        self.count_more(self.launch("--from-savepoint", f"{self.url}/ended"))

    def test_large_state_on_disk_is_uploaded_once_although_the_store_stalls(self):
        def ask(job, *numbers):
            (self.folder / "new").write_text("".join(f"{n}\n" for n in numbers))
            (self.folder / "new").rename(self.folder / f"in/{numbers[0]}")
            for n in numbers:
                self.await_text(job, f"+I[{n}, true]")

        words = ["--state", "disk", "--state-memory", "16MiB", *worker_memory("192MiB")]
        job = self.launch(*LOCAL, *words, script=LARGE_STATE)
        self.await_upload(job)
        self.relay.flowing.clear()
        ask(job, 29998, 29999, 30000)
        newest = self.status()["newest_checkpoint"]["id"]
        self.wait_for(job, lambda: self.status()["newest_checkpoint"]["id"] > newest + 5, "more checkpoints")
        self.relay.flowing.set()
        self.stop(job)
        self.assertNotIn("cannot upload", printed_by(job))
        job = self.launch("--resume", *words, "--stats", "stats.json", script=LARGE_STATE)
        ask(job, *range(1, 29000, 100))
        self.stop(job)
        self.assertLess(json.loads((self.folder / "stats.json").read_text())["uploaded_bytes"], 30_000_000)
        job = self.launch(*words, "--checkpoint-dir", self.url + "/copy", "--from-savepoint", self.url + "/job", script=LARGE_STATE)
        ask(job, *range(2, 29000, 100))


class InS3(InStore, ScriptTest, ClusterTest):
    @classmethod
    def setUpClass(cls):
        require("objects")
        cls.store = S3()

    def locate(self, endpoint, name):
        return f"s3a://shop/{name}", {"s3.endpoint": endpoint, "s3.access-key": "weir", "fs.s3a.secret.key": "sesame"}

    def test_kills_at_any_request_and_lost_disks_repeat_no_row(self):
        def has_stalled():
            self.click(5)  # an idle job makes too few requests
            return not self.relay.flowing.is_set()

        for _ in range(25):
            self.click()
            self.relay.stalls_at = self.relay.transfers + self.chance.randrange(10, 200)
            job = self.launch(*LOCAL, "--resume", "--publish-after", "upload", "--state", self.chance.choice(["memory", "disk"]))
            self.wait_for(job, has_stalled, "the request")
            self.kill(job)
            self.relay.flowing.set()
            if self.chance.random() < 0.5:
                shutil.rmtree(self.folder / "state")
        self.count_more(self.launch(*LOCAL, "--resume"))

    def test_a_wrong_key_fails_the_start(self):
        self.ends(job := self.launch("--storage-option", "s3.secret-key=barley"), 1, "SignatureDoesNotMatch")
        self.assertNotIn("barley", printed_by(job))

    def test_a_python_job_is_resumed(self):
        (self.folder / "job.py").write_text(
            f"""import weir
table = weir.Table({{"connector": "datagen", "number-of-rows": 3}}, n=int)
rows = weir.source("rows", table).sink("shown", weir.Table({{"connector": "print"}}))
for _ in range(2):
    weir.run(rows, checkpoint_dir={self.url!r}, settings={self.access | {"s3.checksum": "sha256"}!r}, resume=True)"""
        )
        environment = {**self.environment, "WEIR_ENGINE": WEIR, "PYTHONPATH": str(Path(__file__).resolve().parents[2] / "runtime/python")}
        printed = subprocess.check_output([sys.executable, "-B", "job.py"], cwd=self.folder, env=environment, timeout=SECONDS, text=True)
        self.assertEqual(printed.count("+I["), 3)

    def test_a_rescale_makes_a_broker_deliver_nothing_again(self):
        broker = Mosquitto()
        broker.subscribe("reader", "numbers")
        table = broker.table("numbers", "n INT", "'topic' = 'numbers', 'client-id' = 'reader', 'format' = 'csv'")
        job = self.launch(script=table + "TABLE numbers;")
        self.await_upload(job)
        with broker.publishing("numbers") as sent:
            for parallelism in "4123":
                self.weir("rescale", "1", parallelism)
        self.await_text(job, f"+I[{sent[-1]}]")
        self.assertEqual(printed_by(job).count("+I["), len(sent))

    def test_a_replication_slot_keeps_the_changes_that_are_not_uploaded(self):
        database = Database()
        database.run("CREATE TABLE orders (id int PRIMARY KEY); ALTER TABLE orders REPLICA IDENTITY FULL; INSERT INTO orders VALUES (1)")
        script = f"""CREATE TABLE orders (id INT PRIMARY KEY NOT ENFORCED) WITH ({database.capture_options("orders")});
            SELECT SUM(id) FROM orders;"""
        job = self.launch(*LOCAL, script=script)
        self.await_text(job, "[1]")
        self.await_upload(job)
        self.set_outage(True)
        (position,) = database.run("INSERT INTO orders VALUES (10); SELECT pg_current_wal_lsn()")
        is_confirmed = f"SELECT 1 FROM pg_replication_slots WHERE confirmed_flush_lsn >= '{position}'"
        self.await_text(job, "[11]")
        self.await_text(job, "cannot upload checkpoints")
        self.kill(job)
        self.assertFalse(database.run(is_confirmed))
        shutil.rmtree(self.folder / "state")
        self.set_outage(False)
        database.run("INSERT INTO orders VALUES (100)")
        job = self.launch(*LOCAL, "--resume", script=script)
        self.await_text(job, "[111]")
        self.wait_for(job, lambda: database.run(is_confirmed), "the acknowledgement")
        self.stop(job)


class InHdfs(InStore, ScriptTest, ClusterTest):
    checkpoint_interval = "300ms"

    @classmethod
    def setUpClass(cls):
        cls.store = Hdfs()

    def setUp(self):
        super().setUp()
        self.data_relay = self.relay.redirects = Relay(self, self.store.data_node_port)

    def locate(self, endpoint, name):
        return f"hdfs://{self.store.name_node}/{name}", {"hdfs.web-url": endpoint, "hdfs.user": "weir"}


if __name__ == "__main__":
    unittest.main()
