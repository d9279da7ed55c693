// The tables, views, functions and models that a script has defined so far. A catalog is in memory and begins empty with every run.
//
// It keeps definitions as they were written; the binder gives them types where a query names them. Entries are never changed, so a
// plan that holds one is not touched by a later DROP or ALTER.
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

/// Where names without a catalog or a database are looked for.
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

  /// Of a table. LIKE is merged in, no name or option comes twice, the names of its key, partitions and watermark are exactly those of
  /// columns, and the key's columns are NOT NULL. Of a function, the columns are its parameters.
  syntax::TableDefinition table = {};

  /// Of a view, with the names that it gives to the columns, if it does.
  std::shared_ptr<const syntax::Query> query = {};
  std::vector<syntax::Name> column_names = {};
  Database written_in = {};  // look there for the names in `query` and `body`

  /// Of a function: an expression of its parameters, or else the name of a Java class.
  std::optional<syntax::Expr> body = {};
  syntax::Name foreign_class = {};

  /// Of a model, whose outputs and options are in `table`.
  std::vector<syntax::Column> model_inputs = {};
  std::shared_ptr<const ModelCommands> model_commands = {};  // shared by all models of its name; null where nothing can be set

  /// Tables and views share their names; functions and models each have their own.
  bool is_relation() const { return kind != Kind::Function && kind != Kind::Model; }
  /// `sales`, or `other.sales` outside the default database.
  std::string short_name() const;
  /// `default_catalog.default_database.sales`
  std::string full_name() const;
};

/// Shared by the catalog and by the plans that name it.
using CatalogEntryPtr = std::shared_ptr<const CatalogEntry>;

class Catalog {
 public:
  Catalog();

  const Database& current() const { return current_; }

  /// The table or view `[[catalog.]database.]name`. A name that matches none may match a single one in another case. Throws
  /// SqlError with the nearest name.
  CatalogEntryPtr table(const syntax::Path& path, const Database& from) const;
  /// Null if there is none.
  CatalogEntryPtr find_table(const syntax::Path& path, const Database& from) const;
  /// Null if the script has defined none of that name, in any case.
  CatalogEntryPtr find_function(const syntax::Path& path, const Database& from) const;

  /// Null if there is none of exactly that name.
  CatalogEntryPtr find_model(const syntax::Path& path, const Database& from) const;
  /// Throws SqlError with the nearest name.
  CatalogEntryPtr model(const syntax::Path& path, const Database& from) const;

  /// The database in which `path` names something. Throws SqlError if there is no such database.
  Database database_of(const syntax::Path& path, const Database& from) const;
  /// By name, the temporary one first; it hides the other.
  std::vector<CatalogEntryPtr> entries(const Database& database) const;
  std::vector<CatalogEntryPtr> entries_named(const Database& database, const std::string& name) const;
  void add(CatalogEntryPtr entry);
  void remove(const CatalogEntry& entry);

  std::vector<Database> databases() const;
  bool has(const Database& database) const { return databases_.contains(database); }
  void add(const Database& database) { databases_[database]; }
  void remove(const Database& database) { databases_.erase(database); }
  void use(Database database) { current_ = std::move(database); }

 private:
  using Entries = std::multimap<std::string, CatalogEntryPtr>;  // by name in capitals

  std::map<Database, Entries> databases_;
  Database current_;
};

}  // namespace weir::sql
