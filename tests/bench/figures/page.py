"""Writes the stored results into the page, between the markers `<!-- NAME -->` and `<!-- /NAME -->`, and draws the charts."""

from pathlib import Path

from figures import conditions, results
from figures.charts import CHARTS
from figures.figure import span
from figures.results import Result
from figures.sections import SECTIONS
from figures.summary import HEADLINES
from figures.tables import TABLES, markdown

BUSY_CORES = 0.15  # more other load than kernel threads explain


def conditions_of(stored: dict[str, Result]) -> str:
    """One paragraph, unless the sections were measured with different code or machines."""
    groups: dict[str, dict[str, Result]] = {}
    for name, result in stored.items():
        versions = ", ".join(f"{program} {version}" for program, version in result.versions.items())
        commit = conditions.last_code_change(result.commit)[:8]
        setup = f"the {result.profile} build of the code of commit {commit}, on {result.machine}.\nThe versions were {versions}"
        groups.setdefault(f"{setup}. The number of rounds was {result.rounds}", {})[name] = result
    paragraphs = []
    for setup, group in groups.items():
        subject = "All sections" if len(group) == len(SECTIONS) else "The sections " + ", ".join(f"`{name}`" for name in group)
        other, stolen = span(each.other_cores for each in group.values()), span(each.stolen_cores for each in group.values())
        paragraphs.append(
            f"{subject} were measured with {setup}.\nOn average over a section, other processes and kernel threads used {other} cores, "
            f"and the host withheld {stolen}.\n"
        )
    return "\n".join(paragraphs)


def fill(page: Path, blocks: dict[str, str]) -> str:
    """Returns a notice of what was written."""
    text, unplaced = page.read_text(), []
    for name, block in blocks.items():
        before, begin, rest = text.partition(f"<!-- {name} -->\n")
        _, end, after = rest.partition(f"<!-- /{name} -->\n")
        if end:
            text = before + begin + block + end + after
        else:
            unplaced.append(name)
    page.write_text(text)
    return f"{page} has no markers for: {' '.join(unplaced)}; add them and use --report" if unplaced else f"wrote {page}"


def write(folder: Path, readme: Path | None) -> list[str]:
    """The project's README repeats the summary. Returns notices about results that are missing, doubtful or have no place on the page."""
    stored = {name: result for name in SECTIONS if (result := results.load(folder, name))}
    notices = [f"{name}: other processes used {each.other_cores} cores" for name, each in stored.items() if each.other_cores > BUSY_CORES]
    if missing := [name for name in SECTIONS if name not in stored]:
        notices.append(f"not measured: {' '.join(missing)}")
    blocks = {name: TABLES[name](result.samples) for name, result in stored.items()}
    headlines = [[title, headline(stored[name].samples)] for name, (title, headline) in HEADLINES.items() if name in stored]
    blocks |= {"summary": markdown(["Benchmark", "Result"], headlines), "conditions": conditions_of(stored)}
    for name in CHARTS.keys() & stored.keys():
        (folder / f"{name}.svg").write_text(CHARTS[name](stored[name].samples))
    page = folder / "README.md"
    notices.append(fill(page, blocks))
    if readme:
        notices.append(fill(readme, {"summary": blocks["summary"].replace("](#", f"]({page.relative_to(readme.parent)}#")}))
    return notices
