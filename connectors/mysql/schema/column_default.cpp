#include <weir/mysql/column_default.hpp>

#include <algorithm>
#include <cmath>

#include <weir/base/parse_whole.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/record/decimal_units.hpp>

namespace weir::mysql::cdc {
namespace {

using databases::TypeKind;

bool is_plain_number(const Column& column) {
  return (column.kind() == TypeKind::Integer && column.type != "year") || column.kind() == TypeKind::Decimal;
}

std::optional<std::string> bits_default(const Column& column, std::optional<std::uint64_t> number) {
  if (!number) return std::nullopt;
  std::string digits;
  for (std::uint32_t bit = std::min(column.length, 64U); bit-- > 0;) digits += (*number >> bit & 1U) != 0 ? '1' : '0';
  return digits;
}

std::optional<std::string> number_default(const Column& column, std::string_view literal) {
  if (column.kind() == TypeKind::Bits) return bits_default(column, parse_whole<std::uint64_t>(literal));
  if (column.kind() == TypeKind::Float) {  // FLOAT(m, d) would round it
    const std::optional<double> number = parse_whole<double>(literal);
    const bool is_exact = number && std::isfinite(*number) && (column.length == 0 || *number == 0);
    return is_exact && ascii::is_digit(literal.back()) && !literal.starts_with('.') ? std::optional<std::string>(literal) : std::nullopt;
  }
  if (column.scale > kMaxPrecision) return std::nullopt;
  const auto scale = static_cast<int>(column.scale);
  const Result<Int128> units = parse_decimal(literal, {kMaxPrecision, scale}, Rounding::Refuse);
  if (!units) return std::nullopt;
  std::string text;
  append_decimal(text, {*units, scale});
  return text;
}

std::optional<std::string> string_default(const Column& column, const std::string& literal) {
  const auto has_form = [&](std::string_view form) {
    return std::ranges::equal(literal, form, {}, [](char c) { return ascii::is_digit(c) ? '0' : c; });
  };
  if (is_plain_number(column) || column.kind() == TypeKind::Float) return number_default(column, literal);
  bool is_exact = column.is_text() && !literal.ends_with(' ') && (is_ascii(literal) || column.collation.starts_with("utf8mb4"));
  if (!column.labels.empty()) is_exact = std::ranges::count(column.labels, literal) > 0;
  if (column.kind() == TypeKind::Date) is_exact = has_form("0000-00-00");
  if (column.kind() == TypeKind::Timestamp)
    is_exact = has_form("0000-00-00 00:00:00") || (column.scale > 0 && has_form("0000-00-00 00:00:00." + std::string(column.scale, '0')));
  if (column.type == "varbinary") is_exact = is_ascii(literal);
  return is_exact ? std::optional(literal) : std::nullopt;
}

}  // namespace

std::optional<std::string> explicit_default(const Column& column, TokenCursor in) {
  if (in.at_string()) {
    const std::string literal = in.text();
    return in.at_string() ? std::nullopt : string_default(column, literal);
  }
  if (column.kind() == TypeKind::Bits && in.take("b"))
    return in.at_string() ? bits_default(column, parse_whole<std::uint64_t>(in.text(), 2)) : std::nullopt;
  if (!is_plain_number(column) && column.kind() != TypeKind::Float && column.kind() != TypeKind::Bits) return std::nullopt;
  if (in.at("true|false")) return number_default(column, in.at("true") ? "1" : "0");
  std::string literal;
  const auto at_digits = [&] {
    return !in.done() && in.rest.front().kind == Token::Kind::Word && ascii::is_digit(in.rest.front().text.front());
  };
  for (; in.at("-|+|.") || at_digits(); in.skip()) literal += in.rest.front().text;
  return number_default(column, literal);
}

std::optional<std::string> implicit_default(const Column& column) {
  if (is_plain_number(column)) return number_default(column, "0");
  if (column.kind() == TypeKind::Float) return "0";
  if (column.kind() == TypeKind::Bits) return bits_default(column, 0);
  if (column.type == "varbinary" || column.type.ends_with("blob")) return "";
  if (column.type == "enum" && !column.labels.empty()) return column.labels.front();
  if (column.is_text()) return "";
  return std::nullopt;
}

}  // namespace weir::mysql::cdc
