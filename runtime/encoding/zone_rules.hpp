// The offsets from UTC that a region has had, as the system's zoneinfo tells them. cctz reads and searches the files, and keeps each for
// the life of the process. A value; any thread.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace weir {

class ZoneRules {
 public:
  /// Looks up a zone of the IANA database. The name may be untrusted: no file outside of zoneinfo is opened.
  static std::optional<ZoneRules> named(std::string_view name);
  static ZoneRules fixed(int offset_seconds);
  /// Returns the zoneinfo directory.
  static std::string directory();

  struct Offset {
    int seconds = 0;  // east of UTC
    std::string_view abbreviation = {};
  };
  Offset at(std::int64_t seconds_since_1970) const;

  /// The offsets, in seconds, before and after the change of clocks that skips or repeats a local time; otherwise they are equal.
  struct LocalOffsets {
    int before = 0;
    int after = 0;
  };
  /// The local time counts seconds as if it were in UTC.
  LocalOffsets at_local(std::int64_t local_seconds) const;

 private:
  struct Zone;
  explicit ZoneRules(std::shared_ptr<const Zone> zone) : zone_(std::move(zone)) {}

  std::shared_ptr<const Zone> zone_;  // shared with copies of this object
};

}  // namespace weir
