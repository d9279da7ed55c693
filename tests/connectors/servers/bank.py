"""Money that moves between accounts in PostgreSQL, a script that copies and sums them, and a log of every state that its sinks commit."""

import contextlib
import threading

from harness import printed_by
from nodes import ClusterTest
from servers import ScriptTest

# Every transaction of a sink writes a marker, so a deferred trigger on the markers sees each state that is committed.
SCHEMA = """
DROP SCHEMA public CASCADE; CREATE SCHEMA public;
CREATE TABLE acc (id int PRIMARY KEY, bal bigint, note text); ALTER TABLE acc REPLICA IDENTITY FULL;
INSERT INTO acc SELECT n, 100, repeat('x', {note_bytes}) FROM generate_series(1, {accounts}) n;
CREATE TABLE copied (id int PRIMARY KEY, bal bigint, note text);
CREATE TABLE total (k int PRIMARY KEY, s bigint, weighted bigint);
CREATE TABLE weir_markers (lane text PRIMARY KEY, number bigint NOT NULL, sink text NOT NULL, written timestamptz NOT NULL);
CREATE TABLE seen (commit bigint PRIMARY KEY, total bigint, copied bigint, tables_agree boolean);
CREATE FUNCTION look() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
  IF NOT EXISTS (SELECT FROM seen WHERE commit = txid_current()) THEN
    INSERT INTO seen SELECT txid_current(), (SELECT s FROM total), sum(bal), sum(bal * id) = (SELECT weighted FROM total) FROM copied;
  END IF;
  RETURN NULL;
END $$;
CREATE CONSTRAINT TRIGGER look AFTER INSERT OR UPDATE ON weir_markers INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION look();
"""
COPY_AND_SUM = "INSERT INTO copied SELECT * FROM acc; INSERT INTO total SELECT 1, SUM(bal), SUM(bal * id) FROM acc;"


class BankTest(ScriptTest, ClusterTest):
    database = None  # set by the test's module

    def open_bank(self, accounts=2000, note_bytes=0):
        self.accounts = accounts
        self.wait_until(lambda: not self.database.run("SELECT 1 FROM pg_replication_slots WHERE active"), "the end of the last job")
        self.database.run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots; DROP PUBLICATION IF EXISTS acc")
        self.database.run(SCHEMA.format(accounts=accounts, note_bytes=note_bytes))

    def bank_script(self, inserts=COPY_AND_SUM, before=""):
        columns = "(id INT PRIMARY KEY NOT ENFORCED, bal BIGINT, note STRING)"
        return f"""CREATE TABLE acc {columns} WITH ({self.database.capture_options("acc")});
            CREATE TABLE copied {columns} WITH ({self.database.options("copied")});
            CREATE TABLE total (k INT PRIMARY KEY NOT ENFORCED, s BIGINT, weighted BIGINT) WITH ({self.database.options("total")});
            {before} EXECUTE STATEMENT SET BEGIN {inserts} END;"""

    def transfer(self, rows):
        """The statements of a transaction whose first half only withdraws."""
        first, amount = self.chance.randint(1, self.accounts - rows + 1), self.chance.randint(1, 50)
        return f"""BEGIN; UPDATE acc SET bal = bal - {amount} WHERE id >= {first} AND id < {first + rows // 2};
                   UPDATE acc SET bal = bal + {amount} WHERE id >= {first + rows // 2} AND id < {first + rows}; COMMIT;"""

    @contextlib.contextmanager
    def transfers(self, sizes=(2,) * 20 + (2000,), pause=0.1):
        done = threading.Event()

        def write():
            while not done.wait(pause):
                self.database.psql("".join(map(self.transfer, sizes)))  # fails while a test has stopped the server

        writer = threading.Thread(target=write)
        writer.start()
        try:
            yield
        finally:
            done.set()
            writer.join()

    def count(self, rows):
        return int(self.database.run(f"SELECT count(*) FROM {rows}")[0])

    def await_commits(self, job, more):
        wanted = self.count("seen") + more
        self.wait_for(job, lambda: self.count("seen") >= wanted, f"{more} commits")

    def await_message(self, job, text):
        self.wait_for(job, lambda: text in printed_by(job), f"the message '{text}'")

    def wrong_states(self):
        money = 100 * self.accounts
        return self.database.run(f"SELECT * FROM seen WHERE (total = {money} AND copied = {money} AND tables_agree) IS NOT TRUE")

    def await_copy(self, job):
        sums = "SELECT sum(bal * id) FROM acc; SELECT sum(bal * id) FROM copied; SELECT sum(weighted) FROM total"
        self.wait_for(job, lambda: len(set(self.database.run(sums))) == 1, "the last transfer")
        self.assertEqual(self.count("(TABLE acc EXCEPT TABLE copied) missing"), 0)

    def check_books(self, job):
        self.await_copy(job)
        self.assertEqual(self.wrong_states(), [])
