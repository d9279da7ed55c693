#include <weir/node/state_directory.hpp>

#include <fstream>

#include <weir/base/time.hpp>
#include <weir/node/state_file.hpp>

namespace weir {

StateDirectory::StateDirectory(std::filesystem::path directory, const StoreOptions& options)
    : directory_(std::move(directory)), store_(CheckpointStore::open(directory_, options).or_throw()) {}

std::string StateDirectory::newest() const {
  const auto complete = store_->checkpoints();
  if (complete.empty()) return "";
  const std::string name = "checkpoint " + std::to_string(complete.front());
  const auto manifest = store_->manifest(complete.front());
  return manifest ? name + ", taken " + to_text(EventTime{manifest->completed_ms}) : name;
}

bool StateDirectory::finished() const {
  const auto complete = store_->checkpoints();
  std::uint64_t checkpoint = 0;
  return !complete.empty() && std::ifstream(directory_ / kFinishedFile.name) >> checkpoint && checkpoint == complete.front();
}

void StateDirectory::check(StartMode mode) const {
  if (mode == StartMode::Start && !store_->checkpoints().empty()) {
    if (finished()) {
      throw Failure("the job whose state is in " + directory_.string() + " has finished (" + newest() +
                    "); --start-over deletes that state and starts from the beginning");
    }
    throw Failure(directory_.string() + " holds state of this job (" + newest() +
                  "); --resume continues from it, --start-over deletes it and starts from the beginning");
  }
}

void StateDirectory::begin(StartMode mode) {
  check(mode);
  // Before the checkpoints: their numbers come again.
  kFinishedFile.remove(directory_);
  if (mode == StartMode::Resume) return;
  store_->clear().or_throw();
  kHistoryFile.remove(directory_);
  kUploadsFile.remove(directory_);  // the new run does not continue the uploaded ones
}

void StateDirectory::mark_finished(const std::filesystem::path& directory, std::uint64_t checkpoint) {
  // Lost with the machine's power, it costs a --resume that finds nothing to do.
  if (!kFinishedFile.belongs_to_user(directory)) std::ofstream(directory / kFinishedFile.name) << checkpoint << '\n';
}

}  // namespace weir
