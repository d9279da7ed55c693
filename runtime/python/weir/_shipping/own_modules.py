"""Tells the user's own modules from installed ones, and observes their imports."""

import functools
import glob
import importlib.abc
import importlib.machinery
import os
import site
import sys
import sysconfig
import types
from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import Any

_PACKAGE = os.path.dirname(os.path.dirname(__file__))
_INSTALLED = tuple(
    folder + os.sep for folder in (sysconfig.get_path("stdlib"), *site.getsitepackages(), site.getusersitepackages(), _PACKAGE)
)


def uninstalled_modules() -> dict[str, str]:
    """The files of the imported modules that are outside the interpreter's directories, by module name."""
    modules = {name: module for name, module in list(sys.modules.items()) if name not in ("__main__", "__mp_main__")}
    files = {name: getattr(module, "__dict__", {}).get("__file__") for name, module in modules.items()}
    return {name: os.path.abspath(file) for name, file in files.items() if isinstance(file, str) and not file.startswith(_INSTALLED)}


def own_modules() -> dict[str, str]:
    """Those of the uninstalled modules whose packages are pure Python, and can therefore be shipped."""
    files = uninstalled_modules()
    foreign = {name.partition(".")[0] for name, file in files.items() if not file.endswith(".py") or "site-packages" in file}
    return {name: file for name, file in files.items() if name.partition(".")[0] not in foreign}


def import_root(name: str, file: str) -> str:
    """The directory of the search path in which a module was found."""
    for _ in range(name.count(".") + 1 + file.endswith(os.sep + "__init__.py")):
        file = os.path.dirname(file)
    return file


@functools.cache
def has_distributions(folder: str) -> bool:
    """True for a target of `pip install`, unless the program is in it too."""
    return folder != os.path.dirname(os.path.abspath(sys.argv[0])) and bool(glob.glob("*.dist-info", root_dir=folder))


def is_third_party(name: str, file: str) -> bool:
    return file.startswith(_INSTALLED) or has_distributions(import_root(name, file))


class ImportObserver(importlib.abc.MetaPathFinder):
    """Runs the code of each selected module within a context manager. It must be first in sys.meta_path."""

    def __init__(self, around: Callable[[types.ModuleType], AbstractContextManager[None]], selects: Callable[[str, str], bool]) -> None:
        """`selects` takes the name and the file of a module."""
        self._around, self._selects = around, selects

    def find_spec(self, name: str, path: Any = None, target: Any = None) -> Any:
        finders = [each for each in sys.meta_path[sys.meta_path.index(self) + 1 :] if hasattr(each, "find_spec")]
        spec: Any = next(filter(None, (each.find_spec(name, path, target) for each in finders)), None)
        if spec and isinstance(spec.loader, importlib.machinery.SourceFileLoader) and self._selects(name, spec.origin):
            loader: Any = spec.loader

            def execute_once(module: types.ModuleType) -> None:
                del loader.exec_module
                with self._around(module):
                    loader.exec_module(module)

            loader.exec_module = execute_once
        return spec
