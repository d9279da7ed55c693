#include <weir/connectors/time_pattern.hpp>

#include <algorithm>
#include <cstdlib>

#include <weir/base/result.hpp>
#include <weir/connectors/format.hpp>
#include <weir/connectors/number_text.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::string_view kNumberDirectives = "YymdejHIMSfs";
constexpr std::string_view kOtherDirectives = "bBaApzZ";

/// What a directive stands for that is short for others; empty for the rest.
std::string_view expansion_of(char directive) {
  switch (directive) {
    case 'F': return "%Y-%m-%d";
    case 'T': return "%H:%M:%S";
    case 'R': return "%H:%M";
    case 'D': return "%m/%d/%y";
    case 'h': return "%b";
    default: return {};
  }
}

bool takes_flag(char directive, char flag) {
  if (flag == ':') return directive == 'z';
  return flag == '-' ? std::string_view("mdejHIMS").find(directive) != std::string_view::npos : flag == 0 || directive == 'f';
}

using civil::append_padded;

void append_utc_offset(std::string& out, int seconds, std::string_view between) {
  out += seconds < 0 ? '-' : '+';
  append_padded(out, std::abs(seconds) / 3600, 2);
  out += between;
  append_padded(out, std::abs(seconds) / 60 % 60, 2);
}

}  // namespace

TimePattern::TimePattern(std::string_view format) {
  const auto refuse = [&](const std::string& reason) {
    return PermanentFailure("the time format " + quoted_excerpt(format) + " has " + reason + "; write it as in %Y-%m-%d %H:%M:%S.%f %z");
  };
  for (std::size_t at = 0; at < format.size(); ++at) {
    if (format[at] != '%' || format.substr(at).starts_with("%%")) {
      items_.push_back({.flag = format[at]});
      at += format[at] == '%' ? 1 : 0;
      continue;
    }
    const std::size_t begin = at++;
    Item item;
    if (at < format.size() && std::string_view("-:123456789").find(format[at]) != std::string_view::npos) item.flag = format[at++];
    if (at < format.size()) item.directive = format[at];
    if (const std::string_view others = expansion_of(item.directive); !others.empty() && item.flag == 0) {
      const TimePattern whole(others);
      items_.insert(items_.end(), whole.items_.begin(), whole.items_.end());
      continue;
    }
    const auto is_among = [&](std::string_view directives) { return directives.find(item.directive) != std::string_view::npos; };
    if (!(is_among(kNumberDirectives) || is_among(kOtherDirectives)) || !takes_flag(item.directive, item.flag))
      throw refuse("the unknown directive " + quoted_excerpt(format.substr(begin, at + 1 - begin)));
    has_fraction_ = has_fraction_ || item.directive == 'f';
    items_.push_back(item);
  }
  if (std::ranges::all_of(items_, [](const Item& item) { return item.directive == 0; })) throw refuse("no directive");
  const auto count = [&](std::string_view directives) {
    return std::ranges::count_if(items_, [&](const Item& item) { return directives.find(item.directive) != std::string_view::npos; });
  };
  const bool lacks_month = count("de") > 0 && count("mbBj") == 0 && count("M") > count("HI");
  const bool lacks_minute = count("HI") > 0 && count("M") == 0 && count("m") > 0 && count("mbB") > 1;
  confuses_month_and_minute_ = lacks_month || lacks_minute;
}

bool TimePattern::is_number(std::size_t index) const {
  return index < items_.size() && kNumberDirectives.find(items_[index].directive) != std::string_view::npos;
}

std::optional<TimeScan> TimePattern::scan(std::string_view text) const {
  if (confuses_month_and_minute_) return std::nullopt;
  TimeScan scan{text};
  for (std::size_t index = 0; index < items_.size(); ++index) {
    if (!scan_item(index, scan)) return std::nullopt;
  }
  return scan;
}

bool TimePattern::scan_item(std::size_t index, TimeScan& scan) const {
  WrittenTime& time = scan.time;
  const Item item = items_[index];
  // Leading zeros may be missing, unless only the width tells one number from the next.
  const bool is_packed = is_number(index + 1) || (index > 0 && is_number(index - 1));
  const auto number = [&](auto& part, std::size_t width) {
    const auto value = scan.number(is_packed || item.directive == 'Y' || item.directive == 'y' ? width : 1, width);
    part = value.value_or(0);
    return value.has_value();
  };
  const auto with_fraction = [&] {
    const bool point_follows = index + 1 < items_.size() && items_[index + 1].flag == '.';
    if (!has_fraction_ && !point_follows && time.since_1970.value_or(0) >= 0) scan.fraction_behind(".");
    return true;
  };
  switch (item.directive) {
    case 'Y': return number(time.year, 4);
    case 'y':
      if (!number(time.year, 2)) return false;
      *time.year += *time.year < 69 ? 2000 : 1900;
      return true;
    case 'm': return number(time.month, 2);
    case 'e': scan.take(' '); return number(time.day, 2);
    case 'd': return number(time.day, 2);
    case 'j': return number(time.day_of_year, 3);
    case 'H':
    case 'I': return number(time.hour, 2);
    case 'M': return number(time.minute, 2);
    case 'S': return number(time.second, 2) && with_fraction();
    case 's': time.since_1970 = take_number<std::int64_t>(scan.rest); return time.since_1970 && with_fraction();
    case 'f': return scan.fraction();
    case 'b':
    case 'B': return scan.month_name();
    case 'a':
    case 'A': return scan.weekday_name();
    case 'p': return scan.half_of_day();
    case 'z': return scan.offset();
    case 'Z': return scan.offset() || scan.zone_name();
    default: break;
  }
  if (!ascii::is_blank(item.flag)) return scan.take(item.flag);
  return scan.blanks() || (index > 0 && ascii::is_blank(items_[index - 1].flag));
}

void TimePattern::append(std::string& out, const ZonedTime& time) const {
  constexpr std::size_t kShort = 3;  // letters of a name
  constexpr std::int64_t kSecondsPerDay = 86'400;
  const std::int64_t days = civil::floor_div(time.seconds + time.offset.seconds, kSecondsPerDay);
  const std::int64_t of_day = civil::floor_mod(time.seconds + time.offset.seconds, kSecondsPerDay);
  const civil::CivilDate date = civil::date_of(days);
  const std::string_view month = kMonthNames[date.month - 1];
  const std::string_view weekday = kWeekdayNames[civil::iso_weekday(days) % 7];
  for (const Item item : items_) {
    const std::size_t two = item.flag == '-' ? 1 : 2;
    switch (item.directive) {
      case 'Y': append_padded(out, date.year, 4); break;
      case 'y': append_padded(out, date.year % 100, 2); break;
      case 'm': append_padded(out, date.month, two); break;
      case 'd': append_padded(out, date.day, two); break;
      case 'e': append_padded(out, date.day, two, ' '); break;
      case 'j': append_padded(out, civil::day_of_year(days), 2 * two - 1); break;
      case 'H': append_padded(out, of_day / 3600, two); break;
      case 'I': append_padded(out, (of_day / 3600 + 11) % 12 + 1, two); break;
      case 'M': append_padded(out, of_day / 60 % 60, two); break;
      case 'S': append_padded(out, of_day % 60, two); break;
      case 's': append_padded(out, time.seconds, 1); break;
      case 'f':
        append_padded(out, time.nanoseconds, 9);
        out.resize(out.size() - static_cast<std::size_t>(9 - (item.flag != 0 ? item.flag - '0' : std::max(time.fraction_digits, 1))));
        break;
      case 'b': out += month.substr(0, kShort); break;
      case 'B': out += month; break;
      case 'a': out += weekday.substr(0, kShort); break;
      case 'A': out += weekday; break;
      case 'p': out += of_day < 12 * 3600 ? "AM" : "PM"; break;
      case 'z': append_utc_offset(out, time.offset.seconds, item.flag == ':' ? ":" : ""); break;
      case 'Z': out += time.offset.abbreviation; break;
      default: out += item.flag;
    }
  }
}

}  // namespace weir
