// MATCH_RECOGNIZE: finds runs of rows that follow one another in a partition and fit a pattern, and sends a row for each. The output has the
// columns of the partition, and then the measures. The input must append, and so does the output.
//
// A pattern is a sequence of different variables, so the rows of a variable lie side by side. State: the matches under way, and their rows.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/aggregate_call.hpp>
#include <weir/rows/expression.hpp>
#include <weir/rows/time_ordered_operator.hpp>

namespace weir::rows {

/// Each is a bit of a word.
inline constexpr std::size_t kMostPatternVariables = 64;
/// Of the numbers in a pattern's quantifiers together: each is a state of the automaton.
inline constexpr std::int64_t kMostPatternRepeats = 10'000;
/// Of one partition. Each costs time at each of its rows, so a partition with more fails the job.
inline constexpr std::size_t kMostPartialMatches = 10'000;

/// Something that is known of a match. Within a condition, the row that is being tried counts as the last of its variable.
struct MatchValue {
  enum class Kind : std::uint8_t {
    Column,
    Aggregate,
    Classifier,  // the name of the last row's variable
    Time,        // that of the row, or of the end of WITHIN, that let the match be sent
    Clock,
  };

  Kind kind = Kind::Column;
  DataType type = {};
  std::optional<std::uint32_t> variable = {};  // whose rows are meant; empty: all of the match
  std::uint32_t column = 0;
  bool from_first = false;  // FIRST rather than LAST
  std::int64_t offset = 0;  // rows of the variable from there
  std::int64_t back = 0;    // PREV: then rows of the partition back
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

  /// As in Flink: the next variable gets no row that this one could take.
  bool is_greedy() const { return !reluctant && most != least && most != 1; }
};

struct RowPattern {
  enum class Skip : std::uint8_t { ToNextRow, PastLastRow, ToFirst, ToLast };

  std::vector<PatternVariable> variables = {};  // at least one must come, and the last is not greedy
  Skip skip = Skip::ToNextRow;
  std::uint32_t skip_to = 0;
  std::optional<Duration> within = {};
  MatchFormula measures = {};
  std::string where = {};  // its place in a script, for messages
};

OperatorFactory match_rows(Partitioning partitioning, TimeOrder order, RowPattern pattern);

}  // namespace weir::rows
