#!/usr/bin/env python3
"""The functions and queries in udfs/. As a program, it records their rows on Flink:

tests/sql/udf_cases.py "java -jar build/peers/flink-sql/flink-sql.jar" [CASE...]
"""

import re
import shlex
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

import written_rows
from harness import WEIR
from nodes import ClusterTest
from run import CASES, ON_DISK

UDFS = Path(__file__).resolve().parent / "udfs"
LIBRARIES = Path(WEIR).resolve().parent.parent / "lib/weir/java"
SOURCES = sorted(UDFS.glob("example/*.java"))
CLASSES = {name.lower(): f"example.{file.stem}${name}" for file in SOURCES for name in re.findall(r"class (\w+) extends", file.read_text())}
RESUME = ["--state-dir", "state", "--checkpoint-interval", "20ms", "--resume"]
QUICK_JVM = "-XX:TieredStopAtLevel=1"  # these JVMs end before optimized code pays off


def build_jar(jar, sources=SOURCES, libraries=LIBRARIES):
    """The jar has none of Flink's classes."""
    with tempfile.TemporaryDirectory() as classes:
        options = [f"-J{QUICK_JVM}", "-J-XX:+UseSerialGC", "-g", "-encoding", "UTF-8", "-proc:none", "-Xlint:all,-classfile", "-Werror"]
        subprocess.run(["javac", *options, "-cp", f"{libraries}/*", "-d", classes, *sources], check=True)
        with zipfile.ZipFile(jar, "w", zipfile.ZIP_DEFLATED) as archive:
            for file in sorted(Path(classes).rglob("*.class")):
                archive.write(file, file.relative_to(classes))
    return jar


def java_declarations(jar):
    return f"ADD JAR '{jar}';\n" + "".join(f"CREATE FUNCTION {name} AS '{path}';\n" for name, path in CLASSES.items())


def script_of(case, declarations, out):
    mode = "SET 'execution.runtime-mode' = 'batch';\n" if case == "batch" else ""
    sink = rf"CREATE TABLE \1 WITH ('connector' = 'filesystem', 'path' = '{out}/\1', 'format' = 'debezium-json') AS"
    tables = (UDFS / "tables.sql").read_text().replace("${IN}", str(CASES / "in"))
    return mode + declarations + tables + re.sub(r"(?m)^(\w+):", sink, (UDFS / f"{case}.sql").read_text())


class FunctionTest(ClusterTest):
    declarations = ""
    maxDiff = None

    def setUp(self):
        super().setUp()
        self.environment["WEIR_JAVA_OPTIONS"] = QUICK_JVM

    def query(self, text, *options, status=0):
        return self.weir("sql", "-e", self.declarations + text, "--parallelism", "1", "--quiet", *options, status=status)

    def write_case(self, case, settings=""):
        (self.folder / "case.sql").write_text(settings + script_of(case, self.declarations, self.folder / case))
        return "case.sql"

    def assert_flinks_rows(self, case):
        self.assertEqual(written_rows.difference(written_rows.load(UDFS / f"{case}.rows"), written_rows.rows_in(self.folder / case)), "")

    def check_case(self, case, parallelism):
        self.weir("sql", self.write_case(case), "--parallelism", str(parallelism))
        self.assert_flinks_rows(case)

    def check_case_with_kills(self, case, sink):
        """Each kill follows a checkpoint that has committed more rows to the sink."""
        script = self.write_case(case, "SET 'weir.source.rows-per-second' = '8';")
        (self.folder / script).write_text((self.folder / script).read_text().replace("json') AS", "json', 'auto-compaction' = 'true') AS"))
        for options, rows in (["--parallelism", "2"], 5), (["--parallelism", "1", *ON_DISK], 15):
            job = self.start("sql", script, *RESUME, *options)
            self.wait_for(job, lambda rows=rows: written_rows.rows_in(self.folder / case / sink).total() >= rows, "committed rows")
            self.kill(job)
        self.weir("sql", self.write_case(case), *RESUME, "--parallelism", "3")
        self.assert_flinks_rows(case)


def record(flink, *cases):
    cases = cases or ("common", "batch", "signatures")
    with tempfile.TemporaryDirectory() as name:
        scratch = Path(name)
        declarations = java_declarations(build_jar(scratch / "functions.jar"))
        for case in cases:
            (scratch / f"{case}.sql").write_text(script_of(case, declarations, scratch / case))
        done = subprocess.run([*shlex.split(flink), *(scratch / f"{case}.sql" for case in cases)], check=False)
        for case in cases:
            written_rows.record(scratch / case, UDFS / f"{case}.rows")
    return done.returncode


if __name__ == "__main__":
    sys.exit(record(*sys.argv[1:]))
