#include <weir/record/decimal_units.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

#include <weir/base/hash.hpp>
#include <weir/base/text_input.hpp>

namespace weir {
namespace {

__extension__ using UInt128 = unsigned __int128;

constexpr auto kLongPowersOfTen = [] {
  std::array<UInt128, kMaxPrecision + 1> powers{1};
  for (std::size_t i = 1; i < powers.size(); ++i) powers[i] = powers[i - 1] * 10;
  return powers;
}();

UInt128 ten_to(std::int64_t exponent) { return kLongPowersOfTen[static_cast<std::size_t>(exponent)]; }
UInt128 magnitude_of(Int128 units) { return units < 0 ? -static_cast<UInt128>(units) : static_cast<UInt128>(units); }

/// A whole number of 256 bits with a sign: room for the product of any two decimals.
struct LongNumber {
  UInt128 high = 0;
  UInt128 low = 0;
  bool negative = false;

  static LongNumber of(Int128 units) { return {0, magnitude_of(units), units < 0}; }

  static LongNumber product(UInt128 a, UInt128 b) {
    const auto lower = [](UInt128 number) -> UInt128 { return static_cast<std::uint64_t>(number); };
    const UInt128 least = lower(a) * lower(b);
    const UInt128 middle = (a >> 64) * lower(b) + (least >> 64);
    const UInt128 other = lower(a) * (b >> 64) + lower(middle);
    return {(a >> 64) * (b >> 64) + (middle >> 64) + (other >> 64), other << 64 | lower(least)};
  }

  bool is_zero() const { return high == 0 && low == 0; }
  bool is_smaller_than(const LongNumber& other) const { return high != other.high ? high < other.high : low < other.low; }

  /// Multiplies by 10^count; false when that overflows.
  bool append_zeros(std::int64_t count) {
    for (; count > 0 && !is_zero(); count -= kMaxPrecision) {
      const UInt128 factor = ten_to(std::min<std::int64_t>(count, kMaxPrecision));
      const LongNumber of_low = product(low, factor);
      const LongNumber of_high = product(high, factor);
      low = of_low.low;
      high = of_low.high + of_high.low;
      if (of_high.high != 0 || high < of_low.high) return false;
    }
    return true;
  }

  /// Divides by a number of 1 to 2^127 and returns the remainder.
  UInt128 divide(UInt128 divisor) {
    if (high == 0) {
      const UInt128 rest = low % divisor;
      low /= divisor;
      return rest;
    }
    UInt128 rest = high % divisor;
    high /= divisor;
    for (int bit = 0; bit < 128; ++bit) {  // the bits of the quotient come in where those of the dividend leave
      rest = rest << 1 | low >> 127;
      low <<= 1;
      if (rest < divisor) continue;
      rest -= divisor;
      low |= 1;
    }
    return rest;
  }

  /// Adds 1 to the magnitude.
  void round_up() { high += ++low == 0 ? 1 : 0; }
};

LongNumber long_sum(LongNumber a, LongNumber b) {
  if (a.is_smaller_than(b)) std::swap(a, b);
  if (a.negative != b.negative) return {a.high - b.high - (a.low < b.low ? 1 : 0), a.low - b.low, a.negative};
  const UInt128 low = a.low + b.low;
  return {a.high + b.high + (low < a.low ? 1 : 0), low, a.negative};
}

/// The sum in units of the larger scale.
LongNumber aligned_sum(Scaled a, Scaled b) {
  LongNumber first = LongNumber::of(a.units);
  LongNumber second = LongNumber::of(b.units);
  first.append_zeros(b.scale - a.scale);
  second.append_zeros(a.scale - b.scale);
  return long_sum(first, second);
}

std::string digits_text(int count) { return std::to_string(count) + (count == 1 ? " digit" : " digits"); }
Error too_large_for(DecimalType type) { return {"has more than " + digits_text(type.precision - type.scale) + " before the point"}; }
Error too_fine_for(DecimalType type) { return {"has more than " + digits_text(type.scale) + " after the point"}; }

/// The units in `to` of number / 10^scale.
Result<Int128> fitted_units(LongNumber number, std::int64_t scale, DecimalType to, Rounding rounding) {
  if (!number.append_zeros(to.scale - scale)) return too_large_for(to);
  for (std::int64_t excess = scale - to.scale; excess > 0 && !number.is_zero(); excess -= kMaxPrecision) {
    const UInt128 divisor = ten_to(std::min<std::int64_t>(excess, kMaxPrecision));
    const UInt128 rest = number.divide(divisor);
    if (rest != 0 && rounding == Rounding::Refuse) return too_fine_for(to);
    if (excess <= kMaxPrecision && rest >= divisor / 2) number.round_up();
  }
  if (number.high != 0 || number.low >= ten_to(to.precision)) return too_large_for(to);
  const auto units = static_cast<Int128>(number.low);
  return number.negative ? -units : units;
}

/// A number as it is written.
struct WrittenNumber {
  bool negative = false;
  std::string_view whole;
  std::string_view fraction;
  std::int64_t exponent = 0;
};

std::optional<WrittenNumber> split_written(std::string_view text) {
  TextInput in{text};
  const auto take_sign = [&in] { return !in.take('+') && in.take('-'); };  // true for a minus sign
  WrittenNumber number;
  number.negative = take_sign();
  number.whole = in.digits();
  if (in.take('.')) number.fraction = in.digits();
  if (number.whole.empty() && number.fraction.empty()) return std::nullopt;
  if (in.take_one_of("eE")) {
    constexpr std::int64_t kFar = std::int64_t{1} << 48;  // more places than any text has digits
    const bool down = take_sign();
    const std::string_view digits = in.digits();
    if (digits.empty()) return std::nullopt;
    for (const char digit : digits) number.exponent = std::min(number.exponent * 10 + (digit - '0'), kFar);
    if (down) number.exponent = -number.exponent;
  }
  if (!in.rest.empty()) return std::nullopt;
  return number;
}

}  // namespace

std::string to_text(DecimalType type) { return "decimal(" + std::to_string(type.precision) + "," + std::to_string(type.scale) + ")"; }

Result<Int128> rescale(Scaled number, DecimalType to, Rounding rounding) {
  if (number.scale == to.scale && magnitude_of(number.units) < ten_to(to.precision)) return number.units;
  return fitted_units(LongNumber::of(number.units), number.scale, to, rounding);
}

Result<Int128> parse_decimal(std::string_view text, DecimalType to, Rounding rounding) {
  const auto written = split_written(text);
  if (!written) return Error{"is not a decimal number"};
  // How many digits are still to come before the units end. The digit at 0 is the one that rounds.
  std::int64_t left = static_cast<std::int64_t>(written->whole.size()) + written->exponent + to.scale;
  LongNumber number{.negative = written->negative};
  for (const std::string_view digits : {written->whole, written->fraction}) {
    for (const char digit : digits) {
      if (left > 0) {
        if (number.low >= ten_to(to.precision - 1)) return too_large_for(to);
        number.low = number.low * 10 + static_cast<unsigned>(digit - '0');
      } else if (digit != '0' && rounding == Rounding::Refuse) {
        return too_fine_for(to);
      } else if (left == 0 && digit >= '5') {
        number.round_up();
      }
      --left;
    }
  }
  return fitted_units(number, to.scale - std::max<std::int64_t>(left, 0), to, rounding);
}

void append_decimal(std::string& out, Scaled number) {
  std::array<char, kMaxPrecision + 1> room{};
  std::size_t first = room.size();
  UInt128 rest = magnitude_of(number.units);
  for (; rest >> 64 != 0; rest /= 10) room[--first] = static_cast<char>('0' + static_cast<int>(rest % 10));
  for (auto small = static_cast<std::uint64_t>(rest); small != 0; small /= 10) room[--first] = static_cast<char>('0' + small % 10);
  const std::string_view digits = std::string_view(room.data(), room.size()).substr(first);
  const auto scale = static_cast<std::size_t>(number.scale);
  const std::size_t behind = std::min(scale, digits.size());
  if (number.units < 0) out += '-';
  out += digits.size() > scale ? digits.substr(0, digits.size() - scale) : "0";
  if (scale > 0) out.append(1, '.').append(scale - behind, '0').append(digits.substr(digits.size() - behind));
}

double decimal_to_double(Scaled number) {
  constexpr int kExactPowers = 22;  // of ten, in a double: one division of two exact numbers rounds once
  if (magnitude_of(number.units) >> 53 == 0 && number.scale <= kExactPowers) {
    return static_cast<double>(static_cast<std::int64_t>(number.units)) / static_cast<double>(ten_to(number.scale));
  }
  std::string text;
  append_decimal(text, number);
  double nearest = 0;
  std::from_chars(text.data(), text.data() + text.size(), nearest);
  return nearest;
}

Result<Int128> decimal_from_double(double number, DecimalType to, Rounding rounding) {
  std::array<char, 32> room{};
  const char* end = std::to_chars(room.data(), room.data() + room.size(), number, std::chars_format::scientific).ptr;
  return parse_decimal({room.data(), static_cast<std::size_t>(end - room.data())}, to, rounding);
}

std::string to_big_endian(Int128 units) {
  std::string bytes(1, static_cast<char>(units));
  while (units < -128 || units > 127) {
    units >>= 8;
    bytes += static_cast<char>(units);
  }
  std::reverse(bytes.begin(), bytes.end());
  return bytes;
}

Result<Int128> from_big_endian(std::string_view bytes) {
  if (bytes.empty()) return Error{"has no bytes"};
  Int128 units = static_cast<unsigned char>(bytes.front()) < 0x80 ? 0 : -1;
  for (const char byte : bytes) {
    if (units >> 119 != 0 && units >> 119 != -1) return Error{"has more than " + digits_text(kMaxPrecision)};
    units = units * 256 + static_cast<unsigned char>(byte);
  }
  return units;
}

Result<Int128> add_decimals(Scaled a, Scaled b, DecimalType to) {
  Int128 sum = 0;
  if (a.scale == to.scale && b.scale == to.scale && !__builtin_add_overflow(a.units, b.units, &sum) &&
      magnitude_of(sum) < ten_to(to.precision)) {
    return sum;
  }
  return fitted_units(aligned_sum(a, b), std::max(a.scale, b.scale), to, Rounding::HalfAwayFromZero);
}

Result<Int128> multiply_decimals(Scaled a, Scaled b, DecimalType to) {
  LongNumber product = LongNumber::product(magnitude_of(a.units), magnitude_of(b.units));
  product.negative = (a.units < 0) != (b.units < 0);
  return fitted_units(product, a.scale + b.scale, to, Rounding::HalfAwayFromZero);
}

Result<Int128> divide_decimals(Scaled a, Scaled b, DecimalType to) {
  if (b.units == 0) return Error{"is a division by zero"};
  LongNumber quotient{0, magnitude_of(a.units), (a.units < 0) != (b.units < 0)};
  const int zeros = to.scale - a.scale + b.scale;
  if (!quotient.append_zeros(zeros)) return too_large_for(to);  // no divisor brings 2^256 down to 38 digits
  const UInt128 divisor = magnitude_of(b.units);
  const UInt128 rest = quotient.divide(divisor);
  if (zeros >= 0 && rest >= divisor - rest) quotient.round_up();  // otherwise the quotient's own last digits decide
  return fitted_units(quotient, to.scale - std::min(zeros, 0), to, Rounding::HalfAwayFromZero);
}

int compare_decimals(Scaled a, Scaled b) {
  const LongNumber difference = aligned_sum(a, {-b.units, b.scale});
  if (difference.is_zero()) return 0;
  return difference.negative ? -1 : 1;
}

Scaled without_trailing_zeros(Scaled number) {
  auto strip = [scale = number.scale](auto units) mutable {
    for (; scale > 0 && units % 10 == 0; --scale) units /= 10;
    return Scaled{units, scale};
  };
  const auto small = static_cast<std::int64_t>(number.units);
  return small == number.units ? strip(small) : strip(number.units);  // 64 bits divide without a call
}

std::uint64_t hash_decimal(Scaled number) {
  const auto [units, scale] = without_trailing_zeros(number);
  const std::uint64_t low = hash_integer(static_cast<std::uint64_t>(units));
  return hash_join(hash_join(low, static_cast<std::uint64_t>(units >> 64)), static_cast<std::uint64_t>(scale));
}

}  // namespace weir
