"""Lets these tests import the modules in tests/sql."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "sql"))  # before this folder, which also has a module run
