#!/usr/bin/env python3
"""A sink without markers keeps the order of each key when its unsent rows move between the nodes."""

import http.server
import json
import os
import re
import signal
import threading
import unittest

import hosts
from network import SERVERS, address_of
from run import SECONDS

KEYS = 30


class Endpoint(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        rows = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        gate = self.server.gate
        self.server.callers.append(self.client_address[0])
        is_accepted = gate is not None and gate.wait(SECONDS)
        if is_accepted and self.server.invalid_row in rows:
            return self.send_error(400)
        if is_accepted:
            self.server.latest.update((row["k"], row["nth"]) for row in rows)
        self.send_response(200 if is_accepted else 503)
        return self.end_headers()

    def log_message(self, *_):
        pass


class RestoredRows(hosts.HostsTest):
    def setUp(self):
        super().setUp()
        self.server = self.enterContext(http.server.ThreadingHTTPServer((address_of(SERVERS), 0), Endpoint))
        self.server.gate, self.server.callers, self.server.latest = None, [], {}
        self.server.invalid_row = None
        threading.Thread(target=self.server.serve_forever).start()
        self.addCleanup(self.server.shutdown)
        (self.folder / "in").mkdir()

    def submit_counts(self, parallelism):
        script = f"""
            CREATE TABLE events (k INT, seen AS PROCTIME()) WITH ('connector' = 'filesystem', 'path' = '{self.folder}/in',
              'format' = 'csv', 'source.monitor-interval' = '100 ms', 'scan.parallelism' = '1');
            CREATE TABLE counts (k INT, nth BIGINT) WITH ('connector' = 'http', 'format' = 'json', 'http.sink.publish' = 'immediately',
              'sink.errors' = 'skip', 'url' = 'http://{address_of(SERVERS)}:{self.server.server_port}/');
            INSERT INTO counts SELECT k, COUNT(*) OVER (PARTITION BY k ORDER BY seen) FROM events;"""
        self.submit("counts", script, parallelism, interval="1h")

    def rescale_with_unsent_rows(self):
        """Leaves the first row of each key in a restored lane, and the second one in the lanes of three new tasks."""
        self.start_nodes(3, "--node-timeout", "20s")
        self.submit_counts(1)
        self.add_events("first")
        self.weir("rescale", "counts", "3")
        self.add_events("second")

    def add_events(self, name):
        (self.folder / name).write_text("".join(f"{key}\n" for key in range(KEYS)))
        (self.folder / name).rename(self.folder / "in" / name)
        self.wait_until(lambda: sum(task["records_written"] for task in self.tasks()) == KEYS, f"the {name} rows in the sink")

    def tasks(self):
        return self.answer("jobs/1/tasks")["tasks"]

    def host_of_restored_lane(self):
        """Requests now wait for the gate instead of being rejected."""
        self.server.gate, self.server.callers = threading.Event(), []
        self.wait_until(lambda: self.server.callers, "a request")
        return next(host for host in self.hosts.values() if host.address == self.server.callers[0])

    def assert_final_counts(self):
        self.weir("stop", "counts", "--wait")
        self.assertEqual(self.server.latest, dict.fromkeys(range(KEYS), 2))

    def test_the_lane_moves_while_the_waiting_tasks_stay(self):
        self.rescale_with_unsent_rows()
        holder = self.host_of_restored_lane()
        self.weir("drain", holder.name)
        holder.process.wait(SECONDS)
        self.server.gate.set()
        self.wait_until(self.leader, "a leader")
        self.assert_final_counts()

    def test_the_lane_is_published_between_the_snapshots_of_two_tasks(self):
        self.server.invalid_row = {"k": 17, "nth": 1}
        self.rescale_with_unsent_rows()
        holder = self.host_of_restored_lane()
        source = next(host for host in self.hosts.values() if host.name == self.tasks()[0]["node"])
        late = next(host for host in self.hosts.values() if host not in (holder, source))
        self.network.cut(source.number, late.number, hosts.WORKER_PORTS)
        self.weir("savepoint", "counts", str(self.folder / "saved"), "--keep-running")
        others = sum(task["node"] != late.name for task in self.tasks())
        self.wait_until(lambda: self.answer("jobs/1/checkpoints").get("in_progress", {}).get("tasks_stored") == others, "their snapshots")
        self.server.gate.set()
        self.wait_until(lambda: sum(self.server.latest.values()) == 2 * KEYS, "all rows")
        self.network.heal()
        self.wait_until((self.folder / "saved/data.mdb").exists, "the savepoint")
        self.wait_until(lambda: "1 bad row" in self.weir("logs", "counts"), "the refusal")
        late.signal(signal.SIGKILL, late.workers())
        self.wait_until(lambda: (job := self.job(1))["restarts"] and job["status"] == "running", "the restart")
        self.wait_until(lambda: len(re.findall("1 bad row .*17", self.weir("logs", "counts"))) == 2, "the refusal in both attempts")
        self.assert_final_counts()

    @unittest.skipUnless(os.environ.get("WEIR_PREVIOUS"), "needs the binary of the previous release in WEIR_PREVIOUS")
    def test_tasks_from_before_a_rolling_upgrade_answer_later_ones(self):
        self.start_nodes(2)
        old = self.add_host("--slots", "4")
        old.start(os.environ["WEIR_PREVIOUS"])
        self.await_all_nodes()
        self.submit_counts(3)
        self.add_events("first")
        self.weir("drain", old.name)
        old.process.wait(SECONDS)
        old.start()
        self.await_all_nodes()
        self.weir("rebalance", "counts")
        self.add_events("second")
        self.host_of_restored_lane()
        self.server.gate.set()
        self.assert_final_counts()


if __name__ == "__main__":
    hosts.main()
