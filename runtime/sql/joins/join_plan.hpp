// What a join says, and how it is run. The way follows from the condition and from the facts of both sides, as it does in Flink, since it
// decides whether the result appends and what becomes of late rows. Columns are numbered as in join_spec.hpp. Values.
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
  Place place = {};
  rows::TimeZone zone = {};
  std::array<std::optional<Duration>, 2> time_to_live = {};
  bool single_partner = false;  // a scalar subquery that may have more rows than one, which fails the job
  bool batch = false;           // only final rows are emitted, and no row expires

  Reading reading = Reading::Stream;
  std::array<std::uint32_t, 2> times = {};  // of Versions: each side's column
  ColumnList version_key = {};              // of Versions: columns of the right side
  LookupRetry retry = {};                   // of Lookup

  const Relation& side(std::uint32_t number) const { return *sides[number]; }
  std::uint32_t first_column(std::uint32_t number) const { return number == kLeftSide ? 0 : static_cast<std::uint32_t>(sides[0]->width()); }
  /// The columns of both sides.
  std::uint32_t width() const { return static_cast<std::uint32_t>(sides[0]->width() + sides[1]->width()); }
  /// The side that has all columns of an expression; the left one if there are none.
  std::optional<std::uint32_t> side_of(const Expression& expression) const;
  /// An expression over one side, in that side's own numbers.
  Expression within(std::uint32_t number, const Expression& expression) const;
  /// In the words of the columns' origins.
  std::string text_of(const Expression& expression) const;
};

/// Two values that must be equal, each over its own side.
struct JoinKey {
  std::array<Expression, 2> values;
  bool null_matches = false;
  bool is_window_bound = false;
};

struct JoinPlan {
  enum class Way : std::uint8_t { Regular, Interval, Window, Temporal, Lookup };

  Way way = Way::Regular;
  std::vector<JoinKey> keys = {};
  Expressions rest = {};  // the conjuncts that neither keys nor bounds stand for

  std::array<std::uint32_t, 2> times = {};  // each side's time column; of Window, the windows' ends
  std::int64_t lower_ms = 0;                // of Interval, as in IntervalJoinSpec
  std::int64_t upper_ms = 0;
  std::array<rows::Retention, 2> retention = {};  // of Regular

  /// A side's keys that are just columns.
  ColumnList key_columns(std::uint32_t side) const;
};

/// What a condition says of a timestamp of the right side less one of the left side.
struct TimeDistance {
  std::array<std::uint32_t, 2> columns = {};  // each in its side's own numbers
  std::optional<std::int64_t> lower_ms = {};
  std::optional<std::int64_t> upper_ms = {};
};
/// Those that have both bounds.
std::vector<TimeDistance> bounded_distances(const JoinClause& clause);

JoinPlan plan_join(const JoinClause& clause);
/// Whether a temporal join's left rows have passed a rank, which takes them back with their old times.
bool remembers_versions(const JoinClause& clause);
/// Whether the condition is also computed for rows that are taken back.
bool tests_pairs_again(const JoinClause& clause, const JoinPlan& plan);

/// Of all its columns: both sides, the left one, or the left one and the mark.
Facts join_facts(const JoinClause& clause, const JoinPlan& plan);

}  // namespace weir::sql
