// A catalog whose tables a server defines. The server is contacted only when a statement needs a definition or a list that the snapshot
// (catalog_snapshot.hpp) does not have. All functions throw SqlError. One thread.
#pragma once

#include <weir/sql/catalog.hpp>
#include <weir/sql/catalog_snapshot.hpp>
#include <weir/tables/catalog_change.hpp>

namespace weir::sql {

class ExternalCatalog {
 public:
  /// Validates the options of a CREATE CATALOG.
  ExternalCatalog(const syntax::Statement& create, std::shared_ptr<CatalogSnapshot> snapshot);

  /// These three never contact the server.
  const rows::TableOptions& options() const { return options_; }
  std::string default_database() const { return catalog_->default_database(); }
  rows::TableOptions table_options(const std::string& database, const std::string& table) const {
    return catalog_->table_options(database, table);
  }

  std::vector<std::string> databases() const;
  std::vector<std::string> tables(const std::string& database) const;
  /// Null if there is none. All names of a table give the same entry.
  CatalogEntryPtr find_table(const std::string& database, const syntax::Name& name) const;
  /// The entries of a database that find_table() has returned.
  std::vector<CatalogEntryPtr> used_tables(const std::string& database) const;
  /// The definition of such an entry as DDL writes it, with the table's properties in place of the connector's options.
  syntax::TableDefinition stored_definition(const CatalogEntry& table) const;

  bool is_writable() const { return catalog_->is_writable(); }
  bool continues() const { return snapshot_->continues(); }
  /// Returns the catalog as it will be after a change. The server is not changed.
  std::shared_ptr<const ExternalCatalog> after(const rows::CatalogChange& change, const Location& location) const;
  /// Returns nothing if an earlier run has applied the change.
  std::optional<CatalogStep> step_of(const rows::CatalogChange& change, const syntax::Statement& statement) const;

 private:
  using Texts = CatalogSnapshot::Texts;
  using TableName = std::pair<std::string, std::string>;

  Texts recorded_texts(const TableName& name) const;
  void assume(const TableName& name, Texts table);
  const Texts& ask(Texts request, const std::function<Texts(rows::CatalogReader&)>& read) const;
  Location location_of_option(const std::string& key) const;

  syntax::Name name_;
  std::vector<syntax::Option> written_;
  rows::TableOptions options_;
  std::shared_ptr<const rows::TableCatalog> catalog_;  // shared with the results of after() and step_of()
  std::shared_ptr<CatalogSnapshot> snapshot_;          // shared by all catalogs of the script
  std::string id_;

  // The predicted results of the script's DDL.
  std::map<TableName, Texts> changed_tables_;
  std::map<std::string, bool> changed_databases_;  // whether it exists; either way, none of the server's tables remains in it

  mutable std::shared_ptr<rows::CatalogReader> reader_;  // shared with the results of after()
  mutable std::string failure_;                          // so that a script waits for an unreachable server only once
  mutable std::map<TableName, CatalogEntryPtr> entries_;
};

}  // namespace weir::sql
