"""A base class for the tests that copy a database into Iceberg."""

import uuid

from mirrors import MirrorTest, Session, numbers
from servers import require, rows_among


class IcebergMirrorTest(MirrorTest):
    checkpoint_interval = "300ms"

    def start_source(self, product, rest=None):
        """The target is a Hadoop catalog unless a RestCatalog is given."""
        require("parquet")
        self.source, self.rest, self.database = Session(product).create(), rest, f"d{uuid.uuid4().hex}"
        self.addCleanup(self.source.close)
        hadoop = "CREATE CATALOG lake WITH ('type' = 'iceberg', 'property-version' = '1', "
        hadoop += f"'catalog-type' = 'hadoop', 'warehouse' = '{self.folder}/lake');"
        self.catalog = rest.statement() if rest else hadoop

    def statement(self, options="", tables="ALL TABLES"):
        return f"""{self.source.catalog("src")} {self.catalog}
            CREATE DATABASE lake.{self.database} WITH ({options}) AS DATABASE src.{self.source.name} INCLUDING {tables};"""

    def lake(self, statements, status=0):
        catalog = self.rest.statement() if self.rest else self.catalog
        return self.sql(
            catalog.replace("WITH (", f"WITH ('default-database' = '{self.database}', ") + f"USE CATALOG lake; {statements};", status=status
        )

    def query(self, query, status=0):
        return sorted(row[3:-1].replace(", ", "|").replace("null", "NULL") for row in rows_among(self.lake(query, status)))

    def first_column(self, statement):
        return sorted([line.split("|")[1].strip() for line in self.lake(statement).splitlines() if line.startswith("|")][1:])

    def lake_tables(self):
        return [name for name in self.first_column("SHOW TABLES") if not name.startswith("weir_mirror")]

    def contents(self):
        columns = {table: self.first_column(f"DESCRIBE `{table}`") for table in self.lake_tables()}
        return {table: (names, self.query(f"SELECT `{'`, `'.join(names)}` FROM `{table}`")) for table, names in columns.items()}

    def expect_rows(self, query, *rows):
        self.expect(lambda: self.query(query, None), sorted(rows))

    def catch_up(self):
        """A schema change is applied after all earlier changes are committed."""
        name = f"c{next(numbers)}"
        self.source.run(f"CREATE TABLE IF NOT EXISTS marks (id int PRIMARY KEY); ALTER TABLE marks ADD {name} int")
        self.source.run(f"INSERT INTO marks (id, {name}) VALUES ({name[1:]}, 1)")
        self.expect_rows(f"SELECT {name} FROM marks WHERE {name} = 1", "1")

    def expect_equal(self):
        self.catch_up()
        self.expect(self.contents, self.source.contents())
