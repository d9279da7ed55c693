#include <weir/shell/postgres_values.hpp>

#include <algorithm>
#include <bit>
#include <cstdlib>

#include <weir/base/hex.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/shell/postgres_channel.hpp>
#include <weir/shell/postgres_error.hpp>
#include <weir/sql/postgres_interval.hpp>
#include <weir/sql/postgres_output.hpp>

namespace weir::shell {
namespace {

// PostgreSQL's epoch is 2000-01-01.
constexpr std::int64_t kEpochDays = 10'957;
constexpr std::int64_t kEpochMicros = kEpochDays * 86'400'000'000;

/// numeric := count:2 weight:2 sign:2 scale:2, then base-10,000 digits of 2 bytes each
std::string binary_numeric(std::string_view text) {
  const bool negative = text.starts_with('-');
  text.remove_prefix(negative ? 1 : 0);
  const std::size_t point = std::min(text.find('.'), text.size());
  const std::string_view fraction = text.substr(std::min(point + 1, text.size()));
  std::string digits = std::string((4 - point % 4) % 4, '0').append(text.substr(0, point));
  auto weight = static_cast<std::int64_t>(digits.size() / 4) - 1;
  digits.append(fraction).append((4 - fraction.size() % 4) % 4, '0');
  for (; digits.starts_with("0000"); --weight) digits.erase(0, 4);
  while (digits.ends_with("0000")) digits.resize(digits.size() - 4);
  std::string bytes = big_endian(static_cast<std::int64_t>(digits.size() / 4), 2) + big_endian(digits.empty() ? 0 : weight, 2) +
                      big_endian(negative ? 0x4000 : 0, 2) + big_endian(static_cast<std::int64_t>(fraction.size()), 2);
  for (std::size_t at = 0; at < digits.size(); at += 4) bytes += big_endian(std::stoi(digits.substr(at, 4)), 2);
  return bytes;
}

/// The inverse of binary_numeric().
std::string text_of_numeric(const std::string& bytes) {
  constexpr std::int64_t kMostGroups = 10;  // groups of four digits, on either side of the point
  if (bytes.size() < 8 || bytes.size() != 8 + 2 * PostgresFields(bytes).count())
    throw PostgresFailure("22P03", "a binary parameter is not a valid numeric");
  PostgresFields fields(std::string_view(bytes).substr(2));
  const std::int64_t weight = fields.number(2);
  const std::size_t sign = fields.count();
  const std::size_t scale = fields.count();
  if ((sign != 0 && sign != 0x4000) || std::abs(weight) > kMostGroups || scale > 4 * kMostGroups) {
    throw PostgresFailure("22003", "a numeric parameter must be finite and have at most 38 digits");
  }
  std::string digits(static_cast<std::size_t>(4 * std::max<std::int64_t>(-weight, 0)), '0');
  while (!fields.empty()) {
    const std::size_t group = fields.count();
    if (group >= 10'000) throw PostgresFailure("22P03", "a binary parameter is not a valid numeric");
    sql::append_zero_padded(digits, static_cast<std::int64_t>(group), 4);
  }
  const auto point = static_cast<std::size_t>(4 * (std::max<std::int64_t>(weight, 0) + 1));
  digits.resize(point + scale, '0');
  if (scale > 0) digits.insert(point, ".");
  return (sign == 0 ? "" : "-") + digits.erase(0, std::min(digits.find_first_not_of('0'), point - 1));
}

/// array := dimensions:4 has_nulls:4 element_type:4 [length:4 lower_bound:4 (size:4 bytes)*]
std::string binary_array(const std::vector<rows::Datum>& elements, const rows::DataType& type, const ValueStyle& style) {
  std::string bytes = big_endian(elements.empty() ? 0 : 1, 4) +
                      big_endian(std::ranges::any_of(elements, &rows::Datum::is_null) ? 1 : 0, 4) + big_endian(sql::postgres_oid(type), 4);
  if (!elements.empty()) bytes += big_endian(std::ssize(elements), 4) + big_endian(1, 4);
  for (const rows::Datum& element : elements)
    append_value_field(bytes, element.is_null() ? std::nullopt : std::optional(style.encode(element, type, PostgresFormat::Binary)));
  return bytes;
}

std::string binary_value(const rows::Datum& value, const rows::DataType& type, const ValueStyle& style) {
  using enum rows::TypeId;
  const sql::PostgresColumnType column = sql::postgres_column_type(type, style.dialect);
  const auto text = [&] { return style.encode(value, type, PostgresFormat::Text); };
  const auto number = [&](Int128 stored) { return big_endian(static_cast<std::int64_t>(stored), static_cast<std::size_t>(column.bytes)); };
  if (column.oid == sql::oids::kText) return text();
  if (column.oid == sql::oids::kJsonb) return '\1' + text();  // the version of the format
  if (column.oid == sql::oids::kChar) return {text()[0]};
  if (column.oid == sql::oids::kUuid) {
    std::string digits = text();
    std::erase(digits, '-');
    return parse_hex(digits).value_or("");
  }
  if (column.oid == sql::oids::kInterval) {
    const auto interval = sql::PostgresInterval::of(value, type);
    return big_endian(interval.micros, 8) + big_endian(interval.days, 4) + big_endian(interval.months, 4);
  }
  if (type.is_integer() || type.id == Boolean) return number(value.integer());
  if (type.is_timestamp()) return number(sql::timestamp_micros(value, type) - kEpochMicros);
  switch (type.id) {
    case Decimal: return binary_numeric(text());
    case Float: return number(std::bit_cast<std::int32_t>(static_cast<float>(value.real())));
    case Double: return number(std::bit_cast<std::int64_t>(value.real()));
    case Date: return number(value.integer() - kEpochDays);
    case Time: return number(value.integer() * 1000);
    case Bytes: return std::string(value.text().view());
    case Array: return binary_array(value.parts(), type.element(), style);
    default: return text();
  }
}

/// Reads a value of a type with a fixed size.
rows::Datum fixed_size_value(PostgresFields fields, const sql::PostgresType& type) {
  using enum rows::TypeId;
  const std::int64_t number = fields.number(std::min<std::size_t>(static_cast<std::size_t>(type.bytes), 8));
  if (type.oid == sql::oids::kInterval) {
    const std::int64_t days = fields.number(4);
    return sql::PostgresInterval{fields.number(4), days, number}.stored();
  }
  switch (type.id) {
    case Float: return rows::Datum::of_real(std::bit_cast<float>(static_cast<std::int32_t>(number)));
    case Double: return rows::Datum::of_real(std::bit_cast<double>(number));
    case Date: return rows::Datum::of_integer(number + kEpochDays);
    case Time:
      if (number < 0 || number > sql::kMicrosPerDay) throw PostgresFailure("22008", "a time parameter is out of range");
      return rows::Datum::of_integer(number / 1000);
    case Timestamp:
    case TimestampLtz: return rows::Datum::of_integer((Int128{number} + kEpochMicros) * 1000);
    default: return rows::Datum::of_integer(type.is_tagged ? number & 0xffff'ffff : number);
  }
}

std::string text_of_binary_array(const std::string& bytes, sql::Oid element) try {
  PostgresFields fields(bytes);
  const std::int64_t dimensions = fields.number(4);
  if (dimensions != 0 && dimensions != 1) throw PostgresFailure("0A000", "an array parameter can have at most one dimension");
  fields.bytes(4);
  const auto sent = static_cast<sql::Oid>(fields.number(4));
  const sql::PostgresType* const known = sql::find_postgres_type(sent);
  if (known == nullptr || known->id != sql::find_postgres_type(element)->id)
    throw PostgresFailure("42804", "the elements of an array parameter have the wrong type: " + sql::postgres_type_text(sent));
  std::int64_t missing = dimensions == 0 ? 0 : fields.number(4);
  fields.bytes(dimensions == 0 ? 0 : 4);
  std::string text = "{";
  for (; !fields.empty(); --missing) {
    if (text.size() > 1) text += ',';
    const std::optional<std::string> value = fields.value();
    text += value ? sql::escaped_in_quotes(text_of_binary_parameter(*value, element), '"', '\\') : "NULL";
  }
  if (missing != 0) throw PostgresFailure("22P03", "a binary array parameter has the wrong length");
  return text + "}";
} catch (const ConnectionOver&) {  // the message itself is intact
  throw PostgresFailure("22P03", "a binary array parameter is truncated");
}

}  // namespace

std::string ValueStyle::encode(const rows::Datum& value, const rows::DataType& type, PostgresFormat format) const {
  if (format == PostgresFormat::Binary) return binary_value(value, type, *this);
  const bool has_legacy_text = type.is_timestamp() || type.id == rows::TypeId::Time || type.is_interval() || type.is_nested();
  if (dialect == sql::PortDialect::Postgres || !has_legacy_text || sql::is_tagged(type)) return sql::postgres_text(value, type, zone);
  std::string text;
  rows::append_value(text, value.repeated(type, 1), 0, type, rows::TimeZone());
  return sql::postgres_output(text, type, zone);
}

std::string text_of_binary_parameter(const std::string& bytes, sql::Oid type) {
  const sql::PostgresType& known = *sql::find_postgres_type(type == 0 ? sql::oids::kText : type);
  if (type == known.array_oid) return text_of_binary_array(bytes, known.oid);
  if (type == sql::oids::kNumeric) return text_of_numeric(bytes);
  if (type == sql::oids::kUuid) return hex_text(bytes);
  if (known.id == rows::TypeId::VarChar) return bytes.substr(type == sql::oids::kJsonb && !bytes.empty() ? 1 : 0);
  if (known.bytes < 0) return "\\x" + hex_text(bytes);
  if (std::ssize(bytes) != known.bytes)
    throw PostgresFailure("22P03", "a parameter has " + std::to_string(bytes.size()) + " bytes, not " + std::to_string(known.bytes));
  return sql::postgres_text(fixed_size_value(PostgresFields(bytes), known), sql::data_type_of(type), {});
}

}  // namespace weir::shell
