#!/usr/bin/env python3
"""The tests of mysql-cdc on MySQL 8.0, 8.4 and 9."""

import os
import subprocess
import sys
from pathlib import Path

RUNNER = Path(__file__).resolve().parents[2] / "skips/run_unittest.py"

for version in ("8.0", "8.4", "9"):
    command = [sys.executable, "-B", RUNNER, Path(__file__).with_name("mysql_cdc_test.py"), *sys.argv[1:]]
    if status := subprocess.run(command, env={**os.environ, "WEIR_MYSQL": version}, check=False).returncode:
        sys.exit(status)
