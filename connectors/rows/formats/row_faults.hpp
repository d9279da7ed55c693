// What the formats say about a row that fails for a cause outside their grammar: its length or its encoding. The readers of C++ jobs have
// options for both and name them; tables have none.
#pragma once

#include <optional>
#include <string_view>
#include <utility>

#include <weir/connectors/format.hpp>

namespace weir::rows {

/// About a row that was cut.
FormatError too_long_error(std::string_view place, const Row& row);

/// The error of a row, which also says what to do if the row is not UTF-8.
FormatError with_encoding_advice(FormatError error, const Row& row);

/// Gives `read` a line or a message of JSON, without the byte order mark that files which were joined have in their middle.
template <class Read>
std::optional<FormatError> read_json_row(std::string_view place, Row row, Read read) {
  constexpr std::string_view kMark = "\xEF\xBB\xBF";
  if (row.cut) return too_long_error(place, row);
  if (row.text.starts_with(kMark)) row.text.remove_prefix(kMark.size());
  std::optional<FormatError> error = read(row);
  if (error) [[unlikely]]
    error = with_encoding_advice(std::move(*error), row);
  return error;
}

}  // namespace weir::rows
