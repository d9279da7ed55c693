#include <weir/coordination/job_journal.hpp>

#include <utility>

namespace weir {

void JobJournal::triggered(CheckpointId checkpoint, std::size_t tasks, ProcessingTime now) {
  open_ = CheckpointRun{.id = checkpoint, .triggered = now};
  has_stored_.assign(tasks, false);
}

void JobJournal::stored(CheckpointId checkpoint, std::uint32_t task, const StoredParts& parts) {
  if (!open_ || open_->id != checkpoint || task >= has_stored_.size() || has_stored_[task]) return;
  has_stored_[task] = true;
  for (const auto& [node, references] : parts.parts) {
    for (const PartReference& part : references) open_->new_bytes += part.bytes;
  }
  for (const auto& [chunk, bytes] : parts.replaced) open_->new_bytes -= bytes;
}

void JobJournal::all_stored(const Manifest& manifest, std::string last_task, ProcessingTime now) {
  if (!open_ || open_->id != manifest.checkpoint) return;
  open_->stored = now;
  open_->last_task = std::move(last_task);
  open_->bytes = stored_bytes(manifest);
}

void JobJournal::ended(CheckpointId checkpoint, std::optional<std::string> failure, ProcessingTime now, const SharedErrorDetails& details) {
  if (!open_ || open_->id != checkpoint) return;
  if (failure) ++failed_checkpoints_;
  open_->ended = now;
  open_->failure = std::move(failure);
  open_->failure_details = details;
  if (checkpoints_.size() == kKept) checkpoints_.erase(checkpoints_.begin());
  checkpoints_.push_back(std::move(*open_));
  open_.reset();
}

void JobJournal::restarted(RestartNote note) {
  if (restarts_.size() == kKept) restarts_.erase(restarts_.begin());
  restarts_.push_back(std::move(note));
}

std::vector<std::uint32_t> JobJournal::awaited() const {
  std::vector<std::uint32_t> tasks;
  for (std::uint32_t task = 0; open_ && task < has_stored_.size(); ++task) {
    if (!has_stored_[task]) tasks.push_back(task);
  }
  return tasks;
}

}  // namespace weir
