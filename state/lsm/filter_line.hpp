// One cache line of a blocked Bloom filter (Putze, Sanders and Singler, 2007): a key sets one bit in each word. Filters are read from
// memory-mapped files, and a corrupt filter would hide rows, so each line has its own checksum. A value.
#pragma once

#include <array>
#include <bit>
#include <cstdint>

#include <weir/base/hash.hpp>

namespace weir::lsm {

class alignas(64) FilterLine {
 public:
  static constexpr std::size_t kKeys = 32;  // on average: two bytes per key, for about one false positive in 300

  /// Returns the index of the line for this hash. `lines` must be below 2^32.
  static std::size_t line_of(std::uint64_t hash, std::uint64_t lines) { return (hash >> 32) * lines >> 32; }

  void add(std::uint64_t hash) {
    std::uint64_t bits = hash_integer(hash);
    for (std::uint64_t& word : words_) {
      word |= std::uint64_t{1} << (bits & 63);
      bits >>= 6;
    }
  }

  bool may_have(std::uint64_t hash) const {
    std::uint64_t bits = hash_integer(hash);
    std::uint64_t has_all = 1;
    for (const std::uint64_t word : words_) {
      has_all &= word >> (bits & 63);
      bits >>= 6;
    }
    return has_all != 0;
  }

  /// The seed depends on the position, so that a valid line at the wrong position is detected.
  void seal(std::uint64_t seed) { check_ = check_at(seed); }
  bool is_intact(std::uint64_t seed) const { return check_ == check_at(seed); }

 private:
  std::uint64_t check_at(std::uint64_t seed) const {
    for (const std::uint64_t word : words_) seed = std::rotl((seed ^ word) * 0x9e3779b97f4a7c15, 29);
    return seed;
  }

  std::array<std::uint64_t, 7> words_{};
  std::uint64_t check_ = 0;
};

}  // namespace weir::lsm
