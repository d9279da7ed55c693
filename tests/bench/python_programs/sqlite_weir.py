"""Upserts batches of orders into SQLite."""

import sqlite3

import weir


class Orders:
    def open(self) -> None:
        self.db = sqlite3.connect("shop.db")

    def write(self, rows: list[weir.Row]) -> None:
        with self.db:
            self.db.executemany("REPLACE INTO orders VALUES (?, ?)", rows)

    def close(self) -> None:
        self.db.close()


weir.main(weir.source("orders", weir.Csv("orders.csv", id=int, amount=int)).sink("out", Orders))
