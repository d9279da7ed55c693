// The text forms of arrays, bytes, intervals and dates, as PostgreSQL writes them with the settings of connection.cpp.
//
//   array    := (bounds+ "=")? list            bounds := "[" integer ":" integer "]"
//   list     := "{" (item ("," item)*)? "}"    item   := list | "NULL" | word | '"' (byte | "\" byte)* '"'
//   bytes    := "\x" (hex hex)*
//   interval := (integer " day" "s"? " "?)? (sign? hours ":" minutes ":" seconds ("." digit+)?)?
//   moment   := "-"? "infinity" | year "-" month "-" day (" " time zone?)? " BC"?
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/record/calendar.hpp>

namespace weir::postgres {

/// Whether a text begins as an array does, and not as a list of JSON.
bool looks_like_array(std::string_view text);
/// The items of the outermost dimension; an empty one is NULL, and a further dimension is the text of its list. Empty: it is not an array.
std::optional<std::vector<std::optional<std::string>>> array_items(std::string_view text);
/// Appends a text as an item of an array.
void append_array_item(std::string& out, std::string_view text);

std::optional<std::string> bytes_in(std::string_view text);
std::string bytea_text(std::string_view bytes);

/// To the millisecond. Empty also for months and years, which have no fixed length.
std::optional<Duration> interval_in(std::string_view text);
std::string interval_text(Duration duration);

/// The infinities are the ends of time, and the least and the greatest Date.
std::optional<Timestamp> timestamp_in(std::string_view text);
std::string timestamp_text(Timestamp time);
/// Also of a timestamp at midnight.
std::optional<Date> date_in(std::string_view text);
std::string date_text(Date date);
/// Also of a time with a zone, if that is UTC.
std::optional<TimeOfDay> time_of_day_in(std::string_view text);

}  // namespace weir::postgres
