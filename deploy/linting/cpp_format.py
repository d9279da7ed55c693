"""clang-format for added lines."""

import difflib
import pathlib
import subprocess
import sys

from .changes import Change


def not_wholly_formatted(paths: list[str]) -> set[str]:
    """One process checks all files, because starting clang-format takes longer than formatting a file."""
    command = ["clang-format-22", "--dry-run", "--ferror-limit=1", *paths]
    warnings = subprocess.run(command, input="", stderr=subprocess.PIPE, encoding="utf-8", errors="replace", check=True).stderr
    return {line.partition(":")[0] for line in warnings.splitlines()}.intersection(paths)


def check(changes: list[Change], *, fix: bool) -> bool:
    """Shows how the lines should look, or with `fix` writes them so."""
    passed = True
    suspects = not_wholly_formatted([change.path for change in changes])
    for change in (change for change in changes if change.path in suspects):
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
