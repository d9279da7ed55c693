// Which texts CsvFormulas::Escape writes behind an apostrophe.
#pragma once

#include <string_view>

namespace weir {

/// Those that a spreadsheet would compute, by OWASP's list, also behind blanks, which some remove. And those that look as if they were
/// escaped already, so that every text is read as it was written.
inline bool is_formula(std::string_view text) {
  const std::size_t first = text.find_first_not_of("' ");
  return first != std::string_view::npos && std::string_view("=+-@\t\r").find(text[first]) != std::string_view::npos;
}

}  // namespace weir
