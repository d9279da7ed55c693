// Reads numbers as std::from_chars does: without leading whitespace or a plus sign, and independently of the locale.
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>

namespace weir {

/// Empty unless the whole text is a number in the range of the type. An integer type may be given a base.
template <class Number>
std::optional<Number> parse_whole(std::string_view text, std::same_as<int> auto... base) {
  Number number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base...);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

}  // namespace weir
