#!/usr/bin/env python3
"""Delta and Iceberg tables that Weir appends to, while deltalake and pyiceberg create, change and read them, and DuckDB reads the files."""

import json
import shutil
import signal
import unittest
from datetime import date

from harness import printed_by, with_shifted_clock
from lake_tables import OfDelta, OfIceberg, deltalake, types
from parquet_rows import TYPES, files, pa, pq
from run import SECONDS


class Appending:
    def test_all_types_are_written(self):
        given, columns = self.write_all_types(200, self.lacks)
        self.sql(files("given", columns) + self.table(columns) + "INSERT INTO copied SELECT * FROM given;")
        self.assert_same(pq.read_table(list(self.place.rglob("part-*"))), given)
        maps = [field.name for field in given.schema if pa.types.is_map(field.type)]  # pyiceberg reads a NULL map of structs as empty
        self.assert_same(self.read(), given.drop_columns(maps))

    def test_the_interfaces_of_release_0_19_append(self):
        given = self.copy_records()
        self.place = self.folder / f"out/{type(self).__name__.lower()}_parts"
        self.assert_same(self.read(), given)
        self.place = self.folder / f"out/{type(self).__name__.lower()}_log"
        self.assertCountEqual(self.read().to_pylist(), [{"x": 1, "name": "Oslo"}, {"x": 2, "name": "Oslo"}])

    def test_records_are_written(self):
        given = self.copy_records()
        self.place = self.folder / "out" / type(self).__name__.lower()
        self.assert_same(self.read(), given)

    def test_a_changelog_is_appended(self):
        old, new = {"id": 1, "k": 1}, {"id": 1, "k": 2}
        changes = [{"op": "c", "after": old}, {"op": "u", "before": old, "after": new}, {"op": "d", "before": new}]
        (self.folder / "changes").write_text("\n".join(map(json.dumps, changes)))
        self.sql(
            self.table("op STRING, id BIGINT, k INT")
            + """CREATE TABLE given (id BIGINT PRIMARY KEY NOT ENFORCED, k INT)
            WITH ('connector' = 'filesystem', 'path' = 'changes', 'format' = 'debezium-json');
            INSERT INTO copied SELECT * FROM TO_CHANGELOG(TABLE given);"""
        )
        rows = [(row["op"], row["k"]) for row in self.read().to_pylist()]
        self.assertCountEqual(rows, [("INSERT", 1), ("UPDATE_BEFORE", 1), ("UPDATE_AFTER", 2), ("DELETE", 2)])

    def test_partitions_keep_their_values(self):
        given = {"id": [1, 2, 3], "s": ["a/b=é %", None, "x"], "d": [date(1969, 1, 2), None, date.max], "b": [True, None, False]}
        self.write("given", given)
        columns = "id BIGINT, s STRING, d DATE, b BOOLEAN"
        self.sql(files("given", columns) + self.table(columns, "d, s, b") + "INSERT INTO copied SELECT * FROM given;")
        self.assert_same(self.read(), pa.table(given))
        for name in "sdb":
            self.assertEqual(self.read((name, given[name][0]))["id"].to_pylist(), [1])

    def test_each_row_is_there_once_after_kills(self):
        self.sql(self.insert(-1, parts="k"))
        self.configure(self.frequent_upkeep)
        ids = self.copy_through_kills(self.table(parts="k"), self.version)
        self.assertEqual(self.ids(), [-1, *ids])
        self.assertEqual(self.ids_by_duckdb(), [-1, *ids])
        self.assert_kept_short()

    def test_a_restore_commits_what_its_checkpoint_covers(self):
        script, committed = self.stop_before_a_commit()
        self.wait_for(self.run_on(script, 2, "--resume"), lambda: self.ids() == committed, "the commit")

    def test_a_file_that_a_vacuum_took_is_not_committed(self):
        self.sql(self.insert(1))
        kept = set(self.place.rglob("part-*"))
        self.checkpoint_interval = "1h"
        job = self.follow_ids(", 'sink.rolling-policy.file-size' = '1b'")
        self.give(2)
        self.wait_for(job, lambda: set(self.place.rglob("part-*")) - kept, "a file")
        (set(self.place.rglob("part-*")) - kept).pop().unlink()
        job.terminate()
        self.assert_fails(job, "was removed before its commit")
        self.assertEqual(self.ids(), [1])

    def test_another_table_in_its_place_is_noticed(self):
        job = self.paused_after_a_commit()
        shutil.rmtree(self.place)
        self.sql(self.insert("'a'", columns="id STRING, k INT") + "INSERT INTO copied VALUES ('b', 0);")
        job.send_signal(signal.SIGCONT)
        self.give(3)
        self.assert_fails(job, "removed or replaced")
        self.assertEqual(self.ids(), ["a", "b"])

    def test_weir_and_another_writer_take_turns(self):
        rows = pa.table({"note": ["a", "b"], "k": [0, 0], "id": [1, 2]})
        self.create(rows)
        self.configure(self.frequent_upkeep)
        self.sql(self.insert(3) + "INSERT INTO copied VALUES (4, 0);")
        self.open().delete("id = 1 or id = 3")
        self.sql(self.insert(5) + "".join(f"INSERT INTO copied VALUES ({n}, 0);" for n in range(6, 10)))
        self.assertEqual(self.ids(), [2, 4, 5, 6, 7, 8, 9])

    def test_a_table_that_does_not_fit_is_refused(self):
        self.sql(self.insert(1, columns="id BIGINT NOT NULL, k INT"))
        self.fails(self.insert(2, columns="id DOUBLE, k INT"), "its column 'id' has the type long, but the job writes double")
        self.fails(self.insert(2, columns="id BIGINT, other INT"), "it has no column 'other'")
        self.fails(self.insert("CAST(NULL AS INT)"), "'id' to Parquet: it is NULL")
        self.fails(self.table("k INT") + "INSERT INTO copied VALUES (2);", "its column 'id' cannot be NULL")
        self.assertEqual(self.ids(), [1])
        max((self.place / self.log).glob("*.json")).write_text("{")
        self.fails(self.insert(2), "corrupt")

    def test_all_tasks_and_statements_share_one_commit(self):
        for number in range(4):
            self.write(f"given/{number}", {"id": range(number, 400, 4)})
        tables = "SET 'parallelism.default' = '4';" + files("given", "id INT", ", 'scan.parallelism' = '4'") + self.table(parts="k")
        self.sql(tables + "INSERT INTO copied SELECT id, MOD(id, 3) FROM given; INSERT INTO copied VALUES (400, 0);")
        self.sql(tables + "INSERT INTO copied SELECT id, 0 FROM given WHERE id < 0;")
        self.assertEqual((self.version(), len(self.data_files()), self.ids()), (2, 13, list(range(401))))
        self.sql(tables + "INSERT INTO copied /*+ OPTIONS('write.distribution-mode' = 'hash') */ SELECT id, MOD(id, 3) FROM given;")
        self.assertEqual((self.version(), len(self.data_files())), (3, 16))

    def test_an_older_checkpoint_skips_no_new_rows(self):
        self.sql(self.insert(1))
        job = self.follow_ids()
        self.give(2)
        self.wait_for(job, lambda: self.ids() == [1, 2], "the commit")
        self.kill(job)
        shutil.copytree(self.folder / "state", self.folder / "older")
        self.give(3)
        for ids in ([1, 2, 3], [1, 2, 3, 3]):
            job = self.run_on((self.folder / "job.sql").read_text(), 2, "--resume")
            self.wait_for(job, lambda ids=ids: self.ids() == ids, "the commit")
            self.kill(job)
            shutil.rmtree(self.folder / "state")
            shutil.copytree(self.folder / "older", self.folder / "state")

    def test_two_jobs_from_one_checkpoint_commit_its_files_once(self):
        script, committed = self.stop_before_a_commit()
        shutil.copytree(self.folder / "state", self.folder / "twin")
        (self.folder / "job.sql").write_text(script.replace("'20'", "'1000000'"))
        for job in [self.start("sql", "job.sql", "--state-dir", state, "--resume") for state in ("state", "twin")]:
            self.assertEqual(job.wait(SECONDS), 0, printed_by(job)[-1000:])
        self.assertEqual(self.ids(), sorted(committed + 2 * list(range(committed[-1] + 1, 10_000))))

    def test_a_run_from_a_copy_of_the_uploaded_checkpoints_fences_the_original(self):
        def launch(name):
            directories = ["--state-dir", f"{name}-state", "--checkpoint-dir", (self.folder / name).as_uri()]
            return self.start("sql", "job.sql", *directories, "--checkpoint-interval", "100ms", "--resume")

        self.sql(self.insert(1))
        ticks = "CREATE TABLE ticks (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '5');"
        (self.folder / "job.sql").write_text(ticks + self.table() + "INSERT INTO copied SELECT n, 0 FROM ticks;")
        old = launch("old")
        self.wait_for(old, lambda: len(list(self.folder.glob("old/**/index/*"))) > 2, "an upload")
        old.send_signal(signal.SIGSTOP)
        shutil.copytree(self.folder / "old", self.folder / "new")
        old.send_signal(signal.SIGCONT)
        self.environment = {**with_shifted_clock(self.environment), "FAKETIME": "-1h"}  # the later run has the earlier clock
        new = launch("new")
        self.assert_fails(old, "was restored elsewhere")
        version = self.version()
        self.wait_for(new, lambda: self.version() > version, "a commit")

    def test_an_overwrite_replaces_partitions(self):
        nothing = "FROM (VALUES (1)) t (id) WHERE id < 0;"
        for statement, ids in [
            (
                "INSERT INTO copied VALUES (1, 1), (2, 2), (3, NULL), (4, 4); INSERT OVERWRITE copied VALUES (5, 1), (6, NULL);",
                [2, 4, 5, 6],
            ),
            (f"INSERT OVERWRITE copied SELECT id, 2 {nothing}", [2, 4, 5, 6]),
            (f"INSERT OVERWRITE copied PARTITION (k = 2) SELECT id {nothing}", [4, 5, 6]),
            ("INSERT OVERWRITE copied SELECT SUM(id), 4 FROM copied;", [5, 6, 15]),
        ]:
            self.sql(self.table(parts="k") + statement)
            self.assertEqual(self.ids(), ids, statement)

    def test_an_overwrite_takes_effect_once_at_the_end(self):
        self.sql(self.insert(-1))
        self.write("given", {"id": range(5000)})
        script = files("given", "id INT") + self.table() + "INSERT OVERWRITE copied SELECT id, 0 FROM given;"
        job = self.run_on("SET 'weir.source.rows-per-second' = '20';" + script, 1)
        self.wait_for(job, lambda: len(list(self.place.rglob("part-*"))) > 2, "files")
        job.terminate()
        job.wait(SECONDS)
        self.assertEqual(self.ids(), [-1])
        for _ in range(2):
            job = self.run_on(script, 2, "--resume")
            self.assertEqual(job.wait(SECONDS), 0, printed_by(job))
            self.assertEqual((self.version(), self.ids()), (3, list(range(5000))))

    def test_missing_columns_are_added_on_request(self):
        self.sql(self.table("id BIGINT, r ROW<a INT>") + "INSERT INTO copied VALUES (1, ROW(1));")
        table = self.table(
            "note STRING NOT NULL, ID INT, r ROW<a INT, b INT>", more=", 'sink.schema-evolution' = 'true', 'sink.parallelism' = '3'"
        )
        self.sql(table + "INSERT INTO copied VALUES ('new', 2, ROW(2, 3));")
        rows = [{"id": 1, "r": {"a": 1, "b": None}, "note": None}, {"id": 2, "r": {"a": 2, "b": 3}, "note": "new"}]
        self.assertEqual(self.read().sort_by("id").to_pylist(), rows)

    def test_errors_name_a_remedy_that_works(self):
        self.refused(self.table() + "INSERT INTO copied SELECT COUNT(*), k FROM (VALUES (1), (2)) t (k) GROUP BY k;", self.remedy)
        self.sql(self.insert("NULL", columns="t TIMESTAMP_LTZ(3), k INT"))
        self.fails(self.insert("NULL", columns="t TIMESTAMP(3), k INT"), "declare it as TIMESTAMP_LTZ")


class Delta(Appending, OfDelta):
    remedy = "TO_CHANGELOG"

    def test_a_wrapped_sink_commits_by_itself(self):
        given = self.copy_records()
        self.place = self.folder / "out/wrapped"
        self.assert_same(self.read(), given)

    def test_files_have_statistics(self):
        self.sql(self.table("id BIGINT, r ROW<s STRING>") + f"INSERT INTO copied VALUES (7, ROW('{'é' * 40}')), (-2, NULL);")
        (file,) = pa.table(self.open().get_add_actions(flatten=True)).to_pylist()
        wanted = {"min.id": -2, "max.id": 7, "null_count.id": 0, "null_count.r.s": 1, "min.r.s": "é" * 32, "max.r.s": "é" * 31 + "ê"}
        self.assertEqual({key: file[key] for key in wanted}, wanted)

    def test_a_varchar_limit_is_enforced(self):
        column = deltalake.Field("id", "string", metadata={"__CHAR_VARCHAR_TYPE_STRING": "varchar(3)"})
        deltalake.DeltaTable.create(self.place, deltalake.Schema([column, deltalake.Field("k", "integer")]))
        self.sql(self.insert("'äöü'", columns="id STRING, k INT"))
        self.fails(self.insert("'abcd'", columns="id STRING, k INT"), "'id' holds at most 3 characters")
        self.fails(self.insert("'a'", columns="id STRING, k INT", parts="k"), "it is partitioned by (), but the job by (k)")

    def assert_kept_short(self):
        """The newest log checkpoint stands for all before it."""
        ids, newest = self.ids(), max(self.place.glob("_delta_log/*.parquet"))
        for file in self.place.glob("_delta_log/0*"):
            if file < newest:
                file.unlink()
        (self.place / "_delta_log/_last_checkpoint").unlink()
        self.sql(self.insert(-2, parts="k"))
        self.assertEqual(self.ids(), [-2, *ids])

    def test_no_version_is_taken_that_a_cleanup_has_freed(self):
        job = self.paused_after_a_commit()
        self.sql(self.insert(3) + "INSERT INTO copied VALUES (4, 0);")
        self.open().create_checkpoint()
        (self.place / f"_delta_log/{3:020}.json").unlink()  # a cleanup has begun, in no order
        job.send_signal(signal.SIGCONT)
        self.give(5)
        self.wait_for(job, lambda: self.ids() == [1, 2, 3, 4, 5], "the last row")

    def test_markers_outlive_their_retention(self):
        """Spark keeps only those whose time is recent enough."""
        self.sql(self.insert(1))
        actions = map(json.loads, (self.place / f"_delta_log/{1:020}.json").read_text().splitlines())
        self.assertEqual(
            [date.fromtimestamp(action["txn"]["lastUpdated"] / 1000).year > 9000 for action in actions if "txn" in action], [True]
        )

    def test_a_restore_commits_no_files_with_former_columns(self):
        script, _ = self.stop_before_a_commit()
        deltalake.write_deltalake(self.place, pa.table({"id": [1], "k": [False]}), mode="overwrite", schema_mode="overwrite")
        job = self.run_on(script.replace("k INT", "k BOOLEAN").replace("id, 0", "id, FALSE"), 1, "--resume")
        self.assert_fails(job, "its column 'k' was changed from integer to boolean")
        self.assertEqual(self.ids(), [1])

    def test_what_would_break_its_readers_is_refused(self):
        self.refused(self.insert(1, columns="id INT, ID INT"), "two columns 'ID'")
        self.write("given", {"id": [1], "d": pa.array([-(2**31)], pa.date32())})
        script = files("given", "id INT, d DATE") + self.table("id INT, d DATE", "d") + "INSERT INTO copied SELECT * FROM given;"
        self.fails(script, "the years 1 to 9999, but 'd' is ")
        self.assertEqual(self.ids(), [])

    def test_features_are_refused_by_name(self):
        self.sql(self.insert(1))
        self.open().alter.add_constraint({"positive": "id > 0"})
        self.fails(self.insert(2), "it uses delta.constraints.positive")

    def test_the_options_of_a_sink_forbid_deletions(self):
        self.sql(self.insert(1))
        self.configure({"delta.checkpointInterval": "1", "delta.logRetentionDuration": "interval 0 seconds"})
        first = min(self.place.glob("_delta_log/*.json"))
        for more in (", 'delta.enableExpiredLogCleanup' = 'false'", ", 'delta.logRetentionDuration' = 'interval 1 day'", ""):
            self.sql(self.insert(2, more=more))
            self.assertEqual(first.exists(), bool(more))
        self.fails(self.table(more=", 'delta.appendOnly' = 'true'") + "INSERT OVERWRITE copied VALUES (3, 0);", "cannot be overwritten")


class Iceberg(Appending, OfIceberg):
    remedy = "declare a PRIMARY KEY"

    def assert_kept_short(self):
        table = self.open()
        self.assertTrue(table.scan(snapshot_id=table.snapshots()[0].snapshot_id).plan_files())

    def statistics(self):
        (file,) = self.open().inspect.files()["readable_metrics"].to_pylist()
        keys = ("lower_bound", "upper_bound", "null_value_count", "nan_value_count")
        return {name: tuple(column[key] for key in keys) for name, column in file.items()}

    def test_statistics_cover_all_row_groups(self):
        given, columns = self.write_all_types(3000, [kind for kind in TYPES if "<" in kind])
        options = ", 'write.metadata.metrics.default' = 'full', 'parquet.block.size' = '1kb'"
        self.sql(files("given", columns) + self.table(columns, more=options) + "INSERT INTO copied SELECT * FROM given;")
        self.assertGreater(len(self.entries()[0].split_offsets), 1)
        for name, (lower, upper, nulls, _) in self.statistics().items():
            values = given[name].drop_null().to_pylist()
            self.assertEqual((lower or None, upper, nulls), (min(values) or None, max(values), given[name].null_count), name)

    def test_bounds_are_truncated_and_ignore_nan(self):
        nan, top = float("nan"), "\U0010ffff"
        cases = {
            "a STRING": (["é漢x", "z"], ("z", "é漣", 0, None)),
            "b STRING": ([f"\ud7ff{top}x", None], (f"\ud7ff{top}", "\ue000", 1, None)),
            "c STRING": ([top * 3, "ab"], ("ab", None, 0, None)),
            "d BYTES": ([b"\1\xff\xff", None], (b"\1\xff", b"\2", 1, None)),
            "e DOUBLE": ([nan, -1.5], (-1.5, -1.5, 0, 1)),
            "f DOUBLE": ([nan, nan], (None, None, 0, 2)),
            "g STRING": (["", "z" * 5000], (None, None, 0, None)),
            "h INT": ([1, 2], (None, None, 0, None)),
            "i INT": ([1, 2], (None, None, None, None)),
        }
        self.write("given", {column[0]: values for column, (values, _) in cases.items()})
        modes = {"default": "truncate(2)", "column.h": "counts", "column.i": "none"}
        table = self.table(", ".join(cases), more="".join(f", 'write.metadata.metrics.{key}' = '{mode}'" for key, mode in modes.items()))
        self.sql(files("given", ", ".join(cases)) + table + "INSERT INTO copied SELECT * FROM given;")
        self.assertEqual(self.statistics(), {column[0]: wanted for column, (_, wanted) in cases.items()})
        self.assertNotIn(7, self.entries()[0].upper_bounds)

    def test_the_properties_of_the_table_shape_its_files(self):
        columns = "id DECIMAL(9, 2), k DECIMAL(18, 0)"
        self.sql(
            self.insert(1, columns=columns, more=f", 'write.data.path' = '{self.folder}/apart', 'write.parquet.compression-codec' = 'ZSTD'")
        )
        self.sql(self.insert(2, columns=columns))
        groups = [pq.read_metadata(file).row_group(0) for file in self.folder.glob("apart/*")]
        found = [(group.column(0).compression, group.column(0).physical_type, group.column(1).physical_type) for group in groups]
        self.assertEqual((found, self.ids()), ([("ZSTD", "INT32", "INT64")] * 2, [1, 2]))
        self.refused(self.insert(3, more=", 'write.target-file-size-bytes' = 'big'"), "must be an integer")

    def test_partition_transforms_prune_files(self):
        table = self.table(
            "id BIGINT, `a ts` TIMESTAMP(3), s STRING", more=", 'partitioning' = 'days(`a ts`), bucket(16, id), truncate(s, 2)'"
        )
        self.sql(table + "INSERT INTO copied VALUES (34, TIMESTAMP '1969-12-31 23:59:59.999', 'é漢x');")
        self.assertEqual([self.entries()[0].partition[index] for index in range(3)], [-1, 3, "é漢"])
        self.assertEqual(len(self.read(("id", 34))), 1)

    def test_a_transform_of_the_wrong_type_is_refused(self):
        more = ", 'partitioning' = 'days(s)', 'write.distribution-mode' = 'hash', 'sink.parallelism' = '2'"
        self.refused(self.table("s STRING", more=more) + "INSERT INTO copied VALUES ('a');", "cannot be applied to 's'")

    def test_a_mutated_partitioning_is_accepted_or_refused(self):
        valid = "bucket(16, `id`), truncate(k, 2), k"
        for _ in range(10):
            place = self.chance.randrange(len(valid))
            text = valid[:place] + self.chance.choice(["", *"`(),.0 "]) + valid[place + 1 :]
            done = self.completed(
                "sql", stdin=self.table(more=f", 'partitioning' = '{text}'") + "EXPLAIN INSERT INTO copied VALUES (1, 1);"
            )
            self.assertTrue(done.returncode == 0 or (done.returncode == 2 and "partition" in done.stderr), done)

    def test_the_schema_evolves_under_a_job(self):
        columns = "id INT NOT NULL, k FLOAT"
        self.sql(self.insert(1, columns=columns))
        job = self.follow_ids(columns=columns)
        self.give(2)
        self.wait_for(job, lambda: self.ids() == [1, 2], "the commit")
        with self.open().update_schema() as change:
            change.update_column("id", types.LongType(), required=False).update_column("k", types.DoubleType())
            change.add_column("note", types.StringType())
        self.give(3)
        self.wait_for(job, lambda: self.ids() == [1, 2, 3], "the commit")
        self.open().update_schema().delete_column("k").commit()
        self.give(4)
        self.assert_fails(job, "its column 'k' was dropped")
        self.open().update_schema().add_column("k", types.DoubleType()).commit()
        self.give(5)
        self.wait_for(self.run_on((self.folder / "job.sql").read_text(), 1, "--resume"), lambda: self.ids() == [1, 2, 3, 4, 5], "all rows")
        self.assertEqual(len(self.read(("id", 3))), 1)

    def test_old_markers_are_removed_without_guessing(self):
        script, committed = self.stop_before_a_commit()
        self.configure({f"weir.lane.job-{number}": str(number) for number in range(1, 101)})
        self.sql(self.insert(0))
        markers = {key: value for key, value in self.open().properties.items() if key.startswith("weir.lane.job-")}
        self.assertEqual((len(markers), markers["weir.lane.job-expired"]), (21, "80"))
        self.configure({"weir.lane.job-expired": str(2**62)})
        self.assert_fails(self.run_on(script, 1, "--resume"), "set 'sink.unknown-commits'")
        job = self.run_on(script.replace(self.options, self.options + ", 'sink.unknown-commits' = 'commit'"), 1, "--resume")
        self.wait_for(job, lambda: self.ids() == [0, *committed], "the commit")


if __name__ == "__main__":
    unittest.main()
