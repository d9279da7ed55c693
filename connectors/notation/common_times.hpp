// The time formats that are unambiguous and are therefore recognized without an option. Numeric dates that do not begin with the year are
// excluded: 04/05/2024 may be in April or in May.
//
//   time  := date (("T" | " " | ":") clock)? zone? | weekday? month day clock zone? year?
//   date  := 2024-04-17 | 2024/04/17 | weekday? (17 Apr 2024 | 17/Apr/2024 | 17-Apr-2024 | Apr 17, 2024)
//   clock := 9:30 (":" 00 fraction?)? (AM | PM)?
//   zone  := (Z | +02:00 | +0200 | GMT+0200 | CEST | Europe/Zurich) (" CEST" | " (comment)")? | zone? "[Europe/Zurich]"
//
// and 20240417T093000 with fraction and zone. That covers ISO 8601, Apache and nginx, mail and HTTP, syslog, date(1), Java, JavaScript
// and Go.
#pragma once

#include <optional>
#include <string_view>

#include <weir/connectors/time_scan.hpp>

namespace weir {

/// The time that a text begins with, and what is left of the text.
std::optional<TimeScan> scan_common_time(std::string_view text);

}  // namespace weir
