"""clang-tidy for added lines. It takes seconds a file, so .ci/tidy-passed remembers which contents have passed:

line := digest " " path       the digest is of .clang-tidy and of the file's code without comments, layout and the text of strings

A recorded file can get a finding through a header that it includes, so each run also rechecks a sample, which the commit selects.
"""

import concurrent.futures
import hashlib
import json
import os
import pathlib
import random
import re
import subprocess
import tempfile

from . import commands
from .changes import Change, git

PASSED = pathlib.Path(".ci/tidy-passed")
NO_CODE = re.compile(r"\s*(//.*|#include .*)?")  # none of the checks has anything to say of such a line
TOKEN = re.compile(r"""R"(\w*)\(.*?\)\1"|//[^\n]*|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|\d[\w']*|\w+|\S""", re.DOTALL)
ONLY_IN_MAIN_FILE = re.compile(r"^\s*(using [\w:]+|namespace \w+ = .*);", re.MULTILINE)  # misc-unused-* skips included files
SAMPLED_FILES = 8


def code_of(text: str) -> str:
    """The tokens that the checks depend on, so that rewording a comment or a message needs no new run."""
    tokens = (match[0] for match in TOKEN.finditer(text))
    kept = (token for token in tokens if not token.startswith("//") or "NOLINT" in token)
    return re.sub('"text"( "text")+', '"text"', " ".join('"text"' if token.startswith('"') and len(token) > 4 else token for token in kept))


def entry_of(path: str) -> str:
    code = code_of(pathlib.Path(path).read_text(encoding="utf-8"))
    digest = hashlib.sha256(pathlib.Path(".clang-tidy").read_bytes() + code.encode())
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


def join_runs(runs: dict[str, list[Change]], groups: dict[str, str]) -> list[dict[str, list[Change]]]:
    """Sources that the build compiles together are checked together, since most of the time goes to their headers."""
    joined: dict[str, dict[str, list[Change]]] = {}
    for path, checked in runs.items():
        is_alone = path.startswith("tests/") or ONLY_IN_MAIN_FILE.search(pathlib.Path(path).read_text(encoding="utf-8"))
        joined.setdefault(path if is_alone else groups.get(path, path), {})[path] = checked
    return list(joined.values())


def clang_tidy(runs: dict[str, list[Change]], options: list[str]) -> subprocess.CompletedProcess[str]:
    lines = [{"name": name, "lines": change.ranges} for checked in runs.values() for change in checked for name in included_as(change.path)]
    command = ["clang-tidy-22", "--quiet", "--warnings-as-errors=*", "--config-file=.clang-tidy", f"--line-filter={json.dumps(lines)}"]
    for workaround in "capnp_before_1.h", "recursive_schema.h":
        options = [*options, "-include", str(pathlib.Path(__file__).with_name(workaround))]
    with tempfile.NamedTemporaryFile("w", suffix=".cpp") as group:
        group.writelines(f'#include "{pathlib.Path(path).absolute()}"\n' for path in sorted(runs))
        group.flush()
        command += runs if len(runs) == 1 else ["--header-filter=.*", group.name]
        return subprocess.run([*command, "--", *options], capture_output=True, text=True, check=False)


def run(runs: dict[str, list[Change]], options: list[str], groups: dict[str, str]) -> bool:
    """A source that compiles only with the headers of its group is checked in that group, so that no sample fails by chance."""
    done = clang_tidy(runs, options)
    others = [source for source, group in groups.items() if group == groups.get(min(runs)) and source not in runs]
    if others and "[clang-diagnostic-error]" in done.stdout:
        done = clang_tidy(runs | {source: [] for source in others}, options)
    if done.returncode != 0:
        print(done.stdout or done.stderr, end="", flush=True)
    return done.returncode == 0


def sample_of(entries: set[str]) -> set[str]:
    return set(random.Random(git("rev-parse", "HEAD")).sample(sorted(entries), min(SAMPLED_FILES, len(entries))))


def changes_code(change: Change) -> bool:
    if all(NO_CODE.fullmatch(line) for line in change.added_lines()):
        return False
    return change.is_new or code_of("\n".join(change.added_lines())) != code_of("\n".join(change.removed_lines))


def check(changes: list[Change], build: pathlib.Path) -> bool:
    changes = [change for change in changes if changes_code(change)]
    entries = {change.path: entry_of(change.path) for change in changes}
    known = still_passed()
    known -= sample_of(known.intersection(entries.values()))
    groups = commands.groups_of_sources(build)
    runs = join_runs(plan_runs([change for change in changes if entries[change.path] not in known]), groups)
    sources = commands.of_sources(build)
    with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("WEIR_JOBS") or os.cpu_count() or 1)) as pool:
        started = {pool.submit(run, together, commands.of_file(min(together), sources), groups): together for together in runs}
        for count, future in enumerate(concurrent.futures.as_completed(started), 1):
            print(f"[{count}/{len(runs)}] clang-tidy {' '.join(started[future])}", flush=True)
            if future.result():
                known.update(entries[change.path] for checked in started[future].values() for change in checked)
                PASSED.write_text("".join(f"{entry}\n" for entry in sorted(known, key=path_of)), encoding="utf-8")
    return known.issuperset(entries.values())
