#include <weir/shell/catalog_listings.hpp>

#include <algorithm>

#include <weir/base/sql_states.hpp>
#include <weir/sql/listings.hpp>

namespace weir::shell {
namespace {

api::QueryResult listing_with(std::initializer_list<const char*> columns) {
  api::QueryResult result;
  for (const char* name : columns) result.columns.push_back({name, "STRING"});
  return result;
}

/// As in Flink, SHOW TABLES includes the views.
api::QueryResult list_objects(const CatalogCommand& command, const std::vector<CatalogObject>& objects) {
  api::QueryResult result = listing_with({"name", "job", "kind", "owner"});
  for (const CatalogObject& object : objects) {
    const bool is_listed = command.kind == CatalogObject::Kind::Table ? object.is_relation() : object.kind == command.kind;
    if (!is_listed || !sql::name_is_like(object.name, command.value)) continue;
    const auto job = object.job == 0 ? std::nullopt : std::optional(std::to_string(object.job));
    result.rows.push_back({object.name, job, object.noun(), object.owner.empty() ? "admin" : object.owner});
  }
  std::ranges::sort(result.rows);
  return result;
}

api::QueryResult list_dependencies(const CatalogCommand& command, const std::vector<CatalogLinks>& all, const Principal& principal) {
  api::QueryResult result = listing_with({"name", "kind", "used_by"});
  for (const CatalogLinks& user : all) {
    for (const CatalogObject& used : user.uses) {
      const bool is_visible = used.kind != CatalogObject::Kind::Secret || principal.owns(used.owner);
      if (is_visible && sql::name_is_like(used.name, command.value)) result.rows.push_back({used.name, used.noun(), user.label()});
    }
  }
  std::ranges::sort(result.rows);
  return result;
}

api::QueryResult show_definition(const CatalogObject& object, const Principal& principal) {
  if (object.kind == CatalogObject::Kind::Secret)
    throw Failure("permission denied: the value of a secret is never shown", sqlstate::kInsufficientPrivilege);
  if (object.definition.empty() && object.job != 0 && principal.owns(object.owner))
    throw Failure(object.label() + " is defined by the script of job " + std::to_string(object.job) + ", which the job's page shows");
  if (object.definition.empty())
    throw Failure("permission denied: this token may not see the definition of " + object.label(), sqlstate::kInsufficientPrivilege);
  api::QueryResult result = listing_with({"definition"});
  result.rows.push_back({object.definition});
  if (object.is_suspended()) result.notices.push_back("the view is suspended until it is altered: " + object.suspension.failure);
  return result;
}

}  // namespace

api::QueryResult catalog_listing(const CatalogCommand& command, ClusterCatalog& catalog, const Principal& principal) {
  using Verb = CatalogCommand::Verb;
  if (command.verb == Verb::ListDependencies) return list_dependencies(command, catalog.links(), principal);
  const std::vector<CatalogObject> objects = catalog.objects(principal);
  if (command.verb == Verb::List) return list_objects(command, objects);
  const auto found = std::ranges::find(objects, command.object().key(), &CatalogObject::key);
  if (found == objects.end()) throw Failure("there is no " + command.object().label(), command.object().undefined_state());
  if (command.verb == Verb::ShowCreate) return show_definition(*found, principal);
  api::QueryResult result = listing_with({"name", "type"});
  for (const auto& [name, type] : found->columns) result.rows.push_back({name, type});
  return result;
}

}  // namespace weir::shell
