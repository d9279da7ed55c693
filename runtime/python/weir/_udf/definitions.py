"""Derives a function's properties (runtime/sql/user_functions/user_functions.hpp) from its declaration or its annotations."""

import dataclasses
import inspect
import re
import typing
from typing import Any

from weir._calling.inference import ITERATORS, return_annotation, returned_columns
from weir._sql import quoting
from weir._sql.script import Definition, Function, Needs
from weir._udf.flink_types import row_of, sql_of
from weir.errors import PipelineError
from weir.sql_functions import SqlFunction

_numbers: dict[tuple[int, ...], int] = {}  # by identity, so that two queries can define the same function


def is_function(value: Any) -> bool:
    return callable(value) or hasattr(type(value), "create_accumulator") or (hasattr(type(value), "eval") and not hasattr(value, "columns"))


def own_method(function: Any, name: str) -> Any:
    """None if the object lacks the method, or only inherits the placeholder of PyFlink's base class."""
    method = getattr(function, name, None)
    return method if inspect.isroutine(method) and method.__module__ != "pyflink.table.udf" else None


def _from_pyflink(wrapper: Any) -> SqlFunction:
    fields = vars(wrapper)
    kind = "table" if "_result_types" in fields else "aggregate" if "_accumulator_type" in fields else "scalar"
    result = fields.get("_result_types", fields.get("_result_type"))
    return SqlFunction(
        wrapper._func, kind, wrapper._input_types, result, wrapper._deterministic, wrapper._func_type, fields.get("_accumulator_type")
    )


def _kind_of(function: Any) -> str:
    if hasattr(function, "create_accumulator"):
        return "aggregate"
    body = getattr(function, "eval", function)
    return "table" if inspect.isgeneratorfunction(body) or typing.get_origin(return_annotation(body)) in ITERATORS else "scalar"


def declared(value: Any) -> SqlFunction:
    if not is_function(value):
        raise PipelineError(f"it is {type(value).__name__}, not a function")
    if hasattr(value, "_func_type"):
        value = _from_pyflink(value)
    function = value.function if isinstance(value, SqlFunction) else value
    function = function() if isinstance(function, type) else function
    if hasattr(function, "emit_value"):
        raise PipelineError("SQL cannot call a table aggregate function")
    return dataclasses.replace(value, function=function) if isinstance(value, SqlFunction) else SqlFunction(function, _kind_of(function))


def _as_row(types: Any) -> str:
    listed = isinstance(types, list | tuple)
    if not listed and re.match(r"(?i)\s*ROW\b", sql_of(types)):
        return sql_of(types)
    return row_of((f"f{number}", each) for number, each in enumerate(types if listed else [types]))


def _given_or_reported(given: Any, function: Any, method: str) -> Any:
    return own_method(function, method)() if given is None and own_method(function, method) else given


def _result_of(declaration: SqlFunction) -> str:
    function = declaration.function
    body = getattr(function, "get_value" if declaration.kind == "aggregate" else "eval", function)
    if (given := _given_or_reported(declaration.result_type, function, "get_result_type")) is not None:
        return _as_row(given) if declaration.kind == "table" else sql_of(given)
    if return_annotation(body) in (None, Any):
        raise PipelineError("annotate its return type, or declare it, as in udf(function, result_type=float)")
    return row_of(returned_columns(body, many=True).items()) if declaration.kind == "table" else sql_of(return_annotation(body))


def properties_of(declaration: SqlFunction) -> dict[str, str]:
    function = declaration.function
    properties = {"kind": declaration.kind, "returns": _result_of(declaration)}
    flags = {"deterministic": _given_or_reported(declaration.deterministic, function, "is_deterministic") in (None, True)}
    if declaration.input_types not in (None, [], ()):
        types = declaration.input_types
        properties["takes"] = _as_row([types] if type(types) is str else types)
    if declaration.kind == "aggregate" and declaration.func_type == "pandas":
        properties["accumulator"] = "pickled rows"
        flags["merges"] = True
    elif declaration.kind == "aggregate":
        type_ = _given_or_reported(declaration.accumulator_type, function, "get_accumulator_type")
        properties["accumulator"] = "pickled " + ("object" if type_ is None else sql_of(type_))
        flags |= {"retracts": own_method(function, "retract") is not None, "merges": own_method(function, "merge") is not None}
    return properties | {name: str(value).lower() for name, value in flags.items()}


def needs_of(name: str, value: Any) -> Needs:
    """The definitions that let the SQL of a job call a function by this name."""
    try:
        properties = properties_of(declared(value))
    except PipelineError as error:
        raise PipelineError(f"the function '{name}': {error}") from None
    owner = (value.__self__, value.__func__) if inspect.ismethod(value) else (value,)  # a bound method is a new object each time
    code = Definition(f"weir$function{_numbers.setdefault(tuple(map(id, owner)), len(_numbers))}", code=Function(value, [], "sql"))
    options = ", ".join(f"'{key}' = {quoting.text(text)}" for key, text in properties.items())
    create = f"CREATE TEMPORARY SYSTEM FUNCTION {quoting.name(name)} AS '{code.name}' LANGUAGE PYTHON WITH ({options})"
    return code, Definition(f"{name.lower()}()", create)
