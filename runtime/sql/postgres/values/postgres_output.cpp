#include <weir/sql/postgres_output.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>

#include <weir/base/hex.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/kernel.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/sql/postgres_interval.hpp>
#include <weir/sql/postgres_json.hpp>

namespace weir::sql {
namespace {

/// The shortest digits that read back as the same value, with an exponent only for very small and very large ones.
template <class Real>
std::string real_text(Real value) {
  if (std::isnan(value)) return "NaN";
  if (std::isinf(value)) return value < 0 ? "-Infinity" : "Infinity";
  constexpr auto kLeastFixed = static_cast<Real>(1e-4);
  constexpr auto kBeyondFixed = static_cast<Real>(std::is_same_v<Real, float> ? 1e6 : 1e15);
  const bool is_fixed = value == 0 || (std::abs(value) >= kLeastFixed && std::abs(value) < kBeyondFixed);
  std::array<char, 32> text{};
  const auto format = is_fixed ? std::chars_format::fixed : std::chars_format::scientific;
  return {text.data(), std::to_chars(text.data(), text.data() + text.size(), value, format).ptr};
}

/// Formats an instant as local time with its offset from UTC.
std::string zoned_text(const std::string& utc, int precision, const rows::TimeZone& zone) {
  const std::optional<rows::TimestampValue> timestamp = rows::timestamp_from(utc);
  if (!timestamp) return utc + "+00";  // its year has more than four digits
  const std::int64_t offset_ms = zone.offset_ms(timestamp->ms);
  std::string text;
  rows::append_timestamp(text, {timestamp->ms + offset_ms, timestamp->nanos}, std::min(precision, 6));
  text += offset_ms < 0 ? '-' : '+';
  rows::append_time(text, static_cast<std::int32_t>(std::abs(offset_ms)), 0);
  while (text.ends_with(":00")) text.resize(text.size() - 3);
  return text;
}

/// Formats a date, a timestamp or an instant.
std::string calendar_text(const rows::Datum& value, const rows::DataType& type, const rows::TimeZone& zone) {
  const std::int64_t micros = type.is_timestamp() ? timestamp_micros(value, type) : 0;
  const std::int64_t offset = type.id == rows::TypeId::TimestampLtz ? zone.offset_ms(rows::floor_div(micros, 1000)) * 1000 : 0;
  const rows::CivilDate date =
      rows::date_of(type.is_timestamp() ? rows::floor_div(micros + offset, kMicrosPerDay) : static_cast<std::int64_t>(value.integer()));
  std::string text;
  append_zero_padded(text, date.year > 0 ? date.year : 1 - date.year, 4);
  append_zero_padded(text += '-', date.month, 2);
  append_zero_padded(text += '-', date.day, 2);
  if (type.is_timestamp()) append_clock_time(text += ' ', rows::floor_mod(micros + offset, kMicrosPerDay));
  if (type.id == rows::TypeId::TimestampLtz) {
    append_clock_time(text += offset < 0 ? '-' : '+', std::abs(offset));
    while (text.ends_with(":00")) text.resize(text.size() - 3);
  }
  return date.year > 0 ? text : text + " BC";
}

std::string array_literal(const rows::Datum& array, const rows::DataType& element, const rows::TimeZone& zone) {
  std::string out = "{";
  for (const rows::Datum& part : array.parts()) {
    if (out.size() > 1) out += ',';
    const std::string text = part.is_null() ? "NULL" : postgres_text(part, element, zone);
    const bool is_special =
        text.empty() || text.find_first_of("{},\"\\ \t\n\r\v\f") != std::string::npos || equal_but_for_case(text, "NULL");
    out += is_special && !part.is_null() && element.id != rows::TypeId::Array ? escaped_in_quotes(text, '"', '\\') : text;
  }
  return out + '}';
}

std::string record_literal(const rows::Datum& row, const rows::Fields& fields, const rows::TimeZone& zone) {
  std::string out = "(";
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (i > 0) out += ',';
    if (row.parts()[i].is_null()) continue;
    std::string text;
    for (const char c : postgres_text(row.parts()[i], fields[i].type, zone)) text.append(c == '\\' ? 2 : 1, c);
    out += text.empty() || text.find_first_of("(),\"\\ \t\n\r\v\f") != std::string::npos ? escaped_in_quotes(text, '"', '"') : text;
  }
  return out + ')';
}

}  // namespace

std::string escaped_in_quotes(std::string_view text, char quote, char escape) {
  std::string out(1, quote);
  for (const char c : text) {
    if (c == quote || c == escape) out += escape;
    out += c;
  }
  return out + quote;
}

std::string_view postgres_keywords() {
  return " all analyse analyze and any array as asc asymmetric authorization between bigint binary bit boolean both case cast char"
         " character check coalesce collate collation column concurrently constraint create cross current_catalog current_date"
         " current_role current_schema current_time current_timestamp current_user dec decimal default deferrable desc distinct do else"
         " end except exists extract false fetch float for foreign freeze from full grant greatest group grouping having ilike in"
         " initially inner inout int integer intersect interval into is isnull join lateral leading least left like limit localtime"
         " localtimestamp national natural nchar none normalize not notnull null nullif numeric offset on only or order out outer overlaps"
         " overlay placing position precision primary real references returning right row select session_user setof similar smallint some"
         " substring symmetric table tablesample then time timestamp to trailing treat trim true union unique user using values varchar"
         " variadic verbose when where window with ";
}

std::string postgres_identifier(std::string_view name) {
  const bool is_plain =
      !name.empty() && name[0] > '9' && name.find_first_not_of("abcdefghijklmnopqrstuvwxyz_0123456789") == std::string_view::npos;
  if (is_plain && postgres_keywords().find(' ' + std::string(name) + ' ') == std::string_view::npos) return std::string(name);
  return escaped_in_quotes(name, '"', '"');
}

std::int64_t timestamp_micros(const rows::Datum& value, const rows::DataType& type) {
  constexpr Int128 kMostMicros = Int128{1} << 61U;
  const Int128 stored = value.integer();
  const Int128 micros = type.precision <= rows::kMillisPrecision ? stored * 1000 : (stored - (stored < 0 ? 999 : 0)) / 1000;
  if (micros > kMostMicros || micros < -kMostMicros) throw rows::ValueError(sqlstate::kDatetimeOverflow, "the timestamp is out of range");
  return static_cast<std::int64_t>(micros);
}

std::string postgres_text(const rows::Datum& value, const rows::DataType& type, const rows::TimeZone& zone) {
  using enum rows::TypeId;
  if (type.is_text()) return std::string(value.text().view());
  if (type.is_integer()) return std::to_string(static_cast<std::int64_t>(value.integer()));
  if (type.is_interval() || is_postgres_interval(type)) return PostgresInterval::of(value, type).text();
  std::string text;
  switch (type.id) {
    case Boolean: return value.integer() != 0 ? "t" : "f";
    case Decimal: append_decimal(text, {value.integer(), type.scale}); return text;
    case Float: return real_text(static_cast<float>(value.real()));
    case Double: return real_text(value.real());
    case Bytes: return "\\x" + hex_text(value.text().view());
    case Time: append_clock_time(text, static_cast<std::int64_t>(value.integer()) * 1000); return text;
    case Array: return array_literal(value, type.element(), zone);
    case Row: return record_literal(value, type.fields, zone);
    case Map:
    case Multiset: return postgres_json(value, type, zone);
    default: return calendar_text(value, type, zone);
  }
}

std::string postgres_output(const std::string& text, const rows::DataType& type, const rows::TimeZone& zone) {
  using enum rows::TypeId;
  if (type.is_real() && (text == "NaN" || text.ends_with("Infinity"))) return text;
  switch (type.id) {
    case Boolean: return text == "TRUE" ? "t" : "f";
    case Float: return real_text(rows::float_from(text).value_or(0));
    case Double: return real_text(rows::double_from(text).value_or(0));
    case Timestamp: return text.substr(0, std::min(text.find('.'), text.size()) + 7);
    case TimestampLtz: return zoned_text(text, type.precision, zone);
    default: return text;
  }
}

}  // namespace weir::sql
