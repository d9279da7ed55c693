// The sink of a materialized view. It counts the copies of each row, and can report the counts as of recent checkpoints (kept_view.hpp).
//
//   state   := key: a packed row; value: its count, 8 bytes. A count of 0 stands for no row (see view_log.hpp)
//   columns := packed number of fields, (packed size, name, type)*
//   type    := packed id, nullable, precision and scale; columns
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// The timeout of a query, and therefore how long a view keeps a checkpoint's rows for it.
inline constexpr std::chrono::seconds kLongestQuery{10};

struct ViewSpec {
  std::string name;
  std::string table;  // the name of its state
  Fields fields;
  ColumnList partitioned_by;
};

/// Begins the entry of a view's stored signature (premises.hpp) that has its description in hexadecimal, a newline and its name. With it, a
/// node can read the view from a checkpoint.
inline constexpr std::string_view kStoredViewColumns = "view columns\n";

/// Accepts append-only or updating input. The retraction of a row that is not present is ignored.
OperatorFactory view_rows(ViewSpec spec);

std::string packed_columns(const Fields& fields);
/// Ignores what follows the columns. Throws Failure.
Fields unpacked_columns(std::string_view bytes);

}  // namespace weir::rows
