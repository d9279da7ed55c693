#!/usr/bin/env python3
"""Every action of the dashboard, in a browser, on running nodes."""

import unittest

import looks
from cluster import bundle, free_addresses
from effort import long_only
from signed_in import ENTER, ESCAPE, SignedInTest

# The server gets the next POST to a path, and the page does not get the answer.
LOSE_AN_ANSWER = """
const [path] = arguments, real = fetch;
window.posts = 0;
window.fetch = async (url, options) => {
  const response = await real(url, options);
  if (options.method === 'POST' && url.endsWith(path) && ++window.posts === 1) throw new TypeError('the connection broke');
  return response;
};
"""
NUMBERS = "CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20');\n"


class Actions(SignedInTest):
    def output(self):
        return self.cluster.folder / f"{self._testMethodName}.csv"

    def start(self, name="slow_count", **options):
        options = {"rate": 100} | options if name == "slow_count" else options
        job = self.until_the_end_of_the_test(self.cluster.submit(bundle(name), count=10**9, output=self.output(), **options))
        self.open(f"#/jobs/{job}")
        return job

    def begin(self, action):
        self.browser.click("main button", f"{action}…")
        self.browser.find("dialog [type=submit][aria-disabled=false]")

    def upload(self, file):
        self.browser.find("dialog input[type=file]").send_keys(str(file))

    def offered(self):
        return [text.removesuffix("…") for text in self.browser.texts("header.job button")]

    def test_a_job_and_an_operator_are_rescaled_and_a_refusal_is_shown(self):
        job = self.start()
        self.begin("Rescale")
        self.fill(tasks=2)
        self.confirm("Rescale")
        self.outcome("is done: parallelism 1 to 2")
        self.assertEqual(self.job(job)["parallelism"], 2)

        self.begin("Rescale")
        self.choose("dialog select", "file")
        self.fill(tasks=3)
        self.browser.press(ENTER)
        self.refusal("operator 'file' cannot have parallelism 3", 409)
        self.browser.focused("dialog [name=tasks]")
        self.assertEqual(looks.faults(self.browser), [])
        self.choose("dialog select", "count")
        self.fill(tasks=3)
        self.confirm("Rescale")
        self.outcome("is done: parallelism of 'count'")
        tasks = {vertex["operators"][0]["name"]: vertex["parallelism"] for vertex in self.cluster.api(f"/jobs/{job}/plan")["vertices"]}
        self.assertEqual((tasks["numbers"], tasks["count"]), (2, 3))

    def test_sources_are_paused_and_resumed_and_an_option_is_set_once_despite_a_double_click_and_a_lost_answer(self):
        job = self.start()
        self.begin("Pause")
        self.double_click("dialog [type=submit]")
        self.outcome("is done: pause numbers")
        self.assertEqual(self.job(job)["paused"], ["numbers"])
        self.browser.until(lambda: "Resume" in self.offered() and "Pause" not in self.offered(), "Resume in place of Pause")
        self.begin("Resume")
        self.confirm("Resume")
        self.outcome("is done: resume numbers")

        self.begin("Set options")
        self.browser.run(LOSE_AN_ANSWER, "/changes")
        self.fill(**{"say-each": 1000})
        self.confirm("Set")
        self.outcome("is done: say-each=1000")
        self.assertEqual(self.browser.run("return posts"), 2)
        self.assertEqual([change["what"] for change in self.changes(job)], ["say-each=1000", "resume numbers", "pause numbers"])

    def test_a_bundle_is_submitted_once_saved_stopped_and_submitted_from_its_savepoint(self):
        live, last, later = (self.cluster.folder / name for name in ("live", "last", "later"))

        def submit(**fields):
            self.open("#/jobs")
            self.begin("Submit a job")
            self.upload(bundle("slow_count"))
            self.browser.click("dialog:has([name=count]:enabled) summary")
            self.fill(count=10**9, rate=100, output=self.output(), **fields)
            self.browser.run(LOSE_AN_ANSWER, "/jobs")
            self.confirm("Submit")
            self.browser.click("dialog .outcome a")
            [job] = self.jobs_named(fields["name"])
            self.until_the_end_of_the_test(job["id"])
            return job

        job = submit(name="first", parallelism=2)
        self.assertEqual((job["parallelism"], job["options"]), (2, {"count": "1000000000", "rate": "100", "output": str(self.output())}))
        self.begin("Savepoint")
        self.browser.run(LOSE_AN_ANSWER, "/savepoint")
        self.fill(directory=live)
        self.confirm("Take savepoint")
        self.outcome(f"written to {live}")
        self.assertEqual((self.job(job["id"])["status"], live.is_dir()), ("running", True))

        self.begin("Stop")
        self.fill(directory=last)
        self.confirm("Stop the job")
        self.outcome(f"ended as stopped, with a savepoint in {last}")
        self.browser.until(lambda: self.offered() == ["Start", "Upgrade", "Savepoint", "Forget"], "the actions of a job that has ended")
        self.begin("Savepoint")
        self.fill(directory=later)
        self.confirm("Take savepoint")
        self.outcome(f"written to {later}")
        self.assertTrue(later.is_dir())
        self.assertEqual(submit(name="second", savepoint=last)["from_savepoint"], str(last))

    def test_stop_cancel_and_forget_ask_first(self):
        for verb, status in (("Stop", "stopped"), ("Cancel", "cancelled")):
            job = self.start()
            self.begin(verb)
            self.browser.press(ESCAPE)
            self.begin(verb)
            self.assertEqual(self.job(job)["status"], "running")
            self.confirm(f"{verb} the job")
            self.outcome(f"ended as {status}")
            self.assertEqual(self.job(job)["status"], status)
            self.output().unlink(missing_ok=True)
        self.begin("Forget")
        self.assertEqual(self.job(job)["status"], "cancelled")
        self.confirm("Forget the job")
        self.browser.find(".unseen-action", "done")
        self.assertNotIn(job, [one["id"] for one in self.cluster.api("/jobs")["jobs"]])
        for error in self.browser.errors():  # a poll of the job's page can arrive just after the deletion
            self.assertRegex(error, rf"/api/v1/jobs/{job}\b.* status of 404")

    def test_an_upgrade_shows_its_dry_run_first_and_drops_state_only_with_consent(self):
        job = self.start("visits")
        old = self.job(job)["bundle"]
        self.begin("Upgrade")
        self.upload(bundle("visits_next"))
        self.browser.find("dialog [name=wrong]:enabled")
        self.double_click("dialog [type=submit]")
        self.browser.find(".dry-run", "state 'visits/visits' drops the field")
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.click("dialog .check", "Drop this state: rows")
        self.browser.find(".dry-run", "the state of 'rows' is dropped")
        self.assertEqual(self.changes(job), [])
        self.confirm("Upgrade")
        self.outcome("Change 1 is done: bundle")
        self.assertNotEqual(self.job(job)["bundle"], old)

    @long_only
    def test_a_change_goes_on_behind_its_closed_dialog_and_is_withdrawn(self):
        job = self.start()
        self.browser.click(".tabs a", "Changes")
        self.begin("Upgrade")
        self.browser.click("dialog summary")
        self.fill(rate=50, shadow=3600)
        self.confirm("Dry run")
        self.confirm("Upgrade")
        self.browser.find("dialog .busy", "shadowing")
        self.browser.press(ESCAPE)
        self.browser.find(".unseen-action", "in progress")
        self.begin("Withdraw")
        self.confirm("Withdraw")
        self.outcome("Change 1 is withdrawn")
        self.browser.click(".unseen-action", "failed")
        self.browser.find("dialog [role=alert]", "was rolled back")
        self.assertEqual(self.job(job)["options"]["rate"], "100")

    @long_only
    def test_the_jobs_of_a_script_file_are_submitted_one_after_the_other(self):
        script = self.cluster.folder / "two.sql"
        sink = "CREATE TABLE sink (n INT) WITH ('connector' = 'blackhole');\nSET 'table.dml-sync' = 'true';\n"
        script.write_text(NUMBERS + sink + "INSERT INTO sink VALUES (${first});\nINSERT INTO sink SELECT n FROM numbers;")
        self.open("#/jobs")
        self.begin("Submit a job")
        self.upload(script)
        self.fill(first=7, name="two")
        self.confirm("Submit")
        self.outcome("is submitted")
        [first], [second] = self.jobs_named("two-1"), self.jobs_named("two")
        self.until_the_end_of_the_test(second["id"])
        self.assertEqual((first["status"], "ended_ms" in second), ("finished", False))

    @long_only
    def test_a_program_offers_only_what_it_can_do(self):
        [address] = free_addresses(1)
        (self.cluster.folder / "alone.sql").write_text(NUMBERS + "CREATE MATERIALIZED VIEW total AS SELECT COUNT(*) AS n FROM numbers;")
        program = self.cluster.start("sql", "alone.sql", "--dashboard", address)
        self.addCleanup(self.cluster.kill, program)
        self.cluster.until(lambda: self.cluster.completed("job", "1", "--node", address).returncode == 0, "the program's port")
        self.browser.open(f"http://{address}/#/jobs/1")
        self.begin("Pause")
        self.assertEqual(set(self.offered()) & {"Upgrade", "Savepoint", "Stop", "Cancel"}, set())
        self.confirm("Pause")
        self.outcome("is done: pause numbers")
        self.begin("Resume")
        self.confirm("Resume")
        self.outcome("is done: resume numbers")
        self.browser.click("button.operator", "numbers")
        self.browser.until(self.rows, "records")
        self.browser.click("nav a", "Results")
        self.browser.click(".tiles a[href*='?view=']", "total")
        self.browser.find(".bar-chart")
        self.browser.click("nav a", "SQL")
        self.browser.find(".problems", "No errors")
        self.assertEqual(self.browser.texts(".top button"), ["Save"])

    @long_only
    def test_a_failed_job_is_revived_by_an_upgrade_of_its_options(self):
        job = self.start(harm="throw", harm_at=5, keys=10)
        self.browser.until(lambda: "Forget" in self.offered(), "the job's failure")
        self.begin("Upgrade")
        self.fill(**{"harm-at": 10**12})
        self.paste("dialog [name=keys]", "")
        self.confirm("Dry run")
        self.browser.find(".dry-run", "the job has failed")
        self.confirm("Upgrade")
        self.outcome("Change 1 is done")
        self.assertEqual((self.job(job)["status"], "keys" in self.job(job)["options"]), ("running", False))


if __name__ == "__main__":
    unittest.main()
