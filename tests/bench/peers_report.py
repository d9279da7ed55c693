"""What peers.py measured, as a table in Markdown and a chart in SVG."""
import json
import math
import re
from statistics import median

NAMES = {"memory": "From memory", "json": "From JSON lines", "generated": "Generated"}
ENGINES = ["Weir", "Flink", "timely", "Renoir"]
WITHOUT_CHECKPOINTS = ["timely", "Renoir"]
ONE_CORE = "Weir on one core"
PLAIN = "Weir, plain code"


def nanoseconds(run):
    """Processor time of an event."""
    return (run["large"]["cpu_seconds"] - run["small"]["cpu_seconds"]) / more_events(run) * 1e9


def events_per_second(run):
    return more_events(run) / max(run["large"]["seconds"] - run["small"]["seconds"], 1e-3)


def more_events(run):
    return run["events"]["large"] - run["events"]["small"]


def line(run):
    return (f"{run['engine']:6} at {run['parallelism']}, round {run['round']}: {nanoseconds(run):5.0f} ns of processor time an event, "
            f"{events_per_second(run) / 1e6:.2f} M events/s")


class Results:
    def __init__(self, path):
        self.runs = [json.loads(line) for line in path.read_text().splitlines()]
        self.queries = sorted({run["query"] for run in self.runs}, key=lambda name: (int(re.search(r"\d+", name)[0]), name))
        self.sources = [source for source in NAMES if any(run["source"] == source for run in self.runs)]
        self.engines = [engine for engine in ENGINES if any(run["engine"] == engine for run in self.runs)]

    def of(self, figure, query, source, engine, parallelism):
        wanted = (query, source, engine, parallelism)
        return sorted(figure(run) for run in self.runs
                      if (run["query"], run["source"], run["engine"], run["parallelism"]) == wanted)

    def cost(self, query, source, engine):
        return self.of(nanoseconds, query, source, engine, min(run["parallelism"] for run in self.runs))


def geometric_mean(numbers):
    return math.prod(numbers) ** (1 / len(numbers))


def markdown(head, rows):
    return "".join(f"| {' | '.join(row)} |\n" for row in [head, ["---"] * len(head), *rows])


def costs(results, source):
    """Of every query, and how many times Weir's those of the peers are."""
    weir, *peers = results.engines
    rows, all_times = [], {peer: [] for peer in peers}
    for query in results.queries:
        cost = {engine: results.cost(query, source, engine) for engine in results.engines}
        if not cost[weir]:
            continue
        cells = {engine: f"{median(cost):.0f} ({cost[0]:.0f} to {cost[-1]:.0f})" if cost else "" for engine, cost in cost.items()}
        row = [query, cells[weir]]
        for peer in peers:
            times = median(cost[peer]) / median(cost[weir]) if cost[peer] else None
            row += [cells[peer], f"{times:.1f}" if times else ""]
            all_times[peer] += [times] if times else []
        rows.append(row)
    rows.append(["geometric mean", "", *(cell for times in all_times.values() for cell in ("", f"{geometric_mean(times):.1f}" if times else ""))])
    heads = [f"{peer}, ns{' (no checkpoints)' if peer in WITHOUT_CHECKPOINTS else ''}" for peer in peers]
    return markdown([NAMES[source], f"{weir}, ns", *(cell for head in heads for cell in (head, "times"))], rows)


def plain_code(results):
    """The queries of feeds/plain_nexmark.cpp beside Flink's."""
    rows, all_times = [], []
    for query in results.queries:
        plain, flink = (results.cost(query, "json", engine) for engine in (PLAIN, "Flink"))
        if plain and flink:
            all_times.append(median(flink) / median(plain))
            rows.append([query, f"{median(plain):.0f} ({plain[0]:.0f} to {plain[-1]:.0f})", f"{all_times[-1]:.1f}"])
    head = ["From JSON lines, in plain code", "Weir, ns", "Flink to Weir"]
    return markdown(head, [*rows, ["geometric mean", "", f"{geometric_mean(all_times):.1f}"]]) if rows else ""


def rates(results):
    """Events per second, of the queries that all engines have."""
    rows = []
    for source in results.sources:
        for tasks in sorted({run["parallelism"] for run in results.runs if run["source"] == source}):
            rate = {query: [results.of(events_per_second, query, source, engine, tasks) for engine in results.engines]
                    for query in results.queries}
            common = [rates for rates in rate.values() if all(rates)]
            if common:
                means = [geometric_mean([median(rates[i]) for rates in common]) for i in range(len(results.engines))]
                rows.append([f"{NAMES[source]}, parallelism {tasks}", *(f"{mean / 1e6:.2f}" for mean in means)])
    return markdown(["Million events per second, geometric mean", *results.engines], rows)


def two_cores(results):
    """Weir at parallelism 2 beside Flink at the same, and beside itself on one core; geometric means over the queries."""
    def ratio(figure, source, above, below):
        pairs = [[results.of(figure, query, source, engine, 2) for engine in (above, below)] for query in results.queries]
        ratios = [median(a) / median(b) for a, b in pairs if a and b]
        return f"{geometric_mean(ratios):.2f} ({min(ratios):.1f} to {max(ratios):.1f})" if ratios else ""

    rows = [[NAMES[source], ratio(nanoseconds, source, "Flink", "Weir"), ratio(events_per_second, source, "Weir", ONE_CORE)]
            for source in results.sources]
    rows = [row for row in rows if row[-1]]
    head = ["Parallelism 2, geometric mean (single queries)", "Flink's processor time to Weir's", "Weir's rate to its own on one core"]
    return markdown(head, rows) if rows else ""


STYLE = """
  text { font: 12px system-ui, sans-serif; fill: #1f2328 }
  .small { font-size: 11px; fill: #59636e }
  .title { font-weight: 600 }
  .Weir { fill: #0969da }
  .Flink { fill: #afb8c1 }
  .timely { fill: #d4a72c }
  .Renoir { fill: #a475f9 }
  @media (prefers-color-scheme: dark) {
    text { fill: #f0f6fc }
    .small { fill: #9198a1 }
    .Weir { fill: #4493f8 }
    .Flink { fill: #656c76 }
    .timely { fill: #9e6a03 }
    .Renoir { fill: #8957e5 }
  }
"""


def chart(results):
    """A bar for each query and engine, and a panel for each source; the bars of a panel have one scale."""
    left, panel, gap, top, bar = 64, 260, 24, 56, 10
    row = len(results.engines) * (bar + 1) + 8
    width = left + len(results.sources) * (panel + gap)
    height = top + len(results.queries) * row + 8
    title = "Processor time of an event in nanoseconds"
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" role="img">',
             f"<title>{title}: {', '.join(results.engines)}</title>", f"<style>{STYLE}</style>"]

    def text(x, y, words, kind=""):
        parts.append(f'<text x="{x:.0f}" y="{y:.0f}" class="{kind}">{words}</text>')

    text(0, 14, title, "title")
    for i, engine in enumerate(results.engines):
        parts.append(f'<rect x="{310 + i * 70}" y="5" width="10" height="10" rx="2" class="{engine}"/>')
        text(324 + i * 70, 14, engine)
    for i, query in enumerate(results.queries):
        text(0, top + i * row + 14, query)
    for i, source in enumerate(results.sources):
        x = left + i * (panel + gap)
        text(x, top - 14, NAMES[source], "small")
        costs = {(query, engine): median(cost) for query in results.queries for engine in results.engines
                 if (cost := results.cost(query, source, engine))}
        scale = (panel - 40) / max(costs.values())
        for (query, engine), cost in costs.items():
            y = top + results.queries.index(query) * row + results.engines.index(engine) * (bar + 1)
            parts.append(f'<rect x="{x}" y="{y}" width="{max(cost * scale, 1):.1f}" height="{bar}" rx="2" class="{engine}"/>')
            text(x + cost * scale + 5, y + 9, f"{cost:.0f}", "small")
    return "\n".join([*parts, "</svg>", ""])


def write(runs, directory, measured_with):
    results = Results(runs)
    tables = "\n".join([*(costs(results, source) for source in results.sources), plain_code(results), rates(results), two_cores(results)])
    (directory / "peers.md").write_text(f"{measured_with}\n\n{tables}")
    (directory / "peers.svg").write_text(chart(results))
    print(f"\n{tables}\nalso in {directory}: peers.md, peers.svg, runs.jsonl")
