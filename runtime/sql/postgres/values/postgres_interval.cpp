#include <weir/sql/postgres_interval.hpp>

#include <cmath>
#include <utility>

#include <weir/base/text_input.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/rows/kernel.hpp>
#include <weir/rows/value_text.hpp>

namespace weir::sql {
namespace {

constexpr std::int64_t kLongestInterval = std::int64_t{1} << 61;  // microseconds, or 73,000 years; the sum of three cannot overflow

struct NamedTimeUnit {
  std::string_view name;
  std::string_view synonyms;
  PostgresInterval length;
};

constexpr NamedTimeUnit kNamedTimeUnits[] = {
    {"microsecond", " microseconds us usec usecs ", {0, 0, 1}},
    {"millisecond", " milliseconds ms msec msecs ", {0, 0, 1000}},
    {"second", " seconds s sec secs ", {0, 0, kMicrosPerSecond}},
    {"minute", " minutes m min mins ", {0, 0, kMicrosPerMinute}},
    {"hour", " hours h hr hrs ", {0, 0, kMicrosPerHour}},
    {"day", " days d ", {0, 1}},
    {"week", " weeks w ", {0, 7}},
    {"month", " months mon mons ", {1}},
    {"quarter", " qtr ", {3}},
    {"year", " years y yr yrs ", {12}},
    {"decade", " decades dec ", {120}},
    {"century", " centuries c ", {1200}},
    {"millennium", " millennia mil ", {12'000}},
};

void check_interval_range(double months, double days, double micros) {
  for (const double length : {months * 30 * kMicrosPerDay, days * kMicrosPerDay, micros}) {
    if (!(std::abs(length) < static_cast<double>(kLongestInterval)))
      throw rows::ValueError(sqlstate::kDatetimeOverflow, "the interval is out of range");
  }
}

class IntervalParser {
 public:
  explicit IntervalParser(std::string_view text) : text_(text), in_{text} {}

  PostgresInterval parse() {
    skip_blanks();
    is_iso_ = in_.take('P');
    PostgresInterval sum;
    do {
      sum = sum + part();
      skip_blanks();
      if (ascii::lowercase(ascii::trimmed(in_.rest)) == "ago") return -sum;
    } while (!in_.rest.empty());
    return sum;
  }

 private:
  [[noreturn]] void fail() const {
    throw rows::ValueError(sqlstate::kInvalidDatetimeFormat, "invalid input for type interval: '" + std::string(text_) + "'");
  }

  void skip_blanks() { in_.rest = ascii::trimmed(in_.rest, " \t\n,@"); }

  double number() {
    std::string digits(in_.digits());
    if (in_.take('.')) digits.append(".") += in_.digits();
    const std::optional<double> value = rows::double_from(digits);
    if (!value) fail();
    return *value;
  }

  PostgresInterval part() {
    if (is_iso_ && in_.take('T')) is_iso_time_ = true;
    const bool is_negative = !in_.take('+') && in_.take('-');
    skip_blanks();
    const PostgresInterval length = unsigned_part(number());
    return is_negative ? -length : length;
  }

  PostgresInterval unsigned_part(double count) {
    if (!is_iso_ && in_.take('-')) return PostgresInterval{1}.scaled(count * 12 + number());
    if (in_.take(':')) return clock(count);
    skip_blanks();
    std::string word;
    for (; !in_.rest.empty() && ascii::is_letter(in_.rest[0]) && (!is_iso_ || word.empty()); in_.rest.remove_prefix(1)) word += in_.rest[0];
    if (word.empty() && is_iso_) fail();
    if (word.empty()) word = in_.rest.empty() ? "second" : "day";
    const std::string name = is_iso_ && !is_iso_time_ && word == "M" ? "month" : time_unit_named(word);
    for (const NamedTimeUnit& unit : kNamedTimeUnits) {
      if (unit.name != name) continue;
      const auto months = static_cast<double>(unit.length.months);
      return months > 1 ? PostgresInterval{1}.scaled(std::nearbyint(count * months)) : unit.length.scaled(count);
    }
    fail();
  }

  PostgresInterval clock(double hours) {
    const double minutes = number();
    const double seconds = in_.take(':') ? number() : 0;
    if (minutes >= 60 || minutes != std::floor(minutes) || seconds > 60) fail();
    return length_of_unit("minute").scaled(hours * 60 + minutes) + length_of_unit("second").scaled(seconds);
  }

  std::string_view text_;
  TextInput in_;
  bool is_iso_ = false;
  bool is_iso_time_ = false;
};

}  // namespace

std::string time_unit_named(std::string_view word) {
  std::string name = ascii::lowercase(word);
  const std::string listed = ' ' + name + ' ';
  for (const NamedTimeUnit& unit : kNamedTimeUnits) {
    if (unit.name == name || unit.synonyms.find(listed) != std::string_view::npos) return std::string(unit.name);
  }
  return name;
}

PostgresInterval length_of_unit(std::string_view unit) {
  for (const NamedTimeUnit& known : kNamedTimeUnits) {
    if (known.name == unit) return known.length;
  }
  throw rows::ValueError("invalid unit of time '" + std::string(unit) + "'");
}

void append_zero_padded(std::string& out, std::int64_t number, std::size_t digits) {
  const std::string text = std::to_string(std::abs(number));
  out.append(number < 0 ? "-" : "").append(digits - std::min(digits, text.size()), '0') += text;
}

void append_clock_time(std::string& out, std::int64_t micros) {
  append_zero_padded(out, micros / kMicrosPerHour, 2);
  append_zero_padded(out += ':', micros / kMicrosPerMinute % 60, 2);
  append_zero_padded(out += ':', micros / kMicrosPerSecond % 60, 2);
  if (micros % kMicrosPerSecond == 0) return;
  append_zero_padded(out += '.', micros % kMicrosPerSecond, 6);
  out.erase(out.find_last_not_of('0') + 1);
}

PostgresInterval PostgresInterval::parse(std::string_view text) { return IntervalParser(text).parse(); }

PostgresInterval PostgresInterval::of(const rows::Datum& value, const rows::DataType& type) {
  if (type.id == rows::TypeId::IntervalMonths) return {static_cast<std::int64_t>(value.integer())};
  if (type.id == rows::TypeId::IntervalMillis) {
    check_interval_range(0, 0, static_cast<double>(value.integer()) * 1000);
    return of_micros(static_cast<std::int64_t>(value.integer()) * 1000);
  }
  const std::string_view bytes = value.text().view();
  if (bytes.size() != 16) throw rows::ValueError("the value is not an interval");
  const auto field = [&](std::size_t at, std::size_t size) {
    std::uint64_t number = 0;
    for (const char byte : bytes.substr(at, size)) number = number << 8U | static_cast<unsigned char>(byte);
    return static_cast<std::int64_t>(number - (std::uint64_t{1} << (8 * size - 1)));
  };
  PostgresInterval interval{field(8, 4), field(12, 4)};
  interval.micros = static_cast<std::int64_t>(Int128{field(0, 8)} - interval.span());
  return interval;
}

std::int64_t PostgresInterval::span() const {
  check_interval_range(static_cast<double>(months), static_cast<double>(days), static_cast<double>(micros));
  return (months * 30 + days) * kMicrosPerDay + micros;
}

rows::Datum PostgresInterval::stored() const {
  std::string bytes;
  for (const auto& [number, bits] : {std::pair(span(), 64U), std::pair(months, 32U), std::pair(days, 32U)}) {
    const std::uint64_t biased = static_cast<std::uint64_t>(number) + (std::uint64_t{1} << (bits - 1));
    for (unsigned shift = bits; shift > 0; shift -= 8) bytes += static_cast<char>(biased >> (shift - 8));
  }
  return rows::Datum::of_text(bytes);
}

std::string PostgresInterval::text() const {
  std::string out;
  bool follows_negative = false;
  for (const auto& [count, unit] : {std::pair(months / 12, " year"), std::pair(months % 12, " mon"), std::pair(days, " day")}) {
    if (count == 0) continue;
    out.append(follows_negative && count > 0 ? "+" : "").append(std::to_string(count)).append(unit) += count == 1 ? " " : "s ";
    follows_negative = count < 0;
  }
  if (micros == 0 && !out.empty()) return out.substr(0, out.size() - 1);
  if (micros < 0 || follows_negative) out += micros < 0 ? '-' : '+';
  append_clock_time(out, std::abs(micros));
  return out;
}

PostgresInterval PostgresInterval::operator+(const PostgresInterval& other) const {
  const PostgresInterval sum{months + other.months, days + other.days, micros + other.micros};
  sum.span();  // checks the range
  return sum;
}

PostgresInterval PostgresInterval::scaled(double factor, double divisor) const {
  if (divisor == 0) throw rows::ValueError(sqlstate::kDivisionByZero, "division by zero");
  const auto times = [&](std::int64_t count) { return static_cast<double>(count) * factor / divisor; };
  const auto fraction = [](double number) { return number - std::trunc(number); };
  const auto to_six_digits = [](double number) { return std::nearbyint(number * 1e6) / 1e6; };
  check_interval_range(times(months), times(days), times(micros));
  const double more_days = to_six_digits(fraction(times(months)) * 30);
  const double seconds = to_six_digits((fraction(times(days)) + fraction(more_days)) * 86'400);
  return {static_cast<std::int64_t>(times(months)),
          static_cast<std::int64_t>(std::trunc(times(days)) + std::trunc(more_days) + std::trunc(seconds / 86'400)),
          std::llrint(times(micros) + std::fmod(seconds, 86'400) * 1e6)};
}

}  // namespace weir::sql
