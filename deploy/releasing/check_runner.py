"""Runs the checks of one part of the release check that have not passed yet. A check is a command, or one test of ctest."""

import os
import re
import shlex
import subprocess
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from .check_results import Results

# Lines of `ctest --show-only` and `ctest --verbose`. The latter prefixes a test's output with its number; see tests/README.md for skips.
LISTED = re.compile(r" *Test +#\d+: (\S+)$")
SKIP = re.compile(r"(\d+): skipped: ([^\t\n]*)")
ENDED = re.compile(r" *\d+/\d+ Test +#(?P<number>\d+): (?P<name>\S+) \.*[ *]*(?P<verdict>\w+).* (?P<seconds>[\d.]+) sec$")


@dataclass(frozen=True)
class Part:
    name: str
    description: str
    prepare: tuple[str, ...] = ()  # incremental commands, which run again when the part is resumed
    commands: tuple[str, ...] = ()  # each depends on those before it
    tests: str = ""  # deploy/test with its options
    has_test: Callable[[str], object] = bool
    expected_skips: tuple[str, ...] = ()
    environment: dict[str, str] = field(default_factory=dict)
    shell: tuple[str, ...] = ("bash", "-c")  # runs each of the commands above


def execute(part: Part, results: Results, command: str, on_line: Callable[[str], None] = lambda _: None) -> bool:
    results.folder.mkdir(parents=True, exist_ok=True)
    with (
        results.log.open("a", buffering=1) as log,
        subprocess.Popen(
            [*part.shell, command],
            env=os.environ | part.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            errors="replace",
        ) as process,
    ):
        log.write(f"$ {command}\n")
        for line in process.stdout or ():
            log.write(line)
            on_line(line)
    return process.returncode == 0


def list_tests(part: Part, results: Results) -> list[str]:
    lines: list[str] = []
    if not execute(part, results, f"{part.tests} --list", lines.append):
        return []
    return [listed[1] for listed in map(LISTED.match, lines) if listed and part.has_test(listed[1])]


def run_tests(part: Part, results: Results, names: list[str]) -> None:
    skipping: set[str] = set()
    passed: list[bool] = []

    def on_line(line: str) -> None:
        if (skip := SKIP.match(line)) and not any(re.fullmatch(reason, skip[2]) for reason in part.expected_skips):
            skipping.add(skip[1])
        elif (ended := ENDED.match(line)) and ended["name"] in names:
            passed.append(ended["verdict"] in ("Passed", "Skipped"))
            is_skipping = ended["number"] in skipping
            results.record(ended["name"], "failed" if not passed[-1] else "skipped" if is_skipping else "passed", float(ended["seconds"]))

    selection = shlex.quote(f"^({'|'.join(map(re.escape, names))})$")
    if not execute(part, results, f"{part.tests} --verbose --filter {selection}", on_line) and all(passed):
        results.record(part.tests, "failed")  # and no test is the reason, as when the build fails


def run_commands(part: Part, results: Results, commands: list[str]) -> bool:
    for command in commands:
        began = time.monotonic()
        succeeded = execute(part, results, command)
        results.record(command, "passed" if succeeded else "failed", time.monotonic() - began)
        if not succeeded:
            return False
    return True


def run_part(part: Part, results: Results, selection: re.Pattern[str]) -> None:
    def remaining(names: Iterable[str]) -> list[str]:
        return [name for name in names if results.status(name) != "passed" and selection.search(name)]

    if results.outcome() == "passed" and not results.keep_passed:  # other sources may have further tests
        return
    print(f"{part.name}: {part.description}; the output goes to {results.log}", flush=True)
    # Listing the tests installs packages, and the commands must work without those. Until then, the test command stands for its tests.
    commands = [*part.prepare, *part.commands]
    results.expect([*commands, *results.checks, part.tests] if part.tests else commands)
    if not run_commands(part, results, [*part.prepare, *remaining(part.commands)]) or not part.tests:
        return
    tests = list_tests(part, results)
    if not tests:
        results.record(part.tests, "failed")
        return
    results.expect([*commands, *tests])
    if names := remaining(tests):
        run_tests(part, results, names)
