// Tables keep their entries in slabs that never move. Each slab has as many slots as all earlier slabs together, so a small table uses
// little memory and a large table has few slabs.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>

namespace weir {

struct SlabSizes {
  static constexpr std::uint32_t kFirst = 8;  // slots
  static constexpr std::size_t kMost = 30;    // slabs; enough for all slot numbers

  /// Computes the bit width of slot / kFirst from the exponent of a double, because the baseline x86 instruction is slow on AMD.
  static std::size_t slab_of(std::uint32_t slot) {
    constexpr auto kExponent = [](std::uint32_t number) { return std::bit_cast<std::uint64_t>(static_cast<double>(number)) >> 52; };
    return kExponent(slot | (kFirst - 1)) - kExponent(kFirst - 1);
  }
  /// Returns the total number of slots in the first `slabs` slabs.
  static std::size_t capacity_of(std::size_t slabs) { return slabs == 0 ? 0 : std::size_t{kFirst} << (slabs - 1); }
  static std::size_t size_of(std::size_t slab) { return capacity_of(slab + 1) - capacity_of(slab); }
};

}  // namespace weir
