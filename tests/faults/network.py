"""A private network whose links can be cut. This program's namespace routes between the hosts, so a sender is never told of a loss."""

import os
import shutil
import subprocess
import sys

from servers import skip

SERVERS = 0  # stands for the test's Kafka and PostgreSQL where a host number is expected
SUBNET = "10.9.0.0/16"


def address_of(host):
    return f"10.9.{host}.1"


def ip(*commands, host=None):
    namespace = ["-netns", f"host{host}"] if host else []
    subprocess.run(["ip", *namespace, "-batch", "-"], input="\n".join(commands), text=True, check=True)


def enter_namespaces():
    """Restarts this program with its own network, mounts and processes, which all end with it. Nothing can be downloaded afterwards."""
    if "WEIR_OWN_NETWORK" not in os.environ:
        unshare = ["unshare", "--net", "--mount", "--pid", "--mount-proc", "--kill-child"]
        probe = [*unshare, "sh", "-c", "ip link add type veth && ip rule add blackhole && echo 1 > /proc/sys/net/ipv4/ip_forward"]
        if not shutil.which("unshare") or subprocess.run(probe, capture_output=True, check=False).returncode != 0:
            skip("this user may not make network namespaces")
        environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
        reaper = ["bash", "-c", '"$@"; exit', "bash"]  # process 1 inherits the workers of killed nodes
        os.execvpe("unshare", [*unshare, *reaper, *sys.orig_argv], {**environment, "WEIR_OWN_NETWORK": "1"})
    routing = "mount -t tmpfs none /run; cd /proc/sys/net/ipv4; echo 1 > ip_forward; echo 0 | tee conf/*/rp_filter"
    subprocess.run(["sh", "-ec", routing], stdout=subprocess.DEVNULL, check=True)
    # The rule for local addresses moves behind the rules that drop packets, so that those also apply to the servers.
    ip("link set lo up", f"address add {address_of(SERVERS)} dev lo", "rule add priority 200 table local", "rule delete priority 0")


class Network:
    """Hosts are numbered from 1. The test itself always reaches all of them."""

    def __init__(self):
        assert "WEIR_OWN_NETWORK" in os.environ, "call enter_namespaces() first"
        self.hosts = set()
        self.rules = set()

    def add(self, host):
        """Returns the words that run a command on the new host."""
        self.hosts.add(host)
        gateway, cable = f"10.9.{host}.254", f"cable{host}"
        ip(
            f"netns add host{host}",
            f"link add {cable} up type veth peer name eth0 netns host{host}",
            f"address add {gateway}/24 dev {cable}",
        )
        ip(
            "link set lo up",
            "link set eth0 up",
            f"address add {address_of(host)}/24 dev eth0",
            f"route add default via {gateway}",
            host=host,
        )
        return ["nsenter", f"--net=/run/netns/host{host}"]

    def drop(self, sender, receiver, ports=None):
        """Loses the packets of one direction. `ports` limits this to connections whose two ports are both in a range like "1-99"."""
        only = f"ipproto tcp sport {ports} dport {ports}" if ports else ""
        rule = f"priority 100 from {address_of(sender)} to {address_of(receiver)} {only} blackhole"
        if rule not in self.rules:
            self.rules.add(rule)
            ip(f"rule add {rule}")

    def cut(self, one, other, ports=None):
        self.drop(one, other, ports)
        self.drop(other, one, ports)

    def isolate(self, *hosts):
        """These hosts still reach each other and the servers."""
        for host in hosts:
            for other in self.hosts.difference(hosts):
                self.cut(host, other)

    def unplug(self, host):
        self.isolate(host)
        self.cut(host, SERVERS)

    def heal(self):
        ip(*["rule delete priority 100"] * len(self.rules))
        self.rules.clear()

    def close(self):
        self.heal()
        for host in self.hosts:
            ip(f"link delete cable{host}", f"netns delete host{host}")
