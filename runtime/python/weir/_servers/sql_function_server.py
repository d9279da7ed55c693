"""Serves one instance of a function. The protocol is in operators/rows/user_functions/user_channel.hpp."""

import contextlib
import datetime
import importlib
import inspect
import itertools
import re
import sys
import zoneinfo
from collections.abc import Mapping
from typing import Any

from weir._calling.task_copy import task_copy
from weir._servers.server import Server
from weir._udf.context import FunctionContext, MetricGroup
from weir._udf.definitions import declared, own_method, properties_of
from weir._udf.runners import Runner, runner_of
from weir._wire import InvalidResult, Part, Reader
from weir.column_types import read_fields
from weir.errors import PipelineError

_DESCRIBE, _BIND, _OPEN = range(3)


def _imported(path: str) -> Any:
    module, _, name = path.rpartition(".")
    if not module:
        raise PipelineError(f"name it as 'module.function', not '{path}'")
    try:
        found = importlib.import_module(module)
    except ModuleNotFoundError as error:
        raise PipelineError(
            f"there is no module '{error.name}'; list its file in 'python.files', or install it for {sys.executable}"
        ) from None
    if not hasattr(found, name):
        raise PipelineError(f"the module '{module}' has no function '{name}'")
    return getattr(found, name)


def _zone_named(name: str) -> datetime.tzinfo:
    if not (fixed := re.fullmatch(r"(?:GMT|UTC?|Z)?(?:([+-])(\d\d?):?(\d\d)?)?", name)):
        return zoneinfo.ZoneInfo(name)
    return datetime.timezone(datetime.timedelta(hours=int(fixed[2] or 0), minutes=int(fixed[3] or 0)) * (-1 if fixed[1] == "-" else 1))


def _own_copy(function: Any) -> Any:
    with contextlib.suppress(TypeError):  # it may hold a lock or a connection
        return task_copy(function, deep=True)
    return task_copy(function)


class SqlFunctionServer(Server):
    def __init__(self, name: str, codes: Mapping[str, Any]) -> None:
        try:
            self._declaration = declared(codes[name].call if name in codes else _imported(name))
            self._properties = {} if name in codes else properties_of(self._declaration)
        except PipelineError as error:
            raise InvalidResult(str(error)) from None
        self._function = self._declaration.function
        self._metrics = MetricGroup()
        self._runner: Runner | None = None

    def answer(self, request: Reader) -> list[Part]:
        kind = request.number()
        parts: list[Part] = ["ok"]
        if self._runner:
            results: list[Part] = []
            self._runner.answer(request, results)
            self._metrics.write(parts)
            parts += results
        elif kind == _DESCRIBE:
            parts += itertools.chain(*self._properties.items())
        elif kind == _BIND:
            request.take()
            self._check_arity(request.number())
        elif kind == _OPEN:
            self._open(request)
        return parts

    def _check_arity(self, count: int) -> None:
        accumulate = getattr(self._function, "accumulate", None) if self._declaration.kind == "aggregate" else None
        with contextlib.suppress(ValueError):  # a built-in function may have no signature
            signature = inspect.signature(accumulate or getattr(self._function, "eval", self._function), follow_wrapped=False)
            try:
                signature.bind(*range(count + bool(accumulate)))
            except TypeError as error:
                raise InvalidResult(f"the call does not match its parameters {signature}: {error}") from None

    def _open(self, request: Reader) -> None:
        name, _ = request.text(), request.take()
        types = [type_ for _, type_ in read_fields(request)]
        self._check_arity(len(types) - 1)
        task, parallelism, attempt, zone = request.number(), request.number(), request.number(), _zone_named(request.text())
        texts = (str(part, "utf-8") for part in request.rest())
        context = FunctionContext(name, task, parallelism, attempt, dict(zip(texts, texts, strict=True)), self._metrics)
        self._function = _own_copy(self._function)
        runner = runner_of(self._declaration, self._function, types, zone, context)
        if opening := own_method(self._function, "open"):
            runner.call_hook(opening, *([context] if inspect.signature(opening).parameters else []))
        self._runner = runner

    def close(self) -> None:
        if self._runner:
            with contextlib.closing(self._runner):
                if closing := own_method(self._function, "close"):
                    self._runner.call_hook(closing)
