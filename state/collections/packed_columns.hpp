// Stores the columns of one row as a single string.
//
//   column := 2n, n bytes | 2n + 1, (length text)*     fixed-width data, or n texts; the numbers are varints
#pragma once

#include <span>
#include <string>
#include <string_view>

#include <weir/record/columns.hpp>

namespace weir {

void pack_column(const Column& column, std::string& value);
/// Appends to the columns. Throws Failure if the value is truncated.
void unpack_columns(std::string_view value, std::span<Column> columns);

}  // namespace weir
