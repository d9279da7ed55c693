// Iceberg tables of format version 2 whose folder says which version is the newest, as in a Hadoop catalog.
//
//   metadata := ("v" version ".metadata.json")* "version-hint.text" "weir/" (manifest | manifest_list)*
//
// A lane's marker is a property of the table, so it outlives the snapshot that set it.
#include <algorithm>

#include <weir/base/hash.hpp>
#include <weir/lake/library.hpp>

namespace weir::lake {
namespace {

constexpr const char* kKeptSnapshots = "weir.max-snapshots";
constexpr const char* kDeletesVersions = "write.metadata.delete-after-commit.enabled";

std::string version_name(std::int64_t version) { return "metadata/v" + std::to_string(version) + ".metadata.json"; }

const Json& element_with(const Json& array, const std::string& key, const Json& value) {
  for (const Json& element : array) {
    if (element.at(key) == value) return element;
  }
  throw PermanentFailure("its metadata has no entry with the " + key + " " + value.dump());
}

/// Writers spell the same place in several ways.
std::string plain_url(std::string url) {
  if (url.starts_with("file:")) url.erase(0, url.starts_with("file://") ? 7 : 5);
  if (url.starts_with("s3a:") || url.starts_with("s3n:")) url.erase(2, 1);
  while (url.ends_with('/')) url.pop_back();
  return url;
}

/// Numbers the fields of a new table.
struct IcebergTypes {
  int last_id = 0;

  Json type_of(const ParquetField& field) {
    if (!field.is_nested()) return table_type(LakeFormat::Iceberg, field);
    Json type{{"type", table_type(LakeFormat::Iceberg, field)}};
    for (const ParquetField& child : field.type == ParquetType::Map ? field.children[0].children : field.children) {
      const int id = ++last_id;
      if (field.type == ParquetType::Struct) {
        type["fields"].push_back({{"id", id}, {"name", child.name}, {"required", !child.nullable}, {"type", type_of(child)}});
        continue;
      }
      type[child.name] = type_of(child);
      type[child.name + "-id"] = id;
      if (child.name != "key") type[child.name + "-required"] = !child.nullable;
    }
    return type;
  }
};

TableField iceberg_field(TableField field, const Json& type) {
  const auto inner = [&](const std::string& name) {
    return iceberg_field({.name = name, .nullable = !type.value(name + "-required", true), .id = type.at(name + "-id")}, type.at(name));
  };
  field.type = type.is_string() ? type : type.at("type");
  if (field.type == "list") field.children.push_back(inner("element"));
  if (field.type == "map") field.children.push_back({.children = {inner("key"), inner("value")}});
  for (const Json& child : member(type, "fields")) {
    field.children.push_back(
        iceberg_field({.name = child.at("name"), .nullable = child.at("required") == false, .id = child.at("id")}, child.at("type")));
  }
  return field;
}

Json first_metadata(const TableShape& shape, const std::string& location) {
  Json table = Json::parse(R"({"format-version": 2, "last-sequence-number": 0, "current-schema-id": 0, "default-spec-id": 0,
    "partition-specs": [{"spec-id": 0, "fields": []}], "default-sort-order-id": 0, "sort-orders": [{"order-id": 0, "fields": []}],
    "current-snapshot-id": -1, "snapshots": []})");
  IcebergTypes types;
  Json& schema = table["schemas"].emplace_back(types.type_of(shape.schema));
  schema["schema-id"] = 0;
  int partition_id = 999;  // they begin at 1000
  for (const std::string& name : shape.partitioned_by) {
    const std::int64_t id = element_with(schema.at("fields"), "name", name).at("id");
    table["partition-specs"][0]["fields"].push_back(
        {{"name", name}, {"transform", "identity"}, {"source-id", id}, {"field-id", ++partition_id}});
  }
  table["last-partition-id"] = partition_id;
  table["last-column-id"] = types.last_id;
  table["table-uuid"] = random_uuid();
  table["location"] = location;
  table["last-updated-ms"] = now_ms();
  // Each version lists all snapshots, so that without these the metadata would grow with the square of the commits.
  table["properties"] = {{kDeletesVersions, "true"}, {kKeptSnapshots, "1000"}};
  return table;
}

Json next_snapshot(const IcebergVersion& table, std::span<const DataFile> files) {
  std::map<std::string, std::int64_t> added{{"delete-files", 0}, {"position-deletes", 0}, {"equality-deletes", 0}};
  for (const DataFile& file : files) {
    added["data-files"] += 1;
    added["records"] += file.rows;
    added["files-size"] += file.bytes;
  }
  const Json& parent = table.snapshot();
  const Json& before = member(parent, "summary");
  Json summary{{"operation", "append"}, {"engine-name", "weir"}};
  for (const auto& [what, count] : added) {
    const std::string total = "total-" + what;
    if (count > 0) summary["added-" + what] = std::to_string(count);
    if (parent.is_null() || before.contains(total)) summary[total] = std::to_string(number_setting(before, total, 0) + count);
  }
  Json snapshot{{"snapshot-id", hash_bytes(random_uuid()) >> 1},
                {"sequence-number", table.metadata.at("last-sequence-number").get<std::int64_t>() + 1},
                {"timestamp-ms", std::max(now_ms(), table.metadata.at("last-updated-ms").get<std::int64_t>() + 1)},
                {"schema-id", table.schema().at("schema-id")},
                {"summary", summary}};
  if (!parent.is_null()) snapshot["parent-snapshot-id"] = parent.at("snapshot-id");
  return snapshot;
}

class IcebergLog final : public TableLog {
 public:
  IcebergLog(TableFolder& folder, TableShape shape) : folder_(folder), shape_(std::move(shape)), table_{folder} {}

  ParquetField refresh() override {
    // Some readers trust the hint, which a writer may have left behind, or have set back.
    const std::string hint = "metadata/version-hint.text";
    for (load(); folder_.read(hint) != std::to_string(version_); load()) folder_.replace(hint, std::to_string(version_));
    std::vector<std::string> partitions;
    for (const Json& field : table_.partition_spec().at("fields")) {
      if (field.at("transform") != "identity")
        throw PermanentFailure("it uses the partition transform " + field.at("transform").dump() + ", which is not supported");
      partitions.push_back(table_.source_of(field).at("name"));
    }
    require_partitions(shape_, partitions);
    return conformed(LakeFormat::Iceberg, shape_.schema, iceberg_field({}, table_.schema()));
  }

  std::int64_t marker(const std::string& lane) const override { return number_setting(properties(), "weir.lane." + lane, 0); }

  void append(const std::string& lane, std::span<const DataFile> files) override {
    Json snapshot = next_snapshot(table_, files);
    std::vector<std::string> written;
    try {
      written = write_manifests(table_, snapshot, files);
    } catch (const MissingFile&) {
      if (newest_version() == version_) throw;
      return;  // the snapshot has expired meanwhile
    }
    snapshot["manifest-list"] = table_.url_of(written.back());
    Json next = table_.metadata;
    next["properties"]["weir.lane." + lane] = std::to_string(files.back().number);
    next["metadata-log"].push_back({{"timestamp-ms", next["last-updated-ms"]}, {"metadata-file", table_.url_of(version_name(version_))}});
    next["snapshot-log"].push_back({{"timestamp-ms", snapshot["timestamp-ms"]}, {"snapshot-id", snapshot["snapshot-id"]}});
    next["snapshots"].push_back(snapshot);
    next["last-updated-ms"] = snapshot["timestamp-ms"];
    next["last-sequence-number"] = snapshot["sequence-number"];
    next["current-snapshot-id"] = next["refs"]["main"]["snapshot-id"] = snapshot["snapshot-id"];
    next["refs"]["main"]["type"] = "branch";
    const std::vector<std::string> expired = expire(next);
    const std::string name = version_name(version_ + 1);
    const std::string text = next.dump();
    // A request that was sent twice may have met its own file.
    const std::optional<std::string> stored = folder_.create(name, text) ? text : folder_.read(name);
    if (!stored) return;
    for (const std::string& unused : stored == text ? expired : written) folder_.remove(unused);
  }

 private:
  const Json& properties() const { return member(table_.metadata, "properties"); }

  /// Lists the directory, because old versions are deleted and a missing successor therefore proves nothing.
  std::int64_t newest_version() {
    std::int64_t newest = 0;
    for (const std::string& name : folder_.list("metadata", version_ == 0 ? "" : "v")) {
      if (name.starts_with('.') || name.find(".metadata.json") == std::string::npos) continue;
      if (name.find(".gz") != std::string::npos) throw PermanentFailure("its metadata is compressed, which is not supported");
      if (name.starts_with('0') && name.find('-') == 5)
        throw PermanentFailure("its versions are managed by a catalog, such as " + name +
                               "; only tables of a Hadoop catalog are supported");
      if (name.starts_with('v')) newest = std::max<std::int64_t>(newest, std::strtoll(name.c_str() + 1, nullptr, 10));
    }
    return newest;
  }

  void load() {
    std::int64_t newest = newest_version();
    if (newest < version_) throw PermanentFailure("it was removed or replaced while the job ran");
    if (newest == 0) {
      folder_.create(version_name(1), first_metadata(shape_, folder_.location()).dump());
      newest = newest_version();
    }
    auto text = folder_.read(version_name(newest));
    if (!text && newest_version() > newest) return load();
    if (!text) throw Failure(version_name(newest) + " of " + folder_.location() + " was removed while it was read");
    if (newest == version_ && text == text_) return;
    table_.metadata = Json::parse(*text);
    if (const Json& format = table_.metadata.at("format-version"); format != 2)
      throw PermanentFailure("it has the format version " + format.dump() + ", and only 2 is supported");
    if (properties().contains("encryption.key-id")) throw PermanentFailure("it is encrypted, which is not supported");
    if (const std::string location = table_.metadata.at("location"); plain_url(location) != folder_.location())
      throw PermanentFailure("its metadata says that it is in " + location + "; use that path");
    version_ = newest;
    text_ = std::move(*text);
  }

  /// Drops the oldest versions and snapshots as the properties say. Returns the files that only these need.
  std::vector<std::string> expire(Json& next) const {
    constexpr std::int64_t kDefaultVersions = 100;
    std::vector<std::string> unused;
    Json& versions = next["metadata-log"];
    for (; std::ssize(versions) > number_setting(properties(), "write.metadata.previous-versions-max", kDefaultVersions);
         versions.erase(0)) {
      if (member(properties(), kDeletesVersions) == "true") unused.push_back(table_.name_of(versions[0].at("metadata-file")));
    }
    if (next["refs"].size() > 1) return unused;  // tags and other branches have their own rules
    Json& snapshots = next["snapshots"];
    Json& history = next["snapshot-log"];
    for (; std::ssize(snapshots) > number_setting(properties(), kKeptSnapshots, INT64_MAX); snapshots.erase(0)) {
      unused.push_back(table_.name_of(snapshots[0].at("manifest-list")));
      const auto is_expired = [&](const Json& entry) { return entry.at("snapshot-id") == snapshots[0].at("snapshot-id"); };
      history.erase(history.begin(), std::find_if(history.rbegin(), history.rend(), is_expired).base());
    }
    return unused;
  }

  TableFolder& folder_;
  const TableShape shape_;
  IcebergVersion table_;
  std::int64_t version_ = 0;
  std::string text_;  // of that version, to tell the table from another in its place
};

}  // namespace

const Json& IcebergVersion::schema() const { return element_with(metadata.at("schemas"), "schema-id", metadata.at("current-schema-id")); }

const Json& IcebergVersion::partition_spec() const {
  return element_with(metadata.at("partition-specs"), "spec-id", metadata.at("default-spec-id"));
}

const Json& IcebergVersion::source_of(const Json& partition_field) const {
  return element_with(schema().at("fields"), "id", partition_field.at("source-id"));
}

const Json& IcebergVersion::snapshot() const {
  static const Json kNone;
  const Json& id = member(metadata, "current-snapshot-id");
  return id.is_null() || id == -1 ? kNone : element_with(metadata.at("snapshots"), "snapshot-id", id);
}

std::string IcebergVersion::url_of(const std::string& name) const {
  const std::string location = metadata.at("location");
  return location + (location.ends_with('/') ? "" : "/") + name;
}

std::string IcebergVersion::name_of(const std::string& url) const {
  const std::string root = folder.location() + "/";
  const std::string plain = plain_url(url);
  if (!plain.starts_with(root + "metadata/") || plain.find("/../") != std::string::npos)
    throw PermanentFailure("it has metadata outside of its folder, which is not supported: " + url);
  return plain.substr(root.size());
}

}  // namespace weir::lake

std::unique_ptr<weir::TableLog> weir::iceberg_log(TableFolder& folder, TableShape shape) {
  return std::make_unique<lake::IcebergLog>(folder, std::move(shape));
}
