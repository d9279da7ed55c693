"""Random edits of every kind of relation and table option. Each gives the edited script's rows, or is reported before the job continues."""

import random
import re
from collections import Counter

import backfills
import edit_cases

CLOCK = 9  # the key of the row that ends each file and closes its windows; only a bounded job closes those of this row
CHOICE = re.compile(r"\{(.*?)\}")


class RestorePaths(backfills.BackfillTest):
    maxDiff = None
    cases = edit_cases.FAST
    settings = "SET 'parallelism.default' = '1';"
    server = ""  # the URL for lookups and models

    def setUp(self):
        super().setUp()
        self.addTypeEqualityFunc(Counter, lambda a, b, msg: self.assertCountEqual(a.items(), b.items(), msg))  # shows the rows that differ

    def draw(self, seed):
        """Chooses two versions of each case, which differ in one choice. Consecutive seeds edit each choice in turn."""
        chance = random.Random(seed)
        self.old, self.new = {}, {}
        for number, case in enumerate(self.cases):
            text = f"""CREATE TABLE t ({case.columns}) WITH (SOURCE{case.options}); {case.definitions}
                CREATE TABLE o{number} (k INT, total BIGINT, n BIGINT{case.key}) WITH (SINK{case.sink_options});
                INSERT INTO o{number} {case.statement.replace("QUERY", case.query)};"""
            # The split leaves fixed text at the even positions, and the alternatives of a choice at the odd ones.
            before = CHOICE.split(re.sub(r"\b[tdm]\b", rf"\g<0>{number}", text))
            after, edited = list(before), 1 + 2 * ((int(seed) + number) % (len(before) // 2))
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
        fixed = f"'connector' = 'filesystem', 'path' = '{self.folder}/fixed.csv', 'format' = 'csv'"
        return self.settings + "\n".join(parts).replace("FIXED_FILE", fixed).replace("SERVER", self.server)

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

    def check_batch(self, seed):
        """The input of a batch job cannot grow, so an edit that is not reported must leave the results as they are."""
        self.draw(seed)
        self.from_start("batch", self.old, 1, 2)
        saved = f"--from-savepoint={self.folder}/{self.prefix}batch-saved"
        edited = self.unreported(self.run_alone("batch", self.new, saved, "--explain", status=None))
        self.assertEqual(self.unreported(self.weir("submit", "job.sql", saved, status=2)), edited, seed)
        resumed = self.run_alone("batch", self.new, "--resume", self.saving("batch")[0], "--explain", status=None)
        self.assertEqual(self.unreported(resumed), edited, seed)
        self.run_alone("batch", edited, saved)
        self.assertEqual(self.results("batch"), self.from_start("model", edited, 1, 2), seed)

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
        backfilled = {sink: (self.new if case.can_backfill else edited)[sink] for sink, case in zip(self.old, self.cases, strict=True)}
        self.upgrade(self.text("job", backfilled, follows=True), "--backfill=on")
        expect(self.from_start("new", backfilled, 1, 2, 3))
        self.weir("stop", "job", "--wait")
