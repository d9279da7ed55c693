"""The little that the package must know about SQL text: where its statements, clauses and parentheses are."""

import re
from collections.abc import Iterator

_TOKEN = re.compile(r"""(?:'[^']*')+|"[^"]*"|(?:`[^`]*`)+|\$\$(?!\{).*?\$\$|--[^\n]*|/\*.*?\*/|[\w$]+|\S""", re.DOTALL)


def tokens(sql: str) -> list[re.Match[str]]:
    """Returns the tokens outside comments."""
    return [token for token in _TOKEN.finditer(sql) if not token[0].startswith(("--", "/*"))]


def outer_tokens(sql: str) -> Iterator[re.Match[str]]:
    """Yields the tokens outside parentheses and comments, and the outermost parentheses."""
    depth = 0
    for token in tokens(sql):
        depth -= token[0] == ")"
        if depth == 0:
            yield token
        depth += token[0] == "("


def outer_words(sql: str) -> list[str]:
    return [token[0].upper() for token in outer_tokens(sql)]


def groups(sql: str) -> Iterator[tuple[int, int]]:
    """Yields the start and the end of each pair of parentheses, inner ones first."""
    starts = []
    for token in tokens(sql):
        if token[0] == "(":
            starts.append(token.start())
        elif token[0] == ")" and starts:
            yield starts.pop(), token.end()


def statements(script: str) -> list[str]:
    ends = [token.start() for token in tokens(script) if token[0] == ";"]
    parts = (script[start + 1 : end].strip() for start, end in zip([-1, *ends], [*ends, len(script)], strict=True))
    return [part for part in parts if tokens(part)]
