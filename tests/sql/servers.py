"""Real servers on loopback, by the scripts that the C++ tests use, and a base for tests of scripts that read and write them."""

import contextlib
import json
import os
import shutil
import signal
import socket
import struct
import subprocess
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

from harness import WEIR, printed_by
from nodes import free_port, free_ports
from run import SECONDS
from shop import ShopTest

SERVER_SCRIPTS = Path(__file__).resolve().parents[1] / "connectors"
PASSWORD = "open sesame"
START_SECONDS = 600  # a script may first download its server, or wait for another test that does
PSQL = max(Path("/usr/lib/postgresql").glob("*/bin/psql"), default="psql")  # Debian's wrapper takes longer to start than a query


def skip(reason):
    """Skips the current case, class or module, or the whole program if it has not begun its tests."""
    raise unittest.SkipTest(reason)


def has_module(module):
    return (Path(WEIR).resolve().parent.parent / f"lib/weir/{module}.so").exists()


def require(module, *programs):
    if not has_module(module):
        skip(f"weir was built without its module {module}")
    for program in programs:
        if not shutil.which(program):
            skip(f"there is no {program}")


def make_certificate(folder):
    """Writes certificate.pem and key.pem, for 127.0.0.1 and signed by itself."""
    request = (
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=weir -keyout key.pem -out certificate.pem"
    )
    subprocess.run([*request.split(), "-addext", "subjectAltName=IP:127.0.0.1"], cwd=folder, capture_output=True, check=True)
    return folder / "certificate.pem"


class Server:
    """Lives until the tests of the file have ended. A script that ends with 3 says what the machine lacks."""

    def make_folder(self):
        folder = tempfile.TemporaryDirectory()
        unittest.addModuleCleanup(folder.cleanup)
        return Path(folder.name)

    def start(self, script, *words, **how):
        folder = self.make_folder()
        self.launch(["bash", SERVER_SCRIPTS / script, folder, *map(str, words)], folder, **how)

    def launch(self, command, folder, ends_by=signal.SIGKILL, environment=None):
        self.log = self.make_folder() / "log"
        with self.log.open("w") as file:
            self.process = process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", *command],
                cwd=folder,
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=file,
                env={**os.environ, **(environment or {})},
            )
        for cleanup in (process.kill, lambda: process.wait(SECONDS), lambda: process.send_signal(ends_by)):  # the last runs first
            unittest.addModuleCleanup(cleanup)
        deadline = time.monotonic() + START_SECONDS
        while not self.answers():
            if process.poll() is not None or time.monotonic() > deadline:
                if process.returncode == 3:
                    skip(self.log.read_text().strip())
                raise RuntimeError(f"{command} did not start: {self.log.read_text()}")
            time.sleep(0.2)

    def answers(self):
        raise NotImplementedError


class Broker(Server):
    """Its topics have three partitions, and are created when a client asks for them.

    `guarded` adds three listeners. At those of SASL_PLAINTEXT and SASL_SSL the user weir logs in with the password "a=b c". That of SSL
    asks for the broker's own certificate, which is in `self.keys` as PEM and in the store keys.p12, with the password "sesame".
    """

    def __init__(self, *more_settings, guarded=False):
        require("kafka", "kcat")
        port, controller, *others = free_ports(5)
        self.address = f"127.0.0.1:{port}"
        self.addresses = {name: f"127.0.0.1:{other}" for name, other in zip(["SASL_PLAINTEXT", "SASL_SSL", "SSL"], others, strict=True)}
        settings = self.guards(controller) if guarded else []
        settings.append(f"broker.session.timeout.ms={SECONDS * 1000}")  # or a busy machine costs the broker its partitions for a moment
        self.start("kafka/broker.sh", port, controller, "auto.create.topics.enable=true", "num.partitions=3", *settings, *more_settings)

    def guards(self, controller):
        self.keys = self.make_folder()
        certificate = make_certificate(self.keys)
        export = "openssl pkcs12 -export -in certificate.pem -inkey key.pem -name weir -passout pass:sesame -out keys.p12"
        subprocess.run(export.split(), cwd=self.keys, check=True)
        listeners = ",".join(f"{name}://{address}" for name, address in {"PLAINTEXT": self.address, **self.addresses}.items())
        login = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_weir="a=b c";'
        return [
            f"listeners={listeners},CONTROLLER://127.0.0.1:{controller}",
            f"advertised.listeners={listeners}",
            "listener.security.protocol.map=CONTROLLER:PLAINTEXT," + ",".join(f"{name}:{name}" for name in ["PLAINTEXT", *self.addresses]),
            "sasl.enabled.mechanisms=PLAIN",
            *(f"listener.name.{name}.plain.sasl.jaas.config={login}" for name in ("sasl_plaintext", "sasl_ssl")),
            *("ssl.keystore.type=PKCS12", f"ssl.keystore.location={self.keys}/keys.p12", "ssl.keystore.password=sesame"),
            *("ssl.truststore.type=PEM", f"ssl.truststore.location={certificate}", "listener.name.ssl.ssl.client.auth=required"),
        ]

    def kcat(self, *words, stdin=b"", check=True):
        command = ["kcat", "-b", self.address, "-m", "60", *words]  # a busy broker can exceed the default of 5 s for metadata
        return subprocess.run(command, input=stdin, capture_output=True, timeout=SECONDS, check=check).stdout

    def answers(self):
        return b"broker 1 at" in self.kcat("-L", "-m", "1", check=False)

    def create(self, *topics):
        def is_ready(topic):
            """The metadata names the leader of a partition before the broker serves it."""
            count = self.kcat("-L", "-t", topic, "-X", "allow.auto.create.topics=true").count(b"leader 1")
            return count >= 3 and self.kcat("-Q", *(f"-t{topic}:{n}:-1" for n in range(count)), check=False).count(b"offset") >= count

        for topic in topics:
            deadline = time.monotonic() + SECONDS
            while not is_ready(topic):
                assert time.monotonic() < deadline, f"the topic {topic} did not come"

    def request(self, key, version, *parts):
        """Sends one request of Kafka's protocol, and returns the response after its header. A text is sent with its length."""
        body = b"".join(struct.pack(">h", len(part)) + part.encode() if isinstance(part, str) else part for part in ("test", *parts))
        with socket.create_connection(("127.0.0.1", int(self.address.split(":")[1])), SECONDS) as connection:
            connection.sendall(struct.pack(">ihhi", 8 + len(body), key, version, 1) + body)
            [size] = struct.unpack(">i", connection.recv(4, socket.MSG_WAITALL))
            with connection.makefile("rb") as response:
                return response.read(size)[4:]

    def configure(self, topic, setting):
        """Sends the request AlterConfigs, which replaces all settings of the topic."""
        response = self.request(33, 1, struct.pack(">ib", 1, 2), topic, struct.pack(">i", 1), *setting.split("="), b"\0")
        assert response[8:10] == b"\0\0", "the broker refuses the setting"

    def expire(self, topic, before, partition=0):
        """Sends the request DeleteRecords."""
        response = self.request(21, 1, struct.pack(">i", 1), topic, struct.pack(">iiqi", 1, partition, before, SECONDS * 1000))
        assert response[-2:] == b"\0\0", "the broker keeps the messages"

    def committed(self, group, topic):
        """Sends the request OffsetFetch. An offset that is not committed is -1."""
        response = self.request(9, 1, group, struct.pack(">i", 1), topic, struct.pack(">4i", 3, 0, 1, 2))
        return [offset for _, offset, _, _ in sorted(struct.iter_unpack(">iqhh", response[-48:]))]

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
        port = free_port()
        self.url = f"http://127.0.0.1:{port}/apis/ccompat/v6"
        self.launch(["bash", SERVER_SCRIPTS / "servers/registry.sh", str(port)], self.make_folder())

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
    def __init__(self, *options):
        require("postgres", "psql")
        self.port, self.folder, self.settings = free_port(), self.make_folder(), options
        self.serve()

    def serve(self):
        command = ["bash", SERVER_SCRIPTS / "postgres/server.sh", self.folder, *map(str, [self.port, *self.settings])]
        self.launch(command, self.folder, ends_by=signal.SIGQUIT, environment={"PGPASSWORD": PASSWORD})

    @contextlib.contextmanager
    def outage(self):
        """Stops the server without a shutdown, and starts it again with its data at the end of the block."""
        self.process.send_signal(signal.SIGQUIT)
        self.process.wait(SECONDS)
        yield
        self.serve()

    def offer_tls(self):
        """Returns the file of the server's certificate."""
        data = Path(self.run("SHOW data_directory")[0])
        certificate = make_certificate(data)
        for file in (certificate, data / "key.pem"):
            os.chown(file, data.stat().st_uid, -1)
        self.run("""ALTER SYSTEM SET ssl_cert_file = 'certificate.pem'; ALTER SYSTEM SET ssl_key_file = 'key.pem';
                    ALTER SYSTEM SET ssl = on; SELECT pg_reload_conf()""")
        return certificate

    def psql(self, statements):
        return subprocess.run(
            [PSQL, "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", str(self.port), "-U", "weir", "postgres"],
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


def rows_among(text):
    return [line for line in text.splitlines() if line[:3] in ("+I[", "-U[", "+U[", "-D[")]


def rows_printed_by(job):
    return rows_among(printed_by(job).rpartition("\n")[0])


class ScriptTest(ShopTest):
    checkpoint_interval = "100ms"

    def setUp(self):
        super().setUp()
        self.environment["SHOP_PASSWORD"] = PASSWORD

    def sql(self, script, *words, status=0):
        return self.weir("sql", "--quiet", "--parallelism", "1", "--max-failures", "1", *words, stdin=script, status=status)

    def rows(self, script):
        return rows_among(self.sql(script))

    def refused(self, script, message):
        self.assertIn(message, self.sql(script, status=2))

    def follow(self, script):
        """Starts a script that does not end, without checkpoints."""
        name = f"script-{len(self.started)}.sql"
        (self.folder / name).write_text(script)
        return self.start("sql", name, "--quiet", "--parallelism", "1", "--max-failures", "1")

    def first_rows(self, job, count):
        """Waits until the job has printed so many rows, and ends it."""
        self.wait_for(job, lambda: len(rows_printed_by(job)) >= count, f"{count} rows")
        self.kill(job)
        return rows_printed_by(job)

    def run_on(self, script, parallelism, *words):
        (self.folder / "job.sql").write_text(script)
        return self.start(
            "sql",
            "job.sql",
            "--state-dir",
            "state",
            "--checkpoint-interval",
            self.checkpoint_interval,
            "--parallelism",
            str(parallelism),
            *words,
        )
