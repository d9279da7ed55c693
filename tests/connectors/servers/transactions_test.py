#!/usr/bin/env python3
"""Readers of a job's target tables see only states that its source database had."""

import signal
import subprocess
import sys
import unittest
from pathlib import Path

from bank import COPY_AND_SUM, BankTest
from harness import WEIR, printed_by
from run import SECONDS
from servers import Database


def setUpModule():
    BankTest.database = Database()


class WholeTransactions(BankTest):
    def test_transfers_stay_whole_through_kills_and_other_parallelism(self):
        self.open_bank()
        with self.transfers():
            for parallelism in (1, 3):
                job = self.run_on(self.bank_script(), parallelism, "--resume")
                self.await_commits(job, 6)
                self.kill(job)
        self.check_books(self.run_on(self.bank_script(), 2, "--resume"))

    def test_a_job_without_checkpoints_and_with_a_lookup(self):
        self.open_bank()
        self.database.run("CREATE TABLE rates AS SELECT id, 1 AS rate FROM acc; CREATE INDEX ON rates (id)")
        rates = f"""CREATE TABLE rates (id INT, rate INT) WITH ({self.database.options("rates")});
            CREATE VIEW rated AS SELECT a.id, bal * rate AS bal FROM (SELECT *, PROCTIME() AS pt FROM acc) a
            JOIN rates FOR SYSTEM_TIME AS OF a.pt r ON a.id = r.id;"""
        job = self.follow(self.bank_script(COPY_AND_SUM.removesuffix("acc;") + "rated;", before=rates))
        with self.transfers():
            self.await_commits(job, 3)
        self.check_books(job)

    def test_a_large_snapshot_is_spilled_and_published_at_once_after_a_stop(self):
        self.open_bank(accounts=6000, note_bytes=2000)
        job = self.run_on("SET 'weir.source.rows-per-second' = '2000';" + self.bank_script(), 1)
        self.await_message(job, "collected in the table weir_spill")
        job.send_signal(signal.SIGINT)
        job.wait(SECONDS)
        if self.count("seen") == 0:
            self.assertIn("the job stops inside an initial snapshot", printed_by(job))
        self.database.run(self.transfer(6000))
        self.check_books(self.run_on(self.bank_script(), 3, "--resume"))
        self.assertEqual(self.count("weir_spill"), 0)

    def test_the_setting_can_be_changed_between_runs(self):
        self.open_bank(accounts=100)
        for setting in ("false", "auto", "false"):
            job = self.run_on(f"SET 'weir.whole-transactions' = '{setting}';" + self.bank_script(), 3, "--resume")
            self.await_copy(job)
            self.database.run("TRUNCATE seen;" + self.transfer(100))
            self.await_copy(job)
            self.assertEqual(self.count("seen") == 1, setting == "auto")
            self.kill(job)

    def test_foreign_keys_between_target_tables(self):
        self.open_bank(accounts=4)
        self.database.run("""CREATE TABLE owners (name text PRIMARY KEY, accounts bigint);
                             ALTER TABLE copied ADD FOREIGN KEY (note) REFERENCES owners""")
        owners = f"CREATE TABLE owners (name STRING PRIMARY KEY NOT ENFORCED, accounts BIGINT) WITH ({self.database.options('owners')});"
        job = self.run_on(self.bank_script(COPY_AND_SUM + "INSERT INTO owners SELECT note, COUNT(*) FROM acc GROUP BY note;", owners), 2)
        for change, wanted in (
            ("", ["|4"]),
            ("UPDATE acc SET note = 'a'; UPDATE acc SET note = 'b' || id % 2", ["b0|2", "b1|2"]),
            ("DELETE FROM acc WHERE note = 'b0'", ["b1|2"]),
        ):
            self.database.run(change)
            self.wait_for(job, lambda wanted=wanted: self.database.run("TABLE owners ORDER BY name") == wanted, wanted)
        self.assertEqual(self.count("copied"), 2)

    def test_deletes_from_a_referenced_table_free_unique_values_and_can_be_skipped(self):
        self.open_bank(accounts=3)
        self.database.run("""UPDATE acc SET note = id; ALTER TABLE copied ADD UNIQUE (note);
                             ALTER TABLE total ADD FOREIGN KEY (k) REFERENCES copied""")
        job = self.run_on(self.bank_script().replace("'copied'", "'copied', 'sink.errors' = 'skip'"), 1)
        self.await_copy(job)
        self.database.run("UPDATE acc SET id = 4 WHERE id = 3")
        self.check_books(job)
        self.database.run("DELETE FROM acc WHERE id < 3")
        self.await_message(job, "total_k_fkey")
        self.assertEqual(self.database.run("SELECT id FROM copied ORDER BY id; SELECT s FROM total"), ["1", "4", "100"])

    def test_a_rejected_row_rolls_back_all_tables_of_any_job(self):
        self.open_bank(accounts=0)
        self.database.run("ALTER TABLE total ADD CHECK (s > 0)")
        script = "SET 'weir.whole-transactions' = 'true';" + self.bank_script(
            "INSERT INTO copied VALUES (1, 1, 'a'); INSERT INTO total VALUES (1, 1, 1), (2, -1, 1);"
        )
        self.assertIn("total_s_check", self.sql(script, status=1))
        self.assertEqual(self.count("copied"), 0)
        self.sql(script.replace("'table-name' = 'total'", "'table-name' = 'total', 'sink.errors' = 'skip'"))
        self.assertEqual(self.database.run("SELECT total, copied FROM seen"), ["1|1"])

    def test_one_orphan_under_deferrable_foreign_keys_rejects_no_other_row(self):
        self.open_bank(accounts=0)
        self.database.run("""CREATE TABLE customers (id int PRIMARY KEY);
            CREATE TABLE orders (id int PRIMARY KEY REFERENCES customers DEFERRABLE);
            CREATE TABLE items (id int PRIMARY KEY REFERENCES orders DEFERRABLE)""")
        tables = "".join(
            f"CREATE TABLE {name} (id INT PRIMARY KEY NOT ENFORCED) WITH ({self.database.options(name)}, 'sink.errors' = 'skip');"
            for name in ("items", "orders", "customers")
        )
        inserts = "INSERT INTO items VALUES (1), (2); INSERT INTO orders VALUES (1); INSERT INTO customers VALUES (1);"
        self.sql(self.bank_script(inserts, before="SET 'weir.whole-transactions' = 'true';" + tables))
        self.assertEqual(self.database.run("TABLE customers; TABLE orders; TABLE items"), ["1", "1", "1"])

    def test_python_sinks_commit_together(self):
        self.open_bank(accounts=0)
        copied, total = (f"weir.Table({{{self.database.options(table).replace(' = ', ': ')}}})" for table in ("copied", "total"))
        job = f"""import weir; weir.run(weir.sql("SELECT 1 AS id, 5 AS bal").sink("copied", {copied}),
                  weir.sql("SELECT 1 AS k, 5 AS s").sink("total", {total}), parallelism=3, whole_transactions=True)"""
        package = Path(__file__).resolve().parents[3] / "runtime/python"
        environment = {**self.environment, "PYTHONPATH": str(package), "WEIR_ENGINE": WEIR}
        subprocess.run([sys.executable, "-B", "-c", job], env=environment, timeout=SECONDS, check=True)
        self.assertEqual(self.database.run("SELECT total, copied FROM seen"), ["5|5"])


if __name__ == "__main__":
    unittest.main()
