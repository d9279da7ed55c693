"""Reads the runnable examples of a page. HTML comments, which readers do not see, mark them:

  <!-- output -->              before a `text` block: the last `sql`, `python` or `sh` block before it is run and must print this text.
                               A line "..." matches any number of lines, and " ..." at the end of a line matches its rest.
  <!-- output, any order -->   the same, with whole lines in any order; "..." then allows further lines.
  <!-- run -->                 before a block: it is run, and what it prints is not compared.
  <!-- file: NAME -->          before a block: it is saved under that name, for later blocks.
  <!-- needs: kafka redis -->  anywhere: the servers that the page uses; see page_servers.py.

All other blocks are fragments, and are not run.
"""

import dataclasses
import re
import textwrap
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MANUAL = ROOT / "deploy/manual"
LANGUAGES = ("sql", "python", "sh")
MARKER = r"<!-- (?:output|run|file)\b[^\n]*-->"
BLOCK = re.compile(rf"^(?: *({MARKER})\s*\n)?( *)```(\w*)\n(.*?)^\2```$|^ *({MARKER})", re.MULTILINE | re.DOTALL)


@dataclasses.dataclass
class Example:
    line: int
    language: str
    code: str
    file: str | None = None
    runs: bool = False
    output: list[str] | None = None
    any_order: bool = False

    def accepts(self, printed):
        if self.any_order:
            expected, found = Counter(line for line in self.output if line != "..."), Counter(printed)
            return expected <= found if "..." in self.output else expected == found
        pattern = "".join(map(pattern_of, self.output))
        return re.fullmatch(pattern, "".join(f"{line}\n" for line in printed)) is not None


def pattern_of(line):
    if line == "...":
        return r"(?:.*\n)*"
    return re.escape(line.removesuffix("...")) + r".*\n" if line.endswith(" ...") else re.escape(line) + r"\n"


def lines_of(text):
    return [line.rstrip() for line in text.strip("\n").splitlines()]


def examples_in(text):
    """The blocks to save or run, in order. Raises ValueError for a marker that has no effect."""
    blocks = []
    for match in BLOCK.finditer(text):
        marker, _, language, code, stray = match.groups("")
        line = text.count("\n", 0, match.start()) + 1
        word = (marker or stray).removeprefix("<!-- ").removesuffix("-->").strip()
        block = Example(line, language, textwrap.dedent(code))
        if word in ("output", "output, any order") and language == "text" and blocks and blocks[-1].language in LANGUAGES:
            blocks[-1].runs, blocks[-1].output, blocks[-1].any_order = True, lines_of(block.code), word != "output"
        elif word == "run" and language in LANGUAGES:
            block.runs = True
        elif word.startswith("file: ") and not stray:
            block.file = word.removeprefix("file: ")
        elif word:
            raise ValueError(f"line {line}: <!-- {word} --> does not belong to a block that it applies to")
        blocks.append(block)
    return [block for block in blocks if block.runs or block.file]


def servers_needed_by(text):
    return [name for names in re.findall(r"<!-- needs: (.*?) -->", text) for name in names.split()]
