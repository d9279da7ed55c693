// Parses timestamps with a DatePattern, like the Java class of its dialect. DateTimeFormatter requires the whole text to match, with the
// pattern's widths and with fields in range. SimpleDateFormat accepts any widths, ignores trailing text, and rolls month 13 over to
// January. Fields that the pattern lacks default to 1970-01-01 00:00. A thread-safe value.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include <weir/rows/date_pattern.hpp>

namespace weir::rows {

struct ParsedDate {
  TimestampValue local;
  std::optional<std::int64_t> offset_ms;  // if the text has a zone
};

class DateParser {
 public:
  /// Throws ValueError as DatePattern does, and for letters that Weir can only write.
  DateParser(std::string_view pattern, DatePattern::Dialect dialect);

  /// Throws ValueError for the name of a zone that Weir does not know.
  /// An abbreviation that the zone `home` uses refers to that zone: in Shanghai, CST is not Chicago's time.
  std::optional<ParsedDate> parse(std::string_view text, const TimeZone* home = nullptr) const;

 private:
  class Reading;

  /// How many digits a part consumes, and how many it leaves for the parts that directly follow it.
  struct Width {
    std::size_t least = 0;  // 0 if the part is not numeric
    std::size_t most = 0;
    std::size_t reserved = 0;
  };
  Width width_of(std::size_t index) const;

  DatePattern pattern_;
  std::vector<Width> widths_;
};

/// As java.sql.Timestamp.valueOf and java.sql.Date.valueOf, which TO_TIMESTAMP tries where its pattern does not fit.
std::optional<TimestampValue> parse_as_jdbc(std::string_view text);

}  // namespace weir::rows
