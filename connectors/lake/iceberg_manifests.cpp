// The names and ids of fields are those of Iceberg's table specification, version 2.
#include <algorithm>

#include <weir/lake/library.hpp>

namespace weir::lake {
namespace {

constexpr int kExisting = 0;  // the status of a manifest's entry
constexpr int kAdded = 1;

constexpr const char* kListSchema = R"({"type": "record", "name": "manifest_file", "fields": [
  {"field-id": 500, "name": "manifest_path", "type": "string"},
  {"field-id": 501, "name": "manifest_length", "type": "long"},
  {"field-id": 502, "name": "partition_spec_id", "type": "int"},
  {"field-id": 517, "name": "content", "type": "int", "default": 0},
  {"field-id": 515, "name": "sequence_number", "type": "long", "default": 0},
  {"field-id": 516, "name": "min_sequence_number", "type": "long", "default": 0},
  {"field-id": 503, "name": "added_snapshot_id", "type": "long"},
  {"field-id": 504, "name": "added_files_count", "type": "int"},
  {"field-id": 505, "name": "existing_files_count", "type": "int"},
  {"field-id": 506, "name": "deleted_files_count", "type": "int"},
  {"field-id": 512, "name": "added_rows_count", "type": "long"},
  {"field-id": 513, "name": "existing_rows_count", "type": "long"},
  {"field-id": 514, "name": "deleted_rows_count", "type": "long"},
  {"field-id": 507, "name": "partitions", "default": null, "type": ["null", {"type": "array", "element-id": 508, "items":
    {"type": "record", "name": "r508", "fields": [
      {"field-id": 509, "name": "contains_null", "type": "boolean"},
      {"field-id": 518, "name": "contains_nan", "type": ["null", "boolean"], "default": null},
      {"field-id": 510, "name": "lower_bound", "type": ["null", "bytes"], "default": null},
      {"field-id": 511, "name": "upper_bound", "type": ["null", "bytes"], "default": null}]}}]},
  {"field-id": 519, "name": "key_metadata", "type": ["null", "bytes"], "default": null}]})";

constexpr const char* kEntrySchema = R"({"type": "record", "name": "manifest_entry", "fields": [
  {"field-id": 0, "name": "status", "type": "int"},
  {"field-id": 1, "name": "snapshot_id", "type": ["null", "long"], "default": null},
  {"field-id": 3, "name": "sequence_number", "type": ["null", "long"], "default": null},
  {"field-id": 4, "name": "file_sequence_number", "type": ["null", "long"], "default": null},
  {"field-id": 2, "name": "data_file", "type": {"type": "record", "name": "r2", "fields": [
    {"field-id": 134, "name": "content", "type": "int"},
    {"field-id": 100, "name": "file_path", "type": "string"},
    {"field-id": 101, "name": "file_format", "type": "string"},
    {"field-id": 102, "name": "partition", "type": {"type": "record", "name": "r102", "fields": []}},
    {"field-id": 103, "name": "record_count", "type": "long"},
    {"field-id": 104, "name": "file_size_in_bytes", "type": "long"}]}}]})";

/// Readers go by ids, and Avro does not take every column's name.
std::string partition_field_name(std::size_t index) { return "p" + std::to_string(index); }

Json entry_schema(const IcebergVersion& table) {
  Json schema = Json::parse(kEntrySchema);
  Json& partition = schema["fields"][4]["type"]["fields"][3]["type"]["fields"];
  for (const Json& field : table.partition_spec().at("fields")) {
    Json type = table.source_of(field).at("type");
    if (type == "date") type = {{"type", "int"}, {"logicalType", "date"}};
    partition.push_back({{"field-id", field.at("field-id")},
                         {"name", partition_field_name(partition.size())},
                         {"type", Json::array({"null", type})},
                         {"default", nullptr}});
  }
  return schema;
}

Json added_entry(const IcebergVersion& table, const Json& snapshot, const DataFile& file) {
  Json partition;
  for (const Json& value : file.partition.empty() ? Json() : Json::parse(file.partition))
    partition[partition_field_name(partition.size())] = value;
  const Json data{{"content", 0},
                  {"file_path", table.url_of(file.name)},
                  {"file_format", "PARQUET"},
                  {"partition", partition},
                  {"record_count", file.rows},
                  {"file_size_in_bytes", file.bytes}};
  const Json& sequence = snapshot.at("sequence-number");
  return {{"status", kAdded},
          {"snapshot_id", snapshot.at("snapshot-id")},
          {"sequence_number", sequence},
          {"file_sequence_number", sequence},
          {"data_file", data}};
}

Json current_manifests(const IcebergVersion& table, const Json& list_schema) {
  if (table.snapshot().is_null()) return Json::array();
  const std::string name = table.name_of(table.snapshot().at("manifest-list"));
  Json list = avro_records(table.folder, name, list_schema);
  // A file that was cut after its header is valid Avro, and the next snapshot would drop all rows.
  if (list.empty() && number_setting(member(table.snapshot(), "summary"), "total-data-files", 0) > 0) refuse_corrupt(name);
  return list;
}

/// Readers open every manifest. So when Weir's own small ones are many, they leave the list, and this returns their entries.
Json take_small_manifests(const IcebergVersion& table, Json::array_t& list) {
  constexpr std::int64_t kDefaultCount = 100;
  constexpr std::int64_t kEnoughFiles = 5000;  // less than a megabyte of entries
  const std::string own = table.url_of(std::string(kOwnManifests));
  const auto is_small = [&](const Json& manifest) {
    return manifest.at("manifest_path").get_ref<const std::string&>().starts_with(own) &&
           manifest.at("partition_spec_id") == table.partition_spec().at("spec-id") && manifest.at("existing_files_count") < kEnoughFiles;
  };
  const Json& properties = member(table.metadata, "properties");
  Json entries = Json::array();
  if (member(properties, "commit.manifest-merge.enabled") == "false") return entries;
  if (std::ranges::count_if(list, is_small) < number_setting(properties, "commit.manifest.min-count-to-merge", kDefaultCount))
    return entries;
  const Json schema = entry_schema(table);
  for (const Json& manifest : list) {
    if (!is_small(manifest)) continue;
    const std::string name = table.name_of(manifest.at("manifest_path"));
    Json stored = avro_records(table.folder, name, schema);
    if (stored.empty()) refuse_corrupt(name);  // it was cut after its header; Weir writes one block
    for (Json& entry : stored) {
      entry["status"] = kExisting;
      entries.push_back(std::move(entry));
    }
  }
  std::erase_if(list, is_small);
  return entries;
}

/// A manifest's record in the list, without its path and length.
Json summary_of(const Json& entries, const Json& snapshot) {
  Json summary{{"added_snapshot_id", snapshot.at("snapshot-id")}};
  summary["sequence_number"] = summary["min_sequence_number"] = snapshot.at("sequence-number");
  for (const std::string status : {"added", "existing", "deleted"}) summary[status + "_files_count"] = summary[status + "_rows_count"] = 0;
  const auto add = [&](const std::string& key, std::int64_t more) { summary[key] = summary[key].get<std::int64_t>() + more; };
  for (const Json& entry : entries) {
    const std::string status = entry.at("status") == kAdded ? "added" : "existing";
    add(status + "_files_count", 1);
    add(status + "_rows_count", entry.at("data_file").at("record_count"));
    summary["min_sequence_number"] = std::min(summary["min_sequence_number"], entry.at("sequence_number"));
  }
  return summary;
}

}  // namespace

std::vector<std::string> write_manifests(const IcebergVersion& table, const Json& snapshot, std::span<const DataFile> files) {
  const Json list_schema = Json::parse(kListSchema);
  Json list = current_manifests(table, list_schema);
  Json entries = take_small_manifests(table, list.get_ref<Json::array_t&>());
  for (const DataFile& file : files) entries.push_back(added_entry(table, snapshot, file));

  const Json& spec = table.partition_spec();
  const Json notes{{"format-version", "2"},
                   {"content", "data"},
                   {"schema", table.schema().dump()},
                   {"schema-id", table.schema().at("schema-id").dump()},
                   {"partition-spec", spec.at("fields").dump()},
                   {"partition-spec-id", spec.at("spec-id").dump()}};
  const std::string manifest = avro_file(entry_schema(table), entries, notes);
  const std::string stem = std::string(kOwnManifests) + random_uuid();
  std::vector<std::string> names{stem + "-manifest.avro", stem + "-list.avro"};
  Json& listed = list.emplace_back(summary_of(entries, snapshot));
  listed["manifest_path"] = table.url_of(names[0]);
  listed["manifest_length"] = manifest.size();
  listed["partition_spec_id"] = spec.at("spec-id");
  table.folder.replace(names[0], manifest);
  table.folder.replace(names[1], avro_file(list_schema, list, {{"format-version", "2"}}));
  return names;
}

}  // namespace weir::lake
