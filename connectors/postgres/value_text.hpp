// The text forms of arrays, bytes and intervals, as PostgreSQL writes them with the settings of connection.cpp.
//
//   array    := (bounds+ "=")? list            bounds := "[" integer ":" integer "]"
//   list     := "{" (item ("," item)*)? "}"    item   := list | "NULL" | word | '"' (byte | "\" byte)* '"'
//   bytes    := "\x" (hex hex)*
//   interval := (integer " day" "s"? " "?)? (sign? hours ":" minutes ":" seconds ("." digit+)?)?
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/time.hpp>

namespace weir::postgres {

/// Whether a text begins as an array does, and not as a list of JSON.
bool looks_like_array(std::string_view text);
/// The items of the outermost dimension; an empty one is NULL, and a further dimension is the text of its list. Empty: it is no array.
std::optional<std::vector<std::optional<std::string>>> array_items(std::string_view text);
/// Appends a text as an item of an array.
void append_array_item(std::string& out, std::string_view text);

std::optional<std::string> bytes_in(std::string_view text);
std::string bytea_text(std::string_view bytes);

/// To the millisecond. Empty also for months and years, which have no fixed length.
std::optional<Duration> interval_in(std::string_view text);
std::string interval_text(Duration duration);

}  // namespace weir::postgres
