#include <weir/record/decimal.hpp>

#include <ostream>
#include <sstream>

namespace weir::detail {
namespace {

std::string scaled_text(Scaled number) {
  std::string text;
  append_decimal(text, number);
  return text;
}

[[noreturn]] void refuse_decimal(const std::string& number, DecimalType type, const Error& why) {
  throw PermanentFailure("a number does not fit " + to_text(type) + ": " + number + " " + why.message);
}

}  // namespace

Int128 checked_units(Scaled number, DecimalType to) {
  const Result<Int128> units = rescale(number, to, Rounding::HalfAwayFromZero);
  if (!units) refuse_decimal(scaled_text(number), to, units.error());
  return *units;
}

Int128 checked_units(double number, DecimalType to) {
  const Result<Int128> units = decimal_from_double(number, to, Rounding::HalfAwayFromZero);
  if (!units) refuse_decimal((std::ostringstream() << number).str(), to, units.error());
  return *units;
}

Int128 checked_units(std::string_view text, DecimalType to) {
  const Result<Int128> units = parse_decimal(text, to, Rounding::Refuse);
  if (!units) refuse_decimal("'" + std::string(text) + "'", to, units.error());
  return *units;
}

Int128 checked_units(Scaled a, char sign, Scaled b, DecimalType to) {
  if (sign == '/' && b.units == 0) throw PermanentFailure("a decimal is divided by zero: " + scaled_text(a) + " / " + scaled_text(b));
  const Result<Int128> units = sign == '*'   ? multiply_decimals(a, b, to)
                               : sign == '/' ? divide_decimals(a, b, to)
                                             : add_decimals(a, {sign == '-' ? -b.units : b.units, b.scale}, to);
  if (!units) refuse_decimal(scaled_text(a) + ' ' + sign + ' ' + scaled_text(b), to, units.error());
  return *units;
}

ParsedUnits parsed_units(std::string_view text, DecimalType to, Rounding rounding) {
  const Result<Int128> units = parse_decimal(text, to, rounding);
  if (!units) return {0, {"'" + std::string(text) + "' " + units.error().message}};
  return {*units, {}};
}

std::ostream& print_decimal(std::ostream& out, Scaled number) { return out << scaled_text(number); }

}  // namespace weir::detail
