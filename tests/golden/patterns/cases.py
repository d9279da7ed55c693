#!/usr/bin/env python3
"""usage: cases.py GOLDEN SEED COUNT > cases.txt

Draws patterns and records, and asks Flink CEP (by Java and Maven) and Weir (by the test program GOLDEN, build/bin/golden). Where they
differ, the line names a kind that deploy/manual/cpp/patterns.md lists and whose shape the pattern has. Any other difference is an error.

  line      := pattern "|" record* "|" answer ["|" difference "|" answer]     Flink's answer, then Weir's
  answer    := (matches | "refused" | "failed") "|" timeouts
  record    := letter number "=" value "@" time
  pattern   := step (link step)* ["within" ms] ["skip" strategy]
  step      := (name [":" condition] | "(" pattern ")") word*                 words as in Pattern<T>; "gap" is within_previous
  condition := ("*" | letters) [">" step | "<" number]                        above that step's last value; the step's sum is less
"""

import collections
import os
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

LOOP = r"(one_or_more|times(_or_more)?( \d)+)"
WORDS = r"( (consecutive|allow_combinations|greedy|until x|optional|gap \d))*"
DIFFERENCES = {
    "gap": r"(?=.*gap).*(_more|times|optional|not_next)",
    "greedy": r"(times \d \d|consecutive) greedy|greedy (until|optional|not_next)",
    "not": rf"not_followed_by \S+ (not_|\)|\S+ \()|({LOOP}{WORDS}|\)) not_followed_by \S+ within|not_\w+ .*(optional|times \d \d)",
    "group": rf"\) ({LOOP}|optional)|\( \S+ {LOOP}|optional \)",
}


def draw_step(draw: random.Random, name: str, place: str) -> str:
    if place == "top" and draw.random() < 0.08:
        quantifier = draw.choice(["", " times 2", " one_or_more", " optional", " times 1 2 consecutive"])
        return f"( {draw_steps(draw, [name + '1', name + '2'])} ){quantifier}"
    letter = name[0]
    text = name + ":" + draw.choice([letter] * 6 + ["*", f"{letter}>{name}", f"{letter}b", f"{letter}<9"])
    loop = draw.choice([""] * 6 + [" one_or_more"] * 3 + [" times 2", " times 1 2", " times 2 3", " times_or_more 2"])
    if loop:
        text += loop + draw.choice([""] * 3 + [" consecutive", " allow_combinations", " greedy"])
    if "more" in loop and draw.random() < 0.2:
        text += " until x"
    if place != "head" and draw.random() < 0.15:
        text += " optional"
    return text + (" gap 3" if draw.random() < 0.05 else "")


def draw_steps(draw: random.Random, names: list[str]) -> str:
    inside = len(names[0]) > 1
    text = draw_step(draw, names[0], "head" if inside else "top")
    for name in names[1:]:
        link = draw.choice(["next", "followed_by_any"] * 2 + ["followed_by"] * 4 + ["not_next", "not_followed_by"])
        text += f" {link} " + (name + ":" + name[0] if "not" in link else draw_step(draw, name, "inside" if inside else "top"))
    return text


def draw_case(draw: random.Random) -> str:
    letters = "abcd"[: draw.choice([1, 2, 2, 3, 3, 4])]
    pattern = draw_steps(draw, list(letters))
    if draw.random() < 0.5:
        pattern += f" within {draw.randint(3, 12)}"
    pattern += draw.choice([""] * 3 + [" skip past_last", " skip to_next", " skip to_first a", " skip to_last " + draw.choice(letters)])
    time, records = 1, []
    for number in range(draw.randint(4, 9)):
        time += draw.choice([0, 1, 1, 1, 3])
        likely = letters[min(number // 2, len(letters) - 1)]
        records.append(f"{draw.choice(likely * 3 + letters + 'x')}{number + 1}={draw.randint(1, 5)}@{time}")
    return pattern + "|" + " ".join(records)


def ask(golden: str, cases: list[str]) -> list[tuple[str, str, str]]:
    here = Path(__file__).parent
    with tempfile.TemporaryDirectory() as scratch:
        jars, asked, answered = (Path(scratch, name) for name in ("jars", "asked", "answered"))
        asked.write_text("\n".join(cases) + "\n")
        maven = ["mvn", "-q", "-f", str(here / "pom.xml"), "dependency:build-classpath", f"-Dmdep.outputFile={jars}"]
        subprocess.run(maven, check=True, stdout=sys.stderr)
        java = ["java", "-cp", jars.read_text(), str(here / "FlinkAnswers.java")]
        flink = subprocess.run(java, input=asked.read_text(), text=True, check=True, stdout=subprocess.PIPE).stdout
        files = {"WEIR_PATTERN_CASES": str(asked), "WEIR_PATTERN_ANSWERS": str(answered)}
        subprocess.run([golden, "--source-file=*/patterns_test.cpp"], env=os.environ | files, check=True, stdout=sys.stderr)
        return list(zip(cases, flink.splitlines(), answered.read_text().splitlines(), strict=True))


def difference_of(pattern: str, flink: str, weir: str) -> str:
    if flink.startswith("failed"):
        return "unexplained"
    if flink.startswith("refused") or weir.startswith("refused"):
        return "refusal"
    return next((name for name, shape in DIFFERENCES.items() if re.search(shape, pattern)), "unexplained")


def main() -> int:
    draw = random.Random(int(sys.argv[2]))
    counts: collections.Counter[str] = collections.Counter()
    for case, flink, weir in ask(sys.argv[1], [draw_case(draw) for _ in range(int(sys.argv[3]))]):
        if flink == weir:
            counts["refused by both" if weir == "refused|" else "equal"] += 1
            print(case, flink, sep="|")
        else:
            difference = difference_of(case.split("|")[0], flink, weir)
            counts[difference] += 1
            print(case, flink, difference, weir, sep="|")
    print(dict(counts), file=sys.stderr)
    return 1 if counts["unexplained"] else 0


if __name__ == "__main__":
    sys.exit(main())
