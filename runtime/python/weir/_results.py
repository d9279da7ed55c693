"""Batches on their way from a job's sink to the program's loop."""

import collections
import re
import sys
import threading
from collections.abc import Callable, Iterator
from typing import Any

from weir._embedded import EmbeddedRun
from weir.errors import JobFailed

_MOST_BATCHES = 16  # then the sink waits
_LOOK_SECONDS = 0.01  # how often the loop asks whether the job has ended


class Results:
    def __init__(self) -> None:
        self._batches: collections.deque[Any] = collections.deque()
        self._changed = threading.Condition()
        self._closed = False

    def put(self, batch: Any) -> None:
        """From the threads that serve the sink's tasks."""
        with self._changed:
            self._changed.wait_for(lambda: self._closed or len(self._batches) < _MOST_BATCHES)
            if not self._closed:
                self._batches.append(batch)
                self._changed.notify_all()

    def of(self, start: Callable[[], EmbeddedRun]) -> Iterator[Any]:
        """The job must not restart, which would give rows twice."""
        run = start()
        try:
            while not run.has_ended() or self._batches:
                yield from self._take()
            run.wait()
        except JobFailed as failure:  # only a second attempt would go row by row, and find the one at fault
            raise JobFailed(re.sub(r" failed at (or after )?", " failed near ", str(failure), count=1)) from None
        finally:
            if not sys.is_finalizing():  # then no thread serves the sink any more, and the engine ends with the program
                self._close()
                run.stop()

    def _close(self) -> None:
        with self._changed:
            self._closed = True
            self._changed.notify_all()

    def _take(self) -> list[Any]:
        with self._changed:
            self._changed.wait_for(lambda: self._batches, _LOOK_SECONDS)
            taken = list(self._batches)
            self._batches.clear()
            self._changed.notify_all()
        return taken
