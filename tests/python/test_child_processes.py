"""Functions that start processes."""

import math
import multiprocessing
import signal
import subprocess

import weir


def test_children_can_be_terminated():
    def codes(row) -> list[int]:
        context = multiprocessing.get_context("fork")
        forked, executed = context.Process(target=signal.pause), subprocess.Popen(["cat"], stdin=subprocess.PIPE)
        forked.start()
        forked.terminate()
        executed.terminate()
        forked.join()
        with context.Pool(2) as pool:
            return [forked.exitcode, executed.wait(), *pool.map(math.factorial, [3, 4])]

    assert weir.from_rows({"x": [1]}).map(codes).collect(parallelism=1)[0]["codes"] == [-15, -15, 6, 24]
