#include <weir/lake/lake_address.hpp>

#include <filesystem>

#include <weir/encoding/ascii.hpp>
#include <weir/lake/hadoop_catalog.hpp>
#include <weir/lake/table_storage.hpp>

namespace weir {

std::string LakeProperties::text(std::initializer_list<const char*> keys) const {
  for (const char* key : keys) {
    if (const auto found = values.find(key); found != values.end()) return found->second;
  }
  return "";
}

bool LakeProperties::enabled(const char* key) const { return ascii::lowercase(text({key})) == "true"; }

Secret LakeProperties::secret(std::initializer_list<const char*> keys) const {
  for (const char* key : keys) {
    if (const auto found = values.find(key); found != values.end()) return Secret::text(found->second);
    if (const auto found = secrets.find(key); found != secrets.end()) return found->second;
  }
  return {};
}

std::string LakeAddress::text() const {
  if (is_rest()) return name.text();
  std::string location = normalized_location(server ? server->root + path : path);
  if (server || !lake::FileUrl(location).scheme.empty()) return location;
  return std::filesystem::absolute(location + "/").lexically_normal().parent_path();
}

LakeAddress iceberg_address(LakeProperties catalog, LakeTableName name) {
  std::string path;
  if (catalog.text({"uri"}).empty()) {
    if (catalog.text({"warehouse"}).empty()) throw PermanentFailure("an Iceberg catalog needs the property 'uri' or 'warehouse'");
    path = normalized_location(catalog.text({"warehouse"})) + "/" + lake::hadoop_folder(name);
  }
  return {std::move(path), std::nullopt, std::move(catalog), std::move(name)};
}

}  // namespace weir
