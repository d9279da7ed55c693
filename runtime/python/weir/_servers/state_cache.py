"""The keys that stay in Python. The engine decides when to load, store and drop them: operators/rows/python/cached_state.hpp."""

import contextlib
import pickle
import resource
from collections.abc import Sequence
from typing import Any

from weir._data.columns import Column, read_columns, write_column
from weir._state_encoding.originals import ORIGINALS
from weir._wire import InvalidResult, Part, Reader
from weir.column_types import Columns
from weir.state import declared_in


def _resident_bytes() -> int:
    with contextlib.suppress(OSError), open("/proc/self/statm", "rb", buffering=0) as file:
        return int(file.read(128).split()[1]) * resource.getpagesize()
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss * 1024  # the peak, which may be that of the parent process


class StateCache:
    """`keys` and `states` are indexed by the key's number, and remain the same lists."""

    def __init__(self, function: Any, keys: Columns, values: Columns) -> None:
        self._key_types = keys
        self._values = {name: type_ for name, type_ in values.items() if name != ORIGINALS}
        self._originals_type = values.get(ORIGINALS)  # the last value; a job that was submitted before 0.12 lacks it
        self._declared = declared_in(function)
        self._initial_bytes = _resident_bytes()
        self.keys: list[Any] = []
        self.states: list[dict[str, Any]] = []

    def load(self, request: Reader) -> None:
        """Appends the keys of a request."""
        count = request.number()
        keys = read_columns(request, self._key_types, count)
        stored = {name: (request.take(), Column(request, type_, count)) for name, type_ in self._values.items()}
        originals = (request.take(), Column(request, self._originals_type, count)) if self._originals_type else None
        if not count:
            return
        columns = [column.values() for column in keys.values()] or [[()] * count]
        self.keys += columns[0] if len(columns) == 1 else zip(*columns, strict=True)
        states: list[dict[str, Any]] = [{} for _ in range(count)]
        for name, (present, column) in stored.items():
            values = self._declared[name]._load(present, column.values() if any(present) else [None] * count)
            for state, value in zip(states, values, strict=True):
                state[name] = value
        if originals and any(originals[0]):
            self._load_originals(states, originals[1].values(), {name: present for name, (present, _) in stored.items()})
        self.states += states

    def _load_originals(self, states: list[dict[str, Any]], stored: list[bytes | None], present: dict[str, memoryview]) -> None:
        for index, (state, originals) in enumerate(zip(states, stored, strict=True)):
            for (name, sql), original in (pickle.loads(originals) if originals else {}).items():
                declared = self._declared[name] if name in self._values else None
                if declared and declared.type.sql == sql and (present[name][index] or not declared._ttl_ms):
                    with contextlib.suppress(AttributeError, ImportError):  # an upgrade has removed the class, so the plain value stays
                        state[name] = pickle.loads(original)

    def retain(self, numbers: Sequence[int]) -> None:
        self.keys[:] = [self.keys[number] for number in numbers]
        self.states[:] = [self.states[number] for number in numbers]

    def process_growth_bytes(self) -> int:
        return _resident_bytes() - self._initial_bytes

    def check_attributes(self, states: list[dict[str, Any]]) -> None:
        for name in set().union(*states) - self._values.keys():
            raise InvalidResult(
                f"self.{name} would be lost: declare it in the class, as in `{name} = weir.Value(int)`, or set it in open()"
            )

    def store(self, numbers: Sequence[int]) -> list[Part]:
        """Serializes the values of these keys."""
        states = [self.states[number] for number in numbers]
        self.check_attributes(states)
        parts: list[Part] = []
        originals: dict[int, dict[tuple[str, str], bytes]] = {}  # by the index in `states`
        for name, type_ in self._values.items():
            declared, held = self._declared[name], [state[name] for state in states]
            try:
                present, values = declared._store(held)
            except (pickle.PicklingError, TypeError) as error:
                raise InvalidResult(f"self.{name} cannot be stored; create connections and locks in open() instead: {error}") from None
            flags = bytearray(present)
            parts.append(flags)
            write_column(parts, name, type_, values, len(values))
            for index, original in declared._originals(name, held, present).items():
                originals.setdefault(index, {})[name, declared.type.sql] = original
                flags[index] |= bool(declared._ttl_ms)  # the original expires with the entry of its value
        if self._originals_type:
            stored: list[bytes | None] = [None] * len(states)
            for index, each in originals.items():
                stored[index] = pickle.dumps(each)
            parts.append(bytes(map(bool, stored)))
            write_column(parts, ORIGINALS, self._originals_type, stored, len(stored))
        return parts
