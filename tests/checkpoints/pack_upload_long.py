#!/usr/bin/env python3
"""The ways in which a pack reaches S3, through a gateway that misbehaves. Each test restores from the bucket, which verifies every byte."""

import base64
import contextlib
import http.client
import http.server
import ssl
import threading
import unittest
from urllib.parse import urlsplit

from checkpoint_storage import CountingJob
from objects_long import S3
from servers import ScriptTest, make_certificate, require

KEYS = 2500
SECOND_CLICKS = """
CREATE TABLE clicks (id INT) WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20ms');
SELECT id, CHAR_LENGTH(MAX(REPEAT(SHA256(CAST(id AS STRING)), 64))) FROM clicks GROUP BY id HAVING COUNT(*) > 1;"""
BUSY = b"HTTP/1.1 503 Slow Down\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
FAULTS = ["reset", "early error", "late error", "lost response", "endless head", "interim", "closed afterwards"]


def crc32c(content):
    table, crc = range(256), 0xFFFFFFFF
    for _ in range(8):
        table = [each >> 1 ^ (each & 1) * 0x82F63B78 for each in table]
    for byte in content:
        crc = table[crc & 255 ^ byte] ^ crc >> 8
    return base64.b64encode((crc ^ 0xFFFFFFFF).to_bytes(4)).decode()


class Gateway(http.server.BaseHTTPRequestHandler):
    """Applies the next of the server's `faults` to each large pack."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.suppress(OSError):
            super().handle()

    def forward(self):
        size, fault = int(self.headers.get("Content-Length", 0)), None
        if size > 100_000:
            self.server.has_seen_packs = True
            with contextlib.suppress(IndexError):
                fault = self.server.faults.pop()
        self.close_connection = fault not in (None, "interim", "flipped bit")
        if fault == "interim":
            self.wfile.write(b"HTTP/1.1 100 Continue\r\n\r\n")
        body = bytearray(self.rfile.read(1000 if fault in ("reset", "early error") else size))
        if fault in ("early error", "late error"):
            self.wfile.write(BUSY)
        elif len(body) == size:
            if fault == "flipped bit":
                body[size // 2] ^= 1
            self.wfile.write(self.distorted(self.ask_store(body), fault))

    do_GET = do_PUT = do_DELETE = forward  # noqa: N815

    def ask_store(self, body):
        if body and self.server.verifies and self.headers["x-amz-checksum-crc32c"] != crc32c(body):
            return b"HTTP/1.1 400 Bad Request\r\nContent-Length: 37\r\n\r\n<Error><Code>BadDigest</Code></Error>"
        with contextlib.closing(http.client.HTTPConnection(self.server.target)) as store:
            store.request(self.command, self.path.removeprefix(f"http://{self.server.target}"), body, dict(self.headers))
            answer = store.getresponse()
            content = answer.read()
        headers = "".join(f"{name}: {answer.headers[name]}\r\n" for name in ("ETag", "Content-Range") if name in answer.headers)
        return f"HTTP/1.1 {answer.status} {answer.reason}\r\n{headers}Content-Length: {len(content)}\r\n\r\n".encode() + content

    def distorted(self, response, fault):
        if fault == "mutated":
            start = self.server.chance.randrange(len(response))
            return response[:start] + self.server.chance.randbytes(2) + response[start + self.server.chance.randrange(8) :]
        return {"lost response": b"", "endless head": b"HTTP/1.1 200 OK\r\nA: " + b"a" * 200_000}.get(fault, response)


class Packs(CountingJob, ScriptTest):
    @classmethod
    def setUpClass(cls):
        require("objects", "openssl")
        cls.store = S3()

    def serve(self, scheme, faults=()):
        self.gateway = gateway = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Gateway))
        gateway.target, gateway.faults, gateway.chance = urlsplit(self.store.url).netloc, list(faults), self.chance
        gateway.has_seen_packs = False
        gateway.verifies = "flipped bit" in faults  # as Amazon S3 does; SeaweedFS ignores the checksum
        if scheme == "https":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(make_certificate(self.folder), self.folder / "key.pem")
            gateway.socket = context.wrap_socket(gateway.socket, server_side=True)
        threading.Thread(target=gateway.serve_forever).start()
        self.addCleanup(gateway.shutdown)
        self.environment = {name: value for name, value in self.environment.items() if not name.lower().endswith("_proxy")}
        self.url = "s3://shop/" + self.id().rpartition(".")[2]
        self.access = {"s3.endpoint": f"{scheme}://127.0.0.1:{gateway.server_port}", "s3.access-key": "weir", "s3.secret-key": "sesame"}

    def click_on(self, job, ids):
        (self.folder / "new").write_text("".join(f"{each}\n" for each in ids))
        (self.folder / "new").rename(self.folder / f"in/{ids[-1]}")
        self.await_text(job, f"+I[{ids[-1]}, 4096]")

    def upload_and_restore(self):
        job, last = self.launch(script=SECOND_CLICKS), KEYS
        self.click_on(job, [*range(last), last, last])
        while self.gateway.faults:
            self.await_upload(job)
            last += 100
            self.click_on(job, [*range(last - 99, last), last, last])
        self.stop(job)
        self.click_on(self.launch("--resume", script=SECOND_CLICKS), [7])
        self.assertTrue(self.gateway.has_seen_packs)

    def test_an_interim_response_is_skipped(self):
        self.serve("http", ["interim"])
        self.upload_and_restore()

    def test_failed_requests_are_repeated(self):
        self.serve("http", [each for fault in FAULTS + ["mutated"] * 10 for each in (None, None, fault)] + FAULTS)
        self.upload_and_restore()

    def test_a_pack_that_is_corrupted_in_transit_is_sent_again(self):
        self.serve("http", ["flipped bit"])
        self.upload_and_restore()

    def test_tls_needs_a_trusted_certificate_and_repeats_failed_requests(self):
        self.serve("https", FAULTS)
        self.ends(self.launch(), 1, "certificate")
        self.environment["AWS_CA_BUNDLE"] = str(self.folder / "certificate.pem")
        self.upload_and_restore()

    def test_a_proxy_is_not_bypassed(self):
        self.serve("http")
        self.environment["http_proxy"], self.access["s3.endpoint"] = self.access["s3.endpoint"], self.store.url
        self.upload_and_restore()

    def test_the_content_can_be_signed(self):
        self.serve("http", ["flipped bit"])
        self.gateway.verifies = False
        self.access["s3.checksum"] = "sha256"
        self.upload_and_restore()


if __name__ == "__main__":
    unittest.main()
