#include <weir/rows/date_pattern.hpp>

#include <algorithm>
#include <array>
#include <cstdlib>

#include <weir/rows/calendar.hpp>
#include <weir/rows/characters.hpp>
#include <weir/rows/kernel.hpp>

namespace weir::rows {

struct DatePattern::Shown {
  TimestampValue local;
  const TimeZone* zone = nullptr;
  std::int64_t instant_ms = 0;  // with a zone
  std::int64_t days = floor_div(local.ms, kMsPerDay);
  std::int64_t ms_of_day = floor_mod(local.ms, kMsPerDay);
  CivilDate date = date_of(days);
};

namespace {

bool is_among(char letter, std::string_view letters) { return letters.find(letter) != std::string_view::npos; }

/// How often DateTimeFormatter allows a letter to be repeated, or 0 for letters that Weir does not support.
int most_of_letter(char letter) {
  if (is_among(letter, "WF")) return 1;
  if (is_among(letter, "dHhKkmswV")) return 2;
  if (is_among(letter, "Dz")) return 3;
  if (is_among(letter, "aO")) return 1;
  if (is_among(letter, "GMLQqEecXxZ")) return 5;
  if (letter == 'S') return 9;
  return is_among(letter, "yuYAnN") ? 19 : 0;
}

void append_padded_number(std::string& out, std::int64_t number, int width) {
  if (number < 0) out += '-';
  civil::append_padded(out, std::abs(number), static_cast<std::size_t>(width));
}

std::int64_t sunday_of(std::int64_t days) { return days - iso_weekday(days) % 7; }

}  // namespace

DatePattern::DatePattern(std::string_view pattern, Dialect dialect) : text_(pattern), dialect_(dialect), grain_ms_(kMsPerDay) {
  const auto add_text = [&](char c) {
    if (parts_.empty() || parts_.back().letter != 0) parts_.emplace_back();
    parts_.back().text += c;
  };
  bool quoted = false;
  int open_brackets = 0;
  for (std::size_t at = 0; at < pattern.size(); ++at) {
    const char c = pattern[at];
    if (c == '\'') {
      if (pattern.substr(at).starts_with("''")) add_text(pattern[++at]);
      else quoted = !quoted;
    } else if (!quoted && characters::is_letter(c)) {
      const std::size_t count = std::min(pattern.find_first_not_of(c, at), pattern.size()) - at;
      add_letters(c, static_cast<int>(count));
      at += count - 1;
    } else if (!quoted && dialect == Dialect::Formatter && is_among(c, "[]{}#")) {
      open_brackets += c == '[' ? 1 : -1;
      if (open_brackets < 0 || is_among(c, "{}#")) throw ValueError("the pattern '" + text_ + "' needs quotes around its " + c);
      parts_.push_back({.letter = c});
    } else {
      add_text(c);
    }
  }
  if (quoted) throw ValueError("the pattern '" + text_ + "' has a quote without an end");
  parts_.insert(parts_.end(), static_cast<std::size_t>(open_brackets), {.letter = ']'});
}

void DatePattern::add_letters(char letter, int count) {
  const bool is_known = dialect_ == Dialect::Formatter
                            ? count <= most_of_letter(letter)
                            : is_among(letter, "GyYMLwWDdFEuaHkKhmsSZ") || (is_among(letter, "zX") && count <= 3);
  if (!is_known)
    throw ValueError("Weir does not know " + std::string(static_cast<std::size_t>(count), letter) + " in the pattern '" + text_ + "'");
  parts_.push_back({.letter = letter, .count = count});
  if (is_among(letter, "aHkKh")) grain_ms_ = std::min(grain_ms_, kMsPerHour);
  if (letter == 'm') grain_ms_ = std::min(grain_ms_, kMsPerMinute);
  if (letter == 's') grain_ms_ = std::min(grain_ms_, kMsPerSecond);
  if (is_among(letter, "SAnN") || is_zone(parts_.back())) grain_ms_ = 0;
}

bool DatePattern::is_number(const Part& part) const {
  return is_among(part.letter, "MLQqec") ? part.count <= 2 : is_among(part.letter, "yuYwWDdFHkKhmsSAnN");
}

bool DatePattern::format(std::string& out, TimestampValue local) const { return format(out, Shown{.local = local}); }

void DatePattern::format(std::string& out, TimestampValue instant, const TimeZone& zone) const {
  format(out, Shown{.local = {zone.to_local(instant.ms), instant.nanos}, .zone = &zone, .instant_ms = instant.ms});
}

bool DatePattern::format(std::string& out, const Shown& time) const {
  std::vector<std::size_t> sections;  // where the open ones begin in `out`
  for (auto part = parts_.begin(); part != parts_.end(); ++part) {
    if (part->letter == 0) {
      out += part->text;
    } else if (part->letter == '[') {
      sections.push_back(out.size());
    } else if (part->letter == ']') {
      sections.pop_back();
    } else if (is_number(*part)) {
      const std::int64_t number = number_of(*part, time);
      if (dialect_ == Dialect::Formatter && is_among(part->letter, "yuY") && part->count == 4 && number > 9999) out += '+';
      append_padded_number(out, number, part->count);
    } else if (!is_zone(*part)) {
      append_name(out, *part, time);
    } else if (time.zone != nullptr) {
      append_zone(out, *part, time);
    } else {
      if (sections.empty()) return false;
      out.resize(sections.back());
      sections.pop_back();
      for (int depth = 1; depth > 0;) depth += (++part)->letter == '[' ? 1 : part->letter == ']' ? -1 : 0;
    }
  }
  return true;
}

std::int64_t DatePattern::number_of(const Part& part, const Shown& time) const {
  const auto year = [&](std::int64_t all) { return part.count == 2 ? std::abs(all) % 100 : all; };
  const std::int64_t hour = time.ms_of_day / kMsPerHour;
  const std::int64_t nanos = time.ms_of_day % kMsPerSecond * 1'000'000 + time.local.nanos;
  switch (part.letter) {
    case 'y': return year(time.date.year > 0 ? time.date.year : 1 - time.date.year);
    case 'u': return dialect_ == Dialect::Simple ? iso_weekday(time.days) : year(time.date.year);
    case 'Y': return year(date_of(sunday_of(time.days) + 6).year);
    case 'w': return (day_of_year(sunday_of(time.days) + 6) + 6) / 7;
    case 'W': return (sunday_of(time.days) - sunday_of(time.days - time.date.day + 1)) / 7 + 1;
    case 'F': return dialect_ == Dialect::Simple ? (time.date.day + 6) / 7 : (time.date.day - 1) % 7 + 1;
    case 'D': return day_of_year(time.days);
    case 'd': return time.date.day;
    case 'M':
    case 'L': return time.date.month;
    case 'Q':
    case 'q': return (time.date.month + 2) / 3;
    case 'e':
    case 'c': return iso_weekday(time.days) % 7 + 1;
    case 'H': return hour;
    case 'k': return hour == 0 ? 24 : hour;
    case 'K': return hour % 12;
    case 'h': return (hour + 11) % 12 + 1;
    case 'm': return time.ms_of_day / kMsPerMinute % 60;
    case 's': return time.ms_of_day / kMsPerSecond % 60;
    case 'A': return time.ms_of_day;
    case 'n': return nanos;
    case 'N': return time.ms_of_day * 1'000'000 + time.local.nanos;
    default: break;
  }
  std::int64_t fraction = nanos;
  for (int digits = 9; digits > (dialect_ == Dialect::Simple ? 3 : part.count); --digits) fraction /= 10;
  return fraction;
}

void DatePattern::append_name(std::string& out, const Part& part, const Shown& time) const {
  const bool is_narrow = dialect_ == Dialect::Formatter && part.count == 5;
  if (part.letter == 'a') {
    out += time.ms_of_day < kMsPerDay / 2 ? "AM" : "PM";
  } else if (part.letter == 'G') {
    if (dialect_ == Dialect::Formatter && part.count == 4) out += time.date.year > 0 ? "Anno Domini" : "Before Christ";
    else out.append(time.date.year > 0 ? "AD" : "BC", is_narrow ? 1 : 2);
  } else if (is_among(part.letter, "Qq")) {
    constexpr std::array<std::string_view, 4> kOrdinals{"1st", "2nd", "3rd", "4th"};
    const std::string_view ordinal = kOrdinals[static_cast<std::size_t>(time.date.month - 1) / 3];
    if (part.count == 4) out.append(ordinal) += " quarter";
    else out.append(is_narrow ? "" : "Q") += ordinal[0];
  } else {
    const std::string_view name =
        is_among(part.letter, "ML") ? civil::kMonthNames[time.date.month - 1] : civil::kWeekdayNames[iso_weekday(time.days) % 7];
    out += name.substr(0, is_narrow ? 1 : part.count <= 3 ? 3 : name.size());
  }
}

void DatePattern::append_zone(std::string& out, const Part& part, const Shown& time) {
  const std::int64_t minutes = time.zone->offset_ms(time.instant_ms) / kMsPerMinute;
  if (part.letter == 'z') {
    const std::string name = time.zone->abbreviation(time.instant_ms);
    if (!characters::is_letter(name[0]))
      throw ValueError("Weir has no letters for the zone " + time.zone->name() + "; write Z in place of z");
    out += name;
  } else if (part.letter == 'X' && minutes == 0) {
    out += 'Z';
  } else {
    append_padded_number(out += minutes < 0 ? '-' : '+', std::abs(minutes) / 60, 2);
    if (part.letter == 'X' && part.count == 3) out += ':';
    if (part.letter == 'Z' || part.count > 1) append_padded_number(out, std::abs(minutes) % 60, 2);
  }
}

}  // namespace weir::rows
