"""Event-time windows."""

from typing import NamedTuple

from weir._quoting import Duration, interval


class Window(NamedTuple):
    """A kind of window, as tumbling(), sliding() and session() return it."""

    function: str
    lengths: str


def tumbling(size: Duration) -> Window:
    """Windows of a fixed size that do not overlap."""
    return Window("TUMBLE", interval(size))


def sliding(size: Duration, every: Duration) -> Window:
    """Windows of a fixed size, of which a new one starts at the interval `every`."""
    return Window("HOP", f"{interval(every)}, {interval(size)}")


def session(gap: Duration) -> Window:
    """Windows that end when their key has had no row for the duration `gap`."""
    return Window("SESSION", interval(gap))
