#!/usr/bin/env python3
"""Random migrations of a PostgreSQL database that is mirrored. They reuse few names, so that the log is often ambiguous."""

import unittest

from mirrors import MirrorTest

TABLES = ["a", "b", "c", '"D.d ""x"']
COLUMNS = ["x", "y", "z"]


class Migrations(MirrorTest):
    def creation(self, table):
        key, identity = self.chance.choice([("PRIMARY KEY", "DEFAULT"), ("PRIMARY KEY", "FULL"), ("", "FULL")])
        return f"""CREATE TABLE {table} (id int {key}, body text, x int); ALTER TABLE {table} REPLICA IDENTITY {identity};
            ALTER TABLE {table} ALTER body SET STORAGE EXTERNAL;
            INSERT INTO {table} SELECT n, repeat('b', CASE n WHEN 1 THEN 2100 ELSE 1 END), n FROM generate_series(1, 5) n"""

    def migration(self):
        """A transaction that has no effect if the schema does not allow it."""
        (table, other), (column, second) = self.chance.sample(TABLES, 2), self.chance.sample(COLUMNS, 2)
        n, alter = self.chance.randrange(100), f"ALTER TABLE {table}"
        weights = {
            f"UPDATE {table} SET {column} = {n} WHERE id % 3 = {n % 3}": 24,
            f"INSERT INTO {table} (id) VALUES ({n})": 8,
            f"UPDATE {table} SET id = id + 100 WHERE id % 5 = {n % 5}": 4,
            f"DELETE FROM {table} WHERE id % 9 = {n % 9}": 4,
            f"{alter} ADD {column} int DEFAULT {n}": 8,
            f"{alter} ADD {column} int": 3,
            f"{alter} DROP {column}": 8,
            f"{alter} RENAME {column} TO {second}": 12,
            f"{alter} ALTER {column} {self.chance.choice(['SET', 'DROP'])} NOT NULL": 5,
            f"{alter} ALTER {column} TYPE bigint USING {column} + 1": 1,
            f"{alter} RENAME TO {other}": 8,
            f"TRUNCATE {table}": 0.5,
            f"DROP TABLE {table}": 1,
            self.creation(table): 3,
        }
        (chosen,) = self.chance.choices(list(weights), weights.values())
        return f"DO $$ BEGIN {chosen}; EXCEPTION WHEN others THEN NULL; END $$"

    def test_the_target_equals_the_source_after_each_burst(self):
        self.between("postgres", "postgres")
        self.source.run(";".join(map(self.creation, TABLES[1:])))
        self.mirror(self.EVOLVE)
        self.expect_equal()
        for _ in range(20):
            is_down = self.chance.random() < 0.3
            if is_down:
                self.kill(self.process)
            self.source.run(";\n".join(self.migration() for _ in range(40)))
            if is_down:
                self.mirror(self.EVOLVE, "--resume")
            self.expect_equal()


if __name__ == "__main__":
    unittest.main()
