#include <weir/node/standalone_run.hpp>

#include <weir/base/process_memory.hpp>
#include <weir/base/version.hpp>
#include <weir/graph/acknowledged_input.hpp>
#include <weir/graph/implied_checkpoints.hpp>
#include <weir/graph/keyed_sinks.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/program_sql.hpp>
#include <weir/node/run_checks.hpp>
#include <weir/node/start_rehearsal.hpp>
#include <weir/node/state_owner.hpp>
#include <weir/node/uploaded_state.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {
namespace {

void report_finished_before(const StateDirectory& state, const StartPoint& start, const RunOptions& options) {
  const bool is_uploaded = start.downloads && start.uploaded;
  options.job.inform("the job has already finished (" + (is_uploaded ? uploaded_text(*start.uploaded) : state.newest()) + " in " +
                     (is_uploaded ? options.checkpoint_dir.url : options.state_dir.string()) + "); --start-over runs it again");
  const std::optional<CheckpointHistory> history = is_uploaded ? history_of_upload(*start.uploaded) : read_history(options.state_dir);
  if (history && history->job.code != options.identity.code && !options.has_successor)
    options.job.warn("nothing was run, although the job that has finished had other code or options; --start-over runs this version");
}

}  // namespace

StandaloneRun::StandaloneRun(Plan plan, RunOptions options) : options_(std::move(options)) {
  EmbeddedJobOptions& job = options_.job;
  if (!job.checkpoint.interval) job.checkpoint.interval = implied_checkpoint_interval(plan.graph);
  if (options_.state_dir.empty() && job.checkpoint.interval) options_.state_dir = temporary_.emplace().path();
  job.temporary_checkpoints |= temporary_ && options_.checkpoint_dir.empty();
  if (job.temporary_checkpoints && options_.savepoint.empty()) cleanup_.emplace(plan.graph);
  if (job.temporary_checkpoints) check_temporary_state(plan.graph);
  check_run_options(plan, options_);
  if (plan.graph.script) weir_program_sql()->check_edits(plan, options_);
  if (const auto warning = job.temporary_checkpoints ? temporary_state_warning(plan.graph) : std::nullopt) job.warn(*warning);
  claims_.emplace(plan.graph);
  std::unique_ptr<CheckpointStore> store = options_.state_dir.empty() ? nullptr : open_store(plan);
  if (!options_.state_dir.empty() && !store) return;
  if (options_.memory_bytes != 0) limit_memory(limit_with_stacks(options_.memory_bytes, job.threads));
  if (job.state.uses_disk || has_keyed_sinks(plan.graph)) open_disk();
  if (!options_.from_savepoint.empty()) job.savepoint = options_.from_savepoint;
  if (!options_.savepoint.empty()) job.last_checkpoint = ManifestKind::Savepoint;
  job_ = std::make_unique<EmbeddedJob>(std::move(plan), job, std::move(store));
  if (weir_program_sql != nullptr && (options_.admin || options_.dashboard || options_.postgres))
    queries_ = weir_program_sql()->start_queries(*job_, options_);
}

StandaloneRun::~StandaloneRun() {
  queries_.reset();
  job_.reset();
  if (options_.job.disk && has_finished_) options_.job.disk->stores->drop_abandoned_copies();
}

/// Checks the local and the uploaded checkpoints, and only then applies the start mode to them.
std::unique_ptr<CheckpointStore> StandaloneRun::open_store(const Plan& plan) {
  const std::string& name = plan.graph.name;
  const bool uploads = !options_.checkpoint_dir.empty();
  const bool starts_over = options_.start == StartMode::StartOver;
  require_own_state(name, options_);
  StateDirectory state(options_.state_dir, {.job = name, .weir_version = kVersion, .limit_bytes = options_.state_limit_bytes});
  const StartPoint start = find_start_point(name, &state, options_);
  if (start.has_finished) {
    report_finished_before(state, start, options_);
    return nullptr;
  }
  if (uploads || starts_over) check_restore(plan, start, &state, options_);  // otherwise a failure costs nothing
  if (start.uploaded || starts_over)
    rehearse_connectors(plan, start.uploaded || !options_.from_savepoint.empty() ? StartCheck::Kind::Restored : StartCheck::Kind::Fresh);
  if (uploads) options_.job.uploader = begin_uploads(state, start, options_);
  if (options_.start == StartMode::Resume && state.newest().empty() && options_.from_savepoint.empty())
    options_.job.inform((uploads ? options_.checkpoint_dir.url : options_.state_dir.string()) +
                        " holds no checkpoint yet; starting from the beginning");
  // begin_uploads() has applied the mode. Otherwise a run without a checkpoint to resume begins a new history.
  state.begin(uploads || start.local != 0 ? StartMode::Resume : StartMode::StartOver);
  if (!temporary_) write_history(options_.state_dir, {history_id_for(options_.state_dir), options_.identity});
  if (uploads) {
    const std::int64_t epoch = options_.start == StartMode::Resume ? options_.job.uploader->claimed_ms() : 0;
    options_.job.fencing_token = {history_id_for(options_.state_dir), epoch};
  }
  return state.take_store();
}

void StandaloneRun::open_disk() {
  std::filesystem::path scratch = options_.state_scratch;
  if (scratch.empty()) scratch = (options_.state_dir.empty() ? temporary_.emplace().path() : options_.state_dir) / kScratchDirectory;
  options_.job.disk = open_state_disk(scratch, state_memory_bytes(options_.job.state)).or_throw();
}

/// A program waits through an outage, unless its job has failed. A service cannot be interrupted, so it gets the error.
JobOutcome StandaloneRun::finish_uploads(JobOutcome outcome) const {
  using WaitMode = CheckpointUploader::WaitMode;
  CheckpointUploader& uploader = *options_.job.uploader;
  uploader.set_deletion_delay({});  // nobody else would delete the replaced objects
  if (outcome.state == JobOutcome::State::Finished) uploader.attach(kFinishedAttachment, "");
  else if (outcome.state == JobOutcome::State::Stopped) uploader.request();
  if (uploader.wait(WaitMode::UntilFailure) || outcome.state == JobOutcome::State::Failed) return outcome;
  if (!options_.job.is_guest && !uploader.status().is_fenced) {
    options_.job.warn("waiting until the final checkpoint is uploaded; a second interrupt exits without it");
    if (uploader.wait(WaitMode::ThroughOutages)) return outcome;
  }
  return {JobOutcome::State::Failed, uploader.status().error};
}

JobOutcome StandaloneRun::finish(JobOutcome outcome) {
  if (options_.job.uploader) outcome = finish_uploads(std::move(outcome));
  has_finished_ = outcome.state == JobOutcome::State::Finished;
  claims_.reset();
  if (outcome.state == JobOutcome::State::Failed || options_.savepoint.empty()) return outcome;
  if (outcome.ended_with == 0)
    throw Failure("no savepoint was written: the job failed while it was stopping; stop it again after --resume");
  job_->write_savepoint(options_.savepoint).or_throw();
  options_.job.inform("savepoint written to " + options_.savepoint.string());
  return outcome;
}

/// A program declares its name, so the path of its binary does not matter.
JobIdentity identity_of_program(const JobGraph& graph, const std::map<std::string, std::string>& job_options) {
  JobIdentity identity = JobIdentity::of("the program " + graph.name, "", job_options);
  for (const GraphNode& node : graph.nodes) {
    std::vector<std::string> paths = node.reads;
    if (node.writes) paths.push_back(node.writes->path);
    std::error_code ignored;
    for (const std::string& path : paths)
      identity.add_dataset(is_remote_url(path) ? path : std::filesystem::absolute(path, ignored).lexically_normal().string());
  }
  return identity;
}

}  // namespace weir
