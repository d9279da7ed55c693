"""Polls an API for new orders, with a cursor that survives a restart."""

import os
import time
from collections.abc import Iterator
from typing import Any

import httpx

import weir


def orders(position: int = 0) -> Iterator[tuple[Any, int]]:
    while page := httpx.get(f"{os.environ['API']}/orders?after={position}").json():
        position = page["next"]
        yield page["orders"], position
        time.sleep(0.1)


large = weir.source("orders", orders, id=int, amount=int).filter(weir.col.amount > 50)
weir.main(large.sink("out", lambda order: print(order.id, order.amount)))
