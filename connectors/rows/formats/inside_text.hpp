// Most texts that are written lie inside their Text. Copying and checking all 12 places of such a text needs no branch on its length.
#pragma once

#include <bit>
#include <cstring>

#include <weir/record/text.hpp>

namespace weir::rows {

/// Copies a text of up to Text::kInside bytes, and writes 16. False if it is longer, or if `is_special(bytes)` holds for one of its bytes;
/// that gets them as a vector of signed char.
template <class IsSpecial>
[[gnu::always_inline]] inline bool copy_inside_text(const Text& text, char* to, IsSpecial is_special) {
  using Bytes [[gnu::vector_size(16)]] = signed char;
  using Words [[gnu::vector_size(16)]] = std::uint64_t;
  constexpr Bytes kPlaces = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
  if (text.size() > Text::kInside) return false;
  std::uint64_t first = 0;
  std::uint32_t last = 0;
  static_assert(sizeof first + sizeof last == Text::kInside);
  std::memcpy(&first, text.data(), sizeof first);
  std::memcpy(&last, text.data() + sizeof first, sizeof last);
  const auto bytes = std::bit_cast<Bytes>(Words{first, last});
  std::memcpy(to, &bytes, sizeof bytes);
  const auto found = std::bit_cast<Words>(is_special(bytes) & (kPlaces < static_cast<signed char>(text.size())));
  return (found[0] | found[1]) == 0;
}

}  // namespace weir::rows
