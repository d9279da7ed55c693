"""The functions that apply a user's function to the rows of a window. Submitted jobs refer to these classes by name."""

import copy
import datetime
from collections.abc import Iterator
from typing import Any

from weir._calling.lifecycle import Lifecycle, instance_of
from weir.state import _SETS, Context, Pickled, Value
from weir.windows import CountWindow

_END_OF_INPUT = datetime.datetime(9999, 1, 1)  # only the final watermark reaches it


class _Wrapper:
    """Forwards the lifecycle methods to the user's function."""

    def __init__(self, function: Any) -> None:
        self.function = instance_of(function)

    def open(self) -> None:
        self.lifecycle = Lifecycle(self.function)

    def on_checkpoint(self) -> None:
        self.lifecycle.checkpoint()

    def close(self) -> None:
        self.lifecycle.close()


class Fold(_Wrapper):
    def __init__(self, initial: Any, step: Any, finish: Any) -> None:
        super().__init__(step)
        self.initial, self.finish = initial, finish

    def __call__(self, rows: list[Any]) -> Any:
        step = self.lifecycle.function
        accumulator = self.initial() if callable(self.initial) else copy.deepcopy(self.initial)
        for row in rows:
            if (result := step(accumulator, row)) is not None:
                accumulator = result
        return self.finish(accumulator) if self.finish else accumulator


class TimeWindowRows(_Wrapper):
    """A row function whose only column is the list of a window's rows, which the engine has collected and sorted."""

    def __init__(self, function: Any, names: list[str]) -> None:
        super().__init__(function)
        self.names = tuple(names)

    def __call__(self, window: Any) -> Any:
        from weir._rows import _row_class

        row = _row_class(self.names)
        return self.lifecycle.function([row(*each.values()) for each in window[0]])


class CountWindowRows(_Wrapper):
    """A keyed function that collects the rows of count windows."""

    rows = Pickled()
    deadline = Value(datetime.datetime)

    def __init__(self, function: Any, window: CountWindow) -> None:
        super().__init__(function)
        self.window = window

    def process(self, row: Any, context: Context) -> Iterator[Any]:
        if self.rows is None:
            self.rows = []
            if self.window.timeout_ms is not None:
                self.deadline = context.now.replace(tzinfo=None) + datetime.timedelta(milliseconds=self.window.timeout_ms)
                context.clock_timer_at(self.deadline)
                context._change(_END_OF_INPUT, _SETS)  # also for a stream without event time
        self.rows.append(row)
        if len(self.rows) >= self.window.size:
            yield self._result(context)

    def on_timer(self, time: datetime.datetime, context: Context) -> Iterator[Any]:
        yield self._result(context)

    def _result(self, context: Context) -> Any:
        if self.deadline is not None:
            context.cancel_clock_timer(self.deadline)
            context.cancel_timer(_END_OF_INPUT)
        rows, self.rows, self.deadline = self.rows, self.rows[self.window.every :] or None, None
        return self.lifecycle.function(rows)
