#include <weir/connectors/schema_evolution.hpp>

#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/source_identity.hpp>
#include <weir/connectors/table_difference.hpp>
#include <weir/encoding/ascii.hpp>

namespace weir::databases {
namespace {

std::vector<std::string> key_names_of(const TableDefinition& table) {
  return mapped(table.key, [&](std::uint32_t column) { return table.columns[column].name; });
}

bool has_same_columns(const TableDefinition& one, const TableDefinition& other) {
  const auto is_same = [](const ColumnDefinition& a, const ColumnDefinition& b) { return a.name == b.name && a.type == b.type; };
  return key_names_of(one) == key_names_of(other) && std::ranges::is_permutation(one.columns, other.columns, is_same);
}

/// Whether each column can hold both its old and its new values in one of its two types.
bool only_resizes(const TableDefinition& before, const TableDefinition& after) {
  return has_same_key(before, after) && std::ranges::all_of(before.columns, [&](const ColumnDefinition& old) {
           const auto place = find_column(after, old);
           return !place || is_widening(old.type, after.columns[*place].type) || is_widening(after.columns[*place].type, old.type);
         });
}

void erase_column(TableDefinition& table, std::uint32_t column) {
  table.columns.erase(table.columns.begin() + column);
  for (std::uint32_t& place : table.key) place -= place > column ? 1 : 0;
}

}  // namespace

void SchemaEvolution::verify_tables(const SchemaEvent& event) {
  if (event.before && event.before->version == event.table.version) return;  // a restart has only restated the definition
  for (TargetTable* table : target_.catalog.tables_of(event.table.id)) {
    if (table->status == TargetTable::Status::Dropped || planned_.contains(table->id) || !verified_.insert(table->id).second) continue;
    const TargetName name = table->current_name();
    if (is_replaced(*table) && has_protected_rows(name))
      refuse(name,
             "has replaced the table that the mirror wrote; put that table back, or set 'sink.existing-rows' = 'replace' to give this one "
             "to the mirror");
    table->identity = target_.database.identity_of(name);
    if (target_.database.describe(name).types.size() > table->definition.columns.size()) extended_.insert(table->id);
  }
}

bool SchemaEvolution::is_replaced(const TargetTable& table) {
  if (table.identity.empty()) return false;
  const std::string current = target_.database.identity_of(table.current_name());
  return current != table.identity && current.starts_with(table.identity.substr(0, table.identity.find('/') + 1));
}

bool SchemaEvolution::has_protected_rows(const TargetName& name) {
  return target_.existing_rows == ExistingRows::Fail &&
         !target_.database.run("SELECT 1 FROM " + dialect_.quoted(name) + " LIMIT 1").empty();
}

bool SchemaEvolution::is_needed(const SchemaEvent& event) const {
  const std::vector<TargetTable*> tables = target_.catalog.tables_of(event.table.id);
  if (tables.empty() && event.before) fail_for_lost_table(target_.database);
  return tables.empty() || tables.back()->version < event.table.version;
}

void SchemaEvolution::plan(const SchemaEvent& event) {
  if (!event.before) return start(event.table);
  TargetTable& table = *target_.catalog.tables_of(event.table.id).back();
  const TableDefinition& source = event.table.definition;
  table.version = event.table.version;
  if (event.action == DatabaseAction::Truncate) {
    table.keeps_data = is_lenient() || table.definition.columns.size() > source.columns.size();
  } else if (event.action == DatabaseAction::Drop) {
    if (is_lenient()) table.status = TargetTable::Status::Kept;
    else remove(table);
  } else {
    if (const TargetName name = dialect_.table_name(source); name != table.name()) {
      if (holder_of(name) != nullptr || !untracked_table(name).types.empty())
        refuse(name, "is in the way of the renamed table '" + source.id() + "'; rename or drop it");
      rename(table, name);
    }
    const bool is_incompatible = needs_copy(event.before->definition, source) && !(is_lenient() && only_resizes(table.definition, source));
    if (!is_incompatible && (event.action != DatabaseAction::CopyBegin || !table.keeps_data)) return alter(table, event);
    remove(table);
    create(event.table);
  }
}

TableDefinition SchemaEvolution::target_definition(const TableDefinition& source) const {
  TargetName name = dialect_.table_name(source);
  TableDefinition table{.product = source.product,
                        .schema = std::move(name.schema),
                        .name = std::move(name.name),
                        .columns = source.columns,
                        .key = source.key};
  for (ColumnDefinition& column : table.columns) column.name = dialect_.column_name(source, column);
  return table;
}

TargetTable& SchemaEvolution::add_table(const SourceTable& source) {
  planned_.insert(source.version);
  return target_.catalog.tables[source.version] = {
             .id = source.version, .version = source.version, .source = source, .definition = target_definition(source.definition)};
}

/// A job that starts without state finds the tables of its predecessor, and reuses those that still fit.
void SchemaEvolution::start(const SourceTable& source) {
  const TableDefinition& definition = source.definition;
  const TargetName name = dialect_.table_name(definition);
  if (const auto& own = target_.database.properties(); definition.server == own.server && definition.database == own.database)
    refuse(name, "is the source table itself; mirror the database into another one");
  TargetTable* const holder = holder_of(name);
  if (holder == nullptr) {
    ExistingTable existing = untracked_table(name);
    return existing.types.empty() ? create(source) : adopt(source, std::move(existing));
  }
  if (const TableDefinition& other = holder->source.definition; other.database != definition.database || other.id() != definition.id()) {
    refuse(name, "mirrors '" + other.database + "." + other.id() + "', so it cannot also mirror '" + definition.database + "." +
                     definition.id() + "'; exclude one of them, or drop the table");
  }
  if (!planned_.contains(holder->id) && !is_from_same_server(holder->source.definition, definition) &&
      has_protected_rows(holder->current_name()))
    refuse(name,
           "has the rows of '" + definition.database + "' on another source server; to delete them, set 'sink.existing-rows' = 'replace'");
  holder->has_ended = true;
  if (holder->keeps_data || holder->is_hidden || !has_same_columns(holder->definition, target_definition(definition))) {
    archive(*holder);
    return create(source);
  }
  target_.catalog.tables.erase(SchemaVersion{holder->id});
  add_table(source);
}

void SchemaEvolution::create(const SourceTable& source) {
  TargetTable& table = add_table(source);
  table.is_hidden = must_hide(table.name());
  const TableDefinition& definition = table.definition;
  std::vector<std::string> elements;
  for (std::uint32_t place = 0; place < definition.columns.size(); ++place) {
    const TargetColumn column = dialect_.column_of(definition, place);
    elements.push_back(column.name + " " + column.declared + (std::ranges::count(definition.key, place) > 0 ? " NOT NULL" : " NULL"));
  }
  const auto key = mapped(key_names_of(definition), [&](const std::string& name) { return dialect_.quote(name); });
  if (!key.empty()) elements.push_back("PRIMARY KEY (" + joined(key, ", ") + ")");
  add(dialect_.create_table(table.current_name(), joined(elements, ", ")));
  index_cascades(table, source.definition, {});
}

/// The columns get the mirror's types, because a server rounds numbers and times to a narrower type without an error.
void SchemaEvolution::adopt(const SourceTable& source, ExistingTable existing) {
  const TargetTable& table = add_table(source);
  const std::string quoted = dialect_.quoted(table.name());
  if (has_protected_rows(table.name())) refuse(table.name(), "already has rows; drop or empty it, or set 'sink.existing-rows' = 'replace'");
  if (const auto key = key_names_of(table.definition); !std::ranges::is_permutation(key, existing.key))
    refuse(table.name(), "must have the primary key of its source table, (" + joined(key, ", ") + "); alter or drop it");
  for (std::uint32_t place = 0; place < table.definition.columns.size(); ++place) {
    const TargetColumn column = dialect_.column_of(table.definition, place);
    const std::string& type = existing.types[table.definition.columns[place].name];
    if (type.empty()) add_column(quoted, table.definition, place);
    else if (type != column.declared) statements_.push_back(dialect_.change_type(quoted, column));
  }
}

void SchemaEvolution::alter(TargetTable& table, const SchemaEvent& event) {
  const TableDefinition wanted = target_definition(event.table.definition);
  const TableDefinition& before = event.before->definition;
  TableDefinition& present = table.definition;
  const std::string quoted = dialect_.quoted(table.current_name());
  rename_columns(table, wanted);
  for (std::uint32_t place = 0; place < wanted.columns.size(); ++place) {
    const ColumnDefinition& column = wanted.columns[place];
    const auto found = find_column(present, column);
    if (!found) {
      add_column(quoted, wanted, place);
      present.columns.push_back(column);
    } else if (ColumnType& type = present.columns[*found].type; is_widening(type, column.type) || !is_widening(column.type, type)) {
      if (dialect_.column_type(present, *found) != dialect_.column_type(wanted, place))
        statements_.push_back(dialect_.change_type(quoted, dialect_.column_of(wanted, place)));
      type = column.type;
    }
  }
  for (const ColumnDefinition& column : before.columns) {
    const auto found = find_column(present, column);
    if (!found || find_column(wanted, column)) continue;
    table.keeps_data = table.keeps_data || is_lenient();
    if (is_lenient()) continue;
    statements_.push_back("ALTER TABLE " + quoted + " DROP COLUMN " + dialect_.quote(present.columns[*found].name));
    erase_column(present, *found);
  }
  index_cascades(table, event.table.definition, before.cascades);
}

/// First moves aside the columns whose names other columns need: those that were dropped, and those that swap their names.
void SchemaEvolution::rename_columns(TargetTable& table, const TableDefinition& wanted) {
  const auto set_name = [&](ColumnDefinition& column, const std::string& name) {
    statements_.push_back("ALTER TABLE " + dialect_.quoted(table.current_name()) + " RENAME COLUMN " + dialect_.quote(column.name) +
                          " TO " + dialect_.quote(name));
    column.name = name;
  };
  for (ColumnDefinition& column : table.definition.columns) {
    const auto place = find_column(wanted, column);
    const auto needs_name = [&](const ColumnDefinition& other) { return ascii::lowercase(other.name) == ascii::lowercase(column.name); };
    if ((!place || wanted.columns[*place].name != column.name) && std::ranges::any_of(wanted.columns, needs_name))
      set_name(column, hashed_name(column.name + "_old", std::to_string(column.id)));
  }
  for (ColumnDefinition& column : table.definition.columns) {
    const auto place = find_column(wanted, column);
    if (place && wanted.columns[*place].name != column.name) set_name(column, wanted.columns[*place].name);
  }
}

void SchemaEvolution::add_column(const std::string& table, const TableDefinition& wanted, std::uint32_t column) {
  const TargetColumn added = dialect_.column_of(wanted, column);
  add(dialect_.add_column(table, added, target_.literals.literal(table, added, backfill_of(wanted.columns[column]))));
}

void SchemaEvolution::index_cascades(const TargetTable& table, const TableDefinition& source, const std::vector<UnloggedCascade>& indexed) {
  for (const UnloggedCascade& cascade : source.cascades) {
    if (std::ranges::count(indexed, cascade.columns, &UnloggedCascade::columns) > 0) continue;
    std::vector<std::string> columns;
    for (const ColumnDefinition& column : source.columns) {
      if (std::ranges::count(cascade.columns, column.name) > 0) columns.push_back(dialect_.quote(dialect_.column_name(source, column)));
    }
    statements_.push_back("CREATE INDEX weir_" + std::to_string(table.version) + "_" + std::to_string(statements_.size()) + " ON " +
                          dialect_.quoted(table.current_name()) + " (" + joined(columns, ", ") + ")");
  }
}

void SchemaEvolution::rename(TargetTable& table, const TargetName& name) {
  const TargetName from = table.current_name();
  vacated_.insert(table.name());
  planned_.insert(table.id);
  table.definition.schema = name.schema;
  table.definition.name = name.name;
  table.is_hidden = must_hide(name);
  if (from != table.current_name()) add(dialect_.rename_table(from, table.current_name()));
}

void SchemaEvolution::archive(TargetTable& table) {
  const TargetName name{table.definition.schema, hashed_name(table.definition.name + "_old", std::to_string(table.id))};
  warnings_.push_back("the table " + dialect_.quoted(table.name()) + " is replaced; its data is kept in " + dialect_.quoted(name));
  rename(table, name);
  table.status = TargetTable::Status::Archived;
  if (table.has_ended) target_.catalog.tables.erase(SchemaVersion{table.id});
}

/// Data that was kept under an earlier behavior is never dropped, and neither are the columns of others.
void SchemaEvolution::remove(TargetTable& table) {
  if (is_lenient() || table.keeps_data || extended_.contains(table.id)) return archive(table);
  statements_.push_back("DROP TABLE IF EXISTS " + dialect_.quoted(table.current_name()));
  vacated_.insert(table.name());
  table.status = TargetTable::Status::Dropped;
  table.is_hidden = false;
}

void SchemaEvolution::reveal_tables() {
  for (auto& [id, table] : target_.catalog.tables) {
    if (!table.is_hidden || table.source.version < table.version || target_.catalog.tables_of(table.source.id).size() > 1) continue;
    add(dialect_.rename_table(table.current_name(), table.name()));
    table.is_hidden = false;
  }
}

/// Returns the live table with this name, if there is one. Archives a kept table, and forgets one that a user has dropped or replaced.
TargetTable* SchemaEvolution::holder_of(const TargetName& name) {
  auto& tables = target_.catalog.tables;
  const auto found = std::ranges::find_if(
      tables, [&](const auto& entry) { return entry.second.status != TargetTable::Status::Dropped && entry.second.name() == name; });
  if (found == tables.end()) return nullptr;
  TargetTable& table = found->second;
  if (!planned_.contains(table.id) && (target_.database.describe(table.current_name()).types.empty() || is_replaced(table)))
    tables.erase(found);
  else if (table.status == TargetTable::Status::Live) return &table;
  else archive(table);
  return nullptr;
}

ExistingTable SchemaEvolution::untracked_table(const TargetName& name) {
  return vacated_.contains(name) ? ExistingTable() : target_.database.describe(name);
}

/// A table that takes the place of another one is incomplete until the commit, and readers must not see it before.
bool SchemaEvolution::must_hide(const TargetName& name) const {
  return !target_.database.properties().has_transactional_ddl && vacated_.contains(name);
}

void SchemaEvolution::refuse(const TargetName& name, const std::string& problem) const {
  const TargetDatabase::Properties& target = target_.database.properties();
  throw PermanentFailure(target.title + ": the table " + dialect_.quoted(name) + " in '" + target.database + "' " + problem);
}

}  // namespace weir::databases
