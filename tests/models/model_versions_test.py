#!/usr/bin/env python3
"""Versions of a model in running scripts: by a stream and by commands, through kills and other parallelisms."""

import json
import re
import unittest
import urllib.request

from harness import printed_by
from model_libraries import LIBRARIES, times
from nodes import ClusterTest, free_addresses

SCRIPT = """
CREATE TABLE numbers (x INT)
WITH ('connector' = 'filesystem', 'path' = '{folder}/numbers', 'format' = 'csv', 'source.monitor-interval' = '50 ms');
CREATE TABLE releases (version STRING, action STRING)
WITH ('connector' = 'filesystem', 'path' = '{folder}/releases', 'format' = 'csv', 'source.monitor-interval' = '50 ms');
CREATE MODEL times INPUT (x DOUBLE) OUTPUT (y DOUBLE, made_by STRING METADATA FROM 'version')
WITH ('provider' = 'onnx', 'path' = '{folder}/{{version}}.onnx');
CREATE TABLE scored WITH ('connector' = 'filesystem', 'path' = '{folder}/scored', 'format' = 'json',
  'sink.rolling-policy.rollover-interval' = '50 ms')
AS SELECT * FROM ML_PREDICT(TABLE numbers, MODEL times, DESCRIPTOR(x){versions});
"""
ROWS = 40  # of a file


class VersionsTest(ClusterTest):
    """Version N multiplies by N."""

    def setUp(self):
        super().setUp()
        self.environment.update(LIBRARIES)
        self.sent = 0
        for name in ("numbers", "releases"):
            (self.folder / name).mkdir()
        for version in (1, 2, 3):
            self.put(f"{version}.onnx", times(version, ballast=700_000))

    def write_script(self, versions=""):
        (self.folder / "job.sql").write_text(SCRIPT.format(folder=self.folder, versions=versions))

    def put(self, name, content):
        (self.folder / ".next").write_bytes(content)
        (self.folder / ".next").rename(self.folder / name)

    def send(self):
        self.put(f"numbers/{self.sent}.csv", "".join(f"{self.sent + i + 1}\n" for i in range(ROWS)).encode())
        self.sent += ROWS

    def release(self, version, action):
        self.put(f"releases/{len(list(self.folder.glob('releases/*'))):03}.csv", f"{version},{action}\n".encode())

    def rows(self):
        rows = [json.loads(line) for file in self.folder.glob("scored/part*") for line in file.read_text().splitlines()]
        return sorted(rows, key=lambda row: row["x"])

    def scored_by(self):
        """The versions that score new rows. All rows so far are there once, and are right."""
        self.send()
        self.wait_until(lambda: len(self.rows()) >= self.sent, "the rows")
        rows = self.rows()
        self.assertEqual([(row["x"], row["y"]) for row in rows], [(i + 1, (i + 1) * int(row["made_by"])) for i, row in enumerate(rows)])
        return {int(row["made_by"]) for row in rows[-ROWS:]}

    def metric(self, name):
        """Its values in all tasks."""
        with urllib.request.urlopen(f"http://{self.environment['WEIR_NODE'].split(',')[0]}/metrics") as answer:
            return [float(value) for value in re.findall(rf"(?m)^\w*{name}(?:_total)?\{{.*\}} (\S+)$", answer.read().decode())]

    def wait_for_metric(self, name, value):
        self.wait_until(lambda: set(self.metric(name)) == {value}, f"{name} = {value}")

    def run_script(self, parallelism, *options):
        self.environment["WEIR_NODE"] = free_addresses(1)[0]
        state = ("--state-dir", "state", "--checkpoint-interval", "50ms", "--admin", self.environment["WEIR_NODE"])
        job = self.start("sql", "job.sql", "--parallelism", str(parallelism), *state, *options)
        self.wait_for(job, lambda: "running" in self.weir("jobs", status=None), "the job")
        return job


class InOneProcess(VersionsTest):
    def test_a_stream_brings_versions_which_outlast_kills_and_their_files(self):
        self.write_script(", VERSIONS => TABLE releases")
        job = self.run_script(2)
        self.release(2, "shadow")
        self.wait_for_metric("shadow_version", 2)
        self.wait_until(lambda: self.scored_by() == {1} and 1 in self.metric("shadow_disagreement"), "the disagreement")

        self.kill(job)
        self.put("1.onnx", times(9))
        (self.folder / "2.onnx").unlink()
        job = self.run_script(5, "--resume")
        self.assertEqual(self.scored_by(), {1})
        self.assertEqual(printed_by(job).count("1.onnx has changed, but the job continues with version 1 from its state"), 1)
        self.release(2, "serve")
        self.wait_for_metric("model_version", 2)
        self.assertEqual(self.scored_by(), {2})

        self.put("4.onnx", times(4)[:-5])
        self.release(4, "serve")
        self.wait_until(lambda: sum(self.metric("refused_versions")) == 5, "the refusals")
        self.assertEqual(
            len(re.findall(r"version 4 \(.*4.onnx\) is refused: it is damaged.*version 2 continues to serve", printed_by(job))), 1
        )
        self.assertEqual(self.scored_by(), {2})

        self.kill(job)
        self.run_script(1, "--resume")
        self.release("", "rollback")
        self.wait_for_metric("model_version", 1)
        self.assertEqual(self.scored_by(), {1})

    def test_commands_change_the_version_and_a_resumed_job_keeps_it(self):
        self.write_script()
        job = self.run_script(3)
        self.weir("set", "job", "times-version=2", "times-shadow=3")
        self.wait_for_metric("shadow_version", 3)
        self.assertEqual(self.scored_by(), {2})
        self.kill(job)
        self.run_script(2, "--resume")
        self.wait_for_metric("shadow_version", 3)
        self.assertEqual(self.scored_by(), {2})
        self.weir("set", "job", "times-version=1")
        self.wait_for_metric("model_version", 1)


class OnNodes(VersionsTest):
    def test_versions_follow_a_job_through_a_rescale_and_the_loss_of_a_node(self):
        self.write_script(", VERSIONS => TABLE releases")
        self.start_nodes(3)
        self.weir("submit", "job.sql", "--parallelism", "3")
        self.assertEqual(self.scored_by(), {1})
        self.weir("set", "job", "times-version=2")
        self.wait_for_metric("model_version", 2)
        self.release(3, "serve")
        self.wait_for_metric("model_version", 3)
        self.assertEqual(self.scored_by(), {3})
        for model in self.folder.glob("*.onnx"):
            model.unlink()
        self.assertIn("done", self.weir("rescale", "job", "4"))
        self.assertEqual(self.scored_by(), {3})
        self.nodes[1].kill()
        self.assertEqual(self.scored_by(), {3})
        self.weir("set", "job", "times-version=1")
        self.wait_for_metric("model_version", 1)
        self.assertEqual(self.scored_by(), {1})


if __name__ == "__main__":
    unittest.main()
