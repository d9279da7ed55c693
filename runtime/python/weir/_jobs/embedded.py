"""Runs a job in a child process."""

import codecs
import os
import re
import signal
import subprocess
import sys
import threading
from collections.abc import Mapping
from typing import IO, Any, NamedTuple, TextIO

from weir import _engine
from weir._servers.connection import serve_all
from weir._wire import encode
from weir.errors import JobFailed, PipelineError

_KEPT_CHARACTERS = 1 << 16  # the tail of the engine's stderr that is kept for the failure message
_SILENT_SECONDS = 2  # how long a stop may take before a notice is printed


class Job(NamedTuple):
    """See runtime/shell/python/python_commands.hpp."""

    name: str
    script: str
    python: bytes
    codes: Mapping[str, Any]
    unsorted_script: str

    def start(self, words: list[str], **how: Any) -> subprocess.Popen[bytes]:
        engine, control = _engine.start("python-run", words, **how)
        main_file = getattr(sys.modules.get("__main__"), "__file__", None) or ""
        control.sendall(
            encode([self.name, self.script, self.python, self.unsorted_script, os.fsencode(main_file and os.path.abspath(main_file))])
        )

        def serve() -> None:
            with control:
                serve_all(control, self.codes)

        threading.Thread(target=serve, daemon=True).start()
        return engine


class EmbeddedRun:
    """A running job. Its output is relayed to sys.stdout and sys.stderr, so that a notebook shows it."""

    def __init__(self, job: Job, words: list[str]) -> None:
        self._error_begins = re.compile(rf"^(?:{re.escape(job.name)}|weir): error: ", re.MULTILINE)
        self._stderr_tail = ""
        self._engine = job.start(words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
        pipes = (self._engine.stdout, sys.stdout), (self._engine.stderr, sys.stderr)
        self._relays = [threading.Thread(target=self._relay, args=each, daemon=True) for each in pipes]
        for relay in self._relays:
            relay.start()

    def has_ended(self) -> bool:
        return self._engine.poll() is not None

    def stop(self) -> None:
        """Stops the job with a final checkpoint. Ctrl-C kills it immediately."""
        try:
            self._engine.send_signal(signal.SIGINT)
            self._engine.wait(_SILENT_SECONDS)
        except subprocess.TimeoutExpired:
            print("The job is stopping and is waiting for its functions and sinks. Press Ctrl-C to cancel it.", file=sys.stderr, flush=True)
            self._engine.wait()
        finally:
            self._engine.kill()
            self._engine.wait()
            for relay in self._relays:
                relay.join()

    def wait(self) -> None:
        """Raises JobFailed, or PipelineError for an invalid option."""
        try:
            status = self._engine.wait()
        finally:
            self.stop()
        if status != 0:
            messages = self._error_begins.split(self._stderr_tail)
            message = messages[-1].strip() if len(messages) > 1 else f"the engine exited with status {status}"
            raise (PipelineError if status == 2 else JobFailed)(message)

    def _relay(self, source: IO[bytes], target: TextIO) -> None:
        decoder = codecs.getincrementaldecoder("utf-8")("replace")
        encoding = getattr(target, "encoding", None) or "utf-8"
        with source:
            while piece := os.read(source.fileno(), 1 << 16):
                text = decoder.decode(piece)
                if source is self._engine.stderr:
                    self._stderr_tail = (self._stderr_tail + text)[-_KEPT_CHARACTERS:]
                    text = self._error_begins.split(text)[0]  # wait() raises the rest
                target.write(text.encode(encoding, "backslashreplace").decode(encoding))
                target.flush()
