"""Kubernetes' real API server, etcd and controllers on loopback, with Helm. It runs no containers; see pod_runner.py."""

import json
import secrets
import ssl
import subprocess
import urllib.error
import urllib.request

from model_servers import install_from_conda
from nodes import free_ports
from run import SECONDS
from wheels import made_once

NAMESPACE = "streams"
CORE = f"/api/v1/namespaces/{NAMESPACE}"


def programs():
    packages = "kubernetes-server=1.34.3", "etcd", "kubernetes-helm=4.2.0"
    return made_once("kubernetes-1.34.3", lambda folder: install_from_conda(folder, *packages)) / "bin"


class ControlPlane:
    def __init__(self, test):
        self.test, self.folder, self.token = test, test.folder / "kubernetes", secrets.token_hex(16)
        self.folder.mkdir()
        port, *etcd_ports = free_ports(3)
        self.url = f"https://127.0.0.1:{port}"
        self.write_credentials()
        etcd, peer = (f"http://127.0.0.1:{each}" for each in etcd_ports)
        self.start(f"etcd --listen-client-urls={etcd} --advertise-client-urls={etcd} --listen-peer-urls={peer}")
        server = self.start(
            f"kube-apiserver --etcd-servers={etcd} --secure-port={port} --bind-address=127.0.0.1 --advertise-address=127.0.0.1 "
            "--endpoint-reconciler-type=none --service-cluster-ip-range=192.0.2.0/24 --token-auth-file=tokens "
            f"--tls-cert-file=crt --tls-private-key-file=key --service-account-issuer={self.url} "
            "--service-account-key-file=crt --service-account-signing-key-file=key"
        )
        namespace = {"metadata": {"name": NAMESPACE, "labels": {"pod-security.kubernetes.io/enforce": "restricted"}}}
        test.wait_for(server, lambda: self.status_of("POST", "/api/v1/namespaces", namespace) == 200, "the API server")
        self.start(
            "kube-controller-manager --kubeconfig=config --secure-port=0 --leader-elect=false "
            "--controllers=statefulset,disruption,garbagecollector"
        )

    def write_credentials(self):
        request = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=api -addext subjectAltName=IP:127.0.0.1 -keyout key -out crt"
        subprocess.run(request.split(), cwd=self.folder, check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=self.folder / "crt")
        (self.folder / "tokens").write_text(f"{self.token},test,test,system:masters\n")
        parts = {
            "cluster": {"server": self.url, "certificate-authority": "crt"},
            "user": {"token": self.token},
            "context": {"cluster": "test", "user": "test", "namespace": NAMESPACE},
        }
        lists = {f"{kind}s": [{"name": "test", kind: part}] for kind, part in parts.items()}
        (self.folder / "config").write_text(json.dumps({"apiVersion": "v1", "kind": "Config", "current-context": "test", **lists}))

    def start(self, command):
        name, *options = command.split()
        log = self.test.enterContext((self.folder / f"{name}.log").open("w+"))
        process = subprocess.Popen([programs() / name, *options], cwd=self.folder, stdout=log, stderr=log)
        process.log = log
        self.test.addCleanup(self.test.kill, process)
        return process

    def call(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": kind}
        request = urllib.request.Request(self.url + path, body and json.dumps(body).encode(), headers, method=method)
        with urllib.request.urlopen(request, context=self.tls, timeout=SECONDS) as response:
            return json.load(response)

    def status_of(self, *call):
        """Returns 200 for any success, and None if the server does not respond."""
        try:
            self.call(*call)
        except urllib.error.URLError as error:
            return getattr(error, "code", None)
        return 200

    def helm(self, *words, values=None, status=0):
        command = [programs() / "helm", *words, *(["--values", "-"] if values else [])]
        environment = {"KUBECONFIG": self.folder / "config", "HOME": self.folder}
        done = subprocess.run(command, input=json.dumps(values), env=environment, capture_output=True, text=True, check=False)
        self.test.assertEqual(done.returncode, status, done.stderr)
        return done.stderr if status else done.stdout
