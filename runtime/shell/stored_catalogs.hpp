// A script that is resumed must be planned with the table definitions that its state was built from, even if the server of a catalog is
// down or a table has changed. The file `catalogs` in its state directory holds the catalog snapshot (sql/catalog_snapshot.hpp).
#pragma once

#include <filesystem>
#include <string>

namespace weir::shell {

/// Whether the first or the last job of a script has a checkpoint in this state directory.
bool has_checkpoints(const std::filesystem::path& directory);

/// Empty if there is no snapshot, or if neither a checkpoint nor DDL depends on it.
std::string read_stored_catalogs(const std::filesystem::path& directory);
/// Replaces the snapshot atomically and durably. Throws Failure.
void write_stored_catalogs(const std::filesystem::path& directory, const std::string& snapshot);

}  // namespace weir::shell
