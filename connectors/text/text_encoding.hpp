// Weir's text is UTF-8. Files from older programs and from Windows are not, and seldom say so: read as UTF-8 their letters beyond ASCII are
// lost. So a file source can be told the encoding, and text that cannot be UTF-8 is refused with a message that names this option.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace weir {

/// Windows1252 is for Latin-1 (ISO 8859-1), too: it has the same letters, and others where Latin-1 has control characters.
enum class Encoding : std::uint8_t { Utf8, Windows1252, Utf16LittleEndian, Utf16BigEndian };

/// What a byte order mark at the beginning of a file says.
std::optional<Encoding> encoding_of_mark(std::string_view file);

/// How far decode() got.
struct Decoded {
  std::size_t bytes = 0;  // that were read
  std::size_t text = 0;   // bytes of UTF-8 that were written
};

/// What follows the bytes given to decode().
enum class Behind : std::uint8_t { More, Nothing };

/// Writes bytes of an encoding other than UTF-8 as UTF-8, up to the last character that is whole and has room. It needs no more than three
/// times their number. Bytes that are no character are written as ones that are not UTF-8 either.
Decoded decode(Encoding encoding, std::string_view bytes, Behind behind, std::span<char> text);

/// For a message about text that was not understood: names the option if the encoding may be the cause, else empty.
std::string encoding_advice(std::string_view text);
/// The end of that advice, which names an option that only files have.
std::string_view encoding_remedy(std::string_view text);

}  // namespace weir
