#include <weir/connectors/format.hpp>

#include <algorithm>

#include <weir/base/digits.hpp>
#include <weir/base/terminal.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/number_kinds.hpp>
#include <weir/connectors/number_text.hpp>

namespace weir {
namespace {

template <class Real>
void append_plain_digits(std::string& out, Real number) {
  constexpr int kLeastExponent = -7;
  constexpr int kMostExponent = 20;
  std::array<char, kDigitsRoom> room;
  if (fits_fixed(number)) {
    out += std::string_view(room.data(), write_fixed(room.data(), number));
    return;
  }
  const std::string_view shortest(room.data(), std::to_chars(room.data(), room.data() + room.size(), number).ptr);
  const std::size_t mark = shortest.find('e');
  int exponent = kMostExponent + 1;
  if (mark != std::string_view::npos) std::from_chars(&shortest[mark + (shortest[mark + 1] == '+' ? 2 : 1)], shortest.end(), exponent);
  if (exponent < kLeastExponent || exponent > kMostExponent) {
    out += shortest;
    return;
  }
  std::string digits(shortest.substr(0, mark));
  std::erase_if(digits, [](char c) { return c == '-' || c == '.'; });
  if (number < 0) out += '-';
  // The exponent was the shorter form, so no point falls among the digits.
  if (exponent < 0) out.append("0.").append(static_cast<std::size_t>(-exponent - 1), '0').append(digits);
  else out.append(digits).append(static_cast<std::size_t>(exponent) + 1 - digits.size(), '0');
}

}  // namespace

FormatError FormatError::at(std::string place, std::string_view reason, std::uint64_t line, std::uint64_t column) {
  const std::size_t bytes = place.size();
  return {.message = std::move(place.append(": ").append(reason)), .line = line, .column = column, .place_bytes = bytes};
}

void FormatError::set_place(std::string_view place) {
  message = std::string(place).append(": ").append(reason());
  place_bytes = place.size();
}

FormatError format_error(std::string_view file, const Row& row, std::size_t at, std::string_view text) {
  const std::string_view before = row.text.substr(0, at);
  const auto line_begin = before.rfind('\n');
  const std::uint64_t line = row.begin.line + static_cast<std::uint64_t>(std::count(before.begin(), before.end(), '\n'));
  const std::uint64_t column = line_begin == std::string_view::npos ? at + 1 : at - line_begin;
  return FormatError::at(std::string(file) + ":" + std::to_string(line) + ":" + std::to_string(column), text, line, column);
}

FormatError row_too_long(std::string_view file, const Row& row) {
  return format_error(file, row, 0, "row is longer than " + std::to_string(row.text.size()) + " bytes; raise max_row_bytes");
}

std::string quoted_excerpt(std::string_view text, std::size_t max_bytes) {
  return "'" + with_controls_shown(text.substr(0, max_bytes), show_as_code) + (text.size() > max_bytes ? "...'" : "'");
}

std::optional<Duration> read_duration(std::string_view text) {
  if (const auto ms = number_from<std::int64_t>(text)) return Duration(*ms);
  auto duration = parse_duration(text);
  return duration ? std::optional(*duration) : std::nullopt;
}

void append_integer(std::string& out, Kind kind, const void* value) {
  visit_integer(kind, [&]<class Integer>(Integer) { detail::append_number(out, load<Integer>(value)); });
}

void append_real(std::string& out, double number) { append_plain_digits(out, number); }
void append_real(std::string& out, float number) { append_plain_digits(out, number); }

void append_time(std::string& out, EventTime time, TimeStyle style) {
  if (style == TimeStyle::Milliseconds) detail::append_number(out, time.ms);
  else append_text(out, time);
}

}  // namespace weir
