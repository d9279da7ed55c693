"""Online learners. A learner predicts each row and then learns from it. It is part of the state, so it survives failures and upgrades.

    learner = weir.LogisticRegression(features=["distance", "origin"], label=weir.col.delay > 15)
    flights.learn("lateness", learner, in_order=True)

Features and labels are column names or expressions. A row whose label is None is only predicted, and a feature that is None is ignored.
The dashboard shows each learner's accuracy or error. The manual's page "Online learning" describes the rules and the limits.
"""

import dataclasses
from collections.abc import Sequence
from typing import Any, ClassVar

from weir.expressions import Value

_COLUMNS = ("features", "label", "users", "items")


@dataclasses.dataclass(frozen=True, kw_only=True)
class Learner:
    """The base class of the learners that Stream.learn accepts."""

    _FUNCTION: ClassVar[str]
    _ADDS: ClassVar[str]  # the names of columns

    def _arguments(self) -> dict[str, Any]:
        given = {name: value for name, value in vars(self).items() if value is not None}
        return given | {name: [each] if isinstance(each, Value) else list(each) for name, each in given.items() if name in _COLUMNS}


@dataclasses.dataclass(frozen=True, kw_only=True)
class _Regression(Learner):
    """The parameters of LinearRegression and LogisticRegression."""

    features: Sequence[Value]
    label: Value
    rate: float = 0.01
    intercept_rate: float = 0.01
    l2: float = 0
    scale: bool = True
    max_categories: int = 100_000


class LinearRegression(_Regression):
    """Adds the `prediction` of a number. String features are categorical."""

    _FUNCTION = "LINEAR_REGRESSION"
    _ADDS = "prediction"


class LogisticRegression(_Regression):
    """Adds the `prediction` of a label that is a bool, or 0 or 1, and the `probability` of True. String features are categorical."""

    _FUNCTION = "LOGISTIC_REGRESSION"
    _ADDS = "prediction probability"


@dataclasses.dataclass(frozen=True, kw_only=True)
class HoeffdingTree(Learner):
    """Adds the `prediction` of a class, its `probability`, and a dict of all `probabilities`."""

    _FUNCTION = "HOEFFDING_TREE"
    _ADDS = "prediction probability probabilities"
    features: Sequence[Value]
    label: Value
    grace_period: int = 200
    delta: float = 1e-7
    tau: float = 0.05
    max_share_to_split: float = 0.99
    max_depth: int = 100
    max_nodes: int = 10_000
    restart_on_drift: bool = False


@dataclasses.dataclass(frozen=True, kw_only=True)
class KMeans(Learner):
    """Adds the nearest `cluster`, counted from 0, and the `distance` to it."""

    _FUNCTION = "K_MEANS"
    _ADDS = "cluster distance"
    features: Sequence[Value]
    clusters: int = 5
    rate: float = 0.05
    scale: bool = True
    seed: int = 0


@dataclasses.dataclass(frozen=True, kw_only=True)
class HalfSpaceTrees(Learner):
    """Adds an anomaly `score` from 0 to 1, which is None until the first window is full. Without `ranges`, the ranges are measured."""

    _FUNCTION = "HALF_SPACE_TREES"
    _ADDS = "score"
    features: Sequence[Value]
    trees: int = 10
    height: int = 8
    window_size: int = 250
    ranges: Sequence[tuple[float, float]] | None = None
    seed: int = 0


@dataclasses.dataclass(frozen=True, kw_only=True)
class Adwin(Learner):
    """Monitors one number. Adds whether its mean has just had a `drift`, and the `window_mean` and `window_width` since the last drift."""

    _FUNCTION = "ADWIN"
    _ADDS = "drift window_mean window_width"
    features: Sequence[Value]
    delta: float = 0.002
    clock: int = 32


@dataclasses.dataclass(frozen=True, kw_only=True)
class MatrixFactorization(Learner):
    """Adds the `prediction` of a rating, and with `top_n` a list of `recommended` items.

    Without a label, each row counts as a click, and `negatives` defaults to 3.
    """

    _FUNCTION = "MATRIX_FACTORIZATION"
    _ADDS = "prediction recommended"
    users: Value
    items: Value
    label: Value | None = None
    factors: int = 10
    rate: float = 0.01
    l2: float = 0
    negatives: int | None = None
    top_n: int = 0
    skip_seen: int = 20
    max_users: int = 100_000
    max_items: int = 100_000
    seed: int = 0


@dataclasses.dataclass(frozen=True, kw_only=True)
class StandardScaler(Learner):
    """Adds the list `scaled`, which contains the features scaled to mean 0 and standard deviation 1."""

    _FUNCTION = "STANDARD_SCALER"
    _ADDS = "scaled"
    features: Sequence[Value]
