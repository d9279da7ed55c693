#!/usr/bin/env python3
"""The routes that the dashboard reads, on real nodes and in an embedded run: their figures, and what outlasts a lost or hung node."""

import re
import unittest

from cluster import Cluster, free_addresses, printed_by, request

SCRIPT = """
CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '50', 'fields.n.min' = '1', 'fields.n.max' = '9');
CREATE TABLE nowhere (n INT, times BIGINT) WITH ('connector' = 'blackhole');
INSERT INTO nowhere SELECT n, COUNT(*) FROM numbers GROUP BY n;
"""
TYPES = {"object": dict, "array": list, "string": str, "boolean": bool, "integer": int, "number": (int, float)}


def mismatches(value, schema, schemas, place):
    """Where a value is not as its OpenAPI schema says."""
    schema = schemas[schema["$ref"].split("/")[-1]] if "$ref" in schema else schema
    if value is None and schema.get("nullable"):
        return
    if not isinstance(value, TYPES[schema["type"]]) or value not in schema.get("enum", [value]):
        yield f"{place} is {value!r}"
    elif isinstance(value, list):
        for item in value:
            yield from mismatches(item, schema["items"], schemas, place + "[]")
    elif isinstance(value, dict):
        yield from (f"{place} lacks {name}" for name in schema.get("required", []) if name not in value)
        for name, member in value.items():
            described = schema.get("properties", {}).get(name) or schema["additionalProperties"]
            yield from mismatches(member, described, schemas, f"{place}.{name}")


def points(history):
    """The records read a second, by the time of their step."""
    series = history["series"].get("read_per_s", [])
    return {history["from_ms"] + index * history["step_ms"]: rate for index, rate in enumerate(series) if rate is not None}


class Routes(unittest.TestCase):
    def check_routes(self, cluster, address, description):
        """Of a server whose job 1 is the script."""

        def get(path):
            response = request(address, "GET", "/api/v1" + path)
            self.assertEqual(response.status, 200, response.body)
            operation = description["paths"]["/api/v1" + path.split("?")[0].replace("/1", "/{id}")]["get"]
            schema = operation["responses"]["200"]["content"]["application/json"]["schema"]
            self.assertEqual(list(mismatches(response.json(), schema, description["components"]["schemas"], path)), [])
            return response.json()

        cluster.until(lambda: get("/jobs/1")["health"]["level"] == "ok" and points(get("/jobs/1/history")), "a healthy job with history")
        self.assertGreater(get("/jobs")["jobs"][0]["rates"]["read_per_s"], 0)
        for task in cluster.until(lambda: [one for one in get("/jobs/1/tasks")["tasks"] if "time" in one["flow"]], "tasks' shares"):
            self.assertAlmostEqual(sum(task["flow"]["time"].values()), 1, places=2)
        self.assertEqual(get("/jobs/1/history?from=0&vertex=1")["vertex"], 1)
        self.assertEqual(points(get(f"/jobs/1/history?from={get('/jobs')['now_ms'] + 60_000}")), {})
        cluster.until(lambda: any("write_ms" in run for run in get("/jobs/1/checkpoints")["recent"]), "a checkpoint's phases")
        cluster.until(lambda: all("cpu" in node.get("machine", {}) for node in get("/nodes")["nodes"]), "the figures of all machines")
        self.assertEqual(get("/logs?job=1")["silent"], [])

        tap = {"stream": get("/jobs/1/flow")["edges"][0]["stream"], "from": 0}
        cluster.until(lambda: request(address, "POST", "/api/v1/jobs/1/tap", tap).json()["rows"], "tapped rows")
        metrics = request(address, "GET", "/metrics").body.decode()
        families = set(re.findall(r"^# TYPE (\w+)", metrics, re.MULTILINE))
        for family in ("weir_job_health", "weir_task_time_seconds_total", "weir_worker_memory_bytes", "weir_node_cpu_ratio"):
            self.assertIn(family, families)
        summary = request(address, "GET", "/metrics?summary=1").body.decode()
        self.assertIn("weir_task_time_seconds_total{", summary)
        self.assertNotRegex(summary, r'[{,](task|index)="')
        self.assertEqual(request(address, "GET", "/api/v1/jobs/2").json(), {"error": "there is no job 2"})
        self.assertEqual(request(address, "GET", "/api/v1/jobs/2/logs").status, 404)
        self.assertEqual(request(address, "GET", "/api/v1/jobs/1/logs?lines=0").status, 400)
        for path in ("/jobs/1/history?from=x", "/jobs/1/history?form=1", "/jobs/1/history?vertex=99999999999", "/logs?lines=1001"):
            self.assertEqual(request(address, "GET", "/api/v1" + path).status, 400, path)

    def test_a_cluster_and_an_embedded_run_answer_alike_and_history_outlasts_a_hung_leader(self):
        with Cluster(3, "--node-timeout", "8s") as cluster:
            [embedded] = free_addresses(1)
            cluster.submit_sql("counts", SCRIPT, "--parallelism", "3")
            options = ("--state-dir", "state", "--checkpoint-interval", "1s", "--parallelism", "2", "--dashboard", embedded)
            run = cluster.start("sql", "counts.sql", *options)
            description = cluster.api("/openapi.json")
            leader = cluster.leader()
            other = (leader + 1) % 3
            self.check_routes(cluster, cluster.addresses[other], description)
            cluster.wait_for(run, lambda: "dashboard at" in printed_by(run), "the port of the embedded run")
            self.check_routes(cluster, embedded, description)
            cluster.kill(run)
            cluster.until(lambda: len({line["node"] for line in cluster.api("/logs?job=1")["lines"]}) == 3, "lines of all nodes")

            before = points(cluster.api("/jobs/1/history"))
            cluster.until(lambda: len(points(cluster.api("/jobs/1/history"))) > len(before), "a later step")
            cluster.hang(leader)
            self.assertEqual(cluster.api("/logs", node=other)["silent"], [f"n{leader}"])

            def lost():
                response = cluster.request("GET", "/api/v1/jobs/1", node=other)
                return response.status == 200 and response.json()["health"].get("cause") == "lost_node" and response.json()["health"]

            self.assertIn(f"'n{leader}'", cluster.until(lost, "the lost node as the cause")["sentence"])
            self.assertLessEqual(before.items(), points(cluster.api("/jobs/1/history", node=other)).items())

            def events():
                return [event["kind"] for event in cluster.api("/jobs/1/history", node=other)["events"] if event["kind"] != "health"]

            def problems():
                return {node["name"]: node.get("problem", {}).get("cause") for node in cluster.api("/nodes", node=other)["nodes"]}

            cluster.until(lambda: "node" in events() and problems()[f"n{leader}"] == "lost_node", "the event and the node's problem")
            self.assertEqual(events(), ["deploy", "leader", "node"])
            cluster.wake(leader)


if __name__ == "__main__":
    unittest.main()
