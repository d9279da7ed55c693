#include <weir/state/state_outline.hpp>

#include <algorithm>

#include <weir/record/schema.hpp>

namespace weir {
namespace {

/// Adds the fields that `mine` has at any depth and `theirs` lacks.
void add_fields_only_in(const Schema& mine, const Schema& theirs, std::vector<std::string>& found) {
  if (mine.kind == Kind::Optional) return add_fields_only_in(mine.fields.front().second, theirs, found);
  if (theirs.kind == Kind::Optional) return add_fields_only_in(mine, theirs.fields.front().second, found);
  if (mine.kind != theirs.kind) return;
  for (std::size_t i = 0; i < mine.fields.size(); ++i) {
    const auto& [name, field] = mine.fields[i];
    if (mine.kind != Kind::Record) {
      if (i < theirs.fields.size()) add_fields_only_in(field, theirs.fields[i].second, found);
      continue;
    }
    const auto same = std::ranges::find(theirs.fields, name, &std::pair<std::string, Schema>::first);
    const std::string title = mine.name.empty() ? name : mine.name + "." + name;
    if (same != theirs.fields.end()) add_fields_only_in(field, same->second, found);
    else if (std::ranges::find(found, title) == found.end()) found.push_back(title);
  }
}

}  // namespace

FieldChanges changed_fields(const std::string& before, const std::string& now) {
  FieldChanges changes;
  if (before == now) return changes;
  const auto old_schema = parse_schema(before);
  const auto new_schema = parse_schema(now);
  if (!old_schema || !new_schema) return changes;
  add_fields_only_in(*old_schema, *new_schema, changes.dropped);
  add_fields_only_in(*new_schema, *old_schema, changes.added);
  return changes;
}

}  // namespace weir
