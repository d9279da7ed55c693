"""Lists the cases that ctest's last run has skipped, by their reason."""

import argparse
import re
import sys
from collections import Counter, defaultdict
from pathlib import Path

EXPECTED = Path(__file__).with_name("expected.txt")


def skips_in(log: str) -> dict[str, Counter[str]]:
    """For each reason, the number of skips in each test."""
    skips: dict[str, Counter[str]] = defaultdict(Counter)
    test = ""
    for line in log.splitlines():
        if heading := re.fullmatch(r"\d+/\d+ Test: (.*)", line):
            test = heading[1]
        elif skip := re.match(r"skipped: ([^\t]*)", line):
            skips[skip[1]][test] += 1
    return skips


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("log", type=Path, help="Testing/Temporary/LastTest.log in the build directory")
    parser.add_argument("--strict", action="store_true", help="fail for a reason that expected.txt does not list")
    options = parser.parse_args()
    patterns = [line for line in EXPECTED.read_text().splitlines() if line and not line.startswith("#")]
    skips = skips_in(options.log.read_text(errors="replace"))
    unexpected = [reason for reason in skips if not any(re.fullmatch(pattern, reason) for pattern in patterns)]
    for reason, tests in sorted(skips.items()):
        print(f"{tests.total()} skipped{' UNEXPECTEDLY' if reason in unexpected else ''}: {reason}")
        print("    " + ", ".join(f"{test} ({count})" for test, count in sorted(tests.items())))
    if skips:
        print(f"{options.log} names the cases, and {EXPECTED} lists the expected reasons.")
    return int(options.strict and bool(unexpected))


if __name__ == "__main__":
    sys.exit(main())
