"""What the release check consists of. The parts upgrade and long share one optimized build with the Debian packages.

A command is also the name of its result, so it takes the paths of this machine from its environment.
"""

import hashlib
import os
import re
import subprocess
from dataclasses import replace
from pathlib import Path

from .check_results import Version
from .check_runner import Part

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "weir/release-check"
TRY_PACKAGES = "deploy/releasing/try-packages"
PREVIOUS_RELEASE = "64b8da2b9133d3d0b0b53218906c254e6da77f49"  # 0.21.0; change it after each release
RESULTS = ".ci/release-check"
OUTSIDE_PRODUCT = ("tests", ".ci", "*.md", "deploy/bare", "deploy/release-check", "deploy/releasing/check_*", TRY_PACKAGES)


def digest_of(root: Path, *pathspecs: str) -> str:
    """A digest of these tracked files as they are in the work tree, so that neither a commit nor a rewritten history changes it."""
    names = subprocess.check_output(["git", "ls-files", "-z", "--", *pathspecs], cwd=root, text=True).split("\0")
    digest = hashlib.sha256()
    for name in names:
        if (root / name).is_file():
            digest.update(name.encode() + hashlib.sha256((root / name).read_bytes()).digest())
    return digest.hexdigest()[:8]


def source_version(root: Path) -> Version:
    return Version(
        product=digest_of(root, ".", *(f":!{path}" for path in OUTSIDE_PRODUCT)),
        rest=digest_of(root, *OUTSIDE_PRODUCT, f":!{RESULTS}"),
    )


def with_previous_release(part: Part) -> Part:
    """Builds it in the quick profile, unless WEIR_PREVIOUS names its binary already."""
    if given := os.environ.get("WEIR_PREVIOUS"):
        return replace(part, prepare=('"$WEIR_PREVIOUS" version',), environment={"WEIR_PREVIOUS": os.path.abspath(given)})
    folder = CACHE / PREVIOUS_RELEASE
    quoted = f'"$CACHE/{PREVIOUS_RELEASE}"'
    prepare = (
        f"mkdir -p {quoted} && git archive {PREVIOUS_RELEASE} | tar -x -C {quoted}",  # with the commit's time, so a build stays up to date
        f"cd {quoted} && bash deploy/setup package && bash deploy/build --quick --without-tests weir monitoring_bundle flights_bundle",
    )
    return replace(part, prepare=prepare, environment={"CACHE": str(CACHE), "WEIR_PREVIOUS": str(folder / "build-quick/bin/weir")})


def parts() -> list[Part]:
    skips = tuple(line for line in (ROOT / "tests/skips/expected.txt").read_text().splitlines() if line and not line.startswith("#"))
    sanitizer_skips = (*skips, "a sanitizer .*", "it is disabled in this build or on this processor")
    upgrades = {f"sql/{file.stem}" for file in ROOT.glob("tests/**/*.py") if re.search("PREVIOUS|previous_release", file.read_text())}
    long_set = with_previous_release(Part("", "", tests="deploy/test --release --long", expected_skips=skips))
    demos = [f"deploy/demo{option}" for option in (" --sql", "", " --cluster", " --live", " --kafka", " --changes")]
    return [
        replace(
            long_set,
            name="upgrade",
            description="rolling upgrades and restores from a build of the previous release",
            has_test=lambda name: name in upgrades,
        ),
        replace(long_set, name="long", description="the rest of the long set, fully optimized", has_test=lambda name: name not in upgrades),
        Part("address", "the fast set under ASan and UBSan", tests="deploy/test --sanitize address", expected_skips=sanitizer_skips),
        Part(
            "thread",
            "the actors, the scheduler and the stores under TSan",
            tests="deploy/test --sanitize thread",
            has_test=re.compile("unit/(actors|consensus|state)/|embedding/").match,
            expected_skips=sanitizer_skips,
        ),
        Part(
            "debian",
            "the demos and the fast set of the newest commit on a minimal Debian 13",
            commands=(*demos, "deploy/setup compile && deploy/build --quick"),  # deploy/bare fails if the compiler warns
            tests="deploy/test",
            expected_skips=(*skips, "there is no micromamba.*"),
            shell=("deploy/bare", "--suite", "trixie", "--root", str(CACHE / "trixie-build")),
        ),
        Part(
            "arm64",
            "the unit tests of the newest commit, cross-compiled for arm64 and run under QEMU",
            tests="deploy/releasing/test-arm64",
            expected_skips=(*skips, "QEMU .*"),
            shell=("deploy/bare", "--suite", "trixie", "--root", str(CACHE / "trixie-arm64")),
        ),
        Part(
            "packages",
            "the Debian packages, the wheel and the tarball, installed on minimal systems",
            prepare=("deploy/package", "deploy/release"),
            commands=(f'{TRY_PACKAGES} --debs "$CACHE"', f'{TRY_PACKAGES} "$CACHE"'),
            environment={"CACHE": str(CACHE)},
        ),
    ]
