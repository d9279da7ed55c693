#!/usr/bin/env python3
"""Nexmark's q14 with its function in a jar, on Weir and on Flink SQL. Run by deploy/test --bench peers --java.

Both read JSON lines at parallelism 1 with a checkpoint every second, after their rows were compared. Weir's CPU time is that of the whole
command, including the start of its JVM. Flink's is that of a job in a process that has already run the query.
"""

import argparse
import sys
from pathlib import Path
from statistics import median

import sql_peers
from peers import ROOT, WORK, Failure, call
from peers_report import markdown
from sql_peers import OUT, SCRIPTS, checkpoints, events_file, script_of

FUNCTION = """
public class CountChar extends org.apache.flink.table.functions.ScalarFunction {
  public long eval(String text, String letter) {
    long count = 0;
    for (int i = 0; text != null && i < text.length(); i++) count += text.charAt(i) == letter.charAt(0) ? 1 : 0;
    return count;
  }
}"""


def query_with_jar(weir):
    """The class has another name than Nexmark's, for which Weir has a built-in function."""
    folder = WORK / "java-function"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "CountChar.java").write_text(FUNCTION)
    call(["javac", "-proc:none", "-cp", f"{weir.parent.parent}/lib/weir/java/*", folder / "CountChar.java"])
    call(["jar", "--create", "--file", folder / "count.jar", "-C", folder, "CountChar.class"])
    text = (
        (SCRIPTS / "q14.sql").read_text().replace("'com.github.nexmark.flink.udf.CountChar'", f"'CountChar' USING JAR '{folder}/count.jar'")
    )
    (folder / "q14.sql").write_text(text)
    return folder / "q14.sql"


def compare_rows(weir, flink, query):
    file, sink = events_file(weir, sql_peers.SMALL_EVENTS), f"'filesystem', 'path' = '{OUT}', 'format' = 'json'"
    call([weir, "sql", script_of(query, file, {}, sink), "--parallelism", "1"])
    written = sql_peers.rows_written("q14")
    flink.run(script_of(query, file, {}, sink))
    print(sql_peers.require_equal(sql_peers.rows_written("q14"), written, "those of Flink"), "rows equal to those of Flink", flush=True)


def main():
    parser = argparse.ArgumentParser(prog="deploy/test --bench peers --java", description=__doc__)
    parser.add_argument("--events", type=int, default=4_000_000)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--weir", type=Path, help="the weir program to measure; default: that of this tree, which is built first")
    options = parser.parse_args()
    if not options.weir:
        call([ROOT / "deploy/build", "weir"])
    weir = (options.weir or ROOT / "build/bin/weir").resolve()
    query, file = query_with_jar(weir), events_file(weir, options.events)
    flink = sql_peers.Flink(weir)

    def on_weir(source):
        return sql_peers.usage_of([weir, "sql", script_of(source, file, checkpoints()), "--parallelism", "1", "--quiet"])[0]["cpu_seconds"]

    try:
        compare_rows(weir, flink, query)
        rounds = [
            (flink.run(script_of(query, file, checkpoints()))["cpu_s"], on_weir(query), on_weir(SCRIPTS / "q14.sql"))
            for _ in range(options.rounds)
        ]
    finally:
        flink.stop()
    engines = dict(zip(("Flink", "Weir and its JVM", "Weir with the built-in function"), zip(*rounds, strict=True), strict=True))
    rows = [
        [name, f"{median(runs):.2f} ({min(runs):.2f} to {max(runs):.2f})", f"{median(runs) / median(engines['Flink']):.2f}"]
        for name, runs in engines.items()
    ]
    print(markdown([f"q14, {options.events:,} events", "CPU seconds", "share of Flink's"], rows))


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench peers --java: {failure}")
