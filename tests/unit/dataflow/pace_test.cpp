// How many records the operators of a task get in one step.
#include <doctest/doctest.h>

#include <weir/dataflow/pace.hpp>

using namespace weir;

namespace {

constexpr std::int64_t kMillisecond = 1'000'000;

/// Steps in which the head gets all that it may, up to a full batch. The records of the last one.
std::size_t take_steps(Pace& pace, int steps, std::int64_t record_ns, std::int64_t call_ns = 0) {
  std::size_t records = 0;
  for (int step = 0; step < steps; ++step) {
    records = std::min<std::size_t>(1024, pace.left(0));
    pace.took(0, records);
    pace.end_step(call_ns + static_cast<std::int64_t>(records) * record_ns);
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

TEST_CASE("an operator whose calls have a fixed cost gets batches that amortize it") {
  for (const std::int64_t fixed_ms : {3, 6, 20, 200, 2000}) {
    INFO(fixed_ms, " ms for each call");
    Pace pace({true}, {});
    CHECK(take_steps(pace, 10, 1000, fixed_ms * kMillisecond) == 1024);
    for (int step = 0; step < 300; ++step) REQUIRE(take_steps(pace, 1, 1000, fixed_ms * kMillisecond) >= 512);
    CHECK(take_steps(pace, 2, 100 * kMillisecond) == 1);
  }
}

TEST_CASE("the records of a step take at most twice as long as its fixed cost") {
  Pace pace({true}, {});
  CHECK(take_steps(pace, 10, kMillisecond, 50 * kMillisecond) == 64);
  CHECK(pace.turn_size().least == 64);
  for (int step = 0; step < 300; ++step) REQUIRE(take_steps(pace, 1, kMillisecond, 50 * kMillisecond) <= 100);
}

TEST_CASE("an operator that is slow for each record gets one record, and rarely two") {
  Pace pace({true}, {});
  std::size_t records = take_steps(pace, 1, 100 * kMillisecond, 5000 * kMillisecond);  // the first call loads a model
  for (int step = 1; step < 1000; ++step) {
    REQUIRE(pace.left(0) <= 2);
    records += take_steps(pace, 1, 100 * kMillisecond);
  }
  CHECK(records < 1020);
}

TEST_CASE("a source polls full batches if each poll has a fixed cost, unless the chain cannot take them") {
  Pace pace({true}, {});
  std::size_t records = 1;
  for (int poll = 0; poll < 10; ++poll) records = std::min<std::size_t>(1024, pace.polled(records, 20 * kMillisecond));
  CHECK(records == 1024);
  pace.limit_poll(1);
  CHECK(pace.polled(1, 20 * kMillisecond) == 2);
}
