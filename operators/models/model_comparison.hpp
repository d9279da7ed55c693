// Measures how much a shadow version differs from the serving version, over all batches that both have scored. A value.
#pragma once

#include <cstdint>

#include <weir/operators/model.hpp>

namespace weir {

struct ModelComparison {
  double tolerance = 0;  // see ModelOptions
  std::uint64_t rows = 0;
  /// Rows in which any value differs, or which only one of the two has scored.
  std::uint64_t disagreements = 0;
  double largest_difference = 0;  // between two finite real numbers

  /// Rows that neither has scored do not count.
  void add(const ModelScores& served, const ModelScores& shadow);
};

}  // namespace weir
