#!/usr/bin/env python3
"""Each query of the differential test of the dialect `postgres` has the same rows when materialized, or is refused with a reason."""

import json
import math
import os
import re
import unittest
from collections import Counter

from postgres_dialect_test import INTERNAL_ERROR, differences, written_sessions
from postgres_random import random_session
from postgres_reference import CLIENTS, DEBIAN_PYTHON, ComparedTest, url_of

VIEWS_AT_ONCE = 40


def without_order(result):
    """A view has no order, and makes the names of its columns unique."""
    return {**result, "rows": sorted(result.get("rows", []), key=str), "tag": None, "names": None}


def is_rounding(pair, query):
    """The last digits of a variance depend on the order in which the rows arrive."""
    return re.search("stddev|var_", query) and math.isclose(*map(float, pair), rel_tol=1e-8)


class MaterializedDialect(ComparedTest):
    work = ("--slots", "8")

    def results(self, sessions):
        return json.loads(self.output_of([DEBIAN_PYTHON, CLIENTS / "run_statements.py", url_of(self.address)], json.dumps(sessions)))

    def materialize(self, sessions):
        """Returns the rows of each session's last query as a view, or the error. A transaction creates them in one change."""
        creates = [[*settings, f"CREATE MATERIALIZED VIEW m{i} AS {query}", "RESET ALL"] for i, (*settings, query) in enumerate(sessions)]
        trials = self.results([["BEGIN", "SET weir.transactional_ddl = on", *create[:-1]] for create in creates])
        errors = {i: results[-1] for i, results in enumerate(trials) if "error" in results[-1]}
        deferred = [
            statement for i, create in enumerate(creates) if i not in errors for statement in ["SET weir.transactional_ddl = on", *create]
        ]
        [[*_, committed]] = self.results([["BEGIN", *deferred, "COMMIT"]])
        if "error" in committed and len(sessions) > 1:
            return self.materialize(sessions[: len(sessions) // 2]) + self.materialize(sessions[len(sessions) // 2 :])
        if "error" in committed:
            return [committed]
        wanted = [[*settings, f"TABLE m{i}"] for i, (*settings, _) in enumerate(sessions)]
        found = [errors.get(i, results[-1]) for i, results in enumerate(self.results(wanted))]
        self.results([["DROP MATERIALIZED VIEW IF EXISTS " + ", ".join(f"m{i}" for i in range(len(sessions)))]])
        return found

    def test_queries(self):
        sessions = [session for session, fails in written_sessions() if not fails]
        sessions += [random_session(self.chance) for _ in range(int(os.environ.get("WEIR_QUERIES", "300")))]
        sessions = [one for one in sessions if all(re.match("SET (?!LOCAL)", setting) for setting in one[:-1])]
        sessions = [one for one in sessions if re.match(r"SELECT|WITH|VALUES|TABLE|\(", one[-1]) and "$1" not in one[-1]]
        valid = [(one, results[-1]) for one, results in zip(sessions, self.results(sessions), strict=True) if "error" not in results[-1]]
        outcomes, wrong = Counter(), []
        for first in range(0, len(valid), VIEWS_AT_ONCE):
            part = valid[first : first + VIEWS_AT_ONCE]
            for (session, expected), found in zip(part, self.materialize([session for session, _ in part]), strict=True):
                outcomes["equal" if "error" not in found else found["error"] + " " + found["message"].splitlines()[0][8:120]] += 1
                self.assertNotRegex(found.get("message", ""), INTERNAL_ERROR + "|there is no table", session)
                unequal = [] if "error" in found else differences(without_order(found), without_order(expected))
                if not all(is_rounding(pair, session[-1]) for pair in unequal):
                    wrong.append(f"{'; '.join(session)}\n    {unequal[:4]}")
        print(*(f"{count:5} {outcome}" for outcome, count in outcomes.most_common()), sep="\n")
        self.assertFalse(wrong, "the view (first) differs from its query (second):\n" + "\n".join(wrong))
        self.assertGreater(outcomes["equal"], len(valid) / 2)


if __name__ == "__main__":
    unittest.main()
