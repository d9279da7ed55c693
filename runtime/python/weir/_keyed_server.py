"""Answers to the operator with state and timers. operators/rows/python/keyed_python.cpp has the questions.

The function's `__dict__` is swapped for that of each row's key, so declared attributes are as fast as any.
"""

import array
import inspect
from typing import Any

from weir._columns import Column, Misfit, read_columns, write_column
from weir._rows import rows_of, write_results
from weir._wire import Part, Reader
from weir.column_types import Columns
from weir.state import _MILLISECOND, _OF_CLOCK, _SETS, Context, declared_in

_NO_WATERMARK = -(2**63)


class KeyedServer:
    def __init__(self, function: Any, reads: Columns, adds: Columns, keys: Columns, time: Columns, values: Columns) -> None:
        self._reads, self._adds, self._keys, self._values = reads, adds, keys, values
        self._declared = declared_in(function)
        self._context = Context(next((each.kind for each in time.values()), None))
        # What all keys share becomes attributes of a class.
        shared = {name: staticmethod(value) if callable(value) else value for name, value in vars(function).items()}
        self._function: Any = object.__new__(type(type(function).__name__, (type(function),), shared))
        self._states: list[dict[str, Any]] = []
        self._results: list[Any] = []
        self._sources: list[int] = []  # for each result, the number of its row or timer
        self._latest_ms = 0

    def __call__(self, question: Reader) -> list[Part]:
        context = self._context
        kind, watermark_ms, context._clock_ms = question.text(), question.number(), question.number()
        context.by_clock, context._changes, self._results, self._sources = kind == "clock timers", {}, [], []
        self._load(question)
        size = question.number()
        keys, times = question.take().cast("I").tolist(), question.take().cast("q").tolist()
        if kind == "rows":
            done = self._process(rows_of(read_columns(question, self._reads, size), size), keys, times)
            self._latest_ms = times[-1]
        elif kind == "event timers":
            done = self._fire(keys, times, times)
        else:
            due, times = times, [self._latest_ms if watermark_ms == _NO_WATERMARK else watermark_ms + 1] * size
            done = self._fire(keys, due, times)
        parts: list[Part] = ["ok", done]
        self._store(parts)
        sources, changes = self._sources, context._changes
        parts += (len(sources), array.array("I", [keys[i] for i in sources]), array.array("q", [times[i] for i in sources]))
        write_results(parts, self._results, self._adds)
        parts += (len(changes), array.array("I", [each[0] for each in changes]), array.array("q", [each[1] for each in changes]))
        return [*parts, bytes(changes.values())]

    def _load(self, question: Reader) -> None:
        count = question.number()
        columns = [column.values() for column in read_columns(question, self._keys, count).values()]
        self._context._keys = columns[0] if len(columns) == 1 else list(zip(*columns, strict=True))
        self._states = [{} for _ in range(count)]
        for name, type_ in self._values.items():
            values = self._declared[name]._load(question.take(), Column(question, type_, count).values())
            for state, value in zip(self._states, values, strict=True):
                state[name] = value

    def _store(self, parts: list[Part]) -> None:
        for name in set().union(*self._states) - self._values.keys():
            raise Misfit(f"self.{name} would be lost: declare it in the class, as in `{name} = weir.Value(int)`, or set it in open()")
        for name, type_ in self._values.items():
            present, values = self._declared[name]._store([state[name] for state in self._states])
            parts.append(present)
            write_column(parts, name, type_, values, len(values))

    def _take(self, given: Any, number: int) -> None:
        for result in given if inspect.isgenerator(given) else (given,):
            self._results.append(result)
            self._sources.append(number)

    def _process(self, rows: Any, keys: list[int], times: list[int]) -> int:
        function, context, states = self._function, self._context, self._states
        process, add_result, add_source = function.process, self._results.append, self._sources.append
        yields = inspect.isgeneratorfunction(process)
        for number, (row, key, time) in enumerate(zip(rows, keys, times, strict=True)):
            function.__dict__ = states[key]
            context._key, context._time_ms = key, time
            try:
                if yields:
                    for result in process(row, context):
                        add_result(result)
                        add_source(number)
                elif (given := process(row, context)) is not None:
                    self._take(given, number)
            except Exception as error:
                error.add_note(f"The row is {row!r:.500}")
                raise
        return len(keys)

    def _fire(self, keys: list[int], due: list[int], times: list[int]) -> int:
        """Returns how many are done. It stops where one has set a timer that comes before the next."""
        context = self._context
        clock = _OF_CLOCK if context.by_clock else 0
        changes: dict[tuple[int, int, int], int] = {}
        until = due[-1]
        for number, (key, time) in enumerate(zip(keys, due, strict=True)):
            if time > until:
                context._changes = changes
                return number
            if not changes.pop((key, time, clock), _SETS) & _SETS:
                continue
            self._function.__dict__ = self._states[key]
            context._key, context._time_ms, context._changes = key, times[number], {}
            if (given := self._function.on_timer(context._epoch + time * _MILLISECOND, context)) is not None:
                self._take(given, number)
            changes |= context._changes
            until = min([until, *(at for (_, at, _), change in context._changes.items() if change == _SETS | clock)])
        context._changes = changes
        return len(keys)
