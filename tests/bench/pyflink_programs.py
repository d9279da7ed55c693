#!/usr/bin/env python3
"""The same keyed DataStream programs on Weir and in both modes of PyFlink, in CPU time of all their processes, at parallelism 1, in turns.

usage: PYFLINK=path/to/python pyflink_programs.py [ROUNDS [ROWS [PATTERN]]]

Run it by a Python that has the package weir. PYFLINK names a Python that has apache-flink. PATTERN selects programs, such as 'window'.
Each round also runs a program on a few rows. Subtracting that gives the cost of a row without the start, but with the JVM's compilers.
All engines must write the same rows.

PyFlink has its default settings; larger bundles make its process mode cheaper. Short runs favor Weir, because the JVM is still compiling.
The programs do little work of their own, which would cost the same in both systems.
"""

import contextlib
import ctypes
import json
import os
import random
import re
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
from pathlib import Path

from weir._engine import binary

PR_SET_CHILD_SUBREAPER = 36
FEW_ROWS = 100
PRELUDE = """
import json, os, sys
from pyflink.common import Configuration, Duration, Encoder, Time, Types, WatermarkStrategy
from pyflink.common.watermark_strategy import TimestampAssigner
from pyflink.datastream import KeyedProcessFunction, ProcessWindowFunction, StreamExecutionEnvironment
from pyflink.datastream.connectors.file_system import FileSink, FileSource, StreamFormat
from pyflink.datastream.state import ValueStateDescriptor
from pyflink.datastream.window import SlidingEventTimeWindows, TumblingEventTimeWindows

class EventTime(TimestampAssigner):
    def extract_timestamp(self, value, record_timestamp):
        return value[2]

def parse(line):
    event = json.loads(line)
    return event["user"], event["amount"], event["time"], event["order"]

settings = Configuration().set_string("python.execution-mode", sys.argv[2])
for key in "rest.address", "rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host":
    settings.set_string(key, "127.0.0.1")
env = StreamExecutionEnvironment.get_execution_environment(settings)
env.set_parallelism(1)
source = FileSource.for_record_stream_format(StreamFormat.text_line_format(), os.path.abspath(sys.argv[1])).build()
lines = env.from_source(source, WatermarkStrategy.no_watermarks(), "events")
events = lines.map(parse, Types.TUPLE([Types.STRING(), Types.LONG(), Types.LONG(), Types.LONG()]))
strategy = WatermarkStrategy.for_bounded_out_of_orderness(Duration.of_seconds(1)).with_timestamp_assigner(EventTime())
RESULT = Types.TUPLE([Types.STRING(), Types.LONG()])
"""
ENDING = """
results.sink_to(FileSink.for_row_format(os.path.abspath("out"), Encoder.simple_string_encoder()).build())
env.execute()
"""
PROGRAMS = {
    "value state": """
class Total(KeyedProcessFunction):
    def open(self, context):
        self.total = context.get_state(ValueStateDescriptor("total", Types.LONG()))
    def process_element(self, value, ctx):
        total = (self.total.value() or 0) + value[1]
        self.total.update(total)
        yield value[0], total

results = events.key_by(lambda event: event[0]).process(Total(), RESULT)
""",
    "tumbling windows": """
keyed = events.assign_timestamps_and_watermarks(strategy).key_by(lambda event: event[0])
windows = keyed.window(TumblingEventTimeWindows.of(Time.seconds(10)))
results = windows.reduce(lambda first, second: (first[0], first[1] + second[1], 0, 0))
""",
    "sliding windows": """
class Median(ProcessWindowFunction):
    def process(self, key, context, elements):
        amounts = sorted(event[1] for event in elements)
        yield key, amounts[len(amounts) // 2]

keyed = events.assign_timestamps_and_watermarks(strategy).key_by(lambda event: event[0])
results = keyed.window(SlidingEventTimeWindows.of(Time.seconds(30), Time.seconds(10))).process(Median(), RESULT)
""",
    "a timer for each row": """
class Timeout(KeyedProcessFunction):
    def open(self, context):
        self.order = context.get_state(ValueStateDescriptor("order", RESULT))
    def process_element(self, value, ctx):
        self.order.update(value[:2])
        ctx.timer_service().register_event_time_timer(ctx.timestamp() + 5000)
    def on_timer(self, timestamp, ctx):
        yield self.order.value()
        self.order.clear()

results = events.assign_timestamps_and_watermarks(strategy).key_by(lambda event: event[3]).process(Timeout(), RESULT)
""",
}


def write_events(path, count):
    """A thousand events per second from 500 users, up to half a second out of order."""
    draw = random.Random(1).randrange
    events = ({"user": f"user-{draw(500)}", "amount": draw(1000), "time": 10**12 + n - draw(500), "order": n} for n in range(count))
    path.write_text("".join(json.dumps(event) + "\n" for event in events))


def engines(folder):
    """The command, the variables and the value of python.execution-mode for each."""
    found = {"Weir": ([binary(), "run"], {"WEIR_PYTHON": sys.executable}, "process")}
    if python := os.environ.get("PYFLINK"):
        variables = {"FLINK_LOG_DIR": str(folder), "PATH": f"{Path(python).parent}{os.pathsep}{os.environ['PATH']}", "PYTHONPATH": ""}
        found |= {f"PyFlink, {mode} mode": ([python], variables, mode) for mode in ("process", "thread")}
    return found


def seconds_and_rows(folder, engine, program, events):
    (folder / "job.py").write_text(PRELUDE + program + ENDING)
    shutil.rmtree(folder / "out", ignore_errors=True)
    command, variables, mode = engine
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run([*command, "job.py", events, mode], cwd=folder, env=os.environ | variables, capture_output=True, text=True)
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode != 0:
        sys.exit(done.stderr)
    rows = sorted(line for file in (folder / "out").rglob("part-*") for line in file.read_text().splitlines())
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime, rows


def spread(values):
    return f"{statistics.median(values):.1f} ({min(values):.1f} to {max(values):.1f})"


def main(rounds="3", rows="50000", pattern=""):
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # PyFlink's JVM outlives its Python, and its time must count
    programs = {name: text for name, text in PROGRAMS.items() if re.search(pattern, name)}
    runs, results = {}, {}
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(scratch)
        write_events(folder / "few", FEW_ROWS)
        write_events(folder / "all", int(rows))
        found = engines(folder)
        for _ in range(int(rounds)):
            starts = {name: seconds_and_rows(folder, engine, PROGRAMS["value state"], "few")[0] for name, engine in found.items()}
            for program, text in programs.items():
                for name, engine in found.items():
                    seconds, written = seconds_and_rows(folder, engine, text, "all")
                    if not written or results.setdefault(program, written) != written:
                        sys.exit(f"{name} has written other rows for '{program}'")
                    runs.setdefault((program, name), []).append((seconds, (seconds - starts[name]) / (int(rows) - FEW_ROWS) * 1e6))
    for (program, name), measured in runs.items():
        seconds, each = zip(*measured, strict=True)
        ratio = statistics.median(each) / statistics.median(run[1] for run in runs[program, "Weir"])
        print(f"{program:21} {name:22} {spread(seconds):22} s in all, {spread(each):24} µs a row, {ratio:.1f} times Weir's")


if __name__ == "__main__":
    main(*sys.argv[1:])
