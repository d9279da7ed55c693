"""The reference of SQL functions: the entries of functions.toml, which must cover the program's function registry."""

import functools
import re
import tomllib
from pathlib import Path
from typing import NamedTuple

from manual_site.blocks import fenced, joined
from manual_site.program import weir

# Headings for the entries whose registered names are not written in queries.
HEADINGS = {"||": "Concatenation operator", "TIME SPAN": "Time difference", "COM.GITHUB.NEXMARK.FLINK.UDF.COUNTCHAR": "CountChar"}


class Entry(NamedTuple):
    name: str
    signature: str
    description: str
    example: str
    result: str

    def script(self) -> str:
        return self.example if self.example.endswith(";") else f"SELECT {self.example};"


def registered_names() -> set[str]:
    return set(re.findall(r"^\| +(\S.*) \|$", weir("sql", "--quiet", "-e", "SHOW FUNCTIONS"), re.MULTILINE)[1:])


@functools.cache
def sections() -> dict[str, list[Entry]]:
    path = Path(__file__).with_suffix(".toml")
    tables = tomllib.loads(path.read_text(encoding="utf-8"))
    if missing := registered_names().difference(*tables.values()):
        raise ValueError(f"{path} has no entry for the functions {', '.join(sorted(missing))}")
    return {section: [Entry(name, *fields) for name, fields in entries.items()] for section, entries in tables.items()}


def section(name: str) -> str:
    return joined(
        block
        for entry in sections()[name]
        for block in (
            f"### {HEADINGS.get(entry.name, entry.name)}",
            "  \n".join(f"`{line.strip()}`" for line in entry.signature.splitlines()),
            entry.description,
            fenced("sql", f"{entry.script()}\n-- {entry.result}"),
        )
    )
