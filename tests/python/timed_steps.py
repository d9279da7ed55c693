"""Every kind of window and join over seeded, disordered files, and a plain model of each. As a program, it runs them in one job."""

import collections
import datetime
import itertools
import json
import os
import random
import sys
from pathlib import Path

import weir

START = datetime.datetime(2025, 5, 6)
ROWS, FILES = 900, 3
Event = collections.namedtuple("Event", "second id key")
WINDOWS = {
    "tumbling": weir.tumbling("60s"),
    "sliding": weir.sliding("60s", "20s"),
    "session": weir.session("12500ms"),
    "count": weir.count_window(7),
    "overlapping": weir.count_window(5, 2),
    "timeout": weir.count_window(7, timeout="1h"),
}


def write_events(folder, seed, keys):
    """Each file spans the whole time, and is out of order by less than 30 s. Returns the events in time order."""
    chance = random.Random(seed)
    events = [Event(second, number, chance.choice(keys)) for number, second in enumerate(chance.sample(range(2 * ROWS), ROWS))]
    folder.mkdir()
    for file in range(FILES):
        arriving = sorted(events[file::FILES], key=lambda event: event.second + chance.uniform(0, 30))
        (folder / f"{file}.json").write_text("".join(json.dumps(event._asdict()) + "\n" for event in arriving))
    return sorted(events)


def windows_of(kind, events):
    if kind in ("tumbling", "sliding"):
        starts = range(-60, 2 * ROWS, 60 if kind == "tumbling" else 20)
        return [[event for event in events if start <= event.second < start + 60] for start in starts]
    if kind == "session":
        cuts = [i for i in range(1, len(events)) if events[i].second - events[i - 1].second > 12.5]
        return [events[start:end] for start, end in itertools.pairwise([0, *cuts, len(events)])]
    size, every, timeout = WINDOWS[kind]
    return [events[start : start + size] for start in range(0, len(events), every) if timeout or start + size <= len(events)]


def joined(left, right, how, matches):
    pairs = [(a, b) for a in left for b in right if a.key == b.key and a.key is not None and matches(a, b)]
    rows = [[a.key, a.id, b.id] for a, b in pairs]
    rows += [[a.key, a.id, None] for a in set(left) - {a for a, _ in pairs} if how in ("left", "full")]
    return rows + [[b.key, None, b.id] for b in set(right) - {b for _, b in pairs} if how in ("right", "full")]


def model(left, right):
    wanted = {}
    by_key = {key: [event for event in left if event.key == key] for key in {event.key for event in left}}
    for kind in WINDOWS:
        rows = [[key, [event.id for event in window]] for key, own in by_key.items() for window in windows_of(kind, own) if window]
        wanted[f"fold {kind}"] = wanted[f"values {kind}"] = rows
    del wanted["values timeout"]
    for how in "inner", "left", "right", "full":
        wanted[f"interval {how}"] = joined(left, right, how, lambda a, b: -3 <= b.second - a.second <= 10)
        wanted[f"regular {how}"] = joined(left, right, how, lambda a, b: a.second == b.second)
    latest = {a: max((b for b in right if b.key == a.key and b.second <= a.second), default=None) for a in left}
    for how in "inner", "left":
        wanted[f"asof {how}"] = joined(left, right, how, lambda a, b: b == latest[a])
    wanted["state"] = [[key, event.id, number + 1] for key, own in by_key.items() for number, event in enumerate(own)]
    return wanted


class Numbers:
    seen = weir.Pickled(set)

    def process(self, row, context):
        self.seen.add(row.id)
        return row.id, len(self.seen)


class Parses:
    """Kills the program once a checkpoint is complete that covers `rows` of this task's rows."""

    def __init__(self, rows):
        self.rows, self.checkpoints, self.program = rows, 0, os.getpid()

    def __call__(self, row):
        self.rows -= 1
        return START + datetime.timedelta(seconds=row.second)

    def on_checkpoint(self):
        self.checkpoints += self.rows <= 0
        if self.checkpoints == 2:
            os.kill(self.program, 9)


def steps(left, right):
    streams = {}
    for kind, window in WINDOWS.items():
        windows = left.key_by("key").window(window)
        streams[f"fold {kind}"] = windows.fold([], lambda ids, row: ids.append(row.id), ids=list[int]).select("key", "ids")
        if kind != "timeout":
            streams[f"values {kind}"] = windows.aggregate(ids=weir.values("id", order_by="at")).select("key", "ids")
    joins = {f"asof {how}": left.join_asof(right, "key", how=how) for how in ("inner", "left")}
    for how in "inner", "left", "right", "full":
        joins[f"interval {how}"] = left.join(right, "key", how=how, within=("-3s", "10s"))
        joins[f"regular {how}"] = left.join(right, "key", "second", how=how)
    streams |= {name: join.select("key", "id", "id_right") for name, join in joins.items()}
    streams["state"] = left.key_by("key").process(Numbers, in_order=True, cache_mb=0.002, id=int, number=int).drop("at")
    return streams


def main(folder, rows_before_kill, options):
    left, right = (
        weir.source(name, weir.JsonFile(folder / name)).map(Parses(rows_before_kill), at=weir.Time).event_time("at", "30s")
        for name in ("left", "right")
    )
    sinks = [stream.to_changelog().sink(name, weir.JsonFile(folder / name)) for name, stream in steps(left, right).items()]
    weir.run(*sinks, state_dir=folder / "checkpoints", resume=True, quiet=True, **options)


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]), json.loads(sys.argv[3]))
