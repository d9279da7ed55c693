// The logical properties of a relation: what the planner knows about its rows before any has arrived. Other relations rely on each
// property, so omitting one is always safe and claiming a false one is not. Value types.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/expression.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::sql {

using rows::ColumnList;
using rows::Expression;
using rows::Expressions;

/// Whether a column is a time attribute, which windows, temporal joins and OVER require.
enum class TimeKind : std::uint8_t {
  None,
  Event,       // the column to which the watermark refers
  Processing,  // PROCTIME(); operators read the clock, and do not need the column
};

/// The kind and the intervals of a window table function.
struct WindowShape {
  enum class Kind : std::uint8_t { Tumble, Hop, Cumulate, Session };
  Kind kind = Kind::Tumble;
  TimeKind time = TimeKind::Event;
  bool local = false;  // the time column is a TIMESTAMP_LTZ, so the bounds are in the session's time zone while the watermark is in UTC
  std::int64_t size_ms = 0;  // for a session, its gap
  std::int64_t step_ms = 0;  // the slide of HOP, the step of CUMULATE
  std::int64_t offset_ms = 0;

  friend bool operator==(const WindowShape&, const WindowShape&) = default;
};

/// A column that is window_start, window_end or window_time.
struct WindowBound {
  enum class Which : std::uint8_t { Start, End, Time };
  Which which = Which::Start;
  WindowShape shape = {};

  friend bool operator==(const WindowBound&, const WindowBound&) = default;
};

/// A column of a relation. A column that a relation passes through keeps these properties, unless the relation delays rows.
struct Attribute {
  std::string name;
  rows::DataType type;
  /// What the column means regardless of aliases, such as `sales.price` or `MAX(sales.price)`. EXPLAIN and state names use it.
  std::string origin = {};
  TimeKind time = TimeKind::None;
  std::optional<WindowBound> window = {};
  std::optional<Expression> constant = {};  // set if all rows have this value
  /// If set, every future row that is not late has a value in this column that is greater than the watermark plus this offset.
  std::optional<std::int64_t> after_watermark_ms = {};

  /// Returns the column as it is after an operator that emits rows regardless of the watermark, such as a regular join: neither a time
  /// attribute nor a window bound.
  Attribute without_time() const;
  /// Returns the column as it is on the NULL-padded side of an outer join.
  Attribute or_null() const;
};
using Attributes = std::vector<Attribute>;

/// The changelog mode; see newest_rows.hpp.
enum class Changes : std::uint8_t {
  Appends,
  Retracts,  // +row and -row
  Upserts,   // only for the result of Relation::as_upserts()
};

struct Properties {
  Attributes columns;
  Changes changes = Changes::Appends;
  /// For an updating relation, the first cause of updates, such as "GROUP BY auction, q.sql:9:1". Error messages quote it.
  std::string update_cause = {};
  /// Sets of columns in which no two current rows are equal, where NULL equals NULL. An empty set means that there is at most one row. The
  /// relation sorts each set, and keeps only a few of the smallest.
  std::vector<ColumnList> unique_keys = {};
  /// False if the new row of a unique key may arrive before the retraction of the old one, as after a join that partitions updating rows by
  /// other columns.
  bool keys_in_order = true;
  bool bounded = false;
  bool never_late = false;  // no row is late

  bool append_only() const { return changes == Changes::Appends; }
  /// Returns true if these columns, together with the constant columns, contain a unique key.
  bool is_unique(const ColumnList& key) const;
};

/// A column index that means that the column has been pruned.
inline constexpr std::uint32_t kNoColumn = 0xffffffff;

/// 0, 1, ..., count - 1.
ColumnList first_columns(std::size_t count);
/// Sorts the columns and removes duplicates.
ColumnList as_set(ColumnList columns);
/// Appends the columns that an expression reads.
void add_columns(ColumnList& columns, const Expression& expression);
/// Replaces each column c by mapping[c].
ColumnList renumbered(const ColumnList& columns, const ColumnList& mapping);
/// Renumbers each key in the same way, and drops the keys that have lost a column.
std::vector<ColumnList> surviving_keys(const std::vector<ColumnList>& keys, const ColumnList& mapping);
/// Inverts a column list: returns, for each of `count` columns, its first index in `kept`, or kNoColumn.
ColumnList inverse_mapping(const ColumnList& kept, std::size_t count);

}  // namespace weir::sql
