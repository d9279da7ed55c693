#include <weir/connectors/time_scan.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

std::size_t count_leading(std::string_view text, auto belongs) {
  return static_cast<std::size_t>(std::ranges::find_if_not(text, belongs) - text.begin());
}

bool begins_in_any_case(std::string_view text, std::string_view word) {
  return std::ranges::equal(text.substr(0, word.size()), word, {}, ascii::lower, ascii::lower);
}

}  // namespace

bool TimeScan::take(char c) { return take_one_of({&c, 1}); }

bool TimeScan::take_one_of(std::string_view characters) {
  if (rest.empty() || characters.find(rest.front()) == std::string_view::npos) return false;
  rest.remove_prefix(1);
  return true;
}

bool TimeScan::blanks() {
  constexpr std::string_view kNarrowBlank = "\u202f";  // Java and browsers write it before AM and PM
  const std::size_t count = rest.starts_with(kNarrowBlank) ? kNarrowBlank.size() : count_leading(rest, ascii::is_blank);
  rest.remove_prefix(count);
  return count > 0;
}

std::optional<int> TimeScan::number(std::size_t least, std::size_t most) {
  const std::size_t digits = count_leading(rest.substr(0, most), ascii::is_digit);
  if (digits < least) return std::nullopt;
  int value = 0;
  for (const char digit : rest.substr(0, digits)) value = value * 10 + (digit - '0');
  rest.remove_prefix(digits);
  return value;
}

std::optional<int> TimeScan::name_among(std::span<const std::string_view> names) {
  constexpr std::size_t kShort = 3;  // letters
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (!begins_in_any_case(rest, names[i].substr(0, kShort))) continue;
    rest.remove_prefix(begins_in_any_case(rest, names[i]) ? names[i].size() : kShort);
    return static_cast<int>(i);
  }
  return std::nullopt;
}

bool TimeScan::month_name() {
  const auto index = name_among(kMonthNames);
  if (index) time.month = *index + 1;
  return index.has_value();
}

bool TimeScan::weekday_name() { return name_among(kWeekdayNames).has_value(); }

bool TimeScan::half_of_day() {
  for (const std::string_view word : {"am", "pm", "a.m.", "p.m."}) {
    if (!begins_in_any_case(rest, word)) continue;
    time.afternoon = word.front() == 'p';
    rest.remove_prefix(word.size());
    return true;
  }
  return false;
}

bool TimeScan::fraction() {
  constexpr std::size_t kDigits = 9;
  const std::size_t digits = count_leading(rest, ascii::is_digit);
  if (digits == 0) return false;
  time.nanoseconds = 0;
  for (std::size_t i = 0; i < kDigits; ++i)
    time.nanoseconds = time.nanoseconds * 10 + static_cast<std::uint32_t>(i < digits ? rest[i] - '0' : 0);
  rest.remove_prefix(digits);
  return true;
}

bool TimeScan::fraction_behind(std::string_view marks) {
  return rest.size() > 1 && ascii::is_digit(rest[1]) && take_one_of(marks) && fraction();
}

bool TimeScan::offset() {
  if ((rest.size() == 1 || (rest.size() > 1 && !ascii::is_letter(rest[1]))) && take_one_of("Zz")) {
    time.offset_seconds = 0;
    return true;
  }
  TimeScan scan{rest};
  const int sign = rest.starts_with('-') ? -1 : 1;
  const auto hours = scan.take_one_of("+-") ? scan.number(2, 2) : std::nullopt;
  if (!hours) return false;
  if (scan.rest.size() > 2 && ascii::is_digit(scan.rest[1]) && ascii::is_digit(scan.rest[2])) scan.take(':');
  const int minutes = scan.number(2, 2).value_or(0);
  if (*hours > 23 || minutes > 59) return false;
  time.offset_seconds = sign * (*hours * 60 + minutes) * 60;
  rest = scan.rest;
  return true;
}

bool TimeScan::zone_name() {
  const std::string_view word = rest.substr(0, count_leading(rest, ascii::is_letter));
  if (word.empty()) return false;
  if (rest.substr(word.size()).starts_with('/')) {
    const auto is_of_region = [](char c) { return ascii::is_letter_or_digit(c) || c == '/' || c == '_' || c == '+' || c == '-'; };
    time.region = rest.substr(0, count_leading(rest, is_of_region));
    rest.remove_prefix(time.region.size());
    return true;
  }
  if (!std::ranges::all_of(word, ascii::is_upper)) return false;
  time.abbreviation = word;
  rest.remove_prefix(word.size());
  return true;
}

}  // namespace weir
