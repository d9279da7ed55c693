#!/usr/bin/env python3
"""The provider openai with a server that fails on request. remote_models_long.py uses real models."""

import json
import re
import threading
import unittest

from harness import WeirTest, printed_by
from run import SECONDS
from servers import require
from udf_cases import LIBRARIES
from web_service import serve

PREDICTED = "ML_PREDICT(TABLE texts, MODEL m, DESCRIPTOR(body))"
IGNORE = ", 'retry-fallback-strategy' = 'IGNORE'"


def embeddings_for(body):
    """In reverse order, which the indexes allow."""
    return 200, {"data": [{"index": index, "embedding": [len(text), 0.5]} for index, text in enumerate(body["input"])][::-1]}


def choices_for(body):
    return 200, {"choices": [{"message": {"content": body["messages"][1]["content"] + "!" * n}} for n in range(body.get("n", 1))]}


class RemoteModelTest(WeirTest):
    def define(self, texts, endpoint, options="", metadata=""):
        (self.folder / "texts.json").write_text("".join(json.dumps({"n": n, "body": text}) + "\n" for n, text in enumerate(texts)))
        output = "ARRAY<FLOAT>" if "embeddings" in endpoint else "STRING"
        self.script = f"""
            CREATE TABLE texts (n INT, body STRING) WITH ('connector' = 'filesystem', 'path' = 'texts.json', 'format' = 'json');
            CREATE MODEL m INPUT (x STRING) OUTPUT (y {output}{metadata})
            WITH ('provider' = 'openai', 'endpoint' = '{endpoint}', 'api-key' = 'sk-sesame', 'model' = 'small'{options});"""

    def select(self, columns, source=PREDICTED):
        query = f"SELECT JSON_ARRAY({columns} NULL ON NULL) FROM {source};"
        done = self.completed("sql", "--parallelism", "1", stdin=self.script + query)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.warnings = done.stderr
        return [json.loads(line[3:-1]) for line in done.stdout.split("\n") if line.startswith("+I")]

    def error(self, source=PREDICTED):
        done = self.completed("sql", stdin=f"{self.script} SELECT * FROM {source};")
        self.assertIn(done.returncode, (1, 2), done.stdout)
        return done.stderr


class Faults(RemoteModelTest):
    def serve(self, answer):
        self.requests = []

        def record(request):
            self.requests.append(body := json.loads(request.body))
            return answer(body) if request.headers["Authorization"] == "Bearer sk-sesame" else (401, request.headers["Authorization"])

        return self.enterContext(serve(record))

    def test_embeddings_are_batched_and_keep_their_rows(self):
        texts = ["x" * self.chance.randrange(1, 90) for _ in range(3000)]
        self.define(texts, self.serve(embeddings_for) + "/embeddings/", ", 'batch-size' = '50'")
        self.assertEqual(self.select("n, y"), [[n, [len(text), 0.5]] for n, text in enumerate(texts)])
        self.assertEqual(max(len(request["input"]) for request in self.requests), 50)
        self.assertEqual(sum(len(request["input"]) for request in self.requests), 3000)

    def test_a_chat_request_has_the_options_and_the_exact_text(self):
        text = 'a "b"}], \\ \n\0 é 🙂 {{x}}'
        options = ", 'system-prompt' = 'Say \"hi\"', 'n' = '2', 'topP' = '0.5', 'stop' = 'a, b', 'response-format' = 'json_object'"
        self.define([text, None, "other"], self.serve(choices_for) + "/chat/completions", options)
        self.assertEqual(self.select("y", PREDICTED + " WHERE n < 2"), [[text], [text + "!"]])
        self.assertIn("the input of the model is NULL", self.warnings)
        messages = [{"role": "system", "content": 'Say "hi"'}, {"role": "user", "content": text}]
        parameters = {"model": "small", "n": 2, "top_p": 0.5, "stop": ["a", " b"], "response_format": {"type": "json_object"}}
        self.assertEqual(self.requests, [parameters | {"messages": messages}])

    @unittest.skipUnless((LIBRARIES / "weir-host.jar").exists(), "this build has no Java functions")
    def test_long_inputs_are_cut_where_flink_cuts_them(self):
        self.environment["WEIR_JAVA_OPTIONS"] = "-XX:TieredStopAtLevel=1"
        texts, url = ["bad", "The quick brown fox jumps over it", "龘🙂龘 naïve 龘龘"], self.serve(choices_for) + "/chat/completions"
        for action, sent in {
            "truncated-tail": ["bad", "The quick brown fox", "龘🙂"],
            "truncated-head-log": ["bad", " fox jumps over it", "\ufffd\ufffd龘"],
            "skipped": ["bad"],
        }.items():
            self.define(texts, url, f", 'max-context-size' = '4', 'context-overflow-action' = '{action}'")
            self.script = self.script.replace("'small'", "'gpt-4o'")
            self.assertEqual(self.select("body, y"), [list(row) for row in zip(texts, sent, strict=False)])
            self.assertEqual("max-context-size" in self.warnings, action != "truncated-tail")
        self.define(texts, url, ", 'max-context-size' = '4'")
        self.assertIn("no tokenizer for the model 'small'", self.error())

    def test_requests_overlap_up_to_the_limit(self):
        together, slots = threading.Barrier(30, timeout=SECONDS), threading.Semaphore(30)

        def answer(body):
            if not slots.acquire(blocking=False):
                return 400, "too many"
            together.wait()
            slots.release()
            return choices_for(body)

        self.define(map(str, range(90)), self.serve(answer) + "/chat/completions")
        source = PREDICTED[:-1] + ", MAP['async', 'true', 'max-concurrent-operations', '30'])"
        self.assertEqual(self.select("y", source), [[str(n)] for n in range(90)])

    def test_temporary_errors_are_retried_as_often_as_allowed(self):
        url = self.serve(lambda body: choices_for(body) if len(self.requests) == 3 else (429 if len(self.requests) == 1 else 503, "busy"))
        self.define(["a"], url + "/chat/completions")
        self.assertEqual(self.select("y"), [["a"]])
        self.define(["a"], url + "/chat/completions", ", 'retry-num' = '1'" + IGNORE)
        self.assertEqual((self.select("y"), len(self.requests)), ([], 5))
        self.assertIn("status 503", self.warnings)

    def test_only_the_rejected_input_of_a_batch_fails(self):
        url = self.serve(lambda body: (400, "it is empty") if "" in body["input"] else embeddings_for(body)) + "/embeddings"
        self.define(["a", "", "abc"], url)
        self.assertRegex(self.error(), "status 400.*it is empty")
        self.define(["a", "", "abc"], url, IGNORE, ", `http-status-code` INT METADATA")
        self.assertEqual(self.select("y[1], `http-status-code`"), [[1, None], [None, 400], [3, None]])

    def test_a_wrong_key_is_neither_ignored_nor_shown(self):
        self.define(["a"], self.serve(choices_for) + "/chat/completions", IGNORE + ", 'max-tokens' = '77'")
        self.script = self.script.replace("sk-sesame", "sk-wrong")
        shown = self.error() + self.weir("sql", stdin=f"{self.script} SHOW CREATE MODEL m; EXPLAIN SELECT * FROM {PREDICTED};")
        self.assertRegex(shown, "(?s)check the option 'api-key'.*'77'")
        self.assertNotIn("sk-wrong", shown)

    def test_a_damaged_response_gives_a_result_or_an_error(self):
        def damaged(body):
            data = bytearray(json.dumps((embeddings_for if "input" in body else choices_for)(body)[1]).encode())
            begin = self.chance.randrange(len(data))
            data[begin : begin + self.chance.randrange(12)] = self.chance.choice([b"", b"null", b"[]", b"{}", b"7", b'""'])
            return 200, bytes(data)

        for path in ("/embeddings", "/chat/completions"):
            options = IGNORE + ", 'batch-size' = '2', 'max-concurrent-operations' = '1'"
            self.define(["a"] * 500, self.serve(damaged) + path, options, ", `error-string` STRING METADATA")
            self.assertEqual(self.select("n, (y IS NULL) <> (`error-string` IS NULL)"), [[n, True] for n in range(500)])

    def test_rate_limits_hold_back_requests_but_not_checkpoints(self):
        for limit in ("'max-requests-per-minute' = '1'", "'max-tokens-per-minute' = '10'"):
            self.define(map(str, range(100)), self.serve(choices_for) + "/chat/completions", ", " + limit)
            script = f"{self.script} SELECT y FROM {PREDICTED};"
            job = self.start("sql", "-e", script, "--state-dir", limit[1:10], "--parallelism", "8")
            self.wait_for(job, lambda: self.requests, "the first request")
            job.terminate()
            job.wait(SECONDS)
            self.assertLessEqual(len(self.requests), 8)
            printed = self.weir("sql", "-e", script.replace(", " + limit, ""), "--state-dir", limit[1:10], "--resume", "--parallelism", "3")
            self.assertCountEqual(re.findall(r"\+I\[(\d+)", printed_by(job) + printed), map(str, range(100)))

    def test_definitions_are_checked(self):
        url = self.serve(choices_for)
        for path, options, metadata, message in [
            ("/v1", "", "", "must end with /chat/completions or /embeddings"),
            ("/embeddings", ", 'dimensions' = '3'", "", "did you mean 'dimension'"),
            ("/embeddings", ", 'max-context-size' = '0'", "", "max-context-size"),
            ("/embeddings", "", ", z INT", "one output of the type ARRAY<FLOAT>"),
            ("/embeddings", "", ", `error-string` INT METADATA", "must be STRING"),
        ]:
            self.define([], url + path, options, metadata)
            self.assertIn(message, self.error())
        self.define([], url + "/embeddings")
        self.assertIn("this is INT", self.error(PREDICTED.replace("body", "n")))
        self.assertIn("append-only", self.error(PREDICTED.replace("texts", "(SELECT MAX(body) body FROM texts)")))
        self.assertIn("pgvector", self.error("VECTOR_SEARCH(TABLE texts, DESCRIPTOR(body), ARRAY[1], 3)"))


if __name__ == "__main__":
    require("http")
    unittest.main()
