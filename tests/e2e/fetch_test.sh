#!/usr/bin/env bash
# A project of three files fetches Weir from git, as the manual says, here from a clone on this machine: it gets neither tests
# nor examples. To build it is to build Weir anew, so only the long set (WEIR_TEST_LONG) does that, and runs it.
set -euo pipefail
source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

fail() {
  echo "error: $*"
  exit 1
}

# What lies here, committed or not, as a repository of its own.
git init --quiet --bare --initial-branch=main "$scratch/weir.git"
repository=(git --git-dir="$scratch/weir.git" --work-tree="$source" -c user.name=test -c user.email=test@localhost)
"${repository[@]}" add --all
"${repository[@]}" commit --quiet --message=all

mkdir "$scratch/first" && cd "$scratch/first"
awk '$0 == "```cmake" { on = 1; next } on && /^```/ { exit } on' "$source/deploy/manual/operations/install.md" |
  sed -E "s,GIT_REPOSITORY [^ ]+,GIT_REPOSITORY file://$scratch/weir.git," >CMakeLists.txt
cp "$source/examples/cpu_average.cpp" .
printf 'host,cpu,at\na,0.5,2024-01-01T00:00:00Z\na,0.7,2024-01-01T00:01:00Z\nb,0.1,2024-01-01T00:02:00Z\n' >readings.csv
[[ $(ls | wc -l) == 3 ]] || fail "the project has other files than three"

cmake -B build -G Ninja >cmake.log 2>&1 || { cat cmake.log; exit 1; }
ninja -C build -t targets all >targets.txt
grep -q '^cpu_average: ' targets.txt || fail "the project does not build its job"
! grep -E 'weir-src/(tests|examples)/|^(unit|flights):' targets.txt || fail "the project builds Weir's tests or examples"

[[ -n ${WEIR_TEST_LONG:-} ]] || exit 0
cmake --build build --target cpu_average >build.log || { cat build.log; exit 1; }
find build -name cpu_average -type f -exec {} --input readings.csv \; >rows.txt
cat rows.txt
[[ $(grep -c '\b[ab]\b' rows.txt) == 11 ]] || fail "the job's rows are wrong"
