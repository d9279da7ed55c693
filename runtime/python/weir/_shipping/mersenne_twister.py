"""Tells whether a random.Random was given a seed. Python does not record that, and a program may seed before it imports Weir.

The state reveals it. MT19937 (Matsumoto and Nishimura, 1998) computes its first state by mixing a key into a fixed array. The key is either
the seed, repeated, or 624 words from the operating system. The mixing and the step to the next state are both reversible.
"""

import random
from typing import Any

import numpy as np

_WORDS, _SHIFT = 624, 397  # the parameters n and m
_TOP_BIT, _MATRIX = np.uint32(0x80000000), np.uint32(0x9908B0DF)
_FIXED_STATE: Any = np.random.RandomState(19650218).get_state()
_MAX_REWINDS = 2000  # of _WORDS draws each; together they take some tenths of a second


def has_seed(generator: random.Random) -> bool:
    state = np.array(random.Random.getstate(generator)[1][:_WORDS], np.uint32)
    is_first_state = state[0] == _TOP_BIT
    for _ in range(1 if is_first_state else _MAX_REWINDS):
        key = _key_of(state)
        if ((key[1:-1] == key[0]) & (key[2:] == key[1])).any():  # two words do not recur by chance
            return True
        state = _previous_state(state)
    return False


def _key_of(state: Any) -> Any:
    """Undoes the two passes of init_by_array(), each of which mixes a word with its predecessor. Any later state gives noise."""

    def spread(words: Any, factor: int) -> Any:
        return (words ^ (words >> 30)) * np.uint32(factor)

    first_pass = (state[3:] + np.arange(3, _WORDS, dtype=np.uint32)) ^ spread(state[2:-1], 1566083941)
    return first_pass[1:] - (_FIXED_STATE[1][4:] ^ spread(first_pass[:-1], 1664525))


def _previous_state(state: Any) -> Any:
    """Solves x[i + n] = x[i + m] ^ twist(top bit of x[i], other bits of x[i + 1]) for x[i], in blocks that need only later words."""
    words, size = np.concatenate([state, state]), _WORDS // 3
    for start in 2 * size, size, 0:
        twisted = words[start + _WORDS - 1 :][: size + 1] ^ words[start + _SHIFT - 1 :][: size + 1]
        odd = twisted >> 31  # twist() shifts right, and adds the matrix, whose top bit is set, to an odd word
        joined = (twisted ^ odd * _MATRIX) << 1 | odd
        words[start : start + size] = joined[1:] & _TOP_BIT | joined[:-1] & ~_TOP_BIT
    return words[:_WORDS]
