"""Writes select lists."""

from typing import NamedTuple

from weir._sql import quoting, tokens


class Projection(NamedTuple):
    """A select list over a query. The planner limits the nesting of subqueries, so consecutive projections are merged where possible."""

    values: dict[str, str]  # SQL by column name
    input: str

    def query(self) -> str:
        return f"SELECT {', '.join(f'{sql} AS {quoting.name(name)}' for name, sql in self.values.items())} FROM ({self.input})"

    def then(self, values: dict[str, str]) -> "Projection":
        """Returns the projection of this one's result. No expression is duplicated, since it may be costly or non-deterministic."""
        known = {quoting.name(name): sql for name, sql in self.values.items()}
        computed = {name for name, sql in known.items() if name != sql}
        copied = [sql for sql in values.values() if sql in computed]
        words = {token[0] for sql in values.values() if sql not in known for token in tokens.tokens(sql)}
        read = {(word if word.startswith("`") else f"`{word}`").lower() for word in words}
        if len(set(copied)) < len(copied) or read & {name.lower() for name in computed} or self._may_aggregate(values):
            return Projection(values, self.query())
        return Projection({name: known.get(sql, sql) for name, sql in values.items()}, self.input)

    def _may_aggregate(self, values: dict[str, str]) -> bool:
        """False if both lists pass a column through and have no OVER clause, so that neither changes the set of rows."""
        lists = self.values, values
        has_over = any("OVER" in sql.upper() and "(" in sql for each in lists for sql in each.values())
        return has_over or not all(any(sql == quoting.name(name) for name, sql in each.items()) for each in lists)
