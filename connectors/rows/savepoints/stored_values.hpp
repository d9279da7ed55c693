// Decodes the state of a C++ function into SQL values, from nothing but its stored schema. The functions throw Failure if the input is
// truncated.
#pragma once

#include <weir/record/columns.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// The type that sql_type_of() gives the record, but nullable throughout.
DataType stored_type_of(const Schema& schema);

/// Appends the next value whose columns begin at `at`.
void append_stored_value(const Schema& schema, Cursors& in, std::size_t at, Vector& out);
/// Consumes a key in the encoding of state/state_key.hpp.
void append_stored_key(const Schema& schema, std::string_view& bytes, Vector& out);

}  // namespace weir::rows
