#!/usr/bin/env python3
"""The changelog of a Delta or Iceberg table adds up to the table's snapshot."""

import json
import re
import unittest

from effort import effort, long_only
from harness import printed_by
from lake_tables import KEYED, PER_COMMIT, Changelog, OfIceberg
from lake_writers import CHANGELOG, DeltaPeer, IcebergPeer, LakeReadingTest, rows_after
from run import SECONDS
from servers import rows_printed_by

COLUMNS = "id BIGINT PRIMARY KEY NOT ENFORCED, n BIGINT"
SLOWLY = "SET 'weir.source.rows-per-second' = '300'; SET 'weir.whole-transactions' = 'false';"  # puts checkpoints within commits


def log_of(columns):
    """Gets one file for each checkpoint, so that a reader sees all of its rows at once."""
    options = "'connector' = 'filesystem', 'path' = 'log', 'format' = 'debezium-json', 'sink.parallelism' = '1'"
    return f"CREATE TABLE log ({columns}) WITH ({options}, 'auto-compaction' = 'true');"


def logged(folder):
    """The changes in the table of log_of(), as they would be printed."""
    parts = sorted(folder.glob("log/part-*"), key=lambda part: [int(number) for number in re.findall(r"\d+", part.name)])
    events = [json.loads(line) for part in parts for line in part.read_text().splitlines()]
    return [f"{kind}{[*event[side].values()]}" for event in events for kind, side in (("-D", "before"), ("+I", "after")) if event[side]]


class Changes:
    def setUp(self):
        super().setUp()
        self.peer = self.Peer(self.place, group_rows=100)
        self.options, self.changelog = self.peer.options, self.peer.streaming + CHANGELOG

    def append(self, ids):
        return self.peer.append({"id": ids, "n": [0] * len(ids)})

    def snapshot(self):
        return sorted(f"+I{[*row.values()]}" for row in self.peer.read().to_pylist())

    def test_a_rewritten_file_gives_only_its_changed_rows(self):
        self.append([1, 2, 2, 3])
        job = self.follow(self.table(more=self.changelog) + "SELECT * FROM t;")
        count = self.follow(self.table(more=self.changelog) + "SELECT COUNT(*) FROM t;")
        self.wait_for(job, lambda: rows_printed_by(job) and rows_printed_by(count), "the snapshot")
        self.peer.table.delete("id = 2")
        self.append([4])
        self.assertEqual([row[0] + row[2:] for row in self.first_rows(job, 7)[4:]], ["-[2]", "-[2]", "+[4]"])
        self.wait_for(count, lambda: rows_after(rows_printed_by(count)) == ["+I[3]"], "the count")

    def test_each_change_is_read_once_through_kills_and_rescales(self):
        self.append(range(200))

        def script():
            size = self.chance.choice(["2kb", "20kb", "1mb"])
            table = self.table(COLUMNS, f"{self.changelog}, 'scan.changelog.buffer-size' = '{size}'")
            return table + log_of("id BIGINT, n BIGINT") + "INSERT INTO log SELECT * FROM t;"

        for kill in range(effort(4, 12)):
            before = len(logged(self.folder))
            job = self.run_on(SLOWLY + script(), self.chance.randint(1, 3), *["--resume"][:kill])
            self.wait_for(job, lambda before=before: len(logged(self.folder)) > before + 120, "more changes")
            self.kill(job)
            self.peer.overwrite({"id": self.chance.sample(range(300), 200), "n": self.chance.choices(range(3), k=200)})
        self.append([-1])
        job = self.run_on(script(), 2, "--resume")
        self.wait_for(job, lambda: "+I[-1, 0]" in logged(self.folder), "the last commit")
        self.assertEqual(rows_after(logged(self.folder), keyed=True), self.snapshot())

    def test_an_append_only_stream_names_the_option_and_continues_with_it(self):
        self.append([1, 2])
        job = self.run_on(self.table(more=self.peer.streaming) + "SELECT * FROM t;", 3)
        self.wait_for(job, lambda: printed_by(job).count("+I[") == 2, "the snapshot")
        self.peer.table.delete("id = 1")
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("set 'scan.changelog' = 'true'", printed_by(job))
        job = self.run_on(self.table(more=self.changelog) + "SELECT * FROM t;", 3, "--resume")
        self.wait_for(job, lambda: "-D[1]" in printed_by(job), "the retraction")

    def test_contradictory_options_are_refused(self):
        for more, message in {
            CHANGELOG: "streaming",
            f"{self.changelog}, '{self.peer.skips_deletes}' = 'true'": "skips or ignores changes",
            f"{self.changelog}, 'scan.parallelism' = '2'": "must be 1",
        }.items():
            self.refused(self.table(more=more) + "SELECT * FROM t;", message)


class Delta(Changes, LakeReadingTest):
    Peer = DeltaPeer

    def test_updates_are_pairs_and_compactions_emit_nothing(self):
        self.append([1, 2])
        self.append([3])
        self.peer.table.optimize.compact()
        self.peer.overwrite({"id": [4, 2, 1], "n": [0, 7, 0]})
        self.peer.table.restore(1)
        job = self.follow(self.table(COLUMNS, self.changelog + ", 'startingVersion' = '2'") + "SELECT * FROM t;")
        changes = self.first_rows(job, 8)
        self.assertEqual(changes[:5], ["-D[3, 0]", "+I[4, 0]", "-U[2, 0]", "+U[2, 7]", "-D[4, 0]"])
        self.assertCountEqual(changes[5:], ["+I[3, 0]", "-U[2, 7]", "+U[2, 0]"])

    def test_other_columns_are_refused_within_a_commit(self):
        self.append(range(30_000))
        self.peer.table.update({"n": "1"})
        table = SLOWLY + self.table(COLUMNS, self.changelog + ", 'startingVersion' = '1'")
        job = self.run_on(table + "SELECT id, n FROM t;", 1)
        self.wait_for(job, lambda: rows_printed_by(job), "a change")
        job.terminate()
        job.wait(SECONDS)
        job = self.run_on(table + "SELECT n, n FROM t;", 1, "--resume")
        self.assertEqual(job.wait(SECONDS), 1)
        self.assertIn("stopped within a commit", printed_by(job))

    def test_a_checkpoint_has_whole_commits(self):
        self.append(range(50))
        self.peer.table.update({"n": "1"})
        script = "SET 'weir.source.rows-per-second' = '200';" + self.table(COLUMNS, self.changelog + ", 'startingVersion' = '1'")
        job = self.run_on(script + log_of("id BIGINT, n BIGINT") + "INSERT INTO log SELECT * FROM t;", 1)
        self.wait_for(job, lambda: logged(self.folder), "a file")
        self.assertEqual(len(logged(self.folder)), 100)


class Iceberg(Changes, LakeReadingTest):
    Peer = IcebergPeer

    def test_a_replaced_column_fails_the_job_instead_of_retracting_other_values(self):
        self.append([1, 2])
        script = self.table(COLUMNS, self.changelog) + log_of("id BIGINT, n BIGINT") + "INSERT INTO log SELECT * FROM t;"
        job = self.run_on(script, 1)
        self.wait_for(job, lambda: logged(self.folder), "the snapshot")
        column_type = self.peer.table.schema().find_type("n")
        self.peer.table.update_schema().delete_column("n").add_column("n", column_type).commit()
        self.peer.table.delete("id = 1")
        self.assertEqual(job.wait(SECONDS), 1)
        resumed = self.run_on(script, 1, "--resume")
        self.assertEqual(resumed.wait(SECONDS), 1)
        for run in job, resumed:
            self.assertIn("its column 'n' was replaced", printed_by(run))
        self.assertEqual(logged(self.folder), ["+I[1, 0]", "+I[2, 0]"])

    def test_the_parent_of_a_commit_may_have_expired(self):
        expired = [self.append([1, 2]), self.append([3])]
        self.peer.table.delete("id = 2")
        last = self.append([4])
        self.peer.table.maintenance.expire_snapshots().by_ids(expired).commit()
        table = self.table(COLUMNS, f"{CHANGELOG}, 'end-snapshot-id' = '{last}'")
        self.assertEqual(self.rows(table + "SELECT id FROM t;"), ["-D[2]", "+I[4]"])


class OfUpserts(OfIceberg):
    def test_a_job_follows_the_upserts_and_compactions_of_another(self):
        self.follow_upserts()

    @long_only
    def test_a_job_follows_upserts_by_position(self):
        self.options += ", 'sink.upsert-deletes' = 'position'"
        self.follow_upserts()

    def follow_upserts(self):
        changes = Changelog(self.folder / "changes", self.chance)
        changes.add(effort(500, 3000))
        partitioning = self.chance.choice(["k", "bucket(2, id)"])
        table = self.table(KEYED, more=f", 'partitioning' = '{partitioning}', 'auto-compaction' = 'true', 'compaction.min-files' = '2'")
        self.create_empty(table)
        stream = self.table(KEYED, more=IcebergPeer.streaming + CHANGELOG + IcebergPeer.from_start)
        reader = self.follow(stream + "SELECT * FROM copied;")
        writer = self.run_on(SLOWLY + changes.table() + table + f"INSERT INTO copied {PER_COMMIT} SELECT * FROM changes;", 2)
        self.assertEqual(writer.wait(SECONDS), 0, printed_by(writer))
        wanted = sorted(f"+I[{key}, {json.dumps(k)}, {s}]" for key, k, s in changes.rows())
        self.wait_for(reader, lambda: rows_after(rows_printed_by(reader), keyed=True) == wanted, "all changes")
        self.assertIn("replace", [snapshot.summary.operation.value for snapshot in self.open().snapshots()])

        for snapshot in self.chance.sample(self.open().snapshots(), effort(2, 6)):
            source = self.table(KEYED, more=f"{CHANGELOG}, 'end-snapshot-id' = '{snapshot.snapshot_id}'")
            sink = f"CREATE TABLE again ({KEYED}) WITH ({self.options}, 'catalog-table' = 't{snapshot.snapshot_id}');"
            self.weir("sql", "--parallelism", "3", stdin=source + sink + "INSERT INTO again SELECT * FROM copied;")
            then = self.rows(self.table(KEYED, more=f", 'snapshot-id' = '{snapshot.snapshot_id}'") + "SELECT * FROM copied;")
            self.assertCountEqual(self.rows(sink + "SELECT * FROM again;"), then)


if __name__ == "__main__":
    unittest.main()
