#!/usr/bin/env python3
"""`weir top` on a terminal, against a real node and against a program's port; and `weir tap --where`."""

import fcntl
import json
import os
import pty
import re
import select
import signal
import struct
import termios
import time
import unittest

from cluster import SECONDS, WEIR, Cluster, free_addresses

ENTER, LEAVE = "\033[?1049h", "\033[?1049l"
SCRIPT = r"""
    CREATE TABLE bids (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20', 'fields.n.min' = '1', 'fields.n.max' = '3');
    CREATE TABLE shown WITH ('connector' = 'print') AS SELECT n, U&'\001B]0;title\0007\009B注文' AS note FROM bids;"""


class Terminal:
    """A shell with job control on a pty, and the rows that `weir top` has drawn in it."""

    def __init__(self, test, environment):
        self.test, self.written, self.seen = test, b"", 0
        self.shell, self.pty = pty.fork()
        if self.shell == 0:  # dash leaves the terminal's mode alone, where bash would mend it
            os.execve("/bin/dash", ["dash", "-i"], {"TERM": "xterm", "PS1": "ready> ", "WEIR": WEIR, **environment})
        test.addCleanup(os.waitpid, self.shell, 0)
        test.addCleanup(os.close, self.pty)
        self.resize(80, 24)
        self.expect("ready> ")
        self.mode = termios.tcgetattr(self.pty)

    def resize(self, columns, rows):
        fcntl.ioctl(self.pty, termios.TIOCSWINSZ, struct.pack("HHHH", rows, columns, 0, 0))

    def type(self, keys):
        os.write(self.pty, keys.encode())

    def until(self, condition, what):
        deadline = time.monotonic() + SECONDS
        while not condition():
            self.test.assertLess(time.monotonic(), deadline, f"{what} did not come: {self.written[-3000:]!r}")
            if select.select([self.pty], [], [], 0.1)[0]:
                self.written += os.read(self.pty, 1 << 16)

    def expect(self, text):
        """Waits for the text, behind that which was expected before."""
        self.until(lambda: text.encode() in self.written[self.seen :], repr(text))
        self.seen = self.written.index(text.encode(), self.seen) + len(text.encode())

    def rows(self):
        drawn = re.findall(r"\033\[(\d+);1H\033\[K((?:[^\033]|\033\[[\d;]*m)*)", self.written.decode(errors="replace"))
        return {int(row): re.sub(r"\033\[[\d;]*m", "", text) for row, text in drawn}

    def shows(self, pattern):
        self.until(lambda: any(re.search(pattern, row) for row in self.rows().values()), pattern)

    def expect_restored(self, status=None):
        self.expect(LEAVE)
        self.expect("ready> ")
        self.test.assertEqual(termios.tcgetattr(self.pty), self.mode)
        if status is not None:
            self.type("echo status $?\n")
            self.expect(f"status {status}\r")


class Top(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(1, token="0123456789abcdef"))
        cls.job = cls.cluster.submit_sql("notes", SCRIPT)

    def start_top(self, words="", **environment):
        connection = {name: self.cluster.environment[name] for name in ("WEIR_NODE", "WEIR_TOKEN")}
        terminal = Terminal(self, {**connection, **environment})
        terminal.type(f'"$WEIR" top {words}\n')
        terminal.expect(ENTER)
        return terminal

    def test_keys_lead_to_tasks_records_and_logs_whose_escape_codes_stay_text(self):
        terminal = self.start_top()
        terminal.shows(r"^> 1 notes +ok")
        terminal.shows(r"^  bids.* \d+% +\d+%")
        terminal.type("\r")
        terminal.shows(r"\(1/1\) +n0 +\d")
        terminal.type("r" + "\033[C" * 9)
        terminal.shows(r'^\{"n":\d')
        terminal.type("\033[C" * 9)
        terminal.shows(r'"note":".*title.*注文"')
        terminal.type("l")
        terminal.shows(r"\+I\[\d, .*title.*注文\]")
        terminal.type("q")
        terminal.expect_restored(0)
        for obeyed in ("\033]", "\a", "\x9b"):
            self.assertNotIn(obeyed.encode(), terminal.written)

    def test_it_follows_the_size_of_the_terminal(self):
        terminal = self.start_top()
        for columns, rows in [(80, 24), (50, 10), (120, 40)]:
            terminal.resize(columns, rows)
            terminal.until(lambda rows=rows: terminal.rows().get(rows, "").startswith("q quit"), "the keys in the last row")
            self.assertEqual(len(terminal.rows()[1]), columns)

    def test_the_terminal_is_restored_on_signals_and_while_it_is_suspended(self):
        terminal = self.start_top()
        terminal.type("\x1a")
        terminal.expect_restored()
        terminal.type("fg\n")
        terminal.expect(ENTER)
        terminal.expect("q quit")
        terminal.type("\x03")
        terminal.expect_restored(128 + signal.SIGINT)
        for ending in (signal.SIGTERM, signal.SIGHUP):
            terminal.type('"$WEIR" top\n')
            terminal.expect(ENTER)
            os.kill(os.tcgetpgrp(terminal.pty), ending)
            terminal.expect_restored(128 + ending)

    def test_keys_work_while_the_node_hangs(self):
        terminal = self.start_top(NO_COLOR="1")
        self.cluster.hang(0)
        self.addCleanup(self.cluster.wake, 0)
        terminal.shows("^! no response for")
        terminal.type("/none")
        terminal.shows("No job has that name")
        terminal.type("\rq")
        terminal.expect_restored(0)
        self.assertNotIn(b"31m", terminal.written)

    def test_the_logs_of_a_job_that_printed_nothing_say_why_it_failed(self):
        script = "CREATE TABLE t WITH ('connector' = 'blackhole') AS SELECT 1 / n AS q FROM (VALUES (0), (1)) AS v (n);"
        job = self.cluster.submit_sql("broken", script)
        self.cluster.until(lambda: self.cluster.api(f"/jobs/{job}")["status"] == "failed", "its failure")
        self.addCleanup(self.cluster.weir, "forget", "broken")
        terminal = self.start_top()
        terminal.type("l")
        terminal.shows(r"Z n0: .*fail")

    def test_it_watches_a_program(self):
        address = free_addresses(1)[0]
        program = self.cluster.start("sql", "notes.sql", "--dashboard", address)
        self.addCleanup(self.cluster.kill, program)
        self.cluster.wait_for(program, lambda: "running" in self.cluster.weir("jobs", "--node", address, status=None), "its port")
        terminal = self.start_top(f"--node {address}")
        terminal.shows(r"^> 1 notes +ok")
        terminal.type("r")
        terminal.shows(r'^\{"n":\d')

    def test_a_pipe_gets_plain_lines_once(self):
        printed = self.cluster.weir("top")
        self.assertRegex(printed, r"^weir top  1 job.*1 of 1 node up.*\n(.*\n)*  1 notes ")
        self.assertNotIn("\033", printed)

    def test_a_tap_gives_only_the_rows_that_fit(self):
        rows = self.cluster.completed("tap", "--where", "n=2", "notes", "bids", "--rows", "5").stdout.splitlines()
        self.assertEqual([json.loads(row) for row in rows], [{"n": 2}] * 5)


if __name__ == "__main__":
    unittest.main()
