"""The base of tests that lose a cluster and restore it. The checkpoint directory is behind a symbolic link, which an outage breaks."""

import contextlib
import hashlib
import json
import shutil

from catalogs import CatalogTest
from harness import printed_by
from tokens import ADMIN_TOKEN

VALUE_BYTES = 4096
# Each shop gets a large value with its first sale, and a row of output with its third.
LARGE_STATE = f"""
INSERT INTO totals SELECT MD5(MAX(CASE WHEN qty = 1 THEN REPEAT(SHA256(shop), {VALUE_BYTES // 64}) END)), SUM(qty), COUNT(*)
FROM sales GROUP BY shop HAVING COUNT(*) >= 3;"""


class DisasterTest(CatalogTest):
    work = ("--worker-threads", "1", "--checkpoint-interval", "200ms")

    def setUp(self):
        super().setUp()
        self.bucket = self.folder / "bucket"
        self.bucket.mkdir()
        self.set_outage(False)
        self.url = f"file://{self.folder}/mount"
        (self.folder / "token").write_text(ADMIN_TOKEN)
        (self.folder / "key").write_text("the-key-of-this-backup")
        self.environment["WEIR_TOKEN"] = ADMIN_TOKEN
        self.tokens = {"admin": ADMIN_TOKEN}
        self.clusters = 0

    def set_outage(self, is_down):
        (self.folder / "link").symlink_to("token" if is_down else "bucket")
        (self.folder / "link").rename(self.folder / "mount")

    @contextlib.contextmanager
    def rewinding(self, job):
        """Afterwards the job's folder is as it was before, as if its uploads had failed. Destroy the cluster within this context."""
        self.begin_outage(job)
        [folder] = self.bucket.glob(f"jobs/*/{job}")
        earlier = shutil.copytree(folder, self.folder / "earlier")
        self.set_outage(False)
        yield
        shutil.rmtree(folder)
        earlier.rename(folder)

    def new_cluster(self, count, *options, slots=4, url=None):
        self.clusters += 1
        directory = self.url if url is None else url
        words = ["--token-file", "token", "--slots", str(slots), *(["--checkpoint-dir", directory] if directory else []), *options]
        self.start_nodes(count, *words, data=f"cluster{self.clusters}/")

    def disk_of(self, node):
        return self.folder / f"cluster{self.clusters}/n{node}"

    def destroy_cluster(self):
        for node in self.nodes:
            node.kill()
        for node in self.nodes:
            self.kill(node)
        shutil.rmtree(self.folder / f"cluster{self.clusters}", ignore_errors=True)

    def start_again(self, node):
        self.nodes[node] = self.start(*self.nodes[node].args[1:])

    def restore(self, *words):
        """Does not wait until the lost cluster's heartbeat has expired."""
        return json.loads(self.weir("restore", "--json", "--force", *words))

    def restore_after_outage(self, *options, slots=4):
        self.destroy_cluster()
        self.set_outage(False)
        self.new_cluster(1, *options, slots=slots)
        self.restore()

    def state_of(self, job):
        with self.open("admin", "GET", f"jobs/{job}") as response:
            return json.load(response)

    def upload_of(self, job):
        return self.state_of(job).get("upload", {})

    def await_upload(self, *jobs):
        """Waits until each job has uploaded a checkpoint that begins after this call.

        Pass all jobs at once. Idle jobs take checkpoints less and less often, so each further call waits about twice as long."""
        self.wait_until(lambda: all("newest_checkpoint" in self.state_of(job) for job in jobs), "a checkpoint")
        newest = {job: self.state_of(job)["newest_checkpoint"]["id"] for job in jobs}
        self.wait_until(lambda: all(self.upload_of(job).get("checkpoint", 0) > newest[job] + 1 for job in jobs), "the upload")

    def begin_outage(self, *jobs):
        self.await_upload(*jobs)
        self.set_outage(True)
        self.wait_until(lambda: all("error" in self.upload_of(job) for job in jobs), "the error")

    def logged(self):
        return "".join(map(printed_by, self.started))

    def stored(self):
        return {file: file.read_bytes() for file in self.bucket.rglob("*") if file.is_file()}

    def sell_in(self, shops, qty):
        self.files += 1
        (self.folder / "next").write_text("".join(f'{{"shop":"{shop}","qty":{qty}}}\n' for shop in shops))
        (self.folder / "next").rename(self.folder / f"sales/{self.files}.json")

    def await_progress(self, measure, goal, what):
        """Waits for as long as the measure grows."""
        while (reached := measure()) < goal:
            self.wait_until(lambda reached=reached: measure() > reached, what)

    def lose_three_nodes_under(self, state_bytes, *options):
        shops = range(state_bytes // VALUE_BYTES)
        self.new_cluster(3, slots=2)
        self.weir("submit", self.script("large.sql", LARGE_STATE), "--parallelism", "6", *options)
        self.sell_in(shops, 1)
        self.await_progress(lambda: self.state_of(1)["records_read"], len(shops), "the input")
        self.await_progress(lambda: self.state_of(1).get("newest_checkpoint", {}).get("bytes", 0), state_bytes, "the state")
        self.await_progress(lambda: self.upload_of(1)["bytes"], state_bytes, "the upload")
        self.await_upload(1)
        for qty in (10, 100):
            self.sell_in(shops[::2], qty)
        self.wait_until(lambda: self.state_of(1)["records_written"] > 0, "some output")
        self.destroy_cluster()

        self.new_cluster(2, slots=2)
        [job] = self.restore()["jobs"]
        self.assertGreaterEqual(job["bytes"], state_bytes)
        self.assertEqual(job["parallelism"], 4)
        for qty in (10, 100):
            self.sell_in(shops[1::2], qty)
        self.await_progress(lambda: self.state_of(1)["records_written"], len(shops) // 2, "the output")
        self.await_progress(lambda: len(self.written()), len(shops), "all rows")
        self.weir("stop", "1", "--wait")
        values = (hashlib.sha256(str(shop).encode()).hexdigest() * (VALUE_BYTES // 64) for shop in shops)
        wanted = {f'{{"qty":111,"sales":3,"shop":"{hashlib.md5(value.encode()).hexdigest()}"}}': 1 for value in values}
        self.assertEqual(list(self.written().items() ^ wanted.items())[:10], [])
        self.assertEqual(self.state_of(1)["restarts"], 1)
        self.assertNotIn("cannot be copied", self.logged())
