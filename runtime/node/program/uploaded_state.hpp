// A job with --checkpoint-dir has its state in two places, and either may be newer or lost. Checkpoint numbers repeat after a restore, so
// they alone cannot decide. Each run therefore attaches a random id to its uploads, and the file `uploads` in the state directory lists the
// runs whose checkpoints that directory continues.
//
//   uploaded checkpoint             --resume continues from
//   none                            the state directory
//   of a listed run                 the higher checkpoint
//   of another run of this history  the uploaded checkpoint, since the job has continued elsewhere (checkpoint_history.hpp)
//   any other                       refused if the state directory has an intact checkpoint, and otherwise the uploaded one
//
//   uploads := URL newline { run newline }
//
// The functions block, and throw Failure.
#pragma once

#include <weir/node/embedded_run.hpp>
#include <weir/state/checkpoint_uploader.hpp>

namespace weir {

/// The attachment of the checkpoint with which a job has finished and published all output.
inline constexpr const char* kFinishedAttachment = "finished";

/// Reads the newest checkpoint without disturbing a job that runs. Empty also if the location is.
std::optional<RemoteCheckpoint> peek_uploaded(const StorageLocation& location);
/// The same without its parts. A corrupt checkpoint counts as none, so that --start-over can replace it.
std::optional<RemoteCheckpoint> peek_uploaded_head(const StorageLocation& location);

/// Empty for the uploads of releases up to 0.21.
std::optional<CheckpointHistory> history_of_upload(const RemoteCheckpoint& uploaded);
/// Whether the state directory lists the run that has uploaded the checkpoint. Throws if it is a savepoint's or a cluster's.
bool is_upload_of_listed_run(const RemoteCheckpoint& uploaded, const RunOptions& options);
/// For messages: "checkpoint 7, taken 2026-01-01T00:00:00Z".
std::string uploaded_text(const RemoteCheckpoint& uploaded);

/// Throws if the start mode or the job's name does not allow the use of the uploaded checkpoint.
void check_uploaded(const std::optional<RemoteCheckpoint>& uploaded, const std::string& job, const RunOptions& options);

/// Applies the table above. `local` is the newest checkpoint in the state directory, or 0.
bool resumes_from_upload(const std::optional<RemoteCheckpoint>& uploaded, std::uint64_t local, const RunOptions& options);

/// Deletes the uploaded checkpoints, if there is a location.
void discard_uploaded(const StorageLocation& location);

/// The checkpoints that a run has found before it changes anything.
struct StartPoint {
  std::uint64_t local = 0;  // the checkpoint in the state directory that the run could resume; 0: none
  std::optional<RemoteCheckpoint> uploaded = {};
  bool downloads = false;
  bool has_finished = false;  // so nothing is left to do
};

/// Applies the start mode to both places, takes over from any other writer, and downloads the checkpoint to continue from. The claim ends a
/// job that still runs, so all checks of run_checks.hpp come first.
std::unique_ptr<CheckpointUploader> begin_uploads(StateDirectory& state, const StartPoint& start, const RunOptions& options);

}  // namespace weir
