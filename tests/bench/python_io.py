#!/usr/bin/env python3
"""Concurrent calls, sources and sinks in Python at parallelism 1. Run it with a Python that has the package weir.

usage: python_io.py [ROUNDS]

Times are wall-clock times, and include the start of the engine and of its Python process.
"""

import asyncio
import statistics
import sys
import time

import weir

CALLS, CALL_SECONDS, LIMIT = 600, 0.2, 100
ROWS = 1_000_000


@weir.concurrent(LIMIT)
async def awaiting(row):
    await asyncio.sleep(CALL_SECONDS)
    return row.x


@weir.concurrent(LIMIT)
def blocking(row):
    time.sleep(CALL_SECONDS)
    return row.x


def calls(function):
    rows = weir.from_rows({"x": range(CALLS)})
    start = time.monotonic()
    assert [row["y"] for row in rows.map(function, y=int).collect(parallelism=1)] == list(range(CALLS))
    return time.monotonic() - start


def dense():
    start = time.monotonic()
    rows = weir.source("dense", lambda: ((x, 0.5) for x in range(ROWS)), x=int, y=float)
    weir.run(rows.sink("out", lambda row: None), parallelism=1, quiet=True)
    return time.monotonic() - start


def thin():
    def ticks():
        for _ in range(100):
            time.sleep(0.01)
            yield time.monotonic()

    delays = weir.source("thin", ticks, sent=float).map(lambda row: time.monotonic() - row.sent, delay=float)
    return 1000 * statistics.median(row["delay"] for row in delays.collect(parallelism=1))


CASES = {
    f"{CALLS} async calls of {CALL_SECONDS} s, {LIMIT} at once (s)": lambda: calls(awaiting),
    "The same as blocking calls on threads (s)": lambda: calls(blocking),
    f"{ROWS:,} single rows from a generator to a sink function (s)": dense,
    "Median latency from a generator to a function at 100 rows/s (ms)": thin,
}

if __name__ == "__main__":
    for name, case in CASES.items():
        figures = [case() for _ in range(int(sys.argv[1]) if sys.argv[1:] else 3)]
        print(f"| {name} | {statistics.median(figures):.2f} ({min(figures):.2f} to {max(figures):.2f}) |", flush=True)
