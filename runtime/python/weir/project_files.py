"""The data files of a job. `weir submit` ships them with the job's code."""

import os
import pathlib
import sys

_job_folder: str | None = None  # set in a process that packs or runs the functions
_copy_prefix = ""  # set on a node; see _shipping/project_copy.py


def project_file(path: str | os.PathLike[str]) -> pathlib.Path:
    """Returns the location of a file or a directory, given its path relative to the job's file. On a cluster, that is a read-only copy.

    Call it in the function that reads the file, or in an imported module, as in `sqlite3.connect(weir.project_file("data/towns.db"))`.
    """
    folder = _job_folder or os.path.dirname(getattr(sys.modules["__main__"], "__file__", ""))
    return pathlib.Path(_copy_prefix + os.path.abspath(os.path.join(folder, path)))
