"""The base of tests that edit a running script, and seeded random edits that are compared with the edited script run from the start."""

import contextlib
import json
import os
import random
import signal
import threading
import urllib.error
import urllib.request
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import written_rows
from nodes import ClusterTest
from run import SECONDS


class BackfillTest(ClusterTest):
    work = ("--slots", "3", "--worker-threads", "1", "--checkpoint-interval", "200ms")
    tables = ""

    def api(self, path, body=None):
        url = f"http://{self.environment['WEIR_NODE'].split(',')[-1]}/api/v1/{path}"
        request = urllib.request.Request(url, body and json.dumps(body).encode(), {"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=SECONDS) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            with error:
                return json.load(error)

    def files_of(self, name, form="csv"):
        (self.folder / name).mkdir(exist_ok=True)
        return f"'connector' = 'filesystem', 'path' = '{self.folder / name}', 'format' = '{form}'"

    def followed(self, name, form="csv"):
        return self.files_of(name, form) + ", 'source.monitor-interval' = '50 ms'"

    def rolled(self, name, form):
        return self.files_of(name, form) + ", 'sink.rolling-policy.rollover-interval' = '50 ms'"

    def append(self, file, rows):
        with (self.folder / file).open("a") as out:
            out.write("".join((json.dumps(row) if isinstance(row, dict) else ",".join(map(str, row))) + "\n" for row in rows))

    def lines_of(self, sink):
        return [line for file in sorted((self.folder / sink).glob("part*")) for line in file.read_text().splitlines()]

    def net_rows(self, sink, columns):
        rows = written_rows.rows_in(self.folder / sink)
        return Counter({tuple(json.loads(row).get(name) for name in columns): count for (_, row), count in rows.items() if count})

    def write_script(self, statements):
        (self.folder / "job.sql").write_text(self.tables + statements)
        return "job.sql"

    def submit(self, statements, *words):
        self.weir("submit", self.write_script(statements), *words)
        self.job_id = self.job("job")["id"]

    def upgrade(self, statements, *words, status=0):
        return self.weir("upgrade", "job", self.write_script(statements), *words, status=status)

    def view(self, name):
        """The rows of a view of integers, or the error."""
        answer = self.api("query", {"sql": f"SELECT * FROM {name}"})
        return answer.get("error") or Counter(tuple(value and int(value) for value in row) for row in answer["rows"])

    def expect(self, read, wanted, what=""):
        try:
            self.wait_until(lambda: read() == Counter(wanted), "the result")
        except AssertionError:
            self.assertEqual(read(), Counter(wanted), what)
            raise

    def expect_view(self, name, wanted):
        self.expect(lambda: self.view(name), wanted, name)

    def change(self):
        return self.api(f"jobs/{self.job_id}/changes").get("changes", [{"status": "unknown", "states": [], "message": ""}])[0]

    def wait_for_status(self, *statuses):
        try:
            self.wait_until(lambda: self.change()["status"] in (*statuses, "done", "undone"), f"the status {statuses}")
        except AssertionError as error:
            error.add_note(str(self.change()))
            raise
        return self.change()

    def expect_done(self):
        change = self.wait_for_status()
        self.assertEqual(change["status"], "done", change)
        return change

    def kill_workers(self, node):
        """Returns the number of processes that it has killed."""
        killed = 0
        for stat in Path("/proc").glob("[0-9]*/stat"):
            with contextlib.suppress(OSError):
                if (
                    int(stat.read_text().rpartition(") ")[2].split()[1]) == node.pid
                    and b"--attempt" in (stat.parent / "cmdline").read_bytes()
                ):
                    os.kill(int(stat.parent.name), signal.SIGKILL)
                    killed += 1
        return killed

    @contextlib.contextmanager
    def repeating(self, action, seconds):
        done = threading.Event()

        def repeat():
            while not done.wait(seconds):
                action()

        with ThreadPoolExecutor(1) as pool:
            running = pool.submit(repeat)
            try:
                yield
            finally:
                done.set()
            running.result()


WINDOWS = "TABLE({window}) WHERE k >= 0 AND {filter} GROUP BY k, window_start, window_end"
SECOND = "TIMESTAMPDIFF(SECOND, TIMESTAMP '1970-01-01 00:00:00', window_end)"
CHOICES = {
    "query": [
        "SELECT k, x AS a, {value} AS b FROM {table} WHERE {filter}",
        "SELECT k, {total} AS a, COUNT(*) AS b FROM {table} WHERE {filter} GROUP BY k",
        "SELECT k, MOD(y, 3) AS a, {total} AS b FROM {table} WHERE {filter} GROUP BY k, MOD(y, 3)",
        "SELECT DISTINCT k, x AS a, {value} AS b FROM {table} WHERE {filter}",
        "SELECT s.k, {value} AS a, z AS b FROM {table} s {join} shops ON s.k = shops.k WHERE {filter}",
        "SELECT s.k, z AS a, {total} AS b FROM {table} s {join} shops ON s.k = shops.k WHERE {filter} GROUP BY s.k, z",
        "SELECT * FROM (SELECT k, x a, ROW_NUMBER() OVER (PARTITION BY k ORDER BY x DESC) b FROM {table} WHERE {filter}) WHERE b < 3",
        "SELECT k, x AS a, y AS b FROM {table} WHERE {filter} AND k IN (SELECT k FROM shops WHERE z > 2)",
        "SELECT k, x AS a, y AS b FROM {table} WHERE {filter} UNION ALL SELECT k, z, z FROM shops",
        f"SELECT k, {SECOND} AS a, {{total}} AS b FROM {WINDOWS}",
    ],
    "table": ["sales", "sales", "(SELECT k, a AS x, b AS y FROM v0)"],
    "filter": ["TRUE", "x > 2", "x > 2 AND y < 7", "MOD(y, 2) = 0"],
    "value": ["y", "x + y", "x * 2"],
    "total": ["SUM(x)", "SUM(x + y)", "MAX(y)", "MIN(x)", "COUNT(DISTINCT y)"],
    "join": ["JOIN", "LEFT JOIN"],
    "window": [
        "TUMBLE(TABLE events, DESCRIPTOR(ts), INTERVAL '10' SECOND)",
        "HOP(TABLE events, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '20' SECOND)",
        "SESSION(TABLE events PARTITION BY k, DESCRIPTOR(ts), INTERVAL '5' SECOND)",
    ],
    "more": ["", ", a + b AS c", ", a - k AS c, b * 2 AS d"],
}
# `keyed` has a primary key, `changes` is a changelog without one, and `log` is append-only.
FIXED = {
    "v0": {"table": "sales"},
    "keyed": {"query": CHOICES["query"][1], "more": ""},
    "changes": {
        "query": f"SELECT k, MOD({SECOND}, 7) AS a, SUM(t) AS b FROM (SELECT k, window_end, {{total}} t FROM {WINDOWS}) "
        f"GROUP BY k, MOD({SECOND}, 7)",
        "more": "",
    },
    "log": {"query": CHOICES["query"][-1], "window": CHOICES["window"][0], "filter": "TRUE", "more": ""},
}
FROZEN_KEYS = 4  # the rows of lower keys are all written at the start, so a reader knows what it must see


class RandomEdits(BackfillTest):
    def write_input(self, count=4, least_key=FROZEN_KEYS):
        """One event in five is out of order, and many of those are late."""
        draw = self.data.randrange
        self.append(f"sales/{draw(3 + self.clock // 500)}.csv", [(draw(least_key, 12), draw(9), draw(9)) for _ in range(count)])
        times = [self.clock + i - (draw(25) if draw(5) == 0 else 0) for i in range(count)]
        self.append("events/0.csv", [(draw(least_key, 12), draw(9), draw(9), time) for time in times])
        self.clock += count
        for key in (draw(least_key, 12) for _ in range(count // 4)):
            before, after = self.shops.get(key), None if self.shops.get(key) and draw(4) == 0 else {"k": key, "z": draw(6)}
            self.shops[key] = after
            self.append("shops/0.json", [{"before": before, "after": after, "op": "u" if before and after else "d" if before else "c"}])

    def query_of(self, name):
        parts = {**self.queries[name], **FIXED.get(name, {})}
        return f"SELECT k, a, b{parts['more']} FROM ({parts['query'].format(**parts)})"

    def sources(self, options):
        return f"""SET 'parallelism.default' = '2';
            CREATE TABLE sales (k BIGINT, x BIGINT, y BIGINT) WITH ({options("sales")});
            CREATE TABLE shops (k BIGINT PRIMARY KEY NOT ENFORCED, z BIGINT) WITH ({options("shops", "debezium-json")});
            CREATE TABLE events (k BIGINT, x BIGINT, y BIGINT, s BIGINT, ts AS CAST(TO_TIMESTAMP_LTZ(s, 0) AS TIMESTAMP(3)),
              WATERMARK FOR ts AS ts - INTERVAL '3' SECOND) WITH ({options("events")});
        """

    def statements(self):
        heads = {name: f"CREATE MATERIALIZED VIEW {name} AS" if name[0] == "v" else f"INSERT INTO `{name}`" for name in self.queries}
        return "".join(f"{head} {self.query_of(name)};\n" for name, head in heads.items())

    def from_the_start(self):
        """Runs the queries over the files as they are now."""
        script = self.sources(self.files_of) + "CREATE TABLE p (n STRING, r STRING) WITH ('connector' = 'print');"
        for name in self.queries:
            columns = "kabcd"[: 3 + {**self.queries[name], **FIXED.get(name, {})}["more"].count(" AS ")]
            script += f"CREATE VIEW `{name}` AS {self.query_of(name)};"
            script += f"INSERT INTO p SELECT '{name}', JSON_ARRAY({', '.join(columns)} NULL ON NULL) FROM `{name}`;"
        done = self.completed("sql", "--quiet", "--parallelism", "1", stdin=script)
        self.assertEqual(done.returncode, 0, done.stderr)
        results = {name: Counter() for name in self.queries}
        for line in done.stdout.splitlines():
            name, _, row = line[3:-1].partition(", ")
            results[name][tuple(json.loads(row))] += 1 if line[0] == "+" else -1
        return {name: +rows for name, rows in results.items()}

    def compare(self):
        self.clock += 30
        self.append("events/0.csv", [(-1, 0, 0, self.clock)])  # closes all windows
        wanted = self.from_the_start()
        for name, rows in wanted.items():
            if name == "log":  # every window exactly once, whichever version of the query has computed it
                self.expect(
                    lambda: Counter(tuple(map(int, line.split(",")[:2])) for line in self.lines_of("log")), [row[:2] for row in rows]
                )
            else:
                self.expect(lambda name=name: self.view(name) if name[0] == "v" else self.net_rows(name, "kab"), rows, name)
        return wanted

    def draw_query(self):
        return {part: self.chance.choice(choices) for part, choices in CHOICES.items()}

    def edit(self):
        """Returns the edited view or sink, and the options that the edit needs."""
        before = self.statements()
        name = self.chance.choice(["v0", "v0", "v1", "v1", "v1", "v2", "v2", "keyed", "changes", "log"])
        self.queries.setdefault(name, self.draw_query())
        while self.statements() == before:
            part = self.chance.choice(list(CHOICES))
            self.queries[name][part] = self.chance.choice(CHOICES[part])
        if name != "v2" and self.chance.random() < 0.2 and self.queries.pop("v2", None):
            return name, ["--drop-state", "view/v2"]
        return name, []

    def edit_under_load(self, before):
        name, words = self.edit()
        read = name if name[0] == "v" and name in before else "v1"
        answers, kill_at = [], self.chance.choice([None, "backfilling", "backfilling", "copying"])
        with (
            self.repeating(self.write_input, 0.05),
            self.repeating(lambda: answers.append(self.view(f"{read} WHERE k < {FROZEN_KEYS}")), 0.1),
        ):
            said = self.upgrade(self.statements(), "--backfill", "on", "--backfill-rate", str(4 * self.clock), "--detach", *words)
            if kill_at and "with a backfill" in said:
                self.wait_until(lambda: {"backfilling", "undone"} & set(self.change()["states"]), "the backfill")
                if self.wait_for_status(kill_at, "preparing", "switching", "settling")["status"] != "done":
                    self.kills += self.kill_workers(self.nodes[self.clock // 4 % len(self.nodes)]) > 0
            change = self.expect_done()
        after = self.compare()
        whole = [Counter({row: count for row, count in rows[read].items() if row[0] < FROZEN_KEYS}) for rows in (before, after)]
        for answer in answers:
            self.assertIn(answer, whole)
        self.reads += len(answers)
        self.pauses += [change["pause_ms"]] if change.get("pause_ms") and not kill_at else []
        return after

    def run_edits(self, seed, count, nodes):
        self.chance, self.data = random.Random(seed), random.Random(seed)
        self.clock, self.shops, self.pauses, self.kills, self.reads = 100, {}, [], 0, 0
        self.tables = f"""{self.sources(self.followed)}
            CREATE TABLE keyed (k BIGINT PRIMARY KEY NOT ENFORCED, a BIGINT, b BIGINT) WITH ({self.rolled("keyed", "debezium-json")});
            CREATE TABLE changes (k BIGINT, a BIGINT, b BIGINT) WITH ({self.rolled("changes", "debezium-json")});
            CREATE TABLE `log` (k BIGINT, a BIGINT, b BIGINT) WITH ({self.rolled("log", "csv")});
        """
        self.queries = {name: self.draw_query() for name in ["v0", "v1", "keyed", "changes", "log"]}
        self.write_input(200, least_key=0)
        self.start_nodes(nodes)
        self.submit(self.statements(), "--restart-delay", "10ms", "--max-failures", "100")
        results = self.compare()
        for number in range(count):
            old = self.statements()
            try:
                results = self.edit_under_load(results)
            except AssertionError as error:
                error.add_note(f"seed {seed}, edit {number}, from\n{old}to\n{self.statements()}{self.change()}")
                raise
            if self.chance.random() < 0.2:
                self.weir("rescale", "job", str(self.chance.randint(1, 3)))
