"""What the release check consists of. The parts upgrade and long share one optimized build with the Debian packages."""

import hashlib
import os
import re
import shlex
import subprocess
from dataclasses import replace
from pathlib import Path

from .check_runner import Part

ROOT = Path(__file__).resolve().parents[2]
CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "weir/release-check"
TRY_PACKAGES = "deploy/releasing/try-packages"
PREVIOUS_RELEASE = "64b8da2b9133d3d0b0b53218906c254e6da77f49"  # 0.21.0; change it after each release


def source_version() -> str:
    """A digest of the tracked files, with their uncommitted changes. Rewriting the history does not change it."""
    outputs = [subprocess.check_output(["git", *words], cwd=ROOT) for words in (["rev-parse", "HEAD^{tree}"], ["diff", "HEAD"])]
    return hashlib.sha256(b"".join(outputs)).hexdigest()[:16]


def with_previous_release(part: Part) -> Part:
    """Builds it in the quick profile, unless WEIR_PREVIOUS names its binary already."""
    if given := os.environ.get("WEIR_PREVIOUS"):
        return replace(part, prepare=('"$WEIR_PREVIOUS" version',), environment={"WEIR_PREVIOUS": os.path.abspath(given)})
    folder = CACHE / PREVIOUS_RELEASE
    quoted = shlex.quote(str(folder))
    prepare = (
        f"mkdir -p {quoted} && git archive {PREVIOUS_RELEASE} | tar -x -C {quoted}",  # with the commit's time, so a build stays up to date
        f"cd {quoted} && bash deploy/setup package && bash deploy/build --quick --without-tests weir monitoring_bundle flights_bundle",
    )
    return replace(part, prepare=prepare, environment={"WEIR_PREVIOUS": str(folder / "build-quick/bin/weir")})


def parts() -> list[Part]:
    skips = tuple(line for line in (ROOT / "tests/skips/expected.txt").read_text().splitlines() if line and not line.startswith("#"))
    sanitizer_skips = (*skips, "a sanitizer .*", "it is disabled in this build or on this processor")
    upgrades = {f"sql/{file.stem}" for file in ROOT.glob("tests/**/*.py") if re.search("PREVIOUS|previous_release", file.read_text())}
    long_set = with_previous_release(Part("", "", tests="deploy/test --release --long", expected_skips=skips))
    demos = [f"deploy/demo{option}" for option in (" --sql", "", " --cluster", " --live", " --kafka", " --changes")]
    roots = shlex.quote(str(CACHE))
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
            commands=(f"{TRY_PACKAGES} --debs {roots}", f"{TRY_PACKAGES} {roots}"),
        ),
    ]
