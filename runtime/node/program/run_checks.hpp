// A run deletes state for --start-over, ends the previous writer of its checkpoint directory, and may belong to a script that drops tables.
// These checks come first, so that a run that is refused has done none of that. They throw Failure.
#pragma once

#include <weir/node/uploaded_state.hpp>

namespace weir {

/// Checks the state backend, the savepoints, the ports and --stats.
void check_run_options(const Plan& plan, const RunOptions& options);

/// Finds the checkpoint to continue from, and checks that the start mode allows it. `state` is null if there is no state directory.
StartPoint find_start_point(const std::string& job, StateDirectory* state, const RunOptions& options);

/// Checks that the plan fits the operators and key groups of the state that it will restore. If that state replaces intact checkpoints, all
/// of it is read once.
void check_restore(const Plan& plan, const StartPoint& start, StateDirectory* state, const RunOptions& options);

/// All of these and the locks of the output, for a job that runs only after other steps of its script.
void check_run_ahead(const Plan& plan, const RunOptions& options);

/// The checkpoints or the savepoint that the run will restore. Empty if it starts without state.
StorageLocation restored_location(const std::string& job, const RunOptions& options);

}  // namespace weir
