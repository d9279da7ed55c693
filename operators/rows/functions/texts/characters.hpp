// UTF-8 primitives for SQL's string functions, which count characters. Most strings are ASCII, so each function has a fast path for that.
// Invalid UTF-8 is harmless: a character is any byte that is not a continuation byte, plus the continuation bytes after it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include <weir/encoding/ascii.hpp>
#include <weir/encoding/utf8.hpp>

namespace weir::rows::characters {

using ascii::hex_value, ascii::is_digit, ascii::is_letter, ascii::is_lower, ascii::is_upper, ascii::lower, ascii::upper;

inline constexpr char32_t kReplacement = kReplacementCharacter;

constexpr bool continues(char c) { return (static_cast<unsigned char>(c) & 0xc0) == 0x80; }

inline bool is_ascii(std::string_view text) {
  std::uint64_t seen = 0;
  std::size_t i = 0;
  for (std::uint64_t word = 0; i + sizeof word <= text.size(); i += sizeof word) {
    std::memcpy(&word, text.data() + i, sizeof word);
    seen |= word;
  }
  for (; i < text.size(); ++i) seen |= static_cast<unsigned char>(text[i]);
  return (seen & 0x8080808080808080) == 0;
}

std::size_t count(std::string_view text);

/// Where the character after the one at `at` begins.
inline std::size_t next(std::string_view text, std::size_t at) {
  for (++at; at < text.size() && continues(text[at]);) ++at;
  return at;
}

/// Where the character before `at` begins; `at` is not 0.
inline std::size_t previous(std::string_view text, std::size_t at) {
  for (--at; at > 0 && continues(text[at]);) --at;
  return at;
}

/// Return the first `n` characters, all but the first `n`, or the last `n`. `n` may exceed the length.
std::string_view first(std::string_view text, std::size_t n);
inline std::string_view after(std::string_view text, std::size_t n) { return text.substr(first(text, n).size()); }
std::string_view last(std::string_view text, std::size_t n);

/// Takes the first character off a text that is not empty.
char32_t take(std::string_view& text);
inline void append(std::string& out, char32_t character) { append_utf8(out, character); }

/// Appends bytes, replacing invalid UTF-8 by kReplacement.
void append_valid(std::string& out, std::string_view bytes);

/// As string_view::find, but in linear time.
std::size_t find(std::string_view text, std::string_view part, std::size_t from = 0);

/// Like Java's String.trim: removes spaces and control characters from both ends.
std::string_view trimmed(std::string_view text);

bool starts_without_case(std::string_view text, std::string_view ascii_start);

/// Uses Unicode's language-independent rules: ß becomes SS, and Σ at the end of a word becomes ς.
void append_upper(std::string& out, std::string_view text);
void append_lower(std::string& out, std::string_view text);
/// These map each character to one character, as the C library does, so ß stays as it is.
void append_simple_upper(std::string& out, std::string_view text);
void append_simple_lower(std::string& out, std::string_view text);

/// Three-way comparison in the order of Java's strings, which is that of UTF-16.
int compare_as_utf16(std::string_view a, std::string_view b);

/// String.hashCode.
std::uint32_t java_hash(std::string_view text);

/// Converts to Java's representation of a string.
std::u16string to_utf16(std::string_view text);
/// An unpaired surrogate becomes `lone`.
void append_utf16(std::string& out, std::u16string_view units, char32_t lone = '?');

}  // namespace weir::rows::characters
