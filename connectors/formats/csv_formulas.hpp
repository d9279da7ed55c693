// Decides which strings CsvFormulas::Escape prefixes with an apostrophe.
#pragma once

#include <string_view>

namespace weir {

/// True for strings that a spreadsheet would evaluate (OWASP's list), even after leading spaces. Also true for strings that look escaped
/// already, so that every string reads back unchanged.
inline bool is_formula(std::string_view text) {
  const std::size_t first = text.find_first_not_of("' ");
  return first != std::string_view::npos && std::string_view("=+-@\t\r").find(text[first]) != std::string_view::npos;
}

}  // namespace weir
