"""The definitions and settings of a table environment.

The engine plans whole scripts, so a session keeps every statement that has defined something, and each job's script begins with them.
"""

import dataclasses
import itertools
import re
from collections.abc import Callable, Iterable
from typing import Any

from weir import _engine, running
from weir._flink import jobs
from weir._flink.api import notice, unsupported
from weir._sql import quoting, tokens
from weir._sql.script import HIDDEN, Definition, Needs, merged
from weir.column_types import Columns, type_of
from weir.errors import PipelineError

_numbers = itertools.count(1)  # shared by all sessions, whose jobs may be submitted as one script
_BEFORE_TARGET = {"INSERT", "INTO", "OVERWRITE", "TABLE"}
_PRINTS = re.compile(r"'connector'\s*=\s*'print'")


def hidden_name(kind: str) -> str:
    return f"{HIDDEN}{kind}{next(_numbers)}"


def only_statement(text: str) -> str:
    """Returns it without a semicolon, and with a newline, since it may end in a comment."""
    statements = tokens.statements(quoting.literally(text))
    if len(statements) != 1:
        raise PipelineError(f"the text must be one statement, but it has {len(statements)}")
    return statements[0] + "\n"


def unquoted(word: str) -> str:
    return word[1:-1].replace("``", "`") if word.startswith("`") else word


def path_of(path: str) -> list[str]:
    """Splits a path such as db.`my table`."""
    words = [token[0] for token in tokens.tokens(path)]
    if len(words) % 2 == 0 or set(words[1::2]) - {"."}:
        raise PipelineError(f"'{path}' is not a valid name; put it in backticks")
    return [unquoted(word) for word in words[::2]]


def quoted_path(path: str) -> str:
    return ".".join(map(quoting.name, path_of(path)))


def _names_in(sql: str) -> set[str]:
    return {unquoted(token[0]) for token in tokens.tokens(sql)}


def listed_rows(printed: str) -> list[list[str]]:
    """The heading and the rows of a table that the engine has printed. Its rule gives the columns, since a value may contain a bar."""
    rule, *lines = printed.splitlines() or [""]
    bars = [at for at, character in enumerate(rule) if character == "+"]
    return [[line[left + 1 : right].strip() for left, right in itertools.pairwise(bars)] for line in lines if line.startswith("|")]


@dataclasses.dataclass
class _View:
    reads: set[str]  # the words of its query, among which are the names of its tables
    is_resolved: bool  # Flink binds a Table to the definitions that existed at its creation, but the engine looks up names at each use
    changed: str = ""  # a name that it reads, and that has been dropped or altered since


class Session:
    def __init__(self, settings: Callable[[], dict[str, str]], execution_environment: Any) -> None:
        self.settings, self.execution_environment = settings, execution_environment
        self.needs: Needs = ()
        self.catalog, self.database = "default_catalog", "default_database"
        self.temporary: set[str] = set()  # the names of the temporary tables and views
        self._views: dict[str, _View] = {}
        self._permanent: set[tuple[str, ...]] = set()  # the paths of the tables and views that a temporary one would hide
        self._packed_changes = 0

    def is_batch(self) -> bool:
        return self.settings().get("execution.runtime-mode", "").upper() == "BATCH"

    def plan(self, *statements: str, needs: Needs = ()) -> _engine.Planned:
        """`needs` are added to the session's. Raises PipelineError."""
        reached = self._reached(" ".join(statements))
        words = set(map(str.upper, reached))
        if "EXPLAIN" in words:
            notice("explain() and EXPLAIN show Weir's plan, which differs from Flink's")
        if "ROW_NUMBER" in words and not self.is_batch():
            notice("ROW_NUMBER can break ties differently; unlike in Flink 1.20, the first row by event time waits for the watermark")
        for changed in filter(None, (self._views[name].changed for name in reached & self._views.keys())):
            raise unsupported(
                f"using a Table after `{changed}`, which it reads, was dropped, altered or hidden", "give the new one another name"
            )
        return _engine.plan(jobs.script_with(self.settings(), merged(self.needs, needs), *statements))

    def describe(self, query: str, needs: Needs = ()) -> _engine.Planned:
        return self.plan(f"CREATE TEMPORARY VIEW `weir$step` AS {query}", "DESCRIBE `weir$step`", needs=needs)

    def names(self, show: str) -> list[str]:
        return [row[0] for row in listed_rows(self.plan(show).printed)[1:] if not row[0].startswith(HIDDEN)]

    def add(self, needs: Iterable[Definition]) -> None:
        self.needs = merged(self.needs, needs)

    def define(self, statement: str) -> None:
        """A change to an external catalog is carried out once, and the server has it from then on."""
        definition = (Definition(hidden_name("statement"), statement + "\n"),)  # it may end in a comment
        changes = self.plan(needs=definition).changes
        if changes and jobs.runs_for_real():
            jobs.apply(self.needs + definition, self.settings())
        else:
            self.add(definition)
        if changes > self._packed_changes and running._packing:  # the script has it even if no job follows
            self._packed_changes = changes
            jobs.start(jobs.FlinkJob(self.needs, [], self.settings()))
        self._track(statement)

    def define_view(self, path: str, query: str, kind: str = "TEMPORARY VIEW") -> None:
        """Defines a view of a Table. `path` is quoted."""
        self.define(f"CREATE {kind} {path} AS {query}")
        self._views[path_of(path)[-1]].is_resolved = True

    def qualified(self, path: str) -> list[str]:
        parts = path_of(path)
        return [self.catalog, self.database][: 3 - len(parts)] + parts

    def aggregates_in_python(self, statement: str) -> bool:
        names = {name.lower() for name in self._reached(statement)}
        return any("'kind' = 'aggregate'" in each.sql and _defined_name(each.sql).lower() in names for each in self.needs)

    def settings_for_display(self, statement: str) -> dict[str, str]:
        """Where changes are shown, they have Flink's steps. Only mini-batches and aggregates in Python combine the updates of rows."""
        settings = self.settings()
        combines = settings.get("table.exec.mini-batch.enabled") == "true" or self.aggregates_in_python(statement)
        return settings if combines else {"weir.update-per-row": "true"} | settings

    def plan_result(self, query: str, columns: Columns, *, at_end: bool) -> None:
        """Raises PipelineError unless the query is append-only or, with `at_end`, bounded."""
        sink = jobs.result_table(columns, "none", at_end=at_end)
        self.plan(f"INSERT INTO {quoting.name(sink.name)} {query}", needs=(sink,))

    def notice_other_steps(self, query: str, columns: Columns) -> None:
        """For a query whose changes the program sees. There is a notice unless the planner confirms that it is append-only."""
        try:
            self.plan_result(query, columns, at_end=False)
        except PipelineError:
            notice("the changes of an updating result can take other steps than in Flink, and tied rows can be ranked in another order")

    def is_bounded(self, query: str) -> bool:
        """Whether its sources end by themselves. The planner checks that only for an updating result, such as a count."""
        try:
            self.plan_result(f"SELECT COUNT(*) FROM ({query})", {"count": type_of(int)}, at_end=True)
        except PipelineError:
            return False
        return True

    def notice_end_at_limit(self, query: str) -> None:
        if {"LIMIT", "FETCH"} & set(map(str.upper, self._reached(query))) and not self.is_bounded(query):
            notice("a query over unbounded input can end when its LIMIT is reached, whereas in Flink it may wait forever")

    def target_of(self, insert: str) -> str:
        return ".".join(self.qualified(_path_in(insert, _BEFORE_TARGET)))

    def job(self, inserts: list[str]) -> jobs.FlinkJob:
        """Raises PipelineError if it cannot be planned."""
        printing = {_defined_name(each.sql) for each in self.needs if _PRINTS.search(each.sql)}
        printed = [each for each in inserts if self.target_of(each).rpartition(".")[2] in printing]
        job = jobs.FlinkJob(self.needs, inserts, self.settings_for_display(" ".join(inserts)) if printed else self.settings())
        self.plan(job.statement())
        for insert in printed:
            query = insert[name_tokens(insert, _BEFORE_TARGET)[-1].end() :]
            self.notice_other_steps(query, self.plan(f"DESCRIBE {_path_in(insert, _BEFORE_TARGET)}").columns)
        return job

    def _track(self, statement: str) -> None:
        """Records the effect of a definition on the current database, the temporary objects, and the views of Tables."""
        words, name = tokens.outer_words(statement), _defined_name(statement)
        kind = next((word for word in words[:5] if word in ("TABLE", "VIEW")), "")
        path = tuple(self.qualified(_path_in(statement))) if kind else ()
        if words[0] == "USE":
            self.catalog, self.database = (self.names(f"SHOW CURRENT {each}")[0] for each in ("CATALOG", "DATABASE"))
        elif words[0] in ("DROP", "ALTER", "REPLACE") or words[1] == "OR" or (words[1] == "TEMPORARY" and path in self._permanent):
            for view in self._views.values():
                if view.is_resolved and name in view.reads:
                    view.changed = name
        if words[0] == "CREATE" and words[1] == kind:
            self._permanent.add(path)
        if words[0] == "DROP" and kind:
            self._views.pop(name, None)
        if words[1] == "TEMPORARY" and kind:
            self.temporary.discard(name)
            if words[0] == "CREATE":
                self.temporary.add(name)
        if words[0] == "CREATE" and kind == "VIEW":
            self._views[name] = _View(_names_in(statement.split(name, 1)[-1]), is_resolved=False)

    def _reached(self, statement: str) -> set[str]:
        """The words of a statement, and of the views that it may read."""
        reached, added = set[str](), _names_in(statement)
        while added:
            reached |= added
            added = {word for name in added & self._views.keys() for word in self._views[name].reads} - reached
        return reached


_BEFORE_NAME = {"CREATE", "DROP", "ALTER", "OR", "REPLACE", "TEMPORARY", "SYSTEM", "TABLE", "VIEW", "FUNCTION", "IF", "NOT", "EXISTS"}


def name_tokens(statement: str, skipped: set[str] = _BEFORE_NAME) -> list[Any]:
    """The tokens of the path that follows a statement's leading keywords."""
    rest = list(itertools.dropwhile(lambda token: token[0].upper() in skipped, tokens.tokens(statement)))
    length = 1
    while length + 1 < len(rest) and rest[length][0] == ".":
        length += 2
    return rest[:length]


def _path_in(statement: str, skipped: set[str] = _BEFORE_NAME) -> str:
    return "".join(token[0] for token in name_tokens(statement, skipped))


def _defined_name(statement: str) -> str:
    return next((unquoted(token[0]) for token in reversed(name_tokens(statement))), "")
