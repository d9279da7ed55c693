"""Models that were trained elsewhere. The engine scores them without Python, by the library of `onnxruntime` or `xgboost-cpu`.

    fraud = weir.Model("fraud", "models/fraud-{version}.ubj", outputs={"label": bool, "probabilities": list[float]})
    payments.predict(fraud, "amount", "distance").filter(weir.col.label)

While the job runs, `weir set JOB fraud-shadow=2` tries version 2 beside the one that serves, and `weir set JOB fraud-version=2` lets it
take over. The manual's page "Scoring with ONNX and XGBoost models" explains how columns are mapped and how versions work.
"""

import os
from collections.abc import Mapping
from typing import Any, Literal

from weir import _quoting
from weir._script import Definition
from weir.column_types import columns_of
from weir.connectors import Path


def _listed(columns: Mapping[str, Any]) -> list[str]:
    return [f"{_quoting.name(name)} {type_.sql}" for name, type_ in columns_of(columns).items()]


class Model:
    """A file of ONNX or XGBoost, which is read when the job starts. `{version}` in its path stands for a version's name.

    outputs           the columns that it adds
    inputs            the names and types under which the model sees the features; otherwise their own
    version           the one that the job begins with
    version_column    a further column, for the version that has scored the row
    nulls             "skip": a row with a None is not scored, as is usual for ONNX; "missing": the model sees NaN, as for XGBoost
    shadow_tolerance  up to which the real numbers of a shadow agree
    """

    def __init__(
        self,
        name: str,
        path: Path,
        *,
        outputs: Mapping[str, Any],
        inputs: Mapping[str, Any] | None = None,
        version: str | int | None = None,
        version_column: str | None = None,
        nulls: Literal["skip", "missing"] | None = None,
        shadow_tolerance: float | None = None,
    ) -> None:
        given = {"path": os.path.abspath(path), "version": version, "nulls": nulls, "shadow.tolerance": shadow_tolerance}
        options = ", ".join(f"'{key}' = {_quoting.text(str(value))}" for key, value in given.items() if value is not None)
        added = _listed(outputs) + ([f"{_quoting.name(version_column)} STRING METADATA FROM 'version'"] if version_column else [])
        taken = f" INPUT ({', '.join(_listed(inputs))})" if inputs else ""
        self.name = name
        self._inputs = list(inputs or ())
        self._adds = [*outputs, *([version_column] if version_column else [])]
        self._definition = Definition(name, f"CREATE MODEL {_quoting.name(name)}{taken} OUTPUT ({', '.join(added)}) WITH ({options})")
