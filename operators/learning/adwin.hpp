// ADWIN detects changes in the mean of a series (Bifet and Gavaldà, "Learning from time-changing data with adaptive windowing", 2007).
// It keeps a window of the series, and drops the window's old part when that differs from the new part by more than chance explains.
// The window is an exponential histogram, so n values take about 5 log2(n) buckets.
//
// As in River, the value after a drift begins a new window. The bound has a term for values from 0 to 1, so a series that varies by much
// less than 1 should be multiplied.
//
//   stored := version options drifted width total squares level*       the buckets of level k have 2^k values each
//   level := (total squares)*                                          the oldest first; squares: of the distances from the mean
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/operators/features.hpp>
#include <weir/operators/learner_settings.hpp>

namespace weir::learning {

struct AdwinOptions {
  double delta = 0.002;      // the accepted probability of a false alarm per test
  std::uint32_t clock = 32;  // the number of values between tests

  friend bool operator==(const AdwinOptions&, const AdwinOptions&) = default;
};
WEIR_LAZY_RECORD(AdwinOptions, delta, clock);

struct Drift {
  bool detected = false;
  std::optional<double> mean;  // the mean of the window; empty if the window is empty
  std::int64_t width = 0;      // values in the window

  friend bool operator==(const Drift&, const Drift&) = default;
};
WEIR_LAZY_RECORD(Drift, detected, mean, width);

struct AdwinBucket {
  double total = 0;
  double squares = 0;

  friend bool operator==(const AdwinBucket&, const AdwinBucket&) = default;
};
WEIR_LAZY_RECORD(AdwinBucket, total, squares);

struct Adwin {
  using Input = double;
  using Prediction = Drift;
  static constexpr std::string_view kName = "adwin";

  Adwin() = default;
  explicit Adwin(const AdwinOptions& settings);

  /// Adds a value unless it is missing (see is_present()), and tests the window for drift.
  Drift update(double value);
  /// Returns the current window without changing it.
  Drift predict(double) const { return {false, mean(), width}; }
  std::optional<double> mean() const;

  std::uint8_t version = kStoredVersion;
  AdwinOptions options;
  bool drifted = false;  // whether the last value caused a drift
  std::int64_t width = 0;
  double total = 0;
  double squares = 0;
  std::vector<std::vector<AdwinBucket>> levels;

  friend bool operator==(const Adwin&, const Adwin&) = default;

 private:
  void add(double value);
  bool has_cut() const;
  void drop_oldest();
};
WEIR_LAZY_RECORD(Adwin, version, options, drifted, width, total, squares, levels);

}  // namespace weir::learning
