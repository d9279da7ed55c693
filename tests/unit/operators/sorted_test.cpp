#include <weir/connectors/collection.hpp>
#include <weir/operators/operators.hpp>
#include <weir/operators/sorted.hpp>

#include <doctest/doctest.h>

#include <weir/testing/plan_runner.hpp>
#include "support/script.hpp"
#include "support/task_harness.hpp"

namespace weir::testing {
namespace {

using Step = std::pair<std::string, std::int64_t>;  // whose, and when

OperatorFactory sort() {
  return operator_of<Step>([](auto steps) { return steps.key_by(&Step::first).sorted("order"); });
}

TEST_CASE("records wait for the watermark and leave in order of time, those of one time as they came") {
  TaskHarness task(sort(), {.ports = 2});
  task.push<Step>({{{"a", 3}, 30}, {{"a", 1}, 10}, {{"a", 4}, 30}, {{"a", 2}, 20}});
  CHECK(task.take<Step>().empty());
  task.watermark(20);
  CHECK(task.take<Step>() == rows<Step>({{{"a", 1}, 10}, {{"a", 2}, 20}}));
  task.push<Step>({{{"a", 5}, 20}, {{"a", 6}, 21}});
  CHECK(task.take<Step>(1) == rows<Step>({{{"a", 5}, 20}}));
  task.end_of_input();
  CHECK(task.take<Step>() == rows<Step>({{{"a", 6}, 21}, {{"a", 3}, 30}, {{"a", 4}, 30}}));
}

TEST_CASE("what waits is in the checkpoint") {
  TaskHarness before(sort(), {.ports = 2});
  before.push<Step>({{{"a", 2}, 20}, {{"a", 1}, 10}});
  const Snapshot snapshot = before.snapshot();
  TaskHarness after(sort(), {.ports = 2}, {&snapshot});
  after.watermark(15);
  CHECK(after.take<Step>() == rows<Step>({{{"a", 1}, 10}}));
}

TEST_CASE("a record without event time is refused") {
  TaskHarness task(sort(), {.ports = 2});
  CHECK_THROWS_WITH_AS(task.push<Step>({{{"a", 1}}}), "sorted: a record has no event time; call .event_time(...) first", Failure);
}

/// Tells of records that come before an earlier one of their key.
struct Follows {
  using Out = Step;
  Value<std::int64_t> last;
  void open(KeyedState& state) { last = state.value<std::int64_t>("last"); }
  void process(const Step& step, auto& context) {
    if (last && *last > step.second) context.emit(step);
    last.set(step.second);
  }
};

TEST_CASE("a function gets the records of a key in order, wherever they come from, at any parallelism") {
  std::vector<Step> steps;
  for (std::int64_t time = 0; time < 400; ++time) steps.emplace_back(std::to_string(time % 7), time);
  for (const std::uint32_t parallelism : {1u, 2u, 8u}) {
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
      CAPTURE(parallelism);
      CAPTURE(seed);
      Pipeline pipeline("job");
      const auto sorted = pipeline.source("steps", collection(steps, 8))
                              .event_time([](const Step& step) { return EventTime{step.second}; }, {})
                              .key_by(&Step::first)
                              .sorted("order");
      const auto wrong = receive(sorted.process("follows", Follows{}), "wrong");
      const auto all = receive(sorted.stream(), "all");
      PlanRunner job(pipeline.graph(), {.parallelism = parallelism}, seed);
      job.run();
      CHECK(job.finished());
      CHECK(wrong->records.empty());
      CHECK(all->records.size() == steps.size());
    }
  }
}

}  // namespace
}  // namespace weir::testing
