// An Iceberg catalog maps table names to their current metadata, and replaces that metadata atomically. Commits have the form of the REST
// specification in every type of catalog: requirements on the current metadata, and updates to apply to it.
//
// Calls block. They throw PermanentFailure if a request is refused, and Failure if another attempt may succeed. One thread at a time.
#pragma once

#include <weir/lake/lake_address.hpp>
#include <weir/lake/metadata_file_library.hpp>

namespace weir::lake {

/// A table's metadata file. It is shared by the handle's cache and its callers.
using MetadataPtr = std::shared_ptr<const MetadataFile>;

struct CatalogCommit {
  enum class Outcome : std::uint8_t {
    Committed,
    Conflict,  // nothing was changed: load the table and try again
    Unknown,   // the commit may have been applied, or may still be: keep its files, and load the table to find out
  };

  Outcome outcome = Outcome::Unknown;
  MetadataPtr metadata = {};  // after the commit, if it is Committed
  std::string reason = {};    // otherwise
};

/// The result of a search for other tables that use the files of a table.
struct FileSharing {
  std::int64_t checked_ms = INT64_MAX;  // it covers the tables that existed at this time
  std::string reason = {};              // a clause that names the other table; empty if there is none
};

/// One table of a catalog, which need not exist yet.
class IcebergTableHandle {
 public:
  virtual ~IcebergTableHandle() = default;

  /// Returns the current metadata, or null if the table does not exist; the same pointer as before if nothing has changed. Once it has
  /// found the table, it throws PermanentFailure if that table was dropped or replaced.
  virtual MetadataPtr load() = 0;
  /// Takes a CreateTableRequest without "name": "schema", and optionally "partition-spec" and "properties". Also creates a missing
  /// namespace. Returns false if the table exists. The catalog may assign other field ids, so load() the table afterwards.
  virtual bool create(const Json& request) = 0;
  /// Takes arrays of TableRequirement and TableUpdate, and adds assert-table-uuid. The catalog maintains the snapshot log, the metadata log
  /// and old metadata files. If it throws, nothing was committed. Both arrays must derive from the last load() or commit.
  virtual CatalogCommit commit(const Json& requirements, const Json& updates) = 0;
  /// Completes a commit whose writer has crashed. Writers call it after load().
  virtual void repair() {}
  /// Call it after a commit. It tries to cover the time `since_ms`, but limits the rate of its searches.
  virtual FileSharing file_sharing(std::int64_t /*since_ms*/) { return {}; }
  /// The table's files, with the credentials that the catalog vends, which are renewed. It loads the table if it has to. The reference is
  /// valid as long as the handle.
  virtual TableFolder& folder() = 0;
};

class IcebergCatalog {
 public:
  virtual ~IcebergCatalog() = default;

  /// The last levels of the namespaces directly within `parent`, which is empty for the top level.
  virtual std::vector<std::string> namespaces(const std::string& parent) = 0;
  /// Does nothing if it exists.
  virtual void create_namespace(const std::string& name, const Properties& properties) = 0;
  virtual void alter_namespace(const std::string& name, const Properties& properties) = 0;
  /// Does nothing if it does not exist. It must be empty.
  virtual void drop_namespace(const std::string& name) = 0;

  virtual std::vector<std::string> tables(const std::string& database) = 0;
  /// Sends nothing yet. The handle shares the catalog's connection, and may outlive the catalog.
  virtual std::unique_ptr<IcebergTableHandle> table(const LakeTableName& name) = 0;
  /// Deletes the table's files too, unless another table uses them. Does nothing if it does not exist.
  virtual void drop_table(const LakeTableName& name) = 0;
  virtual void rename_table(const LakeTableName& from, const LakeTableName& to) = 0;
};

/// A REST catalog if the properties have a "uri", and otherwise the Hadoop catalog in "warehouse". These functions send nothing yet. The
/// signal must outlive their results.
std::unique_ptr<IcebergCatalog> open_iceberg_catalog(const LakeProperties& properties, const StopSignal& stop);
std::unique_ptr<IcebergTableHandle> open_iceberg_table(const LakeAddress& address, const StopSignal& stop);

}  // namespace weir::lake
