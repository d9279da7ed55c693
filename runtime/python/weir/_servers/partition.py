"""Runs the generator of one partition of a source, and buffers its rows until the engine has emitted them."""

import asyncio
import bisect
import concurrent.futures
import contextlib
import dataclasses
import operator
import threading
from collections.abc import AsyncIterable, Callable, Iterable
from typing import Any

from weir._calling import event_loop
from weir._rows import defensive_copy
from weir._servers.source_rows import SourceRows
from weir._wire import InvalidResult, Part

_FIRST_ROWS = 16  # the buffer's limit until the size of a row is known
_MOST_ROWS = 8192
_MOST_BYTES = 4 << 20


@dataclasses.dataclass
class Progress:
    """What a checkpoint stores for a partition. It may fall within a list of rows that has only one position, hence `rows`."""

    partition: Any
    position: tuple[Any, ...] = ()  # empty until the generator has yielded one
    rows: list[dict[str, Any]] = dataclasses.field(default_factory=list)  # before that position, but not yet emitted
    ended: bool = False


class Partition:
    """The public methods belong to the operator's thread. An offset is the number of a row in the partition."""

    def __init__(self, converter: SourceRows, offset: int, restored: Progress, signal: Callable[[], None], *, has_positions: bool) -> None:
        self._converter, self._partition, self._signal, self._has_positions = converter, restored.partition, signal, has_positions
        self._lock = threading.Lock()
        self._rows = converter.rows_in(restored.rows)
        self._offset = offset  # of the first buffered row
        self._fetched = 0  # the buffered rows that the engine has, but may not have emitted
        self._marks = [(offset + len(self._rows), defensive_copy(restored.position))]  # positions, each with the offset of the next row
        self._limit = _FIRST_ROWS
        self._room: concurrent.futures.Future[None] | None = None  # what the generator waits for while the buffer is full
        self._task: concurrent.futures.Future[None] | None = None
        self._error: BaseException | None = None
        self._engine_waits = self._is_stopped = False
        self.ended = threading.Event()
        if restored.ended:
            self.ended.set()

    def start(self, generator: Callable[[], Any]) -> None:
        if not self.ended.is_set():
            threading.Thread(target=self._run, args=[generator], name=f"weir-source-{self._partition}", daemon=True).start()

    def stop(self) -> None:
        """An async generator is cancelled. Any other is closed at its next yield."""
        with self._lock:
            self._is_stopped = True
            self._make_room()
            if self._task:
                self._task.cancel()

    def read(self) -> list[Part]:
        """The engine asks only when it has emitted all rows of the last answer."""
        with self._lock:
            del self._rows[: self._fetched]
            self._offset += self._fetched
            del self._marks[: self._mark_at(self._offset)]
            rows = self._rows[: self._limit]
            self._fetched = len(rows)
            if not rows and self._error is not None:
                raise self._error
            self._engine_waits = len(rows) == len(self._rows) and not self.ended.is_set()
            afterwards = "wait" if self._engine_waits else "more" if rows else "end"
        columns = self._converter.encode(rows)
        with self._lock:
            if rows:
                size = sum(memoryview(part).nbytes for part in columns)
                self._limit = max(1, min(_MOST_ROWS, 8 * self._limit, _MOST_BYTES * len(rows) // max(1, size)))
            if len(self._rows) - self._fetched < self._limit:
                self._make_room()
        return [afterwards, len(rows), *columns]

    def progress(self, offset: int) -> Progress:
        """Without positions no row can be read again, so all buffered rows are stored."""
        with self._lock:
            end, position = self._marks[self._mark_at(offset)] if self._has_positions else (self._offset + len(self._rows), ())
            rows = self._rows[offset - self._offset : end - self._offset]
            ended = self.ended.is_set() and self._error is None and end == self._offset + len(self._rows)
        if rows:
            self._converter.encode(rows)  # an invalid row in a checkpoint would fail every later run
        return Progress(self._partition, position, [dict(zip(self._converter.names, row, strict=True)) for row in rows], ended)

    def _mark_at(self, offset: int) -> int:
        return bisect.bisect_left(self._marks, offset, key=operator.itemgetter(0))

    def _make_room(self) -> None:
        room, self._room = self._room, None
        if room and room.set_running_or_notify_cancel():
            room.set_result(None)

    def _run(self, generator: Callable[[], Any]) -> None:
        try:
            items = generator()
            if isinstance(items, AsyncIterable):
                with self._lock:
                    if not self._is_stopped:
                        self._task = asyncio.run_coroutine_threadsafe(self._pull_async(aiter(items)), event_loop.loop())
                        return
            elif isinstance(items, Iterable) and not isinstance(items, str | bytes | dict):
                self._pull(iter(items))
            else:
                raise InvalidResult(f"a source must yield its rows, but it returned {items!r:.200}")
        except BaseException as error:
            self._error = error
        self._end()

    def _pull(self, items: Any) -> None:
        with contextlib.closing(items) if hasattr(items, "close") else contextlib.nullcontext():
            for item in items:
                if room := self._put(item):
                    room.result()
                if self._is_stopped:
                    break

    async def _pull_async(self, items: Any) -> None:
        try:
            async with contextlib.aclosing(items) if hasattr(items, "aclose") else contextlib.nullcontext():
                async for item in items:
                    if room := self._put(item):
                        await asyncio.wrap_future(room)
                    if self._is_stopped:
                        break
        except BaseException as error:
            self._error = error
        self._end()

    def _put(self, item: Any) -> concurrent.futures.Future[None] | None:
        """Returns what to wait for if the buffer is full."""
        if self._has_positions:
            if type(item) is not tuple or len(item) != 2:
                raise InvalidResult(f"a source with a parameter `position` must yield (rows, position), but yielded {item!r:.200}")
            item, position = item[0], defensive_copy(item[1])
        rows = self._converter.rows_in(item)
        with self._lock:
            self._rows += rows
            if self._has_positions:
                if not rows:
                    self._marks.pop()
                self._marks.append((self._offset + len(self._rows), (position,)))
            if rows and self._engine_waits:
                self._engine_waits = False
                self._signal()
            if len(self._rows) - self._fetched >= self._limit and not self._is_stopped:
                self._room = concurrent.futures.Future()
            return self._room

    def _end(self) -> None:
        with self._lock:
            self.ended.set()
            self._signal()
