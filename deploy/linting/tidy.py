"""clang-tidy for added lines. It takes seconds a file, so .ci/tidy-passed remembers which contents have passed:

line := digest " " path       the digest is of the file and of .clang-tidy
"""

import concurrent.futures
import hashlib
import json
import os
import pathlib
import re
import subprocess

from . import commands
from .changes import Change

PASSED = pathlib.Path(".ci/tidy-passed")
NO_CODE = re.compile(r"\s*(//.*|#include .*)?")  # none of the checks has anything to say of such a line


def entry_of(path: str) -> str:
    digest = hashlib.sha256(pathlib.Path(".clang-tidy").read_bytes() + pathlib.Path(path).read_bytes())
    return f"{digest.hexdigest()[:16]} {path}"


def path_of(entry: str) -> str:
    return entry.partition(" ")[2]


def still_passed() -> set[str]:
    """The entries of the files that are as they were when they passed."""
    entries = PASSED.read_text(encoding="utf-8").splitlines() if PASSED.exists() else []
    return {entry for entry in entries if os.path.exists(path := path_of(entry)) and entry == entry_of(path)}


def included_as(header: str) -> set[str]:
    """The ends of the paths by which a header may be included: runtime/actors/task/attempt.hpp is weir/actors/attempt.hpp."""
    path = pathlib.PurePath(header)
    return {header, header.removeprefix("tests/"), *(f"weir/{layer}/{path.name}" for layer in path.parts[:2])}


def plan_runs(changes: list[Change]) -> dict[str, list[Change]]:
    """The files that clang-tidy is run on, each with the changes that the run checks. A header goes with a source that includes it."""
    runs = {change.path: [change] for change in changes if change.path.endswith(".cpp")}
    includes = {path: set(re.findall(r'#include [<"](.*)[>"]', pathlib.Path(path).read_text(encoding="utf-8"))) for path in runs}
    for header in (change for change in changes if change.path.endswith(".hpp")):
        source = next((path for path, included in includes.items() if included & included_as(header.path)), header.path)
        runs.setdefault(source, []).append(header)
    return runs


def run(path: str, changes: list[Change], options: list[str]) -> bool:
    lines = [{"name": name, "lines": change.ranges} for change in changes for name in included_as(change.path)]
    command = ["clang-tidy-22", "--quiet", "--warnings-as-errors=*", f"--line-filter={json.dumps(lines)}", path, "--", *options]
    command += ["-include", str(pathlib.Path(__file__).with_name("capnp_before_1.h"))]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        print(done.stdout or done.stderr, end="", flush=True)
    return done.returncode == 0


def check(changes: list[Change]) -> bool:
    changes = [change for change in changes if not all(NO_CODE.fullmatch(line) for line in change.added_lines())]
    entries = {change.path: entry_of(change.path) for change in changes}
    known = still_passed()
    runs = plan_runs([change for change in changes if entries[change.path] not in known])
    sources = commands.of_sources() if runs else {}
    with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("WEIR_JOBS") or os.cpu_count() or 1)) as pool:
        started = {pool.submit(run, path, checked, commands.of_file(path, sources)): path for path, checked in runs.items()}
        for count, future in enumerate(concurrent.futures.as_completed(started), 1):
            print(f"[{count}/{len(runs)}] clang-tidy {started[future]}", flush=True)
            if future.result():
                known.update(entries[change.path] for change in runs[started[future]])
                PASSED.write_text("".join(f"{entry}\n" for entry in sorted(known, key=path_of)), encoding="utf-8")
    return known.issuperset(entries.values())
