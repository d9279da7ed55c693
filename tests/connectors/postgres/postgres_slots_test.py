#!/usr/bin/env python3
"""Several postgres-cdc tables on one replication slot, and the options for slots and publications."""

import unittest

from harness import printed_by
from nodes import ClusterTest
from run import SECONDS
from servers import PASSWORD, Database, ScriptTest, rows_printed_by

database = None
COLUMNS = "id INT PRIMARY KEY NOT ENFORCED, n INT"


def setUpModule():
    global database
    database = Database()


def create(*names, rows=1):
    database.run(
        "".join(
            f"""CREATE TABLE {name} (id int PRIMARY KEY, n int); ALTER TABLE {name} REPLICA IDENTITY FULL;
                INSERT INTO {name} SELECT id, 10 FROM generate_series(1, {rows}) id;"""
            for name in names
        )
    )


def declare(name, slot, more="", table=None, columns=COLUMNS):
    table = table or name
    options = database.capture_options(table).replace(f"'slot.name' = '{table}', ", f"'slot.name' = '{slot}', " if slot else "")
    return f"CREATE TABLE {name} ({columns}) WITH ({options}{more});"


def slots(prefix):
    return database.run(f"SELECT slot_name FROM pg_replication_slots WHERE starts_with(slot_name, '{prefix}')")


def printing(*queries):
    inserts = "".join(f"INSERT INTO shown {query};" for query in queries)
    return f"CREATE TABLE shown (name STRING, n INT) WITH ('connector' = 'print', 'sink.parallelism' = '1'); {inserts}"


class Slots(ScriptTest):
    def expect(self, job, *rows):
        self.wait_for(job, lambda: len(rows_printed_by(job)) >= len(rows), f"{rows}")
        self.assertCountEqual(rows_printed_by(job), rows)

    def stop(self, job):
        job.terminate()
        job.wait(SECONDS)

    def fails(self, job, message):
        self.assertNotEqual(job.wait(SECONDS), 0)
        self.assertIn(message, printed_by(job))

    def test_upgrades_add_remove_and_reorder_tables(self):
        create("a", "b", "c")
        tables = declare("a", "abc") + declare("b", "abc") + declare("c", "abc") + declare("twin", "abc", table="b")

        def reading(*names):
            return tables + printing(*(f"SELECT '{name}', id FROM {name}" for name in names))

        self.assertEqual(self.sql(reading("a", "b"), "--explain").count("shared source postgres-cdc/abc"), 2)
        job = self.run_on(reading("a", "b"), 1)
        self.expect(job, "+I[a, 1]", "+I[b, 1]")
        self.stop(job)
        database.run("INSERT INTO a VALUES (2); INSERT INTO b VALUES (2)")
        job = self.run_on(reading("twin", "c", "b", "a").replace("127.0.0.1", "localhost"), 3, "--resume")
        self.expect(job, "+I[a, 2]", "+I[b, 2]", "+I[c, 1]", "+I[twin, 1]", "+I[twin, 2]")
        self.stop(job)
        database.run("INSERT INTO a VALUES (3); INSERT INTO b VALUES (3)")
        rest = reading("b", "c", "twin")
        self.fails(self.run_on(rest, 2, "--resume"), "--drop-state 'a'")
        moved = rest.replace(declare("c", "abc"), declare("c", "other"))
        self.fails(self.run_on(moved, 2, "--resume", "--drop-state", "a"), "shared a source and now have separate ones")
        self.expect(self.run_on(rest, 2, "--resume", "--drop-state", "a"), "+I[b, 3]", "+I[twin, 3]")
        self.assertEqual(slots("abc"), ["abc"])

    def test_each_table_has_its_own_watermark(self):
        create("busy", "quiet")
        timed = COLUMNS + ", t AS TO_TIMESTAMP_LTZ(n, 0), WATERMARK FOR t AS t"
        appends = ", 'scan.read-changelog-as-append-only.enabled' = 'true'"
        count = "SELECT '{0}', CAST(COUNT(*) AS INT) FROM {0} GROUP BY TUMBLE(t, INTERVAL '1' MINUTE)"
        job = self.follow(
            declare("busy", "timed", appends, columns=timed)
            + declare("quiet", "timed", appends, columns=timed)
            + "CREATE VIEW merged AS SELECT t FROM busy UNION ALL "
            + "SELECT t FROM quiet /*+ OPTIONS('scan.watermark.idle-timeout' = '100ms') */;"
            + printing(*map(count.format, ("busy", "quiet", "merged")), "SELECT 'snapshot', id FROM quiet WHERE id = 1")
        )
        self.expect(job, "+I[snapshot, 1]")  # otherwise the table could become idle before its first row
        database.run("INSERT INTO busy VALUES (2, 100)")
        self.expect(job, "+I[snapshot, 1]", "+I[busy, 1]", "+I[merged, 2]")
        database.run("INSERT INTO quiet VALUES (2, 20), (3, 100)")
        self.expect(job, "+I[snapshot, 1]", "+I[busy, 1]", "+I[merged, 2]", "+I[quiet, 2]")

    def test_a_resumed_copy_publishes_only_states_of_the_database(self):
        create("debit", "credit", rows=300)
        database.run("""CREATE TABLE total (id int PRIMARY KEY, n int, top int); CREATE TABLE totals (n int);
            CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO totals SELECT n FROM total; RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER note AFTER INSERT OR UPDATE ON total INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION note()""")
        script = f"""SET 'weir.source.rows-per-second' = '500'; {declare("debit", "bank")} {declare("credit", "bank")}
            CREATE TABLE total ({COLUMNS}, top INT) WITH ({database.options("total")}); {printing("SELECT 'debit', id FROM debit")}
            INSERT INTO total SELECT 1, SUM(n), MAX(n) FROM (SELECT n FROM debit UNION ALL SELECT n FROM credit);"""
        transfer = "BEGIN; UPDATE debit SET n = n - 1 WHERE id % 10 = 1; UPDATE credit SET n = n + 1 WHERE id % 10 = 1; COMMIT;"
        job = self.run_on(script, 2)
        self.wait_for(job, lambda: len(rows_printed_by(job)) > 150, "a part of the snapshot")
        self.kill(job)
        database.run(transfer * 3)
        job = self.run_on(script, 3, "--resume")
        self.wait_for(job, lambda: database.run("SELECT top FROM total") == ["13"], "the snapshot")
        database.run(transfer * 3)
        self.wait_for(job, lambda: database.run("SELECT top FROM total") == ["16"], "the changes")
        self.assertEqual(database.run("SELECT DISTINCT n FROM totals"), ["6000"])

    def test_jobs_without_a_slot_name_get_their_own(self):
        create("x", "y")
        script = declare("x", None) + declare("y", None) + printing("SELECT 'x', id FROM x", "SELECT 'y', id FROM y")
        job = self.run_on(script, 2)
        self.expect(job, "+I[x, 1]", "+I[y, 1]")
        self.stop(job)
        (kept,) = slots("weir_auto_")
        database.run("INSERT INTO y VALUES (2)")
        for setting in ("", "SET 'execution.checkpointing.interval' = '100ms';"):
            other = self.follow(setting + script)
            self.expect(other, "+I[x, 1]", "+I[y, 1]", "+I[y, 2]")
            self.stop(other)
            self.assertIn(kept, printed_by(other))
            self.assertEqual(slots("weir_auto_"), [kept])
        self.expect(self.run_on(script, 1, "--resume"), "+I[y, 2]")

    def test_a_slot_can_be_dropped_on_stop(self):
        create("brief")
        job = self.run_on(declare("brief", "brief", ", 'debezium.slot.drop.on.stop' = 'true'") + "SELECT * FROM brief;", 1)
        self.expect(job, "+I[1, 10]")
        self.assertEqual(slots("brief"), ["brief"])
        self.stop(job)
        self.assertEqual(slots("brief"), [])

    def test_a_named_publication_must_cover_the_table(self):
        create("listed")
        named = ", 'debezium.publication.name' = 'Shop''s, all', 'debezium.publication.autocreate.mode' = 'disabled'"
        script = declare("listed", "listed", named) + "SELECT * FROM listed;"
        for message, remedy in [
            ("there is no publication", "CREATE {} WITH (publish = 'insert')"),
            ("lacks table 'public.listed'", "ALTER {} ADD TABLE listed"),
            ("has no updates, deletes", "ALTER {} SET (publish = 'insert, update, delete')"),
        ]:
            self.assertIn(message, self.sql(script, status=1))
            database.run(remedy.format('PUBLICATION "Shop\'s, all"'))
        self.assertEqual(slots("listed"), [])
        job = self.follow(script)
        self.expect(job, "+I[1, 10]")
        database.run("INSERT INTO listed VALUES (2, 20)")
        self.expect(job, "+I[1, 10]", "+I[2, 20]")
        both = declare("p", "one", named) + declare("q", "one") + "SELECT * FROM p UNION ALL SELECT * FROM q;"
        self.refused(both, "differs from that of table 'p'")

    def test_a_pattern_finds_present_and_future_shards(self):
        create("shard_1", "shard_2", "shard_2_old")

        def reading(pattern):
            return declare("t", "shards", table=pattern, columns="table_name STRING METADATA VIRTUAL, id INT") + "SELECT * FROM t;"

        self.refused(reading("shard_("), "is not a valid regular expression")
        self.assertIn("no table matches 'public.none.*'", self.sql(reading("none.*"), status=1))
        job = self.run_on(reading(r"shard_\d+"), 1)
        self.expect(job, "+I[shard_1, 1]", "+I[shard_2, 1]")
        create("shard_0")
        self.expect(job, "+I[shard_1, 1]", "+I[shard_2, 1]", "+I[shard_0, 1]")
        self.stop(job)
        create("shard_3")
        database.run("INSERT INTO shard_0 VALUES (2)")
        self.expect(self.run_on(reading(r"shard_\d+"), 1, "--resume"), "+I[shard_0, 2]", "+I[shard_3, 1]")

    def test_a_changelog_can_be_read_as_inserts(self):
        create("audit")
        appends = ", 'scan.read-changelog-as-append-only.enabled' = 'true'"
        job = self.follow(declare("audit", "audit", appends, columns=COLUMNS + ", row_kind STRING METADATA") + "SELECT * FROM audit;")
        self.expect(job, "+I[1, 10, +I]")
        database.run("UPDATE audit SET n = 11; DELETE FROM audit")
        self.expect(job, "+I[1, 10, +I]", "+I[1, 10, -U]", "+I[1, 11, +U]", "+I[1, 11, -D]")


class OnCluster(ClusterTest):
    def test_operators_learn_of_a_changed_password_and_of_a_slot_that_remains(self):
        def health():
            database.run("UPDATE kept SET n = n + 1")
            return self.job("copy").get("health", {})

        create("kept")
        database.run("CREATE TABLE copied (id int PRIMARY KEY, n int); CREATE USER writer SUPERUSER PASSWORD 'old'")
        self.environment["SHOP_PASSWORD"] = PASSWORD
        password = self.folder / "password"
        password.write_text("old")
        sink = database.options("copied").replace(database.login(), f"'username' = 'writer', 'password.from-file' = '{password}'")
        script = declare("kept", "remains") + f"CREATE TABLE copied ({COLUMNS}) WITH ({sink}); INSERT INTO copied TABLE kept;"
        self.start_nodes(1)
        self.weir("submit", self.script("copy.sql", script))
        self.wait_until(lambda: database.run("TABLE copied"), "the copy")

        database.run("ALTER USER writer PASSWORD 'new'; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'writer'")
        self.wait_until(lambda: "Correct the password's file" in health().get("advice", ""), "the advice")
        self.assertEqual(self.weir("jobs").count("password authentication failed"), 1)
        password.write_text("new")
        self.wait_until(lambda: database.run("TABLE copied") == database.run("TABLE kept"), "the recovery")

        self.weir("cancel", "copy", "--wait")
        self.assertIn("SELECT pg_drop_replication_slot('remains');", self.weir("forget", "copy"))
        self.assertEqual(slots("remains"), ["remains"])

    def test_a_slot_is_dropped_on_stop_but_not_at_a_change_or_a_cancellation(self):
        def copy_a_change():
            database.run("UPDATE passing SET n = n + 1")
            self.wait_until(lambda: database.run("TABLE passed") == database.run("TABLE passing"), "the copy")

        create("passing")
        database.run("CREATE TABLE passed (id int PRIMARY KEY, n int)")
        self.environment["SHOP_PASSWORD"] = PASSWORD
        script = declare("passing", "passing", ", 'debezium.slot.drop.on.stop' = 'true'")
        script += f"CREATE TABLE passed ({COLUMNS}) WITH ({database.options('passed')}); INSERT INTO passed TABLE passing;"
        self.start_nodes(1)
        self.weir("submit", self.script("copy.sql", script), "--parallelism", "1")
        copy_a_change()
        self.weir("rescale", "copy", "2")
        copy_a_change()
        self.weir("upgrade", "copy", self.script("edited.sql", "-- Another bundle needs another worker.\n" + script))
        copy_a_change()
        self.weir("cancel", "copy", "--wait")
        self.weir("start", "copy")
        copy_a_change()
        self.weir("stop", "copy", "--wait")
        self.assertEqual(slots("passing"), [])


if __name__ == "__main__":
    unittest.main()
