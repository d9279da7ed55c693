"""Real servers on loopback, by the scripts that the C++ tests use, and a base for tests of scripts that read and write them."""

import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

from harness import WEIR
from nodes import free_ports
from run import SECONDS
from shop import ShopTest

TESTS = Path(__file__).resolve().parents[1]
PASSWORD = "open sesame"


def skip(reason):
    print(f"skipped: {reason}")
    sys.exit(0)


def require(module, *programs):
    if not (Path(WEIR).resolve().parent.parent / f"lib/weir/{module}.so").exists():
        skip(f"weir was built without its module {module}")
    for program in programs:
        if not shutil.which(program):
            skip(f"there is no {program}")


class Server:
    """Lives until the tests of the file have ended. A script that ends with 3 says what the machine lacks."""

    def make_folder(self):
        folder = tempfile.TemporaryDirectory()
        unittest.addModuleCleanup(folder.cleanup)
        return Path(folder.name)

    def start(self, script, *words, **how):
        folder = self.make_folder()
        self.launch(["bash", TESTS / script, folder, *map(str, words)], folder, **how)

    def launch(self, command, folder, ends_by=signal.SIGKILL, environment=None):
        log = self.make_folder() / "log"
        with log.open("w") as file:
            process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *command],
                cwd=folder,
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
                env={**os.environ, **(environment or {})},
            )
        for cleanup in (process.kill, lambda: process.wait(SECONDS), lambda: process.send_signal(ends_by)):  # the last runs first
            unittest.addModuleCleanup(cleanup)
        deadline = time.monotonic() + SECONDS
        while not self.answers():
            if process.poll() is not None or time.monotonic() > deadline:
                if process.returncode == 3:
                    skip(log.read_text().strip())
                raise RuntimeError(f"{command} did not start: {log.read_text()}")
            time.sleep(0.2)

    def answers(self):
        raise NotImplementedError


class Broker(Server):
    """Its topics have three partitions. At `login_port` the user weir logs in with the password "a=b c"."""

    def __init__(self, login_port=None):
        require("kafka", "kcat")
        port, controller = free_ports(2)
        self.address = f"127.0.0.1:{port}"
        listeners = f"listeners=PLAINTEXT://{self.address},SASL_PLAINTEXT://127.0.0.1:{login_port}"
        settings = (
            [
                f"{listeners},CONTROLLER://127.0.0.1:{controller}",
                f"advertised.{listeners}",
                "sasl.enabled.mechanisms=PLAIN",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                'org.apache.kafka.common.security.plain.PlainLoginModule required user_weir="a=b c";',
            ]
            if login_port
            else []
        )
        self.start("kafka/broker.sh", port, controller, "auto.create.topics.enable=true", "num.partitions=3", *settings)

    def kcat(self, *words, stdin=b"", check=True):
        return subprocess.run(["kcat", "-b", self.address, *words], input=stdin, capture_output=True, timeout=SECONDS, check=check).stdout

    def answers(self):
        return b"broker 1 at" in self.kcat("-L", "-m", "1", check=False)

    def create(self, *topics):
        for topic in topics:
            deadline = time.monotonic() + SECONDS
            while self.kcat("-L", "-t", topic, "-X", "allow.auto.create.topics=true").count(b"leader 1") < 3:
                assert time.monotonic() < deadline, f"the topic {topic} did not come"

    def send(self, topic, messages, *words, partition=0):
        """A message is a text, a dict, or a pair of such with its key first; None or an empty text is no key or no value."""

        def text(part):
            return json.dumps(part) if isinstance(part, dict) else part or ""

        pairs = [message if isinstance(message, tuple) else (None, message) for message in messages]
        self.kcat(
            "-P",
            "-t",
            topic,
            "-p",
            str(partition),
            "-K",
            "\t",
            "-Z",
            *words,
            stdin="".join(f"{text(key)}\t{text(value)}\n" for key, value in pairs).encode(),
        )

    def read(self, topic, shape="%s"):
        """The committed messages, in kcat's format."""
        return self.kcat("-C", "-t", topic, "-e", "-q", "-Z", "-X", "fetch.wait.max.ms=10", "-f", shape + "\n").decode().splitlines()

    def options(self, topic, connector="kafka"):
        return f"'connector' = '{connector}', 'topic' = '{topic}', 'properties.bootstrap.servers' = '{self.address}'"


class Registry(Server):
    def __init__(self):
        port = free_ports(1)[0]
        self.url = f"http://127.0.0.1:{port}/apis/ccompat/v6"
        self.launch(["bash", TESTS / "servers/registry.sh", str(port)], self.make_folder())

    def ask(self, path, body=None):
        request = urllib.request.Request(self.url + path, body and json.dumps(body).encode(), {"Content-Type": "application/json"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=SECONDS) as answer:
            return json.load(answer)

    def answers(self):
        try:
            return self.ask("/subjects") == []
        except OSError:
            return False


class Database(Server):
    def __init__(self):
        require("postgres", "psql")
        self.port = free_ports(1)[0]
        self.start("postgres/server.sh", self.port, ends_by=signal.SIGQUIT, environment={"PGPASSWORD": PASSWORD})

    def psql(self, statements):
        return subprocess.run(
            ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", str(self.port), "-U", "weir", "postgres"],
            input=statements,
            env={**os.environ, "PGPASSWORD": PASSWORD, "PGTZ": "UTC"},
            capture_output=True,
            encoding="utf-8",
            timeout=SECONDS,
            check=False,
        )

    def answers(self):
        return self.psql("SELECT 1").returncode == 0

    def run(self, statements):
        done = self.psql(statements)
        assert done.returncode == 0, done.stderr
        return done.stdout.splitlines()

    def login(self):
        return "'username' = 'weir', 'password.from-environment' = 'SHOP_PASSWORD'"

    def options(self, table):
        return f"'connector' = 'jdbc', 'url' = 'jdbc:postgresql://127.0.0.1:{self.port}/postgres', 'table-name' = '{table}', {self.login()}"

    def capture_options(self, table):
        return (
            f"'connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '{self.port}', 'database-name' = 'postgres', "
            f"'schema-name' = 'public', 'table-name' = '{table}', 'slot.name' = '{table}', {self.login()}"
        )


class ScriptTest(ShopTest):
    def setUp(self):
        super().setUp()
        self.environment["SHOP_PASSWORD"] = PASSWORD

    def sql(self, script, *words, status=0):
        return self.weir("sql", "--quiet", "--parallelism", "1", "--max-failures", "1", *words, stdin=script, status=status)

    def rows(self, script):
        return [line for line in self.sql(script).splitlines() if line[:3] in ("+I[", "-U[", "+U[", "-D[")]

    def refused(self, script, message):
        self.assertIn(message, self.sql(script, status=2))

    def run_on(self, script, parallelism, *words):
        (self.folder / "job.sql").write_text(script)
        return self.start(
            "sql", "job.sql", "--state-dir", "state", "--checkpoint-interval", "100ms", "--parallelism", str(parallelism), *words
        )
