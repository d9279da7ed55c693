#!/usr/bin/env python3
"""Runs the scripts in cases/ with `weir sql`. Beside NAME.sql lies what it must give:

  NAME.rows   the rows that Flink wrote below ${OUT} (written_rows.py). Weir runs the script at parallelism 1 and 3, with its state on
              disk, and then slowly, while it is killed and resumed at changing parallelisms and backends. A script that sets
              'parallelism.default' keeps that. Only the long set (effort.py) has both runs at parallelism 1.
  NAME.out    all that Weir prints at parallelism 1, and then its exit status unless that is 0: for messages and plans. A query that
              fails must have no result rows before the failing row, since how many of them are printed depends on timing.

${IN} is cases/in and ${HERE} the script's folder. A line "-- modes: 1 3" names the only modes of a script, and "-- options: ..." gives
`weir sql` further options.
"""

import argparse
import difflib
import fnmatch
import os
import random
import re
import shlex
import subprocess
import sys
import tempfile
from pathlib import Path

import written_rows
from effort import IN_LONG_SET, effort

CASES = Path(__file__).resolve().parent / "cases"
MODES = ["1", "3", "disk", "killed"]
ON_DISK = ["--state", "disk", "--state-memory", "640"]  # room for about eight rows
SLOWLY = "SET 'weir.source.rows-per-second' = '100'; "  # so that the few rows of a case span several checkpoints
SECONDS = 120  # for a run that should take a tenth of one
SEED = os.environ.get("WEIR_SEED", "1")


class Run:
    """A case's script in a folder of its own."""

    def __init__(self, case, folder):
        self.folder, self.out, self.script = folder, folder / "out", folder / case.name
        self.out.mkdir(parents=True)
        self.places = {"${IN}": str(CASES / "in"), "${HERE}": str(case.parent), "${OUT}": str(self.out)}
        self.text = case.read_text("utf-8")
        for name, place in self.places.items():
            self.text = self.text.replace(name, place)
        self.script.write_text(self.text, "utf-8")

    def note(self, name):
        found = re.search(f"(?m)^-- {name}: (.*)", self.text)
        return shlex.split(found[1]) if found else []

    def weir(self, binary, parallelism, *options, seconds=SECONDS):
        """Returns the exit status, which is None if it had to be killed, and what was printed."""
        tasks = [] if "'parallelism.default'" in self.text else ["--parallelism", str(parallelism)]
        command = [binary, "sql", self.script.name, "--quiet", *tasks, *self.note("options"), *options]
        try:
            done = subprocess.run(
                command,
                cwd=self.folder,
                env={**os.environ, "TZ": "UTC"},
                timeout=seconds,
                check=False,
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.STDOUT,
            )
        except subprocess.TimeoutExpired:
            return None, f"no end within {seconds} s"
        return done.returncode, done.stdout.decode("utf-8", "replace")

    def killed_and_resumed(self, binary, seed):
        chance = random.Random(f"{seed} {self.script.name}")
        resume = ["--state-dir", "state", "--checkpoint-interval", "10ms", "--resume"]
        self.script.write_text(SLOWLY + self.text, "utf-8")
        for _ in range(effort(2, 3)):
            status, said = self.weir(
                binary, chance.randint(1, 3), *resume, *chance.choice([[], ON_DISK]), seconds=chance.uniform(0.08, 0.2)
            )
            if status is not None:
                return status, said
        self.script.write_text(self.text, "utf-8")
        return self.weir(binary, chance.randint(1, 3), *resume, *chance.choice([[], ON_DISK]))

    def killed_at_length(self, binary, chance, rows_per_second, lives):
        """For thousands of rows: slow, and killed several times, each after a number of seconds between the two of `lives`."""
        resume = ["--state-dir", "state", "--checkpoint-interval", "20ms", "--resume"]
        self.script.write_text(f"SET 'weir.source.rows-per-second' = '{rows_per_second}'; " + self.text, "utf-8")
        for parallelism in effort((2, 1), (2, 3, 1, 2)):
            status, said = self.weir(binary, parallelism, *resume, *chance.choice([[], ON_DISK]), seconds=chance.uniform(*lives))
            if status not in (None, 0):
                return status, said
        if not IN_LONG_SET:
            self.script.write_text(self.text, "utf-8")  # the rest at full speed
        return self.weir(binary, 3, *resume)

    def in_mode(self, binary, mode, seed):
        if mode == "disk":
            return self.weir(binary, 1, *ON_DISK, "--state-scratch", "scratch")
        return self.killed_and_resumed(binary, seed) if mode == "killed" else self.weir(binary, mode)

    def printed(self, binary):
        status, said = self.weir(binary, 1)
        for name, place in self.places.items():
            said = said.replace(place, name)
        said = re.sub(r"; failed after [\d.]+ s: .*", "", said)
        said = re.sub(r"(at or after \S+):\d+:", r"\1:N:", said)  # where a batch begins depends on timing
        return said + (f"exit status {status}\n" if status != 0 else "")


def rows_fault(case, run, mode, line):
    status, said = run.in_mode(line.weir, mode, line.seed)
    if status != 0:
        return f"exit status {status}: {said[-800:]}"
    wanted = written_rows.load(case.with_suffix(".rows"))
    return written_rows.difference(wanted, written_rows.rows_in(run.out)) if wanted else "the case has no rows"


def faults_of(case, scratch, line):
    """Yields (mode, fault), where no fault is an empty text."""
    if case.with_suffix(".out").exists():
        wanted, got = case.with_suffix(".out").read_text("utf-8"), Run(case, scratch / "printed").printed(line.weir)
        yield "printed", "\n".join(difflib.unified_diff(wanted.splitlines(), got.splitlines(), "wanted", "got", lineterm="", n=1))
    elif not case.with_suffix(".rows").exists():
        yield "any", "it has neither a .rows nor an .out file"
    for mode in line.modes.split(",") if case.with_suffix(".rows").exists() else []:
        run = Run(case, scratch / mode)
        if mode == "1" and not IN_LONG_SET and not run.note("modes") and "disk" in line.modes:
            continue  # the mode "disk" has parallelism 1 too
        if mode in (run.note("modes") or [mode]) or (mode == "disk" and "1" in run.note("modes")):
            yield mode, rows_fault(case, run, mode, line)


def record(case, scratch, line):
    run = Run(case, scratch)
    if line.accept:
        case.with_suffix(".out").write_text(run.printed(line.weir), "utf-8")
        return [("printed", "")]
    done = subprocess.run([*shlex.split(line.record), run.script], stdout=subprocess.PIPE, encoding="utf-8", check=False)
    if done.returncode == 0:
        written_rows.record(run.out, case.with_suffix(".rows"))
    return [("Flink", done.stdout[-800:] or "it failed" if done.returncode != 0 else "")]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("patterns", nargs="*", default=["*"], metavar="PATTERN", help="such as samples/filter, joins or '*/late-*'")
    parser.add_argument("--weir", type=os.path.abspath, default=CASES.parents[2] / "build-quick/bin/weir", metavar="BINARY")
    parser.add_argument("--modes", default=",".join(MODES), help="default: %(default)s")
    parser.add_argument("--seed", default=SEED, help="of the kills")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="a new folder in which scripts and output stay")
    parser.add_argument("--record", metavar="COMMAND", help="writes .rows files with a command that runs a script on Flink")
    parser.add_argument("--accept", action="store_true", help="writes .out files with what Weir prints now; read them before you commit")
    line = parser.parse_args()

    names = sorted(str(case.relative_to(CASES).with_suffix("")) for case in CASES.glob("*/*.sql"))
    names = [name for name in names if any(fnmatch.fnmatch(name, p) or name.startswith(p + "/") for p in line.patterns)]
    if line.accept or line.record:  # a pattern may name cases of both kinds
        other = ".rows" if line.accept else ".out"
        names = [name for name in names if name in line.patterns or not (CASES / (name + other)).exists()]
    if not names:
        parser.error("no case has such a name")
    failed = set()
    with tempfile.TemporaryDirectory() as scratch:
        for name in names:
            handle = record if line.record or line.accept else faults_of
            for mode, fault in handle(CASES / f"{name}.sql", (line.keep or Path(scratch)).resolve() / name, line):
                if fault:
                    failed.add(name)
                    print(f"FAILED {name} ({mode}): " + fault.strip().replace("\n", "\n    "), flush=True)
    print(f"{len(names) - len(failed)} of {len(names)} cases are right")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
