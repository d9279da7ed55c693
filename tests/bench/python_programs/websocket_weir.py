"""Reads trades from a websocket, and prints the highest price of each symbol in each minute."""

import json
import os
from collections.abc import AsyncIterator
from typing import Any

import websockets

import weir


async def feed() -> AsyncIterator[Any]:
    async with websockets.connect(os.environ["FEED"]) as socket:
        async for message in socket:
            yield json.loads(message)


trades = weir.source("trades", feed, symbol=str, price=int, at=weir.Instant).event_time("at", "5s")
highs = trades.key_by("symbol").window(weir.tumbling("1min")).aggregate(high=weir.max("price"))
weir.main(highs.sink("out", lambda row: print(row.symbol, row.high)))
