#!/usr/bin/env python3
"""The search connectors against real OpenSearch and Elasticsearch servers."""

import base64
import http.server
import json
import ssl
import subprocess
import sys
import threading
import unittest
from pathlib import Path

from harness import WEIR
from nodes import free_port
from old_attempts import OldAttemptTest
from search_server import Search
from servers import PASSWORD, ScriptTest, make_certificate
from wheels import python_environment

search = None
CHANGES = """CREATE TABLE changes (id INT PRIMARY KEY NOT ENFORCED, shop STRING, qty INT)
             WITH ('connector' = 'filesystem', 'path' = 'sales', 'format' = 'debezium-json' {});"""


def setUpModule():
    global search
    search = Search("opensearch", "thread_pool.write.size=1", "thread_pool.write.queue_size=2", "http.max_content_length=200kb")


def sink(columns, index, more=""):
    return f"CREATE TABLE docs ({columns}) WITH ({search.options(index)} {more});"


class SearchTest(ScriptTest):
    def setUp(self):
        super().setUp()
        self.current = {}

    def change(self, count, keys):
        """Adds a file of random changes."""
        lines = []
        for _ in range(count):
            key = self.chance.randrange(keys)
            before, after = self.current.pop(key, None), None
            if before is None or self.chance.random() < 0.8:
                after = self.current[key] = {"id": key, "shop": self.chance.choice("ab"), "qty": self.chance.randrange(1000)}
            lines.append(json.dumps({"before": before, "after": after, "op": "c" if not before else "u" if after else "d"}) + "\n")
        self.files += 1
        (self.folder / "sales/.next").write_text("".join(lines))
        (self.folder / "sales/.next").rename(self.folder / f"sales/{self.files}.json")

    def wanted(self, index):
        return {(index.format(**row), str(key)): row for key, row in self.current.items()}


class Documents(SearchTest):
    def test_ids_and_indexes_come_from_the_row(self):
        columns = "shop STRING, sold TIMESTAMP_LTZ(3), price DECIMAL(5, 2), PRIMARY KEY (shop, sold) NOT ENFORCED"
        self.sql(
            "SET 'table.local-time-zone' = 'Asia/Tokyo';"
            + sink(columns, "ids-{sold|yyyy.MM.dd}", ", 'document-id.key-delimiter' = '$'")
            + """INSERT INTO docs VALUES ('a/"ü"' || CHR(10), TO_TIMESTAMP_LTZ(72000000, 3), 4.50);"""
        )
        document = {"shop": 'a/"ü"\n', "sold": "1970-01-01 20:00:00Z", "price": 4.5}
        self.assertEqual(search.documents("ids-*"), {("ids-1970.01.02", 'a/"ü"\n$1970-01-01T20:00'): document})

    def test_an_upsert_keeps_other_fields_and_replaces_maps(self):
        search.ask("PUT", "/merged/_doc/1", {"other": 1, "note": "old", "tags": {"old": 1}})
        key = "id INT PRIMARY KEY NOT ENFORCED"
        self.sql(sink(f"{key}, note STRING", "merged") + "INSERT INTO docs VALUES (1, CAST(NULL AS STRING));")
        self.sql(sink(f"{key}, tags MAP<STRING, INT>", "merged") + "INSERT INTO docs VALUES (1, MAP['new', 2]);")
        partial = sink(f"{key}, a INT, b INT", "merged", ", 'json.encode.ignore-null-fields' = 'true'")
        self.sql(partial + "INSERT INTO docs VALUES (1, 3, CAST(NULL AS INT)), (1, CAST(NULL AS INT), 4);")
        self.assertEqual(
            search.documents("merged"), {("merged", "1"): {"id": 1, "other": 1, "note": None, "tags": {"new": 2}, "a": 3, "b": 4}}
        )

    def test_changes_find_their_documents_after_an_alias_has_rolled_over(self):
        def documents():
            return sorted(search.documents("rolling").values(), key=lambda row: row["id"])

        search.ask("PUT", "/rolling-000001", {"aliases": {"rolling": {"is_write_index": True}}})
        table = sink("id INT PRIMARY KEY NOT ENFORCED, shop STRING, qty INT", "rolling")
        job = self.run_on(CHANGES.format(", 'source.monitor-interval' = '20ms'") + table + "INSERT INTO docs TABLE changes;", 2)
        for _ in range(3):
            self.change(60, 40)
            self.wait_for(job, lambda: documents() == [row for _, row in sorted(self.current.items())], "each key once")
            search.ask("POST", "/rolling/_rollover")

    def test_a_join_keeps_the_fields_of_another_writer(self):
        self.change(40, 1 << 30)
        for key, row in self.current.items():
            search.ask("PUT", f"/joined-{row['shop']}/_doc/{key}", {"other": 1})
        kept = self.wanted("joined-{shop}").keys()
        script = CHANGES.format(", 'source.monitor-interval' = '20ms'") + sink(
            "id INT PRIMARY KEY NOT ENFORCED, shop STRING, n BIGINT", "joined-{shop}"
        )
        job = self.follow(script + "INSERT INTO docs SELECT id, shop, n FROM changes, (SELECT COUNT(*) AS n FROM changes);")
        for _ in range(3):
            self.change(1, 1 << 30)
            self.wait_for(job, lambda: {row.get("n") for row in search.documents("joined-*").values()} == {len(self.current)}, "the count")
        self.assertEqual({key for key, row in search.documents("joined-*").items() if "other" in row}, kept)

    def test_rows_without_a_key_go_to_a_data_stream(self):
        search.ask("PUT", "/_index_template/logs", {"index_patterns": ["logs"], "data_stream": {}})
        self.sql(sink("`@timestamp` STRING", "logs") + "INSERT INTO docs VALUES ('2026-01-02'), ('2026-01-02');")
        self.assertEqual(list(search.documents("logs").values()), 2 * [{"@timestamp": "2026-01-02"}])

    def test_rejected_documents_fail_the_job_or_become_dead_letters(self):
        search.ask("PUT", "/strict", {"mappings": {"properties": {"qty": {"type": "integer"}}}})
        columns = "id STRING PRIMARY KEY NOT ENFORCED, qty STRING"
        insert = "INSERT INTO docs VALUES ('a', '1'), ('a', 'many'), ('b', '2')"
        self.assertRegex(self.sql(sink(columns, "strict") + insert, status=1), "mapper_parsing_exception.*many.*'sink.errors' = 'skip'")
        letters = ", 'sink.dead-letter.connector' = 'filesystem', 'sink.dead-letter.path' = 'bad', 'sink.dead-letter.format' = 'json'"
        self.sql(
            sink(columns, "strict", letters) + insert + ", (REPEAT('k', 513), '3'), ('c', REPEAT('1', 300000)), ('d', '4')",
            "--state-dir",
            "state",
        )
        self.assertEqual({key: row["qty"] for (_, key), row in search.documents("strict").items()}, {"a": "1", "b": "2", "d": "4"})
        rows = [json.loads(line) for file in (self.folder / "bad").glob("part*") for line in file.read_text().splitlines()]
        self.assertCountEqual([(json.loads(row["text"])["id"], row["column"]) for row in rows], [("a", "qty"), (513 * "k", ""), ("c", "")])

    def test_a_value_cannot_name_a_special_index(self):
        values = "('named'), ('<named-{now/d}>'), ('.named'), ('named,x'), (''), ('Named')"
        self.sql(sink("name STRING", "{name}", ", 'failure-handler' = 'ignore'") + f"INSERT INTO docs VALUES {values};")
        self.assertEqual(list(search.ask("GET", "/*amed*?expand_wildcards=all")), ["named"])

    def test_upserts_survive_overload_kills_and_rescaling(self):
        for shop in "ab":
            search.ask("PUT", f"/busy-{shop}", {"settings": {"number_of_shards": 3}})
        script = CHANGES.format(", 'source.monitor-interval' = '20 ms'") + sink(
            "id INT PRIMARY KEY NOT ENFORCED, shop STRING, qty INT", "busy-{shop}"
        )
        for parallelism in (3, 1, 2, 5, 3):
            self.change(1500, keys=300)
            before = search.documents("busy-*")
            job = self.run_on(script + "INSERT INTO docs SELECT * FROM changes;", parallelism, "--resume")
            self.wait_for(job, lambda before=before: search.documents("busy-*") != before, "some documents")
            self.kill(job)
        self.change(300, keys=300)
        job = self.run_on(script + "INSERT INTO docs SELECT * FROM changes;", 2, "--resume")
        self.wait_for(job, lambda: search.documents("busy-*") == self.wanted("busy-{shop}"), "the final documents")
        job.terminate()
        self.assertEqual(job.wait(), 0)
        self.assertEqual(search.documents("busy-*"), self.wanted("busy-{shop}"))
        self.assertGreater(int(search.ask("GET", "/_cat/thread_pool/write?format=json")[0]["rejected"]), 0)

    def test_python_writes_documents(self):
        (self.folder / "in.json").write_text('{"id": 1, "qty": 2}\n{"id": 1, "qty": 3}\n')
        program = f"""import weir
index = weir.Table({{"connector": "opensearch", "hosts": "{search.url}", "index": "python"}}, id=int, qty=int).with_key("id")
weir.run(weir.source("in", weir.JsonFile("in.json", id=int, qty=int)).sink("out", index))"""
        subprocess.run([sys.executable, "-c", program], cwd=self.folder, env=self.environment | python_environment(WEIR), check=True)
        self.assertEqual(search.documents("python"), {("python", "1"): {"id": 1, "qty": 3}})


class Proxy(http.server.BaseHTTPRequestHandler):
    """A reverse proxy with authentication, because the server's distribution has no security plugin."""

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        logins = ("Basic " + base64.b64encode(f"weir:{PASSWORD}".encode()).decode(), "ApiKey a2V5")
        allowed = self.headers["Authorization"] in logins and self.path.startswith("/search/")
        response = search.send(self.command, self.path.removeprefix("/search"), body or None) if allowed else b""
        self.send_response_only(200 if allowed else 401)
        self.send_header("Content-Length", len(response))
        self.end_headers()
        self.wfile.write(response)

    do_GET = do_POST


class Connections(SearchTest):
    def test_tls_logins_and_a_host_that_is_down(self):
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(make_certificate(self.folder), self.folder / "key.pem")
        proxy = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Proxy))
        proxy.socket = tls.wrap_socket(proxy.socket, server_side=True)
        threading.Thread(target=proxy.serve_forever).start()
        self.addCleanup(proxy.shutdown)

        def write(options, status=0, other=""):
            hosts = f"'hosts' = 'https://127.0.0.1:{proxy.server_port}{other}', 'connection.path-prefix' = 'search'"
            table = f"CREATE TABLE docs (n INT) WITH ('connector' = 'opensearch', 'index' = 'secure', {hosts}, {options});"
            return self.sql(table + "INSERT INTO docs VALUES (1);", status=status)

        trusted = "'tls.authorities' = 'certificate.pem', 'username' = 'weir'"
        self.assertIn("certificate", write("'api-key' = 'a2V5'", status=1))
        self.assertIn("rejected the login", write(f"{trusted}, 'password' = 'wrong'", status=1))
        write(f"{trusted}, 'password.from-environment' = 'SHOP_PASSWORD'", other=5 * f";https://127.0.0.1:{free_port()}")
        write("'allow-insecure' = 'true', 'api-key' = 'a2V5'")
        self.assertEqual(len(search.documents("secure")), 2)


class Elasticsearch(SearchTest):
    def check(self, version, more=""):
        server = Search(f"elasticsearch-{version}")
        options = server.options("sales-{shop}", f"elasticsearch-{version[0]}") + more
        for setting in "", ", 'sink.net-changes' = 'all-deletions'":  # the second run repeats the changes of the first
            table = f"CREATE TABLE docs (id INT PRIMARY KEY NOT ENFORCED, shop STRING, qty INT) WITH ({options}{setting});"
            self.change(200, keys=50)
            self.sql(CHANGES.format("") + table + "INSERT INTO docs SELECT * FROM changes;")
            self.assertEqual(server.documents("sales-*"), self.wanted("sales-{shop}"))

    def test_version_6(self):
        self.check("6.8.23", ", 'document-type' = 'sale'")

    def test_version_7(self):
        self.check("7.17.28")


class Demo(unittest.TestCase):
    def test_orders_are_indexed_through_a_kill_and_schema_changes(self):
        script = Path(__file__).resolve().parents[3] / "deploy/demo-servers"
        printed = subprocess.run(["bash", script, "--mysql", Path(WEIR).parent], stdout=subprocess.PIPE, text=True, check=True).stdout
        self.assertIn("The index has 4500 documents", printed)
        self.assertIn("3\tlamp\tpaid\tcustomer 3\tBergen", printed)


class Fencing(OldAttemptTest):
    def test_a_running_old_attempt_yields(self):
        search.ask("PUT", "/latest")
        self.check_that_old_attempt_yields(search.options("latest"), lambda: [row["v"] for row in search.documents("latest").values()])


if __name__ == "__main__":
    unittest.main()
