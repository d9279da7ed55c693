"""Runs the calls of one operator concurrently, with a limit, a timeout and retries, and returns their results in order."""

import asyncio
import collections
import contextlib
import dataclasses
import inspect
import threading
from collections.abc import Iterable
from typing import Any

from weir._calling import event_loop
from weir._rows import defensive_copy
from weir.concurrency import _Concurrency, _is_async
from weir.errors import _add_note

_LONGEST_BACKOFF_SECONDS = 30.0  # unless the first one is longer
_CANCEL_SECONDS = 1.0  # for the finally blocks of cancelled calls


@dataclasses.dataclass(slots=True)
class Call:
    argument: Any
    result: Any = None
    is_done: bool = False


class Caller:
    """The operator's part in its calls. These methods run on other threads."""

    def convert_argument(self, argument: Any) -> Any:
        """Called for each attempt."""
        return argument

    def calling(self, argument: Any) -> contextlib.AbstractContextManager[None]:
        """The context of each attempt, on the thread that runs the function."""
        return contextlib.nullcontext()

    def convert_result(self, result: Any) -> Any:
        """Part of the attempt, since the result may be a generator."""
        return None

    def on_ready(self) -> None:
        """The oldest call is done."""

    def on_failure(self) -> None:
        """A call has failed for good."""


class Calls:
    """The public methods belong to the operator's thread, and raise the error of the first call that has failed for good."""

    def __init__(self, function: Any, settings: _Concurrency, caller: Caller) -> None:
        self._function, self._settings, self._caller = function, settings, caller
        self._threads = None if _is_async(function) else event_loop.Threads()
        self._changed = threading.Condition()
        self._pending: collections.deque[Call] = collections.deque()
        self._unstarted: collections.deque[Call] = collections.deque()
        self._workers: set[asyncio.Task[None] | None] = set()
        self._error: BaseException | None = None
        self._is_closed = False

    def start(self, arguments: Iterable[Any]) -> None:
        calls = list(map(Call, arguments))
        with self._changed:
            self._pending.extend(calls)
        event_loop.loop().call_soon_threadsafe(self._add, calls)

    def take_done(self) -> list[Call]:
        done = []
        with self._changed:
            if self._error is not None:
                raise self._error
            while self._pending and self._pending[0].is_done:
                done.append(self._pending.popleft())
        return done

    def drain(self, remaining: int = 0) -> None:
        """Waits until at most `remaining` calls are pending, and discards the results."""
        with self._changed:
            self.take_done()
            while len(self._pending) > remaining:
                self._changed.wait()
                self.take_done()

    def close(self) -> None:
        self._is_closed = True
        event_loop.wait_for(self._cancel())
        if self._threads:
            self._threads.close()

    async def _cancel(self) -> None:
        if cancelled := [worker for worker in self._workers if worker and worker.cancel()]:
            await asyncio.wait(cancelled, timeout=_CANCEL_SECONDS)

    def _add(self, calls: list[Call]) -> None:
        self._unstarted.extend(calls)
        for _ in range(min(len(calls), self._settings.limit - len(self._workers))):
            self._workers.add(asyncio.create_task(self._work()))

    async def _work(self) -> None:
        while self._unstarted and self._error is None and not self._is_closed:
            call = self._unstarted.popleft()
            try:
                call.result = await self._result_of(call.argument)
            except BaseException as error:  # also SystemExit, and a CancelledError that the function has leaked
                self._fail(call, error)
                break
            with self._changed:
                call.is_done = True
                if call is self._pending[0]:
                    self._changed.notify()
                    self._caller.on_ready()
        self._workers.discard(asyncio.current_task())

    def _fail(self, call: Call, error: BaseException) -> None:
        with self._changed:
            if self._error is None and not self._is_closed:
                if isinstance(call.argument, tuple):
                    _add_note(error, f"Input row: {call.argument!r:.500}")
                self._error = error
                self._changed.notify()
                self._caller.on_failure()

    async def _result_of(self, argument: Any) -> Any:
        settings = self._settings
        attempts, backoff = 0, settings.backoff_ms / 1000
        while True:
            attempts += 1
            try:
                return await self._attempt(argument)
            except Exception as error:
                if attempts > settings.retries or not isinstance(error, (settings.retry_on, TimeoutError)):
                    if settings.on_error:
                        return await self._completed(settings.on_error(self._caller.convert_argument(argument), error))
                    if attempts > 1:
                        _add_note(error, f"The call failed {attempts} times.")
                    raise
            await asyncio.sleep(backoff)
            backoff = max(backoff, min(2 * backoff, _LONGEST_BACKOFF_SECONDS))

    async def _attempt(self, argument: Any) -> Any:
        converted, timeout_ms = self._caller.convert_argument(argument), self._settings.timeout_ms
        if timeout_ms is None:
            return await self._call(argument, converted)
        try:
            async with asyncio.timeout(timeout_ms / 1000) as timeout:
                return await self._call(argument, converted)
        except TimeoutError:
            if timeout.expired():
                raise TimeoutError(f"the call did not return within its timeout of {timeout_ms} ms") from None
            raise

    async def _call(self, argument: Any, converted: Any) -> Any:
        if self._threads is None:
            with self._caller.calling(argument):
                return await self._completed(self._function(converted))

        def call() -> Any:
            with self._caller.calling(argument):
                result = self._function(converted)
            return result if _is_unfinished(result) else self._caller.convert_result(result)

        result = await self._threads.run(call)
        return await self._completed(result) if _is_unfinished(result) else result  # as from `lambda row: fetch(row.url)`

    async def _completed(self, result: Any) -> Any:
        if inspect.isawaitable(result):
            result = await result
        if inspect.isasyncgen(result):
            result = [defensive_copy(each) async for each in result]
        return self._caller.convert_result(result)


def _is_unfinished(result: Any) -> bool:
    return inspect.isawaitable(result) or inspect.isasyncgen(result)
