// Tables of a mirror must advance together if a cascading foreign key links them, because the target computes the cascade from its own rows,
// and if one takes the name of another. A value.
#pragma once

#include <map>
#include <set>

#include <weir/connectors/source_schema.hpp>

namespace weir::databases {

class TableLinks {
 public:
  /// Adds a name that the table has or had.
  void add_name(SchemaVersion table, const std::string& database, const std::string& name);
  void add_parent(SchemaVersion table, const std::string& database, const std::string& parent);
  /// Adds the name and the foreign keys of one of the table's definitions.
  void add(SchemaVersion table, const TableDefinition& definition);

  std::set<std::string> names_of(SchemaVersion table) const { return own_.names_of(table); }
  std::set<std::string> parents_of(SchemaVersion table) const { return parents_.names_of(table); }
  /// The tables into which its changes cascade.
  std::set<SchemaVersion> children_of(SchemaVersion table) const;
  /// Its children, its parents, and the tables that share a name with it, which include the table itself.
  std::set<SchemaVersion> neighbors_of(SchemaVersion table) const;

 private:
  using Name = std::pair<std::string, std::string>;  // with its database

  /// A relation that is searched in both directions.
  struct NameIndex {
    std::map<SchemaVersion, std::set<Name>> names;
    std::map<Name, std::set<SchemaVersion>> tables;

    void add(SchemaVersion table, const Name& name);
    std::set<std::string> names_of(SchemaVersion table) const;
    /// Adds the tables that have one of the names which `table` has in `other`.
    void collect(const NameIndex& other, SchemaVersion table, std::set<SchemaVersion>& found) const;
  };

  NameIndex own_;
  NameIndex parents_;
};

/// The reason for a table that is held only because of such a link.
std::string reason_of_link(const std::string& held_table);

}  // namespace weir::databases
