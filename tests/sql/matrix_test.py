#!/usr/bin/env python3
"""A pairwise cover of matrix.py, without the servers that take long to start, and the most common CDC pipelines in full."""

import sys

import matrix
from matrix_sources import RabbitWithStreams
from servers import Registry

# A faulty upsert path shows only where transport, format, key and sink meet, which pairs do not guarantee.
CHANGE_DATA_CAPTURE = [
    *(f"bounded-kafka/debezium-json/*/copy/{sink}/1/memory" for sink in ("jdbc", "upsert-kafka", "redis-hashes")),
    *(f"kafka/debezium-json/primary/inner-join/{sink}/3/disk" for sink in ("jdbc", "mysql-jdbc", "upsert-kafka", "redis-hashes")),
    "files/debezium-json/primary/wide-join/jdbc/1/memory",
    "kafka/debezium-json/*/copy/jdbc/3/disk",
    "bounded-kafka/debezium-json/primary/temporal-join/print/3/memory",
    "*/debezium-json/primary/metadata/jdbc/3/memory",
]


def quick(combinations):
    return [each for each in combinations if not each.servers & {Registry, RabbitWithStreams}]


candidates = [each for each in quick(matrix.combinations("*")) if each.query != "wide-join"]  # which takes seconds
sys.exit(matrix.run(matrix.pairwise_cover(candidates, quick(matrix.combinations(*CHANGE_DATA_CAPTURE)))))
