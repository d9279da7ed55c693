// Bytes as hexadecimal digits, for escapes, hashes and names.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <weir/base/parse_whole.hpp>

namespace weir {

inline constexpr std::string_view kHexDigits = "0123456789abcdef";
inline constexpr std::string_view kUpperHexDigits = "0123456789ABCDEF";

/// Two digits.
inline void append_hex(std::string& out, char byte, std::string_view digits = kHexDigits) {
  const auto value = static_cast<unsigned char>(byte);
  out += {digits[value / 16], digits[value % 16]};
}

/// Two digits for each byte.
template <class Bytes>
std::string hex_text(const Bytes& bytes) {
  std::string text;
  for (const auto byte : bytes) append_hex(text, static_cast<char>(byte));
  return text;
}

/// The inverse of hex_text(), for digits of either case. Empty unless the text consists of pairs of digits.
std::optional<std::string> parse_hex(std::string_view text);

}  // namespace weir
