"""Apache Spark 4 with Iceberg and Delta Lake, for long tests. pip and Maven fetch it once, into the user's cache.

    catalog = spark().catalog(type="hadoop", warehouse=folder)
    spark().sql(f"CREATE TABLE {catalog}.db.t AS SELECT 1 AS id", f"SELECT * FROM {catalog}.db.t")    # [{"id": 1}]
    spark().sql(f"SELECT * FROM delta.`{folder}`")

Spark is slow to start. To share an instance, run `spark_session.py SOCKET`, and set WEIR_SPARK=SOCKET for the tests.
"""

import atexit
import functools
import os
import subprocess
import sys
import tempfile
import threading
import uuid
from multiprocessing.connection import Client, Listener
from pathlib import Path

from wheels import installed, made_once

SPARK, ICEBERG, DELTA = "4.0.1", "1.10.1", "4.0.1"
JARS = [
    f"org.apache.iceberg:iceberg-spark-runtime-4.0_2.13:{ICEBERG}",
    f"org.apache.iceberg:iceberg-aws-bundle:{ICEBERG}",
    f"io.delta:delta-spark_2.13:{DELTA}",
    f"io.delta:delta-storage:{DELTA}",
]
SETTINGS = {
    "spark.master": "local[1]",
    "spark.driver.host": "127.0.0.1",
    "spark.driver.bindAddress": "127.0.0.1",
    "spark.driver.memory": "2g",
    "spark.driver.extraJavaOptions": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:ReservedCodeCacheSize=256m",
    "spark.log.level": "ERROR",
    "spark.ui.enabled": "false",
    "spark.ui.showConsoleProgress": "false",
    "spark.sql.shuffle.partitions": "1",
    "spark.sql.codegen.wholeStage": "false",  # compiling costs more than it saves on small tables
    "spark.sql.artifact.isolation.enabled": "false",
    "spark.sql.session.timeZone": "UTC",
    "spark.sql.sources.parallelPartitionDiscovery.parallelism": "1",
    "spark.sql.extensions": "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions,io.delta.sql.DeltaSparkSessionExtension",
    "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
    "spark.databricks.delta.snapshotPartitions": "1",
    "spark.databricks.delta.retentionDurationCheck.enabled": "false",
}


class SparkError(Exception):
    pass


class Spark:
    """A client of a running instance, which any thread may use. All clients share one session."""

    def __init__(self, socket):
        self.socket = socket

    def sql(self, *statements):
        """Returns the rows of the last statement as dicts. Timestamps are naive, in UTC. Raises SparkError."""
        return self.request({}, statements)

    def catalog(self, **options):
        """Adds an Iceberg catalog, and returns its name."""
        name = f"c{uuid.uuid4().hex}"
        settings = {f"spark.sql.catalog.{name}.{key}": str(value) for key, value in {"cache-enabled": "false", **options}.items()}
        self.request({f"spark.sql.catalog.{name}": "org.apache.iceberg.spark.SparkCatalog", **settings}, [])
        return name

    def request(self, settings, statements):
        with Client(self.socket) as connection:
            connection.send((settings, statements))
            rows, error = connection.recv()
        if error:
            raise SparkError(error)
        return rows


@functools.cache
def spark():
    """Attaches to the instance at WEIR_SPARK, or starts one that ends with this process."""
    if socket := os.environ.get("WEIR_SPARK"):
        return Spark(socket)
    folder = tempfile.TemporaryDirectory()
    socket = f"{folder.name}/socket"
    server = subprocess.Popen([sys.executable, "-B", __file__, socket], stdout=subprocess.PIPE, text=True)
    atexit.register(lambda: (server.terminate(), server.communicate(), folder.cleanup()))
    if "ready\n" not in server.stdout:
        raise SparkError("Spark did not start")
    return Spark(socket)


def fetch_jars(folder):
    folder.mkdir()
    for jar in JARS:
        copy = ["dependency:copy", f"-Dartifact={jar}", f"-DoutputDirectory={folder}"]
        subprocess.run(["mvn", "--quiet", "--batch-mode", *copy], cwd=folder, stdout=sys.stderr, check=True)


def answer(session, connection):
    with connection:
        settings, statements = connection.recv()
        try:
            session._jvm.SparkSession.setActiveSession(session._jsparkSession)  # each thread has its own
            for key, value in settings.items():
                session.conf.set(key, value)
            rows = []
            for statement in statements:
                rows = [row.asDict(recursive=True) for row in session.sql(statement).collect()]
            connection.send((rows, None))
        except Exception as error:
            connection.send((None, f"{type(error).__name__}: {error}"[:4000]))


def serve(socket):
    site = installed(f"pyspark-{SPARK}", [f"pyspark=={SPARK}"])
    jars = made_once(f"spark-iceberg-{ICEBERG}-delta-{DELTA}", fetch_jars)
    sys.path.insert(0, str(site))
    os.environ.update(SPARK_HOME=str(site / "pyspark"), SPARK_LOCAL_IP="127.0.0.1", TZ="UTC", AWS_EC2_METADATA_DISABLED="true")
    os.chdir(socket.parent)
    from pyspark.sql import SparkSession

    session = SparkSession.builder.config(map={**SETTINGS, "spark.driver.extraClassPath": f"{jars}/*"}).getOrCreate()
    with Listener(str(socket), backlog=16) as listener:
        print("ready", flush=True)
        while True:
            threading.Thread(target=answer, args=(session, listener.accept()), daemon=True).start()


if __name__ == "__main__":
    serve(Path(sys.argv[1]).absolute())
