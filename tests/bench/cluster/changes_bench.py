#!/usr/bin/env python3
"""How much a job's results are late while it is changed, beside stopping it with a savepoint and starting it again.

   tests/bench/cluster/changes_bench.py [--build DIR] [--job NAME] [--megabytes N] [--rate N] [--state-memory SIZE] [--svg FILE] [--json FILE]

Three nodes on loopback run a job of tests/jobs whose records come by the clock. A result's latency counts from when its record was due,
so whatever stands still shows in it. Prints the pause of each change, as `weir changes` has it, and the latency around it; draws the
latency over time, with the changes marked. The windows of hot_items are compared with what they must be.

Build the targets weir and hot_items_bundle first, or large_state_bundle. For state on disk:

   tests/bench/cluster/changes_bench.py --job large_state --rate 5000 --state-memory 128MiB --bytes 1000
"""
import argparse
import bisect
import contextlib
import json
import math
import sys
import tempfile
import threading
import time
from pathlib import Path

from cluster_bench import Cluster, Progress, await_true, samples

EVERY = 97   # of so many records one is a result
AROUND = 10  # seconds after a change begins in which its latencies count, unless it takes longer


class Latencies(Progress):
    """When each result came, and how long after its record was due, in milliseconds."""

    def __init__(self, rate, past):
        """Records of `past` seconds are due at once."""
        self.rate, self.past, self.start = rate, past, time.time()
        self.seen, self.numbers, self.windows = [], set(), []
        super().__init__()

    def _read(self, connection):
        with connection.makefile("rb") as lines, contextlib.suppress(ConnectionResetError):  # a worker was killed
            for line in lines:
                row, now = json.loads(line), time.time() - self.start
                number = row["number"]
                with self.lock:
                    if number < 0:
                        self.windows.append((-number, row["sum"]))
                    elif number not in self.numbers:
                        self.numbers.add(number)
                        self.seen.append((now, (now + self.past - number / self.rate) * 1000))

    def between(self, begin, end):
        with self.lock:
            seen = self.seen[bisect.bisect(self.seen, (begin,)):bisect.bisect(self.seen, (end,))]
        return sorted(late for _, late in seen)

    def check_windows(self):
        """Each has come once, with one bid a second for every auction."""
        with self.lock:
            windows = sorted(self.windows)
        if windows != [(end, min(end, self.past) * self.rate * (self.rate + 1) // 2) for end in range(1, len(windows) + 1)]:
            sys.exit("the windows are not what they must be")
        return len(windows)


def share(latencies, part):
    return latencies[min(len(latencies) - 1, int(len(latencies) * part))] if latencies else float("nan")


def draw(latencies, marks, file):
    """Latency over time on a logarithmic scale, the greatest of each tenth of a second; a line for each change."""
    width, height, left, top = 960, 320, 60, 40
    end = max(at for at, _ in latencies) + 0.1
    greatest = {}
    for at, late in latencies:
        greatest[int(at * 10)] = max(greatest.get(int(at * 10), 0), late)

    def x(at):
        return left + at / end * (width - left - 20)

    def y(ms):
        return top + height - math.log10(max(1, min(ms, 100_000))) / 5 * height
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{top + height + 40}" font-family="sans-serif" font-size="12">',
             f'<rect width="{width}" height="{top + height + 40}" fill="white"/>',
             f'<text x="{left}" y="16">Latency of results while a job is changed: the greatest of each 100 ms</text>']
    for ms, name in ((1, "1 ms"), (10, "10 ms"), (100, "100 ms"), (1000, "1 s"), (10_000, "10 s"), (100_000, "100 s")):
        parts.append(f'<line x1="{left}" x2="{width - 20}" y1="{y(ms):.1f}" y2="{y(ms):.1f}" stroke="#ddd"/>'
                     f'<text x="{left - 6}" y="{y(ms) + 4:.1f}" text-anchor="end">{name}</text>')
    for at, name in marks:
        parts.append(f'<line x1="{x(at):.1f}" x2="{x(at):.1f}" y1="{top}" y2="{top + height}" stroke="#c33" stroke-dasharray="3 3"/>'
                     f'<text x="{x(at) + 3:.1f}" y="{top - 6}" fill="#c33">{name}</text>')
    points = " ".join(f"{x(tenth / 10):.1f},{y(late):.1f}" for tenth, late in sorted(greatest.items()))
    parts.append(f'<polyline points="{points}" fill="none" stroke="#236" stroke-width="1.2"/>')
    parts.append(f'<text x="{width - 20}" y="{top + height + 24}" text-anchor="end">{end:.0f} s</text></svg>')
    file.write_text("\n".join(parts) + "\n")


def run(options):
    # In a checkpoint a slice takes 11 bytes, and a key of large_state 66 beside its text.
    past = options.megabytes * 1_000_000 // (11 if options.job == "hot_items" else 66 + options.bytes) // options.rate
    own = {"seconds": past, "from": past * options.rate} if options.job == "hot_items" else {"keys": past * options.rate, "bytes": options.bytes}
    latencies = Latencies(options.rate, past)
    rows, marks = [], []
    with tempfile.TemporaryDirectory() as place, Cluster(options.build, Path(place), 3, ["--slots", "4", "--drain-timeout", "5min"]) as cluster:
        own |= {"rate": options.rate, "every": EVERY, "start": int((latencies.start - past) * 1000), "host": "127.0.0.1", "port": latencies.port}
        settings = [word for name, value in own.items() for word in ("--set", f"{name}={value}")] + ["--checkpoint-interval", "5s"]
        if options.state_memory:
            settings += ["--state", "disk", "--state-memory", options.state_memory]
        job = cluster.submit(options.job, *settings, "--parallelism", "2")

        def now():
            return time.time() - latencies.start

        def settled():
            late = latencies.between(now() - 3, now())
            return len(late) > 10 and share(late, 0.99) < 1000

        def full():
            newest = (cluster.job(job) or {}).get("newest_checkpoint")
            return newest and newest["bytes"] >= options.megabytes * 900_000

        print(f"filling {options.megabytes} MB of state", file=sys.stderr)
        end = time.monotonic() + past + 120
        while not (full() and settled()):  # on disk a checkpoint has more bytes than the state
            if time.monotonic() > end:
                sys.exit("never: the state is as large as wanted")
            time.sleep(0.5)
        await_true("results are on time", settled)
        calm_from = now()
        time.sleep(AROUND)
        calm = latencies.between(calm_from, now())

        def measure(name, act):
            await_true("results are on time", settled, pause=0.5)
            begin = now()
            marks.append((begin, name))
            pause = act()
            took = now() - begin
            time.sleep(max(1, AROUND - took))
            await_true("results come again", lambda: latencies.between(begin + took, now()))
            late = latencies.between(begin, now())
            rows.append({"change": name, "pause_ms": pause, "took_s": took, "p50_ms": share(late, 0.5), "p99_ms": share(late, 0.99), "greatest_ms": late[-1] if late else None})
            print(f"  {name}: the job stood still for {pause} ms, p99 {rows[-1]['p99_ms']:.0f} ms", file=sys.stderr)

        def changed(*words):
            def act():
                change = cluster.must(*words)
                if change["status"] != "done":
                    sys.exit(f"{words}: {change['message']}")
                return change.get("pause_ms")
            return act

        def moved_off():
            cluster.must("drain", "node2")
            cluster.processes[2].wait()
            cluster.processes[2] = None
            await_true("the move is noted", lambda: cluster.must("changes", job)["changes"][0]["status"] == "done")
            return cluster.must("changes", job)["changes"][0].get("pause_ms")

        def lost_a_node():
            """One that has tasks: their state is read from the copies of the checkpoint."""
            cluster.start(2)
            await_true("the node is back", lambda: [node["status"] for node in (cluster.ask("nodes") or {}).get("nodes", [])] == ["up"] * 3)
            time.sleep(AROUND)
            begin = now()
            cluster.kill(int(cluster.must("job", job, "--tasks")["tasks"][0]["node"][-1]))
            await_true("results come again", lambda: latencies.between(begin + 1, now()))
            return int((now() - begin) * 1000)

        def stopped_and_started():
            nonlocal job
            begin = time.monotonic()
            cluster.must("savepoint", job, Path(place) / "savepoint", "--wait")
            job = cluster.submit(options.job, *settings, "--parallelism", "2", "--from-savepoint", Path(place) / "savepoint")
            await_true("the job runs again", lambda: (cluster.job(job) or {}).get("status") == "running")
            return int((time.monotonic() - begin) * 1000)

        measure("rescale 2 to 4", changed("rescale", job, "4"))
        measure("rescale 4 to 3", changed("rescale", job, "3"))
        there = cluster.must("job", job, "--tasks")["tasks"][0]["node"]
        measure("move", changed("move", job, "0", "node1" if there == "node2" else "node2"))
        measure("upgrade", changed("upgrade", job, cluster.jobs / f"{options.job}.so"))
        measure("limit", changed("limit", job, "numbers", "1e9"))
        measure("drain", moved_off)
        windows = latencies.check_windows()
        measure("savepoint, submit", stopped_and_started)
        if options.state_memory:
            measure("lost node", lost_a_node)
    if options.svg:
        draw([(at - calm_from, late) for at, late in latencies.seen if at >= calm_from], [(at - calm_from, name) for at, name in marks], options.svg)
    return {"megabytes": options.megabytes, "rate": options.rate, "windows": windows, "calm_p99_ms": share(calm, 0.99), "changes": rows}


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--build", type=Path, default=Path(__file__).resolve().parents[3] / "build")
    parser.add_argument("--job", choices=["hot_items", "large_state"], default="hot_items", help="sliding windows, or a keyed function")
    parser.add_argument("--megabytes", type=int, default=1000, help="of keyed state, as a checkpoint has it")
    parser.add_argument("--bytes", type=int, default=64, help="of text for each key of large_state")
    parser.add_argument("--rate", type=int, default=50_000, help="records a second")
    parser.add_argument("--state-memory", metavar="SIZE", help="keep state on disk, with so much memory in each worker; also loses a node")
    parser.add_argument("--svg", type=Path, help="draws the latency over time")
    parser.add_argument("--json", type=Path)
    options = parser.parse_args()
    figures = run(options)
    print(f"{options.megabytes} MB of state, {options.rate} records a second; before, p99 {figures['calm_p99_ms']:.0f} ms; "
          f"{figures['windows']} windows are right\n")
    print("| Change | took | the job stood still | latency meanwhile, p99 | the greatest |\n|---|---|---|---|---|")
    samples.record("no change", "Weir", p99_ms=figures["calm_p99_ms"])
    for row in figures["changes"]:
        samples.record(row["change"], "Weir", **{name: value for name, value in row.items() if name != "change" and value is not None})
        print(f"| {row['change']} | {row['took_s']:.2f} s | {row['pause_ms']} ms | {row['p99_ms']:.0f} ms | {row['greatest_ms'] or float('nan'):.0f} ms |")
    if options.json:
        options.json.write_text(json.dumps(figures, indent=2) + "\n")


if __name__ == "__main__":
    main()
