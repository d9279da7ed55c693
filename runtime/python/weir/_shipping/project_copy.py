"""Makes a shipped project available to the functions on a node.

The files are extracted below a temporary directory, under their original absolute paths. Modules and their resources always come from this
copy. Paths and the working directory keep their meaning, because a function may write to them, and the copy is deleted with the process.
Only an open() for reading that finds no file falls back to the copy.
"""

import atexit
import builtins
import functools
import importlib.abc
import importlib.machinery
import importlib.util
import io
import os
import sys
import tempfile
import types
from pathlib import Path
from typing import Any

from weir import project_files
from weir._shipping.project import Project


class _CopyLoader(importlib.machinery.SourceFileLoader):
    def __init__(self, name: str, copy: str, original: str) -> None:
        super().__init__(name, copy)
        self._original = original

    def exec_module(self, module: types.ModuleType) -> None:
        if os.path.isdir(os.path.dirname(self._original)):  # the node shares the project's directory
            module.__file__ = self._original
        super().exec_module(module)

    def get_data(self, path: str) -> bytes:
        """pkgutil.get_data() derives the path from `__file__`."""
        copy = self.path.removesuffix(self._original) + path
        return super().get_data(copy if os.path.isfile(copy) else path)


class _CopyFinder(importlib.abc.MetaPathFinder):
    """Finds the modules that the program had imported, also those that were not on its search path."""

    def __init__(self, modules: dict[str, str], prefix: str) -> None:
        self._modules, self._prefix = modules, prefix

    def find_spec(self, name: str, path: object = None, target: object = None) -> Any:
        if not (file := self._modules.get(name)):
            return None
        return importlib.util.spec_from_file_location(name, self._prefix + file, loader=_CopyLoader(name, self._prefix + file, file))


def _extract(files: dict[str, bytes]) -> str:
    """Returns the directory, which is read-only, so that no output is written there and lost."""
    folder = tempfile.TemporaryDirectory(prefix="weir-project-" + os.environ.get("WEIR_WORKER_TAG", ""), ignore_cleanup_errors=True)
    atexit.register(folder.cleanup)
    for name, content in files.items():
        copy = Path(folder.name + os.path.abspath(name))
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(content)
        copy.chmod(0o500)
    for inner, _, _ in os.walk(folder.name):
        os.chmod(inner, 0o500)
    return folder.name


def _open_with_fallback(prefix: str, working_folder: str) -> Any:
    plain_open = builtins.open

    def open_file(file: Any, mode: str = "r", *arguments: Any, **options: Any) -> Any:
        try:
            return plain_open(file, mode, *arguments, **options)
        except FileNotFoundError:
            copy = prefix + os.path.normpath(os.path.join(working_folder, os.fsdecode(file)))
            if not set(mode) <= set("rbt") or not os.path.isfile(copy):
                raise
        return plain_open(copy, mode, *arguments, **options)

    return staticmethod(functools.wraps(plain_open)(open_file))  # like a built-in function, it does not bind as a class attribute


def install(project: Project) -> None:
    prefix = _extract(project.files)
    sys.path[:0] = filter(os.path.exists, (prefix + folder for folder in project.search_path))
    sys.meta_path.insert(0, _CopyFinder(project.modules, prefix))
    builtins.open = io.open = _open_with_fallback(prefix, project.working_folder)
    project_files._copy_prefix = prefix
