"""Keeps the running total of each shop up to date in a key-value service."""

import os

import httpx

import weir


def store(row: weir.Row) -> None:
    if row.op in ("INSERT", "UPDATE_AFTER"):
        httpx.put(f"{os.environ['API']}/totals/{row.shop}", json=row.total).raise_for_status()


orders = weir.source("orders", weir.Csv("orders.csv", shop=str, amount=int))
weir.main(orders.key_by("shop").aggregate(total=weir.sum("amount")).sink("out", store))
