#include <weir/sql/postgres_input.hpp>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <string>
#include <utility>

#include <weir/base/hex.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/evaluator.hpp>
#include <weir/rows/value_text.hpp>
#include <weir/sql/literals.hpp>
#include <weir/sql/postgres_datetime.hpp>
#include <weir/sql/postgres_interval.hpp>
#include <weir/sql/postgres_json.hpp>
#include <weir/sql/postgres_types.hpp>

namespace weir::sql {
namespace {

[[noreturn]] void refuse_input(std::string_view text, const std::string& type) {
  throw rows::CallError(type == "timestamp" ? sqlstate::kInvalidDatetimeFormat : sqlstate::kInvalidText,
                        "invalid input for type " + type + ": '" + std::string(text) + "'");
}

std::string_view take_while_in(std::string_view& text, std::string_view characters) {
  const std::string_view taken = text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(taken.size());
  return taken;
}

/// The same value and type as the number would have without its quotes.
rows::Expression number_input(std::string_view text) {
  const bool is_number = text.find_first_not_of("0123456789+-.eE") == std::string_view::npos && rows::double_from(text);
  if (!is_number) refuse_input(text, "numeric");
  const syntax::Expr literal{.kind = syntax::Expr::Kind::Number, .text = std::string(text.substr(text.starts_with('+') ? 1 : 0))};
  return bind_literal(literal, {}).value_or(rows::Expression());
}

/// timestamp := date [(' ' | 'T') hours ':' minutes [':' seconds]] [' '] [offset | zone]
rows::Expression timestamp_input(std::string_view text, rows::TypeId id, const rows::Session& session) {
  std::string_view rest = text;
  const std::string day(take_while_in(rest, "0123456789-"));
  take_while_in(rest, " T");
  std::string clock(take_while_in(rest, "0123456789:."));
  if (clock.empty()) clock = "00:00";
  if (std::ranges::count(clock, ':') == 1) clock += ":00";
  take_while_in(rest, " ");
  // In PostgreSQL 'UTC+3' is west of Greenwich, and in Java east.
  const bool is_ambiguous = rest.find_first_of("+-", 1) != std::string_view::npos;
  const std::optional<rows::TimeZone> zone = rest.empty() ? session.zone : rows::TimeZone::named(rest);
  std::optional<rows::TimestampValue> timestamp = rows::timestamp_from(day + " " + clock);
  if (!timestamp || !rows::date_from(day) || !zone || is_ambiguous) refuse_input(text, "timestamp");
  if (id == rows::TypeId::TimestampLtz) timestamp->ms = zone->to_later_instant(timestamp->ms);
  constexpr int kNanosecondDigits = 9;
  return rows::Expression::constant(rows::Datum::of_integer(timestamp->all_nanos()), rows::DataType::of(id, kNanosecondDigits).not_null());
}

/// Either `\x` and pairs of hexadecimal digits, or bytes without a backslash.
rows::Expression bytes_input(std::string_view text) {
  std::string bytes(text);
  if (text.find('\\') != std::string_view::npos) {
    std::optional<std::string> decoded = text.starts_with("\\x") ? parse_hex(text.substr(2)) : std::nullopt;
    if (!decoded) refuse_input(text, "bytea");
    bytes = std::move(*decoded);
  }
  return rows::Expression::constant(rows::Datum::of_text(bytes), rows::DataType::of(rows::TypeId::Bytes).not_null());
}

rows::Expression row_input(const rows::Expression& row, const rows::DataType& type, const rows::Session& session) {
  const bool is_written = row.is_call("ROW") || (row.type().id == rows::TypeId::Row && row.is_constant() && !row.is_null());
  if (!is_written || row.type().fields.size() != type.fields.size()) return row;
  rows::Expressions fields;
  bool changed = false;
  for (std::size_t i = 0; i < type.fields.size(); ++i) {
    const rows::Expression field = rows::field_of(row, i);
    fields.push_back(postgres_input(field, type.fields[i].type, session));
    changed = changed || fields.back() != field;
  }
  return changed ? rows::make_call("ROW", std::move(fields), session) : row;
}

/// Removes one element from the front of `rest`. Empty if it is malformed.
std::optional<rows::Expression> take_array_element(std::string_view& rest) {
  constexpr std::string_view kWhitespace = " \t\r\n";
  take_while_in(rest, kWhitespace);
  const bool is_quoted = rest.starts_with('"');
  const std::string_view ends = is_quoted ? "\"" : ",{}\"";
  std::string element;
  std::size_t escaped_size = 0;  // up to the last escaped character, which is never trimmed
  for (rest.remove_prefix(is_quoted ? 1 : 0); !rest.empty() && ends.find(rest[0]) == std::string_view::npos; rest.remove_prefix(1)) {
    if (rest[0] == '\\' && rest.size() > 1) {
      rest.remove_prefix(1);
      escaped_size = element.size() + 1;
    }
    element += rest[0];
  }
  if (is_quoted) {
    if (rest.empty()) return std::nullopt;
    rest.remove_prefix(1);
    take_while_in(rest, kWhitespace);
    return rows::text_of(element);
  }
  element.resize(std::max(escaped_size, element.find_last_not_of(kWhitespace) + 1));
  if (element.empty()) return std::nullopt;
  return escaped_size == 0 && equal_but_for_case(element, "NULL") ? rows::Expression() : rows::text_of(element);
}

rows::Datum integer_input(std::string_view text, Oid type) {
  const std::string_view digits = text.substr(text.starts_with('-') || text.starts_with('+') ? 1 : 0);
  if (digits.empty() || !std::ranges::all_of(digits, ascii::is_digit)) refuse_input(text, postgres_type_text(type));
  const Int128 limit = Int128{1} << (type == oids::kOid ? 32 : 8 * find_postgres_type(type)->bytes - 1);
  const std::optional<std::int64_t> number = rows::integer_from(text);
  if (!number || *number < -limit || *number >= limit)
    throw rows::CallError(sqlstate::kNumericOutOfRange, std::string(text) + " is out of range for type " + postgres_type_text(type));
  return rows::Datum::of_integer(*number);
}

rows::Datum boolean_input(std::string_view text) {
  const std::string word = ascii::lowercase(text);
  const auto begins = [&](std::string_view whole) { return !word.empty() && word != "o" && whole.starts_with(word); };
  if (begins("true") || begins("yes") || begins("on") || begins("1")) return rows::Datum::of_integer(1);
  if (begins("false") || begins("no") || begins("off") || begins("0")) return rows::Datum::of_integer(0);
  refuse_input(text, "boolean");
}

rows::Datum real_input(std::string_view text, const rows::DataType& type) {
  const std::string terminated(text);
  char* end = nullptr;
  const double number = type.id == rows::TypeId::Float ? std::strtof(terminated.c_str(), &end) : std::strtod(terminated.c_str(), &end);
  if (text.empty() || *end != '\0') refuse_input(text, postgres_type_text(postgres_oid(type)));
  if (std::isinf(number) && ascii::is_digit(text.back()))
    throw rows::CallError(sqlstate::kNumericOutOfRange, terminated + " is out of range");
  return rows::Datum::of_real(number);
}

rows::Datum uuid_input(std::string_view text) {
  std::string digits = ascii::lowercase(ascii::trimmed(text, "{}"));
  std::erase(digits, '-');
  if (digits.size() != 32 || !parse_hex(digits)) refuse_input(text, "uuid");
  for (const std::size_t at : {20U, 16U, 12U, 8U}) digits.insert(at, "-");
  return rows::Datum::of_text(digits);
}

}  // namespace

rows::Datum postgres_value(std::string_view text, const rows::DataType& type, const rows::Session& session) {
  if (type.id == rows::TypeId::Array) {
    return rows::Datum::of_parts(mapped(postgres_array_elements(text), [&](const rows::Expression& element) {
      return element.is_null() ? rows::Datum() : postgres_value(element.value().text().view(), type.element(), session);
    }));
  }
  const std::string_view trimmed = rows::characters::trimmed(text);
  if (type.is_integer()) return integer_input(trimmed, postgres_oid(type));
  if (type.is_real()) return real_input(trimmed, type);
  if (is_datetime(type)) return parse_postgres_datetime(trimmed, type, session.zone);
  rows::JsonDocument document;
  switch (is_tagged(type) || type.id == rows::TypeId::Boolean ? postgres_oid(type) : 0) {
    case oids::kBool: return boolean_input(trimmed);
    case oids::kInterval: return PostgresInterval::parse(text).stored();
    case oids::kUuid: return uuid_input(text);
    case oids::kJson: parse_postgres_json(document, text); return rows::Datum::of_text(text);
    case oids::kJsonb: return rows::Datum::of_text(jsonb_text(parse_postgres_json(document, text)));
    default: break;
  }
  const rows::Expression value = rows::cast_to(postgres_input(rows::text_of(text), type, session), type, session);
  return value.is_constant() ? value.value() : rows::value_of(value);
}

std::optional<std::string_view> constant_text(const rows::Expression& value) {
  if (!value.is_constant() || value.is_null() || !value.type().is_text()) return std::nullopt;
  return value.value().text().view();
}

rows::Expression postgres_input(const rows::Expression& value, const rows::DataType& type, const rows::Session& session) {
  if (type.id == rows::TypeId::Row) return row_input(value, type, session);
  const std::optional<std::string_view> written = constant_text(value);
  if (!written) return value;
  const std::string_view text = rows::characters::trimmed(*written);
  if (type.is_exact()) return number_input(text);
  if (type.is_timestamp()) return timestamp_input(text, type.id, session);
  const auto cast = [&](std::string_view part, const rows::DataType& to) { return rows::cast_to(rows::text_of(part), to, session); };
  switch (type.id) {
    case rows::TypeId::Boolean:
    case rows::TypeId::Float:
    case rows::TypeId::Double: return cast(text, type);
    case rows::TypeId::Date: return cast(text.substr(0, text.find_first_of(" TZ+")), type);
    case rows::TypeId::Time: return cast(text.substr(0, text.find_first_of("Z+-")), rows::DataType::of(type.id, rows::kMillisPrecision));
    case rows::TypeId::Bytes: return bytes_input(*written);
    default: return value;
  }
}

rows::Expressions postgres_array_elements(std::string_view text) {
  std::string_view rest = rows::characters::trimmed(text);
  const std::string type = "one-dimensional array";
  if (!rest.starts_with('{') || !rest.ends_with('}')) refuse_input(text, type);
  rest = rest.substr(1, rest.size() - 2);
  rows::Expressions elements;
  if (rows::characters::trimmed(rest).empty()) return elements;
  for (;; rest.remove_prefix(1)) {
    std::optional<rows::Expression> element = take_array_element(rest);
    if (!element || !(rest.empty() || rest.starts_with(','))) refuse_input(text, type);
    elements.push_back(std::move(*element));
    if (rest.empty()) return elements;
  }
}

}  // namespace weir::sql
