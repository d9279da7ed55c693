// An aggregate whose argument was edited can continue from its stored value if it still aggregates the same columns, as when SUM(a / b)
// becomes SUM(a / NULLIF(b, 0)). SUM(a) never continues as SUM(b).
#pragma once

#include <algorithm>
#include <set>
#include <string_view>

namespace weir::rows {

/// Takes two values of AggregateCall::identity, in which columns are written as TABLE.COLUMN.
inline bool is_edit_of_aggregate(std::string_view stored, std::string_view edited) {
  const auto words_of = [](std::string_view text) {
    std::set<std::string_view> words{text.substr(0, text.find('('))};
    while (!text.empty()) {
      const std::string_view word = text.substr(0, text.find_first_of(" (),-"));
      const bool is_column = word.find('.') != std::string_view::npos && word.find_first_of("'0123456789") != 0;
      if (is_column || word == "DISTINCT" || word == "FILTER") words.insert(word);
      text.remove_prefix(std::min(word.size() + 1, text.size()));
    }
    return words;
  };
  const auto words = words_of(stored);
  return words.size() > 1 && !words.contains("FILTER") && !words.contains("DISTINCT") && words == words_of(edited);
}

}  // namespace weir::rows
