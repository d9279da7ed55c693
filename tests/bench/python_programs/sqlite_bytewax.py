import sqlite3
from typing import Any

import bytewax.operators as op
from bytewax.connectors.files import CSVSource
from bytewax.dataflow import Dataflow
from bytewax.outputs import DynamicSink, StatelessSinkPartition


class Partition(StatelessSinkPartition):
    def __init__(self) -> None:
        self.db = sqlite3.connect("shop.db")

    def write_batch(self, rows: list[Any]) -> None:
        with self.db:
            self.db.executemany("REPLACE INTO orders VALUES (:id, :amount)", rows)

    def close(self) -> None:
        self.db.close()


class Orders(DynamicSink):
    def build(self, *_: Any) -> Partition:
        return Partition()


flow = Dataflow("sqlite")
op.output("out", op.input("orders", flow, CSVSource("orders.csv")), Orders())
