// State keeps rows, and keys, as bytes: one place in memory for a row, no text that holds the chunk of others, and equal rows have equal
// bytes. A row is its values one after the other, so rows can be joined by appending them. The bytes stay the same when an integer or a
// decimal gets more digits before the point, a FLOAT becomes a DOUBLE, or a text longer.
//
//   value   := 0                                     NULL
//            | n + 1, n bytes                        an integer of any storage: zigzag, the least byte first, without zeros at the end
//            | 1, 8 bytes                            FLOAT and DOUBLE: the bits of the double; all NaNs are one
//            | varint(n + 1), n bytes                a text
//            | 1, value*                             a row
//            | varint(n + 1), n values               a list
//
// Reading bytes that end too early throws Failure.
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
/// As a value of a column of integers is packed.
void pack_integer(Int128 value, std::string& out);

/// These take what they read off the front of the bytes.
void unpack_value(std::string_view& bytes, Vector& out);
void unpack_row(std::string_view& bytes, std::span<Vector> out);
Int128 unpack_integer(std::string_view& bytes);  // 0 for NULL
/// Returns the bytes of the value.
std::string_view take_value(std::string_view& bytes, const DataType& type);

/// Adds many rows, a column at a time, which is several times as fast. A row without bytes gives NULLs.
void unpack_rows(std::span<std::string_view> rows, std::span<Vector> out);

/// The rows of a batch, packed a column at a time. Keeps its memory from one batch to the next. One thread.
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
