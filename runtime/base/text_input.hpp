// The cursor of the parsers for dates, times and numbers. A function that fails consumes nothing. A value: to backtrack, keep a copy.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string_view>

namespace weir {

struct TextInput {
  std::string_view rest;  // what has not been consumed

  bool take(char c) { return rest.starts_with(c) && skip(1); }
  bool take(std::string_view prefix) { return rest.starts_with(prefix) && skip(prefix.size()); }
  bool take_one_of(std::string_view characters) {
    return !rest.empty() && characters.find(rest.front()) != std::string_view::npos && skip(1);
  }

  /// The number of digits that come next, up to `most`.
  std::size_t digits_ahead(std::size_t most = std::string_view::npos) const {
    std::size_t count = 0;
    while (count < most && count < rest.size() && rest[count] >= '0' && rest[count] <= '9') ++count;
    return count;
  }

  /// Consumes all digits that come next, up to `most`.
  std::string_view digits(std::size_t most = std::string_view::npos) {
    const std::string_view found(std::to_address(rest.begin()), digits_ahead(most));
    skip(found.size());
    return found;
  }

  /// Consumes a number of `least` to `most` digits. `most` must not exceed 9.
  std::optional<int> number(std::size_t least, std::size_t most) {
    if (digits_ahead(least) < least) return std::nullopt;
    int value = 0;
    for (const char digit : digits(most)) value = value * 10 + (digit - '0');
    return value;
  }

 private:
  bool skip(std::size_t count) {
    rest.remove_prefix(count);
    return true;
  }
};

/// The nanoseconds that the digits after a decimal point stand for. Digits after the ninth are ignored.
constexpr int nanos_of_fraction(std::string_view digits) {
  int nanos = 0;
  for (std::size_t i = 0; i < 9; ++i) nanos = nanos * 10 + (i < digits.size() ? digits[i] - '0' : 0);
  return nanos;
}

}  // namespace weir
