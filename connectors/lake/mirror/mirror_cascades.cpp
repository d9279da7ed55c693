#include <weir/lake/mirror_cascades.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>

namespace weir::lake {
namespace {

/// Empty if a column is missing, as it is between the definitions of two tables that one statement has changed.
std::vector<std::uint32_t> columns_named(const databases::TableDefinition& table, const std::vector<std::string>& names) {
  std::vector<std::uint32_t> columns;
  for (const std::string& name : names) {
    const auto found = std::ranges::find(table.columns, name, &databases::ColumnDefinition::name);
    if (found == table.columns.end()) return {};
    columns.push_back(static_cast<std::uint32_t>(found - table.columns.begin()));
  }
  return columns;
}

std::vector<MirrorChange> consequences(const databases::UnloggedCascade& key, const std::vector<std::uint32_t>& referenced,
                                       const std::vector<MirrorChange>& changes, TableChanges& child) {
  using enum databases::ReferentialAction;
  const std::vector<std::uint32_t> columns = columns_named(child.source(), key.columns);
  if (columns.empty() || referenced.empty()) return {};
  const auto action_of = [&](const MirrorChange& change) { return change.after.exists() ? key.on_update : key.on_delete; };
  std::map<std::string, const MirrorChange*> causes;
  std::set<std::string> wanted;
  for (const MirrorChange& change : changes) {
    const std::string values = change.before.packed(referenced);
    const bool has_null = std::ranges::any_of(referenced, [&](std::uint32_t column) { return change.before.values[column].index() == 0; });
    const bool is_unchanged = change.after.exists() && change.after.packed(referenced) == values;
    if (action_of(change) == None || has_null || is_unchanged || child.table().has(change.position)) continue;
    causes.emplace(values, &change);
    wanted.insert(values);
  }
  std::vector<MirrorChange> results;
  if (wanted.empty()) return results;
  for (const MirrorRow& row : child.rows_with(columns, wanted)) {
    const MirrorChange& cause = *causes.at(row.packed(columns));
    MirrorRow after = action_of(cause) == Cascade && !cause.after.exists() ? MirrorRow() : row;
    for (std::size_t i = 0; after.exists() && i < columns.size(); ++i)
      after.values[columns[i]] = action_of(cause) == Cascade ? cause.after.values[referenced[i]] : Scalar();
    results.push_back({cause.position, row, std::move(after)});
  }
  return results;
}

}  // namespace

MirrorCascades::MirrorCascades(MirrorNamespace& target, TableFolder& folder, const std::string& sink)
    : target_(target), folder_(folder), journal_("_cascades-" + std::to_string(hash_bytes(sink))) {
  const auto journal = folder_.read(journal_);
  if (!journal) return;
  for (std::string_view rest = *journal; !rest.empty();) {
    const std::string name(databases::take_value(rest).text);
    const databases::SchemaVersion version = databases::take_number(rest);
    const std::string_view changes = databases::take_value(rest).text;
    const auto& source = target_.table(name).source();
    if (source && source->version == version && !target_.is_held(*source)) target_.changes(name).recover(changes);
  }
  folder_.remove(journal_);
}

void MirrorCascades::add(TableChanges& table, MirrorChange change, ForeignKeys keys) {
  const bool is_deletion = !change.after.exists();
  if (parent_ != &table || !is_deletion) propagate_deferred();
  table.add(change);
  if (keys == ForeignKeys::Disabled || !change.before.exists() || target_.children_of(table.source()).empty()) return;
  parent_ = &table;
  deferred_.push_back(std::move(change));
  if (!is_deletion) propagate_deferred();
}

void MirrorCascades::propagate_deferred() {
  if (parent_ != nullptr) propagate(*std::exchange(parent_, nullptr), std::exchange(deferred_, {}));
}

/// The recursion ends, also in a cycle, because changed rows no longer match their old values.
void MirrorCascades::propagate(const TableChanges& parent, const std::vector<MirrorChange>& changes) {
  if (changes.empty()) return;
  for (const std::string& name : target_.children_of(parent.source())) {
    TableChanges& child = target_.changes(name);
    for (const databases::UnloggedCascade& key : child.source().cascades) {
      if (key.parent != parent.source().id()) continue;
      const std::vector<MirrorChange> results = consequences(key, columns_named(parent.source(), key.parent_columns), changes, child);
      for (const MirrorChange& result : results) child.add(result);
      if (!results.empty()) linked_.insert({parent.table().name(), name});
      propagate(child, results);
    }
  }
}

void MirrorCascades::commit() {
  propagate_deferred();
  std::string journal;
  for (const std::string& name : std::exchange(linked_, {})) {
    databases::pack_text(journal, name);
    databases::pack_number(journal, target_.table(name).source()->version);
    databases::pack_text(journal, target_.changes(name).packed());
  }
  if (!journal.empty()) folder_.replace(journal_, journal);
  for (const std::string& name : target_.changed_tables()) target_.changes(name).commit();
  if (!journal.empty()) folder_.remove(journal_);
}

}  // namespace weir::lake
