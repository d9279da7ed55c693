// JSON and CSV spell values that hold no others alike, but for a few rules. A FieldReader puts such a value into its column, as Flink's
// converters would. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/connectors/json_usual.hpp>
#include <weir/tables/read_columns.hpp>
#include <weir/tables/time_texts.hpp>

namespace weir::rows {

/// As Java's trim().
std::string_view trimmed(std::string_view text);

class FieldReader {
 public:
  enum class Dialect : std::uint8_t { Json, Csv };
  /// Which of the functions for usual values there is.
  enum class Usual : std::uint8_t { None, Text, Int, BigInt, Double, Decimal, Date, Millis, Nanos, Boolean };

  FieldReader(ReadColumn& column, Dialect dialect, TimeStandard standard);

  ReadColumn& column() const { return *column_; }
  Usual usual() const { return usual_; }

  /// False if the text is no value of the type. A decimal with too many digits is NULL, and no fault.
  bool read(std::string_view text, std::size_t row);
  /// About a text that read() did not take: "'x' is no INT".
  std::string complaint(std::string_view text) const;

  // Each of these reads a value in its usual form into the row's entry and returns its end, or else null. The caller checks what follows,
  // and marks the entry. usual_json::kPadding bytes behind the row must be readable.

  template <class Integer>
  [[gnu::always_inline]] const char* usual_integer(const char* at, std::size_t row) {
    const bool minus = *at == '-';
    at += int{minus};
    const char* const end = usual_json::skip_number(at);
    if (end == nullptr) return nullptr;
    const std::int64_t number = minus ? -usual_json::number(at, end) : usual_json::number(at, end);
    column_->entry<Integer>(row) = static_cast<Integer>(number);
    return static_cast<Integer>(number) == number ? end : nullptr;
  }
  [[gnu::always_inline]] const char* usual_double(const char* at, std::size_t row) {
    const Digits digits = usual_digits(at);
    if (digits.end == nullptr) return long_double(at, row);
    if (digits.minus && digits.units == 0) return nullptr;
    const double number = static_cast<double>(digits.units) / kPowersOfTen[digits.scale];
    column_->entry<double>(row) = digits.minus ? -number : number;
    return digits.end;
  }
  [[gnu::always_inline]] const char* usual_decimal(const char* at, std::size_t row) {
    const Digits digits = usual_digits(at);
    if (digits.end == nullptr || digits.scale > scale_ || digits.units >= kTens[precision_ - scale_ + digits.scale]) return nullptr;
    const std::int64_t units = digits.units * kTens[scale_ - digits.scale];
    column_->entry<std::int64_t>(row) = digits.minus ? -units : units;
    return digits.end;
  }
  [[gnu::always_inline]] const char* usual_millis(const char* at, std::size_t row) {
    Moment moment;
    at = timestamps_.read_usual(at, moment);
    column_->entry<std::int64_t>(row) = moment.ms;
    return at;
  }
  const char* usual_date(const char* at, std::size_t row);
  const char* usual_nanos(const char* at, std::size_t row) {
    Moment moment;
    at = timestamps_.read_usual(at, moment);
    column_->entry<Int128>(row) = moment.all_nanos();
    return at;
  }
  [[gnu::always_inline]] const char* usual_boolean(const char* at, std::size_t row) {
    const bool yes = *at == 't';
    column_->entry<std::uint8_t>(row) = std::uint8_t{yes};
    return std::memcmp(at, "true", 4) == 0 || std::memcmp(at, "false", 5) == 0 ? at + 5 - int{yes} : nullptr;
  }

 private:
  static constexpr auto kTens = [] {
    std::array<std::int64_t, kMaxShortPrecision + 1> tens{1};
    for (std::size_t i = 1; i < tens.size(); ++i) tens[i] = tens[i - 1] * 10;
    return tens;
  }();

  struct Digits {
    const char* end = nullptr;
    std::int64_t units = 0;
    unsigned scale = 0;
    bool minus = false;
  };

  /// Up to 15 digits, which a double holds exactly, without an exponent.
  [[gnu::always_inline]] static Digits usual_digits(const char* at) {
    Digits digits{.minus = *at == '-'};
    at += int{digits.minus};
    const unsigned whole = usual_json::count_digits(at);
    if (whole - 1 > 14 || (*at == '0' && whole > 1)) return {};
    digits.units = usual_json::number(at, at + whole);
    at += whole;
    if (*at == '.') {
      digits.scale = usual_json::count_digits(++at);
      if (digits.scale == 0 || whole + digits.scale > 15) return {};
      digits.units = digits.units * kTens[digits.scale] + usual_json::number(at, at + digits.scale);
      at += digits.scale;
    }
    digits.end = *at == 'e' || *at == 'E' ? nullptr : at;
    return digits;
  }

  /// With up to 15 digits before the point, and up to 32 behind it.
  const char* long_double(const char* at, std::size_t row);
  bool read_integer(std::string_view text, std::size_t row);
  bool read_decimal(std::string_view text, std::size_t row);
  bool read_time(std::string_view text, std::size_t row);
  template <class T>
  bool put_found(const std::optional<T>& value, std::size_t row);

  ReadColumn* column_;
  Dialect dialect_;
  Usual usual_;
  unsigned precision_;
  unsigned scale_;
  TimestampTexts timestamps_;
};

}  // namespace weir::rows
