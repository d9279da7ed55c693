#include <weir/base/text.hpp>

#include <array>
#include <charconv>
#include <cmath>
#include <cstdio>

#include <weir/base/iso_time.hpp>
#include <weir/base/parse_whole.hpp>

namespace weir {
namespace {

struct Unit {
  std::string_view name;
  std::int64_t size;
};

constexpr std::array kDurations = {Unit{"ms", 1},        Unit{"s", 1000},       Unit{"min", 60'000},
                                   Unit{"m", 60'000},    Unit{"h", 3'600'000},  Unit{"d", 86'400'000}};
constexpr std::array kSizes = {Unit{"", 1},
                               Unit{"B", 1},
                               Unit{"KB", 1000},
                               Unit{"MB", 1000'000},
                               Unit{"GB", 1000'000'000},
                               Unit{"KiB", 1024},
                               Unit{"MiB", 1024 * 1024},
                               Unit{"GiB", 1024 * 1024 * 1024}};

template <std::size_t N>
std::optional<std::int64_t> parse_quantity(std::string_view text, const std::array<Unit, N>& units) {
  std::int64_t number = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc{} || number < 0) return std::nullopt;
  const std::string_view rest = text.substr(static_cast<std::size_t>(end - text.data()));
  for (const Unit& unit : units) {
    std::int64_t total = 0;
    if (unit.name == rest && !__builtin_mul_overflow(number, unit.size, &total)) return total;
  }
  return std::nullopt;
}

constexpr civil::TimeDialect kEventTimeDialect{.separators = "T ",
                                               .clock = civil::TimeDialect::Clock::LeapSecond,
                                               .fraction = civil::TimeDialect::Fraction::Truncated,
                                               .offset = civil::TimeDialect::Offset::AlsoAfterDate};

constexpr EventTime kFirstIso{-62'167'219'200'000};  // 0000-01-01T00:00:00Z
constexpr EventTime kLastIso{253'402'300'799'999};   // 9999-12-31T23:59:59.999Z

}  // namespace

Result<Duration> parse_duration(std::string_view text) {
  if (text == "0") return Duration(0);
  if (const auto ms = parse_quantity(text, kDurations)) return Duration(*ms);
  return Error{"'" + std::string(text) + "' is not a duration; write 250ms, 10s, 5min, 2h or 7d"};
}

std::string to_text(Duration duration) {
  const std::int64_t ms = duration.count();
  if (ms == 0) return "0s";
  for (const Unit& unit : {Unit{"d", 86'400'000}, Unit{"h", 3'600'000}, Unit{"min", 60'000}, Unit{"s", 1000}}) {
    if (ms % unit.size == 0) return std::to_string(ms / unit.size) + std::string(unit.name);
  }
  return std::to_string(ms) + "ms";
}

Result<std::uint64_t> parse_bytes(std::string_view text) {
  if (const auto bytes = parse_quantity(text, kSizes)) return static_cast<std::uint64_t>(*bytes);
  return Error{"'" + std::string(text) + "' is not a size; write 512, 64KiB, 16MiB or 1GiB"};
}

std::string bytes_text(std::uint64_t bytes) {
  constexpr std::array kUnits = {"bytes", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit = 0;
  double size = static_cast<double>(bytes);
  for (; size >= 1024 && unit + 1 < kUnits.size(); ++unit) size /= 1024;
  std::array<char, 64> text{};
  const bool whole = size >= 1000 || std::abs(size - std::round(size)) < 0.05;
  std::snprintf(text.data(), text.size(), whole ? "%.0f %s" : "%.1f %s", size, kUnits[unit]);
  return text.data();
}

std::optional<EventTime> parse_event_time(std::string_view text) {
  if (const auto ms = parse_whole<std::int64_t>(text)) return EventTime{*ms};
  const auto time = civil::parse_date_time(text, kEventTimeDialect);
  return time ? std::optional(EventTime{time->ms()}) : std::nullopt;
}

std::string joined(const std::vector<std::string>& words, std::string_view between) {
  std::string text;
  for (const std::string& word : words) text.append(text.empty() ? "" : between).append(word);
  return text;
}

void append_text(std::string& out, EventTime time) {
  if (time < kFirstIso || time > kLastIso) {
    out += std::to_string(time.ms);
    return;
  }
  std::array<char, 32> text{};
  char* to = civil::write_date(text.data(), civil::floor_div(time.ms, civil::kMsPerDay));
  const auto put = [&to](char before, std::int64_t number) {
    *to = before;
    to = civil::write_two_digits(to + 1, number);
  };
  const std::int64_t of_day = civil::floor_mod(time.ms, civil::kMsPerDay);
  put('T', of_day / civil::kMsPerHour);
  put(':', of_day / civil::kMsPerMinute % 60);
  put(':', of_day / civil::kMsPerSecond % 60);
  if (of_day % 1000 != 0) {
    put('.', of_day % 1000 / 10);
    *to++ = static_cast<char>('0' + of_day % 10);
  }
  *to++ = 'Z';
  out += std::string_view(text.data(), to);
}

std::string to_text(EventTime time) {
  if (time == EventTime::min()) return "beginning of time";
  if (time == EventTime::max()) return "end of time";
  std::string text;
  append_text(text, time);
  return text;
}

}  // namespace weir
