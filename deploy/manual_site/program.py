"""Asks the program that the manual describes: the one that WEIR names, or else that of the default build."""

import os
import subprocess
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
WEIR = Path(os.environ.get("WEIR", ROOT / "build/bin/weir"))


def weir(*arguments: str) -> str:
    """Returns what the program prints. The user's WEIR_ variables are hidden from it, because they would change its defaults."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("WEIR_")}
    return subprocess.run([WEIR, *arguments], env=environment, stdout=subprocess.PIPE, encoding="utf-8", check=True).stdout
