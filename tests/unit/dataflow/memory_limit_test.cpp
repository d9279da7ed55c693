// What happens before a process reaches its memory limit.
#include <doctest/doctest.h>

#include <weir/dataflow/memory_limit.hpp>
#include <weir/state/memory_budget.hpp>

#include "unit/connectors/file_trials.hpp"

using namespace weir;

namespace {

struct LimitedProcess {
  /// Whether sources wait after so many milliseconds with so many bytes in use.
  bool waits(std::int64_t ms, std::uint64_t bytes) {
    used = bytes;
    limit.look(now_ns += ms * 1'000'000);
    return limit.holds_sources();
  }

  std::uint64_t used = 0;
  std::int64_t now_ns = 0;
  MemoryLimit limit{[this] { return MemoryInUse{used, 1000}; }};
};

}  // namespace

TEST_CASE("sources wait near the limit until memory is freed") {
  LimitedProcess process;
  CHECK(!process.waits(10, 870));
  CHECK(process.waits(10, 950));
  for (const std::uint64_t draining : {930, 910, 890}) CHECK(process.waits(2000, draining));
  CHECK(!process.waits(10, 870));
}

TEST_CASE("a source reads nothing while memory lacks, and all of it afterwards") {
  namespace trials = testing::file_trials;
  const testing::TemporaryDirectory directory;
  trials::put(directory / "lines", "one\ntwo\n");
  const auto process = std::make_shared<LimitedProcess>();
  REQUIRE(process->waits(3'600'000, 950));
  testing::TaskHarness task(trials::reader_of(TextLines{.path = directory / "lines"}), {.memory = {process, &process->limit}});
  task.advance(Duration(1000));
  CHECK(trials::taken<std::string>(task).empty());
  REQUIRE(!process->waits(10, 500));
  task.advance(Duration(1000));
  CHECK(trials::taken<std::string>(task) == trials::Lines{"one", "two"});
}

TEST_CASE("a job that needs its memory is held up once, and again only when it grows") {
  LimitedProcess process;
  CHECK(process.waits(10, 900));
  CHECK(process.waits(2900, 900));
  CHECK(!process.waits(200, 900));
  CHECK(!process.waits(3'600'000, 940));
  CHECK(process.waits(10, 960));
  CHECK(!process.waits(10, 500));
  CHECK(process.waits(10, 890));
}

TEST_CASE("rows give way to whatever else grows, and come back") {
  LimitedProcess process;
  MemoryBudget budget(400);
  MemoryBudget::Holder rows(budget);
  const auto pressure_beside = [&](std::uint64_t other_bytes, std::uint64_t row_bytes) {
    rows.hold(row_bytes);
    process.waits(10, other_bytes + row_bytes);
    budget.adapt(process.limit.spare_bytes());
    return rows.hold(row_bytes);
  };
  CHECK(pressure_beside(200, 300) == Pressure::None);
  CHECK(pressure_beside(600, 300) == Pressure::Urgent);
  CHECK(pressure_beside(600, 180) == Pressure::None);
  CHECK(pressure_beside(900, 30) == Pressure::None);
  CHECK(pressure_beside(200, 300) == Pressure::None);
  CHECK(pressure_beside(0, 390) == Pressure::Urgent);
}

TEST_CASE("buffers share a quarter of the limit") {
  const LimitedProcess process;
  const MemoryLimit::Claim first = process.limit.claim_buffer();
  CHECK(process.limit.buffer_share_bytes() == 250);
  MemoryLimit::Claim second = process.limit.claim_buffer();
  CHECK(process.limit.buffer_share_bytes() == 125);
  second.reset();
  CHECK(process.limit.buffer_share_bytes() == 250);
}
