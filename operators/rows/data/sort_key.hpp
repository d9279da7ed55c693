// Normalized sort keys: bytes whose lexicographic order equals that of compare() in vector.hpp, so that sorted containers need no types. No
// key is a prefix of another, so keys of several columns, or a tie-breaking number, can be concatenated.
//
//   key     := 0 | 2                          NULL, first or last
//            | 1 value                        in descending order every byte of the value is inverted
//   value   := integer: 8 bytes, of Int128 16, big-endian, sign inverted | double: 8 bytes, ordered likewise
//            | text: its bytes, 0 as 0 255, then 0 0 | row: key* | list: (1 key)* 0
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include <weir/rows/vector.hpp>

namespace weir::rows {

struct SortColumn {
  std::uint32_t column = 0;
  bool descending = false;
  bool nulls_last = false;  // SQL's default equals `descending`, since NULL is the smallest value

  friend bool operator==(const SortColumn&, const SortColumn&) = default;
};

void append_sort_key(const Vectors& columns, std::span<const SortColumn> order, std::size_t row, std::string& out);
/// Ascending, NULL first.
void append_sort_key(const Vector& vector, std::size_t row, std::string& out);

}  // namespace weir::rows
