"""The process for the functions of CREATE FUNCTION ... LANGUAGE PYTHON. See runtime/shell/code/script_code.hpp."""

import logging
import os
import pathlib
import shutil
import sys
import tempfile
import zipfile
from typing import Any

from weir._processes import host
from weir._udf.flink_modules import FlinkModules
from weir._wire import Reader
from weir.errors import PipelineError


def _message(data: bytes | memoryview) -> Reader:
    return Reader(int.from_bytes(data[:8], "little"), bytearray(data[16:]))


def _store(tree: Reader, folder: pathlib.Path) -> pathlib.Path:
    """Returns the stored file or directory."""
    while not tree.at_end():
        file = (folder / tree.text()).resolve()
        if not file.is_relative_to(folder):
            raise PipelineError("the job's bundle is damaged")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(tree.take())
    return next(folder.iterdir(), folder)


def _extracted(archive: pathlib.Path, folder: pathlib.Path) -> pathlib.Path:
    shutil.unpack_archive(archive, folder, "zip" if zipfile.is_zipfile(archive) else None)
    return folder


def _set_up(setup: Reader, scratch: pathlib.Path) -> dict[str, Any]:
    installed = [os.path.abspath(each) for each in setup.text().split(":") if each]
    paths = []
    while not setup.at_end():
        use, name = setup.text(), setup.text()
        root = _store(_message(setup.take()), pathlib.Path(tempfile.mkdtemp(dir=scratch)))
        if use == "extract":
            _extracted(root, scratch / (name.partition("#")[2] or root.name))
            os.chdir(scratch)
        elif root.suffix in (".zip", ".whl", ".egg") and root.is_file():
            paths.append(_extracted(root, root.with_suffix(".extracted")))
        else:
            paths += [root, root.parent] if root.is_dir() and not (root / "__init__.py").exists() else [root.parent, root]
    sys.path[:0] = [*map(str, paths), *installed]
    return {}


def main() -> None:
    os.dup2(2, 1)  # standard output has the job's results
    logging.basicConfig(level=logging.INFO)
    sys.meta_path.insert(0, FlinkModules())
    with tempfile.TemporaryDirectory(prefix="weir-python-" + os.environ.get("WEIR_WORKER_TAG", ""), ignore_cleanup_errors=True) as scratch:
        host.main(lambda setup: _set_up(_message(setup), pathlib.Path(scratch).resolve()))
