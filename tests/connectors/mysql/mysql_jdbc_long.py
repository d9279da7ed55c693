#!/usr/bin/env python3
"""The tests of the connector jdbc and of its catalog against MySQL 8.4 and 9."""

import os
import subprocess
import sys
from pathlib import Path

RUNNER = Path(__file__).resolve().parents[2] / "skips/run_unittest.py"

for version in ("8.4", "9"):
    for name in ("mysql_jdbc_test.py", "jdbc_catalog_test.py"):
        command = [sys.executable, "-B", RUNNER, Path(__file__).with_name(name)]
        if status := subprocess.run(command, env={**os.environ, "WEIR_MYSQL": version}, check=False).returncode:
            sys.exit(status)
