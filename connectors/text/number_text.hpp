// Reads numbers as std::from_chars does: without leading whitespace or a plus sign, and independently of the locale.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace weir {

/// Consumes the number at the start of the text. Consumes nothing if there is none or it is out of range.
template <class Number>
std::optional<Number> take_number(std::string_view& text) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return number;
}

/// Empty unless the whole text is a number.
template <class Number>
std::optional<Number> number_from(std::string_view text) {
  const std::optional<Number> number = take_number<Number>(text);
  return text.empty() ? number : std::nullopt;
}

}  // namespace weir
