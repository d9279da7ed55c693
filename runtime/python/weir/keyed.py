"""Steps that keep state for each key."""

from collections.abc import Sequence
from typing import Any

from weir import _quoting
from weir._originals import ORIGINALS
from weir.column_types import row_of, type_of
from weir.errors import PipelineError
from weir.expressions import Expression
from weir.learning import Learner
from weir.state import declared_in
from weir.stream import TIME, Order, Step, Stream, name_and_function, names
from weir.windows import Window


def _listed(aggregates: dict[str, Expression]) -> list[str]:
    if not all(isinstance(each, Expression) for each in aggregates.values()):
        raise PipelineError("aggregate takes columns such as total=weir.sum('amount')")
    return [f"{each.sql} AS {_quoting.name(name)}" for name, each in aggregates.items()]


class KeyedStream:
    """A stream that is partitioned by key. Stream.key_by returns it."""

    def __init__(self, stream: Stream, keys: Sequence[str]) -> None:
        self._stream, self._keys = stream, keys
        self._partitions = f" PARTITION BY ({names(keys)})"

    def window(self, window: Window) -> "WindowedStream":
        """Groups the rows of each key into event-time windows."""
        return WindowedStream(self._stream, self._keys, window)

    def aggregate(self, name: str | None = None, /, **aggregates: Expression) -> Stream:
        """Returns an updating stream with one row per key. Every input row updates the row of its key."""
        listed = ", ".join([names(self._keys), *_listed(aggregates)])
        return Stream(f"SELECT {listed} FROM ({self._stream._query}) GROUP BY {names(self._keys)}", self._stream._needs, name)

    def process(self, *function: Any, reads: Sequence[str] | None = None, in_order: Order = False, **adds: Any) -> Stream:
        """Calls the method `process(row, context)` of a class or an object for each row; see help(weir.state).

        The method yields its results, or returns one result or None. A result has the key, the event time and the declared columns.
        With `in_order`, rows are buffered until the watermark passes and are processed in event-time order, and each timer fires before
        the first later row. Pass a list of columns instead of True to break ties between equal timestamps.
        """
        name, given = name_and_function(function)
        called = given() if isinstance(given, type) else given
        if not hasattr(called, "process"):
            raise PipelineError("process takes a class or an object that has a method process(self, row, context)")
        values = {attribute: value.type for attribute, value in declared_in(called).items()}
        state = f", state => CAST(NULL AS {row_of(values | {ORIGINALS: type_of(bytes)}).sql})" if values else ""
        return self._stream._call(Step("process", name, called, adds, reads, state), self._partitions + self._stream._order(in_order))

    def learn(self, name: str, learner: Learner, *, in_order: Order = False) -> Stream:
        """Works like Stream.learn, with a separate learner for each key."""
        return self._stream._learn(name, learner, self._partitions + self._stream._order(in_order))

    def apply(self, function: str, name: str | None = None, /, **arguments: Any) -> Stream:
        """Works like Stream.apply, with the input partitioned by key."""
        return self._stream._apply(function, name, arguments, self._partitions)


class WindowedStream:
    """A stream whose rows are grouped into windows. window() returns it."""

    def __init__(self, stream: Stream, keys: Sequence[str], window: Window) -> None:
        if not stream._time:
            raise PipelineError("windows need event time; call event_time() on the source")
        self._stream, self._keys, self._window = stream, keys, window

    def aggregate(self, name: str | None = None, /, **aggregates: Expression) -> Stream:
        """Emits one row per key and window when the window closes, with the keys, window_start, window_end and the aggregates."""
        stream, bounds = self._stream, ("window_start", "window_end")
        if stream.columns.keys() & {*bounds, "window_time"}:
            stream = stream.drop(*stream.columns.keys() & {*bounds, "window_time"})
        partitions = f" PARTITION BY ({names(self._keys)})" if self._keys and self._window.function == "SESSION" else ""
        time = f"DESCRIPTOR({_quoting.name(stream._time)})"
        windows = f"{self._window.function}(TABLE ({stream._query}){partitions}, {time}, {self._window.lengths})"
        keys = names([*self._keys, *bounds])
        listed = ", ".join([keys, *_listed(aggregates), f"window_time AS `{TIME}`"])
        return Stream(f"SELECT {listed} FROM {windows} GROUP BY {keys}, window_time", stream._needs, name)
