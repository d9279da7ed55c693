#!/usr/bin/env python3
"""The diagnosis names the remedy for a rejected password, and for event times in the wrong unit."""

import unittest

from nodes import ClusterTest
from servers import PASSWORD, Database
from tokens import TICKS


class Diagnoses(ClusterTest):
    def test_epoch_seconds_that_are_read_as_milliseconds(self):
        self.start_nodes(1)
        script = """
            CREATE TABLE t (n INT, ts AS TO_TIMESTAMP_LTZ(UNIX_TIMESTAMP(), 3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'datagen', 'rows-per-second' = '10');
            SELECT COUNT(*) FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' HOUR)) GROUP BY window_start, window_end;"""
        self.weir("submit", self.script("epoch.sql", script))
        self.wait_until(lambda: "epoch seconds" in self.weir("job", "epoch"), "the advice")
        self.assertRegex(self.job("epoch")["health"]["sentence"], "no window has closed .* the watermark is at 1970-01")

    def test_a_password_that_has_changed_at_the_server(self):
        server, file = Database(), self.folder / "password"
        server.run(f"CREATE TABLE t (n int); CREATE USER sink SUPERUSER PASSWORD '{PASSWORD}'")
        file.write_text(PASSWORD)
        options = server.options("t").replace(server.login(), f"'username' = 'sink', 'password.from-file' = '{file}'")
        self.start_nodes(1)
        self.weir("submit", self.script("copy.sql", f"{TICKS} CREATE TABLE t (n INT) WITH ({options}); INSERT INTO t TABLE ticks;"))
        self.wait_until(lambda: server.run("TABLE t"), "the first rows")
        server.run("ALTER USER sink PASSWORD 'another'; SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'sink'")
        self.wait_until(lambda: "Correct the password's file" in str(self.job("copy")), "the advice")
        listed = self.weir("jobs")
        self.assertEqual((listed.count("cannot reach PostgreSQL"), listed.count("keeping up")), (1, 0), listed)
        server.run("TRUNCATE t")
        file.write_text("another")
        self.wait_until(lambda: server.run("TABLE t"), "further rows")


if __name__ == "__main__":
    unittest.main()
