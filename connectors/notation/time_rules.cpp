#include <weir/connectors/time_rules.hpp>

#include <array>
#include <chrono>
#include <utility>

#include <weir/base/result.hpp>
#include <weir/connectors/common_times.hpp>
#include <weir/connectors/format.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir {
namespace {

constexpr std::int64_t kFirstWrittenSecond = -62'167'219'200;  // 0000-01-01
constexpr std::int64_t kLastWrittenSecond = 253'402'300'799;   // 9999-12-31

/// With their hours east of UTC. Others, such as CST, IST and BST, stand for several zones.
constexpr std::array<std::pair<std::string_view, int>, 19> kAbbreviations{{{"UTC", 0},
                                                                           {"GMT", 0},
                                                                           {"UT", 0},
                                                                           {"Z", 0},
                                                                           {"WET", 0},
                                                                           {"WEST", 1},
                                                                           {"CET", 1},
                                                                           {"CEST", 2},
                                                                           {"EET", 2},
                                                                           {"EEST", 3},
                                                                           {"JST", 9},
                                                                           {"KST", 9},
                                                                           {"EDT", -4},
                                                                           {"EST", -5},
                                                                           {"CDT", -5},
                                                                           {"MDT", -6},
                                                                           {"MST", -7},
                                                                           {"PDT", -7},
                                                                           {"PST", -8}}};

ZoneRules zone_of_option(std::string_view name) {
  if (TimeScan scan{name}; scan.offset() && scan.rest.empty()) return ZoneRules::fixed(*scan.time.offset_seconds);
  if (name == "UTC") return ZoneRules::fixed(0);
  if (auto zone = ZoneRules::named(name)) return *std::move(zone);
  if (!ZoneRules::named("Europe/London"))
    throw PermanentFailure("the time zone " + quoted_excerpt(name) + " needs " + ZoneRules::directory() + "; install the package tzdata");
  throw PermanentFailure(quoted_excerpt(name) + " is not a time zone; write it as Europe/Zurich, UTC or +02:00");
}

/// Counted as if the time were in UTC.
std::optional<std::int64_t> local_seconds_of(int year, const WrittenTime& time) {
  const civil::CivilDate date{year, time.month.value_or(1), time.day};
  const int later_days = time.month ? 0 : time.day_of_year.value_or(1) - 1;
  if (!is_valid(date) || later_days < 0 || later_days >= (civil::is_leap_year(year) ? 366 : 365)) return std::nullopt;
  if (time.hour > (time.afternoon ? 12 : 23) || time.minute > 59 || time.second > 60) return std::nullopt;
  const int hour = time.afternoon ? time.hour % 12 + (*time.afternoon ? 12 : 0) : time.hour;
  const std::int64_t days = days_of(date) + later_days;
  return ((days * 24 + hour) * 60 + time.minute) * 60 + time.second;
}

/// Whether a number or a word goes on across this place.
bool is_within_word(std::string_view line, std::size_t at) {
  if (at == 0 || at >= line.size()) return false;
  return (ascii::is_digit(line[at - 1]) && ascii::is_digit(line[at])) || (ascii::is_letter(line[at - 1]) && ascii::is_letter(line[at]));
}

}  // namespace

TimeRules::TimeRules(std::string_view format, std::string_view zone, int year) : format_(format), year_(year) {
  if (year < 0 || year > 9999) throw PermanentFailure("the default year for times without a year cannot be " + std::to_string(year));
  if (!format.empty()) pattern_.emplace(format);
  if (!zone.empty()) zone_ = zone_of_option(zone);
}

std::optional<TimeScan> TimeRules::scan(std::string_view text) const { return pattern_ ? pattern_->scan(text) : scan_common_time(text); }

std::optional<ReadTime> TimeRules::read(std::string_view text) const {
  if (!pattern_ && text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);  // as in a web server's log
  const auto scanned = scan(text);
  // The year is guessed only for those who have said that their times have none.
  if (!scanned || !scanned->rest.empty() || (!pattern_ && !scanned->time.year)) return std::nullopt;
  return resolve(scanned->time);
}

std::optional<ReadTime> TimeRules::find(std::string_view line) const {
  for (std::size_t at = 0; at < line.size(); ++at) {
    auto scanned = is_within_word(line, at) ? std::nullopt : scan(line.substr(at));
    if (!scanned) continue;
    if (const std::size_t end = line.size() - scanned->rest.size(); is_within_word(line, end) && ascii::is_digit(line[end])) continue;
    if (const auto time = resolve(scanned->time)) return time;
    if (pattern_) continue;
    scanned->time.abbreviation = scanned->time.region = {};  // it was a word such as INFO
    if (const auto time = resolve(scanned->time)) return time;
  }
  return std::nullopt;
}

std::optional<ReadTime> TimeRules::resolve(const WrittenTime& time) const {
  namespace chrono = std::chrono;
  constexpr int kYearsToLeapDay = 8;  // at the most
  if (time.since_1970) {
    const Instant instant{*time.since_1970, time.nanoseconds};
    return can_write(instant) ? std::optional(ReadTime{instant}) : std::nullopt;
  }
  if (time.year || year_ != 0) return resolve_in(time.year.value_or(year_), time);
  if (!time.month && !time.day_of_year) return resolve_in(1970, time);
  const auto latest = chrono::floor<chrono::days>(chrono::system_clock::now()) + chrono::days(7);
  const int last_year = civil::date_of(latest.time_since_epoch().count()).year;
  for (int year = last_year; year >= last_year - kYearsToLeapDay; --year) {
    const auto found = resolve_in(year, time);
    if (found && chrono::sys_seconds(chrono::seconds(found->instant.seconds)) <= latest) return found;
  }
  return std::nullopt;
}

std::optional<ReadTime> TimeRules::resolve_in(int year, const WrittenTime& time) const {
  const auto local = local_seconds_of(year, time);
  if (!local) return std::nullopt;
  if (time.offset_seconds || !time.abbreviation.empty()) {
    const auto offset = time.offset_seconds ? time.offset_seconds : offset_of(time.abbreviation, *local);
    return offset ? std::optional(ReadTime{{*local - *offset, time.nanoseconds}}) : std::nullopt;
  }
  const std::optional<ZoneRules> named = time.region.empty() ? std::nullopt : ZoneRules::named(time.region);
  if (!time.region.empty() && !named) return std::nullopt;
  const std::optional<ZoneRules>& zone = named ? named : zone_;
  const auto [before, after] = zone ? zone->at_local(*local) : ZoneRules::LocalOffsets{};
  const ClockChange change = before == after ? ClockChange::None : before < after ? ClockChange::Skipped : ClockChange::Repeated;
  return ReadTime{{*local - before, time.nanoseconds}, change};
}

std::optional<int> TimeRules::offset_of(std::string_view abbreviation, std::int64_t local_seconds) const {
  if (zone_) {
    const auto [before, after] = zone_->at_local(local_seconds);
    for (const int offset : {before, after}) {
      if (const ZoneRules::Offset then = zone_->at(local_seconds - offset); then.abbreviation == abbreviation) return then.seconds;
    }
  }
  for (const auto& [name, hours] : kAbbreviations) {
    if (name == abbreviation) return hours * 3600;
  }
  return std::nullopt;
}

bool TimeRules::can_write(Instant instant) { return instant.seconds >= kFirstWrittenSecond && instant.seconds <= kLastWrittenSecond; }

void TimeRules::append(std::string& out, Instant instant, int fraction_digits) const {
  if (!can_write(instant)) return detail::append_number(out, instant.event_time().ms);
  constexpr ZoneRules::Offset kUtc{0, "UTC"};
  ZonedTime time{instant.seconds, instant.nanoseconds, fraction_digits, zone_ ? zone_->at(instant.seconds) : kUtc};
  // ISO 8601 cannot write the seconds that offsets had before there were zones.
  if (!can_write({instant.seconds + time.offset.seconds}) || (!pattern_ && time.offset.seconds % 60 != 0)) time.offset = kUtc;
  if (pattern_) return pattern_->append(out, time);
  static const TimePattern whole("%FT%T");
  static const TimePattern fraction(".%f");
  static const TimePattern offset("%:z");
  whole.append(out, time);
  if (instant.nanoseconds != 0) fraction.append(out, time);
  if (time.offset.seconds == 0) out += 'Z';
  else offset.append(out, time);
}

}  // namespace weir
