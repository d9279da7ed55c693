"""Mirrors a whole MySQL, MariaDB or PostgreSQL database into another database, Iceberg or Kafka."""

from weir import _engine
from weir._sql import quoting
from weir._sql.script import Definition, script_of
from weir.connectors import Options, options_text
from weir.running import Output


class Database:
    """A database of the server at a JDBC URL. The options are those of a JDBC catalog:

    weir.Database("jdbc:mysql://db:3306", "shop", {"username": "weir", "password.from-environment": "SHOP_PASSWORD"})

    Any other URL names an Iceberg catalog: the HTTP URL of a REST catalog, or the directory of a Hadoop catalog.
    """

    def __init__(self, url: str, name: str, options: Options | None = None) -> None:
        self.name = name
        if url.startswith(("http://", "https://")):
            catalog = {"type": "iceberg", "catalog-type": "rest", "uri": url}
        elif url.startswith("jdbc:"):
            catalog = {"type": "jdbc", "base-url": url, "default-database": "postgres" if url.startswith("jdbc:postgresql:") else name}
        else:
            catalog = {"type": "iceberg", "catalog-type": "hadoop", "warehouse": url}
        self.options = {**catalog, **(options or {})}


class Mirror(Output):
    """SQL's CREATE DATABASE ... AS DATABASE. Pass it to weir.main() or weir.run().

    `including` and `excluding` are regular expressions for whole table names. `options` is the statement's WITH clause, and
    `source_options` its hint. For Kafka, `target` is the prefix of the topics:

        weir.Mirror("topics", shop, "cdc", {"connector": "kafka", "properties.bootstrap.servers": "localhost:9092"})
    """

    def __init__(
        self,
        name: str,
        source: Database,
        target: Database | str,
        options: Options | None = None,
        *,
        including: str = ".*",
        excluding: str = "",
        source_options: Options | None = None,
    ) -> None:
        self._needs = ()
        statement = f"CREATE DATABASE {self._path(f'{name}_target', target)} WITH ({options_text(options or {})})"
        statement += f" AS DATABASE {self._path(f'{name}_source', source)}"
        statement += f" INCLUDING TABLE {quoting.text(including)} EXCLUDING TABLE {quoting.text(excluding)}"
        if source_options:
            statement += f" /*+ OPTIONS({options_text(source_options)}) */"
        self._insert = self._unsorted_insert = statement
        _engine.plan(script_of(self._needs, statement))

    def _path(self, catalog: str, database: Database | str) -> str:
        if isinstance(database, str):
            return quoting.name(database)
        self._needs += (Definition(catalog, f"CREATE CATALOG {quoting.name(catalog)} WITH ({options_text(database.options)})"),)
        return f"{quoting.name(catalog)}.{quoting.name(database.name)}"
