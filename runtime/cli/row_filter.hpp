// The conditions of `weir tap --where`. A value.
//
//   condition := field ("." field)* "=" value
//
// Strings are compared literally; numbers, true, false and null by value. A row matches if it meets all conditions.
#pragma once

#include <string>
#include <utility>
#include <vector>

namespace weir::cli {

class RowFilter {
 public:
  /// Throws Misuse for a malformed condition.
  explicit RowFilter(const std::vector<std::string>& conditions);

  struct Verdict {
    bool fits = false;
    std::string missing_field = {};  // a field that a condition refers to and the row lacks
  };
  /// `row` is JSON.
  Verdict check(const std::string& row) const;

 private:
  std::vector<std::pair<std::string, std::string>> conditions_;  // field and value
};

}  // namespace weir::cli
