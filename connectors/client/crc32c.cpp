#include <weir/connectors/crc32c.hpp>

#include <weir/base/check.hpp>
#include <weir/record/value_type.hpp>

#ifdef __x86_64__
#include <nmmintrin.h>
#endif

namespace weir {

#ifdef __x86_64__

namespace {

constexpr std::uint32_t kPolynomial = 0x82f63b78;  // the highest bit is x^0
constexpr std::size_t kLaneBytes = 2048;           // the instruction takes three cycles, so three lanes run side by side

constexpr std::uint32_t times_x(std::uint32_t crc) { return (crc >> 1U) ^ ((crc & 1U) * kPolynomial); }

/// The checksum after a lane of zero bytes more: a product with x^(8 kLaneBytes).
std::uint64_t past_lane(std::uint64_t crc) {
  constexpr std::uint32_t kFactor = [] {
    std::uint32_t power = 1U << 31U;
    for (std::size_t bit = 0; bit < 8 * kLaneBytes; ++bit) power = times_x(power);
    return power;
  }();
  std::uint64_t product = 0;
  std::uint32_t term = kFactor;
#pragma GCC unroll 32  // makes the terms constants
  for (unsigned bit = 0; bit < 32; ++bit, term = times_x(term)) product ^= ((crc >> (31 - bit)) & 1U) * term;
  return product;
}

}  // namespace

bool has_crc32c() { return __builtin_cpu_supports("sse4.2") != 0; }

__attribute__((target("sse4.2"))) std::uint32_t crc32c(std::string_view bytes) {
  std::uint64_t crc = UINT32_MAX;
  for (; bytes.size() >= 3 * kLaneBytes; bytes.remove_prefix(3 * kLaneBytes)) {
    std::uint64_t second = 0;
    std::uint64_t third = 0;
    for (std::size_t at = 0; at < kLaneBytes; at += 8) {
      crc = _mm_crc32_u64(crc, load<std::uint64_t>(&bytes[at]));
      second = _mm_crc32_u64(second, load<std::uint64_t>(&bytes[at + kLaneBytes]));
      third = _mm_crc32_u64(third, load<std::uint64_t>(&bytes[at + 2 * kLaneBytes]));
    }
    crc = past_lane(past_lane(crc) ^ second) ^ third;
  }
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) crc = _mm_crc32_u64(crc, load<std::uint64_t>(bytes.data()));
  auto last = static_cast<std::uint32_t>(crc);
  for (const char byte : bytes) last = _mm_crc32_u8(last, static_cast<std::uint8_t>(byte));
  return ~last;
}

#else

bool has_crc32c() { return false; }

std::uint32_t crc32c(std::string_view /*bytes*/) {
  WEIR_CHECK(has_crc32c(), "this processor has no instruction for CRC-32C");
  return 0;
}

#endif

}  // namespace weir
