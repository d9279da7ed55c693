#include <weir/mysql/cascade_effects.hpp>

#include <algorithm>

#include <weir/encoding/ascii.hpp>
#include <weir/mysql/keeping_policy.hpp>

namespace weir::mysql::cdc {
namespace {

std::optional<databases::Suspicion> suspicion_of(const TableSchema& schema) {
  const auto is_text = [&](const std::string& name) { return schema.find(name) && schema.columns[*schema.find(name)].is_text(); };
  std::optional<databases::Suspicion> suspicion;
  for (const ForeignKey& key : schema.foreign_keys) {
    if (key.updates_rows() && std::ranges::any_of(schema.columns, &Column::is_generated)) return databases::Suspicion::AnyRow;
    if (key.cascades() && std::ranges::any_of(key.columns, is_text)) suspicion = databases::Suspicion::Orphans;
  }
  return suspicion;
}

/// Whether a cascade of that kind may change the columns in whose order the table is copied.
bool may_move_rows(const TableSchema& schema, const ScanProgress& progress, CascadeEffects::Change change) {
  using databases::ReferentialAction;
  const auto position = [&](const std::string& name) { return schema.follow(name); };
  return std::ranges::any_of(schema.foreign_keys, [&](const ForeignKey& key) {
    const bool updates =
        change == CascadeEffects::Change::Delete ? key.on_delete == ReferentialAction::SetNull : key.on_update != ReferentialAction::None;
    return updates && std::ranges::find_first_of(key.columns, progress.order_columns, {}, position, position) != key.columns.end();
  });
}

bool is_read(const TrackedTable* table) {
  return table != nullptr && table->is_known &&
         std::ranges::any_of(table->scans, [](const auto& scan) { return !scan.second.is_suspended(); });
}

}  // namespace

bool may_cascade(const std::set<std::string>& columns, const RowShape& shape, std::string_view before, std::string_view after) {
  return after.empty() || std::ranges::any_of(shape.columns, [&](const Column& column) {
           return databases::take_value(before) != databases::take_value(after) && columns.contains(ascii::lowercase(column.name));
         });
}

void CascadeEffects::find_effects() {
  if (std::exchange(version_, session_.version) == session_.version) return;
  effects_.clear();
  with_unknown_ancestors_.clear();
  for (const auto& [key, table] : session_.state.tables) {
    if (table.scans.empty() || table.schema.foreign_keys.empty()) continue;
    const Ancestors ancestors = session_.ancestors(table);
    const auto is_unread = [&](const auto& ancestor) { return !is_read(session_.find(ancestor.first)); };
    const bool has_unread_ancestor = std::ranges::any_of(ancestors, is_unread);
    std::optional<databases::Suspicion> suspicion;
    if (session_.options.mirror) suspicion = has_unread_ancestor ? databases::Suspicion::AnyRow : suspicion_of(table.schema);
    if (session_.options.mirror && !suspicion) continue;
    std::set<std::string> followers;
    for (const auto& [scan, progress] : table.scans) {
      if (KeepingPolicy(session_).follows_cascades(table, session_.scan(scan))) followers.insert(scan);
    }
    for (const auto& [parent, columns] : ancestors) effects_.emplace(parent, Effect{table.name, columns, suspicion, followers});
    if (has_unread_ancestor && !session_.options.mirror) with_unknown_ancestors_.push_back(table.name);
  }
}

bool CascadeEffects::has_effects(const TableName& parent) {
  find_effects();
  return effects_.contains(parent);
}

void CascadeEffects::on_change(const TableName& parent, const RowShape* shape, std::string_view before, std::string_view after) {
  for (auto [entry, end] = effects_.equal_range(parent); entry != end; ++entry) {
    const auto& [child, columns, suspicion, followers] = entry->second;
    if (shape != nullptr && !may_cascade(columns, *shape, before, after)) continue;
    if (suspicion) {
      session_.capture.mailbox->suspect(databases::table_id({}, child.table), *suspicion);
      continue;
    }
    for (const auto& [scan, progress] : session_.find(child)->scans) {
      if (!progress.has_rows()) continue;
      const Change change = after.empty() ? Change::Delete : Change::Update;
      if (progress.keeps_rows && progress.is_copying && may_move_rows(session_.find(child)->schema, progress, change))
        disturbed_copies_.emplace(child, scan);
      else if (scan != kParentScan && !followers.contains(scan)) KeepingPolicy(session_).on_missed_cascade(child, scan, parent);
    }
  }
}

/// An update cannot be ruled out without its rows, but in a mirror it is too common to verify a table for it.
void CascadeEffects::on_undecoded_change(const TableName& parent, Change change) {
  const auto [first, end] = effects_.equal_range(parent);
  const bool follows_updates = std::any_of(first, end, [](const auto& effect) { return !effect.second.columns.empty(); });
  if (change == Change::Delete || (follows_updates && !session_.options.mirror)) on_change(parent, nullptr, {}, {});
}

void CascadeEffects::on_any_deletion(const TableName& table) {
  find_effects();
  for (const TableName& child : with_unknown_ancestors_) {
    if (child == table || child.database != table.database) continue;
    for (const auto& [scan, progress] : session_.find(child)->scans) {
      if (scan != kParentScan && progress.has_rows()) KeepingPolicy(session_).on_missed_cascade(child, scan, table);
    }
  }
}

void CascadeEffects::restart_copies() {
  for (const auto& [table, scan] : std::exchange(disturbed_copies_, {}))
    KeepingPolicy(session_).copy_again(session_.edit(table), session_.scan(scan),
                                       "has received a cascade that may have changed its primary keys during its snapshot");
}

void CascadeEffects::suspect_all() {
  find_effects();
  for (const auto& [parent, effect] : effects_) {
    if (effect.suspicion) session_.capture.mailbox->suspect(databases::table_id({}, effect.child.table), *effect.suspicion);
  }
}

}  // namespace weir::mysql::cdc
