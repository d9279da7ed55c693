// CSV and JSON have their own fast ways with texts, numbers and plain times. All other values that hold no others are spelled alike in
// both, and so are read and written here: decimals, dates, times of day, timestamps, enums with symbols, and times under a notation.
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

/// Why a text is no value. A message is the text, the complaint, " for " and the field, and the advice.
struct Misreading {
  std::string complaint;
  std::string advice = {};
};

/// The text is without quotes; a number is as it was written. A time in doubt is a misreading too, and `times` then says so.
std::optional<Misreading> read_spelled(std::string_view text, const ValueType& type, void* value, TimeNumbers& times);

/// What JSON has to know of a text that was written.
enum class Spelling : std::uint8_t { Number, Text };
Spelling append_spelled(std::string& out, const ValueType& type, const void* value, TimeStyle times);

/// For the message about a text that is no time: what would read it, or nothing.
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

/// A value that other programs write in another form: ` 12.5`, +12.5, True, 3.0 for an integer.
std::string as_usual(std::string_view text, Kind kind);

std::string_view without_blanks(std::string_view text);

}  // namespace weir
