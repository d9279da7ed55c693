"""The recorded results of the release check, and their table."""

import fcntl
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Literal, NamedTuple, cast

Status = Literal["passed", "failed", "skipped", "pending"]  # "skipped": a case was skipped for an unexpected reason


class Version(NamedTuple):
    """Digests of the sources."""

    product: str = ""
    rest: str = ""  # the tests, the documentation and the release check itself


class Result(NamedTuple):
    status: Status = "pending"
    seconds: int = 0
    version: Version = Version()


def format_line(name: str, result: Result) -> str:
    values = () if result.status == "pending" else (result.status, str(result.seconds), *result.version)
    return "\t".join((name, *values)) + "\n"


def parse_line(line: str) -> tuple[str, Result]:
    name, *values = line.split("\t")
    return name, Result(cast("Status", values[0]), int(values[1]), Version(*values[2:])) if values else Result()


class Results:
    """Of one part, by the name of the check. The process may be killed at any time, and others may record results of the same part.

    `file` is meant for version control, and has a line for each check: NAME<tab>STATUS<tab>SECONDS<tab>PRODUCT<tab>REST. A check that has
    not run has only its name. `folder` has the log, and must be in the same file system.
    """

    def __init__(self, file: Path, folder: Path, version: Version, *, keep_passed: bool = False) -> None:
        self.file, self.folder, self.log = file, folder, folder / "log"
        self.version, self.keep_passed = version, keep_passed
        self.checks = self.load()

    def load(self) -> dict[str, Result]:
        return dict(map(parse_line, self.file.read_text().splitlines())) if self.file.exists() else {}

    def status(self, name: str) -> Status:
        result = self.checks[name]
        return result.status if self.keep_passed or result.version == self.version else "pending"

    def outcome(self) -> str:
        statuses = set(map(self.status, self.checks))
        if statuses & {"failed", "skipped"}:
            return "FAILED"
        return "passed" if statuses == {"passed"} else "incomplete" if "passed" in statuses else "not run"

    def expect(self, names: list[str]) -> None:
        """The part consists of exactly these checks."""
        self.update(lambda stored: {name: stored.get(name, Result()) for name in names})

    def record(self, name: str, status: Status, seconds: float = 0) -> None:
        self.update(lambda stored: stored | {name: Result(status, round(seconds), self.version)})
        print(f"{self.folder.name}: {name}: {status} after {seconds:.0f} s", flush=True)

    def update(self, change: Callable[[dict[str, Result]], dict[str, Result]]) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        self.file.parent.mkdir(parents=True, exist_ok=True)
        with (self.folder / "lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.checks = change(self.load())
            scratch = self.folder / "results.new"
            scratch.write_text("".join(format_line(*check) for check in self.checks.items()))
            scratch.replace(self.file)


def table(parts: list[Results]) -> str:
    row = "{:10}{:12}{:>7}{:>8}{:>9}{:>9}".format
    rows, notes = [row("Part", "Result", "Passed", "Failed", "Skipped", "Pending")], []
    for part in parts:
        name, counts = part.folder.name, Counter(map(part.status, part.checks))
        rows.append(row(name, part.outcome(), counts["passed"], counts["failed"], counts["skipped"], counts["pending"]))
        for status, heading in ("failed", "failed"), ("skipped", "skipped a case unexpectedly"):
            if names := [check for check in part.checks if part.status(check) == status]:
                notes.append(f"{name}: {heading}: {', '.join(names)}; see {part.log}")
        changes = Counter(
            "the tests or the documentation" if result.version.product == part.version.product else "the product"
            for result in part.checks.values()
            if result.status == "passed" and result.version != part.version
        )
        hint = "" if part.keep_passed else "; --keep-passed accepts them"
        notes += [f"{name}: {count} passed before a change to {subject}{hint}" for subject, count in changes.items()]
    return "\n".join([*notes, *[""] * bool(notes), *rows])
