"""The base of tests that run the program weir: a folder for each test, processes that end with it, and waits that have an end."""

import contextlib
import functools
import os
import random
import signal
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from run import SECONDS, SEED

WEIR = os.path.abspath(os.environ.get("WEIR", Path(__file__).resolve().parents[2] / "build-quick/bin/weir"))


@functools.cache
def is_sanitized():
    return b"san.so" in subprocess.run(["ldd", WEIR], capture_output=True, check=False).stdout


def with_shifted_clock(environment, **settings):
    """Adds libfaketime, for the wall clock only."""
    if is_sanitized():  # the sanitizers' allocators read the clock while libfaketime initializes
        return environment
    preload = f"{environment.get('LD_PRELOAD', '')} {next(Path('/usr/lib').glob('*/faketime/libfaketimeMT.so.1'))}"
    settings.update(DONT_FAKE_MONOTONIC=1, FORCE_MONOTONIC_FIX=0, DISABLE_SHM=1)
    variables = {f"FAKETIME_{name}": str(value) for name, value in settings.items()}
    return {**environment, **variables, "NO_FAKE_STAT": "1", "LD_PRELOAD": preload}


def worker_memory(size):
    """The options that limit the memory of a job. A sanitizer's shadow memory exceeds any limit, so it gets none."""
    return [] if is_sanitized() else ["--worker-memory", size]


def printed_by(process):
    """All so far, of a process from WeirTest.start. It leaves alone the position at which the process writes."""
    log = process.log.fileno()
    return os.pread(log, os.fstat(log).st_size, 0).decode("utf-8", "replace")


def text_unless_gone(file):
    with contextlib.suppress(OSError):
        return file.read_text()
    return ""


def children_of(pid):
    """Each thread lists its own children, and may end meanwhile."""
    return [int(child) for file in Path(f"/proc/{pid}/task").glob("*/children") for child in text_unless_gone(file).split()]


def workers_of(*nodes):
    """Returns their process ids."""
    return [pid for node in nodes for pid in children_of(node.pid) if "--job" in text_unless_gone(Path(f"/proc/{pid}/cmdline"))]


def kill_processes(pids):
    """Returns the number of processes that still existed."""
    killed = 0
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, signal.SIGKILL)
            killed += 1
    return killed


class WeirTest(unittest.TestCase):
    wait_seconds = SECONDS

    def setUp(self):
        # The workers of a killed node may write for a moment longer.
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        self.environment = {**os.environ, "TZ": "UTC"}
        self.chance = random.Random(SEED)
        self.started = []

    def completed(self, *words, stdin="", stderr=subprocess.PIPE):
        return subprocess.run(
            [WEIR, *words],
            cwd=self.folder,
            env=self.environment,
            input=stdin,
            timeout=SECONDS,
            check=False,
            stdout=subprocess.PIPE,
            stderr=stderr,
            encoding="utf-8",
        )

    def weir(self, *words, status=0, stdin=""):
        """Returns all that was printed."""
        done = self.completed(*words, stdin=stdin, stderr=subprocess.STDOUT)
        if status is not None:
            self.assertEqual(done.returncode, status, done.stdout)
        return done.stdout

    def start(self, *words):
        log = self.enterContext(tempfile.TemporaryFile("w+"))
        process = subprocess.Popen([WEIR, *words], cwd=self.folder, env=self.environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        process.log = log
        self.started.append(process)
        self.addCleanup(self.kill, process)
        return process

    def kill(self, process):
        process.kill()
        process.wait(SECONDS)

    def wait_until(self, condition, what):
        began = time.monotonic()
        while not condition():
            waited = time.monotonic() - began
            if waited > self.wait_seconds:
                self.fail("\n".join([f"{what} did not come", *(printed_by(process)[-2000:] for process in self.started)]))
            time.sleep(min(0.05 + waited / 10, 0.2))  # many conditions start a process

    def wait_for(self, process, condition, what):
        """Fails at once if the process ends first."""

        def has_come():
            ended = process.poll() is not None
            if condition():
                return True
            if ended:
                self.fail(f"the job ended before {what}: {printed_by(process)}")
            return False

        self.wait_until(has_come, what)
