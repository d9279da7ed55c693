"""State and timers of the classes that KeyedStream.process takes.

    @weir.row(jump=float)
    class Jumps:
        last = weir.Value(float)

        def process(self, row, context):
            if self.last is not None:
                yield row.cpu - self.last
            self.last = row.cpu

Within `process` and `on_timer` a declared attribute holds the value of the current key. The engine keeps it, so it is checkpointed and
rescaled. An entry whose value is its default is removed. Other attributes are first set in `__init__` or `open`; all keys share them.

The objects of recently used keys stay in Python, and are serialized for checkpoints. With `ttl`, an attribute returns to its default when
its key has had no row and no timer for that long, in processing time.

A value keeps its class. If its declared type does not preserve it, as with a deque in a List or a datetime with a zone, it is also pickled.
"""

import copy
import datetime
import heapq
import numbers
import pickle
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Generic, TypeVar, overload

from weir._sql import quoting
from weir._state_encoding.originals import are_preserved, pickled
from weir.column_types import ColumnType, array_of, map_of, row_of, type_of
from weir.errors import PipelineError

T = TypeVar("T")
K = TypeVar("K")
V = TypeVar("V")
Ttl = quoting.Duration | None


def _in_microseconds(type_: ColumnType) -> ColumnType:
    """Widens timestamps to microseconds, so that a datetime round-trips through state."""
    if type_.kind.startswith("TIMESTAMP"):
        return ColumnType(f"{type_.kind}(6)", 6)
    if type_.kind == "ARRAY":
        return array_of(_in_microseconds(type_.element))
    if type_.kind == "MAP":
        return map_of(*map(_in_microseconds, type_.element.fields.values()))
    if type_.kind == "ROW":
        return row_of({name: _in_microseconds(each) for name, each in type_.fields.items()}, type_.made_by)
    return type_


def _revived(value: Any, type_: ColumnType) -> Any:
    """Rebuilds each nested row as an object of its class, as pickle would."""
    if value is None or not type_.fields:
        return value
    if type_.kind == "ARRAY":
        return [_revived(each, type_.element) for each in value]
    if type_.kind == "MAP":
        return {key: _revived(each, type_.element.fields["value"]) for key, each in value.items()}
    fields = {name: _revived(value[name], each) for name, each in type_.fields.items()}
    if type_.made_by is None:
        return fields
    if issubclass(type_.made_by, tuple):
        return type_.made_by(**fields)
    made = object.__new__(type_.made_by)
    for name, each in fields.items():
        object.__setattr__(made, name, each)
    return made


def _is_like(value: Any, original: bytes, default: Any) -> bool:
    """True if a value that equals the default also has the same class, time zone, maxlen and so on."""
    if type(value) is not type(default):
        return False
    return type(value) in (list, dict, set, tuple) or original == pickled("", default) or repr(value) == repr(default)


class Value(Generic[T]):
    """State that holds one value per key."""

    _ttl_ms = 0  # the objects in a job that was submitted before 0.18 lack it

    @overload
    def __init__(self: "Value[V | None]", type_: type[V], default: None = None, *, ttl: Ttl = None) -> None: ...
    @overload
    def __init__(self: "Value[V]", type_: type[V], default: object, *, ttl: Ttl = None) -> None: ...
    @overload
    def __init__(self: "Value[Any]", type_: object, default: object = None, *, ttl: Ttl = None) -> None: ...
    def __init__(self, type_: Any, default: Any = None, *, ttl: Ttl = None) -> None:
        self.type, self.default = _in_microseconds(type_of(type_)), default
        if ttl is not None:
            self._ttl_ms = quoting.milliseconds(ttl)
            if self._ttl_ms <= 0:
                raise PipelineError(f"a TTL must be at least one millisecond, not {ttl}")

    if TYPE_CHECKING:  # at run time, the value is an ordinary attribute of the function

        def __get__(self, instance: object, owner: object = None) -> T: ...
        def __set__(self, instance: object, value: T) -> None: ...

    def _load(self, present: memoryview, stored: list[Any]) -> list[Any]:
        if "ROW<" in self.type.sql:
            stored = [_revived(value, self.type) for value in stored]
        if isinstance(self.default, int | float | str | None):
            return [value if has else self.default for has, value in zip(present, stored, strict=True)]
        return [value if has else copy.deepcopy(self.default) for has, value in zip(present, stored, strict=True)]

    def _store(self, values: list[Any]) -> tuple[bytes, list[Any]]:
        """Returns a flag for each value that differs from the default, and the values for the column."""
        default = self.default
        if self.type.fields:
            values = [value.tolist() if hasattr(value, "tolist") else value for value in values]  # NumPy arrays
            default = default.tolist() if hasattr(default, "tolist") else default
        return bytes([bool(value != default) for value in values]), values

    def _originals(self, name: str, values: list[Any], present: bytes) -> dict[int, bytes]:
        """Pickles the values that would not round-trip. Returns them by index."""
        default = self.default
        is_plain_default = are_preserved([default], self.type) or isinstance(default, int | float)
        if is_plain_default and are_preserved(values, self.type):
            return {}
        found = {}
        for index, value in enumerate(values):
            if present[index] and are_preserved([value], self.type):
                continue
            if not present[index] and (value is default or isinstance(value, numbers.Number)):
                continue
            original = pickled(name, value)
            if original and (present[index] or not _is_like(value, original, default)):
                found[index] = original
        return found


class List(Value[list[T]]):
    """State that holds a list per key."""

    @overload
    def __init__(self, element: type[T], *, ttl: Ttl = None) -> None: ...
    @overload
    def __init__(self: "List[Any]", element: object, *, ttl: Ttl = None) -> None: ...
    def __init__(self, element: Any, *, ttl: Ttl = None) -> None:
        super().__init__(array_of(type_of(element)), [], ttl=ttl)


class Map(Value[dict[K, V]]):
    """State that holds a dict per key."""

    @overload
    def __init__(self, key: type[K], value: type[V], *, ttl: Ttl = None) -> None: ...
    @overload
    def __init__(self: "Map[Any, Any]", key: object, value: object, *, ttl: Ttl = None) -> None: ...
    def __init__(self, key: Any, value: Any, *, ttl: Ttl = None) -> None:
        super().__init__(map_of(type_of(key), type_of(value)), {}, ttl=ttl)


class Pickled(Value[T]):
    """State that holds any picklable object per key. It starts as None, or as the result of `factory()`.

    Later versions of the job need the object's class under the same name.
    """

    _factory: Callable[[], Any] | None = None
    _pickler: Any = None  # created in the process that runs the function

    @overload
    def __init__(self: "Pickled[Any]", factory: None = None, *, ttl: Ttl = None) -> None: ...
    @overload
    def __init__(self, factory: Callable[[], T], *, ttl: Ttl = None) -> None: ...
    def __init__(self, factory: Any = None, *, ttl: Ttl = None) -> None:
        if factory is not None and not callable(factory):
            raise PipelineError("weir.Pickled takes a class or a function that creates the initial value")
        super().__init__(type_of(bytes), ttl=ttl)
        self._factory = factory

    def _load(self, present: memoryview, stored: list[Any]) -> list[Any]:
        return [pickle.loads(value) if value else self._factory and self._factory() for value in stored]

    def _store(self, values: list[Any]) -> tuple[bytes, list[Any]]:
        from weir._state_encoding.pickling import StatePickler

        self._pickler = self._pickler or StatePickler()
        dumps = self._pickler.begin_write_back()
        stored = [None if value is None and not self._factory else dumps(value) for value in values]
        return bytes(map(bool, stored)), stored

    def _originals(self, name: str, values: list[Any], present: bytes) -> dict[int, bytes]:
        return {}


def declared_in(function: object) -> dict[str, Value[Any]]:
    found = {name: getattr(type(function), name, None) for name in dir(type(function))}
    return {name: value for name, value in found.items() if isinstance(value, Value)}


_SETS, _CLOCK_TIMER = 1, 2  # bits of a change; see operators/rows/python/keyed_python.cpp
_MILLISECOND = datetime.timedelta(milliseconds=1)
_EPOCH = datetime.datetime(1970, 1, 1)
_ZONED_EPOCH = _EPOCH.replace(tzinfo=datetime.UTC)


class Context:
    """The key, the time and the timers of a call. A key has one timer per timestamp, which calls `on_timer(self, time, context)`."""

    def __init__(self, time_kind: str | None) -> None:
        self._timed = time_kind is not None
        self._epoch = _ZONED_EPOCH if time_kind == "TIMESTAMP_LTZ" else _EPOCH
        self._keys: list[Any] = []
        self._key = self._time_ms = self._clock_ms = 0
        self._changes: dict[tuple[int, int, int], int] = {}  # for the engine, by key, time and clock
        self._due: list[tuple[int, int]] = []  # a heap of the times and keys of the timers that fire in this call, unless cancelled
        self._until_ms = self._clock = 0
        self.by_clock = False
        """In on_timer: whether the timer is a processing-time timer."""

    @property
    def key(self) -> Any:
        """The current key. It is a tuple if the key has several columns."""
        return self._keys[self._key]

    @property
    def time(self) -> datetime.datetime:
        """The event time of the row or the timer, and of its results. For a processing-time timer, it is just after the watermark."""
        self._require_event_time()
        return self._epoch + self._time_ms * _MILLISECOND

    @property
    def now(self) -> datetime.datetime:
        """The current processing time, in UTC."""
        return self._epoch + self._clock_ms * _MILLISECOND

    def timer_at(self, time: datetime.datetime) -> None:
        """Sets an event-time timer. It fires when the watermark reaches the time, or when the input ends."""
        self._require_event_time()
        self._change(time, _SETS)

    def timer_after(self, duration: quoting.Duration) -> None:
        """Sets an event-time timer for this duration after the current event time."""
        self.timer_at(self.time + quoting.milliseconds(duration) * _MILLISECOND)

    def cancel_timer(self, time: datetime.datetime) -> None:
        """Cancels the event-time timer for this time."""
        self._change(time, 0)

    def clock_timer_at(self, time: datetime.datetime) -> None:
        """Sets a processing-time timer. It fires when the clock reaches the time, unless the input has ended."""
        self._change(time, _SETS | _CLOCK_TIMER)

    def cancel_clock_timer(self, time: datetime.datetime) -> None:
        """Cancels the processing-time timer for this time."""
        self._change(time, _CLOCK_TIMER)

    def _change(self, time: datetime.datetime, change: int) -> None:
        ms = (time - (_ZONED_EPOCH if time.tzinfo else _EPOCH)) // _MILLISECOND
        self._changes[self._key, ms, change & _CLOCK_TIMER] = change
        if ms <= self._until_ms and change == _SETS | self._clock:
            heapq.heappush(self._due, (ms, self._key))

    def _begin(self, keys: list[int], times: list[int], until_ms: int, *, by_clock: bool) -> None:
        """Takes over the due timers from the engine. Those that do not fire are returned to it as changes."""
        self.by_clock, self._clock, self._until_ms = by_clock, _CLOCK_TIMER if by_clock else 0, until_ms
        self._due = sorted(zip(times, keys, strict=True))
        self._changes = {(key, ms, self._clock): _SETS | self._clock for ms, key in self._due}

    def _take_timer(self, key: int, ms: int) -> bool:
        """Removes a timer that is about to fire. Returns False if it was cancelled."""
        timer = key, ms, self._clock
        if not self._changes.get(timer, 0) & _SETS:
            return False
        if ms < self._until_ms:
            del self._changes[timer]
        else:  # the engine may still hold timers with this timestamp
            self._changes[timer] = self._clock
        return True

    def _require_event_time(self) -> None:
        if not self._timed:
            raise RuntimeError("the stream has no event time; call event_time() before this step")
