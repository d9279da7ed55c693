// The pieces from which trees are written as SQL again; `text_of` in syntax.hpp and statement.hpp is made of them.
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
/// In backticks only where it must be.
std::string text_of(const Name& name);
std::string text_of(const Option& option);
std::string text_of(const SortKey& key);
std::string text_of(const Item& item);
std::string text_of(const From& from);
std::string text_of(const Column& column);
/// With a blank before it, or empty.
std::string text_of(const std::vector<Hint>& hints);

/// With commas between them.
template <class Part>
std::string list_of(const std::vector<Part>& parts) {
  std::string list;
  for (const Part& part : parts) list += (&part == parts.data() ? "" : ", ") + text_of(part);
  return list;
}

/// Nothing for no parts.
template <class Part>
std::string clause_of(std::string_view before, const std::vector<Part>& parts, std::string_view behind = "") {
  return parts.empty() ? "" : std::string(before) + list_of(parts) + std::string(behind);
}

}  // namespace weir::sql::syntax
