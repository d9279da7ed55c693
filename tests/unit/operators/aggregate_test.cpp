// Aggregates of a member whose value is missing in some records.
#include <doctest/doctest.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "support/task_harness.hpp"

#include <weir/operators/operators.hpp>

using namespace weir;
using namespace weir::testing;

namespace {

constexpr double kNan = std::numeric_limits<double>::quiet_NaN();

struct Reading {
  std::string host = "a";
  std::optional<double> cpu = {};
  double load = 0;
  std::optional<std::int32_t> errors = {};
  std::int32_t id = 0;
};
WEIR_RECORD(Reading, host, cpu, load, errors, id);

/// The values 3 and 5 among missing ones.
std::vector<Reading> readings() {
  return {{.cpu = 5, .load = kNan, .errors = 5, .id = 0},
          {.cpu = {}, .load = 3, .errors = {}, .id = 1},
          {.cpu = 3, .load = kNan, .errors = 3, .id = 2},
          {.cpu = kNan, .load = 5, .errors = {}, .id = 3}};
}

/// None of which has a value.
std::vector<Reading> silence() { return {{.cpu = {}, .load = kNan}, {.cpu = kNan, .load = kNan}}; }

/// Records as windows add them up: in two parts, which are merged.
template <class A>
auto result_of(const A& aggregate, const std::vector<Reading>& records, std::size_t cut) {
  auto first = aggregate.create();
  auto second = aggregate.create();
  for (std::size_t i = 0; i < records.size(); ++i) aggregate.add(i < cut ? first : second, records[i]);
  aggregate.merge(first, second);
  return aggregate.result(first);
}

template <class A, class Result>
void check_any_order(const A& aggregate, const Result& expected) {
  static_assert(std::is_same_v<typename A::Result, Result>);
  std::vector<Reading> records = readings();
  const auto by_id = [](const Reading& a, const Reading& b) { return a.id < b.id; };
  do {
    for (std::size_t cut = 0; cut <= records.size(); ++cut) CHECK(result_of(aggregate, records, cut) == expected);
  } while (std::next_permutation(records.begin(), records.end(), by_id));
}

template <class Out>
std::vector<std::int32_t> ids(TaskHarness& task) {
  std::vector<std::int32_t> found;
  for (const auto& row : task.take<Out>()) {
    if constexpr (requires { row.record.value; }) found.push_back(row.record.value.id);
    else if constexpr (requires { row.record.record; }) found.push_back(row.record.record.id);
    else found.push_back(row.record.id);
  }
  return found;
}

void push(TaskHarness& task, const std::vector<Reading>& records) {
  for (const Reading& record : records) task.push<Reading>({{record, record.id}});
}

}  // namespace

TEST_CASE("absent values and NaN are skipped, wherever they come") {
  check_any_order(min(&Reading::cpu), std::optional(3.0));
  check_any_order(max(&Reading::cpu), std::optional(5.0));
  check_any_order(mean(&Reading::cpu), std::optional(4.0));
  check_any_order(sum(&Reading::cpu), std::optional(8.0));
  check_any_order(min(&Reading::load), 3.0);
  check_any_order(max(&Reading::load), 5.0);
  check_any_order(mean(&Reading::load), 4.0);
  check_any_order(sum(&Reading::load), 8.0);
  check_any_order(mean(&Reading::errors), std::optional(4.0));
  check_any_order(sum(&Reading::errors), std::optional(std::int64_t{8}));
  check_any_order(sum([](const Reading& reading) { return reading.cpu; }), std::optional(8.0));
  check_any_order(count(), std::int64_t{4});
}

TEST_CASE("where every value is missing, so is the result, if its type can say so") {
  for (std::size_t cut = 0; cut <= 2; ++cut) {
    const auto of = [cut](const auto& aggregate) { return result_of(aggregate, silence(), cut); };
    CHECK(of(min(&Reading::cpu)) == std::nullopt);
    CHECK(of(max(&Reading::cpu)) == std::nullopt);
    CHECK(of(mean(&Reading::cpu)) == std::nullopt);
    CHECK(of(sum(&Reading::cpu)) == std::nullopt);
    CHECK(of(sum(&Reading::errors)) == std::nullopt);
    CHECK(std::isnan(of(min(&Reading::load))));
    CHECK(std::isnan(of(max(&Reading::load))));
    CHECK(std::isnan(of(mean(&Reading::load))));
    CHECK(of(sum(&Reading::load)) == 0);
  }
}

TEST_CASE("windows of optional numbers yield optional sums") {
  using Row = WindowResult<std::string, std::optional<double>>;
  TaskHarness task(
      operator_of<Reading>([](auto all) { return all.key_by(&Reading::host).window(tumbling(Duration(10))).sum("sum", &Reading::cpu); }));
  push(task, readings());
  task.push<Reading>({{{.cpu = {}}, 10}});
  task.end_of_input();
  CHECK(task.take<Row>() == Rows<Row>{{{"a", {0}, {10}, 8.0}, 9}, {{"a", {10}, {20}, std::nullopt}, 19}});
}

TEST_CASE("records without a value are the best only where none has one") {
  const auto windows = [](auto finish) {
    return operator_of<Reading>([finish](auto all) { return finish(all.key_by(&Reading::host).window(tumbling(Duration(10)))); });
  };
  TaskHarness least(windows([](auto all) { return all.min_by("least", &Reading::load); }));
  TaskHarness greatest(windows([](auto all) { return all.max_by("greatest", &Reading::load); }));
  for (TaskHarness* task : {&least, &greatest}) {
    push(*task, readings());
    task->push<Reading>({{{.load = kNan, .id = 10}, 10}});
    task->end_of_input();
  }
  CHECK(ids<Reading>(least) == std::vector{1, 10});
  CHECK(ids<Reading>(greatest) == std::vector{3, 10});
}

TEST_CASE("rolling bests and ranks put records without a value behind all others") {
  const auto rolling = [](auto finish) { return operator_of<Reading>([finish](auto all) { return finish(all.key_by(&Reading::host)); }); };
  TaskHarness least(rolling([](auto all) { return all.min_by("least", &Reading::load); }));
  TaskHarness greatest(rolling([](auto all) { return all.max_by("greatest", &Reading::load); }));
  TaskHarness top(rolling([](auto all) { return all.top_n("top", 2, &Reading::load); }));
  for (TaskHarness* task : {&least, &greatest, &top}) push(*task, readings());
  CHECK(ids<Reading>(least) == std::vector{0, 1, 1, 1});
  CHECK(ids<Reading>(greatest) == std::vector{0, 1, 1, 3});
  CHECK(ids<Ranked<Reading>>(top) == std::vector{0, 1, 0, 3, 1});
}

TEST_CASE("the records that share the greatest value are those that have one") {
  const Highest<Reading, double Reading::*> highest{&Reading::load};
  CHECK(result_of(highest, readings(), 2).front().id == 3);
  CHECK(result_of(highest, readings(), 2).size() == 1);
  CHECK(result_of(highest, silence(), 1).empty());
}
