// Decides whether stored checkpoints belong to the job that is about to resume or delete them, or to another job with the same name. A job
// may be edited or moved between two runs, so no single property decides (checkpoint_history.hpp). The checkpoints are its own if
//
//   - it has the same code and datasets, wherever its file is;
//   - it has the same file, unless none of its datasets is the same, or other options select another dataset;
//   - it resumes an unfinished job, and still has all datasets of that job; or
//   - they were uploaded from its state directory.
//
// A --state-dir is chosen for one job, so there only a different script with the same file name is suspect.
#pragma once

#include <weir/node/embedded_run.hpp>

namespace weir {

/// Throws Failure if the local or the uploaded checkpoints are another job's. The state directory must not be open. Changes nothing.
void require_own_state(const std::string& job, const RunOptions& options);

}  // namespace weir
