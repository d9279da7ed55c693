// The tables, views, functions and models that a script has defined so far. The catalog lives in memory, and is empty at the start of every
// run. The tables of an external catalog (external_catalog.hpp) appear in it as well, and so do the objects of a cluster (stored_catalog.hpp).
//
// It stores definitions as syntax trees, which the binder types wherever a query uses them. Entries are immutable, so a later DROP or ALTER
// does not affect a plan that holds one.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include <weir/sql/statement.hpp>

namespace weir {
struct ModelCommands;
}

namespace weir::sql {

/// The database in which unqualified names are resolved.
struct Database {
  std::string catalog = "default_catalog";
  std::string name = "default_database";
  friend auto operator<=>(const Database&, const Database&) = default;
};

/// A table, a view, a function or a model.
struct CatalogEntry {
  enum class Kind : std::uint8_t { Table, View, MaterializedView, Function, Model };

  Kind kind = Kind::Table;
  Database database = {};
  syntax::Name name = {};
  bool temporary = false;
  bool external = false;  // a table of an external catalog
  bool stored = false;    // an object of the cluster's catalog

  /// For a table: its normalized definition. LIKE is merged in, names and options are unique, the names in the key, the partitions and the
  /// watermark match their columns exactly, and the key's columns are NOT NULL. For a function, the columns are its parameters.
  syntax::TableDefinition table = {};

  /// For a view: its query, and its column names if it declares any.
  std::shared_ptr<const syntax::Query> query = {};
  std::vector<syntax::Name> column_names = {};
  Database written_in = {};  // the database in which the names in `query` and `body` are resolved

  /// For a function: an expression over its parameters, or else the name of a Java class or a Python function.
  std::optional<syntax::Expr> body = {};
  syntax::Name foreign_class = {};
  std::string language = {};
  std::vector<std::string> files = {};  // USING JAR or ARTIFACT
  bool system = false;                  // takes precedence over a built-in aggregate of the same name

  /// For a model: its inputs. Its outputs and options are in `table`.
  std::vector<syntax::Column> model_inputs = {};
  std::shared_ptr<const ModelCommands> model_commands = {};  // shared by all models of this name; null if there are no live options

  /// Tables and views share a namespace; functions and models each have their own.
  bool is_relation() const { return kind != Kind::Function && kind != Kind::Model; }
  /// `sales`, or `other.sales` outside the default database.
  std::string short_name() const;
  /// `default_catalog.default_database.sales`
  std::string full_name() const;
};

/// Shared by the catalog and by the plans that use the entry.
using CatalogEntryPtr = std::shared_ptr<const CatalogEntry>;

class ExternalCatalog;
class StoredCatalog;
class UserFunctions;

class Catalog {
 public:
  Catalog();

  const Database& current() const { return current_; }

  /// Returns the table or view `[[catalog.]database.]name`. A name without an exact match may match a single name case-insensitively.
  /// Throws SqlError, suggesting the most similar name.
  CatalogEntryPtr table(const syntax::Path& path, const Database& from) const;
  /// Ignores stored objects. Null if there is none. Throws SqlError if an external catalog cannot be read.
  CatalogEntryPtr find_table(const syntax::Path& path, const Database& from) const;
  /// The same among the script's own definitions.
  CatalogEntryPtr find_defined_table(const syntax::Path& path, const Database& from) const;
  /// The same among the objects of the cluster's catalog.
  CatalogEntryPtr find_stored_table(const syntax::Path& path, const Database& from) const;
  /// Matches case-insensitively. Null if the script has defined no such function.
  CatalogEntryPtr find_defined_function(const syntax::Path& path, const Database& from) const;
  /// Also finds a stored function, unless a built-in one has that name.
  CatalogEntryPtr find_function(const syntax::Path& path, const Database& from) const;

  /// Null if there is none of exactly that name.
  CatalogEntryPtr find_model(const syntax::Path& path, const Database& from) const;
  /// Throws SqlError, suggesting the most similar name.
  CatalogEntryPtr model(const syntax::Path& path, const Database& from) const;

  /// Returns the database that `path` refers into. Throws SqlError if there is no such database.
  Database database_of(const syntax::Path& path, const Database& from) const;
  /// Sorted by name. A temporary entry comes before the permanent one that it shadows.
  std::vector<CatalogEntryPtr> entries(const Database& database) const;
  std::vector<CatalogEntryPtr> entries_named(const Database& database, const std::string& name) const;
  void add(CatalogEntryPtr entry);
  void remove(const CatalogEntry& entry);

  std::vector<Database> databases() const;
  bool has(const Database& database) const { return databases_.contains(database); }
  void add(const Database& database) { databases_[database]; }
  void remove(const Database& database) { databases_.erase(database); }
  void use(Database database) { current_ = std::move(database); }

  /// Null unless the catalog of this name is external.
  const ExternalCatalog* external(const std::string& catalog) const;
  /// Null detaches the catalog.
  void attach(const std::string& name, std::shared_ptr<const ExternalCatalog> catalog) { externals_[name] = std::move(catalog); }

  /// Resolves the functions in Java and Python. It is borrowed, and null where they cannot be called.
  UserFunctions* user_functions() const { return user_functions_; }
  void attach(UserFunctions& functions) { user_functions_ = &functions; }

  /// The cluster's catalog is borrowed, and null outside a cluster.
  StoredCatalog* stored() const { return stored_; }
  void attach(StoredCatalog& stored) { stored_ = &stored; }

 private:
  using Entries = std::multimap<std::string, CatalogEntryPtr>;  // by upper-case name

  std::map<Database, Entries> databases_;
  std::map<std::string, std::shared_ptr<const ExternalCatalog>> externals_;  // shared with copies of this catalog
  Database current_;
  StoredCatalog* stored_ = nullptr;
  UserFunctions* user_functions_ = nullptr;
};

}  // namespace weir::sql
