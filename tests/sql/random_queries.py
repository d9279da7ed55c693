"""Random queries that mean the same to Weir and to DuckDB, over tables with NULLs. Seeded.

Some queries are valid only on final rows: a divisor is 0, or a scalar subquery has two rows, while the input is being read but not at its
end. Batch mode must run them as they are. For streaming mode they have guards in comments, which `guarded` puts into effect.
"""

import re
from dataclasses import dataclass

NUMBER, TEXT, MONEY = "BIGINT", "STRING", "DECIMAL(9, 2)"
COLUMNS = {"k": NUMBER, "n": NUMBER, "s": TEXT, "m": MONEY}
TEXTS = ["", "a", "ab", "b", "ü", "a text that lies outside its column"]


def random_row(chance):
    row = {"k": chance.randint(0, 5), "n": chance.randint(-9, 9), "s": chance.choice(TEXTS), "m": chance.randint(-8, 8) / 4}
    return {name: None if chance.random() < 0.15 else value for name, value in row.items()}


def guard(text):
    return f"/*guard {text}*/"


def guarded(text):
    return re.sub(r"/\*guard (.*?)\*/", r"\1", text)


def divisor(text):
    return f"{guard('NULLIF')}({text}{guard(', 0')})"


@dataclass
class Query:
    text: str
    types: list  # of its columns, which are called c0, c1 and so on


def select(items, rest):
    return Query("SELECT " + ", ".join(f"{text} AS c{i}" for i, (text, _) in enumerate(items)) + " " + rest, [kind for _, kind in items])


class Queries:
    """An item is (text, type), and a scope a list of the items that are columns. `rows_of` returns the final rows of a query."""

    def __init__(self, chance, tables, rows_of):
        self.chance, self.tables, self.rows_of, self.aliases = chance, tables, rows_of, 0

    def query(self, depth):
        if depth == 0:
            return select(list(COLUMNS.items()), "FROM " + self.chance.choice(self.tables))
        kinds = [self.calc, self.grouped, self.grouped, self.joined, self.joined, self.subquery, self.set_operation, self.ranked]
        kinds += [self.ratios, self.shares, self.scalar_subquery, self.grouped_join, self.multiway, self.multiway]
        return self.chance.choice(kinds)(depth - 1)

    def source(self, depth):
        return self.aliased(self.query(self.chance.randint(max(depth - 1, 0), depth)))

    def aliased(self, query):
        self.aliases += 1
        return f"({query.text}) t{self.aliases}", [(f"t{self.aliases}.c{i}", kind) for i, kind in enumerate(query.types)]

    def column(self, scope, kind):
        return self.chance.choice([text for text, its in scope if its == kind] or [self.constant(kind)])

    def constant(self, kind):
        value = f"'{self.chance.choice(TEXTS)}'" if kind == TEXT else self.chance.randint(-3, 5)
        return f"CAST({value} AS {kind})"

    def value(self, scope, kind, depth=2):
        if depth == 0 or self.chance.random() < 0.4:
            return self.column(scope, kind)
        a, b = self.value(scope, kind, depth - 1), self.chance.choice([self.value(scope, kind, depth - 1), self.constant(kind)])
        forms = [f"COALESCE({a}, {b})", f"NULLIF({a}, {b})", f"CASE WHEN {self.condition(scope, depth - 1)} THEN {a} ELSE {b} END"]
        forms += {
            NUMBER: [f"({a} + {b})", f"({a} - {b})", f"MOD({a} * 3, 7)", f"ABS({a})"],
            TEXT: [f"({a} || {b})", f"UPPER({a})", f"SUBSTRING({a} FROM 1 FOR 1)"],
            MONEY: [f"CAST({a} + {b} AS {MONEY})"],
        }[kind]
        return self.chance.choice(forms)

    def condition(self, scope, depth=2):
        kind = self.chance.choice(scope)[1]
        a = self.column(scope, kind) if depth == 0 else self.value(scope, kind, depth - 1)
        b = self.chance.choice([self.column(scope, kind), self.constant(kind)])
        forms = [f"{a} {sign} {b}" for sign in ("=", "<>", "<", ">=", "IS DISTINCT FROM")]
        forms += [f"{a} IS NULL", f"{a} IS NOT NULL", f"{a} NOT IN ({b}, {self.constant(kind)})"]
        if depth > 0:
            p, q = self.condition(scope, depth - 1), self.condition(scope, depth - 1)
            forms += [f"{p} AND {q}", f"{p} OR {q}", f"{p} OR {q}", f"NOT {p}"]
        return f"({self.chance.choice(forms)})"

    def some(self, scope, most):
        return self.chance.sample(scope, self.chance.randint(1, min(most, len(scope))))

    def maybe(self, text, otherwise=""):
        return text if self.chance.random() < 0.4 else otherwise

    def calc(self, depth):
        source, scope = self.source(depth)
        items = [(self.value(scope, kind), kind) for _, kind in self.some(scope, 4)]
        query = select(items, f"FROM {source} {self.maybe('WHERE ' + self.condition(scope))}")
        return Query(self.maybe(query.text.replace("SELECT", "SELECT DISTINCT", 1), query.text), query.types)

    def aggregate(self, scope):
        value, kind = self.chance.choice(scope)
        only = self.maybe(f" FILTER (WHERE {self.condition(scope, 1)})")
        forms = [(f"COUNT({what}){only}", NUMBER) for what in ("*", value, "DISTINCT " + value)]
        forms += [(f"{name}({value}){only}", kind) for name in ("MIN", "MAX")]
        forms += [(f"CAST(SUM({self.maybe('DISTINCT ')}{value}){only} AS {kind})", kind)] * (2 if kind != TEXT else 0)
        return self.chance.choice(forms)

    def grouped(self, depth):
        return self.grouping(*self.source(depth))

    def grouped_join(self, depth):
        """Outer and anti joins retract rows even if their inputs only append."""
        return self.grouping(*self.aliased(self.chance.choice([self.joined, self.subquery])(depth)))

    def grouping(self, source, scope):
        keys = self.some(scope, 2) if self.chance.random() < 0.85 else []
        names = ", ".join(text for text, _ in keys)
        groups = "GROUP BY " + self.chance.choice([names] * 4 + [f"ROLLUP ({names})", f"CUBE ({names})"]) if keys else ""
        items = keys + [self.aggregate(scope) for _ in range(self.chance.randint(1, 3))]
        # A stream without rows gives no row for an aggregate without keys.
        return select(items, f"FROM {source} {groups} HAVING COUNT(*) > {self.maybe('1', '0')}")

    def equality(self, left, right):
        kind = self.chance.choice([kind for _, kind in left if any(its == kind for _, its in right)] or [NUMBER])
        return f"{self.column(left, kind)} = {self.column(right, kind)}"

    def joined(self, depth):
        (left, lefts), (right, rights) = self.source(depth), self.source(depth)
        kind = self.chance.choice(["JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN"])
        on = self.equality(lefts, rights) + self.maybe(" AND " + self.condition(lefts + rights, 1))
        where = self.maybe("WHERE " + self.condition(lefts + rights, 1))
        return select(self.some(lefts, 2) + self.some(rights, 2), f"FROM {left} {kind} {right} ON {on} {where}")

    def multiway(self, depth):
        """Three to five sources in any order, with commas. Some are left joins, and a few have no equality with the others."""
        sources = [self.source(depth if number == 0 else 0) for number in range(self.chance.randint(3, 5))]
        scope, conjuncts = sources[0][1], []
        for number, (source, columns) in enumerate(sources[1:], 1):
            if self.chance.random() < 0.2:
                right, rights = self.source(0)
                source, columns = f"{source} LEFT JOIN {right} ON {self.equality(columns, rights)}", columns + rights
                sources[number] = source, columns
            if number > 1 or self.chance.random() < 0.9:
                conjuncts += [self.equality(scope, columns) for _ in range(self.chance.choice([1, 1, 1, 2]))]
            scope = scope + columns
        arms = [f"{self.condition(sources[0][1], 0)} AND {self.condition(sources[-1][1], 0)}" for _ in range(2)]
        inner, inners = self.source(0)
        related = f"FROM {inner} WHERE {self.equality(scope, inners)}"
        others = [f"({' OR '.join(arms)})", self.condition(scope, 1), f"{self.column(scope, NUMBER)} = {self.chance.randint(0, 5)}"]
        others += [
            self.chance.choice(
                [
                    f"{self.maybe('NOT ')}EXISTS (SELECT 1 {related})",
                    f"({self.condition(scope, 0)} OR EXISTS (SELECT 1 {related}))",
                    f"{self.column(scope, NUMBER)} <= (SELECT COUNT(*) {related})",
                ]
            )
        ]
        conjuncts += [other for other in others if self.chance.random() < 0.35]
        self.chance.shuffle(sources)
        return select(self.some(scope, 4), f"FROM {', '.join(source for source, _ in sources)} WHERE {' AND '.join(conjuncts)}")

    def subquery(self, depth):
        (outer, outers), (inner, inners) = self.source(depth), self.source(depth)
        value, kind = self.chance.choice(outers)
        related = "WHERE " + self.equality(outers, inners)
        other = self.value(inners, kind, 1)
        test = self.chance.choice(
            [
                f"{value} {self.maybe('NOT ')}IN (SELECT {other} FROM {inner} {self.maybe(related)})",
                f"{self.maybe('NOT ')}EXISTS (SELECT 1 FROM {inner} {related} {self.maybe('AND ' + self.condition(outers + inners, 0))})",
                f"{value} <= (SELECT MAX({other}) FROM {inner} {self.maybe(related)})",
            ]
        )
        return select(outers, f"FROM {outer} WHERE {test}")

    def set_operation(self, depth):
        sources = [self.source(depth), self.source(depth)]
        kinds = [kind for _, kind in self.some(sources[0][1], 2)]
        left, right = (select([(self.column(scope, kind), kind) for kind in kinds], "FROM " + source).text for source, scope in sources)
        verb = self.chance.choice(["UNION", "INTERSECT", "EXCEPT"]) + self.maybe(" ALL")
        return Query(f"{left} {verb} {right}", kinds)

    def ranked(self, depth):
        """Ordered by all columns, so that rows which tie are equal."""
        source, scope = self.source(depth)
        ways = ["ASC NULLS FIRST", "DESC NULLS LAST", "ASC NULLS LAST"]
        order = ", ".join(f"{text} {self.chance.choice(ways)}" for text, _ in self.chance.sample(scope, len(scope)))
        partition = self.maybe("", f"PARTITION BY {self.chance.choice(scope)[0]}")
        numbered = select([*scope, (f"ROW_NUMBER() OVER ({partition} ORDER BY {order})", NUMBER)], "FROM " + source)
        items = [(f"r.c{i}", kind) for i, kind in enumerate(numbered.types)]
        return select(self.maybe(items, items[:-1]), f"FROM ({numbered.text}) r WHERE {items[-1][0]} <= {self.chance.randint(1, 4)}")

    def quotients(self, source, dividend, nonzero):
        """An integer quotient for each row, or the sum or mean of DOUBLE quotients. The odd offset keeps FLOOR from rounding errors."""
        if self.chance.random() < 0.4:
            return select([(f"{dividend} / {divisor(nonzero)}", NUMBER)], "FROM " + source)
        total = f"{self.chance.choice(['SUM', 'AVG'])}(CAST({dividend} AS DOUBLE) / {divisor(nonzero)})"
        return select([(f"CAST(FLOOR({total} * 100 + 0.314159265) AS BIGINT)", NUMBER)], f"FROM {source} HAVING COUNT(*) > 0")

    def ratios(self, depth):
        """Divides a group's sum by another sum, less a number that no group ends with but that groups are likely to pass."""
        source, scope = self.source(depth)
        terms = [self.value(scope, NUMBER, 1), self.maybe(self.value(scope, NUMBER, 1), "1")]
        sums = select(
            [(f"CAST(SUM({term}) AS BIGINT)", NUMBER) for term in terms], f"FROM {source} GROUP BY {self.chance.choice(scope)[0]}"
        )
        final = {row[1] for row in self.rows_of(sums.text)}
        passed = next(number for number in range(1, len(final) + 2) if number not in final)
        groups, ((dividend, _), (total, _)) = self.aliased(sums)
        return self.quotients(groups, dividend, f"{total} - {passed}")

    def shares(self, depth):
        """Divides by the right side of a left join in which every row has a partner in the end."""
        rows, scope = self.source(depth)
        key = self.chance.choice(scope)
        groups, ((group, _), (count, _)) = self.aliased(select([key, ("COUNT(*)", NUMBER)], f"FROM {rows} GROUP BY {key[0]}"))
        joined = f"{rows} LEFT JOIN {groups} ON {key[0]} IS NOT DISTINCT FROM {group}"
        return self.quotients(joined, self.value(scope, NUMBER, 1), f"COALESCE({count}, 0)")

    def scalar_subquery(self, depth):
        """In the select list: an aggregate, or the key of the only group that ends with a certain count."""
        (outer, outers), (inner, inners) = self.source(depth), self.source(depth)
        value, kind = self.chance.choice(inners)
        counts = [count for (count,) in self.rows_of(f"SELECT COUNT(*) FROM {inner} GROUP BY {value}")]
        rare = next(count for count in range(1, len(counts) + 2) if counts.count(count) <= 1)
        groups, ((key, _),) = self.aliased(select([(value, kind)], f"FROM {inner} GROUP BY {value} HAVING COUNT(*) = {rare}"))
        related = "WHERE " + self.equality(outers, inners)
        counted = f"(SELECT COUNT({value}) FROM {inner} {related})"
        # Without a common type, the equality has a constant. As in Flink, an uncorrelated count of no rows is NULL in streaming mode.
        is_correlated = any(related.startswith(f"WHERE {column} ") for column, _ in outers)
        forms = [
            (f"(SELECT {guard('MAX')}({key}) FROM {groups})", kind),
            (f"(SELECT MIN({value}) FROM {inner} {self.maybe(related)})", kind),
            (counted if is_correlated else f"COALESCE({counted}, 0)", NUMBER),
        ]
        return select([*self.some(outers, 2), self.chance.choice(forms)], "FROM " + outer)
