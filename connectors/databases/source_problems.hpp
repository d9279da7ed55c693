// The report of the check before a database is first read, which lists all its problems at once. Pure.
#pragma once

#include <string>
#include <vector>

#include <weir/base/text.hpp>

namespace weir::databases {

/// Replaces the problems of all but the first tables by their number.
inline void limit_table_problems(std::vector<std::string>& problems) {
  constexpr std::size_t kMostTables = 50;
  if (problems.size() <= kMostTables) return;
  const std::size_t more = problems.size() - kMostTables;
  problems.resize(kMostTables);
  problems.push_back(std::to_string(more) + " more tables cannot be captured");
}

inline std::string text_of_problems(std::vector<std::string> problems) {
  if (problems.size() == 1) return problems.front();
  for (std::size_t index = 0; index < problems.size(); ++index) problems[index].insert(0, "(" + std::to_string(index + 1) + ") ");
  return "the database cannot be captured for " + std::to_string(problems.size()) + " reasons: " + joined(problems, "; ");
}

}  // namespace weir::databases
