// Writes JSON strings. Only quotes, backslashes and control characters are escaped.
#pragma once

#include <string>
#include <string_view>

#include <weir/base/hex.hpp>

namespace weir {

/// The longest escape: \u001F.
inline constexpr std::size_t kJsonEscapeBytes = 6;

/// Writes the escape of a UTF-16 code unit, with one letter if there is such an escape. Returns its end.
char* write_json_escape(char* to, char32_t unit, std::string_view hex_digits = kUpperHexDigits);

/// Appends a string as Flink does: with upper-case digits in escapes, and without validating the text. Returns whether it is ASCII.
bool append_json_quoted(std::string& out, std::string_view text, std::string_view hex_digits = kUpperHexDigits);

/// Appends a string with lower-case digits in escapes. Bytes that are not UTF-8 are replaced by U+FFFD.
void append_json_text(std::string& out, std::string_view text);

}  // namespace weir
