"""The conditions of a measurement: the commit, the build, the machine and the versions of the other engines."""

import os
import re
import shutil
from pathlib import Path

from peers import ROOT, Failure, call

# The files that can affect Weir's speed.
CODE = [".", ":!tests", ":!.ci", ":!*.md", ":!deploy/bare", ":!deploy/release-check", ":!deploy/releasing"]


def first_match(file: Path, pattern: str) -> str:
    found = re.search(pattern, file.read_text(), re.MULTILINE)
    return found[1] if found else "unknown"


def git(*words: str) -> list[str]:
    return str(call(["git", "-C", ROOT, *words])).splitlines()


def commit() -> str:
    return git("rev-parse", "HEAD")[0]


def code_changed_since(revision: str) -> list[str]:
    """Includes uncommitted changes."""
    return git("diff", "--name-only", revision, "--", *CODE)


def last_code_change(revision: str) -> str:
    """The earliest commit that has the same code as the revision, so that results can be committed between two sections."""
    try:
        return git("rev-list", "--max-count=1", revision, "--", *CODE)[0]
    except Failure:  # this clone lacks the commit
        return revision


def profile_of(build: Path) -> str:
    cache = build / "CMakeCache.txt"
    if not cache.exists():
        raise Failure(f"not a build folder: {build}")
    if first_match(cache, r"^WEIR_SANITIZE:\w+=(.*)") != "off":
        return "sanitized"
    if first_match(cache, r"^WEIR_QUICK:\w+=(.*)") != "OFF":
        return "quick"
    return first_match(cache, r"^CMAKE_BUILD_TYPE:\w+=(.*)").lower()


def machine() -> str:
    processor = first_match(Path("/proc/cpuinfo"), r"^model name\s*: (.*)")
    gigabytes = int(first_match(Path("/proc/meminfo"), r"^MemTotal: +(\d+)")) / 2**20
    system = first_match(Path("/etc/os-release"), r'^PRETTY_NAME="(.*)"')
    return f"{len(os.sched_getaffinity(0))} cores of {processor}, {gigabytes:.0f} GiB of memory, {system}"


def versions(build: Path) -> dict[str, str]:
    def version_of(program: str | Path) -> str:
        return str(re.findall(r"\d+(?:\.\d+)+", call([program, "--version"]))[0]) if shutil.which(program) else "unknown"

    bench = ROOT / "tests/bench"
    compiler = first_match(build / "CMakeCache.txt", r"^CMAKE_CXX_COMPILER:\w+=(.*)")
    return {
        "Weir": version_of(build / "bin/weir"),
        Path(compiler).name: version_of(compiler),
        "Flink": first_match(bench / "flink-sql/pom.xml", "<flink.version>(.*)</"),
        "Java": version_of("java"),
        "timely": first_match(bench / "rust/Cargo.toml", "^timely = .*?=([0-9.]+)"),
        "Renoir": first_match(bench / "rust/Cargo.toml", "^renoir = .*?=([0-9.]+)"),
        "rustc": version_of("rustc"),
    }
