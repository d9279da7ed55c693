// Reads times by a DatePattern, as the Java class of its dialect does. DateTimeFormatter wants the whole text, in the pattern's widths
// and with fields in their ranges. SimpleDateFormat takes any widths, ignores the rest of the text, and lets month 13 be next January.
// What a pattern does not have is that of 1970-01-01 00:00. A value; any thread.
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
  /// Letters that the zone `home` uses mean that zone: in Shanghai CST is not Chicago's time.
  std::optional<ParsedDate> parse(std::string_view text, const TimeZone* home = nullptr) const;

 private:
  class Reading;

  /// How many digits a part takes, and how many it leaves for the parts right behind it.
  struct Width {
    std::size_t least = 0;  // 0: it is no number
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
