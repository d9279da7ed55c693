#include <weir/lake/catalog_library.hpp>

#include <weir/lake/hadoop_catalog.hpp>

namespace weir::lake {

Json parse_catalog_json(const std::string& text) {
  int depth = 0;
  bool is_quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char byte = text[i];
    if (byte == '\\') ++i;
    if (byte == '"') is_quoted = !is_quoted;
    if (is_quoted) continue;
    if (byte == ']' || byte == '}') --depth;
    if (byte == '[' || byte == '{') ++depth;
    if (depth > kMaxMetadataDepth) return nullptr;
  }
  Json parsed = Json::parse(text, nullptr, false);
  if (!parsed.is_object()) return nullptr;
  return parsed;
}

std::string text_member(const Json& object, std::string_view key) {
  const Json& value = member(object, key);
  return value.is_string() ? value.get<std::string>() : "";
}

Properties text_members(const Json& object) {
  Properties texts;
  for (const auto& item : object.items()) {
    if (item.value().is_string()) texts[item.key()] = item.value().get<std::string>();
  }
  return texts;
}

std::vector<std::string> namespace_levels(const std::string& name) {
  std::vector<std::string> levels(1);
  for (const char byte : name) {
    if (byte == '.') levels.emplace_back();
    else levels.back() += byte;
  }
  return levels;
}

std::unique_ptr<IcebergCatalog> open_iceberg_catalog(const LakeProperties& properties, const StopSignal& stop) {
  return properties.text({"uri"}).empty() ? hadoop_catalog(properties, stop) : rest_catalog(properties, stop);
}

std::unique_ptr<IcebergTableHandle> open_iceberg_table(const LakeAddress& address, const StopSignal& stop) {
  return address.is_rest() ? rest_catalog(address.properties, stop)->table(address.name) : hadoop_table(open_table_folder(address, stop));
}

}  // namespace weir::lake
