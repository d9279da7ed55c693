#!/usr/bin/env python3
"""usage: matrix_long.py [SHARD SHARDS]

Without arguments, runs a pairwise cover of all of matrix.py. The shards, which count from 0, together run every combination with one
format of each kind of decoder. That takes hours, so each shard is a test of its own, and a random sample of the whole.
"""

import random
import sys

import matrix
from run import SECONDS, SEED

IN_FULL = {"json", "csv", "debezium-json", "avro-confluent", "parquet", "native"}
TIMEOUT_S = 3 * SECONDS  # a wide join takes half a minute of processor time, and four can run at once, beside other tests

everything = matrix.combinations("*")
if len(sys.argv) == 1:
    sys.exit(matrix.run(matrix.pairwise_cover(everything), TIMEOUT_S))

shard, shards = map(int, sys.argv[1:])
chosen = sorted(each for each in everything if each.format in IN_FULL)
random.Random(SEED).shuffle(chosen)
sys.exit(matrix.run(chosen[shard::shards], TIMEOUT_S))
