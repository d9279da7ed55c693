// Brings numbers of any unit to mean 0 and deviation 1, by the mean and variance of all that it has learned (Welford, 1962).
// Regressions and k-means have one built in.
//
//   stored := version moments*          one for each number
//   moments := count mean variance      the variance of the population
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <weir/operators/features.hpp>
#include <weir/operators/learner_settings.hpp>

namespace weir::learning {

struct Moments {
  double count = 0;
  double mean = 0;
  double variance = 0;

  friend bool operator==(const Moments&, const Moments&) = default;
};
WEIR_LAZY_RECORD(Moments, count, mean, variance);

struct StandardScaler {
  using Input = Features;
  using Prediction = std::vector<double>;
  static constexpr std::string_view kName = "standard scaler";

  /// The numbers, scaled. One that has not varied yet is 0, one that is missing NaN.
  std::vector<double> predict(const Features& features) const;
  /// The same into a span of their size.
  void transform(std::span<const double> numbers, std::span<double> scaled) const;
  void learn(const Features& features);

  std::uint8_t version = kStoredVersion;
  std::vector<Moments> moments;

  friend bool operator==(const StandardScaler&, const StandardScaler&) = default;
};
WEIR_LAZY_RECORD(StandardScaler, version, moments);

}  // namespace weir::learning
