// Reads the values of a JSON row that hold no others: texts, numbers, times. DirectJson (direct_json.hpp) reads the rest, and says what
// giving up means: here every function goes on where the one before it stopped, and returns false to give up.
#pragma once

#include <algorithm>
#include <charconv>
#include <cmath>
#include <limits>
#include <string_view>

#include <weir/connectors/format.hpp>
#include <weir/connectors/json_usual.hpp>
#include <weir/connectors/time_numbers.hpp>
#include <weir/connectors/value_texts.hpp>
#include <weir/encoding/text_scan.hpp>
#include <weir/record/value_type.hpp>

namespace weir {

class JsonValues : protected JsonTokens {
 public:
  /// usual_json::kPadding bytes behind the row can be read. `room` has as many bytes as the row, and kTextRoom more.
  JsonValues(std::string_view row, char* room, TimeNumbers& times) : JsonTokens(row, room, kLenientJson), times_(times) {}

 protected:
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

  /// Where simple() has given up at `begin`: a number in quotes, or a number for a text.
  [[gnu::noinline]] bool converted(const ValueType& type, void* value, const char* begin) {
    at_ = begin;
    const bool is_quoted = peek() == '"';
    std::string_view found;
    if (is_integer(type.kind) || is_real(type.kind))
      return is_quoted && scalar(found) && read_number_text(found, type.kind, value) == NumberFault::None;
    if (type.kind != Kind::Text || is_quoted || !scalar(found)) return false;
    type.set_text(value, found);
    return true;
  }

  /// See value_texts.hpp.
  [[gnu::noinline]] bool spelled(const ValueType& type, void* value) {
    std::string_view found;
    return scalar(found) && !read_spelled(found, type, value, times_);
  }

  /// A text without its quotes, or a number as it is written.
  bool scalar(std::string_view& found) {
    if (peek() == '"') return quoted(found);
    const char* const begin = at_;
    double ignored = 0;
    if (!real_number(ignored)) return false;
    found = {begin, at_};
    return true;
  }

  // Texts.

  bool text_value(const ValueType& type, void* value) {
    const char* const behind = type.is_string ? nullptr : usual_json::read_text(at_, end_, *static_cast<Text*>(value));
    if (behind != nullptr && behind <= end_) {
      at_ = behind;
      return true;
    }
    std::string_view found;
    if (!quoted(found)) return false;
    type.set_text(value, found);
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
      if (!quoted(found)) return false;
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
    if (!quoted(found)) return false;
    const auto read = read_duration(found);
    if (read) duration = *read;
    return read.has_value();
  }

  template <class Number>
  static bool put(void* value, Number number) {
    store(value, number);
    return true;
  }

  TimeNumbers& times_;
};

}  // namespace weir
