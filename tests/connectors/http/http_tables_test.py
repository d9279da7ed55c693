#!/usr/bin/env python3
"""HTTP lookups, scans and sinks in SQL, against servers on loopback."""

import base64
import gzip
import json
import ssl
import threading
import unittest
import urllib.parse

import written_rows
from harness import WeirTest, printed_by
from run import SECONDS
from servers import make_certificate, require
from web_service import serve

LOOKUP, SCAN = "http.source.lookup.", "http.source.scan."
NO_DELAY = {f"{prefix}retry-strategy.fixed-delay.delay": "1 ms" for prefix in (LOOKUP, SCAN, "http.sink.")}


def quoted(value):
    return "CAST(NULL AS STRING)" if value is None else "'" + str(value).replace("'", "''") + "'"


def table(columns, url, options=()):
    options = {"connector": "http", "url": url, "format": "json", **dict(options)}
    return f"CREATE TABLE t ({columns}) WITH ({', '.join(f'{quoted(key)} = {quoted(value)}' for key, value in options.items())});"


class HttpTest(WeirTest):
    def setUp(self):
        super().setUp()
        self.requests = []

    def serve(self, answer, tls=None):
        return self.enterContext(serve(lambda request: self.requests.append(request) or answer(request), tls))

    def sql(self, script, status=0):
        return self.weir("sql", "--quiet", "--max-failures", "1", "--parallelism", "1", "-e", script, status=status)

    def texts(self, script, query, status=0):
        """The values of a query with one column, or else the error."""
        said = self.sql(f"{script} CREATE TABLE p (v STRING) WITH ('connector' = 'print'); INSERT INTO p {query}", status)
        return said if status else [line[3:-1] for line in said.splitlines() if line.startswith("+I[")]


class Lookups(HttpTest):
    def look_up(self, keys, definition, select="t.v", where="TRUE", status=0):
        (self.folder / "keys").write_text("".join(json.dumps({"k": key}) + "\n" for key in keys))
        stream = "CREATE TABLE s (k STRING, pt AS PROCTIME()) WITH ('connector' = 'filesystem', 'path' = 'keys', 'format' = 'json');"
        query = f"SELECT {select} FROM s LEFT JOIN t FOR SYSTEM_TIME AS OF s.pt ON s.k = t.k WHERE {where}"
        return self.texts(stream + definition, query, status)

    def test_values_stay_data_in_paths_queries_and_bodies(self):
        keys = ["a/../b", "x&k=y#z", '","admin":"1', "ü %41+{{k}}\\", "a\r\nX-Extra: 1"]
        post = {"lookup-method": "POST"}
        template = post | {"http.request.body-template": '{"a": {"b": {{k}}}, "c": "\\"{{k}}"}'}
        for path, options, extract in [
            ("/", {}, lambda request: request.query["k"]),
            ("/x/{{k}}/y", {}, lambda request: urllib.parse.unquote(request.path.split("/")[2])),
            ("/?q={{id}}", {"http.request.url-map": "k:id"}, lambda request: request.query["q"]),
            ("/", post, lambda request: json.loads(request.body)["k"]),
            ("/", template, lambda request: json.loads(request.body)["a"]["b"]),
            ("/", template, lambda request: json.loads(request.body)["c"][1:]),
        ]:
            url = self.serve(lambda request, extract=extract: (200, {"v": extract(request)}))
            found = self.look_up(keys, table("k STRING NOT NULL, v STRING", url + path, options), "CAST(v = s.k AND v = t.k AS STRING)")
            self.assertEqual(found, ["TRUE"] * len(keys), path)

    def test_a_key_that_would_address_another_resource_is_not_requested(self):
        url = self.serve(lambda _: (200, {"v": "x"}))
        self.assertEqual(self.look_up(["..", ".", "", None], table("k STRING, v STRING", url + "/a/{{k}}")), ["null"] * 4)
        self.assertIn("rows cannot choose the server", self.look_up([], table("k STRING, v STRING", url + "{{k}}"), status=2))
        self.assertEqual(self.requests, [])

    def test_an_equality_that_the_request_lacks_filters_the_rows(self):
        url = self.serve(lambda _: (200, {"data": [{"v": "a", "tier": "gold"}, {"v": "b", "tier": "tin"}, {"v": "c"}]}))
        definition = table("k STRING, v STRING, tier STRING", url + "/{{k}}", {"http.response.rows-path": "data"})
        self.assertEqual(self.look_up(["1"], definition), ["a", "b", "c"])
        self.assertEqual(self.look_up(["1"], definition, where="tier = 'gold'"), ["a"])

    def test_the_options_of_getindata(self):
        url = self.serve(lambda request: (200, {"v": request.path + " " + request.headers["Authorization"]}))
        self.environment["LOGIN"] = "me:sesame"
        own = {
            "request.url-map": "k:id",
            "source.lookup.header.Authorization.from-environment": "LOGIN",
            "source.lookup.request.timeout": 99,
        }
        options = {"connector": "rest-lookup", "asyncPolling": "true"} | {"gid.connector.http." + key: value for key, value in own.items()}
        found = self.look_up(["7"], table("k STRING, v STRING", url + "/{id}", options))
        self.assertEqual(found, ["/7 Basic " + base64.b64encode(b"me:sesame").decode()])

    def test_errors_fail_the_job_or_become_metadata(self):
        answers = {"ok": (200, {"v": "x"}), "none": (404, b""), "down": (503, b""), "bad": (200, b"{"), "null": (200, None)}
        url = self.serve(lambda request: (*answers[request.query["k"]], ("X-Tag", "t")))
        self.assertIn(
            "'http.source.lookup.ignored-response-codes' = '404'", self.look_up(["none"], table("k STRING, v STRING", url), status=1)
        )
        columns = """k STRING, v STRING, code INT METADATA FROM 'http-status-code', state STRING METADATA FROM 'http-completion-state',
                     headers MAP<STRING, ARRAY<STRING>> METADATA FROM 'http-headers-map'"""
        definition = table(columns, url, NO_DELAY | {LOOKUP + "continue-on-error": "true", LOOKUP + "ignored-response-codes": "404"})
        found = self.look_up(answers, definition, "CONCAT_WS(' ', v, CAST(code AS STRING), state, headers['x-tag'][1])")
        self.assertEqual(
            found, ["x 200 SUCCESS t", "404 IGNORE_STATUS_CODE t", "503 HTTP_ERROR_STATUS t", "200 UNABLE_TO_DESERIALIZE_RESPONSE t", ""]
        )
        self.assertEqual(sum(request.query["k"] == "down" for request in self.requests), 4)
        self.assertEqual(self.look_up(answers, definition, "s.k", "state = 'HTTP_ERROR_STATUS'"), ["down"])

    def test_requests_are_concurrent_up_to_the_limit_and_cached(self):
        together, connections = threading.Barrier(3, timeout=SECONDS), set()

        def answer(request):
            connections.add(threading.current_thread())
            together.wait()
            return 200, {"v": request.query["k"]}

        keys = [str(i % 12) for i in range(3000)]
        options = {LOOKUP + "request.thread-pool.size": 3, "lookup.cache": "PARTIAL", "lookup.partial-cache.max-rows": 12}
        self.assertEqual(self.look_up(keys, table("k STRING, v STRING", self.serve(answer), options)), keys)
        self.assertEqual((len(self.requests), len(connections)), (12, 3))

    def test_small_batches_of_many_splits_get_their_own_results(self):
        (self.folder / "keys").mkdir()
        for part in range(40):
            (self.folder / f"keys/{part}").write_text("".join(f"{part},{n}\n" for n in range(3)))
        url = self.serve(lambda request: (200, [{"v": request.query["k"]}] * (int(request.query["k"]) % 3)))
        stream = (
            "CREATE TABLE s (k STRING, n STRING, pt AS PROCTIME()) WITH ('connector' = 'filesystem', 'path' = 'keys', 'format' = 'csv');"
        )
        query = "SELECT CONCAT_WS(' ', s.k, n, v) FROM s JOIN t FOR SYSTEM_TIME AS OF s.pt ON s.k = t.k"
        found = self.texts(stream + table("k STRING, v STRING", url), query)
        wanted = [f"{part} {n} {part}" for part in range(40) for n in range(3) for _ in range(part % 3)]
        self.assertEqual(sorted(found, key=lambda row: int(row.split()[0])), wanted)

    def test_a_request_that_times_out_is_retried(self):
        released = threading.Event()
        url = self.serve(lambda _: (len(self.requests) > 1 or released.wait()) and (200, {"v": "x"}))
        self.addCleanup(released.set)
        options = NO_DELAY | {LOOKUP + "request.timeout": "300 ms", "lookup.max-retries": 100}
        self.assertEqual(self.look_up(["1"], table("k STRING, v STRING", url, options)), ["x"])


class Scans(HttpTest):
    def scan(self, url, options=(), status=0):
        return self.texts(table("v STRING", url, NO_DELAY | dict(options)), "SELECT v FROM t", status)

    def test_every_type_of_cursor_reads_all_pages(self):
        def answer(request):
            first = int(request.query.get("after", 0)) + 3 * (int(request.query.get("page", 1)) - 1)
            rows, more = [{"v": str(n + 1)} for n in range(first, min(first + 3, 8))], first + 3 < 8
            headers = [("X-Next", first + 3), ("Link", f'</>; rel="first", <?after={first + 3}>; rel="next"')] if more else []
            return 200, {"a": {"rows": rows}} | ({"next": first + 3, "a.url": f"/?after={first + 3}"} if more else {}), *headers

        url = self.serve(answer)
        cursors = ["body next after", "body /a.url ", "header X-Next after", "link  ", "last-row v after", "offset  after", "page  page"]
        for cursor in cursors:
            options = {f"{SCAN}cursor.{key}": value for key, value in zip(["type", "field", "parameter"], cursor.split(" "), strict=True)}
            self.assertEqual(self.scan(url, options | {"http.response.rows-path": "$.a.rows"}), list("12345678"), cursor)
        self.assertIn("no value at the path 'rows'", self.scan(url, {"http.response.rows-path": "rows"}, status=1))

    def test_a_cursor_that_returns_other_rows_each_time_fails_the_scan(self):
        numbers = iter(range(100))
        url = self.serve(lambda _: (200, [{"v": str(next(numbers))}], ("X-Next", "same")))
        options = {SCAN + "cursor.type": "header", SCAN + "cursor.field": "X-Next", SCAN + "cursor.parameter": "after"}
        self.assertIn("no longer begins with the rows that were read", self.scan(url, options, status=1))

    def test_a_url_with_the_parameter_of_the_cursor_is_refused(self):
        url, options = self.serve(lambda _: (200, [])), {SCAN + "cursor.type": "page", SCAN + "cursor.parameter": "page"}
        self.assertIn("already has the cursor's parameter", self.scan(url + "/?page=1", options, status=2))
        self.assertEqual(self.scan(url + "/?per_page=9", options), [])

    def test_a_growing_last_page_is_read_once_through_kills_and_a_changed_one_fails(self):
        rows = []

        def answer(request):
            first = int(request.query.get("after", 0))
            rest = rows[first:]
            return 200, rest[:4], *([("X-Next", first + 4)] if len(rest) > 4 else [])

        options = {"interval": "20 ms", "cursor.type": "header", "cursor.field": "X-Next", "cursor.parameter": "after"}
        script = table("n INT", self.serve(answer), {SCAN + key: value for key, value in options.items()})
        script += """CREATE TABLE o (n INT) WITH ('connector' = 'filesystem', 'path' = 'o', 'format' = 'json',
                     'sink.rolling-policy.rollover-interval' = '20 ms'); INSERT INTO o SELECT n FROM t"""
        words = ["sql", "-e", script, "--state-dir", "state", "--resume", "--checkpoint-interval", "50ms", "--parallelism"]
        for parallelism in "132":
            job = self.start(*words, parallelism)
            rows.extend([{"n": len(rows) + i} for i in range(3)])
            self.wait_for(job, lambda: list(written_rows.rows_in(self.folder / "o").values()) == [1] * len(rows), "each row once")
            self.kill(job)
        rows[-1] = {"n": -1}
        self.assertIn("source 't' cannot continue", self.weir(*words, "1", status=1))

    def test_an_unchanged_response_is_not_read_again_and_a_primary_key_makes_upserts(self):
        versions = ["1"]

        def answer(request):
            version = versions[-1]
            return (304, b"") if request.headers["If-None-Match"] == version else (200, {"k": 1, "v": version}, ("ETag", version))

        script = table("k INT PRIMARY KEY NOT ENFORCED, v INT", self.serve(answer), {SCAN + "interval": "20 ms"})
        job = self.start("sql", "-e", script + "CREATE TABLE p (v INT) WITH ('connector' = 'print'); INSERT INTO p SELECT SUM(v) FROM t")
        self.wait_for(job, lambda: len(self.requests) > 2, "polls")
        self.assertEqual([request.headers["If-None-Match"] for request in self.requests[:3]], [None, "1", "1"])
        versions.append("5")
        self.wait_for(job, lambda: "[5]" in printed_by(job), "the update")

    def test_csv_compression_and_the_size_limit(self):
        url = self.serve(lambda _: (200, gzip.compress(b'v\r\n"a,b"\r\n' + b"c" * 2000), ("Content-Encoding", "gzip")))
        options = {"format": "csv", SCAN + "skip-header": "true"}
        self.assertEqual(self.scan(url, options), ["a,b", "c" * 2000])
        self.assertIn("'http.response.max-size'", self.scan(url, options | {"http.response.max-size": "1 kb"}, status=1))

    def test_headers_do_not_follow_a_redirect_to_another_server_and_are_never_shown(self):
        def answer(request):
            targets = {"/": "/near", "/near": other + "/far", "/far": url + "/back"}
            return (302, b"", ("Location", targets[request.path])) if request.path in targets else (403, b"who is hunter2?")

        url, other = self.serve(answer), self.serve(answer)
        options = {"http.header.X-Custom": "Key hunter2"}
        self.assertIn("status 403: 'who is *******?'", self.scan(url, options, status=1))
        self.assertEqual([request.headers["X-Custom"] for request in self.requests], ["Key hunter2"] * 2 + [None] * 2)
        self.assertNotIn("hunter2", self.sql(table("v STRING", url, options) + "SHOW CREATE TABLE t; EXPLAIN SELECT * FROM t"))
        self.assertNotIn("hunter2", self.scan(url, options | {"unknown": "1"}, status=2))

    def test_tls_verifies_both_sides(self):
        certificate, tls = make_certificate(self.folder), ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, self.folder / "key.pem")
        tls.load_verify_locations(certificate)
        tls.verify_mode = ssl.CERT_REQUIRED
        url = self.serve(lambda _: (200, {"v": "x"}), tls)
        client = {"http.security.cert.client": certificate, "http.security.key.client": "key.pem"}
        self.assertIn("certificate", self.scan(url, client, status=1))
        self.assertIn("cannot reach", self.scan(url, {"http.security.cert.server": certificate}, status=1))
        self.assertEqual(self.scan(url, client | {"http.security.cert.server": certificate}), ["x"])
        self.assertEqual(self.scan(url, client | {"http.security.cert.server.allowSelfSigned": "true"}), ["x"])

    def test_a_rejected_token_is_replaced(self):
        tokens = iter(["old", "new"])
        issuer = self.serve(lambda _: (200, {"access_token": next(tokens), "expires_in": 600}))
        url = self.serve(lambda request: (200, {"v": "x"}) if request.headers["Authorization"] == "Bearer new" else (401, b""))
        self.assertEqual(
            self.scan(url, {"http.security.oidc.token.endpoint.url": issuer, "http.security.oidc.token.request": "a=b"}), ["x"]
        )
        self.assertEqual(self.requests[0].body, b"a=b")

    def test_a_proxy_gets_its_login(self):
        proxy = self.serve(lambda request: (200, {"v": base64.b64decode(request.headers["Proxy-Authorization"][6:]).decode()}))
        options = {"host": "127.0.0.1", "port": proxy.split(":")[2], "username": "me", "password": "p@ss"}
        self.environment.update(no_proxy="", NO_PROXY="")
        self.assertEqual(self.scan(self.serve(lambda _: (200, [])), {f"{SCAN}proxy.{k}": v for k, v in options.items()}), ["me:p@ss"])


class Sinks(HttpTest):
    def insert(self, url, options, status=0):
        (self.folder / "in").write_text("1\n2\n3\n4\n5\n")
        self.requests.clear()
        script = """SET 'execution.checkpointing.interval' = '1 h';
                    CREATE TABLE s (n INT) WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv');"""
        return self.sql(script + table("n INT", url, options) + "INSERT INTO t SELECT n FROM s", status)

    def test_bodies_have_arrays_lines_or_single_rows(self):
        url = self.serve(lambda _: (204, b""))
        for options, count, first in [
            ({"connector": "http-async-sink", "http.sink.request.batch.size": 2}, 3, ("POST", "application/json", b'[{"n":1},{"n":2}]')),
            (
                {"connector": "http-sink", "gid.connector.http.sink.writer.request.mode": "single"},
                5,
                ("POST", "application/json", b'{"n":1}'),
            ),
            ({"format": "csv", "insert-method": "PUT"}, 1, ("PUT", "text/csv", b"1\n2\n3\n4\n5\n")),
            (
                {"format": "raw", "http.sink.header.content-type": "a/b", "http.sink.publish": "immediately"},
                5,
                ("POST", "a/b", b"\0\0\0\1"),
            ),
        ]:
            self.insert(url, options)
            self.assertEqual((self.requests[0].method, self.requests[0].headers["Content-Type"], self.requests[0].body), first)
            self.assertEqual(len({request.headers["Idempotency-Key"] for request in self.requests}), count)

    def test_a_rate_limit_repeats_only_the_refused_request(self):
        url = self.serve(lambda _: (429 if len(self.requests) % 2 else 200, b""))
        self.insert(url, {"http.sink.writer.request.mode": "single", "sink.max-retries": 0})
        sent = [(request.headers["Idempotency-Key"], request.body) for request in self.requests]
        self.assertEqual((len(sent), sent[::2]), (10, sent[1::2]))

    def test_retry_after_holds_back_one_sink_while_another_retries(self):
        url = self.serve(lambda request: (503, b"", ("Retry-After", request.path[1:])))
        for seconds in (3000, 0):
            job = self.start("sql", "-e", table("n INT", f"{url}/{seconds}", NO_DELAY) + "INSERT INTO t VALUES (1)")
            self.wait_for(job, lambda seconds=seconds: len(self.requests) > (0 if seconds else 10), "requests")
        self.assertEqual([request.path for request in self.requests].count("/3000"), 1)
        self.wait_until(lambda: "status 503; waiting for it" in printed_by(self.started[0]), "a warning")

    def test_only_the_rejected_row_is_skipped(self):
        url = self.serve(lambda request: (400, b"no threes") if b"3" in request.body else (200, b""))
        self.assertRegex(self.insert(url, {}, status=1), """no threes.*{"n":3}""")
        self.assertIn("1 bad row", self.insert(url, {"sink.errors": "skip"}))
        self.assertEqual([row["n"] for sent in self.requests if b"3" not in sent.body for row in json.loads(sent.body)], [1, 2, 4, 5])
        self.assertNotIn("bad row", self.insert(url, {"http.sink.error.code.exclude": "400"}))
        self.insert(url, {"sink.dead-letter.connector": "filesystem", "sink.dead-letter.path": "dead", "sink.dead-letter.format": "json"})
        [(_, letter)] = written_rows.rows_in(self.folder / "dead").elements()
        self.assertIn('{"n":3}', json.loads(letter).values())

    def test_an_outage_behind_a_gateway_skips_no_row(self):
        url = self.serve(lambda _: (522 if len(self.requests) == 1 else 200, b""))
        self.insert(url, {"sink.errors": "skip", "http.sink.writer.request.mode": "single"})
        self.assertEqual(sorted(json.loads(sent.body)["n"] for sent in self.requests[1:]), [1, 2, 3, 4, 5])

    def test_wrong_credentials_and_redirects_never_skip_rows(self):
        other = self.serve(lambda _: (200, b""))
        url = self.serve(lambda request: (int(request.path[1:]), b"", ("Location", other)))
        for status, message in [(401, "status 401"), (302, "status 302"), (307, "to another server")]:
            self.assertIn(message, self.insert(f"{url}/{status}", {"sink.errors": "skip"}, status=1))
            self.assertEqual(len(self.requests), 1)


if __name__ == "__main__":
    require("http")
    unittest.main()
