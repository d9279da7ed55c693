// Applies the TableUpdate objects of the REST specification that Weir sends.
#include <algorithm>
#include <set>

#include <weir/base/check.hpp>
#include <weir/lake/catalog_library.hpp>

namespace weir::lake {
namespace {

constexpr int kLastReservedPartitionId = 999;

/// The greatest number that any of these keys has, at any depth.
int highest_id(const Json& tree, std::initializer_list<const char*> keys, int highest) {
  if (!tree.is_structured()) return highest;
  for (const char* key : keys) {
    if (const Json& id = member(tree, key); id.is_number()) highest = std::max(highest, id.get<int>());
  }
  for (const Json& child : tree) highest = highest_id(child, keys, highest);
  return highest;
}

void add_with_next_id(Json& list, Json added, const char* key) {
  added[key] = highest_id(list, {key}, -1) + 1;
  list.push_back(std::move(added));
}

void add_schema(Json& table, const Json& schema) {
  add_with_next_id(table["schemas"], schema, "schema-id");
  table["last-column-id"] = highest_id(schema, {"id", "element-id", "key-id", "value-id"}, table.value("last-column-id", 0));
}

void add_spec(Json& table, const Json& spec) {
  add_with_next_id(table["partition-specs"], spec, "spec-id");
  table["last-partition-id"] = highest_id(spec, {"field-id"}, table.value("last-partition-id", kLastReservedPartitionId));
}

/// The ID -1 stands for the schema that was added last.
void use_schema(Json& table, int id) {
  const Json schemas = table.at("schemas");
  table["current-schema-id"] = id == -1 ? schemas.back().at("schema-id").get<int>() : id;
  for (const Json& schema : schemas) {
    if (table["format-version"] == 1 && schema.at("schema-id") == table["current-schema-id"]) table["schema"] = schema;
  }
}

void add_snapshot(MetadataFile& metadata, const Json& snapshot) {
  Json& table = metadata.fields;
  metadata.snapshots.append_json(snapshot);
  table["last-updated-ms"] = std::max(table["last-updated-ms"], snapshot.at("timestamp-ms"));
  if (table["format-version"] >= 2) table["last-sequence-number"] = snapshot.at("sequence-number");
  if (table["format-version"] >= 3)
    table["next-row-id"] = snapshot.at("first-row-id").get<std::int64_t>() + snapshot.at("added-rows").get<std::int64_t>();
}

/// Weir moves the main branch only to a snapshot that the same commit adds.
void set_reference(MetadataFile& metadata, Json update) {
  Json& table = metadata.fields;
  const std::string name = update.at("ref-name");
  update.erase("action");
  update.erase("ref-name");
  table["refs"][name] = update;
  const Json& id = update.at("snapshot-id");
  if (name != "main" || table["current-snapshot-id"] == id) return;
  table["current-snapshot-id"] = id;
  metadata.snapshot_log.append_json({{"timestamp-ms", metadata.snapshots.find(id)->time_ms}, {"snapshot-id", id}});
}

void remove_entries(Json& table, const char* list, const std::set<VersionId>& snapshots) {
  if (!member(table, list).is_array()) return;
  std::erase_if(table[list].get_ref<Json::array_t&>(),
                [&](const Json& entry) { return snapshots.contains(entry.at("snapshot-id").get<VersionId>()); });
}

/// A gap in the log would make time travel find the wrong snapshot, so all entries before a removed one go too.
void remove_snapshots(MetadataFile& metadata, const std::set<VersionId>& removed) {
  for (const char* list : {"statistics", "partition-statistics"}) remove_entries(metadata.fields, list, removed);
  metadata.snapshots.erase_if([&](const iceberg::Snapshot& entry) { return removed.contains(entry.id); });
  bool has_gap = false;
  metadata.snapshot_log.erase_if([&](const iceberg::Snapshot& entry) { return has_gap |= removed.contains(entry.id); });
}

void remove_properties(Json& table, const Json& keys) {
  if (!member(table, "properties").is_object()) return;
  for (const Json& key : keys) table["properties"].erase(key.get<std::string>());
}

void set_format_version(Json& table, std::int64_t version) {
  table["format-version"] = version;
  if (version == 1) return;
  table.erase("schema");
  table.erase("partition-spec");
  table.emplace("last-sequence-number", 0);
  if (version >= 3) table.emplace("next-row-id", 0);
}

void apply_update(MetadataFile& metadata, const Json& update) {
  Json& table = metadata.fields;
  const std::string action = update.at("action");
  if (action == "add-snapshot") add_snapshot(metadata, update.at("snapshot"));
  else if (action == "set-snapshot-ref") set_reference(metadata, update);
  else if (action == "remove-snapshot-ref") table["refs"].erase(update.at("ref-name").get<std::string>());
  else if (action == "remove-statistics") remove_entries(table, "statistics", {update.at("snapshot-id").get<VersionId>()});
  else if (action == "remove-partition-statistics")
    remove_entries(table, "partition-statistics", {update.at("snapshot-id").get<VersionId>()});
  else if (action == "set-properties") table["properties"].update(update.at("updates"));
  else if (action == "remove-properties") remove_properties(table, update.at("removals"));
  else if (action == "add-schema") add_schema(table, update.at("schema"));
  else if (action == "set-current-schema") use_schema(table, update.at("schema-id"));
  else if (action == "add-spec") add_spec(table, update.at("spec"));
  else if (action == "upgrade-format-version") set_format_version(table, update.at("format-version"));
  else WEIR_CHECK(false, "the Hadoop catalog does not know an update", action);
}

}  // namespace

MetadataFile first_metadata(const Json& request, const std::string& location) {
  Json table = Json::parse(R"({"default-spec-id": 0, "default-sort-order-id": 0, "sort-orders": [{"order-id": 0, "fields": []}]})");
  table["table-uuid"] = random_uuid();
  table["location"] = location;
  table["last-updated-ms"] = now_ms();
  table["properties"] = request.value("properties", Json::object());
  set_format_version(table, number_setting(table["properties"], "format-version", 2));
  table["properties"].erase("format-version");
  if (table["format-version"] < 3) table["current-snapshot-id"] = -1;
  add_schema(table, request.at("schema"));
  use_schema(table, -1);
  add_spec(table, request.value("partition-spec", Json{{"fields", Json::array()}}));
  if (table["format-version"] == 1) table["partition-spec"] = table["partition-specs"][0].at("fields");
  return {std::move(table)};
}

MetadataFile updated_metadata(MetadataFile metadata, const Json& updates, const std::string& file) {
  constexpr std::int64_t kDefaultLoggedVersions = 100;
  Json& table = metadata.fields;
  const std::int64_t previous_ms = table.at("last-updated-ms");
  table["last-updated-ms"] = std::max(now_ms(), previous_ms + 1);
  if (!table.contains("schemas")) {  // optional in format version 1
    add_schema(table, table.at("schema"));
    use_schema(table, -1);
  }
  std::set<VersionId> removed;  // in one pass
  for (const Json& update : updates) {
    if (update.at("action") == "remove-snapshots") removed.merge(update.at("snapshot-ids").get<std::set<VersionId>>());
    else apply_update(metadata, update);
  }
  if (!removed.empty()) remove_snapshots(metadata, removed);

  const std::string location = table.at("location");
  Json& log = table["metadata-log"];
  log.push_back({{"timestamp-ms", previous_ms}, {"metadata-file", location + (location.ends_with('/') ? "" : "/") + file}});
  const std::int64_t kept = number_setting(member(table, "properties"), "write.metadata.previous-versions-max", kDefaultLoggedVersions);
  if (std::ssize(log) > kept) log.erase(log.begin(), log.end() - kept);
  return metadata;
}

}  // namespace weir::lake
