"""A Delta or Iceberg table for tests of the sinks, which deltalake and pyiceberg create, change and read."""

import json
import shutil
import signal

from harness import printed_by
from parquet_rows import ParquetTest, files, pa
from rest_catalog import rows_by_duckdb
from run import SECONDS
from wheels import wheel

deltalake = wheel("deltalake")
iceberg = wheel("pyiceberg.table")
types = wheel("pyiceberg.types")

PER_COMMIT = "/*+ OPTIONS('sink.net-changes' = 'per-commit') */"  # lets bounded input stand in for a stream
KEYED = "id BIGINT PRIMARY KEY NOT ENFORCED, k INT, s STRING"


class Changelog:
    """Files of random changes to a table with the columns KEYED, and the rows that result."""

    def __init__(self, folder, chance):
        self.folder, self.chance, self.current, self.count = folder, chance, {}, 0
        folder.mkdir()

    def add(self, count):
        """The range of keys moves on, so that later changes do not repair an earlier mistake."""
        lines = []
        for number in range(self.count, self.count + count):
            key = number // 4 + self.chance.randrange(40)
            before = self.current.pop(key, None)
            if not before or self.chance.random() < 0.7:
                self.current[key] = {"id": key, "k": self.chance.choice([0, 1, None]), "s": f"change {number}"}
            after = self.current.get(key)
            lines.append(json.dumps({"op": "c" if not before else "u" if after else "d", "before": before, "after": after}) + "\n")
        self.count += count
        (self.folder / ".next").write_text("".join(lines))
        (self.folder / ".next").rename(self.folder / f"{self.count:09}")

    def table(self, columns=KEYED, more=""):
        options = f"'connector' = 'filesystem', 'path' = '{self.folder}', 'format' = 'debezium-json'{more}"
        return f"CREATE TABLE changes ({columns}) WITH ({options});"

    def rows(self):
        return sorted(tuple(row.values()) for row in self.current.values())


class LakeTest(ParquetTest):
    """The table is in the folder out/lake/copied."""

    def setUp(self):
        super().setUp()
        self.place = self.folder.resolve() / "out/lake/copied"

    def table(self, columns="id BIGINT, k INT", parts="", more=""):
        return f"CREATE TABLE copied ({columns}) {parts and f'PARTITIONED BY ({parts})'} WITH ({self.options}{more});"

    def insert(self, number, **table):
        return self.table(**table) + f"INSERT INTO copied VALUES ({number}, 0);"

    def ids(self):
        return sorted(self.read()["id"].to_pylist())

    def ids_by_duckdb(self):
        """DuckDB reads the data files that the table names: its extensions for Delta and Iceberg are not in its wheel."""
        with wheel("duckdb").connect(config={"autoinstall_known_extensions": False}) as duckdb:
            return [row[0] for row in duckdb.execute("SELECT id FROM read_parquet(?) ORDER BY id", [self.data_files()]).fetchall()]

    def follow_ids(self, more="", **table):
        """Starts a job that copies the ids which `give` hands to it."""
        (self.folder / "given").mkdir()
        given = files("given", "id INT", ", 'source.monitor-interval' = '20ms'")
        return self.run_on(given + self.table(more=more, **table) + "INSERT INTO copied SELECT id, 0 FROM given;", 1)

    def give(self, number):
        self.write(f"given/{number}", {"id": [number]})

    def paused_after_a_commit(self):
        """Returns a job that has added id 2 to a table with id 1, and is stopped by SIGSTOP."""
        self.sql(self.insert(1))
        job = self.follow_ids()
        self.give(2)
        self.wait_for(job, lambda: self.ids() == [1, 2], "the commit")
        job.send_signal(signal.SIGSTOP)
        return job

    def assert_fails(self, job, message):
        self.assertEqual(job.wait(SECONDS), 1, printed_by(job))
        self.assertIn(message, printed_by(job))

    def stop_before_a_commit(self):
        """Leaves a checkpoint with files that the table lacks. Returns the job's script, and the ids with those of these files."""
        self.sql(self.insert(1))
        shutil.copytree(self.place / self.log, self.folder / "before")
        self.write("given", {"id": range(2, 10_000)})
        script = f"""SET 'weir.source.rows-per-second' = '20'; {files("given", "id INT")} {self.table()}
            CREATE TABLE shown (id INT) WITH ('connector' = 'print');
            EXECUTE STATEMENT SET BEGIN INSERT INTO copied SELECT id, 0 FROM given; INSERT INTO shown SELECT id FROM given; END;"""
        self.checkpoint_interval = "1h"
        job = self.run_on(script, 1)
        self.wait_for(job, lambda: "+I[3]" in printed_by(job), "rows")
        job.terminate()
        job.wait(SECONDS)
        committed = self.ids()
        self.assertIn(3, committed)
        shutil.rmtree(self.place / self.log)  # as if the job had died between checkpoint and commit
        shutil.move(self.folder / "before", self.place / self.log)
        return script, committed


class OfDelta(LakeTest):
    options = "'connector' = 'delta', 'table-path' = 'out/lake/copied'"
    log = "_delta_log"
    lacks = ("TIME(3)",)
    frequent_upkeep = (("delta.checkpointInterval", "3"),)

    def open(self):
        return deltalake.DeltaTable(self.place)

    def read(self, equal=None):
        return self.open().to_pyarrow_table(filters=equal and [(equal[0], "=", equal[1])])

    def data_files(self):
        return self.open().file_uris()

    def create(self, rows):
        deltalake.write_deltalake(self.place, rows)
        self.open().create_checkpoint()

    def configure(self, properties):
        self.open().alter.set_table_properties(dict(properties))

    def version(self):
        return len(list(self.place.glob("_delta_log/*.json")))


class FolderCatalog(wheel("pyiceberg.catalog.noop").NoopCatalog):
    """Commits as a Hadoop catalog does, which pyiceberg lacks. Its name is the table's folder."""

    def store(self, metadata, version):
        file = self.name / f"metadata/v{version}.metadata.json"
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(metadata.model_dump_json())
        file.with_name("version-hint.text").write_text(str(version))
        return iceberg.CommitTableResponse(metadata=metadata, metadata_location=str(file))

    def version(self):
        return int((self.name / "metadata/version-hint.text").read_text())

    def commit_table(self, table, _requirements, updates):
        changed = iceberg.update.update_table_metadata(table.metadata, updates, metadata_location=table.metadata_location)
        return self.store(changed, self.version() + 1)


class OfIceberg(LakeTest):
    options = "'connector' = 'iceberg', 'catalog-type' = 'Hadoop', 'warehouse' = 'out', 'catalog-database' = 'lake'"
    log = "metadata"
    lacks = ()
    frequent_upkeep = (
        ("commit.manifest.min-count-to-merge", "3"),
        ("write.metadata.previous-versions-max", "20"),
    )

    def open(self):
        table = iceberg.StaticTable.from_metadata(str(self.place))
        return iceberg.Table(("lake", "copied"), table.metadata, table.metadata_location, table.io, FolderCatalog(self.place))

    def read(self, equal=None):
        return self.open().scan(wheel("pyiceberg.expressions").EqualTo(*equal) if equal else "true").to_arrow()

    def data_files(self):
        return [task.file.file_path for task in self.open().scan().plan_files()]

    def create(self, rows):
        kinds = {pa.string(): types.StringType(), pa.int64(): types.LongType()}
        schema = iceberg.Schema(*(types.NestedField(number, field.name, kinds[field.type]) for number, field in enumerate(rows.schema, 1)))
        metadata = iceberg.metadata.new_table_metadata(schema, iceberg.PartitionSpec(), iceberg.SortOrder(), self.place.as_uri(), {})
        FolderCatalog(self.place).store(metadata, 1)
        self.open().append(rows)

    def configure(self, properties):
        self.open().transaction().set_properties(dict(properties)).commit_transaction()

    def version(self):
        return FolderCatalog(self.place).version()

    def create_empty(self, table):
        self.sql(table + "INSERT INTO copied SELECT id, 0, '' FROM (VALUES (1)) t (id) WHERE id < 0;")

    def live_rows(self, columns="*"):
        """PyIceberg does not apply equality deletes."""
        return sorted(rows_by_duckdb(self.place / f"metadata/v{self.version()}.metadata.json", f"SELECT {columns} FROM t"))

    def entries(self):
        table = self.open()
        return [
            entry.data_file
            for manifest in table.current_snapshot().manifests(table.io)
            for entry in manifest.fetch_manifest_entry(table.io)
        ]
