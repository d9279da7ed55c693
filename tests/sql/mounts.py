"""For tests that fill a disk, and so need a small one."""

import os
import shutil
import subprocess
import sys


def enter_mount_namespace():
    """Starts this program anew with mounts of its own, which end with it. Returns whether it may mount."""
    if os.environ.get("WEIR_OWN_MOUNTS"):
        return True
    unshare = ["unshare", "--mount", *([] if os.geteuid() == 0 else ["--map-root-user"])]
    probe = [*unshare, "mount", "-t", "tmpfs", "none", "/mnt"]
    if not shutil.which("unshare") or subprocess.run(probe, capture_output=True, check=False).returncode != 0:
        return False
    os.execvpe("unshare", [*unshare, *sys.orig_argv], {**os.environ, "WEIR_OWN_MOUNTS": "1"})
