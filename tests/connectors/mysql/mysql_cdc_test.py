#!/usr/bin/env python3
"""The connector mysql-cdc against real servers."""

import subprocess
import sys
import unittest

from harness import WEIR, printed_by
from mysql_capture import CaptureTest
from mysql_cdc_schemas import Schemas
from mysql_cdc_snapshots import Snapshots
from mysql_cdc_values import Values
from mysql_server import MySql
from servers import PASSWORD, rows_printed_by
from wheels import python_environment

Schemas.__module__ = Snapshots.__module__ = Values.__module__ = __name__  # or the server would stop after each of these modules


def numbers(digits):
    """A table with the column i, from 0 up to a power of ten."""
    ten = "(" + " UNION ".join(f"SELECT {digit} d" for digit in range(10)) + ")"
    value = " + ".join(f"t{n}.d * {10**n}" for n in range(digits))
    return f"(SELECT {value} i FROM {', '.join(f'{ten} t{n}' for n in range(digits))}) numbers"


class OneTableTest(CaptureTest):
    def setUp(self):
        super().setUp()
        self.server.run("CREATE TABLE t (id INT PRIMARY KEY, s TEXT); INSERT INTO t VALUES (0, '')")
        self.script = self.table("id INT") + "SELECT * FROM t;"

    def start_job(self):
        job = self.resume(self.script)
        self.expect(job, "", "+I[0]")
        return job


class Transactions(OneTableTest):
    def test_xa_rows_appear_at_their_commit(self):
        def prepare(number, size=1):
            self.server.run(
                f"XA START 'x{number}'; INSERT INTO t VALUES ({number}, REPEAT('x', {size})); XA END 'x{number}'; XA PREPARE 'x{number}'"
            )

        self.server.run("ALTER TABLE t MODIFY s LONGTEXT")
        prepare(1)
        self.server.run("FLUSH BINARY LOGS")
        job = self.start_job()
        prepare(2)
        prepare(3)
        prepare(4, 5_000_000)
        self.expect(job, "XA START 'y'; INSERT INTO t VALUES (5, ''); XA END 'y'; XA COMMIT 'y' ONE PHASE", "+I[5]")
        self.stop(job)
        self.expect(self.resume(self.script), "XA ROLLBACK 'x2'; XA COMMIT 'x4'; XA COMMIT 'x3'; XA COMMIT 'x1'", "+I[4]", "+I[3]", "+I[1]")

    def test_rows_that_are_rolled_back_in_the_log_do_not_appear(self):
        self.without_gtids()
        job = self.start_job()
        statements = f"""CREATE TABLE m (id INT) ENGINE = MyISAM;
            BEGIN; INSERT INTO t VALUES (1, ''); SAVEPOINT a; INSERT INTO t VALUES (2, '');
            SAVEPOINT `B b`; INSERT INTO m VALUES (1); INSERT INTO t SELECT i + 10, REPEAT('x', 10000) FROM {numbers(3)};
            ROLLBACK TO `b B`; INSERT INTO t VALUES (3, ''); COMMIT;
            BEGIN; INSERT INTO t VALUES (4, ''); CREATE TEMPORARY TABLE x (id INT); INSERT INTO m VALUES (1); ROLLBACK;
            INSERT INTO t VALUES (5, '')"""
        self.expect(job, statements, "+I[1]", "+I[2]", "+I[3]", "+I[5]")

    def test_a_checkpoint_inside_a_transaction_is_restored_exactly_once(self):
        self.set_global("log_bin_compress" if self.server.is_mariadb else "binlog_transaction_compression", "ON")
        slow = self.audit_script(["id"], ", 'scan.rate-limit.records-per-second' = '200'")
        job = self.resume(slow)
        self.wait_for(job, self.audited_changes, "the snapshot")
        self.server.run(f"INSERT INTO t SELECT i + 1, REPEAT('x', 200) FROM {numbers(4)}")
        for script in (slow, self.audit_script(["id"])):
            before = len(self.audited_changes())
            self.wait_for(job, lambda before=before: len(self.audited_changes()) > before, "a part of the transaction")
            self.kill(job)
            self.assertLess(len(self.audited_changes()), 10000)
            job = self.resume(script)
        self.server.run("DELETE FROM t WHERE id = 0")
        self.expect_equal_audit(job, ["id"])

    def test_a_session_that_logs_no_complete_rows_fails_the_job(self):
        self.server.run("""ALTER TABLE t ADD j JSON; UPDATE t SET j = JSON_ARRAY(1, REPEAT('x', 99)); CREATE TABLE other (id INT)""")
        settings = {"binlog_format": "STATEMENT", "binlog_row_image": "MINIMAL"}
        for number, (name, value) in enumerate(settings.items(), 2):
            job = self.watch("id INT")
            self.expect(job, "", "+I[0]")
            self.server.run(f"SET {name} = {value}; INSERT INTO other SELECT id FROM t")
            self.expect(job, "INSERT INTO t (id) VALUES (1); DELETE FROM t WHERE id = 1", "+I[1]", "-D[1]")
            self.server.run(f"SET {name} = {value}; UPDATE shop.t SET j = JSON_SET(j, '$[0]', {number})")
            self.expect_failure(job, f"a session has changed table 'shop.t' without {name}")

    def test_a_partial_update_of_json_is_applied_to_the_old_row(self):
        self.only_on("MySQL")
        padding = "x" * 99
        self.server.run(f"ALTER TABLE t ADD j JSON; UPDATE t SET j = JSON_ARRAY(1, '{padding}')")
        job = self.watch("j STRING")
        self.expect(job, "", f'+I[[1, "{padding}"]]')
        update = "SET binlog_row_value_options = PARTIAL_JSON; UPDATE t SET j = JSON_SET(j, '$[0]', 2)"
        self.expect(job, update, f'-U[[1, "{padding}"]]', f'+U[[2, "{padding}"]]')

    def test_tags_and_domains_are_part_of_the_position(self):
        if self.server.version == "8.0":
            self.skipTest("needs tagged GTIDs")
        other = "SET gtid_domain_id = 7" if self.server.is_mariadb else "SET gtid_next = 'AUTOMATIC:some_tag'"
        job = self.start_job()
        self.expect(job, f"INSERT INTO t VALUES (1, ''); {other}; INSERT INTO t VALUES (2, '')", "+I[1]", "+I[2]")
        self.stop(job)
        self.server.run("FLUSH BINARY LOGS")
        start = self.start_here()
        self.expect(self.resume(self.script), f"{other}; INSERT INTO t VALUES (3, '')", "+I[3]")
        self.expect(self.watch("id INT", start), "", "+I[3]")


class Starts(OneTableTest):
    def test_the_modes_that_start_in_the_log(self):
        self.server.run("DO SLEEP(1); FLUSH BINARY LOGS")  # the log has times in whole seconds
        offset = self.start_here()
        [gtids, now] = self.server.run(
            f"SELECT REPLACE(@@{'gtid_binlog_pos' if self.server.is_mariadb else 'gtid_executed'}, '\n', ''); SELECT UNIX_TIMESTAMP()"
        )
        self.server.run(
            "BEGIN; INSERT INTO t VALUES (1, ''); INSERT INTO t VALUES (2, ''), (3, ''); COMMIT; ALTER TABLE t ADD INDEX (s(1))"
        )
        rows, option = ["+I[1]", "+I[2]", "+I[3]"], "scan.startup.specific-offset"
        self.expect(self.watch("id INT", offset), "", *rows)
        self.expect(self.watch("id INT", f"{offset}, '{option}.skip-events' = '3', '{option}.skip-rows' = '1'"), "", rows[2])
        self.expect(self.watch("id INT", f", 'scan.startup.mode' = 'specific-offset', '{option}.gtid-set' = '{gtids}'"), "", *rows)
        self.expect(self.watch("id INT", f", 'scan.startup.mode' = 'timestamp', 'scan.startup.timestamp-millis' = '{now}999'"), "", *rows)
        self.purge_log()
        self.expect(self.watch("id INT", ", 'scan.startup.mode' = 'earliest-offset'"), "", *rows)

    def test_latest_offset_has_only_later_changes_with_their_metadata(self):
        columns = "id INT PRIMARY KEY NOT ENFORCED, kind STRING METADATA FROM 'row_kind', op_ts TIMESTAMP_LTZ(3) METADATA"
        job = self.watch(columns, ", 'scan.startup.mode' = 'latest-offset', 'scan.read-changelog-as-append-only.enabled' = 'true'")
        self.wait_for(job, lambda: self.server.run("SET timestamp = 60; UPDATE t SET s = UUID()") or rows_printed_by(job), "a change")
        self.assertEqual(self.next_rows(job, 2)[:2], ["+I[0, -U, 1970-01-01T00:01:00Z]", "+I[0, +U, 1970-01-01T00:01:00Z]"])

    def test_tables_share_a_connection_and_an_added_one_is_copied(self):
        def copy(name):
            sink = f"CREATE TABLE {name}_out (id INT) WITH ('connector' = 'print'); INSERT INTO {name}_out SELECT * FROM {name};"
            return self.table("id INT", f", 'server-id' = '{ord(name)}'", name) + sink

        self.script = copy("t")
        self.stop(self.start_job())
        self.server.run("CREATE TABLE u (id INT PRIMARY KEY); INSERT INTO u VALUES (7); CREATE TABLE v LIKE u")
        job = self.resume(copy("u") + copy("t") + copy("v"))
        self.expect(job, "", "+I[7]")
        self.expect(job, "DELETE FROM t", "-D[0]")
        readers = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'"
        self.wait_for(job, lambda: self.server.run(readers) == ["1"], "one connection")

    def test_python_reads_a_table(self):
        options = self.server.capture_options("t").replace(" = ", ": ") + ", 'scan.startup.mode': 'snapshot'"
        program = f"""import weir
weir.run(weir.source("in", weir.Table({{{options}}}, id=int)).sink("out", weir.Table({{"connector": "print"}}, id=int)))"""
        printed = subprocess.check_output([sys.executable, "-c", program], env=self.environment | python_environment(WEIR), text=True)
        self.assertIn("+I[0]", printed)

    def test_mistakes_are_named(self):
        self.expect_failure(self.follow(self.table("id INT", name="nosuch") + "SELECT * FROM nosuch;"), "has no table 'nosuch'")
        self.refused(self.script.replace("'t'", "'t('"), "is not a regular expression")
        for more, message in {
            "'scan.startup.mode' = 'specific-offset'": "needs 'scan.startup.specific-offset.gtid-set'",
            "'server-time-zone' = 'Mars'": "must be a time zone",
            "'debezium.skipped.operations' = 'd'": "debezium.skipped.operations",
        }.items():
            self.refused(self.table("id INT", ", " + more) + "SELECT * FROM t;", message)
        self.set_global("binlog_format", "MIXED")
        self.expect_failure(self.watch("id INT"), "needs binlog_format = ROW")


class Positions(OneTableTest):
    def reset_log(self):
        readers = "SELECT ID FROM information_schema.PROCESSLIST WHERE COMMAND LIKE 'Binlog Dump%'"
        self.wait_until(lambda: not self.server.run(readers), "the end of the readers")
        self.server.run("RESET MASTER" if self.server.version in ("mariadb", "8.0") else "RESET BINARY LOGS AND GTIDS")

    def check_lost_positions(self):
        self.stop(self.start_job())
        self.server.run("DELETE FROM t; FLUSH BINARY LOGS")
        self.purge_log()
        self.expect_failure(self.resume(self.script), "cannot continue", "has dropped records that were not read")
        self.reset_log()
        self.expect_failure(self.resume(self.script), "cannot continue", "has gone back")

    def test_a_purged_or_reset_log_fails_the_job(self):
        self.check_lost_positions()

    def test_a_purged_or_reset_log_without_gtids_fails_the_job(self):
        self.only_on("MySQL")
        self.without_gtids()
        self.check_lost_positions()

    def test_a_position_gets_gtids_when_the_server_does(self):
        self.only_on("MySQL")
        self.without_gtids()
        start = self.start_here()
        self.server.run("UPDATE t SET s = 'has no GTID'")
        self.stop(self.start_job())
        self.set_global("enforce_gtid_consistency", "ON")
        for mode in ("OFF_PERMISSIVE", "ON_PERMISSIVE", "ON"):
            self.set_global("gtid_mode", mode)
        for number in (2, 3, 4):
            job = self.resume(self.script)
            self.expect(job, f"INSERT INTO t VALUES ({number}, '')", f"+I[{number}]")
            self.stop(job)
        self.expect_failure(self.watch("id INT", start), "set gtid_mode = ON_PERMISSIVE")

    def test_a_lag_near_the_retention_is_reported(self):
        self.set_global("binlog_expire_logs_seconds", 86400)
        start = self.start_here()
        self.server.run(f"SET timestamp = 60; INSERT INTO t SELECT i + 1, REPEAT('x', 400) FROM {numbers(4)}; DELETE FROM t WHERE id = 0")
        job = self.watch("s STRING", start + ", 'scan.rate-limit.records-per-second' = '10'")
        self.expect_warning(job, "raise binlog_expire_logs_seconds")

    def test_the_job_survives_a_crash_and_fails_over_with_tls(self):
        self.server.run("DROP TABLE t")
        self.reset_log()
        replica = MySql(tls=True)
        self.addCleanup(replica.kill)
        change, word, more = (
            ("MASTER", "MASTER", "MASTER_USE_GTID = slave_pos, MASTER_SSL = 0")
            if replica.is_mariadb
            else ("REPLICATION SOURCE", "SOURCE", "SOURCE_AUTO_POSITION = 1, GET_SOURCE_PUBLIC_KEY = 1")
        )
        replica.run(f"""SET GLOBAL read_only = ON; CHANGE {change} TO {word}_HOST = '127.0.0.1', {word}_PORT = {self.server.port},
                        {word}_USER = 'weir', {word}_PASSWORD = '{PASSWORD}', {more}""")
        self.server.run("CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (0)")
        self.script = self.script.replace("'127.0.0.1'", f"'127.0.0.1, 127.0.0.1:{replica.port}'")
        job = self.start_job()
        self.server.kill()
        self.addCleanup(self.server.restart)
        self.expect_warning(job, "is a replica that is behind the job")
        self.server.restart()
        self.expect(job, "INSERT INTO t VALUES (1)", "+I[1]")
        replica.run("START REPLICA")
        self.wait_until(lambda: replica.attempt("SELECT COUNT(*) FROM t").stdout == "2\n", "replication")
        self.server.kill()
        primary, self.server = self.server, replica
        self.expect(job, "STOP REPLICA; SET GLOBAL read_only = OFF; INSERT INTO t VALUES (2)", "+I[2]")
        self.assertIn("failing over to", printed_by(job))
        self.stop(job)
        primary.restart()
        job = self.resume(self.script)  # the first host is back, but lacks the last transaction
        self.expect(job, "DELETE FROM t WHERE id = 2", "-D[2]")
        self.stop(job)

        replica.run(
            "CREATE USER secure IDENTIFIED BY 'open sesame' REQUIRE SSL;"
            "GRANT SELECT, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO secure"
        )
        verified = ", 'jdbc.properties.sslMode' = 'VERIFY_CA'"
        self.expect_failure(self.watch("id INT", verified), "certificate")
        script = self.table("id INT", f"{verified}, 'jdbc.properties.sslCa' = '{replica.certificate}'").replace("'weir'", "'secure'")
        self.expect(self.resume(script + "SELECT * FROM t;"), "INSERT INTO t VALUES (3)", "+I[3]")


if __name__ == "__main__":
    unittest.main()
