"""The base of tests that run scripts with --rows-to."""

import json

from harness import printed_by
from run import SECONDS
from servers import ScriptTest


def files_below(folder):
    return {path: path.is_file() and path.read_bytes() for path in folder.rglob("*")}


class TrialTest(ScriptTest):
    def start_trial(self, script, *words):
        """Each trial has a new directory for its rows."""
        self.tried = self.folder / f"tried-{len(self.started)}"
        options = ["--parallelism=1", "--max-failures=1", "--checkpoint-interval=50ms"]
        return self.start("sql", "-e", script, "--rows-to", self.tried, *options, *words)

    def tried_ids(self):
        """The column id of the rows so far, negative for a retraction."""
        rows = [json.loads(line) for file in self.tried.glob("result/part-*") for line in file.read_text().splitlines()]
        return sorted(row["id"] if "id" in row else row["after"]["id"] if row["after"] else -row["before"]["id"] for row in rows)

    def expect_ids(self, trial, *ids):
        self.wait_for(trial, lambda: len(self.tried_ids()) >= len(ids), f"{ids}")
        self.assertCountEqual(self.tried_ids(), ids)

    def stop(self, job):
        job.terminate()
        self.assertEqual(job.wait(SECONDS), 0, printed_by(job))

    def check_contract(self, options, state, columns="id INT"):
        """Two trials read the ids 1 and 2 and checkpoint them. Neither changes `state()`, whether it is stopped or killed."""
        before = state()
        for end in ("terminate", "kill"):
            trial = self.start_trial(f"CREATE TABLE t ({columns}) WITH ({options}); SELECT id FROM t")
            self.expect_ids(trial, 1, 2)
            getattr(trial, end)()
            trial.wait(SECONDS)
            self.wait_until(lambda: state() == before, "the earlier state")
