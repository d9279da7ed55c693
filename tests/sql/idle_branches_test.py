#!/usr/bin/env python3
"""A monitored directory is joined with itself, and its source tasks become idle between the steps of the input."""

import unittest

from every_state import QUERIES, STEPS, EveryStateTest, add_input, script_text
from nodes import ClusterTest


class IdleBranches(EveryStateTest, ClusterTest):
    def test_a_temporal_join_waits_for_versions_that_take_a_longer_path(self):
        queries = {name: QUERIES[name] for name in ("temporal_join", "lookup_join")}
        wanted = self.undisturbed_rows(queries)
        self.start_nodes(2)
        add_input(self.folder, 0)
        self.weir("submit", self.script("branches.sql", script_text(self.folder, queries=queries)), "--parallelism", "4")
        for step in range(1, STEPS):
            self.wait_until(lambda read=step - 1: self.has_read(read), "the rows of a step")
            add_input(self.folder, step)
        self.wait_for_rows(wanted, self.written)


if __name__ == "__main__":
    unittest.main()
