#!/usr/bin/env python3
"""Every combination of matrix.py with one format of each kind of decoder, and a pairwise cover with the other formats."""

import sys

import matrix

IN_FULL = {"json", "csv", "debezium-json", "avro-confluent", "parquet", "native"}

everything = matrix.combinations("*")
sys.exit(matrix.run(matrix.pairwise_cover(everything, [each for each in everything if each.format in IN_FULL])))
