#!/usr/bin/env python3
"""Ten troubles on three real nodes: the API, `weir job` and the first page name each cause in one sentence, and none for a healthy job."""

import re
import time
import unittest
from collections import defaultdict

from browser import Browser, require_browser
from cluster import SECONDS
from effort import effort, long_only
from harness import is_sanitized
from troubles import FULL_DISK, LOST_NODE, SIDE_BY_SIDE, Stage, datagen, discarded, enter_mount_namespace

# While others keep the machine busy a healthy job may really fall behind. No load gives it one of these causes.
NOT_BY_LOAD = {"silent_partition", "late_data", "exploding_join", "hot_key", "full_disk", "memory_limit"}
FAST_CASES = {"sql-silent-partition", "sql-windowed", "slow-sink", "hot-key", "late-data", "sql-full-disk"}
CASES = effort([case for case in SIDE_BY_SIDE if case.name in FAST_CASES], SIDE_BY_SIDE)
CASES = [case for case in CASES if case.cause != "memory_limit" or not is_sanitized()]


def squeezed(text):
    return " ".join(text.split())


class TroubleTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.browser = cls.enterClassContext(Browser())

    def setUp(self):
        self.causes = defaultdict(set)  # all that were named, by the job's name

    def tearDown(self):
        self.browser.driver.get("about:blank")
        self.assertEqual(self.browser.errors(), [])

    def await_health(self, stage, job, wanted):
        """The job's health, once `wanted` holds for it."""
        deadline = time.monotonic() + SECONDS
        while True:
            jobs = {each["id"]: each for each in stage.request("GET", "/api/v1/jobs").json().get("jobs", [])}
            for each in jobs.values():
                self.causes[each["name"]].add(each["health"].get("cause"))
            health = jobs.get(job, {}).get("health")
            if health and wanted(health):
                return health
            self.assertLess(time.monotonic(), deadline, health)
            time.sleep(0.25)

    def on_first_page(self, job):
        """The text of the job's entry."""
        script = """
            return document.querySelector(`a.entry[href="#/jobs/${arguments[0]}"]`)?.closest('tr, li')?.textContent ?? ''"""
        return squeezed(self.browser.run(script, job))

    def check(self, stage, case, job):
        """A sentence has figures that change, so each reader is compared with all that the API has said meanwhile."""
        said = set()

        def names_it(health):
            if case.cause is None:
                return health["level"] == "ok"
            whole = all(word in health["sentence"] for word in case.words)
            return health.get("cause") == case.cause and (case.operator or "") in health.get("operator_name", "") and whole

        def agrees(read):
            said.add(squeezed(self.await_health(stage, job, names_it)["sentence"]))
            text = read()
            return any(sentence in text for sentence in said)

        def by_command():
            return squeezed("".join(re.findall(r"^diagnosis +(.*)$", stage.weir("job", case.name), re.MULTILINE)))

        stage.wait_until(lambda: agrees(by_command), f"the sentence of {case.name} from weir job")
        if case.name == "rate-limited":  # for a healthy job, the list prefers its message to its diagnosis
            self.assertRegex(stage.weir("jobs"), r"rate-limited .* 'clicks' is limited")
        else:
            stage.wait_until(lambda: agrees(lambda: squeezed(stage.weir("jobs"))), f"the sentence of {case.name} from weir jobs")
        self.browser.until(lambda: agrees(lambda: self.on_first_page(job)), f"the sentence of {case.name}")
        print(f"{case.name}: {max(said)}", flush=True)


class Troubles(TroubleTest):
    may_mount = False

    def test_troubles_side_by_side_are_told_apart_and_healthy_jobs_have_no_cause(self):
        stage = self.enterContext(Stage())
        jobs = {case: case.start(stage, case.name) for case in CASES if self.may_mount or not case.mounts}
        self.browser.open(stage.url(1))
        # The healthy ones last: by then they have run for as long as it takes to find any of the troubles.
        for case in sorted(reversed(jobs), key=lambda case: case.cause is None):
            with self.subTest(case.name):
                self.check(stage, case, jobs[case])
                if case.cause is None:
                    self.assertEqual(self.causes[case.name] & NOT_BY_LOAD, set())
                else:
                    stage.completed("cancel", case.name)

    @long_only
    def test_a_lost_node_is_named(self):
        stage = self.enterContext(Stage())
        script = stage.submit_sql(
            "sql-lost-node",
            datagen("id INT") + discarded("SELECT id % 9 AS k, COUNT(*) AS n FROM bids GROUP BY id % 9"),
            "--parallelism",
            "3",
        )
        job = LOST_NODE.start(stage, LOST_NODE.name)
        self.await_health(stage, job, lambda health: health.get("cause") == LOST_NODE.cause)
        self.browser.open(stage.url())
        self.check(stage, LOST_NODE._replace(words=("n2",)), job)
        self.check(stage, LOST_NODE._replace(name="sql-lost-node", words=("n2",)), script)
        stage.wait_until(lambda: re.search(r"^n2 +away .*n2", stage.weir("nodes"), re.MULTILINE), "the node's problem")

    @long_only
    def test_full_disks_are_named(self):
        if not self.may_mount:
            self.skipTest("this user may not mount a small disk")
        stage = self.enterContext(Stage())
        job = FULL_DISK.start(stage, FULL_DISK.name)
        self.browser.open(stage.url())
        self.check(stage, FULL_DISK, job)
        stage.wait_until(lambda: re.search(r"^n0 .*disk.*full", stage.weir("nodes"), re.MULTILINE), "the node's problem")


if __name__ == "__main__":
    require_browser()
    Troubles.may_mount = enter_mount_namespace()
    unittest.main()
