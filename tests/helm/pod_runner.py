"""Takes the place of the scheduler, the kubelet and DNS: it runs each pod as a process, and reports its readiness to the API server.

Each pod gets a new loopback address, and its name resolves only while it exists. Mount paths become folders. The program must run in
namespaces of its own; see isolate().
"""

import base64
import contextlib
import itertools
import os
import re
import ssl
import subprocess
import sys
import urllib.request

from control_plane import CORE, NAMESPACE
from servers import skip


def isolate():
    """Restarts the program with a private network and private mounts."""
    if "WEIR_TEST_ISOLATED" in os.environ:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        return
    unshare = ["unshare", "--map-root-user", "--mount", "--net"]
    if subprocess.run([*unshare, "ip", "link"], capture_output=True, check=False).returncode != 0:
        skip("this test needs user namespaces and iproute2")
    os.execvpe("unshare", [*unshare, *sys.orig_argv], os.environ | {"WEIR_TEST_ISOLATED": "1", "no_proxy": "*"})


def secret(api, name):
    return {key: base64.b64decode(value).decode() for key, value in api.call("GET", f"{CORE}/secrets/{name}")["data"].items()}


class Pod:
    def __init__(self, api, pod, address):
        self.api, self.spec, self.name, self.address = api, pod["spec"], pod["metadata"]["name"], address
        self.host = f"{self.spec['hostname']}.{self.spec['subdomain']}.{NAMESPACE}.svc.cluster.local"
        (self.container,) = self.spec["containers"]
        self.root = api.test.folder / self.name  # outlives the pod, like its volume claim
        self.is_ready, self.is_terminating = None, False

    def localized(self, text):
        mounts = "|".join(mount["mountPath"] for mount in self.container["volumeMounts"])
        return re.sub(mounts, lambda path: f"{self.root}{path[0]}", text).replace("0.0.0.0", self.host)

    def mount(self):
        volumes = {volume["name"]: volume for volume in self.spec["volumes"]}
        for mount in self.container["volumeMounts"]:
            volume, folder, files = volumes[mount["name"]], self.root / mount["mountPath"][1:], {}
            folder.mkdir(parents=True, exist_ok=True)
            if "secret" in volume:
                files = secret(self.api, volume["secret"]["secretName"])
            elif "configMap" in volume:
                data = self.api.call("GET", f"{CORE}/configmaps/{volume['configMap']['name']}")["data"]
                files = {name: self.localized(text) for name, text in data.items()}
            for name, text in files.items():
                (folder / name).write_text(text)

    def start(self, images):
        self.mount()
        environment = {}
        fields = {"metadata.name": self.name, "metadata.labels['topology.kubernetes.io/zone']": f"zone-{int(self.name[-1]) % 3}"}
        for variable in self.container["env"]:
            value = variable.get("value") or fields[variable["valueFrom"]["fieldRef"]["fieldPath"]]
            environment[variable["name"]] = re.sub(r"\$\((\w+)\)", lambda name: environment[name[1]], self.localized(value))
        test = self.api.test
        log = test.enterContext((self.root / f"{self.address}.log").open("w+"))
        command = [images[self.container["image"]], *self.container["args"]]
        self.process = subprocess.Popen(command, cwd=self.root, env=environment, stdout=log, stderr=log)
        self.process.log = log
        test.started.append(self.process)
        test.addCleanup(test.kill, self.process)

    def port(self, name):
        return next(port["containerPort"] for port in self.container["ports"] if port["name"] == name)

    def passes(self, probe):
        get = self.container[probe]["httpGet"]
        url = f"{get['scheme']}://{self.address}:{self.port(get['port'])}{get['path']}"
        with contextlib.suppress(OSError), urllib.request.urlopen(url, context=ssl._create_unverified_context(), timeout=3):
            return True
        return False

    def report_readiness(self):
        if (is_ready := self.passes("readinessProbe")) != self.is_ready:
            self.is_ready = is_ready
            # The old date skips minReadySeconds, so that a rollout leaves the cluster no time to settle.
            ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": "2020-01-01T00:00:00Z"}
            self.api.call("PATCH", f"{CORE}/pods/{self.name}/status", {"status": {"phase": "Running", "conditions": [ready]}})


class PodRunner:
    def __init__(self, api, images):
        """`images` has the program for each image."""
        self.api, self.images, self.pods = api, images, {}
        self.addresses = (f"127.0.1.{number}" for number in itertools.count(1))
        self.hosts = api.folder / "hosts"
        self.hosts.touch()
        self.write_hosts()
        subprocess.run(["mount", "--bind", self.hosts, "/etc/hosts"], check=True)
        api.test.addCleanup(subprocess.run, ["umount", "--lazy", "/etc/hosts"], check=True)

    def write_hosts(self):
        with self.hosts.open("r+") as file:  # one write of a fixed size, so that readers never find it empty
            file.write(("127.0.0.1 localhost\n" + "".join(f"{pod.address} {pod.host}\n" for pod in self.pods.values())).ljust(1000))

    def reconcile(self):
        for listed in self.api.call("GET", f"{CORE}/pods")["items"]:
            name = listed["metadata"]["name"]
            if name not in self.pods:
                self.api.call("POST", f"{CORE}/pods/{name}/binding", {"metadata": {"name": name}, "target": {"name": "machine"}})
                self.pods[name] = Pod(self.api, listed, next(self.addresses))
                self.write_hosts()
                self.pods[name].start(self.images)
            elif "deletionTimestamp" in listed["metadata"]:
                self.terminate(self.pods[name])
            else:
                self.pods[name].report_readiness()

    def terminate(self, pod):
        if not pod.is_terminating:
            pod.is_terminating = True
            pod.process.terminate()
        elif pod.process.poll() is not None:
            self.api.call("DELETE", f"{CORE}/pods/{pod.name}?gracePeriodSeconds=0")
            del self.pods[pod.name]
            self.write_hosts()
