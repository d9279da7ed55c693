#include <weir/base/crc32c.hpp>

#include <cstring>

#include <weir/base/check.hpp>

#ifdef __x86_64__
#include <nmmintrin.h>
#endif

namespace weir {

#ifdef __x86_64__

namespace {

constexpr std::uint32_t kPolynomial = 0x82f63b78;  // the highest bit is x^0

std::uint64_t crc_word_at(const char* bytes) {
  std::uint64_t word = 0;
  std::memcpy(&word, bytes, sizeof word);
  return word;
}

constexpr std::uint32_t times_x(std::uint32_t crc) { return (crc >> 1U) ^ ((crc & 1U) * kPolynomial); }

/// The checksum after a lane of zero bytes more: a product with x^(8 LaneBytes).
template <std::size_t LaneBytes>
std::uint64_t past_lane(std::uint64_t crc) {
  constexpr std::uint32_t kFactor = [] {
    std::uint32_t power = 1U << 31U;
    for (std::size_t bit = 0; bit < 8 * LaneBytes; ++bit) power = times_x(power);
    return power;
  }();
  std::uint64_t product = 0;
  std::uint32_t term = kFactor;
#pragma GCC unroll 32  // makes the terms constants
  for (unsigned bit = 0; bit < 32; ++bit, term = times_x(term)) product ^= ((crc >> (31 - bit)) & 1U) * term;
  return product;
}

/// The instruction takes three cycles, so three lanes run side by side.
template <std::size_t LaneBytes>
__attribute__((target("sse4.2"))) std::uint64_t crc_of_lanes(std::uint64_t crc, const char* bytes) {
  std::uint64_t second = 0;
  std::uint64_t third = 0;
#pragma GCC unroll 4
  for (std::size_t at = 0; at < LaneBytes; at += 8) {
    crc = _mm_crc32_u64(crc, crc_word_at(bytes + at));
    second = _mm_crc32_u64(second, crc_word_at(bytes + at + LaneBytes));
    third = _mm_crc32_u64(third, crc_word_at(bytes + at + 2 * LaneBytes));
  }
  return past_lane<LaneBytes>(past_lane<LaneBytes>(crc) ^ second) ^ third;
}

}  // namespace

bool has_crc32c() { return __builtin_cpu_supports("sse4.2") != 0; }

__attribute__((target("sse4.2"))) std::uint32_t extend_crc32c(std::uint32_t before, std::string_view bytes) {
  constexpr std::size_t kLongLane = 16384;  // bytes; joining the lanes then takes almost no time
  constexpr std::size_t kShortLane = 2048;
  std::uint64_t crc = ~before;
  for (; bytes.size() >= 3 * kLongLane; bytes.remove_prefix(3 * kLongLane)) crc = crc_of_lanes<kLongLane>(crc, &bytes.front());
  for (; bytes.size() >= 3 * kShortLane; bytes.remove_prefix(3 * kShortLane)) crc = crc_of_lanes<kShortLane>(crc, &bytes.front());
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) crc = _mm_crc32_u64(crc, crc_word_at(&bytes.front()));
  auto last = static_cast<std::uint32_t>(crc);
  for (const char byte : bytes) last = _mm_crc32_u8(last, static_cast<std::uint8_t>(byte));
  return ~last;
}

#else

bool has_crc32c() { return false; }

std::uint32_t extend_crc32c(std::uint32_t /*before*/, std::string_view /*bytes*/) {
  WEIR_CHECK(has_crc32c(), "this processor has no instruction for CRC-32C");
  return 0;
}

#endif

std::uint32_t crc32c(std::string_view bytes) { return extend_crc32c(0, bytes); }

}  // namespace weir
