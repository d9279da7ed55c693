"""The recorded results of the release check, and their table."""

import fcntl
import json
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Literal, NamedTuple

Status = Literal["passed", "failed", "skipped", "pending"]  # "skipped": a case was skipped for an unexpected reason


class Result(NamedTuple):
    status: Status = "pending"
    seconds: float = 0
    version: str = ""  # of the sources


class Results:
    """Of one part, by the name of the check. The process may be killed at any time, and others may record results of the same part."""

    def __init__(self, folder: Path, version: str, *, keep_passed: bool = False) -> None:
        self.folder, self.version, self.keep_passed = folder, version, keep_passed
        self.file, self.log = folder / "results.json", folder / "log"
        self.checks = self.load()

    def load(self) -> dict[str, Result]:
        stored = json.loads(self.file.read_text()) if self.file.exists() else {}
        return {name: Result(*values) for name, values in stored.items()}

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
        self.update(lambda stored: stored | {name: Result(status, seconds, self.version)})
        print(f"{self.folder.name}: {name}: {status} after {seconds:.0f} s", flush=True)

    def update(self, change: Callable[[dict[str, Result]], dict[str, Result]]) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        with self.file.with_suffix(".lock").open("w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.checks = change(self.load())
            scratch = self.file.with_suffix(".new")
            scratch.write_text(json.dumps(self.checks))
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
        if earlier := sum(result.status == "passed" and result.version != part.version for result in part.checks.values()):
            notes.append(f"{name}: {earlier} passed on earlier sources" + ("" if part.keep_passed else "; --keep-passed accepts them"))
    return "\n".join([*notes, *[""] * bool(notes), *rows])
