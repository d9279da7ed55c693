// CSV and JSON have their own fast paths for strings, numbers and plain times. The other scalars are formatted identically in both, and are
// read and written here: decimals, dates, times of day, timestamps, enums with symbols, and times with a notation.
#pragma once

#include <charconv>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/format.hpp>
#include <weir/connectors/number_kinds.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/connectors/time_rules.hpp>

namespace weir {

/// What notated() has attached to a type.
struct ValueNotation {
  TimeRules time = {};
  Rounding rounding = Rounding::Refuse;  // of a decimal
  std::vector<std::string> paths = {};   // of a record's fields, by their names in the program
};

constexpr bool is_instant(Kind kind) { return kind == Kind::Time || kind == Kind::Timestamp; }

inline bool is_spelled(const ValueType& type) {
  return is_logical(type.kind) || !type.symbols.empty() || (type.kind == Kind::Time && type.notation != nullptr);
}

/// A parse error. The message consists of the input, the complaint, " for ", the field and the advice.
struct Misreading {
  std::string complaint;
  std::string advice = {};
};

/// Parses an unquoted value. A time whose unit is in doubt is an error too, which `times` then reports.
std::optional<Misreading> read_spelled(std::string_view text, const ValueType& type, void* value, TimeNumbers& times);

/// Whether JSON must put the written value in quotes.
enum class Spelling : std::uint8_t { Number, Text };
Spelling append_spelled(std::string& out, const ValueType& type, const void* value, TimeStyle times);

/// Returns advice for the error about an unparsable time, or an empty string.
std::string time_advice(std::string_view text);

enum class NumberFault : std::uint8_t { None, Malformed, OutOfRange };
/// As from_chars reads it.
template <class Number>
NumberFault read_number_as(std::string_view text, void* value) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (end != text.data() + text.size() || error == std::errc::invalid_argument) return NumberFault::Malformed;
  if (error != std::errc()) return NumberFault::OutOfRange;
  store(value, number);
  return NumberFault::None;
}
/// Reads an integer or a real, also in the forms of as_usual().
NumberFault read_number_text(std::string_view text, Kind kind, void* value);

/// Normalizes the variants that other programs write: ` 12.5`, +12.5, True, and 3.0 for an integer.
std::string as_usual(std::string_view text, Kind kind);

std::string_view without_blanks(std::string_view text);

}  // namespace weir
