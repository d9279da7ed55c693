"""Reads trades from a websocket, and prints the price range of each symbol in each minute. A live feed is read at most once.

python examples/python/websocket_prices.py --feed ws://localhost:8001

Each message is a trade such as {"symbol": "X", "price": 12.5, "at": "2026-01-01T00:00:07Z"}.
"""

import json
from collections.abc import AsyncIterator
from typing import Any

import websockets

import weir

url = weir.option("feed", help="the URL of the websocket")


async def feed() -> AsyncIterator[Any]:
    async with websockets.connect(url) as socket:
        async for message in socket:
            yield json.loads(message)


def show(row: weir.Row) -> None:
    print(f"{row.window_start:%H:%M} {row.symbol} {row.low:g} to {row.high:g}")


trades = weir.source("trades", feed, symbol=str, price=float, at=weir.Instant).event_time("at", out_of_orderness="5s")
ranges = trades.key_by("symbol").window(weir.tumbling("1min")).aggregate("ranges", low=weir.min("price"), high=weir.max("price"))
weir.main(ranges.sink("shown", show))
