"""The argument of a function's open(), with the methods of PyFlink's FunctionContext."""

import dataclasses
import struct
from collections.abc import Callable

from weir._wire import Part


class Counter:
    """Also serves as a meter and as a distribution, which are reported by their counts."""

    def __init__(self) -> None:
        self._count = 0

    def inc(self, n: int = 1) -> None:
        self._count += n

    def dec(self, n: int = 1) -> None:
        self._count -= n

    def mark_event(self, value: int = 1) -> None:
        self.inc(value)

    def update(self, value: int) -> None:
        self.inc()

    def get_count(self) -> int:
        return self._count


@dataclasses.dataclass
class MetricGroup:
    _prefix: str = ""
    _counters: dict[str, Counter] = dataclasses.field(default_factory=dict)
    _gauges: dict[str, Callable[[], float]] = dataclasses.field(default_factory=dict)

    def add_group(self, name: str, extra: str | None = None) -> "MetricGroup":
        return MetricGroup(f"{self._prefix}{name}_" + (f"{extra}_" if extra else ""), self._counters, self._gauges)

    def counter(self, name: str) -> Counter:
        return self._counters.setdefault(self._prefix + name, Counter())

    distribution = counter

    def meter(self, name: str, time_span_in_seconds: int = 60) -> Counter:
        return self.counter(name)

    def gauge(self, name: str, obj: Callable[[], float]) -> None:
        self._gauges[self._prefix + name] = obj

    def write(self, parts: list[Part]) -> None:
        parts.append(len(self._counters) + len(self._gauges))
        for name, counter in self._counters.items():
            parts += (name, 1, struct.pack("d", counter.get_count()))
        for name, gauge in self._gauges.items():
            parts += (name, 0, struct.pack("d", gauge() or 0))


@dataclasses.dataclass
class FunctionContext:
    _name: str
    _task: int
    _parallelism: int
    _attempt: int
    _parameters: dict[str, str]
    _metrics: MetricGroup

    def get_metric_group(self) -> MetricGroup:
        return self._metrics

    def get_job_parameter(self, key: str, default_value: str) -> str:
        return self._parameters.get(key, default_value)

    def get_task_name(self) -> str:
        return self._name

    def get_task_name_with_subtasks(self) -> str:
        return f"{self._name} ({self._task + 1}/{self._parallelism})"

    def get_index_of_this_subtask(self) -> int:
        return self._task

    def get_number_of_parallel_subtasks(self) -> int:
        return self._parallelism

    def get_attempt_number(self) -> int:
        return max(0, self._attempt - 1)
