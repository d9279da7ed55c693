// JSON and CSV spell values that hold no others alike, but for a few rules. A FieldReader puts such a value into its column, as Flink's
// converters would. One thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include <weir/connectors/json_usual.hpp>
#include <weir/rows/characters.hpp>
#include <weir/tables/read_columns.hpp>
#include <weir/tables/time_texts.hpp>

namespace weir::rows {

using characters::trimmed;

/// Flink reads 1 as FALSE, and 1.7 in JSON as the integer 1. Exact: a value is what its text means, or an error.
enum class FieldValues : std::uint8_t { AsFlink, Exact };

class FieldReader {
 public:
  enum class Dialect : std::uint8_t { Json, Csv };
  /// Which of the fast functions below applies to the column.
  enum class FastPath : std::uint8_t { None, Text, Int, BigInt, Double, Decimal, Date, Millis, Nanos, Boolean };

  FieldReader(ReadColumn& column, Dialect dialect, TimeStandard standard, FieldValues values = FieldValues::AsFlink);

  ReadColumn& column() const { return *column_; }
  FastPath fast_path() const { return fast_path_; }

  /// False if the text is no value of the type. In Flink a decimal with too many digits is NULL, and no fault.
  bool read(std::string_view text, std::size_t row);
  /// About a text that read() did not take: "'x' is not a valid INT". Its advice may name the option that sets the TimeStandard.
  std::string complaint(std::string_view text, const char* standard_option = "'timestamp-format.standard' of the format") const;

  // Each of these reads a value in its common form into the row's entry and returns its end, or else null. The caller checks what follows,
  // and marks the entry. usual_json::kPadding bytes after the row must be readable.

  /// A number or a boolean. The first argument is fast_path(), or None.
  template <class Masks>
  [[gnu::always_inline]] const char* fast_unquoted(FastPath fast_path, const char* at, std::size_t row) {
    switch (fast_path) {
      case FastPath::BigInt: return fast_integer<std::int64_t, Masks>(at, row);
      case FastPath::Int: return fast_integer<std::int32_t, Masks>(at, row);
      case FastPath::Double: return usual_json::read_real<Masks>(at, column_->entry<double>(row));
      case FastPath::Decimal: return fast_decimal<Masks>(at, row);
      case FastPath::Boolean: return usual_json::read_boolean(at, &column_->entry<std::uint8_t>(row));
      default: return nullptr;
    }
  }
  [[gnu::always_inline]] const char* fast_millis(const char* at, std::size_t row) {
    TimestampValue moment;
    at = timestamps_.read_fast(at, moment);
    column_->entry<std::int64_t>(row) = moment.ms;
    return at;
  }
  const char* fast_date(const char* at, std::size_t row);
  const char* fast_nanos(const char* at, std::size_t row) {
    TimestampValue moment;
    at = timestamps_.read_fast(at, moment);
    column_->entry<Int128>(row) = moment.all_nanos();
    return at;
  }

 private:
  static constexpr auto kTens = [] {
    std::array<std::int64_t, kMaxShortPrecision + 1> tens{1};
    for (std::size_t i = 1; i < tens.size(); ++i) tens[i] = tens[i - 1] * 10;
    return tens;
  }();

  template <class Integer, class Masks>
  [[gnu::always_inline]] const char* fast_integer(const char* at, std::size_t row) {
    const char* const end = usual_json::read_integer<Integer, Masks>(at, &column_->entry<Integer>(row));
    return end == nullptr || *end == '.' || usual_json::has_exponent(end) ? nullptr : end;
  }
  template <class Masks>
  [[gnu::always_inline]] const char* fast_decimal(const char* at, std::size_t row) {
    const usual_json::Digits digits = usual_json::digits_at<Masks>(at);
    if (digits.end == nullptr || digits.scale > scale_ || digits.units >= kTens[precision_ - scale_ + digits.scale]) return nullptr;
    const std::int64_t units = digits.units * kTens[scale_ - digits.scale];
    column_->entry<std::int64_t>(row) = digits.minus ? -units : units;
    return digits.end;
  }
  bool read_boolean(std::string_view text, std::size_t row);
  std::string_view spelled_real(std::string_view text) const;
  bool read_integer(std::string_view text, std::size_t row);
  bool read_decimal(std::string_view text, std::size_t row);
  bool read_time(std::string_view text, std::size_t row);
  template <class T>
  bool put_found(const std::optional<T>& value, std::size_t row);

  ReadColumn* column_;
  Dialect dialect_;
  bool is_exact_;
  FastPath fast_path_;
  unsigned precision_;
  unsigned scale_;
  TimestampTexts timestamps_;
};

}  // namespace weir::rows
