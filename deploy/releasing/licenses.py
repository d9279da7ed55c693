"""Lists the code of other projects that a release contains, with the license texts of their Debian packages."""

import re
import shutil
from pathlib import Path

from releasing.libraries import output_of

# Headers and static libraries that are compiled into the engine.
COMPILED_IN = ("libcli11-dev", "libdragonbox-dev", "libtomlplusplus-dev", "libxxhash-dev", "nlohmann-json3-dev")
INTRODUCTION = """\
# Licenses

Weir is licensed under the Apache License 2.0; see `LICENSE`. This release also contains:

- Apache Arrow, under the Apache License 2.0. Its notices are in `lib/weir/arrow-licenses`.
- The Java libraries in `lib/weir/java`, which has their notices.
- The libraries below, from Debian's packages. `PACKAGE.txt` has the full terms of each, and `common-licenses` the texts that they cite.
  `apt-get source SOURCE=VERSION` downloads the source code. Only the search path of a shared library was changed, and you may replace it
  in `lib/weir`.

| Package | Source and version | Main license of the source | Files |
|---|---|---|---|
"""


def package_of(library: Path) -> str:
    # dpkg knows a file by only one of /lib and /usr/lib.
    return output_of("dpkg-query", "--search", "*" + str(library.resolve()).removeprefix("/usr")).partition(":")[0]


def main_license(terms: str) -> str:
    """Only copyright files in Debian's machine-readable format state one."""
    found = re.search(r"(?m)^Files:\s+\*\s*\n(?:.+\n)*?License: *(.+)", terms)
    return found[1] if found else "See its terms"


def write_licenses(folder: Path, own_license: Path, libraries: list[Path]) -> None:
    files = {package: ["compiled in"] for package in COMPILED_IN}
    for library in libraries:
        files.setdefault(package_of(library), []).append(library.name)
    shutil.copytree("/usr/share/common-licenses", folder / "common-licenses")
    shutil.copy(own_license, folder)
    rows = []
    for package, names in sorted(files.items()):
        terms = Path(shutil.copy(f"/usr/share/doc/{package}/copyright", folder / f"{package}.txt")).read_text(errors="replace")
        source = output_of("dpkg-query", "--show", "--showformat=${source:Package}=${source:Version}\n", package).split()[0]
        rows.append(f"| {package} | {source} | {main_license(terms)} | {', '.join(names)} |\n")
    (folder / "README.md").write_text(INTRODUCTION + "".join(rows))
