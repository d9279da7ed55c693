#!/usr/bin/env python3
"""The dashboard offers each role only what it may do. A denied request would leave an error in the console, and fail the test."""

import unittest

from signed_in import ENTER, SignedInTest

SCRIPT = """CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '5');
CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) AS n FROM numbers;"""


class Access(SignedInTest):
    def post(self, path, body):
        return self.cluster.api(path, body)

    def sign_in_as(self, name, role, job):
        self.open(f"#/jobs/{job}")
        self.browser.click("header button", "Sign out")
        self.browser.type("input[name=token]", self.post("/tokens", {"name": name, "role": role})["token"] + ENTER)
        self.browser.find("header", f"{name} ({role})")
        self.browser.find(".tabs a")

    def visit(self, links):
        titles = self.browser.texts(links)
        for title in titles:
            self.browser.click(links, title)
            self.browser.find(f"{links}[aria-current]", title)
        return titles

    def test_only_the_owner_sees_the_script_and_starts_the_job_again(self):
        bundle = self.post("/sql/bundles", {"script": SCRIPT})["jobs"][0]["bundle"]
        job = self.until_the_end_of_the_test(self.post("/jobs", {"bundle": bundle, "options": {"weir-owner": "alice"}})["id"])
        for name, role, more in (("chart", "reader", []), ("bob", "developer", ["Logs", "SQL"])):
            self.sign_in_as(name, role, job)
            self.assertEqual(self.browser.texts("header.job button"), [])
            self.assertEqual(self.visit(".tabs a"), ["Tasks", "Operators", "Checkpoints", "Metrics"])
            self.assertEqual(self.visit(".head nav a"), ["Jobs", "Nodes", *more, "Results"])
            self.browser.find(".tiles", "counted")

        self.sign_in_as("alice", "developer", job)
        self.visit(".tabs a")
        for action, verb, outcome in (("Stop", "Stop the job", "ended as stopped"), ("Start", "Start the job", "is done: start")):
            self.browser.click("main button", f"{action}…")
            self.confirm(verb)
            self.outcome(outcome)
            self.browser.find(".details pre", SCRIPT)
        self.browser.click("main button", "Upgrade…")
        self.confirm("Dry run")
        self.confirm("Upgrade")
        self.outcome("is done")
        self.browser.click(".head nav a", "Logs")
        self.browser.wait_for_text("starting a worker")

    def test_submitting_the_name_of_an_active_job_needs_a_confirmation(self):
        bundle = self.post("/sql/bundles", {"script": SCRIPT})["jobs"][0]["bundle"]
        job = self.until_the_end_of_the_test(self.post("/jobs", {"bundle": bundle, "name": "twice"})["id"])
        self.sign_in_as("root", "admin", job)
        self.open("#/sql")
        self.browser.click("main button", "Submit…")
        self.fill(name="twice")
        self.confirm("Submit")
        self.browser.find("[role=alert]", "is already")
        self.browser.click("dialog label", "Run a second job")
        self.confirm("Submit")
        self.outcome("is submitted")
        [_, second] = self.jobs_named("twice")
        self.until_the_end_of_the_test(second["id"])


if __name__ == "__main__":
    unittest.main()
