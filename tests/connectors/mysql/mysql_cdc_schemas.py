"""Schema changes under mysql-cdc, with the server's default binlog_row_metadata. mysql_cdc_test.py runs these tests."""

from harness import printed_by
from mysql_capture import CaptureTest

WARN = ", 'scan.unlogged-changes' = 'warn'"  # unlogged_changes_test.py covers the default
ALTERATIONS = [
    "ADD COLUMN x INT FIRST",
    "MODIFY b INT UNSIGNED AFTER id",  # the description in the log stays the same
    "ADD (y TEXT(10), `z,``` DECIMAL(5, 2) DEFAULT -1.5 COMMENT 'after a, first'), ADD INDEX (a), ALGORITHM = COPY",
    "DROP x, /* DROP a, */ MODIFY a BIGINT /*!50100 FIRST */",
    "MODIFY e ENUM('new', 'é') CHARACTER SET latin1, MODIFY s VARCHAR(400) CHARSET latin1",
    "CHANGE y w INT AFTER a, ADD y INT AS (a + 1) VIRTUAL AFTER w, ALTER b SET DEFAULT 1",
    "MODIFY e VARCHAR(3)",
    "CONVERT TO CHARACTER SET utf16",
    "DROP y, RENAME COLUMN w TO v, DEFAULT CHARSET = cp1250, MODIFY s CHAR(3)",
    "DROP PRIMARY KEY, ADD CONSTRAINT pk PRIMARY KEY (id, a), ADD hidden INT INVISIBLE AFTER id",
    "PARTITION BY HASH (id) PARTITIONS 2",
]


class Schemas(CaptureTest):
    def start_on_small_table(self, columns="id INT, a INT"):
        self.server.run("CREATE TABLE t (id INT PRIMARY KEY, a INT); INSERT INTO t VALUES (1, 1)")
        self.script = self.table(columns, WARN) + "SELECT * FROM t;"
        job = self.resume(self.script)
        self.next_rows(job, 1)
        return job

    def test_alterations_are_followed_while_the_job_is_down(self):
        self.without_gtids()
        insert = "INSERT INTO t (id, a, b, e, s) VALUES ({}, -1, 4000000000, 'é', 'ü');"
        self.server.run("CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT UNSIGNED, e ENUM('é'), s VARCHAR(9));" + insert.format(-1))
        script = self.table("ID INT, a BIGINT, b BIGINT, e STRING, s STRING", WARN) + "SELECT * FROM t;"
        job = self.resume(script)
        self.next_rows(job, 1)
        self.stop(job)
        changes = ALTERATIONS if self.server.is_mariadb else ["ADD INDEX ((b + 1))", *ALTERATIONS]
        if self.server.is_mariadb:
            self.set_global("binlog_alter_two_phase", "ON")
        self.server.run("".join(f"ALTER TABLE t {change}; {insert.format(number)}" for number, change in enumerate(changes)))
        self.expect(self.resume(script), "", *(f"+I[{number}, -1, 4000000000, é, ü]" for number in range(len(changes))))

    def test_changes_of_the_columns_that_are_read(self):
        job = self.start_on_small_table("id INT, a INT, later INT")
        self.expect_warning(job, "column 'later' of table 'shop.t' does not exist")
        self.expect(job, "ALTER TABLE t ADD later INT DEFAULT 5 FIRST; INSERT INTO t VALUES (6, 2, 2)", "+I[2, 2, 6]")
        self.expect_warning(job, "column 'later' of table 'shop.t' may have new values")
        self.expect(job, "ALTER TABLE t CHANGE a b INT; TRUNCATE t; INSERT INTO t VALUES (7, 3, 3)", "+I[3, 3, 7]")
        self.expect_warning(job, "table 'shop.t' was truncated")
        self.server.run("ALTER TABLE t DROP b, ADD a INT")
        self.expect_warning(job, "column 'a' of table 'shop.t' may have new values")
        self.server.run("ALTER TABLE t DROP later")
        self.expect_failure(job, "column 'later' of table 'shop.t' was dropped; remove or rename it in the script")

    def test_an_online_schema_change_is_followed_by_name(self):
        self.stop(self.start_on_small_table())
        self.server.run("""CREATE TABLE _t_gho LIKE t; ALTER TABLE _t_gho ADD x INT FIRST; INSERT INTO _t_gho SELECT 0, t.* FROM t;
            RENAME TABLE t TO _t_del, _t_gho TO t; DROP TABLE _t_del; UPDATE t SET a = 2; ALTER TABLE t DROP x""")
        self.expect(self.resume(self.script), "", "-U[1, 1]", "+U[1, 2]")

    def test_a_dropped_table_is_read_again_under_another_name(self):
        self.stop(self.start_on_small_table())
        self.server.run("DROP TABLE t; CREATE TABLE t (a INT, id INT); INSERT INTO t VALUES (3, 2)")
        self.expect_failure(self.resume(self.script), "is gone: it was dropped", "--drop-state")
        renamed = self.script.replace("TABLE t", "TABLE u").replace("FROM t", "FROM u")
        self.expect(self.resume(renamed, "--drop-state", "t"), "", "+I[2, 3]")

    def test_an_unlogged_alteration_is_noticed(self):
        job = self.start_on_small_table()
        self.expect(job, "SET sql_log_bin = 0; ALTER TABLE t ADD x INT FIRST; SET sql_log_bin = 1; DELETE FROM t", "-D[1, 1]")
        self.expect_warning(job, "altered by a statement that is not in the binary log")

    def start_before_an_alteration(self):
        self.server.run("CREATE TABLE t (a INT, b INT UNSIGNED, e ENUM('é') CHARSET latin1)")
        start = self.start_here()
        self.server.run("INSERT INTO t VALUES (1, 4000000000, 1); ALTER TABLE t MODIFY a INT AFTER b; DELETE FROM t")
        return self.watch("a INT, b BIGINT, e STRING", start)

    def test_an_unknown_older_schema_fails_the_job(self):
        job = self.start_before_an_alteration()
        self.expect_failure(job, "binlog_row_metadata = FULL")
        self.assertNotIn("+I", printed_by(job))

    def test_full_metadata_describes_an_older_schema(self):
        self.set_global("binlog_row_metadata", "FULL")
        self.expect(self.start_before_an_alteration(), "", "+I[1, 4000000000, é]", "-D[1, 4000000000, é]")

    def test_shards_are_found_now_and_later(self):
        self.server.run("""CREATE TABLE t_1 (s TEXT); INSERT INTO t_1 VALUES ('a'); CREATE VIEW t_9 AS SELECT * FROM t_1;
                           CREATE TABLE t_1x (s TEXT); INSERT INTO t_1x VALUES ('b')""")
        columns = "d STRING METADATA FROM 'database_name', n STRING METADATA FROM 'table_name', s STRING"
        job = self.follow(f"CREATE TABLE t ({columns}) WITH ({self.server.capture_options('t_[0-9]+', 'shop.*')}{WARN}); SELECT * FROM t;")
        self.expect(job, "", "+I[shop, t_1, a]")
        self.server.run("CREATE DATABASE shop2 CHARSET latin1; CREATE TABLE IF NOT EXISTS shop2.t_2 (x INT, s TEXT)")
        self.expect(job, "INSERT INTO shop2.t_2 VALUES (0, 'é'); DROP DATABASE shop2", "+I[shop2, t_2, é]")
        self.expect(job, "CREATE TABLE t_3 AS SELECT 'c' AS s", "+I[shop, t_3, c]")
        self.expect(job, "RENAME TABLE t_9 TO t_8, t_1x TO t_4", "+I[shop, t_4, b]")
        self.expect_warning(job, "table 'shop2.t_2' was dropped")

    def test_a_table_is_found_while_its_rename_is_logged_but_not_visible(self):
        self.only_on("MySQL")
        self.server.run("CREATE TABLE t_1 AS SELECT 'a' AS s; CREATE TABLE staged AS SELECT 'b' AS s")
        job = self.follow(f"CREATE TABLE t (s STRING) WITH ({self.server.capture_options('t_[0-9]+')}); SELECT * FROM t;")
        self.expect(job, "", "+I[a]")
        self.set_global("binlog_group_commit_sync_delay", 1000000)
        self.expect(job, "RENAME TABLE staged TO t_2", "+I[b]")

    def test_cascades_are_read_or_warned_of(self):
        self.server.run("""CREATE TABLE p (id INT PRIMARY KEY);
                           CREATE TABLE t (id INT, FOREIGN KEY (id) REFERENCES p (id) ON DELETE CASCADE);
                           INSERT INTO p VALUES (1); INSERT INTO t VALUES (1)""")
        job = self.watch("id INT", WARN)
        self.expect(job, "", "+I[1]")
        self.assertEqual("has a cascading foreign key to 'shop.p'" in printed_by(job), self.server.version != "9")
        if self.server.version == "9":
            self.expect(job, "DELETE FROM p", "-D[1]")
