"""What the work tree has that a commit had not, by git. A file that was only moved is no change."""

import dataclasses
import pathlib
import re
import subprocess


@dataclasses.dataclass
class Change:
    path: str
    is_new: bool
    ranges: list[tuple[int, int]]  # the first and the last line of each run of added lines, counted from 1
    removed_lines: list[str] = dataclasses.field(default_factory=list)

    def added_lines(self) -> list[str]:
        lines = pathlib.Path(self.path).read_text(encoding="utf-8").split("\n")
        return [line for first, last in self.ranges for line in lines[first - 1 : last]]


def git(*words: str) -> str:
    command = ["git", "-c", "core.quotePath=false", *words]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, errors="replace", check=True).stdout


def has_commit(commit: str) -> bool:
    return subprocess.run(["git", "cat-file", "-e", commit + "^{commit}"], stderr=subprocess.DEVNULL, check=False).returncode == 0


def of_diff(diff: str) -> list[Change]:
    """The files of a diff without context to which it adds lines."""
    changes = []
    for part in re.split(r"^diff --git .*\n", diff, flags=re.MULTILINE):
        name = re.search(r"^\+\+\+ b/(.*?)\t?$", part, re.MULTILINE)
        hunks = [(int(first), int(count or 1)) for first, count in re.findall(r"^@@ -\S+ \+(\d+)(?:,(\d+))? @@", part, re.MULTILINE)]
        ranges = [(first, first + count - 1) for first, count in hunks if count > 0]
        if name and ranges:
            changes.append(Change(name[1], part.startswith("new file"), ranges, re.findall(r"^-(?!-- )(.*)", part, re.MULTILINE)))
    return changes


def since(commit: str) -> list[Change]:
    """Files that git does not know yet count as new."""
    options = ["--no-color", "--no-ext-diff", "--unified=0", "--find-renames", "-l0", "--src-prefix=a/", "--dst-prefix=b/"]
    changes = of_diff(git("diff", *options, commit))
    for path in git("ls-files", "--others", "--exclude-standard").splitlines():
        if pathlib.Path(path).is_file():
            changes.append(Change(path, True, [(1, pathlib.Path(path).read_bytes().count(b"\n") + 1)]))
    return changes


def of_cpp(changes: list[Change]) -> list[Change]:
    return [change for change in changes if change.path.endswith((".cpp", ".hpp"))]
