#!/usr/bin/env python3
"""Each role reaches exactly the routes and statements that the manual lists for it. Tokens can be revoked, and changes are audited."""

import json
import re
import shutil
import subprocess
import unittest
from pathlib import Path

from harness import printed_by
from run import SECONDS
from tokens import ADMIN_TOKEN, TICKS, TokensTest

ROOT = Path(__file__).resolve().parents[2]
MANUAL = (ROOT / "deploy/manual/operations/roles.md").read_text()
# In ascending order of rights. Alice owns all objects.
USERS = ["nobody", "chart", "bob", "alice", "root", "admin"]
LEVELS = ["anyone", "reader", "developer", "owner", "admin"]
POSTED = """CREATE TABLE posted (n INT) WITH ('connector' = 'http-ingest', 'format' = 'json');
            CREATE MATERIALIZED VIEW v AS SELECT n, COUNT(*) AS c FROM posted GROUP BY n;"""
# What follows the words that the manual lists. Each user creates objects of its own, and then works on Alice's.
STATEMENTS = {
    "SELECT": "* FROM v",
    "CREATE TABLE": "t_{user} (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '2')",
    "CREATE VIEW": "v_{user} AS SELECT n FROM v",
    "CREATE MATERIALIZED VIEW": "m_{user} AS SELECT n FROM v",
    "CREATE SECRET": "s_{user} AS 'private'",
    "INSERT": "INTO nowhere VALUES (1)",
    **dict.fromkeys(("SHOW TABLES", "SHOW VIEWS", "SHOW MATERIALIZED VIEWS", "SHOW FUNCTIONS", "SHOW DEPENDENCIES", "SHOW SECRETS"), ""),
    "DESCRIBE": "t_alice",
    "SHOW CREATE TABLE": "t_alice",
    "SHOW CREATE VIEW": "v_alice",
    "SHOW CREATE MATERIALIZED VIEW": "m_alice",
    "CREATE OR REPLACE": "VIEW v_alice AS SELECT c FROM v",
    "ALTER TABLE": "t_alice SET ('rows-per-second' = '3')",
    "ALTER VIEW": "v_alice AS SELECT n, c FROM v",
    "ALTER MATERIALIZED VIEW": "m_alice AS SELECT n, c FROM v",
    "ALTER SECRET": "s_alice AS 'private too'",
    "DROP MATERIALIZED VIEW": "m_{dropped}",
    "DROP VIEW": "v_{dropped}",
    "DROP TABLE": "t_{dropped}",
    "DROP SECRET": "s_{dropped}",
    "CREATE FUNCTION": "f(n INT) AS n + 1",
    "SHOW CREATE FUNCTION": "shared",
    "ALTER FUNCTION": "f(n INT) AS n + 2",
    "DROP FUNCTION": "f",
}
# The statements that only the PostgreSQL port has.
SESSION = """SET TIME ZONE 'Asia/Tokyo'; SHOW timezone; RESET ALL; COPY v TO STDOUT; PREPARE p AS TABLE v; EXECUTE p; DEALLOCATE p;
    BEGIN; SAVEPOINT s; RELEASE s; DECLARE c CURSOR FOR TABLE v; MOVE 1 FROM c; CLOSE c; COMMIT;
    BEGIN; DECLARE d CURSOR FOR SUBSCRIBE v; FETCH 1 FROM d; ROLLBACK; DISCARD ALL; UNLISTEN *; SELECT current_user;"""
needs_psql = unittest.skipUnless(shutil.which("psql"), "needs postgresql-client")


def permissions(subject):
    """Returns each entry of one of the manual's tables, with the users that it allows."""
    section = MANUAL.split(f"## Permissions of {subject}\n")[1].split("\n## ")[0]
    rows = re.findall(r"^\| ([a-z]+) \|(.*)$", section, re.MULTILINE)
    return {entry: USERS[LEVELS.index(level) :] for level, cells in rows for entry in re.findall(r"`(.+?)`", cells)}


def enumerators(header, enum):
    """Returns them as SQL words, such as MATERIALIZED VIEW."""
    text = re.sub("//.*", "", next((ROOT / "runtime").rglob(header)).read_text())
    names = re.findall(r"\w+", re.search(rf"enum class {enum} .*?{{(.*?)}}", text, re.DOTALL)[1])
    return {re.sub(r"\B(?=[A-Z])", " ", name).upper() for name in names}


class Roles(TokensTest):
    def psql(self, user):
        words = ["psql", "-XAtqw", "-vON_ERROR_STOP=1", "-vVERBOSITY=verbose", f"postgresql://me:{self.tokens[user]}@{self.postgres}/weir"]
        client = self.enterContext(
            subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
        )
        self.addCleanup(client.kill)
        return client

    def start_with_view(self):
        self.start_cluster()
        self.await_job(self.submit("root", POSTED), "running")
        self.api("root", "POST", "ingest/posted", b'{"n": 1}')

    def try_statements(self, run):
        """`run` asserts that a statement succeeds, or that it is denied."""
        self.api("root", "POST", "query", {"sql": "CREATE TABLE nowhere (n INT) WITH ('connector' = 'blackhole')"})
        self.api("root", "POST", "query", {"sql": "CREATE FUNCTION shared(n INT) AS n"})
        self.assertLessEqual(STATEMENTS.keys(), permissions("statements").keys())
        for words, allowed in permissions("statements").items():
            if words not in STATEMENTS:
                self.assertIn(words, re.findall(r"\w+", SESSION))
                self.assertEqual(allowed, USERS[1:])
                continue
            for user in USERS[1:5]:
                rest = STATEMENTS[words].format(user=user, dropped="bob" if user == "root" else "alice")
                with self.subTest(words, user=user):
                    run(user, f"{words} {rest}", user in allowed)
        audit = (self.folder / "n0/logs/audit.log").read_text()
        self.assertRegex(audit, '"author":"root".*"DROP SECRET s_bob"')
        self.assertNotIn("private", audit + printed_by(self.nodes[0]))

    def test_every_statement_with_every_role_over_http(self):
        self.start_with_view()
        self.try_statements(lambda user, sql, allowed: self.api(user, "POST", "query", {"sql": sql}, status=200 if allowed else 403))

    @needs_psql
    def test_every_statement_with_every_role_on_the_postgresql_port(self):
        def run(user, sql, allowed):
            client = self.psql(user)
            printed = client.communicate(sql, SECONDS)[0]
            self.assertTrue(client.returncode == 0 if allowed else "42501" in printed, printed)
            return printed

        self.start_with_view()
        self.try_statements(run)
        for user in USERS[1:]:
            self.assertEqual(run(user, SESSION, True).split()[-1], user)

    @needs_psql
    def test_revoking_a_token_ends_its_sessions_and_subscriptions(self):
        self.start_with_view()
        idle, subscribed, other = self.psql("chart"), self.psql("chart"), self.psql("bob")
        for client in (idle, subscribed, other):
            print("SELECT 7;", "SUBSCRIBE v;" if client is subscribed else "", file=client.stdin, flush=True)
            self.assertEqual(client.stdout.readline(), "7\n")
        with self.open("chart", "POST", "subscribe", {"view": "v"}) as stream:
            stream.readline()
            self.weir("token", "revoke", "chart")
            self.weir("token", "create", "chart", "--role", "reader")
            self.assertIn(b"the token was revoked", stream.read())
        for client in (idle, subscribed):
            self.assertRegex(client.communicate("SELECT 8;", SECONDS)[0], "revoked|closed the connection")
        self.assertIn("password authentication failed", self.psql("chart").communicate("", SECONDS)[0])
        self.assertEqual(other.communicate("SELECT 8;", SECONDS)[0], "8\n")

    def test_the_manual_lists_every_route(self):
        paths = json.loads(self.weir("node", "--print-api"))["paths"]
        served = {f"{method.upper()} {path.removeprefix('/api/v1/')}" for path, methods in paths.items() for method in methods}
        self.assertEqual({route.partition("?")[0] for route in permissions("routes")}, served)

    def test_the_manual_lists_every_kind_of_statement(self):
        verbs = enumerators("postgres_statement.hpp", "Kind") - {"EMPTY", "WEIR"} | enumerators("catalog_command.hpp", "Verb")
        with_object = {"CREATE", "ALTER", "DROP", "SHOW CREATE"}
        spelled = {"QUERY": "SELECT", "ROLLBACK TO": "ROLLBACK", "LIST": "SHOW TABLES", "LIST DEPENDENCIES": "SHOW DEPENDENCIES"}
        kinds = {spelled.get(verb, verb) for verb in verbs - with_object}
        for noun in enumerators("catalog_links.hpp", "Kind"):
            kinds |= {f"SHOW {noun}S", *(f"{verb} {noun}" for verb in with_object)}
        self.assertEqual(kinds - permissions("statements").keys(), {"SHOW CREATE SECRET"})  # which no role may run

    @needs_psql
    def test_a_readers_statements_reach_no_file_definition_or_change(self):
        self.start_with_view()
        token, out = self.folder / "token", self.folder / "out"
        options = f"'connector' = 'filesystem', 'path' = '{token}', 'format' = 'raw'"
        stored = f"CREATE TABLE t (line STRING) WITH ({options}); CREATE VIEW w AS TABLE t; CREATE SECRET s AS '{ADMIN_TOKEN}';"
        self.api("root", "POST", "query", {"sql": stored + f"CREATE MATERIALIZED VIEW m AS SELECT n FROM v WHERE '{ADMIN_TOKEN}' <> ''"})
        before = self.api("root", "GET", "catalog")
        statements = ["TABLE t", "TABLE w", "SUBSCRIBE t", "SUBSCRIBE w", "DROP VIEW w", "INSERT INTO t VALUES ('x')"]
        forms = ["{}", "SELECT 1; {}", "EXPLAIN {}", "COPY ({}) TO STDOUT", "PREPARE p AS {}; EXECUTE p; DEALLOCATE ALL"]
        forms += ["BEGIN; DECLARE c CURSOR FOR {}; FETCH 1 c; ROLLBACK", "SET ROLE admin; SET SESSION AUTHORIZATION admin; {}"]
        statements = [form.format(statement) for form in forms for statement in statements]
        statements += [f"SELECT * FROM v /*+ OPTIONS({options}) */", f"CREATE TEMPORARY TABLE u (line STRING) WITH ({options}); TABLE u"]
        statements += [f"COPY v TO '{out}'", "SHOW CREATE SECRET s", "TABLE pg_matviews", "TABLE pg_views", "TABLE pg_settings"]
        printed = self.psql("chart").communicate("\\set ON_ERROR_STOP 0\n" + ";\n".join([*statements, "SELECT current_user"]), SECONDS)[0]
        self.assertEqual(printed.split()[-1], "chart")
        self.assertNotIn(ADMIN_TOKEN, printed)
        for statement in statements:
            with self.open("chart", "POST", "query", {"sql": statement}) as response:
                self.assertNotIn(ADMIN_TOKEN.encode(), response.read(), statement)
        self.assertEqual((self.api("root", "GET", "catalog"), token.read_text(), out.exists()), (before, ADMIN_TOKEN, False))
        self.assertEqual(len(self.api("root", "GET", "jobs")["jobs"]), 2)

    def test_a_developer_takes_over_neither_a_view_nor_posted_rows(self):
        self.start_with_view()
        same = {"bundle": self.pack("alice", POSTED)}
        self.assertIn("view 'v' belongs to the administrators", self.api("alice", "POST", "jobs", same, status=403)["error"])
        self.await_job(self.submit("alice", POSTED.replace("VIEW v", "VIEW own")), "running")
        self.api("alice", "POST", "jobs/2/changes", same, status=403)

        def post(user, n, status, query=""):
            self.api(user, "POST", "ingest/posted" + query, b'{"n": %d}' % n, status=status)

        def expect(view, rows):
            self.wait_until(lambda: self.api("chart", "POST", "query", {"sql": f"SELECT n FROM {view} ORDER BY n"})["rows"] == rows, view)

        post("root", 2, 200)
        post("alice", 3, 200)
        post("alice", 4, 403, "?job=1")
        post("bob", 5, 403)
        expect("v", [["1"], ["2"]])
        self.weir("stop", "1", "--wait")
        post("root", 6, 409)
        post("root", 7, 200, "?job=2")
        expect("own", [["3"], ["7"]])

    def test_the_changes_of_a_job_show_their_authors(self):
        self.start_cluster()
        self.await_job(self.submit("alice", TICKS + "TABLE ticks;"), "running")
        self.api(
            "alice",
            "POST",
            "jobs/1/changes",
            {"pause": ["ticks"], "effects": {"notes": ["requested by bob"], "one_way": "", "refusal": ""}},
        )
        for user, *words in (
            ("root", "resume", "1"),
            ("alice", "rescale", "1", "2"),
            ("root", "stop", "1", "--wait"),
            ("admin", "start", "1"),
        ):
            with self.acting_as(user):
                self.weir(*words)
        self.assertEqual(
            [line.split()[2] for line in self.weir("changes", "1").splitlines()], ["AUTHOR", "admin", "alice", "root", "alice"]
        )

    def test_every_route_with_every_role(self):
        self.start_cluster()
        job = self.await_job(self.submit("alice", POSTED), "running")
        script = {"script": "SELECT 1;"}
        bundle = self.pack("alice", "SELECT 1;")
        places = {"id": job["id"], "sha256": bundle, "source": "posted?job=1", "node": "f" * 16, "token": "new"}
        bodies = {
            "query": {"sql": "TABLE v"},
            "subscribe": {"view": "v"},
            **dict.fromkeys(("sql/check", "sql/bundles", "sql/previews"), script),
            "bundles": b"-- weir script 1\n-- job: j\n-- time zone: UTC\n-- number: 0\n\nSELECT 1;",
            **{path: {"bundle": bundle, "options": {"weir-owner": "alice"}} for path in ("submissions/check", "jobs")},
            "jobs/{id}/tap": {"stream": "posted"},
            "jobs/{id}/changes": {"checkpoint_interval_ms": 100},
            "jobs/{id}/savepoint": {"directory": str(self.home / "saved"), "keep_running": True},
            "ingest/{source}": b'{"n": 1}',
            "log-level": {"level": "info"},
            "tokens": {"name": "new", "role": "reader"},
        }
        needs_status = {"POST jobs/{id}/start": "stopped", "POST jobs/{id}/cancel": "running", "DELETE jobs/{id}": "cancelled"}

        def start_preview():
            with self.open("alice", "POST", "sql/previews", script) as response:
                places["preview"] = json.load(response).get("id")
            return places["preview"] is not None

        for route, allowed in permissions("routes").items():
            method, path = route.split()
            if "{preview}" in path:
                self.wait_until(start_preview, "room for another preview")
            if route in needs_status:
                self.await_job(job["id"], needs_status[route])
            for user in USERS:
                with self.subTest(route=route, user=user):
                    status = self.status(user, method, path.format(**places), bodies.get(path, {}) if method == "POST" else None)
                    # The first user who is allowed may have used the object up. There is no such node, change or backup.
                    may_be_gone = method != "GET" and (user != allowed[0] or re.search("{node}|withdraw|restore", path))
                    granted = [200, 201, 202, 204, *([404, 409] if may_be_gone else [])]
                    granted += [404] if path.startswith("catalog/code") else []  # the bundle is not the code of a function
                    granted += [409] if path.endswith("/mirrors") else []  # the job mirrors no database
                    self.assertIn(status, granted if user in allowed else [401 if user == "nobody" else 403])
        for path in ("unknown", "jobs/2/unknown", "tokens/", "/internal/entries", "jobs/2/../../tokens"):
            self.assertEqual([self.status(user, "GET", path) for user in USERS[:4]], [401, 403, 403, 403], path)

    def test_scripts_and_options_are_for_their_owner(self):
        self.start_cluster()
        script = TICKS + "SELECT n, '${label}' FROM ticks;"
        own = self.await_job(self.submit("bob", TICKS + "TABLE ticks;"), "running")
        for owner in ("alice", "root"):
            job = self.await_job(self.submit(owner, script, label="private"), "running")
            self.weir("upgrade", str(job["id"]), "--set", "label=private2")
            self.assertEqual(self.api(owner, "GET", f"bundles/{job['bundle']}/description")["script"], script)
            self.assertIn("private", str(self.api(owner, "GET", "jobs")))
            for route, allowed in permissions("routes").items():
                if route.startswith("GET") and "bob" in allowed:
                    with self.open("bob", *route.format(id=job["id"]).split()) as response:
                        self.assertNotIn(b"private", response.read(), route)
            self.api("bob", "POST", "jobs", {"bundle": job["bundle"], "options": {"label": "x"}}, status=403)
            self.api("bob", "POST", "jobs/1/changes", {"bundle": job["bundle"]}, status=403)
            self.api("bob", "POST", "jobs", {"bundle": own["bundle"], "name": job["name"]}, status=403)
        for change in ({"unset": ["weir-owner"]}, {"options": {"weir-owner": "alice"}}, {"options": {"weir-owner=alice": ""}}):
            self.api("bob", "POST", "jobs/1/changes", {"restart": True, **change}, status=403)
        self.api("root", "POST", "jobs", {"bundle": own["bundle"]}, status=403)

    def test_tokens_are_replicated_as_hashes_and_stay_revoked_after_a_restart(self):
        def await_status(user, status):
            self.wait_until(lambda: {self.status(user, "GET", "jobs", node=node) for node in range(2)} == {status}, f"{status} for {user}")

        self.start_cluster(2)
        self.assertRegex(self.weir("token", "list"), r"alice +developer +\S+ +admin\n")
        self.assertIn("already exists", self.weir("token", "create", "bob", "--role", "admin", status=1))
        self.assertIn("there is no token", self.weir("token", "revoke", "carol", status=1))
        for name, role in (("admin", "reader"), ("..", "reader"), ("a/b", "reader"), ("", "reader"), ("a" * 64, "reader"), ("a", "king")):
            self.api("root", "POST", "tokens", {"name": name, "role": role}, status=400)
        token = self.tokens["bob"]
        for place in self.chance.sample(range(len(token)), 20):
            for changed in (token[:place], token[:place] + "X" + token[place + 1 :], token.replace("bob", "root")):
                self.tokens["changed"] = changed
                self.assertEqual(self.status("changed", "GET", "jobs"), 401, changed)
        await_status("bob", 200)
        self.weir("token", "revoke", "bob")
        self.tokens["rotated"] = self.api("root", "POST", "tokens", {"name": "bob", "role": "reader"})["token"]
        await_status("bob", 401)

        for node in self.nodes:
            self.kill(node)
        stored = b"".join(file.read_bytes() for file in self.folder.glob("n?/**/*") if file.is_file())
        self.assertNotIn(self.tokens["alice"][-64:].encode(), stored)
        for node in self.nodes:
            self.start(*node.args[1:])
        self.wait_until(lambda: self.nodes_up() == 2, "the nodes")
        await_status("rotated", 200)
        await_status("bob", 401)

    def test_a_node_without_a_token_creates_none(self):
        self.start_nodes(1)
        self.assertIn("roles would have no effect", self.weir("token", "create", "bob", "--role", "reader", status=1))

    def test_changes_are_logged_with_their_author_at_any_log_level(self):
        self.start_cluster(1, "--log-level", "warning")
        job = self.await_job(self.submit("alice", TICKS + "TABLE ticks;"), "running")
        with self.acting_as("alice"):
            self.weir("rescale", "1", "3", "--dry-run")
            self.weir("rescale", "1", "2")
        with self.acting_as("bob"):
            self.assertIn("permission denied: job 1 belongs to 'alice'", self.weir("cancel", "1", status=1))
        self.api("root", "POST", "jobs/1/cancel", {})
        lines = [json.loads(line) for line in (self.folder / "n0/logs/audit.log").read_text().splitlines()]
        expected = [
            ("admin", "POST /api/v1/tokens: token 'root' with the role admin"),
            ("alice", f"POST /api/v1/jobs: job 1 'of_alice' from bundle {job['bundle']}"),
            ("alice", "POST /api/v1/jobs/1/changes: change 1, parallelism 1 to 2"),
            ("root", "POST /api/v1/jobs/1/cancel"),
        ]
        self.assertEqual([(line["author"], line["action"]) for line in lines[3:]], expected)
        self.assertIn("the token 'bob' does not permit from 127.0.0.1", printed_by(self.nodes[0]))


if __name__ == "__main__":
    unittest.main()
