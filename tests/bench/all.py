#!/usr/bin/env python3
"""Measures the figures of tests/bench/README.md, and writes its tables and charts. Run it on an otherwise idle machine.

The result of each section is stored in tests/bench/results, with the commit, the build, the machine and the other load. A section is
skipped if it has a result for the same code and number of rounds, so the same command continues an interrupted run. Changes to
tests, CI or Markdown files do not count as other code; use --again after changing a benchmark.

Needs a JDK 17 or later, Maven, cargo, micromamba and 25 GB of disk. The section `disk` occupies nearly all memory and needs a machine
without swap space. The times below are estimates for two cores and three rounds. They exclude building Weir and the other engines and
generating the TPC tables. Run --trial first, which builds the programs and checks every section with tiny inputs.
"""

import argparse
import shutil
import subprocess
import sys
from pathlib import Path

from figures import conditions, page, results, runner
from figures.sections import SECTIONS, Plan
from peers import ROOT, WORK, Failure

HERE = ROOT / "tests/bench"
TRIAL = WORK / "trial"
TARGETS = ["weir", "nexmark", "plain_nexmark", "auction_bids", "accounts", "hot_items_bundle", "large_state_bundle"]


def read_options() -> argparse.Namespace:
    lines = [f"  {name:12} {section.minutes:3} min  {section.subject}" for name, section in SECTIONS.items()]
    total = f"  {'in all':12} {sum(section.minutes for section in SECTIONS.values()):3} min"
    parser = argparse.ArgumentParser(
        prog="deploy/test --bench all",
        description=__doc__,
        epilog="\n".join(["sections:", *lines, total]),
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("sections", nargs="*", metavar="SECTION", help="default: all")
    parser.add_argument("--rounds", type=int, help="default: 3, or 1 in a trial")
    parser.add_argument("--again", action="store_true", help="also measure the sections that have a current result")
    parser.add_argument("--report", action="store_true", help="only write the tables and charts, from the stored results")
    parser.add_argument("--trial", action="store_true", help=f"use tiny inputs, and write into {TRIAL.relative_to(ROOT)} instead")
    parser.add_argument("--build", type=Path, metavar="FOLDER", help="in a trial: use this build as it is, even a quick one")
    parser.add_argument("--page", type=Path, default=HERE / "README.md", help="in a trial: the page to copy and fill in")
    options = parser.parse_args()
    if unknown := [name for name in options.sections if name not in SECTIONS]:
        parser.error(f"unknown section '{unknown[0]}'; choose from {', '.join(SECTIONS)}")
    if options.rounds is not None and options.rounds < 1:
        parser.error("--rounds must be at least 1")
    if not options.trial and (options.build or options.page != HERE / "README.md"):
        parser.error("--build and --page need --trial; published figures come from the release build of this commit")
    return options


def prepare(options: argparse.Namespace, folder: Path) -> Plan:
    if not options.trial and (changed := conditions.code_changed_since("HEAD")):
        raise Failure(f"the figures must belong to a commit; commit or revert the changes to {', '.join(changed[:3])}")
    if not options.build and subprocess.run([ROOT / "deploy/build", *TARGETS], check=False).returncode != 0:
        raise Failure("the build failed")
    build = (options.build or ROOT / "build").resolve()
    if (profile := conditions.profile_of(build)) != "release" and not options.trial:
        raise Failure(f"a {profile} build is only accepted with --trial: {build}")
    return Plan(build=build, folder=folder, rounds=options.rounds or (1 if options.trial else 3), is_trial=options.trial)


def measure(options: argparse.Namespace, plan: Plan) -> list[str]:
    """Returns the sections that failed. A failure does not stop the others."""
    failed = []
    for name in options.sections or SECTIONS:
        stored = results.load(plan.folder, name)
        if stored and not options.again and stored.is_current(plan):
            print(f"== {name}: already measured at {stored.commit[:8]}", flush=True)
            continue
        print(f"== {name}" + ("" if plan.is_trial else f": about {SECTIONS[name].minutes} minutes"), flush=True)
        try:
            result = runner.measure(SECTIONS[name], plan)
        except Failure as failure:
            print(f"== {name} failed: {failure}", flush=True)
            failed.append(name)
            continue
        results.store(plan.folder, name, result)
        print(f"== {name}: {result.minutes:.1f} minutes; other processes used {result.other_cores:.2f} cores", flush=True)
    return failed


def main() -> None:
    options = read_options()
    folder = TRIAL if options.trial else HERE
    (folder / "results").mkdir(parents=True, exist_ok=True)
    failed = [] if options.report else measure(options, prepare(options, folder))
    if options.trial:
        shutil.copy(options.page, folder / "README.md")
    for notice in page.write(folder, None if options.trial else ROOT / "README.md"):
        print(notice)
    if failed:
        raise Failure(f"these sections failed: {' '.join(failed)}")


if __name__ == "__main__":
    try:
        main()
    except Failure as failure:
        sys.exit(f"deploy/test --bench all: {failure}")
    except KeyboardInterrupt:
        sys.exit("deploy/test --bench all: interrupted; the same command continues with the current section")
