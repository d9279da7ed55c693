#include <weir/actors/upload_gate.hpp>

#include <algorithm>
#include <limits>

#include <weir/actors/job_storage.hpp>
#include <weir/wire/backup_messages.hpp>
#include <weir/wire/job_epoch.hpp>

namespace weir {

void UploadGate::pursue() {
  const std::optional<UploadProgress> now = progress();
  job_.live.upload = now ? std::optional(now->status) : std::nullopt;
  if (now && now->is_fenced) return job_.supervisor.fail("another cluster has restored this job from its backup: " + now->status.error);
  tell_workers();
  while (!waiting_.empty() && is_publishable(waiting_.front().first)) {
    const std::function<void()> then = std::move(waiting_.front().second);
    waiting_.pop_front();
    then();
  }
}

bool UploadGate::is_publishable(CheckpointId checkpoint) const {
  const std::optional<UploadProgress> now = progress();
  return !now || now->status.publish_after != PublishAfter::Upload || now->status.checkpoint >= checkpoint;
}

void UploadGate::when_publishable(CheckpointId checkpoint, std::function<void()> then) {
  if (waiting_.empty() && is_publishable(checkpoint)) then();
  else waiting_.emplace_back(checkpoint, std::move(then));
}

/// Workers also hear that there are no uploads, since an earlier leader or attempt may have had some. Retiring sources still wait for one.
void UploadGate::tell_workers() {
  const std::optional<UploadProgress> now = progress();
  const bool may_retire = job_.supervisor.phase() == JobSupervisor::Phase::Stopping && told_ && told_->first == job_.attempt;
  if (!job_.runs() && !may_retire) return;
  if (!now && !told_ && job_.environment.state().entries().find(kClusterEntries, kBackupEntry) == nullptr) return;
  const std::pair news(job_.attempt, now ? now->status.checkpoint : std::numeric_limits<CheckpointId>::max());
  if (std::exchange(told_, news) == news) return;
  const StoredEntries& entries = job_.environment.state().entries();
  if (const std::string id = backup::backup_id(entries); now && !id.empty())
    job_.tell_workers(wire::JobEpoch{id + "-" + std::to_string(job_.id), backup::restore_epoch(entries)});
  job_.tell_workers(wire::Uploaded{news.second});
}

bool UploadGate::allows_end(const JobOutcome& outcome) {
  constexpr Duration kCancelTimeout{3000};  // a store that hangs takes much longer to fail
  const std::optional<UploadProgress> now = progress();
  if (!now || !now->status.error.empty() || outcome.state == JobOutcome::State::Failed) return true;
  if (job_.record().wish != JobWish::Cancel) return now->is_recorded && now->status.checkpoint >= job_.record().newest_checkpoint();
  if (!ending_since_) ending_since_ = job_.now();
  return now->is_recorded || job_.now() - *ending_since_ >= kCancelTimeout;
}

std::uint32_t UploadGate::retained() const {
  const std::optional<UploadProgress> now = progress();
  if (!now || now->unpinned == 0) return 0;
  return static_cast<std::uint32_t>(std::min<CheckpointId>(job_.record().newest_checkpoint() - now->unpinned + 1, kMostRetained));
}

}  // namespace weir
