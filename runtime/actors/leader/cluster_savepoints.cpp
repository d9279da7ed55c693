#include <weir/actors/cluster_savepoints.hpp>

#include <weir/base/bytes.hpp>
#include <weir/coordination/worker_errors.hpp>

namespace weir {

void ClusterSavepoints::pursue() {
  if (!wanted() || wanted()->over || waits_) return;
  if (!wanted()->manifest) return job_.supervisor.checkpoint(job_.now(), Barrier::Mode::Savepoint);
  const bool published = job_.supervisor.has_published(wanted()->manifest->checkpoint);
  if (!published && job_.supervisor.phase() != JobSupervisor::Phase::Ended) return;
  write(*wanted()->manifest, wanted()->directory, [this](const std::string& error) { error.empty() ? log_outcome("") : failed(error); });
}

void ClusterSavepoints::observe(const JobEffect& effect) {
  if (!wanted() || wanted()->over) return;
  const auto* trigger = std::get_if<effect::Trigger>(&effect);
  if (trigger && trigger->barrier.mode == Barrier::Mode::Savepoint && !wanted()->manifest) taking_ = trigger->barrier.checkpoint;
  const auto* given_up = std::get_if<effect::GiveUp>(&effect);
  if (given_up == nullptr || given_up->checkpoint != taking_) return;
  const std::vector<CheckpointRun>& ended = job_.supervisor.journal()->checkpoints();
  if (!ended.empty() && ended.back().failure_details.is(error_codes::kReplicaUnreachable)) try_later();
  else failed(given_up->why);
}

void ClusterSavepoints::write_last(JobOutcome::State state, Written then) {
  if (!newest_is_one()) {
    const bool by_itself = state == JobOutcome::State::Finished;
    return then(by_itself ? "the job finished first" : "the job failed while stopping; its last checkpoint is kept");
  }
  job_.show(JobPhase::WritingSavepoint);
  write(job_.record().manifests.front(), job_.record().savepoint,
        [then = std::move(then)](const std::string& error) { then(error.empty() ? "" : error + "; the job's last checkpoint is kept"); });
}

void ClusterSavepoints::write(const Manifest& manifest, const std::string& directory, Written then) {
  waits_ = true;
  writing_ = manifest.checkpoint;
  written_ = std::move(then);
  job_.send(job_.environment.self().node.id, job_.attempt, wire::ExportSavepoint{std::string(as_text(encode(manifest))), directory});
}

void ClusterSavepoints::on_written(const wire::SavepointWritten& written) {
  const bool unread = written.checkpoint == 0 && !written.error.empty();  // a store that cannot read the manifest names no checkpoint
  if (written_ && (written.checkpoint == writing_ || unread)) std::exchange(written_, nullptr)(written.error);
}

void ClusterSavepoints::failed(const std::string& why) {
  if (++failures_ >= storage_attempts(job_.record().spec.restart)) log_outcome(why);
  else try_later();
}

/// If the log rejects the command, the retry finds that the directory already exists.
void ClusterSavepoints::log_outcome(const std::string& error) {
  waits_ = true;
  const std::string directory = wanted()->directory;
  job_.log(command::SavepointTaken{job_.id, directory, error}, [this, directory, error](const Logged& applied) {
    if (!applied) return try_later();
    waits_ = false;
    failures_ = 0;
    if (error.empty()) job_.environment.inform(job_.id, "savepoint written to " + directory);
    else job_.environment.warn(job_.id, "no savepoint was written to " + directory + ": " + error);
  });
}

void ClusterSavepoints::try_later() {
  waits_ = true;
  job_.retry([this] { waits_ = false; });
}

std::uint32_t ClusterSavepoints::retained() const {
  const JobRecord& job = job_.record();
  if (!is_to_be_written()) return job.spec.retained;
  constexpr std::uint64_t kMost = 1'000'000;
  const std::uint64_t since = job.newest_checkpoint() - wanted()->manifest->checkpoint + 1;  // an upper bound
  return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(since, job.spec.retained, kMost));
}

}  // namespace weir
