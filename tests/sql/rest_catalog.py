"""Iceberg's own REST catalog server, and the other programs that read its tables."""

import json
import os
import subprocess
import sys
import urllib.request

from nodes import free_port
from run import SECONDS
from servers import SERVER_SCRIPTS, Server, require
from wheels import installed, made_once, wheel

ICEBERG = "1.12.0"
DUCKDB = "1.5.5"  # the newest release whose extensions are on PyPI
ARTIFACTS = [
    f"org.apache.iceberg:iceberg-core:{ICEBERG}",
    f"org.apache.iceberg:iceberg-core:{ICEBERG}:tests",  # has the servlet
    "org.apache.hadoop:hadoop-client-runtime:3.5.0",
    "org.eclipse.jetty.ee10:jetty-ee10-servlet:12.0.25",
    "org.slf4j:slf4j-simple:2.0.17",
    "org.xerial:sqlite-jdbc:3.50.3.0",
]


def fetch_jars(folder):
    def elements(coordinates):
        pairs = zip(["groupId", "artifactId", "version", "classifier"], coordinates.split(":"), strict=False)
        return "".join(f"<{name}>{value}</{name}>" for name, value in pairs)

    folder.mkdir()
    dependencies = "".join(f"<dependency>{elements(artifact)}</dependency>" for artifact in ARTIFACTS)
    project = f"<modelVersion>4.0.0</modelVersion>{elements('weir:rest-catalog:1')}<dependencies>{dependencies}</dependencies>"
    (folder / "pom.xml").write_text(f"<project>{project}</project>")
    goal = ["dependency:copy-dependencies", "-DincludeScope=runtime", f"-DoutputDirectory={folder}"]
    subprocess.run(["mvn", "--quiet", "--batch-mode", *goal], cwd=folder, check=True)


class RestCatalog(Server):
    """Its tables are local files, unless `warehouse` is in S3. WEIR_ICEBERG_URL names a running server to use, so use unique namespaces."""

    def __init__(self, warehouse=None):
        self.url = None if warehouse else os.environ.get("WEIR_ICEBERG_URL")
        if self.url:
            return
        require("parquet", "java", "mvn")
        jars = made_once(f"iceberg-rest-{ICEBERG}", fetch_jars)
        port, folder = free_port(), self.make_folder()
        self.url = f"http://127.0.0.1:{port}"
        java = ["java", "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dorg.slf4j.simpleLogger.defaultLogLevel=off"]
        program = ["-cp", f"{jars}/*", SERVER_SCRIPTS / "lake/RestCatalog.java"]
        self.launch([*java, *program, folder, str(port), *filter(None, [warehouse])], folder)

    def ask(self, path, body=None, method=None):
        data = body and json.dumps(body).encode()
        request = urllib.request.Request(f"{self.url}/v1/{path}", data, {"Content-Type": "application/json"}, method=method)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=SECONDS) as answer:
            return json.loads(answer.read() or "null")

    def answers(self):
        try:
            return self.ask("config")
        except OSError:
            return False

    def load(self, database, table):
        """Returns an object with "metadata" and "metadata-location"."""
        return self.ask(f"namespaces/{database}/tables/{table}")

    def options(self, database):
        return f"'connector' = 'iceberg', 'catalog-type' = 'rest', 'uri' = '{self.url}', 'catalog-database' = '{database}'"

    def statement(self, name="lake"):
        return f"CREATE CATALOG {name} WITH ('type' = 'iceberg', 'catalog-type' = 'rest', 'uri' = '{self.url}');"

    def pyiceberg(self):
        wheel("pyarrow")
        return wheel("pyiceberg.catalog.rest").RestCatalog("lake", uri=self.url)


DUCKDB_READER = """
import duckdb, json, pathlib, sys
site, metadata, query = sys.argv[1:]
database = duckdb.connect(config={"autoinstall_known_extensions": False, "threads": 1})
for name in ("avro", "iceberg"):
    database.load_extension(str(next(pathlib.Path(site).rglob(name + ".duckdb_extension"))))
database.execute("SET TimeZone = 'UTC'; SET enable_progress_bar = false")
print(json.dumps(database.execute("WITH t AS (FROM iceberg_scan(?)) " + query, [metadata]).fetchall(), default=str))
"""


def rows_by_duckdb(metadata, query="SELECT * FROM t"):
    """Queries the table of a local metadata file. Unlike PyIceberg, DuckDB applies equality deletes."""
    packages = [f"duckdb{suffix}=={DUCKDB}" for suffix in ("", "-extension-avro", "-extension-iceberg")]
    site = installed(f"duckdb-iceberg-{DUCKDB}-{sys.implementation.cache_tag}", packages)
    command = [sys.executable, "-c", DUCKDB_READER, site, str(metadata), query]
    printed = subprocess.check_output(command, env={**os.environ, "PYTHONPATH": str(site)}, timeout=SECONDS)
    return [tuple(row) for row in json.loads(printed)]
