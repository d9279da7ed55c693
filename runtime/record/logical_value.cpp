#include <weir/record/logical_value.hpp>

#include <algorithm>
#include <cstring>

namespace weir {
namespace {

template <class T>
Result<void> store_parsed(const std::optional<T>& parsed, void* value, std::string_view expected) {
  if (!parsed) return Error{"is not " + std::string(expected)};
  *static_cast<T*>(value) = *parsed;
  return {};
}

}  // namespace

// Numbers are little-endian, here as in columns: the first bytes of a wide one are the narrow one.

Scaled load_decimal(const ValueType& type, const void* value) {
  return {type.kind == Kind::Decimal64 ? load<std::int64_t>(value) : load<Int128>(value), type.digits.scale};
}

void store_decimal(const ValueType& type, void* value, Int128 units) { std::memcpy(value, &units, width_of(type.kind)); }

void append_logical(std::string& out, const ValueType& type, const void* value) {
  WEIR_CHECK(is_logical(type.kind), "not a logical type:", name_of(type.kind));
  if (type.kind == Kind::Date) append_text(out, *static_cast<const Date*>(value));
  else if (type.kind == Kind::TimeOfDay) append_text(out, *static_cast<const TimeOfDay*>(value));
  else if (type.kind == Kind::Timestamp) append_text(out, *static_cast<const Timestamp*>(value));
  else append_decimal(out, load_decimal(type, value));
}

Result<void> parse_logical(std::string_view text, const ValueType& type, void* value) {
  WEIR_CHECK(is_logical(type.kind), "not a logical type:", name_of(type.kind));
  if (type.kind == Kind::Date) return store_parsed(parse_date(text), value, "a date such as 2024-03-05");
  if (type.kind == Kind::TimeOfDay) return store_parsed(parse_time_of_day(text), value, "a time of day such as 08:15:00.250");
  if (type.kind == Kind::Timestamp) return store_parsed(parse_timestamp(text), value, "a timestamp such as 2024-03-05T08:15:00.000250Z");
  const Result<Int128> units = parse_decimal(text, type.digits, Rounding::Refuse);
  if (!units) return units.error();
  store_decimal(type, value, *units);
  return {};
}

std::optional<std::string_view> symbol_of(const ValueType& type, const void* value) {
  for (const EnumSymbol& symbol : type.symbols) {
    if (std::memcmp(value, &symbol.number, width_of(type.kind)) == 0) return symbol.name;
  }
  return std::nullopt;
}

void store_symbol(const ValueType& type, void* value, const EnumSymbol& symbol) { std::memcpy(value, &symbol.number, width_of(type.kind)); }

bool parse_symbol(std::string_view name, const ValueType& type, void* value) {
  const auto symbol = std::ranges::find(type.symbols, name, &EnumSymbol::name);
  if (symbol == type.symbols.end()) return false;
  store_symbol(type, value, *symbol);
  return true;
}

}  // namespace weir
