// A JoinClause is a join as the query states it, and a JoinPlan is the algorithm chosen for it: regular, interval, window, temporal or
// lookup. The choice follows Flink's rules, from the condition and the properties of both sides, because it decides whether the result is
// append-only and how late rows are handled. Columns are numbered as in join_spec.hpp. All types here are values.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include <weir/rows/regular_join.hpp>
#include <weir/sql/lookup_retry.hpp>
#include <weir/sql/relation.hpp>

namespace weir::sql {

using rows::JoinType;
using rows::kLeftSide;
using rows::kRightSide;

struct JoinClause {
  /// How the right side is read.
  enum class Reading : std::uint8_t {
    Stream,
    Versions,  // FOR SYSTEM_TIME AS OF an event time
    Lookup,    // FOR SYSTEM_TIME AS OF a processing time; the right side is Calcs over a Scan
  };

  std::array<RelationPtr, 2> sides;
  JoinType type = JoinType::Inner;
  Expression condition;
  Location location = {};
  rows::TimeZone zone = {};
  std::array<std::optional<Duration>, 2> time_to_live = {};
  bool single_match = false;              // for a scalar subquery that is not known to be unique: a second match fails the job
  bool batch = false;                     // only final rows are emitted, and no row expires
  bool hashed = false;                    // in batch mode: a regular join of append-only sides is a hash join
  std::uint32_t build_side = kRightSide;  // the side that a hash join stores
  bool always_regular = false;            // the planner has brought its sides together, so their time attributes do not count
  bool is_broadcast = false;              // a hint allows a star join to keep the right side in every task

  Reading reading = Reading::Stream;
  std::array<std::uint32_t, 2> times = {};  // for Versions: the time column of each side
  ColumnList version_key = {};              // for Versions: the primary key of the right side
  LookupRetry retry = {};                   // for Lookup

  const Relation& side(std::uint32_t number) const { return *sides[number]; }
  std::uint32_t first_column(std::uint32_t number) const { return number == kLeftSide ? 0 : static_cast<std::uint32_t>(sides[0]->width()); }
  /// The number of columns of both sides together.
  std::uint32_t width() const { return static_cast<std::uint32_t>(sides[0]->width() + sides[1]->width()); }
  /// Returns the side that holds all columns of the expression, or nullopt. An expression without columns belongs to the left side.
  std::optional<std::uint32_t> side_of(const Expression& expression) const;
  /// Rewrites an expression over one side to that side's own column indexes.
  Expression within(std::uint32_t number, const Expression& expression) const;
  /// Formats the expression with the origins of its columns.
  std::string text_of(const Expression& expression) const;
};

/// An equi-join key: two expressions that must be equal, each over the columns of its own side.
struct JoinKey {
  std::array<Expression, 2> values;
  bool null_matches = false;
  bool is_window_bound = false;
};

struct JoinPlan {
  enum class Strategy : std::uint8_t { Regular, Interval, Window, Temporal, Lookup };

  Strategy strategy = Strategy::Regular;
  bool is_hash_join = false;  // for Regular
  std::vector<JoinKey> keys = {};
  Expressions rest = {};  // the residual conjuncts, which are neither keys nor time bounds

  std::array<std::uint32_t, 2> times = {};  // the time column of each side; for Window, its window_end
  std::int64_t lower_ms = 0;                // for Interval, as in IntervalJoinSpec
  std::int64_t upper_ms = 0;
  std::array<rows::Retention, 2> retention = {};  // for Regular

  /// Returns the keys of a side that are plain columns.
  ColumnList key_columns(std::uint32_t side) const;
  /// Returns false for a join with a TTL or a rule that saves state.
  bool keeps_all_rows() const;
};

/// The bounds that a condition puts on a timestamp of the right side minus a timestamp of the left side.
struct TimeDistance {
  std::array<std::uint32_t, 2> columns = {};  // each as an index within its own side
  std::optional<std::int64_t> lower_ms = {};
  std::optional<std::int64_t> upper_ms = {};
};
/// Returns the time distances for which the condition has both a lower and an upper bound.
std::vector<TimeDistance> bounded_distances(const JoinClause& clause);

/// Strips casts to a wider integer, since integers of every width are packed and hashed identically.
Expression without_widening(const Expression& value);
/// Returns the call that compares two values if the conjunct has the form of a join key, and otherwise null.
const Expression* key_equality_of(const Expression& conjunct);

JoinPlan plan_join(const JoinClause& clause);
/// Returns true if a temporal join must remember the version that each left row matched. That is so when the left rows come from a Top-N,
/// which retracts them later with their original times.
bool remembers_versions(const JoinClause& clause);
/// Returns true if the condition is evaluated again for retractions.
bool tests_pairs_again(const JoinClause& clause, const JoinPlan& plan);

/// Derives the properties of the join's full output: the columns of both sides, of the left side only, or of the left side and the mark.
Properties join_properties(const JoinClause& clause, const JoinPlan& plan);

}  // namespace weir::sql
