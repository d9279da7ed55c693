// A sliding frame subtracts the values that leave it. In floating point that is inexact: a small value that was added beside a large one is
// lost, and stays lost after the large one has left. This class tracks the largest magnitude in the frame, and reports when the aggregates
// should be recomputed from the frame's rows. Not thread-safe.
#pragma once

#include <cstddef>
#include <deque>
#include <vector>

#include <weir/rows/aggregate_call.hpp>

namespace weir::rows {

class FrameMagnitudes {
 public:
  /// Tracks the calls that sum floating-point values. The calls refer to columns of `input`.
  FrameMagnitudes(const std::vector<AggregateCall>& calls, const Fields& input);

  /// Resets to an empty frame.
  void clear();
  /// The frame now holds the rows from `first` up to `end`; neither moves backwards. Returns whether the aggregates must be computed again.
  /// That costs amortized constant time for each row, since the greatest magnitude must have fallen by a fixed factor.
  bool slide(const Vectors& columns, std::size_t first, std::size_t end);

 private:
  struct Candidate {
    std::size_t row = 0;
    double magnitude = 0;
  };
  struct Sum {
    std::uint32_t column = 0;
    std::optional<std::uint32_t> filter = {};
    std::deque<Candidate> candidates = {};  // a monotonic queue of the rows that no later row exceeds, largest first
    double peak = 0;                        // the greatest magnitude since the aggregates were last computed from the rows

    double magnitude_at(const Vectors& columns, std::size_t row) const;
    double greatest() const { return candidates.empty() ? 0 : candidates.front().magnitude; }
  };

  std::vector<Sum> sums_;
  std::size_t end_ = 0;
};

}  // namespace weir::rows
