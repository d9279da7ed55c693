#include <weir/actors/job_backup.hpp>

#include <algorithm>

#include <weir/actors/restore_plan.hpp>
#include <weir/base/confinement.hpp>
#include <weir/base/mapped.hpp>

namespace weir::backup {
namespace {

bool is_fenced(const std::optional<StorageError>& error) { return error && error->kind == StorageError::Kind::Fenced; }

}  // namespace

UploadSchedule JobBackup::first_schedule() {
  constexpr Duration kRetry{1000};
  constexpr Duration kMinPause{250};  // a shorter one would be rounded up to the next review
  UploadSchedule schedule({.retry_step = kRetry, .max_retry = kRetry, .min_pause = kMinPause});
  schedule.request();
  return schedule;
}

std::optional<wire::JobStorage> JobBackup::logged() const {
  const auto found = context_.storages.find(id_);
  return found == context_.storages.end() ? std::nullopt : std::optional(found->second);
}

bool JobBackup::is_final() const {
  const JobRecord* job = record();
  return job != nullptr && job->ended() && storage_ && (job->manifests.empty() || storage_->final == final_mark(*job, context_.cipher));
}

void JobBackup::on_declared(std::uint64_t attempt, wire::StorageDeclared declared) {
  const JobRecord* job = record();
  if (job != nullptr && declared_.empty() && !declared.directory.empty() && job->plan.options.contains(kOwnerOption))
    log(NodeServices::Level::Warning, "its checkpoint directory is ignored, because the jobs of developers use that of the nodes");
  declared_[attempt] = std::move(declared);
}

void JobBackup::on_changed(std::uint64_t version) {
  schedule_.request();
  version_ = std::max(version_, version);
}

void JobBackup::choose(const JobRecord& job) {
  declared_.erase(declared_.begin(), declared_.lower_bound(job.attempt));
  const std::optional<wire::JobStorage> before = storage_ ? storage_ : logged();
  wire::StorageDeclared declared = before ? before->declared : wire::StorageDeclared();
  if (const auto found = declared_.find(job.attempt); found != declared_.end()) declared = found->second;
  storage_ = choose_storage(job, logged(), std::move(declared), context_.defaults.location.url);
  if (storage_ && job.ended() && !final_.empty()) storage_->final = final_;
  if (storage_ && status_.checkpoint != 0) storage_->is_from_start = false;  // a backup without its checkpoint is now incomplete
  const bool holds_sinks = storage_ && storage_->declared.publishes_after_upload;
  status_.publish_after = holds_sinks ? PublishAfter::Upload : context_.defaults.publish_after;
}

void JobBackup::update(const LiveJob* live) {
  const JobRecord* job = record();
  is_running_ = live != nullptr && live->phase == JobPhase::Running;
  regular_ = live != nullptr ? live->regular_checkpoint : std::nullopt;
  if (job != nullptr) choose(*job);
  else storage_ = is_removed_ ? std::nullopt : logged();
  const std::string backup = context_.id().empty() ? context_.cluster : context_.id();
  const StorageLocation folder = storage_ ? job_folder(directory_of(*storage_), backup, id_) : StorageLocation();
  if (folder != folder_) {
    if (job != nullptr && status_.checkpoint != 0 && folder.url != folder_.url)
      log(NodeServices::Level::Warning,
          "its checkpoints are no longer uploaded to " + folder_.url + "; delete that folder when you no longer need it");
    folder_ = folder;
    uploader_.reset();
    error_.reset();
    status_ = {.directory = folder.url, .publish_after = status_.publish_after, .bytes = status_.bytes};
    seen_ = 0;
    schedule_ = first_schedule();
  }
  if (uploader_) status_.bytes += uploader_->take_bytes();
  if (job == nullptr || job->manifests.empty() || std::exchange(seen_, job->newest_checkpoint()) == job->newest_checkpoint()) return;
  schedule_.on_checkpoint(context_.leader.now());
}

/// An upload counts only if a restore can find it, so the cluster's record and the code go first.
void JobBackup::pursue() {
  if (schedule_.is_busy() || !storage_ || !is_logged() || is_fenced(error_)) return;
  const JobRecord* job = record();
  // Uploads are paused, and early checkpoints are skipped, only while neither the sinks nor the job's end wait for them.
  const bool is_paced = job != nullptr && is_running_ && job->ending == 0 && status_.publish_after == PublishAfter::Checkpoint;
  if (schedule_.delay(context_.leader.now(), is_paced ? UploadSchedule::Pacing::On : UploadSchedule::Pacing::Off) > Duration(0)) return;
  const bool has_regular = regular_ && *regular_ <= status_.checkpoint;
  if (is_paced && has_regular && status_.checkpoint < job->newest_checkpoint()) return;  // the later ones were early
  const ClusterRecords::Written& written = records_.in(context_.record_url(*storage_));
  if (is_fenced(written.error)) return;
  if (job == nullptr) return remove(written);
  if (!schedule_.is_due() || job->manifests.empty() || is_final()) return;
  const auto listed = written.jobs.find(id_);
  if (listed == written.jobs.end() || listed->second != storage_->directory) return;
  if (job->ended() || written.code.contains(job->plan.bundle)) upload(*job);
}

/// The record must not list the job any more, or a restore would find it without a checkpoint.
void JobBackup::remove(const ClusterRecords::Written& written) {
  constexpr Duration kRemovalTimeout{3'600'000};  // the directory may never have existed
  if (!forgotten_since_) forgotten_since_ = context_.leader.now();
  if (context_.leader.now() - *forgotten_since_ > kRemovalTimeout) {
    log(NodeServices::Level::Warning, "cannot delete " + folder_.url + "; delete that folder yourself");
    is_removed_ = true;
  } else if (written.version >= version_) {
    begin_operation().remove([this](const StorageResult<CheckpointId>& removed) {
      is_removed_ = removed.ok();
      finish(removed ? std::nullopt : std::optional(removed.error()));
    });
  }
}

JobUploader& JobBackup::begin_operation() {
  schedule_.begin();
  if (!uploader_) uploader_ = std::make_unique<JobUploader>(context_, id_, folder_);
  return *uploader_;
}

void JobBackup::upload(const JobRecord& job) {
  schedule_.on_selected();
  if (code_) code_->merge(code_of(job));
  const auto has_all_nodes = [this] {
    return std::ranges::includes(map_keys(context_.nodes()), map_keys(context_.leader.state().nodes()));
  };
  const auto done = [this, has_all_nodes, had_all_nodes = has_all_nodes(), bytes_before = status_.bytes,
                     checkpoint = job.newest_checkpoint(), code = code_of(job),
                     mark = job.ended() ? final_mark(job, context_.cipher) : ""](const StorageResult<CheckpointId>& uploaded) {
    if (uploaded) {
      status_.bytes += uploader_->take_bytes();
      status_.checkpoint = checkpoint;
      schedule_.on_committed();
      code_ = code;
      final_ = mark;
      return finish(std::nullopt, status_.bytes - bytes_before);
    }
    StorageError error = uploaded.error();
    if (error.kind == StorageError::Kind::MissingParts && must_fall_back()) {
      if (had_all_nodes && has_all_nodes()) return fall_back(checkpoint);
      error.message += "; start the nodes that are down, or remove them from the cluster to continue from the last uploaded checkpoint";
    }
    finish(std::move(error));
  };
  begin_operation().upload(job, done);
}

/// A running job replaces lost parts with a full checkpoint, unless its checkpoints wait for this upload.
bool JobBackup::must_fall_back() const { return !is_running_ || status_.publish_after == PublishAfter::Upload; }

void JobBackup::fall_back(CheckpointId lost) {
  uploader_->read_job([this, lost](const StorageResult<JobRecord>& saved) {
    const JobRecord* job = record();
    std::string text = "parts of checkpoint " + std::to_string(lost) + " are lost";
    if (!saved) {
      text += ", and " + saved.error().message;
    } else if (job != nullptr && job->newest_checkpoint() == lost && saved->newest_checkpoint() < lost) {
      text += "; going back to checkpoint " + std::to_string(saved->newest_checkpoint()) + " in " + folder_.url;
      log(NodeServices::Level::Warning, text);
      context_.leader.propose(command::RewindJob{restored_job(*job, *saved, context_.leader.wall_clock_ms()), lost, job->wish},
                              [](const Logged&) {});
      status_.bytes += uploader_->take_bytes();
      uploader_.reset();
    }
    finish(StorageError{{text}});
  });
}

void JobBackup::finish(std::optional<StorageError> error, std::uint64_t bytes) {
  if (error && !error_) log(NodeServices::Level::Warning, "cannot upload checkpoints: " + error->message);
  if (!error && error_) log(NodeServices::Level::Info, "checkpoints are uploaded again");
  error_ = std::move(error);
  if (error_) schedule_.fail(context_.leader.now());
  else schedule_.succeed(context_.leader.now(), bytes / std::max<std::size_t>(context_.nodes().size(), 1));
  if (const JobRecord* job = record(); uploader_ && (job == nullptr || (job->ended() && (error_ || !schedule_.is_due())))) {
    status_.bytes += uploader_->take_bytes();
    uploader_.reset();
    for (const auto& [node, name] : context_.nodes()) context_.leader.send(node, message::make_packet(id_, 0, wire::CloseParts{}));
  }
  done_();
}

std::optional<UploadProgress> JobBackup::progress() const {
  if (!storage_) return std::nullopt;
  const ClusterRecords::Written& written = records_.in(context_.record_url(*storage_));
  UploadProgress progress{status_};
  progress.status.behind_since_ms = schedule_.behind_since_ms({context_.leader.now(), context_.leader.wall_clock_ms()});
  const std::optional<StorageError>& error = error_ && !is_fenced(written.error) ? error_ : written.error;
  progress.status.error = error ? error->message : context_.obstacle();
  progress.is_fenced = is_fenced(error);
  progress.is_recorded = written.version >= version_;
  progress.unpinned = uploader_ ? uploader_->unpinned() : 0;
  return progress;
}

void JobBackup::add_code(NeededCode& code) const {
  const JobRecord* job = record();
  if (job == nullptr || !is_in_backup(*job, context_.storages)) return;
  code.hashes.merge(code_of(*job));
  if (code_) code.hashes.insert(code_->begin(), code_->end());
  else if (storage_ && !job->manifests.empty() && !is_final()) code.is_complete = false;
}

void JobBackup::log(NodeServices::Level level, const std::string& text) const {
  const JobRecord* job = record();
  context_.leader.log_job(level, {id_, job != nullptr ? job->spec.name : "", text});
}

}  // namespace weir::backup
