"""Overlaps and retries the calls of an `async def` function."""

import asyncio
from collections.abc import Iterable
from typing import Any

from weir._udf.context import FunctionContext

_DEFAULT_LIMITS = "10 180000 3 100"  # for an older engine; see runtime/sql/user_functions/code_settings.hpp


class AsyncCalls:
    def __init__(self, function: Any, context: FunctionContext) -> None:
        limits = context.get_job_parameter("weir.async-scalar", _DEFAULT_LIMITS)
        concurrency, self._timeout_ms, self._retries, self._delay_ms = map(int, limits.split())
        self._function, self._permits = function, asyncio.Semaphore(concurrency)

    async def results(self, rows: Iterable[tuple[Any, ...]]) -> list[Any]:
        return await asyncio.gather(*map(self._result, rows))

    async def _result(self, row: tuple[Any, ...]) -> Any:
        try:
            async with self._permits, asyncio.timeout(self._timeout_ms / 1000 or None) as timeout:
                return await self._retried(row)
        except Exception as error:
            if timeout.expired():
                error.add_note(f"The call has no result within 'table.exec.async-scalar.timeout', which is {self._timeout_ms} ms.")
            error.add_note(f"Arguments: {row!r:.500}")
            raise

    async def _retried(self, row: tuple[Any, ...]) -> Any:
        for _ in range(self._retries):
            try:
                return await self._function(*row)
            except Exception:
                await asyncio.sleep(self._delay_ms / 1000)
        return await self._function(*row)
