// Java rounds and prints a double by the shortest digits that stand for it, so 1.005 rounds to 1.01 although the double lies below it.
// DecimalDigits are such digits, or those of a number in a text, as java.math.BigDecimal holds them. A value.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir::rows {

class DecimalDigits {
 public:
  enum class Cut : std::uint8_t { HalfAwayFromZero, TowardZero };

  /// Of a valid number: a minus, digits, a point and an exponent.
  explicit DecimalDigits(std::string_view number);
  /// Of a finite double, with the digits that Java prints: 100.0, 1.0E10.
  explicit DecimalDigits(double number);

  /// The power of ten of the first digit.
  std::int64_t exponent() const { return std::ssize(digits_) - 1 - scale_; }
  /// Multiplies by a power of ten.
  void shift(std::int64_t places) { scale_ -= places; }
  /// Keeps at most so many digits behind the point; a negative scale also clears digits before it.
  void round(std::int64_t scale, Cut cut);

  double to_double() const;
  /// Without an exponent, and with at least so many digits behind the point.
  void append_plain(std::string& out, std::int64_t least_scale = 0) const;
  /// As BigDecimal.toString: 1.50, 1E+3, 1E-8.
  void append_as_java(std::string& out) const;

 private:
  bool is_zero() const { return digits_ == "0"; }
  const char* sign() const { return is_negative_ && !is_zero() ? "-" : ""; }

  bool is_negative_ = false;
  std::string digits_;  // without zeros in front
  std::int64_t scale_ = 0;
};

}  // namespace weir::rows
