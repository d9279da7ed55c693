#include <weir/encoding/utf8.hpp>

#include <array>

#include <simdjson.h>

#include <weir/encoding/text_scan.hpp>

namespace weir {

bool is_utf8(std::string_view text) {
  constexpr std::size_t kShortBytes = 32;  // up to this size, a test for ASCII costs less than the call
  return (text.size() <= kShortBytes && is_ascii(text)) || simdjson::validate_utf8(text.data(), text.size());
}

void append_utf8(std::string& out, char32_t code) {
  if (code < 0x80) return out.push_back(static_cast<char>(code));
  std::array<char, 4> bytes{};
  out.append(bytes.data(), write_utf8(bytes.data(), code));
}

Utf8Prefix utf8_prefix(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const std::size_t wanted = lead < 0x80 ? 1 : lead < 0xc2 || lead > 0xf4 ? 0 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
  // The range of the second byte excludes overlong forms, surrogates and code points above U+10FFFF.
  int least = lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80;
  int most = lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf;
  for (std::size_t size = 1; size < wanted; ++size, least = 0x80, most = 0xbf) {
    const int byte = size < text.size() ? static_cast<unsigned char>(text[size]) : 0;
    if (byte < least || byte > most) return {size, false};
  }
  return {wanted, wanted > 0};
}

}  // namespace weir
