#!/usr/bin/env python3
"""A job writes a lake table and its checkpoints to a distant store. It is killed, loses its local state, and is restored from there."""

import shutil
import unittest
from collections import Counter

from checkpoint_storage import LOCAL, CountingJob
from cloud_stores import S3, DataLake, Gcs, sql_options
from distant_stores import DistantStoreTest
from harness import printed_by
from run import SECONDS
from servers import require
from store_proxy import xml_error


class Restores(CountingJob):
    checkpoint_interval = "1s"

    def restore_a_job_that_writes(self, options):
        require("parquet")
        counts = f"CREATE TABLE counts (id INT, n BIGINT) WITH ({sql_options(options)}, {{}});"
        script = f"""CREATE TABLE clicks (id INT, pt AS PROCTIME())
              WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
            {counts.format(sql_options(self.access))}
            INSERT INTO counts SELECT id, COUNT(*) OVER (PARTITION BY id ORDER BY pt) FROM clicks;"""
        query = counts.format(sql_options(self.store.access(self.store.url))) + "SELECT * FROM counts;"

        def rows():
            done = self.completed("sql", "--quiet", "--parallelism", "1", stdin=query)  # fails until the table exists
            return Counter(done.stdout.splitlines())

        for kills in range(3):
            self.click()
            expected = Counter(f"+I[{each}, {n + 1}]" for each, count in self.clicks.items() for n in range(count))
            job = self.launch(*LOCAL, "--resume", "--publish-after", "upload", script=script)
            self.wait_for(job, lambda expected=expected: rows().total() >= expected.total(), "the rows")
            self.assertEqual(rows(), expected)
            if kills > 0:
                self.await_text(job, "downloading checkpoint")
            self.click()
            self.proxy.down_for = 10
            requests = len(self.proxy.requests) + self.chance.randrange(15, 40)
            self.wait_for(job, lambda requests=requests: self.click(5) or len(self.proxy.requests) > requests, "more requests")
            self.kill(job)
            shutil.rmtree(self.folder / "state")

    def test_a_job_with_an_iceberg_table_is_restored_from_the_store(self):
        self.restore_a_job_that_writes(
            {"connector": "iceberg", "catalog-type": "hadoop", "catalog-database": "db", "warehouse": self.place}
        )

    def test_a_job_with_a_delta_table_is_restored_from_the_store(self):
        self.restore_a_job_that_writes({"connector": "delta", "table-path": self.place + "/counts"})


class InS3(Restores, DistantStoreTest):
    server = S3

    def test_a_closed_file_whose_upload_was_aborted_is_written_again_on_request(self):
        self.check_aborted_upload({"sink.missing-files": "rewrite"}, earlier_files=0)

    def test_a_closed_file_whose_upload_was_aborted_is_written_again_if_earlier_files_exist(self):
        self.check_aborted_upload({}, earlier_files=2)

    def check_aborted_upload(self, more, earlier_files):
        options = {"connector": "filesystem", "path": f"{self.place}/copied", "format": "csv", **more}
        copied = f"CREATE TABLE copied (id INT) WITH ({sql_options(options | self.access)});"
        script = f"""CREATE TABLE clicks (id INT)
              WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
            {copied} INSERT INTO copied SELECT id FROM clicks;"""
        query = copied.replace(self.proxy.url, self.store.url) + "TABLE copied;"
        aborted = set()

        def is_complete():
            return Counter(self.rows(query)) == Counter({f"+I[{each}]": count for each, count in self.clicks.items()})

        def withhold(request):
            if "copied" in request.path and "partNumber" in request.query:
                aborted.add(request.query["uploadId"])
                return xml_error(503, "SlowDown")
            return None

        job = self.launch(*LOCAL, script=script)
        for _ in range(earlier_files):
            self.click(1)
            self.wait_for(job, is_complete, "an earlier file")
        self.proxy.rule = withhold
        self.click(1)
        self.wait_for(job, lambda: aborted, "the publication of the file")
        self.kill(job)
        self.proxy.rule = lambda request: xml_error(404, "NoSuchUpload") if request.query.get("uploadId") in aborted else None
        job = self.launch(*LOCAL, "--resume", script=script)
        self.wait_for(job, is_complete, "the row")

    def test_a_restore_fails_if_an_upload_with_rows_was_aborted(self):
        """A JSON file stays open across checkpoints. The local CSV files appear with each checkpoint."""
        script = f"""CREATE TABLE clicks (id INT)
              WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
            CREATE TABLE pages (body STRING)
              WITH ('connector' = 'filesystem', 'path' = '{self.place}/pages', 'format' = 'json', {sql_options(self.access)});
            CREATE TABLE copied (id INT) WITH ('connector' = 'filesystem', 'path' = 'copied', 'format' = 'csv');
            INSERT INTO pages SELECT REPEAT('x', 100000) FROM clicks;
            INSERT INTO copied SELECT id FROM clicks;"""

        def copied():
            return sum(len(file.read_text().splitlines()) for file in self.folder.glob("copied/part-*"))

        self.click(330)  # two pieces for at least one of three tasks
        job = self.launch(*LOCAL, script=script)
        self.wait_for(job, lambda: any(request.query.get("partNumber") == "2" for request in self.proxy.requests), "a second piece")
        self.click(1)
        self.wait_for(job, lambda: copied() == 331, "a checkpoint after the first piece")
        self.kill(job)
        self.proxy.rule = lambda request: xml_error(404, "NoSuchUpload") if "uploadId" in request.query else None
        job = self.launch(*LOCAL, "--resume", script=script)
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("If its upload was aborted instead, that would lose its rows", printed_by(job))


class InGcs(Restores, DistantStoreTest):
    server = Gcs


class InAzure(Restores, DistantStoreTest):
    server = DataLake


if __name__ == "__main__":
    unittest.main()
