#include <weir/postgres/database_tables.hpp>

#include <algorithm>

#include <weir/connectors/source_problems.hpp>

namespace weir::postgres {
namespace {

/// Compares two packed definitions, except for the table's name.
bool has_same_columns(const std::string& one, const std::string& other) {
  if (one == other || one.empty() || other.empty()) return one == other;
  const databases::TableDefinition named = databases::unpack_definition(other);
  databases::TableDefinition renamed = databases::unpack_definition(one);
  renamed.schema = named.schema;
  renamed.name = named.name;
  return databases::pack_definition(renamed) == other;
}

}  // namespace

std::string table_name_of(const CaptureProgress& table) {
  return table.definition.empty() ? table.name : databases::unpack_definition(table.definition).id();
}

EmittedTables DatabaseTables::emitted() const {
  EmittedTables tables;
  for (const CaptureProgress& table : progress()) tables[table.table] = {table.definition, table.begun()};
  return tables;
}

void DatabaseTables::follow(const Connect& server, const CatalogState& state, const EmittedTables& before) {
  std::set<std::uint32_t> redefined;
  std::set<std::uint32_t> running;  // the tables that need nothing but their schema changes
  for (const CaptureProgress& table : progress()) {
    const auto old = before.find(table.table);
    const bool is_same =
        old != before.end() && has_same_columns(old->second.definition, table.definition) && (table.begun() || !old->second.is_begun);
    if (!table.definition.empty() && !is_same) redefined.insert(table.table);
  }
  names_.follow_catalog(state.tables);
  schema_.follow_catalog(server, state.tables, redefined);
  for (const CaptureProgress& table : progress()) {
    if (table.begun() && !state.faults.contains(table.table)) running.insert(table.table);
  }
  for (const auto& [number, table] : state.tables) {
    if (running.contains(number)) continue;
    const std::size_t index = admit(state, *table);
    const auto refused = refused_until_.find(number);
    const bool is_refused = refused != refused_until_.end() && std::chrono::steady_clock::now() < refused->second;
    if (table->is_ready() && !state.faults.contains(number) && !progress()[index].is_skipped && !is_refused && !redefined.contains(number))
      begin_copy(index, *table, progress().front().place.lsn);
  }
}

std::size_t DatabaseTables::admit(const CatalogState& state, const SourceTable& table) {
  const std::uint32_t number = table.shape.number;
  const std::string name = table.definition.id();
  const auto index = static_cast<std::size_t>(std::ranges::find(progress(), number, &CaptureProgress::table) - progress().begin());
  if (index == progress().size()) {
    auto added = std::make_shared<CaptureProgress>();
    added->table = number;
    added->name = name;
    added->is_empty = true;
    hand_on_({{index, CaptureStep::Added{std::move(added)}}});
  }
  const CaptureProgress& known = progress()[index];
  const auto fault = state.faults.find(number);
  const bool is_renamed = known.is_suspended() && known.name != name;
  if (is_renamed)
    hand_on_({{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution, databases::unfollowed_rename_warning(known.name, name)}}});
  const std::string reason = known.is_skipped ? "" : fault != state.faults.end() ? fault->second : known.fault;
  if (is_renamed || known.fault != reason) suspend(index, {name, reason, known.is_skipped});
  return index;
}

void DatabaseTables::begin_copy(std::size_t index, const SourceTable& table, Lsn position) {
  for (const ColumnShape& column : table.shape.columns) {
    if (column.published) continue;
    hand_on_({{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution,
                                          "column '" + column.name + "' of '" + table.name() +
                                              "' is left out, because it is generated or the publication lacks it"}}});
  }
  schema_.define(index, table.definition);
  hand_on_({{index, CaptureStep::Checked{std::make_shared<const TableShape>(table.shape)}}});
  hand_on_(
      {.step = {index, CaptureStep::RangeBegins{position}}, .change = DatabaseChange{DatabaseAction::CopyBegin, table.definition.id()}});
}

void DatabaseTables::refuse(std::size_t index, const std::string& why) {
  constexpr std::chrono::minutes kRefusedFor{5};
  refused_until_[progress()[index].table] = std::chrono::steady_clock::now() + kRefusedFor;
  suspend(index, {table_name_of(progress()[index]), why});
}

void DatabaseTables::suspend(const std::string& table, CaptureStep::Suspended step) {
  const auto found = std::ranges::find(progress().begin() + kFirstTable, progress().end(), table, table_name_of);
  if (found == progress().end()) return;
  refused_until_.erase(found->table);
  suspend(static_cast<std::size_t>(found - progress().begin()), std::move(step));
}

void DatabaseTables::suspend(std::size_t index, CaptureStep::Suspended step) {
  const std::string warning = step.fault.empty() ? "" : "table '" + step.name + "' is held, and the others continue: " + step.fault;
  const DatabaseChange suspension{DatabaseAction::Suspend, table_name_of(progress()[index])};
  const bool is_known = !progress()[index].definition.empty();
  hand_on_({.step = {index, std::move(step)}, .change = is_known ? std::optional(suspension) : std::nullopt});
  if (!warning.empty()) hand_on_({{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution, warning}}});
}

}  // namespace weir::postgres
