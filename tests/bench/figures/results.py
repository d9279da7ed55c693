"""The stored result of a section: results/SECTION.json beside the page."""

import json
import re
from dataclasses import dataclass
from pathlib import Path

from peers import Failure
from samples import Samples

from figures import conditions
from figures.sections import Plan


@dataclass(frozen=True)
class Result:
    commit: str
    profile: str
    machine: str
    versions: dict[str, str]
    date: str
    rounds: int
    minutes: float
    other_cores: float  # the average use by other processes and kernel threads
    stolen_cores: float  # the average that the host of a virtual machine withheld
    samples: Samples

    def is_current(self, plan: Plan) -> bool:
        if (self.rounds, self.profile, self.machine) != (plan.rounds, conditions.profile_of(plan.build), conditions.machine()):
            return False
        try:
            return not conditions.code_changed_since(self.commit)
        except Failure:  # this clone lacks the commit
            return False


def load(folder: Path, section: str) -> Result | None:
    file = folder / "results" / f"{section}.json"
    return Result(**json.loads(file.read_text())) if file.exists() else None


def store(folder: Path, section: str, result: Result) -> None:
    text = json.dumps(vars(result), indent=1)
    text = re.sub(r"\[[^\]\"]*\]", lambda rounds: "".join(rounds[0].split()), text)  # one line for the rounds of a figure
    unfinished = folder / "results" / f"{section}.new"
    unfinished.write_text(text + "\n")
    unfinished.rename(unfinished.with_suffix(".json"))
