// Vectors are sent and stored as Columns, in the same form as a C++ record with optional fields, so that generic tools such as `weir tap`
// can read them. Every value is optional in that form, regardless of its type. Thread-safe.
#pragma once

#include <cstddef>

#include <weir/record/columns.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

Schema schema_of(const DataType& type);
/// Returns a record schema. Names that are invalid in a schema, or duplicated, are changed.
Schema schema_of(const Fields& fields);

/// Appends a vector to the columns starting at `at`. Returns the index of the next column.
std::size_t write_vector(const Vector& vector, const DataType& type, Columns& block, std::size_t at);

/// Reads `count` entries from the columns starting at `at`. Throws Failure if they have fewer.
Vector read_vector(const DataType& type, std::size_t count, Cursors& in, std::size_t at);

/// The same two for one vector per field, in consecutive columns.
std::size_t write_vectors(const Vectors& vectors, const Fields& fields, Columns& block, std::size_t at);
Vectors read_vectors(const Fields& fields, std::size_t count, Cursors& in, std::size_t at);

}  // namespace weir::rows
