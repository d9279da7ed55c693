#include <weir/connectors/comparable_text.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>

#include <weir/base/hex.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/connectors/target_dialect.hpp>

namespace weir::databases {
namespace {

std::string_view without_fraction_zeros(std::string_view text) {
  if (text.find('.') == std::string_view::npos) return text;
  text = text.substr(0, text.find_last_not_of('0') + 1);
  return text.ends_with('.') ? text.substr(0, text.size() - 1) : text;
}

std::string comparable_float(std::string_view text, std::uint32_t bits) {
  if (!is_plain_number(text)) return std::string(text);
  const double number = bits == 32 ? static_cast<double>(parse_whole<float>(text).value_or(0)) : parse_whole<double>(text).value_or(0);
  if (number == 0) return "0";
  const int exponent = std::clamp(static_cast<int>(std::floor(std::log2(std::abs(number)) + 0.123456)), -1021, 1023);
  return std::to_string(exponent) + ":" + std::to_string(std::llround(std::ldexp(number, 53 - exponent)));
}

std::string comparable_text(const ColumnType& type, std::string_view text) {
  using enum TypeKind;
  switch (type.kind) {
    case Float: return comparable_float(text, type.size);
    case Binary: return hex_text(text);
    case Char: return std::string(text.substr(0, text.find_last_not_of(' ') + 1));
    case Date:
    case Timestamp:
    case Instant:
      if (text.starts_with("0000-00-00")) return "-infinity";
      [[fallthrough]];
    case Decimal:
    case Time:
    case Elapsed: return std::string(without_fraction_zeros(text));
    default: return std::string(text);
  }
}

}  // namespace

std::vector<std::uint32_t> identifying_columns(const TableDefinition& table) {
  if (!table.key.empty()) return table.key;
  std::vector<std::uint32_t> all(table.columns.size());
  std::iota(all.begin(), all.end(), 0U);
  return all;
}

std::string identity_of_row(const TableDefinition& table, const std::vector<PackedValue>& row) {
  std::string bytes;
  for (const std::uint32_t column : identifying_columns(table)) {
    bytes += row.at(column).is_present() ? comparable_text(table.columns[column].type, row[column].text) : "\x1e";
    bytes += kValueSeparator;
  }
  if (!bytes.empty()) bytes.pop_back();
  return bytes;
}

}  // namespace weir::databases
