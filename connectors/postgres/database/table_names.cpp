#include <weir/postgres/table_names.hpp>

#include <algorithm>

#include <weir/connectors/source_problems.hpp>
#include <weir/connectors/target_dialect.hpp>

namespace weir::postgres {
namespace {

/// Followed by its OID, the temporary name of a table that exchanges its name with another.
constexpr const char* kSwapPrefix = "weir_swap_";

}  // namespace

bool is_generated_name(const std::string& name, std::uint32_t table) {
  return name.starts_with(kSwapPrefix) || name.ends_with(databases::hashed_name("", std::to_string(table)));
}

/// A table is renamed once its new name is free.
void TableNames::follow_catalog(const SourceTables& tables) {
  for (std::size_t index = session_.progress().size(); index-- > kFirstTable;) {
    if (!tables.contains(progress(index).table)) drop(index);
  }
  const auto wanted = [&](std::size_t index) { return Name::of(tables.at(progress(index).table)->definition); };
  std::map<Name, std::size_t> pending = current_names();
  std::erase_if(pending, [&](const auto& table) { return table.first == wanted(table.second); });
  while (!pending.empty()) {
    const auto next = std::ranges::find_if(pending, [&](const auto& table) { return !pending.contains(wanted(table.second)); });
    if (next != pending.end()) {
      rename(next->second, wanted(next->second));
      pending.erase(next);
      continue;
    }
    const std::size_t index = pending.extract(pending.begin()).mapped();
    rename(index, temporary_name(index));
    pending[temporary_name(index)] = index;
  }
}

void TableNames::follow_log(std::size_t index, const Name& logged, const SourceTables& later) {
  const std::map<Name, std::size_t> names = current_names();
  const auto taken = names.find(logged);
  if (taken == names.end()) return rename(index, logged);
  const std::size_t other = taken->second;
  const auto kept = later.find(progress(other).table);
  const Name wanted = kept != later.end() ? Name::of(kept->second->definition) : displaced_name(other);
  rename(other, names.contains(wanted) ? temporary_name(other) : wanted);
  rename(index, logged);
}

void TableNames::drop(std::size_t index) {
  if (progress(index).is_suspended())
    hand_on_({{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution, databases::unfollowed_drop_warning(progress(index).name)}}});
  Captured removed{{index, CaptureStep::Removed{}}};
  if (!progress(index).definition.empty()) removed.change = DatabaseChange{DatabaseAction::Drop, definition(index).id()};
  hand_on_(std::move(removed));
}

std::map<TableNames::Name, std::size_t> TableNames::current_names() const {
  std::map<Name, std::size_t> names;
  for (std::size_t index = kFirstTable; index < session_.progress().size(); ++index) {
    if (!progress(index).definition.empty()) names[Name::of(definition(index))] = index;
  }
  return names;
}

TableNames::Name TableNames::temporary_name(std::size_t index) const {
  return {definition(index).schema, kSwapPrefix + std::to_string(progress(index).table)};
}

TableNames::Name TableNames::displaced_name(std::size_t index) const {
  const databases::TableDefinition table = definition(index);
  return {table.schema, databases::hashed_name(table.name + "_old", std::to_string(progress(index).table))};
}

void TableNames::rename(std::size_t index, const Name& name) {
  databases::TableDefinition renamed = definition(index);
  const std::string old_id = renamed.id();
  renamed.schema = name.schema;
  renamed.name = name.name;
  const std::string packed = databases::pack_definition(renamed);
  hand_on_({.step = {index, CaptureStep::Defined{packed}},
            .change = DatabaseChange{.action = DatabaseAction::Rename, .table = old_id, .after = packed}});
}

}  // namespace weir::postgres
