"""The transports through which the matrix test sends its changelog. To add one, add a subclass of Source to SOURCES."""

import base64
import http.client
import subprocess
import time
from collections import Counter
from contextlib import closing, suppress
from dataclasses import replace

from harness import WEIR
from matrix_changelog import COLUMNS, KEY, REGIONS, as_appends, as_upserts, key_of
from matrix_formats import BINARY_FORMATS, FORMATS, LINE_FORMATS, text_of
from mysql_server import MySql
from nodes import free_addresses
from queue_servers import Mosquitto, Rabbit, Redis
from run import SECONDS
from servers import Broker, Database
from web_store import WebStore

FILE_FORMATS = [form.name for form in LINE_FORMATS]
MESSAGE_FORMATS = FILE_FORMATS + [form.name for form in BINARY_FORMATS]
POSTGRES_TYPES = {"STRING": "text", "TIMESTAMP_LTZ(3)": "timestamp(3)"}  # where the names differ


def postgres_table(name, columns, key):
    declared = ", ".join(f"{column} {POSTGRES_TYPES.get(kind, kind)}" for column, kind in columns.items())
    return f"CREATE TABLE {name} ({declared}, PRIMARY KEY ({', '.join(key)}));"


class Source:
    """A folder, topic, stream or table with the changelog in it.

    A `live` source belongs to one job, which gets the second half of the changelog while it runs. Any other is filled once and shared.
    `metadata` has the type and the key of each metadata column. Only the column `origin` is the same in all messages about a row.
    """

    formats, keys, servers, metadata = MESSAGE_FORMATS, ["none", "primary", "deduplicated"], (), {}
    bounded, live, upserts = False, False, False
    offers_format_metadata, job_options = True, ()

    def __init__(self, name, form, servers, folder):
        self.name, self.format, self.folder = name, form, folder
        self.server = servers[self.servers[0]] if self.servers else None
        self.messages, self.sent_to_split = [], Counter()
        self.create()

    @classmethod
    def appends(cls, form):
        return not form.has_changes and not cls.upserts

    def metadata_columns(self):
        of_format = self.format.metadata if self.offers_format_metadata else {}
        return self.metadata | {name: (kind, "value." + key) for name, (kind, key) in of_format.items()}

    def add(self, changes):
        first = len(self.messages)
        for change in as_appends(changes) if self.appends(self.format) else as_upserts(changes) if self.upserts else changes:
            self.messages.append(replace(change, metadata=self.metadata_of(change) | self.format.metadata_of(change)))
            self.sent_to_split[change.split] += 1
        self.send(self.messages[first:])

    def create(self):
        pass

    def metadata_of(self, change):
        """The values of the metadata columns of the next message."""
        return {}

    def send(self, messages):
        raise NotImplementedError

    def options(self):
        raise NotImplementedError

    def on_start(self, job, table):
        pass

    def drop(self):
        pass


def by_split(messages):
    return enumerate([message for message in messages if message.split == split] for split in range(len(REGIONS)))


class Files(Source):
    formats, metadata = [*FILE_FORMATS, "parquet"], {"origin": ("STRING", "file.name")}
    bounded, offers_format_metadata = True, False

    def create(self):
        (self.folder / self.name).mkdir()

    def metadata_of(self, change):
        return {"origin": change.row["region"]}

    def send(self, messages):
        for split, its in by_split(messages):
            with (self.folder / self.name / REGIONS[split]).open("ab") as file:
                file.write(self.format.file(its))

    def options(self):
        return f"'connector' = 'filesystem', 'path' = '{self.folder / self.name}', {self.format.options()}"


class MonitoredFiles(Files):
    formats, bounded, live = FILE_FORMATS, False, True

    def options(self):
        return super().options() + ", 'source.monitor-interval' = '20 ms'"


class Kafka(Source):
    """A delete in Debezium's format is followed by a tombstone, as Debezium sends it."""

    servers, metadata = (Broker,), {"origin": ("INT", "partition"), "place": ("BIGINT", "offset")}

    def create(self):
        self.server.create(self.name)
        self.tombstones = Counter()

    def metadata_of(self, change):
        offset = self.sent_to_split[change.split] + self.tombstones[change.split]
        self.tombstones[change.split] += len(self.values(change)) - 1
        return {"origin": change.split, "place": offset}

    def values(self, change):
        return [self.format.message(change)] + ([] if change.after else [b""])

    def send(self, messages):
        for split, its in by_split(messages):
            records = [
                self.format.encode({name: change.row[name] for name in KEY}) + b"<key>" + value + b"<end>"
                for change in its
                for value in self.values(change)
            ]
            self.server.kcat("-P", "-t", self.name, "-p", str(split), "-K", "<key>", "-D", "<end>", "-Z", stdin=b"".join(records))

    def options(self):
        return f"{self.server.options(self.name)}, {self.format.options('value.')}, 'scan.startup.mode' = 'earliest-offset'"


class BoundedKafka(Kafka):
    bounded = True

    def options(self):
        return super().options() + ", 'scan.bounded.mode' = 'latest-offset'"


class UpsertKafka(Kafka):
    formats = [name for name in MESSAGE_FORMATS if not FORMATS[name].has_changes]
    keys, bounded, upserts = ["primary"], True, True

    def values(self, change):
        return [self.format.message(change) if change.after else b""]

    def options(self):
        formats = f"{self.format.options('key.')}, {self.format.options('value.')}"
        return f"{self.server.options(self.name, 'upsert-kafka')}, {formats}, 'scan.bounded.mode' = 'latest-offset'"


class RedisStream(Source):
    servers, metadata, live = (Redis,), {"place": ("STRING", "id")}, True

    def metadata_of(self, change):
        return {"place": f"{len(self.messages) + 1}-0"}

    def send(self, messages):
        self.server.ask(*(f"XADD {self.name} {m.metadata['place']} value {Redis.quoted(self.format.message(m))}" for m in messages))

    def options(self):
        return f"{self.server.options()}, 'stream' = '{self.name}', {self.format.options()}"

    def drop(self):
        self.server.ask(f"DEL {self.name}")


class HttpFeed(Source):
    servers, live = (WebStore,), True

    def send(self, messages):
        with (self.server.folder / self.name).open("a") as file:
            file.writelines(self.format.message(message).hex() + "\n" for message in messages)

    def options(self):
        scan = {"interval": "50 ms", "cursor.type": "header", "cursor.field": "X-Next", "cursor.parameter": "after"}
        address = self.server.options(f"{self.name}?hex&limit={70 if self.format.name in FILE_FORMATS else 1}")
        return ", ".join([address, self.format.options(), *(f"'http.source.scan.{key}' = '{value}'" for key, value in scan.items())])


class HttpIngest(Source):
    """The job is the server, so the first half waits for its start. A binary format would take a checkpoint for each message."""

    formats, live = FILE_FORMATS, True

    def create(self):
        self.address, self.job = free_addresses(1)[0], None
        self.job_options = ["--admin", self.address]

    def on_start(self, job, table):
        self.job, self.path = job, "/api/v1/ingest/" + table
        self.send(self.messages)

    def send(self, messages):
        for first in range(0, len(messages) if self.job else 0, 70):
            self.post(b"\n".join(map(self.format.message, messages[first : first + 70])), f"{len(self.messages)}-{first}")

    def post(self, body, key):
        deadline = time.monotonic() + SECONDS
        while self.job.process.poll() is None and time.monotonic() < deadline:
            with suppress(ConnectionError), closing(http.client.HTTPConnection(self.address, timeout=SECONDS)) as connection:
                connection.request("POST", self.path, body, {"Idempotency-Key": key})
                response = connection.getresponse()
                assert response.status in (200, 429, 503), response.read()
                if response.status == 200:
                    return
            time.sleep(0.05)
        raise AssertionError(f"the job did not take a request: {self.job.printed()[-800:]}")

    def options(self):
        return f"'connector' = 'http-ingest', {self.format.options()}"


class PublishedByWeir(Source):
    """No client at hand publishes many binary messages, so Weir's sink does, in the format raw."""

    def send(self, messages):
        lines = [base64.b64encode(self.format.message(message)) + b"\n" for message in messages]
        (self.folder / self.name).write_bytes(b"".join(lines))
        script = f"""CREATE TABLE encoded (message BYTES) WITH ('connector' = 'filesystem', 'path' = '{self.name}', 'format' = 'csv');
                     CREATE TABLE published (message BYTES) WITH ({self.address()}, 'format' = 'raw');
                     INSERT INTO published SELECT * FROM encoded;"""
        subprocess.run([WEIR, "sql", "--quiet", "--parallelism", "1", "-e", script], cwd=self.folder, timeout=SECONDS, check=True)

    def address(self):
        raise NotImplementedError

    def options(self):
        return f"{self.address()}, {self.format.options()}"


class Mqtt(PublishedByWeir):
    servers, metadata, live = (Mosquitto,), {"origin": ("STRING", "topic")}, True

    def create(self):
        self.server.subscribe(self.name, self.name)

    def metadata_of(self, change):
        return {"origin": self.name}

    def address(self):
        return f"{self.server.options()}, 'topic' = '{self.name}'"

    def options(self):
        return super().options() + f", 'client-id' = '{self.name}', 'acknowledge' = 'on-receipt'"


class RabbitWithStreams(Rabbit):
    def __init__(self):
        super().__init__({form: {"x-queue-type": "stream"} for form in MESSAGE_FORMATS})


class RabbitStream(PublishedByWeir):
    servers, metadata = (RabbitWithStreams,), {"origin": ("STRING", "routing-key"), "place": ("BIGINT", "offset")}

    def metadata_of(self, change):
        return {"origin": self.format.name, "place": len(self.messages)}

    def address(self):
        return f"{self.server.options()}, 'stream' = '{self.format.name}'"


class PostgresCdc(Source):
    """The first half of the changelog is read as the snapshot, and the second from the log."""

    formats, keys, servers, metadata, live = ["native"], ["primary"], (Database,), {"origin": ("STRING", "table_name")}, True
    identity, mode = "FULL", "all"

    def create(self):
        self.server.run(postgres_table(self.name, COLUMNS, KEY) + f"ALTER TABLE {self.name} REPLICA IDENTITY {self.identity};")

    def metadata_of(self, change):
        return {"origin": self.name}

    def statement(self, change):
        def listed(values):
            return "(" + ", ".join("NULL" if value is None else f"'{text_of(value)}'" for value in values) + ")"

        row = change.after and listed(change.after[name] for name in COLUMNS)
        if not change.before:
            return f"INSERT INTO {self.name} VALUES {row};"
        action = f"UPDATE {self.name} SET ({', '.join(COLUMNS)}) = {row}" if row else f"DELETE FROM {self.name}"
        return f"{action} WHERE ({', '.join(KEY)}) = {listed(key_of(change.before))};"

    def send(self, messages):
        self.server.run("\n".join(map(self.statement, messages)))

    def options(self):
        return f"{self.server.capture_options(self.name)}, 'changelog-mode' = '{self.mode}'"

    def drop(self):
        """Slots are limited. One that the server still takes for active is dropped with a later one."""
        self.server.run(f"DROP TABLE {self.name};")
        self.server.psql(
            "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT temporary AND to_regclass(slot_name) IS NULL"
        )


class PostgresCdcUpserts(PostgresCdc):
    identity, mode = "DEFAULT", "upsert"


class MySqlCdc(PostgresCdc):
    servers = (MySql,)

    def create(self):
        table = postgres_table(self.name, COLUMNS, KEY)
        self.server.run(table.replace(" text", " VARCHAR(99) BINARY").replace("TIMESTAMP", "DATETIME"))

    def statement(self, change):
        def literal(value):
            return "NULL" if value is None else str(value) if isinstance(value, bool) else f"'{text_of(value)}'"

        row = change.after and ", ".join(f"{name} = {literal(change.after[name])}" for name in COLUMNS)
        if not change.before:
            return f"INSERT INTO {self.name} SET {row};"
        action = f"UPDATE {self.name} SET {row}" if row else f"DELETE FROM {self.name}"
        return f"{action} WHERE ({', '.join(KEY)}) = ({', '.join(map(literal, key_of(change.before)))});"

    def options(self):
        return self.server.capture_options(self.name)

    def drop(self):
        self.server.run(f"DROP TABLE {self.name};")


SOURCES = {
    "files": Files,
    "monitored-files": MonitoredFiles,
    "kafka": Kafka,
    "bounded-kafka": BoundedKafka,
    "upsert-kafka": UpsertKafka,
    "redis-stream": RedisStream,
    "http": HttpFeed,
    "http-ingest": HttpIngest,
    "mqtt": Mqtt,
    "rabbitmq-stream": RabbitStream,
    "postgres-cdc": PostgresCdc,
    "postgres-cdc-upserts": PostgresCdcUpserts,
    "mysql-cdc": MySqlCdc,
}
