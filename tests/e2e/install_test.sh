#!/usr/bin/env bash
# Does what the manual tells a newcomer: installs Weir to a fresh prefix, writes the first pipeline as it stands there, builds
# it outside the tree and runs it. Then makes the mistakes that newcomers make, each of which must be told in one line.
# The fast set compiles only that pipeline and two mistakes; the long set (WEIR_TEST_LONG) compiles all programs and mistakes.
# usage: install_test.sh BUILD_DIRECTORY
set -euo pipefail
build=$1
source=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
long=${WEIR_TEST_LONG:-}

fail() {
  echo "error: $*"
  exit 1
}

# block LANGUAGE [PAGE [NUMBER]]: the first block of the language, or that of the number, in the page on C++ jobs or another.
block() { awk -v fence='```'"$1" -v number="${3:-1}" '$0 == fence { on = ++seen == number; next } on && /^```/ { exit } on' "$source/${2:-deploy/manual/cpp/jobs.md}"; }

cmake --install "$build" --prefix "$scratch/prefix" >"$scratch/install.log" || { cat "$scratch/install.log"; exit 1; }
# A link would lead back into the source tree and hide a header that was not installed.
! find "$scratch/prefix" -type l | grep . || fail "the links above were installed instead of files"

block cpp >"$scratch/snippet.cpp"
tail -n +2 "$source/examples/cpu_average.cpp" | diff - "$scratch/snippet.cpp" ||
  fail "the manual's first pipeline is not that of examples/cpu_average.cpp"

mkdir "$scratch/first" && cd "$scratch/first"
block cmake >CMakeLists.txt
cp "$scratch/snippet.cpp" cpu_average.cpp
printf 'host,cpu,at\na,0.5,2024-01-01T00:00:00Z\na,0.7,2024-01-01T00:01:00Z\nb,0.1,2024-01-01T00:02:00Z\n' >readings.csv
cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Debug -DCMAKE_CXX_FLAGS_DEBUG="${long:+-g}" \
  -DCMAKE_PREFIX_PATH="$scratch/prefix" >cmake.log || { cat cmake.log; exit 1; }
grep -q "^Weir_DIR:PATH=$scratch/prefix/" build/CMakeCache.txt || fail "the project found another Weir than the one just installed"
cmake --build build >build.log || { cat build.log; exit 1; }
build/cpu_average --help >/dev/null
build/cpu_average --input readings.csv >rows.txt
cat rows.txt
# a has windows that end at 00:01 to 00:06, b at 00:03 to 00:07; only those that end after 00:01 have both of a's readings.
[[ $(grep -c '\ba\b' rows.txt) == 6 && $(grep -c '\bb\b' rows.txt) == 5 ]] || fail "the first pipeline's rows are wrong"
[[ $(grep '\ba\b' rows.txt | grep -c '0\.6') == 4 ]] || fail "the means are wrong"

# The same job as a bundle, which the installed binary reads.
"$scratch/prefix/bin/weir" worker --describe build/lib/jobs/cpu_average.so --set input=readings.csv --parallelism 2 >described.json ||
  fail "the installed weir does not read the bundle"
python3 -c 'import json; job = json.load(open("described.json")); assert job["name"] == "cpu_average" and job["tasks"] > 2, job' ||
  fail "the installed weir describes the bundle wrongly"
! ldd build/cpu_average | grep -E 'libcrypto|libssl|httplib|tomlplusplus' || fail "a job's program is linked with what only weir uses"

touch empty.cpp  # the job is compiled already
echo 'weir_add_job(changeable empty.cpp $<TARGET_OBJECTS:cpu_average> ADMIN)' >>CMakeLists.txt
cmake --build build --target changeable >changeable.log || { cat changeable.log; exit 1; }
[[ $(build/changeable --help) == *--admin* ]] || fail "a program that asks for ADMIN has no --admin"

# Weir and its SQL inside a plugin, which a host loads with local symbols. The long set compiles it, a bundle and functions with clang.
mkdir plugin
cp "$source"/tests/bridge/plugin/* "$source/examples/sql_bridge/price_functions.cpp" cpu_average.cpp plugin
{ cmake -S plugin -B plugin/build -G Ninja -DCMAKE_BUILD_TYPE=None -DCMAKE_PREFIX_PATH="$scratch/prefix" ${long:+-DCMAKE_CXX_COMPILER=clang++-19} &&
  cmake --build plugin/build --target plugin ${long:+all}; } >plugin.log || { cat plugin.log; exit 1; }
! ldd plugin/build/libplugin.so | grep tcmalloc || fail "an embedded Weir replaces the allocator of its host"
python3 -c 'import ctypes; ctypes.CDLL("plugin/build/libplugin.so").write_numbers()'
[[ $("$scratch/prefix/bin/weir" sql --quiet --parallelism 1 -e "CREATE TABLE t (n INT) WITH ('connector' = 'filesystem', 'path' = 'numbers', 'format' = 'avro');
  SELECT * FROM t") == '+I[42]' ]] || fail "the plugin has not written its row through a module"
if [[ $long ]]; then
  plugin/build/cpu_average --input readings.csv | sort | diff - <(sort rows.txt) || fail "clang's program gives other rows"
  "$scratch/prefix/bin/weir" worker --describe plugin/build/lib/jobs/cpu_average.so --set input=x >/dev/null || fail "clang's bundle is refused"
  [[ $("$scratch/prefix/bin/weir" sql --quiet --parallelism 1 -e "CREATE FUNCTION net AS 'net' LANGUAGE CPP
    USING ARTIFACT 'plugin/build/lib/functions/price_functions.so'; SELECT net(5, 0.25)") == '+I[4.0]' ]] || fail "clang's function is wrong"
fi

# A program with an actor of its own, built as the page says.
if [[ $long ]]; then
  cp "$source/examples/admin/steering.cpp" .
  block cmake deploy/manual/operations/admin-api.md >>CMakeLists.txt
  cmake --build build --target steering >steering.log || { cat steering.log; exit 1; }
  [[ $(build/steering 4) == *"outcome of change 1: done" ]] || fail "the example's actor does not rescale its job"
fi

# The job that is given other code, and all that is said to a cluster. Where no node runs, whatever makes sense ends with 3.
if [[ $long ]]; then
  cp "$source/examples/monitoring.cpp" .
  echo 'weir_add_job(monitoring monitoring.cpp)' >>CMakeLists.txt
  cmake --build build --target monitoring_bundle >monitoring.log || { cat monitoring.log; exit 1; }
else
  cp build/lib/jobs/{cpu_average,monitoring}.so  # only a node would look into it
fi
block sql deploy/manual/operations/cluster.md >clicks.sql
commands=$(sed 's/ *#.*//' "$source"/deploy/manual/operations/{cluster,savepoints}.md | tr ';' '\n' | sed 's/^ *//' | grep -E '^weir (submit|savepoint|stop|nodes|jobs|job|logs|checkpoints)\b')
[[ $(wc -l <<<"$commands") -ge 9 ]] || fail "the pages say less to a cluster than they did: $commands"
while read -r command; do
  status=0
  (PATH="$scratch/prefix/bin:$PATH" WEIR_NODE=127.0.0.1:1 eval "$command") >said.txt 2>&1 </dev/null || status=$?
  [[ $status == 3 ]] || { cat said.txt; fail "'$command' ends with $status"; }
done <<<"$commands"

# The tests of a pipeline, which are examples too.
number=0
for test in testing harness; do
  block cpp deploy/manual/cpp/testing.md $((++number)) >"$test.cpp"
  tail -n +2 "$source/examples/$test.cpp" | diff - "$test.cpp" || fail "test $number in deploy/manual/cpp/testing.md is not examples/$test.cpp"
  [[ $long ]] || continue
  echo "weir_add_job($test $test.cpp)" >>CMakeLists.txt
  cmake --build build --target "$test" >testing.log || { cat testing.log; exit 1; }
  [[ $("build/$test") == passed ]] || fail "the test $test does not pass"
done

# Most of the time that a mistake takes would go to parsing Weir's headers.
if [[ $long ]]; then
  mkdir -p precompiled/weir
  echo '#include <weir/weir.hpp>' >weir.hpp
  g++ -std=c++20 -I"$scratch/prefix/include" weir.hpp -o precompiled/weir/weir.hpp.gch
fi

# mistake TEXT WITH MESSAGE [STRUCTS]: in the program, TEXT is replaced, and STRUCTS come before the job; then the one error that
# the compiler prints is MESSAGE, with few lines around it.
mistake() {
  python3 - "$1" "$2" "${4:-}" <<'END'
import pathlib, sys
right, wrong, structs = sys.argv[1:]
text = pathlib.Path("cpu_average.cpp").read_text()
assert right in text, right
pathlib.Path("mistake.cpp").write_text(text.replace(right, wrong).replace("WEIR_JOB", structs + "\nWEIR_JOB"))
END
  ! g++ -std=c++20 -fsyntax-only -Iprecompiled -I"$scratch/prefix/include" mistake.cpp 2>errors.txt || fail "'$2' compiles"
  [[ $(grep -c 'error:' errors.txt) == 1 ]] || { cat errors.txt; fail "'$2' gives more than one error"; }
  grep 'error:' errors.txt | grep -qF "$3" || { cat errors.txt; fail "'$2' is not explained"; }
  # From version 14 on g++ quotes the source at every step of an instantiation; two quoted lines belong to the error in any version.
  [[ $(grep -cvE '^ *[0-9]* \|' errors.txt) -le 12 && ($(g++ -dumpversion) -ge 14 || $(wc -l <errors.txt) -le 14) ]] ||
    { cat errors.txt; fail "'$2' is explained in too many lines"; }
}
key='.key_by(&Reading::host)'
window='.window(weir::sliding(5min, 1min), {.allowed_lateness = 30s})'
mean='.aggregate("cpu", weir::mean(&Reading::cpu))'
bare='struct Bare { int n = 0; };'
no_record='this type is not a Record; name its fields with WEIR_RECORD(Type, fields...)'
no_name='this operation begins with a name, as in .count("clicks")'

mistake 'WEIR_RECORD(Reading, host, cpu, at);' '' "$no_record"
mistake '.sink("report", weir::Console{})' '.sink(weir::Console{})' "$no_name"
[[ $long ]] || exit 0

mistake "$key" ".map([](const Reading& r) { return Bare{int(r.cpu)}; }).filter([](const Bare& b) { return b.n > 0; });
  pipeline.source(\"more\", weir::JsonLines<Reading>{})$key" "$no_record" "$bare"
mistake "$key" "$key"'.process("p", F{})'"$key" 'the struct must be copyable' \
  'struct F { using Out = Reading; std::unique_ptr<int> model; void process(const Reading&, auto&) {} };'
mistake 'std::string host;' 'std::vector<std::string> host;' 'a CSV record has only numbers'
mistake "$key" '.process("p", F{})'"$key" 'process: pass a struct that declares its output type, `using Out = Type;`' \
  'struct F { void process(const Reading&, auto&) {} };'
mistake "$key" '.process("p", [](const Reading& r, auto& context) { context.emit(r); })'"$key" \
  'process: pass a struct that declares its output type'
mistake "$mean" '.process("p", [](auto&, auto&&) {})' 'process: specify the output type, as in process<Report>("name", ...)'
mistake "$key" "$key"'.process("p", F{})'"$key" "$no_record" "$bare"'
struct F {
  using Out = Reading;
  weir::Value<Bare> last;
  void open(weir::KeyedState& state) { last = state.value<Bare>("last"); }
  void process(const Reading& reading, auto& context) { last.set({1}); context.emit(reading); }
};'
mistake "$mean" '.count()' "$no_name"
mistake '.event_time(&Reading::at, {.out_of_orderness = 5s})' '.event_time(&Reading::at)' \
  'event_time: specify how far out of order records may be'
mistake "$key" '.filter([](const std::string& host) { return host != ""; }).key_by(&Reading::host)' \
  'filter: the predicate must take one record of the stream by const reference and return bool'
mistake "$key" '.map([](int n) { return n; }).key_by(&Reading::host)' \
  'map: the function must take one record of the stream and return a value'
mistake 'event_time(&Reading::at,' 'event_time(&Reading::cpu,' 'event_time: give a member or a function of one record that is a weir::EventTime'
mistake 'weir::mean(&Reading::cpu)' 'weir::mean(&Reading::host)' 'mean: give a member, or a function of one record, that is a number'
mistake "$window" '.window(5min)' 'window: give tumbling(5min)'
mistake "$key" '.flat_map([](const Reading& r, auto&& out) { out(r); }).key_by(&Reading::host)' \
  'flat_map: specify the output type, as in flat_map<Word>(...)'
variants=$'#include <weir/record/variant.hpp>\n'
mistake "$key" "$key" 'begins with std::monostate' "$variants"'using V = std::variant<Reading, int>; WEIR_VARIANT(V, reading, n);'
mistake "$key" "$key" 'give a name to each alternative' "$variants"'using V = std::variant<std::monostate, Reading, int>; WEIR_VARIANT(V, n);'
mistake "$key" "$key" 'without quotes' "$variants"'using V = std::variant<std::monostate, Reading>; WEIR_VARIANT(V, "reading");'
mistake "$key" "$key" 'names that differ' "$variants"'using V = std::variant<std::monostate, Reading, int>; WEIR_VARIANT(V, n, n);'
mistake "$key" "$key" 'derive a struct from the variant' "$variants"'using V = std::variant<std::monostate, int>; WEIR_VARIANT(V, n);'

# What the compiler cannot see is refused when the program starts.
sed -i '/\.event_time(/d' cpu_average.cpp
cmake --build build --target cpu_average >late.log || { cat late.log; exit 1; }
! build/cpu_average --input readings.csv >rows.txt 2>&1 || fail "a window without event time runs"
[[ $(wc -l <rows.txt) == 1 ]] && grep -qF "requires event time, but the records of 'readings' have none" rows.txt ||
  { cat rows.txt; fail "a window without event time is not explained"; }
