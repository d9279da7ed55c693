"""Prints the orders that are far above their shop's moving average."""

from collections.abc import Iterator

import weir


class Spikes:
    mean = weir.Value(float, 50.0)

    def process(self, order: weir.Row, context: weir.Context) -> Iterator[int]:
        if order.amount > 1.5 * self.mean:
            yield order.amount
        self.mean = 0.9 * self.mean + 0.1 * order.amount


orders = weir.source("orders", weir.Csv("orders.csv", shop=str, amount=int))
weir.main(orders.key_by("shop").process(Spikes, amount=int).sink("out", lambda spike: print(*spike)))
