"""Other engines, which tests compare Weir with. pip installs each once, into the user's cache."""

import fcntl
import hashlib
import importlib
import os
import shutil
import subprocess
import sys
from pathlib import Path

VERSIONS = {"botocore": "1.44.5", "chdb": "4.5.1", "deltalake": "1.7.0", "duckdb": "2.0.1", "pyarrow": "27.0.0", "pyiceberg": "0.12.0"}
PYTHON_PACKAGES = [
    "cloudpickle==3.1.3",
    "ipykernel==7.4.0",
    "matplotlib==3.11.2",
    "numpy==2.4.6",
    "pandas==3.1.2",
    "polars==2.2.0",
    "pyarrow==27.0.0",
    "pytest==9.2.0",
]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "weir"
BYTECODE = CACHE / "bytecode"  # written on first import: tests use only a fraction of the installed modules


def made_once(name, make):
    """A folder in the cache. `make` fills it, unless another process has done so."""
    folder = CACHE / name
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(f"{folder}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (folder / "complete").exists():
            shutil.rmtree(folder, ignore_errors=True)
            make(folder)
            (folder / "complete").touch()
    return folder


def installed(name, requirements):
    """The folder that has these packages."""

    def make_environment(folder):
        subprocess.run([sys.executable, "-m", "venv", folder], check=True)

    def install(folder):
        pip = made_once(f"pip-{sys.implementation.cache_tag}", make_environment) / "bin/pip"
        options = ["--quiet", "--disable-pip-version-check", "--no-compile", "--target", folder / "site"]
        subprocess.run([pip, "install", *options, *requirements], check=True, timeout=600)

    sys.dont_write_bytecode, sys.pycache_prefix = False, str(BYTECODE)
    return made_once(name, install) / "site"


def wheel(module):
    """Imports a module, such as pyarrow.parquet."""
    name = module.partition(".")[0]
    sys.path.insert(0, str(installed(f"{name}-{VERSIONS[name]}", [f"{name}=={VERSIONS[name]}"])))
    return importlib.import_module(module)


def python_environment(engine):
    """The variables with which Python finds the checkout's package weir, this engine, and the packages that tests use with them."""
    digest = hashlib.sha256(" ".join(PYTHON_PACKAGES).encode()).hexdigest()[:12]
    site = installed(f"python-tests-{sys.implementation.cache_tag}-{digest}", PYTHON_PACKAGES)
    path = os.pathsep.join(map(str, [Path(__file__).resolve().parents[2] / "runtime/python", site]))
    quick_start = {"PYTHONPYCACHEPREFIX": str(BYTECODE), "PYTHONDONTWRITEBYTECODE": "", "OPENBLAS_NUM_THREADS": "1"}
    return {"PYTHONPATH": path, "WEIR_ENGINE": engine, **quick_start}
