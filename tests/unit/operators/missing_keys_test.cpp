// Keys that are NaN or absent: one group wherever records are grouped, and nobody's partner in a join.
#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include <weir/operators/operators.hpp>
#include <weir/testing/harness.hpp>

using namespace weir;

namespace missing_keys_test {

constexpr double kNan = std::numeric_limits<double>::quiet_NaN();

using Place = std::pair<std::string, std::optional<double>>;

struct Probe {
  Place place;
  std::int64_t id = 0;
};
WEIR_RECORD(Probe, place, id);

/// Tells how often the stream's key has seen each level, in the order of its map.
struct Levels {
  using Out = std::string;
  Map<double, int> seen;
  void open(KeyedState& state) { seen = state.map<double, int>("seen"); }
  void process(const double& level, auto& context) {
    ++seen.edit(level);
    std::string counts;
    seen.for_each([&](double, int count) { counts += std::to_string(count); });
    context.emit(counts);
  }
};

template <class T>
std::vector<T> in_order(std::vector<T> values) {
  std::sort(values.begin(), values.end());
  return values;
}

template <class Output>
std::vector<std::int64_t> counts_of(const Output& output) {
  std::vector<std::int64_t> counts;
  for (const auto& result : output.take()) counts.push_back(result.value);
  return in_order(counts);
}

TEST_CASE("keys are alike whatever the sign or payload of their NaN or zero, and other numbers hash as ever") {
  CHECK(hash_of(-kNan) == hash_integer(0x7ff8'0000'0000'0000));
  CHECK(hash_of(std::nanf("7")) == hash_of(kNan));
  CHECK(hash_of(-0.0) == hash_integer(0));
  CHECK(hash_of(1.5) == hash_integer(0x3ff8'0000'0000'0000));
  using Deep = std::map<int, std::vector<float>>;
  CHECK(keys_equal(Deep{{1, {0.0F, std::nanf("")}}}, Deep{{1, {-0.0F, -std::nanf("7")}}}));
  CHECK_FALSE(keys_equal(Deep{{1, {1, std::nanf("")}}}, Deep{{1, {2, std::nanf("")}}}));
  CHECK_FALSE(keys_equal(kNan, 0.0));
}

TEST_CASE("records with NaN in their key are one group in running counts and windows, also across a rescale") {
  for (const std::uint32_t parallelism : {1U, 3U}) {
    Harness job(parallelism);
    const auto probes = job.input<Probe>();
    const auto keyed = probes.key_by(&Probe::place);
    const auto running = job.output(keyed.count("running"));
    const auto tumbled = job.output(keyed.window(tumbling(1s)).count("tumbled"));
    const auto slid = job.output(keyed.window(sliding(2s, 1s)).count("slid"));
    probes.push({{"a", kNan}}, EventTime{1});
    probes.push({{"a", -kNan}}, EventTime{2});
    probes.push({{"a", 0.0}}, EventTime{3});
    job.restore(job.snapshot(), 4 - parallelism);
    probes.push({{"a", std::nan("7")}}, EventTime{4});
    probes.push({{"a", -0.0}}, EventTime{5});
    probes.push({{"b", kNan}}, EventTime{6});
    job.end();
    CHECK(counts_of(running) == std::vector<std::int64_t>{1, 2, 3});
    CHECK(counts_of(tumbled) == std::vector<std::int64_t>{1, 2, 3});
    CHECK(counts_of(slid) == std::vector<std::int64_t>{1, 1, 2, 2, 3, 3});
  }
}

TEST_CASE("a map in state has one entry for NaN, behind all numbers, whether it is small or large") {
  Harness job;
  const auto levels = job.input<double>();
  const auto counts = job.output(levels.key_by([](double) { return kNan; }).process("levels", Levels{}));
  for (const double level : {1.0, kNan, 0.0, -kNan}) levels.push(level);
  CHECK(counts.take().back() == "112");
  for (int level = 2; level < 40; ++level) levels.push(level);
  job.restore(job.snapshot());
  levels.push(kNan);
  CHECK(counts.take() == std::vector{std::string(40, '1') + "3"});
}

TEST_CASE("a materialized table has one row for NaN, and is a plain map to whoever wants one") {
  using Row = std::pair<double, int>;
  Materialized<Row, double Row::*> table(&Row::first);
  table.apply({1.0, 1});
  CHECK(table.rows() == std::map<double, Row>{{1.0, {1.0, 1}}});
  for (const Row& row : {Row(kNan, 2), Row(0.0, 3), Row(-kNan, 4)}) table.apply(row);
  std::vector<int> values;
  for (const auto& [key, row] : table.rows()) values.push_back(row.second);
  CHECK(values == std::vector{3, 1, 4});
  const std::map<double, Row>& plain = table.rows();
  CHECK(plain.size() == 2);
}

TEST_CASE("broadcast state has one entry for NaN, which hides no other") {
  BroadcastTable<Place, int> table("limits", 0);
  BroadcastMap limits(table);
  BroadcastWriter writer;
  writer.put(limits, {"a", kNan}, 1);
  writer.put(limits, {"a", 0.5}, 2);
  writer.put(limits, {"a", -kNan}, 3);
  CHECK(limits.size() == 2);
  CHECK(*limits.find({"a", kNan}) == 3);
  CHECK_FALSE(limits.contains({"a", 7.0}));
  writer.erase(limits, {"a", kNan});
  CHECK(*limits.find({"a", 0.5}) == 2);
  CHECK_FALSE(limits.contains({"a", kNan}));
}

TEST_CASE("a key with an absent part or NaN joins nothing, and an outer join tells each of its records once") {
  using Ids = std::pair<std::int64_t, std::int64_t>;
  const auto ids = [](const Probe* left, const Probe* right) { return Ids{left ? left->id : 0, right ? right->id : 0}; };
  for (const auto& [kind, expected] : std::map<JoinKind, std::vector<Ids>>{
           {JoinKind::Inner, {{4, 8}}},
           {JoinKind::Left, {{1, 0}, {2, 0}, {3, 0}, {4, 8}}},
           {JoinKind::Right, {{0, 5}, {0, 6}, {0, 7}, {4, 8}}},
           {JoinKind::Full, {{0, 5}, {0, 6}, {0, 7}, {1, 0}, {2, 0}, {3, 0}, {4, 8}}},
       }) {
    Harness job(3);
    const auto left = job.input<Probe>();
    const auto right = job.input<Probe>();
    const auto lefts = left.key_by(&Probe::place);
    const auto rights = right.key_by(&Probe::place);
    const auto near = job.output(lefts.interval_join("near", rights, {.lower = -1s, .upper = 1s}, kind, ids));
    const auto windowed = job.output(lefts.window_join("windowed", rights, tumbling(1s), kind, ids));
    const auto looked_up = job.output(left.lookup_left("looked up", right, &Probe::place, &Probe::place,
                                                       [ids](const Probe& probe, const Probe* row) { return ids(&probe, row); }));
    std::int64_t id = 0;
    for (const auto& side : {left, right}) {
      for (const auto& level : std::vector<std::optional<double>>{{}, {}, kNan, 1.5}) side.push({{"a", level}, ++id}, EventTime{1});
    }
    job.end();
    CHECK(in_order(near.take()) == expected);
    CHECK(in_order(windowed.take()) == expected);
    CHECK(in_order(looked_up.take()) == std::vector<Ids>{{1, 0}, {2, 0}, {3, 0}, {4, 8}});
  }
}

}  // namespace missing_keys_test
