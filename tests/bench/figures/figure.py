"""One measured quantity over cases and engines, with its medians, ranges and ratios as text."""

from collections.abc import Iterable
from dataclasses import dataclass
from statistics import geometric_mean, median

from samples import Samples

MISSING = "n/a"


def number(value: float) -> str:
    """Two significant digits, or the integer."""
    return (
        f"{value:,.0f}"
        if abs(value) >= 9.95 or value == 0 or isinstance(value, int)
        else f"{value:.1f}"
        if abs(value) >= 0.995
        else f"{value:.2f}"
    )


def span(values: Iterable[float]) -> str:
    ordered = sorted(values)
    return " to ".join(dict.fromkeys([number(ordered[0]), number(ordered[-1])])) if ordered else MISSING


@dataclass(frozen=True)
class Figure:
    cases: dict[str, dict[str, list[float]]]

    @staticmethod
    def of(samples: Samples, name: str, prefix: str = "") -> "Figure":
        """The cases whose names have the prefix, which is removed."""
        return Figure({case.removeprefix(prefix): each for case, each in samples.get(name, {}).items() if case.startswith(prefix)})

    def rounds(self, case: str, engine: str = "Weir") -> list[float]:
        return self.cases.get(case, {}).get(engine, [])

    def medians(self, engine: str = "Weir") -> dict[str, float]:
        return {case: median(engines[engine]) for case, engines in self.cases.items() if engine in engines}

    def middle(self, case: str, engine: str = "Weir") -> str:
        return number(median(rounds)) if (rounds := self.rounds(case, engine)) else MISSING

    def spread(self, case: str, engine: str = "Weir") -> str:
        rounds = self.rounds(case, engine)
        return self.middle(case, engine) + (f" ({span(rounds)})" if len(set(map(number, rounds))) > 1 else "")

    def pairs(self, above: str, below: str) -> dict[str, tuple[float, float]]:
        lower = self.medians(below)
        return {case: (upper, lower[case]) for case, upper in self.medians(above).items() if case in lower}

    def ratios(self, above: str = "Flink", below: str = "Weir") -> dict[str, float]:
        """A difference of two runs can be negative through noise, and then has no ratio."""
        return {case: upper / lower for case, (upper, lower) in self.pairs(above, below).items() if min(upper, lower) > 0}

    def ratio(self, case: str, above: str = "Flink", below: str = "Weir") -> str:
        ratios = self.ratios(above, below)
        return number(ratios[case]) if case in ratios else MISSING

    def mean_ratio(self, above: str = "Flink", below: str = "Weir") -> str:
        """The geometric mean and the range over the cases. It says so if a case has no ratio."""
        if not (ratios := self.ratios(above, below).values()):
            return MISSING
        lost = len(self.pairs(above, below)) - len(ratios)
        return f"{number(geometric_mean(ratios))} ({span(ratios)}{f'; {lost} lost in noise' if lost else ''})"
