#include <weir/node/state_owner.hpp>

#include <weir/base/version.hpp>
#include <weir/node/uploaded_state.hpp>

namespace weir {
namespace {

struct FoundHistory {
  CheckpointHistory history;
  std::string place;
  bool has_finished = false;
  bool is_shared = false;  // only the job's name has selected the place
};

bool may_use_history(const FoundHistory& found, const RunOptions& options) {
  const JobIdentity& own = options.identity;
  const JobIdentity& stored = found.history.job;
  if (options.adopts_state || !options.job.moved.empty()) return true;
  if (found.has_finished && options.start != StartMode::Resume) return true;  // nothing can be lost
  if (own.code == stored.code && (own.datasets == stored.datasets || !found.is_shared)) return true;
  if (own.has_origin_of(stored))
    return !found.is_shared || (own.options == stored.options ? !own.is_disjoint_from(stored) : own.has_all_datasets_of(stored));
  const bool may_be_edit = own.has_all_datasets_of(stored) && (!found.has_finished || options.has_successor);
  if (found.is_shared) return may_be_edit && !stored.datasets.empty() && options.start != StartMode::StartOver;
  return may_be_edit || own.origin.empty() ||
         std::filesystem::path(own.origin).filename() != std::filesystem::path(stored.origin).filename();
}

void require_own_history(const FoundHistory& found, const RunOptions& options) {
  if (may_use_history(found, options)) return;
  const bool has_same_data = options.identity.datasets == found.history.job.datasets;
  throw Failure(found.place + " holds the state of another job with the same name (" + history_label(found.history) + ", with other " +
                (has_same_data ? "code" : "sources or sinks") + "); give this job its own directory" +
                (options.is_script ? " or 'pipeline.name'" : "") +
                "; if it is a new version of that job, add --adopt-state to --resume or --start-over");
}

}  // namespace

void require_own_state(const std::string& job, const RunOptions& options) {
  if (const auto local = read_history(options.state_dir); local && local->job != options.identity) {
    const StateDirectory state(options.state_dir, {.job = job, .weir_version = kVersion, .limit_bytes = options.state_limit_bytes});
    if (!state.newest().empty())
      require_own_history({*local, options.state_dir.string(), state.finished(), options.is_state_dir_derived}, options);
  }
  const std::optional<RemoteCheckpoint> uploaded = peek_uploaded_head(options.checkpoint_dir);
  if (!uploaded || is_upload_of_listed_run(*uploaded, options)) return;
  if (const auto history = history_of_upload(*uploaded))
    require_own_history({*history, options.checkpoint_dir.url, uploaded->attachments.contains(kFinishedAttachment), true}, options);
}

}  // namespace weir
