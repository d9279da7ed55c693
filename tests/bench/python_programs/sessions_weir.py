"""Prints the pages of each user's sessions in event-time order."""

import weir

clicks = weir.source("clicks", weir.Csv("clicks.csv", user=str, page=str, at=weir.Instant)).event_time("at", "1h")
sessions = clicks.key_by("user").window(weir.session("5min")).aggregate(pages=weir.values("page", order_by="at"))
weir.main(sessions.sink("out", lambda row: print(row.user, *row.pages)))
