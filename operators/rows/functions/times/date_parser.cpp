#include <weir/rows/date_parser.hpp>

#include <algorithm>
#include <array>
#include <span>
#include <utility>

#include <weir/base/clock.hpp>
#include <weir/rows/calendar.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/kernel.hpp>

namespace weir::rows {

namespace {

/// No time field has more digits, and more could overflow.
constexpr std::size_t kMostFieldDigits = 9;

/// Zone abbreviations, with their offsets from UTC in hours.
constexpr auto kZoneLetters = std::to_array<std::pair<std::string_view, int>>({
    {"UTC", 0},   {"GMT", 0}, {"Z", 0},    {"EST", -5}, {"EDT", -4}, {"CST", -6},  {"CDT", -5},  {"MST", -7},  {"MDT", -6}, {"PST", -8},
    {"PDT", -7},  {"CET", 1}, {"CEST", 2}, {"EET", 2},  {"EEST", 3}, {"JST", 9},   {"KST", 9},   {"HKT", 8},   {"SGT", 8},  {"AEST", 10},
    {"AEDT", 11}, {"MSK", 3}, {"WET", 0},  {"WEST", 1}, {"BRT", -3}, {"HST", -10}, {"AKST", -9}, {"NZST", 12},
});

/// A zone has its winter abbreviation at one of these instants, and its summer abbreviation at the other.
constexpr std::array kJanuaryAndJulyMs{days_of({.year = 2025}) * kMsPerDay, days_of({.year = 2025, .month = 7}) * kMsPerDay};

TimestampValue timestamp_of_day(std::int64_t days, std::int64_t seconds, std::int64_t nanos) {
  return {days * kMsPerDay + seconds * kMsPerSecond + floor_div(nanos, 1'000'000), static_cast<std::int32_t>(floor_mod(nanos, 1'000'000))};
}

/// The year with these two last digits that is at most 80 years ago.
std::int64_t year_near_today(std::int64_t two_digits) {
  const std::int64_t first = date_of(SystemClock().now().ms / kMsPerDay).year - 80;
  return first + floor_mod(two_digits - first, 100);
}

}  // namespace

/// The fields that have been parsed from one string.
class DateParser::Reading {
 public:
  Reading(std::string_view text, DatePattern::Dialect dialect, const TimeZone* home)
      : text_{text}, is_strict_(dialect == DatePattern::Dialect::Formatter), home_(home) {}

  bool read(const DatePattern::Part& part, const Width& width) {
    if (part.letter == 0) return text_.take(part.text);
    while (!is_strict_ && (text_.rest.starts_with(' ') || text_.rest.starts_with('\t'))) text_.rest.remove_prefix(1);
    if (width.least > 0) return read_number(part, width);
    if (DatePattern::is_zone(part)) return read_zone(part);
    constexpr std::array<std::string_view, 2> kHalves{"AM", "PM"};
    if (part.letter == 'a') return (half_ = take_name(kHalves, part)).has_value();
    if (part.letter == 'E') return (weekday_ = take_name(civil::kWeekdayNames, part)).has_value();
    return (month_ = take_name(civil::kMonthNames, part)).has_value();
  }

  std::optional<ParsedDate> result() const {
    const std::optional<TimestampValue> local = is_strict_ ? strict_result() : lenient_result();
    if (!local) return std::nullopt;
    return ParsedDate{*local, region_ ? local->ms - region_->to_instant(local->ms) : offset_ms_};
  }

 private:
  /// Counted from 1.
  std::optional<std::int64_t> take_name(std::span<const std::string_view> names, const DatePattern::Part& part) {
    for (std::size_t i = 0; i < names.size(); ++i) {
      for (const std::string_view name : {names[i], names[i].substr(0, 3)}) {
        if (is_strict_ ? name == names[i].substr(0, part.count == 4 ? names[i].size() : 3) && text_.rest.starts_with(name)
                       : characters::starts_without_case(text_.rest, name)) {
          text_.rest.remove_prefix(name.size());
          return i + 1;
        }
      }
    }
    return std::nullopt;
  }

  bool read_number(const DatePattern::Part& part, const Width& width) {
    const bool is_negative = !is_strict_ && text_.take("-");
    const std::string_view before = text_.rest;
    std::size_t most = width.most;
    if (width.reserved > 0) most = std::clamp(text_.digits_ahead(), width.least + width.reserved, most + width.reserved) - width.reserved;
    std::int64_t number = text_.number(width.least, most).value_or(-1);
    if (number < 0) return false;
    const std::size_t digits = before.size() - text_.rest.size();
    if (!is_strict_ && most == kMostFieldDigits && text_.digits_ahead() > 0) return false;
    if (is_negative) number = -number;
    const auto year = [&] {
      return is_strict_ ? (part.count == 2 ? 2000 + number : number) : part.count <= 2 && digits == 2 ? year_near_today(number) : number;
    };
    switch (part.letter) {
      case 'Y': week_year_ = year(); break;
      case 'u':
      case 'y': year_ = year(); return !is_strict_ || part.letter == 'u' || *year_ > 0;
      case 'M':
      case 'L': month_ = number; break;
      case 'd': day_ = number; break;
      case 'D': day_of_year_ = number; break;
      case 'H': hour_ = number; break;
      case 'k': hour_ = number == 24 ? 0 : number; break;
      case 'h': hour_of_half_ = number == 12 ? 0 : number; break;
      case 'K': hour_of_half_ = number; break;
      case 'm': minute_ = number; break;
      case 's': second_ = number; break;
      case 'n': nanos_ = number; break;
      default: nanos_ = is_strict_ ? nanos_of_fraction(before.substr(0, digits)) : number * 1'000'000;
    }
    return true;
  }

  bool read_zone(const DatePattern::Part& part) {
    const bool takes_names = part.letter == 'V' || part.letter == 'z' || (!is_strict_ && part.letter == 'Z');
    if (takes_names && (text_.rest.starts_with("GMT+") || text_.rest.starts_with("GMT-"))) return text_.take("GMT") && read_offset(":", 2);
    if (takes_names && !text_.rest.empty() && characters::is_letter(text_.rest[0])) return read_zone_name(part);
    if ((part.letter == 'X' || (part.letter == 'Z' && part.count == 5)) && text_.take("Z")) return (offset_ms_ = 0).has_value();
    if (part.letter == 'X' || part.letter == 'x')
      return read_offset(part.count == 3 || part.count == 5 ? ":" : "", part.count == 1 ? 0 : 2);
    return read_offset(is_strict_ && (takes_names || part.count == 5) ? ":" : "", 2);
  }

  bool read_offset(std::string_view separator, std::size_t least_minute_digits) {
    const bool is_negative = text_.take("-");
    if (!is_negative && !text_.take("+")) return false;
    const std::int64_t hours = text_.number(2, 2).value_or(-1);
    if (!text_.take(separator)) return false;
    const std::int64_t minutes = text_.number(least_minute_digits, is_strict_ ? 2 : least_minute_digits).value_or(-1);
    offset_ms_ = (hours * kMsPerHour + minutes * kMsPerMinute) * (is_negative ? -1 : 1);
    return hours >= 0 && hours <= 23 && minutes >= 0 && minutes <= 59;
  }

  bool read_zone_name(const DatePattern::Part& part) {
    const auto end = std::ranges::find_if_not(text_.rest, [](char c) { return characters::is_letter(c) || c == '/' || c == '_'; });
    const std::string_view name(text_.rest.begin(), end);
    text_.rest.remove_prefix(name.size());
    for (const std::int64_t instant : kJanuaryAndJulyMs) {
      if (home_ != nullptr && name == home_->abbreviation(instant)) return (offset_ms_ = home_->offset_ms(instant)).has_value();
    }
    for (const auto& [letters, hours] : kZoneLetters) {
      if (name == letters) return (offset_ms_ = hours * kMsPerHour).has_value() && (is_strict_ || name != "Z");
    }
    if (is_strict_) region_ = TimeZone::named(name);
    if (!region_ && part.letter != 'V') throw ValueError("Weir does not know the time zone " + std::string(name));
    return region_.has_value();
  }

  std::optional<TimestampValue> strict_result() const {
    CivilDate date{static_cast<std::int32_t>(year_.value_or(1970)), static_cast<std::int32_t>(month_.value_or(1)),
                   static_cast<std::int32_t>(day_.value_or(1))};
    if (!text_.rest.empty() || date.month < 1 || date.month > 12 || date.day < 1 || date.day > 31 || date.year > 999'999)
      return std::nullopt;
    bool has_date = year_ && month_ && day_;
    if (has_date) date.day = std::min(date.day, days_in_month(date.year, date.month));
    if (!is_valid(date)) return std::nullopt;
    std::int64_t days = days_of(date);
    if (year_ && day_of_year_) {
      const std::int64_t said = days_of({.year = date.year}) + *day_of_year_ - 1;
      if (date_of(said).year != date.year || (has_date && said != days)) return std::nullopt;
      days = said;
      has_date = true;
    }
    if (has_date && weekday_ && *weekday_ - 1 != iso_weekday(days) % 7) return std::nullopt;
    // An hour of the 12-hour clock counts only together with AM or PM.
    std::int64_t hour = hour_.value_or(hour_of_half_ && half_ ? *hour_of_half_ + 12 * (*half_ - 1) : 0);
    if (hour_of_half_.value_or(0) > 11 || (hour_ && half_ && hour / 12 != *half_ - 1) || minute_ > 59 || second_ > 59) return std::nullopt;
    if (hour > 24 || (hour == 24 && minute_ + second_ + nanos_ > 0)) return std::nullopt;
    if (!has_date) hour %= 24;
    return timestamp_of_day(days, (hour * 60 + minute_) * 60 + second_, nanos_);
  }

  // Inlined, g++ 14 takes the absent fields for uninitialised.
  [[gnu::noinline]] TimestampValue lenient_result() const {
    const CivilDate new_year{.year = static_cast<std::int32_t>(week_year_.value_or(year_.value_or(1970)) % 100'000'000)};
    std::int64_t days = days_of(new_year);
    if (week_year_) days -= iso_weekday(days) % 7;  // the start of its first week; month and day are ignored
    else if (day_of_year_) days += *day_of_year_ - 1;
    else days = add_months_to_days(days, month_.value_or(1) - 1) + day_.value_or(1) - 1;
    const std::int64_t hour = hour_.value_or(hour_of_half_.value_or(0) + 12 * (half_.value_or(1) - 1));
    return timestamp_of_day(days, (hour * 60 + minute_) * 60 + second_, nanos_);
  }

  TextInput text_;
  bool is_strict_;
  const TimeZone* home_;
  std::optional<std::int64_t> year_, week_year_, month_, day_, day_of_year_, weekday_, hour_, hour_of_half_, half_, offset_ms_;
  std::int64_t minute_ = 0;
  std::int64_t second_ = 0;
  std::int64_t nanos_ = 0;
  std::optional<TimeZone> region_;
};

DateParser::DateParser(std::string_view pattern, DatePattern::Dialect dialect) : pattern_(pattern, dialect) {
  const std::string_view unread = dialect == DatePattern::Dialect::Simple ? "GwWFu" : "GwWFQqecANO";
  for (const DatePattern::Part& part : pattern_.parts()) {
    if (unread.find(part.letter) != std::string_view::npos)
      throw ValueError(std::string("Weir cannot read times by the letter ") + part.letter + " of the pattern '" + pattern_.text() + "'");
    widths_.push_back(width_of(widths_.size()));
  }
  std::size_t fixed_behind = 0;
  for (auto width = widths_.rbegin(); width != widths_.rend() && dialect == DatePattern::Dialect::Formatter; ++width) {
    const bool is_fixed = width->least == width->most;
    if (!is_fixed) width->reserved = fixed_behind;
    fixed_behind = is_fixed && width->least > 0 ? fixed_behind + width->least : 0;
  }
}

DateParser::Width DateParser::width_of(std::size_t index) const {
  const std::vector<DatePattern::Part>& parts = pattern_.parts();
  const DatePattern::Part& part = parts[index];
  if (!pattern_.is_number(part)) return {};
  const std::size_t count = std::min(static_cast<std::size_t>(part.count), kMostFieldDigits);
  if (pattern_.dialect() == DatePattern::Dialect::Simple)
    return {.least = 1, .most = index + 1 < parts.size() && pattern_.is_number(parts[index + 1]) ? count : kMostFieldDigits};
  if (part.letter == 'D' && count > 1) return {.least = count, .most = 3};
  return {.least = count, .most = (count == 1 && part.letter != 'S') || part.letter == 'n' ? kMostFieldDigits : count};
}

std::optional<ParsedDate> DateParser::parse(std::string_view text, const TimeZone* home) const {
  const std::vector<DatePattern::Part>& parts = pattern_.parts();
  Reading reading(text, pattern_.dialect(), home);
  std::vector<Reading> before_sections;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    if (parts[i].letter == '[') {
      before_sections.push_back(reading);
    } else if (parts[i].letter == ']') {
      before_sections.pop_back();
    } else if (!reading.read(parts[i], widths_[i])) {
      if (before_sections.empty()) return std::nullopt;
      reading = before_sections.back();
      before_sections.pop_back();
      for (int depth = 1; depth > 0;) depth += parts[++i].letter == '[' ? 1 : parts[i].letter == ']' ? -1 : 0;
    }
  }
  return reading.result();
}

std::optional<TimestampValue> parse_as_jdbc(std::string_view text) {
  return TimestampValue::of(civil::parse_date_time(characters::trimmed(text), civil::kJdbcDialect));
}

}  // namespace weir::rows
