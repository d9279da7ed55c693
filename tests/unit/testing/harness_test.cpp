#include <weir/testing/harness.hpp>

#include <algorithm>
#include <thread>

#include <doctest/doctest.h>

#include <weir/weir.hpp>

namespace weir {
namespace {

using Order = std::pair<std::string, std::int64_t>;

/// Sums per key; an event-time timer tells the sum, one of the clock forgets it.
struct Sum {
  using Out = std::string;
  Value<std::int64_t> sum;
  SideOutput<std::string> forgotten;
  void open(KeyedState& state) { sum = state.value<std::int64_t>("sum"); }
  void process(const Order& order, auto& context) {
    if (order.second < 0) throw Failure("a negative order");
    sum.edit() += order.second;
    context.timers().at(context.time() + 10ms);
    context.timers().after(1min);
  }
  void on_timer(const Timer& timer, auto& context) {
    if (timer.domain == TimeDomain::Event) return context.emit(context.key() + std::to_string(*sum));
    context.emit(forgotten, context.key());
    sum.clear();
  }
};

struct Sums {
  explicit Sums(std::uint32_t parallelism = 1) : job(parallelism) {}
  Harness job;
  Harness::Input<Order> orders = job.input<Order>();
  Processed<Sum> made = orders.key_by(&Order::first).process("sum", Sum{});
  Harness::Output<std::string> sums = job.output(made);
  Harness::Output<std::string> forgotten = job.output(made.side(&Sum::forgotten));
};

using Texts = std::vector<std::string>;

Texts sorted(Texts texts) {
  std::ranges::sort(texts);
  return texts;
}

TEST_CASE("the entries and timers of a function are counted over all tasks") {
  Sums sums(3);
  for (const char* key : {"a", "b", "c"}) sums.orders.push({key, 1}, EventTime{0});
  sums.orders.push({"a", 1}, EventTime{5});
  CHECK(sums.job.counts("sum") == Harness::Counts{3, 4, 3});
  sums.job.advance_watermark(EventTime{20});
  CHECK(sums.job.counts("sum") == Harness::Counts{3, 0, 3});
  sums.job.advance_clock(2min);
  sums.job.end();
  CHECK(sums.job.counts("sum") == Harness::Counts{});
  CHECK_THROWS_WITH(sums.job.counts("none"), "the pipeline has no operator 'none'");
}

TEST_CASE("timers fire when the test moves event time and the clock, and not before") {
  Sums test;
  test.orders.push({"a", 1}, {5});
  test.orders.push({"a", 2}, {6});
  test.job.advance_watermark({14});
  CHECK(test.sums.take().empty());
  test.job.advance_watermark({15});
  CHECK(test.sums.take_timed() == std::vector<std::pair<std::string, EventTime>>{{"a3", {15}}});
  CHECK(test.sums.watermark() == EventTime{15});
  test.job.advance_clock(59s);
  CHECK(test.forgotten.take().empty());
  test.job.advance_clock(1s);
  CHECK(test.forgotten.take() == Texts{"a"});
  CHECK(test.job.clock() == ProcessingTime{60'000});
}

TEST_CASE("a snapshot goes on at another parallelism, as often as wanted, and in another harness") {
  Sums test;
  for (const char* key : {"a", "b", "c", "d"}) test.orders.push({key, 1}, {1});
  const Harness::Snapshot saved = test.job.snapshot();
  test.orders.push({"a", 100}, {1});  // is lost
  for (const std::uint32_t parallelism : {3, 1, 8}) {
    test.job.restore(saved, parallelism);
    test.orders.push({"b", 1}, {1});
    test.job.advance_watermark({11});
    CHECK(sorted(test.sums.take()) == Texts{"a1", "b2", "c1", "d1"});
  }
  Sums other(2);
  other.job.restore(saved);
  other.job.end();
  CHECK(sorted(other.sums.take()) == Texts{"a1", "b1", "c1", "d1"});
}

TEST_CASE("what the pipeline throws comes out of the call that made it throw") {
  Sums test;
  CHECK_THROWS_WITH_AS(test.orders.push({"a", -1}), "a negative order", Failure);
}

TEST_CASE("a harness that runs takes no more inputs, and an input that has ended no more records") {
  Sums test;
  test.orders.end();
  CHECK_THROWS_WITH_AS(test.job.input<Order>(),
                       "the harness is already running; name all inputs and outputs before the first record, watermark or tick", Failure);
  CHECK_THROWS_WITH_AS(test.orders.push({"a", 1}), "the input has ended; nothing can follow", Failure);
}

TEST_CASE("answers from other threads can be waited for") {
  Harness job;
  const auto numbers = job.input<std::int64_t>();
  const auto doubled = job.output(numbers.async_blocking("double", [](std::int64_t number) { return 2 * number; }));
  for (const std::int64_t number : {1, 2, 3}) numbers.push(number);
  CHECK(doubled.await(3) == std::vector<std::int64_t>{2, 4, 6});
}

}  // namespace
}  // namespace weir
