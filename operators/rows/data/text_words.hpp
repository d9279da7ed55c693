// A Text of up to Text::kInside bytes is padded with zeros, so its two words identify it. Loops over a column use them to hash and compare
// short strings without a branch.
#pragma once

#include <cstdint>
#include <cstring>

#include <weir/record/text.hpp>

namespace weir::rows {

struct TextWords {
  std::uint64_t head;
  std::uint64_t tail;
};

inline TextWords words_of(const Text& text) {
  TextWords words{};
  static_assert(sizeof words == sizeof text);
  std::memcpy(&words, static_cast<const void*>(&text), sizeof words);
  return words;
}

/// Returns whether two texts are equal, provided that at least one of them is short.
inline bool same_words(TextWords a, TextWords b) { return ((a.head ^ b.head) | (a.tail ^ b.tail)) == 0; }

}  // namespace weir::rows
