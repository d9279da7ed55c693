// Records that come too late and that nobody reads are counted as late, by operator.
#include <doctest/doctest.h>

#include <weir/connectors/collection.hpp>

#include <weir/operators/operators.hpp>
#include <weir/testing/plan_runner.hpp>
#include "support/script.hpp"
#include "support/task_harness.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

using Pair = std::pair<std::string, std::int64_t>;

std::optional<std::uint64_t> late(TaskHarness& task) { return task.task().operator_metrics().front()->figures().late; }

/// How many late records an operator drops when one of each input is late for most windows.
std::uint64_t dropped(const OperatorFactory& make, std::uint32_t inputs, std::uint32_t ports = 1) {
  TaskHarness task(make, {.inputs = inputs, .ports = ports});
  for (std::uint32_t input = 0; input < inputs; ++input) task.push<Pair>({{{"a", 1}, 5}}, input);
  task.watermark(9);
  for (std::uint32_t input = 0; input < inputs; ++input) task.push<Pair>({{{"a", 2}, 5}, {{"a", 3}, 15}}, input);
  CHECK(task.task().metrics().records_dropped == 0);
  return late(task).value();
}

constexpr auto kJoin = [](const Pair& left, const Pair& right) { return Pair{left.first, left.second + right.second}; };

}  // namespace

TEST_CASE("late records are counted whichever operator drops them") {
  const auto keyed = [](auto build) { return operator_of<Pair>([=](auto pairs) { return build(pairs.key_by(&Pair::first)); }); };
  CHECK(dropped(keyed([](auto pairs) { return pairs.window(tumbling(Duration(10))).sum("sum", &Pair::second); }), 1) == 1);
  CHECK(dropped(keyed([](auto pairs) { return pairs.window(sliding(Duration(10), Duration(5))).sum("sum", &Pair::second); }), 1) == 0);
  CHECK(dropped(keyed([](auto pairs) { return pairs.window(session(Duration(2))).count("count"); }), 1) == 1);
  CHECK(dropped(keyed([](auto pairs) { return pairs.sorted("order"); }), 1) == 1);
  CHECK(dropped(operator_of<Pair, Pair>([](auto left, auto right) {
                  return left.key_by(&Pair::first)
                      .interval_join("join", right.key_by(&Pair::first), {.lower = Duration(-1), .upper = Duration(1)}, JoinKind::Inner,
                                     kJoin);
                }),
                2) == 2);
  CHECK(dropped(operator_of<Pair, Pair>([](auto left, auto right) {
                  return left.key_by(&Pair::first)
                      .window_join("join", right.key_by(&Pair::first), tumbling(Duration(10)), JoinKind::Inner, kJoin);
                }),
                2) == 2);
}

TEST_CASE("late records that somebody reads are not dropped") {
  const auto sums =
      operator_of<Pair>([](auto pairs) { return pairs.key_by(&Pair::first).window(tumbling(Duration(10))).sum("sum", &Pair::second); });
  CHECK(dropped(sums, 1, 2) == 0);
}

TEST_CASE("other records that nobody reads are not late") {
  TaskHarness task(operator_of<Pair>([](auto pairs) { return pairs.map([](Pair pair) { return pair; }); }), {.ports = 0});
  task.push<Pair>({{{"a", 1}, 5}, {{"a", 2}, 6}});
  CHECK(task.task().metrics().records_dropped == 2);
  CHECK_FALSE(late(task));
}

TEST_CASE("late records are the operator's that drops them, also where others share its task") {
  Pipeline pipeline("job");
  const auto counts = pipeline.source("times", collection(std::vector<std::int64_t>{5, 30, 7, 8, 40}))
                          .event_time([](std::int64_t time) { return EventTime{time}; }, {})
                          .window_all(tumbling(Duration(10)))
                          .count("per ten")
                          .map([](const auto& row) { return row.value; });
  const auto received = receive(counts, "counts");
  PlanRunner job(pipeline.graph(), {.parallelism = 1}, 1);
  job.run();
  REQUIRE(job.finished());
  REQUIRE(job.plan().tasks.size() == 2);
  const auto operators = job.task(1).operator_metrics();
  REQUIRE(operators.size() == 3);
  CHECK(operators[0]->figures().name == "per ten");
  CHECK(operators[0]->figures().late == 2U);
  CHECK_FALSE(operators[1]->figures().late);
  CHECK_FALSE(operators[2]->figures().late);
}
