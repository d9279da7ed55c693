// Iceberg's Hadoop catalog, which is only a layout of folders. A commit creates the next version's file if that does not exist yet.
//
//   warehouse := (namespace "/")+ table "/metadata/" (("v" version [".gz"] ".metadata.json")* "version-hint.text")
#pragma once

#include <weir/lake/lake_address.hpp>

namespace weir::lake {

class IcebergCatalog;
class IcebergTableHandle;

/// The folder of a table within the warehouse. Throws PermanentFailure for a name that would denote another folder.
std::string hadoop_folder(const LakeTableName& name);

/// The names of a table's metadata files and their modification times, by version.
std::map<std::int64_t, ListedFile> hadoop_versions(std::vector<ListedFile> metadata);

std::unique_ptr<IcebergTableHandle> hadoop_table(std::unique_ptr<TableFolder> folder);
std::unique_ptr<IcebergCatalog> hadoop_catalog(const LakeProperties& properties, const StopSignal& stop);

}  // namespace weir::lake
