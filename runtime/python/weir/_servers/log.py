"""Writes the host's own log records. runtime/base/log_mark.hpp describes the mark that tells a node their level."""

import os
import sys


def warn(text: str) -> None:
    sys.stderr.write(f"{os.environ.get('WEIR_WARNING_MARK', '')}weir: warning: {text}\n")
