#include <weir/node/catalog_support.hpp>

#include <weir/node/api_json.hpp>

namespace weir {

namespace api {
WEIR_API_TYPE(CatalogInfo)
}

api::CatalogInfo catalog_info(const std::vector<CatalogObject>& objects) {
  api::CatalogInfo all;
  for (const CatalogObject& object : objects) {
    api::CatalogObjectInfo& info = all.objects.emplace_back(api::CatalogObjectInfo{object.noun(), object.name});
    if (!object.owner.empty()) info.owner = object.owner;
    if (object.job != 0) info.job = object.job;
    if (!object.definition.empty()) info.definition = object.definition;
    for (const auto& [name, type] : object.columns) info.columns.push_back({name, type});
  }
  return all;
}

std::vector<CatalogObject> objects_in(const api::CatalogInfo& info) {
  using enum CatalogObject::Kind;
  std::vector<CatalogObject> objects;
  for (const api::CatalogObjectInfo& one : info.objects) {
    for (const CatalogObject::Kind kind : {Table, View, MaterializedView, Function, Secret}) {
      if (CatalogObject{kind}.noun() != one.kind) continue;
      objects.push_back({kind, one.name, one.owner.value_or(""), one.job.value_or(0), one.definition.value_or("")});
      for (const auto& [name, type] : one.columns) objects.back().columns.push_back({name, type});
    }
  }
  return objects;
}

}  // namespace weir
