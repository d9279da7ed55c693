#include <weir/sql/literals.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>

#include <weir/base/text_input.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/sql/type_names.hpp>

namespace weir::sql {
namespace {

using rows::DataType;
using rows::Datum;
using rows::TypeId;

/// The type is INT or BIGINT if the number fits, DOUBLE if it has an exponent, and otherwise a DECIMAL with the written digits.
rows::Expression number_literal(const syntax::Expr& literal) {
  const std::string_view text = literal.text;
  if (text.find_first_of("eE") != std::string_view::npos) {
    const auto value = rows::double_from(text);
    if (!value || !std::isfinite(*value))
      throw SqlError(sqlstate::kNumericOutOfRange, literal.location, literal.text + " is out of range for DOUBLE");
    return rows::Expression::constant(Datum::of_real(*value), DataType::of(TypeId::Double).not_null());
  }
  const std::size_t point = std::min(text.find('.'), text.size());
  const auto scale = static_cast<int>(text.size() - std::min(point + 1, text.size()));
  if (const auto value = rows::integer_from(text); value && scale == 0) {
    return rows::integer_of(*value, *value == static_cast<std::int32_t>(*value) ? TypeId::Int : TypeId::BigInt);
  }
  const auto whole = static_cast<int>(point - std::min(text.find_first_not_of("+-0"), point));
  if (whole + scale > kMaxPrecision)
    throw SqlError(literal.location, "a number can have at most 38 digits; write a DOUBLE with an exponent");
  const auto written = std::min<std::ptrdiff_t>(std::ranges::count_if(text, rows::characters::is_digit), kMaxPrecision);
  const DataType type = DataType::of(TypeId::Decimal, static_cast<int>(written), scale).not_null();
  return rows::Expression::constant(Datum::of_integer(*parse_decimal(text, type.digits(), Rounding::Refuse)), type);
}

/// A time or timestamp without a declared precision gets that of its written fraction.
rows::Expression typed_literal(const syntax::Expr& literal, rows::Session session) {
  session.zone = {};
  DataType type = type_of(*literal.type);
  const std::string_view text = rows::characters::trimmed(literal.text);
  if ((type.is_timestamp() || type.id == TypeId::Time) && literal.type->numbers.empty()) {
    const std::size_t point = text.find('.');
    const std::size_t digits = point == std::string_view::npos ? 0 : text.size() - point - 1;
    type.precision = static_cast<int>(std::min<std::size_t>(digits, type.id == TypeId::Time ? rows::kMillisPrecision : 9));
  }
  const rows::Expression value = rows::cast_to(rows::text_of(text), type, session);
  if (value.is_constant() && !value.is_null() && (!type.is_timestamp() || rows::date_from(text))) return value;
  const std::string example = type.id == TypeId::Date   ? "; write it as '2025-05-06'"
                              : type.id == TypeId::Time ? "; write it as '08:00:26'"
                              : type.is_timestamp()     ? "; write it as '2025-05-06 08:00:26.5'"
                                                        : "";
  throw SqlError(literal.location, "'" + literal.text + "' is not a valid " + literal.type->name + example);
}

struct IntervalUnit {
  std::string_view name;
  TypeId type;
  std::int64_t length;  // in months or milliseconds
  char before = 0;      // the separator between it and the next larger unit, as in DAY TO SECOND
};

constexpr std::array<IntervalUnit, 9> kIntervalUnits = {{
    {"QUARTER", TypeId::IntervalMonths, 3},
    {"YEAR", TypeId::IntervalMonths, 12},
    {"MONTH", TypeId::IntervalMonths, 1, '-'},
    {"WEEK", TypeId::IntervalMillis, 7 * rows::kMsPerDay},
    {"DAY", TypeId::IntervalMillis, rows::kMsPerDay},
    {"HOUR", TypeId::IntervalMillis, rows::kMsPerHour, ' '},
    {"MINUTE", TypeId::IntervalMillis, rows::kMsPerMinute, ':'},
    {"SECOND", TypeId::IntervalMillis, rows::kMsPerSecond, ':'},
    {"MILLISECOND", TypeId::IntervalMillis, 1},
}};

const IntervalUnit& interval_unit(const syntax::Expr& symbol) {
  const auto* const unit = std::ranges::find(kIntervalUnits, symbol.text, &IntervalUnit::name);
  if (unit == kIntervalUnits.end())
    throw SqlError(sqlstate::kFeatureNotSupported, symbol.location, "Weir does not support the interval unit " + symbol.text);
  return *unit;
}

/// interval := sign* digits (separator digits)* ['.' digits], with a number for each unit and a fraction only of seconds
std::optional<std::int64_t> interval_length(std::string_view text, std::span<const IntervalUnit> units) {
  bool negative = false;
  for (; text.starts_with('-') || text.starts_with('+'); text.remove_prefix(1)) negative = negative != text.starts_with('-');
  TextInput in{text};
  Int128 length = 0;
  for (const IntervalUnit& unit : units) {
    const bool leads = &unit == units.data();
    if (!leads && !in.take(unit.before)) return std::nullopt;
    const auto count = rows::integer_from(in.digits());
    if (!count || (!leads && Int128{*count} * unit.length >= (&unit - 1)->length)) return std::nullopt;
    length += Int128{*count} * unit.length;
  }
  if (units.back().name == "SECOND" && in.take('.')) length += nanos_of_fraction(in.digits()) / 1'000'000;
  const std::int64_t most =
      units.front().type == TypeId::IntervalMonths ? std::numeric_limits<std::int32_t>::max() : std::numeric_limits<std::int64_t>::max();
  if (!in.rest.empty() || length > most) return std::nullopt;
  return static_cast<std::int64_t>(negative ? -length : length);
}

rows::Expression interval_literal(const syntax::Expr& literal) {
  const IntervalUnit* const first = &interval_unit(literal.arguments.front());
  const IntervalUnit* const last = &interval_unit(literal.arguments.back());
  const std::string name = std::string(first->name) + (first == last ? "" : " TO " + std::string(last->name));
  if (last < first || std::any_of(first + 1, last + 1, [](const IntervalUnit& unit) { return unit.before == 0; })) {
    throw SqlError(literal.location, "there is no INTERVAL " + name);
  }
  const auto length = interval_length(rows::characters::trimmed(literal.text), {first, last + 1});
  if (length) return rows::integer_of(*length, first->type);
  std::string example = "1";
  for (const IntervalUnit* unit = first + 1; unit <= last; ++unit) example.append(1, unit->before).append("02");
  throw SqlError(literal.location, "'" + literal.text + "' is not a valid INTERVAL " + name + "; write it as '" + example + "'");
}

}  // namespace

std::optional<rows::Expression> bind_literal(const syntax::Expr& literal, const rows::Session& session) {
  using Kind = syntax::Expr::Kind;
  switch (literal.kind) {
    case Kind::Null: return rows::Expression();
    case Kind::Boolean: return rows::boolean_of(literal.text == "TRUE");
    case Kind::Number: return number_literal(literal);
    case Kind::Text:
    case Kind::Symbol: return rows::text_of(literal.text);
    case Kind::Bytes:
      return rows::Expression::constant(Datum::of_text(literal.text),
                                        DataType::of(TypeId::Bytes, static_cast<int>(literal.text.size())).not_null());
    case Kind::Typed: return typed_literal(literal, session);
    case Kind::Interval: return interval_literal(literal);
    default: return std::nullopt;
  }
}

}  // namespace weir::sql
