#include <weir/base/digits.hpp>

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>

#include <dragonbox/dragonbox.h>

namespace weir {
namespace {

static_assert(std::endian::native == std::endian::little);

constexpr std::uint64_t kHundredMillion = 100'000'000;

/// The eight digits of a number as the bytes of a word. It is halved into fours, pairs and single digits, side by side.
std::uint64_t spread_digits(std::uint64_t number) {
  const std::uint64_t fours = number / 10'000 | number % 10'000 << 32;
  const std::uint64_t hundreds = (fours * 10'486 >> 20) & 0x0000007f0000007f;
  const std::uint64_t pairs = hundreds | (fours - 100 * hundreds) << 16;
  const std::uint64_t tens = (pairs * 103 >> 10) & 0x000f000f000f000f;
  return tens | (pairs - 10 * tens) << 8;
}

char* write_spread(char* to, std::uint64_t digits) {
  digits |= 0x3030303030303030;
  std::memcpy(to, &digits, sizeof digits);
  return to + sizeof digits;
}

/// Writes a number of up to eight digits, without leading zeros.
char* write_leading(char* to, std::uint64_t number) {
  const std::uint64_t digits = spread_digits(number);
  const int zeros = std::countr_zero(digits | std::uint64_t{1} << 56) / 8;
  return write_spread(to, digits >> 8 * zeros) - zeros;
}

char* write_magnitude(char* to, std::uint64_t number) {
  if (number < kHundredMillion) return write_leading(to, number);
  return write_spread(write_magnitude(to, number / kHundredMillion), spread_digits(number % kHundredMillion));
}

char* write_sign(char* to, auto number) {
  *to = '-';
  return to + int{number < 0};
}

template <class Real>
[[gnu::noinline]] char* write_shortest(char* to, Real number) {
  constexpr std::size_t kMostDecimals = 24;
  const auto decimal = jkj::dragonbox::to_decimal(number);
  std::array<char, 4 * kMostDecimals> padded;  // the digits between zeros, so that each side of the point is one copy
  padded.fill('0');
  const char* const point = write_magnitude(&padded[kMostDecimals], decimal.significand) + decimal.exponent;
  const char* const first = std::min<const char*>(&padded[kMostDecimals], point - 1);
  to = write_sign(to, number);
  std::memcpy(to, first, 16);
  to += point - first;
  *to = '.';
  std::memcpy(to + 1, point, kMostDecimals);
  return decimal.exponent < 0 ? to + 1 - decimal.exponent : to;
}

}  // namespace

char* write_digits(char* to, std::int64_t number) {
  return write_magnitude(write_sign(to, number), number < 0 ? 0 - static_cast<std::uint64_t>(number) : static_cast<std::uint64_t>(number));
}

char* write_fixed(char* to, double number) {
  // Most numbers were once decimals of few places. No two decimals of 15 digits are the same double, so one that reads back is the shortest.
  constexpr double kRounding = 0x1p52;  // a sum with it has no fraction
  const double rounded = std::abs(number) * 1e8 + kRounding - kRounding;
  if (rounded >= 1e15 || rounded / 1e8 != std::abs(number)) return write_shortest(to, number);
  const auto units = static_cast<std::uint64_t>(static_cast<std::int64_t>(rounded));
  to = write_leading(write_sign(to, number), units / kHundredMillion);
  const std::uint64_t decimals = spread_digits(units % kHundredMillion);
  *to = '.';
  return decimals == 0 ? to : write_spread(to + 1, decimals) - std::countl_zero(decimals) / 8;
}

char* write_fixed(char* to, float number) { return write_shortest(to, number); }

}  // namespace weir
