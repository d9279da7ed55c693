// The rows of a query's result, as they pass between processes and to the client ports.
//
//   rows := (size:4 bytes)*       one for each value, row by row; the size is big-endian, and -1 for NULL
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/rows/vector.hpp>

namespace weir::sql {

enum class ValueFormat : std::uint8_t {
  Text,    // as CAST(value AS STRING) in UTC; bytes in hexadecimal, after \x
  Packed,  // see packed_rows.hpp
};

/// Appends values to rows. Not thread-safe.
class ResultValues {
 public:
  /// `out` must outlive this object.
  ResultValues(std::string& out, ValueFormat format) : out_(out), format_(format) {}

  void add(const rows::Vector& column, std::size_t row, const rows::DataType& type);
  void add_packed_row(std::string_view row, const rows::Fields& fields);
  /// These add a STRING and a BIGINT.
  void add_text(std::string_view text);
  void add_integer(std::int64_t number);
  void add_null();

 private:
  void add_bytes(std::string_view bytes);

  std::string& out_;
  ValueFormat format_;
  std::string value_;
};

}  // namespace weir::sql
