"""Answers `import pyflink...` with Weir's implementation of the API for functions.

It does so even if apache-flink is installed, so that a function and its stored accumulators work alike on every machine. Any other name
can be imported but not used: a file often has a Table API program beside its functions.
"""

import importlib.abc
import importlib.util
import types
from typing import Any

from weir._udf.context import Counter, FunctionContext, MetricGroup
from weir._udf.flink_types import DataType, DataTypes
from weir._udf.flink_values import ListView, MapView, Row, RowKind
from weir.errors import PipelineError
from weir.sql_functions import udaf, udf, udtf


class UserDefinedFunction:
    def __class_getitem__(cls, parameters: object) -> type:
        return cls

    def open(self, function_context: FunctionContext) -> None:
        pass

    def close(self) -> None:
        pass

    def is_deterministic(self) -> bool:
        return True


_BASES = ("UserDefined", "Scalar", "AsyncScalar", "Table", "Aggregate", "ImperativeAggregate", "TableAggregate")
_IMPLEMENTED: list[Any] = [Counter, DataType, DataTypes, FunctionContext, ListView, MapView, MetricGroup, Row, RowKind, udaf, udf, udtf]
_API = {each.__name__: each for each in _IMPLEMENTED} | {f"{kind}Function": UserDefinedFunction for kind in _BASES} | {"udtaf": udaf}


class _Unavailable(type):
    def __getattr__(cls, name: str) -> Any:
        return _unavailable(name, f"{cls.__name__}.")

    def __call__(cls, *arguments: Any, **named: Any) -> Any:
        raise PipelineError(f"Weir provides only PyFlink's API for functions; call {cls.__name__}() under `if __name__ == '__main__':`")


def _unavailable(name: str, owner: str = "") -> type:
    if name.startswith("_"):
        raise AttributeError(name)
    return _Unavailable(owner + name, (), {})


class FlinkModules(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    def find_spec(self, name: str, path: object = None, target: object = None) -> Any:
        return importlib.util.spec_from_loader(name, self, is_package=True) if name.partition(".")[0] == "pyflink" else None

    def exec_module(self, module: types.ModuleType) -> None:
        # In pyflink.table, `udf` is a module, which `import *` must not put in the decorator's place.
        exported = [name for name in _API if name != "udf" or module.__name__ != "pyflink.table"]
        vars(module).update(_API, __all__=exported, __getattr__=_unavailable)
