"""Steps that compute one row for each key and window."""

import contextlib
import inspect
import re
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING, Any

from weir import aggregates
from weir._calling import inference
from weir._calling.window_functions import CountWindowRows, Fold, TimeWindowRows
from weir._sql import quoting, tokens
from weir._sql.quoting import names
from weir._sql.script import TIME
from weir._steps.event_time import LostTime, timed
from weir._steps.step import Step, name_and_function
from weir.errors import PipelineError
from weir.expressions import Expression
from weir.windows import CountWindow, Window

if TYPE_CHECKING:
    from weir.stream import Stream

_BOUNDS = ("window_start", "window_end")
_ROWS, _NOW, _NUMBER, _ARRIVAL = "weir$rows", "weir$now", "weir$number", "weir$arrival"


class WindowedStream:
    """A stream whose rows are grouped into windows. window() returns it.

    Each method emits one row per key and window when the window closes. The row has the keys, for a time window `window_start` and
    `window_end`, and the computed columns.
    """

    def __init__(self, stream: "Stream", keys: Sequence[str], window: Window | CountWindow) -> None:
        if not isinstance(window, Window | CountWindow):
            raise PipelineError("window takes weir.tumbling(...), weir.sliding(...), weir.session(...) or weir.count_window(...)")
        if isinstance(window, CountWindow):
            self._by_clock = not stream._time
        else:
            self._by_clock = window.clock or (not stream._time and stream._has_processing_time)
            stream = stream if self._by_clock else timed(stream, "a window", ", or pass clock=True for processing time")
            if taken := stream.columns.keys() & {*_BOUNDS, "window_time"}:
                stream = stream.drop(*taken)
        self._stream, self._keys, self._window = stream, keys, window
        self._input = f"SELECT *, PROCTIME() AS `{_NOW}` FROM ({stream._visible()})" if self._by_clock else stream._query
        self._time = quoting.name(_NOW if self._by_clock else stream._time)

    def aggregate(self, name: str | None = None, /, **aggregates: Expression) -> "Stream":
        """Computes aggregates in the engine, which stores only their accumulators."""
        window, listed = self._window, self._stream._aggregates(aggregates)
        if isinstance(window, CountWindow):
            return self._aggregate_by_count(name, window, listed)
        partitions = f" PARTITION BY ({names(self._keys)})" if self._keys and window.function == "SESSION" else ""
        windows = f"{window.function}(TABLE ({self._input}){partitions}, DESCRIPTOR({self._time}), {window.lengths})"
        keys = names([*self._keys, *_BOUNDS])
        if self._by_clock:
            result = self._stream._derived(f"SELECT {', '.join([keys, *listed])} FROM {windows} GROUP BY {keys}", name)
            return self._stream._loses_time_in("a processing-time window", result)
        query = f"SELECT {', '.join([keys, *listed])}, window_time AS `{TIME}` FROM {windows} GROUP BY {keys}, window_time"
        return self._stream._derived(query, name)

    def map(self, *function: Any, reads: Sequence[str] | None = None, ties: Sequence[str] = (), **adds: Any) -> "Stream":
        """Calls a function with the list of a window's rows, in time order. Its result is declared and returned as for Stream.map.

            sessions.map(lambda rows: " > ".join(row.page for row in rows), path=str)

        The columns in `reads` are kept in state until the window closes. The columns in `ties` order rows with equal event times.
        """
        name, called = name_and_function(function)
        if not callable(called) or inspect.iscoroutinefunction(called) or inspect.isgeneratorfunction(called):
            raise PipelineError("a window takes a function that returns one result; it cannot be a generator or async")
        adds = inference.declared_columns(called, adds)
        reads, ties = list(dict.fromkeys(reads or self._stream.columns)), [ties] if isinstance(ties, str) else list(ties)
        if isinstance(self._window, CountWindow):
            return self._map_by_count(Step("process", name, CountWindowRows(called, self._window), adds, reads), ties)
        order = [] if self._by_clock else [self._stream._time, *ties]
        lists = self.aggregate(name, **{_ROWS: aggregates.values(Expression(f"ROW({names(reads)})"), order_by=order)})
        results = lists._call(Step("map", None, TimeWindowRows(called, reads), adds, [_ROWS]))
        return results.select(*results.columns)

    def fold(
        self,
        *arguments: Any,
        finish: Callable[[Any], Any] | None = None,
        reads: Sequence[str] | None = None,
        ties: Sequence[str] = (),
        **adds: Any,
    ) -> "Stream":
        """Folds the rows of a window in time order, when it closes. It takes an optional name, an initial value and a function:

            windows.fold(0.0, lambda level, row: 0.9 * level + 0.1 * row.cpu, level=float)

        The initial value is copied for each window, or called if it is a function or a class. The function returns the next accumulator,
        or modifies the accumulator and returns None. `finish` converts the last accumulator to the result. See map() for the options.
        """
        if len(arguments) not in (2, 3) or not callable(arguments[-1]) or inspect.iscoroutinefunction(arguments[-1]):
            raise PipelineError("fold takes an initial value and a function, as in fold(0, lambda total, row: total + row.n, total=int)")
        *name, initial, step = arguments
        adds = inference.declared_columns(finish or step, adds)
        return self.map(*name, Fold(initial, step, finish), reads=reads, ties=ties, **adds)

    def _map_by_count(self, step: Step, ties: list[str]) -> "Stream":
        results = self._stream._process(step, self._keys, in_order=False if self._by_clock else ties)
        results = results.select(*self._keys, *step.adds)
        if step.function.window.timeout_ms is None or self._by_clock:
            return results
        untimed = results._derived(results._visible())
        untimed._lost_time = LostTime("a count window with a timeout")
        return untimed

    def _aggregate_by_count(self, name: str | None, window: CountWindow, listed: list[str]) -> "Stream":
        """Numbers the rows of each key, aggregates over the last rows, and keeps the results at which a window ends."""
        if window.timeout_ms is not None:
            raise PipelineError("a count window with a timeout supports map() and fold(), but not aggregate()")
        partitions = f"PARTITION BY {names(self._keys)}" if self._keys else ""
        over_all = f" OVER ({partitions} ORDER BY {self._time} ROWS UNBOUNDED PRECEDING)"
        over_last = f" OVER ({partitions} ORDER BY `{_ARRIVAL}` ROWS {window.size - 1} PRECEDING)"  # numbering has sorted the rows
        numbered = f"SELECT *, PROCTIME() AS `{_ARRIVAL}` FROM (SELECT *, COUNT(*){over_all} AS `{_NUMBER}` FROM ({self._input}))"
        values = [names([*self._keys, _NUMBER]), *(self._with_over(each, over_last, numbered) for each in listed)]
        values += [] if self._by_clock else [f"{self._time} AS `{TIME}`"]
        is_end = f"`{_NUMBER}` >= {window.size} AND (`{_NUMBER}` - {window.size}) % {window.every} = 0"
        results = self._stream._derived(f"SELECT * FROM (SELECT {', '.join(values)} FROM ({numbered})) WHERE {is_end}", name)
        return results.select(*results.columns)

    def _with_over(self, sql: str, over: str, query: str) -> str:
        """Appends the clause to each aggregate call. The planner says which calls those are."""
        ends = []
        for start, end in tokens.groups(sql):
            if function := re.search(r"[\w$]+(?=\s*$)", sql[:start]):
                with contextlib.suppress(PipelineError):
                    self._stream._derived(f"SELECT {sql[function.start() : end]}{over} FROM ({query})")
                    ends.append(end)
        if not ends:
            raise PipelineError(f"a count window cannot compute this aggregate; use map() or fold(): {sql}")
        return over.join(sql[start:end] for start, end in zip([0, *ends], [*ends, len(sql)], strict=True))
