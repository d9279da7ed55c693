// Encodes and validates UTF-8 (RFC 3629), and combines the surrogate pairs of UTF-16.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace weir {

bool is_utf8(std::string_view text);

/// U+FFFD, which stands for bytes that are not a character.
inline constexpr char32_t kReplacementCharacter = 0xfffd;

constexpr bool is_high_surrogate(char32_t unit) { return unit >= 0xd800 && unit < 0xdc00; }
constexpr bool is_low_surrogate(char32_t unit) { return unit >= 0xdc00 && unit < 0xe000; }
constexpr char32_t code_point_of_pair(char32_t high, char32_t low) { return 0x10000 + ((high - 0xd800) << 10) + (low - 0xdc00); }

constexpr std::size_t utf8_bytes(char32_t code) { return code < 0x80 ? 1 : code < 0x800 ? 2 : code < 0x10000 ? 3 : 4; }

/// Writes utf8_bytes(code) bytes and returns their end.
inline char* write_utf8(char* to, char32_t code) {
  const std::size_t size = utf8_bytes(code);
  for (std::size_t i = size - 1; i > 0; --i, code >>= 6) to[i] = static_cast<char>(0x80 | (code & 0x3f));
  *to = static_cast<char>(size == 1 ? code : 0xff00U >> size | code);
  return to + size;
}
void append_utf8(std::string& out, char32_t code);

/// Returns at most the first `most_bytes` bytes of a text, without splitting a character.
constexpr std::string_view truncated_utf8(std::string_view text, std::size_t most_bytes) {
  if (text.size() <= most_bytes) return text;
  while (most_bytes > 0 && (text[most_bytes] & 0xc0) == 0x80) --most_bytes;
  return text.substr(0, most_bytes);
}

/// The longest prefix of a text that can begin a character.
struct Utf8Prefix {
  std::size_t size = 0;  // in bytes; 0 if no character begins with the first byte
  bool is_character = false;
};
/// The text must not be empty.
Utf8Prefix utf8_prefix(std::string_view text);

}  // namespace weir
