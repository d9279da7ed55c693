#!/usr/bin/env python3
"""Checks that the records which nodes exchange evolve compatibly (runtime/wire/README.md).

protocol.txt has every field with its type. `protocol_test.py --update` adds new fields to it, and never changes or removes one."""

import re
import sys
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
RUNTIME = HERE.parent / "runtime"
RECORDED = HERE / "protocol.txt"
# The records of these headers count, and all records that they contain.
HEADERS = [
    "wire/**/*.hpp",
    "dataflow/figures/*.hpp",
    "dataflow/ingest_target.hpp",
    "dataflow/operator_metrics.hpp",
    "dataflow/row_watch.hpp",
    "coordination/health/*.hpp",
    "coordination/quarantine/disk_watch.hpp",
]

Fields = dict[str, str]  # the type of each field, by name


def code_of(patterns: list[str]) -> str:
    return re.sub(r"//.*", "", "\n".join(file.read_text() for pattern in patterns for file in sorted(RUNTIME.glob(pattern))))


def field_lists(code: str) -> dict[str, list[str]]:
    lists = (arguments.replace(",", " ").split() for arguments in re.findall(r"(?m)^WEIR_(?:LAZY_)?RECORD\(([^)]*)\)", code))
    return {name: fields for name, *fields in lists}


def members(record: str, code: str) -> Fields:
    """Returns the data members of the first struct with this name."""
    struct = re.search(rf"(?ms)^struct {record} \{{(\}}|.*?^\}});", code)
    assert struct, f"there is no struct {record}"
    found = re.findall(r"(?m)^  (?!static|friend|using|enum)([\w:][\w:<>, ]*) (\w+)(?: = .*|\{.*\})?;", struct[1])
    return {name: re.sub(r"\w+::| ", "", type_) for type_, name in found}


def protocol_5() -> dict[str, list[str]]:
    table = (RUNTIME / "wire/legacy/legacy_layouts.cpp").read_text().split('R"(')[1].split(';\n)"')[0]
    return {name: fields for name, *fields in map(str.split, table.split(";"))}


class Sources:
    def __init__(self) -> None:
        exchanged, others = (
            code_of(HEADERS),
            code_of(["base/**/*.hpp", "record/*.hpp", "dataflow/**/*.hpp", "graph/**/*.hpp", "coordination/**/*.hpp"]),
        )
        self.listed = field_lists(others) | field_lists(exchanged)
        self.records: dict[str, Fields] = {}
        pending = list(field_lists(exchanged))
        for record in pending:
            self.records[record] = members(record, exchanged + others)
            pending.extend(self.records_in(" ".join(self.records[record].values())) - set(pending))

    def records_in(self, types: str) -> set[str]:
        return set(re.findall(r"\w+", types)) & set(self.listed)

    def fields(self) -> Fields:
        return {f"{record}.{name}": type_ for record, fields in self.records.items() for name, type_ in fields.items()}


def recorded() -> Fields:
    lines = map(str.split, RECORDED.read_text().splitlines())
    return {f"{record}.{field.split(':')[0]}": field.split(":")[1] for record, *fields in lines for field in fields}


def update() -> None:
    lines: dict[str, str] = {}
    for field, type_ in (Sources().fields() | recorded()).items():
        record, name = field.split(".")
        lines[record] = f"{lines.get(record, record)} {name}:{type_}"
    RECORDED.write_text("".join(f"{line}\n" for line in sorted(lines.values())))


class Protocol(unittest.TestCase):
    maxDiff = None
    sources = Sources()

    def test_every_member_of_a_message_is_sent(self) -> None:
        for record, fields in self.sources.records.items():
            self.assertCountEqual(fields, self.sources.listed[record], record)

    def test_a_field_keeps_its_name_and_type(self) -> None:
        self.assertEqual(recorded().items() - self.sources.fields().items(), set())

    def test_new_fields_are_recorded(self) -> None:
        self.assertEqual(self.sources.fields().keys() - recorded().keys(), set(), "run tests/protocol_test.py --update")

    def test_the_adapter_finds_all_fields_of_protocol_5(self) -> None:
        layouts = protocol_5()
        for record, fields in layouts.items():
            for field in fields:
                self.assertIn(field, self.sources.records[record], record)
                self.assertEqual(self.sources.records_in(self.sources.records[record][field]) - set(layouts), set(), record)


if __name__ == "__main__":
    if sys.argv[1:] == ["--update"]:
        update()
    else:
        unittest.main()
