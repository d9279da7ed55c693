// A double cannot hold 0.10, so sums of money drift. Decimal<P, S> is SQL's DECIMAL(P, S): an exact number of P digits, S of them after the
// point. It takes 8 bytes up to 18 digits and 16 up to 38.
//
//   using Money = weir::Decimal<12, 2>;
//   Money price("4.90");
//   Money total = price * 3 + 1;                      // 15.70
//   Money tax(total * weir::Decimal<3, 3>("0.077"));  // 1.21; a conversion that rounds is explicit
//
// The result of an operator has a type with room for it, as in SQL. Halves round away from zero. A number that does not fit its type and
// a division by zero throw PermanentFailure. Decimals mix with integers, and not with doubles. A value.
#pragma once

#include <compare>
#include <concepts>
#include <cstdint>
#include <iosfwd>
#include <limits>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <weir/record/decimal_units.hpp>

namespace weir {

template <int Precision, int Scale = 0>
class Decimal;

namespace detail {

template <class T>
inline constexpr bool kIsDecimal = false;
template <int Precision, int Scale>
inline constexpr bool kIsDecimal<Decimal<Precision, Scale>> = true;

/// The types that combine with a decimal without loss.
template <class T>
concept ExactNumber = kIsDecimal<T> || (std::integral<T> && !std::same_as<T, bool> && sizeof(T) <= sizeof(std::int64_t));

template <ExactNumber T>
constexpr DecimalType digits_of() {
  if constexpr (kIsDecimal<T>) return T::kType;
  else return {std::numeric_limits<T>::digits10 + 1, 0};
}
template <ExactNumber T>
constexpr Scaled scaled(T number) {
  if constexpr (kIsDecimal<T>) return {number.units(), T::kType.scale};
  else return {number, 0};
}

/// Returns the result type of '+', '*' or '/'. If SQL's rule requires more than 38 digits, the scale is reduced, but not below 6 or the
/// scale of either operand.
constexpr DecimalType result_digits(DecimalType a, char sign, DecimalType b) {
  const auto larger = [](int x, int y) { return x > y ? x : y; };
  const auto smaller = [](int x, int y) { return x < y ? x : y; };
  int whole = larger(a.precision - a.scale, b.precision - b.scale) + 1;
  int scale = larger(a.scale, b.scale);
  const int kept = larger(6, scale);
  if (sign == '*') {
    scale = a.scale + b.scale;
    whole = a.precision + b.precision + 1 - scale;
  } else if (sign == '/') {
    scale = larger(6, a.scale + b.precision + 1);
    whole = a.precision - a.scale + b.scale;
  }
  scale = smaller(scale, larger(kMaxPrecision - whole, kept));
  return {smaller(whole + scale, kMaxPrecision), scale};
}

template <char Sign, class A, class B>
auto decimal_result(A a, B b);

// These throw PermanentFailure with the numbers and the type in the message.
Int128 checked_units(Scaled number, DecimalType to);
Int128 checked_units(double number, DecimalType to);
Int128 checked_units(std::string_view text, DecimalType to);
Int128 checked_units(Scaled a, char sign, Scaled b, DecimalType to);

/// Stands for Result<Int128>, which every program would have to compile if this header used it.
struct ParsedUnits {
  Int128 units = 0;
  Error error;  // the message is empty on success
};
ParsedUnits parsed_units(std::string_view text, DecimalType to, Rounding rounding);

std::ostream& print_decimal(std::ostream& out, Scaled number);

/// Units in 16 bytes that need no more alignment than a record's other fields.
struct LongUnits {
  std::uint64_t low = 0;
  std::int64_t high = 0;
};

}  // namespace detail

template <int Precision, int Scale>
class Decimal {
  static_assert(Precision >= 1 && Precision <= kMaxPrecision && Scale >= 0 && Scale <= Precision,
                "Decimal<P, S> has 1 to 38 digits in all (P), and 0 to P of them after the point (S)");

 public:
  static constexpr DecimalType kType{Precision, Scale};

  constexpr Decimal() = default;
  /// From an integer or another decimal; explicit where it rounds.
  template <detail::ExactNumber Number>
  explicit(detail::digits_of<Number>().scale > Scale) Decimal(Number number) {
    constexpr DecimalType from = detail::digits_of<Number>();
    if constexpr (from.scale == Scale && from.precision <= Precision) set(detail::scaled(number).units);
    else set(detail::checked_units(detail::scaled(number), kType));
  }
  /// Rounds the digits with which the double is printed.
  template <std::same_as<double> Real>
  explicit Decimal(Real number) {
    set(detail::checked_units(number, kType));
  }
  /// Parses "4.90" or "49e-1". Throws if the text is not a number of this type, or would have to be rounded.
  explicit Decimal(std::string_view text) { set(detail::checked_units(text, kType)); }

  /// Like the constructor, but returns an Error for invalid text.
  static Result<Decimal> parse(std::string_view text, Rounding rounding = Rounding::Refuse) {
    detail::ParsedUnits parsed = detail::parsed_units(text, kType, rounding);
    if (!parsed.error.message.empty()) return std::move(parsed.error);
    return from_units(parsed.units);
  }
  /// From a count of the last digit: Decimal<12, 2>::from_units(490) is 4.90.
  static Decimal from_units(Int128 units) {
    Decimal number;
    number.set(detail::checked_units(Scaled{units, Scale}, kType));
    return number;
  }
  /// Implements the operators: computes `a sign b`, and rounds once, to this type.
  static Decimal result_of(Scaled a, char sign, Scaled b) {
    Decimal number;
    number.set(detail::checked_units(a, sign, b, kType));
    return number;
  }

  constexpr Int128 units() const {
    if constexpr (Precision <= kMaxShortPrecision) return units_;
    else return Int128{units_.high} << 64 | units_.low;
  }
  /// The nearest double.
  double to_double() const { return decimal_to_double({units(), Scale}); }
  explicit operator double() const { return to_double(); }

  constexpr Decimal operator-() const {
    Decimal negated;
    negated.set(-units());
    return negated;
  }
  friend auto operator+(Decimal a, detail::ExactNumber auto b) { return detail::decimal_result<'+'>(a, b); }
  friend auto operator-(Decimal a, detail::ExactNumber auto b) { return detail::decimal_result<'-'>(a, b); }
  friend auto operator*(Decimal a, detail::ExactNumber auto b) { return detail::decimal_result<'*'>(a, b); }
  friend auto operator/(Decimal a, detail::ExactNumber auto b) { return detail::decimal_result<'/'>(a, b); }
  friend auto operator+(std::integral auto a, Decimal b) { return detail::decimal_result<'+'>(a, b); }
  friend auto operator-(std::integral auto a, Decimal b) { return detail::decimal_result<'-'>(a, b); }
  friend auto operator*(std::integral auto a, Decimal b) { return detail::decimal_result<'*'>(a, b); }
  friend auto operator/(std::integral auto a, Decimal b) { return detail::decimal_result<'/'>(a, b); }

  // These keep the type, and so round to it.
  Decimal& operator+=(detail::ExactNumber auto other) { return *this = result_of({units(), Scale}, '+', detail::scaled(other)); }
  Decimal& operator-=(detail::ExactNumber auto other) { return *this = result_of({units(), Scale}, '-', detail::scaled(other)); }
  Decimal& operator*=(detail::ExactNumber auto other) { return *this = result_of({units(), Scale}, '*', detail::scaled(other)); }
  Decimal& operator/=(detail::ExactNumber auto other) { return *this = result_of({units(), Scale}, '/', detail::scaled(other)); }

  template <detail::ExactNumber Number>
  constexpr std::strong_ordering operator<=>(const Number& other) const {
    if constexpr (detail::digits_of<Number>().scale == Scale) return units() <=> detail::scaled(other).units;
    else return compare_decimals({units(), Scale}, detail::scaled(other)) <=> 0;
  }
  template <detail::ExactNumber Number>
  constexpr bool operator==(const Number& other) const {
    return std::is_eq(*this <=> other);
  }

  friend constexpr Decimal abs(Decimal number) { return number.units() < 0 ? -number : number; }
  friend std::ostream& operator<<(std::ostream& out, Decimal number) { return detail::print_decimal(out, {number.units(), Scale}); }

 private:
  constexpr void set(Int128 units) {
    if constexpr (Precision <= kMaxShortPrecision) units_ = static_cast<std::int64_t>(units);
    else units_ = {static_cast<std::uint64_t>(units), static_cast<std::int64_t>(units >> 64)};
  }

  std::conditional_t<Precision <= kMaxShortPrecision, std::int64_t, detail::LongUnits> units_{};
};

template <char Sign, class A, class B>
auto detail::decimal_result(A a, B b) {
  constexpr DecimalType type = result_digits(digits_of<A>(), Sign, digits_of<B>());
  return Decimal<type.precision, type.scale>::result_of(scaled(a), Sign, scaled(b));
}

/// Plain digits, S of them after the point.
template <int Precision, int Scale>
std::string to_text(Decimal<Precision, Scale> number) {
  std::string text;
  append_decimal(text, detail::scaled(number));
  return text;
}

}  // namespace weir
