import os
from datetime import timedelta
from typing import Any

import bytewax.operators as op
import httpx
from bytewax.dataflow import Dataflow
from bytewax.inputs import SimplePollingSource


class Orders(SimplePollingSource):
    cursor = 0

    def next_item(self) -> Any:
        if not (page := httpx.get(f"{os.environ['API']}/orders?after={self.cursor}").json()):
            raise StopIteration
        self.cursor = page["next"]
        return page["orders"]

    def snapshot(self) -> int:
        return self.cursor

    def resume(self, cursor: int) -> None:
        self.cursor = cursor


flow = Dataflow("poll")
orders = op.input("pages", flow, Orders(timedelta(seconds=0.1))).then(op.flatten, "orders")
large = op.filter("large", orders, lambda order: order["amount"] > 50)
op.inspect("out", large, lambda _, order: print(order["id"], order["amount"]))
