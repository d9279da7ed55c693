// Java rounds and prints a double by its shortest decimal representation, so 1.005 rounds to 1.01 although the double is slightly smaller.
// DecimalDigits holds such digits, or those of a number in a string, like java.math.BigDecimal. A value type.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir::rows {

class DecimalDigits {
 public:
  enum class Cut : std::uint8_t { HalfAwayFromZero, TowardZero };

  /// `number` must be valid: an optional minus, digits, a point and an exponent.
  explicit DecimalDigits(std::string_view number);
  /// `number` must be finite. Uses the digits that Java prints: 100.0, 1.0E10.
  explicit DecimalDigits(double number);

  /// The power of ten of the first digit.
  std::int64_t exponent() const { return std::ssize(digits_) - 1 - scale_; }
  /// Multiplies by a power of ten.
  void shift(std::int64_t places) { scale_ -= places; }
  /// Keeps at most `scale` fractional digits. A negative scale also clears digits before the point.
  void round(std::int64_t scale, Cut cut);

  double to_double() const;
  /// Formats without an exponent, and with at least `least_scale` fractional digits.
  void append_plain(std::string& out, std::int64_t least_scale = 0) const;
  /// As BigDecimal.toString: 1.50, 1E+3, 1E-8.
  void append_as_java(std::string& out) const;

 private:
  bool is_zero() const { return digits_ == "0"; }
  const char* sign() const { return is_negative_ && !is_zero() ? "-" : ""; }

  bool is_negative_ = false;
  std::string digits_;  // without leading zeros
  std::int64_t scale_ = 0;
};

}  // namespace weir::rows
