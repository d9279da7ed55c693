// A reader of savepoints does not have the C++ types of the state, only their stored schemas. These are the counterparts of Codec<T>,
// append_key() and position_of() that interpret a schema; a test keeps them equal. Everything here borrows its input, and throws Failure
// if it is truncated. Single-threaded.
#pragma once

#include <string>
#include <string_view>

#include <weir/record/columns.hpp>

namespace weir {

/// Consumes the scalars of a value in columns. `at` is the scalar's column.
struct ColumnScalars {
  Cursors& in;

  std::string_view text(std::size_t at) const { return in.next_text(at); }
  double real(const Schema& of, std::size_t at) const;
  /// Also reads the units of a decimal, the nanoseconds of a timestamp, and the number of elements of an optional or a container.
  Int128 integer(const Schema& of, std::size_t at) const;
};

/// The same for key bytes (state_key.hpp), which hold the scalars in the same order.
struct KeyScalars {
  std::string_view& bytes;

  std::string_view text(std::size_t at) const;
  double real(const Schema& of, std::size_t at) const;
  /// Throws PermanentFailure if the key does not fit the schema's type.
  Int128 integer(const Schema& of, std::size_t at) const;
};

/// Consumes the value whose columns begin at `at`, and returns its position_of(). A type without positions gets bytes that identify the value.
std::string stored_position(const Schema& schema, Cursors& in, std::size_t at);

}  // namespace weir
