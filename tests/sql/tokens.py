"""The base of tests on a cluster that has a token for each role."""

import contextlib
import json
import urllib.error
import urllib.request

from nodes import ClusterTest, free_addresses
from run import SECONDS

ROLES = {"chart": "reader", "bob": "developer", "alice": "developer", "root": "admin"}
ADMIN_TOKEN = "theTokenOfTheAdministrator"
TICKS = "CREATE TABLE ticks (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '2');"


class TokensTest(ClusterTest):
    work = ("--slots", "8", "--worker-threads", "1", "--checkpoint-interval", "200ms")

    def start_cluster(self, count=1, *options):
        """Only a single node has a PostgreSQL port."""
        (self.folder / "token").write_text(ADMIN_TOKEN)
        self.home = self.folder / "users/alice"
        self.home.mkdir(parents=True)
        self.environment["WEIR_TOKEN"] = ADMIN_TOKEN
        [self.postgres] = free_addresses(1)
        directories = ["--sql-directories", f"{self.folder}/users/{{name}},{self.folder}/totals"]
        directories += ["--sql-read-only-directories", f"{self.folder}/sales"]
        self.start_nodes(count, "--token-file", "token", *directories, *(["--postgres", self.postgres] if count == 1 else []), *options)
        self.tokens = {"admin": ADMIN_TOKEN, "nobody": ""}
        for name, role in ROLES.items():
            self.tokens[name] = self.completed("token", "create", name, "--role", role).stdout.strip()

    @contextlib.contextmanager
    def acting_as(self, name):
        self.environment["WEIR_TOKEN"] = self.tokens[name]
        try:
            yield
        finally:
            self.environment["WEIR_TOKEN"] = ADMIN_TOKEN

    def open(self, name, method, path, body=None, node=0):
        """Returns the response, whatever its status. A path without a leading slash is relative to /api/v1/."""
        address = self.environment["WEIR_NODE"].split(",")[node]
        headers = {"Content-Type": "application/octet-stream" if isinstance(body, bytes) else "application/json"}
        if self.tokens[name]:
            headers["Authorization"] = f"Bearer {self.tokens[name]}"
        url = f"http://{address}{path if path.startswith('/') else '/api/v1/' + path}"
        request = urllib.request.Request(url, json.dumps(body).encode() if isinstance(body, dict) else body, headers, method=method)
        try:
            return urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=SECONDS)
        except urllib.error.HTTPError as error:
            return error

    def status(self, *request, **options):
        with self.open(*request, **options) as response:
            return response.status

    def api(self, *request, status=None):
        with self.open(*request) as response:
            text = response.read().decode()
        self.assertIn(response.status, [status] if status else range(200, 300), text)
        return json.loads(text or "{}")

    def pack(self, name, script, **fields):
        packed = self.api(name, "POST", "sql/bundles", {"script": script, **fields})
        self.assertEqual(packed["errors"], [])
        return packed["jobs"][0]["bundle"]

    def submit(self, name, script, **options):
        bundle = self.pack(name, script, options=options)
        return self.api(name, "POST", "jobs", {"bundle": bundle, "name": f"of_{name}", "options": options})["id"]

    def await_job(self, job, *statuses):
        def state():
            return self.api("admin", "GET", f"jobs/{job}")

        self.wait_until(lambda: state()["status"] in statuses, f"the status {statuses}")
        return state()
