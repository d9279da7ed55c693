"""The table of each section, in Markdown."""

from collections.abc import Callable
from statistics import median

from peers_report import NAMES, PLAIN
from samples import Samples

from figures.figure import MISSING, Figure, number, span

PATHS = {
    "view": "PostgreSQL to a view",
    "exactly-once": "Kafka to Kafka, exactly once",
    "at-least-once": "Kafka to Kafka, at least once",
}


def markdown(head: list[str], rows: list[list[str]]) -> str:
    return "".join(f"| {' | '.join(row)} |\n" for row in [head, ["---"] * len(head), *rows])


def against_flink(title: str, unit: str, figure: Figure) -> str:
    rows = [[case.replace("/", ", "), figure.spread(case), figure.spread(case, "Flink"), figure.ratio(case)] for case in figure.cases]
    return markdown([title, f"Weir, {unit}", f"Flink, {unit}", "Flink / Weir"], rows)


def reading_share(cost: Figure, engine: str) -> str:
    """The time of q0 as a share of that of the median query."""
    medians = cost.medians(engine)
    return f"{medians['q0'] / median(medians.values()):.0%}" if medians.get("q0", 0) > 0 else MISSING


def sql(samples: Samples) -> str:
    cost, warm, memory = (Figure.of(samples, name) for name in ("ns", "ns_without_jit", "memory_mb"))
    rows = [
        [q, cost.spread(q), cost.spread(q, "Flink"), cost.ratio(q), warm.ratio(q), memory.middle(q), memory.middle(q, "Flink")]
        for q in cost.cases
    ]
    rows.append(["Geometric mean", "", "", cost.mean_ratio(), warm.mean_ratio(), "", ""])
    rows.append(["q0 / median query", reading_share(cost, "Weir"), reading_share(cost, "Flink"), "", "", "", ""])
    head = ["Query", "Weir, ns", "Flink, ns", "Flink / Weir", "Without JIT", "Weir, MB", "Flink, at least MB"]
    return markdown(head, rows) + f"\nFlink's large runs lasted {span(Figure.of(samples, 'run_s').medians('Flink').values())} s.\n"


def nexmark(samples: Samples) -> str:
    rows = []
    for source, weir, title in [*((source, "Weir", title) for source, title in NAMES.items()), ("json", PLAIN, "JSON, plain code")]:
        cost = Figure.of(samples, "ns", f"{source}/")
        rows.append([title, span(cost.medians(weir).values()), *(cost.mean_ratio(peer, weir) for peer in ("Flink", "timely", "Renoir"))])
    return markdown(["Input", "Weir, ns", "Flink / Weir", "timely / Weir", "Renoir / Weir"], rows)


def updates(samples: Samples) -> str:
    cost = Figure.of(samples, "seconds")
    ratios = cost.ratios()
    ranked = sorted(ratios, key=lambda query: ratios[query])
    picked = {"Lowest": ranked[0], "Median": ranked[len(ranked) // 2], "Highest": ranked[-1]} if ranked else {}
    rows = [[f"{title} ratio: query {q}", cost.spread(q), cost.spread(q, "Flink"), cost.ratio(q)] for title, q in picked.items()]
    rows.append([f"All {len(cost.cases)}", *(span(cost.medians(engine).values()) for engine in ("Weir", "Flink")), cost.mean_ratio()])
    return markdown(["Query", "Weir, s", "Flink, s", "Flink / Weir"], rows)


def parallelism(samples: Samples) -> str:
    cost, engines = Figure.of(samples, "ns"), ["Weir, 1 node", "Weir, 3 nodes", "Flink"]
    rows = [[tasks, *(cost.spread(tasks, name) for name in engines), cost.ratio(tasks, below=engines[0])] for tasks in cost.cases]
    return markdown(["Parallelism", *(f"{name}, ns" for name in engines), "Flink / Weir on 1 node"], rows)


def latency(samples: Samples) -> str:
    figures = [Figure.of(samples, name) for name in ("p50_ms", "p99_ms", "core_percent")]
    rows = [
        [PATHS[path], engine, *(figure.spread(path, engine) for figure in figures)]
        for path, engines in figures[0].cases.items()
        for engine in engines
    ]
    return markdown(["Path", "Engine", "Median, ms", "p99, ms", "% of a core"], rows)


def kafka(samples: Samples) -> str:
    cost, elapsed = Figure.of(samples, "ns"), Figure.of(samples, "elapsed_ns")
    rows = [
        [
            job.replace("api/", "C++ ").replace("sql/", "SQL "),
            cost.spread(job),
            cost.spread(job, "Flink"),
            cost.ratio(job),
            elapsed.ratio(job),
        ]
        for job in cost.cases
    ]
    return markdown(["Job", "Weir, ns", "Flink, ns", "Flink / Weir", "The same in elapsed time"], rows)


def batch(samples: Samples) -> str:
    rows = []
    for title, prefix in {"TPC-H": "tpch/", "TPC-DS": "tpcds/"}.items():
        cost, memory = Figure.of(samples, "seconds", prefix), Figure.of(samples, "memory_mb", prefix)
        slow = ", ".join(query for query, ratio in cost.ratios("Weir", "DuckDB").items() if ratio > 2)
        peak = number(max(memory.medians().values()))
        rows.append([title, str(len(cost.cases)), cost.mean_ratio("Weir", "DuckDB"), slow or "None", peak])
    return markdown(["Suite", "Queries", "Weir / DuckDB", "Queries above 2", "Weir's peak, MiB"], rows)


def disk(samples: Samples) -> str:
    cost, elapsed, read, available = (Figure.of(samples, name) for name in ("ns", "elapsed_ns", "read_kb", "available_mib"))
    rows = [
        [keys, cost.spread(keys), cost.spread(keys, "Flink"), cost.ratio(keys), elapsed.ratio(keys)]
        + [read.middle(keys), read.middle(keys, "Flink")]
        for keys in cost.cases
    ]
    head = ["Phase", "Weir, ns", "Flink, ns", "Flink / Weir", "In elapsed time", "Weir reads, kB", "Flink reads, kB"]
    state, memory = Figure.of(samples, "state_mb").middle("all"), span(available.rounds("all") + available.rounds("all", "Flink"))
    return markdown(head, rows) + f"\nThe state had {state} MB. The engine and the page cache together had {memory} MiB.\n"


def disk_sql(samples: Samples) -> str:
    cost, stopped = Figure.of(samples, "seconds"), Figure.of(samples, "stopped")
    rows = []
    for shape in cost.cases:
        bound = "over " if any(stopped.rounds(shape, "Flink")) else ""
        rows.append([f"`{shape}`", cost.spread(shape), bound + cost.spread(shape, "Flink"), bound + cost.ratio(shape)])
    return markdown(["Shape", "Weir, s", "Flink, s", "Flink / Weir"], rows)


def of_weir(title: str, **columns: str) -> Callable[[Samples], str]:
    """A table without another engine. The columns map the names of figures to headings."""

    def table(samples: Samples) -> str:
        figures = [Figure.of(samples, name) for name in columns]
        cases = dict.fromkeys(case for figure in figures for case in figure.cases)
        return markdown([title, *columns.values()], [[case, *(figure.spread(case) for figure in figures)] for case in cases])

    return table


TABLES: dict[str, Callable[[Samples], str]] = {
    "sql": sql,
    "nexmark": nexmark,
    "updates": updates,
    "parallelism": parallelism,
    "latency": latency,
    "kafka": kafka,
    "mysql": lambda samples: against_flink("Table and phase", "ns", Figure.of(samples, "ns")),
    "iceberg": lambda samples: against_flink("Case", "ns", Figure.of(samples, "ns")),
    "batch": batch,
    "disk": disk,
    "disk-sql": disk_sql,
    "changes": of_weir("Change", took_s="Duration, s", pause_ms="Pause, ms", p99_ms="p99 latency, ms", greatest_ms="Maximum, ms"),
    "backfill": of_weir("Source of the new rows", took_s="Duration, s", pause_ms="Pause, ms"),
    "recovery": of_weir("Killed process", seconds="Time until a new result, s", state_mb="State, MB"),
}
