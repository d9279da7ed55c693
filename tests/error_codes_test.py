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
MESSAGE = (
    r"(?:message|what(?=\()|error|failure|reason|why|note|(?:note|event)\.text|change\.what|notice|warning|sentence|refusal|problem"
    r"|advice|fact|hint|obstacle|complaint|undone)_?(?:\(\)\)?)?"
)
SEARCHES = re.compile(
    rf"""\b{MESSAGE}(?:\.|->)(?:r?find|starts_?[wW]ith|ends_?[wW]ith|includes|indexOf|match|matchAll)\((?!'\\n'[,)])
       | \b{MESSAGE}\ [!=]==?\ ["'][^"']*\ [^"']*["']
       | ["']\ (?:not\ )?in\ (?:str\({MESSAGE}\)|{MESSAGE}\b)
       | \bre\.\w+\(.*\bstr\({MESSAGE}\)
       | /\.(?:test|exec)\((?:\w+\.)?{MESSAGE}\)""",
    re.VERBOSE,
)
CANDIDATE = re.compile(MESSAGE)  # much faster than SEARCHES
PHRASE_SEARCH = re.compile(r"""[.>](?:r?find|starts_?[wW]ith|ends_?[wW]ith|includes|indexOf|replace)\(["'`][^"'`\n]*\w:? [-\w]""")
ADAPTER = "runtime/wire/legacy/"
ALLOWED = {  # the number of searches in each file
    # The messages of other software, which has no code for these cases.
    "connectors/elasticsearch/responses.cpp": 5,
    "connectors/kafka/client.cpp": 6,
    "connectors/lake/catalog/rest_authenticator.cpp": 2,
    "connectors/mysql/capture/capture.cpp": 1,
    "connectors/mysql/writing/table_writer.cpp": 4,
    "connectors/postgres/connection.cpp": 2,
    "connectors/redis/connection.cpp": 3,
    "operators/models/onnx_session.cpp": 2,
    "operators/models/xgboost_model.cpp": 3,
    "runtime/coordination/diagnosis/outage_causes.cpp": 1,
    # The payload of a record.
    "connectors/rows/builtin/socket_table.cpp": 1,
    "connectors/rows/formats/changelog_formats.cpp": 1,
}
OTHER_PHRASES = {
    "connectors/lake/delta/delta_actions.cpp",  # a message of nlohmann/json
    "connectors/rabbitmq/library.cpp",  # the broker's messages
    "runtime/node/program/usage_text.cpp",  # the messages of CLI11
    "runtime/shell/prompt/sql_prompt.cpp",  # a statement
    "runtime/sql/backfill/held_rows.cpp",  # the stored name of a state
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
            "event.text.find('=')",
            "warning.rfind(';')",
            "note.includes('is not known')",
            "/is full/.test(error.message)",
        ):
            self.assertRegex(line, SEARCHES)

    def test_every_search_for_several_words_is_known(self) -> None:
        """This check does not depend on the name of a variable."""
        found = {name for name, text in SOURCES.items() if not name.startswith(ADAPTER) and PHRASE_SEARCH.search(text)}
        self.assertEqual(found - ALLOWED.keys() - OTHER_PHRASES, set())

    def test_codes_are_unique_and_documented(self) -> None:
        codes = [code for text in SOURCES.values() for code in re.findall(r'constexpr ErrorCode \w+\{"(\w+)"\}', text)]
        page = (ROOT / "deploy/manual/operations/errors.md").read_text()
        self.assertCountEqual(codes, re.findall(r"^\| `(\w+)` \|", page.partition("\n## Codes\n")[2], re.MULTILINE))


if __name__ == "__main__":
    unittest.main()
