#include <doctest/doctest.h>

#include <cmath>
#include <numeric>

#include <weir/coordination/rate_shares.hpp>

namespace weir {
namespace {

/// A source that is limited to 400 records a second, whose tasks have so many to read.
struct LimitedSource {
  static constexpr double kLimit = 400;

  explicit LimitedSource(std::uint32_t tasks) {
    shape.vertices = {{{{0, "read", GraphNode::Kind::Source}}, tasks}};
    for (std::uint32_t index = 0; index < tasks; ++index) shape.tasks.push_back({0, index});
  }

  /// Runs for some seconds, and returns each task's rate at the end.
  std::vector<double> run(const std::vector<double>& available) {
    std::vector<double> rates(available.size());
    for (int window = 0; window < 8; ++window) {
      for (std::uint32_t task = 0; task < rates.size(); ++task) {
        const double share = shares.shares().empty() ? 1 / static_cast<double>(rates.size()) : shares.shares().at(task);
        rates[task] = std::min(available[task], kLimit * share);
        work[task].ran_ns += 1'000'000'000;
        work[task].records += static_cast<std::uint64_t>(std::llround(rates[task]));
        work[task].limited += rates[task] < available[task] ? 1 : 0;
      }
      CHECK(std::accumulate(rates.begin(), rates.end(), 0.0) <= kLimit + 1e-6);
      shares.observe(shape, {{"read", kLimit}}, work);
    }
    return rates;
  }

  JobShape shape;
  RateShares shares;
  std::map<std::uint32_t, SourceWork> work;
};

TEST_CASE("the tasks that have records share a source's limit, and together never exceed it") {
  const auto near = [](double rate) { return doctest::Approx(rate).epsilon(0.06); };
  LimitedSource source(4);
  CHECK(source.run({0, 1e6, 0, 0})[1] >= 398);
  std::vector<double> rates = source.run({1e6, 1e6, 0, 1e6});
  for (const std::size_t task : {0U, 1U, 3U}) CHECK(rates[task] == near(133));
  rates = source.run({50, 0, 1e6, 0});
  CHECK(rates[0] == 50);
  CHECK(rates[2] == near(350));
  CHECK(source.run({300, 0, 0, 0})[0] == 300);
}

}  // namespace
}  // namespace weir
