// Where a table is, and how to access it. These are values that read no secret, file or environment variable until they are opened, so a
// plan can contain them.
#pragma once

#include <map>

#include <weir/connectors/secret.hpp>
#include <weir/lake/table_folder.hpp>

namespace weir {

/// The settings of a catalog and of its storage, with the keys that SQL uses: "uri", "credential", "s3.endpoint" and so on.
struct LakeProperties {
  std::map<std::string, std::string> values = {};
  std::map<std::string, Secret> secrets = {};

  /// Returns the value of the first key that is set, or an empty string.
  std::string text(std::initializer_list<const char*> keys) const;
  /// The same for a setting that may be in either map.
  Secret secret(std::initializer_list<const char*> keys) const;
  bool enabled(const char* key) const;
};

struct LakeTableName {
  std::string database = {};  // dots separate the levels of a nested namespace
  std::string table = {};

  std::string text() const { return database + "." + table; }
};

struct LakeAddress {
  std::string path = {};                    // the table's folder, as a path or a URL; empty for a table of a REST catalog
  std::optional<ObjectServer> server = {};  // if it is set, `path` is a name in this store
  LakeProperties properties = {};
  LakeTableName name = {};  // in the REST catalog

  bool is_rest() const { return path.empty() && !name.table.empty(); }
  /// Identifies the table in messages and state, without secrets. For a folder, it equals TableFolder::location().
  std::string text() const;
};

/// The address of a table in the REST catalog at "uri", or else in the Hadoop catalog in "warehouse".
LakeAddress iceberg_address(LakeProperties catalog, LakeTableName name);

/// Opens the folder of a table that is not in a REST catalog. Sends nothing yet. The signal must outlive the folder.
std::unique_ptr<TableFolder> open_table_folder(const LakeAddress& address, const StopSignal& stop);

}  // namespace weir
