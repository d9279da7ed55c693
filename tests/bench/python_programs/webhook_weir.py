"""Joins large orders with their shops, and posts an alert for each."""

import os

import weir

orders = weir.source("orders", weir.Csv("orders.csv", shop=str, amount=int))
shops = weir.source("shops", weir.Csv("shops.csv", shop=str, city=str))
alerts = orders.filter(weir.col.amount > 90).join(shops, "shop").select("city", "amount")
weir.main(alerts.sink("out", weir.Http(f"{os.environ['API']}/alerts")))
