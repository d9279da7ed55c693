// The partial matches of one partition, whose rows are numbered from 0. A complete match waits while one that began earlier may still
// succeed. Value types.
//
//   stored := oldest next open-count complete-count match*      numbers, packed as integers are
//   match  := state start-time bound*                           one bound more than there are variables
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <weir/operators/pattern_places.hpp>
#include <weir/rows/accumulator.hpp>
#include <weir/rows/match_operator.hpp>

namespace weir::rows {

/// A cached aggregate of the rows from `first` up to `end`. A condition has needed it, and will probably need it again with more rows.
struct RunningAggregate {
  std::int64_t first = 0;
  std::int64_t end = 0;
  Accumulator sums;
};

struct PartialMatch {
  patterns::State state = patterns::kComplete;
  std::int64_t start_time = 0;
  std::vector<std::int64_t> bounds;  // the rows of variable i are those from bounds[i] up to bounds[i + 1]

  // The remaining members are not checkpointed.
  patterns::Conditions holding = 0;                        // the conditions that the current row satisfies
  std::vector<std::shared_ptr<RunningAggregate>> running;  // shared with the matches that branched off this one

  std::int64_t start() const { return bounds.front(); }
};

struct PartialMatches {
  std::int64_t oldest = 0;  // the number of the oldest stored row
  std::int64_t next = 0;
  std::vector<PartialMatch> open;      // sorted by start
  std::vector<PartialMatch> complete;  // see earliest_match.hpp

  /// Returns the number of the first row that any match uses, or `next` if there is no match.
  std::int64_t earliest_start() const;

  void save(std::string& out) const;
  static PartialMatches load(std::string_view bytes, std::size_t variables);
};

}  // namespace weir::rows
