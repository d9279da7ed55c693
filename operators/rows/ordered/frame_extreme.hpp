// MIN or MAX over a frame whose ends only move forward, in amortized constant time for each row. It keeps a monotonic queue of the rows
// that no later row beats, whereas an accumulator that can retract any row must sort all values. Not thread-safe.
#pragma once

#include <deque>

#include <weir/rows/aggregate_call.hpp>

namespace weir::rows {

class FrameExtreme {
 public:
  /// Both arguments must outlive this object.
  FrameExtreme(const AggregateCall& call, const Vectors& columns);

  /// Appends the result for the rows from `first` up to `end`. Neither may be lower than in the previous call.
  void append_result(std::size_t first, std::size_t end, Vector& out);

 private:
  bool beats(std::size_t row, std::size_t other) const;

  const Vector& values_;
  const Vector* filter_;
  int direction_;                       // 1 for MAX, and -1 for MIN
  std::deque<std::size_t> candidates_;  // each beats the next
  std::size_t next_ = 0;                // the first row that has not been examined
};

}  // namespace weir::rows
