#include <weir/connectors/change_applier.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/partition_rows.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::databases {
namespace {

constexpr std::size_t kSendBytes = 256 << 10;

/// Empty unless the event truncates a partition.
std::string where_truncated(const TargetDialect& dialect, const TargetTable& table, const SchemaEvent& event) {
  if (event.partition.empty()) return {};
  const PartitionRows rows = PartitionRows::unpacked(event.partition);
  const TargetColumn column =
      dialect.column_of(table.definition, find_column(table.definition, event.table.definition.columns.at(rows.column)).value());
  return " WHERE " + rows.condition(column.name, [&](const std::string& text) {
    std::string literal;
    if (!append_value(literal, dialect, column, text))
      throw Rejection("the target cannot store " + text + ", the bound of a dropped partition");
    return literal;
  });
}

}  // namespace

ChangeApplier::ChangeApplier(const MirrorTarget& target, Sending sending) : target_(target), sending_(sending) {
  for (const auto& [id, table] : target.catalog.tables) {
    if (!table.source.definition.cascades.empty()) with_cascades_.insert(id);
  }
}

void ChangeApplier::write(SchemaVersion table, const auto& step) try {
  step();
  if (unsent_.size() >= kSendBytes || sending_ == Sending::ByTable) send();
} catch (const LockTimeout& timeout) {
  if (sending_ == Sending::ByTable) throw TableFault(table, timeout);
  throw;
}

void ChangeApplier::apply(SchemaVersion table, const RowChange& change) {
  write(table, [&] {
    OpenTable& opened = open(table);
    if (!opened.is_dropped) opened.statements.add(change);
    add_cascades(opened, change);
  });
}

void ChangeApplier::apply_cascades(SchemaVersion table, const RowChange& change) {
  write(table, [&] { add_cascades(open(table), change); });
}

void ChangeApplier::add_cascades(OpenTable& table, const RowChange& change) {
  if (table.references.empty() || change.before.empty() || change.skips_cascades) return;
  const Literals before = table.statements.literals_of(change.before);
  const Literals after = change.after.empty() ? Literals() : table.statements.literals_of(change.after);
  for (const Reference& reference : table.references) cascade(reference, before, change.after.empty() ? nullptr : &after);
}

void ChangeApplier::apply(const SchemaEvent& event) {
  using enum TargetTable::Status;
  open_.clear();
  std::vector<TargetTable*> tables = target_.catalog.tables_of(event.table.id);
  if (event.action == DatabaseAction::Suspend) {
    for (TargetTable* table : tables) {
      if (table->status == Live) table->status = table->is_incomplete && table->is_hidden() ? Dropped : Outdated;
      table->has_ended = true;
    }
    return;
  }
  for (; tables.size() > 1 && tables[1]->id <= event.table.version; tables.erase(tables.begin())) {
    tables[0]->has_ended = true;
    if (tables[0]->status == Kept) tables[0]->source.id = 0;  // so that it gets no further events
  }
  if (tables.empty()) fail_for_lost_table(target_.database);
  TargetTable& table = *tables.front();
  table.source = event.table;
  if (!event.table.definition.cascades.empty()) with_cascades_.insert(table.id);
  table.has_ended = event.action == DatabaseAction::Drop;
  if (event.action == DatabaseAction::CopyBegin || event.action == DatabaseAction::CopyEnd) table.is_incomplete = event.table.is_copying;
  if (table.status != Dropped) empty(table, event);
}

/// TRUNCATE would commit in MySQL, and would show an empty table to older snapshots in PostgreSQL.
void ChangeApplier::empty(const TargetTable& table, const SchemaEvent& event) {
  const TargetDialect& dialect = target_.database.dialect();
  const bool truncates = event.truncates_known_rows();
  const std::string where = where_truncated(dialect, table, event);
  const bool archives = truncates && target_.archives_truncated_rows();
  // While a copy is incomplete, the table that it will replace has these rows.
  if (archives && !table.is_incomplete) target_.database.run(copy_statement(dialect, table, archive_of(table), where));
  if (event.action == DatabaseAction::CopyBegin || archives || (truncates && !target_.is_lenient()))
    target_.database.run("DELETE FROM " + dialect.quoted(table.stored_as) + where);
}

void ChangeApplier::discard() {
  open_.clear();
  unsent_.clear();
}

void ChangeApplier::flush() {
  for (auto& entry : open_) write(entry.first, [&] { entry.second.statements.flush(); });
  send();
}

void ChangeApplier::send() {
  if (!unsent_.empty()) target_.database.run(unsent_);
  unsent_.clear();
}

ChangeApplier::OpenTable& ChangeApplier::open(SchemaVersion source) {
  if (const auto found = open_.find(source); found != open_.end()) return found->second;
  const std::vector<TargetTable*> tables = target_.catalog.tables_of(source);
  if (tables.empty()) fail_for_lost_table(target_.database);
  OpenTable opened{{target_, *tables.front(), unsent_}, tables.front()->status == TargetTable::Status::Dropped};
  const TableDefinition& parent = tables.front()->source.definition;
  const std::string parent_id = parent.id();
  for (const SchemaVersion id : with_cascades_) {
    const TargetTable& child = target_.catalog.tables.at(id);
    if (child.has_ended || child.source.definition.database != parent.database) continue;
    for (const UnloggedCascade& key : child.source.definition.cascades) {
      if (key.parent == parent_id && target_.catalog.tables_of(child.source.id).front() == &child)
        opened.references.push_back({child.source.id, &key});
    }
  }
  return open_.emplace(source, std::move(opened)).first->second;
}

/// The recursion ends, also in a cycle, because rows no longer match their old values when their own children are visited.
void ChangeApplier::cascade(const Reference& reference, const Literals& before, const Literals* after) {
  const UnloggedCascade& key = *reference.cascade;
  const ReferentialAction action = after == nullptr ? key.on_delete : key.on_update;
  const std::vector<std::string> parent_columns =
      mapped(key.parent_columns, [](const std::string& name) { return ascii::lowercase(name); });
  const auto is_known = [&](const std::string& column) { return before.contains(column) && (after == nullptr || after->contains(column)); };
  const auto is_unchanged = [&](const std::string& column) { return after != nullptr && after->at(column) == before.at(column); };
  if (action == ReferentialAction::None || !std::ranges::all_of(parent_columns, is_known)) return;
  if (std::ranges::all_of(parent_columns, is_unchanged)) return;
  OpenTable& child = open(reference.child);
  std::vector<std::string> conditions;
  std::vector<std::string> assignments;
  Literals assigned;
  for (std::size_t i = 0; i < key.columns.size(); ++i) {
    const TargetColumn* const column = child.is_dropped ? nullptr : child.statements.find(key.columns[i]);
    if (column == nullptr) return;
    const std::string& referenced = parent_columns.at(i);
    std::string& value = assigned[ascii::lowercase(key.columns[i])];
    value = action == ReferentialAction::Cascade && after != nullptr ? after->at(referenced) : "NULL";
    conditions.push_back(column->name + " = " + before.at(referenced));
    assignments.push_back(column->name + " = " + value);
  }
  child.statements.flush();
  const std::string& table = child.statements.quoted_name();
  const std::string where = " WHERE " + joined(conditions, " AND ");
  const std::vector<Literals> rows = referenced_values(child, where);
  const bool deletes = after == nullptr && action == ReferentialAction::Cascade;
  unsent_ += (deletes ? "DELETE FROM " + table : "UPDATE " + table + " SET " + joined(assignments, ", ")) + where + ";";
  for (const Literals& row : rows) {
    Literals updated = assigned;
    updated.insert(row.begin(), row.end());
    for (const Reference& next : child.references) cascade(next, row, deletes ? nullptr : &updated);
  }
}

/// Reads the columns of the matching rows to which other tables refer.
std::vector<ChangeApplier::Literals> ChangeApplier::referenced_values(const OpenTable& table, const std::string& where) {
  std::vector<std::string> names;
  std::vector<std::string> expressions;
  for (const Reference& reference : table.references) {
    for (const std::string& name : reference.cascade->parent_columns) {
      const TargetColumn* const column = table.statements.find(name);
      if (column == nullptr) continue;
      names.push_back(ascii::lowercase(name));
      expressions.push_back(target_.database.dialect().as_literal(*column));
    }
  }
  std::vector<Literals> rows;
  if (names.empty()) return rows;
  send();
  for (const auto& found :
       target_.database.run("SELECT " + joined(expressions, ", ") + " FROM " + table.statements.quoted_name() + where)) {
    Literals& row = rows.emplace_back();
    for (std::size_t i = 0; i < names.size(); ++i) row[names[i]] = found[i].value_or("NULL");
  }
  return rows;
}

}  // namespace weir::databases
