"""Concurrent calls of slow functions.

An `async def` function in map, filter or flat_map is called for many rows at once, and its results keep the order of the rows. A
checkpoint stores the rows that have no result yet. Each result is emitted exactly once, but a call may be repeated after a restore.
"""

import dataclasses
import functools
import inspect
from collections.abc import Callable
from typing import Any, TypeVar

from weir._sql import quoting
from weir.errors import PipelineError

F = TypeVar("F")
Errors = type[Exception] | tuple[type[Exception], ...]

_ROW_CALLS = 100  # the default of the C++ API and of Flink
_BATCH_CALLS = 4  # as in a lookup join
_BATCH_ROWS = 1024  # the engine's largest batch
_LARGEST_COUNT = 100_000


@dataclasses.dataclass(frozen=True)
class _Concurrency:
    limit: int
    timeout_ms: int | None = None
    retries: int = 0
    backoff_ms: int = 0
    retry_on: Errors = Exception
    on_error: Callable[[Any, Exception], Any] | None = None
    batch_size: int | None = None


def concurrent(
    limit: int,
    *,
    timeout: quoting.Duration | None = None,
    retries: int = 0,
    backoff: quoting.Duration = "100ms",
    retry_on: Errors = Exception,
    on_error: Callable[[Any, Exception], Any] | None = None,
    batch_size: int | None = None,
) -> Callable[[F], F]:
    """Lets each task run up to `limit` calls of a function or a sink at once. A function that is not async is called on threads.

        @weir.concurrent(50, timeout="10s", retries=3)
        async def country(row: weir.Row) -> str:
            return await locate(row.address)

    `timeout` limits each attempt. An attempt that times out or raises one of `retry_on` is repeated up to `retries` times, after a
    `backoff` that doubles each time. Then the task fails, unless `on_error(argument, error)` returns a result instead. `batch_size` limits
    the rows in a call of a batch function.
    """
    for name, count, least in ("limit", limit, 1), ("retries", retries, 0), ("batch_size", 1 if batch_size is None else batch_size, 1):
        if type(count) is not int or not least <= count <= _LARGEST_COUNT:
            raise PipelineError(f"weir.concurrent: {name} must be an integer from {least} to {_LARGEST_COUNT}, not {count!r}")
    timeout_ms = None if timeout is None else quoting.milliseconds(timeout)
    if timeout_ms is not None and timeout_ms < 1:
        raise PipelineError("weir.concurrent: timeout must be at least 1ms, or None")
    if not all(isinstance(each, type) for each in (retry_on if isinstance(retry_on, tuple) else [retry_on])):
        raise PipelineError("weir.concurrent: retry_on must be an exception class or a tuple of them")
    if on_error is not None and not callable(on_error):
        raise PipelineError("weir.concurrent: on_error must be a function, such as lambda row, error: None")
    settings = _Concurrency(limit, timeout_ms, retries, quoting.milliseconds(backoff), retry_on, on_error, batch_size)

    def declare(function: Any) -> Any:
        if inspect.ismethod(function) or inspect.isbuiltin(function):  # these take no attributes
            function = functools.update_wrapper(functools.partial(function), function)
        function.weir_concurrency = settings
        return function

    return declare


def _is_async(function: Any) -> bool:
    candidates = function, inspect.getattr_static(function, "__call__", None)
    return any(inspect.iscoroutinefunction(each) or inspect.isasyncgenfunction(each) for each in candidates)


def _declared(function: Any, method: str, name: str, default: Any = None) -> Any:
    """Returns what a decorator has declared, on a function, on a class, or on the method that is called."""
    return getattr(function, name, getattr(getattr(function, method, None), name, default))


def _of_step(function: Any, kind: str, form: str) -> tuple[_Concurrency | None, str]:
    """Returns the concurrency of a step, if it has any, and the arguments of PYTHON that declare it."""
    settings: _Concurrency | None = _declared(function, "process" if kind == "process" else "__call__", "weir_concurrency")
    if kind == "process" and (settings or any(_is_async(getattr(function, name, function)) for name in ("process", "on_timer"))):
        raise PipelineError("a function with keyed state cannot be async or concurrent; make the slow calls in a map() before or after it")
    if not settings and not _is_async(function):
        return None, ""
    if inspect.isasyncgenfunction(function) and kind != "flat map":
        raise PipelineError("only a row function in flat_map can yield its results; return the result instead")
    if form not in ("row", "predicate"):
        settings = settings or _Concurrency(_BATCH_CALLS)
        return settings, f", concurrency => {settings.limit}, batch_size => {settings.batch_size or _BATCH_ROWS}"
    settings = settings or _Concurrency(_ROW_CALLS)
    if settings.batch_size:
        raise PipelineError("batch_size applies only to a function that is declared with @weir.batch")
    return settings, f", concurrency => {settings.limit}"
