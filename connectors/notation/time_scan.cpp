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

bool TimeScan::blanks() {
  constexpr std::string_view kNarrowBlank = "\u202f";  // Java and browsers write it before AM and PM
  const std::size_t count = rest.starts_with(kNarrowBlank) ? kNarrowBlank.size() : count_leading(rest, ascii::is_blank);
  rest.remove_prefix(count);
  return count > 0;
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
  const std::string_view found = digits();
  if (!found.empty()) time.nanoseconds = static_cast<std::uint32_t>(nanos_of_fraction(found));
  return !found.empty();
}

bool TimeScan::fraction_behind(std::string_view marks) {
  return rest.size() > 1 && ascii::is_digit(rest[1]) && take_one_of(marks) && fraction();
}

bool TimeScan::offset() {
  const bool is_word = rest.size() > 1 && ascii::is_letter(rest[1]);  // such as Zurich
  const auto seconds = is_word ? std::nullopt : civil::take_offset(*this);
  if (seconds) time.offset_seconds = seconds;
  return seconds.has_value();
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
