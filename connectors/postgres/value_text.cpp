#include <weir/postgres/value_text.hpp>

#include <algorithm>

#include <weir/base/hex.hpp>
#include <weir/base/text_input.hpp>
#include <weir/connectors/number_text.hpp>

namespace weir::postgres {
namespace {

/// Up to the comma or brace that ends the item; npos: none does.
std::size_t array_item_bytes(std::string_view text) {
  std::size_t depth = 0;
  bool quoted = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\\') ++at;
    else if (text[at] == '"') quoted = !quoted;
    else if (quoted) continue;
    else if (depth == 0 && (text[at] == ',' || text[at] == '}')) return at;
    else if (text[at] == '{') ++depth;
    else if (text[at] == '}') --depth;
  }
  return std::string_view::npos;
}

/// Empty unless the whole item is one text in quotes.
std::optional<std::string> unquoted_item(std::string_view item) {
  std::string text;
  for (std::size_t at = 1; at < item.size(); ++at) {
    if (item[at] == '"') return at + 1 == item.size() ? std::optional(text) : std::nullopt;
    if (item[at] == '\\' && at + 1 < item.size()) ++at;
    text += item[at];
  }
  return std::nullopt;
}

/// Of "hours:minutes:seconds.fraction", which must be all of the text.
std::optional<std::int64_t> clock_milliseconds(TextInput in) {
  const auto hours = take_number<std::uint32_t>(in.rest);
  const auto minutes = in.take(":") ? take_number<std::uint8_t>(in.rest) : std::nullopt;
  const auto seconds = in.take(":") ? take_number<std::uint8_t>(in.rest) : std::nullopt;
  if (!hours || !minutes || !seconds) return std::nullopt;
  if (!in.rest.empty() && (!in.take(".") || in.rest.find_first_not_of("0123456789") != std::string_view::npos)) return std::nullopt;
  return ((std::int64_t{*hours} * 60 + *minutes) * 60 + *seconds) * 1000 + nanos_of_fraction(in.rest) / 1'000'000;
}

constexpr std::string_view kBeforeChrist = " BC";

std::string year_digits(std::int64_t year) {
  const std::string digits = std::to_string(year);
  return std::string(4 - std::min<std::size_t>(4, digits.size()), '0') + digits;
}

/// ISO 8601 has a sign where a year is not one of 0 to 9999, and its year 0 is 1 BC.
std::string with_iso_year(std::string_view moment) {
  const bool before_christ = moment.ends_with(kBeforeChrist);
  if (!before_christ) return (moment.find('-') > 4 ? "+" : "") + std::string(moment);
  moment.remove_suffix(kBeforeChrist.size());
  const auto year = take_number<std::uint32_t>(moment);
  return year && *year > 0 ? "-" + year_digits(*year - 1) + std::string(moment) : "";
}

std::string with_server_year(std::string_view iso) {
  if (iso.starts_with('+')) iso.remove_prefix(1);
  if (!iso.starts_with('-') && !iso.starts_with("0000")) return std::string(iso);
  const std::int64_t year = take_number<std::int64_t>(iso).value_or(0);
  return year_digits(1 - year).append(iso).append(kBeforeChrist);
}

}  // namespace

bool looks_like_array(std::string_view text) {
  if (!text.starts_with('[')) return text.starts_with('{');
  const std::size_t behind = text.find_first_not_of("-0123456789", 1);
  return behind != std::string_view::npos && text[behind] == ':';
}

std::optional<std::vector<std::optional<std::string>>> array_items(std::string_view text) {
  TextInput in{text};
  if (in.rest.starts_with('[')) in.rest.remove_prefix(in.rest.find('=') + 1);
  if (!in.take("{")) return std::nullopt;
  std::vector<std::optional<std::string>> items;
  while (in.rest != "}") {
    if (!items.empty() && !in.take(",")) return std::nullopt;
    const std::size_t bytes = array_item_bytes(in.rest);
    if (bytes == 0 || bytes == std::string_view::npos) return std::nullopt;
    const std::string_view item = in.rest.substr(0, bytes);
    in.rest.remove_prefix(bytes);
    if (item == "NULL") items.emplace_back();
    else if (!item.starts_with('"')) items.emplace_back(item);
    else if (!items.emplace_back(unquoted_item(item))) return std::nullopt;
  }
  return items;
}

void append_array_item(std::string& out, std::string_view text) {
  out += '"';
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  out += '"';
}

std::optional<std::string> bytes_in(std::string_view text) { return text.starts_with("\\x") ? parse_hex(text.substr(2)) : std::nullopt; }

std::string bytea_text(std::string_view bytes) { return "\\x" + hex_text(bytes); }

std::optional<Duration> interval_in(std::string_view text) {
  TextInput in{text};
  Duration days{0};
  if (in.rest.find(" day") != std::string_view::npos) {
    const auto count = take_number<std::int32_t>(in.rest);
    if (!count || !(in.take(" days") || in.take(" day"))) return std::nullopt;
    days = std::chrono::days(*count);
    if (in.rest.empty()) return days;
    if (!in.take(" ")) return std::nullopt;
  }
  const bool negative = in.take("-");
  if (!negative) in.take("+");
  const auto ms = clock_milliseconds(in);
  return ms ? std::optional(days + Duration(negative ? -*ms : *ms)) : std::nullopt;
}

std::string interval_text(Duration duration) {
  const auto count = static_cast<std::uint64_t>(duration.count());
  const std::uint64_t ms = duration < Duration(0) ? 0 - count : count;
  return (duration < Duration(0) ? "-" : "") + std::to_string(ms / 3'600'000) + ":" + std::to_string(ms / 60'000 % 60) + ":" +
         std::to_string(ms / 1'000 % 60) + "." + std::to_string(1'000 + ms % 1'000).substr(1);
}

std::optional<Timestamp> timestamp_in(std::string_view text) {
  if (text == "infinity") return EventTime::max();
  if (text == "-infinity") return EventTime::min();
  return parse_timestamp(with_iso_year(text));
}

std::string timestamp_text(Timestamp time) {
  if (time == EventTime::max()) return "infinity";
  if (time == EventTime::min()) return "-infinity";
  return with_server_year(to_text(time));
}

std::optional<Date> date_in(std::string_view text) {
  if (text == "infinity") return Date::max();
  if (text == "-infinity") return Date::min();
  const std::optional<Timestamp> time = timestamp_in(text);
  const bool is_day = time && time->time_of_day() == TimeOfDay() && *time > Date::min().event_time() && *time < Date::max().event_time();
  return is_day ? std::optional(time->date()) : std::nullopt;
}

std::string date_text(Date date) {
  if (date == Date::max()) return "infinity";
  if (date == Date::min()) return "-infinity";
  return with_server_year(to_text(date));
}

std::optional<TimeOfDay> time_of_day_in(std::string_view text) {
  if (text.ends_with("+00")) text.remove_suffix(3);
  return parse_time_of_day(text);
}

}  // namespace weir::postgres
