// Rows carry no position of their own, so the message about a row that fails a job shows its values, by which people find it.
#pragma once

#include <cstddef>
#include <string>

#include <weir/rows/vector.hpp>

namespace weir::rows {

/// A value as a script would write it, cut where it would make a message unreadable.
std::string shown_value(const Vector& vector, std::size_t row, const DataType& type);
/// The text, or its first 200 bytes and "...".
std::string shown_text(std::string text);

/// "; the row has id = 7, name = 'Ann'", cut behind some lines. Fields without a name are left out; empty if all are.
std::string shown_row(const Fields& fields, const Vectors& columns, std::size_t row);

}  // namespace weir::rows
