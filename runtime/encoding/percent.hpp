// Percent-encoding (RFC 3986), for URLs and for the names of partition directories. Each caller decides which bytes to escape.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/base/hex.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {

inline void append_percent_escape(std::string& out, char byte) { append_hex(out += '%', byte, kUpperHexDigits); }

constexpr bool starts_with_percent_escape(std::string_view text) {
  return text.size() > 2 && text[0] == '%' && ascii::hex_value(text[1]) >= 0 && ascii::hex_value(text[2]) >= 0;
}

/// HTML forms and JDBC URLs write a space as a plus sign.
enum class PlusSign : std::uint8_t { Literal, Space };

/// A percent sign that begins no escape stays in the result.
inline std::string percent_decoded(std::string_view text, PlusSign plus = PlusSign::Literal) {
  std::string bytes;
  while (!text.empty()) {
    const bool is_escape = starts_with_percent_escape(text);
    if (is_escape) bytes += static_cast<char>(ascii::hex_value(text[1]) * 16 + ascii::hex_value(text[2]));
    else bytes += text[0] == '+' && plus == PlusSign::Space ? ' ' : text[0];
    text.remove_prefix(is_escape ? 3 : 1);
  }
  return bytes;
}

}  // namespace weir
