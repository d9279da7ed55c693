"""Checks the warning about members that WEIR_RECORD does not list. The arguments are the compiler and the directory of Weir's headers."""

import re
import subprocess
import sys
from pathlib import Path

SOURCE = Path(__file__).with_name("unlisted_members.cpp")


def main(compiler: str, headers: str) -> None:
    records = re.findall(r"^WEIR_RECORD\((\w+)", SOURCE.read_text(), re.MULTILINE)
    for flag in ("-I", "-isystem"):
        command = [compiler, "-std=c++20", "-fsyntax-only", flag, headers, str(SOURCE)]
        result = subprocess.run(command, capture_output=True, text=True, check=False)
        warnings = [line for line in result.stderr.splitlines() if "WEIR_RECORD does not list" in line and "warning" in line]
        named = [name for name in records if any(re.search(rf"::{name}\b", line) for line in warnings)]
        if result.returncode != 0 or named != [name for name in records if name.startswith("Incomplete")]:
            sys.exit(f"with {flag}, the compiler warns of {named}:\n{result.stderr}")


if __name__ == "__main__":
    main(*sys.argv[1:])
