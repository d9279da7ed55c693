// Rows carry no source position, so the message about a row that fails a job shows its values, by which users can find it.
#pragma once

#include <cstddef>
#include <string>

#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Formats a value like a SQL literal, truncated to keep a message readable.
std::string shown_value(const Vector& vector, std::size_t row, const DataType& type);
/// Returns the text, or its first 200 bytes followed by "...".
std::string shown_text(std::string text);

/// Returns "; the row has id = 7, name = 'Ann'", truncated after a few lines. Unnamed fields are omitted; if all are, the result is empty.
std::string shown_row(const Fields& fields, const Vectors& columns, std::size_t row);

}  // namespace weir::rows
