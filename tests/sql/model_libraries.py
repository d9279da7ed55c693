"""The libraries that train and run models, and models whose results are plain to see."""

import hashlib
import importlib
import json
import os
import sys

from wheels import installed

REQUIREMENTS = [
    "numpy==2.4.6",
    "onnx==1.24.0",
    "onnxruntime==1.32.0",
    "pandas==3.1.2",
    "river==0.27.0",
    "scikit-learn==1.9.1",
    "skl2onnx==1.20.0",
    "xgboost-cpu==3.2.0",
]
SITE = installed("models-" + hashlib.sha256(" ".join(REQUIREMENTS).encode()).hexdigest()[:12], REQUIREMENTS)
LIBRARIES = {"WEIR_ONNXRUNTIME_LIBRARY": str(SITE / "onnxruntime/capi"), "WEIR_XGBOOST_LIBRARY": str(SITE / "xgboost/lib")}


def library(module):
    """Imports a module, such as sklearn.svm."""
    os.environ.update(ORT_DISABLE_TELEMETRY="1", OMP_NUM_THREADS="1")
    if str(SITE) not in sys.path:
        sys.path.append(str(SITE))
    return importlib.import_module(module)


def onnx_model(text):
    """The bytes of a graph that is written in ONNX's own syntax."""
    return library("onnx.parser").parse_model('<ir_version: 8, opset_import: ["" : 17]>' + text).SerializeToString()


def times(factor, ballast=0):
    """y = factor * x, with so many bytes of documentation."""
    model = library("onnx").load_from_string(
        onnx_model(f"g (double[N] x) => (double[N] y) {{ f = Constant <value = double {{{factor}}}> () y = Mul(x, f) }}")
    )
    model.doc_string = "." * ballast
    return model.SerializeToString()


def looks_up(*values):
    """y = values[x], which fails for an x beyond them."""
    table = f"t = Constant <value = double[{len(values)}] {{{json.dumps(values)[1:-1]}}}> ()"
    return onnx_model(f"g (double[N] x) => (double[N] y) {{ {table} i = Cast <to = 7> (x) y = Gather(t, i) }}")
