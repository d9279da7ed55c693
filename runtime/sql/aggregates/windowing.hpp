// How a relation assigns its input to windows, as given by a window table function or a group window in GROUP BY. A value type.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include <weir/rows/firing_aggregate.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// window_start, window_end and window_time.
inline constexpr std::uint32_t kWindowColumns = 3;

struct Windowing {
  WindowShape shape = {};
  std::uint32_t time_column = kNoColumn;  // kNoColumn for processing time
  bool given = false;                     // the rows already carry their windows, and the time column is their window_end
  bool batch = false;                     // windows close at the end of the input, regardless of the watermark
  rows::TimeZone zone = {};               // UTC unless the shape is local

  /// Converts to the form that the operators take.
  rows::Windows windows() const;
  Windowing renumbered(const ColumnList& mapping) const;

  /// Returns the three window columns. `after_watermark_ms` is that of the time column; see Attribute.
  Attributes bounds(const Relation& input, std::optional<std::int64_t> after_watermark_ms) const;

  /// Returns a text such as "hop of 15 min every 5 min on sales.ts". It is part of state names, so its wording must not change.
  std::string text(const Relation& input) const;
  std::string identity() const;
  std::uint64_t fingerprint(const RelationFingerprint& input) const;
  void describe_dependencies(const Relation& input, Description& description) const;
};

/// Binds the interval arguments of TUMBLE, HOP, CUMULATE or SESSION, given in the order of the call. Throws SqlError.
WindowShape bind_window_shape(std::string_view function, std::span<const syntax::Expr> intervals, const QueryBinder& binder);

/// Binds windows of `shape` over `time`, and adds a column to `block.relation` if the time is computed. Throws SqlError at `location` unless
/// `shape.time` names a time attribute; in batch mode any timestamp is accepted.
Windowing bind_windowing(WindowShape shape, const Expression& time, Block& block, const QueryBinder& binder, const Location& location);

/// Reads the settings 'table.exec.emit.*' for a window aggregate. Returns nullopt if its windows fire only once. Throws SqlError.
std::optional<rows::WindowFiring> bind_firing(const Windowing& windowing, const ScriptSettings& settings, const Location& location);

/// Formats a duration, such as "90 s" or "2 h".
std::string duration_text(std::int64_t ms);

}  // namespace weir::sql
