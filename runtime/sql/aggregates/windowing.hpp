// How a relation cuts its input into windows, as a window table function or GROUP BY says it. A value.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include <weir/rows/windows.hpp>
#include <weir/sql/query_binder.hpp>

namespace weir::sql {

/// window_start, window_end and window_time.
inline constexpr std::uint32_t kWindowColumns = 3;

struct Windowing {
  WindowShape shape = {};
  std::uint32_t time_column = kNoColumn;  // none by processing time
  bool given = false;                     // the rows have their windows already, and the time column is their window_end
  bool batch = false;                     // windows close at the end of the input, whatever the watermark says
  rows::TimeZone zone = {};               // UTC unless the shape is local

  /// For the operators.
  rows::Windows windows() const;
  Windowing renumbered(const ColumnList& places) const;

  /// The window's columns, where no row comes with a time at or before the watermark plus `after_watermark_ms`.
  Attributes bounds(const Relation& input, std::optional<std::int64_t> after_watermark_ms) const;

  /// "hop of 15 min every 5 min on sales.ts".
  std::string text(const Relation& input) const;
  std::string identity() const;
  void describe_dependencies(const Relation& input, Description& description) const;
};

/// The intervals of TUMBLE, HOP, CUMULATE or SESSION, in the order in which they are written. Throws SqlError.
WindowShape bind_window_shape(std::string_view function, std::span<const syntax::Expr> intervals, const QueryBinder& binder);

/// Windows of a shape by a time over `block.relation`, which gets a column for it if it needs one. Throws SqlError at `place` unless the
/// shape has the kind of that time, or in batch mode it is any timestamp.
Windowing bind_windowing(WindowShape shape, const Expression& time, Block& block, const QueryBinder& binder, const Place& place);

/// "90 s", "2 h".
std::string duration_text(std::int64_t ms);

}  // namespace weir::sql
