// Carries out CREATE, ALTER, DROP and USE. A definition is bound once when it is made, so that its faults are told there and not
// where it is used; a table's options are checked when it is used, as in Flink. A statement that fails leaves the catalog as it was.
#pragma once

#include <map>
#include <string>

#include <weir/sql/job_planner.hpp>

namespace weir {
class Options;
}

namespace weir::sql {

class CatalogEditor {
 public:
  /// Models declare their commands among the options, if there are any. Borrows them.
  explicit CatalogEditor(const Options* options = nullptr) : options_(options) {}

  const Catalog& catalog() const { return catalog_; }

  /// Returns the table, view, function or model that CREATE has made, else null. Throws SqlError.
  CatalogEntryPtr apply(const syntax::Statement& statement, JobPlanner& planner, const ScriptSettings& settings);

 private:
  /// What binds definitions.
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
  /// The one that CREATE would collide with.
  CatalogEntryPtr same_as(const CatalogEntry& entry) const;
  Database database_named(const syntax::Statement& statement) const;

  std::shared_ptr<const ModelCommands> commands_of(const CatalogEntry& model);

  const Options* options_;
  std::map<std::string, std::shared_ptr<const ModelCommands>> commands_;  // by the model's short name
  Catalog catalog_;
  std::map<std::string, std::string> default_databases_ = {{Database().catalog, Database().name}};  // by catalog
};

}  // namespace weir::sql
