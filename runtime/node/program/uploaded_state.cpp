#include <weir/node/uploaded_state.hpp>

#include <algorithm>
#include <array>

#include <unistd.h>

#include <weir/base/clock.hpp>
#include <weir/base/text.hpp>
#include <weir/coordination/part_chains.hpp>
#include <weir/node/state_file.hpp>
#include <weir/state/claim_intent.hpp>
#include <weir/state/newest_index.hpp>
#include <weir/state/object_fields.hpp>

namespace weir {
namespace {

constexpr const char* kRunAttachment = "run";
constexpr const char* kHistoryAttachment = "history";

template <class Work>
auto using_checkpoint_dir(const StorageLocation& location, const Work& work) {
  try {
    return work();
  } catch (const Failure& failure) {
    throw Failure("cannot use the checkpoint directory " + location.url + ": " + failure.what());
  }
}

RemoteWriterOptions claim_of_process(StartMode start, std::size_t retained) {
  using Claim = RemoteWriterOptions::Claim;
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  return {.holder = "process " + std::to_string(::getpid()) + " on " + host.data(),
          .claim = start == StartMode::StartOver ? Claim::StartOver : Claim::TakeOver,
          .retained = retained,
          .clock_ms = SystemClock().now().ms};
}

std::string run_of_upload(const RemoteCheckpoint& uploaded) {
  const auto found = uploaded.attachments.find(kRunAttachment);
  if (found == uploaded.attachments.end())
    throw Failure(
        "the checkpoint directory belongs to a savepoint or a cluster; specify another one, and pass this one to --from-savepoint");
  return found->second;
}

/// Announces the claim that `claim` makes, so that a crash in the middle does not make the folder look like an incomplete copy.
template <class Claim>
auto with_claim_intent(const StorageLocation& location, const Claim& claim) {
  return using_checkpoint_dir(location, [&] {
    const auto folder = open_remote_folder(location);
    announce_claim(*folder);
    auto result = claim(*folder);
    withdraw_claim_intent(*folder);
    return result;
  });
}

/// Earlier runs stay listed, so that a bucket that is set back to one of their checkpoints does not replace newer local state.
void record_runs(const RunOptions& options, const std::optional<RemoteCheckpoint>& found, const std::string& run) {
  constexpr std::size_t kMaxLines = 1000;
  std::vector<std::string> lines = kUploadsFile.read_lines(options.state_dir);
  if (lines.empty() || lines.front() != options.checkpoint_dir.url) lines = {options.checkpoint_dir.url};
  while (lines.size() > kMaxLines) lines.erase(lines.begin() + 1);
  if (found && std::ranges::count(lines, run_of_upload(*found)) == 0) lines.push_back(run_of_upload(*found));
  lines.push_back(run);
  kUploadsFile.write(options.state_dir, joined(lines, "\n") + "\n");
}

/// A history that began before release 0.22 takes the id of its last run of that time, which the state directories of that run list.
std::string id_of_continued_history(const StartPoint& start, const RunOptions& options) {
  if (!start.uploaded) return start.local == 0 ? random_object_id() : history_id_for(options.state_dir);
  const std::optional<CheckpointHistory> history = history_of_upload(*start.uploaded);
  return history ? history->id : run_of_upload(*start.uploaded);
}

/// Whether another run has continued the state directory's history, with the same data. A job that took the history over has other data.
bool continues_local_history(const CheckpointHistory& uploaded, const RunOptions& options) {
  const std::vector<std::string> lines = kUploadsFile.read_lines(options.state_dir);
  if (lines.empty() || lines.front() != options.checkpoint_dir.url) return false;
  const std::optional<CheckpointHistory> local = read_history(options.state_dir);
  const bool has_same_id = local ? local->id == uploaded.id : std::ranges::count(lines, uploaded.id) > 0;
  return has_same_id && (uploaded.job.datasets == options.identity.datasets || (local && uploaded.job.datasets == local->job.datasets));
}

}  // namespace

std::optional<RemoteCheckpoint> peek_uploaded(const StorageLocation& location) {
  if (location.empty()) return std::nullopt;
  return using_checkpoint_dir(location, [&] { return read_newest_checkpoint(*open_remote_folder(location)); });
}

std::optional<RemoteCheckpoint> peek_uploaded_head(const StorageLocation& location) {
  if (location.empty()) return std::nullopt;
  return using_checkpoint_dir(location, [&]() -> std::optional<RemoteCheckpoint> {
    const auto folder = open_remote_folder(location);
    try {
      return read_newest_head(*folder);
    } catch (const PermanentFailure&) {
      folder->list("index/");  // throws again if the cause is the store, not the index
      return std::nullopt;
    }
  });
}

std::optional<CheckpointHistory> history_of_upload(const RemoteCheckpoint& uploaded) {
  const auto found = uploaded.attachments.find(kHistoryAttachment);
  return found == uploaded.attachments.end() ? std::nullopt : parse_history(found->second);
}

bool is_upload_of_listed_run(const RemoteCheckpoint& uploaded, const RunOptions& options) {
  return std::ranges::count(kUploadsFile.read_lines(options.state_dir), run_of_upload(uploaded)) > 0;
}

std::string uploaded_text(const RemoteCheckpoint& uploaded) {
  return "checkpoint " + std::to_string(uploaded.manifest.checkpoint) + ", taken " + to_text(EventTime{uploaded.manifest.completed_ms});
}

void check_uploaded(const std::optional<RemoteCheckpoint>& uploaded, const std::string& job, const RunOptions& options) {
  if (!uploaded) return;
  const std::string& url = options.checkpoint_dir.url;
  if (uploaded->manifest.job != job) throw Failure(url + " holds the checkpoints of job " + uploaded->manifest.job + ", not of " + job);
  if (options.start != StartMode::Start) return;
  throw Failure(url + " holds state of this job (" + uploaded_text(*uploaded) +
                "); --resume continues from it, --start-over deletes it and starts from the beginning");
}

bool resumes_from_upload(const std::optional<RemoteCheckpoint>& uploaded, std::uint64_t local, const RunOptions& options) {
  if (!uploaded) return false;
  if (is_upload_of_listed_run(*uploaded, options) || local == 0) return uploaded->manifest.checkpoint > local;
  const std::optional<CheckpointHistory> history = history_of_upload(*uploaded);
  if (history && continues_local_history(*history, options)) return true;
  throw Failure(options.state_dir.string() + " and " + options.checkpoint_dir.url + " hold the checkpoints of unrelated runs" +
                (history ? " (the uploaded ones belong to " + history_label(*history) + ")" : "") + "; to continue " +
                "from the uploaded ones use an empty --state-dir, and to continue from the local ones use another --checkpoint-dir");
}

void discard_uploaded(const StorageLocation& location) {
  if (location.empty()) return;
  with_claim_intent(location,
                    [](RemoteFolder& folder) { return RemoteWriter(folder, claim_of_process(StartMode::StartOver, 1)).collect_garbage(); });
}

std::unique_ptr<CheckpointUploader> begin_uploads(StateDirectory& state, const StartPoint& start, const RunOptions& options) {
  const StorageLocation& location = options.checkpoint_dir;
  CheckpointStore& store = state.store();
  const CheckpointHistory history{id_of_continued_history(start, options), options.identity};
  CheckpointAttachments attachments = options.attachments;
  attachments[kHistoryAttachment] = history_text(history);
  const std::string run = attachments[kRunAttachment] = random_object_id();
  auto uploader = with_claim_intent(location, [&](RemoteFolder&) {
    return std::make_unique<CheckpointUploader>(location, claim_of_process(options.start, options.job.retained), attachments);
  });
  uploader->set_deletion_delay(options.deletion_delay);
  const std::optional<RemoteCheckpoint>& found = *using_checkpoint_dir(location, [&] { return &uploader->found(); });
  check_uploaded(found, store.job(), options);  // the previous writer may have uploaded since the checks
  const bool downloads = resumes_from_upload(found, start.local, options);
  if (downloads && !state.newest().empty())
    options.job.warn("the state in " + options.state_dir.string() + " is outdated or corrupt, and is replaced from " + location.url);
  if (downloads || options.start != StartMode::Resume) state.begin(StartMode::StartOver);
  write_history(options.state_dir, history);
  record_runs(options, found, run);
  if (!downloads) return uploader;
  options.job.inform("downloading " + uploaded_text(*found) + ", from " + location.url + ": " + bytes_text(stored_bytes(found->manifest)));
  using_checkpoint_dir(location, [&] { uploader->download_into(store); });
  return uploader;
}

}  // namespace weir
