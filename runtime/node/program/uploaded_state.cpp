#include <weir/node/uploaded_state.hpp>

#include <algorithm>
#include <array>

#include <unistd.h>

#include <weir/base/text.hpp>
#include <weir/coordination/part_chains.hpp>
#include <weir/node/state_file.hpp>
#include <weir/state/object_fields.hpp>

namespace weir {
namespace {

constexpr const char* kRunAttachment = "run";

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
          .retained = retained};
}

std::string uploaded_text(const RemoteCheckpoint& uploaded) {
  return "checkpoint " + std::to_string(uploaded.manifest.checkpoint) + ", taken " + to_text(EventTime{uploaded.manifest.completed_ms});
}

std::string run_of_upload(const RemoteCheckpoint& uploaded) {
  const auto found = uploaded.attachments.find(kRunAttachment);
  if (found == uploaded.attachments.end())
    throw Failure(
        "the checkpoint directory belongs to a savepoint or a cluster; specify another one, and pass this one to --from-savepoint");
  return found->second;
}

void record_runs(const RunOptions& options, const std::string& runs) {
  kUploadsFile.write(options.state_dir, options.checkpoint_dir.url + "\n" + runs + "\n");
}

/// Throws if the start mode or the job's name does not allow the use of the uploaded checkpoint.
void check_uploaded(const std::optional<RemoteCheckpoint>& uploaded, const std::string& job, const RunOptions& options) {
  if (!uploaded) return;
  const std::string& url = options.checkpoint_dir.url;
  if (uploaded->manifest.job != job) throw Failure(url + " holds the checkpoints of job " + uploaded->manifest.job + ", not of " + job);
  if (options.start != StartMode::Start) return;
  throw Failure(url + " holds state of this job (" + uploaded_text(*uploaded) +
                "); --resume continues from it, --start-over deletes it and starts from the beginning");
}

std::uint64_t newest_intact(const CheckpointStore& store) {
  const Result<Restorable> intact = store.newest();
  return intact && intact->manifest ? intact->manifest->checkpoint : 0;
}

}  // namespace

std::optional<RemoteCheckpoint> peek_uploaded(const StorageLocation& location) {
  if (location.empty()) return std::nullopt;
  return using_checkpoint_dir(location, [&] { return read_newest_checkpoint(*open_remote_folder(location)); });
}

bool resumes_from_upload(const std::optional<RemoteCheckpoint>& uploaded, std::uint64_t local, const RunOptions& options) {
  if (!uploaded) return false;
  const std::string run = run_of_upload(*uploaded);
  if (local == 0) return true;
  const std::vector<std::string> lines = kUploadsFile.read_lines(options.state_dir);
  if (std::ranges::count(lines, run) > 0) return uploaded->manifest.checkpoint > local;
  if (!lines.empty() && lines.front() == options.checkpoint_dir.url) return true;
  throw Failure(options.state_dir.string() + " and " + options.checkpoint_dir.url +
                " hold the checkpoints of unrelated runs; to continue " +
                "from the uploaded ones use an empty --state-dir, and to continue from the local ones use another --checkpoint-dir");
}

void discard_uploaded(const StorageLocation& location) {
  if (location.empty()) return;
  using_checkpoint_dir(
      location, [&] { return RemoteWriter(*open_remote_folder(location), claim_of_process(StartMode::StartOver, 1)).collect_garbage(); });
}

std::unique_ptr<CheckpointUploader> begin_uploads(StateDirectory& state, const RunOptions& options) {
  const StorageLocation& location = options.checkpoint_dir;
  CheckpointStore& store = state.store();
  const std::uint64_t local = options.start == StartMode::Resume ? newest_intact(store) : 0;
  // Every refusal comes before the claim, which ends a job that still runs.
  if (options.start == StartMode::Start) state.begin(options.start);
  const auto seen = options.start == StartMode::StartOver ? std::nullopt : peek_uploaded(location);
  check_uploaded(seen, store.job(), options);
  if (resumes_from_upload(seen, local, options) && seen->attachments.contains(kFinishedAttachment) && options.savepoint.empty()) {
    options.job.inform("the job has already finished (" + uploaded_text(*seen) + " in " + location.url + "); --start-over runs it again");
    return nullptr;
  }

  CheckpointAttachments attachments = options.attachments;
  const std::string run = attachments[kRunAttachment] = random_object_id();
  auto uploader = using_checkpoint_dir(location, [&] {
    return std::make_unique<CheckpointUploader>(location, claim_of_process(options.start, options.job.retained), attachments);
  });
  uploader->set_deletion_delay(options.deletion_delay);
  const std::optional<RemoteCheckpoint>& found = *using_checkpoint_dir(location, [&] { return &uploader->found(); });
  check_uploaded(found, store.job(), options);
  const bool downloads = resumes_from_upload(found, local, options);
  if (downloads && !state.newest().empty())
    options.job.warn("the state in " + options.state_dir.string() + " is outdated or corrupt, and is replaced from " + location.url);
  if (downloads || options.start == StartMode::StartOver) state.begin(StartMode::StartOver);
  record_runs(options, found ? run_of_upload(*found) + "\n" + run : run);
  if (!downloads) return uploader;
  options.job.inform("downloading " + uploaded_text(*found) + ", from " + location.url + ": " + bytes_text(stored_bytes(found->manifest)));
  using_checkpoint_dir(location, [&] { uploader->download_into(store); });
  return uploader;
}

}  // namespace weir
