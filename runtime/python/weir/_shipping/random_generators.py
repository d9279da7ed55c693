"""A random generator that is pickled with its state draws the same numbers in every process. That is intended only if it has a seed."""

import pkgutil
import random
import sys
from typing import Any

_MAX_SEED = 2**96  # NumPy takes 128 bits from the operating system, and people choose shorter seeds


def reduce_unseeded(value: Any) -> Any:
    """For a generator without a seed, returns a reduce value that creates it with new entropy. Otherwise returns None."""
    if isinstance(value, random.SystemRandom):
        return type(value), ()
    if isinstance(value, random.Random):
        from weir._shipping.mersenne_twister import has_seed  # it imports NumPy

        if not has_seed(value):
            return (pkgutil.resolve_name, ("random:_inst",)) if value is vars(random)["_inst"] else (type(value), ())
    if numpy := sys.modules.get("numpy.random"):
        if isinstance(value, numpy.BitGenerator | numpy.SeedSequence) and _has_system_entropy(value):
            return type(value), ()
        if isinstance(value, numpy.Generator | numpy.RandomState) and _has_system_entropy(value._bit_generator):
            is_global = value is numpy.mtrand._rand
            return (pkgutil.resolve_name, ("numpy.random.mtrand:_rand",)) if is_global else (type(value), (value._bit_generator,))
    return None


def _has_system_entropy(source: Any) -> bool:
    entropy = getattr(getattr(source, "seed_seq", source), "entropy", None)
    return isinstance(entropy, int) and entropy >= _MAX_SEED
