"""Real Flink jobs on loopback, with the connectors kafka, upsert-kafka, jdbc (PostgreSQL) and, on 1.20, postgres-cdc. For the long set.

    flink = Flink("1.20")               one JVM for all jobs, until the tests of the file have ended
    job = flink.start(script, {"parallelism.default": 2})
    savepoint = job.stop()

Maven fetches the jars of a version once.
"""

import re
import select
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from run import SECONDS
from servers import PASSWORD, skip
from wheels import made_once

DRIVER = Path(__file__).with_name("flink_jobs") / "Jobs.java"
# The releases of Flink and of its connectors for Kafka, JDBC and PostgreSQL's log. Flink CDC 3.5 does not run on Flink 2.
VERSIONS = {"1.20": ("1.20.3", "3.4.0-1.20", "3.3.0-1.20", "3.5.0"), "2.3": ("2.3.0", "5.0.0-2.2", "4.1.0-2.2", None)}
PARTS = "clients streaming-java table-api-java-bridge table-runtime table-planner-loader connector-base connector-files csv json"
JAVA = "java -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote"
SETTINGS = {
    "parallelism.default": 1,
    "execution.checkpointing.interval": "1s",
    "restart-strategy.type": "none",
    "table.local-time-zone": "UTC",
    **{f"{part}.bind-host": "127.0.0.1" for part in ("jobmanager", "taskmanager")},
    **{f"rest.{name}": "127.0.0.1" for name in ("address", "bind-address")},
    "rest.bind-port": 0,
}


def dependency(artifact, version, group="org.apache.flink"):
    is_bundle = artifact.startswith("flink-sql-connector")
    alone = "<exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>" if is_bundle else ""
    return f"<dependency><groupId>{group}</groupId><artifactId>{artifact}</artifactId><version>{version}</version>{alone}</dependency>"


def jars_of(version):
    flink, kafka, jdbc, cdc = VERSIONS[version]
    dependencies = [
        *(dependency(f"flink-{part}", flink) for part in PARTS.split()),
        dependency("flink-connector-kafka", kafka),
        dependency("flink-connector-jdbc-postgres", jdbc),
        dependency("flink-sql-connector-postgres-cdc", cdc) if cdc else "",
        dependency("postgresql", "42.7.7", "org.postgresql") if not cdc else "",  # Flink CDC contains the driver
        dependency("slf4j-simple", "1.7.36", "org.slf4j"),
    ]

    def fetch(folder):
        folder.mkdir()
        name = "<modelVersion>4.0.0</modelVersion><groupId>weir</groupId><artifactId>test-flink</artifactId><version>1</version>"
        (folder / "pom.xml").write_text(f"<project>{name}<dependencies>{''.join(dependencies)}</dependencies></project>")
        copy = ["dependency:copy-dependencies", "-DincludeScope=runtime", f"-DoutputDirectory={folder}"]
        subprocess.run(["mvn", "--quiet", "--batch-mode", *copy], cwd=folder, stdin=subprocess.DEVNULL, check=True)

    return made_once("flink-" + "-".join(filter(None, VERSIONS[version])), fetch)


def statements_of(script):
    """A statement set counts as one statement. The password of the test servers replaces the option that only Weir has."""
    script = script.replace("'password.from-environment' = 'SHOP_PASSWORD'", f"'password' = '{PASSWORD}'")
    # Debezium's readers in one JVM wait for each other if they have the same name.
    script = re.sub(r"'slot.name' = ('\w+')", r"\g<0>, 'debezium.database.server.name' = \1", script)
    found = re.findall(r"\s*(EXECUTE STATEMENT SET.*?;\s*END|(?:'[^']*'|[^;'])+)\s*(?:;|$)", script.strip(), re.DOTALL)
    return [statement for statement in found if statement.strip()]


class FlinkJob:
    def __init__(self, flink, name):
        self.flink, self.name = flink, name

    def stop(self, drain=False):
        """Stops the job with a savepoint, and returns the savepoint's directory."""
        return Path(self.flink.ask("stop", self.name, self.flink.folder.as_uri(), drain).removeprefix("file:"))

    def cancel(self):
        self.flink.ask("cancel", self.name)


class Flink:
    def __init__(self, version):
        for program in ("java", "javac", "mvn"):
            if not shutil.which(program):
                skip(f"there is no {program}")
        self.folder = Path(unittest.enterModuleContext(tempfile.TemporaryDirectory()))
        self.log = self.folder / "log"
        opened = [f"--add-opens=java.base/java.{name}=ALL-UNNAMED" for name in ("lang", "nio", "util", "time", "util.concurrent.atomic")]
        options = [*opened, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", f"-Djava.io.tmpdir={self.folder}", "-Duser.timezone=UTC"]
        command = ["setpriv", "--pdeathsig", "KILL", *JAVA.split(), *options, "-cp", f"{jars_of(version)}/*", DRIVER]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)
        unittest.enterModuleContext(self.process)
        unittest.addModuleCleanup(self.process.kill)

    def ask(self, *words):
        print(*words, sep="\t", file=self.process.stdin, flush=True)
        is_ready = select.select([self.process.stdout], [], [], 4 * SECONDS)[0]
        outcome, _, answer = (self.process.stdout.readline() if is_ready else "").rstrip("\n").partition(" ")
        if outcome != "ok":
            raise RuntimeError(f"Flink does not {words[0]}: {answer}\n{self.log.read_text()[-4000:]}")
        return answer

    def start(self, script, settings=None):
        """The script has one INSERT or one statement set, and no SET."""
        (self.folder / "script").write_text("\0".join(statements_of(script)))
        chosen = SETTINGS | (settings or {})
        return FlinkJob(self, self.ask("start", self.folder / "script", *(f"{key}={value}" for key, value in chosen.items())))
