"""Serves the keyed operator with state and timers. The requests are described in operators/rows/python/keyed_python.cpp.

The function's `__dict__` is swapped for that of each row's key, so declared attributes are as fast as ordinary attributes.
"""

import array
import heapq
import inspect
from typing import Any

from weir._data.columns import read_columns
from weir._data.fields import fields_of
from weir._rows import defensive_copy, rows_of, write_results
from weir._servers.shared_attributes import SharedAttributes
from weir._servers.state_cache import StateCache
from weir._wire import Part, Reader
from weir.column_types import Columns
from weir.errors import _add_note
from weir.state import _MILLISECOND, Context

_NO_WATERMARK = -(2**63)
_MAX_NEW_TIMERS = 4096  # fired per call, so that a timer that keeps setting itself cannot delay a checkpoint barrier


def _read_timestamps(request: Reader) -> tuple[list[int], list[int]]:
    request.number()
    return request.take().cast("I").tolist(), request.take().cast("q").tolist()


def _timestamps(keys: list[int], times: list[int]) -> list[Part]:
    return [len(keys), array.array("I", keys), array.array("q", times)]


class KeyedServer:
    def __init__(self, function: Any, original: Any, reads: Columns, adds: Columns, keys: Columns, time: Columns, values: Columns) -> None:
        self._reads, self._adds = reads, adds
        self._cache = StateCache(function, keys, values)
        self._engine_caches = False  # the engine of 0.17 sends and expects the state of all keys with each call
        self._context = Context(next((each.kind for each in time.values()), None))
        self._context._keys = self._cache.keys
        self._function, self._shared = function, SharedAttributes(function, original)
        self._results: list[Any] = []
        self._sources: list[int] = []  # for each result, the number of its row or timer
        self._keys_of: list[int] = []  # of the rows, and then of the timers that have fired
        self._times: list[int] = []
        self._may_fire = 0
        self._clock_output_ms = 0  # the event time of the results of processing-time timers

    def __call__(self, request: Reader) -> list[Part]:
        context = self._context
        by_clock, until_ms, watermark_ms, context._clock_ms = (request.number() for _ in range(4))
        self._cache.load(request)
        context._begin(*_read_timestamps(request), until_ms, by_clock=bool(by_clock))
        self._may_fire = len(context._due) + _MAX_NEW_TIMERS
        self._keys_of, self._times = _read_timestamps(request)
        self._results, self._sources = [], []
        if watermark_ms != _NO_WATERMARK:
            self._clock_output_ms = watermark_ms + 1
        elif self._times:
            self._clock_output_ms = self._times[-1]
        size = len(self._times)
        with self._shared.processing():
            done = self._process(rows_of(read_columns(request, self._reads, size), size)) if size else 0
            self._fire_before(2**63)
            self._cache.check_attributes([vars(self._function)])  # reports the usual mistake before the next checkpoint does
        parts: list[Part] = ["ok", done]
        if not self._engine_caches:
            parts += self._cache.store(range(len(self._cache.keys)))
            self._cache.retain(())
        parts += _timestamps([self._keys_of[i] for i in self._sources], [self._times[i] for i in self._sources])
        write_results(parts, self._results, self._adds)
        changes = context._changes
        parts += _timestamps([each[0] for each in changes], [each[1] for each in changes])
        return [*parts, bytes(changes.values()), self._cache.process_growth_bytes()]

    def on_event(self, event: str, request: Reader) -> list[Part]:
        if event == "cache":
            self._engine_caches = True
            return ["ok", 1]
        if event == "store":
            with self._shared.storing():
                return ["ok", *self._cache.store(request.take().cast("I"))]
        if event == "retain":
            self._cache.retain(request.take().cast("I"))
        elif event == "checkpoint":
            self._shared.update()
        return ["ok"]

    def _are_results(self, given: Any) -> bool:
        """A list is a single result if it could be the value of the only column, or the values of all columns."""
        if type(given) is not list:
            return hasattr(given, "__next__")
        first, *others = self._adds.values()
        if not others:
            return not first.fields
        return not given or (not first.fields and (isinstance(given[0], dict | tuple) or fields_of(given[0]) is not None))

    def _take(self, given: Any, number: int) -> None:
        for result in given if self._are_results(given) else (given,):
            self._results.append(defensive_copy(result))
            self._sources.append(number)

    def _process(self, rows: Any) -> int:
        """Processes rows, interleaved with due timers. Returns the number of rows processed."""
        function, context, states, due = self._function, self._context, self._cache.states, self._context._due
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
                _add_note(error, f"Input row: {row!r:.500}")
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
        self._function.__dict__ = self._cache.states[key]
        context._key, context._time_ms = key, self._clock_output_ms if context.by_clock else time
        self._keys_of.append(key)
        self._times.append(context._time_ms)
        try:
            if (given := self._function.on_timer(context._epoch + time * _MILLISECOND, context)) is not None:
                self._take(given, len(self._times) - 1)
        except Exception as error:
            _add_note(error, f"Timer key: {context.key!r:.500}")
            raise
