#include <weir/connectors/source_schema.hpp>

#include <algorithm>
#include <chrono>

#include <weir/base/mapped.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/base/text.hpp>
#include <weir/connectors/table_difference.hpp>

namespace weir::databases {
namespace {

TableDefinition without_incidentals(TableDefinition table) {
  table.server.clear();
  for (ColumnDefinition& column : table.columns) column.backfill.reset();
  return table;
}

SchemaChange describe_alteration(const TableDefinition& before, const SourceTable& table) {
  using enum SchemaChange::Kind;
  const TableDefinition& after = table.definition;
  SchemaChange change{table.version};
  const auto add = [&](SchemaChange::Kind kind, const std::string& text) {
    change.kind = std::max(change.kind, kind);
    change.text += (change.text.empty() ? "table " + before.id() + ": " : ", ") + text;
  };
  if (before.id() != after.id()) add(Rename, "rename to " + after.id());
  for (const ColumnDefinition& old : before.columns) {
    if (!find_column(after, old)) add(Destructive, "drop column " + old.name);
  }
  for (const ColumnDefinition& column : after.columns) {
    const auto place = find_column(before, column);
    if (!place) {
      add(Additive, "add column " + column.name + " " + column.type.native);
      continue;
    }
    const ColumnDefinition& old = before.columns[*place];
    if (old.name != column.name) add(Rename, "rename column " + old.name + " to " + column.name);
    if (old.type == column.type) continue;
    const std::string types = " column " + column.name + " from " + old.type.native + " to " + column.type.native;
    if (!is_widening(old.type, column.type)) add(Destructive, "change" + types);
    else if (old.type.native != column.type.native) add(Additive, "widen" + types);
    else add(Additive, "change the collation of column " + column.name + " to " + column.type.collation);
  }
  if (!has_same_key(before, after)) add(Destructive, "change the primary key");
  return change;
}

}  // namespace

SchemaVersion schema_version_now() {
  return static_cast<SchemaVersion>(std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count());
}

void pack_number(std::string& row, std::uint64_t number) { pack_text(row, std::to_string(number)); }

std::uint64_t take_number(std::string_view& row) { return parse_whole<std::uint64_t>(take_value(row).text).value_or(0); }

std::string SourceTable::packed() const {
  std::string row;
  for (const std::uint64_t number : {id, version, generation, std::uint64_t{next_column}}) pack_number(row, number);
  pack_text(row, pack_definition(definition));
  if (is_copying) pack_number(row, 1);
  return row;
}

SourceTable SourceTable::unpacked(std::string_view packed) {
  return {take_number(packed),
          take_number(packed),
          take_number(packed),
          static_cast<std::uint32_t>(take_number(packed)),
          unpack_definition(take_value(packed).text),
          !packed.empty() && take_number(packed) != 0};
}

bool SchemaEvent::removes_rows() const {
  using enum DatabaseAction;
  return action == Drop || action == CopyBegin || action == Suspend || (action == Truncate && !is_partial);
}

SchemaChange SchemaEvent::describe() const {
  using enum SchemaChange::Kind;
  const std::string name = table.definition.id();
  if (!before) return {table.version, NewTable, name};
  if (keeps_version()) return {table.version};
  if (action == DatabaseAction::Drop) return {table.version, Destructive, "drop table " + name};
  if (action == DatabaseAction::Truncate)
    return {table.version, Destructive, (is_partial ? "truncate a part of table " : "truncate table ") + name};
  if (action == DatabaseAction::CopyBegin && before->version != table.id) return {table.version, Additive, "copy table " + name + " again"};
  return describe_alteration(before->definition, table);
}

std::string SchemaEvent::packed() const {
  std::string row;
  pack_number(row, static_cast<std::uint64_t>(action));
  pack_text(row, table.packed());
  pack_text(row, before ? before->packed() : "");
  if (is_partial) pack_number(row, 1);
  if (!partition.empty()) pack_text(row, partition);
  return row;
}

SchemaEvent SchemaEvent::unpacked(std::string_view packed) {
  SchemaEvent event{static_cast<DatabaseAction>(take_number(packed)), SourceTable::unpacked(take_value(packed).text)};
  if (const std::string_view earlier = take_value(packed).text; !earlier.empty()) event.before = SourceTable::unpacked(earlier);
  event.is_partial = !packed.empty() && take_number(packed) != 0;
  if (!packed.empty()) event.partition = take_value(packed).text;
  return event;
}

SourceSchema::SourceSchema(const std::vector<std::string>& packed) {
  for (std::string_view row : packed) {
    const Known known{SourceTable::unpacked(take_value(row).text), unpack_definition(take_value(row).text)};
    version_ = std::max(version_, known.table.version);
    tables_[names_[known.table.id] = known.sent.id()] = known;
  }
}

std::vector<std::string> SourceSchema::packed() const {
  std::vector<std::string> rows;
  for (const auto& [id, known] : tables_) {
    pack_text(rows.emplace_back(), known.table.packed());
    pack_text(rows.back(), pack_definition(known.sent));
  }
  return rows;
}

const SourceTable* SourceSchema::find(std::string_view id) const {
  const auto found = tables_.find(id);
  return found == tables_.end() ? nullptr : &found->second.table;
}

const SourceTable* SourceSchema::find(SchemaVersion id) const {
  const auto found = names_.find(id);
  return found == names_.end() ? nullptr : find(found->second);
}

std::vector<const SourceTable*> SourceSchema::tables() const {
  return mapped(tables_, [](const auto& entry) { return &entry.second.table; });
}

SchemaVersion SourceSchema::first_table() const { return names_.empty() ? 0 : names_.begin()->first; }

const SourceTable& SourceSchema::table(std::string_view id) const {
  if (const SourceTable* found = find(id)) return *found;
  throw PermanentFailure("a row arrived before the definition of its table; a mirror needs all changes of its source, in order: " +
                         std::string(id));
}

std::vector<SchemaEvent> SourceSchema::apply(const DatabaseChange& change, SchemaVersion now) {
  version_ = std::max(version_, now);
  const std::string id(change.table.view());
  const auto known = tables_.find(id);
  if (change.action != DatabaseAction::Define && change.action != DatabaseAction::Rename) {
    if (known == tables_.end()) return {};
    SourceTable& table = known->second.table;
    if (change.action == DatabaseAction::CopyEnd) {
      if (!std::exchange(table.is_copying, false)) return {};
      return {{change.action, table, table}};
    }
    if (change.action == DatabaseAction::Suspend) {
      const SchemaEvent event{change.action, table, table};
      names_.erase(table.id);
      tables_.erase(known);
      return {event};
    }
    SchemaEvent event = advance(change.action, id, std::nullopt);
    event.is_partial = change.action == DatabaseAction::Truncate && change.after.view() == kSomeRows;
    if (event.is_partial) event.partition = change.before.view();
    return {event};
  }
  TableDefinition sent = change.definition();
  if (known != tables_.end() && without_incidentals(known->second.sent) == without_incidentals(sent)) return {};
  std::vector<SchemaEvent> events;
  if (sent.id() != id && tables_.contains(sent.id())) events.push_back(advance(DatabaseAction::Drop, sent.id(), std::nullopt));
  events.push_back(advance(change.action, id, std::move(sent)));
  return events;
}

SchemaEvent SourceSchema::advance(DatabaseAction action, const std::string& id, std::optional<TableDefinition> sent) {
  SchemaEvent event{action};
  ++version_;
  Known known{{.id = version_, .generation = version_}, {}};
  if (auto old = tables_.extract(id)) {
    known = std::move(old.mapped());
    event.before = known.table;
  }
  known.table.version = version_;
  if (sent) redefine(known, *std::move(sent));
  else known.table.generation = version_;
  if (action == DatabaseAction::CopyBegin) known.table.is_copying = true;
  event.table = known.table;
  if (action == DatabaseAction::Drop) names_.erase(event.table.id);
  else tables_[names_[event.table.id] = event.table.definition.id()] = std::move(known);
  return event;
}

void SourceSchema::redefine(Known& known, TableDefinition sent) {
  TableDefinition definition = sent;
  for (ColumnDefinition& column : definition.columns) {
    const auto place = find_column(known.sent, column);
    column.id = place ? known.table.definition.columns[*place].id : known.table.next_column++;
    if (place) column.backfill = known.table.definition.columns[*place].backfill;
  }
  known.table.definition = std::move(definition);
  known.sent = std::move(sent);
}

std::vector<SchemaEvent> SourceSchema::restated() const {
  std::vector<SchemaEvent> events;
  events.reserve(tables_.size());
  for (const auto& [id, known] : tables_) events.push_back({DatabaseAction::Define, known.table, known.table});
  return events;
}

}  // namespace weir::databases
