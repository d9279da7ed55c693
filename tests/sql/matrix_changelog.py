"""The seeded changelog of the matrix test, and the reference model of a table that is read from it."""

import random
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from decimal import Decimal

COLUMNS = {
    "region": "STRING",
    "id": "INT",
    "version": "INT",  # unique in the changelog, and ascending
    "shop": "STRING",
    "qty": "INT",
    "price": "DECIMAL(7, 2)",
    "ts": "TIMESTAMP(3)",
    "deleted": "BOOLEAN",  # true only in the rows that stand for deletes in an append-only table
}
KEY = ["region", "id"]
REGIONS = ["north", "Süd", "東京"]  # each has its own file or partition, so that the changes of a key stay in order
SHOPS = ["mill", "Straße", "İzmir", "cafe\u0301", "漢字\u3000店", "🥐", 'a,"b"', "", "a name that is too long to be stored inline: ü"]
START = datetime(2025, 5, 6, 8)


@dataclass(frozen=True)
class Change:
    """An insert has no `before`, and a delete no `after`. `metadata` has the values of the metadata columns of its message."""

    number: int
    before: dict | None
    after: dict | None
    metadata: dict = field(default_factory=dict)

    @property
    def row(self):
        return self.after or self.before

    @property
    def split(self):
        return REGIONS.index(self.row["region"])

    @property
    def time(self):
        return START + timedelta(seconds=self.number)


def key_of(row):
    return tuple(row[name] for name in KEY)


def make_changelog(seed, length=240):
    """Inserts, updates, deletes and key changes. A row that moves to another region is deleted and inserted, as Debezium sends it."""
    chance, rows, changes = random.Random(seed), {}, []

    def values():
        drawn = {"shop": chance.choice(SHOPS), "qty": chance.randint(-2, 12), "price": Decimal(chance.randint(-8, 400) * 25).scaleb(-2)}
        nullable = {name: None if chance.random() < 0.15 else value for name, value in drawn.items()}
        return nullable | {"ts": START + timedelta(milliseconds=chance.randrange(300_000))}

    def add(before, after):
        if before:
            del rows[key_of(before)]
        if after:
            after = rows[key_of(after)] = after | {"version": 2 * len(changes) + 1, "deleted": False}
        changes.append(Change(len(changes), before, after))

    while len(changes) < length:
        key = {"region": chance.choice(REGIONS), "id": chance.randrange(14)}
        row = rows.get(key_of(key))
        if row and chance.random() < 0.25:
            add(row, None)
        elif row:
            add(row, row | dict(chance.sample(list(values().items()), chance.randint(1, 3))))
        elif not rows or chance.random() < 0.7:
            add(None, key | values())
        elif (moved := chance.choice(list(rows.values())))["region"] == key["region"]:
            add(moved, moved | key)
        else:
            add(moved, None)
            add(None, moved | key)
    return changes


def as_upserts(changes):
    """A key change becomes a delete and an insert."""
    for change in changes:
        if change.before and change.after and key_of(change.before) != key_of(change.after):
            yield from (replace(change, after=None), replace(change, before=None))
        else:
            yield change


def as_appends(changes):
    """Every version of a row is inserted, and a delete is a last version that is marked as deleted."""
    for change in as_upserts(changes):
        yield replace(change, before=None, after=change.after or change.before | {"version": 2 * change.number, "deleted": True})


@dataclass
class Table:
    """The reference model: the rows that a table has after these messages."""

    messages: list
    has_all_versions: bool

    def rows(self, until=datetime.max):
        rows = {}
        for message in self.messages:
            if message.time > until:
                break
            if message.before:
                del rows[key_of(message.before)]
            if message.after:
                rows[message.after["version"] if self.has_all_versions else key_of(message.after)] = message.after | message.metadata
        return [row for row in rows.values() if self.has_all_versions or not row["deleted"]]
