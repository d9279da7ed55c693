"""Snapshots of tables that change while the job is killed and resumed. mysql_cdc_test.py runs these tests."""

import threading
from concurrent.futures import ThreadPoolExecutor

from effort import effort
from mysql_capture import CaptureTest

ROWS = effort(400, 1500)
SLOWLY = ", 'scan.incremental.snapshot.chunk.size' = '7', 'scan.rate-limit.records-per-second' = '1500'"
COLUMNS = ["k", "j", "n"]


def text_key(number):
    return "'" + "aBäZé_0ß"[number % 8] + "cCh "[number // 8 % 4] + f"{number}'"


class Snapshots(CaptureTest):
    def change_rows(self, run, key, done):
        def some_key():
            return key(self.chance.randrange(ROWS))

        while not done.wait(0.02):
            run(f"""UPDATE t SET n = n + 1 WHERE k IN ({some_key()}, {some_key()}); DELETE FROM t WHERE k = {some_key()} LIMIT 1;
                    UPDATE IGNORE t SET k = {some_key()} WHERE k = {some_key()};
                    INSERT IGNORE INTO t (k, j, n) VALUES ({some_key()}, 1, 0)""")

    def start_writer(self, key):
        """Returns a function that stops it."""
        done, run = threading.Event(), self.session()
        writer = self.enterContext(ThreadPoolExecutor(1)).submit(self.change_rows, run, key, done)
        self.addCleanup(done.set)
        return lambda: (done.set(), writer.result())

    def check_copy(self, definition, key=lambda number: number - 100):
        rows = ", ".join(f"({key(number)}, {j}, 0)" for number in range(ROWS) for j in (-1, 1, 1))
        self.server.run(f"CREATE TABLE t (j INT, n INT, k {definition}; INSERT IGNORE INTO t (k, j, n) VALUES {rows}")
        stop_writer = self.start_writer(key)
        for step in range(effort(2, 4)):
            before = len(self.audited_changes())
            job = self.resume(self.audit_script(COLUMNS, SLOWLY), parallelism=step + 1)
            self.wait_for(job, lambda before=before: len(self.audited_changes()) > before, "more rows")
            self.kill(job)
            self.server.run(f"ALTER TABLE t ADD extra{step} INT FIRST")
        job = self.resume(self.audit_script(COLUMNS, ", 'scan.incremental.snapshot.chunk.size' = '20'"))
        self.wait_for(job, lambda: len(self.audited_changes()) > ROWS, "most rows")
        stop_writer()
        self.expect_equal_audit(job, COLUMNS)

    def test_a_composite_key_of_numbers(self):
        self.without_gtids()
        self.check_copy("DECIMAL(8, 1), PRIMARY KEY (j, k))")

    def test_a_text_key_in_the_order_of_its_collation(self):
        self.check_copy("VARCHAR(20) COLLATE utf8mb4_czech_ci, PRIMARY KEY (k, j))", text_key)

    def test_a_text_key_in_another_character_set_and_engine(self):
        self.check_copy("CHAR(20) CHARSET latin1, PRIMARY KEY (k, j)) ENGINE = MyISAM", text_key)

    def test_a_table_without_a_key(self):
        self.check_copy("INT, INDEX (k))")

    def test_a_key_that_cannot_be_scanned_in_order(self):
        self.check_copy("TEXT, PRIMARY KEY (k(9), j)) ENGINE = MyISAM", text_key)

    def test_a_mirror_copies_children_while_their_parents_cascade(self):
        self.server.run(f"""CREATE TABLE t (k INT PRIMARY KEY, j INT, n INT);
            CREATE TABLE child (id INT PRIMARY KEY, k INT, FOREIGN KEY (k) REFERENCES t (k) ON DELETE CASCADE ON UPDATE CASCADE);
            INSERT INTO t VALUES {", ".join(f"({k}, 0, 0)" for k in range(ROWS))}; INSERT INTO child SELECT k, k FROM t""")
        stop_writer = self.start_writer(int)
        job = self.resume(f"""
            CREATE CATALOG c WITH ('type' = 'jdbc', 'base-url' = '{self.server.url("")}', 'default-database' = 'shop',
                                   {self.server.login()});
            CREATE DATABASE c.mirrored AS DATABASE c.shop INCLUDING ALL TABLES /*+ OPTIONS({SLOWLY[1:]}) */;""")
        query = "SELECT * FROM t ORDER BY 1; SELECT * FROM child ORDER BY 1"
        self.wait_for(job, lambda: self.server.attempt(query, "mirrored").stdout, "the snapshot")
        stop_writer()
        self.wait_for(job, lambda: self.server.run(query, "mirrored") == self.server.run(query), "equal tables")

    def test_an_open_transaction_does_not_delay_the_snapshot(self):
        self.without_gtids()
        run = self.session()
        run("CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 1); BEGIN; UPDATE t SET n = 2")
        job = self.watch("n INT")
        self.expect(job, "", "+I[1]")
        run("COMMIT")
        self.expect(job, "", "-U[1]", "+U[2]")

    def create_plain_user(self):
        """It has the privileges that Flink CDC asks for."""
        self.server.run("""CREATE USER IF NOT EXISTS plain IDENTIFIED BY 'open sesame';
                           GRANT SELECT ON shop.* TO plain; GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO plain""")

    def test_a_user_without_performance_schema_takes_no_locks(self):
        self.only_on("MySQL")
        self.without_gtids()
        self.create_plain_user()
        run = self.session()
        script = self.table("n INT", ", 'scan.startup.mode' = 'snapshot'").replace("'weir'", "'plain'")
        for key in ("PRIMARY KEY", ""):
            run(f"CREATE TABLE t (id INT {key}, n INT); INSERT INTO t VALUES (1, 1); BEGIN; UPDATE t SET n = 2")
            self.assertEqual(self.rows(script + "SELECT * FROM t;"), ["+I[1]"])
            run("COMMIT; DROP TABLE t")

    def test_a_table_whose_new_name_is_logged_but_not_visible_is_copied(self):
        self.only_on("MySQL")
        self.without_gtids()
        self.server.run("CREATE TABLE staged (id INT PRIMARY KEY, n INT); INSERT INTO staged VALUES (1, 7)")
        self.set_global("binlog_group_commit_sync_delay", 1000000)
        before = self.start_here()
        with ThreadPoolExecutor(1) as threads:
            threads.submit(self.server.run, "RENAME TABLE staged TO t")
            self.wait_until(lambda: self.start_here() != before, "the logged statement")
            self.assertEqual(self.rows(self.table("n INT", ", 'scan.startup.mode' = 'snapshot'") + "SELECT * FROM t;"), ["+I[7]"])

    def test_a_transaction_that_is_logged_but_not_visible_is_not_lost(self):
        self.only_on("MySQL")
        self.server.run("CREATE TABLE t (id INT PRIMARY KEY, n INT); INSERT INTO t VALUES (1, 0)")
        self.create_plain_user()
        self.set_global("binlog_group_commit_sync_delay", 1000000)
        for number, user in enumerate(["weir", "weir", "plain"], 1):
            if number == 2:
                self.without_gtids()
            before = self.start_here()
            with ThreadPoolExecutor(1) as threads:
                threads.submit(self.server.run, "UPDATE t SET n = n + 1")
                self.wait_until(lambda before=before: self.start_here() != before, "the logged transaction")
                script = self.table("n INT", ", 'scan.startup.mode' = 'snapshot'").replace("'weir'", f"'{user}'")
                self.assertEqual(self.rows(script + "SELECT * FROM t;"), [f"+I[{number}]"])
