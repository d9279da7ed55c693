// A batch that is larger than what a core has at hand comes from main memory again at every step of the pipeline.
#pragma once

#include <algorithm>
#include <cstddef>

namespace weir {

/// How many records a source should put into a batch, of the `most` that it may.
template <class T>
constexpr std::size_t batch_room(std::size_t most) {
  constexpr std::size_t kBytes = 128 << 10;  // a part of a core's second cache
  constexpr std::size_t kLeast = 32;         // fewer, and the batch costs more than its records
  return std::min(most, std::max(kLeast, kBytes / sizeof(T)));
}

}  // namespace weir
