"""The base of the tests of mysql-cdc. They run on MariaDB, and mysql_cdc_long.py repeats them on MySQL."""

import functools
import json
import subprocess
from collections import Counter

from harness import printed_by
from mysql_server import MySql
from run import SECONDS
from servers import ScriptTest, rows_printed_by


@functools.cache
def shared_server():
    return MySql("--max-allowed-packet=128M")


class CaptureTest(ScriptTest):
    def setUp(self):
        super().setUp()
        self.server = shared_server()
        self.server.run("DROP DATABASE shop; CREATE DATABASE shop CHARSET utf8mb4")

    def only_on(self, product):
        if self.server.is_mariadb != (product == "MariaDB"):
            self.skipTest(f"needs {product}")

    def set_global(self, name, value):
        [old] = self.server.run(f"SELECT @@global.{name}; SET GLOBAL {name} = {value}")
        self.addCleanup(self.server.run, f"SET GLOBAL {name} = {old}")

    def without_gtids(self):
        if not self.server.is_mariadb:
            for mode in ("ON_PERMISSIVE", "OFF_PERMISSIVE", "OFF"):
                self.set_global("gtid_mode", mode)
            self.set_global("enforce_gtid_consistency", "OFF")

    def log_end(self):
        return self.server.run("SHOW BINARY LOGS")[-1].split("|")[:2]

    def start_here(self):
        """The options for a start at the current end of the log."""
        (file, offset), option = self.log_end(), "scan.startup.specific-offset"
        return f", 'scan.startup.mode' = 'specific-offset', '{option}.file' = '{file}', '{option}.pos' = '{offset}'"

    def purge_log(self):
        purge = f"FLUSH LOCAL ENGINE LOGS; PURGE BINARY LOGS TO '{self.log_end()[0]}'; SHOW BINARY LOGS"
        self.wait_until(lambda: len(self.server.run(purge)) == 1, "a log of one file")

    def session(self):
        """A function that runs statements in a connection that stays open."""
        client = self.enterContext(subprocess.Popen(self.server.client(), stdin=subprocess.PIPE, stdout=subprocess.PIPE, encoding="utf-8"))

        def run(statements):
            print(f"{statements}; SELECT 'done';", file=client.stdin, flush=True)
            self.assertEqual(client.stdout.readline(), "done\n")

        return run

    def table(self, columns, more="", name="t"):
        return f"CREATE TABLE {name} ({columns}) WITH ({self.server.capture_options(name)}{more});"

    def watch(self, columns, more=""):
        return self.follow(self.table(columns, more) + "SELECT * FROM t;")

    def next_rows(self, job, count):
        first = getattr(job, "rows_taken", 0)
        job.rows_taken = first + count
        self.wait_for(job, lambda: len(rows_printed_by(job)) >= job.rows_taken, f"{count} more rows")
        return rows_printed_by(job)[first:]

    def expect(self, job, statements, *rows):
        if statements:
            self.server.run(statements)
        self.assertEqual(self.next_rows(job, len(rows)), list(rows))

    def expect_warning(self, job, text):
        self.wait_for(job, lambda: text in printed_by(job), text)

    def expect_failure(self, job, *texts):
        self.wait_until(lambda: job.poll() is not None, "a failure")
        self.assertEqual(job.returncode, 1, printed_by(job))
        for text in texts:
            self.assertIn(text, printed_by(job))

    def resume(self, script, *words, parallelism=1):
        return self.run_on(script, parallelism, "--resume", "--quiet", "--max-failures", "1", *words)

    def stop(self, job):
        job.terminate()
        self.assertEqual(job.wait(SECONDS), 0, printed_by(job))

    def audit_script(self, columns, more=""):
        """Writes every change of the table t to files, exactly once. Checkpoints may fall anywhere."""
        declared = ", ".join(f"{column} STRING" for column in columns)
        table = self.table(
            f"kind STRING METADATA FROM 'row_kind', {declared}", ", 'scan.read-changelog-as-append-only.enabled' = 'true'" + more
        )
        return f"""SET 'weir.whole-transactions' = 'false'; {table}
            CREATE TABLE audit (kind STRING, {declared})
            WITH ('connector' = 'filesystem', 'path' = 'audit', 'format' = 'json', 'sink.parallelism' = '1',
                  'auto-compaction' = 'true');
            INSERT INTO audit SELECT * FROM t;"""

    def audited_changes(self):
        parts = sorted(self.folder.glob("audit/part-*"), key=lambda path: (len(path.name), path.name))
        return [line for part in parts for line in part.read_bytes().splitlines()]

    def expect_equal_audit(self, job, columns):
        """Also checks that every retraction matches an earlier row."""
        wanted = Counter(self.server.run(f"SELECT {', '.join(columns)} FROM t"))

        def is_equal():
            rows = Counter()
            for change in map(json.loads, self.audited_changes()):
                row = "|".join("NULL" if change[column] is None else change[column] for column in columns)
                rows[row] += 1 if change["kind"][0] == "+" else -1
                self.assertGreaterEqual(rows[row], 0, change)
            return +rows == wanted

        self.wait_for(job, is_equal, "equal rows")
