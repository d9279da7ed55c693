// The packed encoding in which state stores rows and keys. A packed row is contiguous, keeps no shared string buffer alive, and equal rows
// have equal bytes. A row is the concatenation of its values, so rows can be joined by appending them. The bytes stay the same when an
// integer or a decimal gets more digits before the point, when a FLOAT becomes a DOUBLE, and when a string type gets longer.
//
//   value   := 0                                     NULL
//            | n + 1, n bytes                        an integer of any storage: zigzag, little-endian, without trailing zeros
//            | 1, 8 bytes                            FLOAT and DOUBLE: the bits of the double; all NaNs are one
//            | varint(n + 1), n bytes                a text
//            | 1, value*                             a row
//            | varint(n + 1), n values               a list
//
// Reading truncated bytes throws Failure.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/vector.hpp>

namespace weir::rows {

void pack_value(const Vector& vector, std::size_t row, std::string& out);
void pack_row(const Vectors& columns, std::size_t row, std::string& out);
/// Packs an integer in the same way as a value of an integer column.
void pack_integer(Int128 value, std::string& out);

/// These consume what they read from the front of `bytes`.
void unpack_value(std::string_view& bytes, Vector& out);
void unpack_row(std::string_view& bytes, std::span<Vector> out);
Int128 unpack_integer(std::string_view& bytes);  // 0 for NULL
/// Consumes one value, and returns its bytes.
std::string_view take_value(std::string_view& bytes, const DataType& type);

/// Unpacks many rows column by column, which is several times as fast as row by row. An empty view gives a row of NULLs.
void unpack_rows(std::span<std::string_view> rows, std::span<Vector> out);
/// The same into new columns, one per field.
Vectors columns_of_packed(std::span<const Field> fields, std::span<std::string_view> rows);

/// Copies of packed rows in one buffer, for rows whose state may change before they are emitted. Not thread-safe.
class CopiedRows {
 public:
  void add(std::string_view row) { ends_.push_back(bytes_.append(row).size()); }
  std::size_t size() const { return ends_.size(); }
  std::size_t bytes() const { return bytes_.size(); }
  /// Unpacks all rows, and removes them.
  Vectors take(const Fields& fields);

 private:
  std::string bytes_;
  std::vector<std::size_t> ends_;
};

/// The rows of a batch, packed column by column. Reuses its memory from one batch to the next. Not thread-safe.
class PackedRows {
 public:
  void assign(const Vectors& columns, std::size_t size);

  std::size_t size() const { return spans_.size(); }
  /// Valid until the next assign().
  std::string_view operator[](std::size_t row) const { return {bytes_.data() + spans_[row].begin, spans_[row].end - spans_[row].begin}; }

  struct Span {
    std::size_t begin = 0;
    std::size_t end = 0;
  };

 private:
  std::vector<char> bytes_;
  std::vector<Span> spans_;
};

}  // namespace weir::rows
