// Copying or moving a short std::string calls memcpy, which branches on the length. In real data the processor cannot predict that branch,
// and a misprediction costs more than the copy. These functions always copy 15 characters, and then set the length.
#pragma once

#include <array>
#include <bit>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>

#include <weir/record/text.hpp>

namespace weir {

/// Characters that every standard library holds without allocating, and so without throwing.
inline constexpr std::size_t kShortStringBytes = 15;

/// Both functions require that 16 bytes are readable from the start of the text.
[[gnu::always_inline, gnu::flatten]] inline void assign_padded(std::string& to, std::string_view text) {
  if (text.size() > kShortStringBytes) {
    std::string made(text);
    std::destroy_at(&to);
    std::construct_at(&to, std::move(made));
  } else {
    std::destroy_at(&to);
    std::construct_at(&to, text.data(), text.data() + kShortStringBytes)->erase(text.size());
  }
}
[[gnu::always_inline]] inline void assign_padded(Text& to, std::string_view text) {
  to = text.size() <= Text::kInside ? Text::inside(text.data(), static_cast<std::uint32_t>(text.size())) : Text(text);
}

/// `a == b`. Up to 32 characters are compared as two blocks, without a branch on their number.
[[gnu::always_inline]] inline bool strings_equal(const std::string& a, const std::string& b) {
  using Block [[gnu::vector_size(kShortStringBytes + 1)]] = signed char;  // every string's buffer is at least this large
  constexpr Block kPlaces = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
  const std::size_t size = a.size();
  if (size != b.size() || size > 2 * sizeof(Block)) return a == b;
  const auto differences = [&](std::size_t at) {
    Block one;
    Block other;
    std::memcpy(&one, a.data() + at, sizeof one);
    std::memcpy(&other, b.data() + at, sizeof other);
    return one != other;
  };
  const std::size_t last = (size - sizeof(Block)) & (0 - std::size_t{size > sizeof(Block)});
  const auto found = (differences(0) | differences(last)) & (kPlaces < static_cast<signed char>(size));
  const auto words = std::bit_cast<std::array<std::uint64_t, 2>>(found);
  return (words[0] | words[1]) == 0;
}

/// `to = std::move(from)`.
template <class T>
[[gnu::always_inline]] inline void assign_moved(T& to, T& from) {
  if constexpr (std::is_same_v<T, std::string>) {
    if (from.capacity() == kShortStringBytes) return assign_padded(to, {from.data(), std::min(from.size(), kShortStringBytes)});
  }
  to = std::move(from);
}

}  // namespace weir
