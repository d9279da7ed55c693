"""A file sink whose path is below a mount point that /etc/fstab lists."""

import subprocess
import unittest

from harness import WeirTest
from mounts import enter_mount_namespace

WARNING = "but nothing is mounted there"


class MissingMount(WeirTest):
    may_mount = False

    def setUp(self):
        super().setUp()
        if not self.may_mount:
            self.skipTest("nothing may be mounted here")
        self.disk = self.folder / "disk"
        self.disk.mkdir()
        changes = self.folder / "etc"  # an overlay, since a minimal system has no /etc/fstab to mount over
        changes.mkdir()
        (changes / "fstab").write_text(f"none {self.disk} tmpfs defaults 0 0\n")
        self.mount("/etc", "-t", "overlay", "-o", f"lowerdir={changes}:/etc")

    def mount(self, point, *options):
        if subprocess.run(["mount", *options, "none", point], capture_output=True, check=False).returncode != 0:
            self.skipTest("nothing may be mounted here")
        self.addCleanup(subprocess.run, ["umount", "--lazy", point], check=True)

    def write_rows(self):
        """Returns what the job printed."""
        (self.folder / "job.sql").write_text("""
            CREATE TABLE t (n INT) WITH ('connector' = 'filesystem', 'path' = 'disk/rows', 'format' = 'csv');
            INSERT INTO t VALUES (1), (2)""")
        printed = self.weir("sql", "job.sql", "--parallelism", "2")
        self.assertEqual(sorted(line for file in self.disk.glob("rows/[!._]*") for line in file.read_text().split()), ["1", "2"])
        return printed

    def test_the_job_warns_once_if_the_file_system_is_not_mounted(self):
        self.assertEqual(self.write_rows().count(f"/etc/fstab lists {self.disk}/, {WARNING}"), 1)

    def test_the_job_does_not_warn_if_it_is_mounted(self):
        self.mount(self.disk, "-t", "tmpfs")
        self.assertNotIn(WARNING, self.write_rows())


if __name__ == "__main__":
    MissingMount.may_mount = enter_mount_namespace()
    unittest.main()
