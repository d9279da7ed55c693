// The objects of a cluster's catalog, as one script or query sees them. They are consulted only for a name that would otherwise be an error,
// so they never change the meaning of a script. A definition is parsed when it is first used, and the names in it refer to other stored
// objects, never to the script's own. One thread; it must outlive the plans that use it.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/graph/catalog_links.hpp>
#include <weir/sql/catalog.hpp>
#include <weir/sql/job_planner.hpp>
#include <weir/sql/lexer.hpp>

namespace weir::sql {

/// Returns the objects. Of several with one name, the first counts. An object that the user must not use has no definition.
using StoredObjects = std::function<std::vector<CatalogObject>()>;

/// `weir.public`, which also reaches a stored object that the script shadows.
inline Database stored_database() { return {"weir", "public"}; }

/// Whether the location is in a stored definition instead of the user's text.
bool is_in_stored_text(const Location& location);

/// Whether the text refers to columns without naming them, by `*` or NATURAL.
bool selects_all_columns(const std::vector<Token>& tokens);

CatalogObject::Column catalog_column(const std::string& name, const rows::DataType& type);
std::vector<CatalogObject::Column> catalog_columns(const std::vector<DescribedColumn>& columns);
/// Call it within run_on_deep_stack(). Throws SqlError.
rows::Fields fields_of_object(const CatalogObject& object);

class StoredCatalog {
 public:
  enum class User : std::uint8_t { Script, Query };
  enum class Uses : std::uint8_t { Direct, Transitive };

  /// Calls `load` at most once, and only if a name is looked up.
  explicit StoredCatalog(StoredObjects load, User user = User::Script) : load_(std::move(load)), user_(user) {}

  /// Null if there is none. Any kind of relation finds the others too.
  const CatalogObject* object(CatalogObject::Kind kind, const std::string& name);
  /// The same, but records the use. Another job's materialized view becomes a table of the connector 'view'. For one without a job, see
  /// stored_view.hpp. Throws SqlError.
  CatalogEntryPtr use(CatalogObject::Kind kind, const syntax::Name& name);
  std::vector<std::string> names(const std::function<bool(const CatalogObject&)>& wanted);

  /// Records the secrets and the column names in the user's text. Call it after planning. Throws SqlError for an unknown secret.
  void scan(ScriptText& text, const Placeholders& placeholders);
  void note_column(const std::string& name) { words_.insert(in_capitals(name)); }

  /// Returns the objects that the definition with this key has used so far, other than through a materialized view. An empty key stands
  /// for the user's text.
  std::vector<const CatalogObject*> inputs_of(const std::string& key) const;
  /// Returns what is needed to plan the same text again.
  std::vector<CatalogObject> used_objects() const;
  /// Returns the used objects without their definitions, and with only those columns that the text may refer to. The views of the
  /// job itself are omitted.
  std::vector<CatalogObject> dependencies(Uses uses) const;

 private:
  struct Used {
    const CatalogObject* object = nullptr;
    CatalogEntryPtr entry;
    bool is_direct = false;
  };

  const std::map<std::string, CatalogObject>& objects();
  Used& record(const CatalogObject& object, const Location& location);
  CatalogEntry parse(const CatalogObject& object, const Location& used_at);
  CatalogEntry parse_materialized_view(const CatalogObject& view, ScriptText& definition);

  StoredObjects load_;
  User user_;
  std::optional<std::map<std::string, CatalogObject>> objects_;  // by key
  std::map<std::string, Used> used_;                             // by key
  std::deque<ScriptText> texts_;
  std::map<const ScriptText*, std::string> keys_of_texts_;
  std::map<std::string, std::set<std::string>> references_;  // from key to keys
  std::set<std::string> words_;                              // in upper case
  bool uses_all_columns_ = false;
};

/// A stored definition has `$${NAME}` for the text `${NAME}`, as a script has, but no placeholders.
inline std::string no_placeholder(const std::string& name) { return "${" + name + "}"; }

}  // namespace weir::sql
