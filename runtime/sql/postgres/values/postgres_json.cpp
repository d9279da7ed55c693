#include <weir/sql/postgres_json.hpp>

#include <cmath>
#include <map>

#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/rows/json_writer.hpp>
#include <weir/rows/kernel.hpp>
#include <weir/sql/postgres_output.hpp>

namespace weir::sql {
namespace {

std::string without_exponent(std::string_view number) {
  constexpr int kLargestExponent = 400;  // beyond that of any double
  const std::size_t mark = number.find_first_of("eE");
  const auto exponent = mark == std::string_view::npos ? 0 : parse_whole<int>(ascii::trimmed(number.substr(mark + 1), "+"));
  if (!exponent || *exponent < -kLargestExponent || *exponent > kLargestExponent)
    throw rows::ValueError(sqlstate::kNumericOutOfRange, "the exponent of a JSON number is out of range");
  std::string digits(ascii::trimmed(number.substr(0, mark), "-"));
  const std::size_t point = std::min(digits.find('.'), digits.size()) + static_cast<std::size_t>(std::max(*exponent, 0));
  std::erase(digits, '.');
  digits.insert(0, static_cast<std::size_t>(std::max(-*exponent, 0)), '0');
  if (point < digits.size()) digits.insert(point, ".");
  else digits.resize(point, '0');
  digits.erase(0, std::min(digits.find_first_not_of('0'), point - 1));
  return number.starts_with('-') && digits.find_first_not_of("0.") != std::string::npos ? '-' + digits : digits;
}

std::string nested_json(const rows::Datum& value, const rows::DataType& type, const rows::TimeZone& zone) {
  std::vector<std::string> parts;
  for (const rows::Datum& part : value.parts()) {
    if (type.id == rows::TypeId::Array) {
      parts.push_back(postgres_json(part, type.element(), zone));
    } else if (type.id == rows::TypeId::Row) {
      const rows::Field& field = type.fields[parts.size()];
      const std::string name = field.name.starts_with("EXPR$") ? 'f' + std::to_string(parts.size() + 1) : field.name;
      parts.push_back(json_string_of(name) + ':' + postgres_json(part, field.type, zone));
    } else {
      const rows::Datum& key = part.parts()[0];
      parts.push_back(json_string_of(key.is_null() ? "null" : postgres_text(key, type.key(), zone)) + ':' +
                      postgres_json(part.parts()[1], type.value(), zone));
    }
  }
  return type.id == rows::TypeId::Array ? '[' + weir::joined(parts, ",") + ']' : '{' + weir::joined(parts, ",") + '}';
}

}  // namespace

std::string json_string_of(std::string_view text) {
  std::string out;
  append_json_quoted(out, text);
  return out;
}

const rows::JsonDocument::Value& parse_postgres_json(rows::JsonDocument& document, std::string_view text) {
  const rows::JsonDocument::Value* const value = document.parse(text);
  if (value == nullptr || !rows::characters::trimmed(document.rest()).empty())
    throw rows::ValueError(sqlstate::kInvalidText, "invalid input for type json");
  return *value;
}

JsonValues json_parts(const JsonValue& value) {
  JsonValues parts;
  for (const JsonValue* part = value.first_inside(); part != value.after(); part = part->after()) parts.push_back(part);
  return parts;
}

std::string jsonb_text(const JsonValue& value) {
  if (!value.is_scalar()) return jsonb_text(value.kind, json_parts(value));
  if (value.kind == JsonKind::Null || value.kind == JsonKind::Boolean) return std::string(value.text);
  return value.kind == JsonKind::String ? json_string_of(value.text) : without_exponent(value.text);
}

std::string jsonb_text(JsonKind kind, const JsonValues& parts) {
  if (kind == JsonKind::Array)
    return '[' + weir::joined(mapped(parts, [](const JsonValue* part) { return jsonb_text(*part); }), ", ") + ']';
  std::map<std::pair<std::size_t, std::string_view>, std::string> members;
  for (const JsonValue* part : parts) members[{part->name.size(), part->name}] = json_string_of(part->name) + ": " + jsonb_text(*part);
  return '{' + weir::joined(map_values(members), ", ") + '}';
}

std::string postgres_json(const rows::Datum& value, const rows::DataType& type, const rows::TimeZone& zone) {
  if (value.is_null()) return "null";
  if (type.is_nested()) return nested_json(value, type, zone);
  const Oid oid = postgres_oid(type);
  if (oid == oids::kBool) return value.integer() != 0 ? "true" : "false";
  std::string text = postgres_text(value, type, zone);
  if (oid == oids::kJson || oid == oids::kJsonb || type.is_exact() || (type.is_real() && std::isfinite(value.real()))) return text;
  if (type.is_timestamp()) text[text.find(' ')] = 'T';
  if (oid == oids::kTimestampTz && text.find_last_of("+-") + 3 == text.size()) text += ":00";
  return json_string_of(text);
}

}  // namespace weir::sql
