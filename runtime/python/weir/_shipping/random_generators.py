"""A random generator that is pickled with its state draws the same numbers in every process. That is intended only if it has a seed."""

import pkgutil
import random
import sys
from typing import Any

_WORDS, _SHIFT = 624, 397  # the parameters n and m of MT19937 (Matsumoto and Nishimura, 1998)
_MAX_REWINDS = 2000  # of _WORDS draws each; together they take some tenths of a second
_MAX_SEED = 2**96  # NumPy takes 128 bits from the operating system, and people choose shorter seeds


def reduce_unseeded(value: Any) -> Any:
    """For a generator without a seed, returns a reduce value that creates it with new entropy. Otherwise returns None."""
    if isinstance(value, random.SystemRandom):
        return type(value), ()
    if isinstance(value, random.Random) and not _has_seed(value):
        return (pkgutil.resolve_name, ("random:_inst",)) if value is vars(random)["_inst"] else (type(value), ())
    if numpy := sys.modules.get("numpy.random"):
        if isinstance(value, numpy.BitGenerator) and _has_system_entropy(value):
            return type(value), ()
        if isinstance(value, numpy.Generator | numpy.RandomState) and _has_system_entropy(value._bit_generator):
            is_global = value is numpy.mtrand._rand
            return (pkgutil.resolve_name, ("numpy.random.mtrand:_rand",)) if is_global else (type(value), (value._bit_generator,))
    return None


def _has_system_entropy(bit_generator: Any) -> bool:
    entropy = getattr(bit_generator.seed_seq, "entropy", None)
    return isinstance(entropy, int) and entropy >= _MAX_SEED


def _has_seed(generator: random.Random) -> bool:
    """Python does not record the seed, but the state reveals it.

    The initial state mixes a key into a fixed array. The key is either the seed, repeated, or 624 words from the operating system. This
    function undoes the two passes of init_by_array() and looks for repetition, going back through the earlier states of a used generator.
    """
    import numpy as np

    def spread(words: Any, factor: int) -> Any:
        return (words ^ (words >> 30)) * np.uint32(factor)

    fixed: Any = np.random.RandomState(19650218).get_state()
    state = np.array(random.Random.getstate(generator)[1][:_WORDS], np.uint32)
    is_unused = state[0] == 0x80000000
    for _ in range(1 if is_unused else _MAX_REWINDS):
        first_pass = (state[3:] + np.arange(3, _WORDS, dtype=np.uint32)) ^ spread(state[2:-1], 1566083941)
        key = first_pass[1:] - (fixed[1][4:] ^ spread(first_pass[:-1], 1664525))
        if ((key[1:-1] == key[0]) & (key[2:] == key[1])).any():
            return True
        state = _previous_state(state)
    return False


def _previous_state(state: Any) -> Any:
    """Solves x[i + n] = x[i + m] ^ twist(top bit of x[i], other bits of x[i + 1]) for x[i], in blocks that need only later words."""
    import numpy as np

    words, size = np.concatenate([state, state]), _WORDS // 3
    for start in 2 * size, size, 0:
        twisted = words[start + _WORDS - 1 :][: size + 1] ^ words[start + _SHIFT - 1 :][: size + 1]
        odd = twisted >> 31
        joined = (twisted ^ odd * np.uint32(0x9908B0DF)) << 1 | odd
        words[start : start + size] = joined[1:] & np.uint32(0x80000000) | joined[:-1] & np.uint32(0x7FFFFFFF)
    return words[:_WORDS]
