"""Runs pytest on this folder, with the checkout's package and the engine that WEIR names. Arguments go to pytest."""

import os
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "sql"))
from wheels import python_environment  # noqa: E402

if __name__ == "__main__":  # modules in tests/sql import another `run`
    environment = os.environ | python_environment(os.environ["WEIR"])
    words = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", *(sys.argv[1:] or [HERE])]
    sys.exit(subprocess.run(words, env=environment).returncode)
