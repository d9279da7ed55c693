// Standardises numbers to mean 0 and standard deviation 1, using the running mean and variance of its input (Welford, 1962).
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

  /// Returns the scaled numbers. A feature that has been constant so far becomes 0, and a missing feature becomes NaN.
  std::vector<double> predict(const Features& features) const;
  /// Like predict(), but writes to `scaled`, which must have the size of `numbers`.
  void transform(std::span<const double> numbers, std::span<double> scaled) const;
  void learn(const Features& features);

  std::uint8_t version = kStoredVersion;
  std::vector<Moments> moments;

  friend bool operator==(const StandardScaler&, const StandardScaler&) = default;
};
WEIR_LAZY_RECORD(StandardScaler, version, moments);

}  // namespace weir::learning
