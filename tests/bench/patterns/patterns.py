#!/usr/bin/env python3
"""usage: patterns.py PATTERN_SPEED [PATTERN...]

Compares find_pattern with Flink CEP in turns: deploy/build pattern_speed makes the program. A record's cost is the processor time of a long
run less that of a short one, which leaves out the start of the JVM and its warming up. Both must count the same matches.

Both run at parallelism 1. Flink has heap state and object reuse, and otherwise its defaults.
"""

import resource
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

SHORT, LONG, TURNS = 500_000, 2_000_000, 3
HERE = Path(__file__).parent


def run(command: list[str]) -> tuple[float, str]:
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    printed = subprocess.run(command, check=True, capture_output=True, text=True).stdout
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, printed.split()[-1]


def main() -> None:
    with tempfile.TemporaryDirectory() as scratch:
        pom = HERE.parents[1] / "golden/patterns/pom.xml"
        subprocess.run(["mvn", "-q", "-f", str(pom), "dependency:build-classpath", f"-Dmdep.outputFile={scratch}/jars"], check=True)
        jars = Path(scratch, "jars").read_text()
        subprocess.run(["javac", "-cp", jars, "-d", scratch, str(HERE / "PatternSpeed.java")], check=True)
        java = ["java", "--add-opens=java.base/java.util=ALL-UNNAMED", "-XX:+UseParallelGC", "-cp", f"{scratch}:{jars}", "PatternSpeed"]
        for pattern in sys.argv[2:] or ["pair", "absence", "rise"]:
            commands = {"Flink": [*java, pattern], "Weir": [sys.argv[1], "--parallelism", "1", "--pattern", pattern, "--events"]}
            costs: dict[str, list[float]] = {name: [] for name in commands}
            counts = set()
            for _ in range(TURNS):
                for name, command in commands.items():
                    (short, _matches), (long, matches) = run([*command, str(SHORT)]), run([*command, str(LONG)])
                    costs[name].append((long - short) / (LONG - SHORT) * 1e9)
                    counts.add(matches)
            if len(counts) > 1:
                sys.exit(f"{pattern}: the numbers of matches differ: {counts}")
            shown = (f"{name} {statistics.median(ns):.0f} ns ({min(ns):.0f} to {max(ns):.0f})" for name, ns in costs.items())
            print(pattern, f"{counts.pop()} matches", *shown, sep=", ", flush=True)


if __name__ == "__main__":
    main()
