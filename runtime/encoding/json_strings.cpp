#include <weir/encoding/json_strings.hpp>

#include <algorithm>
#include <array>

#include <weir/encoding/text_scan.hpp>

namespace weir {

char* write_json_escape(char* to, char32_t unit, std::string_view hex_digits) {
  const std::size_t letter = std::u32string_view(U"\"\\\b\f\n\r\t").find(unit);
  *to++ = '\\';
  *to++ = letter != std::u32string_view::npos ? "\"\\bfnrt"[letter] : 'u';
  for (int shift = 12; letter == std::u32string_view::npos && shift >= 0; shift -= 4) *to++ = hex_digits[unit >> shift & 0xf];
  return to;
}

bool append_json_quoted(std::string& out, std::string_view text, std::string_view hex_digits) {
  const char* const end = text.data() + text.size();
  bool ascii = true;
  out += '"';
  for (const char* at = text.data();;) {
    const char* const stop = find_text_end(at, end, ascii);
    out.append(at, static_cast<std::size_t>(stop - at));
    if (stop == end) break;
    std::array<char, kJsonEscapeBytes> escape{};
    out += std::string_view(escape.data(), write_json_escape(escape.data(), static_cast<unsigned char>(*stop), hex_digits));
    at = stop + 1;
  }
  out += '"';
  return ascii;
}

void append_json_text(std::string& out, std::string_view text) {
  const std::size_t before = out.size();
  if (append_json_quoted(out, text, kHexDigits) || is_utf8(text)) return;
  std::string valid;
  while (!text.empty()) {
    const Utf8Prefix prefix = utf8_prefix(text);
    valid += prefix.is_character ? text.substr(0, prefix.size) : "\uFFFD";
    text.remove_prefix(std::max<std::size_t>(prefix.size, 1));
  }
  append_json_quoted(out.erase(before), valid, kHexDigits);
}

}  // namespace weir
