import os
from typing import Any

import bytewax.operators as op
import httpx
from bytewax.dataflow import Dataflow
from bytewax.inputs import FixedPartitionedSource, StatefulSourcePartition


class Shard(StatefulSourcePartition):
    def __init__(self, shop: str, cursor: int) -> None:
        self.shop, self.cursor = shop, cursor

    def next_batch(self) -> Any:
        if not (page := httpx.get(f"{os.environ['API']}/orders?shop={self.shop}&after={self.cursor}").json()):
            raise StopIteration
        self.cursor = page["next"]
        return page["orders"]

    def snapshot(self) -> int:
        return self.cursor


class Shards(FixedPartitionedSource):
    def list_parts(self) -> Any:
        return httpx.get(f"{os.environ['API']}/shops").json()

    def build_part(self, step: str, shop: str, cursor: int | None) -> Shard:
        return Shard(shop, cursor or 0)


flow = Dataflow("shards")
op.inspect("out", op.input("orders", flow, Shards()), lambda _, order: print(order["shop"], order["id"]))
