// A format of times with directives as strftime has them; time_format.hpp lists them. A value; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/connectors/time_scan.hpp>
#include <weir/encoding/zone_rules.hpp>

namespace weir {

/// A time to be written, in the years 0 to 9999.
struct ZonedTime {
  std::int64_t seconds = 0;  // since 1970
  std::uint32_t nanoseconds = 0;
  int fraction_digits = 0;  // of %f
  ZoneRules::Offset offset = {};
};

class TimePattern {
 public:
  /// Throws PermanentFailure on an unknown directive, and on a format without any.
  explicit TimePattern(std::string_view format);

  /// The time that a text begins with, and what is left of the text.
  std::optional<TimeScan> scan(std::string_view text) const;
  /// As in %Y-%M-%d or %F %H:%m. Such a format reads no time, since nearly all would be wrong.
  bool confuses_month_and_minute() const { return confuses_month_and_minute_; }
  void append(std::string& out, const ZonedTime& time) const;

 private:
  struct Item {
    char directive = 0;  // 0: the flag stands for itself
    char flag = 0;       // between the percent sign and the directive
  };

  bool scan_item(std::size_t index, TimeScan& scan) const;
  bool is_number(std::size_t index) const;

  std::vector<Item> items_;
  bool has_fraction_ = false;
  bool confuses_month_and_minute_ = false;
};

}  // namespace weir
