// Rows in state lie all over the memory. Asking for many of them before the first is read lets their cache misses overlap.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace weir::rows {

/// Always inline, because g++ 12 drops the calls of a function that only fetches.
[[gnu::always_inline]] inline void prefetch_bytes(std::string_view bytes) {
  constexpr std::size_t kLineBytes = 64;
  constexpr std::size_t kMostBytes = 512;  // from there on the processor reads ahead by itself
  const std::size_t size = std::min(bytes.size(), kMostBytes);
  for (std::size_t at = 0; at < size; at += kLineBytes) __builtin_prefetch(bytes.data() + at);
  __builtin_prefetch(bytes.data() + size);
}

}  // namespace weir::rows
