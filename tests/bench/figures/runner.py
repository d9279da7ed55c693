"""Runs the commands of a section, collects their samples, and observes the other load on the machine meanwhile."""

import contextlib
import ctypes
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import samples
from peers import ROOT, WORK, Failure

from figures import conditions
from figures.results import Result
from figures.sections import Command, Plan, Section

PR_SET_CHILD_SUBREAPER = 36
ORPHAN_SECONDS = 2  # for the workers of killed nodes to end


def clocks() -> tuple[float, float, float]:
    """Elapsed time, the processor time of everything except this process and its ended descendants, and stolen time."""
    user, nice, system, _, _, irq, softirq, stolen = map(int, Path("/proc/stat").read_text().split()[1:9])
    ticks = os.sysconf("SC_CLK_TCK")
    return time.monotonic(), (user + nice + system + irq + softirq) / ticks - sum(os.times()[:4]), stolen / ticks


def run(command: Command, environment: dict[str, str]) -> None:
    """Also reaps the orphans of the command, so that their processor time does not count as other load."""
    words = [str(word) for word in command]
    print(f"== {shlex.join(words)}", flush=True)
    with subprocess.Popen([sys.executable, ROOT / "tests/bench" / words[0], *words[1:]], env=environment) as process:
        while (ended := os.wait())[0] != process.pid:
            pass
        process.returncode = os.waitstatus_to_exitcode(ended[1])
    deadline = time.monotonic() + ORPHAN_SECONDS
    with contextlib.suppress(ChildProcessError):
        while time.monotonic() < deadline:
            if os.waitpid(-1, os.WNOHANG)[0] == 0:
                time.sleep(0.05)
    if process.returncode != 0:
        raise Failure(f"{words[0]} ended with status {process.returncode}")


def measure(section: Section, plan: Plan) -> Result:
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    WORK.mkdir(parents=True, exist_ok=True)
    shutil.rmtree(WORK / "accounts", ignore_errors=True)  # left by a killed run
    commit, versions = conditions.commit(), conditions.versions(plan.build)
    with tempfile.NamedTemporaryFile() as file:
        before = clocks()
        for command in section.commands(plan):
            run(command, os.environ | {samples.VARIABLE: file.name, "WEIR_BENCH_BUILD": str(plan.build)})
        seconds, other, stolen = (end - start for start, end in zip(before, clocks(), strict=True))
        found = samples.read(Path(file.name))
    if not found:
        raise Failure("nothing was measured")
    return Result(
        commit=commit,
        profile=conditions.profile_of(plan.build),
        machine=conditions.machine(),
        versions=versions,
        date=time.strftime("%Y-%m-%d"),
        rounds=plan.rounds,
        minutes=round(seconds / 60, 1),
        other_cores=round(max(other, 0) / seconds, 3),
        stolen_cores=round(stolen / seconds, 3),
        samples=found,
    )
