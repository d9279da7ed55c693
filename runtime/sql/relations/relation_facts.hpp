// What a planner knows about the rows of a relation before any has come. Every fact is a promise that others rely on, so leaving one out
// is always safe. Values.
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

/// Whether a column is a time attribute, by which windows, temporal joins and OVER may go.
enum class TimeKind : std::uint8_t {
  None,
  Event,       // the watermark is about it
  Processing,  // PROCTIME(). An operator that goes by it asks the clock, and does not need the column
};

/// How a window table function cuts time.
struct WindowShape {
  enum class Kind : std::uint8_t { Tumble, Hop, Cumulate, Session };
  Kind kind = Kind::Tumble;
  TimeKind time = TimeKind::Event;
  bool local = false;        // the time column is a TIMESTAMP_LTZ, so the bounds are in the session's zone and the watermark is not
  std::int64_t size_ms = 0;  // of a session, its gap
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

/// A column of a relation. One that a relation passes on keeps all this, unless the relation holds rows back.
struct Attribute {
  std::string name;
  rows::DataType type;
  /// What it means whatever the aliases are, for EXPLAIN and the names of state: `sales.price`, `MAX(sales.price)`.
  std::string origin = {};
  TimeKind time = TimeKind::None;
  std::optional<WindowBound> window = {};
  std::optional<Expression> constant = {};  // the value that all rows have
  /// No row that is still to come, late ones aside, has a value here at or before the watermark plus this.
  std::optional<std::int64_t> after_watermark_ms = {};

  /// Behind an operator that sends rows whatever the watermark is, as a regular join does: no time attribute, and no window's bound.
  Attribute without_time() const;
  /// On the outer side of a join.
  Attribute or_null() const;
};
using Attributes = std::vector<Attribute>;

/// See newest_rows.hpp.
enum class Changes : std::uint8_t {
  Appends,
  Retracts,  // +row and -row
  Upserts,   // only of what Relation::as_upserts() returns
};

struct Facts {
  Attributes columns;
  Changes changes = Changes::Appends;
  /// Unless it appends, the first cause, for the message of a sink that cannot take changes: "GROUP BY auction, q.sql:9:1".
  std::string why_changes = {};
  /// Sets of columns in which no two rows are equal at the same time, with NULL equal to NULL. An empty one: there is one row at most.
  /// The relation sorts each, and keeps a few of the smallest.
  std::vector<ColumnList> unique_keys = {};
  /// False where the +new of a unique key may come before its -old, as behind a join that deals changing rows by other columns.
  bool keys_in_order = true;
  bool bounded = false;
  bool punctual = false;  // no row is late

  bool appends() const { return changes == Changes::Appends; }
  /// Whether these columns, with the constant ones, hold a unique key.
  bool is_unique(const ColumnList& key) const;
};

/// In the place of a column's number: the column is gone.
inline constexpr std::uint32_t kNoColumn = 0xffffffff;

/// 0, 1, ..., count - 1.
ColumnList first_columns(std::size_t count);
/// Ascending, each once.
ColumnList as_set(ColumnList columns);
/// Adds the columns of an expression at the end.
void add_columns(ColumnList& columns, const Expression& expression);
/// With places[c] for each column c.
ColumnList renumbered(const ColumnList& columns, const ColumnList& places);
/// The same for each key, without the keys of which a column is gone.
std::vector<ColumnList> surviving_keys(const std::vector<ColumnList>& keys, const ColumnList& places);
/// For each of `count` columns, where it first comes among `kept`, or kNoColumn.
ColumnList places_among(const ColumnList& kept, std::size_t count);

}  // namespace weir::sql
