"""The handle of a job that a program has started, and the iterator over its results."""

import enum
import time
import uuid
from collections.abc import Callable, Iterator
from typing import Any, ClassVar, Protocol, Self

from weir._flink.api import Api


class JobStatus(enum.Enum):
    CREATED, RUNNING, FAILING, FAILED, CANCELLING, CANCELED, FINISHED, RESTARTING, SUSPENDED, RECONCILING = range(10)

    def is_globally_terminal_state(self) -> bool:
        return self.name in ("FAILED", "CANCELED", "FINISHED")

    def is_terminal_state(self) -> bool:
        return self.is_globally_terminal_state() or self.name == "SUSPENDED"


class Execution(Protocol):
    def status(self) -> JobStatus: ...

    def wait(self, seconds: float | None = None) -> None:
        """Raises JobFailed or TimeoutError."""

    def cancel(self) -> None: ...


class CloseableIterator(Iterator[Any]):
    def __init__(self, results: Iterator[Any], close: Callable[[], None] = lambda: None) -> None:
        self._results, self.close = results, close

    def __next__(self) -> Any:
        return next(self._results)

    next = __next__

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class JobID(str):
    """32 hexadecimal digits."""


class CompletableFuture(Api):
    def __init__(self, result: Callable[[], Any], done: Callable[[], bool] = lambda: True) -> None:
        self.result, self.done = result, done

    def cancelled(self) -> bool:
        return False

    def exception(self) -> Exception | None:
        try:
            if self.done():
                self.result()
        except Exception as error:
            return error
        return None


class JobExecutionResult(Api):
    def __init__(self, job_id: JobID, runtime_ms: int) -> None:
        self._job_id, self._runtime_ms = job_id, runtime_ms

    def get_job_id(self) -> JobID:
        return self._job_id

    def get_net_runtime(self) -> int:
        return self._runtime_ms

    def get_all_accumulator_results(self) -> dict[str, Any]:
        return {}  # functions in Python cannot register any

    def get_accumulator_result(self, accumulator_name: str) -> None:
        return None

    def __str__(self) -> str:
        return f"Program execution finished\nJob with JobID {self._job_id} has finished.\nJob Runtime: {self._runtime_ms} ms\n"


class JobClient(Api):
    _alternatives: ClassVar = dict.fromkeys(
        ("stop_with_savepoint", "trigger_savepoint"), "use `weir run --savepoint DIR`, or `weir savepoint`"
    )

    def __init__(self, execution: Execution) -> None:
        self._execution, self._id, self._start = execution, JobID(uuid.uuid4().hex), time.monotonic()

    def get_job_id(self) -> JobID:
        return self._id

    def get_job_status(self) -> CompletableFuture:
        status = self._execution.status()
        return CompletableFuture(lambda: status)

    def cancel(self) -> CompletableFuture:
        self._execution.cancel()
        return CompletableFuture(lambda: None)

    def get_accumulators(self) -> CompletableFuture:
        return CompletableFuture(dict)

    def get_job_execution_result(self) -> CompletableFuture:
        def result() -> JobExecutionResult:
            self._execution.wait()
            return JobExecutionResult(self._id, round(1000 * (time.monotonic() - self._start)))

        return CompletableFuture(result, lambda: self._execution.status().is_terminal_state())
