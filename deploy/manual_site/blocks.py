"""Writes Markdown."""

import html
import re
import textwrap
from collections.abc import Iterable, Sequence


def joined(blocks: Iterable[str]) -> str:
    return "\n\n".join(block for block in blocks if block)


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def fenced(language: str, text: str) -> str:
    return f"```{language}\n{text.strip(chr(10))}\n```"


def escaped(text: str) -> str:
    """Keeps plain text from being read as markup. Code spans stay as they are."""
    parts = re.split(r"(`[^`]+`)", text)
    parts[::2] = [re.sub(r"[\\*\[|]", lambda found: "\\" + found[0], html.escape(part, quote=False)) for part in parts[::2]]
    return "".join(parts)


def sentence(text: str) -> str:
    return escaped(text[:1].upper() + text[1:].removesuffix(".") + ".") if text else ""


def table(heading: Sequence[str], rows: Sequence[Sequence[str]]) -> str:
    """Returns an empty string if there are no rows."""
    return "\n".join(f"| {' | '.join(row)} |" for row in [heading, ["---"] * len(heading), *rows]) if rows else ""


def comment(text: str, language: str) -> str:
    """Converts a comment or a docstring, in which indented paragraphs are code."""
    paragraphs = re.findall(r"(?:^ +\S.*\n?(?:\n(?= ))*)+|(?:^\S.*\n?)+", text, re.MULTILINE)
    return joined(fenced(language, textwrap.dedent(each)) if each.startswith(" ") else escaped(each.strip()) for each in paragraphs)
