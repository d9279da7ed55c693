"""Trains two models that tell whether a flight will leave more than 15 minutes late: train.py FLIGHTS FOLDER."""

# mypy: disable-error-code="import-not-found, import-untyped"

import sys
from pathlib import Path

import pandas as pd
from skl2onnx import to_onnx
from sklearn.compose import make_column_transformer
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, StandardScaler
from xgboost import XGBClassifier


def train(source: Path, folder: Path) -> None:
    """Writes trees.ubj and linear.onnx. Both know their inputs by name."""
    flights = pd.read_csv(source, parse_dates=["departure"])
    flights = flights[flights.departure.dt.month < 3]
    late = flights.delay_minutes > 15
    features = flights[["origin", "distance_miles"]].assign(hour_of_day=flights.departure.dt.hour)

    trees = XGBClassifier(n_estimators=40, max_depth=3, learning_rate=0.1, min_child_weight=20, enable_categorical=True)
    trees.fit(features.astype({"origin": "category"}), late).save_model(folder / "trees.ubj")

    features = features.astype({"origin": object, "distance_miles": "float32", "hour_of_day": "float32"})
    encoded = make_column_transformer(
        (OneHotEncoder(handle_unknown="ignore"), ["origin"]), (StandardScaler(), ["distance_miles", "hour_of_day"])
    )
    linear = make_pipeline(encoded, LogisticRegression(C=0.1)).fit(features, late)
    (folder / "linear.onnx").write_bytes(to_onnx(linear, features[:1]).SerializeToString())


if __name__ == "__main__":
    train(Path(sys.argv[1]), Path(sys.argv[2]))
