"""Reads the shards of an API in parallel, each with its own cursor."""

import os
from collections.abc import Iterator
from typing import Any

import httpx

import weir


class Shards:
    def partitions(self) -> Any:
        return httpx.get(f"{os.environ['API']}/shops").json()

    def read(self, shop: str, position: int = 0) -> Iterator[tuple[Any, int]]:
        while page := httpx.get(f"{os.environ['API']}/orders?shop={shop}&after={position}").json():
            position = page["next"]
            yield page["orders"], position


weir.main(weir.source("orders", Shards, shop=str, id=int).sink("out", lambda order: print(order.shop, order.id)))
