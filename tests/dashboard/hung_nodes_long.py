#!/usr/bin/env python3
"""What one node answers while another one hangs."""

import unittest

from browser import Browser
from cluster import Cluster

SCRIPT = """CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20',
  'fields.n.min' = '0', 'fields.n.max' = '9');
CREATE MATERIALIZED VIEW counts AS SELECT n, COUNT(*) AS c FROM numbers GROUP BY n;"""


class HungNodes(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster(3, "--node-timeout", "60s"))
        self.cluster.submit_sql("counts", SCRIPT)
        self.worker = int(self.cluster.api("/jobs/1/tasks")["tasks"][0]["node"][1:])

    def test_a_view_on_a_hung_node_is_unavailable_and_not_unknown(self):
        self.cluster.hang(self.worker)
        answer = self.cluster.request("POST", "/api/v1/query", {"sql": "SELECT * FROM counts"}, node=(self.worker + 1) % 3)
        self.assertEqual(answer.status, 503, answer.body)
        self.assertIn("not respond", answer.json()["error"])

    def test_without_a_quorum_the_page_names_the_missing_nodes(self):
        browser = self.enterContext(Browser())
        browser.open(self.cluster.url())
        browser.find("a.entry", "counts")
        self.cluster.kill(self.cluster.nodes[1])
        self.cluster.hang(2)
        self.assertIn("'n1'", browser.find(".alarm", "has no leader").text)


if __name__ == "__main__":
    unittest.main()
