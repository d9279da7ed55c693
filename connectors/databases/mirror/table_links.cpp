#include <weir/connectors/table_links.hpp>

namespace weir::databases {

void TableLinks::NameIndex::add(SchemaVersion table, const Name& name) {
  names[table].insert(name);
  tables[name].insert(table);
}

std::set<std::string> TableLinks::NameIndex::names_of(SchemaVersion table) const {
  std::set<std::string> found;
  if (!names.contains(table)) return found;
  for (const auto& [database, name] : names.at(table)) found.insert(name);
  return found;
}

void TableLinks::NameIndex::collect(const NameIndex& other, SchemaVersion table, std::set<SchemaVersion>& found) const {
  if (!other.names.contains(table)) return;
  for (const Name& name : other.names.at(table)) {
    if (const auto having = tables.find(name); having != tables.end()) found.insert(having->second.begin(), having->second.end());
  }
}

void TableLinks::add_name(SchemaVersion table, const std::string& database, const std::string& name) { own_.add(table, {database, name}); }

void TableLinks::add_parent(SchemaVersion table, const std::string& database, const std::string& parent) {
  parents_.add(table, {database, parent});
}

void TableLinks::add(SchemaVersion table, const TableDefinition& definition) {
  add_name(table, definition.database, definition.id());
  for (const UnloggedCascade& cascade : definition.cascades) add_parent(table, definition.database, cascade.parent);
}

std::set<SchemaVersion> TableLinks::children_of(SchemaVersion table) const {
  std::set<SchemaVersion> children;
  parents_.collect(own_, table, children);
  return children;
}

std::set<SchemaVersion> TableLinks::neighbors_of(SchemaVersion table) const {
  std::set<SchemaVersion> neighbors = children_of(table);
  own_.collect(parents_, table, neighbors);
  own_.collect(own_, table, neighbors);
  return neighbors;
}

std::string reason_of_link(const std::string& held_table) {
  return "it takes the name of the held table '" + held_table + "', or shares a cascading foreign key with it";
}

}  // namespace weir::databases
