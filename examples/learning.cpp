// Learns how much power each machine draws at a given load, while the readings come, and prints the readings that surprise it.
// The readings are generated: each machine has a slope of its own, and one reading in 20,000 is too high.
#include <weir/operators/learn.hpp>
#include <weir/weir.hpp>

namespace {

struct Reading {
  std::int64_t number = 0;
  std::int64_t machine = 0;
  double load = 0;
  double watts = 0;
};
WEIR_RECORD(Reading, number, machine, load, watts);

constexpr std::int64_t kWarmUp = 10'000;  // readings, before which everything is a surprise

Reading make_reading(std::int64_t number) {
  const std::int64_t machine = number % 7;
  const auto load = static_cast<double>(weir::hash_integer(static_cast<std::uint64_t>(number)) % 100);
  const double fault = number % 20'000 == 19'999 ? 80 : 0;
  return {number, machine, load, 120 + static_cast<double>(2 + machine) * load + fault};
}

}  // namespace

WEIR_JOB(learning) {
  using namespace weir::learning;
  const auto readings = pipeline.source("readings", weir::Generate<Reading>{.record = make_reading, .count = 100'000}, {.parallelism = 1});

  const Learning power{.learner = LinearRegression({.rate = 0.02}), .features = features(&Reading::load), .label = &Reading::watts};
  learn(readings.key_by(&Reading::machine), "power", power)
      .filter([](const Predicted<Reading, double>& one) { return one.record.number > kWarmUp && one.record.watts > one.prediction + 50; })
      .sink("surprises", weir::Console{});
}
