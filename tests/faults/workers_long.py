#!/usr/bin/env python3
"""Workers end with their lease and leave no data behind, rank below their daemon, and a node shows its status without a leader."""

import json
import os
import signal
import socket
import subprocess
import sys
import unittest
from pathlib import Path

import hosts
from harness import is_sanitized
from network import SERVERS, address_of
from socket_guard_test import GUARD

FUNCTION = """
import socket, threading, time
from pyflink.table import DataTypes
from pyflink.table.udf import udf

def chatter():
    connection = socket.create_connection({address})
    while True:
        connection.sendall(b"x")
        time.sleep(0.1)

thread = threading.Thread(target=chatter, daemon=True)

@udf(result_type=DataTypes.INT())
def chat(number):
    if thread.ident is None:
        thread.start()
    return number
"""


@unittest.skipIf(is_sanitized(), "a sanitizer keeps nodes from preloading a library")
class UnsentData(hosts.HostsTest):
    def start_sender(self, nodes):
        """Returns the host of a job whose sink and whose Python function both have data that the network does not deliver."""
        self.temporary = self.folder / "tmp"
        self.temporary.mkdir()
        self.environment.update(TMPDIR=str(self.temporary), PYTHONPATH=str(Path(__file__).resolve().parents[2] / "runtime/python"))
        self.start_nodes(nodes)
        address = self.enterContext(socket.create_server((address_of(SERVERS), 0))).getsockname()
        (self.folder / "chat.py").write_text(FUNCTION.format(address=address))
        script = f"""
            SET 'python.files' = 'chat.py';
            CREATE FUNCTION chat AS 'chat.chat' LANGUAGE PYTHON;
            CREATE TABLE numbers (id INT) WITH ('connector' = 'datagen', 'rows-per-second' = '10');
            CREATE TABLE server (id INT)
              WITH ('connector' = 'socket', 'hostname' = '{address[0]}', 'port' = '{address[1]}', 'format' = 'csv');
            INSERT INTO server SELECT chat(id) FROM numbers;"""
        self.await_progress(self.submit("sender", script))
        (host,) = self.hosts_of(1)
        self.wait_until(lambda: len(self.queues(host)) == 2, "both connections")
        self.connections, self.processes = set(self.queues(host)), set(host.workers())
        self.directories = list(self.temporary.glob("weir-python-*"))
        self.network.cut(host.number, SERVERS)
        self.wait_until(lambda: all(self.queues(host).values()), "unsent data")
        return host

    def queues(self, host):
        """The unacknowledged bytes for the server by local address, including those of closed sockets."""
        lines = subprocess.check_output([*host.launcher, "ss", "-Htn", "dst", address_of(SERVERS)], text=True).splitlines()
        return {line.split()[3]: int(line.split()[2]) for line in lines}

    def await_silence(self, host):
        self.wait_until(lambda: not self.processes & set(host.processes()), "the end of the worker and its children")
        self.wait_seconds = 45  # the kernel itself gives up after about 100 s
        self.wait_until(lambda: not self.connections & set(self.queues(host)), "the end of their connections")
        del self.wait_seconds

    def test_the_lease_ends_on_a_node_that_is_cut_off(self):
        host = self.start_sender(3)
        self.network.isolate(host.number)
        self.await_silence(host)
        self.wait_until(lambda: any("its lease expired" in end.read_text() for end in host.data.glob("logs/*.end")), "the reason")

    def test_the_lease_ends_while_all_processes_are_frozen(self):
        host = self.start_sender(3)
        host.pause()
        self.await_silence(host)
        host.resume()
        self.await_progress(1)

    def test_a_worker_crashes(self):
        host = self.start_sender(1)
        os.kill(min(self.processes), signal.SIGSEGV)
        self.await_silence(host)
        self.assertTrue(self.directories)
        self.wait_until(lambda: not any(path.exists() for path in self.directories), "the removal of Python's files")

    def test_a_worker_dies_with_its_daemon(self):
        host = self.start_sender(1)
        host.process.kill()
        self.await_silence(host)

    def test_a_process_exits_before_its_first_retransmission(self):
        host = self.add_host()
        server = self.enterContext(socket.create_server((address_of(SERVERS), 0)))
        sender = f"import socket; s = socket.create_connection({server.getsockname()}); input(); s.send(b'a'); s.send(b'b')"
        command = [*host.launcher, sys.executable, "-c", sender]
        with subprocess.Popen(command, env={**os.environ, "LD_PRELOAD": str(GUARD)}, stdin=subprocess.PIPE) as process:
            self.enterContext(server.accept()[0])
            self.connections, self.processes = set(self.queues(host)), {process.pid}
            self.network.cut(host.number, SERVERS)
            process.communicate(b"\n")
        self.await_silence(host)

    def test_a_job_is_cancelled(self):
        host = self.start_sender(1)
        self.weir("cancel", "1")
        self.await_silence(host)


class Workers(hosts.HostsTest):
    def test_a_job_fails_if_its_worker_is_always_killed(self):
        (host,) = self.start_nodes(1)
        job = self.submit_counter("counter", 1, "--restart-delay", "1ms", interval="1h")
        self.wait_until(lambda: self.job(job)["status"] == "running", "the job")
        (worker,) = host.workers()
        self.assertEqual(Path(f"/proc/{worker}/oom_score_adj").read_text(), "1000\n")
        self.assertEqual(os.getpriority(os.PRIO_PROCESS, worker), min(19, os.getpriority(os.PRIO_PROCESS, host.process.pid) + 1))
        self.wait_until(lambda: host.signal(signal.SIGKILL, host.workers()) or self.job(job)["status"] == "failed", "the job's failure")
        self.assertIn("failure 10 without a new checkpoint", self.job(job)["message"])
        self.wait_until(lambda: "--worker-memory" in self.job(job)["health"].get("advice", ""), "advice about memory")

    def test_a_node_shows_its_own_view_without_a_leader(self):
        survivor, *others = self.start_nodes(3)
        self.wait_until(
            lambda: all(name in survivor.get("/metrics")[1] for name in ("weir_build_info", "weir_local_raft_term")), "all metrics"
        )
        for host in others:
            host.kill()
        self.wait_until(lambda: json.loads(survivor.get("/api/v1/node")[1]).get("lease_ms") == 0, "the end of the lease")
        status, metrics = survivor.get("/metrics")
        self.assertEqual(status, 200)
        self.assertRegex(metrics, r"weir_local_has_leader\{.*\} 0")
        self.assertRegex(metrics, r"weir_local_raft_commit_index\{.*\} [1-9]")
        self.assertNotIn("weir_build_info", metrics)
        self.assertEqual((survivor.get("/livez")[0], survivor.get("/healthz")[0]), (200, 503))
        self.environment["WEIR_NODE"] = f"{survivor.address}:7071"
        self.assertRegex(self.weir("nodes", "--local"), r"n2 +\S+ +no +yes")
        self.assertRegex(self.weir("nodes", status=None), r"(?s)the view of node 'n1' alone.*lease +expired.*has no leader")

    def test_a_voter_with_a_hung_disk_is_reported(self):
        host = self.start_nodes(3)[2]
        self.await_progress(self.submit_counter("counter", 1))
        host.disk.hang()
        self.wait_until(lambda: host.get("/healthz") == (503, "this node cannot write its Raft log\n"), "the failed probe")
        self.wait_until(lambda: "problem" in self.nodes().get(host.name, {}), "the node's problem")
        self.assertEqual(host.get("/livez")[0], 200)
        host.disk.repair()
        self.wait_until(lambda: host.get("/healthz")[0] == 200, "its recovery")


if __name__ == "__main__":
    hosts.main()
