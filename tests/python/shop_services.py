"""Local HTTP and websocket servers and input files, for the examples.

The chat route speaks OpenAI's protocol, but follows fixed rules instead of a model, so that results can be compared.
"""

import contextlib
import csv
import datetime
import http.server
import json
import random
import sys
import threading
import urllib.parse

from wheels import installed

_random = random.Random(1)


def _time(seconds):
    return (datetime.datetime(2026, 1, 1, tzinfo=datetime.UTC) + datetime.timedelta(seconds=seconds)).isoformat()


ORDERS = [{"id": n + 1, "shop": _random.choice("abc"), "amount": _random.randrange(1, 100)} for n in range(120)]
TRADES = [{"symbol": _random.choice("XY"), "price": _random.randrange(1000), "at": _time(7 * n)} for n in range(100)]
REVIEWS = [{"text": f"item {n} is {_random.choice(['good', 'bad'])}"} for n in range(20)]


def clients():
    """The folder with the client libraries that the programs import."""
    return installed(f"httpx-0.29.0-websockets-17.4-{sys.implementation.cache_tag}", ["httpx==0.29.0", "websockets==17.4"])


def write_inputs(folder):
    with open(folder / "reviews.csv", "w") as file:
        csv.writer(file, lineterminator="\n").writerows([REVIEWS[0], *(row.values() for row in REVIEWS)])


class _Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        query = dict(urllib.parse.parse_qsl(self.path.partition("?")[2]))
        page = self.server.orders[int(query["after"]) :][:25]
        self.reply({"orders": page, "next": page[-1]["id"]} if page else {})

    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/chat/completions":
            prompt = body["messages"][-1]["content"]
            is_limited = "7" in prompt and prompt not in self.server.prompts
            self.server.prompts.add(prompt)
            answer = {"choices": [{"message": {"content": "positive" if "good" in prompt else "negative"}}]}
            return self.reply({}, 429) if is_limited else self.reply(answer)
        self.reply({}, 404)

    def reply(self, value, status=200):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(value).encode())

    def log_message(self, *_):
        pass


class _Api(http.server.ThreadingHTTPServer):
    request_queue_size = 128


@contextlib.contextmanager
def services():
    """Yields the HTTP server, with the addresses `url` and `feed`."""
    sys.path.append(str(clients()))
    from websockets.sync.server import serve

    def send_trades(socket):
        for trade in TRADES:
            socket.send(json.dumps(trade))

    with _Api(("127.0.0.1", 0), _Handler) as api, serve(send_trades, "127.0.0.1", 0) as feed:
        api.orders, api.prompts = ORDERS, set()
        api.url, api.feed = f"http://127.0.0.1:{api.server_port}", f"ws://127.0.0.1:{feed.socket.getsockname()[1]}"
        for server in api, feed:
            threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield api
        finally:
            api.shutdown()
