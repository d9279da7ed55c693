"""Copies the shared libraries that an installation needs into it, so that it runs from any directory of another machine.

`auditwheel repair` would rename them, and a C++ job that a node loads would then get second copies of spdlog and Cap'n Proto. The names
cannot collide with the libraries of other wheels, because the engine is never loaded into Python's process.
"""

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

# What the manylinux standard lets a program expect of every system.
SYSTEM_LIBRARIES = re.compile(r"(ld-linux.*|lib(c|m|dl|rt|pthread|resolv|z|gcc_s|stdc\+\+))\.so\b")


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


def needed_by(file: Path) -> set[Path]:
    """Includes indirect dependencies."""
    listing = output_of("ldd", file)
    if missing := re.findall(r"(\S+) => not found", listing):
        sys.exit(f"deploy/release: {file.name} needs libraries that are not installed: {', '.join(missing)}")
    return {Path(path) for name, path in re.findall(r"(\S+) => (.+) \(0x", listing) if not SYSTEM_LIBRARIES.match(name)}


def bundle_libraries(prefix: Path) -> list[Path]:
    """Returns the original paths of the libraries."""
    folder = prefix / "lib/weir"
    # libmariadb loads its authentication methods at run time; see connectors/mysql/connection.cpp.
    shutil.copytree(output_of("mariadb_config", "--plugindir").strip(), folder / "mariadb-plugins")
    own = [prefix / "bin/weir", *folder.rglob("*.so")]
    libraries = sorted({library for file in own for library in needed_by(file) if not (folder / library.name).exists()})
    output_of("strip", "--strip-unneeded", *own)
    for file in [*own, *(Path(shutil.copy(library, folder)) for library in libraries)]:
        # Unlike RUNPATH, RPATH takes precedence over LD_LIBRARY_PATH, in which environments such as Conda have other versions.
        output_of("patchelf", "--force-rpath", "--set-rpath", f"$ORIGIN/{os.path.relpath(folder, file.parent)}", file)
    return libraries
