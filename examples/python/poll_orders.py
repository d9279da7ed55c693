"""Polls an API for new orders and copies them to SQLite. With --resume, the job continues at the cursor of its last checkpoint.

python examples/python/poll_orders.py --api http://localhost:8000 --database shop.db --state-dir state

GET /orders?after=CURSOR returns {"orders": [{"id": 1, "shop": "a", "amount": 20}], "next": CURSOR}, or {} if there is nothing new.
"""

import sqlite3
import time
from collections.abc import Iterator
from typing import TypedDict

import httpx

import weir

api = weir.option("api", help="the base URL of the API")
database = weir.option("database", help="the SQLite file")


class Order(TypedDict):
    id: int
    shop: str
    amount: int


def orders(position: int = 0) -> Iterator[tuple[list[Order], int]]:
    with httpx.Client(base_url=api) as client:
        while True:
            if page := client.get("/orders", params={"after": position}).raise_for_status().json():
                position = page["next"]
                yield page["orders"], position
            else:
                time.sleep(1)


class OrderTable:
    """Rows may be repeated after a failure, which an upsert makes harmless."""

    def open(self) -> None:
        self.db = sqlite3.connect(database)
        self.db.execute("CREATE TABLE IF NOT EXISTS orders (id INTEGER PRIMARY KEY, shop TEXT, amount INTEGER)")

    def write(self, rows: list[weir.Row]) -> None:
        with self.db:
            self.db.executemany("REPLACE INTO orders VALUES (?, ?, ?)", rows)

    def close(self) -> None:
        self.db.close()


weir.main(weir.source("orders", orders).sink("copy", OrderTable))
