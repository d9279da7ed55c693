"""Learners and models from Python. tests/sql holds their results beside River's and the libraries' own."""

import dataclasses
import datetime
import pathlib
import random
import sys

import pytest

import weir

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "sql"))
from model_libraries import LIBRARIES, library, times  # noqa: E402

START = datetime.datetime(2025, 5, 6)
FEATURES = {"features": ["a", "b"]}


def stream(count=1500):
    chance = random.Random(1)
    rows = [(i, START + datetime.timedelta(seconds=i // 9), chance.random(), chance.random(), i % 5, i * i % 11) for i in range(count)]
    return weir.from_rows(rows, id=int, at=weir.Time, a=float, b=float, user=int, item=int).event_time("at")


@pytest.mark.parametrize(
    "learner",
    [
        weir.LinearRegression(**FEATURES, label=weir.col.a * 2),
        weir.LogisticRegression(**FEATURES, label=weir.col.a > 0.5),
        weir.HoeffdingTree(**FEATURES, label=weir.col.a > 0.5),
        weir.KMeans(**FEATURES),
        weir.HalfSpaceTrees(**FEATURES),
        weir.HalfSpaceTrees(**FEATURES, ranges=[(0, 1), (-0.5, 1)]),
        weir.Adwin(features=["a"]),
        weir.MatrixFactorization(users="user", items="item"),
        weir.StandardScaler(**FEATURES),
    ],
    ids=lambda learner: type(learner).__name__,
)
def test_a_learner_has_the_defaults_of_the_engine(learner):
    defaults = {field.name: field.default for field in dataclasses.fields(learner)}
    told = {name: value for name, value in learner._arguments().items() if value != defaults[name] or isinstance(value, list)}
    rows = stream()
    learned = rows.learn("learner", learner)
    assert set(learner._ADDS.split()) - {"recommended"} == learned.columns.keys() - rows.columns.keys()
    assert learned.collect() == rows.apply(learner._FUNCTION, **told).collect()


def test_learners_in_order_give_the_same_at_any_parallelism():
    learned = stream().key_by("user").learn("high", weir.LogisticRegression(**FEATURES, label=weir.col.a > 0.5, rate=0.5), in_order=["id"])
    one, three = (sorted(learned.collect(parallelism=tasks), key=lambda row: row["id"]) for tasks in (1, 3))
    assert one == three
    assert sum(row["prediction"] == (row["a"] > 0.5) for row in one[-500:]) > 450


@pytest.fixture
def libraries(monkeypatch):
    for name, value in LIBRARIES.items():
        monkeypatch.setenv(name, value)


def test_a_model_predicts_what_its_library_does(libraries, tmp_path):
    rows = stream()
    frame = rows.to_pandas()
    trained = library("xgboost").XGBClassifier(n_estimators=5).fit(frame[["a", "b"]], frame.a > frame.b)
    trained.save_model(tmp_path / "it's.ubj")
    model = weir.Model("m", tmp_path / "it's.ubj", inputs={"a": float, "b": float}, outputs={"label": bool, "probabilities": list[float]})
    scored = rows.predict(model).collect(parallelism=1)
    assert [row["probabilities"][1] for row in scored] == pytest.approx(trained.predict_proba(frame[["a", "b"]])[:, 1], abs=1e-6)
    with pytest.raises(weir.JobFailed, match="it's.ubj. is refused"):
        rows.predict(weir.Model("m", tmp_path / "it's.ubj", outputs={"label": bool}), "a").collect()


def test_a_stream_brings_a_version_of_a_model(libraries, tmp_path):
    (tmp_path / "1.onnx").write_bytes(times(1))
    model = weir.Model("times", tmp_path / "{version}.onnx", inputs={"x": float}, outputs={"y": float}, version_column="made_by")
    endless = weir.source("endless", weir.Table({"connector": "datagen", "fields.x.min": 1, "fields.x.max": 9}, x=int))
    for row in endless.predict(model, versions=weir.from_rows([{"version": "3", "model": times(3)}])).rows():
        assert row["y"] == row["x"] * int(row["made_by"])
        if row["made_by"] == "3":
            break


def test_no_column_is_replaced_or_renamed_without_a_word():
    rows = weir.from_rows([{"distance": 1.0, "label": 1}])
    with pytest.raises(weir.PipelineError, match="adds a column 'distance'"):
        rows.learn("clusters", weir.KMeans(features=rows.to_pandas().columns))
    with pytest.raises(weir.PipelineError, match="adds a column 'label'"):
        rows.predict(weir.Model("m", "m.onnx", outputs={"label": int}), ["distance"])


def test_a_class_is_not_taken_for_probabilities(libraries, tmp_path):
    library("xgboost").XGBClassifier(objective="multi:softmax", n_estimators=1).fit([[0], [1], [2]], [0, 1, 2]).save_model(
        tmp_path / "m.ubj"
    )
    with pytest.raises(weir.JobFailed, match="no output for the column 'probabilities'"):
        stream(1).predict(weir.Model("m", tmp_path / "m.ubj", outputs={"probabilities": list[float]}), ["a"]).collect()
