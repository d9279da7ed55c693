"""Sets up the signals of a function's process, so that the processes which the function starts behave as in an ordinary program."""

import os
import signal
import sys


def _ignore(*_: object) -> None:
    """Unlike SIG_IGN, a handler is not inherited by a program that a child executes."""


def _unblock() -> None:
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGTERM])


def _reset_in_child() -> None:
    """SIGINT stays ignored: Ctrl-C reaches the whole process group, and a pool must finish its work for the job to stop."""
    if signal.getsignal(signal.SIGTERM) is _ignore:
        signal.signal(signal.SIGTERM, signal.SIG_DFL)
    _unblock()


def ignore_stop_signals() -> None:
    """A stopping job needs its functions until it has ended."""
    for number in signal.SIGINT, signal.SIGTERM:
        signal.signal(number, _ignore)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGINT, signal.SIGTERM])  # children would inherit the engine's mask
    # The signal is blocked during a fork, so that it is not lost if it arrives before the child has reset its handler.
    os.register_at_fork(
        before=lambda: signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM]), after_in_parent=_unblock, after_in_child=_reset_in_child
    )


def terminate_abandoned() -> None:
    """Ends the children of a call that will never finish. multiprocessing ends daemonic ones at exit, but would wait for the others."""
    if multiprocessing := sys.modules.get("multiprocessing"):
        for child in multiprocessing.active_children():
            if not child.daemon:
                child.terminate()
