// Rows in state are scattered across memory. Prefetching many of them before reading the first lets their cache misses overlap.
#pragma once

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace weir {

/// Always inlined, because g++ 12 removes calls to a function that only prefetches.
[[gnu::always_inline]] inline void prefetch_bytes(std::string_view bytes) {
  constexpr std::size_t kLineBytes = 64;
  constexpr std::size_t kMaxBytes = 512;  // beyond this the hardware prefetcher takes over
  const std::size_t size = std::min(bytes.size(), kMaxBytes);
  for (std::size_t at = 0; at < size; at += kLineBytes) __builtin_prefetch(bytes.data() + at);
  __builtin_prefetch(bytes.data() + size);
}

}  // namespace weir
