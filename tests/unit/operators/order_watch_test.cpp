#include <weir/operators/order_watch.hpp>

#include <doctest/doctest.h>

#include "support/printed_errors.hpp"

namespace {

/// What a watch prints after batches of these splits that begin at these minutes.
std::string printed_after(const std::vector<std::pair<std::string, std::int64_t>>& batches) {
  const weir::testing::PrintedErrors printed;
  weir::OrderWatch watch;
  for (const auto& [split, minute] : batches) {
    weir::Batch<int> batch;
    batch.push(0, weir::EventTime{minute * 60'000});
    batch.origin.split = std::make_shared<const std::string>(split);
    watch.see(batch, "match");
  }
  return printed.text();
}

}  // namespace

TEST_CASE("a file that arrives hours behind another is told once, with the way to order it") {
  CHECK(printed_after({{"b.csv", 360}, {"a.csv", 0}, {"b.csv", 370}, {"a.csv", 10}}) ==
        "match: warning: records arrive out of event-time order: " + to_text(weir::EventTime{0}) + " from a.csv came after " +
            to_text(weir::EventTime{360 * 60'000}) +
            " from b.csv; if the function depends on their order, put sorted() before process()\n");
}

TEST_CASE("splits that keep pace, and disorder within one split, are not told") {
  CHECK(printed_after({{"a", 1}, {"b", 0}, {"b", 2}, {"a", 1}}).empty());
  CHECK(printed_after({{"a", 360}, {"a", 0}}).empty());
}
