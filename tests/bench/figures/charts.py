"""Bar charts in SVG. A bar is the median of the rounds, and the line across its end is their range."""

from collections.abc import Callable
from html import escape
from statistics import median

from peers_report import NAMES, STYLE
from samples import Samples

from figures.figure import Figure, number

LABEL, PANEL, VALUE, TOP, BAR, GAP = 48, 780, 56, 60, 10, 8  # pixels; the panels share their width


def text(x: float, y: float, words: str, kind: str = "") -> str:
    return f'<text x="{x:.0f}" y="{y:.0f}" class="{kind}">{escape(words)}</text>'


def bar(x: float, y: float, scale: float, engine: str, rounds: list[float]) -> str:
    low, middle, high = (max(value, 0) * scale for value in (min(rounds), median(rounds), max(rounds)))
    return (
        f'<rect x="{x:.0f}" y="{y}" width="{max(middle, 1):.1f}" height="{BAR}" rx="2" class="{engine}"/>'
        f'<path d="M{x + low:.1f} {y + BAR / 2}H{x + high:.1f}" stroke="#59636e"/>'
    ) + text(x + high + 5, y + BAR - 1, number(median(rounds)), "small")


def bars(title: str, engines: list[str], panels: dict[str, Figure]) -> str:
    """The panels stand side by side, and each has its own scale."""
    cases = list(dict.fromkeys(case for figure in panels.values() for case in figure.cases))
    row, panel = len(engines) * (BAR + 1) + GAP, PANEL / len(panels)
    width, height = LABEL + PANEL, TOP + len(cases) * row
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" role="img">',
        f"<title>{escape(title)}</title><style>{STYLE}</style>",
        text(0, 14, title, "title"),
        *(text(0, TOP + i * row + row / 2, case) for i, case in enumerate(cases)),
    ]
    for i, engine in enumerate(engines):
        parts.append(f'<rect x="{520 + i * 70}" y="5" width="10" height="10" rx="2" class="{engine}"/>' + text(534 + i * 70, 14, engine))
    for column, (name, figure) in enumerate(panels.items()):
        x = LABEL + column * panel
        found = {(i, j): figure.rounds(case, engine) for i, case in enumerate(cases) for j, engine in enumerate(engines)}
        longest = max((value for rounds in found.values() for value in rounds if value > 0), default=1)
        parts.append(text(x, TOP - 14, name, "small"))
        for (i, j), rounds in found.items():
            if rounds:
                parts.append(bar(x, TOP + i * row + j * (BAR + 1), (panel - VALUE) / longest, engines[j], rounds))
    return "\n".join([*parts, "</svg>", ""])


CHARTS: dict[str, Callable[[Samples], str]] = {
    "nexmark": lambda samples: bars(
        "Nexmark: processor time per event in nanoseconds",
        ["Weir", "Flink", "timely", "Renoir"],
        {title: Figure.of(samples, "ns", f"{source}/") for source, title in NAMES.items()},
    ),
    "updates": lambda samples: bars(
        "TPC-H as maintained views: processor time in seconds", ["Weir", "Flink"], {"By query": Figure.of(samples, "seconds")}
    ),
}
