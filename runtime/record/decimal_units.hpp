// Arithmetic, text and bytes of exact decimals whose precision and scale are known only at run time. A decimal is a whole number of
// units and a type that says what a unit is: 490 units of decimal(10,2) are 4.90. Decimal<P, S> in decimal.hpp is the typed form.
//
// A result that has too many digits is an Error, never a wrapped number. Halves round away from zero. An Error's message is meant to follow
// the name of the value: "has more than 2 digits after the point". Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/base/result.hpp>

namespace weir {

__extension__ using Int128 = __int128;

/// The largest precisions that always fit 16 bytes and 8 bytes.
inline constexpr int kMaxPrecision = 38;
inline constexpr int kMaxShortPrecision = 18;

/// SQL's DECIMAL(precision, scale): the number of all digits, 1 to 38, and of those after the point, 0 to the precision.
struct DecimalType {
  int precision = 0;
  int scale = 0;

  friend constexpr bool operator==(DecimalType, DecimalType) = default;
};

/// The number units / 10^scale. The units have 38 digits at most.
struct Scaled {
  Int128 units = 0;
  int scale = 0;
};

/// How to handle fractional digits beyond a type's scale. Zeros are always dropped.
enum class Rounding : std::uint8_t { Refuse, HalfAwayFromZero };

/// "decimal(10,2)".
std::string to_text(DecimalType type);

/// Converts a number to the units of another type. Accepts any units and any scale, including a negative one.
Result<Int128> rescale(Scaled number, DecimalType to, Rounding rounding);

/// Reads [+-] digits [. digits] [e [+-] digits] of any length, without going through a double. "5." and ".5" are numbers too.
Result<Int128> parse_decimal(std::string_view text, DecimalType to, Rounding rounding);

/// Appends plain digits, with as many after the point as the scale says: "-0.50".
void append_decimal(std::string& out, Scaled number);

/// The nearest double.
double decimal_to_double(Scaled number);
/// Converts the shortest decimal form of a double, so 0.1 is 0.1 and 2.675 rounds to 2.68. NaN and infinities are Errors.
Result<Int128> decimal_from_double(double number, DecimalType to, Rounding rounding);

/// Units as big-endian two's complement, as Avro and Parquet have them, in as few bytes as hold them and at least one.
std::string to_big_endian(Int128 units);
/// Reads bytes of any length; an Error when there are none or the number needs more than 16.
Result<Int128> from_big_endian(std::string_view bytes);

/// Each of these works out the exact result and rounds it once, to the scale of `to`. Division by zero is an Error.
Result<Int128> add_decimals(Scaled a, Scaled b, DecimalType to);
Result<Int128> multiply_decimals(Scaled a, Scaled b, DecimalType to);
Result<Int128> divide_decimals(Scaled a, Scaled b, DecimalType to);

/// Below, at or above 0 as `a` is less than, equal to or greater than `b`.
int compare_decimals(Scaled a, Scaled b);

/// Removes trailing zeros from the fraction. Keys and hashes use this form, so that they survive a change of scale.
Scaled without_trailing_zeros(Scaled number);
/// Stable, as those of base/hash.hpp.
std::uint64_t hash_decimal(Scaled number);

}  // namespace weir
