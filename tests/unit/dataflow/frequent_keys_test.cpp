#include <doctest/doctest.h>

#include <weir/dataflow/partitioner.hpp>

namespace weir {
namespace {

TEST_CASE("a partitioner names the key that many records have, until it has cooled down") {
  using Order = std::pair<std::string, std::int64_t>;
  const auto whole = [](const Order& order) { return order; };
  KeyPartitioner<Order, decltype(whole)> partitioner(whole, kDefaultKeyGroups);
  std::int64_t number = 0;
  const auto route = [&](bool hot) {
    for (int batches = 0; batches < 1000; ++batches) {
      Batch<Order> batch;
      for (int i = 0; i < 8; ++i) batch.push(hot && i % 4 == 0 ? Order{"Oslo", 7} : Order{"", ++number}, {});
      std::vector<std::uint32_t> targets;
      partitioner.route(batch, 3, targets);
    }
    return partitioner.frequent_key().value_or(FrequentKey{}).text;
  };
  CHECK(route(false).empty());
  CHECK(route(true) == "('Oslo', 7)");
  CHECK(route(false).empty());
}

}  // namespace
}  // namespace weir
