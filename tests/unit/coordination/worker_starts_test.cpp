#include <weir/coordination/worker_starts.hpp>

#include <vector>

#include <doctest/doctest.h>

using namespace weir;

TEST_CASE("workers start a few at a time, and a stuck start stops delaying others") {
  const StartThrottle throttle(2);
  const std::vector<ProcessingTime> loading{{0}, {1000}};
  CHECK(throttle.room({}, {}, {1000}) == 2);
  CHECK(throttle.room(loading, {}, {1000}) == 0);
  CHECK(throttle.room(loading, {}, loading[0] + StartThrottle::kStartTimeout) == 1);
}

TEST_CASE("no worker starts on an expired lease") {
  CHECK(StartThrottle(4).room({}, ProcessingTime{10}, {9}) == 4);
  CHECK(StartThrottle(4).room({}, ProcessingTime{10}, {10}) == 0);
}

TEST_CASE("the priority of workers falls with their number per core") {
  CHECK(worker_niceness(1, 2) == 1);
  CHECK(worker_niceness(4, 2) == 3);
  CHECK(worker_niceness(30, 2) == 7);
  CHECK(worker_niceness(1000, 0) == 10);
}
