"""Installs the Helm chart on a real API server, and runs its pods as processes. WEIR_PREVIOUS names a release to upgrade from."""

import http.client
import os
import runpy
import socket
import ssl
import subprocess
import unittest
import urllib.parse
from pathlib import Path

import yaml
from control_plane import CORE, NAMESPACE, ControlPlane, programs
from harness import WEIR
from nodes import ClusterTest
from pod_runner import PodRunner, isolate, secret
from shop import TOTALS

CHART = Path(__file__).resolve().parents[2] / "deploy/helm/weir"
IMAGES = {"weir:old": os.environ.get("WEIR_PREVIOUS", WEIR), "weir:new": WEIR}
SETTINGS = {"checkpoint": {"interval": "300ms"}, "ended_jobs": {"kept": 10_000}}


class Chart(ClusterTest):
    runner = None

    def setUp(self):
        super().setUp()
        self.api = ControlPlane(self)
        self.runner = PodRunner(self.api, IMAGES)
        self.values = {"image": {"tag": "new"}, "config": SETTINGS}

    def wait_until(self, condition, what):
        super().wait_until(lambda: (self.runner and self.runner.reconcile()) or condition(), what)

    def deploy(self, **values):
        self.values |= values
        self.api.helm("upgrade", "--install", "prod", CHART, values=self.values)
        self.wait_until(self.is_rolled_out, "the rollout")
        first = self.runner.pods["prod-weir-0"]
        self.environment |= {
            "WEIR_NODE": f"{first.host}:7071",
            "WEIR_CA": first.localized("/etc/weir/tls/ca.crt"),
            "WEIR_TOKEN": Path(first.localized("/etc/weir/token/token")).read_text(),
        }
        self.wait_until(lambda: self.nodes_up() == self.values.get("replicas", 3), "the nodes")

    def is_rolled_out(self):
        found = self.api.call("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/statefulsets/prod-weir")
        counts = {found["status"].get(name) for name in ("replicas", "updatedReplicas", "readyReplicas")}
        return counts == {found["spec"]["replicas"]} and found["status"]["observedGeneration"] == found["metadata"]["generation"]

    def check_job(self):
        self.sell()
        self.wait_for_totals()

    def evict(self, name):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
        return self.api.status_of("POST", f"{CORE}/pods/{name}/eviction", eviction)

    def test_a_job_survives_an_upgrade_scaling_an_eviction_and_a_reinstallation(self):
        self.deploy(image={"tag": "old"})
        self.weir("submit", self.script("totals.sql", TOTALS), "--parallelism", "3")
        self.check_job()
        secrets = {name: secret(self.api, f"prod-weir-{name}") for name in ("ca", "tls", "token")}

        self.sell()
        self.deploy(image={"tag": "new"})
        self.check_job()
        self.assertEqual(secrets, {name: secret(self.api, f"prod-weir-{name}") for name in secrets})

        pods = dict(self.runner.pods)
        self.deploy(replicas=5, tls={"extraNames": ["weir.example.com"]})
        self.assertNotEqual(secret(self.api, "prod-weir-tls"), secrets["tls"])
        self.weir("rescale", "totals", "5")
        self.check_job()
        self.deploy(replicas=3)
        self.check_job()
        self.assertEqual(self.runner.pods, pods)

        self.wait_until(lambda: self.evict("prod-weir-1") == 200, "the eviction")
        self.assertEqual(self.evict("prod-weir-2"), 429)
        self.check_job()

        self.api.helm("uninstall", "prod")
        self.wait_until(lambda: not self.runner.pods, "the end of the pods")
        claims = self.api.call("GET", f"{CORE}/persistentvolumeclaims")["items"]
        self.assertEqual([claim["metadata"].get("deletionTimestamp") for claim in claims], [None] * 5)
        self.deploy()
        self.check_job()

    def test_one_node_with_its_own_token_is_scraped_as_the_service_monitor_says(self):
        self.api.call("POST", f"{CORE}/secrets", {"metadata": {"name": "own"}, "stringData": {"token": "t" * 32, "key": "k" * 32}})
        own = {"existingSecret": "own"}
        self.deploy(replicas=1, token=own, backupKey=own, postgres={"enabled": True}, antiAffinity="preferred", podLabels={"team": "a"})
        (pod,) = self.runner.pods.values()
        self.assertEqual(self.environment["WEIR_TOKEN"], "t" * 32)
        self.assertTrue(pod.passes("startupProbe") and pod.passes("livenessProbe"))
        socket.create_connection((pod.address, pod.port("postgres"))).close()

        values = {"serviceMonitor": {"enabled": True, "tokenSecret": "reader"}}
        monitor = yaml.safe_load(self.api.helm("template", "prod", CHART, "-s", "templates/servicemonitor.yaml", values=values))["spec"]
        selector = urllib.parse.quote(",".join(map("=".join, monitor["selector"]["matchLabels"].items())))
        (service,) = self.api.call("GET", f"{CORE}/services?labelSelector={selector}")["items"]
        (endpoint,) = monitor["endpoints"]
        port = pod.port(next(port["targetPort"] for port in service["spec"]["ports"] if port["name"] == endpoint["port"]))
        self.assertIn("weir_build_info", self.scrape(endpoint, (pod.address, port)))

    def scrape(self, endpoint, address):
        token = self.completed("token", "create", "prometheus", "--role", "reader").stdout.strip()
        ca = endpoint["tlsConfig"]["ca"]["secret"]
        tls = ssl.create_default_context(cadata=secret(self.api, ca["name"])[ca["key"]])
        connection = http.client.HTTPConnection(*address)
        with tls.wrap_socket(socket.create_connection(address), server_hostname=endpoint["tlsConfig"]["serverName"]) as connection.sock:
            connection.request("GET", endpoint["path"], headers={"Authorization": f"Bearer {token}"})
            return connection.getresponse().read().decode()

    def test_the_usual_short_forms_of_values_are_installed(self):
        digest = "sha256:" + "0" * 64
        values = {"image": {"tag": digest, "pullSecrets": ["a", {"name": "b"}]}, "persistence": {"storageClass": "-"}, "config": None}
        self.api.helm("install", "prod", CHART, values=values)
        self.api.helm("upgrade", "prod", CHART, values=values | {"tls": {"extraNames": ["192.0.2.7", "weir.example"]}})
        installed = yaml.safe_load_all(self.api.helm("get", "manifest", "prod"))
        [spec] = [each["spec"] for each in installed if each and each["kind"] == "StatefulSet"]
        self.assertEqual(spec["template"]["spec"]["imagePullSecrets"], [{"name": "a"}, {"name": "b"}])
        self.assertEqual(spec["template"]["spec"]["containers"][0]["image"], f"weir@{digest}")
        self.assertEqual(spec["volumeClaimTemplates"][0]["spec"]["storageClassName"], "")
        certificate = subprocess.check_output(["openssl", "x509", "-text"], input=secret(self.api, "prod-weir-tls")["tls.crt"], text=True)
        self.assertIn("DNS:weir.example, IP Address:127.0.0.1, IP Address:192.0.2.7", certificate)

    def test_the_plain_manifests_equal_the_rendered_chart(self):
        renderer = runpy.run_path(str(CHART.parent / "render_manifests.py"))
        for name, content in renderer["rendered"](programs() / "helm").items():
            self.assertEqual((renderer["OUTPUT"] / name).read_text(), content)

    def test_invalid_values_are_refused_by_name(self):
        self.api.helm("lint", "--strict", CHART)
        for values, message in [
            ({"replicaCount": 3}, "replicaCount"),
            ({"podLabels": {"tier": 1}}, "podLabels"),
            ({"config": {"join": []}}, "remove config.join"),
            ({"serviceMonitor": {"enabled": True}}, "serviceMonitor.tokenSecret"),
            ({"tls": {"certManager": True, "existingSecret": "a"}}, "either"),
        ]:
            self.assertIn(message, self.api.helm("install", "prod", CHART, values=values, status=1))


if __name__ == "__main__":
    programs()  # downloads them while there is a network
    isolate()
    unittest.main()
