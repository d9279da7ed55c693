#!/usr/bin/env python3
"""Learners give River's answer to each row: on streams of several shapes, by key and shared, through kills and other parallelisms.

WEIR_SEED draws other streams. On some of them a Hoeffding tree parts from River's; operators/learning/README.md says how.
"""

import json
import math
import re
import unittest
from pathlib import Path

import river_pairs as pairs
from effort import long_only
from harness import WeirTest
from run import SEED

ROWS = 5000
EXAMPLES = Path(__file__).resolve().parents[2] / "examples"


def variants(stream, seed):
    """Each learner as it comes, and with other options."""
    return [
        *(learner(stream) for learner in pairs.LEARNERS),
        pairs.linear_regression(stream, rate=0.003, intercept_rate=0.1, l2=0.01),
        pairs.logistic_regression(stream, rate=0.1, intercept_rate=0, l2=0.001),
        pairs.regression_by_text(stream),
        pairs.k_means(stream, clusters=3, rate=0.5, scale=False, seed=seed),
        pairs.hoeffding_tree(stream, label="grade", grace_period=50, delta=0.01, tau=0.1),
        pairs.hoeffding_tree(stream, grace_period=30, delta=0.1, tau=0.3, max_share_to_split=1, max_depth=3),
        pairs.hoeffding_tree(stream, texts=["colour"], grace_period=100, delta=0.01, max_share_to_split=1),
        pairs.half_space_trees(stream, trees=3, height=5, window_size=77, seed=seed),
        pairs.adwin(stream, delta=0.3, clock=5),
        pairs.matrix_factorization(stream, factors=3, rate=0.03, l2=0.05, seed=seed),
    ]


class LearningTest(WeirTest):
    def write_script(self, stream, queries, settings=""):
        sinks = "".join(
            f"CREATE TABLE out{i} WITH ('connector' = 'filesystem', 'path' = '{self.folder}/out{i}', 'format' = 'json', "
            f"'sink.rolling-policy.rollover-interval' = '50 ms') AS {query};\n"
            for i, query in enumerate(queries)
        )
        (self.folder / "job.sql").write_text(settings + stream.table(self.folder / "rows.csv") + sinks)

    def written(self, sink):
        rows = [json.loads(line) for file in self.folder.glob(f"out{sink}/part*") for line in file.read_text().splitlines()]
        return sorted((row["n"], row["answer"]) for row in rows)

    def assert_answers(self, sink, wanted):
        got = self.written(sink)
        self.assertEqual([n for n, _ in got], list(range(len(wanted))))
        for n, answer in got:
            if not all(math.isclose(a, b, rel_tol=1e-8, abs_tol=1e-9) for a, b in zip(answer, wanted[n], strict=True)):
                self.fail(f"row {n} has {answer}, and in River {wanted[n]}; WEIR_SEED={SEED}")


class BesideRiver(LearningTest):
    @classmethod
    def setUpClass(cls):
        pairs.use_the_c_librarys_erf()

    def compare(self, shape):
        stream = pairs.Stream(shape, SEED, ROWS)
        learners = variants(stream, self.chance.randrange(2**32))
        self.write_script(stream, [pair.query() for pair in learners])
        self.weir("sql", "job.sql", "--parallelism", "1")
        for sink, pair in enumerate(learners):
            with self.subTest(pair.query()):
                self.assert_answers(sink, pair.rivers_answers(stream.rows))

    def test_a_stream_that_drifts(self):
        self.compare(pairs.drifting)

    @long_only
    def test_numbers_of_unlike_units(self):
        self.compare(pairs.unlike_units)

    @long_only
    def test_whole_numbers(self):
        self.compare(pairs.whole_numbers)

    @long_only
    def test_waves(self):
        self.compare(pairs.waves)

    @long_only
    def test_a_rare_class(self):
        self.compare(pairs.rare)


class ThroughKills(LearningTest):
    def test_learners_by_key_and_shared_go_on_at_other_parallelisms(self):
        stream = pairs.Stream(pairs.drifting, SEED, ROWS)
        learners = [learner(stream) for learner in pairs.LEARNERS]
        queries = [pair.query(table) for pair in learners for table in ("t ORDER BY ts", "t PARTITION BY k ORDER BY ts")]
        state = ("--state-dir", "state", "--checkpoint-interval", "50ms", "--resume")
        self.write_script(stream, queries, "SET 'weir.source.rows-per-second' = '500';")
        for parallelism in 2, 3, 1:
            before = len(self.written(0))
            job = self.start("sql", "job.sql", "--parallelism", str(parallelism), *state)
            self.wait_for(job, lambda before=before: len(self.written(0)) > before + 300, "more rows")
            self.kill(job)
        self.assertLess(len(self.written(0)), ROWS)
        self.write_script(stream, queries)
        self.weir("sql", "job.sql", "--parallelism", "4", *state)

        for number, pair in enumerate(learners):
            with self.subTest(pair.function):
                self.assert_answers(2 * number, pair.rivers_answers(stream.rows))
                of_keys = {key: pair.river() for key in {row.k for row in stream.rows}}
                self.assert_answers(2 * number + 1, [of_keys[row.k](row) for row in stream.rows])


class Edited(LearningTest):
    def go_on(self, stream, pair, status=0):
        self.write_script(stream, [pair.query()])
        return self.weir("sql", "job.sql", "--state-dir=later", "--from-savepoint=saved", status=status)

    def test_another_rate_keeps_a_learner_and_another_shape_is_refused(self):
        stream = pairs.Stream(pairs.drifting, SEED, 100)
        self.write_script(stream, [pairs.k_means(stream).query()])
        self.weir("sql", "job.sql", "--state-dir=first", "--savepoint=saved")
        self.assertIn("It had clusters = 5, and now has clusters = 6", self.go_on(stream, pairs.k_means(stream, clusters=6), status=1))
        self.assertIn("it keeps what it has learned", self.go_on(stream, pairs.k_means(stream, rate=0.2)))


class Examples(WeirTest):
    def table_of(self, name, *options):
        printed = self.weir("sql", EXAMPLES / f"learners/{name}.sql", "--quiet", *options)
        return [json.loads(f"[{row}]".lower()) for row in re.findall(r"(?m)^\+I\[(.*)\]$", printed)]

    def test_flights_with_a_higher_chance_are_late_more_often(self):
        _, flights, _, late = zip(*self.table_of("flight_delays", "--DATA", EXAMPLES / "data"), strict=True)
        self.assertEqual(sum(flights), 20_000)
        self.assertEqual(list(late), sorted(late))

    def test_the_watchful_tree_is_the_better_one_after_the_drift(self):
        _, stubborn, watchful = self.table_of("card_fraud")[6]
        self.assertGreater(watchful, max(95, stubborn))

    def test_recommendations_become_far_better_than_guesses(self):
        self.assertGreater(self.table_of("recommendations")[-1][1], 30)

    def test_the_faulty_readings_have_the_highest_scores(self):
        self.assertEqual([row[-1] for row in self.table_of("sensor_anomalies")], [True] * 8 + [False] * 2)


if __name__ == "__main__":
    unittest.main()
