// A file sink that runs in a worker of a cluster holds the lock on what it writes (graph/output_lock.hpp): a program on the same
// machine that writes the same file would destroy the job's rows, and the job the program's. For the sinks of a job that has its
// process to itself the program holds it, so that they hold none.
//
// Given up with the checkpoint that the job ends with, with the lock's file, since a worker's process may end without destroying its sinks.
// A worker that is killed, and one that only publishes what another left, leave that file behind, which locks nothing. Between two
// attempts nobody holds the lock: who writes the file then is not refused, and the next attempt finds what it did (committed_file.hpp).
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include <weir/dataflow/operator.hpp>
#include <weir/graph/output_lock.hpp>

namespace weir {

class WorkerClaim {
 public:
  /// Throws PermanentFailure naming the file when a program writes it.
  void open(OperatorContext& context, const WrittenFiles& files);
  void before_snapshot(CheckpointId checkpoint);
  /// All that the checkpoint covers is published.
  void on_complete(CheckpointId checkpoint);

 private:
  OperatorContext* context_ = nullptr;
  std::unique_ptr<OutputLock> lock_;
  std::optional<CheckpointId> last_;
};

}  // namespace weir
