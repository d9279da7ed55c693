#!/usr/bin/env python3
"""Every kind of state through rescales and upgrades of a running job: it ends with the rows of a run that nothing disturbs."""

import json
import unittest

from every_state import STEPS, EveryStateTest, add_input, rows_of_step, script_text
from nodes import ClusterTest


class LiveChanges(EveryStateTest, ClusterTest):
    def change_while_rows_come(self, step, *words):
        """Rows come one by one until the change is made, so that its tasks must catch up with the state that they have copied."""
        left = rows_of_step(step)
        self.weir(*words, "--detach")

        def is_made():
            for name, rows in left.items():
                with (self.folder / "in" / name / "rows.json").open("a") as file:
                    file.write(json.dumps(rows.pop(0)) + "\n" if rows else "")
            status = json.loads(self.weir("changes", "every", "--json"))["changes"][0]["status"]
            self.assertNotEqual(status, "undone", self.weir("changes", "every") if status == "undone" else "")
            return status == "done" and not any(left.values())

        self.wait_until(is_made, "the change")

    def test_rescales_and_upgrades_change_no_row(self):
        wanted = self.undisturbed_rows()
        self.start_nodes(2)
        (self.folder / "every.sql").write_text(script_text(self.folder))
        (self.folder / "longer.sql").write_text(script_text(self.folder) + "SELECT w, COUNT(*) FROM b GROUP BY w;")
        add_input(self.folder, 0)
        self.weir("submit", "every.sql", "--parallelism", "1")
        self.wait_until(lambda: self.has_read(0), "the first rows")
        self.change_while_rows_come(1, "rescale", "every", "3")
        self.change_while_rows_come(2, "upgrade", "every", "longer.sql")
        self.change_while_rows_come(3, "rescale", "every", "2")
        self.change_while_rows_come(4, "upgrade", "every", "every.sql", "--drop-state", "result/group by events.w")
        add_input(self.folder, STEPS - 1)
        self.wait_for_rows(wanted, self.written)
        self.assertEqual(self.job("every")["restarts"], 0)
        self.weir("cancel", "every")


if __name__ == "__main__":
    unittest.main()
