"""Windows of event time."""

from typing import NamedTuple

from weir._quoting import Duration, interval


class Window(NamedTuple):
    function: str
    lengths: str


def tumbling(size: Duration) -> Window:
    return Window("TUMBLE", interval(size))


def sliding(size: Duration, every: Duration) -> Window:
    return Window("HOP", f"{interval(every)}, {interval(size)}")


def session(gap: Duration) -> Window:
    """Ends when its key has had no row for `gap`."""
    return Window("SESSION", interval(gap))
