"""The event loop of a process. All async code of a task runs on it, so a client that open() creates can be used in every call."""

import asyncio
import concurrent.futures
import contextlib
import functools
import queue
import threading
from collections.abc import Awaitable, Callable
from typing import Any

_starting = threading.Lock()


def _run_forever(started: asyncio.AbstractEventLoop) -> None:
    """sys.exit() in a task interrupts the loop. The loop must resume, so that the exception reaches the call that awaits the task."""
    while True:
        with contextlib.suppress(SystemExit, KeyboardInterrupt):
            started.run_forever()


@functools.cache
def _started_loop() -> asyncio.AbstractEventLoop:
    started = asyncio.new_event_loop()
    threading.Thread(target=_run_forever, args=[started], name="weir-event-loop", daemon=True).start()
    return started


def loop() -> asyncio.AbstractEventLoop:
    with _starting:
        return _started_loop()


def wait_for(awaitable: Awaitable[Any]) -> Any:
    """Blocks the calling thread, which must not be the loop's."""

    async def awaited() -> Any:
        return await awaitable

    return asyncio.run_coroutine_threadsafe(awaited(), loop()).result()


class Threads:
    """A pool that grows on demand. Unlike in a ThreadPoolExecutor, a call that never returns delays neither other calls nor the exit."""

    def __init__(self) -> None:
        self._work: queue.SimpleQueue[tuple[Callable[[], Any], concurrent.futures.Future[Any]] | None] = queue.SimpleQueue()
        self._idle = threading.Semaphore(0)

    async def run(self, function: Callable[[], Any]) -> Any:
        future: concurrent.futures.Future[Any] = concurrent.futures.Future()
        future.set_running_or_notify_cancel()
        if not self._idle.acquire(blocking=False):
            threading.Thread(target=self._serve, daemon=True).start()
        self._work.put((function, future))
        result, error = await asyncio.wrap_future(future)  # a future cannot carry every exception, such as StopIteration
        if error is not None:
            raise error
        return result

    def close(self) -> None:
        self._work.put(None)

    def _serve(self) -> None:
        for function, future in iter(self._work.get, None):
            outcome: tuple[Any, BaseException | None]
            try:
                outcome = function(), None
            except BaseException as error:
                outcome = None, error
            self._idle.release()
            future.set_result(outcome)
        self._work.put(None)
