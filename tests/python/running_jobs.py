"""Jobs that run while a test watches the files that they write."""

import contextlib
import time

from weir import running


def wait_until(condition):
    deadline = time.monotonic() + 600
    while not condition():
        assert time.monotonic() < deadline, "the condition was not met"
        time.sleep(0.02)


def log(path, line):
    with open(path, "a") as file:
        file.write(f"{line}\n")


def logged(path):
    return path.read_text().splitlines() if path.exists() else []


@contextlib.contextmanager
def started(*outputs, **options):
    """Stops the job with a checkpoint at the end of the block."""
    run = running._embedded(outputs, {"quiet": True, "parallelism": 1, **options})
    try:
        yield run
    finally:
        run.stop()
    run.wait()
