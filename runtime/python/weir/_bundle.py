"""Serializes a job's functions for the processes that run them.

    bundle := JSON, a newline, three pickles: the functions, the classes of __main__, the configuration of logging

The JSON holds the versions to check before unpickling, the sources of the user's own modules, and the source lines for tracebacks.
Everything that the job's file or notebook defines is pickled by value.
"""

import contextlib
import functools
import importlib
import importlib.abc
import importlib.util
import io
import json
import linecache
import marshal
import os
import pickle
import re
import site
import sys
import sysconfig
import types
from typing import Any, NewType

from weir import _logging
from weir.column_types import is_alias
from weir.errors import PipelineError

_FORMAT = 2
_PYTHON = f"{sys.version_info.major}.{sys.version_info.minor}"


def _own_modules() -> dict[str, str]:
    """The files of the imported modules that are not installed, by module name."""
    folders = [sysconfig.get_path("stdlib"), *site.getsitepackages(), site.getusersitepackages(), os.path.dirname(__file__)]
    installed = tuple(folder + os.sep for folder in folders)
    files = {name: getattr(module, "__dict__", {}).get("__file__") for name, module in list(sys.modules.items()) if name != "__main__"}
    own = {name: file for name, file in files.items() if isinstance(file, str) and not file.startswith(installed)}
    foreign = {name.partition(".")[0] for name, file in own.items() if not file.endswith(".py") or "site-packages" in file}
    return {name: file for name, file in own.items() if name.partition(".")[0] not in foreign}


def _major(package: str) -> str:
    return str(getattr(sys.modules.get(package), "__version__", "")).partition(".")[0]


def _is_local(function: Any) -> bool:
    return function.__module__ == "__main__" or "<" in getattr(function, "__qualname__", "<")


def _cached(function: Any, parameters: dict[str, Any]) -> Any:
    return functools.lru_cache(**parameters)(function)


def pack(codes: dict[str, Any], *, here: bool) -> bytes:
    """With `here`, the functions run on this machine and import modules from this process's search path."""
    import cloudpickle

    modules: set[str] = set()
    files: set[str] = set()
    classes: list[Any] = []

    class Noting(cloudpickle.Pickler):  # type: ignore[misc]
        def reducer_override(self, value: Any) -> Any:
            if isinstance(value, types.CodeType):  # cloudpickle would drop the file's name
                return marshal.loads, (marshal.dumps(value),)
            if isinstance(value, functools._lru_cache_wrapper) and _is_local(value):  # it would be pickled by name
                return _cached, (value.__wrapped__, value.cache_parameters())
            if isinstance(value, NewType) and _is_local(value):  # likewise
                return NewType, (value.__name__, value.__supertype__)
            if is_alias(value) and value.__module__ == "__main__":  # likewise
                is_recursive = re.search(rf"\b{value.__name__}\b", repr(value.__value__))  # pickle cannot build such a cycle
                alias = functools.partial(value.__class__, type_params=value.__type_params__)
                return alias, (value.__name__, Any if is_recursive else value.__value__)
            if isinstance(value, types.ModuleType):
                modules.add(value.__name__)
            elif isinstance(value, type | types.FunctionType):
                modules.add(str(value.__module__))
                files.add(value.__code__.co_filename if isinstance(value, types.FunctionType) else "")
                if value.__module__ == "__main__" and value.__qualname__.isidentifier():
                    classes.append(value)
            return super().reducer_override(value)

    pickled = io.BytesIO()
    try:
        pickler = Noting(pickled)
        pickler.dump(codes)
        pickler.dump(list(classes))
    except (TypeError, pickle.PicklingError) as error:
        raise PipelineError(f"a function uses an unpicklable object; create it in the open() of a class: {error}") from None
    pickler.dump(_logging.describe())
    own = _own_modules()
    packages = {name.partition(".")[0] for name in modules - own.keys() if name in sys.modules} - {"__main__", "weir"}
    mark = {
        "format": _FORMAT,
        "python": _PYTHON,
        "packages": {name: _major(name) for name in sorted(packages - sys.stdlib_module_names)},
        "path": [os.path.abspath(folder) for folder in sys.path] if here else [],
        "modules": {} if here else own,
        "lines": {file: linecache.getlines(file) for file in sorted(files | set(() if here else own.values()))},
    }
    return json.dumps(mark).encode() + b"\n" + pickled.getvalue()


class _Shipped(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    """Imports the user's own modules from the bundle."""

    def __init__(self, files: dict[str, str], lines: dict[str, list[str]]) -> None:
        self._files, self._lines = files, lines

    def find_spec(self, name: str, path: object = None, target: object = None) -> Any:
        is_package = any(other.startswith(name + ".") for other in self._files) or self._files.get(name, "").endswith("__init__.py")
        return importlib.util.spec_from_loader(name, self, is_package=is_package) if is_package or name in self._files else None

    def exec_module(self, module: types.ModuleType) -> None:
        if file := self._files.get(module.__name__):
            module.__file__ = file
            exec(compile("".join(self._lines[file]), file, "exec"), vars(module))


def _require_packages(packages: dict[str, str]) -> None:
    for name, major in packages.items():
        try:
            importlib.import_module(name)
        except ImportError:
            raise PipelineError(f"the job needs the package {name}; install it for {sys.executable}") from None
        if _major(name) != major:
            raise PipelineError(f"the job was packed with {name} {major}, but {sys.executable} has {name} {_major(name)}")


def unpack(bundle: bytes) -> dict[str, Any]:
    head, _, pickled = bundle.partition(b"\n")
    mark = json.loads(head)
    if mark["format"] > _FORMAT:
        raise PipelineError(f"the job was packed by a newer Weir; upgrade the package weir for {sys.executable}")
    if mark["python"] != _PYTHON:
        raise PipelineError(f"the job was packed by Python {mark['python']}, but {sys.executable} is Python {_PYTHON}")
    sys.path[:0] = mark["path"]
    sys.meta_path.insert(0, _Shipped(mark["modules"], mark["lines"]))
    for file, lines in mark["lines"].items():
        linecache.cache[file] = (0, None, lines, file)
    _require_packages(mark["packages"])
    unpickler = pickle.Unpickler(io.BytesIO(pickled))
    codes: dict[str, Any] = unpickler.load()
    for each in unpickler.load():  # where pickle looks for the classes of weir.Pickled
        setattr(sys.modules["__main__"], each.__qualname__, each)
    with contextlib.suppress(EOFError):  # a bundle of format 1 ends here
        _logging.configure(unpickler.load())
    return codes
