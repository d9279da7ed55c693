"""Metadata and formats, against a real broker."""

import datetime
import pathlib
import sys
import unittest

from effort import long_only

import weir

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "sql"))
from servers import Broker  # noqa: E402

NOW = datetime.datetime.now(datetime.UTC).replace(minute=0, second=0, microsecond=0)  # the broker deletes old messages


def read(table):
    return weir.source("in", table.with_options({"scan.bounded.mode": "latest-offset"}))


@long_only
def test_metadata_formats_and_upserts(request):
    request.addfinalizer(unittest.doModuleCleanups)  # stops the broker
    broker = Broker()
    for topic in "clicks", "counts":
        broker.create(topic)
    rows = [{"page": page, "at": NOW + datetime.timedelta(seconds=40 * i), "tags": {"via": b"web"}} for i, page in enumerate("aab")]
    clicks = weir.from_rows(rows, page=str, at=weir.Instant, tags=dict[str, bytes])
    metadata = {"at": weir.Metadata("timestamp"), "tags": weir.Metadata("headers")}
    counts = weir.Kafka(broker.address, "counts", page=str, n=int).with_key("page").with_options({"connector": "upsert-kafka"})
    weir.run(
        clicks.sink("clicks", weir.Kafka(broker.address, "clicks", **metadata).with_options({"format": "csv"})),
        clicks.key_by("page").aggregate(n=weir.count()).sink("counts", counts),
    )
    raw = read(weir.Kafka(broker.address, "clicks", page=str, offset=weir.Metadata("offset"), **metadata).with_options({"format": "raw"}))
    assert sorted(raw.filter(weir.col.offset >= 0).drop("offset").collect(), key=lambda row: row["at"]) == rows
    assert [row["n"] for row in raw.event_time("at").window(weir.tumbling("1min")).aggregate(n=weir.count()).collect()] == [2, 1]
    assert {row["page"]: row["n"] for row in read(counts).collect()} == {"a": 2, "b": 1}
