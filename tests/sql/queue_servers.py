"""Real servers of Redis, MQTT and RabbitMQ on loopback. Each takes the password in SHOP_PASSWORD, and has a second port for TLS."""

import contextlib
import json
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from nodes import free_ports, is_open
from run import SECONDS
from servers import PASSWORD, SERVER_SCRIPTS, ScriptTest, Server, make_certificate, require, skip


class QueueServer(Server):
    connector, user = "", "weir"

    def __init__(self, *programs):
        require("queues", *programs)
        self.port, self.tls_port = free_ports(2)
        self.folder = self.make_folder()
        self.certificate = make_certificate(self.folder)

    def answers(self):
        return is_open(self.port) and is_open(self.tls_port)

    def options(self, *, tls=False):
        port = f"'{self.tls_port}', 'tls' = 'true', 'tls.authorities' = '{self.certificate}'" if tls else f"'{self.port}'"
        return f"""'connector' = '{self.connector}', 'host' = '127.0.0.1', 'port' = {port},
                   'username' = '{self.user}', 'password.from-environment' = 'SHOP_PASSWORD'"""

    def table(self, name, columns, options, *, tls=False):
        return f"CREATE TABLE {name} ({columns}) WITH ({self.options(tls=tls)}, {options});\n"


class Redis(QueueServer):
    connector, user = "redis", "default"

    def __init__(self):
        super().__init__("redis-server", "redis-cli")
        tls = f"--tls-port {self.tls_port} --tls-cert-file certificate.pem --tls-key-file key.pem --tls-auth-clients no"
        words = ["--bind", "127.0.0.1", "--port", str(self.port), "--save", "", "--requirepass", PASSWORD, *tls.split()]
        self.launch(["redis-server", *words], self.folder)

    @staticmethod
    def quoted(data):
        """These bytes as one word of a command."""
        return '"' + "".join(f"\\x{byte:02x}" for byte in data) + '"'

    def ask(self, *commands, options=()):
        """The texts and numbers of all replies, a line for each. `options` are those of redis-cli."""
        command = ["redis-cli", "-h", "127.0.0.1", "-p", str(self.port), "-a", PASSWORD, "--no-auth-warning", *options]
        done = subprocess.run(command, input="\n".join(commands), capture_output=True, encoding="utf-8", timeout=SECONDS, check=True)
        return done.stdout.splitlines()


class Mosquitto(QueueServer):
    connector = "mqtt"

    def __init__(self):
        super().__init__("/usr/sbin/mosquitto", "mosquitto_pub")
        subprocess.run(["mosquitto_passwd", "-c", "-b", self.folder / "users", "weir", PASSWORD], check=True)
        (self.folder / "rights").write_text("user weir\ntopic deny forbidden\ntopic readwrite #\n")
        (self.folder / "settings").write_text(
            "user root\nlog_type all\nmax_queued_messages 100000\nset_tcp_nodelay true\npassword_file users\nacl_file rights\n"
            f"listener {self.port} 127.0.0.1\nlistener {self.tls_port} 127.0.0.1\ncertfile certificate.pem\nkeyfile key.pem\n"
        )
        self.launch(["/usr/sbin/mosquitto", "-c", "settings"], self.folder)

    def tool(self, *words, stdin=""):
        login = ["-h", "127.0.0.1", "-p", str(self.port), "-u", "weir", "-P", PASSWORD, "-q", "1", "--nodelay"]
        done = subprocess.run([*words, *login], input=stdin, capture_output=True, encoding="utf-8", timeout=SECONDS, check=True)
        return done.stdout.splitlines()

    def subscribe(self, session, topics):
        self.tool("mosquitto_sub", "-c", "-i", session, "-t", topics, "-E")

    def send(self, topic, lines):
        self.tool("mosquitto_pub", "-t", topic, "-l", stdin="".join(f"{line}\n" for line in lines))

    @contextlib.contextmanager
    def publishing(self, topic):
        """Publishes 0, 1, 2 and so on in the background, and once more at the end. Yields the list of these numbers."""
        sent, stopped = [], threading.Event()

        def publish():
            is_last = False
            while not is_last:
                is_last = stopped.wait(0.002)
                self.tool("mosquitto_pub", "-t", topic, "-m", str(len(sent)))
                sent.append(len(sent))

        with ThreadPoolExecutor() as pool:
            publisher = pool.submit(publish)
            try:
                yield sent
            finally:
                stopped.set()
            publisher.result()

    def receive(self, session, topics, count):
        return self.tool("mosquitto_sub", "-c", "-i", session, "-t", topics, "-v", "-C", str(count))

    def acknowledged_by(self, session):
        return self.log.read_text().count(f"Received PUBACK from {session} ")


class Rabbit(QueueServer):
    """`queues` has the arguments of each. The exchange "shop" sends what has a routing key "sales.…" to the queue "sales"."""

    connector = "rabbitmq"

    def __init__(self, queues):
        super().__init__("epmd")
        if not Path("/usr/lib/rabbitmq/bin").exists():
            skip("there is no rabbitmq-server")
        lasting = {"vhost": "/", "durable": True, "auto_delete": False}
        binding = {"source": "shop", "destination": "sales", "destination_type": "queue", "routing_key": "sales.#", "arguments": {}}
        definitions = {
            "vhosts": [{"name": "/"}],
            "users": [{"name": "weir", "password": PASSWORD, "tags": ""}],
            "permissions": [{"user": "weir", "vhost": "/", "configure": ".*", "write": ".*", "read": ".*"}],
            "queues": [{"name": name, "arguments": arguments, **lasting} for name, arguments in queues.items()],
            "exchanges": [{"name": "shop", "type": "topic", "internal": False, "arguments": {}, **lasting}],
            "bindings": [{"vhost": "/", **binding}],
        }
        (self.folder / "definitions.json").write_text(json.dumps(definitions))
        (self.folder / "settings.conf").write_text(
            f"listeners.tcp.1 = 127.0.0.1:{self.port}\nlisteners.ssl.1 = 127.0.0.1:{self.tls_port}\n"
            "ssl_options.certfile = certificate.pem\nssl_options.keyfile = key.pem\n"
            f"log.console = true\nlog.file = false\nlog.console.level = error\nload_definitions = {self.folder}/definitions.json\n"
        )
        mapper, erlang = free_ports(2)
        self.awaited = mapper
        self.launch(["epmd", "-address", "127.0.0.1", "-port", str(mapper)], self.folder)
        self.awaited = self.tls_port
        self.launch(["bash", SERVER_SCRIPTS / "rabbitmq/server.sh", self.folder, str(mapper), str(erlang), "rabbitmq-server"], self.folder)

    def answers(self):
        return is_open(self.awaited)


class QueueTest(ScriptTest):
    NUMBERS = """CREATE TABLE made (n INT)
        WITH ('connector' = 'datagen', 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '2000');"""

    def through_kills(self, script, count_of_copied):
        """Kills the job twice while it copies 2,000 rows, and returns the third one."""
        script = "SET 'weir.source.rows-per-second' = '1000';" + script
        for parallelism, least, words in [(2, 200, []), (3, 900, ["--resume"])]:
            job = self.run_on(script, parallelism, *words)
            self.wait_for(job, lambda least=least: count_of_copied() >= least, "the rows")
            self.kill(job)
        return self.run_on(script, 1, "--resume")
