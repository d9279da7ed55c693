#include <weir/node/run_checks.hpp>

#include <algorithm>
#include <utility>

#include <unistd.h>

#include <weir/actors/stored_state.hpp>
#include <weir/base/version.hpp>
#include <weir/graph/output_lock.hpp>
#include <weir/node/free_port.hpp>
#include <weir/node/job_plan.hpp>
#include <weir/node/output_files.hpp>
#include <weir/node/run_savepoints.hpp>
#include <weir/node/start_rehearsal.hpp>
#include <weir/node/state_file.hpp>
#include <weir/state/claim_intent.hpp>
#include <weir/state/savepoint_storage.hpp>
#include <weir/state/state_disk.hpp>

namespace weir {
namespace {

/// Whether the directory is missing and could be created.
bool is_creatable_directory(const std::filesystem::path& directory) {
  std::error_code ignored;
  std::filesystem::path existing = std::filesystem::absolute(directory, ignored);
  if (std::filesystem::exists(existing, ignored)) return false;
  while (existing.has_relative_path() && !std::filesystem::exists(existing, ignored)) existing = existing.parent_path();
  return std::filesystem::is_directory(existing, ignored) && ::access(existing.c_str(), W_OK | X_OK) == 0;
}

std::uint64_t newest_intact(const CheckpointStore& store) {
  const Result<Restorable> intact = store.newest();
  return intact && intact->manifest ? intact->manifest->checkpoint : 0;
}

/// If the checkpoint is corrupt, the job reports that and falls back to an older one.
void check_local_restore(const Plan& plan, const CheckpointStore& store, std::uint64_t checkpoint) {
  const auto manifest = store.manifest(checkpoint);
  if (!manifest) return;
  if (auto stored = load(store, parts_for_rehearsal(*manifest))) rehearse_restore(plan, std::move(stored->job));
}

}  // namespace

void check_run_options(const Plan& plan, const RunOptions& options) {
  check_state_backend(options.job.state, plan.graph);
  require_savepoint(plan.graph.name, options);
  require_free_savepoint(options);
  if (options.admin) check_free(*options.admin, "--admin").or_throw();
  if (options.postgres) check_free(*options.postgres, "--postgres").or_throw();
  if (options.dashboard && options.dashboard->port != 0) check_free(*options.dashboard, "--dashboard").or_throw();
  if (!options.stats.empty()) require_own_file(plan.graph, "stats", options.stats);
  if (!options.checkpoint_dir.empty()) kUploadsFile.require_replaceable(options.state_dir);
  if (const auto& scratch = options.state_scratch; !scratch.empty() && !is_creatable_directory(scratch)) {
    if (::access((scratch / ".").c_str(), W_OK) != 0)
      (void)open_state_disk(scratch, state_memory_bytes(options.job.state)).or_throw();  // fails with the cause
  }
}

StorageLocation restored_location(const std::string& job, const RunOptions& options) {
  const StoreOptions opening{.job = job, .weir_version = kVersion, .limit_bytes = options.state_limit_bytes};
  if (options.start == StartMode::Resume) {
    const auto local =
        options.state_dir.empty() ? std::vector<std::uint64_t>() : StateDirectory(options.state_dir, opening).store().checkpoints();
    if (resumes_from_upload(peek_uploaded(options.checkpoint_dir), local.empty() ? 0 : local.front(), options))
      return options.checkpoint_dir;
    if (!local.empty()) return options.state_dir;
  }
  return {options.from_savepoint, options.job.storage};
}

StartPoint find_start_point(const std::string& job, StateDirectory* state, const RunOptions& options) {
  if (state != nullptr) state->check(options.start);
  if (options.start == StartMode::StartOver) return {};
  const StorageLocation& location = options.checkpoint_dir;
  StartPoint start{.uploaded = peek_uploaded(location)};
  if (state != nullptr && !state->store().checkpoints().empty())
    start.local = location.empty() ? state->store().checkpoints().front() : newest_intact(state->store());
  check_uploaded(start.uploaded, job, options);
  if (!location.empty() && !start.uploaded && start.local == 0 && has_lost_its_indexes(*open_remote_folder(location))) {
    throw Failure(location.url +
                  " is incomplete: a job has used it, but it has no index of a checkpoint; if it is a copy, copy it again; " +
                  "--start-over starts from the beginning");
  }
  start.downloads = resumes_from_upload(start.uploaded, start.local, options);
  const bool is_upload_final = start.uploaded && start.uploaded->attachments.contains(kFinishedAttachment);
  start.has_finished =
      options.savepoint.empty() && !options.job.is_guest && (start.downloads ? is_upload_final : state != nullptr && state->finished());
  return start;
}

void check_restore(const Plan& plan, const StartPoint& start, StateDirectory* state, const RunOptions& options) {
  if (start.has_finished) return;
  if (state != nullptr && start.local != 0 && !start.downloads) return check_local_restore(plan, state->store(), start.local);
  if (!start.downloads && options.from_savepoint.empty()) return;
  const SavepointReader source(start.downloads ? options.checkpoint_dir : StorageLocation(options.from_savepoint, options.job.storage));
  const bool replaces_state = start.local != 0 || options.start == StartMode::StartOver;
  const auto verify = [&](const Manifest& manifest) { return replaces_state ? source.check(manifest) : Result<void>(); };
  const std::optional<Manifest> manifest = source.newest(verify).or_throw().manifest;
  if (!manifest) throw Failure(source.place() + " holds no complete checkpoint to start from; name a savepoint, or start without one");
  if (manifest->job != plan.graph.name)
    throw Failure(source.place() + " holds the state of job '" + manifest->job + "', not of '" + plan.graph.name + "'");
  rehearse_restore(plan, load(source, parts_for_rehearsal(*manifest)).or_throw().job);
}

void check_run_ahead(const Plan& plan, const RunOptions& options) {
  check_run_options(plan, options);
  (void)output_files(plan.graph);
  for (const GraphNode& sink : plan.graph.nodes) {
    if (sink.writes && !is_creatable_directory(std::filesystem::path(sink.writes->path).parent_path()))
      OutputLock::of_program(sink.name, *sink.writes)->remove();
  }
  std::unique_ptr<StateDirectory> state;
  if (!options.state_dir.empty() && !is_creatable_directory(options.state_dir)) {
    const StoreOptions opening{.job = plan.graph.name, .weir_version = kVersion, .limit_bytes = options.state_limit_bytes};
    state = std::make_unique<StateDirectory>(options.state_dir, opening);
  }
  const StartPoint start = find_start_point(plan.graph.name, state.get(), options);
  check_restore(plan, start, state.get(), options);
  if (options.start == StartMode::StartOver) rehearse_connectors(plan, StartCheck::Kind::Deferred);
  if (!options.checkpoint_dir.empty() && !start.has_finished) require_writable_folder(*open_remote_folder(options.checkpoint_dir));
}

}  // namespace weir
