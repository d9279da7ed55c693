#!/usr/bin/env python3
"""The Grafana board and the alert rules ask only for metrics and labels that a node serves."""

import json
import re
import tempfile
import time
import unittest
from collections import defaultdict
from pathlib import Path

from cluster import SECONDS
from harness import is_sanitized
from troubles import SIDE_BY_SIDE, Stage

MONITORING = Path(__file__).resolve().parents[2] / "deploy/monitoring"


def queries():
    """Each with the text that shows its result."""
    board = json.loads((MONITORING / "grafana.json").read_text())
    for panel in board["panels"]:
        for target in panel.get("targets", []):
            yield target["expr"], target.get("legendFormat", "")
    for rule in (MONITORING / "alerts.yml").read_text().split("- alert:")[1:]:
        yield re.search(r"expr: (.*)", rule)[1], re.search(r"summary: (.*)", rule)[1]


def wanted_labels():
    """For each metric, the labels by which it is selected, grouped or shown."""
    wanted = defaultdict(set)
    for query, text in queries():
        labels = {*re.findall(r"(\w+)(?:=~|!=|=)\"", query), *re.findall(r"\{\{ ?(?:\$labels\.)?(\w+) ?\}\}", text)}
        labels.update(label for group in re.findall(r" by \((.*?)\)", query) for label in group.split(", "))
        for metric in re.findall(r"\bweir_\w+", query):
            wanted[metric] |= labels
    return wanted


def served_labels(text):
    served = defaultdict(set)
    for metric, labels in re.findall(r"^(weir_\w+)(\{.*\})? ", text, re.MULTILINE):
        served[metric].update(re.findall(r"[{,](\w+)=\"", labels))
    return served


class Monitoring(unittest.TestCase):
    def test_a_node_serves_every_metric_and_label(self):
        backup = self.enterContext(tempfile.TemporaryDirectory())
        stage = self.enterContext(Stage(3, "--checkpoint-dir", f"file://{backup}"))
        stage.kill(stage.nodes[2])  # for a node's problem
        stage.wait_until(lambda: '"away"' in stage.weir("nodes", "--json", status=None), "the loss of the node")
        for case in SIDE_BY_SIDE:
            if case.name in ("slow-calls", "hot-key", "late-data", "busy"):
                case.start(stage, case.name)
        missing = wanted_labels()
        self.assertIn("state", missing["weir_task_time_seconds_total"])
        self.assertIn("cause", missing["weir_node_problem"])
        if is_sanitized():  # its shadow memory exceeds any limit, so workers get none
            del missing["weir_worker_memory_limit_bytes"]
        deadline = time.monotonic() + SECONDS
        while missing and time.monotonic() < deadline:
            served = served_labels(stage.request("GET", "/metrics", node=1).body.decode())
            missing = {metric: labels for metric, labels in missing.items() if metric not in served or labels - served[metric]}
            time.sleep(0.2)
        self.assertEqual(missing, {})


if __name__ == "__main__":
    unittest.main()
