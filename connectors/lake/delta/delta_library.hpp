// The actions of Delta's log, and what they say about a table. Nothing here accesses a file. All types are values.
//
//   action := {kind: body}        kind := "protocol" | "metaData" | "txn" | "domainMetadata" | "add" | "remove" | "commitInfo" | ...
#pragma once

#include <weir/lake/delta_values.hpp>
#include <weir/lake/library.hpp>
#include <weir/lake/table_scan.hpp>

namespace weir::lake::delta {

// delta_actions.cpp

/// The visitor may move from the body.
using ActionVisitor = std::function<void(const std::string& kind, Json& body)>;

/// One version of a table, without its files.
struct TableState {
  std::int64_t version = kNoVersion;
  Json protocol = Json::object();
  Json metadata = Json::object();
  std::map<std::string, Json> transactions = {};  // by application ID
  std::map<std::string, Json> domains = {};

  void apply(const std::string& kind, const Json& body);
  const Json& properties() const { return member(metadata, "configuration"); }
  /// Returns the value in lower case, or an empty string.
  std::string property(std::string_view key) const;
  bool is_enabled(std::string_view key) const { return property(key) == "true"; }
  /// Throws PermanentFailure if the property is no interval.
  std::int64_t interval_ms(const std::string& key, std::string_view fallback) const;
};

/// Begins the application ID of a commit marker. A marker whose `lastUpdated` is 0 was removed.
inline constexpr std::string_view kMarkerPrefix = "weir-";

/// Refuses nesting that would exhaust the stack.
Json parse_shallow(std::string_view text);
/// Parses the file `name`, which has one action in each line.
void visit_actions(const std::string& name, std::string_view lines, const ActionVisitor& visit);
/// The decoded path of an `add`, `remove` or `sidecar` action.
std::string file_path(const Json& body);
/// Distinguishes the logical files that have the same path. Empty without a deletion vector.
std::string vector_id(const Json& body);
PositionDeletes deletion_vector(const Json& descriptor);
/// Empty if the file is not partitioned by this column.
std::optional<Scalar> partition_value(const Json& add, const TableField& column);
std::vector<Scalar> partition_tuple(const Json& add, const std::vector<TableField>& columns);
Json partition_texts(const std::vector<Scalar>& tuple, const std::vector<TableField>& columns);

/// Omits the input that a parse error quotes, which may be long and need not be UTF-8.
std::string json_problem(const Json::exception& error);

/// Reports JSON of an unexpected form as a PermanentFailure.
template <class Work>
auto checking_json(const Work& work) {
  try {
    return work();
  } catch (const Json::exception& error) {
    throw PermanentFailure("its metadata is corrupt: " + json_problem(error));
  }
}

// delta_features.cpp

bool supports(const TableState& table, std::string_view feature);
bool has_commit_timestamps(const TableState& table);
void require_readable(const TableState& table);
void require_writable(const TableState& table);
/// Upgrades the protocol, unless it supports the feature already.
void add_feature(TableState& table, std::string_view feature);
/// Validates a property of a new table, stores it, and adds the feature that it enables.
void set_property(TableState& table, const std::string& key, const std::string& value);

// delta_schema.cpp

enum class ColumnMapping : std::uint8_t { None, Name, Id };
ColumnMapping column_mapping(const TableState& table);
Json schema_json(const TableState& table);
TableField table_schema(const TableState& table);
std::vector<TableField> partition_columns(const TableState& table, const TableField& schema);
/// Whether the feature typeWidening permits the change between these type names.
bool is_widening(const std::string& from, const std::string& to);
/// Visits the name and the metadata of every struct field, at any depth.
void visit_fields(const Json& type, const std::function<void(const std::string& name, const Json& metadata)>& visit);

// delta_definition.cpp

TableState new_table(const TableDefinition& definition);
TableState altered(TableState table, const TableAlteration& alteration);

// delta_statistics.cpp

/// The type of `stats_parsed` in a checkpoint, which also gives the types within the JSON text.
ParquetField statistics_type(const TableState& table);
/// Returns the statistics of an `add` action, or null if they are absent or malformed. All values are strings, so that decimals stay exact.
Json parse_statistics(const Json& add);
/// The inverse. It omits the values that other engines could not parse.
std::string statistics_text(const Json& statistics, const ParquetField& type);
std::string statistics_text(const TableFile& file, const ParquetField& type);
/// Returns -1 if the number is unknown.
std::int64_t record_count(const Json& statistics);
/// `path` has stored names. The range is wide enough for the ways in which writers truncate and round bounds.
ColumnRange column_range(const Json& statistics, const ColumnPath& path, const TableField& field);

}  // namespace weir::lake::delta
