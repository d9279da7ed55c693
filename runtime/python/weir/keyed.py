"""Steps that keep state for each key."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

from weir._sql.quoting import names
from weir._steps.step import Order, Step, name_and_function
from weir.errors import PipelineError
from weir.expressions import Expression
from weir.learning import Learner
from weir.windowed import WindowedStream
from weir.windows import CountWindow, Window

if TYPE_CHECKING:
    from weir.stream import Stream


class KeyedStream:
    """A stream that is partitioned by key. Stream.key_by returns it."""

    def __init__(self, stream: "Stream", keys: Sequence[str]) -> None:
        self._stream, self._keys = stream, keys
        self._partitions = f" PARTITION BY ({names(keys)})" if keys else ""

    def window(self, window: Window | CountWindow) -> WindowedStream:
        """Groups the rows of each key into windows."""
        return WindowedStream(self._stream, self._keys, window)

    def aggregate(self, name: str | None = None, /, **aggregates: Expression) -> "Stream":
        """Returns an updating stream with one row per key. Every input row updates the row of its key."""
        listed = ", ".join([names(self._keys), *self._stream._aggregates(aggregates)])
        result = self._stream._derived(f"SELECT {listed} FROM ({self._stream._query}) GROUP BY {names(self._keys)}", name)
        return self._stream._loses_time_in("aggregate() without a window", result)

    def process(
        self, *function: Any, reads: Sequence[str] | None = None, in_order: Order = False, cache_mb: float | None = None, **adds: Any
    ) -> "Stream":
        """Calls the method `process(row, context)` of a class or an object for each row; see help(weir.state).

        The method yields its results, or returns a list of them, one result or None. A result has the key, the event time and the
        declared columns.

        With `in_order`, rows are buffered until the watermark passes and are processed in event-time order, and each timer fires before
        the first later row. Pass a list of columns instead of True to break ties between equal timestamps.

        `cache_mb` limits the state that each task holds as Python objects, by its serialized size in MiB. The default is 64.
        """
        name, given = name_and_function(function)
        called = given() if isinstance(given, type) else given
        if not hasattr(called, "process"):
            raise PipelineError("process takes a class or an object that has a method process(self, row, context)")
        cache = "" if cache_mb is None else f", cache_bytes => {int(cache_mb * 2**20)}"
        return self._stream._process(Step("process", name, called, adds, reads, cache), self._keys, in_order=in_order)

    def learn(self, name: str, learner: Learner, *, in_order: Order = False) -> "Stream":
        """Works like Stream.learn, with a separate learner for each key."""
        stream, order = self._stream._ordered(in_order)
        return stream._learn(name, learner, self._partitions + order)

    def apply(self, function: str, name: str | None = None, /, **arguments: Any) -> "Stream":
        """Works like Stream.apply, with the input partitioned by key."""
        return self._stream._apply(function, name, arguments, self._partitions)
