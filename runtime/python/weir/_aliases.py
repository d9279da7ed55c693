"""Resolves the module names that are fixed outside this package. Add an entry when you move a module that a pickle can refer to."""

import importlib
import importlib.machinery
import sys
import types
from typing import Any

ALIASES = {
    # The engine, which may be of another release, starts these.
    "weir._host": "weir._processes.host",
    "weir._pack": "weir._processes.pack",
    "weir._udf.host": "weir._processes.udf_host",
    # Jobs that were submitted before 0.22 refer to these.
    "weir._bundle": "weir._shipping.bundle",
    "weir._logging": "weir._shipping.loggers",
    "weir._script": "weir._sql.script",
    "weir._window_functions": "weir._calling.window_functions",
    # They also refer to these if a function uses a stream, for example to read its columns.
    "weir._event_time": "weir._steps.event_time",
    "weir._joins": "weir._steps.joins",
    "weir._projection": "weir._sql.projection",
}


class _AliasImporter:
    def find_spec(self: Any, name: str, path: object = None, target: object = None) -> Any:
        return importlib.machinery.ModuleSpec(name, self) if name in ALIASES else None

    def create_module(self, spec: object) -> None:
        """Selects the default, an empty module."""

    def exec_module(self, module: types.ModuleType) -> None:
        """An import returns the entry of sys.modules, so both names lead to one module."""
        sys.modules[module.__name__] = importlib.import_module(ALIASES[module.__name__])


def install() -> None:
    sys.meta_path.append(_AliasImporter())
