#!/usr/bin/env python3
"""A replication slot that several tables share, on a cluster and from Python."""

import re
import subprocess
import sys
import unittest

import postgres_slots_test as fast
from harness import WEIR
from nodes import ClusterTest
from postgres_slots_test import create, declare, slots
from run import SECONDS
from servers import ScriptTest
from wheels import python_environment


def setUpModule():
    fast.setUpModule()


class SharedSlot(ScriptTest, ClusterTest):
    def copying(self, *names):
        appends = ", 'scan.read-changelog-as-append-only.enabled' = 'true'"
        text = "SET 'execution.checkpointing.interval' = '200ms';"
        for name in names:
            text += declare(name, None, appends)
            text += f"CREATE TABLE to_{name} (line STRING) WITH ({fast.database.options('lines')});"
        text += "".join(f"INSERT INTO to_{name} SELECT '{name}' || CAST(id AS STRING) FROM {name};" for name in names)
        (self.folder / "job.sql").write_text(text)
        return "job.sql"

    def expect(self, lines):
        self.wait_until(lambda: fast.database.run("SELECT line FROM lines ORDER BY 1") == lines.split(), lines)

    def test_a_running_job_gains_and_loses_tables(self):
        create("a", "b", "c")
        fast.database.run("CREATE TABLE lines (line text)")
        self.start_nodes(2)
        self.weir("submit", self.copying("a", "b"), "--parallelism=2")
        self.expect("a1 b1")
        self.weir("pause", "job", "a")
        self.assertIn("paused", self.weir("jobs"))
        self.weir("resume", "job", "a")
        self.weir("upgrade", "job", self.copying("c", "b", "a"), "--probation=0s")
        fast.database.run("INSERT INTO a VALUES (2)")
        self.weir("rescale", "job", "3")
        self.expect("a1 a2 b1 c1")
        self.weir("upgrade", "job", self.copying("b", "c"), "--probation=0s", "--drop-state=a", "--drop-state=to_a")
        fast.database.run("INSERT INTO a VALUES (3); INSERT INTO c VALUES (2)")
        self.expect("a1 a2 b1 c1 c2")
        self.assertEqual(len(slots("weir_auto_")), 1)

    def test_python_tables_share_a_slot(self):
        create("x", "y")
        options = dict(re.findall(r"'(.*?)' = '(.*?)'", fast.database.capture_options("python")))
        options["scan.read-changelog-as-append-only.enabled"] = "true"
        program = f"""import itertools, weir
x, y = (weir.source(name, weir.Table({options} | {{"table-name": name}}, n=int)) for name in "xy")
print([row["n"] for row in itertools.islice(x.union(y).rows(), 2)])"""
        python = python_environment(WEIR)
        printed = subprocess.check_output([sys.executable, "-Bc", program], env=self.environment | python, text=True, timeout=SECONDS)
        self.assertEqual(printed, "[10, 10]\n")


if __name__ == "__main__":
    unittest.main()
