#include <weir/encoding/json_tokens.hpp>

#include <algorithm>
#include <memory>

namespace weir {
namespace {

/// Reads a 'u' and four hexadecimal digits. On failure `at` points to the offending byte.
bool read_code_unit(const char*& at, const char* end, char32_t& unit) {
  if (at == end || *at != 'u') return false;
  const std::int32_t value = end - ++at < 4 ? -1 : json_code_unit(at);
  at = value >= 0 ? at + 4 : std::find_if(at, end, [](char c) { return ascii::hex_value(c) < 0; });
  unit = static_cast<char32_t>(value);
  return value >= 0;
}

/// The first byte that makes a text invalid UTF-8. That is its end if the last character is incomplete.
const char* find_invalid_utf8(std::string_view text) {
  for (bool is_valid = true; is_valid && !text.empty();) {
    const Utf8Prefix prefix = utf8_prefix(text);
    text.remove_prefix(prefix.size);
    is_valid = prefix.is_character;
  }
  return text.data();
}

}  // namespace

bool read_json_escape(const char*& at, const char* end, char*& to, const JsonDialect& dialect) {
  ++at;
  if (at != end && json_unescaped(*at) != '\0') {
    *to++ = json_unescaped(*at++);
    return true;
  }
  char32_t code = 0;
  if (!read_code_unit(at, end, code)) return false;
  if (is_high_surrogate(code) || is_low_surrogate(code)) {
    const bool may_pair = is_high_surrogate(code) && at != end && *at == '\\';
    const char* next = may_pair ? at + 1 : at;
    char32_t low = 0;
    const bool has_second = may_pair && read_code_unit(next, end, low);
    if (has_second && is_low_surrogate(low)) {
      code = code_point_of_pair(code, low);
      at = next;
    } else if (dialect.lone_surrogate != 0) {
      code = dialect.lone_surrogate;
    } else {
      at = has_second || is_low_surrogate(code) ? next - 1 : next;
      return false;
    }
  }
  to = write_utf8(to, code);
  return true;
}

bool JsonTokens::unescape(std::string_view& text, bool ascii) {
  const char* at = text.data() + text.size();
  const char* const end = end_;
  char* to = std::ranges::copy(text, room_).out;
  bool is_valid = true;
  while (at != end && *at != '"') {
    if (*at == '\\') is_valid = read_json_escape(at, end, to, dialect_);
    else if (dialect_.allows_control_characters) *to++ = *at++;
    else is_valid = false;
    if (!is_valid) break;
    to = copy_to_text_end(at, end, to, ascii);
  }
  if (const std::string_view raw(std::to_address(text.begin()), at); !ascii && !dialect_.allows_invalid_utf8 && !is_utf8(raw))
    return fail(find_invalid_utf8(raw));
  if (!is_valid || at == end) return fail(at);
  text = {room_, to};
  at_ = at + 1;
  return true;
}

bool JsonTokens::read_scalar(JsonToken& token) {
  const char* const begin = at_;
  const char first = peek();
  token.kind = first == '"' ? JsonTokenKind::String : first == 'n' ? JsonTokenKind::Null : JsonTokenKind::Boolean;
  const bool is_read = first == '"'   ? quoted(token.text)
                       : first == 'n' ? read_word("null")
                       : first == 't' ? read_word("true")
                       : first == 'f' ? read_word("false")
                                      : read_number(token.kind);
  token.source = {begin, at_};
  if (first != '"') token.text = token.source;
  return is_read;
}

bool JsonTokens::read_word(std::string_view word) {
  const auto [in_word, in_text] = std::mismatch(word.begin(), word.end(), at_, end_);
  if (in_word != word.end()) return fail(in_text);
  at_ = in_text;
  return true;
}

bool JsonTokens::read_number(JsonTokenKind& kind) {
  const char* const begin = at_;
  const auto digits = [this] {
    std::uint64_t ignored = 0;
    return take_digits(at_, end_, ignored) > 0;
  };
  take('-');
  bool is_valid = take('0') || digits();
  const char* const after_whole = at_;
  if (is_valid && take('.')) is_valid = digits();
  if (is_valid && (take('e') || take('E'))) {
    if (!take('+')) take('-');
    is_valid = digits();
  }
  const char* const stop = at_;
  if (stop == after_whole && !is_valid && dialect_.allows_non_finite)
    is_valid = (take("Infinity") || (at_ == begin && take("NaN"))) && (at_ == end_ || is_delimiter(*at_));
  kind = at_ == after_whole ? JsonTokenKind::Integer : JsonTokenKind::Fraction;
  if (!is_valid) at_ = begin;
  return is_valid || fail(stop);
}

}  // namespace weir
