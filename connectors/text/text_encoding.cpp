#include <weir/connectors/text_encoding.hpp>

#include <array>

#include <weir/connectors/decompressor.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir {
namespace {

/// The characters of the bytes 0x80 to 0x9f. Five have none: they stay the control characters that Latin-1 has there.
constexpr std::array<char16_t, 32> kWindows1252 = {0x20ac, 0x0081, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160,
                                                   0x2039, 0x0152, 0x008d, 0x017d, 0x008f, 0x0090, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
                                                   0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0x009d, 0x017e, 0x0178};

/// A character and the bytes it has in the file: none when some are missing.
struct Character {
  std::uint32_t code = 0;
  std::size_t bytes = 0;
};

constexpr std::uint32_t kNoCharacter = 0x110000;

class Windows1252 {
 public:
  static Character first(std::string_view bytes, Behind) {
    const auto byte = static_cast<unsigned char>(bytes.front());
    return {byte >= 0x80 && byte < 0xa0 ? std::uint32_t{kWindows1252[byte - 0x80U]} : byte, 1};
  }
};

template <std::size_t High>  // which of two bytes is the high one
class Utf16 {
 public:
  /// Half a surrogate pair is taken for a character: as UTF-8 it is refused.
  static Character first(std::string_view bytes, Behind behind) {
    if (bytes.size() < 2) return behind == Behind::More ? Character{} : Character{kNoCharacter, 1};
    const std::uint32_t unit = unit_at(bytes, 0);
    if (!is_high_surrogate(unit)) return {unit, 2};
    if (bytes.size() < 4) return behind == Behind::More ? Character{} : Character{unit, 2};
    const std::uint32_t low = unit_at(bytes, 2);
    if (!is_low_surrogate(low)) return {unit, 2};
    return {code_point_of_pair(unit, low), 4};
  }

 private:
  static std::uint32_t unit_at(std::string_view bytes, std::size_t at) {
    return static_cast<std::uint32_t>(static_cast<unsigned char>(bytes[at + High]) << 8 | static_cast<unsigned char>(bytes[at + 1 - High]));
  }
};

template <class From>
Decoded decode_from(std::string_view bytes, Behind behind, std::span<char> text) {
  char* to = text.data();
  char* const end = to + text.size();
  std::string_view rest = bytes;
  while (!rest.empty()) {
    const Character next = From::first(rest, behind);
    const std::size_t size = next.code == kNoCharacter ? 1 : utf8_bytes(next.code);
    if (next.bytes == 0 || size > static_cast<std::size_t>(end - to)) break;
    if (next.code == kNoCharacter) *to++ = '\xff';
    else to = write_utf8(to, next.code);
    rest.remove_prefix(next.bytes);
  }
  return {bytes.size() - rest.size(), static_cast<std::size_t>(to - text.data())};
}

}  // namespace

std::optional<Encoding> encoding_of_mark(std::string_view file) {
  if (file.starts_with("\xEF\xBB\xBF")) return Encoding::Utf8;
  if (file.starts_with("\xFF\xFE")) return Encoding::Utf16LittleEndian;
  if (file.starts_with("\xFE\xFF")) return Encoding::Utf16BigEndian;
  return std::nullopt;
}

Decoded decode(Encoding encoding, std::string_view bytes, Behind behind, std::span<char> text) {
  switch (encoding) {
    case Encoding::Utf16LittleEndian: return decode_from<Utf16<1>>(bytes, behind, text);
    case Encoding::Utf16BigEndian: return decode_from<Utf16<0>>(bytes, behind, text);
    default: return decode_from<Windows1252>(bytes, behind, text);
  }
}

std::string_view encoding_remedy(std::string_view text) {
  if (packed_format_of(text) != nullptr) return {};  // it is not text in any encoding
  if (text.find('\0') != std::string_view::npos) return ": set .encoding = Encoding::Utf16LittleEndian or Utf16BigEndian";
  if (!is_utf8(text)) return ": set .encoding = Encoding::Windows1252 if it is Latin-1 or Windows-1252";
  return {};
}

std::string encoding_advice(std::string_view text) {
  const std::string remedy(encoding_remedy(text));
  if (remedy.empty()) return {};
  return (text.find('\0') != std::string_view::npos ? "; zero bytes are a sign of UTF-16" : "; the text is not UTF-8") + remedy;
}

}  // namespace weir
