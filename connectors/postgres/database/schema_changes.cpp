#include <weir/postgres/schema_changes.hpp>

#include <algorithm>

#include <weir/connectors/table_difference.hpp>
#include <weir/postgres/lost_partitions.hpp>
#include <weir/postgres/table_drift.hpp>

namespace weir::postgres {
namespace {

using databases::ColumnDefinition;
using ColumnDefinitions = std::vector<ColumnDefinition>;

const ColumnDefinition* column_named(const ColumnDefinitions& columns, const std::string& name) {
  const auto found = std::ranges::find(columns, name, &ColumnDefinition::name);
  return found == columns.end() ? nullptr : &*found;
}

bool has_column_id(const ColumnDefinitions& columns, std::uint32_t id) {
  return std::ranges::count(columns, id, &ColumnDefinition::id) > 0;
}

/// Gives the logged columns their IDs, by their names in an older and a newer definition. Returns nothing if those disagree.
std::optional<ColumnDefinitions> identify_columns(ColumnDefinitions logged, const ColumnDefinitions& older,
                                                  const ColumnDefinitions& newer) {
  std::uint32_t last = 0;
  for (ColumnDefinition& column : logged) {
    const ColumnDefinition* was = column_named(older, column.name);
    const ColumnDefinition* is = column_named(newer, column.name);
    if ((was == nullptr && is == nullptr) || (was != nullptr && is != nullptr && was->id != is->id)) return std::nullopt;
    column.id = was != nullptr ? was->id : is->id;
    if (column.id <= std::exchange(last, column.id)) return std::nullopt;
    const auto same = std::ranges::find(older, column.id, &ColumnDefinition::id);
    column.nullable = same == older.end() || same->nullable;
    if (is != nullptr) column.backfill = is->backfill;
  }
  return logged;
}

/// Whether a logged name may have belonged to another column than the one that identify_columns() has found. `last_known` is the highest
/// ID at the last check. The server numbers new columns consecutively, and the log has the columns in that order.
bool may_have_reused_name(const ColumnDefinitions& logged, const ColumnDefinitions& older, const ColumnDefinitions& newer,
                          std::uint32_t last_known) {
  if (!older.empty()) last_known = std::max(last_known, older.back().id);
  // A new column in the place of the last old one may be that column, if it was renamed, written and then dropped.
  const bool has_lost_last = !older.empty() && !has_column_id(logged, older.back().id) && !has_column_id(newer, older.back().id);
  if (has_lost_last && !logged.empty() && !has_column_id(older, logged.back().id)) return true;
  bool last_old_is_gone = false;
  for (const ColumnDefinition& column : logged) {
    if (has_column_id(older, column.id)) last_old_is_gone = !has_column_id(newer, column.id);
    else if (column.id != ++last_known) return true;
  }
  return std::ranges::any_of(newer, [&](const ColumnDefinition& column) {
    return !has_column_id(logged, column.id) && (column.id <= last_known || last_old_is_gone);
  });
}

/// A dropped table cannot be copied again, so its unknown columns count as new ones without a default.
ColumnDefinitions with_unknown_columns(ColumnDefinitions known, const ColumnDefinitions& logged) {
  for (ColumnDefinition column : logged) {
    column.id = known.empty() ? 1 : known.back().id + 1;
    if (column_named(known, column.name) == nullptr) known.push_back(std::move(column));
  }
  return known;
}

/// Returns why values may have changed without a trace in the log, or "". A rewrite may apply USING or a volatile default.
std::string unlogged_alteration(const TableShape& before, const TableShape& now) {
  const bool rewritten = has_new_files(before, now);
  for (const ColumnShape& column : now.columns) {
    if (!column.published) continue;
    const auto was = std::ranges::find(before.columns, column.number, &ColumnShape::number);
    const bool is_new = was == before.columns.end();
    if (rewritten && (is_new || was->altered_by != column.altered_by))
      return "it was rewritten with a change of column '" + column.name + "'";
    if (is_new) continue;
    if (!was->published) return "the log did not have column '" + column.name + "' so far";
    const auto is_gone = [&](const std::string& label) { return std::ranges::count(column.labels, label) == 0; };
    if (std::ranges::any_of(was->labels, is_gone)) return "an enum value of column '" + column.name + "' was renamed";
    if (column.has_lost_type_part(*was)) return "a type within column '" + column.name + "' was altered";
  }
  return {};
}

bool has_lost_partition(const CaptureProgress& before, const TableShape& now) {
  const auto is_gone = [&](std::uint32_t partition) { return now.leaf(partition) == nullptr; };
  return now.partitioned &&
         (std::ranges::any_of(before.new_partitions, is_gone) || std::ranges::any_of(before.shape.leaves, is_gone, &LeafShape::number));
}

struct UnloggedDifference {
  std::string why = {};  // the rows that were emitted may differ from the table; empty if they do not
  bool may_have_lost_rows = false;
};

UnloggedDifference unlogged_difference(Connection& server, const CaptureProgress& before, const SourceTable& now) {
  if (has_lost_partition(before, now.shape)) return {"a partition was removed", true};
  if (before.shape.publication.version != now.shape.publication.version) return {"its publication was altered"};
  if (!before.copied && before.shape.key != now.shape.key) return {"its key changed while it was copied"};
  if (std::string why = unlogged_alteration(before.shape, now.shape); !why.empty()) return {std::move(why)};
  const std::string name = now.name();
  const std::vector<std::string> no_columns;
  const ComparedTable compared{name, no_columns, before, now.shape};
  if (may_have_unlogged_load(server, compared)) return {"it was rewritten, and may have been unlogged meanwhile"};
  const TableDrift drift = now.shape.partitioned ? find_drift(server, compared) : TableDrift();
  return {drift.certain.empty() && drift.possible.empty() ? "" : "its partitions changed", drift.may_have_lost_rows};
}

}  // namespace

void SchemaChanges::define(std::size_t index, const databases::TableDefinition& definition) {
  hand_on_({.step = {index, CaptureStep::Defined{databases::pack_definition(definition)}}, .change = DatabaseChange::define(definition)});
}

void SchemaChanges::invalidate(std::size_t index, const std::string& why) {
  if (!progress(index).begun()) return;
  hand_on_({{index, CaptureStep::Invalidated{}}});
  hand_on_({{index, CaptureStep::Notice{CaptureStep::Notice::Kind::Caution,
                                        "table '" + definition(index).id() + "' is copied again, because " + why}}});
}

void SchemaChanges::alter(std::size_t index, const databases::TableDefinition& altered) {
  const databases::TableDefinition before = definition(index);
  const auto essence = [](const ColumnDefinition& column) { return std::tie(column.id, column.name, column.type, column.nullable); };
  if (databases::needs_copy(before, altered)) invalidate(index, "its key or the type of a column changed");
  else if (!std::ranges::equal(before.columns, altered.columns, {}, essence, essence) || before.index != altered.index)
    define(index, altered);
}

void SchemaChanges::follow_log(std::size_t index, std::vector<databases::ColumnDefinition> logged, const SourceTable* now) {
  if (const std::string why = now == nullptr ? "" : unlogged_alteration(progress(index).shape, now->shape); !why.empty())
    invalidate(index, why);  // the definition still follows, since the table's deletes need its key
  const databases::TableDefinition before = definition(index);
  const ColumnDefinitions newer = now != nullptr ? now->definition.columns : with_unknown_columns(before.columns, logged);
  std::optional<ColumnDefinitions> columns = identify_columns(std::move(logged), before.columns, newer);
  if (!columns || (now != nullptr && may_have_reused_name(*columns, before.columns, newer, progress(index).shape.last_column)))
    return invalidate(index, "its columns changed several times before the job read the first change");
  databases::TableDefinition altered = before;
  altered.columns = std::move(*columns);
  const auto moved = [&](const std::vector<std::uint32_t>& old) {
    std::vector<std::uint32_t> places;
    for (const std::uint32_t column : old) {
      if (const auto place = databases::find_column(altered, before.columns[column])) places.push_back(*place);
    }
    return places;
  };
  altered.key = moved(before.key);
  altered.index = moved(before.index);
  alter(index, altered);
}

void SchemaChanges::follow_catalog(const Connect& server, const SourceTables& tables, const std::set<std::uint32_t>& redefined) {
  for (std::size_t index = kFirstTable; index < session_.progress().size(); ++index) {
    const SourceTablePtr& now = tables.at(progress(index).table);
    // A table that is being dropped or renamed looks unpublished, and the next check decides.
    if (!progress(index).begun() || redefined.contains(now->shape.number) || !now->is_ready()) continue;
    if (deletes_partitions_ && has_lost_partition(progress(index), now->shape)) delete_lost_partitions(server(), index, *now);
    const auto [why, may_have_lost_rows] = unlogged_difference(server(), progress(index), *now);
    // The new copy lacks such rows, so the mirror's policy for TRUNCATE decides whether the target keeps them.
    if (may_have_lost_rows) {
      hand_on_({.step = {index, CaptureStep::Invalidated{}},
                .change = DatabaseChange{DatabaseAction::Truncate, definition(index).id(), {}, kSomeRows}});
    } else if (!why.empty()) {
      invalidate(index, why);
    } else {
      alter(index, now->definition);
    }
    hand_on_({{index, CaptureStep::Checked{{now, &now->shape}}}});
  }
}

void SchemaChanges::delete_lost_partitions(Connection& server, std::size_t index, const SourceTable& now) {
  const auto lost = rows_of_lost_partitions(server, progress(index), now);
  if (!lost) return;
  for (const databases::PartitionRows& rows : *lost) {
    hand_on_({.step = {index, CaptureStep::Passed{}},
              .change = DatabaseChange{DatabaseAction::Truncate, definition(index).id(), rows.packed(), kSomeRows}});
  }
  hand_on_({{index, CaptureStep::PartitionsDeleted{std::make_shared<const TableShape>(now.shape)}}});
}

}  // namespace weir::postgres
