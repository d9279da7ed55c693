// Both formats keep their metadata as JSON, and the same kind of records in Parquet or Avro. For this connector's own sources; it is not
// installed.
#pragma once

#include <nlohmann/json.hpp>

#include <weir/lake/table_log.hpp>

namespace weir::lake {

using Json = nlohmann::json;

/// Null if the object has no such member.
const Json& member(const Json& object, std::string_view key);
/// Reads a setting whose value is a positive number in a string; otherwise returns `fallback`.
std::int64_t number_setting(const Json& settings, const std::string& key, std::int64_t fallback);
std::string random_uuid();
std::int64_t now_ms();

/// The table is damaged, unless another writer has committed and cleaned up since it was read.
class MissingFile : public PermanentFailure {
 public:
  using PermanentFailure::PermanentFailure;
};
/// Throws MissingFile.
std::string required_file(TableFolder& folder, const std::string& name);
[[noreturn]] void refuse_corrupt(const std::string& name);

// Schemas.

/// A column of a table, with children as a ParquetField has them.
struct TableField {
  std::string name = {};
  std::string type = "struct";
  bool nullable = false;
  int id = -1;
  std::vector<TableField> children = {};
};

/// The format's narrowest type that holds the field. Throws PermanentFailure if it has none.
std::string table_type(LakeFormat format, const ParquetField& field);
/// The field with the table's ids, widths and constraints. Throws PermanentFailure if it does not fit.
ParquetField conformed(LakeFormat format, ParquetField field, const TableField& table, const std::string& path = {});
void require_partitions(const TableShape& shape, const std::vector<std::string>& of_table);
std::size_t column_index(const ParquetField& schema, const std::string& name);
/// Supports strings, booleans and integers, and nested types of these. A date is its number of days.
Json json_at(const ParquetColumn& column, const ParquetField& field, std::size_t row);

// Delta's log checkpoints: Parquet files with an action in each row.

using ActionVisitor = std::function<void(const Json& action)>;
enum class Actions : std::uint8_t { All, WithoutFiles };
void read_checkpoint(TableFolder& folder, const std::string& name, Actions wanted, const ActionVisitor& visit);
/// Writes what `list` hands to its visitor, and returns the number of these actions.
std::int64_t write_checkpoint(TableFolder& folder, const std::string& name, const std::function<void(const ActionVisitor&)>& list);

// Iceberg's manifests: Avro container files. Bytes are strings, and a union is null or one other type.

std::string avro_file(const Json& schema, const Json& records, Json notes);
/// The fields of each record get the names that their `field-id` has in `schema`.
Json avro_records(TableFolder& folder, const std::string& name, const Json& schema);

/// One version of an Iceberg table.
struct IcebergVersion {
  TableFolder& folder;
  Json metadata = {};

  const Json& schema() const;
  const Json& partition_spec() const;
  /// The column that a field of that spec is made of.
  const Json& source_of(const Json& partition_field) const;
  /// Null in a table without rows.
  const Json& snapshot() const;
  std::string url_of(const std::string& name) const;
  /// The reverse. Throws PermanentFailure for a file outside of the table's folder.
  std::string name_of(const std::string& url) const;
};

inline constexpr std::string_view kOwnManifests = "metadata/weir/";

/// Writes the manifests of a snapshot that adds files to a version, and last their list. Returns the names of all of these.
std::vector<std::string> write_manifests(const IcebergVersion& table, const Json& snapshot, std::span<const DataFile> files);

}  // namespace weir::lake
