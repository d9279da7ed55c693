#!/usr/bin/env python3
"""Upserts to Iceberg tables, which DuckDB reads, compared with a dictionary."""

import shutil
import unittest

from effort import effort
from harness import printed_by
from lake_tables import KEYED, PER_COMMIT, Changelog, OfIceberg, types
from parquet_rows import files
from run import SECONDS

COPY_PER_COMMIT = f"INSERT INTO copied {PER_COMMIT} SELECT * FROM changes;"
SLOWLY = "SET 'weir.source.rows-per-second' = '300';"


class Upserts(OfIceberg):
    def changes(self, count):
        changelog = Changelog(self.folder / "changes", self.chance)
        changelog.add(count)
        return changelog

    def kill_after_commits(self, script, *words):
        least = self.version() + self.chance.randint(1, 3)
        job = self.run_on(SLOWLY + script, self.chance.randint(1, 4), *words)
        self.wait_for(job, lambda: self.version() >= least, "commits")
        self.kill(job)

    def finish(self, script):
        job = self.run_on(script, 3, "--resume")
        self.assertEqual(job.wait(SECONDS), 0, printed_by(job))

    def test_keys_move_between_partitions_and_tasks_through_kills(self):
        changelog, table = self.changes(6000), self.table(KEYED, "k")
        self.create_empty(table)
        script = changelog.table() + table + COPY_PER_COMMIT
        for kill in range(effort(4, 10)):
            self.kill_after_commits(script, "--alignment-limit", self.chance.choice(["0s", "1s"]), *["--resume"][:kill])
        self.finish(script)
        self.assertEqual(self.live_rows(), changelog.rows())

    def test_a_replay_from_an_older_checkpoint_converges(self):
        changelog, table = (
            self.changes(3000),
            self.table(KEYED, more=", 'partitioning' = 'bucket(3, id)', 'write.distribution-mode' = 'hash'"),
        )
        self.create_empty(table)
        script = changelog.table(KEYED.replace("PRIMARY KEY NOT ENFORCED", "")) + table + COPY_PER_COMMIT
        self.kill_after_commits(script)
        shutil.copytree(self.folder / "state", self.folder / "older")
        self.finish(script)
        shutil.rmtree(self.folder / "state")
        shutil.move(self.folder / "older", self.folder / "state")
        self.finish(script)
        self.assertEqual(self.live_rows(), changelog.rows())
        self.assertEqual(len(self.open().specs()), 1, "the deletes are limited to their partitions")

    def test_a_full_buffer_adds_snapshots_to_the_one_commit(self):
        changelog = self.changes(6000)
        table = self.table(KEYED, more=", 'sink.upsert-buffer-size' = '10kb', 'sink.parallelism' = '3', 'sink.net-changes' = 'off'")
        self.sql(changelog.table() + table + "INSERT INTO copied SELECT * FROM changes;")
        self.assertEqual((self.version(), self.live_rows()), (2, changelog.rows()))
        self.assertGreater(len(self.open().snapshots()), 1)

    def test_an_aggregation_writes_only_its_last_rows(self):
        self.write("given", {"id": range(30_000)})
        table = self.table("n BIGINT, s STRING, k INT, PRIMARY KEY (k, s) NOT ENFORCED")
        self.sql(files("given", "id INT") + table + "INSERT INTO copied SELECT COUNT(*), 'a', MOD(id, 2) FROM given GROUP BY MOD(id, 2);")
        self.assertEqual(self.live_rows(), [(15_000, "a", 0), (15_000, "a", 1)])
        self.assertEqual([file.record_count for file in self.entries()], [2, 2])
        self.assertCountEqual(self.open().schema().identifier_field_names(), ["k", "s"])

    def test_inserting_only_the_missing_rows_keeps_the_others(self):
        self.write("given", {"id": range(5000)})
        insert = files("given", "id BIGINT") + self.table(KEYED) + "INSERT INTO copied SELECT id, {}, '' FROM given g WHERE {};"
        self.sql(insert.format(1, "id >= 10"))
        self.sql(insert.format(2, "NOT EXISTS (SELECT 1 FROM copied c WHERE c.id = g.id)"), "--checkpoint-interval", "5ms")
        self.assertEqual(self.live_rows("id, k"), [(n, 1 if n >= 10 else 2) for n in range(5000)])

    def test_inserts_replace_rows_only_when_that_is_enabled(self):
        self.sql(self.table(KEYED) + "INSERT INTO copied VALUES (1, 0, 'a'), (1, 0, 'b'), (2, 0, 'c');")
        self.assertEqual(self.ids(), [1, 1, 2])
        self.configure({"write.upsert.enabled": "true"})
        single, parallel = (self.table("id BIGINT, k INT, s STRING", more=f", 'sink.parallelism' = '{n}'") for n in (1, 2))
        self.fails(parallel + "INSERT INTO copied VALUES (1, 0, 'd');", "declare its identifier fields as the PRIMARY KEY")
        self.sql(single + "".join(f"INSERT INTO copied VALUES (1, 0, '{n}');" for n in range(12)))
        self.assertEqual(self.live_rows(), [(1, 0, "11"), (2, 0, "c")])

    def test_deletes_reach_the_files_of_an_earlier_partitioning_and_type(self):
        table = self.table("id INT, k INT, s STRING, PRIMARY KEY (id, k) NOT ENFORCED", "k", ", 'write.upsert.enabled' = 'true'")
        self.sql(table + "INSERT INTO copied VALUES (1, 0, 'a'), (2, 0, 'b');")
        self.open().update_spec().add_identity("id").commit()
        self.open().update_schema().update_column("id", types.LongType()).commit()
        self.sql(table + "INSERT INTO copied VALUES (1, 0, 'c');")
        self.assertEqual(self.live_rows(), [(1, 0, "c"), (2, 0, "b")])

    def test_times_that_are_stored_alike_are_one_key(self):
        table = self.table("t TIMESTAMP(9) PRIMARY KEY NOT ENFORCED, k INT", more=", 'upsert-enabled' = 'true', 'sink.parallelism' = '3'")
        self.sql(table + "INSERT INTO copied VALUES " + ", ".join(f"(TIMESTAMP '2025-01-01 00:00:00.00000000{n}', {n})" for n in range(9)))
        self.assertEqual(self.live_rows("k"), [(8,)])

    def test_records_are_upserted(self):
        self.copy_records()
        self.copy_records()
        self.place = self.folder / "out/paid"
        self.assertEqual(self.live_rows("id"), [(-1,)])

    def test_a_missing_or_inexact_key_is_refused(self):
        upserts = ", 'upsert-enabled' = 'true'"
        self.fails(self.insert(1, columns="id DOUBLE, k INT", more=upserts), "declare a PRIMARY KEY")
        self.fails(self.insert(1, columns="id DOUBLE PRIMARY KEY NOT ENFORCED, k INT", more=upserts), "cannot identify rows by 'id'")

    def test_a_shared_committer_compacts_if_any_sink_asks_for_it(self):
        compacting = "/*+ OPTIONS('auto-compaction' = 'true', 'compaction.min-files' = '2') */"
        for first, second in [("", compacting), (compacting, "")]:
            self.setUp()
            inserts = f"INSERT INTO copied {first} VALUES (1, 0); INSERT INTO copied {second} VALUES (2, 0);"
            self.sql(f"{self.table()} EXECUTE STATEMENT SET BEGIN {inserts} END;")
            self.assertEqual((self.ids(), len(self.data_files())), ([1, 2], 1))


if __name__ == "__main__":
    unittest.main()
