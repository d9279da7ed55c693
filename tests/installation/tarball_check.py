#!/usr/bin/env python3
"""The tarball runs jobs on a system that has only glibc 2.28, time zones, and certificates at the path of one distribution.

deploy/releasing/try-packages runs this as root, with the extracted binary in WEIR and the environment of deploy/conda in WEIR_CONDA.
"""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import WEIR
from servers import Database
from tls_jobs import TlsJobs

CONDA = Path(os.environ["WEIR_CONDA"])
RED_HAT = "etc/pki/tls/certs/ca-bundle.crt"
OTHERS = (
    "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "etc/ssl/certs/ca-certificates.crt",
    "etc/ssl/ca-bundle.pem",
    "etc/ssl/cert.pem",
)


class Tarball(TlsJobs, unittest.TestCase):
    weir = "/opt/bin/weir"

    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory(dir="/var/tmp")))
        cls.root.chmod(0o755)
        for name in ("dev", "proc", "tmp"):
            (cls.root / name).mkdir()
        (cls.root / "tmp").chmod(0o1777)
        shutil.copytree(CONDA / "x86_64-conda-linux-gnu/sysroot/lib64", cls.root / "lib64", symlinks=True)
        shutil.copytree(CONDA / "share/zoneinfo", cls.root / "usr/share/zoneinfo")
        shutil.copytree(Path(WEIR).parents[1], cls.root / "opt")

    def trust(self, pem, path=RED_HAT):
        shutil.rmtree(self.root / "etc", ignore_errors=True)
        (self.root / path).parent.mkdir(parents=True)
        (self.root / path).write_text(pem)

    def test_the_system_has_the_oldest_supported_glibc(self):
        self.assertIn("version 2.28", subprocess.check_output(["chroot", self.root, "/lib64/libc.so.6"], text=True))

    def test_postgresql(self):
        server = Database()
        server.run("CREATE TABLE t (n int); INSERT INTO t VALUES (7)")
        options = server.options("t").replace("/postgres'", "/postgres?sslmode=verify-full&sslrootcert=system'")
        self.assertEqual(
            self.rows_once_trusted(server.offer_tls(), f"CREATE TABLE t (n INT) WITH ({options}); SELECT * FROM t;"), ["+I[7]"]
        )

    def test_the_paths_of_other_distributions(self):
        certificate, script = self.web_script()
        for path in OTHERS:
            with self.subTest(path):
                self.trust(certificate.read_text(), path)
                self.assertEqual(self.rows(script), ["+I[7]"])

    def test_the_variables_of_openssl(self):
        certificate, script = self.web_script()
        self.trust(certificate.read_text(), "etc/own/authority.pem")
        subprocess.run(["openssl", "rehash", self.root / "etc/own"], check=True)
        self.assertEqual(self.rows(script, SSL_CERT_FILE="/etc/own/authority.pem"), ["+I[7]"])
        self.assertEqual(self.rows(script, SSL_CERT_DIR="/etc/own"), ["+I[7]"])

    def test_a_lake_table_is_written_and_read(self):
        script = """CREATE TABLE t (n INT) WITH ('connector' = 'delta', 'table-path' = '/tmp/t');
                    INSERT INTO t VALUES (7); SET 'execution.runtime-mode' = 'batch'; SELECT * FROM t;"""
        self.assertEqual(self.rows(script), ["+I[7]"])

    def libraries(self):
        found = list(self.root.glob("opt/lib/weir/lib*"))
        self.assertTrue(found)
        return found

    def test_no_library_reads_files_from_where_it_was_built(self):
        for library in self.libraries():
            self.assertIsNone(
                re.search(re.escape(bytes(CONDA)) + b"/(?!include|lib/gcc|share/weir/sources)", library.read_bytes()), library
            )

    def test_every_library_has_its_license(self):
        listed = (self.root / "opt/share/weir/licenses/README.md").read_text()
        for library in self.libraries():
            if not library.name.startswith(("libarrow", "libparquet")):
                [package] = re.findall(rf"(?m)^\| (\S+) .* {re.escape(library.name)}[, ]", listed)
                self.assertTrue(any((self.root / "opt/share/weir/licenses" / package).iterdir()), package)


if __name__ == "__main__":
    unittest.main()
