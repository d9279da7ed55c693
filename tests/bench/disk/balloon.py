"""Limits the page cache by occupying the rest of the machine's memory. Unlike a control group, this needs no privileges.

The limit applies to everything that runs on the machine, so use it only on an idle one. If memory runs out, the kernel kills the
process that holds the balloon before any other, and the measurement fails.
"""

import mmap
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

STEP_MIB = 32  # the precision of the limit


def meminfo_mib(name: str) -> int:
    return int(re.findall(rf"(?m)^{name}: +(\d+)", Path("/proc/meminfo").read_text())[0]) >> 10


@contextmanager
def leaving(available_mib: int) -> Iterator[int]:
    """Yields the MiB that remain for new processes and the page cache together."""
    if meminfo_mib("SwapTotal") > 0:
        sys.exit("the page cache cannot be limited on a machine with swap space")
    with subprocess.Popen([sys.executable, __file__, str(available_mib)], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout
        if not (remaining := holder.stdout.readline()):
            sys.exit("the process that limits the page cache did not start")
        yield int(remaining)
        if holder.poll() is not None:
            sys.exit(f"the machine ran out of memory; leave more than {available_mib} MiB")


def hold(available_mib: int) -> None:
    """Holds the memory until standard input is closed."""
    Path("/proc/self/oom_score_adj").write_text("1000")
    held = []
    while meminfo_mib("MemAvailable") > available_mib:
        held.append(mmap.mmap(-1, STEP_MIB << 20, flags=mmap.MAP_PRIVATE | mmap.MAP_POPULATE))
    print(meminfo_mib("MemAvailable"), flush=True)
    sys.stdin.read()


if __name__ == "__main__":
    hold(int(sys.argv[1]))
