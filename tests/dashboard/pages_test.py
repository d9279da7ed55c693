#!/usr/bin/env python3
"""The pages that show jobs, nodes and logs, in a browser, on running nodes."""

import time
import unittest

import looks
from browser import DashboardTest
from cluster import Cluster, bundle, free_addresses
from effort import long_only

ENTER, ESCAPE, DOWN, HOME = "\ue007", "\ue00c", "\ue015", "\ue011"  # as WebDriver codes them
MARKUP = "<img src=x onerror=alert(1)>"
HOSTILE_NAME = f"{MARKUP}\u202e{'w' * 120}"
COUNTS = f"""
CREATE TABLE `{MARKUP}` (n BIGINT) WITH ('connector' = 'datagen', 'rows-per-second' = '20');
CREATE TABLE counts (rest BIGINT, c BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO counts SELECT MOD(n, 7), COUNT(*) FROM `{MARKUP}` GROUP BY MOD(n, 7);
"""
COPY = """
CREATE TABLE lines (n BIGINT) WITH ('connector' = 'filesystem', 'path' = '${input}', 'format' = 'csv');
CREATE TABLE copied (n BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO copied SELECT n FROM lines;
"""


class PageTest(DashboardTest):
    def wait_for_place(self, place):
        self.browser.until(lambda: self.browser.run("return location.hash") == place, place)


class OfACluster(PageTest):
    @classmethod
    def make_cluster(cls):
        return Cluster(3, "--node-timeout", "10min", slots=8)  # the node that a test hangs must not be lost

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cluster = cls.cluster
        (cluster.folder / "good.csv").write_text("1\n2\n3\n")
        (cluster.folder / "bad.csv").write_text(f"1\n{MARKUP}\x1b[31m\n")
        cls.slow = cluster.submit(bundle("troubles"), "--name", "orders", job="slow-calls", since=int(time.time() * 1000))
        cls.healthy = cluster.submit_sql("counts", COUNTS, "--name", HOSTILE_NAME, "--parallelism", "2")
        cls.finished = cluster.submit_sql("finished", COPY, input=cluster.folder / "good.csv")
        cls.failed = cluster.submit_sql("failed", COPY, input=cluster.folder / "bad.csv")
        cluster.weir("submit", "counts.sql", "--name", "too-wide", "--parallelism", "100")
        cls.waiting = cluster.job("too-wide")["id"]
        for job, level in ((cls.slow, "slow"), (cls.healthy, "ok"), (cls.finished, "ended"), (cls.failed, "failed")):
            cluster.until(lambda job=job, level=level: cluster.api(f"/jobs/{job}")["health"]["level"] == level, f"job {job}: {level}")

    def end(self, job):
        self.cluster.api(f"/jobs/{job}/cancel", {})
        self.cluster.until(lambda: "ended_ms" in self.cluster.api(f"/jobs/{job}"), "the end of the job")

    def test_every_page_is_legible_at_three_widths_in_both_themes(self):
        slow = f"#/jobs/{self.slow}"
        pages = {
            "#/jobs": ".trouble",
            slow: ".tasks",
            f"{slow}?tab=operators": ".operators",
            f"{slow}?tab=checkpoints": ".checkpoints",
            f"{slow}?tab=options": ".options",
            f"#/jobs/{self.healthy}?tab=changes": ".rows",
            f"#/jobs/{self.finished}?tab=metrics": ".tabs",
            f"#/jobs/{self.failed}": ".tabs",
            f"#/jobs/{self.waiting}": ".tabs",
            "#/jobs/99": ".empty",
            "#/nodes": ".nodes",
            "#/logs": ".lines li",
            "#/%nowhere": ".empty",
        }
        self.open()
        for place, part in pages.items():
            with self.subTest(place):
                self.browser.run("location.hash = arguments[0]", place)
                self.browser.run(looks.SETTLED)
                self.browser.find(part)
                self.assertEqual(looks.faults(self.browser), [])

    def test_the_first_page_has_the_worst_first_and_can_be_searched(self):
        self.open("#/jobs")
        first = ["3 of 4\u00a0jobs need attention", "failed", "too-wide", "orders"]
        self.browser.until(lambda: self.browser.texts("h1, .trouble .who b") == first, "three problems")
        self.assertEqual(self.browser.texts(".trouble .why")[0], self.cluster.api(f"/jobs/{self.failed}")["health"]["sentence"])
        self.browser.type("input[type=search]", "ENRICH bottleneck")
        self.wait_for_place("#/jobs?find=ENRICH+bottleneck")
        self.browser.driver.refresh()
        self.browser.until(lambda: self.browser.texts(".trouble .who b, .jobs a") == ["orders"], "the one that fits")

    def test_a_job_shows_its_bottleneck_in_sentence_graph_and_tasks(self):
        self.open(f"#/jobs/{self.slow}")
        self.browser.find("h1", "'enrich'")
        self.browser.find(".vertex.cause .mark", "bottleneck")
        self.assertEqual(self.browser.texts(".operator.wrong b"), ["enrich"])
        plan = self.cluster.api(f"/jobs/{self.slow}/plan")
        self.assertEqual(self.browser.texts(".operator b"), [one["name"] for vertex in plan["vertices"] for one in vertex["operators"]])
        self.browser.find(".tasks tbody tr:first-child", "enrich")
        self.browser.find(".row", "Throughput")

    def test_the_rate_of_an_edge_opens_its_records(self):
        self.open(f"#/jobs/{self.healthy}")
        self.browser.click("button.rate", "/s")
        self.browser.find(".records td")
        self.assertIn("?records=", self.browser.driver.current_url)
        self.browser.press(ESCAPE)
        self.wait_for_place(f"#/jobs/{self.healthy}")

    @long_only
    def test_each_branch_of_a_split_has_its_own_records_and_address(self):
        job = self.cluster.submit(bundle("troubles"), job="branches", since=int(time.time() * 1000))
        self.addCleanup(self.end, job)
        self.open(f"#/jobs/{job}")
        self.browser.click("button.rate[title^='split:1']")
        self.wait_for_place(f"#/jobs/{job}?records=split%3A1")
        ids = self.browser.until(lambda: len(found := self.browser.texts(".records td:nth-child(2)")) > 5 and found, "records")
        self.assertEqual({int(number) % 2 for number in ids}, {1})
        self.browser.find(".records select").send_keys(HOME)
        self.wait_for_place(f"#/jobs/{job}?records=clicks")
        self.browser.focused(".records select")

    def test_a_search_in_the_address_has_its_field_however_few_the_tasks(self):
        self.open(f"#/jobs/{self.slow}?find=nowhere")
        self.browser.wait_for_text("No task matches")
        self.browser.type(".details input", "enrich")
        self.browser.find(".tasks tbody tr:only-child", "enrich")

    def test_a_change_is_listed_and_marked_in_the_charts(self):
        self.open(f"#/jobs/{self.healthy}?tab=changes")
        change = self.cluster.api(f"/jobs/{self.healthy}/changes", {"parallelism": 3})
        self.browser.find(".changes tbody tr", change["what"])
        self.browser.find(".changes tbody tr", "Done")
        self.browser.find(".events li", change["what"])
        self.browser.find(".vertex", "×3")

    def test_custom_metrics_are_listed(self):
        job = self.cluster.submit(bundle("own_metrics"), count=10**6, rate=20, output=self.cluster.folder / "windows.csv")
        self.addCleanup(self.end, job)
        self.open(f"#/jobs/{job}?tab=metrics")
        self.browser.find(".metrics .buckets", "≤ 4")
        self.assertLessEqual({"odd", "latest", "last_digit", "records_late"}, set(self.browser.texts(".metrics tbody th")))
        self.assertEqual(looks.faults(self.browser), [])

    def test_names_errors_and_logs_stay_text(self):
        shown = {
            "#/jobs": (".jobs a", HOSTILE_NAME.replace("\u202e", "\\u202e")),
            f"#/jobs/{self.healthy}": (".operator", MARKUP),
            f"#/jobs/{self.failed}": ("header.job", MARKUP),
            f"#/logs?job={self.failed}": (".lines code", MARKUP),
        }
        for place, (part, text) in shown.items():
            self.open(place)
            self.browser.find(part, text)
            self.assertEqual(self.browser.all("img"), [])
            self.assertNotRegex(self.browser.text() + self.browser.driver.title, "[\x1b\u202e]")

    def test_all_is_reached_by_keyboard(self):
        self.open()
        self.browser.find(".trouble")
        self.browser.press("/")
        self.browser.press("orders")
        self.browser.until(lambda: len(self.browser.all("a.entry")) == 1, "one job")
        self.browser.press(DOWN)
        self.browser.press(ENTER)
        self.browser.find(".tasks")
        self.browser.press("3")
        self.browser.find(".checkpoints")
        self.browser.find("[role=slider]").send_keys(HOME)
        self.browser.find(".cursor time")
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.press(ESCAPE)
        self.browser.focused(f"a.trouble[href='#/jobs/{self.slow}']")
        self.browser.press("n")
        self.browser.find(".nodes", "leader")
        self.browser.press("?")
        self.browser.find("dialog", "light or dark")
        self.browser.press(ESCAPE)
        self.browser.until(lambda: not self.browser.all("dialog"), "the end of the help")

    def test_a_chosen_theme_outlasts_the_page(self):
        ground = "return getComputedStyle(document.body).backgroundColor"
        self.browser.prefer("light")
        self.open()
        light = self.browser.run(ground)
        self.browser.press("t")
        self.open()
        self.assertNotEqual(self.browser.run(ground), light)
        self.browser.run("localStorage.clear()")

    @long_only
    def test_a_hung_node_does_not_hang_the_page(self):
        leader = self.cluster.leader()
        hung = (leader + 1) % 3
        self.open("#/nodes", node=hung)
        self.browser.find(".nodes")
        self.browser.click("nav a", "Jobs")
        self.browser.find(".trouble")
        self.cluster.hang(hung)
        try:
            self.browser.find(".alarm", "No response")
            self.browser.find("main.stale .trouble", "enrich")
            self.browser.type("input[type=search]", "too-wide")
            self.browser.until(lambda: self.browser.texts(".trouble .who b") == ["too-wide"], "a search in the stale figures")
            elsewhere = self.browser.find(".alarm a", f"n{leader}").get_attribute("href")
            self.assertEqual(elsewhere, self.cluster.url(leader) + "#/jobs?find=too-wide")
            first = self.browser.driver.current_window_handle
            self.browser.driver.switch_to.new_window("tab")
            self.browser.open(elsewhere)
            self.browser.click("nav a", "Logs")
            self.browser.find(".note", f"No response from n{hung}")
            self.browser.driver.close()
            self.browser.driver.switch_to.window(first)
        finally:
            self.cluster.wake(hung)
        self.browser.find("main:not(.stale) .trouble")
        self.assertEqual([error for error in self.browser.errors() if "Failed to load resource" not in error], [])


class BehindAToken(PageTest):
    @classmethod
    def make_cluster(cls):
        return Cluster(1, token="a-token-of-this-test-0123456789")

    def test_the_token_is_asked_for_and_kept_for_the_tab_alone(self):
        self.open("#/nodes")
        self.browser.type("input[name=token]", "wrong" + ENTER)
        self.browser.find("[role=alert]", "not accepted")
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.type("input[name=token]", self.cluster.token + ENTER)
        self.browser.find(".nodes", "n0")
        self.browser.driver.refresh()
        self.browser.find(".nodes", "n0")
        self.assertNotIn(self.cluster.token, self.browser.run("return JSON.stringify([localStorage, document.cookie, location.href])"))
        self.browser.driver.switch_to.new_window("tab")
        self.open()
        self.browser.find("input[name=token]")


class OfAnEmbeddedRun(PageTest):
    @classmethod
    def make_cluster(cls):
        return Cluster(0)

    def test_its_one_job_is_the_first_page_and_stays_when_the_run_is_gone(self):
        (self.cluster.folder / "counts.sql").write_text(COUNTS)
        (address,) = free_addresses(1)
        self.cluster.addresses = [address]
        run = self.cluster.start("sql", "counts.sql", "--dashboard", address)

        def serves():
            try:
                return self.cluster.request("GET", "/").status == 200
            except ConnectionError:
                return False

        self.cluster.until(serves, "the dashboard")
        self.open()
        self.browser.find("button.rate", "/s")
        self.browser.find(".tasks .time")
        self.assertEqual(self.browser.texts(".head nav a"), ["Jobs", "Machine", "Logs", "SQL", "Results"])
        self.browser.click("nav a", "Machine")
        self.browser.find(".nodes", "core")
        self.browser.click("nav a", "Logs")
        self.browser.find("h2", "Newest first")
        self.browser.click("nav a", "Jobs")
        self.browser.find(".vertex")
        self.assertEqual(self.browser.errors(), [])
        self.cluster.kill(run)
        self.browser.find(".alarm", "cannot be reached")
        self.browser.find("main.stale .vertex")
        self.browser.driver.get("about:blank")
        self.assertEqual([error for error in self.browser.errors() if "Failed to load resource" not in error], [])


if __name__ == "__main__":
    unittest.main()
