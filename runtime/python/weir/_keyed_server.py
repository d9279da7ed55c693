"""Serves the keyed operator with state and timers. The requests are described in operators/rows/python/keyed_python.cpp.

The function's `__dict__` is swapped for that of each row's key, so declared attributes are as fast as ordinary attributes.
"""

import array
import contextlib
import heapq
import inspect
import pickle
from typing import Any

from weir._columns import Column, InvalidResult, read_columns, write_column
from weir._originals import ORIGINALS
from weir._rows import defensive_copy, rows_of, write_results
from weir._wire import Part, Reader
from weir.column_types import Columns
from weir.state import _MILLISECOND, Context, declared_in

_NO_WATERMARK = -(2**63)
_MAX_NEW_TIMERS = 4096  # fired per call, so that a timer that keeps setting itself cannot delay a checkpoint barrier


def _read_timestamps(request: Reader) -> tuple[list[int], list[int]]:
    request.number()
    return request.take().cast("I").tolist(), request.take().cast("q").tolist()


def _timestamps(keys: list[int], times: list[int]) -> list[Part]:
    return [len(keys), array.array("I", keys), array.array("q", times)]


class KeyedServer:
    def __init__(self, function: Any, reads: Columns, adds: Columns, keys: Columns, time: Columns, values: Columns) -> None:
        self._reads, self._adds, self._keys = reads, adds, keys
        self._values = {name: type_ for name, type_ in values.items() if name != ORIGINALS}
        self._originals_type = values.get(ORIGINALS)  # the last value; a job that was submitted before 0.12 lacks it
        self._declared = declared_in(function)
        self._context = Context(next((each.kind for each in time.values()), None))
        self._shared = function
        self._function: Any = object.__new__(type(type(function).__name__, (type(function),), {}))
        self.share_attributes()
        self._states: list[dict[str, Any]] = []
        self._results: list[Any] = []
        self._sources: list[int] = []  # for each result, the number of its row or timer
        self._keys_of: list[int] = []  # of the rows, and then of the timers that have fired
        self._times: list[int] = []
        self._may_fire = 0
        self._clock_output_ms = 0  # the event time of the results of processing-time timers

    def share_attributes(self) -> None:
        """Makes the attributes that all keys share class attributes, so that swapping `__dict__` keeps them."""
        for name, value in vars(self._shared).items():
            setattr(type(self._function), name, staticmethod(value) if callable(value) else value)

    def __call__(self, request: Reader) -> list[Part]:
        context = self._context
        by_clock, until_ms, watermark_ms, context._clock_ms = (request.number() for _ in range(4))
        self._load(request)
        context._begin(*_read_timestamps(request), until_ms, by_clock=bool(by_clock))
        self._may_fire = len(context._due) + _MAX_NEW_TIMERS
        self._keys_of, self._times = _read_timestamps(request)
        self._results, self._sources = [], []
        if watermark_ms != _NO_WATERMARK:
            self._clock_output_ms = watermark_ms + 1
        elif self._times:
            self._clock_output_ms = self._times[-1]
        size = len(self._times)
        done = self._process(rows_of(read_columns(request, self._reads, size), size)) if size else 0
        self._fire_before(2**63)
        parts: list[Part] = ["ok", done]
        self._store(parts)
        parts += _timestamps([self._keys_of[i] for i in self._sources], [self._times[i] for i in self._sources])
        write_results(parts, self._results, self._adds)
        changes = context._changes
        return [*parts, *_timestamps([each[0] for each in changes], [each[1] for each in changes]), bytes(changes.values())]

    def _load(self, request: Reader) -> None:
        count = request.number()
        columns = [column.values() for column in read_columns(request, self._keys, count).values()]
        self._context._keys = columns[0] if len(columns) == 1 else list(zip(*columns, strict=True))
        self._states = [{} for _ in range(count)]
        for name, type_ in self._values.items():
            values = self._declared[name]._load(request.take(), Column(request, type_, count).values())
            for state, value in zip(self._states, values, strict=True):
                state[name] = value
        if self._originals_type:
            present, column = request.take(), Column(request, self._originals_type, count)
            if any(present):
                self._load_originals(column.values())

    def _load_originals(self, stored: list[bytes | None]) -> None:
        for state, originals in zip(self._states, stored, strict=True):
            for (name, sql), original in (pickle.loads(originals) if originals else {}).items():
                if name in self._values and self._declared[name].type.sql == sql:
                    with contextlib.suppress(AttributeError, ImportError):  # an upgrade has removed the class, so the plain value stays
                        state[name] = pickle.loads(original)

    def _store(self, parts: list[Part]) -> None:
        for name in set().union(*self._states) - self._values.keys():
            raise InvalidResult(
                f"self.{name} would be lost: declare it in the class, as in `{name} = weir.Value(int)`, or set it in open()"
            )
        originals: dict[int, dict[tuple[str, str], bytes]] = {}  # by the key's number
        for name, type_ in self._values.items():
            declared, held = self._declared[name], [state[name] for state in self._states]
            present, values = declared._store(held)
            parts.append(present)
            write_column(parts, name, type_, values, len(values))
            for key, original in declared._originals(name, held, present).items():
                originals.setdefault(key, {})[name, declared.type.sql] = original
        if self._originals_type:
            stored: list[bytes | None] = [None] * len(self._states)
            has_originals = bytearray(len(stored))
            for key, each in originals.items():
                stored[key], has_originals[key] = pickle.dumps(each), True
            parts.append(has_originals)
            if originals:
                write_column(parts, ORIGINALS, self._originals_type, stored, len(stored))
            else:  # no NULLs, offsets of zero and no bytes; this spares a function of numbers the import of pyarrow
                parts += (b"", bytes(4 * len(stored) + 4), b"")

    def _take(self, given: Any, number: int) -> None:
        for result in given if inspect.isgenerator(given) else (given,):
            self._results.append(defensive_copy(result))
            self._sources.append(number)

    def _process(self, rows: Any) -> int:
        """Processes rows, interleaved with due timers. Returns the number of rows processed."""
        function, context, states, due = self._function, self._context, self._states, self._context._due
        process, add_result, add_source = function.process, self._results.append, self._sources.append
        yields = inspect.isgeneratorfunction(process)
        for number, (row, key, time) in enumerate(zip(rows, self._keys_of, self._times, strict=False)):
            if due and not self._fire_before(time):
                return number
            function.__dict__ = states[key]
            context._key, context._time_ms = key, time
            try:
                if yields:
                    for result in process(row, context):
                        add_result(defensive_copy(result))
                        add_source(number)
                elif (given := process(row, context)) is not None:
                    self._take(given, number)
            except Exception as error:
                error.add_note(f"Input row: {row!r:.500}")
                raise
        return number + 1

    def _fire_before(self, end_ms: int) -> bool:
        """Fires the timers before `end_ms`. Returns False if the limit per call was reached first."""
        context = self._context
        while context._due and context._due[0][0] < end_ms:
            if self._may_fire == 0:
                return False
            time, key = heapq.heappop(context._due)
            if context._take_timer(key, time):
                self._may_fire -= 1
                self._fire(key, time)
        return True

    def _fire(self, key: int, time: int) -> None:
        context = self._context
        self._function.__dict__ = self._states[key]
        context._key, context._time_ms = key, self._clock_output_ms if context.by_clock else time
        self._keys_of.append(key)
        self._times.append(context._time_ms)
        try:
            if (given := self._function.on_timer(context._epoch + time * _MILLISECOND, context)) is not None:
                self._take(given, len(self._times) - 1)
        except Exception as error:
            error.add_note(f"Timer key: {context.key!r:.500}")
            raise
