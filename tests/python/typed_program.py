"""A program that uses most of the API. It passes `mypy --strict`, which also reports an `ignore` that is not needed."""

import dataclasses
import datetime
import decimal
from collections.abc import Iterator
from typing import Annotated, Any, assert_type

import weir
from weir import col


@dataclasses.dataclass
class Reading:
    host: str
    cpu: weir.Float32
    at: weir.Time
    cost: Annotated[decimal.Decimal, weir.Decimal(7, 2)] | None = None


@dataclasses.dataclass
class Jump:
    size: float
    since: weir.Time | None


@weir.row()
class Jumps:
    last = weir.Value(float, 0)
    since = weir.Value(weir.Time, ttl="1h")
    recent = weir.List(float)
    lists = weir.Map(str, list[int])
    cost = weir.Value(weir.Decimal(7, 2))
    hosts = weir.Pickled(set[str])
    model = weir.Pickled()

    def process(self, row: Reading, context: weir.Context) -> Iterator[Jump]:
        assert_type(self.last, float)
        assert_type(self.since, datetime.datetime | None)
        assert_type(self.recent, list[float])
        assert_type(self.lists, dict[str, list[int]])
        assert_type(self.hosts, set[str])
        assert_type(self.model, Any)
        yield Jump(row.cpu - self.last, self.since)
        self.last, self.since, self.cost = row.cpu, context.time, row.cost
        context.timer_after("1min")

    def on_timer(self, time: datetime.datetime, context: weir.Context) -> None:
        self.since = None

    def mistake(self) -> None:
        self.last = "high"  # type: ignore[assignment]


def label(row: weir.Row) -> str:
    return f"{row.host} {row['size']} {row.get('since')} {'size' in row} {len(dict(row))}"


@weir.batch(twice=float)
def twice(batch: weir.Batch) -> Any:
    return 2 * batch["size"]


def total(so_far: float, row: weir.Row) -> float:
    return so_far + float(row.twice)


limit: float = weir.option("limit", 0.1)
readings = weir.from_rows([Reading("a", 0.5, datetime.datetime(2025, 5, 6))], **weir.schema(Reading)).event_time("at", "5s", idle="1min")
jumps = readings.key_by("host").process("jumps", Jumps, in_order=True).map(label).map(twice).filter(lambda row: row.size > limit)
joined = jumps.join(readings, "host", how="left", within=("-1s", datetime.timedelta(0))).join_asof(readings.select("host"), "host")
marked = joined.filter((col.cpu > 0) & ~(col.host == "b")).with_columns(a=weir.lit("x") + col.host, b=round(1 - col.cpu // 2, 1))
windows = marked.key_by(["host"]).window(weir.session("1min"))
topic = weir.Kafka("localhost:9092", "peaks", window_end=weir.Metadata("timestamp", weir.Time))
output: weir.Output = windows.aggregate(peak=weir.max("cpu"), all=weir.values("cpu", order_by="at")).sink("peaks", topic)
print(weir.sql("SELECT host, total FROM t", t=windows.fold(0.0, total)).head(parallelism=1, settings={"overflow": "fail"}))
