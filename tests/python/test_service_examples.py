"""The examples that talk to servers."""

import collections
import contextlib
import json
import os
import pathlib
import sqlite3
import subprocess
import sys

import pytest
from running_jobs import wait_until
from shop_services import ORDERS, REVIEWS, TRADES, clients, services, write_inputs

EXAMPLES = pathlib.Path(__file__).resolve().parents[2] / "examples/python"


@pytest.fixture
def api(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PYTHONPATH", str(clients()), prepend=os.pathsep)
    with services() as server:
        yield server


def command(name, *options):
    return [sys.executable, EXAMPLES / name, "--parallelism", "1", *options]


def test_polling_continues_at_its_cursor(api):
    def stored(name):
        with contextlib.closing(sqlite3.connect(name)) as database, contextlib.suppress(sqlite3.OperationalError):
            return database.execute("SELECT * FROM orders").fetchall()

    for first, end, more in (0, 70, []), (70, len(ORDERS), ["--resume"]):
        api.orders, name, wanted = ORDERS[:end], f"{first}.db", [tuple(order.values()) for order in ORDERS[first:end]]
        with subprocess.Popen(command("poll_orders.py", "--api", api.url, "--database", name, "--state-dir", "state", *more)) as job:
            try:
                wait_until(lambda name=name, wanted=wanted: stored(name) == wanted)
            finally:
                job.terminate()


def test_price_ranges(api):
    prices = collections.defaultdict(list)
    for trade in TRADES:
        prices[f"{trade['at'][11:16]} {trade['symbol']}"].append(trade["price"])
    printed = subprocess.check_output(command("websocket_prices.py", "--feed", api.feed), text=True, timeout=600)
    assert sorted(printed.splitlines()) == sorted(f"{key} {min(each)} to {max(each)}" for key, each in prices.items())


def test_sentiments_despite_a_rate_limit(api, tmp_path):
    write_inputs(tmp_path)
    options = "--api", api.url, "--model", "small", "--reviews", "reviews.csv", "--out", "out"
    subprocess.run(command("review_sentiment.py", *options), check=True, timeout=600)
    rows = [json.loads(line) for file in (tmp_path / "out").glob("[!._]*") for line in file.read_text().splitlines()]
    assert rows == [review | {"sentiment": "positive" if "good" in review["text"] else "negative"} for review in REVIEWS]
