#include <weir/shell/postgres_values.hpp>

#include <algorithm>
#include <bit>
#include <cstdlib>

#include <weir/base/hex.hpp>
#include <weir/rows/datum.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/postgres_channel.hpp>

namespace weir::shell {
namespace {

// PostgreSQL's epoch is 2000-01-01.
constexpr std::int64_t kEpochDays = 10'957;
constexpr std::int64_t kEpochMicros = kEpochDays * 86'400'000'000;

// Type OIDs.
constexpr std::uint32_t kOpen = 0;
constexpr std::uint32_t kBool = 16;
constexpr std::uint32_t kBytea = 17;
constexpr std::uint32_t kName = 19;
constexpr std::uint32_t kInt8 = 20;
constexpr std::uint32_t kInt2 = 21;
constexpr std::uint32_t kInt4 = 23;
constexpr std::uint32_t kText = 25;
constexpr std::uint32_t kFloat4 = 700;
constexpr std::uint32_t kFloat8 = 701;
constexpr std::uint32_t kUnknown = 705;
constexpr std::uint32_t kChar = 1042;
constexpr std::uint32_t kVarChar = 1043;
constexpr std::uint32_t kDate = 1082;
constexpr std::uint32_t kTime = 1083;
constexpr std::uint32_t kTimestamp = 1114;
constexpr std::uint32_t kTimestampTz = 1184;
constexpr std::uint32_t kNumeric = 1700;

template <class T>
T required(const std::optional<T>& value) {
  if (!value) throw Failure("a value cannot be sent in binary format; request text format");
  return *value;
}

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
  if (bytes.size() < 8 || bytes.size() != 8 + 2 * PostgresFields(bytes).count()) throw Failure("a binary parameter is not a valid numeric");
  PostgresFields fields(std::string_view(bytes).substr(2));
  const std::int64_t weight = fields.number(2);
  const std::size_t sign = fields.count();
  const std::size_t scale = fields.count();
  if ((sign != 0 && sign != 0x4000) || std::abs(weight) > kMostGroups || scale > 4 * kMostGroups) {
    throw Failure("a numeric parameter must be finite and have at most 38 digits");
  }
  std::string digits(static_cast<std::size_t>(4 * std::max<std::int64_t>(-weight, 0)), '0');
  while (!fields.empty()) digits += std::to_string(10'000 + fields.count() % 10'000).substr(1);
  const auto point = static_cast<std::size_t>(4 * (std::max<std::int64_t>(weight, 0) + 1));
  digits.resize(point + scale, '0');
  if (scale > 0) digits.insert(point, ".");
  return (sign == 0 ? "" : "-") + digits.erase(0, std::min(digits.find_first_not_of('0'), point - 1));
}

struct ParameterType {
  std::uint32_t oid;
  std::optional<std::uint32_t> array_oid;
  const char* name;  // in Weir's SQL
};

constexpr ParameterType kParameterTypes[] = {{kOpen, std::nullopt, "STRING"},
                                             {kUnknown, std::nullopt, "STRING"},
                                             {kText, 1009, "STRING"},
                                             {kName, 1003, "STRING"},
                                             {kChar, 1014, "STRING"},
                                             {kVarChar, 1015, "STRING"},
                                             {kBool, 1000, "BOOLEAN"},
                                             {kInt2, 1005, "INT"},
                                             {kInt4, 1007, "INT"},
                                             {kInt8, 1016, "BIGINT"},
                                             {kFloat4, 1021, "REAL"},
                                             {kFloat8, 1022, "DOUBLE"},
                                             {kNumeric, 1231, "DECIMAL"},
                                             {kDate, 1182, "DATE"},
                                             {kTime, 1183, "TIME(3)"},
                                             {kTimestamp, 1115, "TIMESTAMP(6)"},
                                             {kTimestampTz, 1185, "TIMESTAMP_LTZ(6)"},
                                             {kBytea, 1001, "BYTES"}};

std::string text_of_binary(const std::string& bytes, std::uint32_t type) {
  const auto number = [&](std::size_t size) {
    if (bytes.size() != size) throw Failure("a parameter has " + std::to_string(bytes.size()) + " bytes, not " + std::to_string(size));
    return PostgresFields(bytes).number(size);
  };
  std::string text;
  switch (type) {
    case kBool: return number(1) != 0 ? "true" : "false";
    case kInt2: return std::to_string(number(2));
    case kInt4: return std::to_string(number(4));
    case kInt8: return std::to_string(number(8));
    case kFloat4: rows::append_real(text, std::bit_cast<float>(static_cast<std::int32_t>(number(4)))); return text;
    case kFloat8: rows::append_real(text, std::bit_cast<double>(number(8))); return text;
    case kDate: rows::append_date(text, number(4) + kEpochDays); return text;
    case kTimestampTz:
    case kTimestamp:
      rows::append_timestamp(text, rows::TimestampValue::of_nanos((Int128{number(8)} + kEpochMicros) * 1000), 6);
      return type == kTimestampTz ? text + "+00" : text;
    case kTime:
      rows::append_time(text, static_cast<std::int32_t>(static_cast<std::uint64_t>(number(8)) / 1000 % 86'400'000), 3);
      return text;
    case kNumeric: return text_of_numeric(bytes);
    case kBytea: return "\\x" + hex_text(bytes);
    default: return bytes;
  }
}

/// array := dimensions:4 flags:4 element_type:4 [length:4 lower_bound:4 (size:4 bytes)*]
std::string text_of_binary_array(const std::string& bytes, std::uint32_t element) {
  PostgresFields fields(bytes);
  const std::int64_t dimensions = fields.number(4);
  if (dimensions != 0 && dimensions != 1) throw Failure("an array parameter can have at most one dimension");
  fields.bytes(dimensions == 0 ? 8 : 16);
  std::string text = "{";
  while (!fields.empty()) {
    if (text.size() > 1) text += ',';
    const std::optional<std::string> value = fields.value();
    if (!value) {
      text += "NULL";
      continue;
    }
    text += '"';
    for (const char c : text_of_binary(*value, element)) {
      if (c == '"' || c == '\\') text += '\\';
      text += c;
    }
    text += '"';
  }
  return text + "}";
}

}  // namespace

std::string binary_value(const std::string& text, const rows::DataType& type) {
  using enum rows::TypeId;
  if (type.is_integer()) return big_endian(std::stoll(text), static_cast<std::size_t>(postgres_type(type).bytes));
  if (type.is_timestamp()) {
    const rows::TimestampValue timestamp = required(rows::timestamp_from(text));
    return big_endian(timestamp.ms * 1000 + timestamp.nanos / 1000 - kEpochMicros, 8);
  }
  switch (type.id) {
    case Boolean: return big_endian(text == "TRUE" ? 1 : 0, 1);
    case Decimal: return binary_numeric(text);
    case Float: return big_endian(std::bit_cast<std::int32_t>(required(rows::float_from(text))), 4);
    case Double: return big_endian(std::bit_cast<std::int64_t>(required(rows::double_from(text))), 8);
    case Date: return big_endian(required(rows::date_from(text)) - kEpochDays, 4);
    case Time: return big_endian(std::int64_t{required(rows::time_from(text))} * 1000, 8);
    case Bytes: return required(parse_hex(std::string_view(text).substr(2)));
    default: return text;
  }
}

std::string parameter_literal(const std::optional<std::string>& value, std::uint32_t type, PostgresFormat format) {
  const auto* const found =
      std::ranges::find_if(kParameterTypes, [&](const ParameterType& known) { return known.oid == type || known.array_oid == type; });
  if (found == std::end(kParameterTypes))
    throw Failure("Weir does not support parameters of the type " + std::to_string(type) + "; send it as text, and CAST it");
  const bool is_array = found->oid != type;
  const std::string name = std::string(found->name) + (is_array ? " ARRAY" : "");
  if (!value) return type == kOpen ? "NULL" : "CAST(NULL AS " + name + ")";
  std::string text = *value;
  if (format == PostgresFormat::Binary) text = is_array ? text_of_binary_array(*value, found->oid) : text_of_binary(*value, type);
  if (name == "STRING") return rows::text_literal(text);
  if (!name.ends_with("INT")) return "CAST(" + rows::text_literal(text) + " AS " + name + ")";
  if (text.empty() || text.find_first_not_of("0123456789.", text.size() > 1 && text[0] == '-' ? 1 : 0) != std::string::npos) {
    throw Failure("a parameter is not a valid number: " + rows::text_literal(text));
  }
  return type == kInt8 ? "CAST(" + text + " AS BIGINT)" : " " + text + " ";
}

/// Integers get a value, since LIMIT does not accept NULL.
std::string sample_literal(std::uint32_t type) {
  if (type == kInt2 || type == kInt4 || type == kInt8) return type == kInt8 ? "CAST(1 AS BIGINT)" : "1";
  return parameter_literal(std::nullopt, type, PostgresFormat::Text);
}

}  // namespace weir::shell
