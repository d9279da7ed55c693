"""Runs the C++ programs that are built beside `weir`."""

import subprocess
import tempfile
from pathlib import Path

from harness import WEIR
from nodes import ClusterTest

BUILD = Path(WEIR).resolve().parents[1]


class ProgramTest(ClusterTest):
    def start_program(self, name, *words):
        log = self.enterContext(tempfile.TemporaryFile("a+"))
        process = self.enterContext(
            subprocess.Popen(
                [BUILD / "bin" / name, *words],
                cwd=self.folder,
                env=self.environment,
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
                bufsize=0,
            )
        )
        process.log = log
        self.started.append(process)
        self.addCleanup(self.kill, process)
        return process
