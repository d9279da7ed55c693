#!/usr/bin/env python3
"""Programs tell errors apart by their code: no source searches a message for a phrase, and the manual lists every code."""

import re
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SOURCES = {
    str(path.relative_to(ROOT)): path.read_text()
    for folder in ("connectors", "operators", "runtime", "state")
    for path in sorted((ROOT / folder).rglob("*"))
    if path.suffix in (".cpp", ".hpp", ".py", ".js")
}

# This is a heuristic. It recognizes a message by the name of its variable.
MESSAGE = r"(?:message|what(?=\()|error|failure|reason|why|note|note\.text|notice|warning|sentence|refusal|problem)_?(?:\(\)\)?)?"
SEARCHES = re.compile(
    rf"""\b{MESSAGE}(?:\.|->)(?:r?find|starts_?[wW]ith|ends_?[wW]ith|includes|indexOf|match|matchAll)\((?!'\\?.'[,)])
       | \b{MESSAGE}\ [!=]==?\ ["'][^"']*\ [^"']*["']
       | ["']\ (?:not\ )?in\ (?:str\({MESSAGE}\)|{MESSAGE}\b)
       | \bre\.\w+\(.*\bstr\({MESSAGE}\)
       | /\.(?:test|exec)\((?:\w+\.)?{MESSAGE}\)""",
    re.VERBOSE,
)
CANDIDATE = re.compile(MESSAGE)  # much faster than SEARCHES
ADAPTER = "runtime/wire/legacy/"
ALLOWED = {  # the number of searches in each file
    # The messages of other software, which has no code for these cases.
    "connectors/elasticsearch/responses.cpp": 4,
    "connectors/kafka/client.cpp": 5,
    "connectors/lake/catalog/rest_authenticator.cpp": 2,
    "connectors/mysql/capture/capture.cpp": 1,
    "connectors/mysql/writing/table_writer.cpp": 4,
    "connectors/postgres/database/database_capture.cpp": 1,
    "connectors/redis/connection.cpp": 3,
    "operators/models/onnx_session.cpp": 2,
    "operators/models/xgboost_model.cpp": 2,
    "runtime/coordination/diagnosis/outage_causes.cpp": 1,
    # The payload of a record.
    "connectors/rows/builtin/socket_table.cpp": 1,
    "connectors/rows/formats/changelog_formats.cpp": 1,
    # These shorten a message or recognize a repetition. They look for a position, a path or a name, and not for wording.
    "connectors/formats/message_format.cpp": 1,
    "connectors/kafka/partition_reader.cpp": 1,
    "connectors/registry/json_schema.cpp": 1,
    "connectors/rows/formats/row_faults.cpp": 1,
    "runtime/cli/job_commands.cpp": 1,
    "runtime/coordination/job/restart_policy.hpp": 2,
    "runtime/dashboard/cluster/job.js": 1,
    "runtime/sql/check/table_problems.cpp": 1,
}


def count_searches(source: str) -> int:
    return sum(len(SEARCHES.findall(line)) for line in filter(CANDIDATE.search, source.splitlines()))


class ErrorCodes(unittest.TestCase):
    def test_only_the_adapter_for_older_releases_searches_messages(self) -> None:
        found = {name: count_searches(text) for name, text in SOURCES.items() if not name.startswith(ADAPTER)}
        self.maxDiff = None
        self.assertEqual({name: count for name, count in found.items() if count}, ALLOWED, "give the error a code (error_codes.hpp)")

    def test_the_check_recognizes_searches(self) -> None:
        for line in (
            'std::string_view(what()).find(" has failed")',
            'error.message().starts_with("the catalog")',
            "failure->ends_with(kTryAgain)",
            'error.message == "the disk is full"',
            'if "updating" not in str(error):',
            're.sub(" at ", " near ", str(failure))',
            "note.includes('is not known')",
            "/is full/.test(error.message)",
        ):
            self.assertRegex(line, SEARCHES)

    def test_codes_are_unique_and_documented(self) -> None:
        codes = [code for text in SOURCES.values() for code in re.findall(r'constexpr ErrorCode \w+\{"(\w+)"\}', text)]
        page = (ROOT / "deploy/manual/operations/errors.md").read_text()
        self.assertCountEqual(codes, re.findall(r"^\| `(\w+)` \|", page.partition("\n## Codes\n")[2], re.MULTILINE))


if __name__ == "__main__":
    unittest.main()
