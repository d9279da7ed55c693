// The dialects of base/iso_time.hpp in which Flink reads dates and times. README.md compares them.
#pragma once

#include <weir/base/iso_time.hpp>

namespace weir::civil {

/// The table formats with 'timestamp-format.standard' = 'SQL'.
inline constexpr TimeDialect kSqlStandard{.years = TimeDialect::Years::Java,
                                          .missing_day = TimeDialect::MissingDay::Clamp,
                                          .needs_clock = true,
                                          .needs_seconds = true,
                                          .clock = TimeDialect::Clock::EndOfDay};
/// The same with 'ISO-8601'.
inline constexpr TimeDialect kIsoStandard{.years = TimeDialect::Years::Java, .separators = "Tt", .needs_clock = true};
/// The same with 'ANY', which is Weir's extension.
inline constexpr TimeDialect kAnyStandard{
    .years = TimeDialect::Years::Java, .separators = " Tt", .offset = TimeDialect::Offset::AfterClock};
/// CAST of a STRING to a TIMESTAMP.
inline constexpr TimeDialect kCastDialect{
    .least_digits = 1, .missing_day = TimeDialect::MissingDay::Clamp, .needs_seconds = true, .clock = TimeDialect::Clock::EndOfDay};
/// java.sql.Date and java.sql.Timestamp: the dates of CSV, and the fallback of TO_TIMESTAMP.
inline constexpr TimeDialect kJdbcDialect{.least_digits = 1,
                                          .missing_day = TimeDialect::MissingDay::RollOver,
                                          .needs_seconds = true,
                                          .clock = TimeDialect::Clock::Unbounded,
                                          .fraction = TimeDialect::Fraction::UpToNine};

}  // namespace weir::civil
