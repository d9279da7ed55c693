// A TIMESTAMP_LTZ is an instant, but it is shown, cut into days and compared with a TIMESTAMP as the clocks of a zone read it. Instants
// are milliseconds since 1970-01-01T00:00Z; local times are milliseconds since the zone's clocks read 1970-01-01 00:00.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/encoding/zone_rules.hpp>

namespace weir::rows {

/// The history of a zone's UTC offsets, from the system's zoneinfo. A thread-safe value that is cheap to copy. Each call searches the
/// rules, so ZoneClock is faster for many nearby times.
class TimeZone {
 public:
  /// UTC.
  TimeZone() = default;

  /// The zone that java.time.ZoneId knows by this name: 'Europe/Berlin', 'UTC', 'Z', '+08:00', 'GMT+08:00', 'UTC-3'.
  static std::optional<TimeZone> named(std::string_view name);

  /// Resolves a name as java.util.TimeZone does: it also accepts 'PST' and 'GMT+8:00', and treats unknown names as UTC.
  static TimeZone named_or_utc(std::string_view name);

  static TimeZone fixed(std::int32_t offset_seconds);

  /// As Java writes it: 'GMT+8' is 'GMT+08:00'.
  const std::string& name() const { return name_; }

  /// Whether the offset never changes.
  bool is_fixed() const { return !rules_; }
  bool is_utc() const { return is_fixed() && fixed_ms_ == 0; }

  /// How far the clocks are ahead of UTC at an instant.
  std::int64_t offset_ms(std::int64_t instant_ms) const;

  /// Such as CEST.
  std::string abbreviation(std::int64_t instant_ms) const;

  std::int64_t to_local(std::int64_t instant_ms) const;

  /// As LocalDateTime.atZone: a local time in a gap moves forward by the length of the gap, and an ambiguous one gets the earlier instant.
  std::int64_t to_instant(std::int64_t local_ms) const;

  /// As java.util.Calendar: the same, but an ambiguous local time gets the later instant.
  std::int64_t to_later_instant(std::int64_t local_ms) const;

  friend bool operator==(const TimeZone& a, const TimeZone& b) { return a.name_ == b.name_; }

 private:
  static std::optional<TimeZone> of_region(std::string_view name);

  std::string name_ = "UTC";
  std::optional<ZoneRules> rules_;  // empty: the offset is fixed
  std::int64_t fixed_ms_ = 0;
};

/// Converts like its TimeZone, and caches the offset of the most recently used day. Not thread-safe.
class ZoneClock {
 public:
  explicit ZoneClock(TimeZone zone = {});

  const TimeZone& zone() const { return zone_; }

  std::int64_t to_local(std::int64_t instant_ms) {
    if (instant_ms < instants_.first || instant_ms > instants_.last) [[unlikely]]
      learn_instants(instant_ms);
    return wrapping_sum(instant_ms, instants_.offset_ms);
  }

  std::int64_t to_instant(std::int64_t local_ms) {
    if (local_ms < locals_.first || local_ms > locals_.last) [[unlikely]]
      learn_locals(local_ms);
    return wrapping_sum(local_ms, -locals_.offset_ms);
  }

 private:
  /// A range of times with the same offset.
  struct OffsetRange {
    std::int64_t first = 0;
    std::int64_t last = -1;
    std::int64_t offset_ms = 0;
  };

  static std::int64_t wrapping_sum(std::int64_t a, std::int64_t b) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
  }
  void learn_instants(std::int64_t instant_ms);
  void learn_locals(std::int64_t local_ms);

  TimeZone zone_;
  OffsetRange instants_;
  OffsetRange locals_;
};

}  // namespace weir::rows
