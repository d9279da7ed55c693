"""User-defined functions. They are declared to the engine as the functions of weir.sql() are."""

import dataclasses
import functools
import pickle
from typing import Any, Self

from weir._flink.table import types
from weir._flink.table.expression import Expression, applied
from weir._flink.table.session import Session, hidden_name
from weir._sql import quoting
from weir._sql.script import Definition, Function
from weir._udf import flink_modules
from weir._udf.definitions import own_method, properties_of
from weir.errors import PipelineError
from weir.sql_functions import SqlFunction


class UserDefinedFunction(flink_modules.UserDefinedFunction):
    pass


class ScalarFunction(UserDefinedFunction):
    pass


class AsyncScalarFunction(UserDefinedFunction):
    pass


class TableFunction(UserDefinedFunction):
    pass


class ImperativeAggregateFunction(UserDefinedFunction):
    pass


class AggregateFunction(ImperativeAggregateFunction):
    pass


class TableAggregateFunction(ImperativeAggregateFunction):
    pass


class _Emitting:
    """Makes a table aggregate function an aggregate function that returns a list of rows."""

    def __init__(self, function: Any) -> None:
        self._function = function

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_") or name == "emit_value":
            raise AttributeError(name)
        return getattr(self._function, name)

    def create_accumulator(self) -> Any:
        return self._function.create_accumulator()

    def get_value(self, accumulator: Any) -> list[Any]:
        rows = self._function.emit_value(accumulator) or ()
        return [row if isinstance(row, tuple) or hasattr(row, "get_row_kind") else (row,) for row in rows]


def _thawed(_: object, frozen: bytes) -> Any:
    return pickle.loads(frozen)


class _Frozen:
    """PyFlink copies a function when it is first used, so later changes to its variables do not reach the job.

    The function itself is pickled too, since the bundle must know its modules and classes.
    """

    def __init__(self, declaration: SqlFunction) -> None:
        from weir._shipping import function_pickler

        self._declaration = declaration
        try:
            self._frozen = function_pickler.dumps(declaration)
        except Exception as error:
            raise PipelineError(f"cannot copy a function to the processes that run it: {error}; create that object in open()") from None

    def __reduce__(self) -> tuple[Any, ...]:
        return _thawed, (self._declaration, self._frozen)


@dataclasses.dataclass(frozen=True, eq=False)
class Declared:
    """A function in the state of its first use."""

    declaration: SqlFunction
    code: Definition

    def define(self, session: Session, path: str, kind: str = "TEMPORARY SYSTEM") -> None:
        """`path` is quoted."""
        options = ", ".join(f"'{key}' = {quoting.text(text)}" for key, text in properties_of(self.declaration).items())
        session.add([self.code])
        session.define(f"CREATE {kind} FUNCTION {path} AS '{self.code.name}' LANGUAGE PYTHON WITH ({options})")

    def name_in(self, session: Session) -> str:
        """The name by which the Table API calls it."""
        name = quoting.name(self.code.name + "$call")
        if not any(name in each.sql for each in session.needs):
            self.define(session, name)
        return name


class FunctionWrapper:
    """The result of udf() and its siblings. Calling it gives an expression."""

    def __init__(self, declaration: SqlFunction) -> None:
        if isinstance(declaration.function, type):
            raise TypeError(f"pass an instance of {declaration.function.__name__}, not the class")
        self._declaration = dataclasses.replace(declaration, _in_program=True)
        self._func = declaration.function
        self._alias_names: tuple[str, ...] = ()
        self._forms: dict[bool, Declared] = {}

    def __call__(self, *args: Any) -> Expression:
        return applied("", *args, kind="function", value=self._declared())

    def __getstate__(self) -> dict[str, Any]:
        return vars(self) | {"_forms": {}}  # another function may refer to this one

    def alias(self, *alias_names: str) -> Self:
        self._alias_names = alias_names
        return self

    def _declared(self, *, takes_row: bool = False) -> Declared:
        if takes_row not in self._forms:
            declaration = dataclasses.replace(self._declaration, input_types=None) if takes_row else self._declaration
            code = Definition(hidden_name("function"), code=Function(_Frozen(declaration), [], "sql"))
            self._forms[takes_row] = Declared(declaration, code)
        return self._forms[takes_row]


def _listed(given: Any) -> list[str] | None:
    if given is None:
        return None
    listed = given.field_types() if isinstance(given, types.RowType) else [given] if isinstance(given, str | types.DataType) else given
    return [types.sql_of(each) for each in listed]


def udf(
    f: Any = None,
    input_types: Any = None,
    result_type: Any = None,
    deterministic: bool | None = None,
    name: str | None = None,
    func_type: str = "general",
    udf_type: str | None = None,
) -> Any:
    if f is None:
        return functools.partial(
            udf, input_types=input_types, result_type=result_type, deterministic=deterministic, func_type=udf_type or func_type
        )
    return FunctionWrapper(SqlFunction(f, "scalar", _listed(input_types), types.sql_of(result_type), deterministic, udf_type or func_type))


def udtf(
    f: Any = None, input_types: Any = None, result_types: Any = None, deterministic: bool | None = None, name: str | None = None
) -> Any:
    if f is None:
        return functools.partial(udtf, input_types=input_types, result_types=result_types, deterministic=deterministic)
    results = result_types if isinstance(result_types, str) else _listed(result_types)
    return FunctionWrapper(SqlFunction(f, "table", _listed(input_types), results, deterministic))


def _aggregate(
    f: Any = None,
    input_types: Any = None,
    result_type: Any = None,
    accumulator_type: Any = None,
    deterministic: bool | None = None,
    name: str | None = None,
    func_type: str = "general",
    *,
    emits_rows: bool,
) -> Any:
    if f is None:
        return lambda f: _aggregate(f, input_types, result_type, accumulator_type, deterministic, name, func_type, emits_rows=emits_rows)
    result = types.sql_of(f.get_result_type() if result_type is None else result_type)
    if accumulator_type is None and own_method(f, "get_accumulator_type"):
        accumulator_type = f.get_accumulator_type()
    if emits_rows:
        is_row = result.upper().lstrip().startswith("ROW")
        f, result = _Emitting(f), f"ARRAY<{result if is_row else f'ROW<f0 {result}>'}>"
    accumulator = None if accumulator_type is None else types.sql_of(accumulator_type)
    declaration = SqlFunction(f, "aggregate", _listed(input_types), result, deterministic, func_type, accumulator)
    return FunctionWrapper(declaration)


udaf = functools.partial(_aggregate, emits_rows=False)
udtaf = functools.partial(_aggregate, emits_rows=True)


def wrapper_of(function: Any) -> FunctionWrapper:
    """An aggregate function may be registered without a decorator."""
    if isinstance(function, ImperativeAggregateFunction):
        function = _aggregate(function, emits_rows=isinstance(function, TableAggregateFunction))
    if not isinstance(function, FunctionWrapper):
        raise TypeError(f"declare the function with udf(), udtf() or udaf(), but it is {function!r}")
    return function
