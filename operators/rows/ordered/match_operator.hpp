// MATCH_RECOGNIZE: finds runs of consecutive rows in a partition that fit a pattern, and emits one row for each. The output has the
// partition keys, and then the measures. The input must be append-only, and so is the output.
//
// A pattern is a sequence of distinct variables, so the rows of a variable are contiguous. State: the partial matches and their rows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/aggregate_call.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/time_ordered_operator.hpp>

namespace weir::rows {

/// Each variable is one bit of a 64-bit word.
inline constexpr std::size_t kMostPatternVariables = 64;
/// The limit on the sum of the bounds of a pattern's quantifiers, since each repetition is a state of the automaton.
inline constexpr std::int64_t kMostPatternRepeats = 10'000;
/// The limit per partition. Every partial match costs time for every row, so a partition with more fails the job.
inline constexpr std::size_t kMostPartialMatches = 10'000;

/// A value that is derived from a match. Within a condition, the current row counts as the last row of its variable.
struct MatchValue {
  enum class Kind : std::uint8_t {
    Column,
    Aggregate,
    Classifier,  // the name of the last row's variable
    Time,        // the time of the row, or the end of WITHIN, that completed the match
    Clock,
  };

  Kind kind = Kind::Column;
  DataType type = {};
  std::optional<std::uint32_t> variable = {};  // the variable whose rows are meant; empty for all rows of the match
  std::uint32_t column = 0;
  bool from_first = false;  // FIRST rather than LAST
  std::int64_t offset = 0;  // the offset among the variable's rows, from the first or the last
  std::int64_t back = 0;    // for PREV: then this many rows back in the partition
  AggregateCall aggregate = {};

  friend bool operator==(const MatchValue&, const MatchValue&) = default;
};

/// Expressions in which column i is values[i].
struct MatchFormula {
  std::vector<MatchValue> values = {};
  Expressions expressions = {};
};

struct PatternVariable {
  std::string name;
  std::int64_t least = 1;
  std::optional<std::int64_t> most = 1;  // empty: no limit
  bool reluctant = false;
  MatchFormula condition = {};  // one expression

  /// As in Flink, the next variable gets no row that a greedy one could take.
  bool is_greedy() const { return !reluctant && most != least && most != 1; }
};

struct RowPattern {
  enum class Skip : std::uint8_t { ToNextRow, PastLastRow, ToFirst, ToLast };

  std::vector<PatternVariable> variables = {};  // at least one is required, and the last is not greedy
  Skip skip = Skip::ToNextRow;
  std::uint32_t skip_to = 0;
  std::optional<Duration> within = {};
  MatchFormula measures = {};
  std::string where = {};  // its location in the script, for messages
};

OperatorFactory match_rows(Partitioning partitioning, TimeOrder order, RowPattern pattern);

}  // namespace weir::rows
