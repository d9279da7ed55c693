"""clang-format for added lines."""

import difflib
import pathlib
import subprocess
import sys

from .changes import Change


def check(changes: list[Change], *, fix: bool) -> bool:
    """Shows how the lines should look, or with `fix` writes them so."""
    passed = True
    for change in changes:
        file = pathlib.Path(change.path)
        command = ["clang-format-22", *(f"--lines={first}:{last}" for first, last in change.ranges), change.path]
        wanted = subprocess.run(command, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
        found = file.read_text(encoding="utf-8")
        if wanted == found:
            continue
        if fix:
            file.write_text(wanted, encoding="utf-8")
        else:
            sys.stdout.writelines(difflib.unified_diff(found.splitlines(True), wanted.splitlines(True), change.path, "formatted", n=0))
            passed = False
    return passed
