// The grammar of JSON (RFC 8259), for all of Weir's readers. They differ in a dialect, and in where they put the values.
//
//   value  := scalar | '[' (value (',' value)*)? ']' | '{' (string ':' value (',' string ':' value)*)? '}'
//   scalar := string | number | 'true' | 'false' | 'null'
//   number := '-'? ('0' | digit1-9 digit*) ('.' digit+)? ([eE] [+-]? digit+)?
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

#include <weir/encoding/ascii.hpp>
#include <weir/encoding/text_scan.hpp>

namespace weir {

/// What a reader accepts beyond RFC 8259.
struct JsonDialect {
  bool allows_control_characters = false;  // unescaped, in strings
  bool allows_invalid_utf8 = false;
  bool allows_non_finite = false;  // the numbers NaN, Infinity and -Infinity
  char32_t lone_surrogate = 0;     // what half a surrogate pair is read as; 0: it is an error
};

inline constexpr JsonDialect kStrictJson;
/// For records: also what Python and JavaScript write.
inline constexpr JsonDialect kLenientJson{.allows_non_finite = true, .lone_surrogate = kReplacementCharacter};
/// As Flink configures Jackson for its table formats, and for its SQL functions.
inline constexpr JsonDialect kFlinkFormatJson{.allows_control_characters = true, .lone_surrogate = '?'};
inline constexpr JsonDialect kFlinkFunctionJson{.allows_invalid_utf8 = true, .lone_surrogate = '?'};
/// Jackson's limit on the nesting of arrays and objects.
inline constexpr int kFlinkJsonDepth = 1000;

/// A Fraction is a number with a point or an exponent.
enum class JsonTokenKind : std::uint8_t { Null, Boolean, Integer, Fraction, String, Array, Object };

/// A scalar, or the opening bracket of an array or object.
struct JsonToken {
  JsonTokenKind kind = JsonTokenKind::Null;
  std::string_view text = {};    // a string's characters; any other scalar as it is written
  std::string_view source = {};  // the token in the input
};

/// The character that a backslash and `letter` stand for, or zero if there is no such one-letter escape.
inline char json_unescaped(char letter) {
  static constexpr std::array<char, 256> kCharacters = [] {
    std::array<char, 256> characters{};
    for (int i = 0; i < 8; ++i) characters[static_cast<unsigned char>("\"\\/bfnrt"[i])] = "\"\\/\b\f\n\r\t"[i];
    return characters;
  }();
  return kCharacters[static_cast<unsigned char>(letter)];
}

/// The value of four hexadecimal digits; negative if one of the bytes is not a digit.
inline std::int32_t json_code_unit(const char* at) {
  static constexpr std::array<std::int8_t, 256> kValues = [] {
    std::array<std::int8_t, 256> values{};
    for (std::size_t c = 0; c < values.size(); ++c) values[c] = static_cast<std::int8_t>(ascii::hex_value(static_cast<char>(c)));
    return values;
  }();
  const auto digit = [at](int index) { return std::int32_t{kValues[static_cast<unsigned char>(at[index])]}; };
  return digit(0) << 12 | digit(1) << 8 | digit(2) << 4 | digit(3);
}

/// Decodes the escape whose backslash is at `at`, and advances both pointers. On failure `at` points to the offending byte.
bool read_json_escape(const char*& at, const char* end, char*& to, const JsonDialect& dialect);

/// A cursor in a JSON text. A function that finds a malformed token returns false and leaves the cursor at the start of that token.
/// Borrows its arguments. One thread.
class JsonTokens {
 public:
  /// Strings with escapes are decoded into `room`, which has kTextRoom more bytes than the text.
  JsonTokens(std::string_view text, char* room, const JsonDialect& dialect)
      : at_(text.data()), end_(text.data() + text.size()), room_(room), dialect_(dialect) {}

  const char* at() const { return at_; }
  const char* end() const { return end_; }
  void go_to(const char* at) { at_ = at; }
  /// After read_scalar() has failed: the first byte that does not fit, or the end of the text.
  const char* fault() const { return fault_; }

  char peek() const { return at_ != end_ ? *at_ : '\0'; }
  bool take(char c) {
    if (at_ == end_ || *at_ != c) return false;
    ++at_;
    return true;
  }
  template <std::size_t N>
  bool take(const char (&word)[N]) {
    if (end_ - at_ < static_cast<std::ptrdiff_t>(N - 1) || std::memcmp(at_, word, N - 1) != 0) return false;
    at_ += N - 1;
    return true;
  }
  static bool is_whitespace(char c) { return static_cast<unsigned char>(c) <= ' ' && (c == ' ' || c == '\t' || c == '\n' || c == '\r'); }
  /// Whether a byte ends a number or a word.
  static bool is_delimiter(char c) { return is_whitespace(c) || std::string_view("{}[],:\"").find(c) != std::string_view::npos; }
  void skip_whitespace() {
    while (at_ != end_ && is_whitespace(*at_)) ++at_;
  }

  /// Reads a string with its quotes. Its characters are valid until the next string is read.
  bool quoted(std::string_view& text) {
    if (peek() != '"') return false;
    bool ascii = true;
    const char* const stop = find_text_end(at_ + 1, end_, ascii);
    text = {at_ + 1, stop};
    if (stop == end_ || *stop != '"' || !(ascii || dialect_.allows_invalid_utf8 || is_utf8(text))) return unescape(text, ascii);
    at_ = stop + 1;
    return true;
  }

  /// Reads the colon after a member's name, and the whitespace around it.
  bool colon() {
    skip_whitespace();
    if (!take(':')) return false;
    skip_whitespace();
    return true;
  }
  bool member_name(std::string_view& name) { return quoted(name) && colon(); }

  bool read_scalar(JsonToken& token);

  /// Reads an array or an object, and calls `element()` to read each element or member.
  template <class Element>
  bool elements(char opening, char closing, Element element) {
    if (!take(opening)) return false;
    skip_whitespace();
    if (take(closing)) return true;
    while (element()) {
      skip_whitespace();
      if (!take(',')) return take(closing);
      skip_whitespace();
    }
    return false;
  }

  /// Reads one value without recursion. Calls `name(token)` for the names of members, `value(token)` for scalars and opening brackets,
  /// and `close()` after closing brackets. Stops if `value` returns false. The texts of all tokens stay valid.
  template <class Name, class Value, class Close>
  bool read_tree(Name name, Value value, Close close) {
    std::string closers;  // of the open arrays and objects
    do {
      skip_whitespace();
      JsonToken token;
      if (closers.ends_with('}')) {
        if (peek() != '"' || !read_lasting(token)) return false;
        name(token);
        if (!colon()) return false;
      }
      if (const char first = peek(); first == '{' || first == '[') {
        closers += first == '{' ? '}' : ']';
        if (!value(JsonToken{.kind = first == '{' ? JsonTokenKind::Object : JsonTokenKind::Array, .source = {at_++, 1}})) return false;
        skip_whitespace();
        if (peek() != closers.back()) continue;
      } else if (!read_lasting(token) || !value(token)) {
        return false;
      }
      for (; !closers.empty(); closers.pop_back(), close()) {
        skip_whitespace();
        if (take(',')) break;
        if (!take(closers.back())) return false;
      }
    } while (!closers.empty());
    return true;
  }

 protected:
  const char* at_;
  const char* const end_;
  char* room_;

 private:
  /// The slow path of quoted(), which has found `text` before the first special byte.
  bool unescape(std::string_view& text, bool ascii);
  bool read_word(std::string_view word);
  bool read_number(JsonTokenKind& kind);
  /// Reads a scalar, and keeps the next string from overwriting its text.
  bool read_lasting(JsonToken& token) {
    if (!read_scalar(token)) return false;
    if (token.text.data() == room_) room_ += token.text.size();
    return true;
  }
  bool fail(const char* at) {
    fault_ = at;
    return false;
  }

  const JsonDialect& dialect_;
  const char* fault_ = nullptr;
};

}  // namespace weir
