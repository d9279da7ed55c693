#!/usr/bin/env python3
"""What stays in a queue of a real broker after a LIMIT, a failure or a trial, and how compressed messages are read."""

import bz2
import contextlib
import gzip
import itertools
import unittest
import zlib

from amqp_client import AmqpClient
from harness import printed_by
from queue_servers import Rabbit
from run import SECONDS
from servers import rows_among, rows_printed_by
from trials import TrialTest

rabbit = None
queue_numbers = itertools.count()
TO_FILES = """CREATE TABLE copied (id INT) WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'csv');
    INSERT INTO copied SELECT id FROM t;"""


def setUpModule():
    global rabbit
    rabbit = Rabbit({"sales": {}})


def printed(ids):
    return [f"+I[{n}]" for n in ids]


class FilledQueueTest(TrialTest):
    def setUp(self):
        super().setUp()
        self.client = self.enterContext(contextlib.closing(AmqpClient(rabbit.port)))

    def create(self, ids=(), **kind):
        self.queue = f"queue-{next(queue_numbers)}"
        self.client.create(self.queue, **kind)
        if ids:
            self.send(ids)

    def send(self, ids):
        self.client.publish(self.queue, [b'{"id": %d}' % n for n in ids])

    def table(self, more="", columns="id INT", form="json"):
        return rabbit.table("t", columns, f"'queue' = '{self.queue}', 'format' = '{form}'{more}")

    def expect_left(self, messages):
        self.wait_until(lambda: self.client.counts(self.queue) == (messages, 0), f"{messages} messages in the queue")


class Limits(FilledQueueTest):
    def test_the_messages_after_a_limit_stay(self):
        for kind, words in [("classic", []), ("quorum", ["--state-dir=state"])]:
            self.create(range(5000), kind=kind)
            output = self.weir("sql", "--parallelism=3", *words, stdin=self.table() + "SELECT * FROM t LIMIT 3")
            self.assertEqual(rows_among(output), printed(range(3)))
            self.assertRegex(output, f"this SELECT consumes .* the queue '{self.queue}'.*--rows-to")
            self.expect_left(4997)
            self.assertEqual(self.rows(self.table() + "SELECT * FROM t WHERE MOD(id, 10) = 0 LIMIT 2 OFFSET 1"), printed([20, 30]))
            self.expect_left(4969)
            self.assertEqual(self.rows(self.table(", 'acknowledge' = 'on-receipt'") + "SELECT * FROM t LIMIT 1"), printed([31]))
            self.assertEqual(self.rows(self.table() + "SELECT * FROM t LIMIT 0"), [])
            self.expect_left(4968)

    def test_a_ranking_consumes_nothing(self):
        self.create(range(5000))
        ranking = self.table() + "SELECT id FROM t ORDER BY id DESC LIMIT 3"
        job = self.follow(ranking)
        self.wait_for(job, lambda: any("[4999]" in row for row in rows_printed_by(job)), "the highest")
        job.terminate()
        self.assertEqual(job.wait(SECONDS), 0)
        self.expect_left(5000)
        self.send(range(61_000))
        self.assertRegex(self.sql(ranking.replace("DESC", "ASC"), status=1), "sends no more than 6553[56] unacknowledged messages")
        self.expect_left(66_000)

    def test_a_limit_in_another_task_loses_no_row(self):
        self.create(range(2000))
        joined = "SELECT id FROM t JOIN (VALUES (0), (1)) AS v (k) ON MOD(id, 2) = k LIMIT 3"
        self.assertEqual(len(rows_among(self.sql(self.table() + joined, "--checkpoint-interval=1h"))), 3)
        self.wait_until(lambda: self.client.counts(self.queue)[0] >= 1997, "the other messages")


class Failures(FilledQueueTest):
    def copied(self):
        return {int(line) for file in self.folder.glob("out/part-*") for line in file.read_text().split()}

    def test_a_bad_message_loses_none_before_it(self):
        self.create(range(1000))
        job = self.follow(self.table() + TO_FILES)
        self.wait_for(job, lambda: len(self.copied()) == 1000, "the first files")
        self.send(range(1000, 2000))
        self.client.publish(self.queue, [b"not JSON"])
        self.assertEqual(job.wait(SECONDS), 1)
        job = self.follow(self.table(", 'json.ignore-parse-errors' = 'true'") + TO_FILES)
        self.wait_for(job, lambda: self.copied() == set(range(2000)) and "1 bad row" in printed_by(job), "all rows")
        self.stop(job)
        self.expect_left(0)

    def test_a_sink_that_cannot_publish_loses_nothing(self):
        self.create(range(100))
        for target in ("'queue' = 'misspelled'", "'exchange' = 'shop', 'routing-key' = 'misspelled'"):
            script = self.table() + rabbit.table("u", "id INT", target + ", 'format' = 'json'") + "INSERT INTO u TABLE t"
            self.assertIn("'misspelled'", self.sql(script, status=1))
            self.expect_left(100)


class Trials(FilledQueueTest):
    def test_a_classic_queue_keeps_its_messages_in_order(self):
        self.create([1, 2], auto_delete=True)
        options = f"{rabbit.options()}, 'queue' = '{self.queue}', 'format' = 'json', 'acknowledge' = 'on-receipt'"
        self.check_contract(options, lambda: self.client.counts(self.queue))
        self.tried = self.folder / "limited"
        self.assertNotIn("consumes", self.sql(self.table() + "SELECT * FROM t LIMIT 1", "--rows-to", self.tried))
        self.assertEqual(self.tried_ids(), [1])
        self.expect_left(2)
        self.assertEqual(self.rows(self.table() + "SELECT * FROM t LIMIT 2"), printed([1, 2]))

    def test_a_stream_is_read_as_usual(self):
        self.create([1, 2], kind="stream")
        self.expect_left(2)
        self.check_contract(f"{rabbit.options()}, 'stream' = '{self.queue}', 'format' = 'json'", lambda: self.client.counts(self.queue)[0])

    def test_a_quorum_queue_is_refused(self):
        self.create([1], kind="quorum")
        self.assertIn("towards its delivery limit", self.sql(self.table() + "TABLE t", "--rows-to=tried", status=1))
        self.expect_left(1)

    def test_a_trial_gives_way_to_a_consumer(self):
        self.create([1])
        trial = self.start_trial(self.table() + "TABLE t")
        self.expect_ids(trial, 1)
        job = self.follow(self.table() + "TABLE t")
        self.wait_for(job, lambda: rows_printed_by(job) == printed([1]), "the message")
        self.assertEqual(trial.wait(SECONDS), 1)
        self.assertIn("withhold messages from its consumers", self.sql(self.table() + "TABLE t", "--rows-to=tried", status=1))


class Encodings(FilledQueueTest):
    ROW = b'{"id": 7}'

    def test_compressed_messages_are_read(self):
        self.create()
        stored_zstd_frame = b"\x28\xb5\x2f\xfd\x20\x09\x49\0\0" + self.ROW
        messages = [("gzip", gzip.compress(self.ROW + b" " * 100_000)), ("GZIP, UTF-8", gzip.compress(self.ROW)), ("gzip", self.ROW)]
        messages += [("deflate", zlib.compress(self.ROW)), ("zstd", stored_zstd_frame), ("utf-8", self.ROW)]
        for encoding, body in messages:
            self.client.publish(self.queue, [body], encoding)
        self.assertEqual(self.rows(self.table() + "SELECT * FROM t LIMIT 6"), printed([7] * 6))

    def test_raw_bytes_stay_compressed_by_default(self):
        self.create()
        body = gzip.compress(self.ROW)
        self.client.publish(self.queue, [body, body], "gzip")
        for more, wanted in [("", body), (", 'decompress' = 'true'", self.ROW)]:
            self.assertEqual(self.rows(self.table(more, "b BYTES", "raw") + f"SELECT b = x'{wanted.hex()}' FROM t LIMIT 1"), ["+I[true]"])

    def test_what_cannot_be_decompressed_is_named(self):
        for encoding, body, message in [
            ("gzip", gzip.compress(b" " * (17 << 20)), "longer than 16 MiB when it is decompressed"),
            ("gzip", gzip.compress(self.ROW)[:-3], "the gzip message is truncated"),
            ("gzip", gzip.compress(self.ROW)[:-8] + bytes(8), "the gzip message is corrupt"),
            ("bzip2", bz2.compress(self.ROW), "is compressed with bzip2"),
            (None, gzip.compress(self.ROW), "seems to be compressed with gzip"),
        ]:
            self.create()
            self.client.publish(self.queue, [body], encoding)
            output = self.sql(self.table() + "TABLE t", status=1)
            self.assertIn(message, output)
            self.assertNotIn("UTF-16", output)
            self.expect_left(1)


if __name__ == "__main__":
    unittest.main()
