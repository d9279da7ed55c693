#!/usr/bin/env python3
"""A pairwise cover of tests/sql/matrix.py with an OpenSearch index in use as the sink. The arguments are patterns of combinations."""

import json
import sys
from datetime import datetime
from decimal import Decimal

import matrix
from matrix_sinks import SINKS, KeyedSink
from matrix_sources import RabbitWithStreams
from search_server import Search
from servers import Registry


def id_part(value):
    """As in Flink, a timestamp omits seconds that are zero."""
    return value.isoformat().removesuffix(":00") if isinstance(value, datetime) else str(value)


class SearchIndex(KeyedSink):
    """The documents have an undeclared field, which a deletion or a replacement would erase."""

    servers = (Search,)

    def create(self):
        self.server.ask("PUT", f"/{self.name}", {"mappings": {"dynamic": False}})

    def add_rows(self, rows):
        lines = [
            line
            for row in rows
            for line in ({"index": {"_id": "_".join(map(id_part, self.key_of(row))) or "__EMPTY_KEY__"}}, row | {"theirs": 1})
        ]
        body = "".join(json.dumps(line, default=str) + "\n" for line in lines)
        assert not json.loads(self.server.send("POST", f"/{self.name}/_bulk", body.encode()))["errors"]

    def deleted_keys(self):
        return self.occupied - {self.key_of(row) for row, _ in self.changes("") if "theirs" in row}

    def options(self):
        return self.server.options(self.name)

    def changes(self, printed):
        return [(document, 1) for document in self.server.documents(self.name, parse_float=Decimal).values()]

    def drop(self):
        self.server.ask("DELETE", f"/{self.name}")


SINKS["opensearch"] = SearchIndex
chosen = [each for each in matrix.combinations(*sys.argv[1:] or ["*/opensearch/*"]) if not each.servers & {Registry, RabbitWithStreams}]
sys.exit(matrix.run(matrix.pairwise_cover(chosen, [])))
