// The messages that the sources of whole databases share. The check before a database is first read lists all its problems at once. Pure.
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

/// The target knows nothing of a table that is skipped or cannot be read, so it cannot rename its copy.
inline std::string unfollowed_rename_warning(const std::string& from, const std::string& to) {
  return "table '" + from + "' was renamed to '" + to + "' while the mirror did not follow it; any copy in the target keeps the old name";
}

/// For the same reason, it cannot drop its copy.
inline std::string unfollowed_drop_warning(const std::string& table) {
  return "table '" + table + "' was dropped while the mirror did not follow it; any copy stays in the target until you drop it";
}

}  // namespace weir::databases
