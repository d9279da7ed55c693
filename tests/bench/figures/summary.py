"""The headline of each section with its conditions, in the form of the performance table of the project's README."""

from collections.abc import Callable

from samples import Samples

from figures.figure import Figure, span
from figures.tables import reading_share

PAUSING = ("rescale", "move", "upgrade")


def sql(samples: Samples) -> str:
    cost = Figure.of(samples, "ns")
    return (
        f"Flink SQL takes {cost.mean_ratio()} times as long, or {Figure.of(samples, 'ns_without_jit').mean_ratio()} without its JIT "
        f"compiler, in runs of {span(Figure.of(samples, 'run_s').medians('Flink').values())} s. Merely reading the JSON (q0) takes "
        f"{reading_share(cost, 'Flink')} of the time of Flink's median query."
    )


def nexmark(samples: Samples) -> str:
    lines, generated, memory = (Figure.of(samples, "ns", f"{source}/") for source in ("json", "generated", "memory"))
    return (
        f"Flink's DataStream API takes {lines.mean_ratio()} times as long from JSON, and {generated.mean_ratio()} with generated events. "
        f"From memory and without checkpoints, timely takes {memory.mean_ratio('timely')} and Renoir {memory.mean_ratio('Renoir')}."
    )


def parallelism(samples: Samples) -> str:
    cost = Figure.of(samples, "ns")
    ratios, one, three = cost.ratios(below="Weir, 1 node"), cost.medians("Weir, 1 node"), cost.medians("Weir, 3 nodes")
    return (
        f"At parallelism {span(map(int, one))}, a record takes {span(one.values())} ns on one node and {span(three.values())} ns on three. "
        f"At {span(map(int, ratios))}, Flink takes {span(ratios.values())} times as long as one node. All tasks share one machine."
    )


def latency(samples: Samples) -> str:
    def delay(path: str, engine: str = "Weir") -> str:
        return f"{Figure.of(samples, 'p50_ms').middle(path, engine)} and {Figure.of(samples, 'p99_ms').middle(path, engine)} ms"

    return (
        f"The median and p99 are {delay('view')} from PostgreSQL to a view. From Kafka to Kafka, they are {delay('exactly-once')} "
        f"exactly once, and {delay('at-least-once')} at least once (Flink: {delay('at-least-once', 'Flink')})."
    )


def flink_takes(samples: Samples, *cases: tuple[str, str]) -> str:
    """Each case is a part of a case's name and its description."""
    ratios = Figure.of(samples, "ns").ratios()
    first, *others = ((span(ratio for case, ratio in ratios.items() if part in case), words) for part, words in cases)
    return f"Flink takes {first[0]} times as long {first[1]}" + "".join(f", and {times} times {words}" for times, words in others) + "."


def batch(samples: Samples) -> str:
    tpch, tpcds = (Figure.of(samples, "seconds", prefix).mean_ratio("Weir", "DuckDB") for prefix in ("tpch/", "tpcds/"))
    return f"Weir takes {tpch} and {tpcds} times as long as DuckDB."


def disk(samples: Samples) -> str:
    cost, elapsed = Figure.of(samples, "ns"), Figure.of(samples, "elapsed_ns")
    state, memory = Figure.of(samples, "state_mb").middle("all"), Figure.of(samples, "available_mib").middle("all")
    return (
        f"With {state} MB of state and {memory} MiB for the engine and the page cache, Flink with RocksDB takes {cost.ratio('uniform')} "
        f"times as long for uniform updates, or {elapsed.ratio('uniform')} times in elapsed time."
    )


def disk_sql(samples: Samples) -> str:
    ratios = Figure.of(samples, "seconds").ratios().values()
    is_bound = any(any(engines["Flink"]) for engines in samples["stopped"].values())
    times = f"at least {span(sorted(ratios)[:1])}" if is_bound else span(ratios)
    return f"With 10 MiB of state memory and cached files, Flink with RocksDB takes {times} times as long."


def pauses(samples: Samples, *prefixes: str) -> str:
    cases = [engines["Weir"] for case, engines in samples["pause_ms"].items() if case.startswith(prefixes)]
    return f"Processing pauses for {span(pause for rounds in cases for pause in rounds)} ms."


def recovery(samples: Samples) -> str:
    worker, node, leader = map(Figure.of(samples, "seconds").middle, ("worker", "node", "leader"))
    return f"New results appear after {worker} s for a worker, {node} s for a node and {leader} s for the leader."


HEADLINES: dict[str, tuple[str, Callable[[Samples], str]]] = {
    "sql": ("[Nexmark in SQL](#sql)", sql),
    "nexmark": ("[Nexmark in C++](#nexmark)", nexmark),
    "updates": (
        "[Updating input](#updating-input): TPC-H as maintained views",
        lambda samples: f"Flink SQL takes {Figure.of(samples, 'seconds').mean_ratio()} times as long, including the parsing of JSON.",
    ),
    "parallelism": ("[High parallelism](#high-parallelism)", parallelism),
    "latency": ("[Latency](#latency)", latency),
    "kafka": ("[Kafka](#from-kafka)", lambda samples: flink_takes(samples, ("api/", "as Weir's C++ jobs"), ("sql/", "in SQL"))),
    "mysql": (
        "[Change data capture from MySQL](#from-mysql)",
        lambda samples: flink_takes(samples, ("/snapshot", "for a snapshot"), ("/log", "for the binary log")),
    ),
    "iceberg": (
        "[Writing to Iceberg](#to-iceberg)",
        lambda samples: flink_takes(samples, ("append", "for appends"), ("upsert", "for upserts")),
    ),
    "batch": ("[TPC-H and TPC-DS](#tpc-h-and-tpc-ds) in batch mode", batch),
    "disk": ("[State on disk](#state-on-disk), beyond the page cache", disk),
    "disk-sql": ("[SQL state on disk](#keys-with-many-rows-in-sql), with many rows per key", disk_sql),
    "changes": ("[Rescaling, moving or upgrading a job](#changes) with 1 GB of state", lambda samples: pauses(samples, *PAUSING)),
    "backfill": ("[Backfilling an edited view](#backfills) of two million rows", lambda samples: pauses(samples, "")),
    "recovery": ("[Recovery from `kill -9`](#recovery)", recovery),
}
