"""Infers the columns that a function returns from its annotation."""

import collections.abc as abc
import functools
import inspect
import typing
from typing import Any

from weir.column_types import Columns, columns_of, type_of, without_none
from weir.errors import PipelineError

ITERATORS = (abc.Iterator, abc.Iterable, abc.Generator, abc.AsyncIterator, abc.AsyncIterable, abc.AsyncGenerator)


def return_annotation(function: Any) -> Any:
    called = inspect.unwrap(getattr(function, "process", function))
    if not inspect.isroutine(called):
        called = inspect.getattr_static(called, "__call__", None)
    annotation = getattr(called, "__annotations__", {}).get("return")
    if isinstance(annotation, str):  # only this annotation is evaluated: the others may name types that exist only for a type checker
        annotation = eval(annotation, called.__globals__, inspect.getclosurevars(called).nonlocals)
    return annotation


def returned_columns(function: Any, *, many: bool = False) -> Columns:
    """The fields of the returned class, or one column with the function's name. With `many`, a list stands for any number of results."""
    while isinstance(function, functools.partial):
        function = function.func
    name = getattr(function, "__name__", type(function).__name__)
    try:
        annotation = without_none(return_annotation(function))
        if typing.get_origin(annotation) in (*ITERATORS, *((list, abc.Sequence) if many else ())):
            annotation = typing.get_args(annotation)[0]
        if annotation is None or annotation is Any:
            return {}
        type_ = type_of(annotation)
    except (PipelineError, NameError) as error:
        raise PipelineError(f"cannot infer columns from the return type of {name}; declare them, as in risk=float: {error}") from None
    return type_.fields if type_.kind == "ROW" else {name: type_}


def declared_columns(function: Any, given: abc.Mapping[str, Any], *, many: bool = False) -> Columns:
    """The columns that are given in the step, or else in the function's decorator, or else in its annotation."""
    columns = columns_of(given or getattr(function, "weir_adds", {}))
    if not columns and getattr(function, "weir_form", "row") == "row":
        columns = returned_columns(function, many=many)
    if not columns:
        raise PipelineError(
            "declare the columns that the function returns, as in @weir.row(risk=float) or map(function, risk=float), "
            "or annotate the return type of a row function"
        )
    return columns
