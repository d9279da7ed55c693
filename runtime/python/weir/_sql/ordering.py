"""ORDER BY sorts only in the outermost query, and every step wraps its input in a subquery. So a sink needs a sorted query as written."""

import itertools

from weir._sql.tokens import outer_tokens


def sorted_query(views: str, query: str) -> str | None:
    """The query with the definitions `views` in its WITH clause, or None unless it ends in ORDER BY."""
    tokens = list(outer_tokens(query))
    words = [token[0].upper() for token in tokens]
    if words == ["(", ")"]:
        return sorted_query(views, query[tokens[0].end() : tokens[1].start()])
    if ("ORDER", "BY") not in itertools.pairwise(words):
        return None
    if not views:
        return f"{query}\n"
    return f"WITH {views}, {query[tokens[0].end() :]}\n" if words[0] == "WITH" else f"WITH {views}\n{query}\n"
