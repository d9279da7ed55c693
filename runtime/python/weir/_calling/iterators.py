"""Lets from_rows() read an iterator that may never end."""

import itertools
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any, NoReturn

from weir.errors import PipelineError, _add_note

_EAGER_SECONDS = 2.0  # an iterator that ends within this time and _KEPT_ROWS rows is treated as a list
_KEPT_ROWS = 1_000_000
_REMEDY = "pass list(rows) if it ends, or give its generator function to weir.source()"


class LazyRows:
    """A source (custom_sources.py) that stays in the program. It keeps the latest rows for a job that restarts, or for a second job."""

    def __init__(self, first: list[Any], rest: Iterator[Any]) -> None:
        self._kept, self._rest = first, rest
        self._dropped = 0
        self._error: Exception | None = None
        self._keeping, self._pulling = threading.Lock(), threading.Lock()

    def __reduce__(self) -> NoReturn:
        raise PipelineError(f"the iterator of from_rows() is too long or too slow to be sent to a cluster; {_REMEDY}")

    def read(self, position: int) -> Iterator[tuple[list[Any], int]]:
        while rows := self._kept_from(position) or self._pull(position):
            position += len(rows)
            yield rows, position

    def _kept_from(self, position: int) -> list[Any]:
        with self._keeping:
            if position < self._dropped:
                raise PipelineError(f"the iterator of from_rows() cannot be read again; {_REMEDY}")
            return self._kept[position - self._dropped : position - self._dropped + 1024]

    def _pull(self, position: int) -> list[Any]:
        from weir._rows import defensive_copy

        with self._pulling:
            while not (rows := self._kept_from(position)):
                if self._error is not None:  # a generator that has raised would seem to have ended
                    raise self._error
                try:
                    row = defensive_copy(next(self._rest))
                except StopIteration:
                    break
                except Exception as error:
                    _add_note(error, "from_rows() reads a long iterator on another thread while the job runs; list(rows) reads it at once.")
                    self._error = error
                    raise
                with self._keeping:
                    self._kept.append(row)
                    if len(self._kept) > _KEPT_ROWS + _KEPT_ROWS // 8:
                        self._dropped += len(self._kept) - _KEPT_ROWS
                        del self._kept[:-_KEPT_ROWS]
            return rows


def read_ahead(rows: Any, *, for_cluster: bool) -> tuple[Any, LazyRows | None]:
    """Returns all rows, or the first rows of an iterator and a source of all of them."""
    if hasattr(rows, "__aiter__"):
        raise PipelineError("from_rows cannot read an async iterator; give its generator function to weir.source()")
    if not isinstance(rows, Iterator) or hasattr(rows, "__arrow_c_stream__"):
        return rows, None
    if hasattr(rows, "fetchall") or hasattr(rows, "__length_hint__") and not isinstance(rows, itertools.repeat):  # known to end
        return rows, None
    first = []
    limit_factor = 10 if for_cluster else 1  # a cluster can take the rows only as a list
    deadline = time.monotonic() + limit_factor * _EAGER_SECONDS
    notice = f"weir: warning: from_rows() is still waiting for the next row of its iterator; {_REMEDY}\n"
    timer = threading.Timer(2 * limit_factor * _EAGER_SECONDS, sys.stderr.write, [notice])
    timer.start()
    try:
        for row in rows:
            first.append(row)
            if len(first) > limit_factor * _KEPT_ROWS or time.monotonic() > deadline:
                return first, LazyRows(first, rows)
    finally:
        timer.cancel()
    return first, None
