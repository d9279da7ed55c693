"""The rows in the files that a script wrote, in a form in which those of two engines can be compared, and kept in a .rows file.

    rows-file := ("# " folder " (" format ")" NEWLINE (row as JSON NEWLINE)*)*

Folders, formats, names of columns, texts, exact values of numbers and how often a row comes all count. Names of files, the order of rows
and members, CSV's quotes and the spelling of numbers do not. Debezium's changes are folded.
"""

import csv
import io
import json
import re
from collections import Counter
from decimal import Context, Decimal

NUMBER = re.compile(r"-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?")


def parse(line):
    return json.loads(line, parse_float=Decimal, parse_int=Decimal)


def text_of(value, order=sorted):
    """JSON in which equal values have equal text."""
    if isinstance(value, Decimal):
        return format(value.normalize(Context(prec=100)), "f") if value else "0"
    if isinstance(value, dict):
        return "{" + ",".join(f"{text_of(name)}:{text_of(value[name], order)}" for name in order(value)) + "}"
    if isinstance(value, list):
        return "[" + ",".join(text_of(element, order) for element in value) + "]"
    return json.dumps(value, ensure_ascii=False)


def changes_in(text):
    """Yields (format, row, +1 or -1)."""
    if not text.startswith("{"):
        for fields in csv.reader(io.StringIO(text)):
            yield "csv", [Decimal(field) if NUMBER.fullmatch(field) else field for field in fields], 1
        return
    for row in map(parse, filter(None, text.split("\n"))):
        if row.get("op") not in ("c", "r", "u", "d"):
            yield "json", row, 1
            continue
        if row["op"] in "ud":
            yield "debezium-json", row["before"], -1
        if row["op"] in "cru":
            yield "debezium-json", row["after"], 1


def rows_in(out, order=sorted):
    """How often each (heading, row) is there. Hidden files are not published."""
    rows = Counter()
    for file in sorted(out.rglob("*")):
        name = file.relative_to(out)
        if file.is_file() and not any(part[0] in "._" for part in name.parts):
            for form, row, sign in changes_in(file.read_text("utf-8")):
                rows[f"{name.parent} ({form})", text_of(row, order)] += sign
    return rows


def load(file):
    rows = Counter()
    for line in filter(None, file.read_text("utf-8").split("\n")):
        if line.startswith("# "):
            heading = line[2:]
        else:
            rows[heading, text_of(parse(line))] += 1
    return rows


def record(out, file):
    def by_numbers(entry):
        return entry[0], re.sub(r"\d+", lambda digits: digits[0].zfill(20), entry[1])

    lines, last = [], None
    for heading, row in sorted(rows_in(out, order=list).elements(), key=by_numbers):
        lines += [row] if heading == last else ["# " + heading, row]
        last = heading
    file.write_text("".join(line + "\n" for line in lines), "utf-8")


def difference(wanted, got, most=3):
    """What is wrong with the rows; empty when nothing is."""
    faults = {"missing": wanted - +got, "not wanted": +got - wanted, "taken back but never written": -got}
    counts = ", ".join(f"{rows.total()} {what}" for what, rows in faults.items() if rows)
    lines = [f"{what}: {heading} {row}" for what, rows in faults.items() for heading, row in sorted(rows)[:most]]
    return "\n".join([counts, *lines]).strip()
