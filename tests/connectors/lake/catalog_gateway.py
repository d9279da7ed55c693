"""A proxy in front of Iceberg's reference server, which adds what that server lacks: TLS, authentication, credentials and faults."""

import contextlib
import dataclasses
import http.client
import json
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from run import SECONDS
from servers import make_certificate


@dataclasses.dataclass
class Request:
    method: str
    path: str
    headers: http.client.HTTPMessage
    body: bytes

    def is_commit(self):
        return self.method == "POST" and b'"updates"' in self.body


def error(status, message):
    return status, {"error": {"message": message, "type": "Exception", "code": status}}


class Gateway:
    """`answer` maps a Request to a status and a JSON body, or to None for closing the connection. By default it forwards the request."""

    def __init__(self, test, catalog, tls=False):
        self.catalog, self.answer = catalog, self.forward
        gateway = self

        class Handler(BaseHTTPRequestHandler):
            def serve(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                if answer := gateway.answer(Request(self.command, self.path, self.headers, body)):
                    text = b"" if answer[1] is None else json.dumps(answer[1]).encode()
                    with contextlib.suppress(OSError):  # the job was killed
                        self.wfile.write(b"HTTP/1.0 %d -\r\nContent-Length: %d\r\n\r\n%s" % (answer[0], len(text), text))

            do_GET = do_POST = do_DELETE = serve

        server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(make_certificate(test.folder), test.folder / "key.pem")
            server.socket = context.wrap_socket(server.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=[0.1], daemon=True).start()
        test.addCleanup(server.server_close)
        test.addCleanup(server.shutdown)

    def forward(self, request):
        with contextlib.closing(http.client.HTTPConnection(self.catalog.url.removeprefix("http://"), timeout=SECONDS)) as connection:
            connection.request(request.method, request.path, request.body, {"Content-Type": "application/json"})
            response = connection.getresponse()
            return response.status, json.loads(response.read() or "null")
