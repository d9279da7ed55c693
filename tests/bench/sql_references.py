"""Compares the rows of the Nexmark scripts that Flink cannot judge with results computed here, from the file of events."""

import json
from collections import Counter, defaultdict
from datetime import datetime


def events_in(file, kind):
    with open(file) as lines:
        return [event[kind] for event in map(json.loads, lines) if event[kind] is not None]


def q6(file, rows):
    """Flink cannot run it. Of equal bids the first in the file wins. Returns the wanted rows and the written ones."""
    time = datetime.fromisoformat
    auctions = {auction["id"]: auction for auction in events_in(file, "auction")}
    best = {}
    for bid in events_in(file, "bid"):
        auction = auctions.get(bid["auction"])
        if auction and time(auction["dateTime"]) <= time(bid["dateTime"]) <= time(auction["expires"]):
            best[auction["id"]] = max(best.get(auction["id"], bid), bid, key=lambda other: other["price"])
    prices, wanted = defaultdict(list), Counter()
    for bid in sorted(best.values(), key=lambda bid: (time(bid["dateTime"]), bid["auction"])):
        seller = auctions[bid["auction"]]["seller"]
        prices[seller] = [*prices[seller][-10:], bid["price"]]
        wanted["q6", (seller, sum(prices[seller]) // len(prices[seller]))] += 1
    written = Counter()
    for row, count in rows:
        written["q6", (row["seller"], row["average"])] += count
    return wanted, written


def q12(file, rows):
    """Its windows go by the clock, so each bidder's counts are added up. Returns the wanted sums and the written ones."""
    written = Counter()
    for row, count in rows:
        written["q12", row["bidder"]] += row["bid_count"] * count
    return Counter(("q12", bid["bidder"]) for bid in events_in(file, "bid")), written


REFERENCES = {"q6": q6, "q12": q12}
