"""Kinds of windows. Time windows use event time or, with `clock=True`, the processing time at which rows arrive."""

from typing import NamedTuple

from weir._sql.quoting import Duration, interval, milliseconds
from weir.errors import PipelineError


class Window(NamedTuple):
    """A kind of time window, as tumbling(), sliding() and session() return it."""

    function: str
    lengths: str
    clock: bool = False


class CountWindow(NamedTuple):
    """A kind of window, as count_window() returns it."""

    size: int
    every: int
    timeout_ms: int | None


def tumbling(size: Duration, *, clock: bool = False) -> Window:
    """Windows of a fixed size that do not overlap."""
    return Window("TUMBLE", interval(size), clock)


def sliding(size: Duration, every: Duration, *, clock: bool = False) -> Window:
    """Windows of a fixed size, of which a new one starts at the interval `every`."""
    return Window("HOP", f"{interval(every)}, {interval(size)}", clock)


def session(gap: Duration, *, clock: bool = False) -> Window:
    """Windows that end when their key has had no row for the duration `gap`."""
    return Window("SESSION", interval(gap), clock)


def count_window(size: int, every: int | None = None, *, timeout: Duration | None = None) -> CountWindow:
    """Windows of `size` consecutive rows of a key, in event-time order if the stream has event time. With `every`, they overlap.

    Only full windows have a result. With `timeout`, a window also closes that long after its first row arrived, or when the input ends.
    """
    every = size if every is None else every
    if not (isinstance(size, int) and isinstance(every, int) and 1 <= every <= size):
        raise PipelineError("count_window takes a positive number of rows, and `every` must be between 1 and that number")
    if timeout is not None and every != size:
        raise PipelineError("count windows that overlap cannot have a timeout")
    return CountWindow(size, every, None if timeout is None else milliseconds(timeout))
