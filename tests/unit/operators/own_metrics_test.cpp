// Functions of all kinds update metrics of their own, which are their operator's.
#include <doctest/doctest.h>

#include <map>

#include <weir/connectors/collection.hpp>

#include <weir/operators/operators.hpp>
#include <weir/testing/plan_runner.hpp>
#include "support/task_harness.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

using Counts = std::map<std::string, std::uint64_t>;

/// Of all tasks, by "operator.metric".
Counts counts_of(PlanRunner& job) {
  Counts found;
  for (std::uint32_t number = 0; number < job.plan().tasks.size(); ++number) {
    for (const auto& one : job.task(number).operator_metrics()) {
      const OperatorFigures figures = one->figures();
      for (const MetricFigures& metric : figures.metrics) found[figures.name + "." + metric.name] += metric.count;
    }
  }
  return found;
}

struct Doubled {
  using Out = std::int64_t;
  metric::Counter records{"records"};
  metric::Counter timers{"timers"};
  void process(std::int64_t number, auto& context) {
    records.add();
    context.timers().at(EventTime::max());
    context.emit(2 * number);
  }
  void on_timer(const Timer&, auto&) { timers.add(); }
};

/// A source and a sink of one's own.
struct Numbers {
  using Record = std::int64_t;

  struct Reader final : SplitReader<std::int64_t> {
    ReadResult read(Batch<std::int64_t>& batch, std::size_t) override {
      batch.push(next, EventTime{next});
      made.add();
      return ++next < 10 ? ReadResult::more() : ReadResult::end();
    }
    SplitPosition position() const override { return {next, next}; }
    std::int64_t next = 0;
    metric::Counter made{"made"};
  };
  struct All final : Source<std::int64_t> {
    std::vector<std::string> discover() override { return {"0", "1", "2"}; }
    std::unique_ptr<SplitReader<std::int64_t>> open(const std::string&, const SplitPosition&, OperatorContext&) override {
      return std::make_unique<Reader>();
    }
  };
  std::unique_ptr<Source<std::int64_t>> make() const { return std::make_unique<All>(); }
};

struct Swallow {
  template <class T>
  struct Writer final : SinkWriter<T> {
    void write(Batch<T>& batch) override { written.add(batch.size()); }
    metric::Counter written{"written"};
  };
  template <class T>
  std::unique_ptr<SinkWriter<T>> make() const {
    return std::make_unique<Writer<T>>();
  }
};

}  // namespace

TEST_CASE("lambdas, functions with state, sources and sinks have metrics, whatever shares a task") {
  for (const std::uint32_t parallelism : {1U, 3U}) {
    CAPTURE(parallelism);
    Pipeline pipeline("job");
    pipeline.source("numbers", Numbers{})
        .filter(
            [odd = metric::Counter("odd")](std::int64_t number) {
              if (number % 2 != 0) odd.add();
              return true;
            },
            {.name = "look"})
        .key_by([](std::int64_t number) { return number; })
        .process("double", Doubled{})
        .sink("end", Swallow{});
    PlanRunner job(pipeline.graph(), {.parallelism = parallelism}, 1);
    job.run();
    REQUIRE(job.finished());
    CHECK(counts_of(job) ==
          Counts{{"numbers.made", 30}, {"look.odd", 15}, {"double.records", 30}, {"double.timers", 10}, {"end.written", 30}});
  }
}

TEST_CASE("functions that run on other threads have exact metrics") {
  constexpr std::int64_t kCalls = 200;
  TaskHarness task(operator_of<std::int64_t>([](auto numbers) {
    return numbers.async_blocking("ask",
                                  [calls = metric::Counter("calls")](const std::int64_t& number) {
                                    calls.add();
                                    return number;
                                  },
                                  {.capacity = 500, .threads = 4});
  }));
  Rows<std::int64_t> numbers;
  for (std::int64_t i = 0; i < kCalls; ++i) numbers.push_back({i, i});
  task.push<std::int64_t>(numbers);
  task.end_of_input();
  while (!task.finished()) task.await_wake();
  CHECK(task.task().operator_metrics().front()->figures().metrics.front().count == kCalls);
}

TEST_CASE("more metrics than an operator may have fail its task, and say what would do") {
  const auto many = operator_of<std::int64_t>([](auto numbers) {
    std::vector<metric::Counter> counters;
    for (int i = 0; i <= 100; ++i) counters.emplace_back("of_user_" + std::to_string(i));
    return numbers.map([counters](std::int64_t number) { return number; });
  });
  CHECK_THROWS_WITH_AS(TaskHarness{many},
                       "an operator may have 100 metrics, and 'of_user_100' exceeds that limit; do not build metric names "
                       "from values in the records",
                       PermanentFailure);
}
