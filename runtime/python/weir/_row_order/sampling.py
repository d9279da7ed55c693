"""Selects the calls to observe.

Observing a call can triple its time, above all if it reorders. The engine compares the times of small batches to decide whether larger ones
pay (runtime/dataflow/task/call_cost.hpp). If two rows kept taking much longer than one, it would send the rows one by one.
"""

_FIRST_ROWS = 200  # all calls are observed until a task has had this many rows,
_FIRST_REORDERINGS = 2  # or until this many calls have reordered theirs
_SINGLE_ROWS = 64  # these show nothing, and are observed only so that their times are comparable
_PERIOD_CALLS = 256  # between later observations; for large batches, the distance doubles up to it


class Sampling:
    def __init__(self) -> None:
        self._rows = self._calls = self._single_rows = self._reorderings = 0

    def count_reordering(self) -> None:
        self._reorderings += 1

    def selects(self, rows: int) -> bool:
        """Takes the size of the next batch."""
        is_early = self._rows < _FIRST_ROWS and self._reorderings < _FIRST_REORDERINGS
        if rows < 2:
            self._single_rows += 1
            return is_early and self._single_rows <= _SINGLE_ROWS
        self._rows += rows
        self._calls += 1
        return is_early or self._calls % _PERIOD_CALLS == 0 or (rows >= _FIRST_ROWS and self._calls.bit_count() == 1)
