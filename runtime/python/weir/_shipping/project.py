"""Selects the files that a submitted job ships. _shipping/project_copy.py makes them available on a node."""

import collections
import contextlib
import fnmatch
import glob
import itertools
import os
import re
import sys
import tempfile
import warnings
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import NamedTuple

from weir._shipping.own_modules import has_distributions, import_root, own_modules, uninstalled_modules
from weir.errors import PipelineError

_MAX_BYTES = 200 << 20  # as for the code of a SQL script; a node accepts bundles of 256 MiB
_MAX_FOUND_BYTES, _MAX_FOUND_FILES = 32 << 20, 10_000  # of the files that the job has neither imported nor named
_ROOT_MARKERS = ("pyproject.toml", "setup.py", ".weirignore")
_EXCLUDED_NAMES = (
    *(".*", "__pycache__", "*.pyc", "*.so", "*.egg-info", "*.dist-info", "node_modules", "site-packages", "CVS", "*.log", "*.ipynb"),
    *("*.env", "*.pem", "*.key", "*.p12", "*.pfx", "*.jks", "*.keytab", "*.token", "id_rsa", "id_ecdsa", "id_ed25519"),
)
# These mark a directory as a virtual environment, a cache, a build tree, or stored state.
_EXCLUDING_MARKERS = ("pyvenv.cfg", "conda-meta", "CACHEDIR.TAG", "CMakeCache.txt", "data.mdb")


class Project(NamedTuple):
    """All paths are absolute, and those of the submitting machine."""

    files: dict[str, bytes]
    modules: dict[str, str]  # the files of the imported modules
    search_path: list[str]
    working_folder: str


def _is_shared(folder: Path) -> bool:
    """True for a directory that holds much else besides a project."""
    return Path(os.path.expanduser("~")).is_relative_to(folder) or str(folder) in ("/tmp", tempfile.gettempdir())


def _root_of(job_folder: Path) -> Path:
    candidates = itertools.takewhile(lambda folder: not _is_shared(folder), (job_folder, *job_folder.parents))
    return next((folder for folder in candidates if any(os.path.exists(folder / name) for name in _ROOT_MARKERS)), job_folder)


class _Search:
    """Lists the files below directories, without the excluded ones."""

    def __init__(self, root: Path, excluded: set[Path]) -> None:
        self._root, self._excluded = root, excluded
        ignore_file = root / ".weirignore"
        lines = map(str.strip, ignore_file.read_text("utf-8-sig").splitlines() if ignore_file.is_file() else [])
        patterns = [*_EXCLUDED_NAMES, *(line.rstrip("/") for line in lines if line and not line.startswith("#"))]
        self._names = re.compile("|".join(fnmatch.translate(each.removeprefix("**/")) for each in patterns))
        self._paths = [each.lstrip("/") for each in patterns if "/" in each]

    def files_in(self, folders: Iterable[Path]) -> Iterator[Path]:
        """Searches breadth first, so that a limit on the number of files cuts off the deepest."""
        pending = collections.deque(dict.fromkeys(folders))
        seen = set(pending)
        while pending:
            folder = pending.popleft()
            has_only_code = _is_shared(folder)
            for path in sorted(folder.glob("*")):
                if path in seen or self._is_ignored(path) or not os.access(path, os.R_OK):
                    continue
                if has_only_code and path.suffix != ".py" and not os.path.exists(path / "__init__.py"):
                    continue
                if path.is_file():
                    yield path
                elif path.is_dir() and self._is_part_of_project(path):
                    pending.append(path)

    def _is_ignored(self, path: Path) -> bool:
        return bool(self._names.match(path.name)) or any(fnmatch.fnmatch(os.path.relpath(path, self._root), each) for each in self._paths)

    def _is_part_of_project(self, folder: Path) -> bool:
        is_cycle = folder.is_symlink() and any(parent.resolve().is_relative_to(folder.resolve()) for parent in folder.parents)
        is_marked = any(os.path.exists(folder / name) for name in _EXCLUDING_MARKERS) or has_distributions(str(folder))
        is_node_data = all(os.path.exists(folder / name) for name in ("identity", "bundles"))
        return not (is_cycle or is_node_data or is_marked or folder in self._excluded)


def _named_files(patterns: Sequence[str | os.PathLike[str]], job_folder: Path, search: _Search) -> Iterator[Path]:
    for pattern in [os.fspath(each) for each in patterns]:
        matches = [pattern] if (job_folder / pattern).exists() else glob.glob(pattern, root_dir=job_folder, recursive=True)
        if not matches:
            raise PipelineError(f"an entry of `files` matches no file: {job_folder / pattern}")
        for path in (Path(os.path.abspath(job_folder / match)) for match in matches):
            yield from search.files_in([path]) if path.is_dir() else [path]


def _read_within_limits(found: Iterator[Path], room_bytes: int) -> dict[str, bytes]:
    """Prefers code, and then small files. A job need not use the others, so leaving them out is not an error."""
    advice = "name the files that functions need in weir.main(files=[...]), and the others in .weirignore"
    sizes, contents, omitted = {}, {}, []
    for path in itertools.islice(found, _MAX_FOUND_FILES):
        with contextlib.suppress(FileNotFoundError):
            sizes[path] = path.stat().st_size
    if beyond := next(found, None):
        warnings.warn(f"the project has more than {_MAX_FOUND_FILES} files, so {beyond} and others are not shipped; {advice}", stacklevel=1)
    for path in sorted(sizes, key=lambda path: (path.suffix != ".py", sizes[path])):
        if sizes[path] > room_bytes:
            omitted.append(str(path))
            continue
        room_bytes -= sizes[path]
        with contextlib.suppress(FileNotFoundError):
            contents[str(path)] = path.read_bytes()
    if omitted:
        listed = ", ".join(omitted[-3:]) + (f" and {len(omitted) - 3} more" if len(omitted) > 3 else "")
        warnings.warn(f"the project exceeds {_MAX_FOUND_BYTES >> 20} MiB, so these files are not shipped: {listed}; {advice}", stacklevel=1)
    return contents


def collect(job_file: str, script: str, named: Sequence[str | os.PathLike[str]]) -> Project:
    """Raises PipelineError."""
    job_folder, modules = Path(job_file).parent, own_modules()
    root = _root_of(job_folder)
    packages = {name: Path(import_root(name, file), name.partition(".")[0]) for name, file in uninstalled_modules().items()}
    compiled = {folder for name, folder in packages.items() if name not in modules}  # a copy would hide the package that the node has
    tables = {Path(os.path.abspath(path)) for path in re.findall(r"'(?:path|table-path|warehouse)' = '(?:file://)?([^']+)'", script)}
    search = _Search(root, compiled | tables)

    required = {*filter(Path.is_file, map(Path, modules.values())), *_named_files(named, job_folder, search)}
    room_bytes = _MAX_BYTES - sum(path.stat().st_size for path in required)
    if room_bytes < 0:
        largest = max(required, key=os.path.getsize)
        raise PipelineError(f"the files of a job must not exceed {_MAX_BYTES >> 20} MiB; put the largest on shared storage: {largest}")
    # A module that is in no package brings its directory.
    homes = sorted({packages[name] if packages[name].is_dir() else Path(file).parent for name, file in modules.items()})
    folders = [job_folder, root, *(folder for folder in homes if not has_distributions(str(folder)))]
    found = (path for path in search.files_in(folders) if path not in required and str(path) != job_file)
    files = {str(path): path.read_bytes() for path in sorted(required)} | _read_within_limits(found, min(room_bytes, _MAX_FOUND_BYTES))
    search_path = dict.fromkeys([*map(os.path.abspath, sys.path), *(str(packages[name].parent) for name in modules)])
    shipped_modules = {name: file for name, file in modules.items() if file in files}
    return Project(files, shipped_modules, list(search_path), os.getcwd())
