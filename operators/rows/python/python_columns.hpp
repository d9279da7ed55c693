// Types and vectors as parts of a message, laid out so that NumPy and Arrow use them without a copy. runtime/python/weir/_data/columns.py is
// the other end.
//
//   fields := count, (name, type) * count
//   type   := its name in SQL, precision, scale, fields
//   column := nulls, entries                   numbers and times. A decimal has 16 bytes; a timestamp of over 3 digits is in microseconds
//           | nulls, offsets, bytes            texts. Offsets have 4 bytes, begin with 0, and are one more than the rows
//           | nulls, offsets, column           lists
//           | nulls, column*                   rows
//   nulls  := a byte for each row, 1 for NULL; or no bytes
#pragma once

#include <weir/rows/python_message.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

void write_fields(MessageWriter& message, const Fields& fields);
void write_column(MessageWriter& message, const Vector& vector, const DataType& type);
void write_columns(MessageWriter& message, const Vectors& vectors, const Fields& fields);

/// These throw Failure unless the parts are `size` rows of the type.
Vector read_column(MessageReader& message, const DataType& type, std::size_t size);
Vectors read_columns(MessageReader& message, const Fields& fields, std::size_t size);

}  // namespace weir::rows
