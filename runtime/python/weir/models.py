"""Pretrained models. The engine evaluates them without Python, using the native library of `onnxruntime` or `xgboost-cpu`.

    fraud = weir.Model("fraud", "models/fraud-{version}.ubj", outputs={"label": bool, "probabilities": list[float]})
    payments.predict(fraud, "amount", "distance").filter(weir.col.label)

While the job runs, `weir set JOB fraud-shadow=2` evaluates version 2 alongside the serving version, and `weir set JOB fraud-version=2`
switches to it. The manual's page "Scoring with ONNX and XGBoost models" explains how columns are mapped and how versions work.
"""

import os
from collections.abc import Mapping
from typing import Any, Literal
from urllib.parse import urlsplit

from weir._sql import quoting
from weir._sql.script import Definition
from weir.column_types import columns_of
from weir.connectors import Path


def _listed(columns: Mapping[str, Any]) -> list[str]:
    return [f"{quoting.name(name)} {type_.sql}" for name, type_ in columns_of(columns).items()]


class Model:
    """An ONNX or XGBoost model file, which is loaded when the job starts. `{version}` in its path stands for the name of a version.

    Its keyword arguments are:

        outputs           # the columns that the model adds
        inputs            # the names and types under which the model sees the features; by default their own
        version           # the version with which the job starts
        version_column    # an additional column for the version that scored the row
        nulls             # "skip": a row with a None is not scored (ONNX's default); "missing": the model sees NaN (XGBoost's)
        shadow_tolerance  # the difference up to which a shadow version's floating-point results count as equal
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
        options = ", ".join(f"'{key}' = {quoting.text(str(value))}" for key, value in given.items() if value is not None)
        added = _listed(outputs) + ([f"{quoting.name(version_column)} STRING METADATA FROM 'version'"] if version_column else [])
        taken = f" INPUT ({', '.join(_listed(inputs))})" if inputs else ""
        self.name = name
        self._inputs = list(inputs or ())
        self._adds = [*outputs, *([version_column] if version_column else [])]
        self._definition = Definition(name, f"CREATE MODEL {quoting.name(name)}{taken} OUTPUT ({', '.join(added)}) WITH ({options})")


class RemoteModel(Model):
    """A chat or embedding model on a server with OpenAI's API. It reads one string, and adds the column `output`.

    The endpoint ends with /chat/completions or /embeddings. `options` are those of SQL's provider openai, such as "system-prompt" and
    "api-key.from-environment".
    """

    def __init__(self, name: str, endpoint: str, model: str, *, output: str, options: Mapping[str, str | float] | None = None) -> None:
        given = {"provider": "openai", "endpoint": endpoint, "model": model, **(options or {})}
        listed = ", ".join(f"{quoting.text(key)} = {quoting.text(str(value))}" for key, value in given.items())
        type_ = "ARRAY<FLOAT>" if urlsplit(endpoint).path.rstrip("/").endswith("/embeddings") else "STRING"
        columns = f"INPUT (`text` STRING) OUTPUT ({quoting.name(output)} {type_})"
        self.name = name
        self._inputs = []
        self._adds = [output]
        self._definition = Definition(name, f"CREATE MODEL {quoting.name(name)} {columns} WITH ({listed})")
