#!/usr/bin/env python3
"""How nodes and programs serve the dashboard, and whom they answer. No browser is needed."""

import gzip
import http.client
import re
import signal
import socket
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cluster import SECONDS, WEIR, Cluster, bundle, free_addresses, printed_by, request

PAGE = Path(__file__).resolve().parents[2] / "runtime/dashboard"
PROGRAMS = Path(WEIR).parent
TOKEN = "correct-horse-battery"
TYPES = {".css": "text/css; charset=utf-8", ".js": "text/javascript; charset=utf-8", ".svg": "image/svg+xml"}
FILES = [file.relative_to(PAGE) for file in PAGE.rglob("*") if file.suffix in TYPES and file.name.count(".") == 1]
NUMBERS = """
CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '50', 'fields.n.min' = '0', 'fields.n.max' = '2');
CREATE MATERIALIZED VIEW seen AS SELECT n, COUNT(*) AS times FROM numbers GROUP BY n;
"""


def references(index):
    return re.findall(r'(?:src|href)="([^"]+)"', index.body.decode())


def without_comments(script):
    code = re.sub(r"^ *//[^\n]*|  // [^\n]*|/\*\*[ \n].*?\*/", lambda found: "\n" * found[0].count("\n"), script, flags=re.M | re.S)
    return re.sub(r"(?m)^ +", "", code)


class Files(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(1, token=TOKEN))
        cls.folder = "/page/" + cls.cluster.api("/server")["page"] + "/"

    def get(self, path, headers=None):
        """Without the token."""
        return request(self.cluster.addresses[0], "GET", path, headers=headers)

    def test_a_node_says_the_address(self):
        self.cluster.until(lambda: f"dashboard at {self.cluster.url()}\n" in printed_by(self.cluster.nodes[0]), "the address")

    def test_every_file_is_served_and_needs_no_token(self):
        self.assertGreater(len(FILES), 5)
        for file in FILES:
            answer = self.get(self.folder + str(file))
            self.assertEqual((answer.status, answer.headers["Content-Type"]), (200, TYPES[file.suffix]), file.name)
            text = (PAGE / file).read_text()
            self.assertEqual(answer.body.decode(), without_comments(text) if file.suffix == ".js" else text, file.name)
            self.assertIn("immutable", answer.headers["Cache-Control"])

    def test_the_whole_page_is_under_200_kb(self):
        self.assertLess(sum(len(self.get(self.folder + str(file)).body) for file in FILES) + len(self.get("/").body), 200_000)

    def test_the_index_is_never_cached_and_names_files_of_its_own_release(self):
        index = self.get("/?from=elsewhere")
        self.assertEqual((index.status, index.headers["Cache-Control"]), (200, "no-store"))
        self.assertTrue(references(index))
        for reference in references(index):
            self.assertTrue(reference.startswith(self.folder[1:]), reference)
            self.assertEqual(self.get("/" + reference).status, 200, reference)
        other = self.get("/page/0123456789abcdef/style.css")
        self.assertEqual((other.status, other.headers["Cache-Control"]), (404, "no-store"))

    def test_nothing_else_is_served(self):
        for name in ("README.md", "types.d.ts", "index.html", "", "../../README.md", "%2e%2e/style.css", "style.css%00"):
            self.assertEqual(self.get(self.folder + name).status, 404, name)
        self.assertEqual(request(self.cluster.addresses[0], "POST", "/").status, 405)

    def test_no_answer_can_be_framed_embedded_or_taken_for_another_type(self):
        for answer in (self.get("/"), self.get("/livez"), self.get("/api/v1/jobs"), self.cluster.request("GET", "/api/v1/jobs")):
            self.assertIn("default-src 'none'", answer.headers["Content-Security-Policy"])
            self.assertIn("frame-ancestors 'none'", answer.headers["Content-Security-Policy"])
            self.assertNotIn("unsafe", answer.headers["Content-Security-Policy"])
            self.assertEqual(answer.headers["X-Content-Type-Options"], "nosniff")
            self.assertEqual(answer.headers["Cross-Origin-Resource-Policy"], "same-origin")
            self.assertIsNone(answer.headers["Access-Control-Allow-Origin"])

    def test_a_browser_gets_gzip_and_not_brotli(self):
        answer = self.get(self.folder + "style.css", {"Accept-Encoding": "gzip, deflate, br, zstd"})
        self.assertEqual(answer.headers["Content-Encoding"], "gzip")
        self.assertEqual(gzip.decompress(answer.body), (PAGE / "style.css").read_bytes())

    def test_the_server_tells_a_stranger_only_that_a_token_is_required(self):
        for headers in {}, {"Authorization": "Bearer wrong"}:
            self.assertEqual(self.get("/api/v1/server", headers).json(), {"token_required": True, "authorized": False})
        known = self.cluster.api("/server")
        self.assertEqual((known["authorized"], known["kind"], known["node"]), (True, "cluster", "n0"))
        self.assertLessEqual({"submit", "rescale", "query", "sql"}, set(known["features"]))

    def test_every_route_with_data_needs_the_token_and_refuses_other_origins(self):
        foreign = ({"Origin": "http://127.0.0.1:1"}, {"Sec-Fetch-Site": "same-site", "Sec-Fetch-Dest": "script"})
        for pattern, operations in self.cluster.api("/openapi.json")["paths"].items():
            path = re.sub(r"\{\w+\}", "1", pattern)
            for method in map(str.upper, operations if path not in ("/healthz", "/livez") else ()):
                if path != "/api/v1/server":
                    self.assertEqual(request(self.cluster.addresses[0], method, path).status, 401, f"{method} {path}")
                for headers in foreign:
                    self.assertEqual(self.cluster.request(method, path, headers=headers).status, 403, f"{method} {path} {headers}")

    def test_a_link_from_another_site_leads_to_the_page_but_a_frame_or_a_form_does_not(self):
        link = {"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "document"}
        self.assertEqual(self.get("/", link).status, 200)
        self.assertEqual(self.get("/", {**link, "Sec-Fetch-Dest": "iframe"}).status, 403)
        self.assertEqual(self.cluster.request("POST", "/api/v1/jobs/1/stop", headers={**link, "Origin": "null"}).status, 403)

    def test_idle_connections_take_no_thread(self):
        idle = [http.client.HTTPConnection(self.cluster.addresses[0], timeout=SECONDS) for _ in range(100)]
        for connection in idle:
            self.addCleanup(connection.close)
            connection.request("GET", "/api/v1/version", headers={"Authorization": f"Bearer {TOKEN}"})
            self.assertIn(b"version", connection.getresponse().read())
        self.assertEqual(self.cluster.api("/jobs")["jobs"], [])
        idle[0].request("GET", "/")  # it would have been closed before its thread was free
        self.assertEqual(idle[0].getresponse().status, 200)

    def test_the_page_comes_while_all_other_threads_wait(self):
        host, port = self.cluster.addresses[0].split(":")
        head = f"POST /api/v1/jobs HTTP/1.1\r\nAuthorization: Bearer {TOKEN}\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n"
        slow = [self.enterContext(socket.create_connection((host, int(port)), SECONDS)) for _ in range(20)]
        for connection in slow:
            connection.sendall(head.encode())
        self.assertEqual((self.get("/").status, self.get("/api/v1/server").status), (200, 200))
        slow[0].sendall(b"{}")
        slow[0].shutdown(socket.SHUT_WR)
        with slow[0].makefile("rb") as answer:
            self.assertIn(b"bundle: ", answer.read())  # its thread was still waiting for the body

    def test_a_bundle_tells_its_options(self):
        kind = {"Content-Type": "application/octet-stream"}
        stored = self.cluster.request("POST", "/api/v1/bundles", Path(bundle("flights")).read_bytes(), kind).json()["bundle"]
        description = self.cluster.api(f"/bundles/{stored}/description")
        self.assertEqual((description["job"], "script" in description), ("flights", False))
        worst = {"name": "worst", "kind": "number", "help": "airports per window", "default_value": "10", "choices": []}
        self.assertIn(worst, description["options"])
        self.assertEqual(self.cluster.request("GET", f"/api/v1/bundles/{'0' * 64}/description").status, 404)


class Runs(unittest.TestCase):
    """--dashboard of `weir sql` and of programs."""

    def setUp(self):
        self.here = self.enterContext(Cluster(0))
        (self.here.folder / "numbers.sql").write_text(NUMBERS)

    def address_of(self, process):
        def find():
            return re.search(r"dashboard at https?://(\S+)/\n", printed_by(process))

        self.here.wait_for(process, find, "the address")
        self.here.addresses = [find()[1]]
        return find()[1]

    def run_script(self, *words):
        process = self.here.start("sql", "numbers.sql", "--parallelism", "2", "--dashboard", free_addresses(1)[0], *words)
        self.address_of(process)
        return process

    def query(self):
        """Once the view has all its keys."""

        def whole():
            answer = self.here.request("POST", "/api/v1/query", {"sql": "SELECT n FROM seen ORDER BY n"}).json()
            return answer.get("rows") == [["0"], ["1"], ["2"]] and answer

        return self.here.until(whole, "the view")

    def test_a_script_without_checkpoints_shows_its_job_and_its_newest_rows(self):
        process = self.run_script()
        self.assertEqual(self.here.request("GET", "/").status, 200)
        server = self.here.api("/server")
        self.assertEqual((server["kind"], server["token_required"]), ("program", False))
        self.assertEqual({"steer", "query", "sql"}, set(server["features"]) & {"steer", "query", "sql", "rescale", "submit", "stop"})
        self.assertEqual(self.here.api("/jobs/1")["name"], "numbers")
        self.assertEqual(self.query()["cuts"], [])
        at_checkpoint = self.here.request("POST", "/api/v1/query", {"sql": "SET 'read' = 'checkpoint'; SELECT n FROM seen"})
        self.assertEqual(at_checkpoint.status, 400)
        self.assertIn("runs without --state-dir", at_checkpoint.json()["error"])
        self.assertEqual(self.here.api("/sql/check", {"script": "SELECT 1"})["errors"], [])
        self.assertEqual(self.here.request("POST", "/api/v1/sql/bundles", {"script": "SELECT 1"}).status, 404)
        self.assertIn("--state-dir", self.here.request("POST", "/api/v1/jobs/1/changes", {"parallelism": 3}).json()["error"])
        self.assertIn("done", self.here.weir("pause", "numbers", "numbers", "--node", self.here.addresses[0], "--json"))
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(SECONDS), 0, printed_by(process))

    def test_views_are_read_at_a_checkpoint_also_after_a_rescale(self):
        self.run_script("--state-dir", "state", "--checkpoint-interval", "300ms")
        self.assertIn("rescale", self.here.api("/server")["features"])
        before = self.query()["cuts"][0]["checkpoint"]
        self.here.weir("rescale", "numbers", "3", "--node", self.here.addresses[0])
        self.assertGreater(self.query()["cuts"][0]["checkpoint"], before)

    def test_a_program_is_set_and_rescaled_and_a_change_is_withdrawn(self):
        self.here.addresses = free_addresses(1)
        words = ["--count", "1000000000", "--rate", "50", "--output", "out.csv", "--state-dir", "state", "--parallelism", "1"]
        command = [PROGRAMS / "slow_count", *words, "--threads", "4", "--dashboard", self.here.addresses[0]]
        program = self.enterContext(subprocess.Popen(command, cwd=self.here.folder, stderr=subprocess.PIPE))
        self.addCleanup(program.kill)
        self.assertIn(b"dashboard at", program.stderr.readline())
        changes = "/jobs/1/changes"
        self.assertEqual(self.here.api(changes, {"parallelism": 2})["status"], "done")
        self.assertEqual(self.here.api(changes, {"options": {"work-us": "600000000"}})["status"], "done")
        self.here.until(lambda: self.here.api("/jobs/1")["rates"].get("lag", {}).get("records", 0) > 50, "tasks that sleep")
        with ThreadPoolExecutor() as threads:
            rescale = threads.submit(self.here.api, changes, {"parallelism": 3})
            self.here.until(lambda: len(self.here.api(changes)["changes"]) == 3, "the change")
            self.here.api("/jobs/1/withdraw", {})
            self.assertEqual(rescale.result()["status"], "undone")
        self.assertEqual(self.here.api("/jobs/1")["parallelism"], 2)
        self.assertIn("change 1 (parallelism 1 to 2)", [line["text"] for line in self.here.api("/logs")["lines"]])

    def test_with_a_token_and_tls_only_its_holder_reads_and_changes(self):
        (self.here.folder / "token").write_text(TOKEN)
        self.here.weir("cert", "ca", "--out", "ca")
        self.here.weir("cert", "node", "--ca", "ca", "--name", "a", "--host", "127.0.0.1", "--out", "a")
        tls = ("--tls-certificate", "a/a.pem", "--tls-key", "a/a.key", "--tls-ca", "ca/ca.pem")
        process = self.run_script("--token-file", "token", *tls)
        self.assertIn("dashboard at https://", printed_by(process))
        reach = ("--node", self.here.addresses[0], "--ca", "ca/ca.pem")
        for command in ("jobs",), ("pause", "1", "numbers"), ("query", "SELECT 1"):
            self.assertIn("requires a token", self.here.weir(*command, *reach, status=1))
            self.here.weir(*command, *reach, "--token-file", "token")
        self.here.weir("sql", "numbers.sql", "--explain", "--dashboard", "0.0.0.0:1", "--token-file", "token", *tls)

    def test_secrets_that_would_not_protect_are_refused_before_the_job_starts(self):
        (self.here.folder / "token").write_text(TOKEN)
        (self.here.folder / "short").write_text("abc")
        refusals = {
            "at least 16": ("--dashboard", "--token-file", "short"),
            "does not exist": ("--dashboard", "--token-file", "nowhere"),
            "the name is empty": ("--dashboard", "--token-file", ""),
            "needs --dashboard or --admin": ("--token-file", "token"),
            "need --token-file": ("--dashboard", "--tls-key", "token"),
            "--tls-certificate is missing": ("--dashboard", "--token-file", "token", "--tls-key", "token"),
            "needs a token and certificates": ("--explain", "--dashboard", "0.0.0.0:1", "--token-file", "token"),
        }
        for said, words in refusals.items():
            self.assertIn(said, self.here.weir("sql", "numbers.sql", *words, status=2))

    def test_without_a_token_another_name_gets_nothing(self):
        self.run_script()
        for path in ("/", "/api/v1/server", "/api/v1/jobs"):
            rebound = {"Host": "evil.example:7071", "Sec-Fetch-Site": "same-origin"}
            self.assertEqual(self.here.request("GET", path, headers=rebound).status, 403, path)
            self.assertEqual(self.here.request("GET", path, headers={"Host": "localhost:7071"}).status, 200, path)

    def test_without_a_value_it_shares_the_admin_port_and_is_told_also_when_quiet(self):
        address = free_addresses(1)[0]
        process = self.here.start("sql", "--dashboard", "numbers.sql", "--quiet", "--state-dir", "state", "--admin", address)
        self.assertEqual(self.address_of(process), address)
        self.assertEqual(request(address, "GET", "/").status, 200)

    def test_addresses_that_cannot_be_had_are_refused(self):
        self.assertIn("needs a token", self.here.weir("sql", "numbers.sql", "--dashboard", "0.0.0.0:1", status=2))
        with socket.create_server(("127.0.0.1", 0)) as taken:
            said = self.here.weir("sql", "numbers.sql", "--dashboard", str(taken.getsockname()[1]), status=1)
        self.assertIn("specify another address with --dashboard", said)

    def test_a_script_keeps_its_own_options_of_these_names(self):
        said = self.here.weir("sql", "-e", "SELECT '${dashboard}', '${admin}'", "--dashboard", "a", "--admin", "b", "--quiet")
        self.assertRegex(said, r"^(\d> )?\+I\[a, b\]\n$")

    def test_a_program_has_the_dashboard_or_says_how_to_get_it(self):
        def run(program, *words):
            return subprocess.run([PROGRAMS / program, *words], cwd=PAGE.parents[1], capture_output=True, text=True, timeout=SECONDS)

        address = free_addresses(1)[0]
        done = run("flights_dashboard", "--dashboard", address)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(f"dashboard at http://{address}/", done.stderr)
        refused = run("word_count", "--input", "README.md", "--dashboard")
        self.assertEqual(refused.returncode, 2)
        self.assertIn("add ADMIN to its weir_add_job()", refused.stderr)

    def test_a_folder_is_served_as_it_changes(self):
        folder = self.here.folder / "page"
        folder.mkdir()
        (folder / "index.html").write_text('<script src="a.js"></script>')
        (folder / "notes.txt").write_text("private")
        self.here.environment["WEIR_DASHBOARD_DIR"] = str(folder)
        self.run_script()
        paths = []
        for text in "one", "two":
            (folder / "a.js").write_text(text)
            paths += ["/" + reference for reference in references(self.here.request("GET", "/"))]
            self.assertEqual(self.here.request("GET", paths[-1]).body, text.encode())
        self.assertEqual(self.here.request("GET", paths[0]).status, 404)
        self.assertEqual(self.here.request("GET", paths[1].replace("a.js", "notes.txt")).status, 404)


if __name__ == "__main__":
    unittest.main()
