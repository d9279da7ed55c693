#!/usr/bin/env python3
"""Live records, and pictures of views and streams, in a browser, on running nodes."""

import unittest
from urllib.parse import urlencode

import looks
from effort import long_only
from signed_in import LEFT, MARKUP, SignedInTest

BIG, FINE = "9223372036854775807", "12345678901234567890.123456789000"
# The views of `facts` stand still once its rows are read. `ticks` keeps the job running.
SCRIPT = f"""
CREATE TABLE ticks (side INT, load_ DOUBLE, ts TIMESTAMP(3)) WITH ('connector' = 'datagen', 'rows-per-second' = '40',
  'fields.side.min' = '1', 'fields.side.max' = '2', 'fields.load_.min' = '-5', 'fields.load_.max' = '5');
CREATE TABLE odd (side INT, big BIGINT, fine DECIMAL(38, 12), note STRING, nested ARRAY<BIGINT>) WITH ('connector' = 'blackhole');
CREATE TABLE facts (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20000',
  'fields.n.kind' = 'sequence', 'fields.n.start' = '0', 'fields.n.end' = '5999');
CREATE VIEW numbers AS SELECT n FROM facts UNION ALL SELECT side FROM ticks WHERE side > 2;
CREATE MATERIALIZED VIEW balances AS
  SELECT CASE n WHEN 0 THEN '{MARKUP}' WHEN 1 THEN 'Cork' WHEN 2 THEN 'Oslo' END AS shop,
         CASE n WHEN 0 THEN 30 WHEN 1 THEN -10 WHEN 3 THEN 5 END AS balance FROM numbers WHERE n < 4;
CREATE MATERIALIZED VIEW levels AS
  SELECT TIMESTAMPADD(SECOND, n / 12, TIMESTAMP '2026-01-01 00:00:00') AS ts, 'river ' || CAST(MOD(n, 12) AS STRING) AS river,
         CASE WHEN n / 12 <> 490 THEN MOD(n, 12) * (n / 12 - 250) END AS height FROM numbers;
CREATE MATERIALIZED VIEW nothing AS SELECT n FROM numbers WHERE n < 0;
CREATE MATERIALIZED VIEW counted AS SELECT COUNT(*) AS n FROM ticks;
INSERT INTO odd SELECT side, {BIG}, {FINE}, '{MARKUP}' || CHR(27) || '[31m', ARRAY[{BIG}] FROM ticks;
"""
SEEN = "CREATE MATERIALIZED VIEW seen AS SELECT DISTINCT {} AS run FROM ticks WHERE side > load_ AND ts < TIMESTAMP '3000-01-01 00:00:00';"
BARS = """
return [...document.querySelectorAll('.bar-chart > div')].map((bar) => {
  const { left, width } = bar.querySelector('.track i')?.style ?? {};
  return [bar.firstChild.textContent, bar.lastChild.textContent, left ?? '', width ?? ''];
});
"""


class Results(SignedInTest):
    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.id = cls.cluster.submit_sql("facts", SCRIPT)
        count = {"sql": "SELECT COUNT(*) FROM levels"}
        cls.cluster.until(lambda: cls.cluster.request("POST", "/api/v1/query", count).json().get("rows") == [["6000"]], "all facts")

    def show(self, **query):
        self.open(f"#/results?{urlencode(query)}")

    def column(self, name, within=".data"):
        heads = self.browser.texts(f"{within} th")
        return [row[heads.index(name)] for row in self.rows(within)] if name in heads else []

    def test_records_are_exact_stay_text_and_can_be_filtered_paused_and_opened(self):
        self.open(f"#/jobs/{self.id}")
        self.browser.click("button.operator", "ticks")
        self.browser.find(".records", "A sample of up to 20 records per second")
        self.browser.find(".records th", "side")
        self.open(f"#/jobs/{self.id}?records=odd")
        first = self.browser.until(self.rows, "records")[0]
        self.assertEqual(first[1:5], [BIG, FINE, f"{MARKUP}\\x1b[31m", f"[{BIG}]"])
        self.assertEqual(self.browser.all("main img"), [])

        self.browser.type(".records .filter", "side>1")
        self.browser.until(lambda: self.column("side") == ["2"] * 10, "ten records of one side")
        self.browser.click(".records button", "Pause")
        self.browser.find(".records", "Paused.")
        self.assertEqual(looks.faults(self.browser), [])
        held = self.browser.texts(".records > p")
        written = self.job(self.id)["records_read"]
        self.cluster.until(lambda: self.job(self.id)["records_read"] > written + 40, "more records")
        self.assertEqual(self.browser.texts(".records > p"), held)
        self.browser.click(".records button", "Resume")
        self.browser.until(lambda: self.browser.texts(".records > p") != held, "more records on the page")

        self.browser.click(".records tbody")  # its rows pass too fast to be named
        whole = self.browser.find("dialog pre").text
        self.assertIn(f'"fine": {FINE},\n  "note": "{MARKUP}\\u001b[31m",\n  "nested": [\n    {BIG}\n  ]', whole)

    def test_a_listed_view_opens_as_bars_with_negative_and_null_values_and_as_a_table(self):
        self.open(f"#/jobs/{self.id}")
        self.browser.click("header.job a", "Results")
        self.browser.find(".tiles", "balances")
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.click(".tiles a[href*='?view=']", "balances")
        bars = [[MARKUP, "30", "25%", "75%"], ["null", "5", "25%", "12.5%"], ["Cork", "-10", "0%", "25%"], ["Oslo", "null", "", ""]]
        self.browser.until(lambda: self.browser.run(BARS) == bars, "the bars")
        top = self.browser.find(".bar-chart").rect["y"]
        self.assertEqual([null.rect["y"] > top for null in self.browser.all(".bar-chart .quiet")], [True, True])
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.click(".picture button", "Table")
        self.browser.click(".data th button", "balance")
        rows = [[MARKUP, "30"], ["null", "5"], ["Cork", "-10"], ["Oslo", "null"]]
        self.wait_for_rows(rows)
        self.browser.driver.refresh()
        self.wait_for_rows(rows)

    @long_only
    def test_a_large_view_with_many_series_shows_its_newest_rows_and_says_what_it_leaves_out(self):
        self.show(view="levels")
        self.browser.find(".series-key", "2026-01-01 00:08:19 UTC")
        self.browser.wait_for_text("The view has more rows; these have the highest ts.")
        self.browser.wait_for_text("Showing the 8 largest series out of 12.")
        self.assertEqual(self.browser.texts(".series-key li")[1:], [f"river {i}{i * 249}" for i in range(4, 12)])
        paths = [path.get_attribute("d") for path in self.browser.all(".line-chart .series")]
        self.assertEqual([path.count("M") for path in paths], [2] * 8, "a NULL leaves a gap")
        self.assertEqual(looks.faults(self.browser), [])
        self.browser.run("document.querySelector('.line-chart').focus()")
        self.browser.press(LEFT * 2)
        self.browser.find(".series-key", "00:08:18 UTC")
        self.browser.type(".filter", "river=river 1")
        self.browser.until(lambda: self.browser.texts(".series-key li")[1:] == ["river 1249"], "one series")

    def test_the_filter_of_a_large_view_covers_all_its_rows(self):
        self.show(view="levels", **{"as": "table"})
        self.browser.wait_for_text("The view has more rows")
        counts = {"ts=2026-01-01 00:00:03": 12, "it's ${x}": 0, "00:00:01": 12, "river=River 3": 500, "height=null": 12, "height<-2745": 1}
        for text, count in counts.items():
            self.paste(".filter", text)
            self.browser.until(lambda count=count: f"\n{count} row" in self.browser.text(), f"{count} rows for {text}")

    def test_bars_over_time_are_the_newest_in_order_and_an_empty_label_is_no_null(self):
        self.show(view="levels", x="ts", **{"as": "bar"})
        newest = [f"2026-01-01 00:{second // 60:02}:{second % 60:02}" for second in range(499, 469, -1)]
        self.browser.until(lambda: [bar[0] for bar in self.browser.run(BARS)] == newest, "the last 30 seconds")
        self.browser.wait_for_text("Showing the newest 30 bars out of")
        self.show(query="SELECT * FROM (VALUES ('', 3), ('null', 2), (NULL, 1)) AS t (name, n)")
        self.browser.until(lambda: [bar[0] for bar in self.browser.run(BARS)] == ["''", "null", "null"], "three labels")
        self.assertEqual(self.browser.texts(".bar-chart .quiet"), ["null"])

    @long_only
    def test_one_row_is_a_chart_and_200_columns_leave_room_for_it(self):
        columns = ", ".join(f"5 AS c{i}" for i in range(200))
        self.show(query=f"SELECT TIMESTAMP '2026-01-01 00:00:00' AS t, {columns}")
        chart = self.browser.find(".line-chart")
        self.assertLess(chart.rect["y"], 600)
        self.assertLessEqual({"0", "5", "00:00:00.000"}, set(self.browser.texts(".line-chart text")))
        self.assertEqual(looks.faults(self.browser), [])

    def test_infinities_are_sorted_as_numbers(self):
        values = ", ".join(f"(CAST('{text}' AS DOUBLE))" for text in ("-5", "NaN", "Infinity", "-Infinity", "7"))
        self.show(query=f"SELECT * FROM (VALUES {values}) AS t (d)", sort="+d", **{"as": "table"})
        self.wait_for_rows([["-Infinity"], ["-5.0"], ["7.0"], ["Infinity"], ["NaN"]])

    @long_only
    def test_extreme_values_are_sorted_and_filtered_exactly_and_fit_a_chart(self):
        values = f"({BIG}, 1.7e308, 5e-324, 7), ({int(BIG) - 1}, -1.7e308, 0e0, 7), (-{BIG}, CAST('NaN' AS DOUBLE), NULL, 7)"
        query = f"SELECT * FROM (VALUES {values}) AS t (big, huge, tiny, same)"
        self.show(query=query, sort="+big", **{"as": "table"})
        self.browser.until(lambda: self.rows() and self.column("big") == [f"-{BIG}", str(int(BIG) - 1), BIG], "the rows in order")
        self.browser.type(".filter", f"big<{BIG}")
        self.browser.until(lambda: self.column("big") == [f"-{BIG}", str(int(BIG) - 1)], "two rows")
        for x, y in ("big", "huge"), ("huge", "tiny"), ("same", "same"), ("tiny", "big"):
            for chart in "line", "bar":
                self.browser.run("location.hash = arguments[0]", "/results?" + urlencode({"query": query, "as": chart, "x": x, "y": y}))
                drawn = self.browser.find(f".{chart}-chart").get_attribute("outerHTML").replace(">NaN<", "")
                self.assertNotRegex(drawn, r'="[^"]*(NaN[^"]|Infinity)')

    def test_a_view_without_rows_says_so_and_a_live_one_and_its_changelog_move(self):
        self.show(view="nothing", **{"as": "line"})
        self.browser.wait_for_text("There are no rows.")
        self.show(view="counted", live=1, **{"as": "table"})
        [[first]] = self.browser.until(self.rows, "the count")
        self.browser.until(lambda: int(self.rows()[0][0]) > int(first), "a higher count")
        self.show(stream="view/counted", job="facts")
        [first] = self.browser.until(lambda: self.browser.texts(".series-key b"), "the count in its changelog")
        self.browser.until(lambda: int(self.browser.texts(".series-key b")[0]) > int(first) + 60, "a line that goes on")

    def test_a_query_enters_the_address_only_when_it_is_answered_and_no_address_changes_anything(self):
        script = "CREATE TABLE t (n INT) WITH ('connector' = 'datagen', 'password' = 'hunter2')"
        self.open("#/results")
        self.paste(".query textarea", script)
        self.browser.click(".query button")
        self.refusal("a query can only read materialized views", 400)
        self.assertNotIn("hunter2", self.browser.driver.current_url)
        self.paste(".query textarea", "SELECT shop FROM balances WHERE balance < 0")
        self.browser.click(".query button")
        self.wait_for_rows([["Cork"]])
        self.browser.driver.refresh()
        self.wait_for_rows([["Cork"]])

        jobs = len(self.cluster.api("/jobs")["jobs"])
        self.show(query="INSERT INTO odd SELECT * FROM odd")
        self.browser.wait_for_text("a query can only read materialized views")
        self.show(view="balances` WHERE 1 = 0 --")
        self.browser.wait_for_text("No running job has this view.")
        self.assertTrue(all("status of 400" in error for error in self.browser.errors()))
        self.assertEqual((len(self.cluster.api("/jobs")["jobs"]), self.changes(self.id)), (jobs, []))

    @long_only
    def test_the_address_of_a_view_or_a_stream_outlives_its_job(self):
        script = SCRIPT.split("CREATE TABLE odd")[0] + SEEN
        first = self.cluster.submit_sql("again", script.format(1))
        self.open("#/results")
        self.browser.click(".tiles a[href*='?view=']", "seen")
        self.browser.click(".picture button", "Table")
        self.wait_for_rows([["1"]])
        self.browser.click(".top button", "Pause")
        self.cancel(first)
        self.browser.click(".top button", "Resume")
        self.browser.wait_for_text("No running job is named again")
        self.assertEqual(self.rows(), [["1"]])
        second = self.until_the_end_of_the_test(self.cluster.submit_sql("again", script.format(2)))
        self.wait_for_rows([["2"]])
        self.assertEqual([error for error in self.browser.errors() if "/api/v1/query" not in error], [], "only a query may be too late")

        self.show(stream="ticks", job="again", id=first)
        self.browser.find("h1", f"stream of again (job {second})")
        self.browser.until(lambda: [text[:6] for text in self.browser.texts(".series-key li")[1:]] == ["side=1", "side=2"], "two lines")
        self.browser.wait_for_text("A sample of up to 20 records per second")


if __name__ == "__main__":
    unittest.main()
