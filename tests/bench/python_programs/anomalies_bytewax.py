from typing import Any

import bytewax.operators as op
from bytewax.connectors.files import CSVSource
from bytewax.dataflow import Dataflow


def spikes(mean: float | None, order: Any) -> tuple[float, list[int]]:
    mean, amount = mean or 50.0, int(order["amount"])
    return 0.9 * mean + 0.1 * amount, [amount] if amount > 1.5 * mean else []


flow = Dataflow("anomalies")
orders = op.input("orders", flow, CSVSource("orders.csv")).then(op.key_on, "shop", lambda order: order["shop"])
op.inspect("out", op.stateful_flat_map("spikes", orders, spikes), lambda _, spike: print(*spike))
