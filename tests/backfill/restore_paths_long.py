#!/usr/bin/env python3
"""Every choice of every case in edit_cases.py."""

import json
import subprocess
import sys
import unittest

import edit_cases
import restore_paths
import wheels
from harness import WEIR
from run import SECONDS, SEED
from web_service import serve

SEEDS = range(int(SEED), int(SEED) + 5)  # no case has more choices
STORED_RESULTS = """
import weir

sums = weir.sql("SELECT k, SUM({}) AS x FROM t GROUP BY k", t=weir.source("t", weir.JsonFile("in.json", k=int, v=int, w=int)))
weir.main(sums.map("doubled", lambda row: 2 * row.x, y=int).sink("out", weir.Console()))
"""


def respond(request):
    if request.method == "GET":
        key = int(request.query["i"])
        return 200, {"i": key, "p": key + len(request.path)}
    body = json.loads(request.body)
    return 200, {"data": [{"index": index, "embedding": [len(text + body["model"])]} for index, text in enumerate(body["input"])]}


class FastCases(restore_paths.RestorePaths):
    def test_standalone_restores(self):
        for seed in SEEDS:
            self.check_standalone(seed)

    def test_savepoints_and_upgrades_on_a_cluster(self):
        self.start_nodes(1)
        for seed in SEEDS:
            self.check_cluster(seed)


class FurtherCases(FastCases):
    cases = edit_cases.FURTHER

    def setUp(self):
        super().setUp()
        self.environment.update(wheels.python_environment(WEIR), WEIR_PYTHON=sys.executable, MODEL_KEY="any")
        self.server = self.enterContext(serve(respond))
        self.append("fixed.csv", [(0, 10, 1), (1, 20, 2), (5, 30, 3)])
        (self.folder / "code_of_edits.py").write_text(edit_cases.FUNCTIONS)

    def test_the_stored_results_of_a_python_step(self):
        def run(column, *words):
            (self.folder / "job.py").write_text(STORED_RESULTS.format(column))
            command = [sys.executable, "job.py", *words]
            done = subprocess.run(
                command, cwd=self.folder, env=self.environment, capture_output=True, text=True, timeout=SECONDS, check=False
            )
            return done.stdout + done.stderr

        self.append("in.json", [{"k": 1, "v": 2, "w": 3}])
        self.assertIn("[1, 2, 4]", run("v", "--state-dir=state", "--savepoint=saved"))
        self.assertNotIn("--accept", run("t.v", "--from-savepoint=saved"))
        self.assertRegex(run("w", "--from-savepoint=saved"), "(?s)results of doubled.*--accept|--accept.*results of doubled")


class BatchCases(restore_paths.RestorePaths):
    cases = edit_cases.BATCH
    settings = restore_paths.RestorePaths.settings + "SET 'execution.runtime-mode' = 'batch';"

    def test_restores(self):
        self.start_nodes(1)
        for seed in SEEDS:
            self.check_batch(seed)


if __name__ == "__main__":
    unittest.main()
