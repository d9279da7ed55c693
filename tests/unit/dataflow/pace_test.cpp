// How many records the operators of a task get in one step.
#include <doctest/doctest.h>

#include <weir/dataflow/pace.hpp>

using namespace weir;

namespace {

constexpr std::int64_t kMillisecond = 1'000'000;

/// Steps in which the head gets all that it may, up to a full batch. The records of the last one.
std::size_t take_steps(Pace& pace, int steps, std::int64_t record_ns) {
  std::size_t records = 0;
  for (int step = 0; step < steps; ++step) {
    records = std::min<std::size_t>(1024, pace.left(0));
    pace.took(0, records);
    pace.end_step(static_cast<std::int64_t>(records) * record_ns);
  }
  return records;
}

}  // namespace

TEST_CASE("a fast operator gets full batches from its fifth step on, and a slow one as much as fits a turn") {
  Pace pace({true}, {});
  CHECK(take_steps(pace, 1, 100) == 1);
  CHECK(take_steps(pace, 4, 100) == 1024);
  CHECK(take_steps(pace, 2, 2 * kMillisecond) == 5);
  CHECK(take_steps(pace, 2, 100 * kMillisecond) == 1);
  CHECK(take_steps(pace, 5, 100) == 1024);
}

TEST_CASE("an operator that has got nothing yet starts small, however fast the head is") {
  Pace pace({true, true, false}, {});
  take_steps(pace, 10, 100);
  CHECK(pace.left(1) == 4);
  CHECK(pace.left(2) == SIZE_MAX);
  CHECK(pace.may_fire());
  CHECK(!pace.may_fire());
}

TEST_CASE("a sink that takes as long for one record as for many gets full batches") {
  Pace pace({true}, {});
  for (int step = 0; step < 20; ++step) {
    pace.took(0, std::min<std::size_t>(1024, pace.left(0)));
    REQUIRE(pace.times_sinks());
    pace.wrote(20 * kMillisecond);
    pace.end_step(20 * kMillisecond);
  }
  CHECK(pace.left(0) >= 1024);
}
