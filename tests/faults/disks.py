"""A node's own file system, which can be slow, hung or full."""

import os
import struct
import subprocess
from pathlib import Path

SIZE = "2g"


def build_shim(folder):
    shim = folder / "slow_disk.so"
    subprocess.run(["cc", "-shared", "-fPIC", "-o", shim, Path(__file__).with_name("slow_disk.c")], check=True)
    return shim


class Disk:
    def __init__(self, path):
        self.path = path
        self.control = path / "delay"  # see slow_disk.c
        path.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={SIZE}", "none", path], check=True)
        self.control.write_bytes(bytes(4))

    def slow_down(self, sync_ms):
        with self.control.open("r+b") as control:
            control.write(struct.pack("i", sync_ms))

    def hang(self):
        self.slow_down(-1)

    def resize(self, size):
        subprocess.run(["mount", "-o", f"remount,size={size}", self.path], check=True)

    def fill(self):
        usage = os.statvfs(self.path)
        self.resize((usage.f_blocks - usage.f_bfree) * usage.f_frsize + (16 << 20))  # a size below the current use would be refused
        with (self.path / "ballast").open("ab") as ballast:
            subprocess.run(["cat", "/dev/zero"], stdout=ballast, stderr=subprocess.DEVNULL, check=False)

    def repair(self):
        self.slow_down(0)
        (self.path / "ballast").unlink(missing_ok=True)
        self.resize(SIZE)

    def close(self):
        subprocess.run(["umount", "--lazy", self.path], check=True)
