"""Random edits of every kind of relation and table option. Each gives the edited script's rows, or is reported before the job continues."""

import random
import re
from collections import Counter

import backfills

# {a|b} is a choice. Each query has its own copy of the table t, and gives the columns k and x.
COLUMNS = "k INT, v INT, w INT, s STRING, xs ARRAY<INT>, ys ARRAY<INT>, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts"
QUERIES = [
    "SELECT k, {v|w|v + 1} AS x FROM t {|AS other} WHERE {v > 2 AND w > 1|w > 1 AND v > 2|v > 4}",
    "SELECT k, v * f AS x FROM t JOIN (VALUES (0, {2|10}), ({1|2}, 3)) AS {c|d}(i, f) ON k = i",
    "SELECT k, 1 AS x FROM t {|LEFT} JOIN UNNEST({xs|ys|SPLIT(s, '-')|SPLIT(s, '+')}) AS u(e) ON TRUE",
    "SELECT k, v AS x FROM t {|CROSS JOIN UNNEST(xs) AS u(e)}",
    "SELECT k, v AS x FROM TABLE(HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '{1|2}' SECOND, INTERVAL '{2|4}' SECOND))",
    "SELECT k, {MAX|MIN}(v) AS x FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '{4|6}' SECOND)) GROUP BY k, window_start, window_end",
    "SELECT k, v AS x FROM t UNION ALL SELECT k, {w|-w} FROM t {|UNION ALL SELECT k, v FROM t}",
    "SELECT k, {SUM|MAX}({v|w}) AS x FROM t GROUP BY {k, s|s, k|k} HAVING COUNT(*) > {0|1}",
    "SELECT k, SUM(v) AS x FROM t GROUP BY GROUPING SETS ((k, w), (k){|, (k)|, (w)})",
    "SELECT a.k, b.{v|w} AS x FROM t a {|LEFT} JOIN t b ON {a.k = b.k|b.k = a.k} AND a.v {<|>} b.w",
    "SELECT a.k, c.v AS x FROM t a JOIN t b ON a.k = b.k JOIN t c ON b.k = c.k WHERE a.v + b.v {<|>} c.w",
    "SELECT a.k, b.v AS x FROM t a JOIN t b ON a.k = b.k AND b.ts BETWEEN a.ts AND a.ts + INTERVAL '{2|5}' SECOND",
    "SELECT k, v AS x FROM t WHERE v {|NOT} IN (SELECT {w|k} FROM t)",
    "SELECT k, v AS x FROM t {INTERSECT|EXCEPT} {|ALL} SELECT k, {w|w + 1} FROM t",
    "SELECT k, v AS x FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY v {ASC|DESC}) AS n FROM t) WHERE n <= {1|2}",
    "SELECT k, SUM({v|w}) OVER (PARTITION BY k ORDER BY ts ROWS BETWEEN {1|2} PRECEDING AND CURRENT ROW) AS x FROM t",
    "SELECT * FROM t MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES {a|b}.v AS x PATTERN (a b) DEFINE b AS b.v > {2|5})",
    "SELECT k, SUM({v|w}) AS x FROM t GROUP BY k, SESSION(ts, INTERVAL '{2|4}' SECOND)",
    "SELECT k, v AS x FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k {|, s} ORDER BY ts {ASC|DESC}) AS n FROM t) WHERE n = 1",
    "SELECT k, x FROM TO_CHANGELOG(input => TABLE (SELECT k, {v|w} AS x FROM t WHERE v > {1|4}))",
    # Versions from a deduplication would depend on the order in which the files are read.
    "WITH r AS (SELECT * FROM WITH_PRIMARY_KEY(TABLE (SELECT k, w, ts FROM t WHERE k IS NOT NULL) PARTITION BY (k))) "
    "SELECT a.k, b.w {+|-} a.v AS x FROM t a {|LEFT} JOIN r FOR SYSTEM_TIME AS OF a.ts b ON a.{k|v} = b.k",
]
LENGTHS = "SELECT k, v + CHAR_LENGTH(s) AS x FROM t"
CASES = [(COLUMNS, "", query) for query in QUERIES] + [
    (COLUMNS.replace("v INT, w INT", "{v INT, w INT|w INT, v INT}"), "", LENGTHS),
    (COLUMNS, ", 'csv.null-literal' = '{none|a}', 'csv.ignore-parse-errors' = '{true|false}'", LENGTHS),
    (COLUMNS, ", 'csv.quote-character' = '{\"|_}'", LENGTHS),
    (COLUMNS, ", 'source.path.regex-pattern' = '{.*|.*[13].csv}'", LENGTHS),
]
CLOCK = 9  # the key of the row that ends each file and closes its windows; only a bounded job closes those of this row
CHOICE = re.compile(r"\{(.*?)\}")


class RestorePaths(backfills.BackfillTest):
    maxDiff = None

    def draw(self, seed):
        """Chooses two versions of each case, which differ in one choice."""
        chance = random.Random(seed)
        self.old, self.new = {}, {}
        for number, (columns, options, query) in enumerate(CASES):
            text = f"""CREATE TABLE t ({columns}) WITH (SOURCE{options});
                CREATE TABLE o{number} (k INT, total BIGINT, n BIGINT) WITH (SINK);
                INSERT INTO o{number} SELECT k, SUM(x), COUNT(*) FROM ({query}) GROUP BY k;"""
            before = CHOICE.split(re.sub(r"\bt\b", f"t{number}", text))
            after, edited = list(before), chance.randrange(1, len(before), 2)
            for at in range(1, len(before), 2):
                before[at], other = chance.sample(before[at].split("|"), 2)
                after[at] = other if at == edited else before[at]
            self.old[f"o{number}"], self.new[f"o{number}"] = "".join(before), "".join(after)
        texts = ["a", "a-b", "a+b-c", "_a+b+c_"]
        self.input = [(i % 3, chance.randrange(9), chance.randrange(9), chance.choice(texts), "1;2", "3") for i in range(36)]
        self.prefix = f"{seed}-"

    def text(self, run, statements, follows=False):
        def place(name, form):
            (self.folder / f"{self.prefix}{run}-{name}").mkdir(exist_ok=True)
            return f"'connector' = 'filesystem', 'path' = '{self.folder}/{self.prefix}{run}-{name}', 'format' = '{form}'"

        source = place("in", "csv") + (", 'source.monitor-interval' = '200 ms'" if follows else "")
        rolls = ", 'sink.rolling-policy.rollover-interval' = '50 ms'"
        parts = [one.replace("SOURCE", source).replace("SINK", place(sink, "debezium-json") + rolls) for sink, one in statements.items()]
        return "SET 'parallelism.default' = '1';" + "\n".join(parts)

    def add_files(self, run, *numbers):
        (self.folder / f"{self.prefix}{run}-in").mkdir(exist_ok=True)
        for number in numbers:
            rows = [(*row, 120_000 * number + 1000 * i) for i, row in enumerate(self.input[12 * (number - 1) : 12 * number])]
            self.append(f"{self.prefix}{run}-in/{number}.csv", [*rows, (CLOCK, 0, 0, "a", "1", "1", 120_000 * number + 60_000)])

    def results(self, run):
        rows = {sink: self.net_rows(f"{self.prefix}{run}-{sink}", ["k", "total", "n"]) for sink in self.old}
        return Counter({(sink, row): count for sink in rows for row, count in rows[sink].items() if row[0] != CLOCK})

    def run_alone(self, run, statements, *words, status=0):
        return self.weir("sql", self.write_script(self.text(run, statements)), "--quiet", *words, status=status)

    def saving(self, name):
        return f"--state-dir={self.prefix}{name}-state", f"--savepoint={self.prefix}{name}-saved"

    def from_start(self, run, statements, *files):
        self.add_files(run, *files)
        self.run_alone(run, statements, *self.saving(run))
        return self.results(run)

    def unreported(self, said):
        """Returns the script with only the edits of which Weir has not said that it leaves earlier rows as they are."""
        reported = set(re.findall(r"sink '(\w+)': (?:the edit applies only to rows from now on|earlier rows are not recomputed)", said))
        self.assertTrue(reported, said)
        return {sink: (self.old if sink in reported else self.new)[sink] for sink in self.old}

    def check_standalone(self, seed):
        self.draw(seed)
        for run, words in [
            ("restored", [f"--from-savepoint={self.prefix}restored-saved", *self.saving("later")]),
            ("resumed", ["--resume", self.saving("resumed")[0], self.saving("last")[1]]),
        ]:
            self.from_start(run, self.old, 1, 2)
            self.add_files(run, 3)
            edited = self.unreported(self.run_alone(run, self.new, *words, "--explain", status=None))
            self.assertEqual(self.run_alone(run, edited, *words), "", seed)
            model = run + "-model"  # its input ends at the same rows, since that discards partial matches
            self.from_start(model, edited, 1, 2)
            self.add_files(model, 3)
            self.run_alone(model, edited, f"--from-savepoint={self.prefix}{model}-saved")
            self.assertEqual(self.results(run), self.results(model), seed)

    def check_cluster(self, seed):
        def expect(wanted):
            self.expect(lambda: self.results("job"), wanted, f"seed {seed}")

        self.draw(seed)
        old, new = (self.text("job", statements, follows=True) for statements in (self.old, self.new))
        self.add_files("job", 1, 2)
        self.submit(old)
        expect(self.from_start("old", self.old, 1, 2))
        edited = self.unreported(self.upgrade(new, "--backfill=off", "--dry-run"))
        saved = str(self.folder / f"{self.prefix}saved")
        self.weir("savepoint", "job", saved, "--wait")
        self.assertEqual(self.unreported(self.weir("submit", self.write_script(new), "--from-savepoint", saved, status=2)), edited, seed)
        self.submit(self.text("job", edited, follows=True), "--from-savepoint", saved)
        self.add_files("job", 3)
        expect(self.from_start("edited", edited, 1, 2, 3))
        self.upgrade(new, "--backfill=on")
        expect(self.from_start("new", self.new, 1, 2, 3))
        self.weir("stop", "job", "--wait")
