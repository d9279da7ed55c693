import json
import os
from collections.abc import AsyncIterator
from datetime import UTC, datetime, timedelta
from typing import Any

import bytewax.operators as op
import bytewax.operators.windowing as win
import websockets
from bytewax.dataflow import Dataflow
from bytewax.inputs import DynamicSource, StatelessSourcePartition, batch_async


async def feed() -> AsyncIterator[Any]:
    async with websockets.connect(os.environ["FEED"]) as socket:
        async for message in socket:
            yield json.loads(message)


class Partition(StatelessSourcePartition):
    def __init__(self) -> None:
        self.batches = batch_async(feed(), timedelta(seconds=0.1), 100)

    def next_batch(self) -> list[Any]:
        return next(self.batches)


class Trades(DynamicSource):
    def build(self, *_: Any) -> Partition:
        return Partition()


flow = Dataflow("websocket")
trades = op.input("trades", flow, Trades()).then(op.key_on, "symbol", lambda trade: trade["symbol"])
clock = win.EventClock(lambda trade: datetime.fromisoformat(trade["at"]), timedelta(seconds=5))
minutes = win.TumblingWindower(timedelta(minutes=1), datetime(2026, 1, 1, tzinfo=UTC))
highs = win.max_window("highs", trades, clock, minutes, lambda trade: trade["price"])
op.inspect("out", highs.down, lambda _, item: print(item[0], item[1][1]["price"]))
