"""A job whose checkpoints follow the work, and whose interval is too long to help."""

import json
import unittest
import urllib.request

from nodes import ClusterTest


class AdaptiveCheckpoints(ClusterTest):
    work = ()

    def test_a_view_shows_new_rows_also_under_the_next_leader(self):
        self.start_nodes(3, each=[("--slots", "0"), (), ()])
        self.weir("submit", self.script("sold.sql", "CREATE MATERIALIZED VIEW sold AS SELECT COUNT(*) AS n FROM sales;"))
        self.weir("cancel", "sold", "--wait")
        body = {"bundle": self.job("sold")["bundle"], "checkpoint_interval_ms": 3_600_000, "adaptive_checkpoints": True}
        url = f"http://{self.environment['WEIR_NODE'].partition(',')[0]}/api/v1/jobs"
        request = urllib.request.Request(url, json.dumps(body).encode(), {"Content-Type": "application/json"})
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).close()
        for step in range(4):
            if step == 2:
                self.nodes[0].terminate()
            self.sell()
            self.wait_until(lambda: self.queried_rows("SELECT n FROM sold") == [[str(200 * self.files)]], "the count")


if __name__ == "__main__":
    unittest.main()
