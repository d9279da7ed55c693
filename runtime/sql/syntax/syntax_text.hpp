// Building blocks for formatting syntax trees as SQL. `text_of` in syntax.hpp and statement.hpp uses them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <weir/sql/statement.hpp>

namespace weir::sql::syntax {

/// In single quotes.
std::string quoted_text(std::string_view text);
/// In backticks.
std::string quoted_name(std::string_view name);
/// Quotes the name in backticks only if necessary.
std::string text_of(const Name& name);
std::string text_of(const Option& option);
std::string text_of(const SortKey& key);
std::string text_of(const Item& item);
std::string text_of(const From& from);
std::string text_of(const Column& column);
/// The result begins with a space, or is empty.
std::string text_of(const std::vector<Hint>& hints);

/// Joins the parts with commas.
template <class Part>
std::string list_of(const std::vector<Part>& parts) {
  std::string list;
  for (const Part& part : parts) list += (&part == parts.data() ? "" : ", ") + text_of(part);
  return list;
}

/// Returns an empty string if there are no parts.
template <class Part>
std::string clause_of(std::string_view before, const std::vector<Part>& parts, std::string_view after = "") {
  return parts.empty() ? "" : std::string(before) + list_of(parts) + std::string(after);
}

}  // namespace weir::sql::syntax
