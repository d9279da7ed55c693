// A job with --checkpoint-dir has its state in two places, and either may be newer or lost. Checkpoint numbers repeat after a restore, so
// they alone cannot decide. Each run therefore attaches a random id to its uploads, and the file `uploads` in the state directory lists the
// runs whose checkpoints that directory continues.
//
//   uploaded checkpoint             --resume continues from
//   none                            the state directory
//   of a listed run                 the higher checkpoint
//   of another run                  the uploaded checkpoint, since the job has continued elsewhere
//   any, if the directory has checkpoints but has never been used with this URL: refused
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

/// Applies the table above. `local` is the newest checkpoint in the state directory, or 0.
bool resumes_from_upload(const std::optional<RemoteCheckpoint>& uploaded, std::uint64_t local, const RunOptions& options);

/// Deletes the uploaded checkpoints, if there is a location.
void discard_uploaded(const StorageLocation& location);

/// Applies the start mode to both places, takes over from any other writer, and downloads the checkpoint to continue from. Returns null if
/// the uploaded checkpoint shows that nothing is left to do.
std::unique_ptr<CheckpointUploader> begin_uploads(StateDirectory& state, const RunOptions& options);

}  // namespace weir
