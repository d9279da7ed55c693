#include <weir/operators/split_times.hpp>

#include <doctest/doctest.h>

#include <random>

namespace weir {
namespace {

constexpr ProcessingTime at(std::int64_t ms) { return {ms}; }

TEST_CASE("the split that is furthest behind is the slowest, as long as it is active") {
  SplitTimes splits;
  CHECK(splits.slowest() == nullptr);
  auto& a = splits.open("a", EventTime{10}, at(0));
  auto& b = splits.open("b", EventTime{20}, at(0));
  CHECK(splits.slowest()->first == "a");
  splits.advance(a, EventTime{30});
  CHECK(splits.slowest()->first == "b");
  splits.advance(b, EventTime{15});  // out of order
  CHECK(b.second.greatest == EventTime{20});
  splits.close("b");
  CHECK(splits.slowest()->first == "a");
  splits.make_all_idle();
  CHECK(splits.slowest() == nullptr);
  splits.answer(a, at(0));
  CHECK(splits.slowest()->first == "a");
}

TEST_CASE("idle is a split that was asked in vain, not one that was not asked") {
  SplitTimes splits(1s);
  auto& asked = splits.open("asked", EventTime{10}, at(0));
  auto& waits = splits.open("waits", EventTime{20}, at(0));
  for (const int ms : {5, 255, 505, 755, 1004}) splits.ask(asked, at(ms));
  CHECK(!splits.find_idle(at(1004)));
  CHECK(splits.slowest()->first == "asked");
  splits.ask(asked, at(1005));
  CHECK(!splits.find_idle(at(1005)));
  CHECK(splits.slowest()->first == "waits");
  for (const int ms : {3000, 3500, 3999}) splits.ask(waits, at(ms));
  CHECK(!splits.find_idle(at(3999)));
  splits.ask(waits, at(4000));
  CHECK(splits.find_idle(at(4000)));
}

TEST_CASE("time in which nobody asked makes no split idle") {
  SplitTimes splits(1s);
  auto& split = splits.open("a", EventTime{10}, at(0));
  splits.ask(split, at(0));
  CHECK(!splits.find_idle(at(60'000)));
  splits.ask(split, at(60'000));
  CHECK(!splits.find_idle(at(60'000)));
  splits.ask(split, at(120'000));  // a task that is always held back still gets rid of an empty split
  CHECK(splits.find_idle(at(120'000)));
}

TEST_CASE("a task without splits is always asked") {
  SplitTimes splits(1s);
  splits.answer(splits.open("", EventTime::min(), at(0)), at(5));
  for (const int ms : {250, 500, 750, 1004}) CHECK(!splits.find_idle(at(ms)));
  CHECK(splits.find_idle(at(1005)));
}

TEST_CASE("the slowest of many splits is the least of all that are active, whatever became of them") {
  std::mt19937_64 random(1);
  SplitTimes splits;
  for (int step = 0; step < 10'000; ++step) {
    const std::string name = std::to_string(random() % 20);
    auto* split = splits.find(name);
    const EventTime time{static_cast<std::int64_t>(random() % 1000)};
    switch (random() % 8) {
      case 0: splits.close(name); break;
      case 1:
        if (random() % 20 == 0) splits.make_all_idle();
        break;
      case 2: splits.open(name, time, at(step)); break;
      default:
        if (!split) break;
        splits.answer(*split, at(step));
        splits.advance(*split, time);
    }
    std::optional<EventTime> least;
    for (const auto& [other, state] : splits.all()) {
      if (!state.idle) least = std::min(least.value_or(state.greatest), state.greatest);
    }
    REQUIRE((splits.slowest() != nullptr) == least.has_value());
    if (least) REQUIRE(splits.slowest()->second.greatest == *least);
  }
}

}  // namespace
}  // namespace weir
