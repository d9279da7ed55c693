#!/usr/bin/env python3
"""Jars that were compiled against Flink 1, and large accumulators."""

import subprocess
import unittest

from udf_cases import LIBRARIES, FunctionTest, build_jar, java_declarations

FLINK_1 = [f"org.apache.flink:flink-{name}:1.20.3" for name in ("table-common", "core", "core-api", "metrics-core", "annotations")]
NUMBERS = """
CREATE TABLE numbers (n BIGINT)
WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '300000',
  'rows-per-second' = '300000');
"""


class JavaFunctions(FunctionTest):
    def test_a_jar_for_flink_1_gives_the_same_rows(self):
        libraries = self.folder / "flink-1"
        for artifact in (*FLINK_1, "org.slf4j:slf4j-api:1.7.36"):
            copy = ["dependency:copy", f"-Dartifact={artifact}", f"-DoutputDirectory={libraries}"]
            subprocess.run(["mvn", "--quiet", "--batch-mode", *copy], cwd=self.folder, check=True)
        self.declarations = java_declarations(build_jar(self.folder / "old.jar", libraries=libraries))
        for case in "common", "signatures":
            self.check_case(case, 1)

    def test_large_and_many_accumulators_agree_with_built_in_aggregates(self):
        self.declarations = java_declarations(build_jar(self.folder / "functions.jar")) + NUMBERS
        for groups, options in (2, []), (50_000, []), (50_000, ["--state", "disk", "--state-memory", "1000000"]):
            with self.subTest(groups=groups, options=options):
                compared = (
                    f"SELECT runnerup(n) = MAX(n) - {groups} AND weightedavg(n, 1) = AVG(n) AS same FROM numbers GROUP BY n % {groups}"
                )
                state = ["--state-dir", f"state-{groups}-{len(options)}", "--checkpoint-interval", "200ms"]
                said = self.query(f"SELECT COUNT(*) FROM ({compared}) WHERE same", *state, *options)
                self.assertEqual(said.splitlines()[-1][2:], f"[{groups}]")


if __name__ == "__main__":
    if not (LIBRARIES / "weir-host.jar").exists():
        raise unittest.SkipTest("this build has no Java functions")
    unittest.main()
