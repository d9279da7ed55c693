#include <weir/node/run_savepoints.hpp>

#include <weir/base/version.hpp>
#include <weir/state/savepoint_storage.hpp>

namespace weir {

void require_free_savepoint(const RunOptions& options) {
  const std::filesystem::path& savepoint = options.savepoint;
  if (savepoint.empty()) return;
  if (is_remote_url(savepoint.native())) return check_savepoint_url({savepoint, options.job.storage}).or_throw();
  std::error_code error;
  if (std::filesystem::is_directory(savepoint, error) && std::filesystem::is_empty(savepoint, error)) return;
  if (std::filesystem::exists(savepoint, error)) {
    throw Failure("the savepoint cannot be written to " + savepoint.string() + ": it already exists; specify a new directory");
  }
  std::filesystem::create_directories(savepoint, error);
  if (error) throw Failure("the savepoint cannot be written to " + savepoint.string() + ": " + error.message());
  std::filesystem::remove(savepoint, error);
}

void require_savepoint(const std::string& job, const RunOptions& options) {
  std::error_code error;
  const bool may_have_state = !options.checkpoint_dir.empty() || std::filesystem::exists(options.state_dir, error);
  if (options.from_savepoint.empty() || (options.start == StartMode::Resume && may_have_state)) return;
  const SavepointReader savepoint(StorageLocation(options.from_savepoint, options.job.storage));
  if (savepoint.job() == job || options.is_script) return;
  throw Failure("the savepoint in " + savepoint.place() + " belongs to job '" + savepoint.job() + "', not to '" + job + "'");
}

std::filesystem::path next_live_savepoint(const RunOptions& options) {
  std::string stem = options.savepoint.empty() ? options.live_savepoints : options.savepoint.string();
  if (stem.empty()) throw Failure("--savepoint is not set");
  while (stem.ends_with('/')) stem.pop_back();
  if (stem.find("://") != std::string::npos) check_storage_url(stem).or_throw();
  for (int number = 1;; ++number) {
    const StorageLocation place(stem + "-" + std::to_string(number), options.job.storage);
    std::error_code error;
    const bool is_taken =
        place.is_remote() ? !open_remote_folder(place)->list("index/").empty() : std::filesystem::exists(place.url, error);
    if (!is_taken) return place.url;
  }
}

}  // namespace weir
