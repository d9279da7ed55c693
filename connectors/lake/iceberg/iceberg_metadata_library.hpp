// One version of an Iceberg table's metadata file, with the differences between the format versions resolved. A value.
#pragma once

#include <unordered_map>

#include <weir/lake/iceberg_catalog.hpp>
#include <weir/lake/iceberg_schema_library.hpp>

namespace weir::lake::iceberg {

inline constexpr const char* kMainBranch = "main";

struct Reference {
  VersionId snapshot = kNoVersion;
  bool is_branch = true;
  std::optional<std::int64_t> min_snapshots = {};
  std::optional<std::int64_t> max_snapshot_age_ms = {};
  std::optional<std::int64_t> max_age_ms = {};
};

struct SpecField {
  int id = 0;
  int source_id = -1;
  std::string name;
  Transform transform;
  TableField type = {};  // of the partition values
};

struct Spec {
  std::vector<SpecField> fields = {};

  /// Equality deletes of such a spec apply to all partitions.
  bool is_unpartitioned() const;
  /// Throws PermanentFailure if a transform is unknown.
  void require_writable() const;
};

struct Metadata {
  /// Throws PermanentFailure for an encrypted table or an unknown format version.
  explicit Metadata(MetadataPtr source);

  /// Null if it does not exist.
  const Snapshot* snapshot(VersionId id) const { return snapshots.find(id); }
  /// The current snapshot of the main branch, or kNoVersion.
  VersionId head() const;
  /// A snapshot and its retained ancestors, newest first.
  std::vector<const Snapshot*> ancestry(VersionId id) const { return snapshots.ancestry(id); }
  const Spec& spec(int id) const;
  /// Finds a field in the current schema, or else in the newest schema that has it.
  std::optional<TableField> field(int id) const;

  std::string property(const std::string& key) const;
  /// Whether a boolean property that defaults to true is false.
  bool disables(const std::string& key) const;
  /// Resolves a path that may be relative to the table.
  std::string url_of(const std::string& path) const;
  std::string metadata_url(const std::string& name) const;

  MetadataPtr file;
  const Json* json;  // its fields
  int format_version;
  std::string uuid;
  std::string location;  // without a slash at the end
  std::int64_t last_sequence;
  std::int64_t updated_ms;
  Properties properties;
  std::map<int, const Json*> schemas;
  int schema_id = 0;
  TableField schema;
  std::map<int, Spec> specs;
  int spec_id = 0;
  SnapshotList snapshots;
  std::map<std::string, Reference> references;
};

TableDescription describe_table(const Metadata& table);

/// The `fields` of a partition spec.
Json spec_json(const Spec& spec);

/// Reads a count or a time, and throws PermanentFailure if sums of such numbers could overflow.
std::optional<std::int64_t> optional_count(const Json& object, std::string_view key);

/// Turns the errors of the JSON library into PermanentFailure.
template <class Work>
auto reporting_invalid_metadata(const Work& work) {
  try {
    return work();
  } catch (const Json::exception& error) {
    throw PermanentFailure(std::string("its metadata is invalid: ") + error.what());
  }
}

}  // namespace weir::lake::iceberg
