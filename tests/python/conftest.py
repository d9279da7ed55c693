"""Lets these tests import the modules in tests/sql."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "sql"))
