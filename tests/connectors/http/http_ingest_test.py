#!/usr/bin/env python3
"""Rows that are posted to a job's admin port, or to the nodes of a cluster."""

import http.client
import itertools
import json
import os
import signal
import subprocess
import threading
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

import written_rows
from harness import WEIR, is_sanitized, worker_memory
from nodes import ClusterTest, free_addresses
from run import SECONDS
from servers import require

TOKEN = "0123456789abcdef"
SCRIPT = """
CREATE TABLE posted (n BIGINT NOT NULL) WITH ('connector' = 'http-ingest', 'format' = '{format}', 'request.max-size' = '1 MB');
CREATE TABLE counts (n BIGINT, times BIGINT) WITH ('connector' = 'filesystem', 'path' = '{path}', 'format' = 'debezium-json');
INSERT INTO counts SELECT n, COUNT(*) FROM posted GROUP BY n;
"""


class IngestTest(ClusterTest):
    work = ("--slots", "4", "--worker-threads", "1", "--checkpoint-interval", "1h", "--token-file", "token")

    def setUp(self):
        super().setUp()
        (self.folder / "token").write_text(TOKEN)
        (self.folder / "token").chmod(0o600)
        self.environment.update(WEIR_TOKEN=TOKEN, WEIR_NODE=free_addresses(1)[0])

    def post(self, body, key=None, source="posted", node=0, token=TOKEN):
        """Returns the status, which is 0 without a response, and the JSON."""
        addresses = self.environment["WEIR_NODE"].split(",")
        headers = {"Authorization": "Bearer " + token} | ({"Idempotency-Key": key} if key else {})
        try:
            with closing(http.client.HTTPConnection(addresses[node % len(addresses)], timeout=SECONDS)) as connection:
                connection.request("POST", "/api/v1/ingest/" + source, body, headers)
                response = connection.getresponse()
                self.assertEqual("Retry-After" in response.headers, response.status in (429, 503))
                return response.status, json.load(response)
        except (OSError, http.client.HTTPException):
            return 0, {}

    def script_file(self, name="counts", form="json"):
        (self.folder / f"{name}.sql").write_text(SCRIPT.format(format=form, path=self.folder / name))
        return f"{name}.sql"

    def check_counts(self, numbers):
        rows = [json.loads(row) for (_, row), count in written_rows.rows_in(self.folder / "counts").items() for _ in range(count)]
        self.assertEqual(sorted((row["n"], row["times"]) for row in rows), sorted(Counter(numbers).items()))

    def post_through(self, *disturbances):
        """Clients post and retry while each disturbance happens. Returns the acknowledged numbers."""
        done, aborted, numbers, acknowledged = threading.Event(), threading.Event(), itertools.count(0, 3), []

        def send(first, node):
            return self.post(json.dumps([{"n": first + i} for i in range(3)]), f"key {first}", node=node)

        def client():
            while not done.wait(0.02):
                first, nodes = next(numbers), itertools.count(len(acknowledged) // 3)
                while (answer := send(first, next(nodes)))[0] != 200 and not aborted.wait(0.1):
                    self.assertIn(answer[0], (0, 429, 503), answer)
                acknowledged.extend(range(first, first + 3))

        with ThreadPoolExecutor(4) as pool:
            clients = [pool.submit(client) for _ in range(4)]
            try:
                for disturb in [*disturbances, done.set]:
                    enough = len(acknowledged) + self.chance.randrange(30, 90)
                    self.wait_until(lambda enough=enough: len(acknowledged) > enough or any(c.done() for c in clients), "acknowledgements")
                    disturb()
                for each in clients:
                    each.result(SECONDS)
            finally:
                done.set()
                aborted.set()
        for first in acknowledged[::15]:
            self.assertEqual(send(first, -1), (200, {"rows": 3, "duplicate": True}))
        return acknowledged


class Embedded(IngestTest):
    def resume(self, parallelism=1, form="json"):
        """Kills the job if it runs. Its only checkpoints are those that it requests."""
        for process in self.started:
            self.kill(process)
        options = ["--admin", self.environment["WEIR_NODE"], "--token-file", "token", "--parallelism", str(parallelism)]
        job = self.start("sql", self.script_file(form=form), "--state-dir", "state", "--resume", "--checkpoint-interval", "1h", *options)
        self.wait_for(job, lambda: self.post("")[0] == 200, "the port")

    def stop_with(self, numbers):
        self.started[-1].terminate()
        self.assertEqual(self.started[-1].wait(SECONDS), 0)
        self.check_counts(numbers)

    def test_rows_in_temporary_state_are_acknowledged_only_on_request(self):
        script = self.folder / self.script_file()
        script.write_text("SET 'execution.checkpointing.interval' = '1h';" + script.read_text())
        words = ["sql", script.name, "--dashboard", self.environment["WEIR_NODE"], "--token-file=token"]
        self.assertIn("exist only in the temporary state", self.weir(*words, status=1))
        self.assertFalse((self.folder / "counts").exists())
        script.write_text(script.read_text().replace("'1 MB'", "'1 MB', 'scan.commit-despite-temporary-state' = 'true'"))
        self.wait_for(self.start(*words), lambda: self.post('{"n": 1}', "a")[0] == 200, "the acknowledgement")
        self.stop_with([1])

    def test_a_request_is_taken_whole_or_not_at_all(self):
        self.resume()
        self.assertEqual(self.post('{"n": 1}\n{\n"n": 2}', "a"), (200, {"rows": 2, "duplicate": False}))
        for body, position in [
            ('{"n": 9}\n' * 200 + '{"n": "x"}', "posted:201:7"),
            ('[{"n": 9},\n{\n"n": []}]', "posted:2:"),
            ('{"n": 9}\n{"n": ', "posted:2:"),
            ('{"n": 9} {}', "posted:2:"),
            ('[{"n": 9}', "row 2, byte 10"),
        ]:
            status, answer = self.post(body, "b")
            self.assertEqual(status, 400, body)
            self.assertIn(position, answer["error"])
        self.assertEqual(self.post('{"n": 9}', "a")[0], 409)
        self.assertEqual(self.post('{"n": 9}', token="wrong")[0], 401)
        self.assertEqual(self.post('{"n": 9}', source="counts")[0], 404)
        self.assertEqual(self.post('{"n": 9}'.ljust(2**20 + 1))[0], 413)
        self.assertEqual(self.post('{"n": 3}' * 2**17, "b"), (200, {"rows": 2**17, "duplicate": False}))
        with ThreadPoolExecutor(8) as pool:
            self.assertEqual(sum(answer["duplicate"] for _, answer in pool.map(self.post, ['{"n": 4}'] * 8, "c" * 8)), 7)
        self.resume(form="csv")
        self.assertIn("posted:3:1", self.post("9\n\nx")[1]["error"])
        self.assertEqual([self.post("5\r\n6")[0] for _ in range(2)], [200, 200])
        self.stop_with([1, 2, 4, 5, 5, 6, 6] + [3] * 2**17)

    @unittest.skipIf(is_sanitized(), "a sanitizer exceeds any memory limit, and the request's timeout")
    def test_sparse_rows_take_bounded_memory(self):
        names = [f"c{i}" for i in range(200)]
        script = SCRIPT.format(format="json", path=self.folder / "counts").replace("1 MB", "4 MB")
        script = script.replace("NOT NULL", "NOT NULL" + "".join(f", {name} STRING" for name in names))
        script = script.replace("GROUP BY", f"WHERE COALESCE({', '.join(names)}) IS NULL GROUP BY")
        options = ["--admin", self.environment["WEIR_NODE"], "--token-file", "token", "--parallelism", "1", "--max-failures", "1"]
        job = self.start("sql", "-e", script, "--state-dir", "state", *options, *worker_memory("768MiB"))
        self.wait_for(job, lambda: self.post("")[0] == 200, "the port")
        numbers = [n // 40_000 for n in range(300_000)]
        rows = [{"n": n} for n in numbers]
        self.assertIn("posted:50001:1: the NOT NULL", self.post(json.dumps([*rows[:50_000], {}]))[1]["error"])
        self.assertIn("too large to decode at once", self.post(json.dumps([rows]))[1]["error"])
        self.assertEqual(self.post(json.dumps(rows)), (200, {"rows": len(rows), "duplicate": False}))
        self.stop_with(numbers)

    def test_a_paused_source_refuses_rows(self):
        self.resume()
        self.weir("pause", "1")
        self.assertEqual(self.post('{"n": 9}', "a")[0], 429)
        self.weir("resume", "1")
        self.assertEqual(self.post('{"n": 1}', "a")[0], 200)
        self.stop_with([1])

    def test_acknowledged_rows_count_once_through_kills_and_rescales(self):
        self.resume()
        self.stop_with(
            self.post_through(lambda: self.resume(3), lambda: self.weir("rescale", "1", "2"), lambda: self.resume(5), self.resume)
        )

    def test_a_job_without_checkpoints_is_refused(self):
        self.assertIn("pass --state-dir", self.weir("sql", self.script_file(), status=1))

    @unittest.skipIf(is_sanitized(), "a sanitizer exceeds any memory limit")
    def test_a_port_that_cannot_start_its_threads_fails_with_a_message(self):
        limits = ["prlimit", f"--data={400 << 20}", f"--stack={8 << 20}"]
        words = ["sql", self.script_file(), "--state-dir", "state", "--threads", "1", "--admin", self.environment["WEIR_NODE"]]
        done = subprocess.run([*limits, WEIR, *words], cwd=self.folder, capture_output=True, text=True, timeout=SECONDS, check=False)
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("cannot start the threads of the HTTP port", done.stderr)


class Cluster(IngestTest):
    def signal_workers(self, number):
        for node in self.nodes:
            for file in Path(f"/proc/{node.pid}/task").glob("*/children"):
                with suppress(FileNotFoundError, ProcessLookupError):
                    for child in file.read_text().split():
                        os.kill(int(child), number)

    def test_acknowledged_rows_count_once_through_a_rescale_an_upgrade_and_kills(self):
        self.start_nodes(3)
        self.weir("submit", self.script_file(), "--parallelism", "2")
        kills = (lambda: self.signal_workers(signal.SIGKILL), lambda: self.kill(self.nodes[0]))
        (self.folder / "counts.sql").write_text((self.folder / "counts.sql").read_text().replace("1 MB", "2 MB"))
        changes = (lambda: self.weir("rescale", "counts", "5"), lambda: self.weir("upgrade", "counts", "counts.sql"))
        numbers = self.post_through(*changes, *kills)
        self.assertEqual(self.post(" " * 2**21, node=1)[0], 200)
        self.weir("stop", "counts", "--wait")
        self.check_counts(numbers)
        self.assertEqual(self.post("", node=1)[0], 404)

    def test_waiting_requests_leave_the_admin_api_free_and_a_job_can_be_chosen(self):
        self.start_nodes(1)
        self.weir("submit", self.script_file())
        self.wait_until(lambda: self.post("")[0] == 200, "the job")
        with ThreadPoolExecutor(60) as pool:
            self.signal_workers(signal.SIGSTOP)
            try:
                waiting = [pool.submit(self.post, f'{{"n": {n}}}') for n in range(60)]
                self.assertEqual(self.job("counts")["id"], 1)
                self.assertFalse(any(each.done() for each in waiting))
            finally:
                self.signal_workers(signal.SIGCONT)
            statuses = [each.result()[0] for each in waiting]
        self.assertIn(set(statuses), ({200}, {200, 429}))
        self.weir("submit", self.script_file("other"))
        self.wait_until(lambda: self.post('{"n": 1}', "a", source="posted?job=2")[0] == 200, "the second job")
        self.assertEqual(self.post("")[0], 409)
        self.weir("stop", "counts", "--wait")
        self.check_counts(n for n, status in enumerate(statuses) if status == 200)

    def test_a_job_in_cpp(self):
        bundle = Path(WEIR).resolve().parents[1] / "lib/jobs/http_contract.so"
        if not bundle.exists():
            self.skipTest("the bundle http_contract was not built")
        self.start_nodes(1)
        file, row = self.folder / "rows.json", {"n": 1, "key": 2, "text": "a"}
        settings = ["role=read", "place=posted", "port=1", "password-file=unused", f"file={file}"]
        self.weir("submit", bundle, *(word for setting in settings for word in ("--set", setting)))
        self.assertEqual(self.post(json.dumps([row, {"n": "x"}]), source="server")[0], 400)
        self.assertEqual(self.post(json.dumps([row, row]), source="server"), (200, {"rows": 2, "duplicate": False}))
        self.weir("stop", "1", "--wait")
        self.assertEqual(list(map(json.loads, file.read_text().splitlines())), [row, row])


if __name__ == "__main__":
    require("http")
    unittest.main()
