// Equal names do not prove that an idle task's files have not grown. The Listing of such a task has a fingerprint that no watermark has,
// so that only its time can cover another listing.
#pragma once

#include <cstdint>

namespace weir {

/// The lowest bit is set in all other fingerprints. The result is never 0.
constexpr std::uint32_t with_growing_files(std::uint32_t fingerprint) { return (fingerprint & ~1U) | 2U; }

}  // namespace weir
