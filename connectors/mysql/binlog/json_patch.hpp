// With binlog_row_value_options = PARTIAL_JSON, MySQL logs the differences of a JSON value instead of the new value.
//
//   differences := (operation(1) length path (length document)?)*      0 replaces, 1 inserts, 2 removes; see binary_json.hpp
//   path        := "$" ("." name | "." quoted name | "[" (number | "last" | "last-" number) "]")*
#pragma once

#include <string>
#include <string_view>

namespace weir::mysql::binlog {

/// Both the text and the result are as append_binary_json() prints them.
std::string patched_json(std::string text, std::string_view differences);

}  // namespace weir::mysql::binlog
