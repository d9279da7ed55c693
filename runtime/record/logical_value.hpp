// Formats and connectors see a field as a pointer and a ValueType. These functions read and write the values that have a meaning beyond
// their bytes: the logical types (decimals, dates, times of day and timestamps), and enums whose symbols WEIR_ENUM names. Any thread.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <weir/record/value_type.hpp>

namespace weir {

/// The number in a value of Kind::Decimal64 or Kind::Decimal128.
Scaled load_decimal(const ValueType& type, const void* value);
/// Stores units that fit `type.digits`, as the functions of decimal_units.hpp return them.
void store_decimal(const ValueType& type, void* value, Int128 units);

/// Appends a value of a logical type as plain digits or ISO 8601. The text needs no escapes.
void append_logical(std::string& out, const ValueType& type, const void* value);
/// Parses that text, and never rounds. An Error leaves the value unchanged; its message is meant to follow the text: "is not a date …".
Result<void> parse_logical(std::string_view text, const ValueType& type, void* value);

/// The first symbol with an enum's value; empty when it has none.
std::optional<std::string_view> symbol_of(const ValueType& type, const void* value);
/// Gives an enum the value of one of `type.symbols`.
void store_symbol(const ValueType& type, void* value, const EnumSymbol& symbol);
/// The same by the symbol's exact name; false when there is no such symbol.
bool parse_symbol(std::string_view name, const ValueType& type, void* value);

}  // namespace weir
