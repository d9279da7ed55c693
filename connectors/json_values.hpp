// Reads the values of a JSON row that hold no others: texts, numbers, times. DirectJson (direct_json.hpp) reads the rest, and says what
// giving up means: here every function goes on where the one before it stopped, and returns false to give up.
//
// A row mostly lies in the middle of a block of its file. So bytes behind it can be looked at, though they never count: that spares the
// special cases at its end.
#pragma once

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>
#include <limits>
#include <string_view>

#include <weir/connectors/format.hpp>
#include <weir/connectors/text_scan.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

class JsonValues {
 public:
  /// `behind` bytes behind the row can be read. `room` has as many bytes as the row, and kTextRoom more.
  JsonValues(std::string_view row, std::size_t behind, char* room, TimeNumbers& times)
      : at_(row.data()), end_(row.data() + row.size()), readable_(end_ + behind), room_(room), times_(times) {}

 protected:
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
  void blanks() {
    while (at_ != end_ && static_cast<unsigned char>(*at_) <= ' ' && (*at_ == ' ' || *at_ == '\t' || *at_ == '\n' || *at_ == '\r')) ++at_;
  }

  static bool is_simple(Kind kind) {
    return kind != Kind::Record && kind != Kind::List && kind != Kind::Map && kind != Kind::Tuple && kind != Kind::Optional;
  }
  /// A value of a kind that holds no others. Inline, so that a record reads its numbers and texts without a call.
  [[gnu::always_inline]] bool simple(const ValueType& type, void* value) {
    switch (type.kind) {
      case Kind::Text: return text_value(type, value);
      case Kind::Int64: return integer<std::int64_t>(value);
      case Kind::Time: return time(*static_cast<EventTime*>(value));
      case Kind::Float64: return real(value);
      case Kind::Int32: return integer<std::int32_t>(value);
      case Kind::Bool: return boolean(value);
      case Kind::Int8: return integer<std::int8_t>(value);
      case Kind::Int16: return integer<std::int16_t>(value);
      case Kind::UInt8: return integer<std::uint8_t>(value);
      case Kind::UInt16: return integer<std::uint16_t>(value);
      case Kind::UInt32: return integer<std::uint32_t>(value);
      case Kind::UInt64: return integer<std::uint64_t>(value);
      case Kind::Float32: return narrow_real(value);
      case Kind::Duration: return duration(*static_cast<Duration*>(value));
      default: return false;
    }
  }

  // Texts.

  bool text_value(const ValueType& type, void* value) {
    if (!take('"')) return false;
    if (!type.is_string && quick_text(*static_cast<Text*>(value))) return true;
    std::string_view found;
    if (!text(found)) return false;
    type.set_text(value, found);
    return true;
  }

  /// Reads a text, written at once where it will stay, without surprises: else this does nothing, and text() says more.
  bool quick_text([[maybe_unused]] Text& value) {
#ifdef __SSE2__
    if (readable_ - at_ <= 16) return false;
    const detail::TextBlock first(at_);
    const auto size = static_cast<unsigned>(std::countr_zero(first.stops | 1U << 16));
    if (size > Text::kInside || at_[size] != '"') return quick_long_text(value);
    if ((first.high & ((1U << size) - 1)) != 0 || at_ + size >= end_) return false;
    value = Text::inside(at_, size);
    at_ += size + 1;
    return true;
#else
    return false;
#endif
  }

#ifdef __SSE2__
  bool quick_long_text(Text& value) {
    char* const begin = Text::room(static_cast<std::size_t>(end_ - at_) + kTextRoom);
    if (begin == nullptr) return false;
    char* to = begin;
    unsigned high = 0;
    const char* at = at_;
    for (const char* const last = std::min(end_ - 1, readable_ - 17); at <= last;) {
      const detail::TextBlock block(at);
      _mm_storeu_si128(reinterpret_cast<__m128i*>(to), block.bytes);
      if (block.stops == 0) {
        high |= block.high;
        at += 16;
        to += 16;
        continue;
      }
      const auto plain = static_cast<unsigned>(std::countr_zero(block.stops));
      high |= block.high & (block.stops - 1);  // what is behind the stop counts only if it is a stop itself
      at += plain;
      to += plain;
      if (*at == '"') {
        const auto size = static_cast<std::size_t>(to - begin);
        if (at > last || (high != 0 && !is_utf8({begin, size}))) return false;
        value = Text::written(begin, size);
        at_ = at + 1;
        return true;
      }
      const char escaped = *at == '\\' ? kEscaped[static_cast<unsigned char>(at[1])] : '\0';
      if (escaped == '\0') return false;
      *to++ = escaped;
      at += 2;
    }
    return false;
  }
#endif

  /// The text behind an opening quote, in the row itself or, where it has escapes, in `room_`.
  bool text(std::string_view& text) {
    const char* const begin = at_;
    bool ascii = true;
    at_ = find_text_end(at_, end_, ascii);
    if (at_ == end_) return false;
    if (*at_ == '"') {
      text = {begin, static_cast<std::size_t>(at_++ - begin)};
      return ascii || is_utf8(text);
    }
    return *at_ == '\\' && unescape(begin, text, ascii);
  }

  /// Checks it and goes behind it. The usual escapes need no copy for that.
  bool skip_text() {
    bool ascii = true;
    const char* at = find_text_end(at_, end_, ascii);
    while (end_ - at >= 2 && *at == '\\' && kEscaped[static_cast<unsigned char>(at[1])] != '\0') at = find_text_end(at + 2, end_, ascii);
    std::string_view ignored;
    if (at == end_ || *at != '"' || !ascii) return text(ignored);
    at_ = at + 1;
    return true;
  }

  bool unescape(const char* begin, std::string_view& text, bool ascii) {
    char* to = std::copy(begin, at_, room_);
    while (*at_ == '\\') {
      if (++at_ == end_) return false;
      const char escaped = *at_++;
      if (const char plain = kEscaped[static_cast<unsigned char>(escaped)]; plain != '\0') *to++ = plain;
      else if (escaped != 'u' || !code_point(to)) return false;
      to = copy_to_text_end(at_, end_, to, ascii);
      if (at_ == end_) return false;
    }
    if (*at_++ != '"') return false;  // a control character
    text = {room_, static_cast<std::size_t>(to - room_)};
    return ascii || is_utf8(text);
  }

  /// What follows `\u`, as UTF-8.
  bool code_point(char*& to) {
    std::uint32_t code = 0;
    if (!hex(code) || (code >= 0xdc00 && code < 0xe000)) return false;
    if (code >= 0xd800 && code < 0xdc00) {
      std::uint32_t low = 0;
      if (!take("\\u") || !hex(low) || low < 0xdc00 || low >= 0xe000) return false;
      code = 0x10000 + ((code - 0xd800) << 10) + (low - 0xdc00);
    }
    const auto put = [&to](std::uint32_t byte) { *to++ = static_cast<char>(byte); };
    if (code < 0x80) {
      put(code);
      return true;
    }
    if (code < 0x800) {
      put(0xc0 | code >> 6);
    } else {
      if (code < 0x10000) {
        put(0xe0 | code >> 12);
      } else {
        put(0xf0 | code >> 18);
        put(0x80 | (code >> 12 & 0x3f));
      }
      put(0x80 | (code >> 6 & 0x3f));
    }
    put(0x80 | (code & 0x3f));
    return true;
  }
  bool hex(std::uint32_t& code) {
    if (end_ - at_ < 4) return false;
    const auto [end, error] = std::from_chars(at_, at_ + 4, code, 16);
    if (end != at_ + 4) return false;
    at_ = end;
    return true;
  }

  // Numbers and what is written as one.

  template <class Number>
  bool integer(void* value) {
    const bool minus = take('-');
    std::uint64_t magnitude = 0;
    const std::size_t digits = take_digits(at_, end_, magnitude);
    if (!plain_integer(digits)) return false;
    const std::uint64_t most = static_cast<std::uint64_t>(std::numeric_limits<Number>::max()) + (minus && std::is_signed_v<Number> ? 1 : 0);
    if (magnitude > most || (minus && !std::is_signed_v<Number> && magnitude != 0)) return false;
    return put(value, static_cast<Number>(minus ? 0 - magnitude : magnitude));
  }
  /// Whether the digits that were read begin a number as JSON has it. A fraction or exponent behind them is refused by what follows: it is
  /// neither a comma nor a bracket.
  bool plain_integer(std::size_t digits) const {
    constexpr std::size_t kMostDigits = 19;  // which any 64 bits hold
    return digits != 0 && digits <= kMostDigits && (digits == 1 || at_[-static_cast<std::ptrdiff_t>(digits)] != '0');
  }

  bool real(void* value) {
    double number = 0;
    return real_number(number) && put(value, number);
  }
  bool narrow_real(void* value) {
    double number = 0;
    if (!real_number(number) || std::abs(number) > std::numeric_limits<float>::max()) return false;
    return put(value, static_cast<float>(number));
  }
  bool real_number(double& number) {
    const char* const begin = at_;
    const bool minus = take('-');
    std::uint64_t digits = 0;
    const std::size_t whole = take_digits(at_, end_, digits);
    if (whole == 0 || (whole > 1 && at_[-static_cast<std::ptrdiff_t>(whole)] == '0')) return false;
    const bool fraction = take('.');
    const std::size_t decimals = fraction ? take_digits(at_, end_, digits) : 0;
    if (fraction && decimals == 0) return false;
    const bool exponent = peek() == 'e' || peek() == 'E';
    if (!exponent) {
      if (const auto exact = exact_decimal(digits, whole + decimals, decimals)) {
        number = minus && (fraction || digits != 0) ? -*exact : *exact;  // -0 is the integer 0
        return true;
      }
    } else {
      ++at_;
      if (peek() == '+' || peek() == '-') ++at_;
      std::uint64_t ignored = 0;
      if (take_digits(at_, end_, ignored) == 0) return false;
    }
    const auto [end, error] = std::from_chars(begin, at_, number);
    return error == std::errc() && end == at_;
  }

  bool boolean(void* value) {
    const bool yes = peek() == 't';
    return (yes ? take("true") : take("false")) && put(value, yes);
  }

  bool time(EventTime& time) {
    std::optional<EventTime> read;
    if (peek() != '"') {
      std::int64_t number = 0;
      if (!integer<std::int64_t>(&number)) return false;
      read = times_.read(number);
    } else {
      std::string_view found;
      ++at_;
      if (!text(found)) return false;
      read = times_.read(found);
    }
    if (read) time = *read;
    return read.has_value();
  }

  bool duration(Duration& duration) {
    if (peek() != '"') {
      std::int64_t ms = 0;
      if (!integer<std::int64_t>(&ms)) return false;
      duration = Duration(ms);
      return true;
    }
    std::string_view found;
    ++at_;
    if (!text(found)) return false;
    const auto read = read_duration(found);
    if (read) duration = *read;
    return read.has_value();
  }

  template <class Number>
  static bool put(void* value, Number number) {
    store(value, number);
    return true;
  }

  static constexpr std::array<char, 256> kEscaped = [] {  // what a character behind a backslash means, if it is one that has a meaning
    std::array<char, 256> plain{};
    for (const char c : {'"', '\\', '/'}) plain[static_cast<unsigned char>(c)] = c;
    plain['b'] = '\b';
    plain['f'] = '\f';
    plain['n'] = '\n';
    plain['r'] = '\r';
    plain['t'] = '\t';
    return plain;
  }();

  const char* at_;
  const char* const end_;
  const char* const readable_;
  char* const room_;  // for texts with escapes
  TimeNumbers& times_;
};

}  // namespace weir
