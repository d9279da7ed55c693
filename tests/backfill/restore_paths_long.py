#!/usr/bin/env python3
"""Many seeds of restore_paths.py."""

import unittest

import restore_paths
from run import SEED


class ManySeeds(restore_paths.RestorePaths):
    def test_standalone_restores(self):
        for seed in range(int(SEED), int(SEED) + 40):
            self.check_standalone(seed)

    def test_savepoints_and_upgrades_on_a_cluster(self):
        self.start_nodes(1)
        for seed in range(int(SEED), int(SEED) + 12):
            self.check_cluster(seed)


if __name__ == "__main__":
    unittest.main()
