#!/usr/bin/env python3
"""Remote models with llama.cpp, and VECTOR_SEARCH with pgvector."""

import functools
import json
import math
import re
import shutil
import unittest
from pathlib import Path

from harness import printed_by
from model_servers import API_KEY, CHAT, EMBEDDER, ModelServer, VectorDatabase
from remote_models_test import IGNORE, PREDICTED, RemoteModelTest
from run import SECONDS
from servers import PASSWORD, require

database = functools.cache(VectorDatabase)
embedder = functools.cache(lambda: ModelServer(EMBEDDER, "--embeddings", "--pooling", "mean"))


def dot(a, b):
    return sum(x * y for x, y in zip(a, b, strict=True))


SCORES = {
    "cosine": lambda a, b: dot(a, b) / math.hypot(*a) / math.hypot(*b),
    "l2": lambda a, b: 1 / (1 + math.dist(a, b)),
    "inner-product": dot,
}


class RealServers(RemoteModelTest):
    def setUp(self):
        super().setUp()
        self.environment |= {"SHOP_PASSWORD": PASSWORD, "PGPASSWORD": PASSWORD}

    def test_a_chat_model_answers_each_row(self):
        server = ModelServer(CHAT, "--api-key", API_KEY, "--ctx-size", "512")
        questions = [f"What is the capital of {country}?" for country in ("France", "Japan")]
        self.define(questions, server.url + "/chat/completions", ", 'temperature' = '0', 'max-tokens' = '10'")
        self.assertRegex(str(self.select("y")), "Paris.*Tokyo")

    def test_embeddings_equal_those_of_single_requests_beside_a_text_that_is_too_long(self):
        texts = ["a cat", "word " * 2000, 'Grüße, "world"\n']
        self.define(texts, embedder().url + "/embeddings", IGNORE + ", 'retry-num' = '0'")
        found = dict(self.select("n, y"))
        self.assertEqual(list(found), [0, 2])
        for n, vector in found.items():
            self.assertLess(math.dist(vector, embedder().ask("/embeddings", {"input": texts[n]})["data"][0]["embedding"]), 0.01)

    def test_each_row_is_stored_once_through_kills_of_the_job_and_the_server(self):
        database().run("CREATE TABLE stored (n int, y vector(384))")
        self.define(
            [f"text {n}" for n in range(300)], embedder().url + "/embeddings", ", 'batch-size' = '4', 'max-requests-per-minute' = '900'"
        )
        self.script += f"CREATE TABLE stored (n INT, y ARRAY<FLOAT>) WITH ({database().options('stored')});"
        command = ["sql", "-e", f"{self.script} INSERT INTO stored SELECT n, y FROM {PREDICTED};", "--state-dir", "state"]
        command += ["--checkpoint-interval", "100ms", "--resume", "--parallelism"]
        job = self.start(*command, "2")
        self.wait_for(job, lambda: database().run("SELECT n FROM stored"), "the first rows")
        self.kill(job)
        self.kill(embedder().process)
        job = self.start(*command, "3")
        self.wait_for(job, lambda: "waiting for it" in printed_by(job), "the warning")
        embedder().restart()
        self.assertEqual(job.wait(SECONDS), 0, printed_by(job))
        self.assertEqual(database().run("SELECT count(*), count(DISTINCT n), count(DISTINCT y) FROM stored"), ["300|300|300"])

    def test_the_example_finds_tickets_with_the_same_meaning(self):
        shutil.copytree(Path(__file__).resolve().parents[2] / "examples/similar_texts", self.folder, dirs_exist_ok=True)
        database().run("".join(re.findall(r"--   (CREATE .*)", (self.folder / "tickets.sql").read_text())[1:]))
        url = f"jdbc:postgresql://127.0.0.1:{database().port}/postgres?user=weir"
        printed = self.weir("sql", "tickets.sql", "--endpoint", embedder().url + "/embeddings", "--database", url)
        self.assertEqual(printed.count("+I["), 3, printed)
        for pair in ("Login.*password", "duplicate.*twice", "delivery.*parcel"):
            self.assertRegex(printed, pair)

    def define_points(self, column, metric="cosine"):
        """Returns the stored vectors and the query vectors. Each side also has a NULL."""
        points, queries = ([[self.chance.randrange(-999, 999) / 64 for _ in range(5)] for _ in range(count)] for count in (2000, 50))
        values = ", ".join(f"({number}, ARRAY{point})" for number, point in enumerate(points))
        database().run(
            f"DROP TABLE IF EXISTS points; CREATE TABLE points (id int, e {column}); INSERT INTO points VALUES {values}, (-1, NULL)"
        )
        (self.folder / "q.json").write_text("".join(json.dumps({"n": n, "v": v}) + "\n" for n, v in enumerate([*queries, None])))
        self.script = f"""
            CREATE TABLE q (n INT, v ARRAY<DOUBLE>) WITH ('connector' = 'filesystem', 'path' = 'q.json', 'format' = 'json');
            CREATE TABLE points (id INT NOT NULL, twice AS 2 * id, e ARRAY<FLOAT>)
            WITH ({database().options("points")}, 'vector-search.metric' = '{metric}');"""
        return points, queries

    def test_a_search_returns_the_best_rows_in_order(self):
        for column, (metric, score) in zip(["vector(5)", "halfvec(5)", "float8[]"], SCORES.items(), strict=True):
            points, queries = self.define_points(column, metric)
            rows = self.select("n, twice, e, score", "q LEFT JOIN LATERAL TABLE(VECTOR_SEARCH(TABLE points, DESCRIPTOR(e), v, 3)) ON TRUE")
            self.assertEqual(rows.pop(), [50, None, None, None])
            best = [value for query in queries for value in sorted((score(query, point) for point in points), reverse=True)[:3]]
            for (n, twice, point, found), wanted in zip(rows, best, strict=True):
                self.assertLess(math.dist(point, points[twice // 2]), 1e-5)
                self.assertAlmostEqual(found, wanted, places=3)
                self.assertAlmostEqual(score(queries[n], point), wanted, places=3)

    def test_an_index_is_used_and_returns_all_requested_rows(self):
        self.define_points("vector(5)")
        database().run("CREATE INDEX nearest ON points USING hnsw (e vector_cosine_ops); DELETE FROM points WHERE id % 4 = 0")
        database().run("ALTER ROLE weir SET enable_seqscan = off")
        self.addCleanup(database().run, "ALTER ROLE weir RESET enable_seqscan")
        call = "VECTOR_SEARCH(SEARCH_TABLE => TABLE points, COLUMN_TO_QUERY => q.v, TOP_K => 70, COLUMN_TO_SEARCH => DESCRIPTOR(e))"
        self.assertEqual(self.select("n", f"q, LATERAL TABLE({call})"), [[n] for n in range(50) for _ in range(70)])
        self.wait_until(lambda: database().run("SELECT pg_stat_get_numscans('nearest'::regclass) >= 50") == ["t"], "the index scans")

    def test_constant_vectors_and_errors(self):
        points, _ = self.define_points("vector(5)")
        self.assertEqual(self.select("id", f"TABLE(VECTOR_SEARCH(TABLE points, ARRAY{points[7]}, DESCRIPTOR(e), 1))"), [[7]])
        self.assertEqual(self.select("id", "VECTOR_SEARCH(TABLE points, DESCRIPTOR(e), ARRAY[0, 0, 0, 0, 0], 1)"), [])
        self.assertIn("expected 5 dimensions, not 2", self.error("VECTOR_SEARCH(TABLE points, DESCRIPTOR(e), ARRAY[1, 2], 1)"))
        self.assertIn("between 1 and 1000", self.error("VECTOR_SEARCH(TABLE points, DESCRIPTOR(e), ARRAY[1], 0)"))
        self.assertIn(
            "cannot have WHERE", self.error("VECTOR_SEARCH(TABLE (SELECT * FROM points WHERE id > 3), DESCRIPTOR(e), ARRAY[1], 1)")
        )


if __name__ == "__main__":
    require("http")
    require("postgres", "psql")
    unittest.main()
