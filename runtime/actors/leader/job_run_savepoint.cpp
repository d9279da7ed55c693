#include <weir/actors/job_run.hpp>

#include <algorithm>

#include <weir/base/bytes.hpp>

namespace weir {

void JobRun::on_savepoint_wanted() {
  savepoint_failures_ = 0;
  published_.clear();
  take_savepoint();
  carry_out();
}

/// Whether a checkpoint is still to be taken for it.
bool JobRun::wants_savepoint() const {
  const std::optional<LiveSavepoint>& wanted = record().live_savepoint;
  return wanted && !wanted->over && !wanted->manifest;
}

/// What comes next of a savepoint that is wanted: its checkpoint, or the directory with it, which the leader's node writes. Whatever
/// comes in between, such as another attempt or another leader, this is asked again.
///
/// The job itself publishes what the savepoint covers before that is there. So whoever starts from it finds nothing left to do in the
/// output of this job, which goes on.
void JobRun::take_savepoint() {
  const std::optional<LiveSavepoint>& wanted = record().live_savepoint;
  if (!wanted || wanted->over || writing_ != 0 || telling_ || savepoint_again_) return;
  if (!wanted->manifest) return supervisor_.checkpoint(environment_.now(), Barrier::Mode::Savepoint);
  const bool published = live_.shape && published_.size() == live_.shape->tasks.size();
  if (!published && supervisor_.phase() != JobSupervisor::Phase::Ended) return;
  writing_ = wanted->manifest->checkpoint;
  const std::string manifest(as_text(encode(*wanted->manifest)));
  environment_.send(environment_.self().node.id, message::make_packet(job_, attempt_, wire::ExportSavepoint{manifest, wanted->directory}));
}

void JobRun::on_published(const wire::TaskPublished& published) {
  const std::optional<LiveSavepoint>& wanted = record().live_savepoint;
  if (!wanted || !wanted->manifest || published.checkpoint < wanted->manifest->checkpoint) return;
  published_.insert(published.task);
  take_savepoint();
}

void JobRun::on_savepoint_taken(const wire::SavepointWritten& written) {
  writing_ = 0;
  if (!written.error.empty()) return savepoint_failed(written.error);
  log_savepoint("");
}

void JobRun::savepoint_failed(const std::string& why) {
  constexpr Duration kRetry{1000};
  taking_ = 0;
  if (++savepoint_failures_ >= record().spec.restart.attempts) return log_savepoint(why);
  savepoint_again_ = environment_.now() + kRetry;
}

/// That it is there, or will not be. Where the log does not take that, it is found to be there the next time.
void JobRun::log_savepoint(const std::string& error) {
  constexpr Duration kRetry{1000};
  const std::string directory = record().live_savepoint->directory;
  const bool end_waits = record().live_savepoint->manifest.has_value();  // should the job have ended by then
  telling_ = true;
  auto done = [this, directory, error, end_waits, alive = std::weak_ptr(alive_)](const Logged& applied) {
    if (alive.expired()) return;
    telling_ = false;
    if (!applied) savepoint_again_ = environment_.now() + kRetry;
    else if (error.empty()) environment_.inform(job_, "a savepoint is written to " + directory);
    else environment_.warn(job_, "no savepoint is written to " + directory + ": " + error);
    if (applied && end_waits && supervisor_.phase() == JobSupervisor::Phase::Ended) end();
    carry_out();
  };
  environment_.propose(command::SavepointTaken{job_, directory, error}, std::move(done));
}

/// Complete checkpoints whose parts nodes are to keep: also those since a savepoint that is still being written. There may be fewer.
std::uint32_t JobRun::retained() const {
  const JobRecord& job = record();
  const bool writes = job.live_savepoint && job.live_savepoint->manifest;
  if (!writes) return job.spec.retained;
  constexpr std::uint64_t kMost = 1'000'000;
  const std::uint64_t since = job.newest_checkpoint() - job.live_savepoint->manifest->checkpoint + 1;
  return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(since, job.spec.retained, kMost));
}

}  // namespace weir
