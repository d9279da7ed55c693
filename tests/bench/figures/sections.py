"""The sections of the benchmark page, and the commands that measure each. The page's prose states these sizes."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from peers import WORK

Command = list[str | Path]  # begins with a script in tests/bench


@dataclass(frozen=True)
class Plan:
    build: Path
    folder: Path  # of the page, its charts and the results
    rounds: int
    is_trial: bool

    def command(self, words: str, full: str = "", trial: str = "") -> Command:
        return [*words.split(), *(trial if self.is_trial else full).split()]

    def on_weir(self, words: str, full: str = "", trial: str = "") -> Command:
        return [*self.command(words, full, trial), "--weir", self.build / "bin/weir"]

    def with_rounds(self, words: str, full: str = "", trial: str = "") -> Command:
        return [*self.on_weir(words, full, trial), "--rounds", str(self.rounds)]

    def in_turns(self, *commands: Command) -> list[Command]:
        """For scripts that measure one engine once. Every other round has the reverse order."""
        return [command for number in range(self.rounds) for command in commands[:: (-1) ** number]]


@dataclass(frozen=True)
class Section:
    minutes: int  # an estimate for two cores and three rounds
    subject: str
    commands: Callable[[Plan], list[Command]]


def sql(plan: Plan) -> list[Command]:
    trial = "--queries q0,q4 --sizes 20000,200000 --trial-events 20000"
    return [plan.with_rounds("sql_peers.py --engines Flink", "--seconds 8", trial)]


def nexmark(plan: Plan) -> list[Command]:
    words = f"peers.py --engines Flink,timely,Renoir --parallelism 1 --rounds {plan.rounds}"
    return [plan.command(words, trial="--queries q2 --sizes 20000,200000")]


def updates(plan: Plan) -> list[Command]:
    return [plan.with_rounds("tpc_views.py", "--scale 0.1", "--scale 0.01 --only 3 6")]


def parallelism(plan: Plan) -> list[Command]:
    """With fewer records, the variation of Flink's startup at parallelism 128 exceeds the time for the records."""
    full = "--parallelism 8 128 512 --records 20000000"
    return [plan.with_rounds("scaling.py --only parallelism", full, "--parallelism 8 --records 100000")]


def latency(plan: Plan) -> list[Command]:
    words, trial = "freshness.py --without-idle --settle 1 --cases", "--seconds 2 --rate 50 --warm-up"
    weir = plan.on_weir(f"{words} view exactly-once at-least-once", "--seconds 10 --warm-up 10", f"{trial} 10")
    return plan.in_turns(weir, plan.on_weir(f"{words} flink", "--seconds 10 --warm-up 70", f"{trial} 30"))


def kafka(plan: Plan) -> list[Command]:
    return [
        plan.command(f"kafka.py --jobs window copy --rounds {plan.rounds}", "--bids 1000000", "--bids 200000"),
        plan.with_rounds("kafka_sql.py", "--messages 500000", "--messages 10000"),
    ]


def mysql(plan: Plan) -> list[Command]:
    return [plan.with_rounds("mysql_peers.py", "--rows 500000", "--rows 20000 --tables narrow")]


def iceberg(plan: Plan) -> list[Command]:
    return [plan.with_rounds("lake_peers.py --cases append upsert", "--rows 1000000", "--rows 50000")]


def batch(plan: Plan) -> list[Command]:
    return [plan.with_rounds(f"tpc_peers.py --suite {suite}", "--scale 1", "--scale 0.01 --only 3 6") for suite in ("tpch", "tpcds")]


def disk(plan: Plan) -> list[Command]:
    """Flink gets fewer updates, so that the phases of both engines last about as long. A trial does not limit the memory."""
    words = "disk/disk.py --kills 0 --state-mib 256 --memory-mib 1024"
    full, trial = "--keys 2500000 --leave-mib 1280 --updates", "--keys 20000 --updates 20000 --leave-mib 100000000"
    weir: Command = [*plan.command(words, f"{full} 1000000", trial), WORK / "accounts", "--weir", plan.build / "bin/accounts"]
    return plan.in_turns(weir, [*plan.command(words, f"{full} 100000", trial), WORK / "accounts", "--flink"])


def disk_sql(plan: Plan) -> list[Command]:
    return [plan.with_rounds("disk_peers.py --shapes", "join-200 join-million distinct", "join-200 --rows 40000")]


def changes(plan: Plan) -> list[Command]:
    """One run, in which each change is a sample of the pause."""
    words = plan.command("cluster/changes_bench.py", "--megabytes 1000 --rate 50000", "--megabytes 2 --rate 2000")
    return [[*words, "--build", plan.build, "--svg", plan.folder / "changes.svg"]]


def backfill(plan: Plan) -> list[Command]:
    return [plan.with_rounds("backfill_pause.py", "--keys 2000000", "--keys 20000")]


def recovery(plan: Plan) -> list[Command]:
    return [[*plan.command(f"cluster/cluster_bench.py --only recovery --rounds {plan.rounds}"), "--build", plan.build]]


SECTIONS = {
    "sql": Section(24, "Nexmark in SQL, against Flink SQL", sql),
    "nexmark": Section(9, "Nexmark in C++, against Flink's DataStream API, timely and Renoir", nexmark),
    "updates": Section(10, "TPC-H maintained under updates and deletes, against Flink SQL", updates),
    "parallelism": Section(5, "two shuffles at parallelism 8 to 512, against Flink SQL", parallelism),
    "latency": Section(8, "the time from an event to its result, against Flink SQL", latency),
    "kafka": Section(5, "two C++ jobs and two SQL pipelines from Kafka, against Flink", kafka),
    "mysql": Section(10, "change data capture, against Flink CDC", mysql),
    "iceberg": Section(2, "appends and upserts, against Flink", iceberg),
    "batch": Section(3, "TPC-H and TPC-DS in batch mode, against DuckDB", batch),
    "disk": Section(15, "state that does not fit the page cache, against Flink with RocksDB", disk),
    "disk-sql": Section(4, "SQL state with many rows per key, against Flink with RocksDB", disk_sql),
    "changes": Section(3, "the pause for a rescale, a move and an upgrade", changes),
    "backfill": Section(1, "the pause for a backfill", backfill),
    "recovery": Section(1, "the time from kill -9 to a new result", recovery),
}
