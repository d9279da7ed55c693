// Executes CREATE, ALTER, DROP and USE. A definition is bound once when it is created, so that its errors are reported there and not where
// it is used. As in Flink, a table's options are checked only when it is used. A statement that fails leaves the catalog unchanged.
#pragma once

#include <map>
#include <string>

#include <weir/sql/catalog_snapshot.hpp>
#include <weir/sql/job_planner.hpp>

namespace weir {
class Options;
}

namespace weir::sql {

/// Returns the entry of a CREATE in the default database, unchecked and without the columns of LIKE or AS.
CatalogEntry entry_as_written(const syntax::Statement& create);

class CatalogEditor {
 public:
  /// If `options` is not null, models declare their live options in it. It must outlive the editor.
  explicit CatalogEditor(const Options* options = nullptr) : options_(options) {}

  const Catalog& catalog() const { return catalog_; }
  Catalog& catalog() { return catalog_; }
  CatalogSnapshot& snapshot() { return *snapshot_; }

  /// Returns the table, view, function or model that a CREATE has made, and otherwise null. Throws SqlError.
  CatalogEntryPtr apply(const syntax::Statement& statement, JobPlanner& planner, const ScriptSettings& settings);

 private:
  /// What is needed to bind a definition.
  struct Checker {
    JobPlanner& planner;
    const ScriptSettings& settings;
  };

  CatalogEntryPtr create(const syntax::Statement& create, const Checker& checker);
  void alter(const syntax::Statement& alter, const Checker& checker);
  void drop(const syntax::Statement& drop);
  void create_database(const syntax::Statement& create);
  void create_catalog(const syntax::Statement& create);
  void drop_databases(const syntax::Statement& drop);

  CatalogEntryPtr put(CatalogEntry entry, const CatalogEntryPtr& replaced, const Checker& checker);
  /// Returns the existing entry that `entry` would collide with.
  CatalogEntryPtr same_as(const CatalogEntry& entry) const;
  Database database_named(const syntax::Statement& statement) const;

  std::shared_ptr<const ModelCommands> commands_of(const CatalogEntry& model);

  const Options* options_;
  std::map<std::string, std::shared_ptr<const ModelCommands>> commands_;  // by the model's short name
  Catalog catalog_;
  std::shared_ptr<CatalogSnapshot> snapshot_ = std::make_shared<CatalogSnapshot>();                 // shared with the external catalogs
  std::map<std::string, std::string> default_databases_ = {{Database().catalog, Database().name}};  // by catalog
};

}  // namespace weir::sql
