#!/usr/bin/env python3
"""Materialized views of a job under lasting back pressure, and of one that is changed while it is read."""

import unittest

from views_test import COUNTED, SAME_TWICE, VIEWS, ViewTest

# The sink is far slower than the source, and behind an exchange.
SLOW = """
CREATE TABLE nowhere (digest STRING) WITH ('connector' = 'blackhole');
INSERT INTO nowhere SELECT SHA512(REPEAT(CAST(n + c AS STRING), 30000)) FROM (SELECT n, COUNT(*) AS c FROM numbers GROUP BY n);
"""


class UnderWay(ViewTest):
    def test_under_back_pressure_the_newest_cut_is_shown_and_then_a_newer_one(self):
        self.start_nodes(1)
        self.weir("submit", self.script("slow.sql", COUNTED + SLOW), "--parallelism", "2")
        self.wait_until(lambda: self.rows(SAME_TWICE) not in (None, [["0", None, None, None]]), "the views")
        self.weir("tune", "slow", "alignment-limit=0")
        answers = []

        def look():
            status, answer = self.post({"sql": SAME_TWICE})
            self.assertEqual(status, 200, answer)
            self.assertEqual(answer["rows"][0][:2], answer["rows"][0][2:])
            answers.append(answer)
            return answer

        self.wait_until(lambda: look()["notices"], "an old cut")
        old = answers[-1]
        self.assertIn("backpressure", old["notices"][0])
        self.assertGreater(old["cuts"][0]["age_ms"], 10_000)
        self.assertEqual(
            {answer["rows"][0][0] for answer in answers if answer["cuts"][0]["checkpoint"] == old["cuts"][0]["checkpoint"]},
            {old["rows"][0][0]},
        )
        live = self.post({"sql": "SELECT COUNT(*) FROM each_one", "live": True})[1]
        self.assertGreater(int(live["rows"][0][0]), int(old["rows"][0][0]))
        self.wait_until(lambda: look()["cuts"][0]["checkpoint"] > old["cuts"][0]["checkpoint"], "a newer cut")

    def test_a_reader_is_answered_while_the_job_is_changed(self):
        self.start_nodes(3)
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "3")
        self.sell()
        wanted = self.wait_for_shops()

        def is_answered():
            status, answer = self.post({"sql": "SELECT * FROM by_shop ORDER BY shop"})
            self.assertEqual(answer.get("rows"), wanted, answer)
            return status == 200

        self.assertTrue(is_answered())
        renamed = self.script("renamed.sql", VIEWS.replace("AS sales", "AS n"))
        for words in ("rescale", "shops", "5"), ("upgrade", "shops", renamed), ("rescale", "shops", "4"):
            change = self.start(*words)
            self.wait_until(lambda change=change: is_answered() and change.poll() is not None, "the change")
            self.assertEqual(change.returncode, 0)
        self.nodes[2].kill()
        self.wait_until(is_answered, "the views after a kill")


if __name__ == "__main__":
    unittest.main()
