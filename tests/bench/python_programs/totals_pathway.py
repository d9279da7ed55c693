import os

import httpx
import pathway as pw


def store(row: dict, is_addition: bool, **_: object) -> None:
    if is_addition:
        httpx.put(f"{os.environ['API']}/totals/{row['shop']}", json=row["total"]).raise_for_status()


orders = pw.io.csv.read("orders.csv", schema=pw.schema_from_types(shop=str, amount=int), mode="static")
pw.io.subscribe(orders.groupby(orders.shop).reduce(orders.shop, total=pw.reducers.sum(orders.amount)), store)
pw.run()
