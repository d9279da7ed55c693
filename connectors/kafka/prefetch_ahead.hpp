// Each length in a string of messages leads to the next, so a walk through megabytes of them would wait for memory at every step.
#pragma once

#include <algorithm>
#include <string_view>

namespace weir::kafka {

/// After a step of `stepped` bytes: prefetches as many bytes, at a fixed distance into the rest.
inline void prefetch_ahead(std::string_view rest, std::size_t stepped) {
  constexpr std::size_t kDistance = 4096;  // bytes
  constexpr std::size_t kLineBytes = 64;
  const std::size_t end = std::min(rest.size(), kDistance + std::min(stepped, kDistance));
  for (std::size_t at = kDistance; at < end; at += kLineBytes) __builtin_prefetch(&rest[at], 0, 2);
}

}  // namespace weir::kafka
