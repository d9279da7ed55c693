#!/usr/bin/env python3
"""Current PostgreSQL clients print the same for Weir as for PostgreSQL. The first run downloads them; see postgres_clients/fetch."""

import os
import subprocess
import sys
import unittest
from pathlib import Path

from postgres_reference import CLIENTS, ComparedTest, url_of

CACHE = Path(os.environ.get("XDG_CACHE_HOME", Path.home() / ".cache")) / f"weir/postgres-clients-{sys.implementation.cache_tag}"


class CurrentClients(ComparedTest):
    def python_client(self, name):
        return lambda address: [sys.executable, CLIENTS / "python_clients.py", name, url_of(address)]

    def test_python_libraries(self):
        for name in "psycopg", "psycopg2", "asyncpg", "sqlalchemy", "pandas", "polars", "duckdb":
            with self.subTest(name):
                self.compare(self.python_client(name), PYTHONPATH=str(CACHE / "python"))

    def test_reflection_works_in_the_legacy_dialect(self):
        for name in "sqlalchemy", "pandas", "duckdb":
            with self.subTest(name):
                command = self.python_client(name)(self.address)
                self.assertIn("[a, b c]", self.output_of(command, PYTHONPATH=str(CACHE / "python"), PGOPTIONS="-c weir.dialect=legacy"))

    def test_node_postgres(self):
        self.compare(lambda address: ["node", CLIENTS / "node_client.cjs", url_of(address)], NODE_PATH=str(CACHE / "node_modules"))

    def test_jdbc(self):
        self.compare_jdbc(CACHE / "postgresql.jar")

    def test_psql(self):
        if not (CACHE / "conda/bin/psql").exists():
            self.skipTest("needs micromamba, which installs the current psql")
        self.compare_psql(CACHE / "conda/bin/psql")


if __name__ == "__main__":
    subprocess.run(["bash", CLIENTS / "fetch", CACHE, sys.executable], check=True)
    unittest.main()
