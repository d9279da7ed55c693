#include <weir/rows/time_zone.hpp>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <limits>
#include <utility>

#include <weir/encoding/ascii.hpp>
#include <weir/rows/calendar.hpp>

namespace weir::rows {

namespace {

/// Java refuses offsets beyond 18 hours.
constexpr int kMostOffsetSeconds = 18 * 3600;

/// The three-letter names that java.util.TimeZone knows in addition to those of zoneinfo.
constexpr std::array<std::pair<std::string_view, std::string_view>, 28> kShortZoneNames{{{"ACT", "Australia/Darwin"},
                                                                                         {"AET", "Australia/Sydney"},
                                                                                         {"AGT", "America/Argentina/Buenos_Aires"},
                                                                                         {"ART", "Africa/Cairo"},
                                                                                         {"AST", "America/Anchorage"},
                                                                                         {"BET", "America/Sao_Paulo"},
                                                                                         {"BST", "Asia/Dhaka"},
                                                                                         {"CAT", "Africa/Harare"},
                                                                                         {"CNT", "America/St_Johns"},
                                                                                         {"CST", "America/Chicago"},
                                                                                         {"CTT", "Asia/Shanghai"},
                                                                                         {"EAT", "Africa/Addis_Ababa"},
                                                                                         {"ECT", "Europe/Paris"},
                                                                                         {"EST", "-05:00"},
                                                                                         {"HST", "-10:00"},
                                                                                         {"IET", "America/Indiana/Indianapolis"},
                                                                                         {"IST", "Asia/Kolkata"},
                                                                                         {"JST", "Asia/Tokyo"},
                                                                                         {"MIT", "Pacific/Apia"},
                                                                                         {"MST", "-07:00"},
                                                                                         {"NET", "Asia/Yerevan"},
                                                                                         {"NST", "Pacific/Auckland"},
                                                                                         {"PLT", "Asia/Karachi"},
                                                                                         {"PNT", "America/Phoenix"},
                                                                                         {"PRT", "America/Puerto_Rico"},
                                                                                         {"PST", "America/Los_Angeles"},
                                                                                         {"SST", "Pacific/Guadalcanal"},
                                                                                         {"VST", "Asia/Ho_Chi_Minh"}}};

/// Reads a sign and h, hh, hhmm, hh:mm, hhmmss or hh:mm:ss: seconds.
std::optional<int> zone_offset_of(std::string_view text) {
  if (text.size() < 2 || (text[0] != '+' && text[0] != '-')) return std::nullopt;
  std::string digits(text.substr(1));
  if (digits.size() == 1) digits = '0' + digits;
  if (digits.size() == 8 && digits[5] == ':') digits.erase(5, 1);
  if (digits.size() >= 5 && digits[2] == ':') digits.erase(2, 1);
  if (digits.size() > 6 || digits.size() % 2 != 0 || digits.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
  digits.resize(6, '0');
  int seconds = 0;
  for (std::size_t i = 0; i < 6; i += 2) {
    const int part = (digits[i] - '0') * 10 + digits[i + 1] - '0';
    if (part > 59) return std::nullopt;
    seconds = seconds * 60 + part;
  }
  if (seconds > kMostOffsetSeconds) return std::nullopt;
  return text[0] == '-' ? -seconds : seconds;
}

std::int64_t shifted_ms(std::int64_t ms, std::int64_t by_ms) {
  return static_cast<std::int64_t>(static_cast<std::uint64_t>(ms) + static_cast<std::uint64_t>(by_ms));
}

/// Whether the day around a time can be named without overflow.
bool has_whole_day(std::int64_t ms) {
  return ms > std::numeric_limits<std::int64_t>::min() + 2 * kMsPerDay && ms < std::numeric_limits<std::int64_t>::max() - 2 * kMsPerDay;
}

}  // namespace

TimeZone TimeZone::fixed(std::int32_t offset_seconds) {
  TimeZone zone;
  zone.fixed_ms_ = offset_seconds * kMsPerSecond;
  const int size = std::abs(offset_seconds);
  const auto two = [](int n) { return std::string{static_cast<char>('0' + n / 10), static_cast<char>('0' + n % 10)}; };
  zone.name_ = size == 0 ? "Z" : (offset_seconds < 0 ? '-' : '+') + two(size / 3600) + ':' + two(size / 60 % 60);
  if (size % 60 != 0) zone.name_ += ':' + two(size % 60);
  return zone;
}

std::optional<TimeZone> TimeZone::of_region(std::string_view name) {
  TimeZone zone;
  zone.name_ = name;
  if (!name.empty() && ascii::is_upper(name[0])) zone.rules_ = ZoneRules::named(name);
  return zone.rules_ ? std::optional(zone) : std::nullopt;
}

std::optional<TimeZone> TimeZone::named(std::string_view name) {
  if (name == "Z") return fixed(0);
  if (name == "Etc/UTC") return named("UTC");
  for (const std::string_view prefix : {"UTC", "GMT", "UT", ""}) {
    if (!name.starts_with(prefix) || name.empty()) continue;
    const std::optional<int> seconds = name == prefix ? 0 : zone_offset_of(name.substr(prefix.size()));
    if (!seconds) continue;
    TimeZone zone = fixed(*seconds);
    if (!prefix.empty()) zone.name_ = std::string(prefix) + (*seconds == 0 ? "" : zone.name_);
    return zone;
  }
  return of_region(name);
}

TimeZone TimeZone::named_or_utc(std::string_view name) {
  for (const auto& [letters, meant] : kShortZoneNames) {
    if (name == letters) return named(meant).value_or(TimeZone());
  }
  if (!name.starts_with("GMT+") && !name.starts_with("GMT-")) return of_region(name).value_or(TimeZone());
  std::string padded(name);
  if (name.size() == 7 || (name.size() == 8 && name[5] == ':')) padded.insert(4, "0");
  return named(padded).value_or(TimeZone());
}

std::int64_t TimeZone::offset_ms(std::int64_t instant_ms) const {
  return is_fixed() ? fixed_ms_ : rules_->at(floor_div(instant_ms, kMsPerSecond)).seconds * kMsPerSecond;
}

std::string TimeZone::abbreviation(std::int64_t instant_ms) const {
  return is_fixed() ? name_ : std::string(rules_->at(floor_div(instant_ms, kMsPerSecond)).abbreviation);
}

std::int64_t TimeZone::to_local(std::int64_t instant_ms) const { return shifted_ms(instant_ms, offset_ms(instant_ms)); }

std::int64_t TimeZone::to_instant(std::int64_t local_ms) const {
  if (is_fixed()) return shifted_ms(local_ms, -fixed_ms_);
  return shifted_ms(local_ms, -rules_->at_local(floor_div(local_ms, kMsPerSecond)).before * kMsPerSecond);
}

std::int64_t TimeZone::to_later_instant(std::int64_t local_ms) const {
  if (is_fixed()) return shifted_ms(local_ms, -fixed_ms_);
  const auto [before, after] = rules_->at_local(floor_div(local_ms, kMsPerSecond));
  return shifted_ms(local_ms, -std::min(before, after) * kMsPerSecond);
}

ZoneClock::ZoneClock(TimeZone zone) : zone_(std::move(zone)) {
  if (!zone_.is_fixed()) return;
  instants_ = {std::numeric_limits<std::int64_t>::min(), std::numeric_limits<std::int64_t>::max(), zone_.offset_ms(0)};
  locals_ = instants_;
}

// No zone has changed its offset and changed it back within a day, so an offset at both ends of a day holds for all of it.
void ZoneClock::learn_instants(std::int64_t instant_ms) {
  instants_ = {instant_ms, instant_ms, zone_.offset_ms(instant_ms)};
  if (!has_whole_day(instant_ms)) return;
  const std::int64_t first = instant_ms - floor_mod(instant_ms, kMsPerDay);
  if (zone_.offset_ms(first) == instants_.offset_ms) instants_.first = first;
  if (zone_.offset_ms(first + kMsPerDay - 1) == instants_.offset_ms) instants_.last = first + kMsPerDay - 1;
}

void ZoneClock::learn_locals(std::int64_t local_ms) {
  const auto offset_at = [&](std::int64_t ms) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(ms) - static_cast<std::uint64_t>(zone_.to_instant(ms)));
  };
  locals_ = {local_ms, local_ms, offset_at(local_ms)};
  if (!has_whole_day(local_ms)) return;
  const std::int64_t first = local_ms - floor_mod(local_ms, kMsPerDay);
  if (offset_at(first) == locals_.offset_ms) locals_.first = first;
  if (offset_at(first + kMsPerDay - 1) == locals_.offset_ms) locals_.last = first + kMsPerDay - 1;
}

}  // namespace weir::rows
