#!/usr/bin/env python3
"""Models predict what their own libraries do, and those that do not fit are refused by name."""

import json
import subprocess
import unittest
from pathlib import Path

from harness import WEIR, WeirTest
from model_libraries import LIBRARIES, SITE, library, looks_up, onnx_model, times
from run import SECONDS

np = library("numpy")
pandas = library("pandas")
xgboost = library("xgboost")
skl2onnx = library("skl2onnx")

ROWS = 1500  # more than a batch
ABC = "a DOUBLE, b DOUBLE, c DOUBLE"


class ModelTest(WeirTest):
    def setUp(self):
        super().setUp()
        self.environment.update(LIBRARIES)
        self.random = np.random.default_rng(self.chance.randrange(2**32))
        self.x = pandas.DataFrame(self.random.normal(size=(ROWS, 3)), columns=["a", "b", "c"])
        self.y = (3 * self.x.a - self.x.b * self.x.c).to_numpy()
        self.classes = np.digitize(self.y, [-1, 1])

    def script(self, frame, columns, outputs, options="", inputs=None):
        (self.folder / "rows.json").write_text("".join(json.dumps({"id": i, **row}) + "\n" for i, row in enumerate(self.records(frame))))
        names = inputs or ", ".join(frame.columns)
        return f"""
            CREATE TABLE t (id INT, {columns}) WITH ('connector' = 'filesystem', 'path' = 'rows.json', 'format' = 'json');
            CREATE MODEL m OUTPUT ({outputs}) WITH ('path' = 'model' {options});
            CREATE TABLE scored WITH ('connector' = 'filesystem', 'path' = 'scored', 'format' = 'json')
            AS SELECT * FROM ML_PREDICT(TABLE t, MODEL m, DESCRIPTOR({names}));"""

    @staticmethod
    def records(frame):
        return frame.astype(object).where(frame.notna(), None).to_dict("records")

    def scored(self, frame, *words, **more):
        """The job's rows as columns, in the order of the frame."""
        self.weir("sql", "--parallelism", "3", "-e", self.script(frame, *words, **more))
        files = list((self.folder / "scored").glob("part*"))
        rows = sorted((json.loads(line) for file in files for line in file.read_text().splitlines()), key=lambda row: row["id"])
        for file in files:
            file.unlink()
        self.assertEqual([row["id"] for row in rows], list(range(len(frame))))
        return {name: [row[name] for row in rows] for name in (rows[0] if rows else ())}

    def refusal(self, *words, **more):
        said = self.weir("sql", "-e", self.script(*words, **more), status=1)
        self.assertNotIn("restart", said.replace("restart the job", ""))
        return said

    def save(self, model):
        (self.folder / "model").write_bytes(model)

    def save_booster(self, booster, form="ubj"):
        booster.save_model(self.folder / f"model.{form}")
        (self.folder / f"model.{form}").rename(self.folder / "model")

    def assert_floats(self, got, wanted):
        np.testing.assert_array_equal(np.array(got, dtype=np.float32), wanted)


class Xgboost(ModelTest):
    def setUp(self):
        super().setUp()
        self.x = self.x.mask(self.random.random(self.x.shape) < 0.1)

    def test_a_regression_with_nulls_is_the_librarys_to_the_bit(self):
        for booster, form in [("gbtree", "ubj"), ("gbtree", "json"), ("dart", "ubj"), ("gblinear", "json")]:
            with self.subTest(booster=booster, form=form):
                model = xgboost.XGBRegressor(n_estimators=10, booster=booster).fit(self.x, self.y)
                self.save_booster(model, form)
                self.assert_floats(self.scored(self.x, ABC, "p FLOAT", inputs="c, a, b")["p"], model.predict(self.x))

    def test_classifiers_give_labels_and_probabilities(self):
        for classes in (self.classes > 0, self.classes):
            model = xgboost.XGBClassifier(n_estimators=10).fit(self.x, classes)
            self.save_booster(model)
            got = self.scored(self.x, ABC, "label INT, probabilities ARRAY<FLOAT>")
            self.assertEqual(got["label"], model.predict(self.x).tolist())
            self.assert_floats(got["probabilities"], model.predict_proba(self.x))

    def test_several_targets_and_early_stopping(self):
        targets = np.stack([self.y, -self.y], axis=1)
        model = xgboost.XGBRegressor(n_estimators=5, multi_strategy="multi_output_tree").fit(self.x, targets)
        self.save_booster(model)
        self.assert_floats(self.scored(self.x, ABC, "p ARRAY<FLOAT>")["p"], model.predict(self.x))
        model = xgboost.XGBRegressor(early_stopping_rounds=3).fit(self.x, self.y, eval_set=[(self.x, self.y / 2)], verbose=False)
        self.assertLess(model.best_iteration + 1, model.get_booster().num_boosted_rounds())
        self.save_booster(model)
        self.assert_floats(self.scored(self.x, ABC, "p FLOAT")["p"], model.predict(self.x))

    def test_categories_are_texts_and_an_unknown_one_gives_null(self):
        x = self.x.assign(c=pandas.Categorical(np.array(["low", "mid", "high"])[self.classes]))
        model = xgboost.XGBRegressor(n_estimators=10, enable_categorical=True).fit(x, self.y)
        self.save_booster(model)
        given = x.astype({"c": object})
        given.loc[7, "c"] = "other"
        wanted = model.predict(x)
        wanted[7] = np.nan
        self.assert_floats(self.scored(given, "a DOUBLE, b DOUBLE, c STRING", "p FLOAT")["p"], wanted)

    def test_nulls_can_be_skipped_and_features_can_be_an_array(self):
        model = xgboost.XGBRegressor(n_estimators=10).fit(self.x.to_numpy(), self.y)
        self.save_booster(model)
        wanted = model.predict(self.x.to_numpy())
        self.assert_floats(self.scored(self.x, ABC, "p FLOAT", inputs="ARRAY[a, b, c]")["p"], wanted)
        wanted[self.x.isna().any(axis=1)] = np.nan
        self.assert_floats(self.scored(self.x, ABC, "p FLOAT", ", 'nulls' = 'skip'")["p"], wanted)


class Onnx(ModelTest):
    def convert(self, model, example, **options):
        self.save(skl2onnx.to_onnx(model, example, **options).SerializeToString())
        return model

    def test_regressions_are_scikit_learns_and_a_null_gives_null(self):
        x = self.x.to_numpy()
        model = self.convert(library("sklearn.linear_model").Ridge().fit(x, self.y), x)
        wanted = model.predict(x)
        wanted[5] = self.x.loc[5, "b"] = np.nan
        np.testing.assert_allclose(np.array(self.scored(self.x, ABC, "p DOUBLE")["p"], dtype=float), wanted, atol=1e-12)

    def test_a_forest_gives_its_classes_and_their_probabilities(self):
        x = self.x.to_numpy(np.float32)
        names = np.array(["low", "mid", "high"])[self.classes]
        model = self.convert(library("sklearn.ensemble").RandomForestClassifier(5, max_depth=5, random_state=1).fit(x, names), x)
        got = self.scored(self.x, ABC, "label STRING, chances MAP<STRING, FLOAT>")
        self.assertEqual(got["label"], model.predict(x).tolist())
        np.testing.assert_allclose([[row[name] for name in model.classes_] for row in got["chances"]], model.predict_proba(x), atol=1e-6)

    def test_a_pipeline_takes_texts_integers_and_missing_values_by_name(self):
        x = self.x.assign(b=self.classes, c=np.array(["süd", "nord"])[(self.y > 0) * 1]).astype({"a": np.float32, "c": object})
        x.loc[::9, "a"] = np.nan
        steps = library("sklearn.compose").make_column_transformer(
            (library("sklearn.impute").SimpleImputer(), ["a"]), (library("sklearn.preprocessing").OneHotEncoder(), ["b", "c"])
        )
        model = library("sklearn.pipeline").make_pipeline(steps, library("sklearn.linear_model").LogisticRegression())
        self.convert(model.fit(x, self.y > 0.5), x[:2], options={"zipmap": False})
        got = self.scored(x, "a FLOAT, b SMALLINT, c STRING", "label BOOLEAN, p ARRAY<DOUBLE>", ", 'nulls' = 'missing'", inputs="c, b, a")
        self.assertEqual(got["label"], model.predict(x).tolist())
        np.testing.assert_allclose(got["p"], model.predict_proba(x), atol=1e-6)

    def test_a_fixed_number_of_rows_and_arrays_of_any_length(self):
        self.save(onnx_model("g (float[4, K] v) => (float[4] y) { y = ReduceMax <axes = [1], keepdims = 0> (v) }"))
        lists = [None if i == 3 else [i + j for j in range(1 + i // 7 % 3)] for i in range(50)]
        got = self.scored(pandas.DataFrame({"v": lists}), "v ARRAY<INT>", "y DOUBLE")
        self.assertEqual(got["y"], [values and max(values) for values in lists])

    def test_no_rows_and_only_nulls(self):
        self.save(times(2))
        self.assertEqual(self.scored(pandas.DataFrame({"x": []}), "x DOUBLE", "y DOUBLE"), {})
        self.assertEqual(self.scored(pandas.DataFrame({"x": [None, None]}), "x DECIMAL(5, 1)", "y DOUBLE")["y"], [None, None])


class Refusals(ModelTest):
    def setUp(self):
        super().setUp()
        self.x = self.x[:50]
        self.booster = xgboost.XGBClassifier(n_estimators=2, max_depth=2).fit(self.x, self.classes[:50]).get_booster()

    def assert_refused(self, why, outputs="p ARRAY<FLOAT>", **more):
        said = self.refusal(self.x, ABC, outputs, **more)
        self.assertIn("predict m", said)
        self.assertIn("version 1 (model) is refused: ", said)
        self.assertIn(why, said)

    def test_columns_that_do_not_fit(self):
        self.save_booster(self.booster)
        self.assert_refused("the model's feature 'c' is not among the columns a, b", inputs="a, b")
        self.assert_refused("the column 'p' holds one value, but the model's output 'prediction' has 3", outputs="p FLOAT")
        self.assert_refused("no output for the column 'p', which holds strings", outputs="p STRING")
        self.assert_refused("UBJSON, not ONNX", options=", 'provider' = 'onnx'")
        self.save(onnx_model("g (float[N, 2] v) => (float[N, 2] y) { y = Relu(v) }"))
        self.assert_refused("the model takes v (2 real numbers), but is given 3 columns: a, b, c")
        self.assert_refused("takes real numbers, and the column 'EXPR$1' holds strings", inputs="a, 'b'")

    def test_files_that_are_no_models(self):
        self.assert_refused("No such file")
        for model, why in [
            (b"", "it is empty"),
            (b"\x80\x04K\x01.", "it is a Python pickle"),
            (times(2)[:-9], "it is damaged"),
            (self.booster.save_raw("ubj")[:-100], "it is damaged"),
            (b'{"a": 1}', "it has no XGBoost version"),
        ]:
            self.save(model)
            self.assert_refused(why)

    def test_what_xgboost_would_take_without_a_word(self):
        model = json.loads(self.booster.save_raw("json"))
        self.save(json.dumps({**model, "version": [3, 9, 0]}).encode())
        self.assert_refused("it was saved by XGBoost 3.9, but the installed library is 3.2")
        model["learner"]["gradient_booster"]["model"]["trees"][1]["left_children"][0] = 1000
        self.save(json.dumps(model).encode())
        self.assert_refused("the nodes of tree 1 are inconsistent")

    def test_a_library_is_looked_for_in_a_virtual_environment(self):
        self.save_booster(self.booster)
        self.environment["WEIR_XGBOOST_LIBRARY"] = str(self.folder / "none.so")
        self.assert_refused("pip install xgboost-cpu")
        del self.environment["WEIR_XGBOOST_LIBRARY"]
        (self.folder / "venv/lib/python3.11").mkdir(parents=True)
        (self.folder / "venv/lib/python3.11/site-packages").symlink_to(SITE)
        self.environment["VIRTUAL_ENV"] = str(self.folder / "venv")
        self.assertEqual(len(self.scored(self.x, ABC, "label INT")["label"]), 50)

    def test_a_row_on_which_the_only_version_fails_ends_the_job(self):
        self.save(looks_up(5, 6))
        said = self.weir("sql", "-e", self.script(pandas.DataFrame({"x": [0, 1, 2]}), "x DOUBLE", "y DOUBLE"), status=1)
        self.assertRegex(said, r"version 1 \(model\) fails: ONNX Runtime .*idx=2")


class Cpp(ModelTest):
    def test_the_steps_of_versions(self):
        for number in range(1, 6):
            (self.folder / f"{number}.onnx").write_bytes(times(number, ballast=1_200_000))
        for number in (1, 100):
            whole = (
                f"g (double[N] x) => (int64[N] y) {{ f = Constant <value = int64 {{{number}}}> () i = Cast <to = 7> (x) y = Mul(i, f) }}"
            )
            (self.folder / f"whole{number}.onnx").write_bytes(onnx_model(whole))
        (self.folder / "short.onnx").write_bytes(looks_up(7, 8))
        x = self.x.to_numpy(np.float32)
        model = library("sklearn.tree").DecisionTreeClassifier(max_depth=1).fit(x, np.where(x[:, 2] > 0, "up", "down"))
        (self.folder / "sign.onnx").write_bytes(skl2onnx.to_onnx(model, x).SerializeToString())
        program = Path(WEIR).with_name("model_steps")
        done = subprocess.run(
            [program], cwd=self.folder, env=self.environment, timeout=SECONDS, check=False, capture_output=True, text=True
        )
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


if __name__ == "__main__":
    unittest.main()
