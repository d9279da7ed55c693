"""The size of a test in the fast set and in the long set. `deploy/test --long` sets WEIR_TEST_LONG. See also support/effort.hpp."""

import os
import unittest

IN_LONG_SET = "WEIR_TEST_LONG" in os.environ

long_only = unittest.skipUnless(IN_LONG_SET, "only in the long set")  # a decorator, for unittest and for pytest


def effort(fast, thorough):
    """A number of seeds, rows or kills, or a list of variants."""
    return thorough if IN_LONG_SET else fast
