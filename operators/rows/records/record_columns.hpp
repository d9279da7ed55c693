// Turns C++ records into the columns of rows, with the types of record_types.hpp. The functions throw PermanentFailure for an enum whose
// value has no name. Thread-safe.
#pragma once

#include <weir/rows/record_types.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Appends a value to a vector of its SQL type.
void append_record_value(const ValueType& type, const void* value, Vector& out);
/// The same for one part of each record.
void append_record_column(const ValuePart& part, std::span<const void* const> records, Vector& out);

}  // namespace weir::rows
