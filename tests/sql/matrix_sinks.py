"""The sinks of the matrix test, and how their rows are read back without Weir. To add one, add a subclass of Sink to SINKS."""

import csv
import json
import re
from collections import Counter
from datetime import datetime
from decimal import Decimal

import written_rows
from matrix_formats import Csv
from matrix_queries import LONG_STRING
from matrix_sources import postgres_table
from mysql_server import MySql
from queue_servers import Redis
from servers import Broker, Database
from web_store import WebStore
from wheels import wheel


def value_of(kind, written):
    """The value of a column of that type, however a sink spells it."""
    if written is None or kind in ("STRING", LONG_STRING):
        return written
    if kind.startswith("TIMESTAMP"):
        return datetime.fromisoformat(str(written)).replace(tzinfo=None)
    return Decimal(written) if kind.startswith("DECIMAL") else int(written)


class Sink:
    """It `takes` "changes", "upserts" by a primary key, or only "appends"."""

    takes, servers = "changes", ()

    def __init__(self, name, query, servers, folder):
        self.name, self.columns, self.key, self.folder = name, query.columns, query.key, folder
        self.server = servers[self.servers[0]] if self.servers else None
        self.create()

    def create(self):
        pass

    def options(self):
        raise NotImplementedError

    def changes(self, printed):
        """Yields (row, +1 or -1). A row is a list of values or a dict, which may leave out NULLs."""
        raise NotImplementedError

    def drop(self):
        """Called after a job that has ended with the right rows."""

    def rows(self, printed):
        """How often each row is there. The count is negative for a row that was retracted but never written."""
        rows = Counter()
        for row, sign in self.changes(printed):
            values = map(row.get, self.columns) if isinstance(row, dict) else row
            rows[tuple(value_of(*pair) for pair in zip(self.columns.values(), values, strict=True))] += sign
        return rows


class KeyedSink(Sink):
    """A target that others use too. Their rows have placeholders in the declared columns, which `rows` leaves out."""

    takes = "upserts"

    def occupy(self, surviving, untouched):
        values = {"STR": "theirs", "VAR": "theirs", "TIM": datetime(1999, 1, 1)}
        self.placeholders = {name: values.get(kind[:3], -999) for name, kind in self.columns.items()}
        self.untouched = untouched | {self.key_of(self.placeholders)}
        self.occupied = surviving | self.untouched
        self.add_rows([self.their_row(key) for key in self.occupied])

    def key_of(self, row):
        return tuple(value_of(self.columns[name], row[name]) for name in self.key)

    def their_row(self, key):
        return self.placeholders | dict(zip(self.key, key, strict=True))

    def their_rows(self):
        return Counter(tuple(self.their_row(key).values()) for key in self.untouched)

    def add_rows(self, rows):
        raise NotImplementedError

    def deleted_keys(self):
        """The keys that have been deleted at some time, or have lost what the job does not declare."""
        raise NotImplementedError

    def rows(self, printed):
        rows = super().rows(printed)
        rows.subtract(self.their_rows())
        return rows

    def damage(self, surviving):
        deleted = self.deleted_keys() & (surviving | self.untouched)
        return f"{len(deleted)} keys were wrongly deleted, such as {min(deleted)}" if deleted else ""


def json_changes(text):
    return [(row, sign) for _, row, sign in written_rows.changes_in(text)]


class Print(Sink):
    def options(self):
        return "'connector' = 'print'"

    def changes(self, printed):
        for sign, values in re.findall(r"(?m)^(?:\d+> )?([+-])[IUD]\[(.*)\]\n", printed):
            yield [None if value == "null" else value for value in values.split(", ")], int(sign + "1")


class DebeziumFiles(Sink):
    format = "'format' = 'debezium-json', 'sink.rolling-policy.rollover-interval' = '20 ms'"

    def options(self):
        return f"'connector' = 'filesystem', 'path' = '{self.folder / self.name}', {self.format}"

    def changes_in(self, file):
        return json_changes(file.read_text("utf-8"))

    def changes(self, printed):
        return [change for file in (self.folder / self.name).glob("[!._]*") for change in self.changes_in(file)]


class DebeziumHttp(Sink):
    servers = (WebStore,)

    def options(self):
        return f"{self.server.options(self.name)}, 'format' = 'debezium-json'"

    def changes(self, printed):
        return json_changes("\n".join(self.server.posted_rows(self.name)))


class CsvFiles(DebeziumFiles):
    takes, format = "appends", Csv(servers={}).options()

    def changes_in(self, file):
        return [([None if value == Csv.NULL else value for value in row], 1) for row in csv.reader(file.read_text("utf-8").splitlines())]


class ParquetFiles(DebeziumFiles):
    takes, format = "appends", "'format' = 'parquet'"

    def changes_in(self, file):
        return [(row, 1) for row in wheel("pyarrow.parquet").ParquetFile(file).read().to_pylist()]


class Jdbc(KeyedSink):
    """The table has an undeclared column, a child table with a cascade, and a trigger that records deletions."""

    servers, quote = (Database,), '"'

    def names(self, columns, prefix=""):
        return ", ".join(prefix + self.quote + column + self.quote for column in columns)

    def table(self, name, columns):
        return postgres_table(name, columns, self.key)

    def trigger(self, statement):
        return f"""CREATE FUNCTION {self.name}() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN {statement}; RETURN NULL; END $$;
                   CREATE TRIGGER audit AFTER DELETE ON {self.name} FOR EACH ROW EXECUTE FUNCTION {self.name}();"""

    def add_rows(self, rows):
        name, key = self.name, self.names(self.key)
        values = ", ".join("(" + "".join(f"'{value}', " for value in row.values()) + "1)" for row in rows)
        self.server.run(f"""{self.table(name, self.columns | {"theirs": "INT"})} INSERT INTO {name} VALUES {values};
            {self.table(f"{name}_children", {column: self.columns[column] for column in self.key})}
            ALTER TABLE {name}_children ADD FOREIGN KEY ({key}) REFERENCES {name} ({key}) ON DELETE CASCADE;
            CREATE TABLE {name}_audit AS SELECT * FROM {name}_children; INSERT INTO {name}_children SELECT {key} FROM {name};
            {self.trigger(f"INSERT INTO {name}_audit VALUES ({self.names(self.key, 'OLD.')})")}""")

    def select(self, columns, source, function="json_build_array"):
        lines = self.server.run(f"SELECT {function}({self.names(columns)}) FROM {source}")
        return [dict(zip(columns, written_rows.parse(line), strict=True)) for line in lines]

    def deleted_keys(self):
        intact = self.select(self.key, f"{self.name} NATURAL JOIN {self.name}_children WHERE theirs = 1")
        return (self.occupied - set(map(self.key_of, intact))) | set(map(self.key_of, self.select(self.key, f"{self.name}_audit")))

    def options(self):
        return self.server.options(self.name)

    def changes(self, printed):
        return [(row, 1) for row in self.select(self.columns, self.name)]

    def drop(self):
        self.server.run(f"DROP TABLE {self.name}_children, {self.name}_audit, {self.name}")


class MySqlJdbc(Jdbc):
    servers, quote = (MySql,), "`"
    TYPES = {"STRING": "varchar(250) COLLATE utf8mb4_bin", "TIMESTAMP(3)": "datetime(3)", "TIMESTAMP_LTZ(3)": "timestamp(3)"}
    TYPES[LONG_STRING] = "longtext"

    def table(self, name, columns):
        declared = ", ".join(f"`{column}` {self.TYPES.get(kind, kind)}" for column, kind in columns.items())
        return f"CREATE TABLE {name} ({declared}, PRIMARY KEY ({self.names(self.key)}));"

    def trigger(self, statement):
        return f"CREATE TRIGGER {self.name} AFTER DELETE ON {self.name} FOR EACH ROW {statement};"

    def select(self, columns, source):
        return super().select(columns, source, "JSON_ARRAY")


class DebeziumKafka(Sink):
    """A topic is used by several jobs in turn, since thousands of topics overload the broker."""

    servers = (Broker,)
    MOST_MESSAGES = 5000  # a topic that has more is not used again, since it is always read whole
    free_topics = []  # each with its messages

    def create(self):
        try:
            self.topic, self.earlier = self.free_topics.pop()
        except IndexError:
            self.topic, self.earlier = self.name, set()
            self.server.create(self.topic)

    def options(self):
        return f"{self.server.options(self.topic)}, 'format' = 'debezium-json'"

    def all_messages(self):
        return self.server.read(self.topic, "%o\t%p %k\t%s")

    def messages(self):
        """The job's messages, each as its partition and key, and its value."""
        return [message.split("\t")[1:] for message in self.all_messages() if message not in self.earlier]

    def changes(self, printed):
        return json_changes("\n".join(value for _, value in self.messages()))

    def drop(self):
        if len(messages := set(self.all_messages())) < self.MOST_MESSAGES:
            self.free_topics.append((self.topic, messages))


class UpsertKafka(KeyedSink, DebeziumKafka):
    """The topic is its own audit, so it needs no rows of others."""

    def add_rows(self, rows):
        pass

    def their_rows(self):
        return Counter()

    def deleted_keys(self):
        return {self.key_of(written_rows.parse(key.partition(" ")[2])) for key, value in self.messages() if value == "NULL"}

    def options(self):
        return f"{self.server.options(self.topic, 'upsert-kafka')}, 'key.format' = 'json', 'value.format' = 'json'"

    def changes(self, printed):
        return [(written_rows.parse(value), 1) for value in dict(self.messages()).values() if value != "NULL"]


class RedisHashes(KeyedSink):
    servers = (Redis,)

    def add_rows(self, rows):
        def command(row):
            *first, last = (value.isoformat() if isinstance(value, datetime) else str(value) for value in self.key_of(row))
            key = ":".join([self.name, *(text.replace(":", "\\:") for text in first), last])
            return f"HSET '{key}' theirs 1 " + " ".join(f"{name} '{value}'" for name, value in row.items())

        self.server.ask(*map(command, rows))

    def deleted_keys(self):
        return self.occupied - {self.key_of(row) for row, _ in self.changes("") if "theirs" in row}

    def options(self):
        return f"{self.server.options()}, 'prefix' = '{self.name}:'"

    def for_each_key(self, command):
        """Runs a script per key. A single script for all wide rows would block the server, which other jobs share."""
        [keys] = map(json.loads, self.server.ask(f"KEYS {self.name}:*", options=["--json"]))
        script = f"return cjson.encode(redis.call('{command}', KEYS[1]))"  # ten times as fast as the JSON output of redis-cli
        return map(json.loads, self.server.ask(*(f'EVAL "{script}" 1 {Redis.quoted(key.encode())}' for key in keys)))

    def changes(self, printed):
        replies = filter(None, self.for_each_key("HGETALL"))  # a running job may have deleted the key meanwhile
        return [(dict(zip(reply[::2], reply[1::2], strict=True)), 1) for reply in replies]

    def drop(self):
        self.for_each_key("DEL")


SINKS = {
    "print": Print,
    "debezium-files": DebeziumFiles,
    "debezium-http": DebeziumHttp,
    "csv-files": CsvFiles,
    "parquet-files": ParquetFiles,
    "jdbc": Jdbc,
    "mysql-jdbc": MySqlJdbc,
    "debezium-kafka": DebeziumKafka,
    "upsert-kafka": UpsertKafka,
    "redis-hashes": RedisHashes,
}
