#include <weir/base/hash.hpp>

#include <algorithm>
#include <array>

#define XXH_INLINE_ALL
#include <xxhash.h>

#ifdef WEIR_XXHASH_DISPATCH
// From the shared library, whose header conflicts with XXH_INLINE_ALL. It uses AVX2 or AVX-512 where the processor has them.
extern "C" XXH64_hash_t XXH3_64bits_dispatch(const void* input, std::size_t bytes);  // NOLINT(readability-identifier-naming)
#endif

namespace weir {

std::uint64_t hash_bytes(std::string_view bytes) {
#ifdef WEIR_XXHASH_DISPATCH
  constexpr std::size_t kDispatchedBytes = 4096;  // keys are shorter, and gain more from the inlined code
  if (bytes.size() >= kDispatchedBytes) return XXH3_64bits_dispatch(bytes.data(), bytes.size());
#endif
  return XXH3_64bits(bytes.data(), bytes.size());
}

// XXH3 has a formula for each of these ranges of length. Texts are dealt out to them first, so that its branches are guessed right.
void hash_texts(std::span<const std::string_view> texts, std::uint64_t* hashes) {
  constexpr std::size_t kTogether = 256;
  std::array<std::array<std::uint8_t, kTogether>, 4> ranges;
  for (; !texts.empty(); hashes += kTogether) {
    const std::size_t count = std::min(texts.size(), kTogether);
    std::array<std::size_t, 4> sizes{};
    for (std::size_t i = 0; i < count; ++i) {
      const std::size_t size = texts[i].size();
      for (std::size_t range = 0; range < ranges.size(); ++range) ranges[range][sizes[range]] = static_cast<std::uint8_t>(i);
      sizes[0] += std::size_t{size <= 3};
      sizes[1] += std::size_t{size - 4 <= 4};
      sizes[2] += std::size_t{size - 9 <= 7};
      sizes[3] += std::size_t{size > 16};
    }
    for (std::size_t range = 0; range < ranges.size(); ++range) {
      for (const std::uint8_t i : std::span(ranges[range]).first(sizes[range])) hashes[i] = XXH3_64bits(texts[i].data(), texts[i].size());
    }
    if (count == texts.size()) return;
    texts = texts.subspan(count);
  }
}

}  // namespace weir
