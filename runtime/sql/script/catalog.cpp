#include <weir/sql/catalog.hpp>

#include <algorithm>

#include <weir/base/error_codes.hpp>
#include <weir/base/mapped.hpp>
#include <weir/sql/external_catalog.hpp>
#include <weir/sql/missing_functions.hpp>
#include <weir/sql/stored_catalog.hpp>

namespace weir::sql {
namespace {

bool is_function_entry(const CatalogEntryPtr& entry) { return entry->kind == CatalogEntry::Kind::Function; }

/// Stored objects appear in the default database, and in their own.
bool may_name_stored(const syntax::Path& path, const Database& from) {
  if (path.empty() || path.size() > 3) return false;
  const Database named{path.size() == 3 ? path[0].text : from.catalog, path.size() == 1 ? from.name : path[path.size() - 2].text};
  return named == Database() || named == stored_database() || named == Database{.name = stored_database().name};
}

}  // namespace

std::string CatalogEntry::short_name() const {
  if (database.catalog != Database().catalog) return full_name();
  return database.name == Database().name ? name.text : database.name + "." + name.text;
}

std::string CatalogEntry::full_name() const { return database.catalog + "." + database.name + "." + name.text; }

Catalog::Catalog() { add(current_); }

Database Catalog::database_of(const syntax::Path& path, const Database& from) const {
  if (path.size() > 3) throw SqlError(location_of(path), "a name can have at most three parts: catalog.database.name");
  if (path.size() == 1 && has(from)) return from;
  Database database{path.size() == 3 ? path[0].text : from.catalog, path.size() == 1 ? from.name : path[path.size() - 2].text};
  if (has(database)) return database;
  std::vector<std::string> catalogs;
  std::vector<std::string> names;
  if (const ExternalCatalog* server = external(database.catalog)) names = server->databases();
  if (std::ranges::count(names, database.name) > 0) return database;
  for (const auto& [known, entries] : databases_) {
    catalogs.push_back(known.catalog);
    if (known.catalog == database.catalog) names.push_back(known.name);
  }
  if (names.empty())
    throw SqlError(sqlstate::kFeatureNotSupported, path[0].location,
                   "there is no catalog '" + database.catalog + "'" + did_you_mean(database.catalog, catalogs));
  throw SqlError(sqlstate::kUndefinedTable, path[path.size() == 3 ? 1 : 0].location,
                 "there is no database '" + database.name + "'" + did_you_mean(database.name, names));
}

std::vector<CatalogEntryPtr> Catalog::entries_named(const Database& database, const std::string& name) const {
  std::vector<CatalogEntryPtr> named;
  const auto found = databases_.find(database);
  if (found == databases_.end()) return named;
  for (auto [at, end] = found->second.equal_range(in_capitals(name)); at != end; ++at) {
    named.insert(at->second->temporary ? named.begin() : named.end(), at->second);
  }
  return named;
}

std::vector<CatalogEntryPtr> Catalog::entries(const Database& database) const {
  if (!has(database)) return {};
  auto all = map_values(databases_.at(database));
  std::ranges::sort(all, [](const CatalogEntryPtr& a, const CatalogEntryPtr& b) {
    return a->name.text != b->name.text ? a->name.text < b->name.text : a->temporary && !b->temporary;
  });
  return all;
}

const ExternalCatalog* Catalog::external(const std::string& catalog) const {
  const auto found = externals_.find(catalog);
  return found == externals_.end() ? nullptr : found->second.get();
}

CatalogEntryPtr Catalog::find_table(const syntax::Path& path, const Database& from) const {
  if (CatalogEntryPtr defined = find_defined_table(path, from); defined || path.size() > 3) return defined;
  const ExternalCatalog* server = external(path.size() == 3 ? path[0].text : from.catalog);
  return server == nullptr ? nullptr : server->find_table(path.size() == 1 ? from.name : path[path.size() - 2].text, path.back());
}

CatalogEntryPtr Catalog::find_defined_table(const syntax::Path& path, const Database& from) const {
  if (path.size() > 3) return nullptr;
  const Database database{path.size() == 3 ? path[0].text : from.catalog, path.size() == 1 ? from.name : path[path.size() - 2].text};
  std::vector<CatalogEntryPtr> named = entries_named(database, path.back().text);
  std::erase_if(named, [](const CatalogEntryPtr& entry) { return !entry->is_relation(); });
  const auto is_called = [](const std::string& name) { return [&name](const CatalogEntryPtr& entry) { return entry->name.text == name; }; };
  if (const auto exact = std::ranges::find_if(named, is_called(path.back().text)); exact != named.end()) return *exact;
  return !named.empty() && std::ranges::all_of(named, is_called(named[0]->name.text)) ? named[0] : nullptr;
}

CatalogEntryPtr Catalog::table(const syntax::Path& path, const Database& from) const {
  if (CatalogEntryPtr found = find_table(path, from)) return found;
  if (CatalogEntryPtr found = find_stored_table(path, from)) return found;
  std::vector<std::string> names;
  const bool may_be_stored = stored_ != nullptr && may_name_stored(path, from);
  if (may_be_stored) names = stored_->names(&CatalogObject::is_relation);
  const Database database = may_be_stored ? Database() : database_of(path, from);
  if (const ExternalCatalog* server = external(database.catalog)) names = server->tables(database.name);
  for (const CatalogEntryPtr& entry : entries(database)) {
    if (entry->is_relation()) names.push_back(entry->name.text);
  }
  const std::string& name = path.back().text;
  const bool is_metadata = name.find('$') != std::string::npos && std::ranges::count(names, name.substr(0, name.rfind('$'))) > 0;
  throw SqlError(
      sqlstate::kUndefinedTable, path.back().location,
      "there is no table or view '" + name + "'" + (is_metadata ? "; Weir does not support metadata tables" : did_you_mean(name, names)),
      ErrorDetails{.code = error_codes::kUnknownRelation, .subject = name});
}

CatalogEntryPtr Catalog::find_stored_table(const syntax::Path& path, const Database& from) const {
  return stored_ != nullptr && may_name_stored(path, from) ? stored_->use(CatalogObject::Kind::Table, path.back()) : nullptr;
}

CatalogEntryPtr Catalog::find_function(const syntax::Path& path, const Database& from) const {
  const bool is_in_stored = !path.empty() && is_in_stored_text(path.back().location);
  if (CatalogEntryPtr defined = is_in_stored ? nullptr : find_defined_function(path, from)) return defined;
  if (stored_ == nullptr || !may_name_stored(path, from) || is_built_in_function(in_capitals(path.back().text))) return nullptr;
  return stored_->use(CatalogObject::Kind::Function, path.back());
}

CatalogEntryPtr Catalog::find_defined_function(const syntax::Path& path, const Database& from) const {
  if (path.empty() || path.size() > 3) return nullptr;
  const Database database{path.size() == 3 ? path[0].text : from.catalog, path.size() == 1 ? from.name : path[path.size() - 2].text};
  for (const CatalogEntryPtr& entry : entries_named(database, path.back().text)) {
    if (is_function_entry(entry)) return entry;
  }
  if (path.size() > 1) return nullptr;
  // A TEMPORARY SYSTEM function belongs to no database, so temporary functions are visible from every database.
  for (const auto& [other, unused] : databases_) {
    for (const CatalogEntryPtr& entry : entries_named(other, path.back().text)) {
      if (is_function_entry(entry) && entry->temporary) return entry;
    }
  }
  return nullptr;
}

CatalogEntryPtr Catalog::find_model(const syntax::Path& path, const Database& from) const {
  if (path.size() > 3) return nullptr;
  const Database database{path.size() == 3 ? path[0].text : from.catalog, path.size() == 1 ? from.name : path[path.size() - 2].text};
  for (const CatalogEntryPtr& entry : entries_named(database, path.back().text)) {
    if (entry->kind == CatalogEntry::Kind::Model && entry->name.text == path.back().text) return entry;
  }
  return nullptr;
}

CatalogEntryPtr Catalog::model(const syntax::Path& path, const Database& from) const {
  if (CatalogEntryPtr found = find_model(path, from)) return found;
  std::vector<std::string> names;
  for (const CatalogEntryPtr& entry : entries(database_of(path, from))) {
    if (entry->kind == CatalogEntry::Kind::Model) names.push_back(entry->name.text);
  }
  throw SqlError(sqlstate::kUndefinedObject, path.back().location,
                 "there is no model '" + path.back().text + "'" + did_you_mean(path.back().text, names));
}

void Catalog::add(CatalogEntryPtr entry) {
  Entries& entries = databases_[entry->database];
  std::string key = in_capitals(entry->name.text);
  entries.emplace(std::move(key), std::move(entry));
}

void Catalog::remove(const CatalogEntry& entry) {
  Entries& entries = databases_.at(entry.database);
  auto at = entries.lower_bound(in_capitals(entry.name.text));
  while (at->second.get() != &entry) ++at;
  entries.erase(at);
}

std::vector<Database> Catalog::databases() const { return map_keys(databases_); }

}  // namespace weir::sql
