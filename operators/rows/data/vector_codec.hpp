// Vectors are sent and stored as Columns, in the form that a C++ record with optional fields has, so that what looks at any stream, such
// as `weir tap`, can read them. Every value is optional there, whatever its type says. Any thread.
#pragma once

#include <cstddef>

#include <weir/record/columns.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

Schema schema_of(const DataType& type);
/// A record. Names that a schema cannot hold, or that come twice, are changed.
Schema schema_of(const Fields& fields);

/// Appends a vector to the columns from `at` on. Returns the column behind them.
std::size_t write_vector(const Vector& vector, const DataType& type, Columns& block, std::size_t at);

/// Reads `count` entries from the columns from `at` on. Throws Failure when they have fewer.
Vector read_vector(const DataType& type, std::size_t count, Cursors& in, std::size_t at);

}  // namespace weir::rows
