#!/usr/bin/env python3
"""Functions from a jar give the rows that Flink gave, keep their state, and fail with clear messages."""

import functools
import json
import os
import signal
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

from harness import WEIR, printed_by
from run import SECONDS
from shop import STATE
from udf_cases import LIBRARIES, QUICK_JVM, RESUME, FunctionTest, build_jar, java_declarations

SUMS = """
CREATE FUNCTION total AS 'Total' USING JAR 'total.jar';
INSERT INTO totals SELECT shop, total(qty), COUNT(*) FROM sales WHERE qty > 0 GROUP BY shop;"""
TOTAL = """
import org.apache.flink.table.functions.*;

@SuppressWarnings("serial")
public class Total extends AggregateFunction<Integer, Total.Sum> {
  public static class Sum { public int value; FIELDS }
  private transient org.apache.flink.metrics.Counter rows;
  public void open(FunctionContext context) { rows = context.getMetricGroup().counter("rows"); }
  public void close() { org.apache.logging.log4j.LogManager.getLogger(Total.class).info("total is closed"); }
  static { org.apache.log4j.Logger.getLogger(Total.class).info("loaded: " + new String("größe".getBytes())); }
  public Sum createAccumulator() { return new Sum(); }
  public void accumulate(Sum sum, Integer x) { rows.inc(); sum.value += FACTOR * x; }
  public Integer getValue(Sum sum) { return sum.value; }
}"""

THIRDS = """
import java.math.BigDecimal;
import java.time.*;
import org.apache.flink.table.annotation.*;
import org.apache.flink.table.api.dataview.*;
import org.apache.flink.table.data.*;
import org.apache.flink.table.functions.*;

@SuppressWarnings("serial")
public class Thirds extends AggregateFunction<String, Thirds.Sum> {
  public static class Sum {
    public @DataTypeHint("DECIMAL(3, 1)") BigDecimal small = BigDecimal.ZERO;
    public @DataTypeHint("DECIMAL(3, 1)") BigDecimal large = BigDecimal.ZERO;
    public @DataTypeHint(defaultDecimalPrecision = 3, defaultDecimalScale = 1) ListView<BigDecimal> view = new ListView<>();
    public @DataTypeHint("TIMESTAMP(3)") LocalDateTime at = LocalDateTime.of(2020, 1, 1, 0, 0, 0, 7);
    public LocalTime time = LocalTime.ofNanoOfDay(8);
    public @DataTypeHint(value = "ROW<d DECIMAL(3, 1)>", bridgedTo = RowData.class) RowData row =
        GenericRowData.of(DecimalData.fromUnscaledLong(15, 3, 1));
  }
  public Sum createAccumulator() { return new Sum(); }
  public void accumulate(Sum sum, Integer x) throws Exception {
    sum.small = sum.small.add(new BigDecimal("0.333"));
    sum.large = sum.large.add(BigDecimal.valueOf(x));
    sum.view.add(sum.small);
  }
  public void merge(Sum sum, Iterable<Sum> others) throws Exception {
    for (Sum other : others) {
      sum.small = sum.small.add(other.small);
      sum.large = sum.large.add(other.large);
      sum.view.addAll(other.view.getList());
      sum.at = other.at; sum.time = other.time; sum.row = other.row;
    }
  }
  public String getValue(Sum sum) {
    return String.format("%s %s %s %d %d %s", sum.small, sum.large, sum.view.getList(), sum.at.getNano(), sum.time.getNano(),
        sum.row.getDecimal(0, 3, 1));
  }
}"""

BOXES = """
import org.apache.flink.table.annotation.DataTypeHint;
import org.apache.flink.table.functions.ScalarFunction;

@SuppressWarnings("serial")
public class Boxes extends ScalarFunction {
  public static class Box { int value; int OTHER; }
  public @DataTypeHint(value = "RAW", bridgedTo = Box.class) Box eval(Integer x) { Box box = new Box(); box.value = x; return box; }
  public int eval(@DataTypeHint(value = "RAW", bridgedTo = Box.class) Box box, String shop) { return box.value; }
}"""

LATE = """
@SuppressWarnings("serial")
public class Late extends org.apache.flink.table.functions.TableFunction<Integer> {
  private int held;
  public void eval(Integer x) { if (x > 1) held = x; else collect(x); }
  public void finish() { System.err.println("finished with " + held); if (held > 0) collect(held); }
}"""


def jar_of(name, text):
    with tempfile.TemporaryDirectory() as folder:
        source = Path(folder, f"{name}.java")
        source.write_text(text)
        return build_jar(Path(folder, "one.jar"), [source]).read_bytes()


@functools.cache
def total_jar(factor, fields):
    return jar_of("Total", TOTAL.replace("FACTOR", str(factor)).replace("FIELDS", fields))


@functools.cache
def class_archive():
    """Records the classes that a call loads. A JVM that maps this archive starts faster, and one that cannot ignores it."""
    folder = Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
    (folder / "total.jar").write_bytes(total_jar(1, ""))
    script = "CREATE FUNCTION total AS 'Total' USING JAR 'total.jar'; SELECT total(x) FROM (VALUES 1) AS t(x)"
    environment = {**os.environ, "WEIR_JAVA_OPTIONS": f"{QUICK_JVM} -XX:ArchiveClassesAtExit=classes.jsa"}
    subprocess.run([WEIR, "sql", "-e", script], cwd=folder, env=environment, capture_output=True, timeout=SECONDS, check=False)
    return folder / "classes.jsa"


class JavaTest(FunctionTest):
    def setUp(self):
        super().setUp()
        if class_archive().exists():
            self.environment["WEIR_JAVA_OPTIONS"] += f" -XX:SharedArchiveFile={class_archive()}"


class FromOneJar(JavaTest):
    @classmethod
    def setUpClass(cls):
        cls.jar = build_jar(Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "functions.jar")
        cls.declarations = java_declarations(cls.jar)

    def test_types_are_inferred_and_converted_as_in_flink_through_kills(self):
        self.check_case_with_kills("signatures", "overloads")

    def test_batch_mode_gives_flinks_rows(self):
        self.check_case("batch", 3)

    def test_every_operator_gives_flinks_rows_through_kills_and_rescales(self):
        self.check_case_with_kills("common", "so_far")

    def test_a_function_is_opened_called_for_each_row_and_closed(self):
        said = self.query("SELECT greet(x), ticket() FROM (VALUES 'a', 'b') AS t(x); EXPLAIN SELECT ticket(); SHOW JARS;")
        for part in "+I[none a, 1]\n+I[none b, 2]", "closed after 2 calls", "depends on functions (ticket)", str(self.jar):
            self.assertIn(part, said)

    def test_the_check_reports_every_wrong_call(self):
        errors = {
            "SELECT shout(1)": "do not match shout(",
            "SELECT upto(1)": "upto is a table function",
            "SELECT * FROM TABLE(shout('a'))": "shout is a scalar function",
            "SELECT 1 FROM (VALUES 1) WHERE spread(1) > 0": "SPREAD",
            "SELECT padded(wort => 'a')": "did you mean 'word'",
            "CREATE FUNCTION a AS 'example.Absent'; SELECT a()": f"there is no class 'example.Absent' in {self.jar}",
            "CREATE FUNCTION b AS 'example.Scalars'; SELECT b()": "does not extend ScalarFunction",
            "CREATE FUNCTION c AS 'C' USING JAR 'absent.jar'; SELECT c()": "cannot read absent.jar: No such file",
            "DROP FUNCTION twice; SELECT twice(1)": "has no function twice",
            f"REMOVE JAR '{self.jar}'; SELECT gross(1)": "name its jar with ADD JAR",
        }
        said = self.weir("sql", "--check", "-e", self.declarations + ";\n".join(errors), status=1)
        for message in (*errors.values(), f"{len(errors)} errors"):
            self.assertIn(message, said)

    def test_failures_name_their_cause(self):
        for call, message in {
            "inverse(x)": r"inverse: Java threw an exception for the arguments \[0\]:\s+java.lang.ArithmeticException.*\s+at example",
            "halt(NULLIF(x, 0))": "argument 1 is NULL, but its parameter is INT NOT NULL",
            "halt(x)": "the Java process ended during a call of the function halt",
        }.items():
            self.assertRegex(self.query(f"SELECT {call} FROM (VALUES 0) AS t(x)", status=1), message)

    def test_asynchronous_calls_have_limited_retries_and_a_timeout(self):
        said = self.query("SET 'table.exec.async-scalar.max-attempts' = '1'; SELECT flaky(7, 2)", status=1)
        self.assertRegex(said, r"arguments \[7, 2\]:\s+java.lang.IllegalStateException: attempt 2")
        said = self.query("SET 'table.exec.async-scalar.timeout' = '10 ms'; SELECT flaky(7, -1)", status=1)
        self.assertIn("no result within 'table.exec.async-scalar.timeout'", said)
        said = self.query("SET 'table.exec.async-scalar.buffer-capacity' = '0'; SELECT flaky(7, 0)", status=2)
        self.assertIn("'table.exec.async-scalar.buffer-capacity' must be", said)

    def test_only_a_call_needs_java(self):
        self.environment["JAVA_HOME"] = str(self.folder)
        self.assertIn("+I[1]", self.query("ADD JAR 'connector.jar'; SELECT 1"))
        self.assertIn("need a Java runtime of version 17", self.query("SELECT shout('a')", status=2))

    def test_pipeline_jars_may_name_missing_connectors(self):
        self.declarations = f"CREATE FUNCTION f AS 'example.Scalars$Twice'; SET 'pipeline.jars' = 'file:///kafka.jar;{self.jar.as_uri()}';"
        self.assertIn("+I[42]", self.query("SELECT f(21)"))


class OwnJars(JavaTest):
    def declare(self, name, text):
        (self.folder / "one.jar").write_bytes(jar_of(name, text))
        self.declarations = f"CREATE FUNCTION {name} AS '{name}' USING JAR 'one.jar';"

    def test_a_serialized_accumulator_keeps_more_digits_than_it_declares(self):
        self.declare("Thirds", THIRDS)
        said = self.query("""
            CREATE TABLE t (x INT, ts AS TIMESTAMP '2020-01-01 00:00:00.000' + x * INTERVAL '0.001' SECOND, WATERMARK FOR ts AS ts)
            WITH ('connector' = 'datagen', 'fields.x.kind' = 'sequence', 'fields.x.start' = '500', 'fields.x.end' = '501');
            SELECT thirds(x) FROM TABLE(HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '0.001' SECOND, INTERVAL '0.002' SECOND))
            GROUP BY window_start, window_end""")  # a window merges serialized copies of its slices
        self.assertIn("[0.666 1001 [0.333, 0.333] 7 8 1.5]", said)

    def test_finish_is_called_and_fails_the_job_if_it_emits_rows(self):
        self.declare("Late", LATE)
        query = "SELECT y FROM (VALUES 0, {}) AS t(x), LATERAL TABLE(late(x)) AS l(y)"
        self.assertIn("finished with 0", self.query(query.format(1)))
        self.assertIn("finish() has emitted rows", self.query(query.format(2), status=1))

    def test_a_join_refuses_other_fields_in_a_raw_class(self):
        self.declare("Boxes", BOXES.replace("OTHER", "weight"))
        query = """INSERT INTO totals SELECT s.shop, SUM(boxes(box, d.shop)), COUNT(*)
            FROM (SELECT shop, boxes(qty) AS box FROM sales WHERE qty > 0) s JOIN (SELECT DISTINCT shop FROM sales) d ON s.shop = d.shop
            GROUP BY s.shop;"""
        for _ in range(2):
            job = self.start("sql", self.script("totals.sql", self.declarations + query), *RESUME)
            self.sell()
            self.wait_for_totals()
            job.terminate()
            job.wait(SECONDS)
        self.declare("Boxes", BOXES.replace("OTHER", "amount"))  # the fields are serialized in the order of their names
        self.assertRegex(self.weir("sql", "totals.sql", *RESUME, status=2), r"(?s)class RAW:Boxes\$Box.*amount int.*--accept 'totals/")


class ChangingJar(JavaTest):
    def build(self, factor=1, fields=""):
        (self.folder / "total.jar").write_bytes(total_jar(factor, fields))

    def step(self, factor=1):
        before = self.qty.copy()
        self.sell()
        self.qty.update({shop: (factor - 1) * added for shop, added in (self.qty - before).items()})
        self.wait_for_totals()

    def test_the_jar_travels_with_the_job_on_a_cluster(self):
        self.start_nodes(2)
        self.build()
        self.weir("submit", self.script("totals.sql", SUMS), "--parallelism", "3")
        (self.folder / "total.jar").unlink()
        self.step()
        self.wait_until(lambda: "udf_total_rows" in json.dumps(self.job("totals")), "the function's metric")
        os.kill(next(process for node in self.nodes for process in jvms_below(node.pid)), signal.SIGKILL)
        self.step()

        self.build(factor=2)
        self.weir("upgrade", "totals", "totals.sql")
        self.step(factor=2)
        saved = str(self.folder / "saved")
        self.weir("savepoint", "totals", saved, "--wait")
        self.weir("submit", "totals.sql", "--from-savepoint", saved, "--parallelism", "1")
        self.step(factor=2)

        self.build(fields="public long added;")
        self.assertIn("sink 'totals' is backfilled", self.weir("upgrade", "totals", "totals.sql", "--backfill=on"))

    def test_a_node_caches_signatures_by_the_contents_of_the_jar(self):
        self.environment["WEIR_JAVA_OPTIONS"] += f" -Xlog:gc:file={self.folder}/jvm-%p.log"
        self.start_nodes(1, "--node-timeout", "2min", "--worker-hang-timeout", "2min")  # a restart would add a JVM
        self.build()
        self.weir("submit", self.script("totals.sql", SUMS), "--parallelism", "1")
        self.step()
        entries = list(self.folder.glob("n0/signature-cache/*"))
        self.assertTrue(entries)
        for entry in entries:
            entry.write_text("damaged")
        before = set(self.folder.glob("jvm-*.log"))
        self.build(fields="public long added;")
        self.assertIn("`added` BIGINT", self.weir("upgrade", "totals", "totals.sql", "--dry-run", "--backfill=off", status=None))
        self.assertEqual(len(set(self.folder.glob("jvm-*.log")) - before), 3, "one JVM for the command, and one on the node for each jar")

    def post(self, path, **body):
        url = f"http://{self.environment['WEIR_NODE']}/api/v1/{path}"
        request = urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
        with urllib.request.urlopen(request, timeout=SECONDS) as response:
            return json.load(response)

    def test_a_script_that_is_sent_over_http_takes_its_jar_from_the_node(self):
        self.start_nodes(1)
        self.build()
        script = self.folder / self.script("totals.sql", SUMS.replace("total.jar", str(self.folder / "total.jar")))
        packed = self.post("sql/bundles", script=script.read_text(), name="totals")
        self.assertEqual(packed["errors"], [])
        (self.folder / "total.jar").unlink()
        self.post("jobs", bundle=packed["jobs"][0]["bundle"], parallelism=1)
        self.step()

    def test_a_stopped_job_closes_its_function_and_refuses_another_accumulator(self):
        self.build()
        self.environment["LC_ALL"] = "C"
        job = self.start("sql", self.script("totals.sql", SUMS), *RESUME)
        self.step()
        os.kill(next(jvms_below(job.pid)), signal.SIGTERM)
        self.step()
        job.terminate()
        job.wait(SECONDS)
        self.assertIn("total is closed", printed_by(job))
        self.assertIn("loaded: größe", printed_by(job))
        self.assertNotIn("process ended", printed_by(job))
        self.build(fields="public long added;")
        self.assertRegex(self.weir("sql", "totals.sql", *RESUME, status=2), f"(?s)`added` BIGINT.*--accept '{STATE}'")


def jvms_below(process):
    for file in Path(f"/proc/{process}/task").glob("*/children"):
        for child in map(int, file.read_text().split()):
            yield from [child] if Path(f"/proc/{child}/comm").read_text() == "java\n" else jvms_below(child)


if __name__ == "__main__":
    if not (LIBRARIES / "weir-host.jar").exists():
        raise unittest.SkipTest("this build has no Java functions")
    unittest.main()
