"""Runs the examples of the manual and compares what they print. pages.py describes how a page marks them.

usage: WEIR=build-quick/bin/weir python3 -B tests/manual/examples_test.py [PAGE|FOLDER...]

Each page runs in a fresh folder that has links to deploy/ and examples/, and in one shell, so variables and jobs outlive their block.
A `sql` block is a script of its own, which `weir sql --quiet --parallelism 1` runs. Standard output and standard error are compared
together. A block may fail only if the page shows the last line that it prints.
"""

import contextlib
import difflib
import os
import re
import select
import shlex
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "sql"))
from harness import WEIR
from page_servers import PageServers
from pages import MANUAL, ROOT, examples_in, lines_of, servers_needed_by
from run import SECONDS
from wheels import python_environment

COMMANDS = {"sql": "weir sql --quiet --parallelism 1 <", "python": "python3", "sh": "source"}
JOB_NOTICE = re.compile(r"^.*: line \d+: +\d+ (Killed|Terminated) .*\n", re.MULTILINE)


class Shell:
    """A bash process that runs one block after the other. Closing it ends all that the blocks have started."""

    def __init__(self, folder, environment):
        self.folder, self.blocks = folder, 0
        (folder / "work").mkdir()
        for name in ("deploy", "examples"):
            (folder / "work" / name).symlink_to(ROOT / name)
        # Not a session: Linux can give each session as much processor time as all other tests get together.
        self.process = subprocess.Popen(
            ["bash"], cwd=folder / "work", env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, process_group=0
        )
        self.process.stdin.write("trap 'block_status=$?' ERR\n")

    def run(self, command, code):
        """Passes a file with the code to the command. Returns the status of the last command that failed, or 0, and the output."""
        self.blocks += 1
        block, output = self.folder / f"block{self.blocks}", self.folder / f"output{self.blocks}"
        block.write_text(code, encoding="utf-8")
        self.process.stdin.write(f"block_status=0; {{ {command} {block}; }} </dev/null >{output} 2>&1; echo $block_status\n")
        self.process.stdin.flush()
        status = self.process.stdout.readline() if select.select([self.process.stdout], [], [], SECONDS)[0] else ""
        printed = JOB_NOTICE.sub("", output.read_text(encoding="utf-8", errors="replace"))
        if not status:
            raise AssertionError(f"this block timed out or ended the shell:\n{code}\nIt printed:\n{printed}")
        return int(status), printed.replace(f"{self.folder}/work/", "")

    def close(self):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.communicate()


class Page(unittest.TestCase):
    def __init__(self, page):
        super().__init__()
        self.page = page

    def __str__(self):
        return os.path.relpath(self.page)

    def runTest(self):
        text = self.page.read_text(encoding="utf-8")
        servers = PageServers(servers_needed_by(text))
        path = os.pathsep.join([os.path.dirname(WEIR), os.path.dirname(sys.executable), os.environ["PATH"]])
        environment = os.environ | python_environment(WEIR) | servers.environment | {"PATH": path, "TZ": "UTC", "LC_ALL": "C.UTF-8"}
        folder = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        shell = self.enterContext(contextlib.closing(Shell(folder, environment)))
        for example in examples_in(text):
            code = servers.with_real_ports(example.code)
            if example.file:
                self.assertEqual((0, ""), shell.run(f"install -D -m 644 /dev/stdin {shlex.quote(example.file)} <", code))
            if example.runs:
                status, printed = shell.run(COMMANDS[example.language], code)
                with self.subTest(line=example.line):
                    self.check(example, status, lines_of(servers.with_written_ports(printed)))

    def check(self, example, status, printed):
        if example.output is not None and not example.accepts(printed):
            self.fail("\n".join(["the output differs", *difflib.unified_diff(example.output, printed, "page", "printed", lineterm="")]))
        if status != 0 and not (printed and printed[-1] in (example.output or [])):
            self.fail("\n".join([f"the example failed with status {status}", *printed]))


def pages_at(name):
    path = Path(name) if Path(name).exists() else MANUAL / name
    return sorted(path.rglob("*.md")) if path.is_dir() else [path]


if __name__ == "__main__":
    pages = [page for name in sys.argv[1:] or [MANUAL] for page in pages_at(name)]
    sys.exit(not unittest.TextTestRunner(verbosity=2).run(unittest.TestSuite(map(Page, pages))).wasSuccessful())
