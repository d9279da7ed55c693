#include <weir/mysql/schema_tracker.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/mysql/log_search.hpp>
#include <weir/mysql/table_syntax.hpp>

namespace weir::mysql::cdc {

bool SchemaTracker::is_watched(const std::string& database) const {
  return std::ranges::any_of(session_.options.scans, [&](const Scan& scan) { return session_.selects(scan, database); });
}

std::vector<TableName> SchemaTracker::list_tables() {
  std::vector<TableName> tables;
  for (const auto& [database, collation] : session_.server.databases()) {
    if (!is_watched(database)) continue;
    session_.server.require_logged(database);
    session_.state.collations.try_emplace(database, collation);
    session_.batch.update.collations.try_emplace(database);
    for (TableName& name : session_.server.tables(database)) {
      invisible_.erase(name);
      tables.push_back(std::move(name));
    }
    for (const TableName& sequence : session_.server.sequences(database)) invisible_.insert(sequence);
  }
  return tables;
}

void SchemaTracker::start_scans(const std::vector<TableName>& tables) {
  const std::vector<std::string> names = mapped(session_.options.scans, &Scan::name);
  for (const Scan& scan : session_.options.scans) {
    if (!scan.reads_parents() && std::ranges::count(session_.state.position.scans, scan.name) == 0) start_scan(scan, tables);
  }
  session_.state.position.scans = names;
  for (const auto& [key, stored] : session_.state.tables) {
    TrackedTable& table = session_.edit(stored.name);
    std::erase_if(table.scans, [&](const auto& entry) {
      return std::ranges::count(names, entry.first) == 0 || !session_.selects(session_.scan(entry.first), table.name);
    });
    KeepingPolicy(session_).on_restore(table);
  }
  for (const auto& [key, stored] : session_.state.tables) {
    if (stored.is_known && !stored.schema.has_attributes) add_attributes(session_.edit(stored.name));
    if (stored.is_known) policy_.on_schema(session_.edit(stored.name));
  }
  resolve();
}

/// The server's schema may be ahead of the log, so this takes only what describes the same columns.
void SchemaTracker::add_attributes(TrackedTable& table) try {
  const std::optional<TableSchema> current = session_.server.current_schema(table.name);
  if (!current || !std::ranges::equal(current->columns, table.schema.columns, {}, &Column::name, &Column::name)) return;
  for (std::size_t index = 0; Column& column : table.schema.columns) {
    column.is_generated = current->columns[index].is_generated;
    column.is_auto_increment = current->columns[index++].is_auto_increment;
  }
  table.schema.ignores_foreign_keys = current->ignores_foreign_keys;
  table.schema.unique_columns = current->unique_columns;
  table.schema.has_attributes = true;
} catch (const UnusableTable&) {  // NOLINT(bugprone-empty-catch): the log will show the change that has made it unusable
}

void SchemaTracker::start_scan(const Scan& scan, const std::vector<TableName>& tables) {
  const bool is_new_job = session_.state.position.scans.empty();
  const bool has_missed_start = !is_new_job && session_.options.start.is_in_past();
  if (is_new_job && scan.skips_snapshot && !session_.options.start.is_in_past()) session_.batch.stores_position = true;
  bool is_found = false;
  for (const TableName& name : tables) {
    if (!session_.selects(scan, name)) continue;
    session_.edit(name).scans[scan.name].is_copying = !scan.skips_snapshot || has_missed_start;
    is_found = true;
  }
  if (is_found) return;
  if (scan.is_mirror && session_.state.collations.contains(session_.server.dialect().folded(scan.database.text()))) {
    session_.capture.warn_once("the mirror selects no table of the database '" + scan.database.text() +
                               "'; check its regular expressions and the privilege SELECT; tables that are created later will be read");
    return;
  }
  const std::string missing = session_.server.title() + " has no " + (scan.is_mirror ? "" : "table '" + scan.table.text() + "' in a ") +
                              "database '" + scan.database.text() + "' on which the user has the privilege SELECT";
  if (scan.is_mirror || scan.is_one_table()) throw PermanentFailure(missing);
  session_.capture.warn_once(missing + "; tables that are created later will be read");
}

void SchemaTracker::discover(const TableName& name) {
  for (const Scan& scan : session_.options.scans) {
    if (const TrackedTable* found = session_.find(name); found != nullptr && found->scans.contains(scan.name)) continue;
    if (invisible_.contains(name) || !session_.selects(scan, name)) continue;  // this examines all tables for the scan of parents
    TrackedTable& table = session_.edit(name);
    table.scans[scan.name].is_copying = !scan.skips_snapshot;
    ++session_.version;
    if (table.is_known) policy_.on_schema(table);
  }
}

void SchemaTracker::invalidate(const TableName& name) {
  TrackedTable& table = session_.edit(name);
  table.exists = true;
  table.is_known = false;
  policy_.on_unknown_schema(table);
}

/// A schema that it finds may name further parents.
void SchemaTracker::resolve() {
  do {
    if (checked_version_ != session_.version) {
      for (const TableName& parent : session_.kept_parents()) discover(parent);
      checked_version_ = session_.version;
      read_catalog();
    }
    for (auto next = catalog_.begin(); next != catalog_.end();) {
      const auto entry = next++;
      if (entry->second.valid_from > session_.offset) continue;
      adopt(entry->first, std::move(entry->second));
      catalog_.erase(entry);
    }
  } while (checked_version_ != session_.version && session_.options.scans.back().reads_parents());
}

SchemaTracker::CatalogEntry SchemaTracker::read_entry(const TableName& name) try {
  CatalogEntry entry;
  entry.schema = session_.server.current_schema(name);
  if (!entry.schema && session_.holds_tables()) entry.fault = session_.server.denial_of(name).value_or("");
  return entry;
} catch (const UnusableTable& unusable) {
  if (const auto& scans = session_.find(name)->scans; scans.size() == scans.count(kParentScan)) return {};
  if (!session_.holds_tables()) throw;
  return {{}, std::nullopt, unusable.what()};
}

void SchemaTracker::retry_held_tables() {
  for (const TableName& name : mapped(session_.state.tables, [](const auto& entry) { return entry.second.name; })) {
    const TrackedTable& table = *session_.find(name);
    if (table.scans.empty() || table.scans.begin()->second.fault.empty()) continue;
    if (!read_entry(name).fault.empty() || session_.server.denial_of(name)) continue;
    policy_.suspend(session_.edit(name), {.is_copying = true, .in_background = true});
  }
}

void SchemaTracker::read_catalog() {
  std::map<TableName, CatalogEntry> entries;
  for (const auto& [key, table] : session_.state.tables) {
    const bool is_read = std::ranges::any_of(table.scans, [](const auto& scan) { return !scan.second.is_suspended(); });
    if (table.exists && !table.is_known && is_read && !catalog_.contains(table.name)) entries[table.name] = read_entry(table.name);
  }
  if (entries.empty()) return;
  std::map<TableName, LogOffset> changes = last_schema_changes(session_.server, session_.position());
  for (auto& [name, entry] : entries) entry.valid_from = std::max(changes[name], changes[{name.database, {}}]);
  catalog_.merge(entries);
}

void SchemaTracker::adopt(const TableName& name, CatalogEntry entry) {
  if (const TrackedTable* found = session_.find(name); found == nullptr || !found->exists || found->is_known) return;
  if (!entry.fault.empty()) return policy_.hold(session_.edit(name), entry.fault);
  std::optional<TableSchema>& schema = entry.schema;
  if (!schema) {
    invisible_.insert(name);
    return drop(name);
  }
  TrackedTable& table = session_.edit(name);
  schema->last_column_id = table.schema.last_column_id;
  for (Column& column : schema->columns) {
    const auto old = table.schema.find(column.name);
    column.id = old ? table.schema.columns[*old].id : ++schema->last_column_id;
    if (old) column.former_names = table.schema.columns[*old].former_names;
  }
  table.schema = std::move(*schema);
  table.is_known = true;
  policy_.on_schema(table);
}

void SchemaTracker::apply(const binlog::Query& query) {
  for (const TableOperation& operation : operations_of(session_.server, query)) {
    if (operation.kind >= TableOperation::Kind::CreateDatabase) apply_to_database(operation, query);
    else apply(operation, {session_.server.dialect(), std::string(query.database), query.sql_mode});
  }
}

void SchemaTracker::apply(const TableOperation& operation, const StatementContext& context) {
  using enum TableOperation::Kind;
  const TableName& name = operation.name;
  if (operation.kind == Create) return create(operation, context);
  if (operation.kind == Rename) return rename(name, *operation.other);
  if (operation.kind == Rewrite) discover(name);
  const TrackedTable* table = session_.find(name);
  if (operation.kind == Write && table != nullptr && !table->scans.empty())
    return policy_.on_unreadable_write(session_.edit(name), "binlog_format = ROW");
  if (operation.kind == Write && is_watched(name.database))
    session_.capture.warn_once("a session writes to the database '" + name.database +
                               "' without binlog_format = ROW; the job misses changes that it makes through views, triggers or functions");
  if (table == nullptr || !table->exists) return;
  if (operation.kind == Alter) alter(operation, context);
  else if (operation.kind == Drop) drop(name);
  else if (operation.kind == Truncate) policy_.on_truncate(session_.edit(name));
  else if (operation.kind == Rewrite) policy_.on_rewrite(session_.edit(name));
}

void SchemaTracker::apply_to_database(const TableOperation& operation, const binlog::Query& query) {
  const std::string& database = operation.name.database;
  auto& collations = session_.state.collations;
  if (collations.contains(database) ? operation.may_exist : !is_watched(database)) return;
  session_.batch.update.collations.try_emplace(database);
  if (operation.kind == TableOperation::Kind::DropDatabase) {
    collations.erase(database);
    for (const TableName& name : mapped(session_.state.tables, [](const auto& entry) { return entry.second.name; })) {
      if (name.database == database) drop(name);
    }
    return;
  }
  std::string& collation = collations[database];
  if (operation.kind == TableOperation::Kind::CreateDatabase) collation = session_.server.collation(query.server_collation);
  try {
    collation = CollationClauses::among({operation.clauses}).resolve(session_.server.dialect(), collation);
  } catch (const UnknownSyntax&) {
    collation.clear();
  }
}

void SchemaTracker::create(const TableOperation& operation, const StatementContext& context) {
  const TableName& name = operation.name;
  const auto selects = [&](const Scan& scan) { return session_.selects(scan, name); };
  const bool exists = session_.find(name) != nullptr && session_.find(name)->exists;
  if (!is_watched(name.database) || (operation.may_exist && (exists || std::ranges::none_of(session_.options.scans, selects)))) return;
  if (exists) drop(name);
  TrackedTable& table = session_.edit(name);
  table.exists = true;
  for (const Scan& scan : session_.options.scans) {
    if (selects(scan)) policy_.on_create(table, scan);
  }
  if (operation.other) {
    const TrackedTable* model = session_.find(*operation.other);
    if (model == nullptr || !model->is_known) return invalidate(name);
    table.schema = model->schema;
    table.schema.foreign_keys.clear();
  } else {
    try {
      table.schema = created_schema(name, {operation.clauses}, context, session_.state.collations[name.database]);
    } catch (const UnknownSyntax&) {
      return invalidate(name);
    }
  }
  table.is_known = true;
  policy_.on_schema(table);
}

void SchemaTracker::alter(const TableOperation& operation, const StatementContext& context) {
  TrackedTable& table = session_.edit(operation.name);
  if (!table.is_known) return;
  AlteredSchema altered;
  try {
    altered = altered_schema(table.name, {operation.clauses}, context, table.schema);
  } catch (const UnknownSyntax&) {
    return invalidate(table.name);
  }
  table.schema = std::move(altered.schema);
  policy_.on_schema(table, altered.rewritten);
  edit_references(table.name, [&](ForeignKey& key) {
    for (std::string& column : key.parent_columns) {
      if (const auto position = table.schema.follow(column)) column = table.schema.columns[*position].name;
    }
  });
}

void SchemaTracker::rename(const TableName& from, const TableName& to) {
  if (session_.find(from) == nullptr && !is_watched(to.database)) return;
  TrackedTable& source = session_.edit(from);
  TrackedTable& target = session_.edit(to);
  source.exists = false;
  target.exists = true;
  target.is_known = std::exchange(source.is_known, false);
  target.schema = std::exchange(source.schema, {});
  for (ForeignKey& key : target.schema.foreign_keys) {
    if (key.name.starts_with(from.table + "_ibfk_")) key.name.replace(0, from.table.size(), to.table);
  }
  ++session_.version;
  policy_.on_rename(source, target);
  edit_references(from, [&](ForeignKey& key) { key.parent = to; });
  if (target.is_known) policy_.on_schema(target);
  if (source.scans.empty()) session_.forget(from);
  if (!is_watched(to.database)) session_.forget(to);
}

void SchemaTracker::drop(const TableName& name) {
  TrackedTable& table = session_.edit(name);
  if (!policy_.on_drop(table)) return session_.forget(name);
  table.exists = table.is_known = false;
  table.schema = {};
  ++session_.version;
}

void SchemaTracker::edit_references(const TableName& parent, const std::function<void(ForeignKey&)>& edit) {
  for (auto& [name, child] : session_.state.tables) {
    if (!child.is_known || std::ranges::count(child.schema.foreign_keys, parent, &ForeignKey::parent) == 0) continue;
    for (ForeignKey& key : child.schema.foreign_keys) {
      if (key.parent == parent) edit(key);
    }
    policy_.on_schema(session_.edit(child.name));
  }
}

}  // namespace weir::mysql::cdc
