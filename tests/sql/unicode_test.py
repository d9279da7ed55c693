"""Every string function that Weir has must be called in cases/unicode, whose rows Flink wrote."""

import re
import unittest
from pathlib import Path

from run import CASES

FUNCTIONS = Path(__file__).resolve().parents[2] / "operators/rows/functions"
FAMILIES = ["text", "text_search", "pattern", "encoding", "json"]
NOT_COMPARED = {
    "BIN": "takes no text",
    "INET_NTOA": "takes no text",
    "UUID": "takes no text",
    "ILIKE": "Flink lacks it; it is LIKE of LOWER",
    "COM.GITHUB.NEXMARK.FLINK.UDF.COUNTCHAR": "a function of the Nexmark benchmark, which Flink lacks",
}


def functions_of(family):
    """The names in the table at the end of the family's source file."""
    table = (FUNCTIONS / f"{family}_functions.cpp").read_text("utf-8").partition("std::array kFunctions{")[2]
    return set(re.findall(r'(?m)^    [\w<>]+[({](?:\.name = )?"([^"]+)"', table))


class Coverage(unittest.TestCase):
    def test_every_string_function_is_compared_with_flink(self):
        scripts = [rows.with_suffix(".sql").read_text("utf-8") for rows in (CASES / "unicode").glob("*.rows")]
        calls = re.sub(r"--.*", "", "\n".join(scripts))
        for family in FAMILIES:
            with self.subTest(family):
                names = functions_of(family)
                self.assertTrue(names)
                self.assertEqual(
                    {name for name in names - NOT_COMPARED.keys() if not re.search(rf"[ (]{re.escape(name)}[ (]", calls)}, set()
                )


if __name__ == "__main__":
    unittest.main()
