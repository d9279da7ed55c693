#include <doctest/doctest.h>

#include <weir/operators/flat_map.hpp>

#include <weir/operators/operators.hpp>
#include <weir/testing/plan_runner.hpp>
#include "support/effort.hpp"
#include "support/script.hpp"
#include "support/task_harness.hpp"

using namespace weir;
using namespace weir::testing;

namespace {

constexpr int kCopies = 300;

/// So many of each, which are more than there is credit for.
constexpr auto copies = [](std::int64_t n, auto&& out) {
  for (int copy = 0; copy < kCopies; ++copy) out(n);
};

struct FanOut {
  std::shared_ptr<Script<std::int64_t>> script = std::make_shared<Script<std::int64_t>>();
  std::shared_ptr<Received<std::int64_t>> received;
  std::shared_ptr<Received<std::int64_t>> late;

  FanOut() {
    for (std::int64_t n = 0; n < 40; ++n) script->records.emplace_back(n, EventTime{n});
    script->open_all();
  }

  /// Copies of copies, counted in windows of ten numbers.
  JobGraph graph() {
    Pipeline pipeline("job");
    const auto windows = script_source(pipeline, "numbers", script)
                             .flat_map<std::int64_t>(copies)
                             .template flat_map<std::int64_t>([](std::int64_t n, auto&& out) { out(n), out(n); })
                             .key_by([](std::int64_t n) { return n % 2; })
                             .window(tumbling(Duration(10)))
                             .count("copies");
    received = receive(windows.map([](const auto& window) { return std::int64_t(window.value); }), "counts");
    late = receive(windows.late, "late");
    return pipeline.graph();
  }
  void check() const {
    CHECK(received->records == std::vector<std::int64_t>(8, 5 * 2 * kCopies));  // two keys, four windows
    CHECK(late->records.empty());
  }
};

}  // namespace

TEST_CASE("while there is no room for what a record becomes, the next one waits") {
  std::vector<int> begun;
  TaskHarness task(operator_of<int>([&](auto numbers) {
                     return numbers.template flat_map<int>([&](int n, auto&& out) {
                       begun.push_back(n);
                       for (int copy = 0; copy < 100; ++copy) out(n);
                     });
                   }),
                   {.credit = 2, .batch_records = 10});
  task.push<int>({{1, 1}, {2, 2}, {3, 3}});
  task.watermark(3);
  CHECK(begun == std::vector<int>{1});
  task.grant(8);
  CHECK(begun == std::vector<int>{1, 2});
  task.grant(1000);
  CHECK(begun == std::vector<int>{1, 2, 3});
  const auto log = task.take_log<int>();
  REQUIRE(log.size() == 301);
  CHECK(log[0] == "1@1");
  CHECK(log[299] == "3@3");
  CHECK(log[300] == "watermark 3");
}

TEST_CASE("watermarks behind records that wait for room stay behind them, within a chain too") {
  for (std::uint64_t seed = 0; seed < weir::testing::effort(6, 20); ++seed) {
    CAPTURE(seed);
    FanOut job;
    PlanRunner runner(job.graph(), {.parallelism = 2}, seed);
    runner.run();
    CHECK(runner.finished());
    job.check();
  }
}

TEST_CASE("a checkpoint that is taken while records wait for room has all of them") {
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    CAPTURE(seed);
    FanOut job;
    std::unique_ptr<StoredJob> stored;
    {
      PlanRunner first(job.graph(), {.parallelism = 2}, seed);
      first.run_moves(seed * 5);
      first.trigger(seed % 2 == 0 ? Barrier::Mode::Aligned : Barrier::Mode::Overtaking);
      first.run([&] { return first.checkpoint() != nullptr; });
      stored = first.take_checkpoint();
    }
    REQUIRE(stored);
    PlanRunner second(job.graph(), {.parallelism = 1 + static_cast<std::uint32_t>(seed % 3)}, seed, stored.get());
    second.run();
    CHECK(second.finished());
    job.check();
  }
}
