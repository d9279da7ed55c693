#include <weir/rows/value_text.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>

#include <weir/base/digits.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/characters.hpp>

namespace weir::rows {
namespace {

void append_digits(std::string& out, std::int64_t value, std::size_t width = 0) { civil::append_padded(out, value, width); }

void append_two_digits(std::string& out, char before, std::int64_t value) {
  const std::array<char, 3> text = {before, static_cast<char>('0' + value / 10), static_cast<char>('0' + value % 10)};
  out.append(text.data(), text.size());
}

/// The first `precision` of nine digits.
void append_fraction(std::string& out, std::int64_t nanos, int precision) {
  if (precision == 0) return;
  out += '.';
  append_digits(out, nanos, 9);
  out.resize(out.size() - static_cast<std::size_t>(9 - precision));
}

/// Java 17 prints an integral value from 10^7 to 2^63 with more digits than necessary: it rounds off only the digits that lie entirely
/// below a quarter of the distance between adjacent values of the type.
void append_whole_real(std::string& out, double value, int significant_bits) {
  const int spare_bits = std::max(0, std::ilogb(value) - significant_bits - 1);
  std::int64_t unit = 1;
  while (unit * 10 <= std::int64_t{1} << spare_bits) unit *= 10;
  const auto whole = static_cast<std::int64_t>(std::abs(value));
  std::string digits;
  append_digits(digits, whole / unit + (whole % unit * 2 >= unit ? 1 : 0));
  const std::size_t exponent = digits.size() - 1 + static_cast<std::size_t>(std::lround(std::log10(unit)));
  digits.resize(std::max<std::size_t>(digits.find_last_not_of('0') + 1, 2));
  if (value < 0) out += '-';
  out.append(digits, 0, 1).append(1, '.').append(digits, 1).append(1, 'E');
  append_digits(out, static_cast<std::int64_t>(exponent));
}

/// Java writes the shortest digits that tell the number apart, at least two, and an exponent below 10^-3 and from 10^7 on.
template <class Real>
void append_as_java(std::string& out, Real value) {
  std::array<char, kDigitsRoom + 2> room{};
  char* const first = room.data();
  if (char* const end = write_usual_real(first, value)) {
    out.append(first, end);
    return;
  }
  if (!std::isfinite(value)) {
    out += std::isnan(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
    return;
  }
  if (value == 0) {
    out += std::signbit(value) ? "-0.0" : "0.0";
    return;
  }
  if (std::abs(value) >= static_cast<Real>(1e7) && std::abs(value) < static_cast<Real>(0x1p63) && value == std::trunc(value)) {
    return append_whole_real(out, value, std::numeric_limits<Real>::digits);
  }
  const char* end = std::to_chars(first, first + room.size(), value, std::chars_format::scientific).ptr;
  if (std::string_view(first, end).find('.') == std::string_view::npos) {
    end = std::to_chars(first, first + room.size(), value, std::chars_format::scientific, 1).ptr;
  }
  const std::string_view text(first, end);
  const std::string_view digits = text.substr(0, text.find('e'));
  out += digits;
  int exponent = 0;
  std::from_chars(first + digits.size() + 2, end, exponent);
  out += text[digits.size() + 1] == '-' ? "E-" : "E";
  append_digits(out, exponent);
}

/// +1-02 for months, +1 02:03:04.000 for milliseconds.
void append_interval(std::string& out, Int128 length, TypeId type) {
  out += length < 0 ? '-' : '+';
  if (length < 0) length = -length;
  const std::int64_t unit = type == TypeId::IntervalMonths ? 12 : kMsPerDay;
  const auto rest = static_cast<std::int64_t>(length % unit);
  append_digits(out, static_cast<std::int64_t>(length / unit));
  if (type == TypeId::IntervalMonths) return append_two_digits(out, '-', rest);
  out += ' ';
  civil::append_clock(out, rest / kMsPerSecond);
  append_fraction(out, rest % kMsPerSecond * 1'000'000, kMillisPrecision);
}

void append_nested(std::string& out, const Vector& vector, std::size_t row, const DataType& type, ZoneClock& clock) {
  if (type.id == TypeId::Row) {
    out += '(';
    for (std::size_t i = 0; i < type.fields.size(); ++i) {
      if (i > 0) out += ", ";
      append_value(out, vector.child(i), row, type.fields[i].type, clock);
    }
    out += ')';
    return;
  }
  const bool array = type.id == TypeId::Array;
  out += array ? '[' : '{';
  for (std::uint32_t i = vector.begin_of(row); i < vector.end_of(row); ++i) {
    if (i > vector.begin_of(row)) out += ", ";
    if (array) {
      append_value(out, vector.child(), i, type.element(), clock);
      continue;
    }
    append_value(out, vector.child().child(0), i, type.key(), clock);
    out += '=';
    append_value(out, vector.child().child(1), i, type.value(), clock);
  }
  out += array ? ']' : '}';
}

}  // namespace

TimestampValue TimestampValue::of_nanos(Int128 nanos) {
  constexpr std::int64_t kNanosPerMs = 1'000'000;
  if (const auto small = static_cast<std::int64_t>(nanos); small == nanos) {
    return {floor_div(small, kNanosPerMs), static_cast<std::int32_t>(floor_mod(small, kNanosPerMs))};
  }
  const auto rest = static_cast<std::int32_t>(floor_mod(static_cast<std::int64_t>(nanos % kNanosPerMs), kNanosPerMs));
  return {static_cast<std::int64_t>((nanos - rest) / kNanosPerMs), rest};
}

void append_real(std::string& out, double value) { append_as_java(out, value); }
void append_real(std::string& out, float value) { append_as_java(out, value); }

void append_date(std::string& out, std::int64_t days) {
  const CivilDate date = date_of(days);
  if (date.year < 0) out += '-';
  append_digits(out, std::abs(std::int64_t{date.year}), 4);
  append_two_digits(out, '-', date.month);
  append_two_digits(out, '-', date.day);
}

void append_time(std::string& out, std::int32_t ms_of_day, int precision) {
  const std::int64_t ms = floor_mod(ms_of_day, kMsPerDay);
  civil::append_clock(out, ms / kMsPerSecond);
  append_fraction(out, ms % kMsPerSecond * 1'000'000, precision);
  for (; precision > 1 && out.back() == '0'; --precision) out.pop_back();
}

void append_timestamp(std::string& out, TimestampValue timestamp, int precision) {
  const std::int64_t ms = floor_mod(timestamp.ms, kMsPerDay);
  append_date(out, floor_div(timestamp.ms, kMsPerDay));
  out += ' ';
  civil::append_clock(out, ms / kMsPerSecond);
  append_fraction(out, ms % kMsPerSecond * 1'000'000 + timestamp.nanos, precision);
}

void append_value(std::string& out, const Vector& vector, std::size_t row, const DataType& type, const TimeZone& zone) {
  ZoneClock clock(zone);
  append_value(out, vector, row, type, clock);
}

void append_value(std::string& out, const Vector& vector, std::size_t row, const DataType& type, ZoneClock& clock) {
  if (vector.is_null(row) || type.id == TypeId::Null) {
    out += "NULL";
    return;
  }
  switch (type.id) {
    case TypeId::Boolean: out += vector.values<std::uint8_t>()[row] != 0 ? "TRUE" : "FALSE"; return;
    case TypeId::TinyInt:
    case TypeId::SmallInt:
    case TypeId::Int: return append_digits(out, vector.values<std::int32_t>()[row]);
    case TypeId::BigInt: return append_digits(out, vector.values<std::int64_t>()[row]);
    case TypeId::Decimal: return append_decimal(out, {vector.integer(row), type.scale});
    case TypeId::Float: return append_real(out, vector.values<float>()[row]);
    case TypeId::Double: return append_real(out, vector.values<double>()[row]);
    case TypeId::Char:
    case TypeId::VarChar: out += vector.values<Text>()[row].view(); return;
    case TypeId::Bytes: return characters::append_valid(out, vector.values<Text>()[row]);
    case TypeId::Date: return append_date(out, vector.values<std::int32_t>()[row]);
    case TypeId::Time: return append_time(out, vector.values<std::int32_t>()[row], type.precision);
    case TypeId::Timestamp:
    case TypeId::TimestampLtz: {
      TimestampValue timestamp = vector.storage() == Storage::Int64 ? TimestampValue{vector.values<std::int64_t>()[row]}
                                                                    : TimestampValue::of_nanos(vector.integer(row));
      if (type.id == TypeId::TimestampLtz) timestamp.ms = clock.to_local(timestamp.ms);
      return append_timestamp(out, timestamp, type.precision);
    }
    case TypeId::IntervalMonths:
    case TypeId::IntervalMillis: return append_interval(out, vector.integer(row), type.id);
    default: return append_nested(out, vector, row, type, clock);
  }
}

}  // namespace weir::rows
