"""Runs SQL scripts on Weir and on Flink in turns, on the last core, for the benchmarks of connectors."""

import os
import re
import resource
import subprocess
from statistics import median

import kafka
import peers
import samples
import sql_peers
from peers import ROOT, Failure, call

END_OF_INPUT = "last row 0"  # a script with an endless source ends by failing with this text


class Flink:
    def __init__(self, stack, profile):
        sources, jar = sql_peers.FLINK_SOURCES, peers.WORK / f"flink-{profile}/flink-sql.jar"
        if not jar.exists() or any(jar.stat().st_mtime < file.stat().st_mtime for file in sources.rglob("*.*")):
            call(["mvn", "--quiet", "--file", sources / "pom.xml", f"-P{profile}", f"-Dbuild={jar.parent}", "package"])
        command = kafka.on_core(-1, [*peers.JAVA.split(), jar, "-", "--set", "pipeline.object-reuse=true"])
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "stderr": subprocess.DEVNULL}
        self.process = kafka.start(stack, command, env=os.environ | {"LC_ALL": "C.UTF-8"}, **pipes)
        self.lines = []

    def seconds(self, script):
        print(script, file=self.process.stdin, flush=True)
        self.lines = []
        for line in self.process.stdout:
            self.lines.append(line)
            if done := re.search(r": (ok|failed) wall_s=\S+ cpu_s=(\S+)", line):
                if done[1] == "ok" or END_OF_INPUT in self.lines[-2]:
                    return float(done[2])
                break
        raise Failure(f"Flink failed: {''.join(self.lines[-3:])}")


class Weir:
    def __init__(self, program):
        if not program:
            call([ROOT / "deploy/build", "weir"])
        self.command = kafka.on_core(-1, [program or ROOT / "build/bin/weir", "sql", "--quiet", "--max-failures", "1"])

    def seconds(self, script):
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        done = subprocess.run([*self.command, script], text=True, capture_output=True, check=False)
        if done.returncode != 0 and END_OF_INPUT not in done.stderr:
            raise Failure(f"Weir failed: {done.stderr}")
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before


def compare(case, engines, rounds, seconds_per_unit):
    """Describes the cost of each of two engines, and the ratio of the second to the first."""
    costs = {name: [] for name in engines}
    for number in range(rounds):
        for name in reversed(engines) if number % 2 else engines:
            costs[name].append(seconds_per_unit(engines[name]) * 1e9)
            samples.record(case, name, ns=costs[name][-1])
    figures = [f"{name} {median(all_):.0f} ns ({min(all_):.0f} to {max(all_):.0f})" for name, all_ in costs.items()]
    first, second = map(median, costs.values())
    return f"{', '.join(figures)}, {second / first:.1f} times"
