import os

import pathway as pw

orders = pw.io.csv.read("orders.csv", schema=pw.schema_from_types(shop=str, amount=int), mode="static")
shops = pw.io.csv.read("shops.csv", schema=pw.schema_from_types(shop=str, city=str), mode="static")
alerts = orders.filter(orders.amount > 90).join(shops, pw.left.shop == shops.shop).select(shops.city, pw.left.amount)
pw.io.http.write(alerts, f"{os.environ['API']}/alerts")
pw.run()
