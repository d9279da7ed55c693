"""Real nodes on loopback that several tests share, asked by the program weir and by HTTP. It builds on the base of SQL's tests."""

import http.client
import json
import os
import signal
import sys
from pathlib import Path
from typing import NamedTuple

sys.path.append(str(Path(__file__).resolve().parents[1] / "sql"))

from effort import effort
from harness import WEIR, printed_by
from nodes import ClusterTest, free_addresses
from run import SECONDS
from servers import has_module, skip

__all__ = ["SECONDS", "WEIR", "Cluster", "Response", "bundle", "effort", "free_addresses", "has_module", "printed_by", "request", "skip"]

JOBS = Path(WEIR).resolve().parents[1] / "lib/jobs"


def bundle(name):
    """The file of a job from examples/ or tests/jobs/."""
    return str(JOBS / f"{name}.so")


class Response(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def json(self):
        return json.loads(self.body)


def request(address, method, path, body=None, headers=None):
    """One request to HOST:PORT, with no header but those given and Host. A dict is sent as JSON."""
    if isinstance(body, dict):
        body, headers = json.dumps(body).encode(), {"Content-Type": "application/json", **(headers or {})}
    connection = http.client.HTTPConnection(address, timeout=SECONDS)
    try:
        connection.request(method, path, body, headers or {})
        response = connection.getresponse()
        return Response(response.status, response.headers, response.read())
    finally:
        connection.close()


class Cluster(ClusterTest):
    """A context manager: nodes n0, n1, … run from its entry to its exit, and so does all that `start` has started.

    `options` are further settings of every node. With `count` 0 it has no node, for runs of `weir sql` and of programs. From its bases
    it has `folder`, `weir`, `start`, `kill`, `job`, `wait_until` and `wait_for`.
    """

    def __init__(self, count=3, *options, token=None, slots=64, checkpoint_interval="1s"):
        super().__init__()
        self.count, self.options, self.token = count, list(options), token
        self.work = ("--slots", str(slots), "--checkpoint-interval", checkpoint_interval)
        # A loaded machine must not pass for a lost node.
        for option, value in {"--worker-threads": "2", "--node-timeout": "15s", "--drain-timeout": "0s"}.items():
            if option not in options:
                self.work += (option, value)

    def __enter__(self):
        self.setUp()
        try:
            self.environment.pop("WEIR_TOKEN", None)
            if self.token:
                (self.folder / "token").touch(0o600)
                (self.folder / "token").write_text(self.token)
                self.environment["WEIR_TOKEN"] = self.token
                self.options += ["--token-file", str(self.folder / "token")]
            self.start_nodes(self.count, *self.options)
        except BaseException:
            self.doCleanups()
            raise
        self.addresses = self.environment["WEIR_NODE"].split(",") if self.count else []
        return self

    def __exit__(self, *_):
        self.doCleanups()

    def url(self, node=0):
        return f"http://{self.addresses[node]}/"

    def request(self, method, path, body=None, headers=None, node=0):
        """With the token, if the cluster has one. `path` is whole: /metrics, /api/v1/jobs."""
        token = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        return request(self.addresses[node], method, path, body, {**token, **(headers or {})})

    def api(self, path, body=None, node=0):
        """The JSON of GET /api/v1 + path, or of POST if there is a body. It must succeed."""
        response = self.request("GET" if body is None else "POST", "/api/v1" + path, body, node=node)
        self.assertEqual(response.status // 100, 2, f"{path}: {response.body}")
        return response.json()

    def until(self, value, what):
        """Waits until `value()` is true, and returns it."""
        last = []
        self.wait_until(lambda: last.append(value()) or last[-1], what)
        return last[-1]

    def submit(self, file, *words, **settings):
        """Submits a bundle or script with `--set` for each setting, and returns the job's id once it runs."""
        sets = [word for name, value in settings.items() for word in ("--set", f"{name.replace('_', '-')}={value}")]
        done = self.completed("submit", file, "--allow-duplicate", *words, *sets, "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        job = json.loads(done.stdout)["id"]
        self.wait_until(lambda: self.api(f"/jobs/{job}")["status"] not in ("waiting", "starting"), f"the start of job {job}")
        return job

    def submit_sql(self, name, script, *words, **settings):
        (self.folder / f"{name}.sql").write_text(script)
        return self.submit(f"{name}.sql", *words, **settings)

    def leader(self):
        """Its place among `nodes` and `addresses`."""
        return next(int(node["name"][1:]) for node in json.loads(self.weir("nodes", "--json"))["nodes"] if node["leader"])

    def hang(self, node):
        """The node keeps its connections and answers none, until `wake`."""
        self.nodes[node].send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.nodes[node].pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)  # its threads stop one by one

    def wake(self, node):
        self.nodes[node].send_signal(signal.SIGCONT)

    def restart(self, node):
        self.kill(self.nodes[node])
        self.nodes[node] = self.start(*self.nodes[node].args[1:])
