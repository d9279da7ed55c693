#include <weir/shell/stored_catalogs.hpp>

#include <fstream>

#include <weir/base/version.hpp>
#include <weir/node/state_file.hpp>
#include <weir/sql/catalog_snapshot.hpp>
#include <weir/state/checkpoint_store.hpp>

namespace weir::shell {

bool has_checkpoints(const std::filesystem::path& directory) {
  const auto has_own = [](const std::filesystem::path& of_job) {
    const auto store = CheckpointStore::open(of_job, {.job = "", .weir_version = kVersion, .access = StoreAccess::ReadOnly});
    return store && !(*store)->checkpoints().empty();
  };
  return has_own(directory) || has_own(directory / "job-1");
}

std::string read_stored_catalogs(const std::filesystem::path& directory) {
  std::string snapshot;
  std::getline(std::ifstream(directory / kCatalogsFile.name), snapshot);
  return sql::CatalogSnapshot::has_ddl(snapshot) || has_checkpoints(directory) ? snapshot : "";
}

void write_stored_catalogs(const std::filesystem::path& directory, const std::string& snapshot) {
  kCatalogsFile.write(directory, snapshot + "\n");
}

}  // namespace weir::shell
