// Tables keep their entries in slots of slabs that never move. A slab has as many slots as all before it together, so a table of few entries
// is small, and one of many has few slabs.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>

namespace weir {

struct SlabSizes {
  static constexpr std::uint32_t kFirst = 8;  // slots
  static constexpr std::size_t kMost = 30;    // slabs: as many as slots have numbers

  /// The bit width of slot / kFirst, from the exponent of a double: the instruction for it that every x86 has is slow on AMD's.
  static std::size_t slab_of(std::uint32_t slot) {
    constexpr auto kExponent = [](std::uint32_t number) { return std::bit_cast<std::uint64_t>(static_cast<double>(number)) >> 52; };
    return kExponent(slot | (kFirst - 1)) - kExponent(kFirst - 1);
  }
  /// The slots of so many slabs.
  static std::size_t capacity_of(std::size_t slabs) { return slabs == 0 ? 0 : std::size_t{kFirst} << (slabs - 1); }
  static std::size_t size_of(std::size_t slab) { return capacity_of(slab + 1) - capacity_of(slab); }
};

}  // namespace weir
