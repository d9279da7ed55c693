"""Runs pytest on this folder, with the checkout's package and the engine that WEIR names. Arguments go to pytest."""

import hashlib
import os
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "sql"))
from wheels import installed  # noqa: E402

PACKAGES = [
    "cloudpickle==3.1.3",
    "ipykernel==7.4.0",
    "matplotlib==3.11.2",
    "numpy==2.4.6",
    "pandas==3.1.2",
    "polars==2.2.0",
    "pyarrow==27.0.0",
    "pytest==9.2.0",
]

digest = hashlib.sha256(" ".join(PACKAGES).encode()).hexdigest()[:12]
site = installed(f"python-tests-{sys.implementation.cache_tag}-{digest}", PACKAGES)
path = os.pathsep.join(map(str, [HERE.parent.parent / "runtime/python", site]))
environment = os.environ | {"PYTHONPATH": path, "WEIR_ENGINE": os.environ["WEIR"], "PYTHONDONTWRITEBYTECODE": "1"}
sys.exit(subprocess.run([sys.executable, "-m", "pytest", "-p", "no:cacheprovider", *(sys.argv[1:] or [HERE])], env=environment).returncode)
