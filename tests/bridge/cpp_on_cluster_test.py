#!/usr/bin/env python3
"""Bundles with SQL, and scripts with C++ functions, on a cluster and before an upgrade of Weir."""

import re
import shutil
import subprocess
import unittest
from pathlib import Path

from nodes import free_port
from programs import BUILD, ProgramTest
from shop import TABLES

ROOT = Path(__file__).resolve().parents[2]
BUNDLE = BUILD / "lib/jobs/sql_ledger.so"
LIBRARY = BUILD / "lib/functions/price_functions.so"
VWAP = "CREATE FUNCTION vwap AS 'vwap' LANGUAGE CPP USING ARTIFACT 'prices.so';"


def of_earlier_release(code):
    return re.sub(rb"(JOB-BUNDLE0\.)\d\d", rb"\g<1>10", code)


def view_with_factor(factor):
    return f"""after=CREATE MATERIALIZED VIEW sums AS
        SELECT shop, SUM(qty * factor) AS qty
        FROM seen JOIN (VALUES (0, {factor}), (1, 1)) AS v (odd, factor) ON MOD(qty, 2) = odd GROUP BY shop"""


class CppOnCluster(ProgramTest):
    def sell_and_wait(self):
        self.sell()
        wanted = sorted([shop, str(qty)] for shop, qty in self.qty.items())
        self.wait_until(lambda: sorted(self.queried_rows("SELECT * FROM sums") or []) == wanted, "the sums")

    def test_a_bundle_serves_a_view_and_its_edits_need_consent(self):
        self.start_nodes(2)
        submit = ["submit", BUNDLE, "--parallelism", "3", "--set", "before=" + TABLES.format(folder=self.folder), "--set"]
        self.weir(*submit, view_with_factor(1))
        self.sell_and_wait()
        self.weir("rescale", "sql_ledger", "4")
        self.assertIn("sums/", self.weir("upgrade", "sql_ledger", BUNDLE, "--set", view_with_factor(2), status=1))
        self.weir("upgrade", "sql_ledger", BUNDLE, "--set", view_with_factor(1) + " -- the same")
        self.sell_and_wait()
        self.weir("savepoint", "sql_ledger", self.folder / "saved", "--wait")
        self.assertIn("sums/", self.weir(*submit, view_with_factor(2), "--from-savepoint", self.folder / "saved", status=2))
        self.weir(*submit, view_with_factor(1), "--from-savepoint", self.folder / "saved")
        self.sell_and_wait()

    def test_a_library_travels_with_its_script_and_is_named_before_an_upgrade(self):
        self.start_nodes(1)
        shutil.copy(LIBRARY, self.folder / "prices.so")
        view = "CREATE MATERIALIZED VIEW sums AS SELECT shop, CAST(ROUND(vwap(qty, 1) * COUNT(*)) AS INT) FROM sales GROUP BY shop;"
        self.weir("submit", self.script("means.sql", VWAP + view))
        (self.folder / "prices.so").unlink()
        self.sell_and_wait()
        self.weir("rescale", "means", "2")
        self.sell_and_wait()

        self.assertIn("can run all bundles", self.weir("node", "--data", "n0", "--check-bundles"))
        (self.folder / "old/bundles").mkdir(parents=True)
        for bundle in (BUNDLE, *self.folder.glob("n0/bundles/*.so")):
            (self.folder / "old/bundles" / bundle.name).write_bytes(of_earlier_release(bundle.read_bytes()))
        listed = self.weir("node", "--data", "old", "--check-bundles", status=1)
        self.assertEqual(sorted(re.findall(r"^(\w+) +0\.10\.", listed, re.MULTILINE)), ["means", "sql_ledger"])
        refused = self.upgrade_package("0.11.0")
        self.assertEqual((refused.returncode, refused.stderr.count("built for 0.10.")), (1, 2), refused.stderr)
        self.assertEqual(self.upgrade_package("0.10.9").returncode, 0)
        self.assertEqual(self.upgrade_package("0.11.0", WEIR_BUNDLES_REBUILT="yes").returncode, 0)

    def upgrade_package(self, version, **variables):
        (self.folder / "weir.toml").write_text(f'data = "{self.folder}/old"\n')
        environment = {"PATH": f"{BUILD}/bin:/usr/bin:/bin", "WEIR_NODE_CONFIG": self.folder / "weir.toml", **variables}
        return subprocess.run(
            [ROOT / "deploy/debian/preinst", "upgrade", "0.10.0", version], env=environment, capture_output=True, text=True, check=False
        )

    def test_a_wrong_library_is_refused(self):
        for contents, message in (
            (b"text", "not a library of SQL functions"),
            (of_earlier_release(LIBRARY.read_bytes()), "built for Weir 0.10"),
        ):
            (self.folder / "prices.so").write_bytes(contents)
            self.assertIn(message, self.weir("sql", "-e", VWAP + "SELECT vwap(1, 1)", status=2))

    def test_the_cluster_of_the_readme(self):
        (commands,) = (block for block in re.findall(r"```sh\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL) if "--join" in block)
        ports = {documented: str(free_port()) for documented in ("7070", "7071", "7080", "7081")}
        http = "127.0.0.1:" + ports["7071"]
        self.environment |= {
            "WEIR_NODE": http,
            "WEIR_NODE_HTTP": http,
            "WEIR_NODE_LISTEN": "127.0.0.1:" + ports["7070"],
            "WEIR_NODE_SLOTS": "2",
        }
        (self.folder / "build-quick").symlink_to(BUILD)
        for line in re.sub(r"70[78][01]", lambda documented: ports[documented[0]], commands).splitlines():
            words = line.partition("#")[0].split()[1:]
            if words[-1] == "&":
                self.wait_for(self.start(*words[:-1]), lambda: self.nodes_up() == len(self.started), "the node")
            else:
                self.weir(*words)
        self.assertEqual(self.job("monitoring")["parallelism"], 4)


if __name__ == "__main__":
    unittest.main()
