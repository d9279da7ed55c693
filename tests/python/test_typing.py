"""Users' programs pass mypy."""

import os
import re
import subprocess
import sys
from pathlib import Path

from wheels import installed

ROOT = Path(__file__).resolve().parents[2]
PROGRAM = ROOT / "tests/python/typed_program.py"
MYPY = "2.5.0"
# Most programs in the manual have no annotations. Their calls of the API are checked all the same.
UNANNOTATED = "# mypy: allow-untyped-defs, allow-untyped-calls, allow-incomplete-defs, no-check-untyped-defs\n"


def write_programs_of_the_manual(folder):
    for page in (ROOT / "deploy/manual/python").glob("*.md"):
        for number, program in enumerate(re.findall(r"^```python\n(.*?)^```", page.read_text(), re.MULTILINE | re.DOTALL)):
            if "import weir\n" in program:
                (folder / f"{page.stem}_{number}.py").write_text(program if page.stem == "typing" else UNANNOTATED + program)


def test_programs_pass_strict_checks(tmp_path):
    write_programs_of_the_manual(tmp_path)
    programs = [PROGRAM, *(ROOT / "examples/python").glob("*.py"), *tmp_path.glob("*.py")]
    environment = os.environ | {"PYTHONPATH": str(installed(f"mypy-{MYPY}-{sys.implementation.cache_tag}", [f"mypy=={MYPY}"]))}
    options = ["--strict", "--no-site-packages", "--ignore-missing-imports", "--cache-dir", os.devnull]
    checked = subprocess.run([sys.executable, "-m", "mypy", *options, *programs], cwd=ROOT, env=environment, capture_output=True, text=True)
    assert checked.returncode == 0, checked.stdout + checked.stderr


def test_the_typed_program_runs():
    printed = subprocess.run([sys.executable, PROGRAM], check=True, stdout=subprocess.PIPE, text=True, timeout=600).stdout
    assert printed == "[{'host': 'a', 'total': 1.0}]\n"
