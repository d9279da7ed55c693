// LMDB orders keys by their bytes, so numbers in keys are written with the highest byte first.
#pragma once

#include <bit>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace weir {

template <class Number>
void append_big_endian(std::string& bytes, Number number) {
  for (int shift = static_cast<int>(sizeof(Number)) * 8 - 8; shift >= 0; shift -= 8) {
    bytes.push_back(static_cast<char>(number >> shift & 0xff));
  }
}

/// Reads a number from the front, which must be long enough, and removes it there.
template <class Number>
Number take_big_endian(std::string_view& bytes) {
  static_assert(std::endian::native == std::endian::little && sizeof(Number) <= sizeof(std::uint64_t));
  std::uint64_t word = 0;
  std::memcpy(&word, bytes.data(), sizeof(Number));
  bytes.remove_prefix(sizeof(Number));
  return static_cast<Number>(__builtin_bswap64(word) >> (64 - 8 * sizeof(Number)));
}

}  // namespace weir
