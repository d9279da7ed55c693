#!/usr/bin/env python3
"""Jobs that start against a mock of S3 on loopback, which answers with HTTP status 500 although it has done what was asked."""

import threading
import unittest
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qs, urlsplit

from parquet_rows import ParquetTest
from wheels import wheel


class Bucket(BaseHTTPRequestHandler):
    """Its objects are the files in the server's `folder`. The server's `fails` gets the number of each request."""

    def file(self):
        return self.server.folder / urlsplit(self.path).path.removeprefix("/shop/")

    def answer(self, status, body=b""):
        self.server.requests += 1
        self.send_response(500 if self.server.fails(self.server.requests) else status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def do_GET(self):
        if prefix := parse_qs(urlsplit(self.path).query).get("prefix"):
            names = [str(file.relative_to(self.server.folder)) for file in self.server.folder.rglob("*") if file.is_file()]
            keys = "".join(f"<Contents><Key>{name}</Key></Contents>" for name in names if name.startswith(prefix[0]))
            self.answer(200, f"<ListBucketResult>{keys}</ListBucketResult>".encode())
        elif self.file().is_file():
            self.answer(200, self.file().read_bytes())
        else:
            self.answer(404)

    def do_HEAD(self):
        self.do_GET()

    def do_PUT(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        is_refused = "If-None-Match" in self.headers and self.file().exists()
        if not is_refused:
            self.file().parent.mkdir(parents=True, exist_ok=True)
            self.file().write_bytes(body)
        self.answer(412 if is_refused else 200)

    def log_message(self, *_words):
        pass


class Errors(ParquetTest):
    def serve(self, fails):
        """Returns a script that appends a row to the Delta table in the folder `bucket/t`."""
        server = self.enterContext(HTTPServer(("127.0.0.1", 0), Bucket))
        server.folder, server.fails, server.requests = self.folder / "bucket", fails, 0
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        self.access = f"'s3.endpoint' = 'http://127.0.0.1:{server.server_port}', 's3.access-key' = 'weir', 's3.secret-key' = 'sesame'"
        return (
            f"CREATE TABLE t (id INT) WITH ('connector' = 'delta', 'table-path' = 's3://shop/t', {self.access}); INSERT INTO t VALUES (7);"
        )

    def test_every_first_try_may_fail(self):
        self.sql(self.serve(lambda number: number % 2 == 1))
        self.assertEqual(wheel("deltalake").DeltaTable(self.folder / "bucket/t").to_pyarrow_table()["id"].to_pylist(), [7])
        parts = f"CREATE TABLE p (id INT) WITH ('connector' = 'filesystem', 'format' = 'parquet', 'path' = 's3://shop/t', {self.access});"
        self.assertEqual(self.rows(parts + "SELECT id FROM p;"), ["+I[7]"])

    def test_a_server_that_always_fails_ends_a_new_job(self):
        self.fails(self.serve(lambda _number: True), "HTTP status 500")


if __name__ == "__main__":
    unittest.main()
