#!/usr/bin/env python3
"""LANGUAGE PYTHON. The PyFlink functions in udfs/ must give the rows that Flink gave for their Java versions."""

import shutil
import sys
import unittest

from harness import WEIR
from udf_cases import CLASSES, UDFS, FunctionTest
from wheels import python_environment

VALUES = {  # by type: a value in SQL, and how Python shows it
    "BOOLEAN": ("TRUE", "True"),
    "TINYINT": ("-128", "-128"),
    "FLOAT": ("1.5", "1.5"),
    "DECIMAL(38, 2)": ("'-123456789012345678901234567890123456.78'", "Decimal('-123456789012345678901234567890123456.78')"),
    "BYTES": ("x'00ff'", r"b'\x00\xff'"),
    "DATE": ("'1969-01-02'", "datetime.date(1969, 1, 2)"),
    "TIME(3)": ("TIME '01:02:03.5'", "datetime.time(1, 2, 3, 500000)"),
    "TIMESTAMP(6)": ("'1969-12-31 23:59:59.000001'", "datetime.datetime(1969, 12, 31, 23, 59, 59, 1)"),
    "TIMESTAMP_LTZ(3)": ("'2025-06-01 12:00:00'", "datetime.datetime(2025, 6, 1, 12, 0, tzinfo=zoneinfo.ZoneInfo(key='Asia/Tokyo'))"),
    "INTERVAL SECOND": ("INTERVAL '2' SECOND", "datetime.timedelta(seconds=2)"),
    "MAP<STRING, ARRAY<INT>>": ("MAP['ä', ARRAY[1, NULL]]", "{'ä': [1, None]}"),
    "ARRAY<ROW<a INT, b STRING>>": ("ARRAY[ROW(1, '')]", "[Row(a=1, b='')]"),
}
TOTAL = """
from pyflink.table import EnvironmentSettings, TableEnvironment
from sums.steps import step

class Total:
    def create_accumulator(self): return [0]
    def accumulate(self, total, x): total[0] += step(x) * int(open("data/factor").read())
    def get_value(self, total) -> int: return total[0]
"""
CLIENT = """
import asyncio

class Client:
    async def open(self): self.loop, self.attempts = asyncio.get_running_loop(), 0
    async def close(self): print("closed in its loop:", self.loop is asyncio.get_running_loop())
    async def eval(self, failures, seconds) -> int:
        await asyncio.sleep(seconds)
        self.attempts += 1
        if self.attempts <= failures: raise OSError(f"attempt {self.attempts}")
        return self.attempts
"""


def declared(module, *names):
    return "".join(f"CREATE FUNCTION {name} AS '{module}.{name}' LANGUAGE PYTHON;\n" for name in names)


class PythonFunctions(FunctionTest):
    declarations = f"SET 'python.files' = '{UDFS}/flink_functions.py';" + declared("flink_functions", *CLASSES)

    def setUp(self):
        super().setUp()
        self.environment.update(python_environment(WEIR), WEIR_PYTHON=sys.executable)

    def define(self, **functions):
        code = "".join(f"{name} = {function}\n" for name, function in functions.items())
        (self.folder / "own.py").write_text("from pyflink.table.udf import *\nfrom pyflink.table import *\n" + code)
        self.declarations = "SET 'python.files' = 'own.py';" + declared("own", *functions)

    def test_batch_mode_gives_flinks_rows(self):
        self.check_case("batch", 1)

    def test_every_operator_gives_flinks_rows_through_kills_and_rescales(self):
        self.check_case_with_kills("common", "so_far")

    def test_values_of_every_type_make_the_round_trip(self):
        same = {f"same{number}": f"udf(lambda x: x, result_type={type_!r})" for number, type_ in enumerate(VALUES)}
        self.define(shown="udf(repr, result_type=DataTypes.STRING())", **same)
        script = "SET 'table.local-time-zone' = 'Asia/Tokyo';"
        for name, (type_, (value, _)) in zip(same, VALUES.items(), strict=True):
            script += f"SELECT shown({name}(CAST({value} AS {type_}))), shown({name}(CAST(NULL AS {type_})));"
        self.assertEqual(self.query(script).splitlines(), [f"+I[{shown}, None]" for _, shown in VALUES.values()])

    def test_a_function_is_closed_at_the_end(self):
        self.assertIn("closed after 2 calls", self.query("SELECT greet(x) FROM (VALUES 'a', 'b') AS t(x)"))

    def test_an_asynchronous_function_has_hooks_retries_and_a_timeout(self):
        (self.folder / "own.py").write_text(CLIENT)
        self.declarations = "SET 'python.files' = 'own.py';" + declared("own", "Client")
        self.assertCountEqual(self.query("SELECT client(3, 0)").splitlines(), ["+I[4]", "closed in its loop: True"])
        said = self.query("SET 'table.exec.async-scalar.retry-strategy' = 'NO_RETRY'; SELECT client(3, 0)", status=1)
        self.assertRegex(said, r"OSError: attempt 1\s+Arguments: \(3, 0\)")
        said = self.query("SET 'table.exec.async-scalar.timeout' = '10 ms'; SELECT client(0, 1000)", status=1)
        self.assertIn("no result within 'table.exec.async-scalar.timeout'", said)

    def test_mistakes_name_their_cause(self):
        self.define(untyped="lambda: 1", tiny="udf(lambda x: 1000 // x, result_type='TINYINT')", odd="udf(abs, result_type='NUMBR')")
        script = declared("absent", "f") + declared("own", "g") + "SELECT f(); SELECT g(); SELECT untyped(); SELECT tiny(); SELECT odd(1)"
        said = self.query(script, status=2)
        for message in "no module 'absent'", "has no function 'g'", "annotate its return type", "argument: 'x'", "declares the type NUMBR":
            self.assertIn(message, said)
        self.assertIn("its result 1000 is not of the type TINYINT", self.query("SELECT tiny(1)", status=1))
        self.assertRegex(self.query("SELECT tiny(0)", status=1), r"(?s)own.py.*ZeroDivisionError.*Arguments: \(0,\)")

    def test_a_plain_function_runs_without_numpy(self):
        (self.folder / "broken").mkdir()
        (self.folder / "broken/numpy.py").write_text("raise ImportError('numpy is missing')")
        self.environment["PYTHONPATH"] = f"{self.folder}/broken:{self.environment['PYTHONPATH']}"
        self.assertIn("+I[none a]", self.query("SELECT greet('a')"))

    def test_files_directories_and_archives_travel_with_the_job(self):
        code = self.folder / "code"
        for name, text in {"lib/total.py": TOTAL, "zipped/sums/steps.py": "step = abs", "data/factor": "1"}.items():
            (code / name).parent.mkdir(parents=True)
            (code / name).write_text(text)
        shutil.make_archive(code / "sums", "zip", code / "zipped")
        shutil.make_archive(code / "factors", "gztar", code / "data")
        script = """
            SET 'python.files' = 'code/lib/,code/sums.zip'; SET 'python.archives' = 'code/factors.tar.gz#data';
            CREATE FUNCTION total AS 'total.Total' LANGUAGE PYTHON;
            INSERT INTO totals SELECT shop, CAST(total(qty) AS INT), COUNT(*) FROM sales WHERE qty > 0 GROUP BY shop;"""
        self.start_nodes(1)
        self.weir("submit", self.script("totals.sql", script), "--parallelism", "1")
        shutil.rmtree(code)
        self.sell()
        self.wait_for_totals()
        self.weir("rescale", "totals", "2")
        self.sell()
        self.wait_for_totals()


if __name__ == "__main__":
    unittest.main()
