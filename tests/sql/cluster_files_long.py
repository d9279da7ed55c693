#!/usr/bin/env python3
"""A file sink whose tasks run on several nodes. Each node has its own working directory, so a relative path is node-local."""

import unittest
from unittest import mock

from nodes import ClusterTest

SCRIPT = """CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'number-of-rows' = '100');
    CREATE TABLE copied (n INT) WITH ('connector' = 'filesystem', 'path' = '{}', 'format' = 'csv');
    INSERT INTO copied SELECT n FROM numbers;"""
WARNING = "is not the same directory on all nodes"


class Directories(ClusterTest):
    def start(self, *words):
        own = self.folder / f"node{len(self.started)}"
        own.mkdir()
        with mock.patch.object(self, "folder", own):
            return super().start(*words)

    def write_to(self, path):
        (self.folder / "job.sql").write_text(SCRIPT.format(path))
        self.weir("submit", "job.sql", "--parallelism", "4", "--wait")

    def test_tasks_that_see_different_directories_cause_a_warning(self):
        self.start_nodes(2)
        self.write_to(self.folder / "shared")
        self.write_to("local")
        self.assertEqual(len(list(self.folder.glob("node*/local"))), 2)
        self.assertIn(WARNING, self.weir("logs", "2"))
        self.assertNotIn(WARNING, self.weir("logs", "1"))
        self.assertEqual(list(self.folder.glob("shared/.*.task-*")), [])


if __name__ == "__main__":
    unittest.main()
